/* transaction.c: blocks of transactions as PostgreSQL has them; snapshots; commits.
 *
 *   NONE --statement--> IMPLICIT --end of message--> commit
 *     |                    | BEGIN
 *     +------BEGIN-------> OPEN --error--> FAILED --ROLLBACK, COMMIT--> NONE
 *                           ^----ROLLBACK TO-----+
 *
 * The catalog that goes with a snapshot: the catalog CSN is published before the visible one,
 * so that no snapshot sees a change which a catalog CSN read after it does not tell of. If that
 * CSN is not above the snapshot, its shared generation shows what the snapshot shows. Otherwise
 * a private one is read with the snapshot itself. REPEATABLE READ keeps its snapshot for rows
 * only: once others have changed a definition, its next statement gets a catalog that is ahead.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "sql/cursor/cursor.h"
#include "sql/define/define.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/commit.h"
#include "sql/session/database_sessions.h"
#include "sql/session/deferred_work.h"
#include "sql/session/large_objects.h"
#include "sql/session/literals.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/monitor/activity.h"
#include "sql/session/monitor/audited.h"
#include "sql/session/notice.h"
#include "sql/session/notify/commit_messages.h"
#include "sql/session/routine/saved_context.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"
#include "storage/txn/outcomes.h"
#include "storage/txn/serial/serial.h"
#include "storage/txn/txn_id.h"

#include <stdio.h>
#include <stdlib.h>

#define CATALOG_UNSEEN UINT64_MAX /* no catalog CSN: the next look finds another one */
#define SNAPSHOT_ATTEMPTS 3u

int64_t
session__now_us(const struct sql_session *session)
{
    return clock_wall_us(session->engine->options.env->clock) - EPOCH_2000_US;
}

enum status
session__begin(struct sql_session *session, enum block block, struct diag *diag)
{
    return session__begin_at(session, block, session__now_us(session), diag);
}

enum status
session__begin_at(struct sql_session *session, enum block block, int64_t start_us,
                  struct diag *diag)
{
    ASSERT(session->transaction.txn == NULL);
    ASSERT(session->transaction.block == BLOCK_NONE);
    session->has_used_held = session->unit_has_used_held;
    session->transaction.has_unconfirmed_role = false;
    session->transaction.has_unconfirmed_setting = false;
    session->transaction.repeatable_read = session->settings.repeatable_read;
    session->transaction.says_uncommitted = session->settings.says_uncommitted;
    session->transaction.deferrable = AST_CHOICE_DEFAULT;
    session->transaction.first_modes =
        (struct transaction_modes){.repeatable_read = session->settings.repeatable_read,
                                   .serializable = session->settings.serializable,
                                   .says_uncommitted = session->settings.says_uncommitted,
                                   .read_only = session->settings.read_only};
    struct txn_options options = {
        .isolation = session->transaction.repeatable_read ? ISOLATION_REPEATABLE_READ
                                                          : ISOLATION_READ_COMMITTED,
        .read_only = session->settings.read_only,
        .waiter = session->waiter,
        .owner = session->session_no,
        .usage = &session->accounts.usage,
    };
    TRY(txn_begin(session->cx.store, &options, &session->transaction.txn, diag));
    txn_set_serializable(session->transaction.txn, session->settings.serializable);
    session__pass_lock_timeout(session);
    session->transaction.block = block;
    session->transaction.snapshot_taken = false;
    session->cx.txn = session->transaction.txn;
    session->cx.statement_start_us = start_us;
    session->cx.txn_start_us = trace_start_us(&session->trace, start_us);
    accounted_transaction_begin(session, start_us + EPOCH_2000_US);
    activity_note_transaction(&session->activity, start_us + EPOCH_2000_US);
    return STATUS_OK;
}

static void
set_catalog(struct sql_session *session, struct catalog *catalog)
{
    struct old_catalogs *old = &session->transaction.old_catalogs;
    if (!old->keep) {
        catalog_unref(session->cx.catalog);
    } else if (session->cx.catalog != NULL) {
        if (old->count == old->capacity) {
            old->capacity = MAX(old->capacity * 2, 8);
            old->items = realloc(old->items, old->capacity * sizeof(struct catalog *));
            ASSERT(old->items != NULL);
        }
        old->items[old->count++] = session->cx.catalog;
    }
    session->cx.catalog = catalog;
}

void
session_keep_catalogs(struct sql_session *session)
{
    session->transaction.old_catalogs.keep = true;
}

void
session_drop_catalogs(struct sql_session *session)
{
    struct old_catalogs *old = &session->transaction.old_catalogs;
    while (old->count > 0) {
        catalog_unref(old->items[--old->count]);
    }
    free(old->items);
    *old = (struct old_catalogs){0};
}

