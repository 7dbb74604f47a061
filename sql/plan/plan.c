/* plan.c: from a query to its operators: FROM, WHERE, groups, targets, order, limit.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/bound_names.h"
#include "sql/bind/dead_calls.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/plan/first_rows.h"
#include "sql/plan/lateral_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/premises.h"
#include "sql/plan/rewrite.h"

#define QUERY_STEPS 10000 /* of waiter_work(), for planning one query */
#define CLASS_COST_MARGIN 1.1

struct plan_node *
plan__node(struct planner *pl, enum plan_kind kind)
{
    struct plan_node *node = arena_new(pl->cx->arena, struct plan_node);
    node->kind = kind;
    node->no = pl->plan->node_count++;
    return node;
}

void
plan__set_types(struct planner *pl, struct plan_node *node, unsigned count)
{
    node->column_count = count;
    node->types = arena_array(pl->cx->arena, const struct type *, MAX(count, 1U));
}

struct plan_node *
plan__filter_above(struct planner *pl, struct plan_node *input, struct px *condition)
{
    struct plan_node *node = plan__node(pl, PLAN_FILTER);
    node->left = input;
    node->filter = condition;
    node->rows = input->rows;
    node->cost = input->cost;
    node->column_count = input->column_count;
    node->types = input->types;
    return node;
}

/* Locks are taken once, in the strongest mode that the statement needs, in order of mention. */
void
plan__lock(struct planner *pl, struct plan_lock lock)
{
    struct plan *plan = pl->plan;
    for (unsigned i = 0; i < plan->lock_count; i++) {
        if (plan->locks[i].table.v == lock.table.v) {
            plan->locks[i].mode = MAX(plan->locks[i].mode, lock.mode);
            return;
        }
    }
    unsigned count = plan->lock_count++;
    if ((count & (count - 1)) == 0) { /* its capacity is a power of two */
        struct plan_lock *grown =
            arena_array(pl->cx->arena, struct plan_lock, MAX(2 * count, 1U));
        plan->locks = count == 0 ? grown : memcpy(grown, plan->locks, count * sizeof(*grown));
    }
    plan->locks[count] = lock;
}

void
plan__lock_table(struct planner *pl, const struct table_def *table, enum table_lock_mode mode)
{
    plan__lock(pl, (struct plan_lock){table->id, mode, table});
}

enum table_lock_mode
plan__lock_mode(const struct planner *pl, unsigned range_no)
{
    const struct query *query = pl->query;
    return query->table != NULL && range_no == 0                 ? TABLE_LOCK_ROW_EXCLUSIVE
           : query__locks_range(query, &query->ranges[range_no]) ? TABLE_LOCK_ROW_SHARE
                                                                 : TABLE_LOCK_ACCESS_SHARE;
}

static void
visit_used(void *arg, struct expr *expr, unsigned depth)
{
    struct planner *pl = arg;
    const struct expr *measured = expr__measured_column(expr);
    if (measured != NULL && measured->column.level == depth) {
        plan__note_measured(pl, measured->column.range_no);
    }
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth) {
        ASSERT(expr->column.range_no < pl->query->range_count);
        if (expr->column.column_no == COLUMN_NO_ROW_ID) {
            pl->needs_id[expr->column.range_no] = true;
            return;
        }
        if (column_is_system(expr->column.column_no)) {
            pl->system_columns[expr->column.range_no] |=
                system_column_bit(expr->column.column_no);
            return;
        }
        pl->used[expr->column.range_no][expr->column.column_no] = true;
    }
}

static enum status
refuse_lock_of_past(struct planner *pl, const struct table_def *table)
{
    diag_fail(pl->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot lock rows of \"%s\" AS OF SNAPSHOT", table->name);
    diag_hint(pl->cx->diag, "Name the present tables in FOR UPDATE OF.");
    return STATUS_UNSUPPORTED;
}

static void
lock_domains(struct planner *pl, const struct table_def *table)
{
    struct object_id *domains;
    unsigned count = catalog_domains_of(table, pl->cx->arena, &domains);
    for (unsigned i = 0; i < count; i++) {
        plan__lock(pl, (struct plan_lock){domains[i], TABLE_LOCK_ROW_SHARE, NULL});
    }
}

