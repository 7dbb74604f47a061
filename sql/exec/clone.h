/* clone.h: a copy of a running pipeline, for one more thread (sql/exec only).
 *
 * Promises: for a range of pages a clone gives the rows that its model would give, in the same
 *           order, or it fails. It fails wherever it would need its session, a file or much
 *           memory, and nobody sees its error: the model then reads these pages itself.
 * Owns:     an execution and a reader of the snapshot.
 * Borrows:  what the model's joins have built, and the answers of its sub-queries.
 * Thread:   clone__run() on any; the others on the session's, while that does not run.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"
#include "storage/heap/scan_pages.h"

struct morsel_batch {
    struct morsel_batch *next;
    struct batch batch;
};

/* What a pipeline has made of a range of pages, or of a feed's rows. */
struct morsel {
    struct page_range pages;
    bool has_states; /* its batches are as aggregate__states() gives them, and no rows */
    struct morsel_batch *first;
    uint64_t row_count, group_count; /* the pipeline's rows; the groups that they fall into */
    struct arena arena, states;
};
void morsel__clear(struct morsel *morsel);

struct clone;

/* `aggregate` is the operator above the pipeline if morsels may ask for states; else NULL.
 * `waiter` is that of the thread which will run the clone. */
MUST_CHECK enum status clone__open(struct node *model, const struct plan_node *aggregate,
                                   struct waiter *waiter, struct clone **clone_out);
/* Takes over what may have changed in the model's session since the last call. */
void clone__refresh(struct clone *clone);
/* Fills a clear morsel for its `pages` and `has_states`. False: the clone is of no more use. */
MUST_CHECK bool clone__run(struct clone *clone, struct morsel *morsel);
/* Adds what it has counted to the model's execution. NULL is fine. */
void clone__close(struct clone *clone);

/* The next lower node of a pipeline. NULL: this is its scan or its feed. */
struct node *pipeline__below(const struct node *node);
struct node *pipeline__bottom(struct node *top);
/* The pipeline has ended, or not begun, and now gives the rows of these pages. */
void pipeline__resume(struct node *top, struct page_range pages);
/* The bytes that one morsel may take, and that all which wait may take before no more begin. */
uint64_t morsel__bytes_max(const struct sql_context *cx);
