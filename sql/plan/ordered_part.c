/* ordered_part.c: the ways in which a part can begin a join in the order of ORDER BY. Loops
 * keep that order, so a LIMIT then ends all joins early.
 *
 * The part has the first key, or a column that equals it. An index gives the order, or the part
 * is sorted before it is joined.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/plan/path.h"

#include <math.h>

/* The rows that a condition keeps may all lie at the far end of an index. It is worth this much
 * to avoid that risk. */
#define RISK_COST 500.0
#define LEAD_IN_LEAST 0.01 /* of the rows; less is within the error of two samples */

static struct expr *
key_of(const struct planner *pl, unsigned no)
{
    return pl->query->targets[pl->query->sort_keys[no].target_no].expr;
}

static bool
is_column_of(const struct expr *expr, const struct rel *part)
{
    return expr->kind == EXPR_COLUMN && expr->column.level == 0 &&
           (part->mask >> expr->column.range_no & 1) != 0;
}

/* The column that a condition makes equal to `column` in all rows of the result, or NULL. */
static struct expr *
equal_column(const struct conjunct *cond, const struct expr *column)
{
    return cond->inside == 0 ? plan__equated_column(cond->expr, column) : NULL;
}

/* The first key of ORDER BY, or a column that equals it; NULL: the part has neither. */
static struct expr *
leading_column(const struct join_search *search, const struct rel *part)
{
    struct expr *key = key_of(search->pl, 0);
    if (is_column_of(key, part)) {
        return key;
    }
    for (unsigned i = 0; search->pl->may_segment && i < search->conds->count; i++) {
        struct expr *column = equal_column(&search->conds->list[i], key);
        if (column != NULL && is_column_of(column, part)) {
            return column;
        }
    }
    return NULL;
}

/* The part may begin with many values that a column which it must equal does not have. Returns
 * what it costs to read these rows and to look them up in vain. */
static double
lead_in_cost(const struct join_search *search, const struct expr *column,
             const struct path *path)
{
    const struct planner *pl = search->pl;
    double share = 0;
    for (unsigned i = 0; pl->may_segment && i < search->conds->count; i++) {
        const struct expr *other = equal_column(&search->conds->list[i], column);
        if (other != NULL && !is_column_of(other, path->right)) {
            share = MAX(share, plan__share_before(pl, column, other, &pl->query->sort_keys[0]));
        }
    }
    return share < LEAD_IN_LEAST
               ? 0
               : share * (path->cost - path->start + path->rows * LOOP_LOOK_UP_COST);
}

static enum status
order_by_index(struct planner *pl, const struct rel *part, struct path *path_out)
{
    if (!part->is_leaf && part->source == NULL) {
        return STATUS_OK;
    }
    struct rel *rel = arena_new(pl->cx->arena, struct rel);
    TRY(part->is_leaf ? plan__scan_in_order(pl, part, rel)
                      : loop_part__in_order(pl, part, rel));
    if (rel->ordered > 0) { /* its cost may be that of its first rows only */
        const double fetches = part->is_leaf ? 0 : part->node->rows * (FETCH_COST - 1);
        rel->node->cost = MAX(rel->node->cost, part->node->cost + fetches + 1);
        *path_out = path__of_rel(rel);
        if (pl->may_segment && rel->node->filter != NULL) {
            path_out->start = MIN(rel->node->cost - part->node->cost, RISK_COST);
        }
    }
    return STATUS_OK;
}

/* Only for a LIMIT of the query itself: one further out takes an order for an early start. */
static enum status
order_by_sort(struct planner *pl, const struct rel *part, struct path *path_out)
{
    const struct query *query = pl->query;
    unsigned count = 0;
    while (count < pl->order_keys && is_column_of(key_of(pl, count), part)) {
        count++;
    }
    if (!pl->may_segment || query->limit == NULL || query->lock.mode != 0 ||
        part->depends != 0) {
        return STATUS_OK;
    }
    struct rel *rel = memcpy(arena_new(pl->cx->arena, struct rel), part, sizeof(*rel));
    struct plan_node *node = rel->node = plan__filter_above(pl, part->node, NULL);
    node->kind = PLAN_SORT;
    node->cost += node->rows * MAX(log2(node->rows + 1) / 2, SORT_COST);
    node->sort.key_count = rel->ordered = count;
    node->sort.keys = arena_array(pl->cx->arena, struct plan_sort_key, count);
    for (unsigned i = 0; i < count; i++) {
        node->sort.keys[i].descending = query->sort_keys[i].descending;
        node->sort.keys[i].nulls_first = query->sort_keys[i].nulls_first;
        TRY(plan__scalar(pl, key_of(pl, i), &rel->layout, &node->sort.keys[i].px));
    }
    rel->is_leaf = false;
    rel->source = NULL;
    *path_out = path__of_rel(rel);
    path_out->start = path_out->cost;
    return STATUS_OK;
}

static enum status
order_part(struct planner *pl, const struct rel *part, struct expr *column,
           struct path ways_out[ORDERED_WAYS])
{
    const struct planner before = *pl;
    if (column != key_of(pl, 0)) {
        plan__want_order_of(pl, column, pl->query->sort_keys[0].descending);
    }
    enum status status = order_by_index(pl, part, &ways_out[ORDERED_BY_INDEX]);
    if (status == STATUS_OK) {
        status = order_by_sort(pl, part, &ways_out[ORDERED_BY_SORT]);
    }
    plan__want_order_as(pl, &before);
    return status;
}

enum status
ordered_part__find(struct join_search *search)
{
    struct planner *pl = search->pl;
    search->ordered = arena_array(pl->cx->arena, struct ordered_ways, search->count);
    for (unsigned i = 0; i < search->count; i++) {
        const struct rel *part = &search->parts[i];
        struct path *ways = search->ordered[i].ways;
        struct expr *column =
            part->test == NULL && part->option == NULL ? leading_column(search, part) : NULL;
        TRY(column != NULL ? order_part(pl, part, column, ways) : STATUS_OK);
        for (unsigned k = 0; column != NULL && k < ORDERED_WAYS; k++) {
            ways[k].start += ways[k].ordered > 0 ? lead_in_cost(search, column, &ways[k]) : 0;
        }
    }
    return STATUS_OK;
}
