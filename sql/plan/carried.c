/* carried.c: a list or a range of one column also bounds the columns that a join makes equal to
 * it. Their scans may then use an index, or begin at the right place in one.
 *
 *   FROM shop JOIN sale ON sale.shop = shop.id WHERE shop.id BETWEEN 70 AND 75
 *   says   sale.shop BETWEEN 70 AND 75
 *
 * This looks only at the form of a condition, so it holds for all values of its parameters.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

static bool
is_logic(const struct expr *term)
{
    return term->kind == EXPR_AND || term->kind == EXPR_OR;
}

static bool
is_value(const struct expr *expr)
{
    return expr__mask(expr) == 0 && !expr__is_volatile(expr) && !expr__is_costly(expr);
}

/* Does the term only compare the column with values that are the same for all rows? */
static bool
is_bound_of(const struct expr *term, const struct expr *column)
{
    if (is_logic(term)) {
        bool is = true;
        for (unsigned i = 0; is && i < term->arg_count; i++) {
            is = is_bound_of(term->args[i], column);
        }
        return is;
    }
    const bool is_list =
        (term->kind == EXPR_IN_LIST || term->kind == EXPR_ANY_ARRAY) && !term->op.negated;
    if (!is_list && (term->kind != EXPR_FUNC || term->arg_count != 2)) {
        return false;
    }
    const unsigned no = !is_list && expr_equal(term->args[1], column) ? 1 : 0;
    bool is = expr_equal(term->args[no], column) && term->op.func->origin == NULL &&
              func_operator_name(term->op.func) != NULL;
    for (unsigned i = 0; is && i < term->arg_count; i++) {
        is = i == no || is_value(term->args[i]);
    }
    return is;
}

/* Returns a bound of `from` as one of `to`, or NULL if the type of `to` lacks an operator. */
static struct expr *
restate(struct arena *arena, const struct expr *term, const struct expr *from, struct expr *to)
{
    struct expr *copy = (struct expr *)term;
    if (is_logic(term)) {
        for (unsigned i = 0; copy != NULL && i < term->arg_count; i++) {
            struct expr *operand = restate(arena, term->args[i], from, to);
            copy = operand != NULL ? expr__with_arg(arena, term, copy, i, operand) : NULL;
        }
        return copy;
    }
    const unsigned no = expr_equal(term->args[0], from) ? 0 : 1;
    copy = expr__with_arg(arena, term, copy, no, to);
    if (to->type != from->type) {
        const struct func *func = term->op.func;
        copy->op.func =
            operator_func(func_operator_name(func), no == 0 ? to->type : func->args[0],
                          no == 0 ? func->args[1] : to->type);
    }
    return copy->op.func != NULL ? copy : NULL;
}

/* The AND of the column's bounds in `conds`, or NULL. */
static struct expr *
bounds_of(struct arena *arena, const struct conjuncts *conds, const struct expr *column,
          bool with_carried)
{
    struct logic_list all = {.kind = EXPR_AND};
    for (unsigned i = 0; i < conds->count; i++) {
        const struct conjunct *cond = &conds->list[i];
        if (cond->inside == 0 && cond->mask == UINT64_C(1) << column->column.range_no &&
            (with_carried || !cond->is_carried) && is_bound_of(cond->expr, column)) {
            logic_list_add(&all, arena, (struct expr *)cond->expr);
        }
    }
    return all.expr;
}

/* The same for the column, or else for one that equals it. *column_io is then that one. */
static const struct expr *
find_bounds(struct arena *arena, const struct conjuncts *known, const struct expr **column_io)
{
    const struct expr *column = *column_io, *bounds = bounds_of(arena, known, column, true);
    for (unsigned i = 0; bounds == NULL && i < known->count; i++) {
        const struct conjunct *cond = &known->list[i];
        *column_io = cond->inside == 0 ? plan__equated_column(cond->expr, column) : NULL;
        bounds = *column_io != NULL ? bounds_of(arena, known, *column_io, true) : NULL;
    }
    return bounds;
}

/* `link` makes its argument `no` equal to a column of another part. */
static void
carry(struct planner *pl, const struct conjuncts *known, struct conjunct *link, unsigned no,
      struct conjuncts *own)
{
    struct arena *arena = pl->cx->arena;
    struct expr *const *columns = link->expr->args;
    const struct expr *source = columns[1 - no];
    const struct expr *bounds = find_bounds(arena, known, &source);
    /* Two sets of bounds on one column would be estimated as if they were independent. */
    if (bounds == NULL || bounds_of(arena, own, columns[no], false) != NULL ||
        query_rows_have_effects(pl->query)) {
        return;
    }
    for (unsigned i = 0; i < 2; i++) {
        link->bounds[i] = restate(arena, bounds, source, columns[i]);
    }
    if (bounds_of(arena, own, columns[no], true) == NULL) {
        const unsigned first = own->count;
        conjuncts__add(pl, own, link->bounds[no]);
        for (unsigned i = first; i < own->count; i++) {
            own->list[i].is_carried = true;
        }
    }
}

void
plan__carry_bounds(struct planner *pl, const struct conjuncts *known,
                   const struct conjuncts *links, uint64_t mask, struct conjuncts *own)
{
    for (unsigned i = 0; i < links->count; i++) {
        struct conjunct *link = &links->list[i];
        if (link->placed || (link->mask & mask) == 0 || (link->inside & ~mask) != 0 ||
            !plan__equates_columns(link->expr) || link->expr->op.func->origin != NULL) {
            continue;
        }
        const unsigned no = (expr__mask(link->expr->args[0]) & mask) != 0 ? 0 : 1;
        const enum range_kind kind =
            pl->query->ranges[link->expr->args[no]->column.range_no].kind;
        if ((expr__mask(link->expr->args[no]) & mask) != 0 &&
            (kind == RANGE_TABLE || kind == RANGE_SUBQUERY)) {
            carry(pl, known, link, no, own);
        }
    }
}

struct conjuncts
conjuncts__copy(struct planner *pl, const struct conjuncts *conds, bool with_carried)
{
    struct conjuncts copy = {0};
    for (unsigned i = 0; i < conds->count; i++) {
        if (with_carried || !conds->list[i].is_carried) {
            conjuncts__add_again(pl, &copy, &conds->list[i]);
        }
    }
    return copy;
}
