/* instance.h: a routine of a user as one call has it, with real types in the place of
 * polymorphic ones and of `record` parameters. The binder makes the instance, and the session
 * reads the body once for each.
 * Owns:  nothing; an instance lies in the arena, and borrows from the declared routine.
 * Fails: 42804 or 42704 if the arguments do not tell the types.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/user_function.h"

bool user_function_is_polymorphic(const struct user_function *function);
/* Does it take its types, or the columns of its result, from each call? */
bool user_function_is_generic(const struct user_function *function);
/* `given` has a type for each of function->inputs, which is `unknown` for a literal. */
MUST_CHECK enum status instance_make(const struct user_function *function,
                                     const struct type *const *given, struct arena *arena,
                                     struct user_function **instance_out, struct diag *diag);
/* An instance of `function` for the same types and columns as `model`, from which it borrows
 * nothing. */
MUST_CHECK enum status
instance_make_like(const struct user_function *function, const struct user_function *model,
                   struct arena *arena, struct user_function **instance_out, struct diag *diag);
/* An instance over integers, for reading a body without a call. */
struct user_function *instance_make_sample(const struct user_function *function,
                                           struct arena *arena);
/* Have two instances of one routine the same types and columns? */
bool instance_is_like(const struct user_function *a, const struct user_function *b);
