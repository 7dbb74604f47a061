/* pull_up.c: a sub-query of FROM becomes part of the query around it.
 *
 * Its first range takes the place of the range that it was, the others come last. What the
 * query around it reads as a column of the sub-query becomes the expression behind that column.
 *
 *   FROM a LEFT JOIN (SELECT b.x + 1 AS y FROM b JOIN c ON .. WHERE b.z = 2) s ON a.i = s.y
 *   FROM a LEFT JOIN (b JOIN c ON ..) ON a.i = b.x + 1 AND b.z = 2
 *
 * Where an outer join may leave the sub-query out, its columns are NULL in such rows: that
 * holds for what is computed only if it is NULL together with the columns below.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"
#include "sql/plan/bare_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* How one sub-query is moved. */
struct move {
    struct arena *arena;
    unsigned range_no;    /* of the sub-query */
    unsigned first_added; /* number of its second range in the query around it */
    const struct query *inner;
};

/* ---- may it? ---- */

bool
query__is_merged_in_postgres(const struct query *query)
{
    bool is = query__is_flat(query) && query->sort_count == 0 && query->with_count == 0;
    for (unsigned i = 0; is && i < query->target_count; i++) {
        is = !expr__is_volatile(query->targets[i].expr);
    }
    return is;
}

/* A sub-query among the targets is computed wherever its column is read, which may be more
 * often than once a row. That is accepted where the rows are locked, or where the target locks
 * others: left inside, all would be locked before the outer query has joined, sorted and
 * limited them. */
static bool
computes_only(const struct query *inner, bool is_locked)
{
    bool targets_lock = false;
    for (unsigned i = 0; i < inner->target_count; i++) {
        targets_lock = targets_lock || expr__locks_rows(inner->targets[i].expr);
    }
    for (unsigned i = 0; i < inner->target_count; i++) {
        const struct expr *target = inner->targets[i].expr;
        if (inner->targets[i].junk ||
            (is_locked || targets_lock ? expr__is_volatile(target)
                                       : expr__has_query_inside(target))) {
            return false;
        }
    }
    return is_locked || !query__is_volatile(inner);
}

static bool
is_movable(const struct query *outer, const struct range *range)
{
    const struct query *inner = range->subquery;
    if (outer->table != NULL && range == &outer->ranges[0]) {
        return false; /* a view whose rows go to INSTEAD OF triggers */
    }
    for (unsigned i = 0; i < inner->with_count; i++) {
        if (inner->with[i]->use_count > 0) {
            return false;
        }
    }
    const bool is_locked = query__locks_range(outer, range);
    if (!is_locked && !range->is_tested && query__tests_before_calls(inner, outer->where)) {
        return false;
    }
    return query__is_flat(inner) && inner->sort_count == 0 && inner->from_count > 0 &&
           outer->range_count + inner->range_count <= RANGES_MAX + 1 &&
           computes_only(inner, is_locked) && !query__reads_outer_in_from(inner);
}

struct size {
    unsigned range_no;
    const struct query *inner;
    unsigned nodes, operation_count;
    bool computes_inside; /* a sub-query would get an expression for a column */
};

static void
count_use(void *arg, struct expr *expr, unsigned depth)
{
    struct size *size = arg;
    size->operation_count += expr->arg_count > 0;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth &&
        expr->column.range_no == size->range_no && size->nodes <= NODES_ADDED_MAX) {
        const struct expr *target = size->inner->targets[expr->column.column_no].expr;
        size->nodes += expr__node_count(target) - 1;
        size->computes_inside |= depth > 0 && target->kind != EXPR_COLUMN;
    }
}

/* May expressions take the places of the columns? Groups are recognised by their expressions.
 * That fails inside a sub-query, and with grouping sets when two columns turn out to be the
 * same expression, of which a set makes only one NULL. */
static bool
takes_expressions(const struct query *outer, unsigned range_no, const struct query *inner)
{
    struct size size = {.range_no = range_no, .inner = inner};
    query_walk(outer, 0, count_use, &size);
    bool hides_groups =
        outer->grouping_set_count > 0 || (outer->group_count > 0 && size.computes_inside);
    return rewrite__may_grow(size.operation_count, size.nodes) &&
           (!hides_groups || outer->ranges[range_no].is_tested);
}

