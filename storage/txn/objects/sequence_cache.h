/* sequence_cache.h: the values of a sequence that one session has taken ahead (CACHE).
 *
 * Promises: no other session gets these values. They are void once the sequence has been
 *           altered or restarted; setval() of another session does not affect them.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

/* All zero: it is empty. */
struct sequence_cache {
    uint64_t key; /* of the generation of the sequence that the values are from */
    uint64_t left;
    int64_t last; /* that the session was given */
};

/* As sequence_next(), but from the cache, which is filled when it is empty. */
MUST_CHECK enum status sequence_next_cached(struct txn *txn, struct object_id sequence,
                                            struct sequence_cache *cache, int64_t *value_out,
                                            struct diag *diag);
