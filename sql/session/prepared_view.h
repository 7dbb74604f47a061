/* prepared_view.h: the rows of pg_prepared_statements.
 *
 * A client of a router has two sessions, and a statement may exist in only one of them. The
 * router gives the other session a listing: what the view shows, without a statement that could
 * run. Whatever removes a name removes its listing, too.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/change.h"
#include "sql/sql.h"

MUST_CHECK enum status prepared_view_rows(struct sql_context *cx, struct view_rows *rows);
void prepared_view_unlist(struct sql_session *session, const char *name);
void prepared_view_unlist_all(struct sql_session *session);
/* A routine uses the name, which the router could not foresee: a listing gets its statement. */
MUST_CHECK enum status prepared_view_realize(struct sql_session *session, const char *name,
                                             struct diag *diag);
