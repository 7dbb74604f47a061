/* recheck.c: what READ COMMITTED asks of a joined row after one of its tables turned out to
 * have a newer version (struct plan_recheck; sql/exec/recheck.c runs it).
 *
 * The rule is PostgreSQL's. The locked rows are taken in their newest versions, every other
 * range keeps the row that was joined, and the conditions are evaluated once more. No new
 * partner is searched for. That includes the sub-queries that PostgreSQL turns into joins,
 * whether or not this planner does:
 *
 *   x IN (uncorrelated query)   x must still equal the value that was found
 *   EXISTS (query)              the row that was found must still fit
 *   NOT EXISTS (query)          no row was joined, so there is nothing to ask
 *
 * A plain LATERAL sub-query counts as part of the join too: its conditions and columns are
 * computed again. Other correlated sub-queries run again, with the statement's snapshot.
 * Uncorrelated ones keep their answer (scalar.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* Flipped in a column's number: the value that the column had when the row was first read. */
#define AS_READ 0x40000000U

static struct expr *
new_column(struct arena *arena, const struct expr *like, unsigned level, unsigned range_no,
           unsigned column_no)
{
    struct expr *column = arena_new(arena, struct expr);
    *column = (struct expr){.kind = EXPR_COLUMN, .type = like->type, .typmod = like->typmod};
    column->column.level = level;
    column->column.range_no = range_no;
    column->column.column_no = column_no;
    return column;
}

static struct expr *
take_as_read(void *arena, const struct expr *expr, unsigned depth)
{
    return expr->kind == EXPR_COLUMN && expr->column.level == depth
               ? new_column(arena, expr, depth, expr->column.range_no,
                            expr->column.column_no ^ AS_READ)
               : NULL;
}

static struct expr *
as_read(struct arena *arena, const struct expr *expr)
{
    return expr_copy(&(struct tree_copy){arena, take_as_read, arena}, expr, 0);
}

/* The terms of a sub-query's condition that read the row of the query around it; NULL: none. */
static struct expr *
correlated_terms(struct arena *arena, const struct expr *condition)
{
    struct logic_list terms = {.kind = EXPR_AND};
    const struct expr *all =
        condition == NULL ? NULL : expr__flatten(arena, condition, EXPR_AND);
    for (unsigned i = 0; all != NULL && i < all->arg_count; i++) {
        logic_list_add(&terms, arena,
                       expr__outer_mask(all->args[i]) != 0 ? all->args[i] : NULL);
    }
    return terms.expr;
}

/* ---- conditions with sub-queries ---- */

/* (SELECT terms(newest) FROM .. WHERE terms(as read) LIMIT 1). The snapshot is the same, so the
 * search for the old row finds its partner again. */
static struct expr *
partner_fits(struct arena *arena, const struct expr *exists, struct expr *terms)
{
    static const struct expr one = {
        .kind = EXPR_CONST, .type = TYPE_INT8, .typmod = -1, .constant = {.i64 = 1}};
    while (exists->kind == EXPR_NOT) {
        exists = exists->args[0];
    }
    struct expr *fits = as_read(arena, exists);
    struct query *query = fits->op.subquery;
    fits->kind = EXPR_SUBQUERY;
    fits->op.negated = query->distinct = query->with_ties = false;
    query->distinct_on_count = query->sort_count = query->group_count = 0;
    query->limit = expr__duplicate(arena, &one);
    query->target_count = 1;
    query->targets = arena_new(arena, struct target);
    query->targets[0] = (struct target){.expr = terms, .name = "fits"};
    return fits;
}

static struct expr *
recheck_exists(struct arena *arena, struct expr *condition, const struct row_test *test)
{
    struct expr *terms = correlated_terms(arena, test->query->where);
    if (terms == NULL || !row_test__is_plain(test) || query__reads_outer_in_from(test->query) ||
        expr__is_volatile(test->query->where)) {
        return condition;
    }
    return test->negated ? NULL : partner_fits(arena, condition, terms);
}

