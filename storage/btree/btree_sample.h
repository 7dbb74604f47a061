/* btree_sample.h: how full the leaves of a tree are, from a sample of them.
 *
 * Promises: it reads BTREE_SAMPLE_LEAVES leaves at most, spread evenly over the keys, and the
 *           pages above them. Writers go on meanwhile.
 * Thread:   any, outside the gate.
 * Fails:    as pages.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/btree.h"

#define BTREE_SAMPLE_LEAVES 64U

/* Estimates for the whole tree. */
struct btree_sample {
    double leaves, inner_pages;
    double entries;
    double entry_bytes;    /* what all entries take on their leaves */
    double rebuilt_leaves; /* that btree_build would need for these entries */
};
MUST_CHECK enum status btree_sample(const struct btree *tree, struct btree_sample *sample_out,
                                    struct diag *diag);
