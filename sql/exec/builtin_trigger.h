/* builtin_trigger.h: the trigger functions that are compiled in.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/trigger.h"
#include "sql/func/user_function.h"

/* Calls the function of an extension. */
MUST_CHECK enum status trigger_call_compiled(struct sql_context *cx,
                                             const struct user_function *function,
                                             struct trigger_call *call);
/* suppress_redundant_updates_trigger(): gives NEW as the call's result, unless it has the bytes
 * of OLD. 39P01 unless the trigger is BEFORE UPDATE FOR EACH ROW. */
MUST_CHECK enum status trigger_suppress_redundant(struct sql_context *cx,
                                                  struct trigger_call *call);
