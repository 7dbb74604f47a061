/* premises.h: what a plan with parameters takes for granted about their values.
 *
 * The planner never reads such a value. It passes a function and some expressions to
 * premises__ask(), which calls the function with constants in the place of the parameters and
 * notes the finding. For other values the functions are called again. The plan serves them if
 * the estimates are near the noted ones, and all other findings are the same.
 *
 * Promises: a plan gives the right rows for all values for which its premises hold, because a
 *           place that asks nothing treats a parameter as unknown.
 * Owns:     the premises lie in the arena of the plan.
 * Thread:   the session's.
 * See:      docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plan/planner.h"

enum finding_use {
    FINDING_ESTIMATE, /* `share` and `count` go into costs */
    FINDING_DECISION, /* the plan is right only for this `value` */
    FINDING_PARAM     /* `value` becomes a further parameter; a NULL is a decision */
};

struct finding {
    bool is_known; /* else the other fields are zero */
    double share;  /* of the rows of the tables that the expressions read */
    double count;
    struct value value;
};

struct inquiry;
/* Its expressions have no parameters. `pl` has only the ranges and their rows. */
typedef struct finding (*inquiry_fn)(struct planner *pl, const struct inquiry *inquiry);

/* All of it may lie on the stack. Inquiries that differ only in `detail` count as one. */
struct inquiry {
    inquiry_fn find;
    enum finding_use use;
    const struct type *type; /* of the finding's value; NULL for an estimate */
    unsigned count;
    const struct expr *const *exprs;
    const struct table_def *table; /* whose present state is asked for; or NULL */
    const void *detail;            /* for `find` */
    size_t detail_size;
};

struct premise {
    struct finding finding;
    const struct expr *expr; /* the constant or parameter for its value; NULL: there is none */
};

static inline bool
expr__is_client_param(const struct expr *expr)
{
    return expr->kind == EXPR_PARAM && expr->param_no < LOOP_PARAM_FIRST;
}

/* Is it a constant, or a parameter that premises may be about? Such a one is never NULL. */
static inline bool
premises__see(const struct planner *pl, const struct expr *expr)
{
    return expr->kind == EXPR_CONST ||
           (pl->plan->premises != NULL && expr__is_client_param(expr));
}

/* For a plan that is made in cx->arena. cx->params become a copy that may grow. `scratch` must
 * live until premises__finish(). */
struct premises *premises__new(struct sql_context *cx, struct arena *scratch);
/* Returns NULL if the caller is to go on as usual: the plan has no premises, or the inquiry has
 * neither a parameter nor a table. */
const struct premise *premises__ask(const struct planner *pl, const struct inquiry *inquiry);
/* The planner would use a value in a way that no premise describes. */
void premises__give_up(const struct planner *pl);
/* Returns false if the plan must not be used. */
bool premises__finish(struct premises *premises);

/* Returns an ARRAY[..] of further parameters that has the elements of the parameter `array`,
 * but not its dimensions. Without premises, or for a long array, it returns `array`. */
struct expr *premises__list_elements(const struct planner *pl, struct expr *array);
/* expr_is_implied(), also for expressions with parameters. */
bool plan__is_implied(const struct planner *pl, const struct expr *wanted,
                      const struct expr *const *given, unsigned count);
