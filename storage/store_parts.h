/* store_parts.h: the log that open transactions keep, and the checkpoint that frees it.
 *
 * A large transaction has parts in the log, which its commit may need. They keep all log behind
 * them, until a checkpoint copies them into pages (walk H).
 *
 * Thread: any; one checkpoint at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/store.h"

/* The pending parts that have no copy. */
struct logged_parts {
    uint64_t oldest_index; /* 0: there is none */
    uint64_t bytes_max;
};
struct logged_parts store_logged_parts(struct store *store);

/* As store_checkpoint(), with copies of those parts. It makes none while the cluster version is
 * below 0.6.1, and only as many as the disk has room for. */
MUST_CHECK enum status store_checkpoint_with_parts(struct store *store,
                                                   struct checkpoint_result *result_out,
                                                   struct diag *diag);
