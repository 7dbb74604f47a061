/* handover.c: what a transaction that has only read consists of, as records that another
 * session applies to continue it.
 *
 *   'T'  start time (8 bytes), snapshot (8 bytes), enum transaction_flag, enum mode_flag of its
 *        modes and of those that it began with (1 byte each), and for each SET CONSTRAINTS its
 *        constraint (4 bytes) and whether that is deferred (1 byte)
 *   'V'  enum value_flag (1 byte), name and value, each with a zero byte, and the id of the
 *        role that the value names, or 0 (4 bytes)
 *   'O'  the role that the login has set: its name with a zero byte, its id (4 bytes), and
 *        VALUE_IS_CONFIRMED of the login with VALUE_IS_SUPERUSER (1 byte)
 *   'G'  see superuser_settings.c
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/inline_calls.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/session/portal.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/superuser_settings.h"
#include "sql/session/transaction_modes.h"
#include "sql/sql_move.h"
#include "storage/txn/serial/serial.h"

#include <stdio.h>

enum transaction_flag {
    TRANSACTION_IS_BLOCK = 1,
    TRANSACTION_HAS_SNAPSHOT = 2, /* so its modes are fixed */
};

enum value_flag {
    VALUE_IS_LOCAL = 1,
    VALUE_IS_DEFAULT = 2,
    VALUE_IS_CONFIGURED = 4,
    VALUE_IS_CONFIRMED = 8,
    VALUE_IS_SUPERUSER = 16
};

bool
sql_may_change_node(const struct sql_session *session)
{
    return !session->transaction.snapshot_taken &&
           !(session->settings.read_only && session->settings.reads == SETTINGS_READS_LOCAL);
}

bool
sql_is_repeatable_read(const struct sql_session *session)
{
    return session->transaction.txn != NULL ? session->transaction.repeatable_read
                                            : session->settings.repeatable_read;
}

size_t
sql_setting_changes(const struct sql_session *session)
{
    return settings_mark(&session->settings);
}

uint8_t
sql_block_modes(const struct sql_session *session)
{
    return transaction_modes_pack(session__modes_for_chain(&session->transaction, false));
}

/* An error would undo the modes that were set, unless there is a savepoint. But a loss must not
 * weaken the isolation level, so the stronger one counts. */
uint8_t
sql_modes_after_loss(const struct sql_session *session)
{
    const struct session_transaction *transaction = &session->transaction;
    const uint8_t present = transaction_modes_pack(session__modes_for_chain(transaction, true));
    return transaction->savepoints != NULL
               ? present
               : transaction_modes_pack(transaction->first_modes) |
                     (present & (MODE_REPEATABLE_READ | MODE_SERIALIZABLE));
}

void
sql_enter_failed_block(struct sql_session *session, uint8_t flags)
{
    struct session_transaction *transaction = &session->transaction;
    ASSERT(transaction->block == BLOCK_NONE);
    ASSERT(transaction->txn == NULL);
    transaction->modes_before_error =
        flags | transaction_modes_pack((struct transaction_modes){
                    .repeatable_read = session->settings.repeatable_read,
                    .serializable = session->settings.serializable,
                    .read_only = session->settings.read_only});
    transaction->block = BLOCK_FAILED;
    transaction->is_lost = true;
    sql_fail_by_loss(session);
}

void
sql_fail_by_loss(struct sql_session *session)
{
    struct session_transaction *transaction = &session->transaction;
    if (transaction->block == BLOCK_FAILED && transaction->txn == NULL) {
        transaction->first_modes = transaction_modes_unpack(transaction->modes_before_error);
    }
}

bool
sql_enter_empty_block(struct sql_session *session, uint8_t modes)
{
    struct diag diag = {0};
    if (session__begin(session, BLOCK_OPEN, &diag) != STATUS_OK) {
        return false;
    }
    session__take_modes(session, transaction_modes_unpack(modes));
    return true;
}

