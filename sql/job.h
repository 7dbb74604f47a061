/* job.h: a maintenance statement as the node runs and shows it.
 *
 * A job has stages, and a stage is a list of work. The session does the work of a stage itself,
 * in a transaction that the log takes to every node, or it has every node do the work on its
 * own pages, one node at a time.
 *
 * Promises: between `begin` and `end` the job can be seen and cancelled from any node. Its
 *           progress is what the work reports to the waiter (base/progress.h).
 * Thread:   the session's.
 * See:      node/background/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"
#include "storage/ids.h"

enum work_kind {
#define WORK(name, number, weight, rests, task, flags, outcome) WORK_##name = (number),
#include "sql/work.def"
#undef WORK
};
#define WORK_ON_EACH_NODE_END 100 /* see work.def */

struct work {
    enum work_kind kind;
    struct object_id table, index; /* 0: none */
};

struct job_request {
    const char *operation; /* "VACUUM FULL" */
    const char *target;    /* "customers, orders"; "": none */
    unsigned stage_count;
    bool is_vacuum_full;
    uint64_t session_no;
    struct waiter *waiter; /* borrowed until the job ends */
};

struct node_outcome {
    const char *node, *sentence;
    bool succeeded;
    bool is_alone; /* the cluster has no other node */
};

struct job_tour {
    const struct work *works;
    size_t count;
    bool follows_commit; /* a failure of this node's work is only told, too */
    bool is_alone;       /* the statement shares its transaction with no other one */
    /* Before each piece of work on this node; may be NULL. */
    enum status (*prepare)(void *arg, struct work work);
    void (*tell)(void *arg, const struct node_outcome *outcome); /* once for each node */
    void *arg;
};

struct job;
struct job_ops {
    /* The thread may block from here on. 53200 if it must not. */
    enum status (*begin)(void *jobs_arg, const struct job_request *request,
                         struct job **job_out, struct diag *diag);
    /* A stage of the session's own begins, and then each piece of its work. */
    void (*begin_stage)(struct job *job, size_t work_count);
    void (*begin_work)(struct job *job, struct work work);
    /* A stage on every node; each first applies what this node has applied. It fails if this
     * node's work fails, or on a cancel. The failure of another node is only told. */
    enum status (*on_each_node)(struct job *job, const struct job_tour *tour,
                                struct diag *diag);
    /* `failure` is NULL after a success. Takes job. */
    void (*end)(struct job *job, const struct diag *failure);
};
