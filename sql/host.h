/* host.h: what node gives sql: commits, ReadIndex, views of the node, upkeep.
 * Thread: called on the session's thread; none may block but through the waiter.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "sql/job.h"

/* The host's clock counts from 1970, and SQL's timestamps from 2000. */
#define EPOCH_2000_US INT64_C(946684800000000)

#define STALENESS_UNBOUNDED INT64_MAX

struct view_writer; /* sql/catalog/views/view_writer.h */

/* pg_cancel_backend() or pg_terminate_backend() of another node's client. It is sent twice:
 * without member and role to learn them, and again after the check of privileges. */
struct session_signal {
    uint64_t session_no, member_id;
    uint32_t
        role; /* that the session logged in as; 0 in the answer: there is no such session */
    bool terminates;
};
/* Returns the role for the answer. Any thread; never blocks. */
uint32_t sql_engine_signal(struct sql_engine *engine, const struct session_signal *signal);

/* Appends a struct session_signal, with number and role, for each client of this node that is
 * in the database. Any thread; never blocks. */
void sql_engine_database_clients(struct sql_engine *engine, uint32_t database,
                                 struct buf *clients);

/* A view that node defines, either by a function or by a query. */
struct view_definition {
    const char *columns; /* "node_name text, lag_seconds float8" */
    enum status (*rows)(void *owner, struct view_writer *out);
    bool for_monitors; /* `rows` is refused to roles without pg_read_all_stats */
    const char *query; /* as in sql/catalog/views/system_views.def */
};
struct host_view {
    uint32_t id; /* in pg_class, never changed: even, 15000 to 15999; v_name has the next */
    const char *name; /* "v$cluster_nodes", which is also visible as v_cluster_nodes */
    const struct view_definition *definition;
};

/* A statement that ran for log_min_duration_statement or longer. */
struct slow_statement {
    const char *user, *database, *text, *tag; /* tag "": it failed */
    uint64_t session_no;
    int64_t duration_ns;
};

/* A statement that changes definitions, roles or privileges, or the end of its transaction. */
struct audited_statement {
    const char *user, *tag, *status;
    const char *role; /* the current one afterwards; NULL: `user`, which has logged in */
    const char *text; /* without string literals and comments; may be NULL */
    uint64_t session_no;
};

/* What ALTER SYSTEM has stored for the configuration of the nodes. Only the host knows what
 * names and values mean. */
struct node_key {
    struct node_key *next;
    const char *name, *value;
};

/* ALTER SYSTEM of a key in the configuration of every node. */
struct node_key_change {
    const char *name;            /* NULL: RESET ALL */
    const char *value;           /* NULL: RESET */
    const char *lines;           /* the same, but the items of a list are lines */
    struct arena *arena;         /* the statement's */
    struct sql_session *session; /* that runs it */
    /* Called once for each node, with a sentence. */
    void (*tell)(void *arg, const char *node, bool succeeded, const char *outcome);
    void *arg;
};

/* How far a node has come in the log. Times are microseconds since 1970. */
struct node_progress {
    bool is_primary;
    uint64_t received_index, applied_index; /* received: it is on this node's disk */
    int64_t applied_commit_us;              /* of the newest applied transaction; 0: unknown */
    int64_t started_us;
    uint64_t cluster_id; /* of the log; 0: the node has joined no cluster yet */
};

enum counts_reset {
    RESET_ACTIVITY,   /* pg_stat_reset(): those of the context's database, but its statements */
    RESET_STATEMENTS, /* pg_stat_statements_reset(): those of all databases */
    RESET_DATABASE,   /* all of the context's database */
};

