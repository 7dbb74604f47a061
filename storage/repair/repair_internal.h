/* repair_internal.h: what the files of this folder share.
 *
 * A question: u32 table | u8 pieces of its long values, not its rows | u64 end |
 *             ascending ranges of row ids below `end`, each a varint first and a varint count.
 * An answer:  u64 the first row id that was not looked at |
 *             the rows that exist, ascending, each a varint id and its bytes with their length.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/long_value.h"
#include "storage/repair/repair.h"

#define QUESTION_ROWS_MAX ((uint64_t)1 << 18) /* row ids that one question covers */

/* Puts a row that the heap lacks there, as committed at the applied position, and adds it to
 * the hashes and counts. No index learns of it. */
MUST_CHECK enum status repair__add_row(const struct heap *heap, struct row_view row,
                                       struct diag *diag);

/* Calls `each` for the newest generation of every table, until one call fails. */
typedef enum status (*repair_table_fn)(struct repair *repair, struct generation *table,
                                       void *arg, struct diag *diag);
MUST_CHECK enum status repair__each_table(struct repair *repair, repair_table_fn each,
                                          void *arg, struct diag *diag);