/* Definitions as the snapshot sees them. A snapshot taken between the two publications (above)
 * has not seen the newest change: what is loaded by it must not pass for the definitions of
 * that catalog CSN, neither in the shared cache nor at the session's next statement.
 * Returns whether the session has taken another generation. */
static bool
choose_catalog(struct sql_session *session)
{
    uint64_t newest = store_catalog_csn(session->cx.store);
    bool old = txn_snapshot_csn(session->transaction.txn).v < newest;
    uint64_t seen_before = session->transaction.catalog_seen;
    struct catalog *catalog = session->cx.catalog;
    session->transaction.catalog_seen = old ? CATALOG_UNSEEN : newest;
    if (catalog != NULL && catalog_is_private(catalog) &&
        txn_has_writes(session->transaction.txn)) {
        if (seen_before != newest) { /* others changed definitions meanwhile */
            catalog_touch(&session->cx);
        }
    } else if (old) {
        set_catalog(session, catalogs_private(session->engine->catalogs, NULL));
    } else if (catalog == NULL || catalog_is_private(catalog) ||
               catalog_csn(catalog).v != newest ||
               catalog_has_temporary(catalog) != temporary_used(&session->cx)) {
        struct catalog *(*at)(struct catalogs *, uint32_t, struct csn) =
            temporary_used(&session->cx) ? catalogs_with_temporary : catalogs_at;
        set_catalog(session, at(session->engine->catalogs, session->cx.database_id,
                                (struct csn){newest}));
    }
    return session->cx.catalog != catalog;
}

/* What open runs will look through again stays, whatever vacuum does meanwhile. */
static void
keep_open_snapshots(struct sql_session *session)
{
    struct csn oldest = session->transaction.kept_csn,
               of_large = large_objects__oldest_csn(session);
    if (of_large.v != 0) {
        oldest.v = oldest.v == 0 ? of_large.v : MIN(oldest.v, of_large.v);
    }
    LIST_EACH(it, &session->transaction.open_runs)
    {
        uint64_t csn = MAX(LIST_ITEM(it, struct run, link)->snapshot.csn.v, 1);
        oldest.v = oldest.v == 0 ? csn : MIN(oldest.v, csn);
    }
    for (const struct saved_context *one = session->routines.saved; one != NULL;
         one = one->outer) {
        uint64_t csn = MAX(one->snapshot.csn.v, 1);
        oldest.v = oldest.v == 0 ? csn : MIN(oldest.v, csn);
    }
    txn_keep_from(session->transaction.txn, oldest);
}

enum status
session_refresh_latest(struct sql_session *session, struct diag *diag)
{
    ASSERT(session->transaction.txn != NULL);
    saved_context__look_ahead(session);
    keep_open_snapshots(session);
    if (session->transaction.snapshot_taken) {
        txn_next_command(session->transaction.txn);
        if (session->transaction.repeatable_read) {
            txn_take_snapshot(session->transaction.txn);
            return STATUS_OK;
        }
    }
    /* The snapshots of a routine are no older than that of its statement, which is judged. */
    if (session->routines.call == NULL || !session->transaction.snapshot_taken) {
        session->transaction.snapshot_unconfirmed =
            session->read_gate != READ_GATE_OPEN && !session->read_awaited;
        session->transaction.snapshot_term = store_writer_term(session->cx.store);
    }
    unsigned attempts_left = SNAPSHOT_ATTEMPTS; /* the visible CSN follows at once */
    do {
        txn_take_snapshot(session->transaction.txn);
    } while (txn_snapshot_csn(session->transaction.txn).v <
                 store_catalog_csn(session->cx.store) &&
             --attempts_left > 0);
    session->transaction.snapshot_taken = true;
    return choose_catalog(session) ? database_check_own(session, diag) : STATUS_OK;
}

static void
forget_catalog_ahead(struct sql_session *session)
{
    catalog_unref(session->transaction.catalog_ahead);
    session->transaction.catalog_ahead = NULL;
}

void
session__forget_snapshot(struct sql_session *session)
{
    txn_forget_snapshot(session->transaction.txn);
    forget_catalog_ahead(session);
    session->transaction.snapshot_taken = false;
}

bool
session_definitions_moved(const struct sql_session *session)
{
    uint64_t newest = store_catalog_csn(session->cx.store);
    if (!session->transaction.repeatable_read) {
        return newest != session->transaction.catalog_seen;
    }
    return session->transaction.txn != NULL && session->transaction.snapshot_taken &&
           newest > catalog_seen_csn(&session->cx).v;
}

/* The session keeps the catalog, too: each call of a function returns to that of its caller,
 * and the next call would read and plan everything again. */
