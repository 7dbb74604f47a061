/* self_join.c: an inner join of a table to itself by a unique key pairs each row with itself,
 * so one scan serves both ranges. It occurs where a view is joined to its own table. One index
 * may then answer both the conditions of one range and the order of the other.
 *
 *   FROM (product a LEFT JOIN maker ON ..) JOIN product b ON b.id = a.id WHERE b.price = 5
 *   FROM product a LEFT JOIN maker ON .. WHERE a.id IS NOT NULL AND a.price = 5
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/path.h"
#include "sql/plan/rewrite.h"

/* FROM, taken apart: the product of `parts`, then `joins`, then `conditions`. */
struct group {
    struct arena *arena;
    unsigned part_count, join_count;
    struct from_item *parts[PARTS_SEARCHED];
    const struct from_item *joins[PARTS_SEARCHED]; /* outer joins and tests, inner ones first */
    struct expr *conditions;
};

struct twins {
    struct arena *arena;
    unsigned kept, dropped; /* ranges */
};

/* Returns false if there are too many parts for join.c to put them into a good order again. */
static bool
take_apart(struct group *group, struct from_item *item)
{
    if (item->is_join && (item->join == JOIN_INNER || item->join == JOIN_CROSS)) {
        const bool fits = take_apart(group, item->left) && take_apart(group, item->right);
        group->conditions = expr__both(group->arena, group->conditions, item->on);
        return fits;
    }
    const bool is_part = !item->is_join || item->join == JOIN_FULL;
    if ((!is_part && !take_apart(group, from__kept_side(item))) ||
        group->part_count + group->join_count == PARTS_SEARCHED) {
        return false;
    }
    if (is_part) {
        group->parts[group->part_count++] = item;
    } else {
        group->joins[group->join_count++] = item;
    }
    return true;
}

static struct from_item *
put_together(const struct group *group, unsigned dropped)
{
    static const struct from_item product = {.is_join = true, .join = JOIN_CROSS};
    struct from_item *all = NULL;
    for (unsigned i = 0; i < group->part_count; i++) {
        struct from_item *part = group->parts[i];
        if (part->is_join || part->range_no != dropped) {
            all = all == NULL ? part : from__join_like(group->arena, &product, all, part);
        }
    }
    for (unsigned i = 0; i < group->join_count; i++) {
        const struct from_item *join = group->joins[i];
        all = from__join_like(group->arena, join, all, from__optional_side(join));
    }
    return all;
}

/* Does the term say that a column has the same value in both? */
static bool
links_twins(const struct twins *twins, const struct table_def *table, const struct expr *term)
{
    /* IS NOT NULL would test the fields of a row. */
    if (!plan__is_hashable(term) || type_is_row(term->args[0]->type)) {
        return false;
    }
    bool links = false;
    for (uint16_t no = 0; !links && no < table->column_count; no++) {
        const struct index_key key = {.column_no = no};
        for (unsigned i = 0; !links && i < 2; i++) {
            links = plan__find_key(term->args[i], twins->kept, &key) != NULL &&
                    plan__find_key(term->args[1 - i], twins->dropped, &key) != NULL;
        }
    }
    return links;
}

/* expr_replace_fn */
static struct expr *
read_from_kept(void *arg, const struct expr *expr, unsigned depth)
{
    const struct twins *twins = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth ||
        expr->column.range_no != twins->dropped) {
        return NULL;
    }
    struct expr *column = memcpy(arena_new(twins->arena, struct expr), expr, sizeof(*expr));
    column->column.range_no = twins->kept;
    return column;
}

/* Replaces pl->query if the two are joined by a unique key. */
static bool
merge(struct planner *pl, const struct group *group, struct twins twins)
{
    struct arena *arena = pl->cx->arena;
    const struct table_def *table = pl->query->ranges[twins.kept].table;
    struct expr *terms = expr__flatten(arena, group->conditions, EXPR_AND);
    struct logic_list links = {.kind = EXPR_AND};
    for (unsigned i = 0; i < terms->arg_count; i++) {
        if (links_twins(&twins, table, terms->args[i])) {
            logic_list_add(&links, arena, terms->args[i]);
            terms->args[i] = expr__is_not_null(arena, terms->args[i]->args[0]);
        }
    }
    if (links.expr == NULL || !plan__finds_one_row(pl, twins.dropped, links.expr)) {
        return false;
    }
    struct from_item *from = put_together(group, twins.dropped);
    struct query less = *pl->query;
    less.from = &from;
    less.from_count = 1;
    less.where = terms->arg_count == 1 ? terms->args[0] : terms;
    pl->query = query_copy(&(struct tree_copy){arena, read_from_kept, &twins}, &less, 0);
    return true;
}

static bool
are_twins(const struct range *a, const struct range *b)
{
    return range__is_stored_table(a) && range__is_stored_table(b) && a->table == b->table &&
           range__is_plain_table(a) && range__is_plain_table(b);
}

static bool
merge_any(struct planner *pl)
{
    const struct query *query = pl->query;
    struct group group = {.arena = pl->cx->arena, .conditions = query->where};
    uint64_t all = 0;
    for (unsigned i = 0; i < query->from_count; i++) {
        all |= from__mask(query->from[i]);
        if (!take_apart(&group, query->from[i])) {
            return false;
        }
    }
    for (unsigned i = 1; group.conditions != NULL && i < group.part_count; i++) {
        for (unsigned k = 0; k < i; k++) {
            const struct from_item *a = group.parts[k], *b = group.parts[i];
            if (!a->is_join && !b->is_join &&
                are_twins(&query->ranges[a->range_no], &query->ranges[b->range_no]) &&
                loop_part__may_plan_again(pl, all) && !query_has_effects(query) &&
                merge(pl, &group, (struct twins){group.arena, a->range_no, b->range_no})) {
                return true;
            }
        }
    }
    return false;
}

void
plan__merge_self_joins(struct planner *pl)
{
    const struct query *query = pl->query;
    /* A grouping set may have a column of one twin and lack that of the other. */
    bool may_merge = query->kind == QUERY_SELECT && query->lock.mode == 0 &&
                     query->grouping_set_count == 0 && query->range_count > 1 &&
                     query->range_count <= RANGES_MAX;
    while (may_merge) {
        may_merge = merge_any(pl);
    }
}
