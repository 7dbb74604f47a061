/* overrides.c: see overrides.h.
 *
 * A request is: u8 writes, u8 resets, u64 value, then "section.key" or "" with a zero byte.
 * A reply is: u8 succeeded, then a sentence with a zero byte.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/overrides.h"
#include "base/codec.h"
#include "base/errors.h"
#include "base/memory.h"
#include "base/release.h"
#include "base/toml.h"
#include "node/config/interval.h"
#include "node/services/services.h"
#include "sql/settings/settings_value.h"
#include "sql/types/postgres_names.h"
#include "storage/page/pages_versions.h"

#include <errno.h>
#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <strings.h>

#define ALL_KEYS (-1)

struct override_request {
    bool writes;   /* else it is only checked */
    bool resets;   /* else it sets `value` */
    int64_t value; /* 0 or 1 for a Boolean */
    int key_no;    /* a row of settings.def; -1 with `resets`: all keys */
};

struct overrides {
    struct services *services;
    atomic_bool is_asking; /* a session of this node runs the statement */
};

struct overrides *
overrides_new(struct services *services)
{
    struct overrides *overrides = arena_new(&services->arena, struct overrides);
    overrides->services = services;
    return overrides;
}

static const struct key {
    const char *section, *name, *full_name;
    enum toml_kind kind;
    size_t offset;
    int64_t min, max;
} keys[] = {
#define KEY(section, key, kind, min, max)                                                      \
    {#section, #key, #section "." #key, kind, offsetof(struct settings, section##_##key),      \
     min,      max},
#define TEXT(section, key, value) KEY(section, key, TOML_STRING, 0, 0)
#define INTEGER(section, key, value, min, max) KEY(section, key, TOML_INTEGER, min, max)
#define BOOLEAN(section, key, value) KEY(section, key, TOML_BOOLEAN, 0, 1)
#define LIST(section, key) KEY(section, key, TOML_STRINGS, 0, 0)
#include "node/config/settings.def"
#undef KEY
#undef TEXT
#undef INTEGER
#undef BOOLEAN
#undef LIST
};
#define KEY_COUNT ((int)ARRAY_SIZE(keys))

/* Texts name paths, hosts and commands. The others here differ from node to node, are fixed
 * when a data directory is made, or guard the node against its own superusers. */
static bool
may_override(const struct key *key)
{
    static const char *const fixed[] = {"listen_port",        "api_port", "page_size",
                                        "encryption_enabled", "insecure", "audit_enabled",
                                        "tablespaces_enabled"};
    bool may = (key->kind == TOML_INTEGER || key->kind == TOML_BOOLEAN) &&
               strcmp(key->section, "tls") != 0;
    for (size_t i = 0; i < ARRAY_SIZE(fixed); i++) {
        may = may && strcmp(key->name, fixed[i]) != 0;
    }
    return may;
}

/* Returns how many keys have that name, with or without their section. */
static unsigned
find_key(const char *name, int *no_out)
{
    unsigned count = 0;
    for (int no = 0; no < KEY_COUNT; no++) {
        if (strcasecmp(name, keys[no].name) == 0 || strcasecmp(name, keys[no].full_name) == 0) {
            *no_out = no;
            count++;
        }
    }
    return count;
}

/* ---- one node's file ---- */

struct override_values {
    bool is_set[KEY_COUNT];
    int64_t value[KEY_COUNT];
};

static enum status
read_values(struct overrides *overrides, struct arena *arena, struct override_values *values,
            struct diag *diag)
{
    struct slice text;
    struct toml_document document;
    TRY(settings_read_overrides(overrides->services->env.vfs,
                                overrides->services->settings.home, arena, &text, diag));
    TRY(toml_parse(text, arena, &document, diag));
    for (unsigned i = 0; i < document.count; i++) {
        const struct toml_value *value = &document.values[i];
        int no = 0;
        if (find_key(arena_printf(arena, "%s.%s", value->section, value->key), &no) == 1 &&
            may_override(&keys[no]) && value->kind == keys[no].kind) {
            values->is_set[no] = true;
            values->value[no] = value->integer;
        }
    }
    return STATUS_OK;
}

