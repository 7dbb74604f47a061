/* statement_route.h: whether a statement needs the primary.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

struct ast_statement;
struct sql_prepared;
struct sql_session;

/* ---- route.c ---- */
bool statement__needs_primary(const struct ast_statement *statement);
/* A BEGIN without READ WRITE, or a query that would need the primary only for set_config(). */
bool statement__suits_local_reader(const struct ast_statement *statement);
/* SELECT set_config('name', 'value', false) and no more is a SET: the name; else NULL. */
const char *statement__config_set(const struct ast_statement *statement);
const char *statement__config_value(const struct ast_statement *statement); /* of that call */
/* SELECT pg_advisory_unlock(key) and no more, where the key is the same each time it runs. */
bool statement__only_unlocks(const struct ast_statement *statement);

/* ---- route_calls.c ---- */
/* Does the text call a routine that may write, directly or through other routines? */
bool prepared__calls_writer(struct sql_session *session, struct sql_prepared *prepared);

/* ---- routing.c ---- */
/* For sql_each_configured(). */
void session__note_configured(struct sql_session *session, const char *name);
bool session__is_configured(const struct sql_session *session, const char *name);
/* The name in an EXECUTE, also below EXPLAIN or CREATE TABLE AS; else NULL. */
const char *statement__executed_name(const struct ast_statement *ast);
