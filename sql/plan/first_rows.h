/* first_rows.h: queries of which only the first rows are read, although they do not have both
 * an ORDER BY and a LIMIT (this folder only).
 * Owns:   what it makes lies in the arena.
 * Thread: one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plan/planner.h"

/* Returns `query`, a range of FROM, with a LIMIT if one of `conds` bounds its row_number(),
 * rank() or dense_rank(). The conditions read no other range, and must still be applied. */
const struct query *plan__limit_numbered(struct planner *pl, const struct query *query,
                                         const struct conjuncts *conds);
/* Returns how many rows pl->query reads of its only range, as for planner.rows_asked. `conds`
 * are applied to these rows. */
double plan__rows_asked_of_range(const struct planner *pl, const struct conjuncts *conds);
/* Returns pl->query with an ORDER BY of its first group, if a LIMIT takes any few groups.
 * Otherwise it returns pl->query itself. */
const struct query *plan__order_by_groups(const struct planner *pl);
