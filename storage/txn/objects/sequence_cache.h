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
/* For a transaction that takes the place of one which can never commit. That one had drawn
 * `value` when `drawn` was visible, perhaps on another primary. Locks as sequence_next() does.
 * *is_own_out false: the sequence has been altered or set back, so others may get the value. */
MUST_CHECK enum status sequence_take_again(struct txn *txn, struct object_id sequence,
                                           int64_t value, struct csn drawn, bool *is_own_out,
                                           struct diag *diag);
/* The transaction sees a version of the sequence that it has made itself. */
bool sequence_is_of_txn(struct txn *txn, struct object_id sequence);
