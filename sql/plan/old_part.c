/* old_part.c: SET a[f()].x = ..: the array and its subscripts are computed once for a row.
 *
 * The binder writes the assignment out, a[f()] := (a[f()] with the new x), and numbers the two
 * calls if they are volatile (`place_no`). The assignment then computes its value last, with
 * one more slot behind those of the input, and the read takes that slot. The slot holds the old
 * element of an array, or the old row for the assignment of a field.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define RANGE_NO_OLD_PART (UINT32_MAX - 3)

bool
plan__keeps_old_part(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.place_no != 0 &&
           (expr_calls(expr, "array_set_element") || expr_calls(expr, "record_set_field"));
}

const struct expr *
plan__read_old_part(struct planner *pl, const struct expr *expr, const struct layout *layout)
{
    if (plan__keeps_old_part(expr) ||
        layout__find(layout, RANGE_NO_OLD_PART, expr->op.place_no) < 0) {
        return expr;
    }
    const bool is_field = expr_calls(expr, "record_field");
    const struct expr *kept = is_field ? expr->args[0] : expr;
    struct expr *slot = arena_new(pl->cx->arena, struct expr);
    *slot = (struct expr){.kind = EXPR_COLUMN, .type = kept->type, .typmod = kept->typmod};
    slot->column.range_no = RANGE_NO_OLD_PART;
    slot->column.column_no = expr->op.place_no;
    if (!is_field) {
        return slot;
    }
    struct expr *field = expr__with_arg(pl->cx->arena, expr, (struct expr *)expr, 0, slot);
    field->op.place_no = 0;
    return field;
}

/* The read of the element that `assignment` replaces. It shares the assignment's arguments. */
static struct px *
old_element(struct planner *pl, const struct px *assignment)
{
    const struct type *type = assignment->type->element_type;
    struct px *read = arena_new(pl->cx->arena, struct px);
    *read = (struct px){.kind = EXPR_FUNC,
                        .type = type,
                        .typmod = -1,
                        .physical = type->physical,
                        .func = func_behind_syntax("array_subscript"),
                        .state_no = pl->plan->state_count++,
                        .arg_count = assignment->arg_count - 1};
    read->args = arena_array(pl->cx->arena, struct px *, read->arg_count);
    for (unsigned i = 0; i < read->arg_count; i++) {
        read->args[i] = assignment->args[i == 0 ? 0 : i + 1];
    }
    return read;
}

enum status
plan__assignment_parts(struct planner *pl, const struct expr *expr, const struct layout *layout,
                       struct px *px)
{
    const unsigned count = expr->arg_count;
    struct layout wider = {0};
    for (unsigned i = 0; i < layout->count; i++) {
        struct slot_ref slot = layout->slots[i];
        if (slot.range_no == RANGE_NO_OLD_PART && slot.column_no == expr->op.place_no) {
            slot.column_no = 0; /* of an assignment around this one */
        }
        layout__add(pl, &wider, slot);
    }
    layout__add(
        pl, &wider,
        (struct slot_ref){.range_no = RANGE_NO_OLD_PART, .column_no = expr->op.place_no});
    for (unsigned n = 0; n < count; n++) {
        const unsigned i = func_nth_argument(px->func, count, n);
        TRY(plan__scalar(pl, expr->args[i], n + 1 < count ? layout : &wider, &px->args[i]));
    }
    px->operand_slot = layout->count;
    px->old_part = expr_calls(expr, "array_set_element") ? old_element(pl, px) : px->args[0];
    return STATUS_OK;
}
