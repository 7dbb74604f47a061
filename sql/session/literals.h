/* literals.h: the settings under which a prepared statement's literals are read.
 *
 * Promises: a statement that is planned anew keeps the values of its literals, also when a
 *           router repeats it on another node. As in PostgreSQL, they are read anew after
 *           DISCARD PLANS, a change of search_path, and a change of one of its tables: of the
 *           definition, by TRUNCATE, or by an ANALYZE that counts other rows.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/prepared.h"

/* For the next plan of a statement whose last plan was `old` (NULL: none). */
MUST_CHECK enum status literals_choose(struct sql_context *cx,
                                       const struct sql_prepared *prepared,
                                       const struct plan_unit *old,
                                       struct literal_basis *basis_out);

/* Call it when the unit's query is bound. */
void literals_note_tables(struct sql_context *cx, struct plan_unit *unit);
/* False: a table has a new generation, and the literals may have other values if read now. */
bool literals_stand(struct sql_context *cx, struct plan_unit *unit);

/* Appends hexadecimal numbers with blanks between them: hashes of the tables and of
 * search_path, the time that 'now' meant, DateStyle's two parts, IntervalStyle, and the zone's
 * name by bytes. */
void literals_write(const struct plan_unit *unit, struct buf *out);
struct told_literals {
    struct literal_basis basis;
    uint64_t tables;
};
/* False: this node does not know the zone. */
bool literals_read(const struct sql_session *session, const char *text,
                   struct told_literals *out);
/* `unit` was made with `told`. If the tables or search_path differ here, its next use plans
 * anew. */
void literals_check_told(const struct sql_session *session, const struct told_literals *told,
                         struct plan_unit *unit);
