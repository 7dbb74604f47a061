/* refresh.c: REFRESH MATERIALIZED VIEW: the old rows go, and an INSERT of the view's query
 * makes the new ones. CONCURRENTLY deletes and inserts only the rows that differ, in one
 * statement, so that readers go on meanwhile.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/stamp.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/parse/parse.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/routine/nested.h"
#include "sql/session/routine/routine.h"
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

/* Returns "c0, c1 ..". The view's own names might meet those of the statement. */
static const char *
numbered_columns(struct arena *arena, const struct table_def *view)
{
    struct buf text = BUF_EMPTY;
    for (unsigned i = 0; i < view->column_count; i++) {
        buf_printf(&text, "%sc%u", i == 0 ? "" : ", ", i);
    }
    const char *list = arena_strndup(arena, text.data, text.size);
    buf_deinit(&text);
    return list;
}

static void
append_own_columns(const struct table_def *view, struct buf *text)
{
    for (unsigned i = 0; i < view->column_count; i++) {
        buf_append_text(text, i == 0 ? "" : ", ");
        catalog_quote_identifier(view->columns[i].name, text);
    }
}

/* As in PostgreSQL, a row is written anew if it has a NULL in a unique key. */
static void
append_null_tests(const struct table_def *view, struct buf *text)
{
    for (unsigned i = 0; i < view->index_count; i++) {
        const struct index_def *index = &view->indexes[i];
        for (unsigned k = 0;
             index->storage.unique && index_is_plain(index) && k < index->storage.column_count;
             k++) {
            buf_printf(text, " OR c%u IS NULL", index_source(&index->storage, k));
        }
    }
}

/* A term that fails if the query gives a row without a NULL twice. */
static void
append_duplicate_test(const struct table_def *view, const char *columns, struct buf *text)
{
    buf_append_text(text, "(SELECT pg_catalog.count(pg_catalog.rustydb_refuse_duplicate(");
    func_quote_literal(slice_from_text(view->name), text);
    buf_printf(text,
               ", ROW(%s)::pg_catalog.text)) FROM differing"
               " WHERE news OPERATOR(pg_catalog.>) 1 AND ROW(%s) IS NOT NULL)",
               columns, columns);
}

/* A row stays if the view has it once and the query gives it. As in PostgreSQL, the query may
 * repeat such a row if it has a NULL. The counts make the duplicate test and the DELETE end
 * before the first row is inserted. Each "v" is a placeholder for the view. */
static const char *
difference_text(struct arena *arena, const struct table_def *view)
{
    const char *columns = numbered_columns(arena, view);
    struct buf text = BUF_EMPTY;
    buf_printf(
        &text,
        "WITH sides AS MATERIALIZED (SELECT *, true AS is_new FROM v AS v (%s)"
        " UNION ALL SELECT *, false FROM v),"
        " differing AS MATERIALIZED (SELECT * FROM (SELECT *,"
        " pg_catalog.count(*) FILTER (WHERE is_new) OVER same AS news,"
        " pg_catalog.count(*) FILTER (WHERE NOT is_new) OVER same AS olds"
        " FROM (SELECT *, pg_catalog.rustydb_row_image(ROW(%s)) AS image FROM sides) AS s"
        " WINDOW same AS (PARTITION BY image)) AS s"
        " WHERE news OPERATOR(pg_catalog.=) 0 OR olds OPERATOR(pg_catalog.<>) 1"
        " OR news OPERATOR(pg_catalog.>) 1 AND ROW(%s) IS NOT NULL",
        columns, columns, columns);
    append_null_tests(view, &text);
    buf_append_text(&text, "), gone AS (DELETE FROM v WHERE pg_catalog.rustydb_row_image(ROW(");
    append_own_columns(view, &text);
    buf_append_text(&text, ")) OPERATOR(pg_catalog.=) ANY"
                           " (SELECT image FROM differing WHERE NOT is_new) RETURNING 1)"
                           " INSERT INTO v (");
    append_own_columns(view, &text);
    buf_printf(&text, ") SELECT %s FROM differing WHERE is_new AND (", columns);
    append_duplicate_test(view, columns, &text);
    buf_append_text(&text, " OPERATOR(pg_catalog.+) (SELECT pg_catalog.count(*) FROM gone))"
                           " OPERATOR(pg_catalog.>=) 0");
    const char *whole = arena_strndup(arena, text.data, text.size);
    buf_deinit(&text);
    return whole;
}

static void
name_view(struct ast_relation *relation, const struct table_def *view, bool is_refreshed)
{
    relation->schema = view->schema_name;
    relation->name = view->name;
    relation->is_refreshed = is_refreshed;
}

static enum status
write_difference(struct sql_session *session, struct run *run, const struct table_def *view)
{
    struct sql_context *cx = session_context(session);
    struct parsed_script script;
    uint64_t count;
    TRY(parse_script(difference_text(cx->arena, view), cx->arena, &script, cx->diag));
    struct ast_insert *insert = &script.statements[0]->insert;
    const struct ast_select *sides = insert->with.items[0].query;
    name_view(&sides->left->from.items[0]->table, view, true);
    name_view(&sides->right->from.items[0]->table, view, false);
    name_view(&insert->with.items[2].statement->delete_from.table, view, true);
    name_view(&insert->table, view, true);
    const enum status status =
        nested__run_tree(session, run->prepared, script.statements[0], NULL, &count);
    cx->diag->position = 0; /* it is in no text of the client's */
    return status;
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
    TRY(ddl__get_maintained(cx, &ast->view, &view));
    TRY(ddl__check_idle(session, view, "REFRESH MATERIALIZED VIEW"));
    const struct ast_relation name = {
        .schema = view->schema_name, .name = view->name, .is_refreshed = true};
    if (ast->concurrently) {
        TRY(check_concurrently(cx, ast, view));
    } else {
        TRY(catalog_truncate(cx, view->id));
        if (view->is_unpopulated != ast->without_data) { /* else ANALYZE could conflict */
            TRY(catalog_set_populated(cx, view->id, !ast->without_data));
        }
    }
    const struct ast_statement fill = {.kind = AST_INSERT, .insert.table = name};
    const struct object_id id = cx->refilled = view->id;
    struct acting before = cx->acting;
    struct foreign_keys *keys = session_foreign_keys(session);
    bool was_restricted = keys->is_restricted;
    cx->acting.role = view->owner;
    keys->is_restricted = true;
    cx->acting.is_definer = false;
    struct held_tables held = {.ids = &id, .count = 1, .take_rows = true};
    run_hold_tables(session, &held);
    const struct object_id readable =
        routine_let_read(session, ast->concurrently ? id : (struct object_id){0});
    enum status status = ast->without_data ? STATUS_OK
                         : ast->concurrently
                             ? write_difference(session, run, view)
                             : nested__run_tree(session, run->prepared, &fill, NULL, &count);
    routine_let_read(session, readable);
    run_release_tables(session, &held);
    run_leave(session);
    cx->refilled.v = 0;
    cx->acting = before;
    keys->is_restricted = was_restricted;
    TRY(status);
    if (ast->concurrently) {
        return STATUS_OK;
    }
    table_freeze_own_rows(cx->txn, id); /* as in PostgreSQL, an open query finds the new rows */
    return maintenance_count_rewritten(session, id, REWRITE_COUNTS_BY_INDEXES);
}
