/* window.c: calls over windows. Each window is one operator that keeps its input, sorts it and
 * adds a column a call; the next window reads that. Windows run in PostgreSQL's order, which
 * decides how rows are numbered by a window without ORDER BY, and when volatile calls run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#include <stdlib.h>

void
window__each(const struct window *window, void (*visit)(void *arg, const struct expr *expr),
             void *arg)
{
    for (unsigned i = 0; i < window->partition_count; i++) {
        visit(arg, window->partition[i]);
    }
    for (unsigned i = 0; i < window->order_count; i++) {
        visit(arg, window->order_by[i]);
    }
    const struct expr *rest[] = {window->start.offset, window->start.limit, window->end.offset,
                                 window->end.limit, window->range_key};
    for (size_t i = 0; i < ARRAY_SIZE(rest); i++) {
        visit(arg, rest[i]);
    }
}

struct window_parts {
    struct planner *pl;
    const struct window *window;
    unsigned window_no;
    bool repeats_volatile; /* equal volatile calls are computed one by one */
    unsigned call_count, capacity;
    const struct expr **calls; /* over this window, each once */
    enum status status;
};

static void
note_call(void *arg, struct expr *expr, unsigned depth)
{
    struct window_parts *parts = arg;
    if (expr->kind != EXPR_WINDOW || depth != 0 || expr->op.window_no != parts->window_no ||
        parts->status != STATUS_OK) {
        return;
    }
    parts->status = plan__proceed(parts->pl, parts->call_count);
    for (unsigned i = 0; i < parts->call_count; i++) {
        if (parts->calls[i] == expr ||
            (expr_equal(parts->calls[i], expr) &&
             !(parts->repeats_volatile && expr__is_volatile(expr)))) {
            return;
        }
    }
    if (parts->call_count == parts->capacity) {
        parts->capacity = MAX(4U, 2 * parts->capacity);
        const struct expr **grown =
            arena_array(parts->pl->cx->arena, const struct expr *, parts->capacity);
        if (parts->call_count > 0) {
            memcpy(grown, parts->calls, parts->call_count * sizeof(*grown));
        }
        parts->calls = grown;
    }
    parts->calls[parts->call_count++] = expr;
}

/* The column in which a value is kept: the input's own, or one behind them. */
struct value_list {
    struct planner *pl;
    const struct layout *input;
    unsigned input_count;
    struct plan_window *window;
    unsigned capacity;
};

/* Does the aggregate compute its arguments and its filter only as it takes the rows? That is
 * also needed if a row may lie in no frame, because they may fail for such a row. */
static bool
computes_as_it_takes(const struct plan_window *window, const struct plan_window_call *call)
{
    const bool may_skip_rows = window->start.bound == BOUND_FOLLOWING ||
                               window->end.bound == BOUND_PRECEDING ||
                               window->exclusion != EXCLUDE_NOTHING;
    return call->is_volatile || (call->aggregate != NULL && may_skip_rows);
}

static enum status
keep(struct value_list *list, const struct expr *expr, unsigned *column_out)
{
    struct px *px;
    struct plan_window *window = list->window;
    TRY(plan__scalar(list->pl, expr, list->input, &px));
    if (px->kind == EXPR_COLUMN) {
        *column_out = px->no;
        return STATUS_OK;
    }
    if (window->value_count == list->capacity) {
        list->capacity = MAX(8U, 2 * list->capacity);
        struct px **grown = arena_array(list->pl->cx->arena, struct px *, list->capacity);
        if (window->value_count > 0) {
            memcpy(grown, window->values, window->value_count * sizeof(*grown));
        }
        window->values = grown;
    }
    *column_out = list->input_count + window->value_count;
    window->values[window->value_count++] = px;
    return STATUS_OK;
}

static enum status
compile_keys(struct value_list *list, const struct window *from)
{
    struct plan_window *window = list->window;
    window->partition_count = from->partition_count;
    window->order_count = from->order_count;
    window->keys = arena_array(list->pl->cx->arena, struct arg_order,
                               from->partition_count + from->order_count + 1);
    for (unsigned i = 0; i < from->partition_count; i++) {
        TRY(keep(list, from->partition[i], &window->keys[i].arg_no));
    }
    for (unsigned i = 0; i < from->order_count; i++) {
        struct arg_order *key = &window->keys[from->partition_count + i];
        *key = from->directions[i];
        TRY(keep(list, from->order_by[i], &key->arg_no));
    }
    return STATUS_OK;
}

