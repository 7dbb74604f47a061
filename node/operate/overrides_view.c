/* overrides_view.c: v$node_settings: the keys in force on every node.
 *
 * A reply has three texts for each key, each with a zero byte: its name, its value, and a note.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/hash.h"
#include "node/operate/overrides_internal.h"
#include "node/views/views.h"

/* ---- a node's answer ---- */

/* A command may contain a token, so only a digest shows whether two are the same. */
static const char *
shown_value(const struct settings *settings, int no, struct arena *arena)
{
    const struct override_key *key = &override_keys[no];
    const void *field = (const char *)settings + key->offset;
    struct toml_value value = {.kind = key->kind};
    if (key->kind == TOML_STRING) {
        const char *text = *(const char *const *)field;
        return strstr(key->name, "_command") == NULL || text[0] == '\0'
                   ? text
                   : arena_printf(arena, "... (digest %06x)",
                                  (unsigned)(hash64(slice_from_text(text), 0) >> 40U));
    }
    if (key->kind == TOML_STRINGS) {
        const struct text_list *list = field;
        value.string_count = list->count;
        value.strings = list->texts;
    } else {
        value.integer =
            key->kind == TOML_BOOLEAN ? *(const bool *)field : *(const int64_t *)field;
    }
    return override_format_value(&value, arena);
}

const char *
overrides__note_on(const struct overrides *overrides, int no, struct arena *arena)
{
    const char *row = overrides->stored.of[no];
    bool is_set = row != NULL && strcmp(row, KEY_IS_RESET) != 0;
    const char *variable = is_set ? override_key_variable(no, arena) : NULL;
    if (overrides->problems[no][0] != '\0') {
        return arena_printf(arena, "the cluster's value is not taken: %s",
                            overrides->problems[no]);
    }
    if (variable != NULL) {
        return arena_printf(arena, "%s or an option overrides the cluster's value", variable);
    }
    if (overrides->awaits_restart[no]) {
        return "a restart is needed for the new value";
    }
    bool is_cut =
        no == KEY_server_max_connections &&
        overrides->max_connections < overrides->services->settings.server_max_connections;
    return is_set && is_cut ? "raise the limit of open files, which allows no more" : "";
}

void
overrides_answer_list(struct overrides *overrides, const struct peer_request *request,
                      struct buf *reply_out)
{
    struct arena arena;
    UNUSED(request);
    arena_init(&arena);
    overrides__take_turn(overrides);
    struct settings settings = overrides_in_force(overrides, &arena);
    for (int no = 0; no < KEY_COUNT; no++) {
        const char *texts[] = {override_keys[no].full_name, shown_value(&settings, no, &arena),
                               overrides__note_on(overrides, no, &arena)};
        for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
            buf_append(reply_out, texts[i], strlen(texts[i]) + 1);
        }
    }
    overrides__end_turn(overrides);
    arena_deinit(&arena);
}

/* ---- the view ---- */

/* These keys say who and where a node is, and where its files and keys are. */
static bool
is_per_node(const char *name)
{
    static const char *const parts[] = {"instance.", ".listen_", ".api_port",    ".seeds",
                                        "paths.",    "_path",    ".secret_file", "_key_"};
    bool is = false;
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        is = is || strstr(name, parts[i]) != NULL;
    }
    return is;
}

struct listed_key {
    const char *name, *value, *note;
    bool is_archive;
};

static bool
read_key(struct reader *in, struct listed_key *key_out)
{
    key_out->name = read_cstring(in);
    key_out->value = read_cstring(in);
    key_out->note = read_cstring(in);
    key_out->is_archive =
        key_out->note != NULL &&
        strcmp(key_out->name, override_keys[KEY_wal_archive_command].full_name) == 0;
    return key_out->note != NULL;
}

/* A member that has not answered may archive. */
static bool
may_archive(struct slice reply)
{
    struct reader in = reader_make(reply);
    for (struct listed_key key; read_key(&in, &key);) {
        if (key.is_archive) {
            return key.value[0] != '\0';
        }
    }
    return true;
}

static void
put_member(struct view_writer *out, const char *node, struct slice reply, const char *loss)
{
    struct reader in = reader_make(reply);
    for (struct listed_key key; read_key(&in, &key);) {
        bool lacks_archive = key.is_archive && key.value[0] == '\0';
        view_put_text(out, node);
        view_put_text(out, key.name);
        view_put_text_from(out, DATABASE_UTF8, key.value);
        view_put_bool(out, is_per_node(key.name));
        view_put_text(out, key.note[0] != '\0' ? key.note : lacks_archive ? loss : NULL);
    }
}

static enum status
settings_rows(void *arg, struct view_writer *out)
{
    struct overrides *overrides = arg;
    struct services *services = overrides->services;
    struct cluster_state state;
    struct peer_replies replies;
    cluster_state(services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) { /* 0.6.0 would let the call time out */
        state.members[i].connected &= release_parse(state.members[i].version) != RELEASE_FIRST;
    }
    struct peer_call call = {.kind = PEER_CALL_SETTINGS, .waiter = txn_waiter(out->cx->txn)};
    TRY(peer_call_all(services, &state, &call, &replies, out->cx->diag));
    unsigned archiver_count = 0;
    for (unsigned i = 0; i < state.member_count; i++) {
        archiver_count += may_archive(buf_slice(&replies.of[i].bytes));
    }
    const char *loss = overrides__archive_loss(overrides, archiver_count, state.member_count);
    for (unsigned i = 0; i < state.member_count; i++) {
        put_member(out, state.members[i].member.name, buf_slice(&replies.of[i].bytes), loss);
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

/* The [keys](configuration.md) in force on each node that answers. Of a command it shows a
 * digest. `is_per_node` marks names, addresses and paths. `note` says why a value of ALTER
 * SYSTEM is not in force, or that an archiver is lost. Needs `pg_read_all_stats`. */
const struct view_definition node_settings_view = {
    .columns = "node_name text, name text, value text, is_per_node bool, note text",
    .rows = settings_rows,
    .for_monitors = true,
};
