/* index_build.h: filling a new index from the rows of its table. Nobody writes the table
 * meanwhile (a SHARE lock, or apply's order), unless `beside_writers` or `takes` is set.
 * For storage/heap only.
 * Fails: when `txn` is given: 23505 for a unique index with equal keys; 40001 when its snapshot
 * shows a version that is not the newest; 57014. When `beside_writers`: 57014; STATUS_NOT_FOUND
 * when the index was dropped meanwhile.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"
#include "storage/heap/version.h"

struct index_build {
    const struct heap *heap;
    struct generation *index;
    version_own_fn own; /* whose versions count besides the committed ones */
    const void *own_arg;
    struct txn *txn; /* NULL at apply: duplicates are taken as they come, nothing cancels */
    struct change_result *result;
    bool beside_writers;   /* the index is INDEX_BUILDING, committed: see index_fill.c */
    struct waiter *waiter; /* then: cancels */
    /* Decides in the place of `own` and `beside_writers` which versions get entries; may be
     * NULL. It runs under the latch of the version's page. */
    bool (*takes)(void *arg, struct page_no no, const struct version *version);
    void *takes_arg;
    bool skips_failing_keys; /* of running writers, which fail on the same keys */
};
/* Rule 9, where no client waits for the index: a failure that passes (no room on the disk or in
 * the pool) is given back, to be tried again. Any other means that the index cannot be had
 * here: it becomes invalid, and that is STATUS_OK, for the rows are what counts. */
MUST_CHECK enum status index_settle(struct store *store, struct generation *index,
                                    enum status status, const struct diag *local,
                                    struct diag *diag);
MUST_CHECK enum status index_build_run(const struct index_build *build, struct diag *diag);
/* Calls `each` for the entries of the versions on `pages` (struct page_no), in the order of
 * their keys. The tree is left alone. */
typedef enum status (*index_entry_fn)(void *arg, struct btree_entry entry, bool has_null,
                                      struct diag *diag);
MUST_CHECK enum status index_build_visit(const struct index_build *build, struct slice pages,
                                         index_entry_fn each, void *arg, struct diag *diag);
/* An index_entry_fn that inserts. The caller releases `warm`. */
struct index_joining {
    struct btree tree;
    struct warm warm;
};
MUST_CHECK enum status index_join(void *joining, struct btree_entry entry, bool has_null,
                                  struct diag *diag);
/* Reports 23505 for a build whose `txn` is given. */
MUST_CHECK enum status index_build_duplicate(const struct index_build *build, struct row_id row,
                                             struct diag *diag);
/* index_concurrent.c: as index_build_run() with a `txn`, which ends up holding SHARE. */
MUST_CHECK enum status index_build_concurrently(struct index_build build, struct diag *diag);
