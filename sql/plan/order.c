/* order.c: what ORDER BY and LIMIT want of FROM: which order of its rows helps, how many of
 * them are read, and which partitions may stop early.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/premises.h"
#include "sql/plan/rewrite.h"

#define LIMIT_UNKNOWN 0.1 /* the share of the rows that a LIMIT $1 reads */
/* That of a cursor. It is below PostgreSQL's 0.1, because a sort and a hash join have lower
 * costs here, which would keep a cursor from streaming where it does there. */
#define CURSOR_SHARE 0.03
#define VALUES_UNKNOWN 200 /* of a key without statistics */
#define LEADERS_LEAST 4.0  /* a lower estimate is often too low */
#define FIRST_ROWS_MAX 1e9 /* a double holds this exactly */

bool
query__sorts_by_sets(const struct query *query)
{
    bool found = false;
    for (unsigned i = 0; query->has_set_calls && !found && i < query->sort_count; i++) {
        found = expr__has_set_call(query->targets[query->sort_keys[i].target_no].expr);
    }
    return found;
}

/* The result has the order of FROM. Each row of FROM is one of the result, unless set-returning
 * calls make any number of rows of it. */
static bool
gives_rows_as_they_come(const struct query *query)
{
    return !query->has_aggregates && query->group_count == 0 && query->having == NULL &&
           !query__sorts_by_sets(query) && query->window_count == 0 && !query->distinct &&
           !query->with_ties && query->set_operation == SET_NONE;
}

double
plan__constant_rows(const struct expr *limit)
{
    while (limit != NULL && limit->kind == EXPR_CAST && limit->type == TYPE_INT8) {
        limit = limit->args[0];
    }
    if (limit == NULL || limit->kind != EXPR_CONST || limit->constant.is_null) {
        return -1;
    }
    return type_is_integer(limit->type) ? (double)value_integer(limit->type, &limit->constant)
                                        : -1;
}

/* The rows that OFFSET skips and `limit` more; -1 if one of the two is not known. */
static double
rows_with_offset(const struct query *query, double limit)
{
    const double offset = query->offset == NULL ? 0 : plan__constant_rows(query->offset);
    return limit < 0 || offset < 0 ? -1 : MAX(limit + offset, 1);
}

/* inquiry_fn, about a LIMIT and perhaps an OFFSET. */
static struct finding
find_page_end(struct planner *pl, const struct inquiry *inquiry)
{
    UNUSED(pl);
    const double limit = plan__constant_rows(inquiry->exprs[0]);
    const double offset = inquiry->count == 1 ? 0 : plan__constant_rows(inquiry->exprs[1]);
    return limit < 0 || offset < 0
               ? (struct finding){0}
               : (struct finding){.is_known = true, .count = MAX(limit + offset, 1)};
}

double
plan__expected_limit(const struct planner *pl)
{
    const struct expr *limit = pl->query->limit;
    const struct premise *premise = premises__ask(
        pl, &(struct inquiry){.find = find_page_end, .count = 1, .exprs = &limit});
    return premise != NULL && premise->finding.is_known ? premise->finding.count : -1;
}

double
plan__rows_wanted(const struct planner *pl)
{
    const struct query *query = pl->query;
    if (query->limit == NULL) {
        return query->is_cursor && query->sort_count > 0 ? -1 : pl->rows_asked;
    }
    const struct expr *const counts[] = {query->limit, query->offset};
    const struct premise *premise =
        premises__ask(pl, &(struct inquiry){.find = find_page_end,
                                            .count = query->offset != NULL ? 2 : 1,
                                            .exprs = counts});
    if (premise != NULL && premise->finding.is_known && pl->rows_asked <= 0) {
        return premise->finding.count;
    }
    const double limit = plan__constant_rows(query->limit);
    return rows_with_offset(query, pl->rows_asked > 0 ? MIN(limit, pl->rows_asked) : limit);
}