static void
catch_up_with_definitions(struct sql_session *session)
{
    struct catalogs *catalogs = session->engine->catalogs;
    const struct csn now = txn_newest_snapshot(session->transaction.txn).csn;
    if (catalog_has_changes(session->cx.catalog)) {
        session->cx.catalog = catalogs_ahead(catalogs, session->cx.catalog, now);
        return;
    }
    if (session->transaction.catalog_ahead == NULL ||
        catalog_ahead_csn(session->transaction.catalog_ahead).v <
            store_catalog_csn(session->cx.store)) {
        catalog_unref(session->transaction.catalog_ahead);
        session->transaction.catalog_ahead = catalogs_ahead(catalogs, NULL, now);
    }
    set_catalog(session, catalog_ref(session->transaction.catalog_ahead));
}

enum status
session_snapshot(struct sql_session *session, struct diag *diag)
{
    const bool keeps_rows =
        session->transaction.repeatable_read && session->transaction.snapshot_taken;
    TRY(session_refresh_latest(session, diag));
    if (keeps_rows && session_definitions_moved(session)) {
        catch_up_with_definitions(session);
    }
    return STATUS_OK;
}

static void
count_transaction(struct sql_session *session, bool committed)
{
    session->trace.commit_count += committed;
    if (committed) {
        trace_transaction_end(session, true);
    }
    accounted_transaction_end(session, committed);
    activity_note_transaction_end(&session->activity, committed);
}

/* The transaction is over, one way or the other. */
static void
forget_transaction(struct sql_session *session, enum block block_after)
{
    saved_context__look_ahead(session);
    session->transaction.txn = session->cx.txn = NULL;
    session->transaction.block = block_after;
    session->transaction.snapshot_taken = session->transaction.has_read = false;
    session->transaction.id_was_shown = session->transaction.is_lost = false;
    session->transaction.kept_csn.v = 0;
    kept_statistics_clear(session);
    session->transaction.in_pipeline = session->transaction.executed.is_pending = false;
    session->transaction.savepoints = NULL;
    session->transaction.large_descriptors = NULL;
    session->transaction.long_defaults = NULL;
    session->asked_sequences = NULL;
    session->primary_is_silent = false;
    buf_deinit(&session->transaction.follow_ups);
    buf_deinit(&session->transaction.indexed);
    session->temporary.others_changed = session->temporary.discarded = false;
    session->temporary.may_be_empty = session->temporary.was_unused = false;
    foreign_keys_forget(&session->foreign_keys);
    literals_end_transaction(session);
    advisory_release_since(session, 0);
    notify_undo_since(session, 0);
    arena_reset(&session->transaction.arena);
    forget_catalog_ahead(session);
    if (session->cx.catalog != NULL && catalog_is_private(session->cx.catalog)) {
        set_catalog(session, NULL);
    }
}

void
session__abort(struct sql_session *session, enum block block_after)
{
    if (block_after == BLOCK_FAILED) {
        session->transaction.modes_before_error = sql_modes_after_loss(session);
        portal__fail_since(session, 0);
    } else {
        portal__close_all(session);
    }
    portal__settle_held(session, false);
    if (session->transaction.txn != NULL) {
        txn_abort(session->transaction.txn);
        count_transaction(session, false);
    }
    temporary_aborted(&session->temporary);
    settings_rollback(&session->settings, 0);
    audited_transaction_end(session, "rolled back");
    forget_transaction(session, block_after);
}

void
session__end_unseen(struct sql_session *session)
{
    struct txn *txn = session->transaction.txn;
    (txn_has_writes(txn) ? txn_abort : txn_end_read_only)(txn);
    activity_note_transaction(&session->activity, 0);
    forget_transaction(session, BLOCK_NONE);
}

enum status
session__refuse_failed_block(struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_IN_FAILED_SQL_TRANSACTION,
                     "current transaction is aborted, commands ignored until end of "
                     "transaction block");
}

/* An error takes along the block or savepoint that an incomplete statement is about. */
static void
fail_executed(struct sql_session *session)
{
    struct executed_control *executed = &session->transaction.executed;
    executed->is_pending = false;
    if (executed->savepoint != NULL) {
        session__release_savepoint(session, executed->savepoint);
    } else if (executed->kind != AST_TXN_RELEASE) {
        session__abort(session, BLOCK_NONE);
    }
}

void
session__fail(struct sql_session *session)
{
    if (session->transaction.executed.is_pending) {
        fail_executed(session);
    }
    switch (session->transaction.block) {
    case BLOCK_NONE:
        portal__close_all(session); /* those that were bound and have not begun to run */
        return;
    case BLOCK_FAILED:
        return;
    case BLOCK_IMPLICIT:
        session__abort(session, BLOCK_NONE);
        return;
    case BLOCK_OPEN:
        if (session->transaction.savepoints == NULL) {
            session__abort(session, BLOCK_FAILED);
            return;
        }
        /* An outer savepoint may still be gone back to: the inner part alone is undone. */
        portal__fail_since(session, session->transaction.savepoints->number);
        txn_rollback_to(session->transaction.txn, session->transaction.savepoints->number);
        advisory_release_since(session, session->transaction.savepoints->number);
        foreign_keys_rollback_to(&session->foreign_keys,
                                 session->transaction.savepoints->keys_mark);
        session->transaction.block = BLOCK_FAILED;
        return;
    }
}

