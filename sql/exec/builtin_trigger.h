/* builtin_trigger.h: suppress_redundant_updates_trigger().
 * Thread: the session's.
 * Fails:  39P01 unless the trigger is BEFORE UPDATE FOR EACH ROW.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/trigger.h"

/* Gives NEW as the call's result, unless it has the bytes of OLD. */
MUST_CHECK enum status trigger_suppress_redundant(struct sql_context *cx,
                                                  struct trigger_call *call);