/* Would a function be called for a row that an outer join has added? It might fail on values
 * that no row of the sub-query has, as `x + 1 / coalesce(y, 0)` does. */
static bool
calls_without_rows(const struct expr *expr)
{
    bool only_chooses = expr->kind == EXPR_COALESCE || expr->kind == EXPR_CASE ||
                        expr->kind == EXPR_IS_NULL || expr->kind == EXPR_IS_NOT_NULL;
    bool calls = expr->arg_count > 0 && !only_chooses && expr__null_with(expr) == 0 &&
                 expr__mask(expr) != 0;
    for (unsigned i = 0; i < expr->arg_count && !calls; i++) {
        calls = calls_without_rows(expr->args[i]);
    }
    return calls;
}

static bool
all_null_without_rows(const struct query *inner)
{
    for (unsigned i = 0; i < inner->target_count; i++) {
        const struct expr *target = inner->targets[i].expr;
        if (expr__null_with(target) == 0 || calls_without_rows(target)) {
            return false;
        }
    }
    return true;
}

/* ---- its place in FROM ---- */

/* Where a range stands among the joins around it. */
struct place {
    struct from_item **item;
    struct expr **condition; /* ON or WHERE that may take its conditions; NULL: none */
    bool is_optional;        /* an outer join may leave it out */
    bool has_outer_join;     /* around it */
    bool is_kept_whole;      /* a FULL JOIN keeps its rows: no condition may go past */
};

/* Conditions of the side that an outer join keeps go further up, the other's into ON. So do
 * those of the two sides of a semi or anti join, which gives no NULLs. */
static bool
find_place(struct from_item **item, unsigned range_no, struct place *place)
{
    struct from_item *at = *item;
    if (!at->is_join) {
        place->item = item;
        return at->range_no == range_no;
    }
    bool left = find_place(&at->left, range_no, place);
    if (!left && !find_place(&at->right, range_no, place)) {
        return false;
    }
    bool is_inner =
        at->join == JOIN_INNER || at->join == JOIN_CROSS || (from__is_test(at) && !left);
    bool optional = at->join == JOIN_FULL || at->join == (left ? JOIN_RIGHT : JOIN_LEFT);
    place->has_outer_join = place->has_outer_join || !(is_inner || from__is_test(at));
    place->is_optional = place->is_optional || optional;
    if (place->condition == NULL && at->join == JOIN_FULL) {
        place->is_kept_whole = true;
    } else if (place->condition == NULL && (is_inner || optional)) {
        place->condition = &at->on;
    }
    return true;
}

static void
locate(struct query *outer, unsigned range_no, struct place *place)
{
    bool found = false;
    for (unsigned i = 0; i < outer->from_count && !found; i++) {
        *place = (struct place){0};
        found = find_place(&outer->from[i], range_no, place);
    }
    ASSERT(found);
    if (place->condition == NULL) {
        place->condition = &outer->where;
    }
}

static bool
has_place(struct query *outer, unsigned range_no, const struct query *inner)
{
    struct place place;
    locate(outer, range_no, &place);
    bool is_lateral = query__mask(inner) != 0;
    return !(place.is_kept_whole && inner->where != NULL) &&
           !(is_lateral && place.has_outer_join) &&
           (!place.is_optional || all_null_without_rows(inner));
}

/* ---- the move ---- */

static unsigned
moved_range(const struct move *move, unsigned range_no)
{
    return range_no == 0 ? move->range_no : move->first_added + range_no - 1;
}

/* Of the sub-query: its own ranges get new numbers, all others are one level nearer. */
static struct expr *
renumber(void *arg, const struct expr *expr, unsigned depth)
{
    const struct move *move = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level < depth) {
        return NULL;
    }
    struct expr *column = arena_new(move->arena, struct expr);
    *column = *expr;
    if (expr->column.level == depth) {
        column->column.range_no = moved_range(move, expr->column.range_no);
    } else {
        column->column.level--;
    }
    return column;
}

