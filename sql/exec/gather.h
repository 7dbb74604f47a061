/* gather.h: a pipeline whose pages are divided among idle cores (sql/exec only).
 *
 * Picture:  reader <-- gather <-- the pipeline itself, on the session's thread
 *                         '<-- morsels, in the order of their pages <-- clones, on workers
 *
 * The pipeline begins alone. Once its joins are built and a core is idle, the gather cuts the
 * remaining pages into morsels. Clones work ahead on later morsels and keep their rows. With a
 * feed (row_feed.h), the same happens to the rows of each of its batches.
 *
 * Promises: rows and errors come exactly as the pipeline alone would give them, but batches may
 *           end elsewhere. No worker runs outside the gather's next(), except between
 *           gather__drain() and gather__end_drain().
 * Owns:     the clones and their morsels, until the end of the rows, a restart or a stop.
 * Thread:   the session's.
 * See:      pipeline.h, clone.h, docs/adr/0109-parallel-scans.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"
#include "storage/heap/scan_pages.h"

extern const struct node_ops exec__gather_ops;

MUST_CHECK enum status gather__open(struct execution *ex, const struct plan_node *top,
                                    const struct pipeline *pipeline, struct node **node_out);
/* The pipeline's scan or feed calls it before each batch, with the pages or rows that it has
 * left. A cut takes them all. Returns a later one, at which the gather may decide anew. */
uint32_t gather__offer(struct node *node, struct page_range left);
/* The feed has a new batch, whose rows may be cut again. */
void gather__begin_batch(struct node *node);

/* An aggregation that reads a gather, and would take states for rows. */
struct gather_groups {
    const struct plan_node *plan;
    const bool *is_full; /* once it is true, only rows will do */
};
/* These three do nothing for other operators. The caller will read all rows now, so workers may
 * go on while it handles a batch. `groups` may be NULL. */
void gather__drain(struct node *node, const struct gather_groups *groups);
void gather__end_drain(struct node *node); /* also after a failure */
/* Was the last batch one of aggregate__states()? */
bool gather__gave_states(const struct node *node);

/* ---- aggregate.c, in a clone ---- */
/* Aggregates the input from scratch, and moves the states into the empty arena `states`. */
MUST_CHECK enum status aggregate__take_part(struct node *node, uint64_t *row_count_out,
                                            struct arena *states);
/* The next groups: their keys, then the address of their states. NULL at the end. */
struct batch *aggregate__states(struct node *node);
