/* views.h: the definitions that views.def names, and all that is needed to write one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/services/services.h"
#include "sql/catalog/views/view_writer.h"

#define VIEW(id, name, definition, owner) extern const struct view_definition definition;
#include "node/views/views.def"
#undef VIEW

/* ---- sessions.c ---- */
/* May the role that reads see what a session of this role does? 0: the work has no role. */
MUST_CHECK enum status view_shows_role(struct sql_context *cx, uint32_t role_id,
                                       bool *shows_out);
/* The columns pid, datid and datname of a progress view. A `session_no` of 0 is NULL. */
void view_put_progress_head(struct view_writer *out, uint64_t session_no, uint32_t database_id,
                            const char *database);

/* In a query over v$metrics, the value of one measurement. */
#define VALUE_OF(name) "sum(value) FILTER (WHERE name = '" name "')"
