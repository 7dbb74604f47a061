/* transaction_modes.c: isolation level, READ ONLY and DEFERRABLE, as BEGIN and SET TRANSACTION
 * give them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/transaction_modes.h"
#include "base/release.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "storage/txn/serial/serial.h"

#include <strings.h>

#define SERIALIZABLE_SINCE RELEASE_NUMBER(0, 6, 1)
#define LATE_ISOLATION "SET TRANSACTION ISOLATION LEVEL must be called before any query"
#define LATE_READ_WRITE "transaction read-write mode must be set before any query"
#define LATE_DEFERRABLE "SET TRANSACTION [NOT] DEFERRABLE must be called before any query"

uint8_t
transaction_modes_pack(struct transaction_modes modes)
{
    return (uint8_t)((modes.repeatable_read ? MODE_REPEATABLE_READ : 0) |
                     (modes.serializable ? MODE_SERIALIZABLE : 0) |
                     (modes.says_uncommitted ? MODE_SAYS_UNCOMMITTED : 0) |
                     (modes.read_only ? MODE_READ_ONLY : 0) |
                     (modes.deferrable == AST_CHOICE_YES ? MODE_DEFERRABLE : 0) |
                     (modes.deferrable == AST_CHOICE_NO ? MODE_NOT_DEFERRABLE : 0));
}

struct transaction_modes
transaction_modes_unpack(uint8_t flags)
{
    const bool repeatable_read = (flags & MODE_REPEATABLE_READ) != 0;
    return (struct transaction_modes){
        .repeatable_read = repeatable_read,
        .serializable = (flags & MODE_SERIALIZABLE) != 0,
        .says_uncommitted = (flags & MODE_SAYS_UNCOMMITTED) != 0 && !repeatable_read,
        .read_only = (flags & MODE_READ_ONLY) != 0,
        .deferrable = (flags & MODE_DEFERRABLE) != 0       ? AST_CHOICE_YES
                      : (flags & MODE_NOT_DEFERRABLE) != 0 ? AST_CHOICE_NO
                                                           : AST_CHOICE_DEFAULT};
}

static enum ast_isolation
level_of_setting(const char *name, const char *value)
{
    if (strcasecmp(name, "transaction_isolation") != 0 &&
        strcasecmp(name, "default_transaction_isolation") != 0) {
        return AST_ISOLATION_DEFAULT;
    }
    return transaction_modes_level_named(value);
}

static enum ast_isolation
level_in(const struct ast_statement *statement)
{
    const struct ast_set *set = &statement->set;
    const char *configured = NULL;
    switch (statement->kind) {
    case AST_TRANSACTION:
        return statement->transaction.modes.isolation;
    case AST_SET:
        if (set->kind == AST_SET_TRANSACTION || set->kind == AST_SET_SESSION_CHARACTERISTICS) {
            return set->modes.isolation;
        }
        return set->kind == AST_SET_VALUE && set->value_count > 0
                   ? level_of_setting(set->name, set->values[0].text)
                   : AST_ISOLATION_DEFAULT;
    case AST_SELECT:
        configured = statement__config_set(statement);
        return configured != NULL
                   ? level_of_setting(configured, statement__config_value(statement))
                   : AST_ISOLATION_DEFAULT;
    default:
        return AST_ISOLATION_DEFAULT;
    }
}

uint8_t
transaction_modes_level_in(const struct ast_statement *statement)
{
    const enum ast_isolation level = level_in(statement);
    return level == AST_ISOLATION_SERIALIZABLE      ? MODE_REPEATABLE_READ | MODE_SERIALIZABLE
           : level == AST_ISOLATION_REPEATABLE_READ ? MODE_REPEATABLE_READ
                                                    : 0;
}

enum ast_isolation
transaction_modes_level_named(const char *name)
{
    static const struct {
        const char *name;
        enum ast_isolation isolation;
    } levels[] = {{"serializable", AST_ISOLATION_SERIALIZABLE},
                  {"repeatable read", AST_ISOLATION_REPEATABLE_READ},
                  {"read committed", AST_ISOLATION_READ_COMMITTED},
                  {"read uncommitted", AST_ISOLATION_READ_UNCOMMITTED}};
    for (unsigned i = 0; i < ARRAY_SIZE(levels); i++) {
        if (strcasecmp(name, levels[i].name) == 0) {
            return levels[i].isolation;
        }
    }
    return AST_ISOLATION_DEFAULT;
}

/* A block that has stayed on a former primary gets the mode in its replay. */
static enum status
refuse_for_router(const struct sql_session *session, struct diag *diag)
{
    return session->activity.router_id == 0
               ? STATUS_OK
               : diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                           "this node is not the primary any more");
}