void
sql_fail(struct sql_session *session)
{
    session__fail(session);
}

/* After a rollback to a savepoint, the definitions that were made since are gone. */
static void
forget_undone_definitions(struct sql_session *session)
{
    saved_context__look_ahead(session);
    if (session->cx.catalog != NULL && catalog_is_private(session->cx.catalog)) {
        catalog_touch(&session->cx);
    }
}

void
session__step_aside(struct sql_session *session, struct aside *aside_out)
{
    struct session_transaction *transaction = &session->transaction;
    *aside_out = (struct aside){.block = transaction->block,
                                .has_txn = transaction->txn != NULL,
                                .has_snapshot = transaction->snapshot_taken,
                                .first_modes = transaction->first_modes};
    if (transaction->block == BLOCK_FAILED) {
        transaction->block = aside_out->has_txn ? BLOCK_OPEN : BLOCK_NONE;
        forget_undone_definitions(session);
    }
}

void
session__step_back(struct sql_session *session, const struct aside *aside)
{
    struct session_transaction *transaction = &session->transaction;
    if (!aside->has_txn && transaction->txn != NULL) {
        session__end_unseen(session);
    } else if (!aside->has_snapshot && transaction->snapshot_taken) {
        session__forget_snapshot(session);
    }
    transaction->block = aside->block;
    transaction->first_modes = aside->first_modes;
}

void
session__take_modes(struct sql_session *session, struct transaction_modes modes)
{
    session->transaction.first_modes = modes;
    session__set_repeatable_read(session, modes.repeatable_read);
    txn_set_serializable(session->transaction.txn, modes.serializable);
    STATUS_IGNORED(session__set_deferrable(session, modes.deferrable, NULL));
    session->transaction.says_uncommitted = modes.says_uncommitted;
    txn_set_read_only(session->transaction.txn, modes.read_only);
}

static enum sql_state
start_next_of_chain(struct sql_session *session, struct diag *diag)
{
    if (!session->transaction.chain) {
        return SQL_DONE;
    }
    session->transaction.chain = false;
    if (session__begin_at(session, BLOCK_OPEN, session->cx.statement_start_us, diag) !=
        STATUS_OK) {
        return SQL_FAILED;
    }
    session__take_modes(session, session->transaction.chain_modes);
    return SQL_DONE;
}

/* A statement that awaits its commit by itself goes on afterwards. */
static enum status
add_receipt(struct sql_session *session, const char *tag, void (*committed)(void *arg),
            struct diag *diag)
{
    bool goes_on = committed != session->committed || session->transaction.chain ||
                   session->transaction.follow_ups.size > 0;
    return commit_messages_add_receipt(session, session->transaction.txn, goes_on ? NULL : tag,
                                       diag);
}

/* A procedure may take another path than it did, before the BEGIN of the same unit. */
static enum status
forbid_in_replay(const struct sql_session *session, struct diag *diag)
{
    return trace_follows(&session->trace) && txn_has_redo(session->transaction.txn)
               ? diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                           "cannot commit while a transaction is replayed")
               : STATUS_OK;
}

void
session__note_shown_id(struct sql_context *cx)
{
    cx->session->transaction.id_was_shown = true;
}

/* A client that has the id may ask any later primary for the outcome, so the commit is logged
 * even if nothing has changed. Such a commit needs no receipt, for it can be repeated. */
static bool
needs_entry(const struct sql_session *session)
{
    return session->transaction.id_was_shown || txn_has_redo(session->transaction.txn);
}

/* Only a writer can be submitted, and a read-only transaction may have an id, too. */
static enum status
become_writer(struct sql_session *session, struct diag *diag)
{
    struct txn *txn = session->transaction.txn;
    if (!needs_entry(session)) {
        session->transaction.id_was_shown = txn_hide_id(txn);
    }
    if (!session->transaction.id_was_shown || txn_has_writes(txn)) {
        return STATUS_OK;
    }
    const bool is_read_only = txn_read_only(txn);
    txn_set_read_only(txn, false);
    const enum status status = txn_write_nothing(txn, diag);
    txn_set_read_only(txn, is_read_only);
    return status;
}

enum sql_state
session__commit(struct sql_session *session, const char *tag, struct diag *diag)
{
    return session__commit_telling(session, tag, session->committed, session->node_arg, diag);
}

