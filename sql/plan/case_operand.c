/* case_operand.c: CASE x WHEN a .. WHEN b ..: x is computed once for a row, also if it has
 * effects or is random.
 *
 * The binder writes each condition out, x = a, with x in it. That is right, and fast, as long
 * as x gives the same each time. Otherwise x becomes a slot behind those of the input, and the
 * conditions read that.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"

#define RANGE_NO_OPERAND (UINT32_MAX - 1)

struct operand {
    struct arena *arena;
    const struct expr *expr;
    bool placed; /* in this condition */
};

static const struct expr *
operand_of(const struct expr *condition)
{
    const struct expr *expr = case_operands(condition)[0];
    while (expr->kind == EXPR_CAST && !expr->op.cast_explicit) {
        expr = expr->args[0];
    }
    return expr;
}

/* The operand stands on the left, and so comes first; the same may stand on the right. */
static struct expr *
put_slot(void *arg, const struct expr *expr, unsigned depth)
{
    struct operand *operand = arg;
    if (operand->placed || depth > 0 || !expr_equal(expr, operand->expr)) {
        return NULL;
    }
    operand->placed = true;
    struct expr *column = arena_new(operand->arena, struct expr);
    *column = (struct expr){.kind = EXPR_COLUMN, .type = expr->type, .typmod = expr->typmod};
    column->column.range_no = RANGE_NO_OPERAND;
    return column;
}

bool
plan__case_is_volatile(const struct expr *expr)
{
    return expr->kind == EXPR_CASE && expr->op.has_operand &&
           case_operands(expr->args[0]) != NULL && expr__is_volatile(operand_of(expr->args[0]));
}

enum status
plan__case_parts(struct planner *pl, const struct expr *expr, const struct layout *layout,
                 struct px *px)
{
    struct arena *arena = pl->cx->arena;
    struct operand operand = {.arena = arena, .expr = operand_of(expr->args[0])};
    struct layout wider = {0};
    for (unsigned i = 0; i < layout->count; i++) {
        if (layout->slots[i].range_no != RANGE_NO_OPERAND) {
            layout__add(pl, &wider, layout->slots[i]);
        } else { /* of a CASE around this one: nobody asks for it here */
            layout__add(pl, &wider, (struct slot_ref){.range_no = RANGE_NO_OPERAND - 1});
        }
    }
    layout__add(pl, &wider, (struct slot_ref){.range_no = RANGE_NO_OPERAND});
    px->has_operand = true;
    px->operand_slot = layout->count;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        bool is_condition = i % 2 == 0 && i + 1 < expr->arg_count;
        const struct tree_copy copy = {arena, put_slot, &operand};
        operand.placed = false;
        const struct expr *part =
            is_condition ? expr_copy(&copy, expr->args[i], 0) : expr->args[i];
        TRY(plan__scalar(pl, part, is_condition ? &wider : layout, &px->args[i]));
    }
    return plan__scalar(pl, operand.expr, layout, &px->args[px->arg_count++]);
}
