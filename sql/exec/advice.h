/* advice.h: sequential scans that an index could have spared, counted by table and columns.
 * Thread: the session's.
 * See:    sql/plan/wanted_index.c, sql/accounting/README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/tally_book.h"
#include "sql/plan/plan.h"

/* Numbers are stored. */
enum advice_counter {
    ADVICE_TABLE,
    ADVICE_COLUMNS, /* for advice_index() */
    ADVICE_SCANS,
    ADVICE_ROWS_READ,
    ADVICE_ROWS_KEPT,
    ADVICE_LAST_US, /* since 2000, as timestamps are */
    ADVICE_OWNER,
};
extern const struct tally_layout advice_layout;

/* A sequential scan with conditions that an index could answer. */
struct advised_scan {
    struct tally_writer *writer; /* NULL: it is not counted */
    int64_t start_us;
    uint64_t rows_read, rows_kept;
};
/* Counts the scan, unless it was too short to matter, and zeroes it. */
void advice_end_scan(struct advised_scan *scan, struct object_id table,
                     const struct wanted_index *wanted);

struct wanted_index advice_index(const struct tally *advice);
/* The share of the scans' cost that the index would save, by the planner's costs; at most 1. */
double advice_saving(const struct tally *advice);
