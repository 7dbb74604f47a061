/* overrides.c: the statement of overrides.h, and what the nodes answer it.
 *
 * A request is: u8 step, u8 resets, u64 number, then "section.key" or "" with a zero byte. The
 * value of a text or list follows as in TOML, with a zero byte.
 * A reply is: u8 succeeded, then a sentence with a zero byte.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/errors.h"
#include "cluster/archive.h"
#include "node/config/interval.h"
#include "node/operate/overrides_internal.h"
#include "node/services/services.h"
#include "sql/settings/settings_value.h"
#include "sql/types/postgres_names.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#define ALL_KEYS (-1)
#define FOLLOW_PATIENCE_NS INT64_C(3000000000)
#define TURN_POLL_NS INT64_C(5000000)

enum override_step { STEP_CHECK = 0, STEP_WRITE = 1, STEP_FOLLOW = 2 };

struct override_request {
    enum override_step step;
    bool resets;      /* else it sets the value */
    int64_t number;   /* an integer, or 0 or 1; with STEP_FOLLOW, the position of the commit */
    const char *text; /* the value of a text or list */
    int key_no;       /* a row of settings.def; -1 with `resets`: all keys */
};

/* An earlier binary does not start with such a key, or drops it from its file. */
static bool
waits_for_finalize(int no)
{
    return no == KEY_wal_mark_sync_interval_ms || no == KEY_wal_archive_command ||
           no == KEY_auth_rules || no == KEY_maintenance_statistics_change_percent ||
           no == KEY_clustering_failback_interval || no == KEY_clustering_read_lease_ms;
}

/* As in PostgreSQL, RESET ALL leaves the login rules alone. */
static struct override_change
change_of(const struct override_request *request, struct arena *arena)
{
    struct override_change change = {.mends_file = request->key_no == ALL_KEYS};
    for (int no = 0; no < KEY_COUNT; no++) {
        struct toml_value number = {.kind = override_keys[no].kind, .integer = request->number};
        if (request->key_no == ALL_KEYS) {
            bool resets = override_key_may_be_set(no) && no != KEY_auth_rules;
            change.values.of[no] = resets ? KEY_IS_RESET : NULL;
        } else if (request->key_no == no) {
            bool is_number = number.kind == TOML_INTEGER || number.kind == TOML_BOOLEAN;
            change.values.of[no] = request->resets ? KEY_IS_RESET
                                   : is_number     ? override_format_value(&number, arena)
                                                   : request->text;
        }
    }
    return change;
}

/* ---- a node's answer ---- */

static enum status
describe_outcome(const struct overrides *overrides, const bool keys[KEY_COUNT],
                 struct buf *outcome, struct diag *diag)
{
    for (int no = 0; no < KEY_COUNT; no++) {
        if (keys[no] && overrides->problems[no][0] != '\0') {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                             "has not taken %s: %s", override_keys[no].full_name,
                             overrides->problems[no]);
        }
        if (keys[no] && overrides->awaits_restart[no]) {
            buf_printf(outcome, "%s%s",
                       outcome->size == 0 ? "stored; a restart is needed for " : ", ",
                       override_keys[no].full_name);
        }
    }
    if (outcome->size == 0) {
        buf_append_text(outcome, "in force now; no reload or restart is needed");
    }
    return STATUS_OK;
}

static enum status
await_commit(struct services *services, uint64_t position, struct waiter *waiter,
             struct diag *diag)
{
    int64_t deadline_ns = clock_monotonic_ns(services->env.clock) + FOLLOW_PATIENCE_NS;
    bool is_applied = scheduler_has_task(services->scheduler, TASK_SETTINGS) &&
                      log_waits_await(services->log_waits, position, waiter, deadline_ns,
                                      &(struct diag){0}) == STATUS_OK;
    return is_applied && log_waits_has_caught_up(services->log_waits)
               ? STATUS_OK
               : diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                           "is behind; it takes the change when it has caught up");
}