enum status
plan__note_ranges(struct planner *pl)
{
    const struct query *query = pl->query;
    if (query->range_count > RANGES_MAX) {
        return diag_fail(pl->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "more than %d relations in one FROM are not supported", RANGES_MAX);
    }
    pl->used = arena_array(pl->cx->arena, bool *, MAX(query->range_count, 1U));
    pl->needs_row = arena_array(pl->cx->arena, bool, MAX(query->range_count, 1U));
    pl->needs_tuple = arena_array(pl->cx->arena, bool, MAX(query->range_count, 1U));
    pl->needs_id = arena_array(pl->cx->arena, bool, MAX(query->range_count, 1U));
    pl->system_columns = arena_array(pl->cx->arena, unsigned, MAX(query->range_count, 1U));
    pl->index_keys =
        arena_array(pl->cx->arena, struct index_keys **, MAX(query->range_count, 1U));
    pl->total_rows = arena_array(pl->cx->arena, double, MAX(query->range_count, 1U));
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        pl->used[i] = arena_array(pl->cx->arena, bool, MAX(range->column_count, 1U));
        if (range->kind != RANGE_TABLE || range->table->view_rows != NULL) {
            continue;
        }
        bool changed = query->table != NULL && i == 0;
        if (range->table->is_unpopulated && !changed) {
            diag_fail(pl->cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                      "materialized view \"%s\" has not been populated", range->table->name);
            diag_hint(pl->cx->diag, "Use the REFRESH MATERIALIZED VIEW command.");
            return STATUS_INVALID;
        }
        bool locked = query__locks_range(query, range);
        pl->shares_subqueries |= range_has_partitions(range);
        if (range->table->as_of != NULL) { /* nobody changes it */
            TRY(locked ? refuse_lock_of_past(pl, range->table) : STATUS_OK);
            continue;
        }
        pl->needs_id[i] = pl->needs_row[i] = locked || (changed && query->kind != QUERY_INSERT);
        if (pl->needs_row[i] && table_has_tables_below(range->table)) {
            pl->system_columns[i] = system_column_bit(COLUMN_NO_PARTITION);
        }
        if (changed) {
            lock_domains(pl, range->table);
        }
        plan__lock_table(pl, range->table, plan__lock_mode(pl, i));
    }
    pl->plan->range_count += query->range_count;
    if (query->range_count > 0) { /* each level of a UNION would walk all of its arms */
        query_walk(query, 0, visit_used, pl);
    }
    return STATUS_OK;
}

static enum status
plan_input(struct planner *pl, struct rel *rel_out)
{
    const struct query *query = pl->query;
    /* HAVING alone makes one group, whatever rows there are. */
    bool reads_rows = query->having == NULL || query->has_aggregates || query->group_count > 0;
    if (query->from_count > 0 && reads_rows) {
        bool is_planned;
        TRY(plan__from_for_rollup(pl, rel_out, &is_planned));
        if (is_planned) {
            return STATUS_OK;
        }
        pl->query = plan__order_by_groups(pl);
        plan__want_order(pl);
        TRY(plan__from_for_window(pl, rel_out, &is_planned));
        if (is_planned) {
            return STATUS_OK;
        }
        TRY(plan__from(pl, rel_out));
        pl->query = rel_out->ordered > 0 ? pl->query : query; /* no sort is added in vain */
        pl->wants_order = ORDER_ANY;
        return plan__begin_segments(pl, rel_out);
    }
    *rel_out = (struct rel){.node = plan__node(pl, PLAN_RESULT)};
    rel_out->node->rows = 1;
    plan__set_types(pl, rel_out->node, 0);
    if (query->where != NULL && reads_rows) {
        return plan__scalar(pl, query->where, &rel_out->layout, &rel_out->node->filter);
    }
    return STATUS_OK;
}

/* ---- groups ---- */

struct group_parts {
    struct planner *pl;
    struct layout layout; /* of the aggregate's result: group expressions, then aggregates */
    unsigned group_count;
    bool in_aggregate;
    enum status status;
};

static void
add_expr(struct group_parts *parts, const struct expr *expr)
{
    if (parts->status == STATUS_OK) {
        parts->status = plan__proceed(parts->pl, parts->layout.count);
    }
    if (parts->status == STATUS_OK && layout__find_expr(&parts->layout, expr) < 0) {
        layout__add(parts->pl, &parts->layout,
                    (struct slot_ref){.range_no = RANGE_NO_EXPR, .expr = expr});
    }
}

static void find_ungrouped(struct group_parts *parts, const struct expr *expr);

static void
visit_inner_column(void *arg, struct expr *expr, unsigned depth)
{
    struct group_parts *parts = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth && depth > 0 &&
        query_lifted_aggregate(parts->pl->query, expr, depth) == NULL) {
        struct expr *column = arena_new(parts->pl->cx->arena, struct expr);
        *column = *expr;
        column->column.level = 0;
        add_expr(parts, column);
    }
}

/* Columns outside of aggregates that no group expression covers depend on the groups (the
 * binder made sure): they join the key. */
static void
find_ungrouped(struct group_parts *parts, const struct expr *expr)
{
    if (expr == NULL || expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_GROUPING ||
        layout__find_expr(&parts->layout, expr) >= 0) {
        return;
    }
    if (expr->kind == EXPR_COLUMN && expr->column.level == 0) {
        add_expr(parts, expr);
        return;
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        find_ungrouped(parts, expr->args[i]);
    }
    if (expr->kind == EXPR_WINDOW) {
        find_ungrouped(parts, expr->op.filter);
    }
    if (expr_has_query(expr)) {
        query_walk(expr->op.subquery, 1, visit_inner_column, parts);
    }
}