struct sql_host {
    /* Proposes a submitted transaction's record (copied). `refused` is called, from the cluster
     * loop, only when it is certain that the log never gets it (not leader, full): sql then
     * calls txn_submit_refused() and goes on as if the transaction had been aborted with 40001.
     */
    void (*propose_commit)(void *host_arg, uint64_t term, struct slice record,
                           void (*refused)(void *arg), void *arg);
    /* May a strong read take its snapshot now, without asking the other voters? False: the
     * statement answers SQL_READING. NULL: always. Never blocks. */
    bool (*reads_at_once)(void *host_arg);
    /* Have the voters confirmed this primary too recently to have elected another one since?
     * This relies on clocks that keep running. NULL: always. Never blocks. */
    bool (*is_lately_confirmed)(void *host_arg);
    /* Asks the voters, and waits: has this node been the primary of `term` until now? If not,
     * STATUS_NOT_LEADER (40001). NULL: it always has. */
    enum status (*confirm_term)(void *host_arg, struct waiter *waiter, uint64_t term,
                                struct diag *diag);
    /* Waits until this node has applied what its sessions have written or seen on the primary,
     * and every commit that was acknowledged more than `max_staleness_ns` before the call.
     * Fails with 57P03 or 57014. NULL: there is nothing to wait for. */
    enum status (*await_read)(void *host_arg, struct waiter *waiter, int64_t max_staleness_ns,
                              struct diag *diag);
    /* Returns whether this replica has applied every commit that was acknowledged before the
     * call. It waits for that only briefly. NULL: there is nothing to wait for. */
    bool (*catch_up)(void *host_arg, struct waiter *waiter);
    /* Fails if this node knows that its rows are wrong. Asked before a statement reads a table
     * of a user; views of the node stay readable. Never blocks. NULL: the rows are right. */
    enum status (*check_rows)(void *host_arg, struct diag *diag);
    /* Fails for a statement of this role that has crashed a node. Never blocks. May be NULL. */
    enum status (*check_statement)(void *host_arg, const char *role, struct slice statement,
                                   struct diag *diag);
    /* Lifts such a refusal on all nodes. May be NULL. */
    enum status (*allow_statement)(void *host_arg, struct waiter *waiter, int64_t id,
                                   bool *was_refused_out, struct diag *diag);
    bool (*is_primary)(void *host_arg);
    struct node_progress (*progress)(void *host_arg); /* may be NULL */
    /* All host views. */
    const struct host_view *(*views)(void *host_arg, unsigned *count_out);
    /* The first argument of that view's `rows`. */
    void *(*view_owner)(void *host_arg, const struct view_definition *view);
    /* Of this node alone; the statement CHECKPOINT is a job. */
    enum status (*checkpoint)(void *host_arg, struct waiter *waiter, struct diag *diag);
    const struct job_ops *jobs; /* maintenance statements */
    void *jobs_arg;
    /* STATUS_NOT_FOUND leaves the diag alone: the name is no such key. NULL: none is. */
    enum status (*alter_node_key)(void *host_arg, struct waiter *waiter,
                                  const struct node_key_change *change, struct diag *diag);
    /* On all nodes. May be NULL. */
    enum status (*reset_counts)(void *host_arg, struct sql_context *cx, enum counts_reset what);
    /* As SIGHUP, on this node. May be NULL. */
    enum status (*reload)(void *host_arg, struct waiter *waiter, struct diag *diag);
    /* Can every node that answers keep a tablespace there? NULL: nobody is asked. */
    enum status (*check_location)(void *host_arg, struct waiter *waiter, const char *location,
                                  struct diag *diag);
    /* committed, aborted, in progress, unknown: asks other nodes if it must. */
    enum status (*txn_outcome)(void *host_arg, struct waiter *waiter, struct gtid gtid,
                               enum txn_outcome *outcome_out, struct diag *diag);
    /* pg_terminate_backend() of a session that has a router_id. Never blocks. */
    void (*terminate_relayed)(void *host_arg, uint64_t router_id, uint64_t session_no);
    /* Asks sql_engine_signal() of the other nodes. NULL is fine. */
    enum status (*signal_elsewhere)(void *host_arg, struct waiter *waiter,
                                    struct session_signal *signal_io, struct diag *diag);
    /* Asks sql_engine_database_clients() of the other nodes that answer. NULL is fine. */
    enum status (*clients_elsewhere)(void *host_arg, struct waiter *waiter, uint32_t database,
                                     struct buf *clients, struct diag *diag);
    void (*slow_statement)(void *host_arg,
                           const struct slow_statement *slow); /* NULL is fine */
    /* NULL: nothing is audited. */
    void (*audit)(void *host_arg, const struct audited_statement *statement);
    const char *(*server_version)(void *host_arg); /* "15.0 (RustyDB 0.6.0)" */
};
