/* view.c: CREATE VIEW. A view keeps its query as text with numbers for names (bind/stored.h),
 * so neither a rename nor another search_path changes what it shows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/view.h"
#include "sql/bind/collate.h"
#include "sql/bind/stored.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/define/table/table.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"

enum status
ddl__check_view_options(struct sql_context *cx, const struct query *query, const char *options)
{
    const char *fault = bind_view_fault(query, true);
    if (fault == NULL || options == NULL || strstr(options, "check_option=") == NULL) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "WITH CHECK OPTION is supported only on automatically updatable views");
    diag_hint(cx->diag, VIEW_FAULT_FORMAT, fault);
    return STATUS_INVALID;
}

/* ---- columns ---- */
static enum status
name_columns(struct sql_context *cx, const struct ast_create_view *ast,
             const struct query *query, struct new_view *view)
{
    struct new_column *columns =
        arena_array(cx->arena, struct new_column, query->target_count + 1);
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct target *target = &query->targets[i];
        unsigned no = view->column_count;
        if (target->junk) {
            continue;
        }
        columns[no] = (struct new_column){
            .name = no < ast->columns.count ? ast->columns.items[no].name : target->name,
            .type = target->expr->type,
            .typmod = target->expr->typmod,
            .collation = query_column_collation(query, i),
        };
        view->column_count++;
    }
    view->columns = columns;
    if (ast->columns.count > view->column_count) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "CREATE VIEW specifies more column names than columns");
    }
    for (unsigned i = 0; i < view->column_count; i++) {
        TRY(ddl__check_new_column(cx, columns, i));
    }
    return STATUS_OK;
}

/* ---- OR REPLACE ---- */
static enum status
other_type(struct sql_context *cx, const struct column_def *old, const struct new_column *new)
{
    struct buf from = BUF_EMPTY, to = BUF_EMPTY;
    type_format(old->type, old->typmod, &from);
    type_format(new->type, new->typmod, &to);
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
              "cannot change data type of view column \"%s\" from %.*s to %.*s", old->name,
              (int)from.size, (const char *)from.data, (int)to.size, (const char *)to.data);
    buf_deinit(&from);
    buf_deinit(&to);
    return STATUS_INVALID;
}

/* Release 0.6.0 accepted another collation, so the database "postgres" still does. */
static enum status
check_same_collation(struct sql_context *cx, const struct column_def *old,
                     const struct new_column *new)
{
    const uint32_t usual = type_collation(old->type);
    const uint32_t old_oid = old->collation != 0 ? old->collation : usual;
    const uint32_t new_oid = new->collation != 0 ? new->collation : usual;
    if (old_oid == new_oid || !catalog_is_beside_postgres(cx)) {
        return STATUS_OK;
    }
    const struct collation *from, *to;
    TRY(catalog_collation_by_oid(cx, old_oid, &from));
    TRY(catalog_collation_by_oid(cx, new_oid, &to));
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                     "cannot change collation of view column \"%s\" from \"%s\" to \"%s\"",
                     old->name, from != NULL ? from->name : "", to != NULL ? to->name : "");
}

/* Who reads the view goes on to find its columns where they were. */
static enum status
check_replacement(struct sql_context *cx, const struct table_def *old,
                  const struct new_view *view)
{
    if (view->column_count < old->column_count) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "cannot drop columns from view");
    }
    for (unsigned i = 0; i < old->column_count; i++) {
        const struct column_def *column = &old->columns[i];
        const struct new_column *new = &view->columns[i];
        if (strcmp(column->name, new->name) != 0) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                      "cannot change name of view column \"%s\" to \"%s\"", column->name,
                      new->name);
            diag_hint(cx->diag, "Use ALTER VIEW ... RENAME COLUMN ... to change name of view "
                                "column instead.");
            return STATUS_INVALID;
        }
        if (column->type != new->type || column->typmod != new->typmod) {
            return other_type(cx, column, new);
        }
        TRY(check_same_collation(cx, column, new));
    }
    return STATUS_OK;
}