/* A snapshot of REPEATABLE READ that only a Parse has taken may be replaced. */
bool
sql_describe_transaction(struct sql_session *session, struct buf *record)
{
    const struct session_transaction *transaction = &session->transaction;
    if (transaction->txn == NULL) {
        return false;
    }
    const bool keeps_snapshot = transaction->repeatable_read && transaction->has_read;
    const bool has_snapshot =
        transaction->repeatable_read ? keeps_snapshot : transaction->snapshot_taken;
    buf_u8(record, 'T');
    buf_be64(record, (uint64_t)session->cx.txn_start_us);
    buf_be64(record, keeps_snapshot ? txn_snapshot_csn(transaction->txn).v : 0);
    buf_u8(record, (has_snapshot ? TRANSACTION_HAS_SNAPSHOT : 0) |
                       (transaction->block == BLOCK_OPEN ? TRANSACTION_IS_BLOCK : 0));
    buf_u8(record, sql_block_modes(session));
    buf_u8(record, transaction_modes_pack(transaction->first_modes));
    foreign_keys_write_timing(session, record);
    return true;
}

static void
write_change(const struct sql_session *session, struct setting_change change, bool is_confirmed,
             struct buf *record)
{
    const char *value = change.value != NULL ? change.value : "";
    buf_u8(record, 'V');
    buf_u8(record,
           (change.is_local ? VALUE_IS_LOCAL : 0) | (is_confirmed ? VALUE_IS_CONFIRMED : 0) |
               (change.value == NULL ? VALUE_IS_DEFAULT : 0) |
               (change.is_superuser ? VALUE_IS_SUPERUSER : 0) |
               (session__is_configured(session, change.name) ? VALUE_IS_CONFIGURED : 0));
    buf_append(record, change.name, strlen(change.name) + 1);
    buf_append(record, value, strlen(value) + 1);
    buf_be32(record, change.role_id);
}

void
sql_take_setting_change(struct sql_session *session, struct buf *record)
{
    struct settings *settings = &session->settings;
    write_change(session, settings_newest_change(settings), false, record);
    settings_rollback(settings, settings_mark(settings) - 1);
}

void
sql_describe_roles(const struct sql_session *session, struct buf *first, struct buf *second)
{
    const struct settings *settings = &session->settings;
    const bool is_confirmed = !session->is_role_unconfirmed && settings_mark(settings) == 0;
    write_change(session, settings_as_change(settings, SETTING_SESSION_AUTHORIZATION),
                 is_confirmed, first);
    write_change(session, settings_as_change(settings, SETTING_ROLE), is_confirmed, second);
}

bool
sql_is_login_confirmed(const struct sql_session *session)
{
    return !session->is_login_unconfirmed;
}

void
sql_confirm_login(struct sql_session *session)
{
    session->is_login_unconfirmed = false;
}

/* The rollback of an open transaction would bring other roles back. */
void
sql_confirm_roles(struct sql_session *session)
{
    session->is_role_unconfirmed &= settings_mark(&session->settings) != 0;
}

void
sql_append_role_ids(const struct sql_session *session, char text_io[SQL_ROLE_TEXT_MAX])
{
    const size_t size = strlen(text_io);
    snprintf(text_io + size, SQL_ROLE_TEXT_MAX - size, " -- %u %u",
             session->settings.roles.session, session->settings.roles.current);
}

uint32_t
sql_login_role(const struct sql_session *session)
{
    return session->login_role;
}

bool
sql_logged_in_as_superuser(const struct sql_session *session)
{
    return settings_startup_role(&session->settings, SETTING_SESSION_AUTHORIZATION)
        .flags[ROLE_SUPERUSER];
}

bool
sql_describe_startup_role(const struct sql_session *session, struct buf *record)
{
    const struct role role = settings_startup_role(&session->settings, SETTING_ROLE);
    if (role.id != 0) {
        buf_u8(record, 'O');
        buf_append(record, role.name, strlen(role.name) + 1);
        buf_be32(record, role.id);
        buf_u8(record, (sql_is_login_confirmed(session) ? VALUE_IS_CONFIRMED : 0) |
                           (role.flags[ROLE_SUPERUSER] ? VALUE_IS_SUPERUSER : 0));
    }
    return role.id != 0;
}

