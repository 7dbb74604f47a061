/* loop_arms.h: the kept rows of a loop, by the keys in the arms of an OR (sql/exec only).
 *
 *   ON b.id = a.x OR b.parent = a.y     one hash table over b.id, and one over b.parent
 *
 * Promises: an outer row gets each kept row that may satisfy an arm, once and in their order.
 *           It may get others, so the loop still tests its whole condition. A key that fails
 *           for some row, or a lack of memory, only makes the loop test all pairs.
 * Owns:     the hash tables. The rows belong to the loop.
 * Thread:   that of the loop.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

struct loop_arms {
    const struct node *join;
    const struct rows *inner;
    struct loop_arm *arms;
    unsigned plain_count; /* outer rows that have met all kept rows */
    bool is_built, has_given_up;
    struct scratch outer_scratch, scratch;
};

/* Borrows both. */
void loop_arms__init(struct loop_arms *arms, const struct node *join, const struct rows *inner);
/* The loop has dropped its rows, or ends. */
void loop_arms__forget(struct loop_arms *arms);
/* Turns to a row of `outer`; a batch begins with row 0, and none is left out.
 * *serves_out false: that row must meet all kept rows. */
MUST_CHECK enum status loop_arms__seek(struct loop_arms *arms, const struct batch *outer,
                                       unsigned row, bool *serves_out);
/* Up to BATCH_ROWS_MAX kept rows for it, lent until the next call. False: they are the last. */
bool loop_arms__next(struct loop_arms *arms, struct vector *columns_out, unsigned *count_out);
