/* transaction_func.c: functions about the session's transaction and its snapshot.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/set_func.h"
#include "sql/types/id_snapshot.h"
#include "storage/txn/outcomes.h"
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

static enum status
need_transaction(struct func_call *call)
{
    return call->cx != NULL && call->cx->txn != NULL
               ? STATUS_OK
               : func__unsupported(call, "a transaction id outside a transaction");
}

/* The id, in an int64 with the bits of `sign` turned; NULL if the transaction has none. */
static enum status
give_id(struct func_call *call, bool assigns, uint64_t sign, struct value *out)
{
    TRY(need_transaction(call));
    TRY(assigns ? txn_assign_id(call->cx->txn, call->diag) : STATUS_OK);
    const uint64_t id = txn_id(call->cx->txn);
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    if (id != 0 && hooks != NULL && hooks->note_shown_id != NULL) {
        hooks->note_shown_id(call->cx);
    }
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

/* Nothing needs freezing, so the 0 of relfrozenxid has no age. PostgreSQL gives the highest
 * one, for which monitors would raise an alarm. */
DEFINE_ROWS(id_age, 1)
{
    TRY(need_transaction(call));
    out->i32 = v[0].u32 == 0             ? 0
               : v[0].u32 < TXN_ID_FIRST ? INT32_MAX
                                         : txn_id_age(call->cx->txn, v[0].u32);
    return STATUS_OK;
}

/* There are no multi-transactions, so the next one is always the first. */
DEFINE_UNARY(multi_id_age, uint32_t, int32_t, x == 0 ? 0 : 1 - x)

/* The functions named txid_.. have bigint where the others have xid8. */
static uint64_t
sign_for(const struct type *type)
{
    return type == TYPE_XID8 || type == TYPE_PG_SNAPSHOT ? UNSIGNED_SIGN : 0;
}

DEFINE_ROWS_OF(id_status, 1)
{
    enum txn_outcome outcome = OUTCOME_UNKNOWN;
    TRY(need_transaction(call));
    TRY(store_id_outcome(call->cx->store, (uint64_t)v[0].i64 ^ sign_for(types[0]), &outcome,
                         call->diag));
    out->is_null = outcome == OUTCOME_UNKNOWN;
    out->bytes = slice_from_text(outcome == OUTCOME_COMMITTED ? "committed"
                                 : outcome == OUTCOME_ABORTED ? "aborted"
                                                              : "in progress");
    return STATUS_OK;
}

DEFINE_ROWS(current_snapshot, 0)
{
    struct id_snapshot now;
    UNUSED(v);
    TRY(need_transaction(call));
    TRY(txn_id_snapshot(call->cx->txn, call->arena, &now, call->diag));
    out->bytes =
        id_snapshot_make(now.first, now.end, now.running, now.running_count, call->arena);
    return STATUS_OK;
}

DEFINE_ROWS_OF(snapshot_xmin, 1)
{
    UNUSED(call);
    out->i64 = (int64_t)(id_snapshot_at(v[0].bytes, ID_SNAPSHOT_XMIN) ^ sign_for(types[0]));
    return STATUS_OK;
}

DEFINE_ROWS_OF(snapshot_xmax, 1)
{
    UNUSED(call);
    out->i64 = (int64_t)(id_snapshot_at(v[0].bytes, ID_SNAPSHOT_XMAX) ^ sign_for(types[0]));
    return STATUS_OK;
}

DEFINE_ROWS_OF(visible_in_snapshot, 2)
{
    UNUSED(call);
    out->b = id_snapshot_sees(v[1].bytes, (uint64_t)v[0].i64 ^ sign_for(types[0]));
    return STATUS_OK;
}

enum status
snapshot_running(SET_PARAMETERS)
{
    if (call->state == NULL) {
        call->state = arena_new(call->call.state_arena, size_t);
    }
    const struct slice snapshot = call->args[0].bytes;
    size_t *given = call->state;
    const size_t left = id_snapshot_count(snapshot) - ID_SNAPSHOT_RUNNING - *given;
    *count_out = (unsigned)MIN(left, BATCH_ROWS_MAX);
    for (unsigned i = 0; i < *count_out; i++) {
        const uint64_t id = id_snapshot_at(snapshot, ID_SNAPSHOT_RUNNING + (*given)++);
        ((int64_t *)result->data)[i] = (int64_t)(id ^ sign_for(call->arg_types[0]));
    }
    return STATUS_OK;
}
