/* plan_needs.h: the privileges that were found when a statement was bound and planned, so that
 * they can be checked again for a plan that outlives its definitions.
 *
 * Owns:     all lies in the arena of plan_needs_new().  Borrows: the definitions of the plan.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* They are noted while sql_context.needs points to the result. */
struct plan_needs *plan_needs_new(const struct sql_context *cx);
/* The current role may execute the function. It does nothing without cx->needs. */
void plan_needs_note_call(const struct sql_context *cx, uint32_t function);
/* Does the statement name that column? `column_no` counts from 0. */
bool plan_needs_column(const struct plan_needs *needs, struct object_id table,
                       unsigned column_no);
bool plan_needs_whole_row(const struct plan_needs *needs, struct object_id table);
/* 42501 unless the current role and the owners of views have them under the catalog of `cx`. */
MUST_CHECK enum status plan_needs_require(struct sql_context *cx,
                                          const struct plan_needs *needs);