static const struct expr *
sort_key(const struct query *query, unsigned no)
{
    return query->targets[query->sort_keys[no].target_no].expr;
}

static bool
is_among_targets(const struct query *query, const unsigned *targets, unsigned count,
                 const struct expr *expr)
{
    bool found = false;
    for (unsigned i = 0; !found && i < count; i++) {
        found = expr_equal(query->targets[targets[i]].expr, expr);
    }
    return found;
}

/* Do rows that differ in this key never meet in a group or a window? The keys of ORDER BY are
 * among those of a DISTINCT. DISTINCT ON comes behind the sort, and so needs no segments. */
static bool
keeps_rows_apart(const struct query *query, const struct expr *key)
{
    bool is_grouped = query->has_aggregates || query->having != NULL || query->group_count > 0;
    return (!is_grouped ||
            is_among_targets(query, query->group_targets, query->group_count, key)) &&
           query__partitions_all_windows(query, key);
}

static bool
sorts_by_volatile(const struct query *query)
{
    bool found = false;
    for (unsigned i = 0; !found && i < query->sort_count; i++) {
        found = expr__is_volatile(sort_key(query, i));
    }
    return found;
}

void
plan__want_order(struct planner *pl)
{
    const struct query *query = pl->query;
    const bool is_direct = gives_rows_as_they_come(query);
    pl->rows_wanted = plan__rows_wanted(pl);
    pl->may_segment = pl->rows_wanted != 0 && query->sort_count > 0 &&
                      (is_direct || !query->has_set_calls) && query->grouping_set_count == 0 &&
                      !query_has_volatile_rows(query) && !sorts_by_volatile(query);
    pl->order_keys = is_direct ? query->sort_count : 0;
    while (pl->may_segment && pl->order_keys < query->sort_count &&
           keeps_rows_apart(query, sort_key(query, pl->order_keys))) {
        pl->order_keys++;
    }
    pl->wants_order = pl->order_keys > 0 ? ORDER_WELCOME : ORDER_ANY;
}

void
plan__want_order_of(struct planner *pl, struct expr *column, bool descends)
{
    struct arena *arena = pl->cx->arena;
    struct query *copy = memcpy(arena_new(arena, struct query), pl->query, sizeof(*copy));
    copy->targets = arena_new(arena, struct target);
    copy->targets[0] = (struct target){.expr = column};
    copy->sort_keys = arena_new(arena, struct sort_key);
    copy->sort_keys[0] = (struct sort_key){.descending = descends, .nulls_first = descends};
    copy->target_count = copy->sort_count = 1;
    copy->group_count = copy->window_count = copy->distinct_on_count = 0;
    copy->has_aggregates = copy->has_set_calls = copy->distinct = copy->with_ties = false;
    copy->having = NULL;
    pl->query = copy;
    pl->order_keys = 1;
    pl->may_segment = true;
}

void
plan__want_order_as(struct planner *pl, const struct planner *before)
{
    pl->query = before->query;
    pl->wants_order = before->wants_order;
    pl->rows_wanted = before->rows_wanted;
    pl->order_keys = before->order_keys;
    pl->may_segment = before->may_segment;
}

bool
plan__is_final_order(const struct planner *pl, unsigned ordered)
{
    return ordered == pl->query->sort_count && gives_rows_as_they_come(pl->query);
}

/* DISTINCT gives each new row at once. It has at least as many as any target has values. */
static double
share_for_distinct(const struct planner *pl, double rows)
{
    double values = 1;
    for (unsigned i = 0; i < pl->query->target_count; i++) {
        values = MAX(values, plan__distinct_values(pl, pl->query->targets[i].expr));
    }
    return MIN(pl->rows_wanted / MIN(values, rows), 1);
}

/* How many values the first keys of ORDER BY have together in so many rows. */
static double
count_values(const struct planner *pl, unsigned key_count, double rows)
{
    double values = 1;
    for (unsigned i = 0; i < key_count; i++) {
        const double known = plan__distinct_values(pl, sort_key(pl->query, i));
        values = MIN(values * (known > 0 ? known : VALUES_UNKNOWN), rows);
    }
    return values;
}

