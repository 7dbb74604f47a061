/* sql_trace.h: what a unit of a block has drawn, so that it can run again on another primary.
 *
 * Promises: a trace has the start of the transaction, and in their order the results of
 *           nextval(), currval(), lastval() and the random numbers and UUIDs. A unit that
 *           follows a trace gets these results for as long as it asks in the same order, and
 *           then leaves the same trace. It commits nothing.
 * Thread:   the one that runs the session.
 * See:      node/router/replay.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

size_t sql_replay_limit_bytes(const struct sql_session *session); /* the setting */

/* A unit begins. Its trace may grow to `limit_bytes`. It follows `earlier`, which is copied,
 * unless that is empty. */
void sql_trace_begin(struct sql_session *session, size_t limit_bytes, struct slice earlier);
/* `warn` gets sql_session_options.arg before the first call of a unit that makes it
 * unrepeatable, if that call is in a block. */
void sql_trace_set_warning(struct sql_session *session, void (*warn)(void *arg));
/* The unit has neither ended a transaction nor done anything that a rollback may leave. */
bool sql_trace_is_repeatable(const struct sql_session *session);
bool
sql_trace_reads_sequences(const struct sql_session *session); /* by currval() or lastval() */
/* The trace of a unit that leaves a block open. It is lent until the session runs again. False:
 * it is beyond its limit, or lacks what was drawn before the block. */
bool sql_trace_end(struct sql_session *session, struct slice *trace_out);
