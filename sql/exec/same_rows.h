/* same_rows.h: rows of a batch that have the very same values (sql/exec only).
 *
 * Promises: values are the same only if their bytes are, so 1.0 and 1.00 differ.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

bool vectors__same_at(const struct vector *vectors, unsigned vector_count, unsigned row,
                      unsigned other_row);
/* For each row, an earlier row with the same values, or the row itself. It makes one comparison
 * for each row, so it misses a few of those that are not neighbours. */
uint16_t *vectors__find_same(const struct vector *vectors, unsigned vector_count,
                             unsigned row_count, struct arena *arena);
