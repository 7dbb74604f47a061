/* leaf.c: the operators of one range of FROM, with the conditions on it alone. access.c chooses
 * the scan of a table.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"
#include "sql/plan/first_rows.h"
#include "sql/plan/lateral_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

static const struct layout no_columns = {0};

static void
add_all_columns(struct planner *pl, unsigned range_no, struct layout *layout)
{
    for (unsigned i = 0; i < pl->query->ranges[range_no].column_count; i++) {
        layout__add(pl, layout, (struct slot_ref){.range_no = range_no, .column_no = i});
    }
}

static void
plain_columns(struct planner *pl, unsigned range_no, struct plan_node *node,
              struct layout *layout)
{
    const struct range *range = &pl->query->ranges[range_no];
    plan__set_types(pl, node, range->column_count);
    for (unsigned i = 0; i < range->column_count; i++) {
        node->types[i] = range->columns[i].type;
    }
    add_all_columns(pl, range_no, layout);
}

static enum status
values_leaf(struct planner *pl, unsigned range_no, struct rel *rel)
{
    const struct range *range = &pl->query->ranges[range_no];
    struct plan_node *node = rel->node = plan__node(pl, PLAN_VALUES_SCAN);
    node->range = range;
    node->values.row_count = range->row_count;
    node->values.rows = arena_array(pl->cx->arena, struct px **, MAX(range->row_count, 1U));
    for (unsigned r = 0; r < range->row_count; r++) {
        node->values.rows[r] =
            arena_array(pl->cx->arena, struct px *, MAX(range->column_count, 1U));
        for (unsigned c = 0; c < range->column_count; c++) {
            TRY(plan__scalar(pl, range->rows[r][c], &no_columns, &node->values.rows[r][c]));
        }
    }
    node->rows = range->row_count;
    node->cost = range->row_count;
    plain_columns(pl, range_no, node, &rel->layout);
    return STATUS_OK;
}

static enum status
function_leaf(struct planner *pl, unsigned range_no, struct rel *rel)
{
    TRY(plan__function_scan(pl, &pl->query->ranges[range_no], &rel->node));
    plain_columns(pl, range_no, rel->node, &rel->layout);
    return STATUS_OK;
}

/* Would PostgreSQL make the lateral sub-query a part of the join around it? Then those of its
 * ranges that read no outer row are computed once, even if they are volatile. */
static bool
joins_as_ranges(const struct planner *pl, const struct range *range, const struct query *query)
{
    return (pl->is_joined || (pl->runs_once && range__depends(range) != 0)) &&
           !range_is_barrier(range) && query__is_merged_in_postgres(query);
}

/* Returns whether the sub-query has taken the whole condition. If it refuses one that may
 * overflow, it gets the solutions, which cannot. */
static bool
push_condition(struct planner *pl, unsigned range_no, const struct expr *condition,
               const struct query **query_io)
{
    const struct query *with =
        !range_is_barrier(&pl->query->ranges[range_no]) || expr_is_leakproof(condition)
            ? query__push_down(pl->cx->arena, *query_io, range_no, condition)
            : NULL;
    if (with != NULL) {
        *query_io = with;
        return true;
    }
    const struct expr *solved = expr__with_solutions(pl->cx->arena, condition);
    if (solved != condition && !expr__is_volatile(condition)) {
        (void)push_condition(pl, range_no, solved, query_io);
    }
    return false;
}

/* Conditions that can be asked inside are taken out of `conjuncts`. */
static enum status
subquery_leaf(struct planner *pl, unsigned range_no, struct conjuncts *conjuncts,
              struct rel *rel)
{
    struct planner child;
    const struct range *range = &pl->query->ranges[range_no];
    const struct query *query =
        query__drop_targets(pl->cx->arena, range->subquery, pl->used[range_no]);
    const bool runs_apart =
        pl->is_joined && query__is_volatile(query) && !query__names_outer_row(range->subquery);
    struct conjuncts outside = {0};
    for (unsigned i = 0; i < conjuncts->count; i++) {
        const struct expr *expr = conjuncts->list[i].expr;
        const bool may_push =
            i < PUSHED_CONDITIONS_MAX && !(runs_apart && expr__names_outer_row(expr));
        if (!may_push || !push_condition(pl, range_no, expr, &query)) {
            conjuncts__add(pl, &outside, expr);
        }
    }
    *conjuncts = outside;
    query = plan__limit_numbered(pl, query, conjuncts);
    const unsigned round_scans_before = pl->plan->round_scan_count;
    TRY(plan__ordered_subquery(pl, query, &child, rel));
    if (rel->ordered == 0) {
        const bool joins = joins_as_ranges(pl, range, query);
        query = joins ? query__join_apart(pl->cx->arena, query,
                                          query_may_lack_range(pl->query, range_no))
                      : query;
        pl->joined_child = joins ? query : NULL;
        TRY(plan__child_for_rows(pl, query, plan__starts_once(pl),
                                 plan__rows_asked_of_range(pl, conjuncts), &child, &rel->node));
    }
    /* IN and x > ANY (query) are asked for each row, but the query's effects happen once. */
    if ((pl->query->compares_rows || runs_apart || range->is_tested) && !pl->runs_once &&
        child.outer.count == 0 && query_has_effects(query)) {
        const bool is_of_round = runs_apart || pl->plan->round_scan_count > round_scans_before;
        plan__keep_rows(pl, range, is_of_round ? pl->round_of : 0, &rel->node);
    }
    add_all_columns(pl, range_no, &rel->layout);
    plan__inherit(pl, &child.outer, &rel->loop);
    return STATUS_OK;
}

