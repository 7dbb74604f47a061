/* taker.h: fetches a checkpoint from another member, beside all that this node does.
 *
 * Promises: when it ends well, data/coming/ holds the whole checkpoint and the log that goes
 *           with it, durable, ready for arrival.h. One that was broken off goes on with what is
 *           there.
 * Does not: decide when to fetch, from whom, or what becomes of it.
 * Owns:     a thread and a loop while it runs, data/coming/.  Borrows: env, the node's table.
 * Thread:   the cluster loop; `ended` is called by its own.
 * See:      giver.h for the other end.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"
#include "cluster/resync/arrival.h"
#include "cluster/transport/message.h"

struct taker;

struct taker_options {
    struct env *env;
    struct loops *loops;
    const char *data_dir; /* borrowed, as all strings */
    uint64_t segment_bytes;
    const struct checkpoint_ops *ops;
    void *ops_arg;
    struct peer_hello self;
    struct slice secret;
    void (*ended)(void *arg);
    void *arg;
};

struct taker *taker_new(const struct taker_options *options);
/* From that member. The checkpoint must reach entry `least_index`. STATUS_CONFLICT: one runs.
 * */
MUST_CHECK enum status taker_start(struct taker *taker, const struct member *from,
                                   uint64_t least_index, struct diag *diag);
/* Removes what an earlier try has left, for nobody needs it any more. Ends as a start does,
 * with STATUS_CANCELLED. */
MUST_CHECK enum status taker_clear(struct taker *taker, struct diag *diag);
/* True once for each start, when it has ended. */
bool taker_take_result(struct taker *taker, enum status *status_out,
                       struct arrival *arrival_out, struct diag *diag);
/* The member whose pages lie in data/coming; 0: none. Only while no try runs. */
uint64_t taker_origin(const struct taker *taker);
/* After a try that failed: nothing speaks against its source. The connection broke while pages
 * came, or this node lacks room. */
bool taker_was_interrupted(const struct taker *taker);
bool taker_runs(const struct taker *taker);
/* Of the checkpoint under way: log from here on will be needed. 0: not known, or none. */
uint64_t taker_index(const struct taker *taker);
/* After a try that succeeded: the source's log has no entry of `term` behind this index. */
uint64_t taker_end_of_term(const struct taker *taker, uint64_t term);
void taker_stop(struct taker *taker);
void taker_delete(struct taker *taker); /* takes taker, stopped; NULL is fine */
