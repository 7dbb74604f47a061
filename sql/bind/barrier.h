/* barrier.h: keeps a user's conditions away from rows that the user may not see.
 *
 * A condition can reveal a value through an error or a side effect: WHERE secret::int = 1. One
 * that cannot is leakproof, and may run early and use indexes.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* Is it leakproof for the rows of its own query? */
bool expr_is_leakproof(const struct expr *expr);
/* CASE WHEN guard THEN condition ELSE false END. If one is NULL, the other. */
struct expr *expr_guarded(struct arena *arena, struct expr *guard, struct expr *condition);
/* Guards those parts of `condition` that are not leakproof. Both may be NULL. */
struct expr *expr_behind_barrier(struct arena *arena, const struct expr *guard,
                                 struct expr *condition);

static inline bool
range_is_barrier(const struct range *range)
{
    return range->table != NULL && range->table->security_barrier;
}
