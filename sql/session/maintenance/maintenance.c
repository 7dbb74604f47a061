/* maintenance.c: see maintenance.h; and CHECKPOINT. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/maintenance/maintenance.h"
#include "base/thread.h"
#include "sql/define/tablespace.h"
#include "sql/session/commit.h"
#include "sql/session/maintenance/session_checks.h"
#include "sql/session/monitor/audited.h"
#include "sql/session/notice.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"
#include "sql/sql_text.h"
#include "storage/txn/serial/serial.h"

#include <stdio.h>

#define NOT_AWAITED "the statement is committed; the nodes follow by themselves"
#define WAY_BACK_LOCK_NS INT64_C(2000000000) /* other statements queue behind its request */
#define WAY_BACK_NS INT64_C(10000000000)     /* its own statement_timeout */
#define MAJORITY_NS INT64_C(5000000000) /* a cancelled statement waits so long for a commit */
#define MAJORITY_POLL_US 1000

/* ---- the job ---- */

static const struct job_ops *
ops_of(const struct maintenance *m)
{
    return m->session->cx.host->jobs;
}

enum status
maintenance_begin(struct maintenance *m, const char *operation, const char *target,
                  unsigned stage_count)
{
    struct sql_session *session = m->session;
    const struct job_request request = {.operation = operation,
                                        .target = target,
                                        .stage_count = stage_count,
                                        .is_vacuum_full = m->is_vacuum_full,
                                        .session_no = session->session_no,
                                        .waiter = session->waiter};
    return ops_of(m)->begin(session->cx.host->jobs_arg, &request, &m->job, session->cx.diag);
}

enum status
maintenance_end(struct maintenance *m, enum status status)
{
    if (m->job != NULL) {
        ops_of(m)->end(m->job, status == STATUS_OK ? NULL : m->session->cx.diag);
        m->job = NULL;
    }
    buf_deinit(&m->works);
    return status;
}

void
maintenance_begin_stage(const struct maintenance *m, size_t work_count)
{
    ops_of(m)->begin_stage(m->job, work_count);
}

void
maintenance_begin_work(const struct maintenance *m, struct work work)
{
    ops_of(m)->begin_work(m->job, work);
}

const char *
maintenance_name(struct arena *arena, const struct ast_relation *relation)
{
    return relation->schema == NULL
               ? relation->name
               : arena_printf(arena, "%s.%s", relation->schema, relation->name);
}

/* ---- work on each node ---- */

void
maintenance_add(struct maintenance *m, struct work work)
{
    buf_append(&m->works, &work, sizeof(work));
}

void
maintenance_add_indexes(struct maintenance *m, enum work_kind kind,
                        const struct table_def *table)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        maintenance_add(m, (struct work){kind, table->id, table->indexes[i].id});
    }
}

/* A single node is as silent as PostgreSQL. */
static void
tell_outcome(void *arg, const struct node_outcome *outcome)
{
    const struct maintenance *m = arg;
    if (!outcome->succeeded) {
        session_notice(m->session, m->session->sink, "WARNING", SQLSTATE_WARNING, "%s: %s",
                       outcome->node, outcome->sentence);
    } else if (m->verbose || !outcome->is_alone) {
        session_notice(m->session, m->session->sink, m->verbose ? "INFO" : "NOTICE",
                       SQLSTATE_SUCCESS, "%s: %s", outcome->node, outcome->sentence);
    }
}

static void
tell_not_awaited(struct sql_session *session)
{
    session_notice(session, session->sink, "WARNING", SQLSTATE_WARNING, NOT_AWAITED);
}

static enum status
prepare_work(void *arg, struct work work)
{
    struct maintenance *m = arg;
    return m->prepare == NULL ? STATUS_OK : m->prepare(m, work);
}

/* Of its transaction, so far. */
static bool
is_only_statement(const struct sql_session *session)
{
    return !session_in_block(session) && !session->transaction.in_pipeline;
}

