/* reads.c: how fresh a statement's snapshot must be (rustydb.read_consistency).
 *
 *   strong, on the primary   SQL_READING before the statement; or confirm_term() after it
 *   strong, on a replica     await_read() before the snapshot, with no staleness allowed
 *   bounded, session         await_read() before the snapshot
 *   local                    nothing
 *
 * See: docs/ops/reads.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"
#include "storage/txn/serial/serial.h"

enum settings_reads
session__read_level(struct sql_session *session)
{
    session->met_primary = session->met_primary || !session__in_recovery(&session->cx);
    if (session->settings.reads != SETTINGS_READS_OF_NODE) {
        return session->settings.reads;
    }
    return session->met_primary ? SETTINGS_READS_STRONG : SETTINGS_READS_SESSION;
}

static bool
keeps_snapshot(const struct sql_session *session)
{
    return session->transaction.repeatable_read && session->transaction.snapshot_taken;
}

static bool
is_write(const struct ast_statement *ast)
{
    const unsigned writing = STATEMENT_PRIMARY | STATEMENT_SNAPSHOT;
    return (statement_kind(ast->kind)->flags & writing) == writing;
}

/* Such a statement may only read. */
static bool
runs_routine(const struct ast_statement *ast)
{
    return ast->kind == AST_DO || ast->kind == AST_CALL;
}

/* ---- waiting before the snapshot ---- */

/* A block that has stayed on a former primary goes by the newest privileges and policies, as it
 * would on the primary. So it waits although it has its snapshot. */
static bool
has_stayed(struct sql_session *session)
{
    const struct session_transaction *transaction = &session->transaction;
    return session__in_recovery(&session->cx) &&
           (keeps_snapshot(session) && transaction->snapshot_term != 0
                ? sql_may_read_on(session)
                : sql_block_may_read_on(session)) &&
           !txn_read_only(transaction->txn);
}

static enum status
await(struct sql_session *session, int64_t max_staleness_ns, struct diag *diag)
{
    const struct sql_options *options = &session->engine->options;
    if (options->host->await_read == NULL ||
        (keeps_snapshot(session) && !has_stayed(session)) ||
        session__read_level(session) == SETTINGS_READS_LOCAL) {
        return STATUS_OK;
    }
    return options->host->await_read(options->host_arg, session->waiter, max_staleness_ns,
                                     diag);
}

static int64_t
staleness_of(const struct sql_session *session, enum settings_reads level)
{
    return level == SETTINGS_READS_STRONG    ? 0
           : level == SETTINGS_READS_BOUNDED ? session->settings.max_staleness_ns
                                             : STALENESS_UNBOUNDED;
}

/* A client that comes from another node expects to see what it has committed there. A former
 * primary does not know what has been seen through the node of a router. */
static enum status
await_level(struct sql_session *session, enum settings_reads level, struct diag *diag)
{
    if (session->activity.router_id != 0 && session__in_recovery(&session->cx)) {
        return await(session, 0, diag);
    }
    if (!session->has_caught_up && level == SETTINGS_READS_SESSION && !session->is_of_node) {
        session->has_caught_up = true;
        UNUSED(session__catch_up(session));
    }
    return await(session, staleness_of(session, level), diag);
}

enum status
session_await_names(struct sql_session *session)
{
    if (!session->read_awaited && session__in_recovery(&session->cx)) {
        TRY(await_level(session, session__read_level(session), session->cx.diag));
        session->read_awaited = true;
    }
    return STATUS_OK;
}

bool
session__catch_up(struct sql_session *session)
{
    const struct sql_options *options = &session->engine->options;
    if (options->host->catch_up == NULL || !session__in_recovery(&session->cx)) {
        return true;
    }
    if (keeps_snapshot(session) || session__read_level(session) == SETTINGS_READS_LOCAL ||
        !options->host->catch_up(options->host_arg, session->waiter)) {
        return false;
    }
    session->read_awaited = true;
    return true;
}

enum status
session__await_lookup(struct sql_session *session, struct diag *diag)
{
    return await(session, STALENESS_UNBOUNDED, diag);
}

void
sql_drop_snapshot_of_parse(struct sql_session *session)
{
    const struct session_transaction *transaction = &session->transaction;
    if (keeps_snapshot(session) && !transaction->has_read &&
        transaction->snapshot_unconfirmed && transaction->snapshot_term != 0 &&
        !txn_is_serializable(transaction->txn)) {
        session__forget_snapshot(session);
    }
}

enum status
session__await_read(struct sql_session *session, const struct ast_statement *ast,
                    struct diag *diag)
{
    if (session->read_awaited || session->transaction.block == BLOCK_FAILED ||
        ast->kind == AST_FETCH ||
        (statement_kind(ast->kind)->flags & STATEMENT_SNAPSHOT) == 0) {
        return STATUS_OK;
    }
    enum settings_reads level = session__read_level(session);
    if (!session__in_recovery(&session->cx)) {
        if (level == SETTINGS_READS_STRONG) {
            return STATUS_OK;
        }
    } else if (is_write(ast) && !(runs_routine(ast) && has_stayed(session)) &&
               !(session->transaction.txn != NULL && txn_read_only(session->transaction.txn))) {
        return STATUS_OK; /* a former primary refuses the write at once */
    } else {
        sql_drop_snapshot_of_parse(session);
    }
    TRY(await_level(session, level, diag));
    session->read_awaited = true;
    return STATUS_OK;
}

/* ---- the primary asks the voters ---- */

