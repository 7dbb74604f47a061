/* store_workers.h: the threads that apply may use beside its own.
 *
 * Thread: before apply starts.
 * See:    docs/adr/0063-apply-prefetches.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/core_pool.h"
#include "storage/store.h"

/* `count` workers run whether cores are idle or not; 0: as many as are. Borrows the pool. */
void store_set_apply_workers(struct store *store, struct core_pool *pool, unsigned count);