static enum status
compile_edge(struct value_list *list, const struct frame_edge *from,
             struct plan_frame_edge *edge)
{
    static const struct layout none = {0};
    edge->bound = from->bound;
    if (from->offset != NULL) {
        TRY(plan__scalar(list->pl, from->offset, &none, &edge->offset));
    }
    return from->limit == NULL ? STATUS_OK : keep(list, from->limit, &edge->limit);
}

/* CASE WHEN filter THEN arg END: an argument may fail for the rows that FILTER drops. */
static const struct expr *
filtered(struct arena *arena, struct expr *arg, struct expr *filter)
{
    if (filter == NULL || arg->kind == EXPR_COLUMN || arg->kind == EXPR_CONST) {
        return arg;
    }
    struct expr *guarded = arena_new(arena, struct expr);
    *guarded = (struct expr){
        .kind = EXPR_CASE, .type = arg->type, .typmod = arg->typmod, .arg_count = 3};
    guarded->args = arena_array(arena, struct expr *, 3);
    guarded->args[0] = filter;
    guarded->args[1] = arg;
    guarded->args[2] = expr__null_like(arena, arg);
    return guarded;
}

/* Is it a value that lag(), first_value() or the like takes from one row only? So is the
 * number of buckets. A volatile offset is not kept either. */
static bool
is_taken_value(const struct expr *call, unsigned arg_no)
{
    if (call->op.aggregate != NULL) {
        return false;
    }
    return arg_no == 1 ? expr__is_volatile(call->args[arg_no])
                       : call->args[arg_no]->kind != EXPR_CONST;
}

static bool
is_volatile_aggregate(const struct expr *call)
{
    bool found = call->op.filter != NULL && expr__is_volatile(call->op.filter);
    for (unsigned i = 0; i < call->arg_count; i++) {
        found |= expr__is_volatile(call->args[i]);
    }
    return found && call->op.aggregate != NULL;
}

static enum status
compile_filter(struct value_list *list, const struct expr *filter,
               struct plan_window_call *call)
{
    unsigned column = 0;
    if (filter != NULL) {
        TRY(keep(list, filter, &column));
        call->filter = (int)column;
    }
    return STATUS_OK;
}

static enum status
compile_taken_values(struct value_list *list, const struct expr *expr,
                     struct plan_window_call *call)
{
    const bool takes_all = computes_as_it_takes(list->window, call);
    for (unsigned i = 0; i < expr->arg_count; i++) {
        if (takes_all || is_taken_value(expr, i)) {
            TRY(keep(list, expr->args[i], &call->args[i]));
        }
    }
    return takes_all ? compile_filter(list, expr->op.filter, call) : STATUS_OK;
}

/* expr_visit_fn. Finds a sub-query that PostgreSQL would run for each row. */
static void
note_subplan(void *found, struct expr *expr, unsigned depth)
{
    *(bool *)found |= depth == 0 ? expr->kind == EXPR_IN_SUBQUERY
                                 : expr->kind == EXPR_COLUMN && expr->column.level == depth;
}

/* The two sets of steps of a user's aggregate may disagree, so PostgreSQL's rule decides. */
static enum status
choose_steps(struct sql_context *cx, const struct window *window, const struct expr *expr,
             struct plan_window_call *call)
{
    if (!aggregate_is_of_user(call->aggregate)) {
        return STATUS_OK;
    }
    bool has_subplan = false;
    expr_walk((struct expr *)expr, 0, note_subplan, &has_subplan);
    return user_aggregate_for_window(
        cx, window->start.bound != BOUND_FIRST && !call->is_volatile && !has_subplan,
        &call->aggregate);
}

static enum status
compile_call(struct value_list *list, const struct expr *expr, struct plan_window_call *call)
{
    TRY(plan__require_call(list->pl, expr));
    *call = (struct plan_window_call){
        .func = expr->op.window_func,
        .aggregate = expr->op.aggregate,
        .type = expr->type,
        .arg_count = expr->arg_count,
        .args = arena_array(list->pl->cx->arena, unsigned, MAX(expr->arg_count, 1U)),
        .filter = -1,
        .state_no = list->pl->plan->state_count++,
        .is_volatile = is_volatile_aggregate(expr),
    };
    if (computes_as_it_takes(list->window, call)) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        if (!is_taken_value(expr, i)) {
            TRY(keep(list, filtered(list->pl->cx->arena, expr->args[i], expr->op.filter),
                     &call->args[i]));
        }
    }
    return compile_filter(list, expr->op.filter, call);
}

