/* routine.h: what functions, procedures and DO blocks of all languages share: the parsed body,
 * one call of it, and the SQL statements that the call runs.
 *
 * Promises: the statements run in the caller's transaction. Those of a VOLATILE routine take a
 *           snapshot each, and see all that the transaction has done. Those of another routine
 *           read by the caller's snapshot and may not write. The caller goes on with its own
 *           snapshot (saved_context.h).
 * Owns:     a session keeps the routines that it called last (kept_routines.h).
 * Thread:   the session's.
 * Fails:    in the diag of session_context(). The outermost statement fails the transaction.
 * See:      ADR 0077.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/extensions/extension.h"
#include "sql/func/user_function.h"
#include "sql/session/routine/saved_context.h"
#include "sql/session/run.h"
#include "sql/types/array.h"

struct pl_frame;
struct pl_program;
struct routine_query;
struct row_taker;
struct trigger_call;

struct routine {
    struct list link; /* in the session's cache of routines */
    unsigned reference_count;
    struct arena arena;
    struct user_function *function; /* oid 0: a DO block */
    struct user_function *renewed; /* a copy with a later version of the result type; or NULL */
    uint32_t owner;                /* of a SECURITY DEFINER routine; else 0 */
    struct buf texts;              /* struct sql_prepared *, each a reference */
    size_t text_bytes;
    struct pl_program *program; /* NULL: the language is SQL, and the body is the only text */
    const struct extension_function *code; /* of a function in C, which has no texts */
    const struct run
        *source; /* the client's CREATE FUNCTION or DO that has the body; or NULL */
    /* what it was read for */
    uint64_t catalog; /* catalog_number() of the last one in which `reads` have stood */
    uint64_t meaning_changes;
    const struct catalog_reads *reads; /* of the function and its declarations, not of plans */
    uint64_t csn;                      /* of the definitions that they were answered by */
    size_t first_bytes;                /* of `arena`, before the first call */
    uint64_t place_key;                /* for statement_place; 0: its statements have none */
    uint64_t detour;                   /* for settings_begin_call() */
    uint32_t caller;
    struct object_id table;  /* whose triggers call it, or that trigger; else 0 */
    const char *search_path; /* the caller's */
    bool is_ascii;           /* its arguments have a collation such as "C" (bind/collate.h) */
    bool is_checked;         /* it is read by CREATE FUNCTION */
    bool is_sample;          /* it is polymorphic, and read without the types of a call */
    uint32_t allowed_role;   /* is known to have the privilege EXECUTE; 0: none is */
};

/* A table whose rows a statement around a call writes anew: its sql_context.refilled. */
struct refilling {
    struct object_id table;
    const struct refilling *outer;
};

struct routine_call {
    struct sql_session *session;
    const struct sql_context *caller;
    struct routine *routine;
    const struct value *args;
    const struct user_function *callee; /* as the binder has chosen it; may be NULL */
    struct trigger_call *trigger;       /* in place of arguments and result; else NULL */
    struct arena *result_arena;
    struct value result;               /* NULL until routine__give() */
    struct row_taker *rows;            /* of a set-returning function */
    const struct refilling *refilling; /* the innermost; or NULL */
    struct routine_call *outer;
    struct call_sites *sites;    /* of the query that has made the call, or else `own_sites` */
    struct call_sites own_sites; /* they end with the call, and with a transaction */
    struct call_site *site;      /* one of them; or NULL */
    unsigned expression_no;      /* routine_text_no of the one that has borrowed `sites` last */
    bool may_commit;             /* routine__may_commit() */
    uint64_t writer_term;        /* if so: the term in which the call began */
    struct routine_query *loops; /* if so: the queries of its FOR loops, the innermost first */
    const struct pl_frame *frame; /* while a body in PL/pgSQL runs; else NULL */
    unsigned statement_no;     /* from 1, while a body in SQL runs that errors name; else 0 */
    const char *key_statement; /* of the foreign key that has called it; or NULL */
    const char *search_path;   /* with a clause SET search_path: the present value */
    size_t settings_mark;      /* if so: the changes behind it override the clause */
    struct sql_context outer_cx;
    struct saved_context saved;
};

/* ---- routine.c ---- */
/* `cx` is the session's own context. */
MUST_CHECK enum status routine__call_event_trigger(struct sql_context *cx, uint32_t function,
                                                   const struct ddl_event *event);
