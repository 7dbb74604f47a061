/* database.h: what the statements about databases share.
 *
 * Locks on the id of a database: a login holds ROW EXCLUSIVE, a copy holds SHARE on its
 * template, and DROP and RENAME hold ACCESS EXCLUSIVE. So no session begins on the primary,
 * where all writers are, while one of these has found the database unused.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/database.h"
#include "sql/define/define.h"
#include "sql/parse/ast_database.h"

/* ---- options.c ---- */
/* 42601 for an option that `known` (which ends with NULL) lacks, or that is given twice. */
MUST_CHECK enum status database__check_options(struct sql_context *cx,
                                               const struct ast_database *ast,
                                               const char *const *known);
/* NULL: it is not given. */
const struct ast_database_option *database__find_option(const struct ast_database *ast,
                                                        const char *name);
/* NULL: it is not given, or it is DEFAULT. */
const char *database__option(const struct ast_database *ast, const char *name);
/* Applies IS_TEMPLATE, ALLOW_CONNECTIONS and CONNECTION LIMIT. */
MUST_CHECK enum status database__read_limits(struct sql_context *cx,
                                             const struct ast_database *ast,
                                             struct database *database_io);
/* Applies TABLESPACE, and keeps that tablespace from being dropped. */
MUST_CHECK enum status database__read_tablespace(struct sql_session *session,
                                                 const struct ast_database *ast,
                                                 struct database *database_io);
/* 0A000 if a database with this encoding cannot have this name. */
MUST_CHECK enum status database__check_name_for(struct sql_context *cx, const char *name,
                                                enum database_encoding encoding);
/* 42P04 */
MUST_CHECK enum status database__check_free_name(struct sql_context *cx, const char *name);

/* ---- contents.c ---- */
/* Fills the new database `to` with copies of the objects and rows of `from`. */
MUST_CHECK enum status database__copy(struct sql_context *cx, uint32_t from,
                                      const struct database *to);