static enum status
plan_window(const struct window_parts *parts, bool is_sorted, struct rel *rel)
{
    struct planner *pl = parts->pl;
    const struct window *from = parts->window;
    struct plan_node *input = rel->node, *node = plan__node(pl, PLAN_WINDOW);
    struct plan_window *window = arena_new(pl->cx->arena, struct plan_window);
    struct value_list list = {
        .pl = pl, .input = &rel->layout, .input_count = input->column_count, .window = window};
    node->window = window;
    node->left = input;
    node->rows = input->rows;
    node->cost = input->cost + input->rows * 3;
    window->is_sorted = is_sorted;
    window->is_paced = pl->window_order != NULL;
    window->mode = from->mode;
    window->exclusion = from->exclusion;
    TRY(compile_keys(&list, from));
    TRY(compile_edge(&list, &from->start, &window->start));
    TRY(compile_edge(&list, &from->end, &window->end));
    if (from->range_key != NULL) {
        TRY(keep(&list, from->range_key, &window->range_key));
    }
    window->call_count = parts->call_count;
    window->calls = arena_array(pl->cx->arena, struct plan_window_call, parts->call_count);
    plan__set_types(pl, node, input->column_count + parts->call_count);
    if (input->column_count > 0) {
        memcpy(node->types, input->types, input->column_count * sizeof(*node->types));
    }
    for (unsigned i = 0; i < parts->call_count; i++) {
        TRY(compile_call(&list, parts->calls[i], &window->calls[i]));
        TRY(choose_steps(pl->cx, from, parts->calls[i], &window->calls[i]));
        node->types[input->column_count + i] = parts->calls[i]->type;
    }
    window->kept_count = window->value_count;
    for (unsigned i = 0; i < parts->call_count; i++) {
        TRY(compile_taken_values(&list, parts->calls[i], &window->calls[i]));
    }
    for (unsigned i = 0; i < parts->call_count; i++) {
        layout__add(pl, &rel->layout,
                    (struct slot_ref){.range_no = RANGE_NO_EXPR, .expr = parts->calls[i]});
    }
    rel->node = node;
    return STATUS_OK;
}

/* ---- the order of windows ---- */

struct window_key {
    unsigned no; /* of its expression in the key_list */
    bool descending, nulls_first;
};
struct window_order {
    unsigned window_no, key_count;
    struct window_key *keys; /* those of the partition, then those of ORDER BY */
};
struct key_list { /* what the query sorts or groups by, each once, in order of mention */
    struct arena *arena;
    unsigned count;
    const struct expr **exprs;
};

static unsigned
number_key(struct key_list *list, const struct expr *expr)
{
    for (unsigned i = 0; i < list->count; i++) {
        if (expr_equal(list->exprs[i], expr)) {
            return i;
        }
    }
    list->exprs[list->count] = expr;
    return list->count++;
}

/* PostgreSQL numbers the keys of the query's own clauses before those of windows. */
static struct key_list
list_query_keys(struct arena *arena, const struct query *query)
{
    unsigned capacity = query->target_count + 1;
    for (unsigned i = 0; i < query->window_count; i++) {
        capacity += query->windows[i]->partition_count + query->windows[i]->order_count;
    }
    struct key_list list = {.arena = arena,
                            .exprs = arena_array(arena, const struct expr *, capacity)};
    for (unsigned i = 0; i < query->sort_count - query->implied_sort_count; i++) {
        (void)number_key(&list, query->targets[query->sort_keys[i].target_no].expr);
    }
    for (unsigned i = 0; i < query->group_count; i++) {
        (void)number_key(&list, query->targets[query->group_targets[i]].expr);
    }
    for (unsigned i = 0; i < query->distinct_on_count; i++) {
        (void)number_key(&list, query->targets[query->distinct_on[i]].expr);
    }
    for (unsigned i = 0;
         query->distinct && query->distinct_on_count == 0 && i < query->target_count; i++) {
        (void)number_key(&list, query->targets[i].expr);
    }
    return list;
}