enum sql_state
session__commit_telling(struct sql_session *session, const char *tag,
                        void (*committed)(void *arg), void *arg, struct diag *diag)
{
    ASSERT(session->transaction.txn != NULL);
    ASSERT(session->transaction.commit == NULL);
    if (deferred_work_run(session, diag) != STATUS_OK ||
        ddl_run_on_commit(session, diag) != STATUS_OK ||
        (session->transaction.indexed.size > 0 &&
         ddl_run_between_statements(session, maintenance_write_facts, diag) != STATUS_OK) ||
        advisory_check_transaction(session, diag) != STATUS_OK ||
        notify_before_commit(session, diag) != STATUS_OK ||
        become_writer(session, diag) != STATUS_OK ||
        (!needs_entry(session) && advisory_confirm_block(session, diag) != STATUS_OK) ||
        forbid_in_replay(session, diag) != STATUS_OK ||
        advisory_add_stamp(session, diag) != STATUS_OK ||
        add_receipt(session, tag, committed, diag) != STATUS_OK ||
        txn_certify(session->transaction.txn, diag) != STATUS_OK) {
        STATUS_IGNORED(session__confirm_snapshot(session, NULL, diag->status, diag));
        session__abort(session, BLOCK_NONE);
        return SQL_FAILED;
    }
    struct txn *txn = session->transaction.txn;
    session->transaction.has_configured |= sql_block_configures(session);
    if (!needs_entry(session)) {
        txn_note_unlogged_commit(txn);
        if (!txn_has_writes(txn)) {
            txn_end_read_only(txn);
        } else if (txn_end_local(txn, (struct csn){0}, diag) != STATUS_OK) {
            session__abort(session, BLOCK_NONE);
            return SQL_FAILED;
        }
        temporary_committed(&session->temporary);
        portal__settle_held(session, true);
        notify_committed(session, (struct csn){0});
        settings_commit(&session->settings);
        audited_transaction_end(session, "committed");
        count_transaction(session, true);
        forget_transaction(session, BLOCK_NONE);
        return start_next_of_chain(session, diag);
    }
    literals_before_commit(session);
    if (session->transaction.spare_commit == NULL) {
        session->transaction.spare_commit = commit_new();
    }
    snprintf(session->transaction.commit_tag, sizeof(session->transaction.commit_tag), "%s",
             tag);
    session->transaction.commit = session->transaction.spare_commit;
    session->transaction.spare_commit = NULL;
    session->transaction.commit->txn = txn;
    if (session->submitting != NULL) {
        session->submitting(session->node_arg);
    }
    if (commit_start(session->transaction.commit, session->engine, txn, committed, arg, diag) !=
        STATUS_OK) {
        session->transaction.spare_commit = session->transaction.commit;
        session->transaction.commit = NULL;
        session__abort(session, BLOCK_NONE);
        return SQL_FAILED;
    }
    activity_note_wait(session, ACTIVITY_COMMITS);
    return SQL_COMMITTING;
}

void
sql_gtid(struct sql_session *session, char text_out[GTID_TEXT_MAX])
{
    ASSERT(session->transaction.commit != NULL);
    gtid_format(txn_gtid(session->transaction.commit->txn), text_out);
}

/* Notifications are logged only then, and a deferred trigger of a temporary table may write. */
static bool
commit_may_write(struct sql_session *session)
{
    return needs_entry(session) || !list_empty(&session->notify.actions) ||
           sql_makes_first_temporary(session);
}

bool
sql_block_gtid(struct sql_session *session, bool counts_cursors, char text_out[GTID_TEXT_MAX])
{
    if (session->transaction.block != BLOCK_OPEN || session->transaction.txn == NULL ||
        !(commit_may_write(session) || (counts_cursors && sql_block_holds_cursor(session)))) {
        return false;
    }
    gtid_format(txn_gtid(session->transaction.txn), text_out);
    return true;
}

bool
sql_commit_give_up(struct sql_session *session)
{
    struct pending_commit *commit = session->transaction.commit;
    ASSERT(commit != NULL);
    struct gtid gtid = commit->gtid;
    if (!commit_leave(commit, session->engine)) {
        return false;
    }
    session->transaction.commit = NULL;
    session->transaction.doubt = gtid;
    audited_transaction_end(session, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN);
    return true;
}

/* The log has not said yet and the session would not wait longer. */
static void
report_doubt(struct sql_session *session, struct sql_result *result)
{
    char text[GTID_TEXT_MAX];
    gtid_format(session->transaction.doubt, text);
    session->transaction.doubt = (struct gtid){0};
    result->state = SQL_FAILED;
    diag_fail(
        &result->diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
        "the outcome of the transaction is not known yet, because no majority has answered");
    diag_detail(&result->diag, "Transaction %s was submitted; it may be committed later.",
                text);
    diag_hint(&result->diag, "Ask rustydb_transaction_status('%s') on any node.", text);
}

