/* jobs.h: maintenance jobs, for the rest of the node. See README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "sql/job.h"

struct checkpointer;
struct jobs;
struct services;
struct tablespaces;

extern const struct job_ops jobs_ops; /* the argument of `begin` is a struct jobs */

/* ---- the node's life ---- */
struct jobs *jobs_new(struct services *services);
void jobs_delete(struct jobs *jobs);
/* Jobs wait for these two modules, which in turn show their work as jobs. */
void jobs_open(struct jobs *jobs, struct checkpointer *checkpointer,
               struct tablespaces *tablespaces);
/* Cancels the runner's job, ends the workers, and takes no more work. Before the scheduler
 * stops. */
void jobs_stop(struct jobs *jobs);

/* ---- for other modules ---- */
/* For a drain: statements that are committed stop waiting for the nodes. Any thread. */
void jobs_end_waits(struct jobs *jobs);
/* Sessions that have nothing to commit, and whose statement waits for another node's part.
 * That may last for hours. Any thread. */
unsigned jobs_count_waiting_sessions(struct jobs *jobs);
/* For a checkpoint that may wait: turn_take_if_free(), or true if there is little to write. */
bool jobs_checkpoint_has_turn(struct jobs *jobs);
struct checkpoint_manner {
    bool is_for_snapshot;
    bool rests;     /* while transactions commit */
    bool gives_way; /* it stops when the primary begins */
};
/* Around a checkpoint, on its thread. They make it a job, so that it can rest and stop. The job
 * is NULL if it does neither, and `failure` is NULL after a success. */
struct job *jobs_start_checkpoint(struct jobs *jobs, struct checkpoint_manner manner);
void jobs_finish_checkpoint(struct job *job, const struct diag *failure); /* takes job */
/* For v$scheduled_jobs. `ran` is false after a cancel, and `failure` NULL after a success. */
void jobs_note_checkpoint_begin(struct jobs *jobs);
void jobs_note_checkpoint_end(struct jobs *jobs, bool ran, const char *failure);

/* ---- for REST; these block ---- */
struct job_order {
    const char *operation, *target; /* as in struct job_request */
    const char *user;               /* who runs the statements */
    const char *database;           /* and where */
    struct slice statements;        /* maintenance statements, each with a final zero byte */
};
/* Queues the job on the primary. 57P03 if there is none, 53000 if its queue is full. */
MUST_CHECK enum status jobs_submit(struct jobs *jobs, const struct job_order *order,
                                   struct waiter *waiter, uint64_t *id_out, struct diag *diag);
/* Asks the job to stop. STATUS_NOT_FOUND leaves the diag alone: no node that answers has such a
 * job queued or running. */
MUST_CHECK enum status jobs_cancel(struct jobs *jobs, uint64_t id, struct waiter *waiter,
                                   struct diag *diag);

/* Is there an index that this node cannot use and has not been able to rebuild? Then `message`
 * gets a sentence about it. Any thread. */
bool jobs_index_trouble(struct jobs *jobs, char *message, size_t size);
