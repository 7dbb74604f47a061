/* ordered_query.c: a sub-query gets the ORDER BY of the query around it, so that a LIMIT
 * further out ends its work early. The arms of a UNION are then merged.
 *
 *   FROM (SELECT .. FROM a UNION ALL SELECT .. FROM b) s JOIN c .. ORDER BY s.id LIMIT 9
 *   FROM ((SELECT .. FROM a ORDER BY id) merged with (SELECT .. FROM b ORDER BY id)) s ..
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define SORTED_SHARE_MAX 0.25 /* of the rows of a UNION whose arms are merged */

/* The query with an ORDER BY that begins with at least one of `keys`, which name its columns.
 * *count_io says how many. NULL: its own clauses do not allow that. */
static const struct query *
with_order(struct arena *arena, const struct query *query, const struct sort_key *keys,
           unsigned *count_io)
{
    const bool picks_rows =
        query->limit != NULL || query->offset != NULL || query->distinct_on_count > 0;
    if (query->kind != QUERY_SELECT || query->recursion != NULL || query_has_effects(query) ||
        (query->sort_count == 0 && picks_rows)) {
        return NULL;
    }
    struct query *ordered = arena_new(arena, struct query);
    *ordered = *query;
    if (query->sort_count == 0) {
        ordered->sort_count = *count_io;
        ordered->sort_keys = arena_array(arena, struct sort_key, *count_io);
    }
    unsigned count = 0;
    for (; count < MIN(*count_io, ordered->sort_count); count++) {
        struct sort_key key = keys[count], *own = &ordered->sort_keys[count];
        key.target_no = query__target_of_column(query, key.target_no);
        if (query->sort_count == 0) {
            *own = key;
        } else if (own->target_no != key.target_no || own->descending != key.descending ||
                   own->nulls_first != key.nulls_first) {
            break;
        }
    }
    *count_io = count;
    return count > 0 ? ordered : NULL;
}

/* Of the plan of a query with ORDER BY. */
static bool
starts_early(const struct plan_node *node)
{
    while (node->kind == PLAN_PROJECT || node->kind == PLAN_FILTER ||
           node->kind == PLAN_PROJECT_SET || node->kind == PLAN_DISTINCT ||
           node->kind == PLAN_LIMIT) {
        node = node->left;
    }
    return node->kind == PLAN_MERGE_APPEND
               ? starts_early(node->left) || starts_early(node->right)
               : node->kind != PLAN_SORT;
}

enum status
plan__ordered_subquery(struct planner *pl, const struct query *query, struct planner *child_out,
                       struct rel *rel_io)
{
    const struct query *outer = pl->query;
    if (pl->wants_order != ORDER_WELCOME || !pl->may_segment || rel_io->depends != 0 ||
        pl->plan->node_count > NODES_BEFORE_TRIAL_MAX) {
        return STATUS_OK;
    }
    struct sort_key *keys = arena_array(pl->cx->arena, struct sort_key, pl->order_keys);
    unsigned count = 0;
    for (; count < pl->order_keys; count++) {
        const struct expr *key = outer->targets[outer->sort_keys[count].target_no].expr;
        if (key->kind != EXPR_COLUMN || key->column.level != 0 ||
            key->column.range_no != rel_io->range_no) {
            break;
        }
        keys[count] = outer->sort_keys[count];
        keys[count].target_no = key->column.column_no;
    }
    const struct query *ordered =
        count > 0 ? with_order(pl->cx->arena, query, keys, &count) : NULL;
    if (ordered != NULL) {
        TRY(plan__child_for_rows(pl, ordered, plan__starts_once(pl), pl->rows_wanted, child_out,
                                 &rel_io->node));
        rel_io->ordered = starts_early(rel_io->node) ? count : 0;
    }
    return STATUS_OK;
}

