/* late_scalars.c: which long values a scalar needs, and scalars that load them on demand.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/scalar.h"

bool
px_reads_slot(const struct px *px, unsigned slot)
{
    for (unsigned i = 0; i < px->slot_count; i++) {
        if (px->slots[i] == slot) {
            return true;
        }
    }
    return false;
}

/* Does it ask only whether a column is NULL, or how long it is? */
static bool
does_without_bytes(const struct px *px)
{
    if (px->kind != EXPR_IS_NULL && px->kind != EXPR_IS_NOT_NULL && !px->counts_bytes) {
        return false;
    }
    return px_without_relabels(px->args[0])->kind == EXPR_COLUMN;
}

/* Is that argument evaluated only for the rows that earlier ones, or its size, have left? */
static bool
is_conditional(const struct px *px, unsigned arg_no)
{
    if (px->compares_sizes) {
        return px_without_relabels(px->args[arg_no])->kind == EXPR_COLUMN;
    }
    const bool is_operand = px->has_operand && arg_no == px->arg_count - 1;
    return arg_no > 0 && (px->kind == EXPR_AND || px->kind == EXPR_OR ||
                          px->kind == EXPR_COALESCE || (px->kind == EXPR_CASE && !is_operand));
}

enum bytes_need
px_needs_bytes(const struct px *px, unsigned slot)
{
    if (!px_reads_slot(px, slot) || does_without_bytes(px)) {
        return BYTES_OF_NO_ROW;
    }
    if (px->kind == EXPR_COLUMN && type_is_often_long(px->type)) {
        return BYTES_OF_ALL_ROWS;
    }
    if (px->arg_count == 0 || px->subplan != NULL || px->old_part != NULL) {
        return BYTES_BEFOREHAND;
    }
    enum bytes_need need = BYTES_OF_NO_ROW;
    for (unsigned i = 0; i < px->arg_count; i++) {
        const enum bytes_need of_arg = px_needs_bytes(px->args[i], slot);
        need =
            MAX(need, of_arg == BYTES_OF_ALL_ROWS && is_conditional(px, i) ? BYTES_OF_SOME_ROWS
                                                                           : of_arg);
    }
    return need;
}

/* Other operators may share the scalar, so it is not changed. */
struct px *
px_with_loads(struct arena *arena, struct px *px, unsigned slot, struct object_id table)
{
    if (px == NULL || !px_reads_slot(px, slot) || does_without_bytes(px)) {
        return px;
    }
    struct px *copy = arena_new(arena, struct px);
    *copy = *px;
    copy->is_safe = false; /* it is not cheap any more */
    if (px->kind == EXPR_COLUMN) {
        copy->late_table = table;
        return copy;
    }
    copy->args = arena_array(arena, struct px *, px->arg_count);
    for (unsigned i = 0; i < px->arg_count; i++) {
        copy->args[i] = px_with_loads(arena, px->args[i], slot, table);
    }
    return copy;
}
