/* postponed.h: a statement that a routine opens as a cursor, and that cannot stop between two
 * rows: a change with RETURNING, EXPLAIN, SHOW, FETCH, EXECUTE or CALL.
 *
 * Promises: as in PostgreSQL, it runs whole when its first row is asked for, with the snapshot
 *           and the role of that moment, and never if no row is. Its names and variables mean
 *           what they meant when it was opened, and its policies are the opener's; else 0A000.
 *           It is planned again for that moment, so it keeps up all indexes and constraints.
 * Owns:     it lies in the arena of its run. Borrows: the routine that has opened it.
 * Thread:   the session's.
 * Fails:    in the diag of session_context().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/run.h"

struct routine_call;
struct trigger_call;

struct postponed {
    uint32_t role;                /* that has opened it */
    const char *search_path;      /* of the routine */
    uint64_t meaning;             /* a hash of its query as OPEN has bound it; 0: it has none */
    const struct type **types;    /* of the parameters, as the first plan reads them */
    struct trigger_call *trigger; /* whose transition tables it reads; or NULL */
    struct sql_column *columns;
    unsigned column_count;
};

/* Plans a copy of the only statement of `text`, whose parameters are described, and begins
 * `run_out` with it. That must be closed after a failure, too. *postponed_out is NULL if the
 * statement gives no rows. */
MUST_CHECK enum status postponed_open(struct routine_call *call, struct sql_prepared *text,
                                      struct arena *arena, struct run *run_out,
                                      struct postponed **postponed_out);
/* Runs the statement with run->cx.params. Its rows are then in run->spool, if there are any. */
MUST_CHECK enum status postponed_run(struct sql_session *session, struct postponed *postponed,
                                     struct run *run);
