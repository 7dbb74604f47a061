/* facts.h: small answers from catalog rows, which a generation keeps for all its sessions.
 *
 * Promises: the answer is the one that `find` would give now. It counts as no read of a plan
 *           (reads.h), so the caller notes it, unless a change of its catalog voids all plans.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* Appends the answer. It must be the same for all roles, and leave out the session's temporary
 * objects unless `key` is one. */
typedef enum status fact_fn(struct sql_context *cx, uint32_t key, struct buf *out);
/* The answer lies in `arena`, with a zero byte behind it. An empty one is not kept. */
MUST_CHECK enum status catalog__fact(struct sql_context *cx, fact_fn *find, uint32_t key,
                                     struct arena *arena, const char **fact_out);
void catalog__free_facts(struct catalog *catalog);