static void
format_values(const struct override_values *values, struct buf *text)
{
    const char *section = "";
    buf_append_text(text, "# ALTER SYSTEM rewrites this file. It overrides rustydb.toml.\n");
    for (int no = 0; no < KEY_COUNT; no++) {
        if (!values->is_set[no]) {
            continue;
        }
        if (strcmp(section, keys[no].section) != 0) {
            section = keys[no].section;
            buf_printf(text, "[%s]\n", section);
        }
        if (keys[no].kind == TOML_BOOLEAN) {
            buf_printf(text, "%s = %s\n", keys[no].name, values->value[no] ? "true" : "false");
        } else {
            buf_printf(text, "%s = %" PRId64 "\n", keys[no].name, values->value[no]);
        }
    }
}

/* settings_stays_fn */
static void
note_restart(void *arg, const char *section, const char *key)
{
    struct buf *names = arg;
    buf_printf(names, "%s%s.%s", names->size > 0 ? ", " : "", section, key);
}

/* Takes over the keys that were changed, and no other edit of the configuration. */
static void
take_changed(struct overrides *overrides, const struct settings *fresh, const bool *changed,
             struct buf *outcome)
{
    struct settings wanted = overrides->services->settings;
    struct buf waiting = BUF_EMPTY;
    for (int no = 0; no < KEY_COUNT; no++) {
        if (changed[no]) {
            memcpy((char *)&wanted + keys[no].offset, (const char *)fresh + keys[no].offset,
                   keys[no].kind == TOML_BOOLEAN ? sizeof(bool) : sizeof(int64_t));
        }
    }
    settings_take(&overrides->services->settings, &wanted, note_restart, &waiting);
    if (waiting.size == 0) {
        buf_append_text(outcome, "in force now; no reload or restart is needed");
    } else {
        buf_printf(outcome, "stored; a restart is needed for %.*s", (int)waiting.size,
                   (const char *)waiting.data);
    }
    buf_deinit(&waiting);
}

/* A pool that leaves no memory gets a node killed, and ALTER SYSTEM would do that to all
 * nodes at once. Clients get a quarter of the memory by default; the pool may have the rest. */
static enum status
check_pool_fits(const struct settings *now, const struct settings *fresh, struct diag *diag)
{
    int64_t pages_max = (int64_t)(3 * memory_budget_default()) / fresh->storage_page_size;
    if (fresh->storage_buffer_pool_pages <= MAX(pages_max, now->storage_buffer_pool_pages)) {
        return STATUS_OK;
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "its memory allows at most %" PRId64 " buffer_pool_pages", pages_max);
}

/* The stored value would never count. */
static enum status
check_environment(const struct key *key, struct arena *arena, struct diag *diag)
{
    const char *name = settings_variable(key->section, key->name, arena);
    return getenv(name) == NULL
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "it was started with %s, or with an option for this key", name);
}

static enum status
carry_out(struct overrides *overrides, const struct override_request *request,
          struct arena *arena, struct buf *outcome, struct diag *diag)
{
    struct override_values before = {0}, after = {0};
    if (request->key_no == ALL_KEYS) { /* it also replaces a file that cannot be read */
        STATUS_IGNORED(read_values(overrides, arena, &before, &(struct diag){0}));
    } else {
        TRY(read_values(overrides, arena, &after, diag));
        before.is_set[request->key_no] = true;
        after.is_set[request->key_no] = !request->resets;
        after.value[request->key_no] = request->value;
    }
    struct buf formatted = BUF_EMPTY;
    format_values(&after, &formatted);
    struct slice text = arena_copy(arena, buf_slice(&formatted));
    buf_deinit(&formatted);
    struct settings fresh;
    TRY(settings_load_with(overrides->services->env.vfs, overrides->services->settings.home,
                           text, arena, &fresh, diag));
    TRY(check_pool_fits(&overrides->services->settings, &fresh, diag));
    if (!request->resets && request->key_no != ALL_KEYS) {
        TRY(check_environment(&keys[request->key_no], arena, diag));
    }
    if (request->writes) {
        TRY(vfs_write_file(overrides->services->env.vfs,
                           arena_printf(arena, "%s/conf", overrides->services->settings.home),
                           SETTINGS_OVERRIDES_NAME, text.data, text.size, diag));
        audit_settings(overrides->services->audit, "reload", &fresh);
        take_changed(overrides, &fresh, before.is_set, outcome);
        log_info(&overrides->services->log, "node", "ALTER SYSTEM changed %s: %.*s",
                 request->key_no == ALL_KEYS ? "all keys" : keys[request->key_no].full_name,
                 (int)outcome->size, (const char *)outcome->data);
    }
    return STATUS_OK;
}