static void
find_ungrouped_of(void *parts, const struct expr *expr)
{
    find_ungrouped(parts, expr);
}

static void
visit_aggregate(void *arg, struct expr *expr, unsigned depth)
{
    if ((expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_GROUPING) && depth == 0) {
        add_expr(arg, expr);
    }
}

static enum status
compile_groups(struct planner *pl, const struct group_parts *parts, const struct layout *input,
               struct plan_node *node)
{
    struct arena *arena = pl->cx->arena;
    unsigned count = parts->layout.count, group_count = parts->group_count;
    node->aggregate.group_count = group_count;
    node->aggregate.groups = arena_array(arena, struct px *, MAX(group_count, 1U));
    node->aggregate.aggregate_count = count - group_count;
    node->aggregate.aggregates =
        arena_array(arena, struct plan_aggregate, MAX(count - group_count, 1U));
    plan__set_types(pl, node, count);
    for (unsigned i = 0; i < count; i++) {
        const struct expr *expr = parts->layout.slots[i].expr;
        node->types[i] = expr->type;
        if (i < group_count) {
            TRY(plan__scalar(pl, expr, input, &node->aggregate.groups[i]));
            continue;
        }
        struct plan_aggregate *aggregate = &node->aggregate.aggregates[i - group_count];
        if (expr->kind == EXPR_GROUPING) {
            plan__grouping(pl, expr, &parts->layout, aggregate);
            continue;
        }
        TRY(plan__aggregate(pl, expr, input, aggregate));
        aggregate->state_offset = node->aggregate.states_size;
        unsigned size = (unsigned)aggregate->aggregate->state_size;
        node->aggregate.states_size += (size + 15U) & ~15U;
    }
    return STATUS_OK;
}

/* By target: whether it is grouped by. */
static const bool *
grouped_targets(struct planner *pl)
{
    const struct query *query = pl->query;
    bool *is_grouped = arena_array(pl->cx->arena, bool, query->target_count + 1);
    for (unsigned i = 0; query->has_set_calls && i < query->target_count; i++) {
        is_grouped[i] = query__is_grouped_by(query, i);
    }
    return is_grouped;
}

static enum status
plan_groups(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    if (!query->has_aggregates && query->group_count == 0 && query->having == NULL) {
        return STATUS_OK;
    }
    struct group_parts parts = {.pl = pl};
    for (unsigned i = 0; i < query->group_count; i++) {
        /* equal groups stay apart: a grouping set may have only one of them */
        const struct expr *group = query->targets[query->group_targets[i]].expr;
        layout__add(pl, &parts.layout,
                    (struct slot_ref){.range_no = RANGE_NO_EXPR,
                                      .is_second = query__is_second_key(query, i),
                                      .expr = group});
    }
    if (query->group_count > 0) {
        for (unsigned i = 0; i < query->target_count; i++) {
            find_ungrouped(&parts, query->targets[i].expr);
        }
        find_ungrouped(&parts, query->having);
        for (unsigned i = 0; i < query->window_count; i++) {
            window__each(query->windows[i], find_ungrouped_of, &parts);
        }
    }
    parts.group_count = parts.layout.count;
    query_walk(query, 0, visit_aggregate, &parts);
    TRY(parts.status);
    struct plan_node *node = plan__node(pl, PLAN_AGGREGATE);
    node->left = rel->node;
    node->rows =
        plan__group_count(pl, query->group_targets, query->group_count, rel->node->rows);
    node->cost = rel->node->cost + rel->node->rows;
    plan__grouping_sets(pl, parts.group_count, node);
    TRY(compile_groups(pl, &parts, &rel->layout, node));
    plan__order_sequences(pl, node);
    *rel = (struct rel){.node = node, .layout = parts.layout};
    if (query->having != NULL) {
        const struct expr *all = expr__flatten(pl->cx->arena, query->having, EXPR_AND);
        node->rows = MAX(node->rows * HAVING_SHARE, 1);
        return plan__conjunction(pl, (const struct expr *const *)all->args, all->arg_count,
                                 &rel->layout, &node->filter);
    }
    return STATUS_OK;
}

/* ---- order, locks, targets ---- */

static struct plan_node *
above(struct planner *pl, enum plan_kind kind, struct plan_node *input)
{
    struct plan_node *node = plan__node(pl, kind);
    node->left = input;
    node->rows = input->rows;
    node->cost = input->cost + input->rows * 0.01;
    plan__set_types(pl, node, input->column_count);
    memcpy(node->types, input->types, input->column_count * sizeof(*node->types));
    return node;
}

