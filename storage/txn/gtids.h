/* gtids.h: which transactions the log committed: one bit for each number that a primary gave.
 *
 * Promises: the newest GTID_BLOCKS_MAX * GTID_BLOCK_NUMBERS = 67 million numbers are known: at
 *           10,000 commits a second an hour and a half and more, also with one number in four
 *           lost to aborts. The same on every node at the same applied index: what is forgotten
 *           is a function of the log alone, no clock is asked. Memory is bounded by 9 MiB.
 * Picture:  a ring of blocks in the order in which the log first named them, hence by term:
 *
 *   forgotten | (1-7, term 3, numbers 4096..8191) (.. 8192..12287) (2-9, term 4, 0..4095) ->
 *             ^ the newest term and number that were ever forgotten
 *
 * Thread:   none of its own; the caller's mutex (store.state_mu).
 * See:      storage/txn/README.md "Outcomes", docs/format/store_meta.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/status.h"
#include "storage/ids.h"

#define GTID_BLOCK_NUMBERS 4096u
#define GTID_BLOCK_WORDS (GTID_BLOCK_NUMBERS / 64)
#define GTID_BLOCKS_MAX 16384u /* a power of 2 */

struct gtid_block {
    uint64_t origin, incarnation, term;
    uint64_t first;   /* number of its first bit */
    uint64_t changed; /* gtids.changes at its last change */
};

struct gtids {
    struct gtid_block *blocks; /* a ring of GTID_BLOCKS_MAX, and its bits: 1 is committed */
    uint64_t (*bits)[GTID_BLOCK_WORDS];
    uint64_t first, count; /* position of the oldest, counted from the first ever */
    uint64_t changes;
    uint64_t last_number; /* the highest that was committed */
    struct {
        uint64_t term, number; /* up to here only "committed" is known */
    } forgotten;
};

void gtids_init(struct gtids *gtids);
void gtids_deinit(struct gtids *gtids);
void gtids_add(struct gtids *gtids, struct gtid gtid); /* the log committed it */
bool gtids_committed(const struct gtids *gtids, struct gtid gtid);
/* The same, whoever gave the number and in whichever term. */
bool gtids_has_number(const struct gtids *gtids, uint64_t number);
/* Of one that is not known as committed: may it have been, longer ago? */
bool gtids_forgot(const struct gtids *gtids, struct gtid gtid);

/* A table on its way to a checkpoint, encoded a piece at a time while it changes. */
struct gtids_image {
    struct buf bytes;
    uint64_t begin, end; /* positions encoded; some may be forgotten by now */
    uint64_t changes;    /* gtids.changes when it began: later ones are encoded again */
    struct gtid_block last;
};

#define GTIDS_IMAGE_INIT ((struct gtids_image){0})
void gtids_image_deinit(struct gtids_image *image);
/* Encodes up to `count` more blocks; true: that was all there are now. */
bool gtids_image_add(struct gtids_image *image, const struct gtids *gtids, uint64_t count);
/* What the image lacks, and all of it to `out`. */
void gtids_save(struct gtids_image *image, const struct gtids *gtids, struct buf *out);
/* Into a table that is new. */
MUST_CHECK enum status gtids_load(struct gtids *gtids, struct reader *in, struct diag *diag);
