/* operator_steps.h: ANY, ALL, NULLIF and IS DISTINCT FROM over a user's operator, as steps of a
 * key program.
 *
 * Owns:     nothing; the result lies in cx->arena.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* `call` has a form other than CALL_PLAIN. The result computes the same by a plain call. */
struct expr *operator_steps(struct sql_context *cx, const struct expr *call);
