/* event_triggers.h: runs the event triggers around a command that changes definitions.
 *
 *   event_triggers_begin() -- the command runs -- event_triggers_finish()
 *
 * Promises: the triggers run on the primary, in the command's transaction, in the order of
 *           their names. An error in one fails the command.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/ddl_log.h"
#include "sql/parse/ast.h"

/* A command that commits by itself may free its tree, so `alteration` is only read before a
 * rewrite. */
struct watched_command {
    struct ddl_log log;
    bool has_log;
    struct ddl_log *outer_log;
    const char *tag;
    const char *granted_kind; /* "TABLE" for GRANT and its like; else NULL */
    const char *renamed_part; /* "column" or "constraint"; else NULL */
    bool alters_composite;
    const struct ast_alter_table *alteration; /* of a table or composite type; else NULL */
    struct buf rewritten; /* struct object_id: tables for which table_rewrite has fired */
};

/* Fires ddl_command_start. event_triggers_finish() must follow, also after a failure. */
MUST_CHECK enum status event_triggers_begin(struct sql_session *session,
                                            const struct ast_statement *ast,
                                            struct watched_command *command_out);
struct table_def;
/* Gives the running ALTER if table_rewrite has yet to fire for this table; else NULL. */
const struct ast_alter_table *event_triggers_await_rewrite(struct sql_session *session,
                                                           const struct table_def *table);
/* Then fires it, in the middle of the command. */
MUST_CHECK enum status event_triggers_before_rewrite(struct sql_session *session,
                                                     const struct table_def *table,
                                                     int32_t reason);
/* Fires sql_drop and ddl_command_end if `status`, that of the command, is STATUS_OK. */
MUST_CHECK enum status event_triggers_finish(struct sql_session *session,
                                             struct watched_command *command,
                                             enum status status);

/* ---- event_commands.c ---- */
/* The rows of pg_event_trigger_ddl_commands(), in cx->arena. */
MUST_CHECK enum status event_commands__list(struct sql_context *cx,
                                            const struct watched_command *command,
                                            struct event_objects *out);
