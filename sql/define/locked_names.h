/* locked_names.h: names that keep their meaning until the transaction ends.
 *
 * Promises: a statement that waits for a lock looks its names up again, because the holder may
 *           have changed the relation or given its name to another one.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/bind.h"
#include "sql/define/define.h"

/* To be asked after locking: does the name no longer lead to that relation or an index of it?
 * The caller then starts over, so that all of its checks apply to the new one. Otherwise it
 * checks its privileges again, because the owner may have changed during the wait. */
MUST_CHECK enum status ddl_name_moved(struct sql_context *cx, const struct ast_relation *name,
                                      struct object_id locked, bool *moved_out);
/* Locks a table that rows are put into, and its partitions that have bounds of their own, as
 * the plan of an INSERT does. A table that is gone after the wait is no failure. */
MUST_CHECK enum status ddl_lock_for_rows(struct sql_session *session, struct object_id id);
/* Binds the query that a table or view is made from. `params` NULL: it has none. */
MUST_CHECK enum status ddl_bind_source(struct sql_session *session,
                                       const struct ast_statement *source,
                                       struct bind_params *params, struct query **query_out);
