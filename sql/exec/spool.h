/* spool.h: result rows that are kept until a client fetches them.
 *
 * Promises: rows come back once, in the order in which they were added.
 * Owns:     copies of the rows; beyond work_mem they are in a temporary file.
 *           Borrows: cx, which has the limits and takes the errors.
 * Thread:   the session's.
 * Fails:    when the temporary file cannot be written or read.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec.h"

struct spool;

/* The columns have the types of those in `like`. */
struct spool *spool_new(struct sql_context *cx, const struct batch *like);
void spool_delete(struct spool *spool); /* takes spool; NULL is fine */
/* All rows are added before the first one is read. */
MUST_CHECK enum status spool_add(struct spool *spool, const struct batch *batch);
/* *batch_out is NULL at the end. The batch is lent until the next call. */
MUST_CHECK enum status spool_next(struct spool *spool, struct batch **batch_out);
