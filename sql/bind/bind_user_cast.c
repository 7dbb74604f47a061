/* bind_user_cast.c: conversions by the casts of users.
 *
 * A stored text has such a cast as the call "$f"."oid"(operand), and so depends on it.
 * If its function takes a type modifier, that follows, and whether the cast was written.
 * The text's other casts keep their built-in meaning, whatever is created later.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

/* A stored text has no implicit casts inside. */
static enum status
list_casts(struct binder *b, struct user_function **list_out)
{
    *list_out = NULL;
    return b->no_positions ? STATUS_OK : user_casts_list(b->cx, list_out);
}

enum status
bind__choose(struct binder *b, struct func_choices choices, struct expr *const *args,
             unsigned count, struct func_match *match_out, struct diag *diag)
{
    const struct type **types = arena_array(b->arena, const struct type *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        types[i] = args[i]->type;
    }
    struct user_function *casts;
    TRY(list_casts(b, &casts));
    choices.casts = casts;
    choices.ignores_domains = b->reading == READING_AS_0_6_0;
    for (const struct user_function *one = choices.of_users; one != NULL; one = one->next) {
        if (!b->no_positions && !choices.ignores_domains && user_function_wants_domain(one)) {
            b->reading = READING_AS_POSTGRES; /* the rest may suit only the former choice */
        }
    }
    TRY(func_resolve_among(&choices, types, count, match_out, diag));
    bind__keep_domains(b, args, types, count, match_out);
    return choices.of_operators && count == 2
               ? bind__check_acl_operator(b, choices.name, args, match_out)
               : STATUS_OK;
}

/* Returns the row type among `types` to which all others convert as rows of its partitions or
 * children, or NULL. */
static const struct type *
find_row_above(struct binder *b, const struct type *const *types, unsigned count)
{
    const struct type *best = TYPE_UNKNOWN;
    for (unsigned i = 0; i < count; i++) {
        const struct type *type = type_without_domain(types[i]);
        best = best == TYPE_UNKNOWN || bind__is_row_below(b, best, type) ? type : best;
    }
    for (unsigned i = 0; i < count; i++) {
        const struct type *type = type_without_domain(types[i]);
        if (type != TYPE_UNKNOWN && type != best && !bind__is_row_below(b, type, best)) {
            return NULL;
        }
    }
    return best;
}

enum status
bind__common_type(struct binder *b, const struct type *const *types, unsigned count,
                  const char *what, const struct type **type_out)
{
    struct user_function *casts;
    TRY(list_casts(b, &casts));
    if (type_common_by(casts, types, count, what, type_out, NULL) == STATUS_OK) {
        return STATUS_OK;
    }
    *type_out = find_row_above(b, types, count);
    return *type_out != NULL ? STATUS_OK
                             : type_common_by(casts, types, count, what, type_out, b->cx->diag);
}

bool
expr_is_cast_with_typmod(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.user_cast != NULL &&
           expr->arg_count > (expr->op.user_call != NULL ? 2U : 1U);
}

enum status
bind__apply_user_cast(struct binder *b, const struct user_function *cast, struct expr *operand,
                      int32_t typmod, bool is_explicit, struct expr **expr_out)
{
    const struct type *target = cast->func.result;
    if (cast->parts.function == 0) {
        const struct cast by = {.method = user_cast_is_binary(cast)
                                              ? binary_cast_method(cast->func.args[0], target)
                                              : CAST_TEXT};
        *expr_out = bind__convert(b, operand, target, -1, by, true);
        (*expr_out)->op.user_cast = cast;
        return bind__check_fields(b, expr_out);
    }
    struct expr *args[] = {operand, bind__new(b, EXPR_CONST, TYPE_INT4, operand->position),
                           bind__bool(b, is_explicit)};
    args[1]->constant.i32 = typmod;
    args[1]->is_written = false; /* it only has the position of a literal */
    TRY(bind__call_for(b, cast, args, expr_out));
    struct expr *call = *expr_out;
    if (expr_is_cast_with_typmod(call)) {
        call->op.cast_explicit = is_explicit;
        call->typmod = call->type == target ? typmod : -1; /* the function has applied it */
    }
    return call->type == target
               ? STATUS_OK
               : bind__coerce(b, call, target, -1, CAST_IMPLICIT, operand->position, expr_out);
}

enum status
bind__stored_user_cast(struct binder *b, const struct user_function *cast,
                       struct expr *const *args, unsigned count, struct expr **expr_out)
{
    struct expr *typmod = NULL;
    TRY(count > 1 ? bind__coerce(b, args[1], TYPE_INT4, -1, CAST_IMPLICIT, 0, &typmod)
                  : STATUS_OK);
    return bind__apply_user_cast(b, cast, args[0], typmod != NULL ? typmod->constant.i32 : -1,
                                 count < 3 || args[2]->constant.b, expr_out);
}

enum status
bind__find_user_cast(struct binder *b, const struct type *from, const struct type *to,
                     struct cast built_in, const struct user_function **cast_out)
{
    *cast_out = NULL;
    from = type_without_domain(from);
    if (from == to || (b->no_positions && built_in.method != CAST_NONE)) {
        return STATUS_OK;
    }
    TRY(user_cast_find(b->cx, from, to, cast_out));
    const struct user_function *of_elements = NULL;
    if (*cast_out == NULL && type_is_array(from) && type_is_array(to)) {
        TRY(user_cast_find(b->cx, type_without_domain(from->element_type),
                           type_without_domain(to->element_type), &of_elements));
    }
    return of_elements == NULL
               ? STATUS_OK
               : diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "a user-defined cast of the elements of an array is not supported");
}

static bool
casts_to_text(const struct func *func)
{
    enum { QUOTE_LITERAL = 1285, QUOTE_NULLABLE = 1290, TEXTANYCAT = 2003, ANYTEXTCAT = 2004 };
    return func != NULL && (func->oid == QUOTE_LITERAL || func->oid == QUOTE_NULLABLE ||
                            func->oid == TEXTANYCAT || func->oid == ANYTEXTCAT);
}

enum status
bind__cast_to_own_text(struct binder *b, const struct func *func, struct expr **args,
                       unsigned count)
{
    for (unsigned i = 0; casts_to_text(func) && i < count; i++) {
        const struct user_function *own;
        TRY(bind__find_user_cast(b, args[i]->type, TYPE_TEXT,
                                 cast_find(args[i]->type, TYPE_TEXT, CAST_EXPLICIT), &own));
        TRY(own == NULL ? STATUS_OK
                        : bind__apply_user_cast(b, own, args[i], -1, true, &args[i]));
    }
    return STATUS_OK;
}
