/* job.h: a maintenance statement as the node runs and shows it.
 *
 * A job has stages, and a stage is a list of work. The session does the work of a stage itself,
 * in a transaction that the log takes to every node, or it has every node do the work on its
 * own pages, one node at a time.
 *
 * Promises: between `begin` and `end` the job can be seen and cancelled from any node. Its
 *           progress is what the work reports to the waiter (base/progress.h).
 * Thread:   the session's.
 * See:      node/maintenance/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"
#include "storage/ids.h"

enum work_kind { /* the numbers go to other nodes */
                 WORK_NONE = 0,
                 /* on each node */
                 WORK_VACUUM = 1,
                 WORK_REBUILD_INDEX = 2,
                 WORK_AWAIT_INDEX = 3,   /* until the node has built what the log has brought */
                 WORK_RELEASE_SPACE = 4, /* of what was dropped, to the file system */
                 WORK_CHECKPOINT = 5,
                 WORK_AWAIT_STATISTICS = 6, /* these two only wait for the log */
                 WORK_AWAIT_DROP = 7,
                 WORK_COMPACT = 8,    /* a vacuum, and then the rows move together */
                 WORK_AWAIT_MOVE = 9, /* these three have a tablespace in place of the table */
                 WORK_AWAIT_NEW_FOLDER = 10,
                 WORK_AWAIT_NO_FOLDER = 11,
                 WORK_AWAIT_SNAPSHOT = 12,    /* has the snapshot in place of the table */
                 WORK_AWAIT_NO_SNAPSHOT = 13, /* these two only wait for the log */
                 WORK_AWAIT_RESTORE = 14,
                 WORK_ERASE = 15, /* the values of dropped columns */
                 WORK_ON_EACH_NODE_END,
                 /* in the session's transaction */
                 WORK_ANALYZE = 100,
                 WORK_RESTORE,
                 WORK_BUILD_INDEX,
                 WORK_BUILD_INDEX_CONCURRENTLY,
                 /* by a task of the node */
                 WORK_MOVE_PAGES,
};

struct work {
    enum work_kind kind;
    struct object_id table, index; /* 0: none */
};

struct job_request {
    const char *operation; /* "VACUUM FULL" */
    const char *target;    /* "customers, orders"; "": none */
    unsigned stage_count;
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
