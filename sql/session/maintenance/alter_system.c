/* alter_system.c: ALTER SYSTEM, and the maintenance mode.
 *
 * Keys of a node's configuration go to the host. Defaults of sessions and maintenance_mode are
 * stored in the catalog as settings of no role and no database, so the log takes them to every
 * node.
 * See: docs/ops/alter-system.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/role_setting.h"
#include "sql/session/maintenance/session_checks.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"
#include "sql/types/postgres_names.h"

#include <strings.h>

/* ---- the maintenance mode ---- */

static const char *
mode_name(void)
{
    return setting_table[SETTING_MAINTENANCE_MODE].name;
}

enum status
session__read_maintenance(struct sql_session *session, struct diag *diag)
{
    uint64_t catalog_csn = store_catalog_csn(session->cx.store);
    if (session->maintenance_seen == catalog_csn) {
        return STATUS_OK;
    }
    struct arena arena;
    arena_init(&arena);
    struct sql_context cx = session->cx;
    cx.arena = &arena;
    cx.diag = diag;
    struct snapshot own = txn_snapshot(cx.txn), newest = txn_newest_snapshot(cx.txn);
    struct role_setting *stored = NULL;
    txn_look_through(cx.txn, newest); /* an old snapshot must not keep the old mode */
    enum status status = catalog_role_settings(&cx, 0, 0, &stored);
    txn_look_through(cx.txn, own);
    while (stored != NULL && strcmp(stored->name, mode_name()) != 0) {
        stored = stored->next;
    }
    if (status == STATUS_OK) {
        session->settings.in_maintenance = stored != NULL;
        session->maintenance_seen = newest.csn.v >= catalog_csn ? catalog_csn : 0;
    }
    arena_deinit(&arena);
    return status;
}

enum status
session_forbid_maintenance(struct sql_session *session, const char *command)
{
    if (!session->settings.in_maintenance) {
        return STATUS_OK;
    }
    diag_fail(session->cx.diag, STATUS_INVALID, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
              "cannot execute %s while the cluster is in read-only maintenance mode", command);
    diag_hint(session->cx.diag,
              "A superuser ends it with ALTER SYSTEM SET maintenance_mode = 'normal'.");
    return STATUS_INVALID;
}

enum status
session__check_maintenance(struct sql_session *session, const struct ast_statement *ast)
{
    if (!session->settings.in_maintenance || ast->kind == AST_ANALYZE ||
        ast->kind == AST_REINDEX) {
        return STATUS_OK;
    }
    bool may = false;
    if (ast->kind != AST_TRUNCATE && ast->kind != AST_CREATE_AS && ast->kind != AST_REFRESH) {
        TRY(access_has_attribute(&session->cx, sql_role(&session->cx), ROLE_SUPERUSER, &may));
    }
    return may ? STATUS_OK : session_forbid_maintenance(session, ast->tag);
}

/* The row is there while the mode is read_only. `value` NULL: RESET. */
static enum status
set_mode(struct sql_context *cx, const char *value)
{
    struct role_setting row = {.name = mode_name()};
    if (value != NULL && strcasecmp(value, "read_only") == 0) {
        row.value = "read_only";
    } else if (value != NULL && strcasecmp(value, "normal") != 0) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "invalid value for parameter \"%s\": \"%s\"", row.name, value);
        diag_hint(cx->diag, "Available values: normal, read_only.");
        return STATUS_INVALID;
    }
    return catalog_put_role_setting(cx, &row);
}

/* ---- the statement ---- */

static void
tell_outcome(void *arg, const char *node, bool succeeded, const char *outcome)
{
    struct sql_session *session = arg;
    session_notice(session, session->sink, succeeded ? "NOTICE" : "WARNING",
                   succeeded ? SQLSTATE_SUCCESS : SQLSTATE_WARNING, "%s: %s", node, outcome);
}

/* Unlike SET, ALTER SYSTEM takes no custom names: a slip in a key must not pass for one. */
static enum status
check_known(const char *name, struct diag *diag)
{
    for (unsigned id = 0; name != NULL && id < SETTING_COUNT; id++) {
        if (strcasecmp(setting_table[id].name, name) == 0) {
            return STATUS_OK;
        }
    }
    enum status status = postgres_refuse_setting(name == NULL ? "" : name, diag);
    diag_hint(diag, "Name a key of rustydb.toml, or a setting that SHOW ALL lists.");
    return status;
}