void
sql_describe_settings(const struct sql_session *session, struct buf *out)
{
    const struct superuser_settings *state = &session->superuser_settings;
    settings_pack(&session->settings, out);
    buf_bytes(out, buf_slice(&state->there));
    buf_u8(out, state->is_shared);
    buf_u8(out, state->is_unconfirmed);
    buf_u8(out, session->is_login_unconfirmed);
    buf_u8(out, session->is_role_unconfirmed);
}

enum status
sql_adopt_settings(struct sql_session *session, struct slice description, struct diag *diag)
{
    struct reader in = reader_make(description);
    TRY(settings_unpack(&session->settings, &in, diag));
    sql_hear_superuser_settings(session, read_bytes(&in));
    session->superuser_settings.is_shared = read_u8(&in) != 0;
    session->superuser_settings.is_unconfirmed = read_u8(&in) != 0;
    session->is_login_unconfirmed = read_u8(&in) != 0;
    session->is_role_unconfirmed = read_u8(&in) != 0;
    return STATUS_OK;
}

struct sql_series
sql_series(const struct sql_session *session)
{
    const uint64_t *state = session->rng.state;
    return session->rng_is_seeded ? (struct sql_series){{state[0], state[1]}}
                                  : (struct sql_series){0};
}

void
sql_set_series(struct sql_session *session, struct sql_series series)
{
    session->rng_is_seeded = (series.words[0] | series.words[1]) != 0;
    if (session->rng_is_seeded) {
        memcpy(session->rng.state, series.words, sizeof(series.words));
    }
}

static enum status
refuse_record(struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                     "invalid record of a transaction that began on another node");
}

static enum status
apply_transaction(struct sql_session *session, struct reader *record, struct diag *diag)
{
    int64_t start_us = (int64_t)read_be64(record);
    uint64_t snapshot = read_be64(record);
    const uint8_t flags = read_u8(record), modes = read_u8(record),
                  first_modes = read_u8(record);
    if (record->failed || session->transaction.block != BLOCK_NONE) {
        return refuse_record(diag);
    }
    TRY(session__begin_at(session,
                          (flags & TRANSACTION_IS_BLOCK) != 0 ? BLOCK_OPEN : BLOCK_IMPLICIT,
                          start_us, diag));
    session__take_modes(session, transaction_modes_unpack(modes));
    session->transaction.first_modes = transaction_modes_unpack(first_modes);
    foreign_keys_read_timing(session, record);
    if ((flags & TRANSACTION_HAS_SNAPSHOT) == 0) {
        return STATUS_OK;
    }
    TRY(session_snapshot(session, diag));
    if (!session->transaction.repeatable_read ||
        txn_snapshot_csn(session->transaction.txn).v == snapshot) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
              "could not serialize access: the primary has commits that this transaction "
              "has not seen");
    diag_hint(diag, "Retry the transaction.");
    return STATUS_CONFLICT;
}

/* The role may have been renamed, and another one may have its former name. A role that has
 * been dropped is taken on all the same, as a session keeps a role that is dropped under it. It
 * has only the rights of PUBLIC. The settings show the role as it was when it was set. */
static enum status
assume_role(struct sql_context *cx, struct setting_change change, enum setting_scope scope,
            bool is_confirmed)
{
    struct role role;
    TRY(catalog_role_by_id(cx, change.role_id, &role));
    if (role.id != 0 && !is_confirmed) {
        TRY(session__set(cx, change.name, role.name, scope));
    }
    role = (struct role){.id = change.role_id, .name = change.value};
    role.flags[ROLE_SUPERUSER] = change.is_superuser;
    return settings_set_role(&cx->session->settings, settings_role_id(change.name), &role,
                             scope, cx->diag);
}

