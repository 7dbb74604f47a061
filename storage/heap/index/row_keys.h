/* row_keys.h: what a stored row version contributes to an index.
 *
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/terms.h"
#include "storage/heap/heap.h"

/* Do both tuples have the same key in the index? */
bool keys_equal(const struct heap *heap, const struct index_definition *definition,
                struct slice a, struct slice b);

/* The terms of a stored version; it has none if its program fails, because then its writer
 * failed. Reads long values, so the caller holds no latch. */
MUST_CHECK enum status terms_of_version(struct term_set *out, const struct heap *heap,
                                        const struct index_definition *definition,
                                        struct slice tuple, struct diag *diag);
