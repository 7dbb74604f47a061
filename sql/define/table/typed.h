/* typed.h: tables that are made OF a composite type, and whose columns follow its attributes.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/define/table/table.h"

/* `out` becomes the statement with the columns of the type, which is locked. */
MUST_CHECK enum status typed__begin_create(struct sql_session *session,
                                           const struct ast_create_table *statement,
                                           struct ast_create_table *out);
/* Ties a table with the same columns to the type. */
MUST_CHECK enum status typed__attach(struct sql_session *session, struct object_id table,
                                     const struct ast_type_name *type);
MUST_CHECK alter_command_fn typed__alter; /* OF and NOT OF */
/* 42809 "cannot `action`" for a typed table. */
MUST_CHECK enum status typed__refuse(struct sql_context *cx, const struct table_def *table,
                                     const char *action);
/* The same for the commands that only ALTER TYPE may bring. */
MUST_CHECK enum status typed__check_alter(struct sql_context *cx, const struct table_def *table,
                                          const struct ast_alter_table *statement);

struct typed_tables {
    unsigned count;
    struct object_id *ids; /* in the statement's arena */
};
/* Locks the tables of a type that will change. 2BP01 if it has any, without `cascade`. */
MUST_CHECK enum status typed__lock_tables(struct sql_session *session, struct object_id type,
                                          bool cascade, struct typed_tables *tables_out);