/* The right to set a value is checked again unless it is confirmed, because a replica may not
 * have seen a REVOKE. A return to the default needs no right: it may come from RESET ALL. */
static enum status
make_change(struct sql_session *session, struct setting_change change, bool is_confirmed)
{
    struct sql_context *cx = &session->cx;
    bool is_first = false, is_role = settings_role_id(change.name) != SETTING_COUNT;
    if (change.value == NULL && !is_role) {
        return settings_set(&session->settings, change.name, NULL, change.is_local, true,
                            cx->diag);
    }
    TRY(session__guards_setting(change.name) ? session_begin_lookup(session, &is_first)
                                             : STATUS_OK);
    enum setting_scope scope = change.is_local ? SCOPE_LOCAL : SCOPE_SESSION;
    TRY(is_role && change.value != NULL && change.role_id != 0
            ? assume_role(cx, change, scope, is_confirmed)
            : session__set(cx, change.name, change.value, scope));
    session_end_lookup(session, is_first);
    return STATUS_OK;
}

static enum status
apply_value(struct sql_session *session, struct reader *record, struct diag *diag)
{
    unsigned flags = read_u8(record);
    const char *name = read_cstring(record), *value = read_cstring(record);
    uint32_t role_id = read_be32(record);
    if (!reader_done(record) || session->transaction.block > BLOCK_IMPLICIT) {
        return refuse_record(diag);
    }
    if (session->transaction.block == BLOCK_NONE) {
        TRY(session__begin(session, BLOCK_IMPLICIT, diag));
    }
    TRY(make_change(session,
                    (struct setting_change){
                        name, (flags & VALUE_IS_DEFAULT) != 0 ? NULL : value, role_id,
                        (flags & VALUE_IS_LOCAL) != 0, (flags & VALUE_IS_SUPERUSER) != 0},
                    (flags & VALUE_IS_CONFIRMED) != 0));
    if ((flags & VALUE_IS_CONFIGURED) != 0) {
        session__note_configured(session, name);
    }
    session__pass_lock_timeout(session);
    return STATUS_OK;
}

static enum status
apply_startup_role(struct sql_session *session, struct reader *record, struct diag *diag)
{
    struct setting_change change = {.name = "role", .value = read_cstring(record)};
    bool is_first = false;
    change.role_id = read_be32(record);
    const unsigned flags = read_u8(record);
    change.is_superuser = (flags & VALUE_IS_SUPERUSER) != 0;
    if (!reader_done(record) || session->transaction.block != BLOCK_NONE) {
        return refuse_record(diag);
    }
    TRY(session__begin(session, BLOCK_IMPLICIT, diag));
    TRY(session_begin_lookup(session, &is_first));
    TRY(assume_role(&session->cx, change, SCOPE_STARTUP, (flags & VALUE_IS_CONFIRMED) != 0));
    session_end_lookup(session, is_first);
    return STATUS_OK;
}

enum status
sql_apply_record(struct sql_session *session, struct slice record, struct diag *diag)
{
    struct reader reader = reader_make(record);
    struct arena_mark mark = arena_mark(&session->statement);
    char kind = (char)read_u8(&reader);
    session->cx.diag = diag;
    session->cx.arena = &session->statement;
    enum status status = kind == 'T'   ? apply_transaction(session, &reader, diag)
                         : kind == 'V' ? apply_value(session, &reader, diag)
                         : kind == 'O' ? apply_startup_role(session, &reader, diag)
                         : kind == 'G' ? superuser_settings_apply(session, &reader, diag)
                                       : refuse_record(diag);
    arena_rewind(&session->statement, mark);
    if (status != STATUS_OK) {
        session__fail(session);
    }
    return status;
}

/* ---- what a change of the primary does not harm ---- */

/* Locks of tables that only keep them from being dropped or altered do not count. */
static bool
has_only_read(const struct sql_session *session)
{
    const struct txn *txn = session->transaction.txn;
    return txn != NULL && txn_term(txn) == 0 && !txn_has_writes(txn) &&
           list_empty(&session->advisory.of_transaction) &&
           list_empty(&session->notify.actions);
}

