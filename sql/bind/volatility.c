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
    if (type->ops->names != NAMES_NONE || type->labels != NULL || type->element_type != NULL ||
        type->category == 'P' || type_is_composite(type)) {
        return false;
    }
    if (is_read) {
        return !is_date_or_time(type);
    }
    return type != TYPE_DATE && type != TYPE_TIMESTAMP && type != TYPE_TIMESTAMPTZ;
}

static bool
cast_is_immutable(const struct expr *expr)
{
    const struct type *from = expr->args[0]->type, *to = expr->type;
    switch (expr->op.cast.method) {
    case CAST_RELABEL:
        return true;
    case CAST_TEXT:
        return text_is_fixed(from, false) && text_is_fixed(to, true);
    case CAST_FUNC:
        return expr->op.cast.func->volatility == VOLATILITY_IMMUTABLE &&
               (from == to || (from != TYPE_TIMESTAMPTZ && to != TYPE_TIMESTAMPTZ));
    default:
        return false;
    }
}

/* timestamptz with another kind of date, or moved by an interval of days: by the time zone. */
static bool
operator_is_immutable(const struct func *func)
{
    if (func_operator_sign(func) == NULL || func->arg_count != 2) {
        return true;
    }
    const struct type *left = func->args[0], *right = func->args[1];
    bool has_zone = left == TYPE_TIMESTAMPTZ || right == TYPE_TIMESTAMPTZ;
    return !has_zone || left == right || !is_date_or_time(left) || !is_date_or_time(right);
}

bool
expr__needs_date_settings(const struct expr *expr)
{
    if (expr->kind == EXPR_CAST && expr->op.cast.method != CAST_DOMAIN) {
        return (is_date_or_time(expr->type) || is_date_or_time(expr->args[0]->type)) &&
               !cast_is_immutable(expr);
    }
    return expr->kind == EXPR_FUNC && !operator_is_immutable(expr->op.func);
}

static void
visit(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    bool *is_immutable = arg;
    if (expr_has_query(expr) || expr->kind == EXPR_PARAM) {
        *is_immutable = false;
    } else if (expr->kind == EXPR_CAST) {
        *is_immutable = *is_immutable && cast_is_immutable(expr);
    } else if (expr->kind == EXPR_FUNC && expr->op.func != NULL) {
        *is_immutable = *is_immutable && expr->op.func->volatility == VOLATILITY_IMMUTABLE &&
                        operator_is_immutable(expr->op.func);
    }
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

bool
query__is_volatile(const struct query *query)
{
    bool found = false;
    query_walk(query, 0, visit_volatile, &found);
    return found;
}
