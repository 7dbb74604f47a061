/* free_literals.c: see free_literals.h. Only what is listed here is entered.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/free_literals.h"

struct search {
    expr_visit_fn visit;
    void *arg;
};

static void search_query(const struct search *s, struct query *query);

/* Its input function needs no catalog. */
static bool
is_plain_type(const struct type *type)
{
    static const struct type *const plain[] = {
        TYPE_INT4,      TYPE_INT8,        TYPE_TEXT,     TYPE_VARCHAR, TYPE_BPCHAR, TYPE_INT2,
        TYPE_NUMERIC,   TYPE_FLOAT4,      TYPE_FLOAT8,   TYPE_BOOL,    TYPE_DATE,   TYPE_TIME,
        TYPE_TIMESTAMP, TYPE_TIMESTAMPTZ, TYPE_INTERVAL, TYPE_UUID,    TYPE_BYTEA,  TYPE_JSON,
        TYPE_JSONB,     TYPE_INET,        TYPE_NAME};
    for (size_t i = 0; i < ARRAY_SIZE(plain); i++) {
        if (type == plain[i] || type == plain[i]->array_type) {
            return true;
        }
    }
    return false;
}

static bool
is_builtin_operator(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.user_call == NULL &&
           expr->op.func->origin == NULL && func_operator_sign(expr->op.func) != NULL;
}

/* The binder chooses a function of a user by the types of its arguments alone. */
static bool
is_routine_call(const struct expr *expr)
{
    return (expr->kind == EXPR_FUNC || expr->kind == EXPR_SET_CALL) &&
           expr->op.user_call != NULL && expr->op.user_call->form == CALL_PLAIN;
}

static bool
is_time(const struct type *type)
{
    return type->category == 'D' || type->category == 'T';
}

/* Others, such as set_config(), have arguments that a session or a router reads in the text. */
static bool
is_pure_call(const struct expr *expr)
{
    if (expr->kind != EXPR_FUNC || expr->op.user_call != NULL || expr->op.words != NULL ||
        expr->op.place_no != 0 || expr->op.func->origin != NULL || expr->op.func->oid == 0 ||
        expr->op.func->volatility == VOLATILITY_VOLATILE) {
        return false;
    }
    bool has_time = is_time(expr->type);
    for (unsigned i = 0; i < expr->arg_count; i++) {
        has_time |= is_time(expr->args[i]->type);
    }
    return has_time || expr->op.func->volatility == VOLATILITY_IMMUTABLE ||
           expr__writes_fixed_texts(expr);
}

static bool
has_free_operands(const struct expr *expr)
{
    switch (expr->kind) {
    case EXPR_CAST:
    case EXPR_ARRAY:
    case EXPR_COALESCE:
    case EXPR_NULLIF:
    case EXPR_GREATEST:
    case EXPR_LEAST:
        return true;
    case EXPR_CASE:
        return !expr->op.has_operand && !expr->op.orders_rows;
    default:
        return is_builtin_operator(expr) || is_routine_call(expr) || is_pure_call(expr);
    }
}

static void
search_subquery(const struct search *s, struct expr *expr)
{
    if (expr_has_query(expr) && expr->op.subquery_text == NULL) {
        search_query(s, expr->op.subquery);
    }
}

static void
search_value(const struct search *s, struct expr *expr)
{
    if (expr->kind == EXPR_CONST && expr->is_written && !expr->constant.is_null &&
        is_plain_type(expr->type)) {
        s->visit(s->arg, expr, 0);
    } else if (has_free_operands(expr)) {
        for (unsigned i = 0; i < expr->arg_count; i++) {
            search_value(s, expr->args[i]);
        }
    } else {
        search_subquery(s, expr);
    }
}

/* expr_visit_fn */
static void
note_column(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_COLUMN;
}

static bool
has_column(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, note_column, &found);
    return found;
}

/* The planner decides a test without columns, and an index may hold an operand with columns. */
static void
search_operands(const struct search *s, struct expr *test)
{
    const bool is_open = has_column(test);
    for (unsigned i = 0; is_open && i < test->arg_count; i++) {
        (has_column(test->args[i]) ? search_subquery : search_value)(s, test->args[i]);
    }
}

static void
search_condition(const struct search *s, struct expr *expr)
{
    if (expr == NULL) {
        return;
    }
    if (expr->kind == EXPR_AND || expr->kind == EXPR_OR || expr->kind == EXPR_NOT) {
        for (unsigned i = 0; i < expr->arg_count; i++) {
            search_condition(s, expr->args[i]);
        }
    } else if (expr->kind == EXPR_IN_LIST || expr->kind == EXPR_ANY_ARRAY ||
               is_builtin_operator(expr)) {
        search_operands(s, expr);
    } else {
        search_subquery(s, expr);
    }
}

