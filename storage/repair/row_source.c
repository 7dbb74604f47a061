/* row_source.c: rows for the repair of another member. See repair.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/walk.h"
#include "storage/repair/repair_internal.h"

#define ANSWER_BYTES_ENOUGH ((size_t)256 << 10)

enum status
row_source_open(struct row_source *source, struct store *store, struct waiter *waiter,
                struct diag *diag)
{
    struct txn_options options = {
        .isolation = ISOLATION_READ_COMMITTED, .read_only = true, .waiter = waiter};
    TRY(txn_begin(store, &options, &source->txn, diag));
    do { /* until apply has not moved between the two looks */
        txn_take_snapshot(source->txn);
        store_state_hash(store, &source->position, &source->hash);
    } while (source->position != txn_snapshot_csn(source->txn).v);
    return STATUS_OK;
}

void
row_source_close(struct row_source *source)
{
    if (source->txn != NULL) {
        txn_end_read_only(source->txn);
        source->txn = NULL;
    }
}

static enum status
append_row(const struct heap *heap, const struct txn *txn, struct row_id row, struct buf *out,
           struct diag *diag)
{
    struct walk walk;
    bool there = false;
    walk_init(&walk, heap, row, NULL);
    enum status status = walk_visible(&walk, txn, &there, diag);
    if (status == STATUS_OK && there) {
        buf_varint(out, row_word(row, walk.version.revision));
        buf_bytes(out, walk.version.tuple);
    }
    walk_end(&walk);
    return status;
}

static enum status
senseless(struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                     "the question names no rows of a table that is here");
}

/* Lowers *end_io if the answer is full before it. */
static enum status
append_ranges(const struct heap *heap, const struct txn *txn, struct reader *in,
              uint64_t *end_io, struct buf *out, struct diag *diag)
{
    for (uint64_t left = QUESTION_ROWS_MAX; reader_left(in) > 0;) {
        uint64_t first = read_varint(in), count = read_varint(in);
        if (in->failed || first > *end_io || count > *end_io - first || count > left) {
            return senseless(diag);
        }
        left -= count;
        for (struct row_id row = {first}; row.v < first + count; row.v++) {
            if (out->size >= ANSWER_BYTES_ENOUGH) {
                *end_io = row.v;
                return STATUS_OK;
            }
            TRY(append_row(heap, txn, row, out, diag));
        }
    }
    return STATUS_OK;
}

enum status
row_source_answer(struct row_source *source, struct slice question, struct buf *answer_out,
                  struct diag *diag)
{
    struct reader in = reader_make(question);
    struct object_id table = {read_u32(&in)};
    bool of_pieces = read_u8(&in) != 0;
    uint64_t end = read_u64(&in);
    const struct table_view *view = in.failed ? NULL : objects_table_read(source->txn, table);
    if (view == NULL || view->table->kind != OBJECT_TABLE) {
        return senseless(diag);
    }
    struct heap rows = heap_of(txn_store(source->txn), view->table), pieces;
    size_t end_at = answer_out->size;
    buf_u64(answer_out, 0);
    if (!of_pieces || heap_of_pieces(&rows, &pieces)) {
        TRY(append_ranges(of_pieces ? &pieces : &rows, source->txn, &in, &end, answer_out,
                          diag));
    }
    put_u64(answer_out->data + end_at, end);
    return STATUS_OK;
}
