/* numeric_short.h: sums and products of numerics with few digits, in machine words.
 *
 * Most numerics are prices and rates. Their arithmetic costs less than decoding them into
 * struct numeric does.
 *
 * Promises: the bytes of a result are those that numeric_add() or numeric_multiply() and
 *           numeric_encode() give.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/numeric.h"

#define NUMERIC_SHORT_BYTES_MAX 24U /* of a result */

/* Each reads stored forms and writes one to `out`. It returns the size of that, or 0 if an
 * operand is special or has too many digits. */
typedef size_t numeric_short_fn(struct slice a, struct slice b, uint8_t *out);
numeric_short_fn numeric_short_add, numeric_short_subtract, numeric_short_multiply;

/* The number times 10000 ^ fraction_digits. False: it is special, has too many digits, or the
 * product is no integer or needs a factor above 10000 ^ 4. */
bool numeric_short_scale(struct slice bytes, int fraction_digits, __int128 *out);
