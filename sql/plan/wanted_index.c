/* wanted_index.c: the columns of a B-tree index that would spare a sequential scan.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"

/* Is the operand a column of the scanned table, perhaps under casts? */
static bool
read_column(const struct scan_request *request, const struct expr *operand,
            struct index_key *key_out)
{
    while (operand->kind == EXPR_CAST) {
        operand = operand->args[0];
    }
    if (operand->kind != EXPR_COLUMN || operand->column.level != 0 ||
        operand->column.range_no != request->range_no ||
        operand->column.column_no >= request->table->column_count) {
        return false;
    }
    *key_out =
        (struct index_key){.column_no = (uint16_t)operand->column.column_no,
                           .type = request->table->columns[operand->column.column_no].type};
    return true;
}

/* Sorted, so that the order of the conditions makes no difference. */
static void
add_equal(struct wanted_index *wanted, uint16_t column_no)
{
    unsigned at = 0;
    while (at < wanted->count && wanted->columns[at] < column_no) {
        at++;
    }
    if (wanted->count < WANTED_COLUMNS_MAX &&
        (at == wanted->count || wanted->columns[at] != column_no)) {
        memmove(&wanted->columns[at + 1], &wanted->columns[at],
                (wanted->count++ - at) * sizeof(column_no));
        wanted->columns[at] = column_no;
    }
}

struct wanted_index
plan__wanted_index(const struct scan_request *request)
{
    struct wanted_index wanted = {0};
    int bounded = -1;
    for (unsigned i = 0; i < request->count; i++) {
        const struct expr *expr = request->conjuncts[i].expr, *value = NULL;
        for (unsigned side = 0; side < MIN(expr->arg_count, 2U); side++) {
            struct index_key key;
            if (!read_column(request, expr->args[side], &key)) {
                continue;
            }
            if ((key_match__equal(request, expr, &key, &value) && value != NULL) ||
                key_match__list(request, expr, &key)) {
                add_equal(&wanted, key.column_no);
            } else if (bounded < 0 && key_match__bound(request, expr, &key)) {
                bounded = key.column_no;
            }
        }
    }
    wanted.equal_count = wanted.count;
    for (unsigned i = 0; i < wanted.equal_count; i++) {
        bounded = wanted.columns[i] == bounded ? -1 : bounded;
    }
    if (bounded >= 0 && wanted.count < WANTED_COLUMNS_MAX) {
        wanted.columns[wanted.count++] = (uint16_t)bounded;
    }
    return wanted;
}
