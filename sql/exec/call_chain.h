/* call_chain.h: an expression as a list of calls whose arguments are wired up beforehand.
 *
 * Loops of PL/pgSQL compute the same arithmetic again and again. Walking its tree and making
 * the vectors of each call would cost several times as much as the calls.
 *
 * Promises: the value or the error that px__value() gives.
 * Does not: take values of varying size, or compute with NULL.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

/* `px` has only immutable built-in functions. NULL: it is not made of calls alone. */
struct call_chain *call_chain__make(const struct px *px, unsigned param_count,
                                    struct arena *arena);
/* *is_done_out false: a NULL has come up, and the caller must compute the value otherwise. */
MUST_CHECK enum status call_chain__run(struct call_chain *chain, struct sql_context *cx,
                                       struct value *value_out, bool *is_done_out);
