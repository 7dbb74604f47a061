/* server_func.c: functions that act on the server: resets of statistics, pg_reload_conf().
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/host.h"

static enum status
reset_counts(struct func_call *call, enum counts_reset what, struct value *out)
{
    struct sql_context *cx = call->cx;
    out->bytes = slice_make(NULL, 0); /* void */
    if (cx->host == NULL || cx->host->reset_counts == NULL) {
        return func__unsupported(call, "a reset of statistics");
    }
    return cx->host->reset_counts(cx->host_arg, cx, what);
}

DEFINE_ROWS(stat_reset, 0)
{
    UNUSED(v);
    return reset_counts(call, RESET_ACTIVITY, out);
}

DEFINE_ROWS(stat_statements_reset, 0)
{
    UNUSED(v);
    return reset_counts(call, RESET_STATEMENTS, out);
}

/* Zeros stand for all roles, databases and statements. */
DEFINE_ROWS(stat_statements_reset_some, 3)
{
    return v[0].u32 == 0 && v[1].u32 == 0 && v[2].i64 == 0
               ? reset_counts(call, RESET_STATEMENTS, out)
               : func__unsupported(call, "pg_stat_statements_reset() of single statements");
}

DEFINE_ROWS(reload_configuration, 0)
{
    struct sql_context *cx = call->cx;
    UNUSED(v);
    out->b = true;
    if (cx->host == NULL || cx->host->reload == NULL) {
        return func__unsupported(call, "pg_reload_conf()");
    }
    enum status status = cx->host->reload(cx->host_arg, txn_waiter(cx->txn), call->diag);
    if (cx->session != NULL) {
        cx->session_hooks->audit(cx, "pg_reload_conf", status, NULL);
    }
    return status;
}

DEFINE_ROWS(allow_statement, 1)
{
    struct sql_context *cx = call->cx;
    bool was_refused = false;
    if (cx->host == NULL || cx->host->allow_statement == NULL) {
        return func__unsupported(call, "rustydb_allow_statement()");
    }
    enum status status = cx->host->allow_statement(cx->host_arg, txn_waiter(cx->txn), v[0].i64,
                                                   &was_refused, call->diag);
    if (cx->session != NULL) {
        cx->session_hooks->audit(cx, "rustydb_allow_statement", status, NULL);
    }
    out->b = was_refused;
    return status;
}
