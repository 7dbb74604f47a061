/* wal.h: the Raft log of this member, in memory and in segments of data/wal/.
 *
 * Promises: entries become durable as a prefix, in groups: while one group is written and
 *           synced the next one fills. wal_durable_index() never counts an entry that was
 *           truncated. At open a torn tail (bytes of a write that was never synced) is cut;
 *           anything else that fails its check, and a segment that is gone, is STATUS_CORRUPT.
 *           A log that ends before its synced mark opens, and is short (wal_is_short()).
 *           Recent entries are in memory (bounded bytes), older ones are read from segments.
 * Does not: decide what is agreed, or look into entries.
 * Owns:     the segment files and their mark, its writer (a worker).  Borrows: env.
 * Thread:   append, truncate, retain, write here: one thread (the cluster loop). Reads,
 *           observers and wal_wait_durable(): any. Callbacks: the writer's thread.
 * Fails:    any failed write or sync latches damage: on_damage() is called once, nothing
 *           becomes durable after it. STATUS_LIMIT (a full disk) does so only when it has
 *           lasted for 10 s.
 * See:      docs/format/log.md, docs/rules.md ("Damage").
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/slice.h"
#include "base/status.h"

#define WAL_SEGMENT_BYTES_MIN ((uint64_t)4 << 20)
#define WAL_SEGMENT_BYTES_DEFAULT ((uint64_t)16 << 20)
#define WAL_CACHE_BYTES_DEFAULT ((size_t)32 << 20)

struct wal;

/* The newest terms, each with its first entry, oldest first: they tell the term of an entry
 * also where the log has let it go. Two logs that agree on the term of an entry are the same
 * up to there, for no two leaders ever share a term. */
#define WAL_PAST_MAX 28U
struct wal_term_run {
    uint64_t first_index, term;
};
struct wal_past {
    struct wal_term_run runs[WAL_PAST_MAX];
    unsigned count;
};

/* The last entry of a log. */
struct wal_end {
    uint64_t term, index;
};

/* Raft's order of logs. */
static inline bool
wal_end_precedes(struct wal_end a, struct wal_end b)
{
    return a.term < b.term || (a.term == b.term && a.index < b.index);
}

/* Can a member whose log ends at `last` go on with a log that begins at `first`? That log must
 * also have the member's last entry, because the two logs are compared by it. */
static inline bool
log_leads_on(uint64_t first, uint64_t last)
{
    return first == 1 || first <= last;
}

/* An entry, immutable once appended; shared by count. */
struct wal_item {
    _Atomic(uint32_t) refs;
    uint8_t type; /* of the consensus core: command, barrier, change */
    uint64_t index, term;
    struct slice bytes;
    void *owned; /* what memory_free() takes with the item; NULL: bytes lie behind the item */
};

/* One reference, index 0 (given by wal_append). */
struct wal_item *wal_item_copy(uint8_t type, uint64_t term, struct slice bytes);
/* Takes the memory of `bytes`, which is empty afterwards. */
struct wal_item *wal_item_take(uint8_t type, uint64_t term, struct buf *bytes);
struct wal_item *wal_item_ref(struct wal_item *item);
void wal_item_unref(struct wal_item *item);

struct wal_options {
    struct env *env;
    const char *dir;        /* is there, its name durable */
    const char *mark_dir;   /* keeps the newest segment's number, away from the segments */
    uint64_t segment_bytes; /* 0: default */
    size_t cache_bytes;     /* 0: default */
    uint64_t first_index;   /* of a log that is new */
    struct wal_past past;   /* of the entries before it, where a log is new */
    uint8_t marked_type;    /* see wal_marked() */
    uint64_t owner_id; /* the Raft id that the synced mark is of; 0: there is no such mark */
    /* The synced mark is synced in the background, with such pauses. 0: before entries count as
     * durable. */
    int64_t mark_sync_interval_ms;
    /* Entries that were truncated or set aside, before the disk forgets them; they are
     * borrowed. May be NULL. */
    void (*on_dropped)(void *arg, struct wal_item *const *items, size_t count);
    void (*on_durable)(void *arg);
    void (*on_damage)(void *arg, const struct diag *diag);
    void *arg;
};

/* Reads the whole log; every segment is synced before this returns. */
MUST_CHECK enum status wal_open(const struct wal_options *options, struct wal **wal_out,
                                struct diag *diag);
MUST_CHECK enum status wal_start(struct wal *wal, struct diag *diag);
void wal_stop(struct wal *wal);  /* what was appended is durable then, or the log damaged */
void wal_close(struct wal *wal); /* takes wal, stopped; NULL is fine */

