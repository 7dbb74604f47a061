/* exported_snapshots.c: pg_export_snapshot() and SET TRANSACTION SNAPSHOT.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "storage/txn/exported.h"
#include "storage/txn/serial/serial.h"

#include <inttypes.h>
#include <stdlib.h>

/* The session and the CSN tell it from an export of another node that has the same number. */
static const char *
identifier_of(struct arena *arena, const struct exported_snapshot *export)
{
    return arena_printf(arena, "%08" PRIX64 "-%08" PRIX64 "-%" PRIu64, export->owner,
                        export->csn.v, export->no);
}

enum status
session__export_snapshot(struct sql_context *cx, struct arena *arena,
                         const char **identifier_out)
{
    if (cx->session->transaction.savepoints != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_ACTIVE_SQL_TRANSACTION,
                         "cannot export a snapshot from a subtransaction");
    }
    const struct exported_snapshot export = txn_export_snapshot(cx->txn, cx->database_id);
    *identifier_out = identifier_of(arena, &export);
    return STATUS_OK;
}

static enum status
refuse_import(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED, "%s",
                     message);
}

static enum status
refuse_identifier(struct sql_context *cx, const char *identifier)
{
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "invalid snapshot identifier: \"%s\"", identifier);
    if (session__in_recovery(cx)) {
        diag_hint(cx->diag, "This transaction runs on a replica. To import a snapshot of the "
                            "primary, begin it without READ ONLY.");
    }
    return STATUS_INVALID;
}

static enum status
check_exporter(struct sql_context *cx, const struct exported_snapshot *export)
{
    const bool is_serializable = txn_is_serializable(cx->txn);
    if (is_serializable && !export->is_serializable) {
        return refuse_import(cx, "a serializable transaction cannot import a snapshot from a "
                                 "non-serializable transaction");
    }
    if (is_serializable && export->is_read_only && !txn_read_only(cx->txn)) {
        return refuse_import(cx, "a non-read-only serializable transaction cannot import a "
                                 "snapshot from a read-only transaction");
    }
    if (export->scope != cx->database_id) {
        return refuse_import(cx, "cannot import a snapshot from a different database");
    }
    return session__is_deferrable(cx->session)
               ? refuse_import(
                     cx, "a snapshot-importing transaction must not be READ ONLY DEFERRABLE")
               : STATUS_OK;
}

enum status
session__import_snapshot(struct sql_session *session, const char *identifier)
{
    struct sql_context *cx = &session->cx;
    struct session_transaction *transaction = &session->transaction;
    trace_unrepeatable(cx);
    if (transaction->snapshot_taken || transaction->savepoints != NULL ||
        txn_has_writes(cx->txn)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_ACTIVE_SQL_TRANSACTION,
                         "SET TRANSACTION SNAPSHOT must be called before any query");
    }
    if (!transaction->repeatable_read) {
        return refuse_import(cx, "a snapshot-importing transaction must have isolation level "
                                 "SERIALIZABLE or REPEATABLE READ");
    }
    const char *dash = strrchr(identifier, '-');
    struct exported_snapshot export;
    if (dash == NULL || !txn_find_export(cx->txn, strtoull(dash + 1, NULL, 10), &export) ||
        strcmp(identifier, identifier_of(cx->arena, &export)) != 0) {
        return refuse_identifier(cx, identifier);
    }
    TRY(check_exporter(cx, &export));
    if (!txn_import_snapshot(cx->txn, &export)) {
        return refuse_identifier(cx, identifier);
    }
    transaction->has_read = true;
    TRY(session_snapshot(session, cx->diag));
    transaction->snapshot_unconfirmed = false; /* the exporter's statement has confirmed it */
    return STATUS_OK;
}
