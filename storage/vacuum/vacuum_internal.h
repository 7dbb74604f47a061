/* vacuum_internal.h: one vacuum of one heap, as the files of this folder share it.
 *
 * It takes away versions that were superseded or deleted at or below its horizon, and those
 * undone by transactions that had ended when it began. The horizon advances only while no page
 * waits for its second look, so both looks at a page find the same.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/key_list.h"
#include "storage/heap/long_value.h"
#include "storage/heap/table_internal.h"

#define INDEXES_MAX 256

struct dead {
    unsigned line;
    struct version version; /* tuple borrowed from the pinned page */
};

/* A page whose dead versions still have index entries. */
struct unfinished {
    struct page_no no;
    uint64_t epoch; /* in which it was last changed, or later */
};

struct vacuum {
    struct store *store;
    struct generation *table;
    struct heap heap;
    struct csn horizon;
    uint64_t advanced_at;   /* pages scanned when the horizon was taken */
    uint64_t first_running; /* xid: those below had ended when the vacuum began */
    struct waiter *waiter;
    struct warm warm;
    struct vacuum_result *result;

    struct page *page; /* at hand, pinned */
    struct dead *dead;
    unsigned dead_count;

    /* Entries to be removed, by index, and the pages that wait for that. */
    struct generation *indexes[INDEXES_MAX];
    struct key_list *entries;
    unsigned index_count;
    size_t entry_count, entry_bytes;
    struct unfinished *unfinished;
    size_t unfinished_count, unfinished_capacity;
    struct buf key, other_key;
    struct key_source key_source; /* of one index entry */

    /* What is left on the pages it has seen. */
    uint64_t oldest_xid;    /* lowest that a version names; at first: first_running */
    uint64_t changed_since; /* the next vacuum must look at pages changed since this epoch */
    int64_t dead_before, dead_left; /* body.dead_rows at the start; ended, but needed by some */
};

/* Is it dead now? Some that are were not when the vacuum began. */
static inline bool
vacuum__is_dead(const struct vacuum *vacuum, const struct version *version)
{
    return version_undone(vacuum->store, version) ||
           version_expired(vacuum->store, version, vacuum->horizon);
}

/* Does this vacuum take it away? */
static inline bool
vacuum__may_go(const struct vacuum *vacuum, const struct version *version)
{
    return version_undone(vacuum->store, version)
               ? version->xmin < vacuum->first_running
               : version_expired(vacuum->store, version, vacuum->horizon);
}

/* It ended in the past of every snapshot, and so did all that lies behind it. */
static inline bool
vacuum__has_ended(const struct vacuum *vacuum, const struct version *version)
{
    return !version_undone(vacuum->store, version) &&
           version_expired(vacuum->store, version, vacuum->horizon);
}

/* ---- entries.c ---- */
/* Notes the index entries that only this dead version of its row needs. */
MUST_CHECK enum status vacuum__collect_entries(struct vacuum *vacuum, const struct dead *dead,
                                               struct diag *diag);
/* Removes all that were noted, each index in the order of its keys. */
MUST_CHECK enum status vacuum__remove_entries(struct vacuum *vacuum, struct diag *diag);

/* ---- dead_terms.c ---- */
/* Removes at once the entries of an inverted index that only this dead version needs. */
MUST_CHECK enum status vacuum__remove_terms(struct vacuum *vacuum,
                                            const struct generation *index,
                                            const struct dead *dead, struct diag *diag);

/* ---- unlink.c ---- */
/* Afterwards the version is in no chain, unless it is undone and the row's head. */
MUST_CHECK enum status vacuum__unlink(struct vacuum *vacuum, const struct dead *dead,
                                      struct diag *diag);

MUST_CHECK enum status vacuum__check_cancel(const struct vacuum *vacuum, struct diag *diag);
