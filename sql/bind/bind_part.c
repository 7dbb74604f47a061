/* bind_part.c: parts of arrays and documents: a[1], a[1:2].
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/written.h"

/* ---- subscripts ---- */

/* j['a'][1] is j #> ARRAY['a', '1']. */
static enum status
bind_json_subscripts(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                     struct expr *document, struct expr *value, struct expr **expr_out)
{
    if (ast->kind == AST_SLICE) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                                       "jsonb subscript does not support slices"));
    }
    struct expr *path = bind__new(b, EXPR_ARRAY, TYPE_TEXT_ARRAY, ast->position);
    bool starts_with_number = false;
    path->arg_count = ast->args.count - 1;
    path->args = arena_array(b->arena, struct expr *, path->arg_count);
    for (unsigned i = 0; i < path->arg_count; i++) {
        struct expr **step = &path->args[i];
        TRY(bind__expr(b, scope, ast->args.items[i + 1], step));
        if (!type_is_integer((*step)->type) && (*step)->type != TYPE_UNKNOWN &&
            !type_is_text((*step)->type)) {
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                      "subscript type %s is not supported", bind__type_text(b, (*step)->type));
            diag_hint(b->cx->diag, "jsonb subscript must be coercible to either integer or "
                                   "text.");
            return bind__fail_at(b, (*step)->position, STATUS_INVALID);
        }
        starts_with_number |= i == 0 && type_is_integer((*step)->type);
        TRY(bind__coerce(b, *step, TYPE_TEXT, -1, CAST_ASSIGNMENT, ast->position, step));
        written__add(b, (struct written_note){.key = ast->args.items[i + 1], .expr = *step});
    }
    if (value != NULL) {
        struct expr *args[] = {document, path, value, bind__bool(b, starts_with_number)};
        *expr_out = bind__syntax_call(b, "jsonb_assign", TYPE_JSONB, 4, args);
        return STATUS_OK;
    }
    return bind__operator(b, "pg_catalog", "#>", document, path, ast->position, expr_out);
}

/* The type of an extension takes one subscript, which is a text. */
static enum status
bind_key_subscript(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                   struct expr *whole, struct expr *value, struct expr **expr_out)
{
    const struct type *type = type_without_domain(whole->type);
    struct expr *key, **args = arena_array(b->arena, struct expr *, 3);
    if (ast->kind == AST_SLICE || ast->args.count != 2) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "%s allows only one subscript", type->name));
    }
    TRY(bind__expr(b, scope, ast->args.items[1], &key));
    TRY(bind__try_coerce(b, key, TYPE_TEXT, -1, CAST_ASSIGNMENT, &args[1]));
    if (args[1] == NULL) {
        return bind__fail_at(b, key->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                                       "%s subscript must have type text", type->name));
    }
    written__add(b, (struct written_note){.key = ast->args.items[1], .expr = args[1]});
    args[0] = whole;
    args[2] = value;
    struct expr *call = *expr_out =
        bind__new(b, EXPR_FUNC, value != NULL ? type : TYPE_TEXT, whole->position);
    call->op.func = value != NULL ? type->extras->assignment : type->extras->subscript;
    call->arg_count = call->op.func->arg_count;
    call->args = args;
    return STATUS_OK;
}

/* The array, the new value of the part if there is one, and the subscripts; of a slice the
 * bounds that are given stand as bits before them. */
static enum status
bind_subscripts(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                struct expr *array, struct expr *value, struct expr **expr_out)
{
    bool is_slice = ast->kind == AST_SLICE;
    unsigned first = 1U + (value != NULL) + is_slice, count = ast->args.count - 1 + first;
    struct expr **args = arena_array(b->arena, struct expr *, count);
    int32_t given = 0;
    args[0] = array;
    args[value != NULL] = value != NULL ? value : array;
    for (unsigned i = first; i < count; i++) {
        const struct ast_expr *bound = ast->args.items[i - first + 1];
        if (bound->kind == AST_DEFAULT) {
            args[i] = bind__new(b, EXPR_CONST, TYPE_INT4, 0);
            continue;
        }
        given |= 1 << (i - first);
        TRY(bind__expr(b, scope, bound, &args[i]));
        int position = args[i]->position;
        TRY(bind__try_coerce(b, args[i], TYPE_INT4, -1, CAST_ASSIGNMENT, &args[i]));
        if (args[i] == NULL) {
            return bind__fail_at(b, position,
                                 diag_fail(b->cx->diag, STATUS_INVALID,
                                           SQLSTATE_DATATYPE_MISMATCH,
                                           "array subscript must have type integer"));
        }
        written__add(b, (struct written_note){.key = bound, .expr = args[i]});
    }
    if (is_slice) {
        args[first - 1] = bind__new(b, EXPR_CONST, TYPE_INT4, 0);
        args[first - 1]->constant.i32 = given;
    }
    if (array->type == TYPE_NAME) {
        *expr_out = bind__syntax_call(b, "name_subscript", TYPE_CHAR, count, args);
        return STATUS_OK;
    }
    const char *name = value == NULL ? (is_slice ? "array_slice" : "array_subscript")
                                     : (is_slice ? "array_set_slice" : "array_set_element");
    const struct type *type = array->type;
    while (type->base != NULL) {
        type = type->base;
    }
    *expr_out = bind__syntax_call(b, type == TYPE_POINT ? "point_subscript" : name,
                                  value == NULL && !is_slice ? type->element_type
                                                             : type->element_type->array_type,
                                  count, args);
    (*expr_out)->typmod = value == NULL ? array->typmod : -1;
    return STATUS_OK;
}

enum status
bind__check_subscripts(struct binder *b, const struct type *type, const struct ast_expr *ast)
{
    if (type->acts_as == TYPE_POINT) {
        return diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "this use of a subscript of a point is not supported");
    }
    if (type->category == 'A' || type->acts_as == TYPE_JSONB ||
        (type->extras != NULL && type->extras->subscript != NULL)) {
        return STATUS_OK;
    }
    return bind__fail_at(
        b, ast->position,
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "cannot subscript type %s because it does not support subscripting",
                  bind__type_text(b, type)));
}

enum status
bind__subscripts(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                 struct expr *whole, struct expr *value, struct expr **expr_out)
{
    TRY(bind__check_subscripts(b, whole->type, ast));
    if (whole->type->extras != NULL) {
        return bind_key_subscript(b, scope, ast, whole, value, expr_out);
    }
    return whole->type->acts_as == TYPE_JSONB
               ? bind_json_subscripts(b, scope, ast, whole, value, expr_out)
               : bind_subscripts(b, scope, ast, whole, value, expr_out);
}

enum status
bind__part(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           struct expr **expr_out)
{
    struct expr *whole = NULL;
    TRY(bind__expr(b, scope, ast->args.items[0], &whole));
    if ((whole->type->acts_as == TYPE_POINT || whole->type == TYPE_NAME) &&
        ast->args.count == 2) {
        return bind_subscripts(b, scope, ast, whole, NULL, expr_out);
    }
    return bind__subscripts(b, scope, ast, whole, NULL, expr_out);
}
