/* volatility.c: does an expression give the same for the same row, whatever a session has set?
 * Functions say so themselves. Casts and operators are marked by their types here: what depends
 * on the time zone, on DateStyle or on names in the catalog is not immutable.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

static bool
is_date_or_time(const struct type *type)
{
    return type == TYPE_DATE || type == TYPE_TIME || type == TYPE_TIMETZ ||
           type == TYPE_TIMESTAMP || type == TYPE_TIMESTAMPTZ || type == TYPE_INTERVAL;
}

/* Is the text form of the type read and written without a setting or a look at the catalog? */
static bool
text_is_fixed(const struct type *type, bool is_read)
{
    type = type_without_domain(type);
    if (type->ops->names != NAMES_NONE || type->labels != NULL || type->category == 'A' ||
        type->category == 'R' || type->category == 'P' || type_is_composite(type) ||
        type == TYPE_ACLITEM) {
        return false;
    }
    return !is_date_or_time(type) || (!is_read && (type == TYPE_TIME || type == TYPE_TIMETZ));
}

static bool
cast_is_immutable(const struct type *from, const struct type *to, struct cast cast)
{
    from = type_without_domain(from);
    to = type_without_domain(to);
    if (cast.method == CAST_TEXT && from->category == 'A' && type_is_array(to)) {
        return cast_is_immutable(from->element_type, to->element_type,
                                 cast_find(from->element_type,
                                           type_without_domain(to->element_type),
                                           CAST_EXPLICIT));
    }
    if (cast.method == CAST_TEXT) {
        return text_is_fixed(from, false) && text_is_fixed(to, true);
    }
    return cast.method != CAST_FUNC ||
           (cast.func->volatility == VOLATILITY_IMMUTABLE &&
            (from == to || (from != TYPE_TIMESTAMPTZ && to != TYPE_TIMESTAMPTZ)));
}

/* timestamptz with another kind of date, or moved by an interval of days: by the time zone.
 * "||" of a text and another type writes that as a text. */
static bool
operator_is_immutable(const struct expr *expr)
{
    const struct func *func = expr->op.func;
    if (func_operator_sign(func) == NULL || func->arg_count != 2) {
        return true;
    }
    const struct type *left = func->args[0], *right = func->args[1];
    if (left == TYPE_ANYNONARRAY || right == TYPE_ANYNONARRAY) {
        return text_is_fixed(expr->args[0]->type, false) &&
               text_is_fixed(expr->args[1]->type, false);
    }
    bool has_zone = left == TYPE_TIMESTAMPTZ || right == TYPE_TIMESTAMPTZ;
    return !has_zone || left == right || !is_date_or_time(left) || !is_date_or_time(right);
}

static void
visit(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    bool *is_immutable = arg;
    if (expr_has_query(expr) || expr->kind == EXPR_PARAM) {
        *is_immutable = false;
    } else if (expr->kind == EXPR_CAST) {
        *is_immutable =
            *is_immutable && cast_is_immutable(expr->args[0]->type, expr->type, expr->op.cast);
    } else if (expr->kind == EXPR_FUNC && expr->op.user_call != NULL) {
        *is_immutable &= expr->op.user_call->function->func.volatility == VOLATILITY_IMMUTABLE;
    } else if (expr->kind != EXPR_CONST && expr->kind != EXPR_COLUMN && expr->op.func != NULL) {
        *is_immutable = *is_immutable && expr->op.func->volatility == VOLATILITY_IMMUTABLE &&
                        operator_is_immutable(expr);
    }
}

bool
expr__operation_is_immutable(const struct expr *expr)
{
    bool is_immutable = true;
    visit(&is_immutable, (struct expr *)expr, 0);
    return is_immutable;
}

bool
expr__writes_fixed_texts(const struct expr *expr)
{
    static const char *const names[] = {"array_to_string",   "concat",
                                        "concat_ws",         "format",
                                        "json_build_array",  "json_build_object",
                                        "jsonb_build_array", "jsonb_build_object",
                                        "to_json",           "to_jsonb"};
    bool is_fixed = false;
    for (size_t i = 0; expr->kind == EXPR_FUNC && i < ARRAY_SIZE(names); i++) {
        is_fixed |= strcmp(expr->op.func->name, names[i]) == 0;
    }
    for (unsigned i = 0; is_fixed && i < expr->arg_count; i++) {
        const struct type *type = type_named(type_without_domain(expr->args[i]->type));
        is_fixed = type_by_oid(type->oid) == type && text_is_fixed(type, false);
    }
    return is_fixed;
}

