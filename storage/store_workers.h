/* store_workers.h: the threads that apply and index builds may use beside their own.
 *
 * Thread: see each function.
 * See:    docs/adr/0063-apply-prefetches.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/core_pool.h"
#include "storage/txn/txn.h"

/* Before apply starts. It runs `count` workers whether cores are idle or not; 0: as many as
 * are. Borrows the pool. */
void store_set_workers(struct store *store, struct core_pool *pool, unsigned count);

struct build_workers {
    unsigned count; /* at most */
    bool is_forced; /* they start although no core is idle */
};
/* For the indexes that the transaction builds from now on; at first there are none. */
void txn_set_build_workers(struct txn *txn, struct build_workers workers);
struct build_workers txn_build_workers(const struct txn *txn);