/* Of the query around: a column of the sub-query is the expression behind it. */
static struct expr *
put_in(void *arg, const struct expr *expr, unsigned depth)
{
    const struct move *move = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth ||
        expr->column.range_no != move->range_no) {
        return NULL;
    }
    return expr_move(move->arena, move->inner->targets[expr->column.column_no].expr,
                     (int)depth);
}

static void
renumber_from(const struct move *move, struct from_item *item)
{
    if (item->is_join) {
        renumber_from(move, item->left);
        renumber_from(move, item->right);
    } else {
        item->range_no = moved_range(move, item->range_no);
    }
}

/* The sub-query's comma list as one item. */
static struct from_item *
one_item(const struct move *move, const struct query *inner)
{
    struct from_item *all = inner->from[0];
    for (unsigned i = 1; i < inner->from_count; i++) {
        struct from_item *join = arena_new(move->arena, struct from_item);
        *join = (struct from_item){
            .is_join = true, .join = JOIN_CROSS, .left = all, .right = inner->from[i]};
        all = join;
    }
    renumber_from(move, all);
    return all;
}

static void
take_ranges(const struct move *move, struct query *outer, const struct query *inner)
{
    struct range *ranges =
        arena_array(move->arena, struct range, outer->range_count + inner->range_count);
    memcpy(ranges, outer->ranges, outer->range_count * sizeof(*ranges));
    for (unsigned i = 0; i < inner->range_count; i++) {
        ranges[moved_range(move, i)] = inner->ranges[i];
    }
    outer->ranges = ranges;
    outer->range_count += inner->range_count - 1;
}

static void
pull_up(struct arena *arena, struct query *outer, unsigned range_no)
{
    struct query *inner = outer->ranges[range_no].subquery;
    struct move move = {arena, range_no, outer->range_count, inner};
    unsigned locked_last = 0; /* as in PostgreSQL, its tables are locked after the others */
    for (unsigned i = 0; i < outer->range_count; i++) {
        locked_last = MAX(locked_last, outer->ranges[i].lock_order + 1);
    }
    for (unsigned i = 0; i < inner->range_count; i++) {
        inner->ranges[i].lock_order += locked_last;
        inner->ranges[i].lock =
            outer->ranges[range_no].lock; /* `inner` has no clause of its own */
        inner->ranges[i].is_unlocked |= outer->ranges[range_no].is_unlocked;
        inner->ranges[i].is_tested |= outer->ranges[range_no].is_tested;
    }
    outer->ranges[range_no] = (struct range){.kind = RANGE_VALUES};
    query_edit(&(struct tree_copy){arena, renumber, &move}, inner, 0);
    query_edit(&(struct tree_copy){arena, put_in, &move}, outer, 0);
    struct place place;
    locate(outer, range_no, &place);
    *place.item = one_item(&move, inner);
    *place.condition = expr__both(arena, inner->where, *place.condition);
    take_ranges(&move, outer, inner);
}

/* CROSS JOIN with a condition is an inner join. */
static void
name_joins(struct from_item *item)
{
    if (item->is_join) {
        item->join = item->join == JOIN_CROSS && item->on != NULL ? JOIN_INNER : item->join;
        name_joins(item->left);
        name_joins(item->right);
    }
}

bool
query__pull_up_range(struct arena *arena, struct query *query, unsigned range_no)
{
    const struct range *range = &query->ranges[range_no];
    if (range->kind != RANGE_SUBQUERY || range_is_barrier(range) || !is_movable(query, range) ||
        !takes_expressions(query, range_no, range->subquery) ||
        !has_place(query, range_no, range->subquery)) {
        return false;
    }
    pull_up(arena, query, range_no);
    return true;
}

void
query__pull_up(struct arena *arena, struct query *query)
{
    for (unsigned i = 0; i < query->range_count; i++) {
        while (query__pull_up_range(arena, query, i)) {
            continue; /* its first range may be a sub-query, too */
        }
    }
    for (unsigned i = 0; i < query->from_count; i++) {
        name_joins(query->from[i]);
    }
}
