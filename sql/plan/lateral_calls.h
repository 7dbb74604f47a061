/* lateral_calls.h: rewrites that make a volatile function below LATERAL run as often as in
 * PostgreSQL (this folder only).
 *
 * Promises: the query given is not changed: a new one is made where there is something to do.
 * Thread:   one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree_walk.h"

/* Columns that nobody reads count, too. */
bool query__names_outer_row(const struct query *query);
bool expr__names_outer_row(const struct expr *expr);

/* A volatile join that reads no outer row gets a sub-query of its own, which runs once.
 *
 *   t, LATERAL (SELECT n FROM u, LATERAL f(u.a) n WHERE t.a > 0) l
 *   t, LATERAL (SELECT n FROM (SELECT n FROM u, LATERAL f(u.a) n) j WHERE t.a > 0) l
 *
 * It stays where it is if the outer row chooses the rows for which it calls. `query` is flat
 * and has no WITH. `may_lack`: an outer join may leave it out. */
const struct query *query__join_apart(struct arena *arena, const struct query *query,
                                      bool may_lack);

/* A volatile sub-query runs for each row on its left even if only an unused WITH query reads
 * that row. It gets a condition on the row that is always true. Is due before the ranges get
 * other numbers, which an unused WITH query does not follow. */
const struct query *query__heed_unused_with(struct arena *arena, const struct query *query);
