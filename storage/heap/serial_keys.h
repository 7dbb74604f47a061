/* serial_keys.h: tells storage/txn/serial/ which keys a SERIALIZABLE transaction reads and
 * writes.
 *
 * Promises: a changed row counts as a write of its old and its new key in every index, so a
 *           search of any index that could find either version conflicts with it.
 * Does not: watch catalogs and temporary tables.
 * Thread:   a session's, outside the gate; only while serial_is_watched().
 * Fails:    as serial.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"
#include "storage/txn/serial/footprint.h"
#include "storage/txn/serial/serial.h"

/* Names the indexes of a table, for serial_read_range(). 0: the table is not watched. */
uint64_t serial_layout(const struct table_view *view);

MUST_CHECK enum status serial_read_table(struct txn *txn, const struct generation *table,
                                         struct diag *diag);
MUST_CHECK enum status serial_read_range(struct txn *txn, struct object_id table,
                                         uint64_t layout, const struct key_range *range,
                                         struct diag *diag);

/* A row goes from `old` to `new`. The data of a version that does not exist is NULL. */
struct row_versions {
    struct slice old, new;
    struct csn old_commit; /* 0: unknown, or the transaction has written `old` itself */
};
/* Call it when the change has been tried, with its status. Returns that status, or 40001. A
 * duplicate key is a read of that key. */
MUST_CHECK enum status serial_write_row(struct txn *txn, const struct table_view *view,
                                        struct row_versions row, enum status status,
                                        struct change_result *result, struct diag *diag);
/* Before TRUNCATE or DROP. */
MUST_CHECK enum status serial_write_table(struct txn *txn, struct object_id table,
                                          struct diag *diag);
