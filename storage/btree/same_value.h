/* same_value.h: has a value stayed the very same? That is stricter than equal keys: 1.0 and
 * 1.00 differ. Only the offsets in jsonb documents do not count (value/jsonb_layout.h).
 *
 * Thread:   a pure function.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/value/tuple.h"

/* Of two plain values that are not NULL. */
bool column_bytes_are_same(enum column_kind kind, struct slice a, struct slice b);
