/* cluster_calls.c: the calls that change the roles and the members of the cluster.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"

#include <stdio.h>

#define DRAIN_SECONDS 5
#define DRAIN_SECONDS_MAX 60

/* Copies a field, "" if it is not given, into `size` bytes. */
static enum status
copy_field(const struct rest_call *call, const char *field, char *out, size_t size,
           struct diag *diag)
{
    if ((size_t)snprintf(out, size, "%s", rest_text(call, field, "")) >= size) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "\"%s\" may have %zu bytes at most", field, size - 1);
    }
    return STATUS_OK;
}

enum status
rest__switchover(struct rest_call *call, struct diag *diag)
{
    struct switchover_request request = {
        .drain_seconds = rest_number(call, "drain_seconds", DRAIN_SECONDS), .user = call->user};
    char report[DIAG_TEXT_MAX];
    TRY(copy_field(call, "from", request.from, sizeof(request.from), diag));
    TRY(copy_field(call, "to", request.to, sizeof(request.to), diag));
    if (request.drain_seconds < 0 || request.drain_seconds > DRAIN_SECONDS_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "drain_seconds takes 0 to %d", DRAIN_SECONDS_MAX);
    }
    TRY(switchover_run(call->node, &request, report, sizeof(report), diag));
    call->answer = json_pack("{s:s}", "message", report);
    return STATUS_OK;
}