/* Only the sort of a whole result from tables gives up stability. Pages by LIMIT and OFFSET
 * must agree with each other, and a query without tables must agree with its key program (ADR
 * 0017). Programs of release 0.6.0, which has no other database than "postgres", keep a stable
 * sort. */
static bool
may_imitate_ties(const struct planner *pl, const struct plan_node *input)
{
    const struct query *query = pl->query;
    while (input->left != NULL) {
        input = input->left;
    }
    return (input->kind == PLAN_SEQ_SCAN || input->kind == PLAN_INDEX_SCAN) &&
           pl->parent == NULL && query->limit == NULL && query->offset == NULL &&
           query->sort_count > query->implied_sort_count && catalog_is_beside_postgres(pl->cx);
}

static struct plan_node *
sort_above(struct planner *pl, struct plan_node *input)
{
    const struct query *query = pl->query;
    struct plan_node *node = above(pl, PLAN_SORT, input);
    node->cost = input->cost + input->rows * 2;
    node->sort.imitates_ties = may_imitate_ties(pl, input);
    node->sort.key_count = query->sort_count;
    node->sort.keys = arena_array(pl->cx->arena, struct plan_sort_key, query->sort_count);
    for (unsigned i = 0; i < query->sort_count; i++) {
        node->sort.keys[i].descending = query->sort_keys[i].descending;
        node->sort.keys[i].nulls_first = query->sort_keys[i].nulls_first;
    }
    return node;
}

enum status
plan__sort_rows(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    if (query->sort_count > 0 && !rel->ordered) {
        rel->node = sort_above(pl, rel->node);
        for (unsigned i = 0; i < query->sort_count; i++) {
            const struct expr *expr = query->targets[query->sort_keys[i].target_no].expr;
            TRY(plan__scalar(pl, expr, &rel->layout, &rel->node->sort.keys[i].px));
        }
        rel->node = plan__end_segments(pl, rel->node);
        rel->ordered = query->sort_count;
    }
    return STATUS_OK;
}

/* By target: whether the sort needs it, or PostgreSQL never postpones its volatile calls. All
 * set-returning targets advance in step, so a sort by one of them needs all. */
static bool *
targets_before_sort(struct planner *pl)
{
    const struct query *query = pl->query;
    bool *is_before = arena_array(pl->cx->arena, bool, query->target_count + 1);
    bool needs_sets = query__sorts_by_sets(query);
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct expr *target = query->targets[i].expr;
        is_before[i] = expr__has_set_call(target) ? needs_sets
                                                  : query_is_volatile_window_key(query, i) ||
                                                        expr__hides_cheap_calls(target);
    }
    for (unsigned i = 0; i < query->sort_count; i++) {
        is_before[query->sort_keys[i].target_no] = true;
    }
    return is_before;
}

/* Whether some targets wait until ORDER BY and DISTINCT ON are done, as in PostgreSQL. A
 * volatile target is computed for rows in order, and for none that DISTINCT ON or LIMIT drops.
 * So is one that locks rows, if some rows may never be read. A set-returning target is expanded
 * after both, and a costly one is computed after a LIMIT has chosen the rows. None of
 * this holds for a target that the sort needs. If that is volatile, it is computed once for all
 * rows of a set. A volatile sub-query counts only as costly. */
static bool
sorts_first(struct planner *pl)
{
    const struct query *query = pl->query;
    bool may_stop = query->limit != NULL || query->is_cursor || pl->parent != NULL;
    if (query->lock.mode != 0 || query->sort_count == query->implied_sort_count ||
        (query->distinct && query->distinct_on_count == 0)) {
        return false;
    }
    if (query->has_set_calls && !query__sorts_by_sets(query)) {
        return true;
    }
    const bool *is_before = targets_before_sort(pl);
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct expr *target = query->targets[i].expr;
        if (!is_before[i] &&
            ((query->is_cursor ? expr__is_volatile(target) : expr__calls_volatile(target)) ||
             (may_stop && expr__locks_rows(target)) ||
             (query->limit != NULL && expr__is_costly(target)))) {
            return true;
        }
    }
    return false;
}

static enum status
project_targets(struct planner *pl, const struct rel *rel, const unsigned *targets,
                unsigned count, struct plan_node **node_out)
{
    struct plan_node *node = plan__node(pl, PLAN_PROJECT);
    node->left = rel->node;
    node->rows = rel->node->rows;
    node->cost = rel->node->cost + rel->node->rows * 0.1;
    node->project.targets = arena_array(pl->cx->arena, struct px *, MAX(count, 1U));
    plan__set_types(pl, node, count);
    for (unsigned i = 0; i < count; i++) {
        const struct expr *expr = pl->query->targets[targets[i]].expr;
        node->types[i] = expr->type;
        TRY(plan__scalar(pl, expr, &rel->layout, &node->project.targets[i]));
    }
    plan__order_sequences(pl, node);
    *node_out = node;
    return STATUS_OK;
}