static struct expr *
recheck_in(struct arena *arena, struct expr *condition, const struct row_test *test)
{
    const struct expr *in =
        test->query->compares_rows ? expr__in_by_fields(arena, test->in) : test->in;
    if (test->negated || in == NULL || query__mask(in->op.subquery) != 0) {
        return condition;
    }
    struct logic_list all = {.kind = EXPR_AND};
    for (unsigned i = 0; i < in->arg_count; i++) {
        struct expr *value = in->args[i];
        struct expr *equal = arena_new(arena, struct expr);
        *equal =
            (struct expr){.kind = EXPR_FUNC, .type = TYPE_BOOL, .typmod = -1, .arg_count = 2};
        equal->op.func = value->type == in->op.subquery->targets[i].expr->type && in == test->in
                             ? in->op.func
                             : operator_func("=", value->type, value->type);
        if (equal->op.func == NULL || expr__is_volatile(value)) {
            return condition;
        }
        equal->args = arena_array(arena, struct expr *, 2);
        equal->args[0] = value;
        equal->args[1] = as_read(arena, value);
        logic_list_add(&all, arena, equal);
    }
    return all.expr;
}

/* What takes the place of `condition` for a newer version. NULL stands for true. */
static struct expr *
recheck_of(struct arena *arena, const struct expr *condition)
{
    if (condition == NULL) {
        return NULL;
    }
    struct logic_list rechecked = {.kind = EXPR_AND};
    const struct expr *all = expr__flatten(arena, condition, EXPR_AND);
    for (unsigned i = 0; i < all->arg_count; i++) {
        struct row_test test = expr__row_test(all->args[i]);
        logic_list_add(&rechecked, arena,
                       test.query == NULL ? all->args[i]
                       : test.in == NULL  ? recheck_exists(arena, all->args[i], &test)
                                          : recheck_in(arena, all->args[i], &test));
    }
    return rechecked.expr;
}

/* ---- plain LATERAL sub-queries that were not pulled up ---- */

/* How the columns of such a range are computed again, in terms of the query that has it. */
struct lateral_recheck {
    bool reads_rows;      /* else it is a select list alone */
    struct expr *has_row; /* a column of its own: true, or NULL behind an outer join */
    struct expr *condition;
    unsigned value_count;
    struct expr **values; /* by column; NULL: it stays */
};

/* The sub-query gets a further column for each of its own columns that the recheck reads. */
struct exposure {
    struct arena *arena;
    struct range *range;
    unsigned range_no;
    const struct range *one_row; /* VALUES with one row, which is all of its FROM; or NULL */
};

static struct expr *
expose(const struct exposure *exposure, const struct expr *expr, unsigned depth)
{
    struct range *range = exposure->range;
    struct query *query = range->subquery;
    unsigned no = 0;
    while (no < query->target_count && !expr_equal(query->targets[no].expr, expr)) {
        no++;
    }
    if (no == query->target_count) {
        struct target *targets = arena_array(exposure->arena, struct target, no + 1);
        struct range_column *columns =
            arena_array(exposure->arena, struct range_column, no + 1);
        for (unsigned i = 0; i < no; i++) {
            targets[i] = query->targets[i];
            columns[i] = range->columns[i];
        }
        targets[no] = (struct target){.expr = (struct expr *)expr, .name = "?column?"};
        columns[no] = (struct range_column){"?column?", expr->type, expr->typmod};
        query->targets = targets;
        range->columns = columns;
        range->column_count = ++query->target_count;
    }
    return new_column(exposure->arena, expr, depth, exposure->range_no, no);
}

static struct expr *
lift_column(void *arg, const struct expr *expr, unsigned depth)
{
    const struct exposure *exposure = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level < depth) {
        return NULL;
    }
    unsigned range_no = expr->column.range_no, column_no = expr->column.column_no;
    if (expr->column.level > depth) {
        return new_column(exposure->arena, expr, expr->column.level - 1, range_no, column_no);
    }
    return exposure->one_row != NULL
               ? expr_move(exposure->arena, exposure->one_row->rows[0][column_no],
                           (int)depth - 1)
               : expose(exposure, new_column(exposure->arena, expr, 0, range_no, column_no),
                        depth);
}

static const struct range *
only_row(const struct query *query)
{
    return query->range_count == 1 && query->ranges[0].kind == RANGE_VALUES &&
                   query->ranges[0].row_count == 1
               ? &query->ranges[0]
               : NULL;
}

static bool
is_plain_lateral(const struct query *outer, const struct range *range)
{
    if (range->kind != RANGE_SUBQUERY || range->is_tested || range_is_barrier(range) ||
        query__mask(range->subquery) == 0) {
        return false;
    }
    struct query inner = *range->subquery;
    inner.kind = inner.kind == QUERY_VALUES ? QUERY_SELECT : inner.kind;
    inner.lock.mode = query__locks_range(outer, range) ? 0 : inner.lock.mode; /* passed down */
    return query__is_flat(&inner) && inner.sort_count == 0 && inner.with_count == 0 &&
           !query__is_volatile(&inner);
}

