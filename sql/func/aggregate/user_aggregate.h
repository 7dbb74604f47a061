/* user_aggregate.h: an aggregate that CREATE AGGREGATE has made, in the form that the executor
 * runs: a transition function is called for each row, and a final function for each group.
 *
 * Promises: PostgreSQL's rules for strict functions, NULL and the initial state.
 * Owns:     nothing; the result lies in cx->arena.
 * Thread:   the session's.
 * See:      ADR 0075.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "sql/func/user_function.h"

/* Finds the transition or final function that takes these types, which may be polymorphic, and
 * gives it the result that it has for them. 42883 if there is none, 42804 if an argument would
 * need a conversion. `schema` NULL: along the search path. */
MUST_CHECK enum status user_aggregate_find_step(struct sql_context *cx, const char *schema,
                                                const struct func *wanted,
                                                struct func *step_out);
/* The parameters of a transition function: the state and the aggregated ones. */
struct func user_aggregate_step_signature(struct arena *arena,
                                          const struct user_function *function);
/* Those of a final function: the state and the direct ones, and with FINALFUNC_EXTRA all. */
struct func user_aggregate_final_signature(struct arena *arena,
                                           const struct user_function *function,
                                           bool has_extra);
/* 42P13 if a strict transition function has no first state. */
MUST_CHECK enum status user_aggregate_check_start(const struct user_function *function,
                                                  const struct func *transition,
                                                  struct diag *diag);
/* Of a polymorphic aggregate, it takes an instance (instance.h). */
MUST_CHECK enum status user_aggregate_prepare(struct sql_context *cx,
                                              const struct user_function *function,
                                              bool is_in_window,
                                              const struct aggregate **aggregate_out);
/* An ordered-set aggregate runs in two parts, because its final function needs the direct
 * arguments also for a group without rows. This is the first: a plain aggregate of the other
 * arguments, whose result is the state. As in PostgreSQL, nothing sorts its rows. */
const struct aggregate *user_aggregate_first_part(struct arena *arena,
                                                  const struct aggregate *aggregate);
/* The function behind syntax for the second part. It takes the state and the direct arguments,
 * and finds the aggregate in func_call.aggregate. */
const char *user_aggregate_second_part(const struct aggregate *aggregate);
/* Chooses between the plain steps and those for moving frames, as PostgreSQL does. 0A000 if the
 * final function that is chosen may change the state. */
MUST_CHECK enum status user_aggregate_for_window(struct sql_context *cx, bool prefers_moving,
                                                 const struct aggregate **aggregate_io);
/* Has it got the steps for moving frames from that choice? */
bool aggregate_is_moving(const struct aggregate *aggregate);
/* The inverse of `update`, for such an aggregate. If it gives up, the state is lost. */
MUST_CHECK enum status user_aggregate_remove(struct func_call *call, void **states,
                                             const struct vector *args, unsigned count,
                                             bool *has_given_up_out);
/* A copy whose steps run under a collation that knows only ASCII letters. */
const struct aggregate *user_aggregate_under_ascii(struct arena *arena,
                                                   const struct aggregate *aggregate);
/* Its transition function, if a user or an extension has made that, and the aggregate has
 * neither INITCOND nor a final function. Else NULL. */
const struct user_function *user_aggregate_only_step(const struct aggregate *aggregate);

/* Is one of its steps a function in SQL or PL/pgSQL? NULL is fine. */
bool aggregate_runs_routine(const struct aggregate *aggregate);

/* Is it that of a user, with a VARIADIC parameter? A bound call passes the array. */
bool aggregate_is_variadic(const struct aggregate *aggregate);

/* May a built-in aggregate of this name be called with so many arguments? */
bool aggregate_takes(const char *name, unsigned arg_count);

static inline bool
aggregate_is_of_user(const struct aggregate *aggregate)
{
    return aggregate != NULL && aggregate->oid >= CATALOG_OBJECT_ID_END;
}
