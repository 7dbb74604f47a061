/* row_feed.h: the bottom of a pipeline that is divided by rows (sql/exec only).
 *
 * A feed takes one batch from any operator, and stands to the rows of that batch as a scan does
 * to the pages of its table: a `struct page_range` numbers rows here.
 *
 * Promises: it asks for the next batch only when no clone runs, so the operator below runs
 *           on the session's thread, and no further than it would without a feed.
 * Borrows:  the batch, which clones read in place.
 * Thread:   the session's, or that of its clone.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"
#include "storage/heap/scan_pages.h"

extern const struct node_ops exec__row_feed_ops;

void row_feed__set_gather(struct node *node, struct node *gather);
/* The feed of a clone, which reads the batches of its model. */
void row_feed__open_beside(struct node *node, const struct node *model);
/* These rows of the batch in hand are the ones that are left. */
void row_feed__resume(struct node *node, struct page_range rows);
