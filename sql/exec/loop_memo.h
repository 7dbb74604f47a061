/* loop_memo.h: the inner rows that a nested loop has kept, by the values of its parameters
 * (sql/exec only). PostgreSQL's operator for this is Memoize. A correlated sub-query keeps its
 * answers in the same way.
 *
 * Promises: values are the same only if their bytes are, so 1.0 and 1.00 differ. The memo and
 *           its rows take about a quarter of work_mem at most. A full memo starts anew, after a
 *           pause if few values have returned. A loop of a few rows allocates nothing.
 * Owns:     copies of the values. The rows belong to the loop.
 * Thread:   that of the loop.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

struct kept_span {
    uint32_t first, end;
};

/* All zeros is an empty memo. */
struct loop_memo {
    struct buf key;     /* that was looked for last */
    struct buf keys;    /* of all entries */
    struct buf entries; /* struct memo_entry */
    struct buf slots;   /* uint16_t: one more than the number of an entry; 0: free */
    unsigned free_slot; /* for `key` */
    uint64_t hit_count; /* since it was last empty */
    uint64_t run_count, paused_until;
    uint64_t row_count; /* that the runs gave. The loop adds to it: dear runs start it early */
};

void loop_memo__deinit(struct loop_memo *memo);
/* The loop has dropped its rows. */
void loop_memo__restart(struct loop_memo *memo);
/* Is the memo to be used for the next outer row? It may drop `rows`. While it says no, it has
 * no entries, and the loop may use the rows otherwise. */
bool loop_memo__serves(struct loop_memo *memo, struct rows *rows);
/* Looks for one row of the parameters' vectors. */
bool loop_memo__find(struct loop_memo *memo, const struct vector *values, unsigned count,
                     unsigned row, struct kept_span *span_out);
/* For the values that were just looked for in vain. */
void loop_memo__add(struct loop_memo *memo, struct kept_span span);