/* The view of that name; NULL: the name is free. */
static enum status
find_replaced(struct sql_session *session, const struct ast_create_view *ast, uint32_t schema,
              const struct table_def **old_out)
{
    struct sql_context *cx = session_context(session);
    const char *name = ast->view.name;
    bool taken = false;
    *old_out = NULL;
    if (!ast->or_replace) {
        return ddl__check_free_name(session, schema, name, false, NULL, &taken);
    }
    TRY(catalog_name_taken(cx, schema, name, &taken));
    if (!taken) {
        return STATUS_OK;
    }
    TRY(catalog_find_table_in(cx, schema, name, old_out));
    if (*old_out == NULL || (*old_out)->kind != RELATION_VIEW) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a view", name);
    }
    TRY(access_require(cx, ACL_RELATION, (*old_out)->id.v, RIGHT_OWNER));
    TRY(ddl_lock(session, (*old_out)->id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_find_table_in(cx, schema, name, old_out));
    return *old_out == NULL ? STATUS_OK
                            : access_require(cx, ACL_RELATION, (*old_out)->id.v, RIGHT_OWNER);
}

static enum status
refuse_changes(struct sql_context *cx, const struct query *query)
{
    for (unsigned i = 0; i < query->with_count; i++) {
        if (query->with[i]->changes) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "views must not contain data-modifying statements in WITH");
        }
    }
    return STATUS_OK;
}

/* A view of something temporary is temporary itself. */
static bool
reads_temporary(const struct new_view *view)
{
    const struct buf *needs = view->needs;
    const struct column_need *all = (const struct column_need *)(const void *)needs->data;
    for (size_t i = 0; i < needs->size / sizeof(*all); i++) {
        if (object_is_temporary(all[i].relation)) {
            return true;
        }
    }
    return false;
}

static enum status
choose_schema(struct sql_session *session, const struct ast_relation *view,
              const struct new_view *made, struct sql_sink *sink, uint32_t *schema_out)
{
    struct ast_relation name = *view;
    if (name.is_unlogged) {
        return diag_fail(session_context(session)->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "views cannot be unlogged because they do not have storage");
    }
    if (!name.is_temporary && name.schema == NULL &&
        (reads_temporary(made) || mentions_has_temporary(slice_from_text(made->query)))) {
        name.is_temporary = true;
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "view \"%s\" will be a temporary view", view->name);
    }
    name.is_temporary |= reads_temporary(made);
    return ddl__schema(session, &name, schema_out);
}

static enum status
add_view(struct sql_session *session, const struct ast_create_view *ast, struct new_view *view,
         struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *old = NULL;
    uint32_t schema;
    TRY(choose_schema(session, &ast->view, view, sink, &schema));
    TRY(find_replaced(session, ast, schema, &old));
    if (old != NULL) {
        TRY(check_replacement(cx, old, view));
    }
    return catalog_add_view(cx, schema, view, old);
}

static enum status
create_view(struct sql_session *session, const struct ast_create_view *ast,
            struct bind_params *params, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct new_view view = {.name = ast->view.name};
    struct query *query = NULL;
    struct buf needs = BUF_EMPTY;
    TRY(ddl_bind_source(session, ast->query, params, &query));
    TRY(refuse_changes(cx, query));
    TRY(view_options(cx, &ast->options, &view.options));
    TRY(ddl__check_view_options(cx, query, view.options));
    TRY(name_columns(cx, ast, query, &view));
    enum status status = stored_make_query(cx, query, &view.query, &needs);
    view.needs = &needs;
    if (status == STATUS_OK) {
        status = add_view(session, ast, &view, sink);
    }
    buf_deinit(&needs);
    return status;
}

/* The statement with which release 0.6.0 made a view still replaces it, also if its columns
 * would get other types today. */
enum status
statement_create_view(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(result);
    const struct ast_create_view *ast = &run->compiled->ast->create_view;
    struct sql_context *cx = session_context(session);
    const enum status status = create_view(
        session, ast, &(struct bind_params){.is_closed = true, .is_stored = true}, sink);
    if (status == STATUS_OK || !ast->or_replace ||
        strcmp(cx->diag->sqlstate, SQLSTATE_INVALID_TABLE_DEFINITION) != 0) {
        return status;
    }
    diag_clear(cx->diag);
    return create_view(session, ast,
                       &(struct bind_params){.is_closed = true, .reads_as_0_6_0 = true}, sink);
}

enum status
ddl__materialize(struct sql_context *cx, struct object_id table, const struct query *query)
{
    struct buf needs = BUF_EMPTY;
    struct new_view view = {.needs = &needs};
    TRY(refuse_changes(cx, query));
    enum status status = stored_make_query(cx, query, &view.query, &needs);
    if (status == STATUS_OK && reads_temporary(&view)) {
        status = diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "materialized views must not use temporary tables or views");
    }
    if (status == STATUS_OK) {
        status = catalog_materialize(cx, table, &view);
    }
    buf_deinit(&needs);
    return status;
}
