/* implied.h: does one condition follow from others? For partial indexes.
 *
 * Promises: true only if every row for which all of `given` are true has `wanted` true, too.
 *           False says nothing.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

bool expr_is_implied(const struct expr *wanted, const struct expr *const *given,
                     unsigned count);
/* Is `expr` NULL whenever `value` is? */
bool expr_is_null_with(const struct expr *expr, const struct expr *value);
/* The same condition (or NULL) with no NOT over an AND, an OR or another NOT. */
const struct expr *expr_lower_nots(struct arena *arena, const struct expr *condition);