static void
finish_known(struct sql_session *session, struct pending_commit *commit,
             struct sql_result *result)
{
    struct csn csn;
    if (commit_fate(commit, &csn) == COMMIT_COMMITTED) {
        temporary_committed(&session->temporary);
        notify_committed(session, csn);
    } else {
        result->state = SQL_FAILED;
        diag_fail(&result->diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                  "could not commit: the primary changed before the transaction was agreed");
    }
    if (commit_finish(commit, session->engine)) {
        session->transaction.spare_commit = commit;
    }
}

void
sql_commit_finish(struct sql_session *session, struct sql_sink *sink, struct sql_result *result)
{
    struct pending_commit *commit = session->transaction.commit;
    struct buf follow_ups = session->transaction.follow_ups;
    session->transaction.follow_ups = BUF_EMPTY;
    session->transaction.commit = NULL;
    diag_clear(&result->diag);
    result->empty_query = false;
    result->state = SQL_DONE;
    snprintf(result->tag, sizeof(result->tag), "%s", session->transaction.commit_tag);
    if (commit == NULL) {
        ASSERT(session->transaction.doubt.number != 0);
        report_doubt(session, result);
    } else {
        finish_known(session, commit, result);
    }
    activity_note_wait(session, ACTIVITY_RUNS);
    count_transaction(session, result->state == SQL_DONE);
    portal__settle_held(session, result->state == SQL_DONE);
    if (result->state == SQL_DONE) {
        settings_commit(&session->settings);
    } else {
        settings_rollback(&session->settings, 0);
    }
    audited_transaction_end(session,
                            result->state == SQL_DONE ? "committed" : result->diag.sqlstate);
    forget_transaction(session, BLOCK_NONE);
    if (result->state == SQL_DONE && follow_ups.size > 0 &&
        maintenance_await_follow_ups(session, buf_slice(&follow_ups), sink, &result->diag) !=
            STATUS_OK) {
        result->state = SQL_FAILED;
    }
    buf_deinit(&follow_ups);
    if (result->state == SQL_DONE) {
        result->state = start_next_of_chain(session, &result->diag);
    }
    session->transaction.chain = false;
}

bool
session_client_in_block(const struct sql_session *session)
{
    const struct sql_script *script = &session->script;
    return session->transaction.block == BLOCK_OPEN || session->runs_executed ||
           session->transaction.executed.is_pending ||
           (session->transaction.block == BLOCK_IMPLICIT && script->open &&
            (script->prepared->count > 1 || script->is_rest));
}

bool
session_in_block(const struct sql_session *session)
{
    return session->routines.call != NULL || session_client_in_block(session);
}

enum status
session_forbid_block(struct sql_session *session, const char *what, struct diag *diag)
{
    if (session->routines.call != NULL && session->transaction.block != BLOCK_OPEN) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_ACTIVE_SQL_TRANSACTION,
                         "%s cannot be executed from a function", what);
    }
    if (session_in_block(session)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_ACTIVE_SQL_TRANSACTION,
                         "%s cannot run inside a transaction block", what);
    }
    if (session->transaction
            .in_pipeline) { /* it could not be undone with what came before it */
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_ACTIVE_SQL_TRANSACTION,
                         "%s cannot be executed within a pipeline", what);
    }
    return STATUS_OK;
}

static void
leave_incomplete(struct sql_session *session, const struct ast_transaction *statement,
                 struct savepoint *savepoint)
{
    session->transaction.executed = (struct executed_control){.is_pending = true,
                                                              .chain = statement->chain,
                                                              .kind = statement->kind,
                                                              .savepoint = savepoint};
}

static void
run_begin(struct sql_session *session, const struct ast_transaction *statement,
          struct sql_sink *sink, struct sql_result *result)
{
    bool opens = session->transaction.block != BLOCK_OPEN;
    if (!opens) {
        session_notice(session, sink, "WARNING", SQLSTATE_ACTIVE_SQL_TRANSACTION,
                       "there is already a transaction in progress");
    } else if (session->transaction.block == BLOCK_IMPLICIT) {
        session->transaction.block = BLOCK_OPEN;
    } else if (session__begin_at(session, BLOCK_OPEN, session->cx.statement_start_us,
                                 &result->diag) != STATUS_OK) {
        result->state = SQL_FAILED;
        return;
    }
    if (session__set_modes(session, &statement->modes, &result->diag) != STATUS_OK) {
        result->state = SQL_FAILED;
        if (opens) {
            session__abort(session, BLOCK_NONE); /* nothing has begun */
        } else {
            session__fail(session);
        }
    } else if (opens && session->runs_executed) {
        leave_incomplete(session, statement, NULL);
    } else if (opens) {
        trace_begin_block(session);
    }
}

