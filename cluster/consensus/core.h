/* core.h: the Raft state machine of one member: libraft's raft_step() behind checked calls.
 *
 * Promises: acts on an update in the order that Raft needs: term and vote durable first, then
 *           entries handed to the log, then messages. Entries a leader sends go out while it
 *           writes them itself. What reaches raft_step() meets its preconditions (libraft is
 *           built without assertions).
 * Does not: move bytes (the caller sends), apply, or keep entries (cluster/log does).
 * Owns:     its timer and data/raft/state.  Borrows: loop, wal, env.
 * Thread:   the cluster loop; callbacks come from inside the calls.
 * Fails:    a failed write of term and vote, or a log that contradicts a committed one, stops
 *           it: `failed` is called once and every call after that is refused.
 * See:      cluster/consensus/README.md. The only files that include raft.h are here.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/loop.h"
#include "cluster/log/wal.h"
#include "cluster/membership/members.h"
#include "cluster/transport/message.h"

struct core;

/* Types of log entries as stored; those of libraft. */
enum core_entry_type { CORE_COMMAND = 1, CORE_BARRIER = 2, CORE_CHANGE = 3 };

enum core_role { CORE_FOLLOWER, CORE_CANDIDATE, CORE_LEADER };

struct core_ops {
    void (*send)(void *arg, uint64_t to_id, const struct peer_message *message);
    /* False: `send` would drop a message to that member now. */
    bool (*reaches)(void *arg, uint64_t id);
    /* So much waits for the way to that member that more log has to be held back. */
    bool (*is_crowded)(void *arg, uint64_t id);
    /* Role, term or known leader changed. */
    void (*changed)(void *arg);
    /* The list of members that the newest change in the log names is in force, agreed or not.
     * */
    void (*members)(void *arg);
    /* The change at `index` is agreed: core_members() for good. Whoever starts the core again
     * with a log that does not reach back there needs that list (core_options.membership). */
    enum status (*members_agreed)(void *arg, uint64_t index, struct diag *diag);
    void (*committed)(void *arg, uint64_t index);
    /* A follower needs entries that the log has no more. */
    void (*left_behind)(void *arg, uint64_t id);
    /* See core_keep_last_copy(); `failed` follows. */
    void (*has_last_copy)(void *arg, uint64_t index);
    void (*failed)(void *arg, const struct diag *diag);
};

struct core_options {
    struct env *env;
    struct loop *loop;
    struct wal *wal;
    const char *state_dir; /* data/raft */
    uint64_t id;
    int64_t election_timeout_ms, heartbeat_ms;
    int64_t promise_ms; /* see core_promise() */
    /* The store's position; 0: it starts empty. */
    uint64_t applied_index, applied_term;
    const struct membership *membership; /* as last agreed; borrowed */
    const struct core_ops *ops;
    void *arg;
};

/* The bytes of log entry 1: the same on all founders. */
void core_encode_members(const struct members *members, struct buf *bytes_out);
MUST_CHECK enum status core_decode_members(struct slice bytes, struct members *members_out,
                                           struct diag *diag);

MUST_CHECK enum status core_new(const struct core_options *options, struct core **core_out,
                                struct diag *diag);
/* Reads term, vote and configuration, and begins: callbacks may come at once. */
MUST_CHECK enum status core_start(struct core *core, struct diag *diag);
void core_delete(struct core *core); /* takes core; NULL is fine */

/* From a directory of this cluster, member or not: a member may not have heard of a newer one
 * yet, and one that joins hears of itself from others. The message is checked here; a senseless
 * one is ignored. */
void core_receive(struct core *core, uint64_t from_id, const struct peer_message *message);
/* Takes the items in any case; all have the current term. STATUS_NOT_LEADER: none was logged.
 */
MUST_CHECK enum status core_submit(struct core *core, struct wal_item **items, unsigned count,
                                   uint64_t *first_index_out);
/* A long message of that member is arriving. If it leads, that counts as a heartbeat. */
void core_receiving(struct core *core, uint64_t from_id);
/* The process of that member has ended. If it led, the others elect at once and not when its
 * silence has lasted: it takes tens of milliseconds, however long the election timeout. */
void core_member_gone(struct core *core, uint64_t id);
/* This thread has stood still. The leader may have stood still with it (virtual machines of one
 * host), so it gets half an election timeout from now on to be heard. That happens once in one
 * silence: a member that is held up again and again still elects. */
void core_was_held_up(struct core *core);
/* The others go on without entry `index` or an earlier one, which this member knows to be
 * agreed: they must have lost it, and this data directory may be the last that has it. */
void core_keep_last_copy(struct core *core, uint64_t index);
/* The log says that more is durable. */
void core_persisted(struct core *core);
/* Entries below the log's first index are gone; those up to `index` are in a durable root. */
void core_compacted(struct core *core, uint64_t index);
/* Logs a new list of members: one voter more or less than now, or others without a vote.
 * STATUS_CONFLICT while another change is under way. */
MUST_CHECK enum status core_change(struct core *core, const struct members *members);
/* Begins to hand leadership over; `id` 0: libraft picks. */
MUST_CHECK enum status core_transfer(struct core *core, uint64_t id, struct diag *diag);
/* Logs `members`, whose only voter is this member, without a leader's consent and in the term
 * of their timeline. This member then elects itself. */
void core_force(struct core *core, const struct members *members);
/* A term above all that a part of the cluster that is cut off may reach. That part may be on a
 * timeline that began in `known_term`, which this member has heard of but never joined. */
uint64_t core_distant_term(struct core *core, uint64_t known_term);
/* This member becomes a follower that knows no leader. */
void core_step_down(struct core *core);
/* Stops taking part: no message, vote or acknowledgement leaves any more. */
void core_halt(struct core *core);

enum core_role core_role(const struct core *core);
uint64_t core_term(const struct core *core);
uint64_t core_leader_id(const struct core *core); /* 0: unknown */
uint64_t core_commit_index(const struct core *core);
/* If that member is its leader in `term`, this one neither votes nor stands for
 * options.promise_ms from now on, unless the leader hands over. Returns that time, or 0. */
uint32_t core_promise(struct core *core, uint64_t leader_id, uint64_t term);
uint64_t core_transferee(const struct core *core); /* 0: none */
const struct members *core_members(const struct core *core);
uint64_t core_members_index(const struct core *core); /* of the entry that has that list */