/* The hook call_function (func_session.h). It checks the privilege EXECUTE. */
MUST_CHECK enum status routine__call(struct func_call *call, uint32_t oid,
                                     const struct value *args, struct value *result_out);
/* The hook call_set_function. */
MUST_CHECK enum status routine__call_set(struct func_call *call, uint32_t oid,
                                         const struct value *args, struct row_taker *taker);
/* The hook call_trigger. The privilege EXECUTE counts only at CREATE TRIGGER. */
MUST_CHECK enum status routine__call_trigger(struct sql_context *cx, struct trigger_call *call);
/* Runs `body` as that of a volatile function, for a built-in one. It fills `call`. */
MUST_CHECK enum status routine__visit_built_in(struct sql_context *caller, const char *name,
                                               struct routine_call *call,
                                               enum status (*body)(struct routine_call *call));
/* CREATE FUNCTION: reads the body, and plans the queries of a body in SQL. */
MUST_CHECK enum status routine__check(struct sql_session *session, const struct run *run,
                                      const struct user_function *function);
/* The parsed routine with a reference, as the role and the search path of `cx` see it. */
MUST_CHECK enum status routine__get(struct sql_context *cx, uint32_t oid,
                                    struct routine **routine_out);
void routine__unref(struct routine *routine); /* NULL is fine */
/* Parses a text of the body. The routine keeps it. */
MUST_CHECK enum status routine__add_text(struct sql_session *session, struct routine *routine,
                                         const char *text, struct sql_prepared **text_out);
/* The result, or one more row of it. The value has the result's type and is copied. */
MUST_CHECK enum status routine__give(struct routine_call *call, const struct value *value);
/* Adds a line to the CONTEXT of an error, and forgets a position in the routine's text. */
void routine__add_context(struct diag *diag, const char *format, ...) PRINTF_LIKE(2, 3);
/* Returns the columns of the row that a CALL gives; NULL if it gives none. */
struct sql_column *routine_output_columns(const struct user_function *procedure,
                                          struct arena *arena);
const char *routine__search_path(const struct sql_context *cx);
/* Returns whether the running statement belongs to a routine. */
bool routine_is_running(const struct sql_session *session);
/* Returns that routine with a reference, or NULL. */
struct routine *routine_ref_running(const struct sql_session *session);
/* For PG_CONTEXT: appends the lines that stand for a call in SQL, and for the foreign key or
 * the COPY that has made a call. */
void routine_append_context(const struct routine_call *call, struct buf *out);
/* After a change of the settings: a SET search_path overrides the clause of a routine. */
void routine__follow_search_path(struct sql_session *session);
/* For a statement that keeps the snapshot of the query that has called its function. As in
 * PostgreSQL, both take the definitions that others had committed when the transaction got its
 * last new lock. Returns true if the session's catalog has changed. */
bool routine__follow_definitions(struct sql_session *session);
/* Returns the arena for the texts of a raised error, which outlives the call that raises it.
 * The caller resets the arena first, because only the last error is kept. */
struct arena *routine_error_arena(struct sql_session *session);
/* Lets the statement go on after a cancel, or after statement_timeout, which then is over.
 * Returns false if it is to end for another reason. */
bool routine_take_cancel(struct sql_session *session);
/* Runs `body` within a savepoint and returns its status. If it fails, its work is undone and
 * the transaction goes on. */
MUST_CHECK enum status routine_run_subtransaction(struct sql_session *session,
                                                  enum status (*body)(void *arg), void *arg);

/* ---- routine_position.c ---- */
/* Turns the position of an error in the body into its position in routine->source, or else into
 * an internal one. Returns true if that replaces a line of CONTEXT, as in CREATE and DO. */
bool routine__place_error(const struct routine *routine, struct diag *diag);
/* Turns the position of an error in `text`, which a routine runs, into an internal position.
 * Returns false, and changes nothing, if there is none. */
bool routine__quote_query(struct diag *diag, const char *text);

/* ---- routine_query.c ---- */
/* One statement that is running. Other statements of the routine may run between its batches.
 */
struct routine_query {
    struct routine_call *call;
    struct arena arena;
    struct run run;
    bool has_result;
    unsigned column_count;
    const struct sql_column *columns;
    uint64_t row_count; /* changed, or else given out so far */
    struct sql_sink sink;
    struct kept_row *kept, **kept_end; /* the result of a utility statement */
    struct routine_query *outer_loop;  /* if it is among call->loops */
    struct arena batch_arena; /* then it has a copy of the batch that was given out last */
    /* A FOR loop is a row of pg_cursors. The name is NULL for other statements. */
    const char *portal_name;
    int64_t created_us;
    struct routine_query *outer_listed;
};
/* 0A000 if the plan uses the table that a statement around the call has half changed, or one of
 * its partitions. It is asked of each plan that runs in the call, also of a foreign key's. */