/* The key of the node that a setting only shows; NULL: there is none of another name. */
static const char *
key_behind(const char *name)
{
    return strcasecmp(name, "shared_buffers") == 0 ? "storage.buffer_pool_pages"
           : strcasecmp(name, "autovacuum") == 0   ? "maintenance.auto_vacuum"
                                                   : NULL;
}

/* The messages are those of SET, to which PostgreSQL adds no hint. */
static enum status
add_hint(struct sql_session *session, const char *name, enum status status)
{
    struct diag *diag = session->cx.diag;
    const char *value = name == NULL ? NULL : settings_get(&session->settings, name);
    if (status == STATUS_OK || value == NULL || diag->hint[0] != '\0') {
        return status;
    }
    if (key_behind(name) != NULL) {
        diag_hint(diag, "Set %s, which this setting shows.", key_behind(name));
    } else if (strcmp(diag->sqlstate, SQLSTATE_INVALID_PARAMETER_VALUE) == 0) {
        diag_hint(diag, "Give a value like \"%s\", which this session has.", value);
    } else if (strcmp(diag->sqlstate, SQLSTATE_CANT_CHANGE_RUNTIME_PARAM) == 0 ||
               strcmp(diag->sqlstate, SQLSTATE_FEATURE_NOT_SUPPORTED) == 0) {
        diag_hint(diag, "Leave the statement out. This session has \"%s\".", value);
    }
    return status;
}

static enum status
set_session_default(struct sql_session *session, struct ast_set set)
{
    if (set.kind != AST_SET_RESET_ALL) {
        TRY(check_known(set.name, session->cx.diag));
    }
    if (set.kind != AST_SET_RESET_ALL && settings_role_id(set.name) != SETTING_COUNT) {
        return diag_fail(session->cx.diag, STATUS_INVALID, SQLSTATE_CANT_CHANGE_RUNTIME_PARAM,
                         "parameter \"%s\" cannot be changed", set.name);
    }
    TRY(roles_store_setting(session, &(struct ast_role_setting){.set = &set}));
    tell_outcome(session, "all nodes", true,
                 "in force for new sessions; no reload or restart is needed");
    return STATUS_OK;
}

static const char *
as_lines(const struct ast_set *set, struct arena *arena)
{
    struct buf text = BUF_EMPTY;
    for (unsigned i = 0; i < set->value_count; i++) {
        buf_printf(&text, "%s\n", set->values[i].text);
    }
    const char *lines = arena_strndup(arena, text.data, text.size);
    buf_deinit(&text);
    return lines;
}

enum status
statement_alter_system(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    struct sql_context *cx = &session->cx;
    const struct ast_set *set = &run->compiled->ast->set;
    TRY(session_forbid_block(session, "ALTER SYSTEM", cx->diag));
    txn_grant_reserve(cx->txn);
    struct node_key_change change = {
        .name = set->kind == AST_SET_RESET_ALL ? NULL : set->name,
        .value = set->kind == AST_SET_VALUE ? set_statement_text(cx->arena, set) : NULL,
        .lines = set->kind == AST_SET_VALUE ? as_lines(set, cx->arena) : NULL,
        .arena = cx->arena,
        .session = session,
        .tell = tell_outcome,
        .arg = session};
    if (change.name != NULL && strcasecmp(change.name, mode_name()) == 0) {
        TRY(set_mode(cx, change.value));
        tell_outcome(session, "all nodes", true,
                     "in force now; no reload or restart is needed");
        return STATUS_OK;
    }
    enum status status =
        cx->host->alter_node_key == NULL
            ? STATUS_NOT_FOUND
            : cx->host->alter_node_key(cx->host_arg, session->waiter, &change, cx->diag);
    if (status == STATUS_NOT_FOUND || (status == STATUS_OK && change.name == NULL)) {
        return add_hint(session, change.name, set_session_default(session, *set));
    }
    return status;
}
