/* wide_row.h: rows that have too many columns for a page.
 *
 * Promises: the whole tuple of such a row is stored as one long value. The page and the log
 *           have a stand-in (tuple.h) with the reference, and with copies of the columns that
 *           indexes had when the version was written. Readers of table.h get the whole tuple.
 *           Each version has its own value, so every update writes the row anew.
 * Thread:   as long_value.h; never inside the gate.
 * Fails:    as heap_value_read().
 * See:      docs/adr/0099-wide-rows.md, docs/format/tuple.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

/* Appends the whole tuple that a stand-in refers to. `txn` is as for heap_value_read(). */
MUST_CHECK enum status wide_row_read(const struct heap *table, const struct txn *txn,
                                     struct slice stand_in, struct buf *out, struct diag *diag);

/* Appends a stored tuple as its readers want it. */
MUST_CHECK static inline enum status
row_append_whole(const struct heap *table, const struct txn *txn, struct slice stored,
                 struct buf *out, struct diag *diag)
{
    if (UNLIKELY(tuple_is_stand_in(stored))) {
        return wide_row_read(table, txn, stored, out, diag);
    }
    buf_append(out, stored.data, stored.size);
    return STATUS_OK;
}

/* If *tuple is a stand-in, it becomes the whole tuple, which `space` then holds. */
MUST_CHECK enum status row_make_whole(const struct heap *table, const struct txn *txn,
                                      struct slice *tuple, struct buf *space,
                                      struct diag *diag);

/* A reader that holds this many bytes of whole tuples gives them out before it reads more. */
#define WHOLE_ROWS_BYTES_MAX ((size_t)1 << 20)

/* Makes the first *count_io rows whole, in `space`. It lowers the count if they are too large
 * together, but not below 1. */
MUST_CHECK enum status rows_make_whole(const struct heap *table, const struct txn *txn,
                                       struct row_view *rows, unsigned *count_io,
                                       struct buf *space, struct diag *diag);

/* May rows be stored in this way? Not while the cluster can go back to release 0.6.0. */
bool wide_rows_are_allowed(const struct heap *table);

/* *tuple_io is a whole tuple without lent values. It is written, and its stand-in takes its
 * place, with copies of as many columns that `is_key` marks as a page has room for. */
MUST_CHECK enum status wide_row_write(struct txn *txn, const struct heap *table,
                                      const bool *is_key, struct buf *tuple_io,
                                      struct diag *diag);

/* Updates each wide row that has a value in a column which `is_dropped` marks, and makes these
 * columns NULL. A node cannot erase them by itself, because pieces are hashed as they are. */
MUST_CHECK enum status wide_rows_clear_columns(struct txn *txn, const struct heap *table,
                                               const bool *is_dropped, struct diag *diag);