bool
run__reads_for_client(const struct ast_statement *ast)
{
    return ast->kind == AST_SELECT || ast->kind == AST_EXECUTE || ast->kind == AST_DECLARE ||
           ast->kind == AST_EXPLAIN || (ast->kind == AST_COPY && !ast->copy.from);
}

/* A transaction that has written cannot commit on a former primary, so it saves the round trip.
 * It still asks when the voters have been silent, as its client may act on what it reads. */
static bool
is_checked_by_commit(const struct sql_session *session)
{
    const struct sql_options *options = &session->engine->options;
    return session->transaction.txn != NULL && txn_has_redo(session->transaction.txn) &&
           (options->host->is_lately_confirmed == NULL ||
            options->host->is_lately_confirmed(options->host_arg));
}

bool
session__must_ask(struct sql_session *session, const struct ast_statement *ast)
{
    const struct sql_options *options = &session->engine->options;
    return run__reads_for_client(ast) && session->read_gate == READ_GATE_SHUT &&
           session__read_level(session) == SETTINGS_READS_STRONG &&
           !session__in_recovery(&session->cx) && options->host->reads_at_once != NULL &&
           session->transaction.block != BLOCK_FAILED && !keeps_snapshot(session) &&
           !is_checked_by_commit(session) && !options->host->reads_at_once(options->host_arg);
}

void
sql_read_admitted(struct sql_session *session, bool admitted)
{
    session->read_gate = admitted ? READ_GATE_OPEN : READ_GATE_REFUSED;
}

/* A unit that cannot run anew reads on here, as on a replica. */
enum status
session__pass_gate(struct sql_session *session, struct diag *diag)
{
    if (LIKELY(session->read_gate != READ_GATE_REFUSED)) {
        return STATUS_OK;
    }
    if (!session__is_in_reading_rest(session) || !session__reader_outlasts_primary(session)) {
        return diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                         "this node is not the primary any more");
    }
    TRY(await(session, 0, diag));
    session->read_gate = READ_GATE_OPEN;
    session->read_awaited = true;
    return STATUS_OK;
}

/* ---- a switchover asks for routines ----
 * A CALL or DO asks the voters only at its end, because most of them write. A former primary
 * could not do that. Terms are too small to have these bits. */
#define ROUTINE_IS_ASKED_FOR (UINT64_C(1) << 63)
#define ROUTINE_IS_CONFIRMED (UINT64_C(1) << 62)

void
session__note_routine(struct sql_session *session, const struct ast_statement *ast)
{
    if (runs_routine(ast) && session->routines.call == NULL &&
        session->transaction.snapshot_unconfirmed) {
        atomic_store(&session->routine_term, session->transaction.snapshot_term);
    }
}

/* Returns whether a reader has had the value `from`. */
static bool
move_routines(struct sql_engine *engine, uint64_t from, uint64_t to)
{
    bool has_moved = false;
    mutex_lock(&engine->sessions_mu);
    LIST_EACH(it, &engine->sessions)
    {
        struct sql_session *session = LIST_ITEM(it, struct sql_session, link);
        uint64_t expected = from;
        has_moved |= atomic_load(&session->only_reads) &&
                     atomic_compare_exchange_strong(&session->routine_term, &expected, to);
    }
    mutex_unlock(&engine->sessions_mu);
    return has_moved;
}

bool
sql_ask_for_routines(struct sql_engine *engine, uint64_t term)
{
    return term != 0 && move_routines(engine, term, term | ROUTINE_IS_ASKED_FOR);
}

void
sql_answer_routines(struct sql_engine *engine, uint64_t term, bool is_confirmed)
{
    UNUSED(move_routines(engine, term | ROUTINE_IS_ASKED_FOR,
                         is_confirmed ? ROUTINE_IS_CONFIRMED : term));
}

bool
session__routine_is_unconfirmed(const struct sql_session *session)
{
    return (atomic_load(&session->routine_term) & ~ROUTINE_IS_CONFIRMED) != 0;
}

/* ---- after the statement ---- */

/* Does this outcome tell of the snapshot? COPY FROM asks by itself when its data has come. */
static bool
has_read(const struct ast_statement *ast, enum status status)
{
    return ast == NULL || run__reads_for_client(ast) || is_write(ast) ||
           (status != STATUS_OK && (ast->kind == AST_COPY || ast->kind == AST_SET_CONSTRAINTS));
}

enum status
session__confirm_snapshot(struct sql_session *session, const struct ast_statement *ast,
                          enum status status, struct diag *diag)
{
    const struct sql_options *options = &session->engine->options;
    if (atomic_load(&session->routine_term) == ROUTINE_IS_CONFIRMED) {
        session->transaction.snapshot_unconfirmed = false; /* none is older than its first */
    }
    if (session->transaction.txn == NULL || !session->transaction.snapshot_unconfirmed ||
        options->host->confirm_term == NULL) {
        return status;
    }
    bool tells_of_data = status == STATUS_OK
                             ? !txn_has_redo(session->transaction.txn)
                             : status == STATUS_INVALID || status == STATUS_CONFLICT ||
                                   status == STATUS_NOT_FOUND;
    enum settings_reads level = session__read_level(session);
    if (!tells_of_data || !has_read(ast, status) ||
        (level != SETTINGS_READS_STRONG && level != SETTINGS_READS_BOUNDED)) {
        return status;
    }
    struct diag refusal;
    diag_clear(&refusal);
    if (options->host->confirm_term(options->host_arg, session->waiter,
                                    session->transaction.snapshot_term,
                                    &refusal) != STATUS_OK) {
        *diag = refusal;
        return refusal.status;
    }
    session->transaction.snapshot_unconfirmed = false;
    return status;
}
