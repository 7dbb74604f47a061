/* sql_trace.h: what a unit of a block has drawn, so that it can run again on another primary.
 *
 * Promises: a trace has the start of the transaction, and in their order the results of
 *           nextval(), currval(), lastval() and the random numbers and UUIDs. A unit that
 *           follows a trace gets these results for as long as it asks in the same order, and
 *           then leaves the same trace. It commits nothing.
 *           A trace also has the calls of setval() and for advisory locks, and the fetches
 *           from held cursors. What outlasts a rollback is not done again. A lock of the
 *           transaction is taken again only if the primary knows that nobody has had it since
 *           its term.
 * Thread:   the one that runs the session.
 * See:      node/router/replay.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

size_t sql_replay_limit_bytes(const struct sql_session *session); /* the setting */

/* A custom setting outlasts the rollback of its first SET, but a replay must not find it before
 * that SET. So the record has their count, and those that have come since are forgotten between
 * two transactions. One that has a value stays, and so do all older ones. */
size_t sql_custom_setting_count(const struct sql_session *session);
void sql_forget_custom_settings(struct sql_session *session, size_t kept_count);

uint64_t sql_commit_count(const struct sql_session *session); /* that have succeeded */

/* A unit begins. Its trace may grow to `limit_bytes`. It follows `earlier`, which is copied,
 * unless that is empty. */
void sql_trace_begin(struct sql_session *session, size_t limit_bytes, struct slice earlier);
/* Calls `run`, whose statements are the node's own. They neither follow the trace of the unit
 * at hand nor change it. */
void sql_trace_aside(struct sql_session *session, void (*run)(void *arg), void *arg);
/* While it is set, setval() fails with 40001. It is for a unit that may have run on a lost
 * primary: a second call would take back the values that others have drawn since the first. */
void sql_trace_set_second_run(struct sql_session *session, bool is_second);
bool sql_trace_is_second_run(const struct sql_session *session);
bool sql_trace_sets_sequences(const struct sql_session *session); /* by setval() */
/* The error says that a second run would repeat what must not happen twice. False in a block
 * that was lost before. */
bool sql_trace_is_refusal(const struct sql_session *session, const struct diag *diag);
/* The unit has committed nothing, and its trace has all that a rollback may leave. */
bool sql_trace_is_repeatable(const struct sql_session *session);
/* Moreover, a rollback leaves nothing. So a unit that has not answered may run anew. */
bool sql_trace_leaves_nothing(const struct sql_session *session);
/* The unit has called setval(), asked for an advisory lock or fetched from a held cursor. Once
 * it has answered, it may run again only if it follows its trace. */
bool sql_trace_is_needed(const struct sql_session *session);
/* The trace of a unit that leaves a block open. It is lent until the session runs again. False:
 * it is beyond its limit. */
bool sql_trace_end(struct sql_session *session, struct slice *trace_out);
/* Before each answer that may be the last of a part. It extends `trace_io`, unless that is
 * NULL, by what the unit has drawn since it last did so. False: it has not.
 * A unit that follows such a trace does so up to the same answer, and then goes on freely. */
bool sql_trace_answer(struct sql_session *session, struct buf *trace_io);
/* Joins two such traces, of which `piece` is the later. Either may be empty. */
void sql_trace_extend(struct buf *trace_io, struct slice piece);
/* The client gets the answers so far. What their trace has is no obstacle to a new run of the
 * unit's rest. */
void sql_trace_flush(struct sql_session *session);
/* For a unit that has ended a transaction, and then only opened a block: appends the trace that
 * a BEGIN must follow to open the same block, with its modes and its now(). False: the unit is
 * not of that kind. It answers once for each unit. */
bool sql_trace_opening(struct sql_session *session, struct buf *trace_out);
/* The same trace for any open block whose statements have left nothing in it; else false. */
bool sql_trace_block(struct sql_session *session, struct buf *trace_out);
/* The term in which that unit has got an advisory lock for its transaction; 0: it has none. */
uint64_t sql_trace_lock_term(struct slice trace);
int64_t sql_trace_start_us(struct slice trace); /* of the transaction */
