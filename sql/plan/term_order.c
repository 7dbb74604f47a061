/* term_order.c: the order in which the terms of a condition are tested.
 *
 * Terms that cannot fail come first, so the others see fewer rows. The others keep their
 * written order, unless one of them has effects. Then the order decides which rows are locked
 * or which calls are made, and it is PostgreSQL's: the cheapest term comes first.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"

#include <stdlib.h>

/* In calls of a built-in function. A sub-query costs more than any usual function. */
#define COST_OF_SUBQUERY 1e4
#define COST_OF_ORDERED_SUBQUERY 1e8

struct term {
    struct px *px;
    double cost;
    unsigned written_no;
};

static double
cost_of(const struct px *px)
{
    double cost = px->declared_cost > 0 ? px->declared_cost : px->func != NULL;
    if (px->subplan != NULL && !px->subplan->is_constant) {
        cost += px->is_ordered ? COST_OF_ORDERED_SUBQUERY : COST_OF_SUBQUERY;
    }
    for (unsigned i = 0; i < px->arg_count; i++) {
        cost += cost_of(px->args[i]);
    }
    return cost;
}

static int
compare_terms(const void *left, const void *right)
{
    const struct term *a = left, *b = right;
    return a->cost < b->cost               ? -1
           : a->cost > b->cost             ? 1
           : a->written_no < b->written_no ? -1
                                           : 1;
}

void
plan__order_terms(struct planner *pl, struct px **terms, unsigned count)
{
    struct term *sorted = arena_array(pl->cx->arena, struct term, count);
    bool has_effects = false;
    for (unsigned i = 0; i < count; i++) {
        has_effects |= terms[i]->is_volatile;
    }
    for (unsigned i = 0; i < count; i++) {
        double cost = terms[i]->is_safe ? -1 : has_effects ? cost_of(terms[i]) : 0;
        sorted[i] = (struct term){terms[i], cost, i};
    }
    qsort(sorted, count, sizeof(*sorted), compare_terms);
    for (unsigned i = 0; i < count; i++) {
        terms[i] = sorted[i].px;
    }
}