static void
search_joins(const struct search *s, struct from_item *item)
{
    if (item->is_join) {
        search_joins(s, item->left);
        search_joins(s, item->right);
        search_condition(s, item->join == JOIN_FULL ? NULL : item->on);
    }
}

static void
search_assignments(const struct search *s, struct assignment *assignments, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        search_value(s, assignments[i].expr);
    }
}

/* ORDER BY may have found a target by its expression, or two equal ones by their name. With
 * other literals it may find one more, which shows only if that is volatile. */
static bool
may_be_sort_key(const struct query *query, const struct target *target)
{
    bool may = query->sort_count > 0 && expr__is_volatile(target->expr);
    for (unsigned i = 0; !may && i < query->sort_count; i++) {
        const struct target *key = &query->targets[query->sort_keys[i].target_no];
        may = key == target || (!key->junk && strcmp(key->name, target->name) == 0);
    }
    return may;
}

/* For the select list of the statement. That of a sub-query may end up in a condition. */
static void
search_targets(const struct search *s, struct query *query)
{
    if (query->kind != QUERY_SELECT || query->set_operation != SET_NONE || query->distinct ||
        query->group_count > 0 || query->window_count > 0 || query->has_set_calls) {
        return;
    }
    for (unsigned i = 0; i < query->target_count; i++) {
        if (!query->targets[i].junk && !may_be_sort_key(query, &query->targets[i])) {
            search_value(s, query->targets[i].expr);
        }
    }
}

static void
search_source(const struct search *s, struct query *insert)
{
    struct query *source = insert->source;
    for (unsigned i = 0; insert->has_values_row && i < source->target_count; i++) {
        search_value(s, source->targets[i].expr);
    }
    const struct range *list = source->kind == QUERY_VALUES ? &source->ranges[0] : NULL;
    for (unsigned row = 0; list != NULL && row < list->row_count; row++) {
        for (unsigned i = 0; i < list->column_count; i++) {
            search_value(s, list->rows[row][i]);
        }
    }
    search_targets(s, source);
    search_query(s, source);
}

static void
search_call(const struct search *s, struct expr *expr)
{
    if (is_routine_call(expr) && !has_column(expr)) {
        search_value(s, expr);
    }
}

/* The calls that are the rows of FROM, or whole targets that nothing is compared with. The
 * targets of a CALL are its arguments. */
static void
search_calls(const struct search *s, struct query *query)
{
    const bool compares = query->sort_count > 0 || query->group_count > 0 || query->distinct ||
                          query->window_count > 0 || query->has_aggregates;
    for (unsigned i = 0; !compares && i < query->target_count; i++) {
        (query->procedure != NULL ? search_value : search_call)(s, query->targets[i].expr);
    }
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        for (unsigned k = 0; range->kind == RANGE_FUNCTION && k < range->call_count; k++) {
            search_call(s, range->calls[k]);
        }
    }
}

static void
search_query(const struct search *s, struct query *query)
{
    if (query == NULL || query->kind == QUERY_MERGE) {
        return;
    }
    for (unsigned i = 0; i < query->with_count; i++) {
        const struct with_query *with = query->with[i];
        search_query(s, with->use_count > 0 || with->changes ? with->query : NULL);
    }
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        const bool is_written = range->kind == RANGE_SUBQUERY && range->table == NULL;
        search_query(s, is_written ? range->subquery : NULL);
    }
    for (unsigned i = 0; i < query->from_count; i++) {
        search_joins(s, query->from[i]);
    }
    search_condition(s, query->where);
    search_calls(s, query);
    search_query(s, query->left);
    search_query(s, query->right);
    search_assignments(s, query->assignments, query->assignment_count);
    if (query->conflict != NULL) {
        search_assignments(s, query->conflict->assignments, query->conflict->assignment_count);
    }
    if (query->source != NULL) {
        search_source(s, query);
    }
}

void
query_each_free_literal(struct query *query, expr_visit_fn visit, void *arg)
{
    const struct search search = {.visit = visit, .arg = arg};
    search_targets(&search, query);
    search_query(&search, query);
}

void
query_each_count_literal(struct query *query, expr_visit_fn visit, void *arg)
{
    struct expr *const counts[] = {query->limit, query->offset};
    for (size_t i = 0; i < ARRAY_SIZE(counts); i++) {
        if (counts[i] != NULL) {
            search_value(&(struct search){.visit = visit, .arg = arg}, counts[i]);
        }
    }
}