/* As in PostgreSQL, a rollback first undoes what was set within savepoints. An error outside
 * savepoints has undone all but the modes that the transaction began with. */
struct transaction_modes
session__modes_for_chain(const struct session_transaction *transaction, bool rolls_back)
{
    if (transaction->txn == NULL) {
        return transaction->first_modes;
    }
    struct transaction_modes modes = {.repeatable_read = transaction->repeatable_read,
                                      .serializable = txn_is_serializable(transaction->txn),
                                      .deferrable = transaction->deferrable,
                                      .says_uncommitted = transaction->says_uncommitted,
                                      .read_only = txn_read_only(transaction->txn)};
    for (const struct savepoint *one = transaction->savepoints; rolls_back && one != NULL;
         one = one->outer) {
        modes.read_only = one->read_only;
    }
    return modes;
}

static enum sql_state
end_block(struct sql_session *session, bool commits, bool chain, const char *tag,
          struct diag *diag)
{
    session->transaction.chain = chain;
    if (chain) {
        session->transaction.chain_modes =
            session__modes_for_chain(&session->transaction, !commits);
    }
    if (commits) {
        enum sql_state state = session__commit(session, tag, diag);
        session->transaction.chain = session->transaction.chain && state != SQL_FAILED;
        return state;
    }
    trace_transaction_end(session, false);
    session__abort(session, BLOCK_NONE);
    return start_next_of_chain(session, diag);
}

enum sql_state
session__end_unit(struct sql_session *session, const char *tag, struct diag *diag)
{
    struct executed_control *executed = &session->transaction.executed;
    if (executed->is_pending) {
        executed->is_pending = false;
        if (executed->kind == AST_TXN_COMMIT || executed->kind == AST_TXN_ROLLBACK) {
            return end_block(session, executed->kind == AST_TXN_COMMIT, executed->chain, tag,
                             diag);
        }
        if (executed->kind == AST_TXN_ROLLBACK_TO) {
            session__rollback_to(session, executed->savepoint, true);
        }
    }
    return session->transaction.block == BLOCK_IMPLICIT ? session__commit(session, tag, diag)
                                                        : SQL_DONE;
}

static void
run_end(struct sql_session *session, const struct ast_transaction *statement,
        struct sql_sink *sink, struct sql_result *result)
{
    bool commits =
        statement->kind == AST_TXN_COMMIT && session->transaction.block != BLOCK_FAILED;
    const char *tag = commits ? "COMMIT" : "ROLLBACK";
    snprintf(result->tag, sizeof(result->tag), "%s", tag);
    if (session->transaction.block == BLOCK_NONE ||
        session->transaction.block == BLOCK_IMPLICIT) {
        if (statement->chain) {
            result->state = SQL_FAILED;
            diag_fail(&result->diag, STATUS_INVALID, SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                      "%s AND CHAIN can only be used in transaction blocks", tag);
            session__fail(session);
            return;
        }
        session_notice(session, sink, "WARNING", SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                       "there is no transaction in progress");
        if (commits && session->runs_executed) {
            return; /* the implicit transaction commits at the end of the unit anyway */
        }
        if (session->transaction.block == BLOCK_NONE) {
            portal__close_all(session);
            return;
        }
    }
    if (session->runs_executed) {
        leave_incomplete(session, statement, NULL);
    } else {
        result->state = end_block(session, commits, statement->chain, tag, &result->diag);
    }
}

static struct savepoint *
find_savepoint(struct sql_session *session, const char *name)
{
    struct savepoint *savepoint = session->transaction.savepoints;
    while (savepoint != NULL && strcmp(savepoint->name, name) != 0) {
        savepoint = savepoint->outer;
    }
    return savepoint;
}

void
session__set_savepoint(struct sql_session *session, struct savepoint *savepoint,
                       const char *name)
{
    *savepoint = (struct savepoint){.outer = session->transaction.savepoints,
                                    .name = name,
                                    .number = txn_savepoint(session->transaction.txn),
                                    .settings_mark = settings_mark(&session->settings),
                                    .follow_up_mark = session->transaction.follow_ups.size,
                                    .read_only = txn_read_only(session->transaction.txn),
                                    .keys_mark = foreign_keys_mark(&session->foreign_keys)};
    session->transaction.savepoints = savepoint;
}

void
session__release_savepoint(struct sql_session *session, const struct savepoint *savepoint)
{
    txn_set_read_only(session->transaction.txn, savepoint->read_only);
    txn_release(session->transaction.txn, savepoint->number);
    portal__move_out(session, savepoint->number,
                     savepoint->outer == NULL ? 0 : savepoint->outer->number);
    session->transaction.savepoints = savepoint->outer;
}