static enum status
run_tour(struct maintenance *m, bool follows_commit)
{
    const struct job_tour tour = {.works = (const struct work *)m->works.data,
                                  .count = m->works.size / sizeof(struct work),
                                  .follows_commit = follows_commit,
                                  .is_alone = is_only_statement(m->session),
                                  .prepare = prepare_work,
                                  .tell = tell_outcome,
                                  .arg = m};
    return ops_of(m)->on_each_node(m->job, &tour, m->session->cx.diag);
}

enum status
maintenance_on_each_node(struct maintenance *m)
{
    return run_tour(m, false);
}

/* ---- follow-ups ---- */

struct follow_up {
    struct work work;
    char operation[32], target[2 * DIAG_NAME_MAX];
    struct relation_move move; /* of WORK_AWAIT_MOVE */
    bool has_way_back;
};

static void
add_follow_up(struct sql_session *session, const char *operation, const char *target,
              struct follow_up follow_up)
{
    const struct follow_up *earlier = (const void *)session->transaction.follow_ups.data;
    bool is_needless = object_is_temporary(follow_up.work.table);
    for (size_t i = 0; i < session->transaction.follow_ups.size / sizeof(*earlier); i++) {
        is_needless |= memcmp(&earlier[i].work, &follow_up.work, sizeof(struct work)) == 0;
    }
    if (!is_needless) {
        snprintf(follow_up.operation, sizeof(follow_up.operation), "%s", operation);
        snprintf(follow_up.target, sizeof(follow_up.target), "%s", target);
        buf_append(&session->transaction.follow_ups, &follow_up, sizeof(follow_up));
    }
}

void
maintenance_follow_commit(struct sql_session *session, const char *operation,
                          const char *target, struct work work)
{
    add_follow_up(session, operation, target, (struct follow_up){.work = work});
}

void
maintenance_follow_move(struct sql_session *session, const char *target,
                        struct relation_move move)
{
    const struct work work = {.kind = WORK_AWAIT_MOVE, .table = {move.to}};
    add_follow_up(session, "SET TABLESPACE", target,
                  (struct follow_up){.work = work, .move = move});
}

static void
set_way_back(struct sql_session *session, bool is_open)
{
    if (session->transaction.follow_ups.size > 0) {
        struct follow_up *first = (void *)session->transaction.follow_ups.data;
        first->has_way_back = is_open;
    }
}

void
maintenance_open_way_back(struct sql_session *session)
{
    set_way_back(session, is_only_statement(session));
}

void
maintenance_close_way_back(struct sql_session *session)
{
    set_way_back(session, false);
}

static void
add_follow_ups(struct maintenance *m, struct slice follow_ups)
{
    const struct follow_up *items = (const void *)follow_ups.data;
    for (size_t i = 0; i < follow_ups.size / sizeof(*items); i++) {
        maintenance_add(m, items[i].work);
    }
}

/* ---- commits ---- */

bool
statement__commits_itself(const struct ast_statement *ast)
{
    return ast->kind == AST_VACUUM || ast->kind == AST_REINDEX ||
           ast->kind == AST_RESTORE_SNAPSHOT ||
           (ast->kind == AST_CLUSTER && ast->cluster.table.name == NULL) ||
           (ast->kind == AST_CREATE_INDEX && ast->create_index.concurrently) ||
           (ast->kind == AST_ALTER_TABLE && ast->alter_table.command_count == 1 &&
            ast->alter_table.commands->partition.concurrently) ||
           (ast->kind == AST_DROP && ast->drop.concurrently);
}

bool
maintenance_is_alone(const struct sql_session *session)
{
    return session->script.open && is_only_statement(session);
}

enum status
maintenance_forbid_rerun(struct sql_session *session)
{
    if (session->commits_part == NULL || session->commits_part(session->node_arg)) {
        return STATUS_OK;
    }
    return waiter_cancelled(session->waiter)
               ? waiter_report_cancel(session->waiter, session->cx.diag)
               : diag_fail(session->cx.diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                           "the primary is changing");
}