/* The first `count` columns. */
static struct plan_node *
strip(struct planner *pl, struct plan_node *input, unsigned count)
{
    struct plan_node *node = above(pl, PLAN_PROJECT, input);
    node->column_count = count;
    node->project.targets = arena_array(pl->cx->arena, struct px *, MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        node->project.targets[i] = plan__slot(pl, i, node->types[i], -1);
    }
    return node;
}

/* Rows are sorted by these columns, among others: the binder sees to it. Of those that are
 * equal in them the first one stays. */
static struct plan_node *
distinct_on(struct planner *pl, struct plan_node *input, const unsigned *place)
{
    const struct query *query = pl->query;
    struct plan_node *node = above(pl, PLAN_DISTINCT, input);
    node->rows =
        plan__group_count(pl, query->distinct_on, query->distinct_on_count, input->rows);
    node->distinct.key_count = query->distinct_on_count;
    node->distinct.keys = arena_array(pl->cx->arena, unsigned, query->distinct_on_count);
    for (unsigned i = 0; i < query->distinct_on_count; i++) {
        node->distinct.keys[i] = place[query->distinct_on[i]];
    }
    return node;
}

/* Sorts, and applies DISTINCT ON, before the other targets are computed. The targets that the
 * sort needs become further columns. */
static enum status
sort_before_targets(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    if (rel->ordered) {
        return STATUS_OK;
    }
    const bool *is_before = targets_before_sort(pl);
    TRY(plan__set_calls(pl, is_before, rel));
    const struct layout input = rel->layout;
    unsigned *place = arena_array(pl->cx->arena, unsigned, query->target_count);
    struct plan_node *node = above(pl, PLAN_PROJECT, rel->node);
    plan__set_types(pl, node, input.count + query->target_count);
    node->project.targets = arena_array(pl->cx->arena, struct px *, node->column_count);
    for (unsigned i = 0; i < input.count; i++) {
        node->types[i] = rel->node->types[i];
        node->project.targets[i] = plan__slot(pl, i, node->types[i], -1);
    }
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct expr *target = query->targets[i].expr;
        if (is_before[i]) {
            place[i] = rel->layout.count;
            node->types[place[i]] = target->type;
            TRY(plan__scalar(pl, target, &input, &node->project.targets[place[i]]));
            layout__add(pl, &rel->layout,
                        (struct slot_ref){.range_no = RANGE_NO_EXPR, .expr = target});
        }
    }
    node->column_count = rel->layout.count;
    plan__order_sequences(pl, node);
    rel->node = node;
    TRY(plan__sort_rows(pl, rel));
    rel->node = query->distinct_on_count > 0 ? distinct_on(pl, rel->node, place) : rel->node;
    return STATUS_OK;
}

static enum status plan_limit(struct planner *pl, struct plan_node **node,
                              const unsigned *place);

/* Targets, then DISTINCT, then order. Those that only ORDER BY wants come last and go again. */
static enum status
plan_targets(struct planner *pl, const struct rel *rel, struct plan_node **node_out)
{
    const struct query *query = pl->query;
    struct arena *arena = pl->cx->arena;
    unsigned *emit = arena_array(arena, unsigned, query->target_count + query->sort_count + 1);
    unsigned *place = arena_array(arena, unsigned, query->target_count + 1);
    unsigned count = 0;
    for (unsigned i = 0; i < query->target_count; i++) {
        place[i] = UINT32_MAX;
        if (!query->targets[i].junk) {
            place[i] = count;
            emit[count++] = i;
        }
    }
    unsigned result_count = count;
    bool sorts = query->sort_count > 0 && !rel->ordered;
    for (unsigned i = 0; (sorts || query->with_ties) && i < query->sort_count; i++) {
        unsigned target_no = query->sort_keys[i].target_no;
        if (place[target_no] == UINT32_MAX) {
            place[target_no] = count;
            emit[count++] = target_no;
        }
    }
    unsigned computed = count; /* also the keys of unused windows, as in PostgreSQL */
    for (unsigned i = 0; i < query->target_count; i++) {
        if (place[i] == UINT32_MAX && query_is_volatile_window_key(query, i) &&
            layout__find_expr(&rel->layout, query->targets[i].expr) < 0) {
            emit[computed++] = i;
        }
    }
    TRY(project_targets(pl, rel, emit, computed, node_out));
    *node_out = computed > count ? strip(pl, *node_out, count) : *node_out;
    if (query->distinct && query->distinct_on_count == 0) {
        *node_out = above(pl, PLAN_DISTINCT, *node_out);
        (*node_out)->rows = MAX((*node_out)->rows / 2, 1);
    }
    if (sorts) {
        *node_out = sort_above(pl, *node_out);
        for (unsigned i = 0; i < query->sort_count; i++) {
            unsigned slot = place[query->sort_keys[i].target_no];
            (*node_out)->sort.keys[i].px = plan__slot(pl, slot, (*node_out)->types[slot], -1);
        }
        *node_out = plan__end_segments(pl, *node_out);
    }
    if (query->distinct_on_count > 0 && !sorts_first(pl)) {
        *node_out = distinct_on(pl, *node_out, place);
    }
    TRY(plan_limit(pl, node_out, place));
    if (count > result_count) {
        *node_out = strip(pl, *node_out, result_count);
    }
    return STATUS_OK;
}

