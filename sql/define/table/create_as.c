/* create_as.c: CREATE TABLE .. AS, SELECT INTO: a table like a query's result, and its rows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/collate.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/define/table/table.h"
#include "sql/define/tablespace.h"
#include "sql/define/view.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/literals.h"
#include "sql/session/routine/nested.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"

#include <stdio.h>

static enum status
columns_of(struct sql_context *cx, const struct ast_create_as *ast, const struct query *query,
           struct new_column **columns_out, unsigned *count_out)
{
    struct new_column *columns =
        arena_array(cx->arena, struct new_column, query->target_count + 1);
    unsigned count = 0;
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct target *target = &query->targets[i];
        if (target->junk) {
            continue;
        }
        columns[count] = (struct new_column){
            .name = count < ast->columns.count ? ast->columns.items[count].name : target->name,
            .type = target->expr->type,
            .typmod = target->expr->typmod,
            .collation = query_column_collation(query, i),
        };
        TRY(ddl__check_new_column(cx, columns, count));
        TRY(ddl__check_column_name(cx, columns[count].name));
        count++;
    }
    *columns_out = columns;
    *count_out = count;
    return ast->columns.count <= count
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                           "too many column names were specified");
}

/* Where the rows come from: the statement's own SELECT, or the one that EXECUTE names. */
struct row_source {
    const struct ast_statement *select;
    struct run *run; /* has the text of the SELECT and its parameters; gets the row count */
};

static enum status
bind_source(struct sql_session *session, const struct ast_create_as *ast,
            const struct row_source *source, struct query **query_out)
{
    struct sql_context *cx = session_context(session);
    const struct sql_context *given = &source->run->cx;
    if (ast->is_materialized && ast->has_params) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "materialized views may not be defined using bound parameters");
    }
    struct bind_params params = source->run->compiled->params; /* with names, in a routine */
    params.count = params.capacity = given->param_count;
    params.types = arena_array(cx->arena, const struct type *, params.count + 1);
    for (unsigned i = 0; i < params.count; i++) {
        params.types[i] = given->param_types[i];
    }
    if (params.count == 0 && params.trigger == NULL) {
        params = (struct bind_params){.is_closed = true};
    }
    params.is_stored = ast->is_materialized;
    return ddl_bind_source(session, source->select, &params, query_out);
}

/* The rows go in by an INSERT of the same query: one way for all. */
static enum status
fill(struct sql_session *session, const struct ast_create_as *ast,
     const struct row_source *rows, struct object_id table_id, uint64_t *row_count_out)
{
    const struct nested_statement params = {.param_count = rows->run->cx.param_count,
                                            .param_types = rows->run->cx.param_types,
                                            .params = rows->run->cx.params,
                                            .named_as = &rows->run->compiled->params};
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    struct ast_statement *insert = arena_new(cx->arena, struct ast_statement);
    struct ast_select *source = arena_new(cx->arena, struct ast_select);
    *source = rows->select->select;
    insert->kind = AST_INSERT;
    insert->tag = statement_kind(AST_INSERT)->tag;
    insert->insert.table =
        (struct ast_relation){.schema = table->schema_name, .name = table->name};
    insert->insert.source = source;
    insert->insert.with = source->with; /* changes may stand only at the top level */
    source->with = (struct ast_cte_list){0};
    if (ast->is_materialized) {
        TRY(catalog_set_populated(cx, table_id, true));
    }
    insert->insert.table.is_refreshed = ast->is_materialized;
    struct foreign_keys *keys = session_foreign_keys(session);
    bool was_restricted = keys->is_restricted;
    keys->is_restricted |= ast->is_materialized;
    cx->off_path = table_id;
    struct held_tables held = {.ids = &table_id, .count = 1, .take_rows = true};
    run_hold_tables(session, &held);
    enum status status =
        nested__run_tree(session, rows->run->prepared, insert, &params, row_count_out);
    run_release_tables(session, &held);
    run_leave(session);
    cx->off_path.v = 0;
    keys->is_restricted = was_restricted;
    TRY(status);
    return foreign_keys_check(session, cx->diag);
}

static enum status
create_from(struct sql_session *session, const struct ast_create_as *ast,
            const struct row_source *source, struct sql_sink *sink, struct sql_result *result)
{
    struct sql_context *cx = session_context(session);
    struct query *query = NULL;
    struct new_column *columns;
    unsigned count;
    uint32_t schema;
    bool taken = false;
    const char *options;
    if (ast->is_materialized && ast->table.is_unlogged) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "materialized views cannot be unlogged");
    }
    TRY(ddl__schema(session, &ast->table, &schema));
    TRY(temporary__check_on_commit(cx, schema, ast->on_commit));
    TRY(ddl__check_free_name(session, schema, ast->table.name, ast->if_not_exists, sink,
                             &taken));
    if (taken) {
        return STATUS_OK;
    }
    TRY(bind_source(session, ast, source, &query));
    TRY(columns_of(cx, ast, query, &columns, &count));
    TRY(storage_options(cx, &ast->options, OPTIONS_OF_TABLE, &options));
    struct object_id table;
    uint32_t tablespace;
    TRY(ddl__choose_tablespace(session, ast->tablespace, schema, &tablespace));
    TRY(catalog_add_table(cx, schema, ast->table.name, columns, count, options, tablespace,
                          &table));
    TRY(ddl__note_unlogged(cx, &ast->table, table));
    TRY(ddl__keep_toast_options(cx, table, &ast->options));
    temporary__note(session, table, ast->on_commit);
    TRY(table_lock(cx->txn, table, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, cx->diag));
    if (ast->is_materialized) {
        TRY(ddl__materialize(cx, table, query));
    }
    if (!ast->without_data) {
        TRY(fill(session, ast, source, table, &source->run->row_count));
        snprintf(result->tag, sizeof(result->tag), "SELECT %llu",
                 (unsigned long long)source->run->row_count);
    }
    return STATUS_OK;
}

/* The query is bound anew, and its literals keep the values that EXECUTE would give them. */
static enum status
create_from_prepared(struct sql_session *session, const struct ast_create_as *ast,
                     struct run *named, struct sql_sink *sink, struct sql_result *result)
{
    struct literal_basis literals;
    bool keeps = false;
    TRY(literals_choose(session_context(session), named->prepared, named->compiled->unit,
                        &literals, &keeps));
    named->prepared->first_literals = &literals;
    enum status status = create_from(
        session, ast, &(struct row_source){named->compiled->ast, named}, sink, result);
    named->prepared->first_literals = NULL;
    return status;
}

enum status
statement_create_as(struct sql_session *session, struct run *run, struct sql_sink *sink,
                    struct sql_result *result)
{
    const struct ast_create_as *ast = &run->compiled->ast->create_as;
    if (ast->query->kind != AST_EXECUTE) {
        return create_from(session, ast, &(struct row_source){ast->query, run}, sink, result);
    }
    struct run named;
    TRY(run_init_execute(session, &ast->query->execute, &named));
    enum status status =
        named.compiled != NULL && named.compiled->ast->kind == AST_SELECT
            ? create_from_prepared(session, ast, &named, sink, result)
            : diag_fail(session_context(session)->diag, STATUS_INVALID,
                        SQLSTATE_WRONG_OBJECT_TYPE, "prepared statement is not a SELECT");
    run->row_count = named.row_count;
    run_close(&named);
    return status;
}
