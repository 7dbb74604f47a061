/* null_equals.c: see null_equals.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/null_equals.h"
#include "sql/func/user_function.h"

static bool
compares_with_null(const struct ast_expr *ast)
{
    return ast->args.count == 2 && ast->op.schema == NULL && strcmp(ast->op.name, "=") == 0 &&
           (ast->args.items[0]->kind == AST_NULL || ast->args.items[1]->kind == AST_NULL);
}

bool
null_equals_read_as_test(struct binder *b, const struct ast_expr *ast)
{
    if (b->cx->style == NULL || b->no_positions || !compares_with_null(ast)) {
        return false;
    }
    /* A body in SQL follows the setting, and so may still be inlined. */
    const struct user_function *routine = b->params != NULL ? b->params->routine : NULL;
    b->cx->style_was_read |= routine == NULL || routine->is_plpgsql;
    return b->cx->style->null_equals_tests;
}
