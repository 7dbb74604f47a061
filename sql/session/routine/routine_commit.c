/* routine_commit.c: COMMIT and ROLLBACK in a procedure or DO block; see routine.h.
 *
 * The calls go on in a new transaction, so nothing of them may still read by the old one:
 *
 *   FOR loops          read their remaining rows first
 *   saved contexts     get the snapshot and the catalog of the new transaction
 *   the CALL's portal  stays open (portal.c)
 *
 * If the commit fails there is no transaction while the calls unwind. No handler can run then,
 * because a block with handlers cannot commit.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/functions.h"
#include "sql/cursor/cursor.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/maintenance/session_checks.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"

bool
routine__may_commit(const struct sql_session *session, const struct run *run,
                    const struct user_function *function)
{
    const struct routine_call *outer = session->routines.call;
    if (!function->is_plpgsql || function->security_definer || function->setting_count > 0) {
        return false;
    }
    if (outer == NULL) {
        return !session_client_in_block(session) && !run->is_inner;
    }
    bool is_static = run->compiled->params.variables != NULL; /* no EXECUTE runs it */
    return outer->may_commit && is_static && session->transaction.savepoints == NULL;
}

enum status
routine_require_commits(struct sql_context *cx)
{
    return catalog_require_routines(cx, "COMMIT or ROLLBACK in a routine");
}

enum status
routine__renew_snapshot(struct sql_session *session, struct diag *diag)
{
    struct saved_context *saved = session->routines.saved;
    session->routines.saved = NULL; /* their snapshots are not kept any more */
    enum status status = session_snapshot(session, diag);
    session->routines.saved = saved;
    saved_context__renew_all(session);
    return status;
}

static enum status
check_allowed(const struct routine_call *call, bool commits)
{
    struct sql_context *cx = &call->session->cx;
    if (call->may_commit && call->session->transaction.savepoints == NULL) {
        return routine_require_commits(cx);
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TRANSACTION_TERMINATION, "%s",
                     !call->may_commit ? "invalid transaction termination"
                     : commits         ? "cannot commit while a subtransaction is active"
                                       : "cannot roll back while a subtransaction is active");
}

/* A routine that has only read goes on at a former primary, like any other reader, and may
 * write if that node leads again. Not so if the node may have been deposed before it began. */
static enum status
check_primary(const struct routine_call *call, bool leaves_nothing)
{
    struct sql_context *cx = &call->session->cx;
    TRY(txn_check(cx->txn, cx->diag));
    const uint64_t term = store_writer_term(cx->store);
    return term == call->writer_term || ((leaves_nothing || term != 0) &&
                                         !session__routine_is_unconfirmed(call->session))
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                           "this node is not the primary any more");
}

static enum status
finish_loops(struct sql_session *session)
{
    for (struct routine_call *call = session->routines.call; call != NULL; call = call->outer) {
        for (struct routine_query *loop = call->loops; loop != NULL; loop = loop->outer_loop) {
            TRY(routine_query__keep_rest(loop));
        }
    }
    struct diag *diag = session->cx.diag;
    enum status status = cursors_hold_pinned(session, diag);
    session->cx.diag = diag;
    saved_context__look_ahead(session);
    return status;
}

/* The statement keeps its memory, its time and its timeout. */
static enum status
commit(struct sql_session *session)
{
    const struct sql_context before = session->cx;
    const int64_t limit_ns = session->waiter->limit_ns;
    struct saved_context *saved = session->routines.saved;
    struct arena arena;
    arena_init(&arena);
    session->cx.arena = &arena;
    session->routines.saved = NULL;
    enum status status = session__commit_and_wait(session);
    session->routines.saved = saved;
    session->cx.arena = before.arena;
    session->cx.diag = before.diag;
    session->waiter->limit_ns = limit_ns;
    arena_deinit(&arena);
    return status;
}

enum status
routine_end_transaction(struct routine_call *call, bool commits, bool chains)
{
    struct sql_session *session = call->session;
    const int64_t statement_start_us = session->cx.statement_start_us;
    TRY(check_allowed(call, commits));
    TRY(finish_loops(session));
    const bool leaves_nothing = !commits || session__commit_leaves_nothing(session);
    TRY(check_primary(call, leaves_nothing));
    TRY(leaves_nothing ? STATUS_OK : maintenance_forbid_rerun(session));
    const struct transaction_modes modes =
        session__modes_for_chain(&session->transaction, !commits);
    if (commits) {
        TRY(commit(session));
    } else {
        session__abort(session, BLOCK_NONE);
    }
    TRY(session__begin(session, BLOCK_IMPLICIT, session->cx.diag));
    session->cx.statement_start_us = statement_start_us;
    if (chains) {
        session__take_modes(session, modes);
    }
    return routine__renew_snapshot(session, session->cx.diag);
}
