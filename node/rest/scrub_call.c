/* scrub_call.c: an operator starts a pass of the scrubber.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/integrity/integrity.h"
#include "node/rest/rest_internal.h"

enum status
rest__scrub(struct rest_call *call, struct diag *diag)
{
    struct cluster_state state;
    unsigned started = 0;
    cluster_state(call->services->cluster, &state);
    enum status status =
        scrub_start(call->rest->of.integrity, &state, rest_text(call, "name", NULL),
                    &call->waiter, &started, diag);
    call->error_code = status == STATUS_NOT_FOUND ? "CLU_NODE_NOT_FOUND" : NULL;
    TRY(status);
    json_t *nodes = json_array();
    struct buf names = BUF_EMPTY;
    for (unsigned i = 0; i < state.member_count; i++) {
        if ((started >> i & 1U) != 0) {
            json_array_append_new(nodes, json_string(state.members[i].member.name));
            buf_printf(&names, "%s%s", names.size > 0 ? ", " : "",
                       state.members[i].member.name);
        }
    }
    call->answer =
        json_pack("{s:o, s:o}", "nodes", nodes, "message",
                  json_sprintf("the scrubber runs on %.*s; v$scrub_status shows the results",
                               (int)names.size, names.data));
    buf_deinit(&names);
    return STATUS_OK;
}