static struct window_order
order_of_window(struct key_list *list, const struct window *window, unsigned window_no)
{
    unsigned count = window->partition_count + window->order_count;
    struct window_key *keys = arena_array(list->arena, struct window_key, count + 1);
    for (unsigned i = 0; i < window->order_count; i++) {
        keys[window->partition_count + i] = (struct window_key){
            number_key(list, window->order_by[i]), window->directions[i].descending,
            window->directions[i].nulls_first};
    }
    for (unsigned i = 0; i < window->partition_count; i++) {
        keys[i].no = number_key(list, window->partition[i]);
    }
    return (struct window_order){window_no, count, keys};
}

/* The order in which the rows come if FROM is one sub-query with ORDER BY. */
static struct window_order
order_of_input(const struct key_list *list, const struct query *query)
{
    struct window_order order = {0};
    if (query->range_count != 1 || query->ranges[0].kind != RANGE_SUBQUERY ||
        query->has_aggregates || query->group_count > 0 || query->having != NULL) {
        return order;
    }
    const struct query *inner = query->ranges[0].subquery;
    if (inner->lock.mode != 0) { /* a row may change between the sort and its lock */
        return order;
    }
    order.keys = arena_array(list->arena, struct window_key, inner->sort_count + 1);
    for (; order.key_count < inner->sort_count; order.key_count++) {
        const struct sort_key *key = &inner->sort_keys[order.key_count];
        unsigned no = 0;
        while (no < list->count &&
               (list->exprs[no]->kind != EXPR_COLUMN || list->exprs[no]->column.level != 0 ||
                list->exprs[no]->column.column_no != key->target_no)) {
            no++;
        }
        order.keys[order.key_count] =
            (struct window_key){no, key->descending, key->nulls_first};
    }
    return order;
}

/* By the keys that both have. The higher number comes first, then DESC, then NULLS FIRST. */
static int
compare_keys(const struct window_order *a, const struct window_order *b)
{
    int sign = 0;
    for (unsigned i = 0; sign == 0 && i < MIN(a->key_count, b->key_count); i++) {
        const struct window_key *x = &a->keys[i], *y = &b->keys[i];
        sign = x->no != y->no                   ? (int)y->no - (int)x->no
               : x->descending != y->descending ? y->descending - x->descending
                                                : y->nulls_first - x->nulls_first;
    }
    return sign;
}

/* A window comes before those that need only its first keys. */
static int
compare_windows(const void *one, const void *other)
{
    const struct window_order *a = one, *b = other;
    int sign = compare_keys(a, b);
    return sign != 0                      ? sign
           : a->key_count != b->key_count ? (int)b->key_count - (int)a->key_count
                                          : (int)a->window_no - (int)b->window_no;
}

/* PostgreSQL hands equal calls on to a later step as one column, even if they are volatile.
 * Such a step is another window, a set-returning call, or the select list behind a sort. */
static bool
ends_with_windows(const struct query *query)
{
    return !query->has_set_calls &&
           (query->sort_count == query->implied_sort_count || query->distinct);
}

/* ---- keys with set-returning or volatile calls ---- */

/* expr_visit_fn */
static void
note_used(void *is_used, struct expr *expr, unsigned depth)
{
    if (expr->kind == EXPR_WINDOW && depth == 0) {
        ((bool *)is_used)[expr->op.window_no] = true;
    }
}

/* By target: whether it has such a call and is a key of a window that is used. NULL: none. */
static const bool *
set_keys(struct arena *arena, const struct query *query)
{
    bool *is_used = arena_array(arena, bool, query->window_count);
    bool *is_key = arena_array(arena, bool, query->target_count + 1), has_any = false;
    for (unsigned t = 0; t < query->target_count; t++) {
        expr_walk(query->targets[t].expr, 0, note_used, is_used);
    }
    for (unsigned t = 0; t < query->target_count; t++) {
        const struct expr *target = query->targets[t].expr;
        const bool has_call = expr__has_set_call(target) || expr__is_volatile(target);
        for (unsigned w = 0; has_call && !is_key[t] && w < query->window_count; w++) {
            is_key[t] = is_used[w] && window_has_key(query->windows[w], target);
        }
        has_any |= is_key[t];
    }
    return has_any ? is_key : NULL;
}

/* These calls are made below all windows, and only the whole keys become columns. So a call
 * that is a part of a key is made again for the select list, as in PostgreSQL. */
