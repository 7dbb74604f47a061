/* former.h: the definitions of an open query's snapshot, where the newest ones no longer serve.
 *
 * Promises: they bring back no privilege and hide no policy. For an object that is gone, those
 *           count that it had when it was dropped.
 * Thread:   the session's. cx->catalog is a result of catalogs_present(), unless a function
 *           says otherwise.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/access.h"

/* If the object has been dropped since the snapshot, *last_out is a reference to the last
 * definitions that had it; else NULL. It knows relations, columns, functions and schemas. */
MUST_CHECK enum status former_find_last(struct sql_context *cx, struct object_ref ref,
                                        struct catalog **last_out);
/* 40001 unless a plan may read a table by `old`, the definition that it has in the snapshot:
 * its policies and the types of its columns must be the same, and it must have the rows. */
MUST_CHECK enum status former_check_table(struct sql_context *cx, const struct table_def *old);

/* ---- for any context ---- */
/* Has it the definitions of an open query's snapshot, although newer ones exist? */
bool former_is_in_use(const struct sql_context *cx);
/* If so: 40001 unless the view still has its query, its owner and its options of security. */
MUST_CHECK enum status former_check_view(const struct sql_context *cx,
                                         const struct table_def *view);
/* If so: 40001 if the function was dropped after it had lost the privileges of `owner`. */
MUST_CHECK enum status former_check_definer(const struct sql_context *cx, uint32_t function,
                                            uint32_t owner);
