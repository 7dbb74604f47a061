/* recheck.h: a joined row in which READ COMMITTED has met newer versions, for UPDATE, DELETE,
 * MERGE and row locks alike. sql/plan/recheck.c states the rule.
 *
 * The caller locks all that it must lock, puts in each newer version, and judges the row once.
 *
 * Owns:   nothing: everything lies in the scratch of the node that began the recheck.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

struct recheck {
    struct node *node;
    struct batch row;     /* one row, with the newest versions */
    unsigned *ctid_slots; /* of the ranges whose newer version has the same ctid */
    unsigned ctid_count;
};

/* Of row `row` of `in`, which must outlive the recheck. */
void recheck__begin(struct recheck *recheck, struct node *node, const struct batch *in,
                    unsigned row);
/* Puts in the newest version of one range. The tuple is copied. */
MUST_CHECK enum status recheck__put_version(struct recheck *recheck,
                                            const struct row_slots *slots, struct slice newest,
                                            const struct change_result *met);
/* Computes what depends on the new versions. *fits_out false: the statement skips the row. */
MUST_CHECK enum status recheck__judge(struct recheck *recheck, const struct plan_recheck *plan,
                                      bool *fits_out);
