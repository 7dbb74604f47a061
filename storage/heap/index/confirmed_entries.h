/* confirmed_entries.h: index entries that a scan can trust without a visit to the heap.
 *
 * An entry alone proves nothing (rule 8). A scan confirms it when the row's newest version is
 * committed and has the entry's key. The note of the leaf (page/page_note.h) keeps a bit for
 * each mark (btree_page_mark()) whose entries are all confirmed, and one CSN as of which they
 * all hold.
 *
 * Promises: a snapshot sees a version with the key of each entry that holds for it: the note is
 *           not newer than the snapshot, and the row has lost no key since (key_losses.h).
 * Does not: confirm long keys, or entries of temporary tables, whose commits have no CSN.
 * Thread:   a session's, outside the gate.
 * See:      docs/adr/0107-index-only-scans.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/index/key_losses.h"

struct leaf_note {
    struct csn as_of;
    uint64_t stamps_mask; /* names the stamps that tell of later losses */
    uint8_t marks[];      /* a bit for each */
};

struct confirmer {
    const struct heap *heap;
    const struct btree_cursor *cursor; /* which copies notes */
    const struct loss_stamps *stamps;  /* NULL: nothing is confirmed */
    struct csn snapshot;
    struct buf found;      /* uint16_t: entries of the cursor that are not in the note yet */
    struct csn found_from; /* they hold as of this CSN, and of any up to the snapshot */
};

/* Is due whenever the caller's snapshot may have changed. */
void confirmer_begin(struct confirmer *confirmer, const struct heap *heap,
                     const struct btree_cursor *cursor, struct csn snapshot);
/* `no` counts the entries that the cursor has in hand. */
bool confirmer_holds(const struct confirmer *confirmer, unsigned no);
/* Fetches what confirmer_holds() will read for these entries into the processor's cache. */
void confirmer_prefetch(const struct confirmer *confirmer, unsigned first, unsigned end);
/* The snapshot sees this version of the entry's row, and it has the entry's key. */
void confirmer_add(struct confirmer *confirmer, unsigned no, const struct version *version);
/* Puts what was added into the leaf's note, unless the leaf is busy. It is due before the
 * cursor moves or the snapshot changes. Entries wait if the next one has the same mark. */
MUST_CHECK enum status confirmer_flush(struct confirmer *confirmer, struct diag *diag);
/* Drops the entries that wait. It is due when the cursor moves or starts again. */
void confirmer_forget(struct confirmer *confirmer);