static bool
is_pending(const struct sql_session *session)
{
    struct csn csn;
    return commit_fate(session->transaction.commit, &csn) == COMMIT_PENDING;
}

/* Whatever cancels the statement takes effect behind the commit, whose outcome it would leave
 * open. This polls, because the waiter stays cancelled. */
static void
outwait_cancel(struct sql_session *session)
{
    struct waiter *waiter = session->waiter;
    struct clock *clock = session->engine->options.env->clock;
    const int64_t end_ns = clock_monotonic_ns(clock) + MAJORITY_NS;
    if (waiter->about_to_block == NULL || waiter->about_to_block(waiter) == STATUS_OK) {
        while (is_pending(session) && clock_monotonic_ns(clock) < end_ns) {
            thread_sleep_us(MAJORITY_POLL_US);
        }
    }
}

static void
await_fate(struct sql_session *session, struct commit_wait *wait)
{
    while (is_pending(session)) {
        if (waiter_wait(wait->waiter, WAIT_FOREVER) != STATUS_OK) {
            outwait_cancel(session);
            if (sql_commit_give_up(session)) {
                return;
            }
        }
    }
    commit_wait_end(wait);
}

enum status
session__commit_and_wait(struct sql_session *session)
{
    struct diag *diag = session->cx.diag;
    struct commit_wait wait = {.waiter = session->waiter};
    enum sql_state state = session__commit_telling(session, "", commit_wait_wake, &wait, diag);
    if (state == SQL_COMMITTING) {
        struct sql_result result;
        await_fate(session, &wait);
        sql_commit_finish(session, NULL, &result);
        state = result.state;
        *diag = result.diag;
    }
    return state == SQL_DONE ? STATUS_OK : diag->status;
}

static enum status
commit_and_wait(struct sql_session *session)
{
    enum status status = session__commit_and_wait(session);
    arena_reset(&session->statement);
    session->cx.arena = &session->statement;
    return status;
}

enum status
maintenance_commit(struct maintenance *m)
{
    struct sql_session *session = m->session;
    bool is_read_only = txn_read_only(session->transaction.txn),
         repeatable_read = session->transaction.repeatable_read,
         serializable = txn_is_serializable(session->transaction.txn);
    add_follow_ups(m, buf_slice(&session->transaction.follow_ups));
    buf_clear(&session->transaction.follow_ups);
    TRY(commit_and_wait(session));
    TRY(session__begin(session, BLOCK_IMPLICIT, session->cx.diag));
    txn_set_read_only(session->transaction.txn, is_read_only);
    session__set_repeatable_read(session, repeatable_read);
    txn_set_serializable(session->transaction.txn, serializable);
    return STATUS_OK;
}

enum status
maintenance_await_nodes(struct maintenance *m)
{
    struct diag *diag = m->session->cx.diag;
    enum status status = m->works.size == 0 ? STATUS_OK : run_tour(m, true);
    if (status != STATUS_OK) {
        UNUSED(maintenance_end(m, status));
        diag_clear(diag);
        tell_not_awaited(m->session);
        m->session->transaction.snapshot_unconfirmed =
            false; /* a cancel must not fail the statement now */
    }
    return STATUS_OK;
}

/* ---- the wait of a commit, and the way back ---- */

/* A router is not told of this commit. If it lost the primary now, it would take a way back
 * that was not committed for a statement that was not. */
static enum status
commit_way_back(struct sql_session *session, struct relation_move move)
{
    void (*submitting)(void *arg) = session->submitting;
    TRY(session__begin(session, BLOCK_IMPLICIT, session->cx.diag));
    int64_t own_ns = session->settings.lock_timeout_ns;
    txn_set_lock_timeout(session->transaction.txn,
                         own_ns > 0 ? MIN(own_ns, WAY_BACK_LOCK_NS) : WAY_BACK_LOCK_NS);
    enum status status = ddl__move_back(session, &move);
    if (status != STATUS_OK) {
        session__abort(session, BLOCK_NONE);
        return status;
    }
    session->submitting = NULL;
    status = commit_and_wait(session);
    session->submitting = submitting;
    return status;
}