bool
session__commit_leaves_nothing(struct sql_session *session)
{
    return has_only_read(session) && !session->transaction.id_was_shown &&
           !session->transaction.in_pipeline && !sql_block_configures(session) &&
           !sql_block_holds_cursor(session);
}

/* `runs`: the unnamed portal may be that of the running statement. */
static bool
has_live_portal(struct sql_session *session, bool runs)
{
    const struct portal *unnamed = portal_find(session, "");
    bool is_spent =
        unnamed != NULL && (runs || unnamed->run.finished || unnamed->is_superseded);
    return session->portals.count > (is_spent ? 1 : 0) + portal__held_count(session);
}

static bool
block_may_move(struct sql_session *session, bool runs)
{
    const struct session_transaction *transaction = &session->transaction;
    return transaction->block == BLOCK_OPEN && has_only_read(session) &&
           !(transaction->repeatable_read && (runs || transaction->snapshot_taken)) &&
           transaction->savepoints == NULL && transaction->large_descriptors == NULL &&
           transaction->deferrable == AST_CHOICE_DEFAULT && !transaction->executed.is_pending &&
           sql_setting_changes(session) == 0 && !has_live_portal(session, runs);
}

bool
sql_describe_block(struct sql_session *session, struct buf *record)
{
    return block_may_move(session, false) && sql_describe_transaction(session, record);
}

void
sql_leave_block(struct sql_session *session)
{
    session__abort(session, BLOCK_NONE);
}

bool
sql_commit_checks_reads(const struct sql_session *session)
{
    return session->transaction.txn != NULL && (txn_is_serializable(session->transaction.txn) ||
                                                !list_empty(&session->advisory.of_transaction));
}

bool
sql_block_may_move(struct sql_session *session)
{
    return block_may_move(session, false);
}

bool
sql_has_read_only_snapshot(const struct sql_session *session)
{
    const struct session_transaction *transaction = &session->transaction;
    return transaction->txn != NULL && txn_read_only(transaction->txn) &&
           transaction->repeatable_read && transaction->snapshot_taken;
}

bool
sql_block_may_stay(const struct sql_session *session)
{
    const struct session_transaction *transaction = &session->transaction;
    return has_only_read(session) && txn_read_only(transaction->txn) &&
           !txn_is_serializable(transaction->txn) && session->activity.router_id == 0 &&
           !(transaction->repeatable_read && transaction->snapshot_taken &&
             transaction->snapshot_unconfirmed) &&
           sql_lock_stamp(session) == 0 && !temporary_used(&session->cx);
}

/* The session's temporary objects and held cursors stay with the block. Its advisory locks are
 * reserved on the next primary meanwhile. */
bool
sql_may_read_on(struct sql_session *session)
{
    return has_only_read(session) && advisory_locks_are_safe(session);
}

bool
sql_block_may_read_on(struct sql_session *session)
{
    const enum block block = session->transaction.block;
    return (block == BLOCK_OPEN || block == BLOCK_FAILED) && sql_may_read_on(session);
}

/* Later primaries do not know what the temporary objects need until they have them. */
enum status
session__check_stay(struct sql_session *session, struct diag *diag)
{
    if (LIKELY(!temporary_used(&session->cx)) || !sql_must_pack(session)) {
        return STATUS_OK;
    }
    struct sql_context cx = session->cx;
    cx.diag = diag;
    const enum status status = references_check_unpacked(&cx);
    if (status != STATUS_NOT_FOUND) {
        return status;
    }
    diag_clear(diag);
    return diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not finish the transaction: the primary has changed");
}

bool
sql_block_stays(struct sql_session *session)
{
    return sql_block_may_read_on(session) && !block_may_move(session, false);
}

bool
sql_has_read(const struct sql_session *session)
{
    return session->transaction.has_read;
}