/* The caller has the turn. */
static enum status
carry_out(struct overrides *overrides, const struct override_request *request,
          struct waiter *waiter, struct arena *arena, struct buf *outcome, struct diag *diag)
{
    struct override_change change = change_of(request, arena);
    bool keys[KEY_COUNT] = {0};
    if (request->step == STEP_CHECK) {
        return overrides__check(overrides, &change, arena, diag);
    }
    if (request->step == STEP_WRITE) {
        TRY(overrides__write(overrides, &change, keys, arena, diag));
    } else {
        overrides->due_ns = 0; /* a statement that is repeated tries again at once */
        for (int no = 0; no < KEY_COUNT; no++) {
            keys[no] = change.values.of[no] != NULL;
            overrides->overrules_edit[no] |= keys[no];
        }
        TRY(overrides__follow(overrides, waiter, change.mends_file, diag));
    }
    return describe_outcome(overrides, keys, outcome, diag);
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
    request.step = (enum override_step)read_u8(&in);
    request.resets = read_u8(&in) != 0;
    request.number = (int64_t)read_u64(&in);
    const char *name = read_cstring(&in);
    request.text = read_cstring(&in);
    if (name == NULL || request.step > STEP_FOLLOW ||
        (name[0] != '\0' && (override_key_find(name, &request.key_no) != 1 ||
                             !override_key_may_be_set(request.key_no)))) {
        write_reply(false, slice_from_text("its version does not have this key"), reply_out);
        return;
    }
    struct arena arena;
    struct buf outcome = BUF_EMPTY;
    struct diag diag = {0};
    arena_init(&arena);
    bool succeeded = request.step != STEP_FOLLOW ||
                     await_commit(overrides->services, (uint64_t)request.number, asked->waiter,
                                  &diag) == STATUS_OK;
    if (succeeded) {
        overrides__take_turn(overrides);
        succeeded =
            carry_out(overrides, &request, asked->waiter, &arena, &outcome, &diag) == STATUS_OK;
        overrides__end_turn(overrides);
    }
    write_reply(succeeded, succeeded ? buf_slice(&outcome) : slice_from_text(diag.message),
                reply_out);
    buf_deinit(&outcome);
    arena_deinit(&arena);
}

/* ---- the statement: a session ---- */

static bool
read_number(const struct override_key *key, const char *text, int64_t *value_out)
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

/* Each value holds lines of pg_hba.conf. Returns NULL if there is no rule among them. */
static const char *
read_rules(const struct node_key_change *change, struct arena *arena)
{
    struct buf list = BUF_EMPTY;
    char *rest = arena_strdup(arena, change->lines);
    for (const char *line; (line = strsep(&rest, "\r\n")) != NULL;) {
        line += strspn(line, " \t");
        if (line[0] != '\0' && line[0] != '#') {
            buf_printf(&list, "%s%s", list.size == 0 ? "" : ", ", override_quote(line, arena));
        }
    }
    const char *text =
        list.size == 0 ? NULL
                       : arena_printf(arena, "[%.*s]", (int)list.size, (const char *)list.data);
    buf_deinit(&list);
    return text;
}

