/* bind_constructor.c: the name of a user's range or multirange type, called as a function.
 * SPDX-License-Identifier: Apache-2.0 */
#include <stdlib.h>

#include "sql/bind/bind_internal.h"
#include "sql/types/span.h"

enum status
bind__constructed_type(struct binder *b, const struct ast_expr *ast,
                       const struct type **type_out)
{
    const struct ast_type_name name = {.schema = ast->op.schema, .name = ast->op.name};
    const struct type *type;
    TRY(bind__is_stored_type(b, &name)
            ? catalog_type_by_oid(b->cx, (uint32_t)strtoul(name.name, NULL, 10), &type)
            : catalog_find_permanent_type(b->cx, name.schema, name.name, &type));
    *type_out =
        type_oid(type) >= CATALOG_OBJECT_ID_END && type->category == 'R' && type->base == NULL
            ? type
            : NULL;
    return STATUS_OK;
}

enum status
bind__constructor(struct binder *b, const struct ast_expr *ast, struct expr *const *args,
                  unsigned count, struct expr **expr_out)
{
    const struct type *type;
    *expr_out = NULL;
    TRY(bind__constructed_type(b, ast, &type));
    bool is_range = type != NULL && type_is_range(type);
    if (type == NULL || (is_range && count != 2 && count != 3)) {
        return STATUS_OK;
    }
    /* The text of a multirange is cast. That of a range is taken, too, as in release 0.6.0. */
    TRY(!is_range && count == 1 ? bind__cast_before_call(b, ast, args[0], expr_out)
                                : STATUS_OK);
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    struct expr *call = bind__new(b, EXPR_FUNC, type, ast->position);
    call->op.func = func_behind_syntax(is_range ? "range_of_user" : "multirange_of_user");
    call->arg_count = count;
    call->args = arena_array(b->arena, struct expr *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        TRY(bind__try_coerce(b, args[i], is_range && i == 2 ? TYPE_TEXT : type->element_type,
                             -1, CAST_IMPLICIT, &call->args[i]));
        if (call->args[i] == NULL) {
            return STATUS_OK;
        }
    }
    *expr_out = call;
    return STATUS_OK;
}
