/* run.h: one execution of a statement, for a portal, a cursor, a script or a routine.
 *
 * Promises: a run is open from its first batch to its last. An open run reads by a snapshot of
 *           its own, whatever other statements run between two of its batches.
 * Owns:     its execution, and references to its parsed text and its plan.
 * Thread:   the session's.
 * See:      statements.h for the functions that are handed a run.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/prepared.h"
#include "sql/session/routine/call_sites.h"
#include "storage/txn/snapshot.h"

struct copy_in;
struct spool;

/* What is known of the freshness of a snapshot: see reads.c. */
struct admission {
    bool was_awaited, is_unconfirmed;
    uint64_t term;
};

struct run {
    struct list link; /* in the transaction's list of open runs */
    struct snapshot snapshot;
    struct admission admission;    /* of a bound run: as its Bind has left it */
    struct sql_prepared *prepared; /* reference */
    const char *counted_name; /* of the prepared statement, until a plan is chosen; or NULL */
    struct compiled *compiled;
    struct plan_unit *unit; /* reference, while executing */
    struct sql_context cx;  /* of the execution, which borrows it */
    uint64_t present_for;   /* the number of the session's catalog when cx.present was made */
    struct call_sites sites;
    struct execution *execution;
    struct spool *spool; /* the rows of a finished run that are still to be sent; or NULL */
    struct batch *batch; /* not sent whole yet: from first_row on */
    unsigned first_row;
    bool started, finished, failed, sent_columns;
    bool is_bound;       /* Bind has started it, and no row was asked for yet */
    bool was_entered;    /* run_enter() has been called */
    bool is_paced;       /* its execution is one of unit->paced */
    bool is_inner;       /* of EXECUTE, whose own run fails the transaction */
    bool is_of_script;   /* of the simple protocol, which takes rows that were not described */
    bool keeps_snapshot; /* of a STABLE routine: it takes no new snapshot after a lock */
    bool looks_at_keys;  /* it has changed its rows, and is checking foreign keys */
    uint64_t row_count, earlier_row_count; /* sent in this step, and in those before */
    int64_t start_us; /* its statement_timestamp(), if the clock is read already; else 0 */
    int64_t spent_ns; /* in its earlier steps */
    struct copy_in *copy_in;
};

void run_init(struct run *run, struct sql_session *session, struct sql_prepared *prepared,
              struct compiled *compiled, struct arena *arena);
/* Prepares a run of the statement that EXECUTE names, with its arguments. run_out->compiled is
 * NULL if that statement is empty. The caller closes the run. */
MUST_CHECK enum status run_init_execute(struct sql_session *session,
                                        const struct ast_execute *execute, struct run *run_out);
void run_close(struct run *run);

/* ---- reading a query in steps ---- */
/* Sets run->unit to the plan that a run of the compiled query gets for its parameters. */
MUST_CHECK enum status run_plan(struct sql_session *session, struct run *run,
                                struct sql_result *result);
/* Binds, plans and begins a query, with the session's snapshot. */
MUST_CHECK enum status run_open(struct sql_session *session, struct run *run,
                                struct sql_result *result);
/* Makes volatile calls run only for the rows that are fetched, for an open run that may be left
 * before its last row. It does nothing once a row has been read. */
MUST_CHECK enum status run_pace(struct run *run);
/* These two enclose each further read of an open run. In between, the session uses the run's
 * snapshot and the definitions that this snapshot shows. If they have changed, run->cx.present
 * has the newest ones. */
void run_enter(struct sql_session *session, struct run *run, struct sql_result *result);
void run_leave(struct sql_session *session);
/* Returns a reference to the newest definitions, as sql_context.present has them. */
struct catalog *runs_present_catalog(const struct sql_session *session);
/* For run_enter(), and for the loop of a routine. */
void run__renew_present(struct sql_session *session, struct run *run);
/* The same for the open run whose context is `cx`, if there is one. */
void run_renew_present_of(struct sql_session *session, const struct sql_context *cx);
/* catalog_renew_type() for the columns of a result of run_cut_batch(). */
MUST_CHECK enum status run_renew_types(const struct sql_context *cx, struct batch *batch);
/* After the last row: gives the execution to the plan, which keeps it for the next run. */
void run_keep_execution(struct run *run);
/* Adds rows to run->spool. */
MUST_CHECK enum status run_spool_rows(struct run *run, const struct batch *batch);
/* The next batch of the execution, or else of the spool. At the end the run has neither. */
MUST_CHECK enum status run_next_rows(struct run *run, struct batch **batch_out);
/* Ends the execution early. The run returns no more rows. */
void run_stop(struct run *run);

/* ---- for utility statements that return rows ---- */
/* Binds and plans a query without parameters, such as that of COPY (query). */
MUST_CHECK enum status run_plan_query(struct sql_session *session,
                                      const struct ast_statement *statement,
                                      struct query **query_out, struct plan **plan_out);
/* Returns rows [first, first + count) of a batch as a new batch in `arena`. */
struct batch *run_cut_batch(struct arena *arena, const struct batch *batch, unsigned first,
                            unsigned count);
/* Copies the rows of a batch from `from` on, with their bytes. */
void run_copy_batch(struct arena *arena, const struct batch *batch, unsigned from,
                    struct batch *out);
/* Turns a sink's refusal of rows into the statement's error: 57014, 57P01, 53200 or 08006. */
MUST_CHECK enum status run_sink_status(const struct sql_context *cx, enum status status);
/* Returns whether the running statement has taken the place of the EXECUTE that names it. */
bool run_replaces_execute(const struct sql_session *session);

/* ---- the open runs of a session ---- */
/* Returns the open run after `run`, the first one if `run` is NULL, and NULL after the last. */
const struct run *run_next_open(const struct sql_session *session, const struct run *run);
/* Before a definition changes: the runs that use the table or index and have not been asked for
 * a row start anew at their first Execute. Returns false if another run still uses it. */
bool runs_release_table(struct sql_session *session, struct object_id table);
bool runs_release_index(struct sql_session *session, struct object_id index);
/* As runs_release_table(), but other runs may go on reading the table. */
bool runs_release_writes(struct sql_session *session, struct object_id table);
/* The next column of `table` is being added. `stored` is its value in the rows that open runs
 * see, unless pg_attribute will have that; else its data is NULL. */
void runs_note_new_column(struct sql_session *session, const struct table_def *table,
                          const struct type *type, struct slice stored);
/* The tables that COPY, TRUNCATE or CREATE TABLE AS works on. While it holds them, its
 * functions may change all other definitions. The session may then look back
 * (saved_context.h). */
struct held_tables {
    const struct object_id *ids;
    unsigned count;
    bool take_rows;                  /* rows go into them by the definitions of the start */
    const struct held_tables *outer; /* run_hold_tables() sets these two */
    const char *busy_with;
};
void run_hold_tables(struct sql_session *session, struct held_tables *held);
void run_release_tables(struct sql_session *session, const struct held_tables *held);
const struct held_tables *runs_innermost_held(const struct sql_session *session); /* or NULL */
/* Is the table held, or one whose partition it is? */
MUST_CHECK enum status runs_hold_table(struct sql_session *session,
                                       const struct table_def *table, bool *holds_out);
