/* place_with.c: a WITH query whose rows need not be kept becomes a sub-query wherever it is
 * named, so that conditions and joins reach its indexes. with.c plans those that remain.
 *
 *   WITH a AS (SELECT * FROM t), b AS (SELECT * FROM a) SELECT * FROM b WHERE id = 5
 *   SELECT * FROM (SELECT * FROM (SELECT * FROM t) a) b WHERE id = 5
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define QUERY_NODES 20 /* what a query counts as in NODES_ADDED_MAX, to bound the depth */
#define SEARCHED_WITH_MAX 100 /* of one list: each takes a pass over the whole query */

bool
with__may_inline(const struct with_query *with)
{
    return with->rows != WITH_ROWS_KEPT && !with->is_recursive && !with->changes &&
           (with->use_count == 1 || with->rows == WITH_ROWS_NOT_KEPT) &&
           !query_has_effects(with->query);
}

static void
become_subquery(struct range *range, struct query *subquery)
{
    range->kind = RANGE_SUBQUERY;
    range->subquery = subquery;
    range->with = NULL;
    range->is_unlocked = true;
}

/* Columns of outer queries are as far away from the owner's FROM as from its WITH list. */
static bool
move_to_own_range(struct query *owner, const struct with_query *with)
{
    for (unsigned i = 0; with->use_count == 1 && i < owner->range_count; i++) {
        if (owner->ranges[i].kind == RANGE_WITH && owner->ranges[i].with == with) {
            become_subquery(&owner->ranges[i], with->query);
            return true;
        }
    }
    return false;
}

struct body_size {
    uint64_t nodes;
    bool names_with;
};

/* query_visit_fn */
static void
measure_query(void *arg, struct query *query)
{
    struct body_size *size = arg;
    size->nodes += QUERY_NODES;
    for (unsigned i = 0; i < query->range_count; i++) {
        size->names_with |= query->ranges[i].kind == RANGE_WITH;
    }
    query_each_child(query, measure_query, size);
}

/* Several copies would add readers to the WITH queries that they name. */
static bool
may_copy(const struct with_query *with)
{
    const struct expr whole = {.kind = EXPR_SUBQUERY, .op.subquery = with->query};
    struct body_size size = {.nodes = expr__node_count(&whole)};
    measure_query(&size, with->query);
    return size.nodes * with->use_count <= NODES_ADDED_MAX &&
           (with->use_count == 1 || !size.names_with);
}

struct placement {
    struct arena *arena;
    const struct with_query *with;
    int distance; /* of the visited query from the owner */
};

/* query_visit_fn */
static void
copy_to_ranges(void *arg, struct query *query)
{
    const struct placement *at = arg;
    const struct expr whole = {.kind = EXPR_SUBQUERY, .op.subquery = at->with->query};
    query_each_child(query, copy_to_ranges,
                     &(struct placement){at->arena, at->with, at->distance + 1});
    for (unsigned i = 0; i < query->range_count; i++) {
        if (query->ranges[i].kind == RANGE_WITH && query->ranges[i].with == at->with) {
            become_subquery(&query->ranges[i],
                            expr_move(at->arena, &whole, at->distance)->op.subquery);
        }
    }
}

/* A query names only earlier ones of its list, so its size includes those that were placed. */
void
query__place_with(struct arena *arena, struct query *query)
{
    for (unsigned i = 0; i < query->with_count; i++) {
        struct with_query *with = query->with[i];
        if (with->use_count == 0 || !with__may_inline(with)) {
            continue;
        }
        if (move_to_own_range(query, with)) {
            with->use_count = 0;
        } else if (query->with_count <= SEARCHED_WITH_MAX && may_copy(with)) {
            copy_to_ranges(&(struct placement){arena, with, 0}, query);
            with->use_count = 0;
        }
    }
}
