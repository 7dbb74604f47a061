/* part_copies.h: copies of pending parts in pages, so that the log may let the parts go.
 *
 * Each copy is a whole TXN_PART entry in a space of its own. It travels with the checkpoint: to
 * a restart, to another member and into a backup.
 *
 * Promises: parts are copied in the order of the log, so every pending part up to
 *           part_copies_last() has a copy. Apply reads a copy only once a root has it.
 * Thread:   the checkpoint's, which alone changes the list, under store.state_mu; unless said.
 * See:      docs/format/store_meta.md, walk H.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/status.h"
#include "storage/ids.h"

struct store;

struct part_copy {
    uint64_t index, size_bytes;
    struct space_id space;
};

struct part_copies {
    struct part_copy *items; /* by index */
    size_t count, capacity;
    uint64_t rooted_index; /* the copies up to here are in a durable root */
};

void part_copies_deinit(struct part_copies *copies);
uint64_t part_copies_last(const struct part_copies *copies); /* 0: there is none */
void part_copies_save(const struct part_copies *copies, struct buf *out);
MUST_CHECK enum status part_copies_load(struct part_copies *copies, struct reader *in,
                                        struct diag *diag);

/* Before a cut: copies pending parts, as far as the disk has room. The log keeps the rest. */
void part_copies_make(struct store *store);
/* Drops the copies of transactions that have ended, and those that no root has. */
void part_copies_sweep(struct store *store);
/* The root of the cut is durable. */
void part_copies_note_root(struct store *store);

/* Apply: appends the entry of a pending part, from its copy or else from the log. */
MUST_CHECK enum status part_copies_read(struct store *store, uint64_t index,
                                        struct buf *bytes_out, struct diag *diag);
bool part_copies_use(struct store *store, struct space_id space); /* any thread */
