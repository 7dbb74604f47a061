/* free_literals.h: how far a bound query has relied on the values of its literals.
 *
 * Promises: give other values of their types to the constants that are not FIXED, and equal
 *           values to those that are matched. Keep the equalities among the compared ones as
 *           they are. Then the query answers as if it had been bound with these values.
 * Does not: know of a literal that has become no constant, as in ORDER BY 1 or varchar(5).
 * Thread:   the session's.
 * See:      docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree_walk.h"

/* Of several uses of one literal, the last in this list counts. */
enum literal_use {
    LITERAL_UNUSED,
    LITERAL_FREE,   /* it is compared with a column, shown, stored or passed to a routine */
    LITERAL_STEERS, /* a plan may gain from knowing it, as in 1 = 1 or ORDER BY x + 1 */
    LITERAL_COUNTS, /* it stands in a LIMIT or OFFSET */
    LITERAL_FIXED
};

/* Two constants at the same place in expressions that were taken for one, as in
 * SELECT k + 1 .. GROUP BY k + 1. The query may have only one of them. */
struct literal_match {
    const struct literal_match *next;
    int positions[2]; /* 0: that constant is not written in the text */
};

struct literal_matches {
    struct arena *arena;
    const struct literal_match *first;
};

/* expr_equal() for a caller that relies on the answer. `matches` may be NULL. */
bool literal_matches_compare(struct literal_matches *matches, const struct expr *a,
                             const struct expr *b);
/* Adds the matches of equal sub-queries and calls, which the planner computes once. */
void literal_matches_add_repeats(struct literal_matches *matches, const struct query *query);

/* Does a literal of this type name objects, as one of regclass or regtype[] does? */
bool literal_has_names(const struct type *type);

typedef void (*literal_visit_fn)(void *arg, struct expr *constant, enum literal_use use);
/* Visits each constant that has a position: as FREE or FIXED, and then for its other uses. The
 * query was bound with bind_params.matches.
 * Adds to `compared` a pointer to each constant, written or not, whose equality with another of
 * that list may change the answer. In SELECT k + 1 .. GROUP BY ROLLUP (k, k + 2) both are. */
void query_each_literal(struct query *query, literal_visit_fn visit, void *arg,
                        struct buf *compared);
