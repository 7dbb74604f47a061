/* explain_internal.h: what the files that describe a plan share.
 *
 * Owns:  texts lie in cx->arena.
 * Fails: the first error stays in `status`; texts are meaningless from then on.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plan/operators.h"

/* The row that a scalar reads: the columns of `left`, then those of `right`. */
struct explain_row {
    const struct plan_node *left, *right;
    const struct table_def *table; /* instead: the columns of this table */
    const struct range *system_of; /* its system columns follow those of `table` */
    const char *rest;              /* the text of every further slot */
    bool qualified;                /* t.a instead of a */
};

struct explainer {
    struct sql_context *cx;
    const struct plan *plan;
    const struct explain_options *options;
    struct explain_output *out;
    const char **params; /* what each parameter of the executor is set to; NULL: not met yet */
    bool *subplan_shown;
    size_t text_bytes; /* made so far: nested projections can double a text at each level */
    enum status status;
};

/* explain_scalar.c */
/* Counts `bytes` of text and checks memory, stack and cancel; false after any error. */
bool explain__proceed(struct explainer *e, size_t bytes);
const char *explain__name(struct explainer *e, const char *name); /* quoted if need be */
const char *explain__join(struct explainer *e, const char *const *texts, unsigned count,
                          const char *separator);
const char *explain__alias(const struct plan_node *node); /* NULL: it reads no relation */
const char *explain__column(struct explainer *e, const char *alias, const char *name,
                            bool qualified);
const char *explain__scalar(struct explainer *e, const struct px *px,
                            const struct explain_row *row);
const char *explain__output(struct explainer *e, const struct plan_node *node, unsigned slot,
                            bool qualified);
const char *explain__order(struct explainer *e, const char *key, bool descending,
                           bool nulls_first);

/* PostgreSQL shows projections and filters as a part of the operator below them. */
static inline const struct plan_node *
explain__shown_node(const struct plan_node *top)
{
    while (top->kind == PLAN_PROJECT || top->kind == PLAN_FILTER) {
        top = top->left;
    }
    return top;
}

/* explain_head.c: the operator, its relation, its estimates and what it did. */
void explain__head(struct explainer *e, const struct plan_node *top, const char *relationship,
                   const char *subplan);
/* The same of the hash table of a join, which is no operator of its own here. */
void explain__hash_head(struct explainer *e, const struct plan_node *input);

/* explain_details.c */
void explain__outputs(struct explainer *e, const struct plan_node *top);
void explain__details(struct explainer *e, const struct plan_node *top);