static bool
read_value(const struct node_key_change *change, struct override_request *request,
           struct arena *arena)
{
    const struct override_key *key = &override_keys[request->key_no];
    if (key->kind == TOML_INTEGER || key->kind == TOML_BOOLEAN) {
        return read_number(key, change->value, &request->number);
    }
    request->text = key->kind == TOML_STRING ? override_quote(change->value, arena)
                                             : read_rules(change, arena);
    return request->text != NULL;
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
             struct arena *arena, struct diag *diag)
{
    *request = (struct override_request){.resets = change->value == NULL, .key_no = ALL_KEYS};
    if (change->name == NULL) {
        return STATUS_OK;
    }
    unsigned count = override_key_find(change->name, &request->key_no);
    if (count == 0) {
        return refuse_slip(change->name, diag);
    }
    const struct override_key *key = &override_keys[request->key_no];
    if (!override_key_may_be_set(request->key_no)) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_CANT_CHANGE_RUNTIME_PARAM,
                         "parameter \"%s\" cannot be changed by ALTER SYSTEM", change->name));
        diag_hint(diag, "Edit conf/rustydb.toml on each node.");
    } else if (count > 1) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "several sections have a key \"%s\"", change->name));
        diag_hint(diag, "Name the section, as in %s.", key->full_name);
    } else if (!request->resets && !read_value(change, request, arena)) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "invalid value for parameter \"%s\": \"%s\"", change->name,
                         change->value));
        if (key->kind == TOML_BOOLEAN) {
            diag_hint(diag, "Write true or false.");
        } else if (key->kind == TOML_STRINGS) {
            diag_hint(diag, "Give at least one rule. RESET brings each node's own rules back.");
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
    buf_u8(&body, (uint8_t)request->step);
    buf_u8(&body, request->resets);
    buf_u64(&body, (uint64_t)request->number);
    buf_append_text(
        &body, request->key_no == ALL_KEYS ? "" : override_keys[request->key_no].full_name);
    buf_u8(&body, 0);
    if (request->text != NULL) {
        buf_append(&body, request->text, strlen(request->text) + 1);
    }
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

static void
add_row(struct node_key **rows_io, const char *name, const char *value, struct arena *arena)
{
    struct node_key *row = arena_new(arena, struct node_key);
    *row = (struct node_key){.next = *rows_io, .name = name, .value = value};
    *rows_io = row;
}

/* RESET leaves a row, so that a node which is away will drop its value, too. */
static enum status
commit_change(struct services *services, const struct override_request *request,
              const struct node_key_change *statement, struct diag *diag)
{
    struct arena *arena = statement->arena;
    struct override_change change = change_of(request, arena);
    struct node_key *rows = NULL;
    for (int no = 0; no < KEY_COUNT; no++) {
        if (change.values.of[no] != NULL) {
            add_row(&rows, override_keys[no].full_name, change.values.of[no], arena);
        }
    }
    if (change.values.of[KEY_wal_archive_command] != NULL) {
        uint64_t id = cluster_lineage(services->cluster).cluster_id;
        uint64_t position = store_applied_index(services->store);
        add_row(&rows, ARCHIVE_CLUSTER_ROW,
                arena_printf(arena, "%016" PRIx64 " %" PRIu64, id, position), arena);
    }
    return sql_engine_put_node_keys(services->engine, statement, rows, diag);
}

static enum status
alter_everywhere(struct overrides *overrides, struct override_request *request,
                 struct waiter *waiter, const struct node_key_change *change, struct diag *diag)
{
    struct services *services = overrides->services;
    struct cluster_state state;
    struct peer_replies replies;
    cluster_state(services->cluster, &state);
    TRY(check_everywhere(overrides, &state, request, waiter, diag));
    bool is_logged = overrides__are_in_log(overrides);
    if (is_logged) {
        TRY(commit_change(services, request, change, diag));
        request->number = (int64_t)store_applied_index(services->store);
        request->text = NULL;
    }
    request->step = is_logged ? STEP_FOLLOW : STEP_WRITE;
    enum status status = ask_all(overrides, &state, request, waiter, &replies, diag);
    if (status != STATUS_OK && is_logged) {
        diag_detail(diag, "The change is committed, and every node takes it.");
    }
    TRY(status);
    const char *silence = is_logged ? "did not answer; it takes the change when it is back"
                                    : "did not answer; repeat the statement when it is back";
    for (unsigned i = 0; i < state.member_count; i++) {
        bool succeeded = false;
        const char *sentence = sentence_of(&replies.of[i], &succeeded);
        change->tell(change->arg, state.members[i].member.name, succeeded,
                     sentence != NULL ? sentence : silence);
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

/* RESET of a number needs no finalize, because it only removes a line. */
static enum status
check_finalized(struct overrides *overrides, const struct override_request *request,
                struct diag *diag)
{
    if (!waits_for_finalize(request->key_no) || overrides__are_in_log(overrides)) {
        return STATUS_OK;
    }
    const struct override_key *key = &override_keys[request->key_no];
    if (request->resets && key->kind == TOML_INTEGER) {
        return STATUS_OK;
    }
    UNUSED(diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "parameter \"%s\" needs cluster version %s", key->full_name,
                     release_text(KEYS_IN_LOG_SINCE).text));
    diag_hint(diag, "Run `rusty-db-cluster finalize`.");
    return STATUS_UNSUPPORTED;
}

/* Sets `is_asking`, once no other session has it set. */
static enum status
await_turn(struct overrides *overrides, struct waiter *waiter, struct diag *diag)
{
    while (atomic_exchange(&overrides->is_asking, true)) {
        const int64_t now_ns = clock_monotonic_ns(overrides->services->env.clock);
        waiter_arm(waiter);
        if (waiter_wait(waiter, now_ns + TURN_POLL_NS) == STATUS_CANCELLED) {
            return waiter_report_cancel(waiter, diag);
        }
    }
    return STATUS_OK;
}

enum status
overrides_alter(struct overrides *overrides, struct waiter *waiter,
                const struct node_key_change *change, struct diag *diag)
{
    struct override_request request;
    TRY(make_request(change, &request, change->arena, diag));
    TRY(check_finalized(overrides, &request, diag));
    TRY(await_turn(overrides, waiter, diag));
    enum status status = alter_everywhere(overrides, &request, waiter, change, diag);
    atomic_store(&overrides->is_asking, false);
    return status;
}