static enum status
plan_arm(struct planner *pl, const struct query *arm, double rows, struct plan_node **node_out)
{
    const struct query *query = pl->query;
    struct planner child;
    unsigned count = query->sort_count;
    const struct query *ordered = with_order(pl->cx->arena, arm, query->sort_keys, &count);
    const bool is_ordered = ordered != NULL && count == query->sort_count;
    TRY(plan__child_for_rows(pl, is_ordered ? ordered : arm, true, is_ordered ? rows : 0,
                             &child, node_out));
    plan__inherit(pl, &child.outer, NULL);
    *node_out = is_ordered ? *node_out : plan__sort_columns(pl, *node_out);
    return STATUS_OK;
}

static enum status
merge_all(struct planner *pl, double rows, struct plan_node **node_out)
{
    struct plan_node *left, *right;
    TRY(plan_arm(pl, pl->query->left, rows, &left));
    TRY(plan_arm(pl, pl->query->right, rows, &right));
    struct plan_node *node = *node_out = plan__sort_columns(pl, left);
    node->kind = PLAN_MERGE_APPEND;
    node->right = right;
    node->rows = left->rows + right->rows;
    node->cost = left->cost + right->cost;
    return STATUS_OK;
}

/* The other columns follow the keys of ORDER BY, so that equal rows are neighbours. Returns
 * NULL if a column has no order. */
static const struct query *
ordered_by_all(struct arena *arena, const struct query *query)
{
    struct query *ordered = memcpy(arena_new(arena, struct query), query, sizeof(*query));
    bool *is_key = arena_array(arena, bool, query->target_count);
    ordered->sort_keys =
        arena_array(arena, struct sort_key, query->sort_count + query->target_count);
    for (unsigned i = 0; i < query->sort_count; i++) {
        ordered->sort_keys[i] = query->sort_keys[i];
        is_key[query->sort_keys[i].target_no] = true;
    }
    for (unsigned i = 0; i < query->target_count; i++) {
        if (query->targets[i].expr->type->acts_as->operator_class == 0) {
            return NULL;
        }
        if (!is_key[i]) {
            ordered->sort_keys[ordered->sort_count++].target_no = i;
        }
    }
    return ordered;
}

/* The duplicates are not known ahead, so no LIMIT bounds the sort of an arm. A hash table is
 * cheaper unless most rows need no such sort. */
static enum status
merge_distinct(struct planner *pl, double rows, struct plan_node **node_out)
{
    const struct query *query = pl->query, *ordered = ordered_by_all(pl->cx->arena, query);
    struct plan_node *merge;
    if (ordered == NULL) {
        return STATUS_OK;
    }
    pl->query = ordered;
    const enum status status = merge_all(pl, rows, &merge);
    pl->query = query;
    TRY(status);
    const double sorted = (starts_early(merge->left) ? 0 : merge->left->rows) +
                          (starts_early(merge->right) ? 0 : merge->right->rows);
    if (sorted > merge->rows * SORTED_SHARE_MAX) {
        return STATUS_OK;
    }
    struct plan_node *node = *node_out = plan__filter_above(pl, merge, NULL);
    node->kind = PLAN_DISTINCT;
    node->distinct.key_count = node->column_count;
    node->distinct.keys = arena_array(pl->cx->arena, unsigned, node->column_count);
    for (unsigned i = 0; i < node->column_count; i++) {
        node->distinct.keys[i] = i;
    }
    return STATUS_OK;
}

enum status
plan__merge_arms(struct planner *pl, struct plan_node **node_out)
{
    const struct query *query = pl->query;
    const double rows = query->sort_count > 0 ? plan__rows_wanted(pl) : 0;
    *node_out = NULL;
    if (rows == 0 || query->recursion != NULL ||
        pl->plan->node_count > NODES_BEFORE_TRIAL_MAX || query_has_effects(query)) {
        return STATUS_OK;
    }
    return query->set_operation == SET_UNION_ALL ? merge_all(pl, rows, node_out)
           : query->set_operation == SET_UNION   ? merge_distinct(pl, rows, node_out)
                                                 : STATUS_OK;
}
