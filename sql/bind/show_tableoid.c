/* show_tableoid.c: writes `tableoid` for the CASE that stands for it.
 *
 * A stored text may have the table's number in that CASE. A dump must have the name instead,
 * because the table gets another number where the dump is loaded.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"
#include "sql/catalog/objects/inheritance.h"

/* Only a scan gives tableoid. The condition of a policy is a query of one range without
 * targets, and is also asked of rows that no scan has read. That of a trigger has two ranges,
 * and its caller knows the table. */
bool
show__keeps_tableoid(const struct shower *s, const struct show_frame *frame)
{
    if (s->form != EXPR_TEXT_STORED) {
        return true;
    }
    struct sql_context quiet = *s->cx;
    struct diag ignored;
    quiet.diag = &ignored;
    diag_clear(&ignored);
    return frame != NULL && frame->query->kind == QUERY_SELECT &&
           (frame->query->target_count > 0 || frame->query->range_count > 1) &&
           catalog_require_release(&quiet, INHERITANCE_SINCE, "tableoid in a view") ==
               STATUS_OK;
}

/* Is it CASE WHEN .. THEN NULL ELSE the table's number END? */
static bool
gives_number_of(const struct expr *choice, const struct table_def *table)
{
    if (table == NULL || choice->type != TYPE_OID || choice->arg_count != 3 ||
        choice->op.has_operand) {
        return false;
    }
    const struct expr *none = choice->args[1], *number = choice->args[2];
    return none->kind == EXPR_CONST && none->constant.is_null && number->kind == EXPR_CONST &&
           !number->constant.is_null && number->constant.u32 == table->id.v;
}

/* Finds a column of the range that the CASE may be about. The form of a policy has the
 * condition FALSE, and means the only range of the outermost query. */
static bool
find_tested(const struct shower *s, const struct expr *condition, struct expr *column_out)
{
    if (condition->kind == EXPR_IS_NULL && condition->args[0]->kind == EXPR_COLUMN) {
        column_out->column = condition->args[0]->column;
        return true;
    }
    if (condition->kind != EXPR_CONST || condition->constant.is_null || condition->constant.b ||
        s->table == NULL || s->frames == NULL) {
        return false;
    }
    const struct show_frame *frame = s->frames;
    for (; frame->outer != NULL; frame = frame->outer) {
        column_out->column.level++;
    }
    return frame->query->range_count == 1;
}

const struct expr *
show__tableoid_column(const struct shower *s, const struct expr *choice)
{
    struct expr column = {.kind = EXPR_COLUMN, .type = TYPE_OID, .typmod = -1};
    if ((s->form == EXPR_TEXT_STORED && !choice->op.is_tableoid) ||
        !find_tested(s, choice->args[0], &column)) {
        return NULL;
    }
    const struct show_frame *frame = show__frame_of(s, &column);
    const struct range *range =
        frame != NULL ? &frame->query->ranges[column.column.range_no] : NULL;
    if (range == NULL) { /* a CHECK or a generated column from before `finalize` */
        if (s->form == EXPR_TEXT_STORED || !gives_number_of(choice, s->table)) {
            return NULL;
        }
        column = *choice->args[2];
        column.is_own_tableoid = true;
    } else if (range->kind == RANGE_TABLE && range->table->kind == RELATION_TABLE &&
               gives_number_of(choice, range->table) && show__keeps_tableoid(s, frame)) {
        column.column.column_no = COLUMN_NO_PARTITION;
    } else {
        return NULL;
    }
    struct expr *shown = arena_new(s->cx->arena, struct expr);
    *shown = column;
    return shown;
}