static struct lateral_recheck *
expose_range(struct arena *arena, struct range *range, unsigned range_no)
{
    static const struct expr truth = {
        .kind = EXPR_CONST, .type = TYPE_BOOL, .typmod = -1, .constant = {.b = true}};
    const struct query *inner = range->subquery;
    struct exposure exposure = {arena, range, range_no, only_row(inner)};
    const struct tree_copy lift = {arena, lift_column, &exposure};
    struct lateral_recheck *lateral = arena_new(arena, struct lateral_recheck);
    range->subquery = arena_new(arena, struct query);
    *range->subquery = *inner;
    lateral->reads_rows = inner->from_count > 0 && exposure.one_row == NULL;
    lateral->has_row = expose(&exposure, expr__duplicate(arena, &truth), 0);
    struct expr *condition = query__conditions(arena, inner);
    lateral->condition = expr_copy(
        &lift, lateral->reads_rows ? correlated_terms(arena, condition) : condition, 0);
    lateral->value_count = range->column_count;
    lateral->values = arena_array(arena, struct expr *, lateral->value_count);
    for (unsigned i = 0; i < lateral->value_count; i++) {
        const struct expr *target = range->subquery->targets[i].expr;
        if (!lateral->reads_rows || expr__outer_mask(target) != 0) {
            lateral->values[i] = expr_copy(&lift, target, 0);
        }
    }
    return lateral;
}

static void
expose_laterals(struct planner *pl)
{
    struct arena *arena = pl->cx->arena;
    struct query *query = arena_new(arena, struct query);
    *query = *pl->query;
    query->ranges = arena_array(arena, struct range, query->range_count);
    memcpy(query->ranges, pl->query->ranges, query->range_count * sizeof(*query->ranges));
    pl->query = query;
    pl->laterals = arena_array(arena, struct lateral_recheck *, query->range_count);
    for (unsigned i = 0; i < query->range_count; i++) {
        struct range *range = &query->ranges[i];
        if (is_plain_lateral(query, range)) {
            pl->laterals[i] = expose_range(arena, range, i);
            pl->used[i] = arena_array(arena, bool, range->column_count);
            memset(pl->used[i], true, range->column_count * sizeof(bool));
        }
    }
}

void
plan__prepare_recheck(struct planner *pl)
{
    const struct query *query = pl->query;
    pl->shares_subqueries |=
        query->lock.mode != 0 || (query->table != NULL && query->kind != QUERY_INSERT);
    if (query->lock.mode != 0 && query->range_count > 1) {
        expose_laterals(pl);
    }
}

/* ---- the steps ---- */

struct builder {
    struct planner *pl;
    struct layout layout; /* the joined row, then the same as it was read */
    unsigned slot_count;  /* of the joined row */
    struct plan_recheck *recheck;
};

static enum status
compile(struct builder *b, const struct expr *expr, struct px **px_out)
{
    if (expr != NULL && expr->kind == EXPR_AND) { /* its terms in the order of the first time */
        return plan__conjunction(b->pl, (const struct expr *const *)expr->args, expr->arg_count,
                                 &b->layout, px_out);
    }
    return expr == NULL ? STATUS_OK : plan__scalar(b->pl, expr, &b->layout, px_out);
}

/* A step for the slots of `ranges`. `lateral`: has their new values; NULL: they have none. */
static enum status
add_step(struct builder *b, uint64_t ranges, const struct expr *condition,
         const struct lateral_recheck *lateral)
{
    struct arena *arena = b->pl->cx->arena;
    struct recheck_step *step = &b->recheck->steps[b->recheck->step_count++];
    step->slots = arena_array(arena, unsigned, b->slot_count + 1);
    step->values = arena_array(arena, struct px *, b->slot_count + 1);
    for (unsigned i = 0; i < b->slot_count; i++) {
        const struct slot_ref *slot = &b->layout.slots[i];
        if (slot->level != 0 || slot->range_no >= RANGES_MAX ||
            (ranges >> slot->range_no & 1) == 0) {
            continue;
        }
        if (lateral != NULL && slot->column_no < lateral->value_count) {
            TRY(compile(b, lateral->values[slot->column_no], &step->values[step->slot_count]));
        }
        step->slots[step->slot_count++] = i;
    }
    return compile(b, condition, &step->condition);
}

/* Adds the steps for one item of FROM. *fits_out: what must hold for the item to keep its row.
 * `is_side`: the item is the whole nullable side of an outer join. */
