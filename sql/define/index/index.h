/* index.h: the steps of CREATE INDEX that constraints use, too.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"

struct arena;
struct ast_create_index;
struct index_column;
struct index_def;
struct index_exprs;
struct sql_context;
struct sql_session;
struct sql_sink;
struct table_def;

/* Returns "a_b" for the columns a and b, as a part of the name of an index. */
const char *ddl__column_names(struct arena *arena, const struct table_def *table,
                              const struct index_column *columns, unsigned count);
MUST_CHECK enum status ddl__check_key_size(struct sql_context *cx, unsigned count);
/* For LIKE and new partitions. As in PostgreSQL, the copy of an index needs USAGE on the schema
 * of each key's collation, unless the type of the key has that collation. */
MUST_CHECK enum status ddl__check_index_copy(struct sql_context *cx,
                                             const struct table_def *table,
                                             const struct index_def *index);
MUST_CHECK enum status ddl__create_index(struct sql_session *session,
                                         const struct ast_create_index *statement,
                                         struct sql_sink *sink);
/* Makes the key program of expressions whose reads are noted. It lies in cx->arena.
 * The role of `cx` needs the privileges for what their functions name: see
 * ddl_index_context(). */
MUST_CHECK enum status ddl__compile_index(struct sql_context *cx, const struct table_def *table,
                                          const struct index_exprs *exprs,
                                          struct slice *code_out);
