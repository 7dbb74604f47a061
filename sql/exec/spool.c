/* spool.c: see spool.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spool.h"
#include "sql/exec/spill.h"

struct spool {
    struct execution *ex; /* has no operators; its arena holds the spool */
    struct row_store rows;
    struct store_reader reader;
    uint64_t next; /* row to give */
    struct batch out;
};

struct spool *
spool_new(struct sql_context *cx, const struct batch *like)
{
    static const struct plan no_plan;
    struct execution *ex = execution__make(cx, &no_plan);
    struct spool *spool = arena_new(&ex->arena, struct spool);
    unsigned count = like->column_count;
    const struct type **types = arena_array(&ex->arena, const struct type *, count + 1);
    for (unsigned c = 0; c < count; c++) {
        types[c] = like->columns[c].type;
    }
    spool->ex = ex;
    spool->out.column_count = count;
    spool->out.columns = arena_array(&ex->arena, struct vector, count + 1);
    row_store__init(&spool->rows, ex, types, count);
    return spool;
}

void
spool_delete(struct spool *spool)
{
    if (spool != NULL) {
        store_reader__deinit(&spool->reader);
        row_store__deinit(&spool->rows);
        execution_close(spool->ex);
    }
}

enum status
spool_add(struct spool *spool, const struct batch *batch)
{
    return row_store__add(&spool->rows, batch->columns, batch->row_count);
}

enum status
spool_next(struct spool *spool, struct batch **batch_out)
{
    *batch_out = NULL;
    if (spool->next == row_store__count(&spool->rows)) {
        return STATUS_OK;
    }
    TRY(row_store__lend(&spool->rows, &spool->reader, spool->next, spool->out.columns,
                        &spool->out.row_count));
    spool->next += spool->out.row_count;
    *batch_out = &spool->out;
    return STATUS_OK;
}
