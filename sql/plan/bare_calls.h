/* bare_calls.h: where a volatile term without columns is tested, as `nextval('s') % 3 = 0` is.
 *
 * PostgreSQL tests it at the operator that joins all of its query's FROM. The EXISTS and IN of
 * the same WHERE are joined later, and those of a sub-query of FROM earlier.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plan/planner.h"

/* Is it such a term, with calls that leave traces? The place of the others does not show. */
bool expr__is_bare_call(const struct expr *term);
/* Does PostgreSQL make a semi or anti join of this term? It tests the others by their cost. */
bool expr__is_joined_in_postgres(const struct expr *term);
/* Has the condition such a term, and this sub-query of FROM an EXISTS or IN before it? */
bool query__tests_before_calls(const struct query *query, const struct expr *condition);
/* For such a sub-query. If it ends with a semi join, that join tests the term for each pair of
 * rows until one passes. Returns the query with the term in its EXISTS, or NULL if the term is
 * tested for the rows of the query. */
const struct query *query__call_for_pairs(struct arena *arena, const struct query *query,
                                          const struct expr *term);
