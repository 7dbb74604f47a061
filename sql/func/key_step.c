/* key_step.c: see key_step.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/key_step.h"

/* It is STABLE so that it is not folded: a variable changes under constant arguments. */
const struct func key_step = {.name = "key_step",
                              .result = TYPE_ANY,
                              .arg_count = 1,
                              .args = FUNC_TYPES(TYPE_ANY),
                              .variadic = true,
                              .volatility = VOLATILITY_STABLE};
