/* large_object.h: large objects: a row of rustydb_large_object with owner, ACL and size, and
 * pages in pg_largeobject, in the caller's transaction.
 *
 * Promises: bytes that no page has are zero. Each change rewrites the object's row, so the
 *           writers of one object take turns.
 * Does not: check privileges, or renew cx->catalog: it may be called while a query runs.
 * Thread:   the session's. Changes begin new commands of the transaction.
 * Fails:    42704: there is no such object. 40001 under REPEATABLE READ: another transaction
 *           has changed it.
 * See:      ADR 0076.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

#define LARGE_PAGE_BYTES 2048 /* as PostgreSQL's */
#define LARGE_OBJECT_BYTES_MAX ((int64_t)INT32_MAX * LARGE_PAGE_BYTES)

struct large_object {
    uint32_t id;
    int64_t size;
    struct row_id row; /* tells it from a later object with the same id */
};

MUST_CHECK enum status large_object_find(struct sql_context *cx, uint32_t id,
                                         struct large_object *object_out);
/* Waits for other writers, too. Under READ COMMITTED the transaction then looks through the
 * newest snapshot. */
MUST_CHECK enum status large_object_lock(struct sql_context *cx, uint32_t id,
                                         struct large_object *object_out);
/* The current role owns it. *id_io 0: a free id is chosen. 23505: the id is taken. */
MUST_CHECK enum status large_object_create(struct sql_context *cx, uint32_t *id_io);
/* The bytes must lie within the object. */
MUST_CHECK enum status large_object_read(struct sql_context *cx, uint32_t id, int64_t offset,
                                         uint8_t *bytes_out, size_t size);

/* These three take an object that is locked. */
MUST_CHECK enum status large_object_write(struct sql_context *cx,
                                          const struct large_object *object, int64_t offset,
                                          struct slice bytes);
MUST_CHECK enum status large_object_resize(struct sql_context *cx,
                                           const struct large_object *object, int64_t size);
MUST_CHECK enum status large_object_drop(struct sql_context *cx,
                                         const struct large_object *object);
