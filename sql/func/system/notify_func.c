/* notify_func.c: pg_notify() and the functions about channels, which the session keeps.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/set_func.h"

DEFINE_ROWS(send_notification, 2)
{
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    const struct slice empty = slice_from_text("");
    if (hooks == NULL || hooks->notify == NULL) {
        return func__unsupported(call, "pg_notify()");
    }
    out->is_null = false;
    out->bytes = slice_make(NULL, 0); /* void */
    return hooks->notify(call->cx, v[0].is_null ? empty : v[0].bytes,
                         v[1].is_null ? empty : v[1].bytes);
}

DEFINE_ROWS(notification_queue_usage, 0)
{
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    UNUSED(v);
    if (hooks == NULL || hooks->queue_usage == NULL) {
        return func__unsupported(call, "pg_notification_queue_usage()");
    }
    out->f64 = hooks->queue_usage(call->cx);
    return STATUS_OK;
}

/* The state is a copy of the last channel that was given. */
enum status
list_channels(SET_PARAMETERS)
{
    struct sql_context *cx = call->call.cx;
    const struct func_session_hooks *hooks = cx->session_hooks;
    const char *channel = call->state;
    *count_out = 0;
    while (hooks != NULL && hooks->next_channel != NULL && *count_out < BATCH_ROWS_MAX &&
           (channel = hooks->next_channel(cx, channel)) != NULL) {
        call->state = arena_strdup(call->call.state_arena, channel);
        vector_set(result, (*count_out)++,
                   &(struct value){.bytes = slice_from_text(call->state)});
    }
    return STATUS_OK;
}
