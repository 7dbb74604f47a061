/* literals.h: the settings under which a prepared statement's literals are read.
 *
 * Promises: as in PostgreSQL, a statement that is planned anew keeps the values of its
 * literals,
 *           unless search_path or one of its tables has changed. So does a statement that a
 *           router repeats on another node.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/prepared.h"

/* For the next plan of a statement whose last plan was `old` (NULL: none). */
MUST_CHECK enum status literals_choose(struct sql_context *cx,
                                       const struct sql_prepared *prepared,
                                       const struct plan_unit *old,
                                       struct literal_basis *basis_out);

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
