/* log_recovery.h: what a member does when agreed log may have been lost.
 *
 * Raft assumes that a majority survives and that no disk forgets. This module covers the cases
 * in which that fails: directories that were put back to older copies, a forced recovery
 * without a majority, and the restore of a backup.
 *
 * Promises: consensus exchanges messages only with members whose agreed log was compared with
 *           this one and is the same. Entries that leave the log are kept aside, and an alarm
 *           is raised if they may have been acknowledged. Rule 14 holds.
 * Does not: keep the lists of members (roster/), or repair pages.
 * Owns:     data/raft/last-copies, the files of dropped and lost commits, the marks of a rewind
 *           and a restore once they are written, and a thread for each reading of the log's
 *           tail.  Borrows: all options, the log and the core.
 * Thread:   the cluster loop, or the thread that opens the cluster, unless said.
 * Fails:    if a later timeline cannot be noted on disk, the member leaves and `failed` is
 *           called. A list of commits that cannot be written does not stop a running member.
 * See:      cluster/recovery/README.md, docs/rules.md ("Lost copies").
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/changes.h"
#include "cluster/consensus/core.h"
#include "cluster/member_role.h"
#include "cluster/membership/formation.h"
#include "cluster/roster/roster.h"

struct log_recovery;

struct log_recovery_options {
    struct env *env;
    const char *data_dir, *raft_dir, *node_name;
    uint64_t id;                          /* of this data directory */
    uint64_t applied_index, applied_term; /* of the store as it was opened */
    uint64_t keep_bytes;
    int64_t heartbeat_ms;
    struct roster *roster;
    const struct member_role *role;
    const struct member_ops *member_ops; /* may be NULL */
    void *member_ops_arg;
    void (*failed)(void *arg, const struct diag *diag);
    void *arg;
};

/* ---- life cycle, in the order of the calls ---- */
struct log_recovery *log_recovery_new(const struct log_recovery_options *options);
/* Reads which members have the last copy of agreed entries. Comes before roster_load(). */
void log_recovery_load_last_copies(struct log_recovery *recovery);
/* In a restored directory, writes the list and the term of the cluster to be founded. */
MUST_CHECK enum status log_recovery_prepare_restored(struct log_recovery *recovery,
                                                     struct diag *diag);
/* Raises the alarm again if an earlier run has left a list of doubtful commits. */
void log_recovery_load_alarm(struct log_recovery *recovery);
void log_recovery_attach_log(struct log_recovery *recovery, struct wal *wal);
/* In a restored directory, writes the log's first entry. */
MUST_CHECK enum status log_recovery_begin_restored_log(struct log_recovery *recovery,
                                                       struct diag *diag);
/* Completes a rewind if one is due. The store is at an older root by now. */
MUST_CHECK enum status log_recovery_rewind(struct log_recovery *recovery, struct diag *diag);
void log_recovery_attach_core(struct log_recovery *recovery, struct core *core);
/* Waits for the module's threads. The cluster loop has stopped. */
void log_recovery_stop(struct log_recovery *recovery);
void log_recovery_delete(struct log_recovery *recovery); /* takes it, stopped; NULL is fine */

/* ---- founding a cluster on restored data ---- */
/* Was the directory opened with the mark of a restore? */
bool log_recovery_is_restored(const struct log_recovery *recovery);
/* Returns true if the directories of all other founders are new. At some ticks it logs which
 * one is not. */
bool log_recovery_restored_may_begin(const struct log_recovery *recovery,
                                     const struct formation *formation, unsigned tick_count);
/* Removes the mark of a restore, if there is one, just before consensus begins. */
MUST_CHECK enum status log_recovery_found_restored(struct log_recovery *recovery,
                                                   struct diag *diag);

/* ---- comparing logs ---- */
/* Returns the last entry that this member knows as agreed, from this run or an earlier one. */
uint64_t log_recovery_agreed_index(const struct log_recovery *recovery);
/* Fills in the fields by which others compare logs and count witnesses. For each message that
 * tells this member's state. */
void log_recovery_describe(struct log_recovery *recovery, struct peer_message *state);
/* Compares the agreed log in a ping or pong with this member's. Returns false if the sender is
 * no member or the logs differ. Consensus must have begun, as for the next function. */
bool log_recovery_compare(struct log_recovery *recovery, uint64_t key,
                          const struct peer_message *message);
/* Handles PEER_PARTED: the sender has found that the logs differ. */
void log_recovery_handle_diverged(struct log_recovery *recovery, uint64_t key,
                                  const struct peer_message *message);
/* May consensus exchange messages with directory `id`? */
bool log_recovery_shares_log(const struct log_recovery *recovery, uint64_t id);
/* Tells all members that the primary lacks entry `index`, which this member knows as agreed. */
void log_recovery_tell_last_copy(struct log_recovery *recovery, uint64_t index);
/* Has directory `id` the last copy of agreed entries? */
bool log_recovery_has_last_copy(const struct log_recovery *recovery, uint64_t id);

/* ---- dropped entries and their witnesses ---- */
/* As wal_options.on_dropped; the log writer calls it. */
void log_recovery_keep_dropped(struct log_recovery *recovery, struct wal_item *const *items,
                               size_t count);
/* A checkpoint has arrived whose source has the last served term up to `index`, so those
 * entries are not lost when the log is dropped. */
void log_recovery_note_kept(struct log_recovery *recovery, uint64_t index);
/* Raises or ends the alarm. It is called every few ticks. */
void log_recovery_review_dropped(struct log_recovery *recovery);
/* Were commits dropped that may have been acknowledged? Any thread. */
bool log_recovery_has_alarm(const struct log_recovery *recovery);
/* Takes the voters of the list in force as witnesses. Consensus has just begun. */
void log_recovery_call_witnesses(struct log_recovery *recovery);
/* For each ping and pong that has passed the comparison. */
void log_recovery_hear_witness(struct log_recovery *recovery, uint64_t from_id,
                               const struct peer_message *state);
/* Returns true if a checkpoint should wait, because the run after it cannot hear witnesses. */
bool log_recovery_awaits_witnesses(const struct log_recovery *recovery, unsigned tick_count);

/* ---- forced recovery ---- */
/* Another member has called the log agreed up to `index`. */
void log_recovery_note_told(struct log_recovery *recovery, uint64_t index);
/* Forgets those positions, because the timeline has changed. */
void log_recovery_forget_told(struct log_recovery *recovery);
/* As cluster_survey(). `primary_heard_us` goes into the survey as it is. */
void log_recovery_survey(struct log_recovery *recovery, uint64_t primary_heard_us,
                         log_survey_fn done, void *arg);
/* As cluster_recover(). */
MUST_CHECK enum status log_recovery_force(struct log_recovery *recovery, const char *site,
                                          uint64_t last_index, struct diag *diag);
/* Follows a forced recovery that a hello has told of. Returns false if this member has left
 * instead, to be rewound or because a write failed. */
bool log_recovery_enter_timeline(struct log_recovery *recovery,
                                 const struct membership *membership);
/* Is a thread listing lost commits? An append would overwrite them, so none is taken then. */
bool log_recovery_is_listing(const struct log_recovery *recovery);
/* How many commits the latest listing since the start has found; any thread. */
uint64_t log_recovery_lost_count(const struct log_recovery *recovery);
