/* transaction_func.c: functions about the session's transaction and its snapshot.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func_session.h"
#include "sql/func/implement.h"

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
