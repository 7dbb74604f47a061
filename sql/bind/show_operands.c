/* show_operands.c: arguments, subscripts, and what CASE and its like compare.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/show_internal.h"
#include "sql/catalog/views/shown_columns.h"
#include "sql/func/user_function.h"

#define ACLEXPLODE_OID 1689U

enum status
show__arguments(struct shower *s, const struct expr *call)
{
    buf_append_text(s->out, "(");
    TRY(show__list(s, call->args, call->arg_count));
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

/* Could the search path lead to a user's function or operator in place of a built-in one?
 * Definitions are copied by reading their text again, and any role that may create a function
 * could take the call. Only arguments of exactly the declared types rule out a better match.
 * `args` NULL: unknown. */
enum status
show__find_rival(struct shower *s, struct function_search search, const struct func *func,
                 struct expr *const *args, bool *has_rival_out)
{
    struct user_function *rivals = NULL;
    TRY(s->form == EXPR_TEXT_STORED ? STATUS_OK : user_functions_find(s->cx, &search, &rivals));
    bool is_exact = args != NULL && func->oid != 0;
    for (unsigned i = 0; is_exact && i < func->arg_count; i++) {
        is_exact = args[i]->type == func->args[i];
    }
    const struct user_function *twin = user_function_like(rivals, func);
    for (const struct user_function *one = rivals; one != NULL; one = one->next) {
        is_exact &= !(one->hides_builtin && user_function_varies_in_count(one));
    }
    while (search.of_operators && rivals != NULL && rivals->library != NULL) {
        rivals = rivals->next; /* no role chooses what the operator of an extension does */
    }
    *has_rival_out = is_exact ? twin != NULL && twin->hides_builtin : rivals != NULL;
    return STATUS_OK;
}

enum status
show__builtin_name(struct shower *s, const struct func *func, struct expr *const *args,
                   unsigned count)
{
    bool is_hidden;
    TRY(show__find_rival(s, (struct function_search){.name = func->name}, func,
                         count == func->arg_count ? args : NULL, &is_hidden));
    buf_append_text(s->out, is_hidden ? "pg_catalog." : "");
    show__name(s, func->name);
    return STATUS_OK;
}

static bool
is_cast_from(const struct expr *expr, const struct type *type)
{
    return expr->kind == EXPR_CAST && type_without_domain(expr->args[0]->type) == type;
}

/* Shows the argument of aclexplode(), which takes text[] here, as the aclitem[] that it is in
 * PostgreSQL. Texts that never were such items stay as they are. */
static enum status
show_acl(struct shower *s, const struct expr *texts)
{
    if (texts->kind == EXPR_CONST) {
        return show__constant(s, texts, TYPE_ACLITEM_ARRAY);
    }
    if (texts->kind != EXPR_ARRAY) {
        return show__expr(s, is_cast_from(texts, TYPE_ACLITEM_ARRAY) ? texts->args[0] : texts,
                          true);
    }
    struct expr items = *texts;
    items.type = TYPE_ACLITEM_ARRAY;
    items.args = arena_array(s->cx->arena, struct expr *, texts->arg_count + 1);
    for (unsigned i = 0; i < texts->arg_count; i++) {
        if (!is_cast_from(texts->args[i], TYPE_ACLITEM)) {
            return show__expr(s, texts, true);
        }
        items.args[i] = texts->args[i]->args[0];
    }
    return show__expr(s, &items, true);
}

