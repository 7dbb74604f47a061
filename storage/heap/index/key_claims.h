/* key_claims.h: what the unique checks of one table tell each other beside the index.
 *
 * A batch inserts its entries in the order of the keys, but its rows claim their keys in the
 * order of the rows, so that it causes no deadlock that single rows would not cause. A check
 * passes over the entry of a row that has not claimed its keys. That row must then be checked
 * again before it claims them. Of two rows with one key, the later check under the leaf's latch
 * either sees a claim or forces a still later check of the other row: so only one gets the key.
 *
 * A watch lets a check read other rows outside the gate. A row enters the watch before it is
 * read, and stays if it lacks the key. An update that gives it the key links its version, takes
 * the row out of the watch, and only then latches the leaf. So for a row that is still in the
 * watch under that latch, any such update is checked later and meets the watcher's entry.
 *
 * A watch also spares the check under the latch all entries but the key's first, if it has read
 * them all and no other check of the key has passed since it began to. Only an insert that
 * finds no entry of the key does not tell the watches, and its entry is then the only one.
 *
 * Borrows:  batches and watches, from their begin to their end.
 * Thread:   any, also inside the gate and under latches.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

struct key_claims {
    struct mutex mu; /* LEAF; guards both lists and their items */
    struct list batches, watches;
    _Atomic(unsigned) batch_count, watch_count; /* 0 spares the mutex */
};
void key_claims_init(struct key_claims *claims);
void key_claims_deinit(struct key_claims *claims);

struct key_batch {
    struct list link;
    struct row_id first;
    unsigned count, claimed;
    bool passed[TABLE_ROWS_MAX];
};
/* Is due before the first entry is inserted. The caller has set `first` and `count`. */
void key_batch_begin(struct key_claims *claims, struct key_batch *batch);
/* Claims the keys of the rows before position `end`, whose entries are all in. Returns `end`,
 * or the position of a row that must be checked again before the next call. */
unsigned key_batch_claim(struct key_claims *claims, struct key_batch *batch, unsigned end);
void key_batch_end(struct key_claims *claims, struct key_batch *batch);
/* True: the row has not claimed its keys, and will be checked again. */
bool key_batches_pass(struct key_claims *claims, struct row_id row);

struct key_watch {
    struct list link;
    struct slice key;
    struct row_id *rows; /* sorted */
    size_t count, capacity;
    _Atomic(bool) is_outdated; /* a check of the key has passed; the watcher resets it */
};
void key_watch_begin(struct key_claims *claims, struct key_watch *watch, struct slice key);
void key_watch_set(struct key_claims *claims, struct key_watch *watch, struct row_id row,
                   bool member);
bool key_watch_has(struct key_claims *claims, const struct key_watch *watch, struct row_id row);
void key_watch_end(struct key_claims *claims, struct key_watch *watch);
/* Under the latch of the key's first leaf: a check of the key has passed. */
void key_watches_outdate(struct key_claims *claims, struct slice key);
/* An update has linked a version with this key. */
void key_watches_tell(struct key_claims *claims, struct btree_entry entry);
