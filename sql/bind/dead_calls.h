/* dead_calls.h: calls that PostgreSQL's planner folds away, so that they are never made.
 *
 *   nextval('s') + NULL          draws no value
 *   one(generate_series(1, 3))   gives one row, if the body of one() is SELECT 1
 *
 * Promises: plans and key programs go by the same rules. What is given is not changed.
 * Owns:     results lie in cx->arena.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* How many of the first arguments make the call or cast NULL if one is a constant NULL. */
unsigned expr_strict_arg_count(const struct expr *expr);
/* The query with NULL for the set-returning calls whose values nothing reads. */
const struct query *query_without_dead_sets(struct sql_context *cx, const struct query *query);
