/* having.c: a term of HAVING that reads no aggregate is tested before the rows are grouped.
 *
 *   SELECT g, count(*) FROM t GROUP BY g HAVING g = 5 AND count(*) > 1
 *   SELECT g, count(*) FROM t WHERE g = 5 GROUP BY g HAVING count(*) > 1
 *
 * Without GROUP BY there is a group even of no rows, so the term also stays in HAVING.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

struct search {
    const struct query *query;
    bool needs_group;
};

/* A bit for each group that all grouping sets have. */
static uint64_t
common_groups(const struct query *query)
{
    uint64_t common = UINT64_MAX;
    for (unsigned i = 0; i < query->grouping_set_count; i++) {
        common &= query->grouping_sets[i];
    }
    return common;
}

static bool
is_among_groups(const struct query *query, uint64_t groups, const struct expr *expr)
{
    bool is = false;
    for (unsigned i = 0; !is && i < query->group_count; i++) {
        is = (groups >> i & 1) != 0 &&
             expr_equal(query->targets[query->group_targets[i]].expr, expr);
    }
    return is;
}

/* A group is NULL in the rows of the grouping sets that lack it. */
static bool
may_depend_on_set(const struct query *query, const struct expr *expr)
{
    const uint64_t common = common_groups(query);
    return query->grouping_set_count > 0 &&
           (is_among_groups(query, ~common, expr) ||
            (expr->kind == EXPR_COLUMN && expr->column.level == 0 &&
             !is_among_groups(query, common, expr)));
}

/* A sub-query that has one value for all groups may spare the rows the effects of the query. */
static bool
is_asked_early(const struct query *query, const struct expr *subquery)
{
    return subquery->kind != EXPR_IN_SUBQUERY && expr__mask(subquery) == 0 &&
           query_has_effects(query);
}

/* expr_visit_fn */
static void
look_for_group(void *arg, struct expr *expr, unsigned depth)
{
    struct search *search = arg;
    search->needs_group |=
        depth == 0 && expr_has_query(expr) && !is_asked_early(search->query, expr);
    search->needs_group |=
        depth == 0 && (expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_GROUPING ||
                       may_depend_on_set(search->query, expr) ||
                       (expr->kind == EXPR_COLUMN && expr->column.level == 0 &&
                        search->query->ranges[expr->column.range_no].kind == RANGE_AGGREGATES));
}

/* In WHERE a term also meets rows that a join drops later. So one that can fail moves only to
 * spare those rows the effects of the query. */
static bool
may_move(const struct query *query, const struct expr *term)
{
    struct search search = {.query = query};
    expr_walk(term, 0, look_for_group, &search);
    return !search.needs_group && !expr__is_volatile(term) &&
           (expr_is_leakproof(term) || query_has_effects(query));
}

const struct query *
query__move_having(struct arena *arena, const struct query *query)
{
    const bool is_one_group = query->group_count == 0;
    /* An empty grouping set has its row even if WHERE drops all rows. */
    if (query->having == NULL ||
        (is_one_group ? !query->has_aggregates : common_groups(query) == 0)) {
        return query;
    }
    struct expr *all = expr__flatten(arena, query->having, EXPR_AND);
    struct expr *moved = expr__flatten(arena, all, EXPR_AND);
    unsigned count = all->arg_count;
    all->arg_count = moved->arg_count = 0;
    for (unsigned i = 0; i < count; i++) {
        struct expr *term = all->args[i], *list = may_move(query, term) ? moved : all;
        list->args[list->arg_count++] = term;
    }
    if (moved->arg_count == 0) {
        return query;
    }
    struct query *ours = arena_new(arena, struct query);
    *ours = *query;
    if (is_one_group) {
        moved = expr__duplicate(arena, moved);
    } else {
        ours->having = all->arg_count > 0 ? all : NULL;
    }
    ours->where = expr__both(arena, query->where, moved);
    return ours;
}
