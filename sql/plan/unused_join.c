/* unused_join.c: a LEFT JOIN to at most one row or group whose columns nobody reads gives
 * each row of its other side once. Views and ORMs have many. The tables are still locked.
 * A query that drops repeated rows needs no such join, however many rows it finds.
 * As in PostgreSQL, the volatile functions of such a join are not called.
 *
 *   SELECT sale.id FROM sale LEFT JOIN product ON product.id = sale.product
 *   SELECT sale.id FROM sale
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/plan/rewrite.h"

/* How often the columns of each range are named. */
struct uses {
    int step;
    int counts[RANGES_MAX];
    bool reads_outer_row;
    bool counts_repeats; /* an aggregate does, but for min(), max() and those with DISTINCT */
};

/* expr_visit_fn */
static void
count_use(void *arg, struct expr *expr, unsigned depth)
{
    struct uses *uses = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth) {
        uses->counts[expr->column.range_no] += uses->step;
    }
    uses->counts_repeats |=
        expr->kind == EXPR_AGGREGATE && !expr->op.distinct && !expr__is_min_or_max(expr);
    uses->reads_outer_row |= expr->kind == EXPR_COLUMN && expr->column.level > depth;
}

static bool
has_value(const struct scan_request *request, const struct expr *terms,
          const struct index_key *key)
{
    const struct expr *value = NULL;
    for (unsigned i = 0; i < terms->arg_count; i++) {
        if (key_match__equal(request, terms->args[i], key, &value) && value != NULL &&
            !expr__is_volatile(value)) {
            return true;
        }
    }
    return false;
}

bool
plan__finds_one_row(struct planner *pl, unsigned range_no, const struct expr *on)
{
    const struct table_def *table = pl->query->ranges[range_no].table;
    const struct scan_request request = {.pl = pl,
                                         .range_no = range_no,
                                         .table = table,
                                         .outer_mask = ~(UINT64_C(1) << range_no)};
    const struct expr *terms = expr__flatten(pl->cx->arena, on, EXPR_AND);
    bool finds = false;
    for (unsigned i = 0; !finds && i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        finds = index->storage.unique && index_is_plain(index) && access__is_usable(pl, index);
        for (unsigned k = 0; finds && k < index->storage.column_count; k++) {
            const struct index_key key = {.column_no = index->storage.columns[k].column_no,
                                          .type = index_key_type(table, index, k)};
            finds = has_value(&request, terms, &key);
        }
    }
    return finds;
}

static bool
reads_plain_tables(const struct query *query)
{
    bool reads = query->set_operation == SET_NONE ||
                 (reads_plain_tables(query->left) && reads_plain_tables(query->right));
    for (unsigned i = 0; reads && i < query->range_count; i++) {
        reads =
            range__is_plain_table(&query->ranges[i]) && !query->ranges[i].table->is_unpopulated;
    }
    return reads;
}

/* query_visit_fn */
static void
lock_tables(void *pl, struct query *query)
{
    for (unsigned i = 0; i < query->range_count; i++) {
        if (range__is_plain_table(&query->ranges[i])) {
            plan__lock_table(pl, query->ranges[i].table, TABLE_LOCK_ACCESS_SHARE);
        }
    }
    query_each_child(query, lock_tables, pl);
}

static bool
has_distinct_rows(const struct query *query)
{
    return (query->distinct && query->distinct_on_count == 0) ||
           query->set_operation == SET_UNION || query->set_operation == SET_INTERSECT ||
           query->set_operation == SET_EXCEPT;
}

/* Does ON give a value to each target by which the sub-query is grouped or distinct? */
static bool
finds_one_group(struct planner *pl, unsigned range_no, const struct expr *on)
{
    const struct query *query = pl->query->ranges[range_no].subquery;
    const bool is_grouped = query->group_count > 0 && query->grouping_set_count == 0;
    const bool by_all = !is_grouped && has_distinct_rows(query);
    const unsigned count = is_grouped ? query->group_count
                           : by_all   ? query->target_count
                                      : query->distinct_on_count;
    const unsigned *targets = is_grouped ? query->group_targets : query->distinct_on;
    const struct scan_request request = {
        .pl = pl, .range_no = range_no, .outer_mask = ~(UINT64_C(1) << range_no)};
    const struct expr *terms = expr__flatten(pl->cx->arena, on, EXPR_AND);
    bool finds = count > 0 && !query->has_set_calls;
    for (unsigned i = 0; finds && i < count; i++) {
        const unsigned no = by_all ? i : targets[i];
        const struct index_key key = {.column_no = (uint16_t)no,
                                      .type = query->targets[no].expr->type};
        for (unsigned k = 0; k <= no; k++) {
            finds &= !query->targets[k].junk; /* so the target's number is its column's */
        }
        finds = finds && has_value(&request, terms, &key);
    }
    return finds;
}

