/* vacuum_internal.h: one vacuum of one heap, as the files of this folder share it.
 *
 * It takes away versions that were superseded or deleted at or below its horizon, and those
 * undone by transactions that had ended when it began. The horizon advances only while no page
 * waits for its second look, so both looks at a page find the same.
 *
 * A commit that changes only temporary tables gets no new CSN, so it may end versions at the
 * horizon while the vacuum runs. These are told by their xids, and left to the next vacuum.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/key_list.h"
#include "storage/heap/long_value.h"
#include "storage/heap/version.h"
#include "storage/vacuum/long_chains.h"

#define COLLECTED_BYTES_MAX ((size_t)16 << 20) /* collected before they are removed */

struct dead {
    unsigned line;
    struct version version; /* tuple borrowed from the pinned page */
};

/* A page whose dead versions still have index entries. */
struct unfinished {
    struct page_no no;
    uint64_t epoch; /* in which it was last changed, or later */
};

struct page_list {
    struct unfinished *items;
    size_t count, capacity;
};

struct vacuum {
    struct store *store;
    struct generation *table;
    struct heap heap;
    struct csn horizon;
    uint64_t advanced_at;   /* pages scanned when the horizon was taken */
    uint64_t first_running; /* xid: those below had ended when the vacuum began */
    uint64_t xmax_end;      /* xid: versions that were ended from here on stay */
    struct waiter *waiter;
    uint32_t reached; /* pages before this one have had their first look */
    bool waits;       /* for another vacuum or a fill that has the table */
    struct warm warm;
    struct vacuum_result *result;

    struct page *page; /* at hand, pinned */
    struct dead *dead;
    unsigned dead_count;

    /* Entries to be removed, by index, and the pages that wait for that. */
    struct generation **indexes;
    struct key_list *entries;
    unsigned index_count;
    size_t entry_count, entry_bytes;
    struct page_list unfinished;
    struct buf key, other_key;
    struct key_source key_source; /* of one index entry */
    struct long_chains chains;

    /* Rows whose entries must be searched for, where, and the pages that wait for that. */
    struct term_set sweep_rows;
    bool *sweeps; /* by index */
    struct page_list unswept;

    /* What is left on the pages it has seen. */
    uint64_t oldest_xid;    /* lowest that a version names; at first: first_running */
    uint64_t changed_since; /* the next vacuum must look at pages changed since this epoch */
    int64_t dead_before, dead_left; /* body.dead_rows at the start; ended, but needed by some */
    int64_t open_left;              /* these two as in struct body */
    uint64_t open_xid;
};

static inline bool
vacuum__has_expired(const struct vacuum *vacuum, const struct version *version)
{
    return version->xmax < vacuum->xmax_end &&
           version_expired(vacuum->store, version, vacuum->horizon);
}

/* Is it dead now? Some that are were not when the vacuum began. */
static inline bool
vacuum__is_dead(const struct vacuum *vacuum, const struct version *version)
{
    return version_undone(vacuum->store, version) || vacuum__has_expired(vacuum, version);
}

/* Does this vacuum take it away? */
static inline bool
vacuum__may_go(const struct vacuum *vacuum, const struct version *version)
{
    return version_undone(vacuum->store, version) ? version->xmin < vacuum->first_running
                                                  : vacuum__has_expired(vacuum, version);
}

/* It ended in the past of every snapshot, and so did all that lies behind it. */
static inline bool
vacuum__has_ended(const struct vacuum *vacuum, const struct version *version)
{
    return !version_undone(vacuum->store, version) && vacuum__has_expired(vacuum, version);
}

/* ---- living.c ---- */
/* The answer of a visit inside the gate that must be made outside. */
#define VISIT_OUTSIDE STATUS_CONFLICT

/* Visits of one row's living versions, for one question about one index. */
struct living {
    struct vacuum *vacuum;
    const struct index_definition *definition;
    struct row_id row;
    enum status (*visit)(void *arg, struct slice tuple, bool in_gate, struct diag *diag);
    /* Answers as far as it can from the keys that are noted for a long chain. */
    void (*recall)(void *arg, struct indexed_row of, bool in_gate);
    void *arg;
    bool answered;            /* set by `visit` or `recall`: no other version matters */
    struct csn covered;       /* versions committed up to here are not visited; 0: all are */
    uint64_t versions_walked; /* by the last walk */
    /* The head at the last walk outside the gate, and its page, pinned; NULL: there is none. */
    struct version mark;
    struct page *mark_page;
    bool stops_if_long; /* the notes will walk a long chain */
};
/* Visits the versions that no earlier call outside the gate has covered. */
MUST_CHECK enum status vacuum__visit_living(struct living *living, bool in_gate,
                                            struct diag *diag);
/* The same outside the gate, but a long chain is not walked: a version that has not committed
 * may be overlooked. */
MUST_CHECK enum status vacuum__guess_living(struct living *living, struct diag *diag);
/* Is due before the next question, and at the end. */
void vacuum__forget_living(struct living *living);

/* ---- sweep.c ---- */
/* Can the keys of this dead version be computed from it? */
bool vacuum__knows_keys(const struct vacuum *vacuum, const struct generation *index,
                        const struct version *version);
/* Notes the dead of the page at hand whose keys are unknown. False: there are none. */
bool vacuum__note_for_sweep(struct vacuum *vacuum);
/* Removes the entries of the noted rows that no living version needs. */
MUST_CHECK enum status vacuum__sweep(struct vacuum *vacuum, struct diag *diag);

/* ---- entries.c ---- */
/* Removes the entries of the sorted list that no living version needs. */
MUST_CHECK enum status vacuum__remove_keys(struct vacuum *vacuum,
                                           const struct generation *index,
                                           const struct key_list *list, struct diag *diag);
/* Notes the index entries that only this dead version of its row needs. `dead` is one of
 * vacuum->dead, and those before it have had their turn. */
MUST_CHECK enum status vacuum__collect_entries(struct vacuum *vacuum, const struct dead *dead,
                                               struct diag *diag);
/* Removes all that were noted, each index in the order of its keys. */
MUST_CHECK enum status vacuum__remove_entries(struct vacuum *vacuum, struct diag *diag);

/* ---- dead_terms.c ---- */
/* Removes the row's entries for those of the sorted terms that no living version has. The set
 * is empty afterwards. */
MUST_CHECK enum status vacuum__remove_terms(struct vacuum *vacuum,
                                            const struct generation *index, struct row_id row,
                                            struct term_set *terms, struct diag *diag);

/* ---- unlink.c ---- */
/* Afterwards the version is in no chain, unless it is undone and the row's head. */
MUST_CHECK enum status vacuum__unlink(struct vacuum *vacuum, const struct dead *dead,
                                      struct diag *diag);

/* Also reports the progress, which may rest, and waits for room on disk: nothing is latched. */
MUST_CHECK enum status vacuum__check_cancel(const struct vacuum *vacuum, struct diag *diag);

/* ---- compact.c ---- */
/* Fails after a cancel. STATUS_NOT_FOUND leaves the diag alone: a DROP, a TRUNCATE or a rewrite
 * has made the pages worthless. */
MUST_CHECK enum status vacuum__check_wanted(const struct heap *rows, struct waiter *waiter,
                                            struct diag *diag);
