/* placed.h: where pages lie that were written since the newest durable root.
 *
 * Promises: finds the newest place of a page; two tables keep the epoch of a running checkpoint
 *           and the current one apart, so that a change in one never shows in the other. No
 *           call holds a lock for longer than it takes to go through one of 256 parts.
 * Does not: read or write maps, or know which pages are still wanted.
 * Owns:     the slots that it names: no root has them. Borrows: slots.
 * Thread:   any; those under "checkpoints": the checkpoint.
 *
 *     look for a page:  current epoch's table -> the other table -> the map of the newest root
 *     a checkpoint:     cut: the tables change roles | merges the older into the maps | done
 *     it was refused:   the older table stays, below the current one, until the next cut
 *
 * An entry without a slot says that the page is on its way to disk, or that this failed: it is
 * in memory.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "storage/page/page_map.h"
#include "storage/page/slots.h"
#include <stdatomic.h>

#define PLACED_PARTS 256u

struct placed_page {
    uint32_t space, no; /* space 0: nothing here */
    struct page_ref ref;
};

struct placed_table { /* open addressing; nothing is ever taken out of it */
    struct placed_page *entries;
    uint32_t size, count;
};

struct placed_part {
    _Alignas(64) struct mutex mu;  /* guards both */
    struct placed_table tables[2]; /* by parity of the epoch */
};

struct placed {
    struct placed_part *parts;
    struct slots *slots;
    _Atomic(uint64_t) epochs; /* current epoch << 1 | a checkpoint of the one before runs */
    _Atomic(uint64_t) count;  /* entries in all tables */
};

void placed_init(struct placed *placed, struct slots *slots, uint64_t epoch);
void placed_deinit(struct placed *placed);

/* False: ask the map. */
bool placed_find(struct placed *placed, uint32_t space, uint32_t no, struct page_ref *ref_out);
/* Before an image of `epoch` is written. The slot that the page has in that epoch's table
 * leaves the table, to be written again; SLOT_NONE: it has none. */
uint32_t placed_take_back(struct placed *placed, uint32_t space, uint32_t no, uint64_t epoch);
/* Afterwards. The birth is filled in. */
void placed_put(struct placed *placed, uint32_t space, uint32_t no, uint64_t epoch,
                struct page_ref ref);
/* Is an image of `epoch` one that the running checkpoint takes? */
bool placed_for_cut(const struct placed *placed, uint64_t epoch);
uint64_t placed_epoch(const struct placed *placed);

/* ---- checkpoints ---- */
/* Before a cut: what a refused checkpoint has left goes to the current epoch. */
void placed_fold(struct placed *placed);
void placed_cut(struct placed *placed);
/* What the cut's table says, sorted by space and number; the caller frees. No page of the cut
 * is on its way to disk any more. */
struct placed_page *placed_list(struct placed *placed, size_t *count_out);
/* The maps say it now. */
void placed_done(struct placed *placed);
void placed_failed(struct placed *placed);
/* Between checkpoints: frees the slots of the spaces `ids`, which are sorted. */
void placed_free_spaces(struct placed *placed, const uint32_t *ids, size_t id_count);
/* Calls `see` for each entry with a slot; stops when that answers false. For checks. */
bool placed_each(struct placed *placed, bool (*see)(void *arg, const struct placed_page *page),
                 void *arg);
