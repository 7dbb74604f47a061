/* free_literals.h: the constants of a bound query whose values have decided nothing in it.
 *
 * Promises: with another value of its type in such a constant, the tree is the one that the
 *           binder makes of a text with that value. These are operands in conditions,
 *           values that INSERT and UPDATE store, the statement's select list, and arguments of
 *           functions in those places. The binder compares targets with groups, sort keys and
 *           windows, so a target that it may have matched with one of these has none.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree_walk.h"

/* The query was bound with bind_params.marks_literals. `visit` may make the constant a
 * parameter. If it does not, a constant that the tree holds twice is visited twice. */
void query_each_free_literal(struct query *query, expr_visit_fn visit, void *arg);
/* The same for the constants of its own LIMIT and OFFSET, whose values most plans depend on. */
void query_each_count_literal(struct query *query, expr_visit_fn visit, void *arg);