double
plan__share_read(const struct planner *pl, double rows, double leaders, unsigned ordered)
{
    const struct query *query = pl->query;
    if (pl->rows_wanted > 0 && query->distinct && query->sort_count == 0 &&
        !query->has_aggregates && query->group_count == 0 && query->window_count == 0) {
        return share_for_distinct(pl, rows);
    }
    if (pl->rows_wanted == 0 || (ordered == 0 && !plan__is_final_order(pl, 0))) {
        return 1;
    }
    const double unknown =
        query->is_cursor && query->limit == NULL ? CURSOR_SHARE : LIMIT_UNKNOWN;
    if (plan__is_final_order(pl, ordered)) {
        return pl->rows_wanted < 0 ? unknown : MIN(pl->rows_wanted / rows, 1);
    }
    leaders = MIN(MAX(leaders, LEADERS_LEAST), rows);
    const double values = count_values(pl, ordered, leaders);
    double results = query->group_count > 0 || query->distinct ? values : rows;
    if (query->distinct && query->distinct_on_count == 0 && query->target_count > ordered) {
        results = MAX(results, rows / 2); /* other columns tell the rows of a value apart */
    }
    results *= query->having != NULL ? HAVING_SHARE : 1;
    /* One leader must be found, and the rows of the last value are read to their end. */
    const double wanted = pl->rows_wanted < 0 ? unknown : pl->rows_wanted / results;
    return MIN(MAX(wanted, 1 / leaders) + 1 / values, 1);
}

double
plan__rows_counted_once(const struct planner *pl, double rows)
{
    const struct query *query = pl->query;
    return query->counts_ties_once
               ? MAX(rows, 1) / count_values(pl, query->sort_count, MAX(rows, 1))
               : 1;
}

/* ---- partitions that stop early ---- */

double
plan__first_rows(const struct planner *pl)
{
    const struct query *query = pl->query;
    /* pl->rows_wanted may be a guess of the query around this one, so it bounds nothing. */
    const double rows = rows_with_offset(query, plan__constant_rows(query->limit));
    const bool is_known = pl->rows_wanted > 0 && rows > 0 && rows <= FIRST_ROWS_MAX;
    return is_known && pl->wants_order == ORDER_WELCOME && pl->may_segment &&
                   query->from_count == 1 && !query->from[0]->is_join &&
                   query->lock.mode == 0 && !query->has_set_calls &&
                   gives_rows_as_they_come(query)
               ? rows
               : 0;
}

struct expr *
plan__row_count(struct arena *arena, double rows)
{
    struct expr *count = arena_new(arena, struct expr);
    *count = (struct expr){.kind = EXPR_CONST, .type = TYPE_INT8, .typmod = -1};
    count->constant.i64 = (int64_t)rows;
    return count;
}

enum status
plan__limit_scan(struct planner *pl, double rows, struct rel *rel)
{
    const bool has_ties = rel->ordered < pl->query->sort_count;
    unsigned *ties = arena_array(pl->cx->arena, unsigned, rel->ordered);
    for (unsigned i = 0; has_ties && i < rel->ordered; i++) {
        const struct expr *key = sort_key(pl->query, i);
        if (key->kind != EXPR_COLUMN || key->column.level != 0) {
            return STATUS_OK;
        }
        ties[i] =
            (unsigned)layout__find(&rel->layout, key->column.range_no, key->column.column_no);
    }
    struct plan_node *limit = plan__filter_above(pl, rel->node, NULL);
    limit->kind = PLAN_LIMIT;
    limit->limit.tie_count = has_ties ? rel->ordered : 0;
    limit->limit.ties = ties;
    limit->rows = MIN(limit->rows, rows);
    rel->node = limit;
    return plan__scalar(pl, plan__row_count(pl->cx->arena, rows), &rel->layout,
                        &limit->limit.limit);
}