/* `place`: the column of a target; NULL: they are the columns. */
static enum status
plan_limit(struct planner *pl, struct plan_node **node, const unsigned *place)
{
    static const struct layout none = {0};
    const struct query *query = pl->query;
    if (query->limit == NULL && query->offset == NULL) {
        return STATUS_OK;
    }
    *node = above(pl, PLAN_LIMIT, *node);
    if (query->with_ties) {
        (*node)->limit.tie_count = query->sort_count;
        (*node)->limit.counts_ties_once = query->counts_ties_once;
        (*node)->limit.ties = arena_array(pl->cx->arena, unsigned, query->sort_count);
        for (unsigned i = 0; i < query->sort_count; i++) {
            unsigned target_no = query->sort_keys[i].target_no;
            (*node)->limit.ties[i] = place == NULL ? target_no : place[target_no];
        }
    }
    if (query->limit != NULL) {
        TRY(plan__scalar(pl, query->limit, &none, &(*node)->limit.limit));
        plan__pace_volatile(pl, *node);
        const struct px *limit = (*node)->limit.limit;
        const double count = limit->kind == EXPR_CONST && !limit->constant.is_null
                                 ? (double)limit->constant.i64
                                 : plan__expected_limit(pl);
        if (count >= 0) {
            const double each = plan__rows_counted_once(pl, (*node)->rows);
            (*node)->rows = MIN((*node)->rows, count * each);
        }
    }
    return query->offset == NULL
               ? STATUS_OK
               : plan__scalar(pl, query->offset, &none, &(*node)->limit.offset);
}

static enum status plan_any(struct planner *pl, struct plan_node **node_out);

enum status
plan__proceed(struct planner *pl, uint64_t steps)
{
    TRY(thread_check_stack(pl->cx->diag));
    TRY(waiter_progress(steps, pl->cx->diag));
    return arena_is_spent(pl->cx->arena) ? sql_out_of_memory(pl->cx) : STATUS_OK;
}

enum status
plan__child(struct planner *pl, const struct query *query, bool runs_once,
            struct planner *child_out, struct plan_node **node_out)
{
    return plan__child_for_rows(pl, query, runs_once, 0, child_out, node_out);
}

enum status
plan__child_for_rows(struct planner *pl, const struct query *query, bool runs_once, double rows,
                     struct planner *child_out, struct plan_node **node_out)
{
    TRY(plan__proceed(pl, QUERY_STEPS));
    *child_out = (struct planner){
        .cx = pl->cx,
        .plan = pl->plan,
        .parent = pl,
        .query = query,
        .runs_once = pl->runs_once && runs_once,
        .is_joined = pl->joined_child == query,
        .round_of = pl->round_of,
        .rows_asked = rows,
    };
    return plan_any(child_out, node_out);
}

struct plan_node *
plan__sort_columns(struct planner *pl, struct plan_node *input)
{
    struct plan_node *node = sort_above(pl, input);
    for (unsigned i = 0; i < pl->query->sort_count; i++) {
        unsigned slot = pl->query->sort_keys[i].target_no;
        ASSERT(slot < node->column_count);
        node->sort.keys[i].px = plan__slot(pl, slot, node->types[slot], -1);
    }
    return node;
}

static enum status
plan_set_operation(struct planner *pl, struct plan_node **node_out)
{
    const struct query *query = pl->query;
    TRY(plan__merge_arms(pl, node_out));
    if (*node_out != NULL) {
        return plan_limit(pl, node_out, NULL);
    }
    struct planner left, right;
    struct plan_node *node = plan__node(pl, PLAN_SET_OPERATION);
    TRY(plan__child(pl, query->left, true, &left, &node->left));
    if (query->recursion != NULL) {
        node->kind = PLAN_RECURSIVE;
        node->recursive.distinct = query->set_operation == SET_UNION;
        node->recursive.work_no = pl->plan->work_count++;
        pl->round_of = node->recursive.work_no + 1;
    }
    TRY(plan__child(pl, query->right, query->recursion == NULL, &right, &node->right));
    plan__inherit(pl, &left.outer, NULL);
    plan__inherit(pl, &right.outer, NULL);
    if (query->recursion == NULL) {
        node->set.operation = query->set_operation;
    }
    node->rows = node->left->rows + node->right->rows;
    node->cost = node->left->cost + node->right->cost;
    plan__set_types(pl, node, node->left->column_count);
    memcpy(node->types, node->left->types, node->column_count * sizeof(*node->types));
    if (query->set_operation == SET_UNION && query->recursion == NULL) {
        node->set.operation = SET_UNION_ALL;
        node = above(pl, PLAN_DISTINCT, node);
    }
    *node_out = query->sort_count > 0 ? plan__sort_columns(pl, node) : node;
    return plan_limit(pl, node_out, NULL);
}

