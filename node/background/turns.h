/* turns.h: the nodes take turns at heavy work on their own pages, whichever statement it is of.
 *
 * Promises: of the nodes that reach each other, one replica at a time has a turn. It does not
 *           begin while the primary works, and pauses when the primary begins. A statement
 *           never waits on the primary. A node that is down is not waited for, one that is
 *           silent, lags or has a log that hangs for 10 s, one whose pages hang for 30 s,
 *           and one that is slow for [maintenance] turn_timeout.
 *           Nothing is stored, so a crash leaves nothing behind.
 *           What a node starts by itself gets a turn, on the primary too, only while no other
 *           node has or wants one. On a replica it stops when the primary begins.
 * Thread:   a `struct turn` belongs to the thread that does the work.
 * See:      turns.c, docs/adr/0080-one-node-at-a-time.md and 0088-routines-give-way.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#define TURN_POLL_NS ((int64_t)20 * 1000 * 1000) /* between two calls of turn_try() */

struct jobs;
struct job;
struct waiter;

enum turn_kind {            /* sent as numbers */
                 TURN_FILL, /* the tasks, to which the log brings their work */
                 TURN_MOVE,
                 TURN_TASKS,
                 TURN_STATEMENT = 255,
};

struct turn {
    struct jobs *jobs;
    enum turn_kind kind;
    bool is_held; /* to be read only */
    /* private */
    struct job *job;   /* queued or running; NULL: no turn is wanted */
    bool stops;        /* instead of a pause */
    int64_t wanted_ns; /* when a task first wanted the turn */
    uint64_t position; /* that was applied then */
    int64_t asked_ns;  /* when the holder last asked the primary */
};

/* The longest wait for a turn. Any thread. */
int64_t turn_timeout_ns(const struct jobs *jobs);

/* For a task. True: this node has the turn, and the task's work is a job until turn_end().
 * False: ask again soon. It blocks for a second at most. */
bool turn_try(struct turn *turn);
/* The task has done what it can of the work that the log up to `position` has brought. It calls
 * this also if it has wanted no turn. `failure` is NULL after a success. */
void turn_end(struct turn *turn, uint64_t position, const struct diag *failure);
/* checkpoint_wait() for the holder of a turn. On a replica the checkpoint stops when the
 * primary begins, and is repeated. */
MUST_CHECK enum status turn_checkpoint(struct turn *turn, struct diag *diag);

/* What a node starts by itself. */
enum routine { ROUTINE_VACUUM, ROUTINE_ANALYZE, ROUTINE_CHECKPOINT, ROUTINE_COUNT };

/* For a routine, on its thread. True: this node has the turn until turn_end_routine(). False:
 * the routine counts as waiting, but keeps no place in a queue. So it may do other work before
 * it asks again. It blocks for a second at most. */
bool turn_take_if_free(struct jobs *jobs, enum routine routine, struct waiter *waiter);
/* The routine gives its turn back, or waits no longer. Fine if it did neither. */
void turn_end_routine(struct jobs *jobs, enum routine routine);
