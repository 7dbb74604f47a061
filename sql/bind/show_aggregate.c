/* show_aggregate.c: aggregates, calls over windows and the windows as text, and the keys that
 * all of them are ordered by.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/polymorphic.h"

/* ---- keys ---- */

const struct expr *
show__as_written(const struct shower *s, const struct expr *expr)
{
    if (!expr_calls(expr, "shown_column")) {
        return expr;
    }
    if (expr->type != TYPE_XID) {
        return show__as_written(s, expr->args[0]);
    }
    /* xmin has no stored value, so its first input tells the range. */
    struct expr *xmin = arena_new(s->cx->arena, struct expr);
    *xmin = *expr->args[2];
    xmin->type = TYPE_XID;
    xmin->column.column_no = COLUMN_NO_XMIN;
    return xmin;
}

enum status
show__key(struct shower *s, const struct expr *expr)
{
    expr = show__as_written(s, expr);
    if (expr->kind == EXPR_CONST) {
        return show__typed_constant(s, expr);
    }
    bool is_call = (expr->kind == EXPR_FUNC && func_operator_sign(expr->op.func) == NULL) ||
                   (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_FUNC) ||
                   expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_WINDOW ||
                   expr->kind == EXPR_SET_CALL;
    bool is_star = s->form != EXPR_TEXT_STORED && expr_makes_row(expr) && expr->op.is_whole_row;
    bool apart = expr->kind != EXPR_COLUMN && !is_star && show__merged_name(s, expr) == NULL &&
                 (s->form == EXPR_TEXT_PRETTY || is_call);
    buf_append_text(s->out, apart ? "(" : "");
    TRY(show__expr(s, expr, true));
    buf_append_text(s->out, apart ? ")" : "");
    return STATUS_OK;
}

void
show__direction(struct shower *s, bool descending, bool nulls_first)
{
    buf_append_text(s->out, descending ? " DESC" : "");
    if (nulls_first != descending) {
        buf_append_text(s->out, nulls_first ? " NULLS FIRST" : " NULLS LAST");
    }
}

/* ---- aggregates ---- */

static enum status
show_filter(struct shower *s, const struct expr *call)
{
    if (call->op.filter != NULL) {
        buf_append_text(s->out, " FILTER (WHERE ");
        TRY(show__expr(s, call->op.filter, false));
        buf_append_text(s->out, ")");
    }
    return STATUS_OK;
}

/* Could a routine of a user take this call of a built-in one if its text were read again?
 * Only arguments of exactly the declared types rule out a better match. */
static enum status
find_overload(struct shower *s, const struct expr *call, const struct func *builtin,
              bool *found_out)
{
    const unsigned count = MIN(builtin->arg_count, call->arg_count);
    struct user_function *one;
    TRY(user_functions_find(s->cx, &(struct function_search){.name = builtin->name}, &one));
    for (; one != NULL && !*found_out; one = one->next) {
        bool fits = one->func.arg_count == count, is_exact = true;
        for (unsigned i = 0; i < count; i++) {
            const struct type *given = call->args[i]->type;
            is_exact &= given == builtin->args[i];
            fits = fits && (given == one->func.args[i] || builtin->args[i] == TYPE_ANY ||
                            type_is_polymorphic(one->func.args[i]));
        }
        *found_out =
            (fits || user_function_varies_in_count(one)) && (!is_exact || one->hides_builtin);
    }
    return STATUS_OK;
}

static enum status
show_name(struct shower *s, const struct expr *call)
{
    const struct aggregate *aggregate = call->op.aggregate;
    if (aggregate_is_of_user(aggregate)) {
        return show__routine(s, aggregate->oid, NULL);
    }
    bool is_hidden = false;
    const struct window_func *window = aggregate == NULL ? call->op.window_func : NULL;
    const struct func builtin = {.name = window != NULL ? window->name : aggregate->name,
                                 .arg_count =
                                     window != NULL ? window->arg_count : aggregate->arg_count,
                                 .args = window != NULL ? window->args : aggregate->args};
    TRY(s->form == EXPR_TEXT_STORED ? STATUS_OK : find_overload(s, call, &builtin, &is_hidden));
    buf_append_text(s->out, is_hidden ? "pg_catalog." : "");
    show__name(s, builtin.name);
    return STATUS_OK;
}

/* The grammar has no VARIADIC after DISTINCT, so such a call has collected its array. A stored
 * text passes that without the keyword. Other texts list the elements, where PostgreSQL prints
 * a call that it cannot read. */
static enum status
show_arguments(struct shower *s, const struct expr *call, unsigned count)
{
    if (!aggregate_is_variadic(call->op.aggregate) ||
        (call->op.distinct && s->form == EXPR_TEXT_STORED)) {
        return show__list(s, call->args, count);
    }
    TRY(show__list(s, call->args, count - 1));
    buf_append_text(s->out, count > 1 ? ", " : "");
    const struct expr *array = call->args[count - 1];
    if (call->op.distinct && array->kind == EXPR_ARRAY) {
        return show__list(s, array->args, array->arg_count);
    }
    buf_append_text(s->out, "VARIADIC ");
    return show__list(s, call->args + count - 1, 1);
}