static enum status
plan_select(struct planner *pl, struct plan_node **node_out)
{
    struct rel rel;
    TRY(plan_input(pl, &rel));
    TRY(plan__set_calls(pl, grouped_targets(pl), &rel));
    TRY(plan_groups(pl, &rel));
    TRY(plan__windows(pl, &rel));
    if (pl->query->lock.mode != 0) {
        TRY(plan__sort_rows(pl, &rel));
        rel.node = above(pl, PLAN_LOCK_ROWS, rel.node);
        pl->plan->row_lock_count++;
        TRY(plan__row_locks(pl, &rel));
    } else if (sorts_first(pl)) {
        TRY(sort_before_targets(pl, &rel));
    }
    TRY(plan__set_calls(pl, NULL, &rel));
    return plan_targets(pl, &rel, node_out);
}

static enum status
plan_by_kind(struct planner *pl, struct plan_node **node_out)
{
    if (pl->query->set_operation != SET_NONE) {
        return plan_set_operation(pl, node_out);
    }
    switch (pl->query->kind) {
    case QUERY_SELECT:
    case QUERY_VALUES:
        return plan_select(pl, node_out);
    case QUERY_INSERT:
    case QUERY_UPDATE:
    case QUERY_DELETE:
    case QUERY_MERGE:
        pl->plan->changes = true;
        return plan__modify(pl, node_out);
    }
    ASSERT(false);
    return STATUS_INVALID;
}

/* INSTEAD OF triggers get all columns of the view's old row. As targets, none is left out. */
static const struct query *
with_old_row(struct arena *arena, const struct query *query)
{
    if (query->table == NULL || query->ranges[0].kind != RANGE_SUBQUERY) {
        return query;
    }
    struct query *copy = arena_new(arena, struct query);
    *copy = *query;
    copy->target_count = query->table->column_count;
    copy->targets = arena_array(arena, struct target, copy->target_count + 1);
    for (unsigned i = 0; i < copy->target_count; i++) {
        const struct column_def *column = &query->table->columns[i];
        struct expr *expr = arena_new(arena, struct expr);
        *expr =
            (struct expr){.kind = EXPR_COLUMN, .type = column->type, .typmod = column->typmod};
        expr->column.column_no = i;
        copy->targets[i] = (struct target){.name = column->name, .expr = expr};
    }
    return copy;
}

/* A bare cast only describes a column of the result. Without it, a target is seen to be the
 * column that an index orders by. */
static const struct query *
without_bare_casts(struct arena *arena, const struct query *query)
{
    struct query *copy = NULL;
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct expr *target = query->targets[i].expr;
        if (!expr_is_bare_cast(target) || target->collation != NULL) {
            continue;
        }
        if (copy == NULL) {
            copy = memcpy(arena_new(arena, struct query), query, sizeof(*query));
            copy->targets = memcpy(arena_array(arena, struct target, query->target_count),
                                   query->targets, query->target_count * sizeof(struct target));
        }
        copy->targets[i].expr = target->args[0];
    }
    return copy != NULL ? copy : query;
}

static enum status
plan_any(struct planner *pl, struct plan_node **node_out)
{
    plan__lock_fired(pl);
    pl->query = query__heed_unused_with(pl->cx->arena, pl->query);
    pl->query = plan__inline_functions(pl, pl->query);
    pl->query = query_without_dead_sets(pl->cx, pl->query);
    plan__drop_dead_aggregates(pl);
    TRY(plan__drop_dead_operands(pl));
    TRY(plan__give_values(pl));
    pl->plan->claims_permanent |= query__locks_permanent(pl->query);
    pl->query = query__rewrite(pl->cx->arena, with_old_row(pl->cx->arena, pl->query));
    pl->query = query__keep_compared_rows(pl->cx->arena, pl->query);
    pl->query = without_bare_casts(pl->cx->arena, pl->query);
    plan__drop_unused_joins(pl);
    plan__merge_self_joins(pl);
    pl->query = plan__find_ends(pl);
    pl->query = query__measure_below(pl->cx->arena, pl->query);
    plan__limit_distinct_on(pl);
    plan__drop_fixed_keys(pl);
    unsigned with_count = pl->query->with_count;
    if (with_count > 0) {
        pl->with = arena_array(pl->cx->arena, struct with_plan, with_count);
    }
    TRY(plan__note_ranges(pl));
    plan__prepare_recheck(pl);
    TRY(plan_by_kind(pl, node_out));
    TRY(plan__changes(pl));
    if (pl->plan->node_count > PLAN_NODES_MAX) {
        return diag_fail(pl->cx->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                         "a plan may have at most %d operators", PLAN_NODES_MAX);
    }
    for (unsigned i = 0; i < with_count; i++) {
        if (pl->with[i].plan != NULL) {
            pl->with[i].plan->owner = *node_out;
        }
    }
    return STATUS_OK;
}