/* ---- the growing end ---- */
/* Takes item and numbers it last + 1. */
void wal_append(struct wal *wal, struct wal_item *item);
/* Lets the writer know of what was appended or truncated. */
void wal_flush(struct wal *wal);
/* In its place, for a thread that has nothing else to do until that is durable: writes and
 * syncs on the calling thread, and does not call on_durable(). False: the writer does it. */
MUST_CHECK bool wal_write_here(struct wal *wal);
/* Forgets `index` and all behind it; they were never agreed. */
void wal_truncate(struct wal *wal, uint64_t index);
/* Gives the entries from `index` on to on_dropped(), as far as they are in memory; they stay in
 * the log. wal_truncate() does so by itself. */
void wal_set_aside(struct wal *wal, uint64_t index);
/* The term whose leader this member is or follows; 0: none. The synced mark keeps it. */
void wal_note_served_term(struct wal *wal, uint64_t term);
/* Writes what was appended, on the calling thread. Before wal_start() only. */
MUST_CHECK enum status wal_write_now(struct wal *wal, struct diag *diag);
/* Forgets all behind `index`, durably, though it was agreed (rule 14). Before wal_start()
 * only. */
MUST_CHECK enum status wal_rewind(struct wal *wal, uint64_t index, struct diag *diag);
/* Entries up to `index` are agreed: the log keeps that in mind, across restarts, with what is
 * written next. */
void wal_note_agreed(struct wal *wal, uint64_t index);
/* Segments that hold only entries below `keep_index` may go while the log has more than
 * `keep_bytes` and a segment. */
void wal_retain(struct wal *wal, uint64_t keep_index, uint64_t keep_bytes);

/* ---- reading ---- */
/* Up to `count_max` entries from `index` on, as references; a run ends before an entry that is
 * not there, and after `bytes_max` bytes (but holds one entry at least).
 * STATUS_NOT_FOUND: index lies outside the log. */
MUST_CHECK enum status wal_read(struct wal *wal, uint64_t index, unsigned count_max,
                                size_t bytes_max, struct wal_item **items_out,
                                unsigned *count_out, struct diag *diag);
/* The same, of what is in memory. STATUS_AGAIN: `index` must be read from disk. */
MUST_CHECK enum status wal_read_cached(struct wal *wal, uint64_t index, unsigned count_max,
                                       size_t bytes_max, struct wal_item **items_out,
                                       unsigned *count_out);
uint64_t wal_term_of(struct wal *wal, uint64_t index); /* 0: not there */
/* Also of an entry that the log has let go. 0: too long ago, or not there yet. */
uint64_t wal_past_term_of(struct wal *wal, uint64_t index);
void wal_past(struct wal *wal, uint64_t index, struct wal_past *past_out); /* up to index */
void wal_past_encode(const struct wal_past *past, struct buf *out);        /* appends */
MUST_CHECK enum status wal_past_decode(struct slice bytes, struct wal_past *past_out,
                                       struct diag *diag);
uint64_t wal_first_index(struct wal *wal);
uint64_t wal_last_index(struct wal *wal);
uint64_t wal_durable_index(struct wal *wal);
/* As last noted, in this run or before it; it may be behind what is agreed. */
uint64_t wal_agreed_index(struct wal *wal);
uint64_t wal_bytes(struct wal *wal); /* of its segments on disk */
/* How many bytes of log follow entry `index`. The figure is exact for a few recent entries, and
 * else within two groups. Entries that the log has let go do not count. */
uint64_t wal_bytes_after(struct wal *wal, uint64_t index);
/* True: the disk has lost entries that were synced, and the durable log has not come as far
 * again. That holds across restarts. `end_out`, which may be NULL: where the log ended. */
bool wal_is_short(struct wal *wal, struct wal_end *end_out);
/* The term that the last run served when it ended, and how far its log is known to have been
 * synced. Entries up to there may have been acknowledged unbeknown to this run. */
struct wal_end wal_last_served(const struct wal *wal);
/* The highest term of the entries that this run has truncated; 0: it has truncated none. */
uint64_t wal_dropped_term(struct wal *wal);
bool wal_damaged(struct wal *wal);
/* STATUS_IO once damage is latched. */
MUST_CHECK enum status wal_wait_durable(struct wal *wal, uint64_t index, struct diag *diag);
/* Indexes of the entries of options.marked_type that are in the log, newest last; returns how
 * many were written to `indexes`, the newest when there are more than `count_max`. */
unsigned wal_marked(struct wal *wal, uint64_t *indexes, unsigned count_max);
