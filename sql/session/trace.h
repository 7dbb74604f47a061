/* trace.h: where a session notes what sql/sql_trace.h promises.
 * Thread:   the one that runs the session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct advisory_request;
struct ast_statement;
struct sql_session;

struct trace {
    struct buf bytes, earlier;
    size_t earlier_at; /* of its next entry */
    size_t seen_at;    /* in `bytes`: from here on there are only entries of currval() */
    size_t given_at;   /* in `bytes`: sql_trace_answer() has given the entries before it */
    uint32_t answer_count, given_count; /* its calls: all, and up to that one */
    int64_t first_start_us; /* of the first transaction that it has rolled back; 0: none */
    size_t limit_bytes;
    bool is_partial, is_unrepeatable, sets_sequences;
    bool is_needed;          /* sql_trace_is_needed() */
    bool has_lasting_effect; /* that a replay does not have again */
    bool is_second_run;
    bool is_behind_end;     /* no statement but BEGIN has run since a COMMIT or ROLLBACK */
    uint64_t lock_term;     /* in which it has got a lock for its transaction; 0: none */
    uint32_t refusal_count; /* of calls for advisory locks that have returned false */
    uint64_t commit_count;
};

void trace_deinit(struct trace *trace);
bool trace_follows(const struct trace *trace);      /* an earlier one */
bool trace_is_replay(const struct sql_context *cx); /* the same for its session */
/* The start of a transaction that would begin at `now_us`. */
int64_t trace_start_us(struct trace *trace, int64_t now_us);
void trace_statement(struct sql_context *cx, const struct ast_statement *statement);
/* A transaction has committed, or ROLLBACK ends it. */
void trace_transaction_end(struct sql_session *session, bool committed);
/* After a BEGIN: gives the block its modes if the earlier trace is of sql_trace_opening(). */
void trace_begin_block(struct sql_session *session);

/* Of struct func_session_hooks. */
void trace_unrepeatable(struct sql_context *cx);
void trace_chance(struct sql_context *cx, void *values_io, unsigned size, unsigned count);

/* Before nextval(). *is_drawn_out: the value is that of the earlier trace, and is noted. */
MUST_CHECK enum status trace_redraw(struct sql_context *cx, uint32_t sequence,
                                    int64_t *value_out, bool *is_drawn_out, struct diag *diag);
void trace_draw(struct sql_context *cx, uint32_t sequence, int64_t value); /* after a new one */
/* After a change that has no entry: the same question may now have another answer. */
void trace_forget_seen(struct trace *trace);
/* After currval(), or lastval() for the key 0. Returns whether there is a value. */
bool trace_seen(struct sql_context *cx, uint32_t key, bool has_value, uint32_t *sequence_io,
                int64_t *value_io);
/* Before setval() of a sequence that others see. *is_done_out: the earlier run has set it. */
MUST_CHECK enum status trace_before_setval(struct sql_context *cx, uint32_t sequence,
                                           int64_t value, bool is_called, bool *is_done_out,
                                           struct diag *diag);
void trace_setval(struct sql_context *cx, uint32_t sequence, int64_t value, bool is_called);

/* Before a fetch from a held cursor. In a replay, *position_io becomes that of the earlier run.
 * 40001: that has not made this fetch. */
MUST_CHECK enum status trace_fetch(struct sql_context *cx, const char *name,
                                   uint64_t *position_io, struct diag *diag);

/* For each hold that pg_advisory_unlock_all() releases; and the next of them in a replay. */
void trace_release(struct sql_context *cx, const struct advisory_request *hold);
bool trace_recall_release(struct sql_context *cx, struct advisory_request *hold_out);
/* In a replay: the result that this call has had, and the term of its lock. 40001: the earlier
 * run has not made the call. */
MUST_CHECK enum status trace_recall_lock(struct sql_context *cx,
                                         const struct advisory_request *request, bool *done_out,
                                         uint64_t *term_out);
/* After a call for an advisory lock. False: no replay will follow this trace. */
bool trace_lock(struct sql_context *cx, const struct advisory_request *request, bool is_done,
                uint64_t term);
MUST_CHECK enum status trace_refuse(struct diag *diag, const char *detail); /* 40001 */