static enum status
expand_set_keys(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    const bool *is_key = set_keys(pl->cx->arena, query);
    bool is_open = false;
    for (unsigned t = 0; is_key != NULL && t < query->target_count; t++) {
        is_open |= is_key[t] && layout__find_expr(&rel->layout, query->targets[t].expr) < 0;
    }
    if (!is_open) {
        return STATUS_OK;
    }
    struct rel expanded = *rel;
    TRY(plan__set_calls(pl, is_key, &expanded));
    struct plan_node *node = plan__node(pl, PLAN_PROJECT);
    struct layout layout = {0};
    node->left = expanded.node;
    node->rows = expanded.node->rows;
    node->cost = expanded.node->cost;
    plan__set_types(pl, node, rel->layout.count + query->target_count);
    node->project.targets = arena_array(pl->cx->arena, struct px *, node->column_count);
    for (unsigned i = 0; i < rel->layout.count; i++) {
        node->types[i] = rel->node->types[i];
        node->project.targets[i] = plan__slot(pl, i, node->types[i], -1);
        layout__add(pl, &layout, rel->layout.slots[i]);
    }
    for (unsigned t = 0; t < query->target_count; t++) {
        const struct expr *key = query->targets[t].expr;
        if (is_key[t] && layout__find_expr(&layout, key) < 0) {
            node->types[layout.count] = key->type;
            TRY(plan__scalar(pl, key, &expanded.layout, &node->project.targets[layout.count]));
            layout__add(pl, &layout, (struct slot_ref){.range_no = RANGE_NO_EXPR, .expr = key});
        }
    }
    node->column_count = layout.count;
    plan__order_sequences(pl, node);
    *rel = (struct rel){.node = node, .layout = layout};
    return STATUS_OK;
}

/* ---- all windows ---- */

static enum status
sort_windows(struct planner *pl, struct key_list *list, struct window_order **all_out)
{
    const struct query *query = pl->query;
    struct window_order *all = *all_out =
        arena_array(list->arena, struct window_order, query->window_count);
    for (unsigned i = 0; i < query->window_count; i++) {
        all[i] = order_of_window(list, query->windows[i], i);
        TRY(plan__proceed(pl, list->count));
    }
    qsort(all, query->window_count, sizeof(*all), compare_windows);
    return STATUS_OK;
}

enum status
plan__first_window(struct planner *pl, const bool *is_used, const struct window **window_out)
{
    const struct query *query = pl->query;
    struct key_list list = list_query_keys(pl->cx->arena, query);
    struct window_order *all;
    *window_out = NULL;
    TRY(sort_windows(pl, &list, &all));
    for (unsigned i = 0; *window_out == NULL && i < query->window_count; i++) {
        *window_out = is_used[all[i].window_no] ? query->windows[all[i].window_no] : NULL;
    }
    return STATUS_OK;
}

enum status
plan__windows(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    if (query->window_count == 0) {
        return STATUS_OK;
    }
    TRY(expand_set_keys(pl, rel));
    struct key_list list = list_query_keys(pl->cx->arena, query);
    struct window_order *all;
    TRY(sort_windows(pl, &list, &all));
    struct window_order given = order_of_input(&list, query);
    const struct window *sorted_by = NULL;
    for (const struct window_order *one = all; one < all + query->window_count; one++) {
        struct window_parts parts = {.pl = pl,
                                     .window = query->windows[one->window_no],
                                     .window_no = one->window_no,
                                     .repeats_volatile = one + 1 == all + query->window_count &&
                                                         ends_with_windows(query)};
        for (unsigned t = 0; t < query->target_count; t++) {
            expr_walk(query->targets[t].expr, 0, note_call, &parts);
        }
        TRY(parts.status);
        if (parts.call_count > 0) {
            const bool is_sorted =
                pl->window_order != NULL ||
                (one->key_count <= given.key_count && compare_keys(one, &given) == 0);
            TRY(plan__sort_for_window(pl, parts.window, rel));
            ASSERT(rel->layout.count == rel->node->column_count);
            TRY(plan_window(&parts, is_sorted, rel));
            given = is_sorted ? given : *one;
            sorted_by = is_sorted ? sorted_by : parts.window;
        }
    }
    return plan__order_after_windows(pl, sorted_by, rel);
}
