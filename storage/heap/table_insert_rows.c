/* table_insert_rows.c: many new rows of a session. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/long_value.h"
#include "storage/heap/new_rows.h"
#include "storage/heap/serial_keys.h"
#include "storage/heap/walk.h"
#include "storage/store_shared.h"
#include "storage/txn/usage.h"

bool
table_row_joins(struct slice tuple)
{
    return row_is_small(tuple);
}

static enum status
log_rows(const struct new_rows *rows, struct diag *diag)
{
    struct xid xid;
    gate_enter(rows->heap->pages);
    enum status status = txn_row_xid(rows->txn, rows->heap->table, &xid, diag);
    if (status == STATUS_OK) {
        txn_log_insert_rows(rows->txn, rows->heap->table, rows->first, rows->tuples,
                            rows->count);
    }
    gate_leave(rows->heap->pages);
    return status;
}

static enum status
note_serial(const struct new_rows *rows, enum status status, struct diag *diag)
{
    if (status != STATUS_OK) {
        const struct row_versions row = {.new = rows->tuples[rows->failed]};
        return serial_write_row(rows->txn, rows->view, row, status, rows->result, diag);
    }
    for (unsigned i = 0; i < rows->count; i++) {
        const struct row_versions row = {.new = rows->tuples[i]};
        TRY(serial_write_row(rows->txn, rows->view, row, status, rows->result, diag));
    }
    return STATUS_OK;
}

enum status
table_insert_rows(struct txn *txn, struct object_id table, const struct slice *tuples,
                  unsigned count, struct row_id *first_out, unsigned *failed_out,
                  struct change_result *result_out, struct diag *diag)
{
    ASSERT(count > 0 && count <= TABLE_ROWS_MAX);
    *result_out = (struct change_result){.outcome = ROW_DONE};
    *failed_out = 0;
    TRY(table__check_growth(txn, table, diag));
    TRY(txn_ship_if_large(txn, diag));
    const struct table_view *view = objects_table_write(txn, table);
    if (view == NULL) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "table %u does not exist", table.v);
    }
    struct heap heap = heap_of(txn_store(txn), view->table);
    struct new_rows rows = {.heap = &heap,
                            .view = view,
                            .txn = txn,
                            .first = {atomic_fetch_add(&heap.body->next_row, count)},
                            .tuples = tuples,
                            .count = count,
                            .result = result_out};
    enum status status = new_rows_insert(&rows, diag);
    if (status == STATUS_OK) {
        status = log_rows(&rows, diag);
    }
    status = serial_is_watched(txn) ? note_serial(&rows, status, diag) : status;
    if (status != STATUS_OK) { /* they lie there, for vacuum */
        atomic_fetch_add_explicit(&heap.body->dead_rows, count, memory_order_relaxed);
    } else {
        usage_add(txn, table, USAGE_INSERTED, count);
    }
    *first_out = rows.first;
    *failed_out = rows.failed;
    return status;
}
