/* key_merge.h: the entries of a few finished sorters, as one ordered series.
 *
 * Borrows: the sorters.
 * Thread:  one.
 * Fails:   as key_sorter.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/key_sorter.h"

#define KEY_MERGE_MAX 16U

/* Zeros are a merge of no sorter. */
struct key_merge {
    unsigned count;
    bool has_begun;
    struct key_input {
        struct key_sorter *sorter;
        struct btree_entry entry; /* in hand */
        bool has_null;
    } inputs[KEY_MERGE_MAX]; /* by their entries; the first one was given out last */
};

MUST_CHECK enum status key_merge_add(struct key_merge *merge, struct key_sorter *sorter,
                                     struct diag *diag);
/* As key_sorter_next(). */
MUST_CHECK enum status key_merge_next(struct key_merge *merge, struct btree_entry *entry_out,
                                      bool *has_null_out, struct diag *diag);
