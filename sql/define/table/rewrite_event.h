/* rewrite_event.h: the event table_rewrite.
 *
 * Promises: it fires where PostgreSQL rewrites a table, even if no row is written here. It
 *           fires once for each table of a statement, before the first command that gives a
 *           reason, and with the reasons of all commands.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct ast_column_def;
struct new_column;
struct sql_session;

/* Does PostgreSQL rewrite the table for this new column? It does if each row needs a value of
 * its own, or a check of the domain. */
MUST_CHECK enum status rewrite_fills_column(struct sql_context *cx,
                                            const struct ast_column_def *ast,
                                            const struct new_column *column, bool *is_out);

/* Called before a new column, SET LOGGED and SET UNLOGGED, and with `changes_types` before a
 * change of types that needs new rows. It fires if the statement has a reason. */
MUST_CHECK enum status rewrite_event_fire(struct sql_session *session,
                                          const struct table_def *table, bool changes_types);
