/* query_steps.h: a query that reads no table, as steps of a key program.
 *
 * Promises: the steps follow from the bound query alone, so no plan or setting decides a key.
 *           Parameter n of the query is variable n - 1. Calls of users' functions remain.
 * Owns:     nothing; results lie in the arena of the builder.
 * Thread:   the session's.
 * Fails:    0A000 for what steps cannot compute, and for a result that depends on the order
 *           which the planner chooses for a join.
 * See:      docs/adr/0017-computed-index-keys.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/step_builder.h"

/* A loop over rows. Its reader appends steps to `each`. */
struct step_rows {
    struct expr *each; /* the STEP_LIST that runs once for each row */
    unsigned width;
    struct expr **columns; /* they can be evaluated in `each` */
    bool is_single;        /* there is at most one row */
    bool is_unordered;     /* a plan of the query may give the rows in another order */
};

/* Translates an expression, which may have sub-queries. */
MUST_CHECK enum status query_steps_value(struct step_builder *b, const struct expr *expr,
                                         struct expr **value_out);
/* Appends the loop of a query to `list`. Its reader must not change what the query reads. */
MUST_CHECK enum status query_steps_loop(struct step_builder *b, struct expr *list,
                                        const struct query *query, struct step_rows *rows_out);
/* The same, but all rows are computed before the loop begins. */
MUST_CHECK enum status query_steps_buffered(struct step_builder *b, struct expr *list,
                                            const struct query *query,
                                            struct step_rows *rows_out);
/* Returns the columns of a row of `query` as one record. */
MUST_CHECK enum status query_steps_record(struct step_builder *b, const struct query *query,
                                          const struct step_rows *rows,
                                          struct expr **record_out);
/* Can a handler in these steps catch an error from the rows of a query? A plan decides which
 * rows are computed, and in which order, so a session may then get another value. */
bool query_steps_catch_row_errors(const struct expr *steps);
/* Makes the call of a function in SQL, which gives the first row of `body`. */
MUST_CHECK enum status query_steps_call(struct sql_context *cx,
                                        const struct user_function *function,
                                        const struct query *body, struct expr **call_out);