static void
tell_move_goes_on(struct sql_session *session, const char *reason)
{
    struct diag warning = {0};
    diag_fail(&warning, STATUS_CANCELLED, SQLSTATE_WARNING, NOT_AWAITED);
    diag_detail(&warning, "The move was not taken back: %s.", reason);
    diag_hint(&warning, "To stop a move, set the old tablespace again.");
    session_send_notice(session, session->sink, "WARNING", &warning);
}

/* The wait for a move was cancelled, as cx.diag says. STATUS_OK: the move stands. */
static enum status
cancel_move(struct sql_session *session, const struct follow_up *follow_up)
{
    struct sql_context *cx = &session->cx;
    struct diag failure = {0}, *cancel = cx->diag;
    cx->arena = &session->statement;
    if (!follow_up->has_way_back) {
        tell_move_goes_on(session, "it was not alone in its transaction");
        return STATUS_OK;
    }
    waiter_reset_cancel(session->waiter);
    session->waiter->limit_ns =
        clock_monotonic_ns(session->engine->options.env->clock) + WAY_BACK_NS;
    cx->diag = &failure;
    enum status status = commit_way_back(session, follow_up->move);
    audited_call(cx, "move back", status, follow_up->target);
    cx->diag = cancel;
    if (status == STATUS_OUTCOME_UNKNOWN) {
        diag_clear(cancel);
        diag_fail(cancel, status, failure.sqlstate,
                  "the move was cancelled, and it is not known yet whether it was taken back");
        diag_detail(cancel,
                    "The move is committed, and the opposite move may be committed later.");
        diag_hint(cancel, "See pg_class.reltablespace when the cluster has a primary again.");
    } else if (status != STATUS_OK) {
        tell_move_goes_on(session, failure.message);
        return STATUS_OK;
    }
    return cancel->status;
}

enum status
maintenance_await_follow_ups(struct sql_session *session, struct slice follow_ups,
                             struct sql_sink *sink, struct diag *diag)
{
    const struct follow_up *first = (const void *)follow_ups.data;
    struct maintenance m = {.session = session};
    struct diag *diag_before = session->cx.diag;
    struct sql_sink *sink_before = session->sink;
    session->cx.diag = diag;
    session->sink = sink;
    add_follow_ups(&m, follow_ups);
    UNUSED(run__start_clock(session)); /* statement_timeout bounds the wait, too */
    enum status status = maintenance_begin(&m, first->operation, first->target, 1);
    status = maintenance_end(&m, status == STATUS_OK ? run_tour(&m, true) : status);
    if (status != STATUS_OK && first->work.kind == WORK_AWAIT_MOVE &&
        strcmp(diag->sqlstate, SQLSTATE_QUERY_CANCELED) == 0) {
        status = cancel_move(session, first);
    } else if (status != STATUS_OK) {
        tell_not_awaited(session);
        status = STATUS_OK;
    }
    if (status == STATUS_OK) {
        diag_clear(diag);
    }
    sql_stop_clock(session);
    session->cx.diag = diag_before;
    session->sink = sink_before;
    return status;
}

/* ---- CHECKPOINT ---- */

enum status
statement_checkpoint(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(run);
    UNUSED(sink);
    UNUSED(result);
    struct sql_context *cx = &session->cx;
    bool is_first, may;
    TRY(session_begin_lookup(session, &is_first));
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_CHECKPOINT_OID, &may));
    session_end_lookup(session, is_first);
    if (!may) {
        return access_deny(
            cx, "must be superuser or have privileges of pg_checkpoint to do CHECKPOINT");
    }
    struct maintenance m = {.session = session};
    TRY(maintenance_begin(&m, "CHECKPOINT", "", 1));
    maintenance_add(&m, (struct work){.kind = WORK_CHECKPOINT});
    return maintenance_end(&m, maintenance_on_each_node(&m));
}
