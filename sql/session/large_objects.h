/* large_objects.h: the descriptors of large objects, and the privileges that each call needs.
 *
 * Promises: a descriptor that only reads sees the object as the statement that opened it did.
 *           One that may write sees what earlier calls of the transaction did. A call leaves
 *           the snapshot of the statement around it as it was.
 * Owns:     descriptors lie in the transaction's arena, and end with it.
 * Thread:   the session's.
 * See:      ADR 0076.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func_session.h"

/* The hook of sql/func/func_session.h. */
MUST_CHECK enum status large_objects__call(struct func_call *call,
                                           const struct large_request *request,
                                           struct value *result_out);
/* Closes the descriptors that were opened since the savepoint with this number. */
void large_objects__close_since(struct sql_session *session, uint64_t savepoint);
/* Vacuum must keep what this CSN shows; 0: no descriptor has a snapshot. */
struct csn large_objects__oldest_csn(const struct sql_session *session);
