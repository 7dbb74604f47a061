/* pages_copy.h: a checkpoint on its way to another node: its pages, slot by slot.
 *
 * Promises: the copy is a directory that pages_open() takes for its own, with one root: that of
 *           the pin. Every page of it was verified. A copy that was broken off goes on where it
 *           stood, also with a newer root of the same node: what is there already, and verifies
 *           as what the root names, is not asked for again. No note of that is kept which could
 *           be wrong.
 * Does not: send. Questions and answers are bytes that the caller carries.
 * Owns:     the copy's directory.  Borrows: env.
 * Thread:   one for each copy; pages_answer() any.
 * Fails:    STATUS_CORRUPT for an answer that is not what was asked for; STATUS_LIMIT when the
 *           disk is full: try again.
 * See:      root_walk.h.
 *
 *   pages_copy_open(record) -> [asks for pages] --answers--> .. -> [asks for nothing more]
 *                                                 pages_copy_finish(): synced, with its root
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/page/pins.h"

/* Pages in one answer at most. */
#define COPY_PAGES_MAX 64u

/* ---- where it comes from; the root is pinned until the copy is complete ---- */
/* What the copy begins with: the root record, then the layout of tablespaces (slot_areas.h). */
MUST_CHECK enum status pages_copy_record(struct pages *pages, uint64_t pin_id,
                                         struct buf *record_out, struct diag *diag);
MUST_CHECK enum status pages_answer(struct pages *pages, struct slice question,
                                    struct buf *answer_out, struct diag *diag);

/* ---- where it goes ---- */
struct pages_copy;
struct copy_progress {
    uint64_t page_count, bytes; /* that came over, or were there already */
    uint64_t asked_count;       /* that had to be asked for */
};
/* Makes `dir` when it is missing, and a folder of its own for each tablespace of the source.
 * Where that fails, the pages go to `dir`. */
MUST_CHECK enum status pages_copy_open(struct env *env, const char *dir, struct slice record,
                                       struct pages_copy **copy_out, struct diag *diag);
/* An empty question: all is there. */
MUST_CHECK enum status pages_copy_ask(struct pages_copy *copy, struct buf *question_out,
                                      struct diag *diag);
MUST_CHECK enum status pages_copy_take(struct pages_copy *copy, struct slice answer,
                                       struct diag *diag);
MUST_CHECK enum status pages_copy_finish(struct pages_copy *copy, struct diag *diag);
void pages_copy_close(struct pages_copy *copy); /* takes copy; NULL is fine */
void pages_copy_progress(const struct pages_copy *copy, struct copy_progress *progress_out);
