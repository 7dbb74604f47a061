/* transaction_func.c: functions about the session's transaction and its snapshot.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "storage/txn/txn_id.h"

DEFINE_ROWS(export_snapshot, 0)
{
    UNUSED(v);
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    const char *identifier;
    if (hooks == NULL || hooks->export_snapshot == NULL) {
        return func__unsupported(call, "pg_export_snapshot()");
    }
    TRY(hooks->export_snapshot(call->cx, call->arena, &identifier));
    out->bytes = slice_from_text(identifier);
    return STATUS_OK;
}

/* The id, in an int64 with the bits of `sign` turned; NULL if the transaction has none. */
static enum status
give_id(struct func_call *call, bool assigns, uint64_t sign, struct value *out)
{
    if (call->cx == NULL || call->cx->txn == NULL) {
        return func__unsupported(call, "a transaction id outside a transaction");
    }
    TRY(assigns ? txn_assign_id(call->cx->txn, call->diag) : STATUS_OK);
    const uint64_t id = txn_id(call->cx->txn);
    out->is_null = id == 0;
    out->i64 = (int64_t)(id ^ sign);
    return STATUS_OK;
}

DEFINE_ROWS(current_id, 0)
{
    UNUSED(v);
    return give_id(call, true, 0, out);
}

DEFINE_ROWS(assigned_id, 0)
{
    UNUSED(v);
    return give_id(call, false, 0, out);
}

DEFINE_ROWS(current_xid8, 0)
{
    UNUSED(v);
    return give_id(call, true, UNSIGNED_SIGN, out);
}

DEFINE_ROWS(assigned_xid8, 0)
{
    UNUSED(v);
    return give_id(call, false, UNSIGNED_SIGN, out);
}
