/* returning.h: rows of RETURNING: kept until all changes are made (sql/exec only).
 * Owns:   copies of the rows; beyond work_mem they are in a temporary file.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/spill.h"

struct returning {
    struct row_store rows;
    struct store_reader reader;
    uint64_t next; /* row to give */
    struct scratch scratch;
};

void returning__init(struct returning *returning, struct node *node);
void returning__deinit(struct returning *returning);
void returning__restart(struct returning *returning);
/* The node's RETURNING list over `in`. */
MUST_CHECK enum status returning__add(struct returning *returning, struct node *node,
                                      const struct batch *in);
/* Must a row be given out before the next one is changed? */
bool returning__is_due(const struct returning *returning, const struct node *node);
/* NULL at the end. */
MUST_CHECK enum status returning__next(struct returning *returning, struct node *node,
                                       struct batch **batch_out);
