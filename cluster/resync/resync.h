/* resync.h: when this member fetches a checkpoint and from whom, and the log that others need.
 *
 * Promises: a member that the leader's log cannot bring up to date fetches a checkpoint, and
 *           tries again after a failure. A checkpoint is installed only as rule 11 allows, and
 *           nothing is acknowledged after that decision.
 * Does not: move the bytes (giver.h, taker.h) or the files (arrival.h).
 * Owns:     the senders and the receiver of checkpoints, with their threads. It has none if the
 *           node gives no source of checkpoints.  Borrows: all options.
 * Thread:   the cluster loop.
 * See:      cluster/resync/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/apply/apply.h"
#include "cluster/consensus/core.h"
#include "cluster/member_role.h"
#include "cluster/recovery/log_recovery.h"
#include "cluster/roster/roster.h"

struct resync;

struct resync_options {
    struct env *env;
    struct loops *loops;
    struct loop *loop;
    struct wal *wal;
    struct core *core;
    struct apply *apply;
    struct roster *roster;
    struct log_recovery *recovery;
    struct mutex *mu; /* guards the roster and `role` */
    const struct member_role *role;
    const _Atomic(uint32_t) *page_format; /* of this node's pages, as it changes */
    const char *data_dir;
    uint64_t segment_bytes, keep_bytes;
    int64_t heartbeat_ms, election_timeout_ms;
    struct peer_hello self;
    struct slice secret;
    const struct checkpoint_ops *checkpoint; /* may be NULL */
    void *checkpoint_arg;
    /* A new directory has given up on checkpoints, and is to join with the log alone. */
    void (*join)(void *arg);
    void *arg;
};

struct resync *resync_new(const struct resync_options *options);
/* Waits for the module's threads. The cluster loop has stopped. */
void resync_stop(struct resync *resync);
/* Takes resync, stopped; NULL is fine. The loop is deleted first, as a call may be posted. */
void resync_delete(struct resync *resync);

/* ---- fetching ---- */
/* Starts a fetch if one is due. `has_begun` says whether consensus runs. */
void resync_tick(struct resync *resync, unsigned tick_count, bool has_begun);
/* Judges by a ping of the leader whether its log can bring this member up to date.
 * `agreed_index` is this member's commit index. */
void resync_watch_leader(struct resync *resync, const struct peer_message *ping,
                         uint64_t agreed_index);
/* Forgets that judgement, because the timeline has changed. */
void resync_forget_leader(struct resync *resync);
/* Returns the entry from which the checkpoint under way will need the log, or 0. */
uint64_t resync_incoming_index(const struct resync *resync);

/* ---- a new directory; `answer` is a member's PEER_FOUNDING ---- */
/* Notes the primary that the answer names, if it names one. */
void resync_note_answer(struct resync *resync, const struct peer_message *answer);
/* Decides how the directory joins. Returns true if it fetches a checkpoint first, because the
 * cluster's log is long or its beginning is gone. */
bool resync_plan_join(struct resync *resync, const struct peer_message *answer);
/* Does the directory wait for that checkpoint? */
bool resync_is_joining(const struct resync *resync);

/* ---- sending ---- */
/* Takes the stream of a member that asks for a checkpoint. Consensus must have begun. */
void resync_accept(struct resync *resync, struct stream *stream);
/* Returns the number of checkpoints that are being sent. */
unsigned resync_sending_count(const struct resync *resync);
/* Returns the first log entry that another member needs, or UINT64_MAX. */
uint64_t resync_needed_index(const struct resync *resync);
