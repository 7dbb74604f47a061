/* discard.h: the values of dropped columns leave the state, so that each node can erase them.
 *
 * Promises: a row counts in the state hash as if its discarded columns were NULL, whether the
 *           node has erased their values or not. A reference to a long value stays in the row.
 *           Each piece of that value may give way to a stub, which counts as the piece did.
 *           So nodes that have erased and nodes that have not can exchange rows and pieces.
 * Thread:   any.
 * See:      docs/adr/0087-discarded-columns.md, storage/vacuum/erase.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

#define PIECE_STUB_BYTES 32 /* the piece's term of the hash, and a checksum of that */

/* row_hash() or piece_hash() of table_apply.h, as the heap holds rows or pieces. */
struct hash128 heap_row_hash(const struct heap *heap, struct row_id row, struct slice tuple);

/* ---- what takes the place of discarded bytes ---- */
/* False: the tuple has nothing to erase. Else `out` holds the shorter tuple. */
bool tuple_without_discarded(const struct table_definition *definition, struct slice tuple,
                             struct buf *out);
void piece_make_stub(struct object_id table, struct row_id piece, struct slice bytes,
                     uint8_t stub_out[PIECE_STUB_BYTES]);

/* ---- EFFECT_DISCARD; outside the gate ---- */
/* Gives the table its new definition. The caller adds *change_out to the hash of the rows. */
MUST_CHECK enum status discard_apply(const struct heap *heap, struct xid xid,
                                     const struct effect *effect, struct hash128 *change_out,
                                     struct diag *diag);
