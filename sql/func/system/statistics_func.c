/* statistics_func.c: the functions by which a dump restores the planner's statistics. The
 * session runs them (sql/session/maintenance/restore_statistics.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"

static enum status
ask_session(struct func_call *call, bool of_column, const struct type *const *types,
            const struct value *v, struct value *out)
{
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    bool is_whole = false;
    TRY(hooks != NULL && hooks->restore_statistics != NULL
            ? hooks->restore_statistics(call, of_column, types, v, &is_whole)
            : func__unsupported(call, "a change of statistics without a session"));
    out->b = is_whole;
    return STATUS_OK;
}

DEFINE_ROWS_OF(restore_relation_statistics, call->arg_count)
{
    return ask_session(call, false, types, v, out);
}

DEFINE_ROWS_OF(restore_column_statistics, call->arg_count)
{
    return ask_session(call, true, types, v, out);
}
