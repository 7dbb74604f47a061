/* copy_messages.c: the client's CopyData, CopyDone and CopyFail, and the end of the statement
 * that has asked for them. sql/copy reads the data.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/copy/copy.h"
#include "sql/session/failure.h"
#include "sql/session/monitor/crash_scope.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

#include <stdio.h>

/* Ends the statement with the error in `result`. */
static void
fail_copy(struct sql_session *session, struct sql_result *result)
{
    struct run *run = session->copying;
    STATUS_IGNORED(
        session__confirm_snapshot(session, NULL, result->diag.status, &result->diag));
    STATUS_IGNORED(failure_as_cancel(session, result->diag.status, &result->diag));
    session->copying = NULL;
    copy_in_close(run->copy_in);
    run->copy_in = NULL;
    run->finished = true;
    result->state = SQL_FAILED;
    if (run == &session->script_run) {
        run_close(run);
    }
    session__fail(session);
}

void
sql_copy_data(struct sql_session *session, struct slice data, struct sql_sink *sink,
              struct sql_result *result)
{
    ASSERT(session->copying != NULL);
    struct run *run = session->copying;
    diag_clear(&result->diag);
    result->state = SQL_COPY_IN;
    session->cx.diag = run->cx.diag = &result->diag;
    struct crash_context scope;
    crash_scope_of_statement(session, run->prepared, run->compiled, &scope);
    session->sink = sink; /* for the notices of triggers and other functions */
    copy_in_enter(run->copy_in);
    enum status status = copy_in_take(run->copy_in, data);
    copy_in_leave(run->copy_in);
    session->sink = NULL;
    crash_context_leave(&scope);
    if (status != STATUS_OK) {
        fail_copy(session, result);
    }
}

void
sql_copy_end(struct sql_session *session, const char *failure, struct sql_sink *sink,
             struct sql_result *result)
{
    ASSERT(session->copying != NULL);
    struct run *run = session->copying;
    diag_clear(&result->diag);
    result->empty_query = false;
    session->cx.diag = run->cx.diag = &result->diag;
    if (failure != NULL) {
        diag_fail(&result->diag, STATUS_CANCELLED, SQLSTATE_QUERY_CANCELED,
                  "COPY from stdin failed: %s", failure);
        copy_in_add_context(run->copy_in, &result->diag);
    }
    struct crash_context scope;
    crash_scope_of_statement(session, run->prepared, run->compiled, &scope);
    session->sink = sink;
    copy_in_enter(run->copy_in);
    bool is_done = failure == NULL && copy_in_finish(run->copy_in) == STATUS_OK &&
                   foreign_keys_check(session, &result->diag) == STATUS_OK;
    copy_in_leave(run->copy_in);
    session->sink = NULL;
    crash_context_leave(&scope);
    if (!is_done) {
        fail_copy(session, result);
        return;
    }
    snprintf(result->tag, sizeof(result->tag), "COPY %llu",
             (unsigned long long)copy_in_row_count(run->copy_in));
    result->state = SQL_DONE;
    accounted_copy_end(session, run, result);
    copy_in_close(run->copy_in);
    run->copy_in = NULL;
    run->finished = true;
    session->copying = NULL;
    if (run == &session->script_run) {
        script__copy_done(session, sink, result);
    }
}