bool
sql_transaction_outlasts_primary(struct sql_session *session)
{
    switch (session->transaction.block) {
    case BLOCK_FAILED:
        return session->transaction.txn == NULL;
    case BLOCK_IMPLICIT:
        return has_only_read(session) && session->transaction.has_read &&
               !session->transaction.repeatable_read && !has_live_portal(session, false);
    default:
        return sql_block_may_stay(session) || block_may_move(session, false);
    }
}

bool
sql_has_ended_transaction(const struct sql_session *session)
{
    return session->transaction.block == BLOCK_NONE ||
           (session->transaction.block == BLOCK_IMPLICIT && session->commits_itself);
}

bool
sql_has_written_in_pipeline(const struct sql_session *session)
{
    return session->transaction.block == BLOCK_IMPLICIT && !sql_has_read_in_pipeline(session);
}

bool
sql_has_snapshot_in_pipeline(struct sql_session *session)
{
    const struct session_transaction *transaction = &session->transaction;
    return sql_txn_status(session) == SQL_TXN_IDLE &&
           ((transaction->repeatable_read && transaction->has_read) ||
            transaction->large_descriptors != NULL || has_live_portal(session, false));
}

bool
sql_has_read_in_pipeline(const struct sql_session *session)
{
    return session->transaction.block == BLOCK_IMPLICIT && has_only_read(session);
}

/* As far as is known before its step. Its plan and the functions that it calls tell of their
 * effects later. */
static bool
is_read(const struct sql_session *session, const struct run *run)
{
    const struct ast_statement *ast = run->compiled->ast;
    if (session__is_tied_to_commit(session, run) ||
        (run->unit != NULL && !run->unit->query->reads_only)) {
        return false;
    }
    switch (ast->kind) {
    case AST_SELECT:
    case AST_FETCH:
    case AST_DECLARE:
    case AST_EXECUTE:
    case AST_EXPLAIN:
    case AST_CALL:
    case AST_DO:
        return true;
    default:
        return ast->kind == AST_COPY && !statement__needs_primary(ast);
    }
}

bool
session__reader_outlasts_primary(struct sql_session *session)
{
    switch (session->transaction.block) {
    case BLOCK_NONE:
        return true;
    case BLOCK_IMPLICIT:
        return has_only_read(session);
    default:
        return sql_block_may_read_on(session) || block_may_move(session, true);
    }
}

static void
note_reading(struct sql_session *session, bool only_reads)
{
    atomic_store_explicit(&session->only_reads, only_reads, memory_order_relaxed);
    atomic_store_explicit(&session->reads_to_end, false, memory_order_relaxed);
}

void
session_begin_step(struct sql_session *session, const struct run *run, bool is_nested)
{
    session->reader = is_nested ? NULL : run;
    if (!is_nested) {
        note_reading(session,
                     is_read(session, run) && session__reader_outlasts_primary(session));
    } else if (!is_read(session, run)) {
        note_reading(session, false);
    }
}

void
session_end_step(struct sql_session *session, bool is_nested)
{
    if (!is_nested || !has_only_read(session)) {
        note_reading(session, false);
    }
    if (!is_nested) {
        atomic_store_explicit(&session->routine_term, 0, memory_order_release);
    }
}

void
session__note_effect(struct sql_context *cx)
{
    note_reading(cx->session, false);
}

bool
sql_will_only_read(const struct sql_session *session)
{
    const struct run *reader = session->reader;
    return atomic_load(&session->only_reads) && reader != NULL &&
           !reader->prepared->needs_primary &&
           (reader->unit == NULL || !query_calls_user_function(reader->unit->query));
}

bool
sql_only_reads_or_waits(const struct sql_session *session)
{
    return (atomic_load(&session->only_reads) && !session__routine_is_unconfirmed(session) &&
            !atomic_load(&session->advisory.unit_has_changed)) ||
           atomic_load(&session->advisory.is_blocked) || sql_reads_to_end(session);
}
