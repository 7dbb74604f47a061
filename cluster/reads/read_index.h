/* read_index.h: read indexes on every member, and the age of a member's state.
 *
 * The leader confirms its role in *rounds* of pings (reads.h). Any member, the leader too, gets
 * an index by a *question* to the leader, and keeps the answers (freshness.h).
 *
 * Promises: an index covers every commit that was acknowledged before it was asked for. Each
 *           `done` is called once.
 * Owns:     the rounds, the question and the answers.  Borrows: all options, and the core.
 * Thread:   the cluster loop unless said.
 * See:      cluster/reads/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/apply/apply.h"
#include "cluster/consensus/core.h"
#include "cluster/member_role.h"
#include "cluster/roster/roster.h"

struct read_index;

struct read_index_options {
    struct env *env;
    struct loop *loop;
    struct apply *apply;
    struct roster *roster;
    struct mutex *mu; /* LOCK_RANK_CLUSTER; the module guards its answers with it */
    const struct member_role *role;
    struct cluster_identity identity;
    int64_t election_timeout_ms;
    /* Returns a ping with this member's state and the number of a round. */
    struct peer_message (*make_ping)(void *arg, uint64_t round);
    /* Has the loop call read_index_ask_for_waiting() and read_index_pump() soon. */
    void (*post)(void *arg);
    void *arg;
};

struct read_index *read_index_new(const struct read_index_options *options);
/* Comes before the loop runs. The functions that fail callers and those for any thread work
 * without the core. */
void read_index_attach(struct read_index *service, struct core *core);
void read_index_delete(struct read_index *service); /* takes service; NULL is fine */

/* ---- rounds, on the leader ---- */
/* Queues `done` for the next round; see cluster_read_index(). */
void read_index_join_round(struct read_index *service, read_index_fn done, void *arg);
/* Begins a round if callers wait, one is due, and an entry of this term is agreed. */
void read_index_pump(struct read_index *service);
/* Pings all members with the number of the current round. Every member does so at each tick. */
void read_index_ping_all(struct read_index *service);
void read_index_handle_pong(struct read_index *service, uint64_t from_id,
                            const struct peer_message *pong);
/* Handles PEER_READ, the question of another member. */
void read_index_handle_question(struct read_index *service, uint64_t from_id, uint64_t number);
/* Gives `status` to all callers that wait for a round. */
void read_index_fail_rounds(struct read_index *service, enum status status);

/* ---- the lease, on the leader: rule 17 ---- */
/* Any thread. Does the commit index cover all that was acknowledged before the call? */
bool read_index_has_lease(struct read_index *service);
/* It ends now, and begins again with the next round, or not in this term. */
void read_index_end_lease(struct read_index *service, bool is_for_term);

/* ---- questions, on any member ---- */
/* Queues `done` for the next question; see cluster_ask_read_index(). */
void read_index_join_question(struct read_index *service, read_index_fn done, void *arg);
/* Asks the leader if callers wait and no question is under way. */
void read_index_ask_for_waiting(struct read_index *service);
/* Handles PEER_READ_INDEX, the leader's answer. */
void read_index_handle_answer(struct read_index *service, uint64_t from_id,
                              const struct peer_message *answer);
/* Gives up a question that will get no answer, or asks a new one. */
void read_index_tick(struct read_index *service, unsigned tick_count);
/* Gives `status` to all callers that wait for an answer. */
void read_index_fail_question(struct read_index *service, enum status status);

/* ---- any thread: as cluster_index_since() and cluster_staleness_ns() ---- */
bool read_index_since(struct read_index *service, int64_t since_ns, uint64_t *index_out);
bool read_index_staleness_ns(struct read_index *service, int64_t *staleness_ns_out);