static enum status
refuse_mode(struct diag *diag, const char *message)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_ACTIVE_SQL_TRANSACTION, "%s", message);
}

void
session__set_repeatable_read(struct sql_session *session, bool repeatable_read)
{
    txn_set_isolation(session->transaction.txn,
                      repeatable_read ? ISOLATION_REPEATABLE_READ : ISOLATION_READ_COMMITTED);
    session->transaction.repeatable_read = repeatable_read;
}

static enum status
set_isolation(struct sql_session *session, enum ast_isolation isolation, struct diag *diag)
{
    const bool serializable = isolation == AST_ISOLATION_SERIALIZABLE;
    const bool repeatable_read = serializable || isolation == AST_ISOLATION_REPEATABLE_READ;
    if (isolation == AST_ISOLATION_DEFAULT) {
        return STATUS_OK;
    }
    session->transaction.says_uncommitted = isolation == AST_ISOLATION_READ_UNCOMMITTED;
    if (repeatable_read == session->transaction.repeatable_read &&
        serializable == txn_is_serializable(session->transaction.txn)) {
        return STATUS_OK;
    }
    if (session->transaction.snapshot_taken) {
        return refuse_mode(diag, LATE_ISOLATION);
    }
    if (session->transaction.savepoints != NULL) {
        return refuse_mode(
            diag, "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
    }
    if (serializable && session->transaction.block == BLOCK_OPEN &&
        txn_read_only(session->transaction.txn) && session__in_recovery(&session->cx)) {
        TRY(refuse_for_router(session, diag));
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "cannot use serializable mode in a hot standby");
        diag_hint(diag,
                  "A transaction that begins with BEGIN ISOLATION LEVEL SERIALIZABLE runs "
                  "on the primary.");
        return STATUS_UNSUPPORTED;
    }
    session__set_repeatable_read(session, repeatable_read);
    txn_set_serializable(session->transaction.txn, serializable);
    return STATUS_OK;
}

/* A READ ONLY block of a replica runs there, and no other does: it stays READ ONLY. */
static enum status
check_read_write(struct sql_session *session, struct diag *diag)
{
    if (!txn_read_only(session->transaction.txn)) {
        return STATUS_OK;
    }
    if (session->transaction.savepoints != NULL) {
        return refuse_mode(
            diag, "cannot set transaction read-write mode inside a read-only transaction");
    }
    if (session->transaction.snapshot_taken) {
        return refuse_mode(diag, LATE_READ_WRITE);
    }
    if (!session__in_recovery(&session->cx)) {
        return STATUS_OK;
    }
    TRY(refuse_for_router(session, diag));
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot set transaction read-write mode during recovery");
    diag_hint(diag, "A transaction that begins with BEGIN READ WRITE runs on the primary.");
    return STATUS_UNSUPPORTED;
}

/* As in PostgreSQL, the mode changes nothing below SERIALIZABLE. */
enum status
session__set_deferrable(struct sql_session *session, enum ast_choice choice, struct diag *diag)
{
    if (choice == AST_CHOICE_DEFAULT) {
        return STATUS_OK;
    }
    session->transaction.deferrable = choice;
    return settings_set(&session->settings, "transaction_deferrable",
                        choice == AST_CHOICE_YES ? "on" : "off", true, true, diag);
}

