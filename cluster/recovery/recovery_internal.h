/* recovery_internal.h: the insides of struct log_recovery, for this folder only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/log.h"
#include "cluster/recovery/log_recovery.h"

/* This member as a witness, and its own witnesses: witness.c. */
struct witness {
    uint64_t
        since_term; /* the first term that it has led or caught up with in this run; or 0 */
    struct wal_end goal; /* it has caught up when its log ends here or later */
    uint64_t unheard_ids[CLUSTER_MEMBERS_MAX]; /* voters that have not testified; 0: unused */
    unsigned lacking_count;                    /* how many of those a majority still needs */
};

/* Dropped commits that may have been acknowledged: dropped.c. The log writer and the cluster
 * loop share the atomics. */
struct doubt {
    _Atomic(uint64_t) number; /* of the newest list of this run; 0: none */
    uint64_t seen_number;     /* `number` at the last review */
    atomic_bool is_unlisted;  /* a list could not be written */
    atomic_bool is_refuted;   /* by a majority of witnesses */
    atomic_bool has_alarm;
    _Atomic(uint64_t) kept_index; /* see log_recovery_note_kept(); or 0 */
};

struct log_recovery {
    struct log_recovery_options options;
    struct wal *wal; /* these two are NULL until they are attached */
    struct core *core;

    bool is_restored;
    struct buf last_copies;     /* the content of data/raft/last-copies */
    uint64_t told_agreed_index; /* the most that another member has called agreed */
    struct witness witness;
    struct doubt doubt;
    struct list tail_readings;    /* threads of lost_commits.c, the oldest first */
    atomic_uint listing_count;    /* how many of those list commits */
    _Atomic(uint64_t) lost_count; /* the commits of the latest listing */
};

/* ---- diverged.c and witness.c: the two halves of log_recovery_describe() ---- */
void recovery__tell_agreed(struct log_recovery *recovery, struct peer_message *state);
void recovery__testify(struct log_recovery *recovery, struct peer_message *state);

/* ---- forced.c ---- */
/* Has this member logged a forced list that is not agreed yet? */
bool recovery__is_forcing(const struct log_recovery *recovery);

/* ---- lost_commits.c ---- */
/* Returns the number of commits in an entry, and gives each a line unless `lines` is NULL. */
uint64_t recovery__commits_of(const struct wal_item *item, struct buf *lines);
/* Writes lost-commits.TIMELINE: the commits behind entry `shared`, as far as the log still has
 * them. 0 stands for a fork that is unknown, and lists none. Not on the cluster loop. */
MUST_CHECK enum status recovery__list_lost_commits(struct log_recovery *recovery,
                                                   uint64_t timeline, uint64_t shared,
                                                   struct diag *diag);
/* Does the same on a thread of its own. */
void recovery__start_listing(struct log_recovery *recovery, uint64_t timeline, uint64_t shared);
/* Calls `done` with a copy of `survey` that has its uncertain_count, on a thread of its own. */
void recovery__count_uncertain(struct log_recovery *recovery, const struct log_survey *survey,
                               log_survey_fn done, void *arg);
/* Frees the readings that have ended. With `waits` it waits for all of them. */
void recovery__end_readings(struct log_recovery *recovery, bool waits);
