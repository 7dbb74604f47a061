/* user_rows.h: the rows of one call of a user's set-returning function (sql/exec only).
 *
 * Promises: the function has run to its end before its first row is read.
 * Owns:     copies of the rows; beyond work_mem they are in a temporary file.
 *           Borrows: ex and the type.
 * Thread:   the session's.
 * Fails:    as the function and spill.h do. A row that could not be kept fails the call, even
 *           if a handler of the function catches the error.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/spill.h"

struct user_rows {
    struct row_store store; /* of one column: a row of several is a record */
    struct store_reader reader;
    uint64_t next; /* row to give */
};

void user_rows__init(struct user_rows *rows, struct execution *ex,
                     const struct type *const *type);
void user_rows__deinit(struct user_rows *rows); /* zeros are fine */
/* Runs `call`, the argument of user_function_rows, for one row of `in`. The rows of an earlier
 * call are dropped. `arena` is for the time of the call. */
MUST_CHECK enum status user_rows__call(struct user_rows *rows, const struct px *call,
                                       const struct batch *in, uint16_t row,
                                       struct arena *arena);
/* The rows are borrowed until the next call. *count_out is 0 at the end. */
MUST_CHECK enum status user_rows__next(struct user_rows *rows, struct vector *column_out,
                                       unsigned *count_out);