bool
expr__is_stable_for_locale(const struct expr *expr)
{
    const struct func *func = expr->kind == EXPR_FUNC ? expr->op.func : NULL;
    if (func == NULL || expr->op.user_call != NULL) {
        return false;
    }
    return strcmp(func->name, "to_date") == 0 || strcmp(func->name, "to_number") == 0 ||
           (strcmp(func->name, "to_char") == 0 && func->args[0] != TYPE_TIMESTAMPTZ);
}

bool
expr_is_immutable(const struct expr *expr)
{
    bool is_immutable = true;
    expr_walk(expr, 0, visit, &is_immutable);
    return is_immutable;
}

static void
visit_volatile(void *arg, struct expr *expr, unsigned depth)
{
    bool *found = arg;
    UNUSED(depth);
    if (expr->kind == EXPR_FUNC && expr->op.func->volatility == VOLATILITY_VOLATILE) {
        *found = true;
    }
}

bool
expr__is_volatile(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, visit_volatile, &found);
    return found;
}

/* expr_visit_fn */
static void
visit_own_volatile(void *found, struct expr *expr, unsigned depth)
{
    if (depth == 0) {
        visit_volatile(found, expr, depth);
    }
}

bool
expr__calls_volatile(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, visit_own_volatile, &found);
    return found;
}

/* expr_visit_fn */
static void
visit_table_or_routine(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= (expr_has_query(expr) && expr->op.subquery->range_count > 0) ||
                      (expr->kind == EXPR_FUNC && expr->op.user_call != NULL);
}

bool
expr__hides_cheap_calls(const struct expr *expr)
{
    bool is_costly = false;
    expr_walk(expr, 0, visit_table_or_routine, &is_costly);
    return !is_costly && expr__is_volatile(expr) && !expr__calls_volatile(expr);
}

bool
window_has_key(const struct window *window, const struct expr *expr)
{
    bool is = false;
    for (unsigned i = 0; !is && i < window->partition_count; i++) {
        is = expr_equal(window->partition[i], expr);
    }
    for (unsigned i = 0; !is && i < window->order_count; i++) {
        is = expr_equal(window->order_by[i], expr);
    }
    return is;
}

bool
query_is_volatile_window_key(const struct query *query, unsigned target_no)
{
    const struct expr *target = query->targets[target_no].expr;
    bool is = false;
    for (unsigned w = 0; !is && w < query->window_count; w++) {
        is = window_has_key(query->windows[w], target) && expr__is_volatile(target);
    }
    for (unsigned t = 0; is && t < target_no; t++) {
        is = !expr_equal(query->targets[t].expr, target);
    }
    return is;
}

bool
query__is_volatile(const struct query *query)
{
    bool found = false;
    query_walk(query, 0, visit_volatile, &found);
    return found;
}

bool
query_has_volatile_rows(const struct query *query)
{
    struct query rows = *query;
    rows.target_count = query->kind == QUERY_SELECT ? 0 : query->target_count;
    return query__is_volatile(&rows);
}

/* query_visit_fn */
static void
note_writer(void *found, struct query *query)
{
    *(bool *)found |= !query->reads_only;
}

bool
query_rows_have_effects(const struct query *query)
{
    struct query rows = *query;
    bool found = query->kind != QUERY_SELECT || query->lock.mode != 0;
    if (found || query->reads_only) {
        return !query->reads_only || query_has_volatile_rows(query);
    }
    rows.target_count = 0;
    query_each_child(&rows, note_writer, &found);
    return found || query_has_volatile_rows(query);
}

static void
visit_costly(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |=
        expr_has_query(expr) || (expr->kind == EXPR_FUNC && expr->op.user_call != NULL);
}

bool
expr__is_costly(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, visit_costly, &found);
    return found;
}

static void
visit_locking(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr_has_query(expr) && !expr->op.subquery->reads_only;
}

bool
expr__locks_rows(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, visit_locking, &found);
    return found;
}
