/* deferred_work.c: see deferred_work.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/deferred_work.h"
#include "sql/cursor/cursor.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

/* As in PostgreSQL, statement_timeout does not apply to what was deferred to the commit. */
static enum status
run_deferred(struct sql_session *session, struct diag *diag)
{
    bool is_timed = deferred_events_wait(&session->foreign_keys.deferred) &&
                    session->waiter->limit_ns != WAIT_FOREVER;
    if (is_timed) {
        session->waiter->limit_ns = WAIT_FOREVER;
    }
    enum status status = foreign_keys_check_deferred(session, diag);
    if (is_timed) {
        (void)run__start_clock(session);
    }
    return status;
}

/* A deferred trigger may use a cursor, and the query of a cursor WITH HOLD may call
 * a function that defers another trigger. */
enum status
deferred_work_run(struct sql_session *session, struct diag *diag)
{
    for (bool holds = true; holds;) {
        TRY(run_deferred(session, diag));
        holds = cursors_next_to_hold(session) != NULL;
        TRY(cursors_hold(session, diag));
        portal__close_all(session);
    }
    return STATUS_OK;
}