void
session__rollback_to(struct sql_session *session, struct savepoint *savepoint,
                     bool had_definitions)
{
    txn_set_read_only(session->transaction.txn, savepoint->read_only);
    portal__close_since(session, savepoint->number);
    txn_rollback_to(session->transaction.txn, savepoint->number);
    advisory_release_since(session, savepoint->number);
    notify_undo_since(session, savepoint->number);
    large_objects__close_since(session, savepoint->number);
    foreign_keys_rollback_to(&session->foreign_keys, savepoint->keys_mark);
    settings_rollback(&session->settings, savepoint->settings_mark);
    session->advisory.unit_configures &= sql_block_configures(session);
    session__pass_lock_timeout(session);
    session->transaction.follow_ups.size =
        MIN(session->transaction.follow_ups.size, savepoint->follow_up_mark);
    session->transaction.savepoints = savepoint;
    if (had_definitions) {
        forget_undone_definitions(session);
    }
}

static void
run_savepoint(struct sql_session *session, const struct ast_transaction *statement,
              struct sql_result *result)
{
    if (statement->kind == AST_TXN_SAVEPOINT) {
        if (session->transaction.snapshot_taken) {
            txn_next_command(session->transaction.txn);
        }
        session__set_savepoint(session,
                               arena_new(&session->transaction.arena, struct savepoint),
                               arena_strdup(&session->transaction.arena, statement->savepoint));
    }
    struct savepoint *savepoint = find_savepoint(session, statement->savepoint);
    if (savepoint == NULL) {
        result->state = SQL_FAILED;
        STATUS_IGNORED(session->transaction.is_lost
                           ? trace_refuse(&result->diag, "Its savepoints are lost.")
                           : diag_fail(&result->diag, STATUS_NOT_FOUND,
                                       SQLSTATE_INVALID_SAVEPOINT_SPECIFICATION,
                                       "savepoint \"%s\" does not exist",
                                       statement->savepoint));
        session__fail(session);
        return;
    }
    if (statement->kind == AST_TXN_RELEASE) {
        session__release_savepoint(session, savepoint);
        savepoint = NULL;
    }
    if (session->runs_executed) {
        leave_incomplete(session, statement, savepoint);
    } else if (statement->kind == AST_TXN_ROLLBACK_TO) {
        session__rollback_to(session, savepoint, true);
        session->transaction.block = BLOCK_OPEN;
    }
}

void
session__run_transaction(struct sql_session *session, const struct ast_transaction *statement,
                         struct sql_sink *sink, struct sql_result *result)
{
    static const char *const tags[] = {
        [AST_TXN_BEGIN] = "BEGIN",         [AST_TXN_START] = "START TRANSACTION",
        [AST_TXN_COMMIT] = "COMMIT",       [AST_TXN_ROLLBACK] = "ROLLBACK",
        [AST_TXN_SAVEPOINT] = "SAVEPOINT", [AST_TXN_RELEASE] = "RELEASE",
        [AST_TXN_ROLLBACK_TO] = "ROLLBACK"};
    static const char *const names[] = {[AST_TXN_SAVEPOINT] = "SAVEPOINT",
                                        [AST_TXN_RELEASE] = "RELEASE SAVEPOINT",
                                        [AST_TXN_ROLLBACK_TO] = "ROLLBACK TO SAVEPOINT"};
    if (session->transaction.executed.is_pending) {
        result->state = SQL_FAILED;
        diag_fail(&result->diag, STATUS_INVALID, SQLSTATE_ACTIVE_SQL_TRANSACTION,
                  "the transaction statement that EXECUTE has run is not complete yet");
        diag_hint(&result->diag, "End the query, or send Sync, after that EXECUTE.");
        session__fail(session);
        return;
    }
    result->state = SQL_DONE;
    snprintf(result->tag, sizeof(result->tag), "%s", tags[statement->kind]);
    switch (statement->kind) {
    case AST_TXN_BEGIN:
    case AST_TXN_START:
        run_begin(session, statement, sink, result);
        return;
    case AST_TXN_COMMIT:
    case AST_TXN_ROLLBACK:
        run_end(session, statement, sink, result);
        return;
    case AST_TXN_SAVEPOINT:
    case AST_TXN_RELEASE:
    case AST_TXN_ROLLBACK_TO:
        if (session->transaction.block == BLOCK_NONE ||
            session->transaction.block == BLOCK_IMPLICIT) {
            result->state = SQL_FAILED;
            diag_fail(&result->diag, STATUS_INVALID, SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                      "%s can only be used in transaction blocks", names[statement->kind]);
            session__fail(session);
            return;
        }
        run_savepoint(session, statement, result);
        return;
    }
}
