/* view.h: the steps of CREATE VIEW that other statements use, too.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include "proto/ids.h"

struct query;
struct sql_context;

/* Fails with 0A000 for a check option of a view that is not updatable. */
MUST_CHECK enum status ddl__check_view_options(struct sql_context *cx,
                                               const struct query *query, const char *options);
/* A new table becomes a materialized view of the query, without rows. */
MUST_CHECK enum status ddl__materialize(struct sql_context *cx, struct object_id table,
                                        const struct query *query);
