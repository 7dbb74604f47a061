/* new_rows.h: rows that come to a table together, with consecutive numbers. For storage/heap
 * only: sessions insert them (table_insert_rows()), apply repeats it (EFFECT_INSERT_ROWS).
 *
 * Promises: as for single rows, versions come first, then the row map, then index entries.
 *           An entry that raises a question (its key is there, somebody must be waited for) is
 *           put off until all others are in, and then asked about in the order of the rows: so
 *           the error is that of the first row that has one, as if they had come one by one.
 *           While a row waits, the rows after it keep nobody from their keys (key_claims.h).
 * Does not: undo anything, write redo, or look at what the row map has for these numbers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

struct new_rows {
    const struct heap *heap;
    const struct table_view *view;
    struct txn *txn; /* NULL at apply */
    struct xid xid;  /* of apply */
    uint32_t writer; /* at apply */
    struct row_id first;
    const struct slice *tuples;
    unsigned count;
    struct change_result *result; /* NULL at apply */
    unsigned failed;              /* out: the row that an error is about */
};
MUST_CHECK enum status new_rows_insert(struct new_rows *rows, struct diag *diag);
/* Only the entries, of rows that were inserted through a view without these indexes. */
MUST_CHECK enum status new_rows_add_entries(struct new_rows *rows, struct diag *diag);