static enum status
with_leaf(struct planner *pl, unsigned range_no, struct rel *rel)
{
    add_all_columns(pl, range_no, &rel->layout);
    return plan__with(pl, &pl->query->ranges[range_no], &rel->node);
}

uint64_t
range__depends(const struct range *range)
{
    uint64_t mask = 0;
    if (range->kind == RANGE_SUBQUERY) {
        return query__mask(range->subquery);
    }
    for (unsigned i = 0; range->kind == RANGE_FUNCTION && i < range->call_count; i++) {
        mask |= expr__mask(range->calls[i]);
    }
    for (unsigned r = 0; range->kind == RANGE_VALUES && r < range->row_count; r++) {
        for (unsigned c = 0; c < range->column_count; c++) {
            mask |= expr__mask(range->rows[r][c]);
        }
    }
    return mask;
}

/* The policy comes first, and conditions that could leak run only on rows that fit it. */
static void
add_policy(struct planner *pl, const struct range *range, struct conjuncts *conjuncts)
{
    struct arena *arena = pl->cx->arena;
    struct expr all = {.kind = EXPR_AND,
                       .arg_count = conjuncts->count,
                       .args = arena_array(arena, struct expr *, conjuncts->count + 1)};
    for (unsigned i = 0; i < conjuncts->count; i++) {
        all.args[i] = (struct expr *)conjuncts->list[i].expr;
    }
    *conjuncts = (struct conjuncts){0};
    conjuncts__add(pl, conjuncts, range->policy);
    conjuncts__add(pl, conjuncts,
                   all.arg_count == 0 ? NULL : expr_behind_barrier(arena, range->policy, &all));
}

enum status
plan__leaf(struct planner *pl, unsigned range_no, struct conjuncts *conjuncts,
           struct rel *rel_out)
{
    const struct range *range = &pl->query->ranges[range_no];
    conjuncts__add(pl, conjuncts, range->sample);
    if (range->policy != NULL) {
        add_policy(pl, range, conjuncts);
    }
    if (range->kind == RANGE_TABLE) {
        bool *taken = arena_array(pl->cx->arena, bool, MAX(conjuncts->count, 1U));
        TRY(plan__scan_table(pl, range_no, conjuncts->list, conjuncts->count, 0, taken,
                             rel_out));
        rel_out->own = conjuncts__copy(pl, conjuncts, false);
        rel_out->with_carried = *conjuncts;
        return plan__spare_scan(pl, conjuncts, rel_out);
    }
    *rel_out = (struct rel){.mask = UINT64_C(1) << range_no, .range_no = range_no};
    rel_out->depends = range__depends(range);
    struct outer_refs *loop = pl->loop;
    pl->loop = rel_out->depends != 0 ? &rel_out->loop : NULL;
    if (range->kind == RANGE_WORKING) {
        add_all_columns(pl, range_no, &rel_out->layout);
        plan__working(pl, range, &rel_out->node);
        pl->loop = loop;
        return plan__filter(pl, conjuncts->list, conjuncts->count, rel_out);
    }
    enum status status = range->kind == RANGE_SUBQUERY
                             ? subquery_leaf(pl, range_no, conjuncts, rel_out)
                         : range->kind == RANGE_WITH   ? with_leaf(pl, range_no, rel_out)
                         : range->kind == RANGE_VALUES ? values_leaf(pl, range_no, rel_out)
                                                       : function_leaf(pl, range_no, rel_out);
    pl->loop = loop;
    TRY(status);
    pl->total_rows[range_no] = rel_out->node->rows;
    return plan__filter(pl, conjuncts->list, conjuncts->count, rel_out);
}
