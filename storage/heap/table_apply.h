/* table_apply.h: changing tables because the log says so, and what the object directory needs
 * of the heap. For storage/ only.
 *
 * Promises: an effect is applied as walks B to D say: a fresh version carrying the local
 *           apply xid is linked over aborted heads, index entries follow for changed keys, no
 *           unique check, no lock, no redo. The caller makes the xid committed afterwards.
 *           The same effect applied again after a crash (its earlier version aborted by then)
 *           gives the same rows.
 * Does not: move xids, CSNs, hashes or marks: the caller does (rule 6). Only the row id mark
 *           is raised here, before an insert.
 * Thread:   apply, or its workers, each with rows of its own. Not inside the gate: it enters
 *           and leaves by itself, as often as it needs pages.
 * Fails:    STATUS_CORRUPT for divergence (a missing target of UPDATE or DELETE, a live target
 * of INSERT, an unknown table); STATUS_IO, STATUS_LIMIT 53100 from the pages.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "proto/entry.h"
#include "storage/heap/table.h"

/* Who applies effects, and to which table. */
struct applier {
    struct store *store;
    struct xid xid;
    /* The xids from this one up to `xid` count as committed: they are of earlier entries that
     * were applied ahead together with this one. */
    struct xid first_xid;
    const struct table_view *view; /* only the indexes in it get entries */
    bool is_in_log_order;          /* see struct heap */
};
struct heap applier_heap(const struct applier *applier);

/* EFFECT_INSERT, UPDATE or DELETE of a row. `old_out` (not NULL) is cleared, then holds the
 * tuple superseded as this node stored it: subtract its hash. It stays empty for INSERT and for
 * a row that a table under repair lacks: an UPDATE then inserts, a DELETE does nothing. The
 * caller knows `xid` is its own; versions of it count as live. */
MUST_CHECK enum status table_apply_row(const struct applier *applier,
                                       const struct effect *effect, struct buf *old_out,
                                       struct diag *diag);

/* EFFECT_INSERT_ROWS. `hash_out`: the sum of the rows' hashes. */
MUST_CHECK enum status table_apply_rows(const struct applier *applier,
                                        const struct effect *effect, struct hash128 *hash_out,
                                        struct diag *diag);

/* The index entries of an EFFECT_INSERT or EFFECT_INSERT_ROWS whose rows are in place. */
MUST_CHECK enum status table_apply_entries(const struct applier *applier,
                                           const struct effect *effect, struct diag *diag);

MUST_CHECK enum status table_apply__entries_of_rows(const struct applier *applier,
                                                    const struct effect *effect,
                                                    struct diag *diag);

/* As table_apply_row() for a piece of a long value, as if it were a row: EFFECT_INSERT or
 * DELETE. */
MUST_CHECK enum status table_apply_piece(const struct applier *applier,
                                         const struct effect *effect, struct buf *old_out,
                                         struct diag *diag);

/* Each step reads the pages that the step before has asked the disk for. */
enum prefetch_step { PREFETCH_ROW_MAP, PREFETCH_VERSION, PREFETCH_LEAVES, PREFETCH_STEPS };
/* Asks the disk for pages that table_apply_row() will need, as far as the applied state tells.
 * An effect's bytes must be empty unless they have the layout that its table has now. */
void table_prefetch(struct store *store, const struct effect *effect, enum prefetch_step step);

/* Fills the new index `definition->index` (its generation, made by `xid`, exists in the object
 * directory and is linked to its table) from the table's newest live rows: those committed or
 * made by `xid`. Waits for room as rows do; an index that cannot be built is invalid then, and
 * that is STATUS_OK. That of a large table is left to store_fill_indexes(). */
MUST_CHECK enum status table_apply_index_build(struct store *store, struct xid xid,
                                               const struct index_definition *definition,
                                               struct diag *diag);

/* What the heap keeps in memory for the body of a table (free space, insert targets). The
 * object directory holds the pointer: made with the body (also at open), deleted with it. A new
 * space is empty: heap, row map and index need nothing but space_create() in the gate. */
struct table_memory;
struct table_memory *table_memory_new(void);
void table_memory_delete(struct table_memory *memory); /* takes memory; NULL is fine */

/* What a row, or a piece of a long value, adds to the state hash (discard.c). Any thread. */
struct hash128 row_hash(const struct table_definition *definition, struct object_id table,
                        struct row_id row, struct slice tuple);
struct hash128 piece_hash(struct object_id table, struct row_id piece, struct slice bytes);
