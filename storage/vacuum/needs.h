/* needs.h: the figures behind a table's need for a vacuum, for a caller that watches them grow.
 *
 * Thread: any.
 * See:    store_vacuum_candidates() in storage/store.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

struct store;

/* The pieces of long values count as rows. */
struct dead_rows {
    int64_t count;         /* with those that running transactions have superseded */
    double threshold;      /* so many make the table ask for a vacuum */
    uint64_t writer_count; /* rises when a write to the table is committed or rolled back */
};

/* All zero if there is no such table. */
struct dead_rows dead_rows_of(struct store *store, struct object_id table);
