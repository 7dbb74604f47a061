/* rename.h: the check of a new name, which CREATE and RENAME share.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct ast_relation;
struct index_def;
struct sql_context;
struct table_def;

/* Finds a relation of any kind, and for an index also its table. *table_out is NULL if there
 * is none. */
MUST_CHECK enum status ddl__find_relation(struct sql_context *cx,
                                          const struct ast_relation *name,
                                          const struct table_def **table_out,
                                          const struct index_def **index_out);
