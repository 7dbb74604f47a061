/* returning.c: see returning.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/returning.h"

void
returning__init(struct returning *returning, struct node *node)
{
    row_store__init(&returning->rows, node->ex, node->plan->types, node->plan->column_count);
}

void
returning__deinit(struct returning *returning)
{
    store_reader__deinit(&returning->reader);
    row_store__deinit(&returning->rows);
    scratch__deinit(&returning->scratch);
}

void
returning__restart(struct returning *returning)
{
    row_store__reset(&returning->rows);
    returning->next = 0;
}

enum status
returning__add(struct returning *returning, struct node *node, const struct batch *in)
{
    if (node->plan->column_count == 0) {
        return STATUS_OK;
    }
    scratch__reset(&returning->scratch);
    struct arena *arena = &returning->scratch.arena;
    struct vector *columns = arena_array(arena, struct vector, node->plan->column_count);
    for (unsigned i = 0; i < node->plan->column_count; i++) {
        TRY(px__eval(node->ex, node->plan->modify.returning[i], in, arena, &columns[i]));
    }
    return row_store__add(&returning->rows, columns, in->row_count);
}

bool
returning__is_due(const struct returning *returning, const struct node *node)
{
    return node->plan->modify.is_paced && returning->next < row_store__count(&returning->rows);
}

enum status
returning__next(struct returning *returning, struct node *node, struct batch **batch_out)
{
    if (returning->next == row_store__count(&returning->rows)) {
        return STATUS_OK;
    }
    TRY(row_store__lend(&returning->rows, &returning->reader, returning->next,
                        node->out.columns, &node->out.row_count));
    returning->next += node->out.row_count;
    *batch_out = &node->out;
    return STATUS_OK;
}
