/* bind_array.c: ARRAY[..].
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

static enum status
no_array_type(struct binder *b, const struct type *element, int position)
{
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                                   "could not find array type for data type %s",
                                   bind__type_text(b, element)));
}

/* Elements that are arrays make an array of more dimensions, which has their type. */
static enum status
bind_elements(struct binder *b, struct scope *scope, const struct ast_expr *ast,
              const struct type *element, int32_t typmod, struct expr *expr, bool *nested_out)
{
    *nested_out = false;
    for (unsigned i = 0; i < ast->args.count; i++) {
        const struct ast_expr *item = ast->args.items[i];
        TRY(item->kind == AST_ARRAY
                ? bind__array(b, scope, item, element, typmod, &expr->args[i])
                : bind__expr(b, scope, item, &expr->args[i]));
        *nested_out |=
            item->kind == AST_ARRAY || type_named(expr->args[i]->type) != expr->args[i]->type;
    }
    return STATUS_OK;
}

/* ARRAY[..]::int[] casts each element. The caller applies the type modifier to the whole array,
 * unless the cast of a user takes part, whose function may need it. */
static enum status
cast_elements(struct binder *b, const struct scope *scope, const struct ast_expr *ast,
              const struct type *type, int32_t typmod, struct expr *expr)
{
    for (unsigned i = 0; expr->typmod != typmod && i < expr->arg_count; i++) {
        const struct expr *item = expr->args[i];
        const struct user_function *own;
        TRY(bind__find_user_cast(b, item->type, type,
                                 cast_find(item->type, type, CAST_EXPLICIT), &own));
        if (own != NULL || (ast->args.items[i]->kind == AST_ARRAY && item->typmod == typmod)) {
            expr->typmod = typmod;
        }
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        TRY(bind__coerce(b, expr->args[i], type, expr->typmod, CAST_EXPLICIT, ast->position,
                         &expr->args[i]));
        expr->args[i] = typmod < 0 ? bind__bare_cast(b, scope, expr->args[i]) : expr->args[i];
    }
    return STATUS_OK;
}

enum status
bind__array(struct binder *b, struct scope *scope, const struct ast_expr *ast,
            const struct type *element, int32_t typmod, struct expr **expr_out)
{
    struct expr *expr = bind__new(b, EXPR_ARRAY, TYPE_INVALID, ast->position);
    bool nested;
    expr->arg_count = ast->args.count;
    expr->args = arena_array(b->arena, struct expr *, ast->args.count);
    TRY(bind_elements(b, scope, ast, element, typmod, expr, &nested));
    if (element != TYPE_INVALID) {
        expr->type = element->array_type;
        TRY(cast_elements(b, scope, ast, nested ? element->array_type : element, typmod, expr));
    } else if (expr->arg_count == 0) {
        enum status status =
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INDETERMINATE_DATATYPE,
                      "cannot determine type of empty array");
        diag_hint(b->cx->diag,
                  "Explicitly cast to the desired type, for example ARRAY[]::integer[].");
        return bind__fail_at(b, ast->position, status);
    } else {
        const struct type *common;
        TRY(bind__common(b, expr->arg_count, expr->args, "ARRAY types", ast->position,
                         &common));
        element = nested ? common->element_type : common;
        expr->type = nested ? common : common->array_type;
        expr->typmod = bind__common_typmod(expr->arg_count, expr->args);
    }
    *expr_out = expr;
    return expr->type != TYPE_INVALID ? STATUS_OK : no_array_type(b, element, ast->position);
}

enum status
bind__array_as(struct binder *b, struct scope *scope, const struct ast_expr *ast,
               const struct type *type, int32_t typmod, struct expr **expr_out)
{
    TRY(bind__array(b, scope, ast, type->element_type, typmod, expr_out));
    if (!type_is_array(type)) {
        struct cast cast = {CAST_FUNC, func_behind_syntax("vector_of_array")};
        *expr_out = bind__convert(b, *expr_out, type, -1, cast, true);
    }
    return STATUS_OK;
}