/* `start` has the fields that say what is known of parameters. `general` is as for
 * plan_query_for_values(), or NULL. */
static enum status
plan_statement(struct sql_context *cx, const struct query *query, const struct plan *general,
               const struct plan *start, struct plan **plan_out)
{
    *plan_out = NULL;
    struct plan *plan = memcpy(arena_new(cx->arena, struct plan), start, sizeof(*start));
    struct planner pl = {.cx = cx, .plan = plan, .query = query, .runs_once = true};
    ASSERT(query->is_authorized || cx->roles == NULL);
    if (query->refusal != NULL) {
        plan->refusal = query->refusal;
        *plan_out = plan;
        return STATUS_OK;
    }
    if (query->steps != NULL) {
        *plan_out = plan;
        return plan__rule_steps(&pl, general);
    }
    enum status status = plan_any(&pl, &plan->root);
    if (status != STATUS_OK) {
        *plan = (struct plan){.refusal = query_take_refusal(cx)};
        *plan_out = plan->refusal != NULL ? plan : NULL;
        return plan->refusal != NULL ? STATUS_OK : status;
    }
    (void)plan__order_calls(&pl, &plan->root);
    if (query->is_cursor) {
        plan__pace(&pl, &plan->root);
    }
    plan__finish_tree(cx, plan->root);
    for (const struct plan_with *with = plan->with; with != NULL; with = with->next) {
        plan__finish_tree(cx, with->root);
    }
    *plan_out = plan;
    return STATUS_OK;
}

enum status
plan_query(struct sql_context *cx, const struct query *query, struct plan **plan_out)
{
    return plan_statement(cx, query, NULL, &(struct plan){0}, plan_out);
}

enum status
plan_query_without_partitions(struct sql_context *cx, const struct query *query,
                              struct plan **plan_out)
{
    return plan_statement(cx, query, NULL, &(struct plan){.partitions = PARTITIONS_NONE},
                          plan_out);
}

/* Comparing it with `own` finds the uses of constants for which the planner asks no premise. */
enum status
plan_query_for_class(struct sql_context *cx, const struct query *query, const struct plan *own,
                     struct arena *scratch, struct plan_class *class_out)
{
    const struct plan start = {.partitions = PARTITIONS_BY_VALUES,
                               .premises = premises__new(cx, scratch)};
    struct plan *plan;
    TRY(plan_statement(cx, query, NULL, &start, &plan));
    const bool is_complete = premises__finish(start.premises);
    *class_out = (struct plan_class){
        .premises = start.premises,
        .plan = plan,
        .is_shared = is_complete && plan->root != NULL && own->root != NULL &&
                     plans_are_alike(plan, own) &&
                     plan->root->cost <= own->root->cost * CLASS_COST_MARGIN};
    return STATUS_OK;
}

enum status
plan_query_for_values(struct sql_context *cx, const struct query *query,
                      const struct plan *general, struct plan **plan_out)
{
    const bool has_call_locks = !general->lacks_partitions;
    const struct plan start = {.has_values = true,
                               .has_literals = general->partitions == PARTITIONS_NONE,
                               .bound_indexes = general->bound_indexes,
                               .has_call_locks = has_call_locks,
                               .call_locks =
                                   has_call_locks ? general->call_locks : (struct plan_ids){0}};
    return plan_statement(cx, query, general, &start, plan_out);
}

bool
plan_has_zoned_constant(const struct plan *plan)
{
    return plan->has_zoned_constant;
}

enum status
plan_check_former_names(struct sql_context *cx, const struct bound_names *names,
                        const struct plan *plan)
{
    for (unsigned i = 0; i < plan->lock_count; i++) {
        const struct table_def *table = NULL;
        TRY(plan->locks[i].mode < TABLE_LOCK_ROW_EXCLUSIVE
                ? STATUS_OK
                : catalog_find_table_by_id(cx, plan->locks[i].table, &table));
        if (table != NULL && bound_names_are_former(names, table)) {
            return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                             "relation \"%s\" has been renamed", table->name);
        }
    }
    return STATUS_OK;
}

enum status
plan_check_allowed(const struct plan *plan, struct diag *diag)
{
    if (plan->refusal == NULL) {
        return STATUS_OK;
    }
    *diag = *plan->refusal;
    return diag->status;
}
