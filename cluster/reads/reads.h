/* reads.h: linearizable reads: ReadIndex (Ongaro's thesis, 6.4), batched.
 *
 * Promises: `done` gets the commit index as of a moment after the call, at which this member
 * was still the leader: a majority answered a ping, sent after that index was read, in our
 *           term. All that asked before a ping was sent share its round.
 * Does not: send (the caller does, when reads_begin() says so).
 * Thread:   the cluster loop.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"
#include "cluster/membership/members.h"

struct read_waiter {
    read_index_fn done;
    void *arg;
};

struct read_list {
    struct read_waiter *waiters;
    size_t count, capacity;
};

void read_list_add(struct read_list *list, read_index_fn done, void *arg);
void read_list_swap(struct read_list *a, struct read_list *b);
/* Calls all waiters and empties the list. They must not add to it. */
void read_list_answer(struct read_list *list, enum status status, uint64_t index);
void read_list_deinit(struct read_list *list);

#define READ_ROUNDS_MAX 64U /* under way at once, on a slow link */

struct read_round {
    struct read_list asked;
    uint64_t index;
    int64_t begun_ns;
};

/* A member has answered the ping of a round, which also answers all earlier rounds. */
struct read_answer {
    uint64_t from_id, round;
    uint32_t promise_ms; /* for which it votes for nobody else */
};

struct reads {
    struct read_list waiting; /* for the next round */
    uint64_t ended, round;    /* the rounds behind `ended` are under way, up to `round` */
    struct read_round rounds[READ_ROUNDS_MAX];
    uint64_t term, self_id; /* of the rounds under way */
    struct read_answer answers[CLUSTER_MEMBERS_MAX];
    uint64_t quick[CLUSTER_MEMBERS_MAX]; /* who made up the majority of the last round */
    unsigned quick_count;
    bool is_slow;         /* that round took so long that the next ones overlap */
    int64_t lease_end_ns; /* no other member can lead before this time */
};

/* What the leader knows now. `commit_index` must belong to its own term already. */
struct read_basis {
    uint64_t term, commit_index, self_id;
    const struct members *members;
    int64_t now_ns; /* monotonic */
};

void reads_init(struct reads *reads);
void reads_deinit(struct reads *reads);
void reads_add(struct reads *reads, read_index_fn done, void *arg);
bool reads_waiting(const struct reads *reads);
/* Ends the rounds whose answers a change of members has made a majority.
 * Begins a round if one is due; true: ping reads->quick now with reads->round, or everyone if
 * there are none; whoever has not answered by the next tick is pinged then, and all others. A
 * sole voter's round ends at once. */
bool reads_begin(struct reads *reads, const struct read_basis *basis);
/* The member was in `term` when it answered. True: a round ended. */
bool reads_answered(struct reads *reads, struct read_answer answer, uint64_t term,
                    const struct members *members, int64_t now_ns);
/* Not the leader any more (or shutting down): all get `status`, and the lease ends. */
void reads_fail(struct reads *reads, enum status status);