static enum status
add_item(struct builder *b, const struct from_item *item, bool is_side, struct expr **fits_out)
{
    struct arena *arena = b->pl->cx->arena;
    *fits_out = NULL;
    if (!item->is_join) {
        const struct lateral_recheck *lateral =
            b->pl->laterals == NULL ? NULL : b->pl->laterals[item->range_no];
        if (lateral == NULL) {
            return STATUS_OK;
        }
        /* A select list alone needs no partner, so it may gain a row that it did not have. */
        struct expr *had_row = is_side && !lateral->reads_rows ? NULL : lateral->has_row;
        *fits_out = lateral->has_row;
        return add_step(b, from__mask(item),
                        expr_guarded(arena, had_row, recheck_of(arena, lateral->condition)),
                        lateral);
    }
    if (item->join == JOIN_FULL) {
        return STATUS_OK; /* none of its rows is locked */
    }
    const struct from_item *other = item->join == JOIN_RIGHT ? item->left : item->right;
    bool is_outer = item->join == JOIN_LEFT || item->join == JOIN_RIGHT;
    struct expr *other_fits = NULL;
    TRY(add_item(b, item->join == JOIN_RIGHT ? item->right : item->left, false, fits_out));
    TRY(item->asked != NULL ? STATUS_OK : add_item(b, other, is_outer, &other_fits));
    struct expr *on = recheck_of(arena, item->asked != NULL ? item->asked : item->on);
    on = expr__both(arena, other_fits, on);
    if (is_outer) {
        return on == NULL ? STATUS_OK : add_step(b, from__mask(other), on, NULL);
    }
    *fits_out = expr__both(arena, *fits_out, on);
    return STATUS_OK;
}

/* FROM of an UPDATE or DELETE cannot read the changed table, so its outer joins stay as they
 * are. For MERGE, a row that fails ON is one that is not matched. */
static enum status
add_conditions(struct builder *b, struct expr **fits_out)
{
    const struct query *query = b->pl->query;
    struct arena *arena = b->pl->cx->arena;
    if (query->table != NULL) {
        *fits_out =
            recheck_of(arena, query->kind == QUERY_MERGE ? query->merge_on
                                                         : query__conditions(arena, query));
        return STATUS_OK;
    }
    b->recheck->steps = arena_array(arena, struct recheck_step, 2 * query->range_count + 1);
    *fits_out = recheck_of(arena, query->where);
    for (unsigned i = 0; i < query->from_count; i++) {
        struct expr *fits;
        TRY(add_item(b, query->from[i], false, &fits));
        *fits_out = expr__both(arena, fits, *fits_out);
    }
    return STATUS_OK;
}

/* A term that reads one locked table alone may guard the others: n <> 0 AND u.id = 10 / n. */
static enum status
add_filters(struct builder *b, const struct expr *fits)
{
    struct planner *pl = b->pl;
    struct arena *arena = pl->cx->arena;
    struct logic_list of_scans = {.kind = EXPR_AND}, of_joins = {.kind = EXPR_AND};
    struct expr *policy = NULL;
    uint64_t locked = 0;
    for (unsigned i = 0; i < pl->query->range_count; i++) {
        if (pl->needs_row[i]) {
            locked |= UINT64_C(1) << i;
            policy = expr__both(arena, policy, pl->query->ranges[i].policy);
        }
    }
    const struct expr *all = fits == NULL ? NULL : expr__flatten(arena, fits, EXPR_AND);
    for (unsigned i = 0; all != NULL && i < all->arg_count; i++) {
        uint64_t mask = expr__mask(all->args[i]);
        bool is_of_scan = (mask & locked) != 0 && (mask & (mask - 1)) == 0;
        logic_list_add(is_of_scan ? &of_scans : &of_joins, arena, all->args[i]);
    }
    TRY(compile(b, expr_guarded(arena, policy, of_scans.expr), &b->recheck->of_scans));
    return compile(b, of_joins.expr, &b->recheck->condition);
}

enum status
plan__recheck(struct planner *pl, const struct layout *row, struct plan_recheck *recheck_out)
{
    struct builder b = {.pl = pl, .slot_count = row->count, .recheck = recheck_out};
    for (unsigned i = 0; i < 2 * row->count; i++) {
        struct slot_ref slot = row->slots[i % row->count];
        slot.column_no ^= i < row->count ? 0 : AS_READ;
        layout__add(pl, &b.layout, slot);
    }
    struct expr *fits = NULL;
    TRY(add_conditions(&b, &fits));
    return add_filters(&b, fits);
}
