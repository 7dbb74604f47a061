/* currval.h: the hooks through which the functions of sequences reach their session.
 * Thread:   the one that runs the session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

/* Fails if the session is in maintenance and so may not change a sequence with `call`. */
MUST_CHECK enum status currval_check(struct sql_context *cx, const char *call);
/* nextval() and setval(). The session remembers the value, and a replay repeats it. They fail
 * as sequence_next_cached() and sequence_set() do, or if a replay takes another course. */
MUST_CHECK enum status currval_draw(struct sql_context *cx, uint32_t sequence,
                                    int64_t *value_out, struct diag *diag);
MUST_CHECK enum status currval_set(struct sql_context *cx, uint32_t sequence, int64_t value,
                                   bool is_called, struct diag *diag);
/* On a replica, replaces the end of the logged range with the last value that the primary has
 * given out, if the primary answers. */
void currval_ask_last(struct sql_context *cx, uint32_t sequence, int64_t *value_io);
/* currval() and lastval(). False: the session has no such value. *sequence_out is 0 for a value
 * that only the session on the primary knows. */
bool currval_current(struct sql_context *cx, uint32_t sequence, int64_t *value_out);
bool currval_last(struct sql_context *cx, uint32_t *sequence_out, int64_t *value_out);
