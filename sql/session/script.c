/* script.c: texts of the simple protocol: statement after statement in one implicit
 * transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/failure.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_text.h"

enum status
sql_script_open(struct sql_session *session, const char *text, struct sql_script **script_out,
                struct diag *diag)
{
    struct sql_text own = {.session = session, .chars = text};
    enum status status = sql_text_open_script(&own, script_out, diag);
    sql_text_deinit(&own);
    return status;
}

enum status
sql_text_open_script(struct sql_text *text, struct sql_script **script_out, struct diag *diag)
{
    *script_out = NULL;
    struct sql_session *session = text->session;
    struct sql_script *script = &session->script;
    ASSERT(!script->open);
    sql_activity_begin(session, text->chars, ACTIVITY_RUNS);
    sql_start_clock(session);
    /* A simple query drops the unnamed statement, as PostgreSQL's does. */
    sql_prepared_close(session, "");
    portal__supersede_unnamed(session);
    enum status status = failure_as_cancel(session, prepared__of_text(text, diag), diag);
    sql_stop_clock(session);
    if (status != STATUS_OK) {
        session__fail(session);
        return status;
    }
    *script = (struct sql_script){.session = session,
                                  .prepared = prepared_ref(text->parsed),
                                  .start_us = session__now_us(session),
                                  .open = true};
    *script_out = script;
    return STATUS_OK;
}

unsigned
sql_script_count(const struct sql_script *script)
{
    return script->prepared->count;
}

unsigned
sql_script_begun_count(const struct sql_script *script)
{
    return script->next_no;
}

int64_t
sql_script_start_us(const struct sql_script *script)
{
    return script->start_us;
}

bool
sql_script_is_rest(const struct sql_script *script)
{
    return script->is_rest;
}

void
sql_script_set_rest_of(struct sql_script *script, int64_t start_us)
{
    script->is_rest = true;
    script->start_us = start_us;
}

/* The last statement is done. */
static void
end_script(struct sql_session *session, struct sql_sink *sink, struct sql_result *result)
{
    if (session->transaction.block == BLOCK_NONE) {
        portal__close_all(session); /* those that were bound and have not begun to run */
    }
    session->sink = sink; /* for the notices of deferred triggers */
    session->query = session->script.prepared->text;
    result->state = session__end_unit(session, result->tag, &result->diag);
    session->query = NULL;
    session->sink = NULL;
}

void
sql_script_run_next(struct sql_script *script, struct sql_sink *sink, struct sql_result *result)
{
    struct sql_session *session = script->session;
    if (script->prepared->count == 0) {
        diag_clear(&result->diag);
        result->state = SQL_DONE;
        result->tag[0] = 0;
        result->empty_query = true;
        end_script(session, sink, result); /* of Execute messages that had no Sync */
        return;
    }
    ASSERT(script->next_no < script->prepared->count);
    if (!script->has_begun) {
        script->has_begun = true;
        prepared__give_notices(session, script->prepared, sink);
    }
    struct compiled *compiled = &script->prepared->statements[script->next_no++];
    arena_reset(&session->statement);
    struct run *run = &session->script_run;
    run_init(run, session, script->prepared, compiled, &session->statement);
    run->is_of_script = true;
    run->start_us = script->start_us;
    session->cx.arena = &session->statement;
    session->query = script->prepared->text;
    run__step(session, run, 0, sink, result);
    session->query = NULL;
    session->read_gate = READ_GATE_SHUT;
    if (result->state == SQL_READING) {
        script->next_no--;
        run_close(run);
        return;
    }
    if (result->state == SQL_COPY_IN) {
        session->copying = run;
        return; /* sql_copy_end() goes on */
    }
    run_close(run);
    if (script->prepared->reference_count == 1) { /* nobody keeps the text: nor the plan */
        plan_unit_unref(compiled->unit);
        compiled->unit = NULL;
    }
    if (result->state == SQL_DONE && script->next_no == script->prepared->count) {
        end_script(session, sink, result);
    }
}

/* COPY FROM of a script has ended well. */
void
script__copy_done(struct sql_session *session, struct sql_sink *sink, struct sql_result *result)
{
    run_close(&session->script_run);
    if (session->script.next_no == session->script.prepared->count) {
        end_script(session, sink, result);
    }
}

void
sql_script_close(struct sql_script *script)
{
    if (script == NULL || !script->open) {
        return;
    }
    struct sql_session *session = script->session;
    if (session->copying == &session->script_run) {
        session->copying = NULL;
    }
    if (session->script_run.prepared != NULL) {
        run_close(&session->script_run);
    }
    prepared_unref(script->prepared);
    script->prepared = NULL;
    script->open = false;
    if (session->transaction.block == BLOCK_IMPLICIT && session->transaction.commit == NULL) {
        session__abort(session, BLOCK_NONE); /* left before its end */
    }
    sql_activity_end(session, sql_txn_status(session));
}