enum status
show__aggregate(struct shower *s, const struct expr *expr)
{
    bool within_group = expr->op.aggregate->kind != AGGREGATE_PLAIN;
    unsigned hidden = within_group ? expr->op.order_count : expr->op.order_only_count;
    TRY(show_name(s, expr));
    buf_append_text(s->out, expr->op.distinct ? "(DISTINCT " : "(");
    buf_append_text(s->out, expr->arg_count == 0 ? "*" : "");
    TRY(show_arguments(s, expr, expr->arg_count - hidden));
    buf_append_text(s->out, within_group ? ") WITHIN GROUP (" : "");
    for (unsigned i = 0; i < expr->op.order_count; i++) {
        const struct arg_order *by = &expr->op.order[i];
        buf_append_text(s->out, i > 0 ? ", " : within_group ? "ORDER BY " : " ORDER BY ");
        TRY(show__key(s, expr->args[by->arg_no]));
        show__direction(s, by->descending, by->nulls_first);
    }
    buf_append_text(s->out, ")");
    return show_filter(s, expr);
}

/* ---- windows ---- */

/* PostgreSQL knows the distance of RANGE in many types, where the binder converts it to one. */
static enum status
show_edge(struct shower *s, const struct frame_edge *edge, enum frame_mode mode)
{
    static const char *const words[] = {[BOUND_FIRST] = "UNBOUNDED PRECEDING",
                                        [BOUND_PRECEDING] = " PRECEDING",
                                        [BOUND_CURRENT] = "CURRENT ROW",
                                        [BOUND_FOLLOWING] = " FOLLOWING",
                                        [BOUND_LAST] = "UNBOUNDED FOLLOWING"};
    if (edge->offset != NULL) {
        const struct expr *offset = edge->offset;
        offset = mode == FRAME_RANGE ? show__without_implicit_casts(offset) : offset;
        TRY(show__expr(s, offset, false));
    }
    buf_append_text(s->out, words[edge->bound]);
    return STATUS_OK;
}

static enum status
show_frame(struct shower *s, const struct window *window)
{
    static const char *const modes[] = {
        [FRAME_RANGE] = "RANGE ", [FRAME_ROWS] = "ROWS ", [FRAME_GROUPS] = "GROUPS "};
    static const char *const exclusions[] = {[EXCLUDE_NOTHING] = "",
                                             [EXCLUDE_CURRENT] = " EXCLUDE CURRENT ROW",
                                             [EXCLUDE_GROUP] = " EXCLUDE GROUP",
                                             [EXCLUDE_TIES] = " EXCLUDE TIES"};
    buf_append_text(s->out, modes[window->mode]);
    buf_append_text(s->out, window->has_end ? "BETWEEN " : "");
    TRY(show_edge(s, &window->start, window->mode));
    if (window->has_end) {
        buf_append_text(s->out, " AND ");
        TRY(show_edge(s, &window->end, window->mode));
    }
    buf_append_text(s->out, exclusions[window->exclusion]);
    return STATUS_OK;
}

/* What it takes of the window that it builds on is not said again. */
static enum status
show_window(struct shower *s, const struct window *window)
{
    const char *space = "";
    buf_append_text(s->out, "(");
    if (window->base != NULL) {
        show__name(s, window->base);
        space = " ";
    }
    for (unsigned i = 0; window->base == NULL && i < window->partition_count; i++) {
        buf_append_text(s->out, i == 0 ? "PARTITION BY " : ", ");
        TRY(show__key(s, window->partition[i]));
        space = " ";
    }
    for (unsigned i = 0; !window->has_base_order && i < window->order_count; i++) {
        buf_append_text(s->out, i == 0 ? space : ", ");
        buf_append_text(s->out, i == 0 ? "ORDER BY " : "");
        TRY(show__key(s, window->order_by[i]));
        show__direction(s, window->directions[i].descending, window->directions[i].nulls_first);
        space = " ";
    }
    if (window->has_frame) {
        buf_append_text(s->out, space);
        TRY(show_frame(s, window));
    }
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

enum status
show__window_call(struct shower *s, const struct expr *expr)
{
    const struct window *window = s->frames->query->windows[expr->op.window_no];
    bool is_aggregate = expr->op.aggregate != NULL;
    TRY(show_name(s, expr));
    buf_append_text(s->out, is_aggregate && expr->arg_count == 0 ? "(*" : "(");
    TRY(show_arguments(s, expr, expr->arg_count));
    buf_append_text(s->out, ")");
    TRY(show_filter(s, expr));
    buf_append_text(s->out, " OVER ");
    if (window->name != NULL) {
        show__name(s, window->name);
        return STATUS_OK;
    }
    return show_window(s, window);
}

enum status
show__named_window(struct shower *s, const struct window *window)
{
    show__name(s, window->name);
    buf_append_text(s->out, " AS ");
    return show_window(s, window);
}