static void
write_reply(bool succeeded, struct slice sentence, struct buf *out)
{
    buf_u8(out, succeeded);
    buf_append(out, sentence.data, sentence.size);
    buf_u8(out, 0);
}

void
overrides_refuse(struct buf *reply_out)
{
    write_reply(false, slice_from_text("it is busy with another ALTER SYSTEM"), reply_out);
}

void
overrides_answer(struct overrides *overrides, const struct peer_request *asked,
                 struct buf *reply_out)
{
    struct reader in = reader_make(asked->body);
    struct override_request request = {.key_no = ALL_KEYS};
    request.writes = read_u8(&in) != 0;
    request.resets = read_u8(&in) != 0;
    request.value = (int64_t)read_u64(&in);
    const char *name = read_cstring(&in);
    if (name == NULL || (name[0] != '\0' && (find_key(name, &request.key_no) != 1 ||
                                             !may_override(&keys[request.key_no])))) {
        write_reply(false, slice_from_text("its version does not have this key"), reply_out);
        return;
    }
    struct arena arena;
    struct buf outcome = BUF_EMPTY;
    struct diag diag = {0};
    arena_init(&arena);
    bool succeeded = carry_out(overrides, &request, &arena, &outcome, &diag) == STATUS_OK;
    write_reply(succeeded, succeeded ? buf_slice(&outcome) : slice_from_text(diag.message),
                reply_out);
    buf_deinit(&outcome);
    arena_deinit(&arena);
}

/* ---- the statement: a session ---- */

static bool
read_value(const struct key *key, const char *text, int64_t *value_out)
{
    if (key->kind == TOML_BOOLEAN) {
        *value_out = strcasecmp(text, "true") == 0 || strcasecmp(text, "on") == 0;
        return *value_out != 0 || strcasecmp(text, "false") == 0 ||
               strcasecmp(text, "off") == 0;
    }
    if (interval_is_key(key->name)) {
        return interval_read(text, value_out) && *value_out >= key->min &&
               *value_out <= key->max;
    }
    char *end = NULL;
    errno = 0;
    *value_out = strtoll(text, &end, 10);
    return errno == 0 && end != text && *end == '\0' && *value_out >= key->min &&
           *value_out <= key->max;
}

/* STATUS_NOT_FOUND, without a message, unless the name resembles only a key of the node. */
static enum status
refuse_slip(const char *name, struct diag *diag)
{
    for (unsigned id = 0; id < SETTING_COUNT; id++) {
        if (strcasecmp(setting_table[id].name, name) == 0) {
            return STATUS_NOT_FOUND;
        }
    }
    struct diag guess = {0};
    settings_hint_at_key(name, &guess);
    if (guess.hint[0] == '\0') {
        return STATUS_NOT_FOUND;
    }
    UNUSED(postgres_refuse_setting(name, diag));
    diag_hint(diag, "%s", guess.hint);
    return STATUS_INVALID;
}

static enum status
make_request(const struct node_key_change *change, struct override_request *request,
             struct diag *diag)
{
    *request = (struct override_request){.resets = change->value == NULL, .key_no = ALL_KEYS};
    if (change->name == NULL) {
        return STATUS_OK;
    }
    unsigned count = find_key(change->name, &request->key_no);
    if (count == 0) {
        return refuse_slip(change->name, diag);
    }
    const struct key *key = &keys[request->key_no];
    if (!may_override(key)) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_CANT_CHANGE_RUNTIME_PARAM,
                         "parameter \"%s\" cannot be changed by ALTER SYSTEM", change->name));
        diag_hint(diag, "Edit conf/rustydb.toml on each node.");
    } else if (count > 1) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "several sections have a key \"%s\"", change->name));
        diag_hint(diag, "Name the section, as in %s.", key->full_name);
    } else if (!request->resets && !read_value(key, change->value, &request->value)) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "invalid value for parameter \"%s\": \"%s\"", change->name,
                         change->value));
        if (key->kind == TOML_BOOLEAN) {
            diag_hint(diag, "Write true or false.");
        } else if (interval_is_key(key->name)) {
            diag_hint(diag, INTERVAL_HINT);
        } else {
            diag_hint(diag, "Write an integer from %" PRId64 " to %" PRId64 ", without a unit.",
                      key->min, key->max);
        }
    } else {
        return STATUS_OK;
    }
    return STATUS_INVALID;
}

