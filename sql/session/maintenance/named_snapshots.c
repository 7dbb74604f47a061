/* named_snapshots.c: CREATE SNAPSHOT, DROP SNAPSHOT and RESTORE SNAPSHOT.
 * See: docs/ops/snapshots.md, ADR 0069.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/as_of.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"

#include <inttypes.h>

/* It may have waited for a RESTORE SNAPSHOT. A lone statement has read nothing before that, so
 * it may still write. */
static enum status
lock_list(struct sql_session *session)
{
    TRY(named_snapshots_lock(session->transaction.txn, session->cx.diag));
    if (maintenance_is_alone(session) && session->routines.call == NULL) {
        session__forget_snapshot(session);
    }
    return session_refresh_latest(session, session->cx.diag);
}

static bool
exists(struct sql_context *cx, const char *name)
{
    struct named_snapshot snapshot;
    return named_snapshot_find(cx->txn, name, &snapshot, NULL) == STATUS_OK;
}

enum status
statement_create_snapshot(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    const struct ast_snapshot *ast = &run->compiled->ast->snapshot;
    struct sql_context *cx = &session->cx;
    UNUSED(result);
    TRY(lock_list(session));
    if (ast->is_conditional && exists(cx, ast->name)) {
        session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_OBJECT,
                       "snapshot \"%s\" already exists, skipping", ast->name);
        return STATUS_OK;
    }
    struct named_snapshot snapshot;
    TRY(named_snapshot_create(cx->txn, ast->name, cx->diag));
    TRY(named_snapshot_find(cx->txn, ast->name, &snapshot, cx->diag));
    maintenance_follow_commit(session, "CREATE SNAPSHOT", ast->name,
                              (struct work){.kind = WORK_AWAIT_SNAPSHOT, .table = snapshot.id});
    return STATUS_OK;
}

enum status
statement_drop_snapshot(struct sql_session *session, struct run *run, struct sql_sink *sink,
                        struct sql_result *result)
{
    const struct ast_snapshot *ast = &run->compiled->ast->snapshot;
    struct sql_context *cx = &session->cx;
    UNUSED(result);
    TRY(lock_list(session));
    if (ast->is_conditional && !exists(cx, ast->name)) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "snapshot \"%s\" does not exist, skipping", ast->name);
        return STATUS_OK;
    }
    catalog_touch(cx); /* plans that read the snapshot are made anew */
    TRY(named_snapshot_drop(cx->txn, ast->name, cx->diag));
    maintenance_follow_commit(session, "DROP SNAPSHOT", ast->name,
                              (struct work){.kind = WORK_AWAIT_NO_SNAPSHOT});
    return STATUS_OK;
}

/* ---- RESTORE SNAPSHOT ---- */

static enum status
check_temporary_objects(struct sql_context *cx)
{
    if (!references_are_published(cx)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
              "cannot restore a snapshot while temporary objects depend on permanent ones");
    diag_hint(cx->diag, "Drop the temporary tables and views, or end their sessions.");
    return STATUS_INVALID;
}

static const char *
value_in(const struct role_setting *list, const char *name)
{
    while (list != NULL && strcmp(list->name, name) != 0) {
        list = list->next;
    }
    return list == NULL ? NULL : list->value;
}

/* What ALTER SYSTEM has stored is configuration, not data. So a restore must neither end
 * nor begin the maintenance mode. Equal settings are not written, so that the hash stays. */
static enum status
put_system_settings_back(struct sql_context *cx, const struct role_setting *wanted)
{
    struct role_setting *restored = NULL;
    TRY(catalog_role_settings(cx, 0, 0, &restored));
    for (const struct role_setting *it = restored; it != NULL; it = it->next) {
        if (value_in(wanted, it->name) == NULL) {
            TRY(catalog_put_role_setting(cx, &(struct role_setting){.name = it->name}));
        }
    }
    for (const struct role_setting *it = wanted; it != NULL; it = it->next) {
        const char *value = value_in(restored, it->name);
        if (value == NULL || strcmp(value, it->value) != 0) {
            TRY(catalog_put_role_setting(cx, it));
        }
    }
    return STATUS_OK;
}

static enum status
restore(struct sql_session *session, const struct named_snapshot *snapshot, struct txn *past,
        struct restore_counts *counts_out)
{
    struct sql_context *cx = &session->cx;
    struct role_setting *settings = NULL;
    struct node_key *node_keys = NULL, *restored_keys = NULL;
    unsigned upgraded = 0;
    TRY(txn_shut_out_writers(cx->txn, cx->diag));
    session__forget_snapshot(session);
    TRY(session_snapshot(session, cx->diag));
    TRY(check_temporary_objects(cx));
    TRY(catalog_role_settings(cx, 0, 0, &settings));
    TRY(catalog_node_keys(cx, &node_keys));
    TRY(named_snapshot_restore(cx->txn, past, snapshot->hash, counts_out, cx->diag));
    txn_next_command(cx->txn);
    catalog_touch(cx);
    TRY(catalog_upgrade(cx, &upgraded)); /* the snapshot may be of an earlier version */
    TRY(put_system_settings_back(cx, settings));
    TRY(catalog_node_keys(cx, &restored_keys));
    TRY(catalog_put_node_keys(cx, node_keys, restored_keys)); /* a key never loses its row */
    if (txn_has_writes(cx->txn) || cx->host->confirm_term == NULL) {
        return STATUS_OK;
    }
    /* Nothing differed, so no commit will tell whether this node is still the primary. */
    return cx->host->confirm_term(cx->host_arg, session->waiter,
                                  session->transaction.snapshot_term, cx->diag);
}

static enum status
restore_and_await(struct maintenance *m, const struct ast_statement *ast)
{
    struct sql_session *session = m->session;
    struct sql_context *cx = &session->cx;
    struct named_snapshot snapshot;
    struct restore_counts counts;
    struct txn *past = NULL;
    TRY(maintenance_begin(m, "RESTORE SNAPSHOT", ast->snapshot.name, 1));
    maintenance_begin_stage(m, 1);
    maintenance_begin_work(m, (struct work){.kind = WORK_RESTORE});
    TRY(lock_list(session));
    TRY(named_snapshot_find(cx->txn, ast->snapshot.name, &snapshot, cx->diag));
    TRY(as_of_begin(cx, &snapshot, &past));
    enum status status = restore(session, &snapshot, past, &counts);
    named_snapshot_end(past);
    TRY(status);
    session_notice(session, session->sink, "NOTICE", SQLSTATE_SUCCESS,
                   "tables written anew: %" PRIu64 ", with %" PRIu64
                   " rows; tables dropped: %" PRIu64,
                   counts.tables_written, counts.rows, counts.tables_dropped);
    maintenance_add(m, (struct work){.kind = WORK_AWAIT_RESTORE});
    TRY(maintenance_commit(m));
    return maintenance_await_nodes(m);
}

enum status
statement_restore_snapshot(struct sql_session *session, struct run *run, struct sql_sink *sink,
                           struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_statement *ast = run->compiled->ast;
    struct maintenance m = {.session = session};
    TRY(session_forbid_block(session, ast->tag, session->cx.diag));
    TRY(catalog_require_postgres(&session->cx,
                                 "RESTORE SNAPSHOT, which restores all databases,"));
    return maintenance_end(&m, restore_and_await(&m, ast));
}
