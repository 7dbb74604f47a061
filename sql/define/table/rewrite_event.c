/* rewrite_event.c: see rewrite_event.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/table/rewrite_event.h"
#include "sql/bind/bind.h"
#include "sql/bind/stored.h"
#include "sql/bind/tree_walk.h"
#include "sql/define/define.h"
#include "sql/define/table/table.h"
#include "sql/session/routine/event_triggers.h"
#include "sql/session/session.h"

/* PostgreSQL's numbers. */
enum rewrite_reason { REWRITE_FOR_LOGGING = 1, REWRITE_FOR_DEFAULT = 2, REWRITE_FOR_TYPE = 4 };

static enum status
has_constraints(struct sql_context *cx, const struct type *type, bool *has_out)
{
    for (*has_out = false; !*has_out && type->base != NULL; type = type->base) {
        const struct table_def *domain;
        TRY(catalog_domain(cx, type, &domain));
        *has_out = domain->columns[0].not_null || domain->constraint_count > 0;
    }
    return STATUS_OK;
}

static bool
is_computed(const struct ast_column_def *ast)
{
    return ast->serial_bytes != 0 || ast->identity != 0 || ast->generated != NULL;
}

enum status
rewrite_fills_column(struct sql_context *cx, const struct ast_column_def *ast,
                     const struct new_column *column, bool *is_out)
{
    struct expr *given = NULL;
    *is_out = is_computed(ast);
    if (*is_out) {
        return STATUS_OK;
    }
    TRY(has_constraints(cx, column->type, is_out));
    const struct column_def def = {.name = column->name,
                                   .type = column->type,
                                   .typmod = column->typmod,
                                   .default_sql = column->default_sql};
    TRY(stored_bind_default(cx, &def, &given));
    *is_out |= given != NULL && expr__is_volatile(given);
    return STATUS_OK;
}

static enum status
is_filled_by_row(struct sql_session *session, const struct ast_column_def *ast, bool *is_out)
{
    struct new_column column = {0};
    TRY(is_computed(ast) ? STATUS_OK : ddl__bind_columns(session, ast, &column));
    return rewrite_fills_column(session_context(session), ast, &column, is_out);
}

enum status
rewrite_event_fire(struct sql_session *session, const struct table_def *table,
                   bool changes_types)
{
    const struct ast_alter_table *statement = event_triggers_await_rewrite(session, table);
    int32_t reason = changes_types ? REWRITE_FOR_TYPE : 0;
    if (statement == NULL) {
        return STATUS_OK;
    }
    const bool is_named = session_context(session)->ddl_log->target.id == table->id.v;
    for (unsigned i = 0; i < statement->command_count; i++) {
        const struct ast_alter_command *command = &statement->commands[i];
        bool is_filled = false;
        if (command->kind == AST_ALTER_ADD_COLUMN &&
            ddl_column_no(table, command->column.name) == table->column_count) {
            TRY(is_filled_by_row(session, &command->column, &is_filled));
        }
        reason |= is_filled ? REWRITE_FOR_DEFAULT : 0;
        if (is_named &&
            command->kind == (table->is_unlogged ? AST_ALTER_LOGGED : AST_ALTER_UNLOGGED)) {
            reason |= REWRITE_FOR_LOGGING;
        }
    }
    return reason == 0 ? STATUS_OK : event_triggers_before_rewrite(session, table, reason);
}