enum status
session__set_modes(struct sql_session *session, const struct ast_transaction_modes *modes,
                   struct diag *diag)
{
    TRY(set_isolation(session, modes->isolation, diag));
    if (modes->read_only == AST_CHOICE_NO) {
        TRY(check_read_write(session, diag));
    }
    if (modes->read_only != AST_CHOICE_DEFAULT) {
        txn_set_read_only(session->transaction.txn, modes->read_only == AST_CHOICE_YES);
    }
    if (modes->deferrable != AST_CHOICE_DEFAULT && session->transaction.savepoints != NULL) {
        return refuse_mode(diag, "SET TRANSACTION [NOT] DEFERRABLE cannot be called within a "
                                 "subtransaction");
    }
    if (modes->deferrable != AST_CHOICE_DEFAULT && session->transaction.snapshot_taken) {
        return refuse_mode(diag, LATE_DEFERRABLE);
    }
    return session__set_deferrable(session, modes->deferrable, diag);
}

enum status
session__check_late_modes(const struct sql_session *session,
                          const struct ast_transaction_modes *modes, struct diag *diag)
{
    const struct txn *txn = session->transaction.txn;
    const enum ast_isolation level =
        txn_is_serializable(txn) ? AST_ISOLATION_SERIALIZABLE
        : session->transaction.repeatable_read || session->transaction.says_repeatable
            ? AST_ISOLATION_REPEATABLE_READ
        : session->transaction.says_uncommitted ? AST_ISOLATION_READ_UNCOMMITTED
                                                : AST_ISOLATION_READ_COMMITTED;
    if (modes->isolation != AST_ISOLATION_DEFAULT && modes->isolation != level) {
        return refuse_mode(diag, LATE_ISOLATION);
    }
    if (modes->read_only == AST_CHOICE_NO && txn_read_only(txn)) {
        return refuse_mode(diag, LATE_READ_WRITE);
    }
    return modes->deferrable != AST_CHOICE_DEFAULT ? refuse_mode(diag, LATE_DEFERRABLE)
                                                   : STATUS_OK;
}

bool
session__is_deferrable(struct sql_session *session)
{
    const struct txn *txn = session->transaction.txn;
    return txn_is_serializable(txn) && txn_read_only(txn) &&
           strcmp(settings_get(&session->settings, "transaction_deferrable"), "on") == 0;
}

enum status
session__defer_snapshot(struct sql_session *session, struct diag *diag)
{
    struct txn *txn = session->transaction.txn;
    if (session->transaction.has_read || !session__is_deferrable(session)) {
        return STATUS_OK;
    }
    for (;;) {
        bool is_safe;
        TRY(session_snapshot(session, diag));
        TRY(txn_await_safe_snapshot(txn, &is_safe, diag));
        if (is_safe) {
            return STATUS_OK;
        }
        session__forget_snapshot(session);
    }
}

enum status
session_check_stored_value(struct sql_context *cx, const char *name, const char *value)
{
    static const struct {
        const char *name, *value; /* value NULL: any */
        uint32_t release;
        const char *what;
    } added[] = {
        {"default_transaction_isolation", "serializable", SERIALIZABLE_SINCE,
         "a default of SERIALIZABLE"},
        {"stats_fetch_consistency", NULL, RELEASE_NUMBER(0, 6, 1),
         "a stored stats_fetch_consistency"},
    };
    for (size_t i = 0; value != NULL && i < ARRAY_SIZE(added); i++) {
        if (strcasecmp(name, added[i].name) == 0 &&
            (added[i].value == NULL || strcasecmp(value, added[i].value) == 0)) {
            return catalog_require_release(cx, added[i].release, added[i].what);
        }
    }
    return STATUS_OK;
}
