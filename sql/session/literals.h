/* literals.h: the settings under which a prepared statement's literals are read.
 *
 * Promises: a statement that is planned anew keeps the values of its dates, times and
 *           intervals. As in PostgreSQL, they are read anew at the first use after DISCARD
 *           PLANS, or after a change of a schema, of the schemas in the search path, or of a
 *           relation or function that the statement names. TRUNCATE, REINDEX and VACUUM FULL
 *           are such changes. So are an ANALYZE that counts other rows, and a VACUUM unless
 *           nothing was committed since the last one. The session's own changes count once more
 *           when their transaction ends, also by a rollback.
 *           The meaning of `x = NULL` under transform_null_equals is kept in the same way.
 *           The first temporary object of a session changes its search path.
 *           A statement of PL/pgSQL keeps them in the same way (routine/first_readings.h).
 *           A router passes both the changes and the new readings between its two sessions.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/prepared.h"

/* For the next plan of a statement whose last plan was `old` (NULL: none).
 * *keeps_out: the literals keep their values. */
MUST_CHECK enum status literals_choose(struct sql_context *cx,
                                       const struct sql_prepared *prepared,
                                       const struct plan_unit *old,
                                       struct literal_basis *basis_out, bool *keeps_out);
/* Call it when the unit's query is bound, with what literals_choose() has answered. */
MUST_CHECK enum status literals_note_bound(struct sql_context *cx,
                                           const struct sql_prepared *prepared,
                                           const struct plan_unit *old, bool keeps,
                                           struct plan_unit *unit);
/* False: its literals may have to be read anew. */
bool literals_stand(const struct sql_context *cx, const struct plan_unit *unit);
/* Would a new plan give them the same values? They then stand. The unit has not read 'now'. */
bool literals_confirm(const struct sql_context *cx, struct plan_unit *unit);

/* `ids` and `objects` are arrays of ids, as in plan_unit.objects. */
bool literals_lists(struct slice ids, uint32_t id);
bool literals_depend_on(struct slice objects, struct slice ids); /* on a change of those */
/* Discards the plans that depend on what the session has changed since the last call. */
void literals_apply_changes(struct sql_session *session);
void literals_before_commit(struct sql_session *session); /* tells the other sessions */
void literals_end_transaction(struct sql_session *session);

/* Appends '@' and hexadecimal numbers with blanks between them: the stamp, its CSN and mark,
 * flags (1: it is exact; 2: transform_null_equals), the time that 'now' meant, DateStyle's two
 * parts, IntervalStyle, and the zone's name by bytes. Appends nothing if the next use reads the
 * literals anew. */
void literals_write(const struct sql_prepared *prepared, struct buf *out);
/* `text` may have other characters before the '@'. False: there is no '@', or this node does
 * not know the zone. */
bool literals_read(const struct sql_session *session, const char *text,
                   struct literal_basis *basis_out);
/* The other session has read the statement's literals under `told`; NULL: it will read them
 * anew. */
void literals_adopt(struct sql_prepared *prepared, const struct literal_basis *told);
