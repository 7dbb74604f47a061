/* copied.c: parse_copied_statement() of parse.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/parse.h"

static void
mark_expr(struct ast_expr *expr)
{
    if (expr != NULL) {
        expr->is_copied = true;
    }
}

static void
mark_table(const struct ast_create_table *table)
{
    for (unsigned i = 0; i < table->column_count; i++) {
        table->columns[i].type.is_copied = true;
        mark_expr(table->columns[i].default_expr);
        mark_expr(table->columns[i].generated);
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        mark_expr(table->constraints[i].check);
    }
}

static void
mark_index(const struct ast_create_index *index)
{
    for (unsigned i = 0; i < index->column_count; i++) {
        mark_expr(index->columns[i].expr);
    }
    mark_expr(index->where);
}

enum status
parse_copied_statement(const char *text, struct arena *arena,
                       struct ast_statement **statement_out, struct diag *diag)
{
    struct parsed_script script;
    TRY(parse_script(text, arena, &script, diag));
    struct ast_statement *statement = *statement_out = script.statements[0];
    if (statement->kind == AST_CREATE_TABLE) {
        mark_table(&statement->create_table);
    } else if (statement->kind == AST_CREATE_INDEX) {
        mark_index(&statement->create_index);
    } else {
        mark_expr(statement->alter_table.commands->constraint.check);
    }
    return STATUS_OK;
}