/* Plans and texts that are compared have all arguments. */
enum status
show__builtin_call(struct shower *s, const struct func *func, const struct expr *call)
{
    const struct written_args *written = &call->op.written;
    if (func->oid == ACLEXPLODE_OID && s->form != EXPR_TEXT_STORED &&
        shown_acls_are_typed(s->cx)) {
        TRY(show__builtin_name(s, func, NULL, 0));
        buf_append_text(s->out, written->are_rearranged ? "(acl => " : "(");
        TRY(show_acl(s, call->args[0]));
        buf_append_text(s->out, ")");
        return STATUS_OK;
    }
    if (!written->are_rearranged || show__is_of_plan(s) || s->cx->shows_all_args ||
        s->cx->shows_as_0_6_0 || !show__is_as_written(s)) {
        TRY(show__builtin_name(s, func, call->args, call->arg_count));
        return show__arguments(s, call);
    }
    TRY(show__builtin_name(s, func, NULL, 0));
    buf_append_text(s->out, "(");
    for (unsigned i = 0; i < written->count; i++) {
        buf_append_text(s->out, i == 0 ? "" : ", ");
        if (i >= written->positional_count) {
            show__name(s, func_parameters(func->name)->items[written->places[i]].name);
            buf_append_text(s->out, " => ");
        }
        TRY(show__expr(s, call->args[written->places[i]], true));
    }
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

enum status
show__subscript(struct shower *s, const struct expr *expr, bool is_slice)
{
    bool is_column =
        expr->args[0]->kind == EXPR_COLUMN || expr_calls(expr->args[0], "record_field");
    buf_append_text(s->out, is_column ? "" : "(");
    TRY(show__expr(s, expr->args[0], true));
    buf_append_text(s->out, is_column ? "" : ")");
    unsigned first = is_slice ? 2 : 1;
    for (unsigned i = first; i < expr->arg_count; i++) {
        bool opens = !is_slice || (i - first) % 2 == 0;
        bool given = !is_slice || (expr->args[1]->constant.i32 >> (i - first) & 1) != 0;
        buf_append_text(s->out, opens ? "[" : ":");
        if (given) {
            TRY(show__expr(s, expr->args[i], false));
        }
        buf_append_text(s->out, opens && is_slice ? "" : "]");
    }
    return STATUS_OK;
}

static bool
compares_by_member(const struct expr *form)
{
    if (form->kind != EXPR_CASE) {
        return form->op.func->origin != NULL;
    }
    bool found = false;
    for (unsigned i = 0; i + 1 < form->arg_count; i += 2) {
        found |= case_comparison(form->args[i])->op.func->origin != NULL;
    }
    return found;
}

enum status
show__compared(struct shower *s, const struct expr *form, const struct expr *operand,
               bool *is_marked_out)
{
    *is_marked_out = false;
    if (s->cx->shows_for_parser && s->form != EXPR_TEXT_STORED) {
        const struct function_search search = {.name = "=", .of_operators = true};
        const struct expr *equal =
            form->kind == EXPR_CASE ? case_comparison(form->args[0]) : form;
        TRY(show__find_rival(s, search, equal->op.func, NULL, is_marked_out));
        *is_marked_out |= compares_by_member(form);
    }
    if (*is_marked_out) {
        buf_append_text(s->out, "OPERATOR(\"" MEMBER_OPERATORS_SCHEMA "\".=) (");
        TRY(show__expr(s, operand, true));
        buf_append_text(s->out, ")");
    }
    return STATUS_OK;
}

enum status
show__compared_with(struct shower *s, const struct user_function *own,
                    const struct expr *operand, bool *is_marked_out)
{
    const bool is_stored = s->form == EXPR_TEXT_STORED;
    *is_marked_out = own != NULL && (is_stored || s->cx->shows_for_parser);
    if (!*is_marked_out) {
        return STATUS_OK;
    }
    if (is_stored) {
        buf_append_text(s->out, "(OPERATOR(");
        TRY(show__routine(s, own->func.oid, NULL));
    } else {
        buf_append_text(s->out, "OPERATOR(\"" MEMBER_OPERATORS_SCHEMA "\".=) (OPERATOR(");
        show__name(s, own->schema_name);
    }
    buf_append_text(s->out, ".=) (");
    TRY(show__expr(s, operand, !is_stored));
    buf_append_text(s->out, "))");
    return STATUS_OK;
}

static const struct expr *
whole_aggregate(struct arena *arena, const struct expr *end)
{
    const struct expr *first = end->args[0];
    const unsigned direct_count = end->arg_count - 1;
    struct expr *call = arena_new(arena, struct expr);
    *call = *first;
    call->op.aggregate = end->op.aggregate;
    call->op.order_count = end->op.order_count;
    call->op.order = end->op.order;
    call->arg_count += direct_count;
    call->args = arena_array(arena, struct expr *, call->arg_count);
    for (unsigned i = 0; i < call->arg_count; i++) {
        call->args[i] = i < direct_count ? end->args[i + 1] : first->args[i - direct_count];
    }
    return call;
}

const struct expr *
show__as_form(struct shower *s, const struct expr *expr)
{
    if (expr_ends_aggregate(expr) && expr->args[0]->kind == EXPR_AGGREGATE) {
        return whole_aggregate(s->cx->arena, expr);
    }
    const bool is_nullif =
        expr_calls(expr, "user_nullif_stable") || expr_calls(expr, "user_nullif_volatile");
    if (!is_nullif && !expr_calls(expr, "user_distinct_stable") &&
        !expr_calls(expr, "user_distinct_volatile")) {
        return expr;
    }
    struct expr *form = arena_new(s->cx->arena, struct expr);
    *form = (struct expr){
        .kind = is_nullif ? EXPR_NULLIF : EXPR_DISTINCT,
        .type = expr->type,
        .typmod = expr->typmod,
        .op = {.func = expr->op.func, .user_operator = show__user_operator_of(expr)},
        .arg_count = 2,
        .args = expr->args + 1};
    return form;
}

enum status
show__nullif(struct shower *s, const struct expr *expr)
{
    bool is_marked;
    buf_append_text(s->out, "NULLIF(");
    TRY(show__compared(s, expr, expr->args[0], &is_marked));
    TRY(is_marked ? STATUS_OK : show__expr(s, expr->args[0], true));
    buf_append_text(s->out, ", ");
    TRY(show__compared_with(s, expr->op.user_operator, expr->args[1], &is_marked));
    TRY(is_marked ? STATUS_OK : show__expr(s, expr->args[1], true));
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

/* Without its cast, a value of an extension's type could find that type's "=" next time. */
enum status
show__case_value(struct shower *s, const struct expr *condition)
{
    const struct expr *comparison = case_comparison(condition);
    const struct expr *value = case_operands(condition)[1];
    bool is_marked;
    TRY(show__compared_with(s, show__user_operator_of(comparison), value, &is_marked));
    if (is_marked) {
        return STATUS_OK;
    }
    const struct type *own = type_without_domain(show__without_implicit_casts(value)->type);
    bool is_parsed = s->form == EXPR_TEXT_STORED || s->cx->shows_for_parser;
    return show__expr(s, value,
                      is_parsed && own->extras != NULL && comparison->op.func->origin == NULL);
}

/* The operand of a function may have been relabeled for its parameter. A function that is told
 * the type modifier must be told the same when the text is read again, so its cast is shown
 * only if it was written. */
enum status
show__user_cast(struct shower *s, const struct expr *expr, bool implicit_too)
{
    const struct func *cast = &expr->op.user_cast->func;
    struct expr *const *given = expr->args + (expr->op.user_call != NULL); /* after its oid */
    const bool has_typmod = expr_is_cast_with_typmod(expr);
    struct expr is_written = {.kind = EXPR_CONST,
                              .type = TYPE_BOOL,
                              .typmod = -1,
                              .constant.b = !has_typmod || expr->op.cast_explicit};
    struct expr *args[] = {given[0], has_typmod ? given[1] : NULL, &is_written};
    if (type_without_domain(args[0]->type)->oid != cast->args[0]->oid) {
        args[0] = (struct expr *)show__without_implicit_casts(args[0]);
    }
    if (s->form == EXPR_TEXT_STORED) {
        TRY(show__routine(s, cast->oid, NULL));
        return show__arguments(s,
                               &(struct expr){.arg_count = has_typmod ? 3 : 1, .args = args});
    }
    const struct expr written = {
        .kind = EXPR_CAST,
        .type = cast->result,
        .typmod = has_typmod ? args[1]->constant.i32 : -1,
        .op = {.cast.method = CAST_TEXT, .cast_explicit = is_written.constant.b},
        .arg_count = 1,
        .args = args};
    return show__expr(s, &written, implicit_too);
}