static bool
drops_repeats(const struct query *query, const struct uses *uses)
{
    const bool is_grouped = query->has_aggregates || query->group_count > 0;
    return (is_grouped ? !uses->counts_repeats : query->distinct && query->window_count == 0) &&
           !query_has_effects(query);
}

/* `optional` is the side of `join` that may have no row. */
static bool
is_unused(struct planner *pl, const struct from_item *join, const struct from_item *optional,
          struct uses *uses)
{
    const struct range *range =
        optional->is_join ? NULL : &pl->query->ranges[optional->range_no];
    if (range == NULL || join->on == NULL || expr__has_query_inside(join->on) ||
        !(range->kind == RANGE_SUBQUERY ? reads_plain_tables(range->subquery)
                                        : range__is_plain_table(range))) {
        return false;
    }
    struct uses rest = *uses;
    rest.step = -1;
    expr_walk(join->on, 0, count_use, &rest);
    if (rest.counts[optional->range_no] > 0 ||
        !(drops_repeats(pl->query, uses) ||
          (range->kind == RANGE_TABLE ? plan__finds_one_row(pl, optional->range_no, join->on)
                                      : finds_one_group(pl, optional->range_no, join->on)))) {
        return false;
    }
    if (range->kind == RANGE_SUBQUERY) {
        lock_tables(pl, range->subquery);
    }
    *uses = rest;
    return true;
}

/* The optional side goes first, because it may shrink to one table. The other side goes last,
 * because the condition of a join that is dropped may have been the only reader of it. */
static struct from_item *
without_unused(struct planner *pl, struct from_item *item, struct uses *uses)
{
    if (!item->is_join) {
        return item;
    }
    struct from_item *join = arena_new(pl->cx->arena, struct from_item);
    *join = *item;
    struct from_item **optional = item->join == JOIN_RIGHT ? &join->left : &join->right;
    struct from_item **kept = item->join == JOIN_RIGHT ? &join->right : &join->left;
    *optional = from__is_test(item) ? *optional : without_unused(pl, *optional, uses);
    const bool is_dropped = (item->join == JOIN_LEFT || item->join == JOIN_RIGHT) &&
                            is_unused(pl, item, *optional, uses);
    *kept = without_unused(pl, *kept, uses);
    return is_dropped ? *kept : join;
}

/* The query may be rewritten again, which expects each of its sub-queries in FROM. */
static void
forget_subqueries(struct arena *arena, struct query *query, uint64_t dropped)
{
    if (dropped == 0) {
        return;
    }
    query->ranges = memcpy(arena_array(arena, struct range, query->range_count), query->ranges,
                           query->range_count * sizeof(struct range));
    for (; dropped != 0; dropped &= dropped - 1) {
        struct range *range = &query->ranges[__builtin_ctzll(dropped)];
        *range = range->kind == RANGE_SUBQUERY ? (struct range){.kind = RANGE_VALUES} : *range;
    }
}

void
plan__drop_unused_joins(struct planner *pl)
{
    const struct query *query = pl->query;
    bool has_outer_join = false;
    for (unsigned i = 0; i < query->from_count; i++) {
        has_outer_join |= from__has_outer_join(query->from[i]);
    }
    if (!has_outer_join || query->kind != QUERY_SELECT || query->lock.mode != 0 ||
        query->range_count > RANGES_MAX) {
        return;
    }
    struct uses uses = {.step = 1};
    query_walk(query, 0, count_use, &uses);
    if (uses.reads_outer_row && query__is_volatile(query)) {
        return; /* a join may be all that makes the query run again for each outer row */
    }
    struct query *less = arena_new(pl->cx->arena, struct query);
    *less = *query;
    less->from = arena_array(pl->cx->arena, struct from_item *, query->from_count);
    uint64_t dropped = 0;
    for (unsigned i = query->from_count; i-- > 0;) {
        less->from[i] = without_unused(pl, query->from[i], &uses);
        dropped |= from__mask(query->from[i]) & ~from__mask(less->from[i]);
    }
    forget_subqueries(pl->cx->arena, less, dropped);
    pl->query = less;
}