static enum status
ask_all(struct overrides *overrides, const struct cluster_state *state,
        const struct override_request *request, struct waiter *waiter,
        struct peer_replies *replies_out, struct diag *diag)
{
    struct buf body = BUF_EMPTY;
    buf_u8(&body, request->writes);
    buf_u8(&body, request->resets);
    buf_u64(&body, (uint64_t)request->value);
    buf_append_text(&body, request->key_no == ALL_KEYS ? "" : keys[request->key_no].full_name);
    buf_u8(&body, 0);
    struct peer_call call = {
        .kind = PEER_CALL_OVERRIDE, .body = buf_slice(&body), .waiter = waiter};
    enum status status = peer_call_all(overrides->services, state, &call, replies_out, diag);
    buf_deinit(&body);
    return status;
}

/* NULL: the node has not answered. */
static const char *
sentence_of(const struct peer_answer *answer, bool *succeeded_out)
{
    struct reader in = reader_make(buf_slice(&answer->bytes));
    *succeeded_out = answer->came && read_u8(&in) != 0;
    return answer->came ? read_cstring(&in) : NULL;
}

/* Marks the members that have not answered as not connected: they are not asked to write. */
static enum status
check_everywhere(struct overrides *overrides, struct cluster_state *state,
                 const struct override_request *request, struct waiter *waiter,
                 struct diag *diag)
{
    struct peer_replies replies;
    enum status status = STATUS_OK;
    TRY(ask_all(overrides, state, request, waiter, &replies, diag));
    for (unsigned i = 0; i < state->member_count && status == STATUS_OK; i++) {
        bool succeeded = false;
        const char *sentence = sentence_of(&replies.of[i], &succeeded);
        state->members[i].connected = sentence != NULL;
        if (sentence != NULL && !succeeded) {
            status = diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                               "node \"%s\" refuses the change: %s",
                               state->members[i].member.name, sentence);
            diag_detail(diag, "No node has changed anything.");
        }
    }
    peer_replies_deinit(&replies);
    return status;
}

static enum status
alter_everywhere(struct overrides *overrides, struct override_request *request,
                 struct waiter *waiter, const struct node_key_change *change, struct diag *diag)
{
    struct cluster_state state;
    struct peer_replies replies;
    cluster_state(overrides->services->cluster, &state);
    TRY(check_everywhere(overrides, &state, request, waiter, diag));
    request->writes = true;
    TRY(ask_all(overrides, &state, request, waiter, &replies, diag));
    for (unsigned i = 0; i < state.member_count; i++) {
        bool succeeded = false;
        const char *sentence = sentence_of(&replies.of[i], &succeeded);
        change->tell(change->arg, state.members[i].member.name, succeeded,
                     sentence != NULL ? sentence
                                      : "did not answer; repeat the statement when it is back");
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

/* An earlier binary does not start with a key that it does not know. */
static enum status
check_finalized(struct overrides *overrides, const struct key *key, struct diag *diag)
{
    static const struct {
        const char *full_name;
        uint32_t release;
    } added[] = {{"wal.mark_sync_interval_ms", RELEASE_NUMBER(0, 6, 1)}};
    uint32_t cluster = pages_versions(store_pages(overrides->services->store)).cluster;
    for (size_t i = 0; i < ARRAY_SIZE(added); i++) {
        if (added[i].release > cluster && strcmp(added[i].full_name, key->full_name) == 0) {
            UNUSED(diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "parameter \"%s\" needs cluster version %s", key->full_name,
                             release_text(added[i].release).text));
            diag_hint(diag, "Run `rusty-db-cluster finalize`.");
            return STATUS_UNSUPPORTED;
        }
    }
    return STATUS_OK;
}

enum status
overrides_alter(struct overrides *overrides, struct waiter *waiter,
                const struct node_key_change *change, struct diag *diag)
{
    struct override_request request;
    TRY(make_request(change, &request, diag));
    TRY(request.resets ? STATUS_OK : check_finalized(overrides, &keys[request.key_no], diag));
    if (atomic_exchange(&overrides->is_asking, true)) {
        UNUSED(diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                         "another ALTER SYSTEM is under way"));
        diag_hint(diag, "Repeat the statement when the other one has ended.");
        return STATUS_CONFLICT;
    }
    enum status status = alter_everywhere(overrides, &request, waiter, change, diag);
    atomic_store(&overrides->is_asking, false);
    return status;
}
