/* monitor.h: what the sessions of an engine are doing, their locks, and their counters.
 *
 * Promises: a session records its activity in memory of its own, without a lock. Readers copy
 *           it from there, so each field is current but the fields are not of one instant.
 * Thread:   sql_activity_*() on the session's thread; the rest on any.
 * See:      docs/adr/0062-measurements.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/tally.h"
#include "base/tls.h"
#include "sql/sql.h"
#include "sql/types/database_encoding.h"
#include "storage/txn/locks/lock_list.h"

#define ACTIVITY_TEXT_BYTES 1024U /* of a query; a longer one is cut */
#define ACTIVITY_NAME_BYTES 64U

/* ---- requests: a Query, or the messages of the extended protocol up to Sync ---- */
enum activity_wait {
    ACTIVITY_RUNS,
    ACTIVITY_COMMITS, /* until a majority has the transaction */
    ACTIVITY_RELAYS,  /* until the primary answers */
    ACTIVITY_SLEEPS,  /* in pg_sleep() */
};

/* The session works on this text now; NULL keeps the last one. sql calls this itself. The
 * router calls it for what it sends to the primary. */
void sql_activity_begin(struct sql_session *session, const char *text, enum activity_wait wait);
/* The client has its answer, and is told this status. */
void sql_activity_end(struct sql_session *session, enum sql_txn_status status);
/* The client is told an error that this node has raised. */
void sql_activity_error(struct sql_session *session, const struct diag *diag);

/* ---- counters ---- */
#define LATENCY_BUCKETS 20U
/* The longest request of each bucket. The last bucket has no limit. */
extern const int64_t latency_bounds_us[LATENCY_BUCKETS - 1];

enum sql_counter {
    COUNTER_COMMITS,
    COUNTER_ROLLBACKS,
    COUNTER_STATEMENTS,
    COUNTER_ERRORS,
    COUNTER_DEADLOCKS,
    COUNTER_LATENCY_US, /* sum over the requests that ran a statement on this node */
    COUNTER_LATENCY,    /* the first of LATENCY_BUCKETS counts of such requests */
    SQL_COUNTERS = COUNTER_LATENCY + LATENCY_BUCKETS
};

struct sql_totals {
    uint64_t counters[SQL_COUNTERS]; /* since the engine was opened */
    unsigned active_sessions, idle_in_transaction_sessions;
    int64_t oldest_transaction_us; /* its start on the wall clock; 0: there is none */
    struct lock_counts locks;
};
void sql_totals(struct sql_engine *engine, struct sql_totals *totals_out);
/* Tallies of function_layout (sql/accounting/counters.h). On the session's thread. */
const struct tally_set *sql_calls_of_transaction(const struct sql_session *session);

/* ---- sessions and locks ---- */
enum copy_direction { COPIES_NOTHING, COPIES_IN, COPIES_OUT };
struct copy_report {
    enum copy_direction direction;
    uint32_t table; /* 0: the rows are those of a query */
    uint64_t bytes, rows, excluded_rows;
};

struct session_report {
    uint64_t session_no;
    uint32_t role_id, database_id;
    enum database_encoding encoding;
    char user[ACTIVITY_NAME_BYTES], database[ACTIVITY_NAME_BYTES];
    char application[ACTIVITY_NAME_BYTES];
    struct sql_end client;
    bool has_client;
    char tls[TLS_DESCRIPTION_BYTES]; /* "": unknown */
    uint64_t router_id; /* of the replica that the client is connected to; 0: this node */
    bool is_active;
    enum sql_txn_status status;                              /* while it is not active */
    enum activity_wait wait;                                 /* while it is active */
    int64_t login_us, transaction_us, request_us, change_us; /* wall clock; 0: none */
    int64_t cpu_ns;                 /* of its statements, the running one included */
    char text[ACTIVITY_TEXT_BYTES]; /* withheld if it may contain a password */
    struct copy_report copy;
};
/* Appends a struct session_report for each session that has logged in. */
void sql_list_sessions(struct sql_engine *engine, struct buf *reports_out);
/* As locks_list(), with advisory locks. Owners are session numbers. */
void sql_list_locks(struct sql_engine *engine, struct buf *locks_out);