MUST_CHECK enum status routine_query__check_tables(const struct routine_call *call,
                                                   struct sql_context *cx,
                                                   const struct plan_unit *unit);
/* While that table still has its old rows, queries that change no rows may use it. Returns
 * the table for which this was said before, or 0. */
struct object_id routine_let_read(struct sql_session *session, struct object_id table);
/* A FOR loop reads the open query. It then locks rows and calls volatile functions only for the
 * rows that are asked for. *is_paced_out is false if it does neither. */
MUST_CHECK enum status routine_query__begin_loop(struct routine_query *query,
                                                 bool *is_paced_out);
/* Returns the query of the innermost running FOR loop, or NULL. */
const struct routine_query *routine_query_innermost_loop(const struct sql_session *session);
/* Before the transaction ends: reads the rows that the loop has not had yet, and keeps them. */
MUST_CHECK enum status routine_query__keep_rest(struct routine_query *query);
const char *routine_command_name(const struct ast_statement *ast); /* as errors say it */
/* 55000: COMMIT or ROLLBACK in a loop over a statement that is no plain SELECT. */
enum status routine_refuse_loop_commit(struct diag *diag);
/* Plans the only statement of a text, which may write and does not run now. */
MUST_CHECK enum status routine_query__plan_for_later(struct routine_call *call,
                                                     struct sql_prepared *prepared);
/* `params` have the types of compiled->params, and stay as they are until the query is closed.
 * It must be closed after a failure, too. */
MUST_CHECK enum status routine_query__open(struct routine_query *query,
                                           struct routine_call *call,
                                           struct sql_prepared *prepared,
                                           struct compiled *compiled,
                                           const struct value *params);
/* May the statement's row be computed without a query around it? Its plan is direct, has run
 * before, and no definition can have changed since. */
bool routine_query__is_direct(const struct routine_call *call, const struct compiled *compiled);
/* Computes that row. Its values may borrow from `params`, `arena` and the plan. */
MUST_CHECK enum status routine_query__compute(const struct routine_call *call,
                                              const struct compiled *compiled,
                                              const struct value *params,
                                              struct variable_bytes *variables,
                                              struct arena *arena, struct value *values_out);
/* *batch_out is NULL at the end; else it has rows, and is borrowed until the next call. */
MUST_CHECK enum status routine_query__next(struct routine_query *query,
                                           struct batch **batch_out);
bool routine_query__changes_rows(const struct routine_query *query);
/* Runs `change`, which writes the catalog, as a statement of the call. */
MUST_CHECK enum status routine_query__define(struct routine_call *call,
                                             enum status (*change)(struct routine_call *call));
/* Skips the remaining rows. */
MUST_CHECK enum status routine_query__finish(struct routine_query *query);
void routine_query__close(struct routine_query *query);

/* ---- routine_commit.c ---- */
/* May the routine that `run`, a CALL or DO, is about to call end the transaction? */
bool routine__may_commit(const struct sql_session *session, const struct run *run,
                         const struct user_function *function);
/* 0A000 until finalize: a router of release 0.6.0 could run a CALL again that has committed. */
MUST_CHECK enum status routine_require_commits(struct sql_context *cx);
/* COMMIT or ROLLBACK [AND CHAIN], after which a new transaction has begun. 2D000 where the call
 * may not. After another failure the session may have no transaction. */
MUST_CHECK enum status routine_end_transaction(struct routine_call *call, bool commits,
                                               bool chains);
/* Takes the first snapshot of that transaction, also for the calls around the running one. */
MUST_CHECK enum status routine__renew_snapshot(struct sql_session *session, struct diag *diag);

/* ---- routine_sql.c: bodies in SQL ---- */
MUST_CHECK enum status routine_sql__read(struct sql_session *session, struct routine *routine);
MUST_CHECK enum status routine_sql__check(struct routine_call *call);
MUST_CHECK enum status routine_sql__run(struct routine_call *call);

/* ---- routine_code.c: functions of extensions that return a set ---- */
MUST_CHECK enum status routine_code__run(struct routine_call *call);
