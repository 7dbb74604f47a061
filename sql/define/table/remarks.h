/* remarks.h: comments and storage parameters of a table's indexes and constraints, kept while
 * ALTER TABLE drops them and makes them again under the same names.
 * Owns: everything lies in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/change.h"

struct remark;

MUST_CHECK enum status remarks_save(struct sql_context *cx, struct object_id table,
                                    struct remark **list_out);
MUST_CHECK enum status remarks_restore(struct sql_context *cx, const struct remark *list);
