/* not_null.c: IS NULL of a column that cannot be NULL.
 *
 * In a scan, such a term is false. Above a LEFT JOIN it keeps only the rows without a partner,
 * so that is an anti join, which leaves a row at its first partner.
 *
 *   SELECT shop.id FROM shop LEFT JOIN sale ON sale.shop = shop.id WHERE sale.id IS NULL
 *
 * A plan does not outlive the NOT NULL of a table that it reads: see fit.c and ADR 0103.
 * The IS NULL stays in it, for a snapshot that is older than the constraint.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* The column of `mask` that the term tests, or NULL. IS NULL of a row tests its fields. */
static const struct expr *
tested_column(const struct expr *term, uint64_t mask)
{
    const struct expr *column = term->kind == EXPR_IS_NULL ? term->args[0] : NULL;
    return column != NULL && column->kind == EXPR_COLUMN && (expr__mask(column) & mask) != 0 &&
                   !type_is_row(column->type)
               ? column
               : NULL;
}

/* A child table may have dropped NOT NULL, and nothing checks that of a foreign table. */
static bool
is_declared_not_null(const struct planner *pl, const struct expr *column)
{
    const struct range *range = &pl->query->ranges[column->column.range_no];
    return range->kind == RANGE_TABLE && range->table->view_rows == NULL &&
           range->table->child_count == 0 && column->column.column_no < COLUMN_NO_ROW_ID &&
           column_is_never_null(&range->table->columns[column->column.column_no]);
}

enum status
plan__spare_scan(struct planner *pl, const struct conjuncts *conds, struct rel *rel)
{
    static const struct expr never = {.kind = EXPR_CONST, .type = TYPE_BOOL, .typmod = -1};
    for (unsigned i = 0; i < conds->count; i++) {
        const struct expr *column = tested_column(conds->list[i].expr, rel->mask);
        if (column != NULL && is_declared_not_null(pl, column)) {
            TRY(plan__filter(pl, &(struct conjunct){.expr = &never}, 1, rel));
            rel->node->trusts_catalogs = true;
            break;
        }
    }
    return STATUS_OK;
}

static bool
is_null_with(const struct expr *expr, const struct expr *column)
{
    const bool is_strict =
        expr->kind == EXPR_CAST || (expr->kind == EXPR_FUNC && expr->op.func->strict);
    bool is = expr_equal(expr, column);
    for (unsigned i = 0; is_strict && !is && i < expr->arg_count; i++) {
        is = is_null_with(expr->args[i], column);
    }
    return is;
}

/* Is the condition true only if the column has a value? */
static bool
needs_value(const struct expr *condition, const struct expr *column)
{
    if (condition->kind != EXPR_AND && condition->kind != EXPR_OR) {
        return is_null_with(condition, column);
    }
    unsigned count = 0;
    for (unsigned i = 0; i < condition->arg_count; i++) {
        count += needs_value(condition->args[i], column);
    }
    return condition->kind == EXPR_AND ? count > 0 : count == condition->arg_count;
}

/* The partners that an anti join leaves out must have no effects. */
static bool
may_leave_partners(const struct planner *pl, uint64_t side, const struct conjuncts *on)
{
    bool may = !query_has_volatile_rows(pl->query);
    for (; may && side != 0; side &= side - 1) {
        const struct range *range = &pl->query->ranges[__builtin_ctzll(side)];
        may = range->kind != RANGE_SUBQUERY || !query_has_effects(range->subquery);
    }
    for (unsigned i = 0; may && i < on->count; i++) {
        may = !expr__locks_rows(on->list[i].expr);
    }
    return may;
}

void
plan__find_anti_join(const struct planner *pl, const struct from_item *side,
                     const struct conjuncts *on, const struct conjuncts *above,
                     struct part_option *option)
{
    bool by_on = false, by_constraint = false;
    for (unsigned i = 0; i < above->count; i++) {
        const struct expr *column = tested_column(above->list[i].expr, from__mask(side));
        if (column == NULL || above->list[i].inside != 0) {
            continue;
        }
        by_constraint |= !from__has_outer_join(side) && is_declared_not_null(pl, column);
        for (unsigned k = 0; k < on->count; k++) {
            by_on |= needs_value(on->list[k].expr, column);
        }
    }
    option->drops_pairs =
        (by_on || by_constraint) && may_leave_partners(pl, from__mask(side), on);
    option->trusts_catalogs = option->drops_pairs && !by_on;
}
