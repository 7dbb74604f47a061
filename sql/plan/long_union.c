/* long_union.c: a chain of UNIONs leans to the left, so the rows of its first arm pass through
 * one operator for each other arm. In a balanced tree, they pass through a few. The binder
 * cannot build that tree, because it chooses the types of the columns from left to right.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/rewrite.h"

#define CHAIN_ARMS_MAX 32U /* a chain of so many stays as it is written */

struct arm {
    const struct query *query;
    int depth; /* below the top of the chain */
};

struct chain {
    struct arena *arena;
    const struct query *top;
    struct arm *arms;
};

/* May `top` take the arms of `link` for its own? Below UNION, duplicates are dropped anyway. */
static bool
is_link(const struct query *top, const struct query *link)
{
    return (link->set_operation == SET_UNION_ALL ||
            link->set_operation == top->set_operation) &&
           link->recursion == NULL && link->with_count == 0 && link->sort_count == 0 &&
           link->limit == NULL && link->offset == NULL;
}

static unsigned
count_arms(const struct query *top)
{
    unsigned count = 2;
    for (const struct query *link = top->left; is_link(top, link); link = link->left) {
        count++;
    }
    return count;
}

static void
collect_arms(struct chain *chain, unsigned count)
{
    const struct query *link = chain->top;
    chain->arms = arena_array(chain->arena, struct arm, count);
    for (unsigned i = 1; i < count; i++, link = link->left) {
        chain->arms[count - i] = (struct arm){link->right, (int)i};
    }
    chain->arms[0] = (struct arm){link, (int)count - 1};
}

struct arm_move {
    struct arena *arena;
    int levels;
};

/* expr_replace_fn: a column of a query around the chain. */
static struct expr *
move_outer_column(void *arg, const struct expr *expr, unsigned depth)
{
    const struct arm_move *move = arg;
    return expr->kind == EXPR_COLUMN && expr->column.level > depth
               ? expr_move(move->arena, expr, move->levels)
               : NULL;
}

/* The tree of `count` arms from `first` on, for a place at `depth`. */
static struct query *
build(const struct chain *chain, unsigned first, unsigned count, int depth)
{
    if (count == 1) {
        const struct arm *arm = &chain->arms[first];
        struct arm_move move = {chain->arena, depth - arm->depth};
        return query_copy(&(struct tree_copy){chain->arena, move_outer_column, &move},
                          arm->query, 0);
    }
    struct query *query = arena_new(chain->arena, struct query);
    *query = depth == 0 ? *chain->top : *chain->top->left;
    query->set_operation = depth == 0 ? query->set_operation : SET_UNION_ALL;
    query->left = build(chain, first, count / 2, depth + 1);
    query->right = build(chain, first + count / 2, count - count / 2, depth + 1);
    query->reads_only =
        depth == 0 ? query->reads_only : query->left->reads_only && query->right->reads_only;
    return query;
}

const struct query *
query__balance_union(struct arena *arena, const struct query *query)
{
    const bool is_union =
        query->set_operation == SET_UNION || query->set_operation == SET_UNION_ALL;
    const unsigned count = is_union && query->recursion == NULL ? count_arms(query) : 0;
    if (count <= CHAIN_ARMS_MAX) {
        return query;
    }
    struct chain chain = {.arena = arena, .top = query};
    collect_arms(&chain, count);
    return build(&chain, 0, count, 0);
}
