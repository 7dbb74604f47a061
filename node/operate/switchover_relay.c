/* switchover_relay.c: a switchover that is asked of any node, and carried out by the primary.
 * Texts end with a zero byte.
 *
 * Request: from | to | user | u32 drain in ms | u8 dry run | u8 allows older
 * Reply:   u8 enum status | SQLSTATE | report, or the error's message | detail | hint
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/client/wire.h"
#include "node/operate/switchover_internal.h"
#include "node/rpc/peer_calls.h"

#include <stdio.h>

static void
read_text(struct reader *reader, char *out, size_t size)
{
    const char *text = read_cstring(reader);
    snprintf(out, size, "%s", text != NULL ? text : "");
}

/* ---- the primary ---- */

static void
write_reply(enum status status, const char *report, const struct diag *diag, struct buf *out)
{
    buf_u8(out, (uint8_t)status);
    wire_cstring(out, diag->sqlstate);
    wire_cstring(out, status == STATUS_OK ? report : diag->message);
    wire_cstring(out, diag->detail);
    wire_cstring(out, diag->hint);
}

void
switchover_refuse(struct buf *reply_out)
{
    struct diag diag = {0};
    diag_fail(&diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "the primary is changing roles already");
    write_reply(STATUS_INVALID, NULL, &diag, reply_out);
}

void
switchover_answer(struct switchover *switchover, const struct peer_request *asked,
                  struct buf *reply_out)
{
    struct reader reader = reader_make(asked->body);
    char user[DIAG_NAME_MAX], report[DIAG_TEXT_MAX];
    struct switchover_request request = {.user = user};
    struct diag diag = {0};
    read_text(&reader, request.from, sizeof(request.from));
    read_text(&reader, request.to, sizeof(request.to));
    read_text(&reader, user, sizeof(user));
    request.drain_seconds = read_u32(&reader) / 1000.0;
    request.dry_run = read_u8(&reader) != 0;
    request.allows_older = read_u8(&reader) != 0;
    enum status status =
        reader.failed ? diag_fail(&diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                                  "the request for a switchover is malformed")
                      : switchover__run_until_served(switchover, &request, report, &diag);
    write_reply(status, report, &diag, reply_out);
}

/* ---- any other node ---- */

static enum status
read_reply(struct slice bytes, char report_out[DIAG_TEXT_MAX], struct diag *diag)
{
    struct reader reader = reader_make(bytes);
    char sqlstate[sizeof(diag->sqlstate)];
    enum status status = read_u8(&reader);
    read_text(&reader, sqlstate, sizeof(sqlstate));
    read_text(&reader, report_out, DIAG_TEXT_MAX);
    if (status != STATUS_OK) {
        diag_fail(diag, status, sqlstate, "%s", report_out);
        read_text(&reader, diag->detail, sizeof(diag->detail));
        read_text(&reader, diag->hint, sizeof(diag->hint));
    }
    return status;
}

/* A primary whose disk hangs can hand over, but falls silent when it writes the new term. */
static enum status
judge_silence(struct switchover *switchover, const struct switchover_request *request,
              char report_out[DIAG_TEXT_MAX], struct diag *diag)
{
    struct cluster_state state;
    cluster_state(switchover->services->cluster, &state);
    const struct member_state *target = cluster_find(&state, request->to);
    if (!request->dry_run && target != NULL && target->leader &&
        member_is_reached(target, clock_monotonic_ns(switchover->services->env.clock))) {
        snprintf(report_out, DIAG_TEXT_MAX,
                 "\"%s\" is the primary now; the former primary has fallen silent, and its "
                 "transactions may have failed",
                 request->to);
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_TIMEOUT, SQLSTATE_CONNECTION_FAILURE,
              "the primary has not answered");
    diag_hint(diag, "`rusty-db-cluster status` says whether the roles have changed.");
    return STATUS_TIMEOUT;
}

enum status
switchover_ask(struct switchover *switchover, const struct switchover_request *request,
               struct waiter *waiter, char report_out[DIAG_TEXT_MAX], struct diag *diag)
{
    struct cluster_state state;
    cluster_state(switchover->services->cluster, &state);
    if (state.leader_id == 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "the cluster has no primary now");
        diag_hint(diag, "`rusty-db-cluster status` says what the cluster needs.");
        return STATUS_INVALID;
    }
    if (state.leader_id == state.id) {
        return switchover__run_until_served(switchover, request, report_out, diag);
    }
    uint32_t drain_ms = (uint32_t)(request->drain_seconds * 1000);
    struct buf body = BUF_EMPTY, answer = BUF_EMPTY;
    wire_cstring(&body, request->from);
    wire_cstring(&body, request->to);
    wire_cstring(&body, request->user);
    buf_u32(&body, drain_ms);
    buf_u8(&body, request->dry_run);
    buf_u8(&body, request->allows_older);
    struct peer_call call = {PEER_CALL_SWITCHOVER, buf_slice(&body), waiter,
                             peer_call_timeout_ms(PEER_CALL_SWITCHOVER) + drain_ms};
    enum status status =
        peer_call_while_heard(switchover->services, state.leader_id, &call, &answer, diag);
    if (status == STATUS_OK) {
        status = read_reply(buf_slice(&answer), report_out, diag);
    } else if (status == STATUS_TIMEOUT) {
        status = judge_silence(switchover, request, report_out, diag);
    }
    buf_deinit(&body);
    buf_deinit(&answer);
    return status;
}
