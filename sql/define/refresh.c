/* refresh.c: REFRESH MATERIALIZED VIEW: the old rows go, and an INSERT of the view's query
 * makes the new ones. CONCURRENTLY deletes the rows instead of truncating the table, so that
 * readers go on meanwhile.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/stamp.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/routine/nested.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

static enum status
check_concurrently(struct sql_context *cx, const struct ast_refresh *ast,
                   const struct table_def *view)
{
    if (view->is_unpopulated) {
        return diag_fail(
            cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "CONCURRENTLY cannot be used when the materialized view is not populated");
    }
    if (ast->without_data) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "CONCURRENTLY and WITH NO DATA options cannot be used together");
    }
    for (unsigned i = 0; i < view->index_count; i++) {
        if (view->indexes[i].storage.unique && index_is_plain(&view->indexes[i])) {
            return STATUS_OK;
        }
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "cannot refresh materialized view \"%s.%s\" concurrently", view->schema_name,
              view->name);
    diag_hint(cx->diag, "Create a unique index with no WHERE clause on one or more columns of "
                        "the materialized view.");
    return STATUS_INVALID;
}

enum status
statement_refresh(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_refresh *ast = &run->compiled->ast->refresh;
    struct sql_context *cx = session_context(session);
    const struct table_def *view;
    uint64_t count;
    TRY(ddl__get_maintained(cx, &ast->view, &view));
    if (view->kind != RELATION_MATERIALIZED) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "\"%s\" is not a materialized view", view->name);
    }
    TRY(ddl_lock(session, view->id,
                 ast->concurrently ? TABLE_LOCK_EXCLUSIVE : TABLE_LOCK_ACCESS_EXCLUSIVE));
    bool moved;
    TRY(ddl_name_moved(cx, &ast->view, view->id, &moved));
    if (moved) {
        return statement_refresh(session, run, sink, result);
    }
    TRY(catalog_table_by_id(cx, view->id, &view));
    TRY(ddl__check_idle(session, view, "REFRESH MATERIALIZED VIEW"));
    const struct ast_relation name = {
        .schema = view->schema_name, .name = view->name, .is_refreshed = true};
    if (ast->concurrently) {
        const struct ast_statement empty = {.kind = AST_DELETE, .delete_from.table = name};
        TRY(check_concurrently(cx, ast, view));
        const struct nested_statement of_owner = {.acting.role = view->owner};
        TRY(nested__run_tree(session, run->prepared, &empty, &of_owner, &count));
    } else {
        TRY(catalog_truncate(cx, view->id));
        if (view->is_unpopulated != ast->without_data) { /* else ANALYZE could conflict */
            TRY(catalog_set_populated(cx, view->id, !ast->without_data));
        }
    }
    const struct ast_statement fill = {.kind = AST_INSERT, .insert.table = name};
    cx->refilled = view->id;
    struct acting before = cx->acting;
    struct foreign_keys *keys = session_foreign_keys(session);
    bool was_restricted = keys->is_restricted;
    cx->acting.role = view->owner;
    keys->is_restricted = true;
    cx->acting.is_definer = false;
    enum status status = ast->without_data
                             ? STATUS_OK
                             : nested__run_tree(session, run->prepared, &fill, NULL, &count);
    cx->refilled.v = 0;
    cx->acting = before;
    keys->is_restricted = was_restricted;
    return status != STATUS_OK || ast->concurrently || view->index_count == 0
               ? status
               : maintenance_count_indexed(session, view, (struct object_id){0});
}
