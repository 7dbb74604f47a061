/* plpgsql.h: the language PL/pgSQL.
 *
 * Promises: the meaning and the errors of PostgreSQL 15; docs/sql/plpgsql.md lists the
 *           differences.
 * Owns:     the program lies in the arena of its routine; variables end with the call.
 * Thread:   the session's.
 * Fails:    in session_context(session)->diag, with a line of CONTEXT.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/routine/routine.h"

/* Parses the body into routine->program. It looks up the types of declarations, and checks the
 * syntax of all SQL in the body. */
MUST_CHECK enum status plpgsql_read(struct sql_session *session, struct routine *routine);
MUST_CHECK enum status plpgsql_run(struct routine_call *call);
/* It is due before the bound query of `compiled` is planned for `params` or run with them. If
 * those are the variables of the frame, it gives them a form that the query can read. */
void plpgsql_ready_variables(const struct pl_frame *f, const struct compiled *compiled,
                             const struct value *params);
/* Has the program an EXECUTE, whose statement is not among the routine's texts? */
bool plpgsql_has_dynamic_sql(const struct pl_program *program);
/* The fields of NEW and OLD that a trigger function names, up to a NULL. It neither reads nor
 * changes any other. Returns NULL if it may use a whole row, or return another one. */
const char *const *plpgsql_row_fields(const struct pl_program *program);
