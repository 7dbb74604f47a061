/* switchover_relay.c: see switchover_relay.h. Texts end with a zero byte.
 *
 * Request: from | to | user | u32 drain in ms | u8 dry run | u8 allows older
 * Reply:   u8 enum status | SQLSTATE | report, or the error's message | detail | hint
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/switchover_relay.h"
#include "base/errors.h"
#include "node/node_internal.h"
#include "node/wire.h"

#include <stdio.h>

#define ANSWER_MS 30000 /* besides the drain: catching up, the transfer and the election */
#define IDLE_NS (INT64_C(3600) * 1000 * 1000 * 1000)

static void
read_text(struct reader *reader, char *out, size_t size)
{
    const char *text = read_cstring(reader);
    snprintf(out, size, "%s", text != NULL ? text : "");
}

/* ---- the primary ---- */

static void
reply(struct node *node, struct peer_caller caller, enum status status, const char *report,
      const struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    buf_u8(&bytes, (uint8_t)status);
    wire_cstring(&bytes, diag->sqlstate);
    wire_cstring(&bytes, status == STATUS_OK ? report : diag->message);
    wire_cstring(&bytes, diag->detail);
    wire_cstring(&bytes, diag->hint);
    peer_reply(node, caller, buf_slice(&bytes));
    buf_deinit(&bytes);
}

void
switchover_receive(struct node *node, struct peer_caller caller, struct slice body)
{
    struct switchover_relay *relay = &node->switchover_relay;
    if (atomic_load(&relay->has_request)) {
        struct diag diag = {0};
        reply(node, caller,
              diag_fail(&diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "the primary is changing roles already"),
              NULL, &diag);
        return;
    }
    struct reader reader = reader_make(body);
    relay->caller = caller;
    read_text(&reader, relay->from, sizeof(relay->from));
    read_text(&reader, relay->to, sizeof(relay->to));
    read_text(&reader, relay->user, sizeof(relay->user));
    relay->drain_ms = read_u32(&reader);
    relay->dry_run = read_u8(&reader) != 0;
    relay->allows_older = read_u8(&reader) != 0;
    if (!reader.failed) {
        atomic_store(&relay->has_request, true);
        upkeep_call(node, UPKEEP_SWITCHOVER);
    }
}

static void
serve(struct node *node, struct switchover_relay *relay)
{
    struct switchover_request request = {.drain_seconds = relay->drain_ms / 1000.0,
                                         .user = relay->user,
                                         .dry_run = relay->dry_run,
                                         .allows_older = relay->allows_older};
    struct peer_caller caller = relay->caller;
    struct diag diag = {0};
    char report[DIAG_TEXT_MAX];
    memcpy(request.from, relay->from, sizeof(request.from));
    memcpy(request.to, relay->to, sizeof(request.to));
    enum status status = switchover_run(node, &request, report, sizeof(report), &diag);
    atomic_store(&relay->has_request, false); /* first, for the caller may ask again at once */
    reply(node, caller, status, report, &diag);
}

void
switchover_serve_run(void *arg)
{
    struct node *node = arg;
    while (upkeep_next_turn(node, UPKEEP_SWITCHOVER, IDLE_NS)) {
        if (atomic_load(&node->switchover_relay.has_request)) {
            serve(node, &node->switchover_relay);
        }
    }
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
judge_silence(struct node *node, const struct switchover_request *request,
              char report_out[DIAG_TEXT_MAX], struct diag *diag)
{
    struct cluster_state state;
    cluster_state(node->cluster, &state);
    const struct member_state *target = cluster_find(&state, request->to);
    if (!request->dry_run && target != NULL && target->leader &&
        member_is_reached(target, clock_monotonic_ns(node->env.clock))) {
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
switchover_ask(struct node *node, const struct switchover_request *request,
               struct waiter *waiter, char report_out[DIAG_TEXT_MAX], struct diag *diag)
{
    struct cluster_state state;
    cluster_state(node->cluster, &state);
    if (state.leader_id == 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "the cluster has no primary now");
        diag_hint(diag, "`rusty-db-cluster status` says what the cluster needs.");
        return STATUS_INVALID;
    }
    if (state.leader_id == state.id) {
        return switchover_run(node, request, report_out, DIAG_TEXT_MAX, diag);
    }
    uint32_t drain_ms = (uint32_t)(request->drain_seconds * 1000);
    struct buf body = BUF_EMPTY, answer = BUF_EMPTY;
    wire_cstring(&body, request->from);
    wire_cstring(&body, request->to);
    wire_cstring(&body, request->user);
    buf_u32(&body, drain_ms);
    buf_u8(&body, request->dry_run);
    buf_u8(&body, request->allows_older);
    struct peer_call call = {PEER_CALL_SWITCHOVER, buf_slice(&body), ANSWER_MS + drain_ms,
                             waiter};
    enum status status = peer_call_while_heard(node, state.leader_id, &call, &answer, diag);
    if (status == STATUS_OK) {
        status = read_reply(buf_slice(&answer), report_out, diag);
    } else if (status == STATUS_TIMEOUT) {
        status = judge_silence(node, request, report_out, diag);
    }
    buf_deinit(&body);
    buf_deinit(&answer);
    return status;
}
