/* show_operator.c: operators as text, between their operands or before ANY and ALL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"
#include "sql/func/func_catalog.h"

const struct user_function *
show__user_operator_of(const struct expr *expr)
{
    if (expr->kind != EXPR_FUNC && expr->kind != EXPR_ANY_ARRAY) {
        return NULL;
    }
    return expr->op.user_call != NULL ? expr->op.user_call->by_operator
                                      : expr->op.user_operator;
}

/* Changes *sign_io to OPERATOR(schema.sign) if the bare sign could mean another operator. */
enum status
show__qualify_sign(struct shower *s, const struct expr *expr, const char **sign_io)
{
    const struct user_function *own = show__user_operator_of(expr);
    const struct func_origin *origin = expr->op.func->origin;
    bool is_visible = true, has_rival = false;
    if (origin != NULL && s->form == EXPR_TEXT_STORED) {
        buf_printf(s->out, "/* " STORED_FUNCTION_FORMAT " */", origin->member);
        return s->cx->catalog_hooks->hold_function(s->cx, origin->member);
    }
    if (origin != NULL) {
        struct user_function *member;
        TRY(user_function_get(s->cx, origin->member, &member));
        own = member;
    }
    TRY(own != NULL
            ? user_function_is_visible(s->cx, own, &is_visible)
            : show__find_rival(
                  s, (struct function_search){.name = *sign_io, .of_operators = true},
                  expr->op.func, expr->kind == EXPR_FUNC ? expr->args : NULL, &has_rival));
    if (!is_visible || has_rival) {
        struct buf text = BUF_EMPTY;
        struct shower aside = *s;
        aside.out = &text;
        show__name(&aside, own != NULL ? own->schema_name : "pg_catalog");
        *sign_io = arena_printf(s->cx->arena, "OPERATOR(%.*s.%s)", (int)text.size,
                                (const char *)text.data, *sign_io);
        buf_deinit(&text);
    }
    return STATUS_OK;
}

enum status
show__operator(struct shower *s, const struct expr *expr, const char *bare)
{
    if (expr->op.user_operator != NULL && s->form == EXPR_TEXT_STORED) {
        const struct func *func = &expr->op.user_operator->func;
        TRY(show__routine(s, func->oid, NULL));
        return show__arguments(
            s, &(struct expr){.arg_count = func->arg_count, .args = expr->args});
    }
    const char *sign = bare;
    TRY(show__qualify_sign(s, expr, &sign));
    const struct user_function *own = show__user_operator_of(expr);
    const unsigned count = own != NULL ? own->func.arg_count : expr->arg_count;
    struct expr *const *args = expr->args + (expr->op.user_call != NULL); /* after its oid */
    /* OPERATOR(..) has a precedence of its own, so it keeps its parentheses. */
    enum expr_text form = s->form;
    s->form = sign != bare && form == EXPR_TEXT_PRETTY ? EXPR_TEXT_PLAIN : form;
    show__open(s);
    if (count > 1) {
        TRY(show__inside(s, args[0], true, expr));
        buf_append_text(s->out, " ");
    }
    buf_printf(s->out, "%s ", sign);
    TRY(show__inside(s, args[count - 1], true, expr));
    show__close(s);
    s->form = form;
    return STATUS_OK;
}

/* The call of a user's function has its oid before the operands, and ALL as a value behind. */
enum status
show__any_array(struct shower *s, const struct expr *expr)
{
    const struct user_function *own = show__user_operator_of(expr);
    const bool is_call = expr->kind == EXPR_FUNC;
    const bool is_all = is_call ? expr->args[3]->constant.b : expr->op.negated;
    const struct expr *left = expr->args[is_call], *array = expr->args[is_call + 1];
    const struct expr parent = {.kind = EXPR_ANY_ARRAY};
    const char *sign = own != NULL ? own->func.name : func_operator_sign(expr->op.func);
    const bool has_query = array->kind == EXPR_ARRAY_SUBQUERY && array->op.sql_syntax &&
                           sign != NULL && show__is_as_written(s);
    bool is_in = false;
    if (has_query) { /* a pretty text keeps these parentheses, too */
        buf_append_text(s->out, "(");
    } else {
        show__open(s);
    }
    TRY(show__inside(s, left, true, &parent));
    buf_append_text(s->out, " ");
    if (own != NULL && s->form == EXPR_TEXT_STORED) {
        buf_append_text(s->out, "OPERATOR(");
        TRY(show__routine(s, own->func.oid, NULL));
        buf_printf(s->out, ".%s)", sign);
    } else if (sign != NULL) {
        TRY(show__qualify_sign(s, expr, &sign));
        is_in = has_query && !is_all && strcmp(sign, "=") == 0;
        buf_append_text(s->out, is_in ? "IN" : sign);
    } else if (is_call) { /* EXPLAIN knows only the function */
        TRY(show__routine(s, expr->args[0]->constant.u32, NULL));
    } else {
        buf_append_text(s->out, expr->op.func->name);
    }
    buf_append_text(s->out, is_in ? " " : is_all ? " ALL " : " ANY ");
    if (has_query) {
        TRY(show__subquery(s, array->op.subquery));
        buf_append_text(s->out, ")");
        return STATUS_OK;
    }
    buf_append_text(s->out, "(");
    TRY(show__inside(s, array, true, &parent));
    if (array->kind == EXPR_SUBQUERY) { /* else it would be read as ANY (query) */
        buf_append_text(s->out, "::");
        TRY(show__type(s, array->type, -1));
    }
    buf_append_text(s->out, ")");
    show__close(s);
    return STATUS_OK;
}
