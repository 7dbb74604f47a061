/* scrub_calls.c: the scrubbers of all members: v$scrub_status, and starting a pass.
 *
 * Request: the name of the member that is to start a pass; "*": all; empty: none.
 * Reply:   u8 the node repairs or is about to | its pass (scrub_pass_encode()).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/integrity/integrity_internal.h"
#include "node/rpc/peer_calls.h"
#include "node/views/views.h"

#define ALL_MEMBERS "*"

void
scrub_answer(struct integrity *integrity, struct peer_caller caller, struct slice body)
{
    bool repairs = integrity->note.pending || atomic_load(&integrity->noted);
    bool starts =
        slice_equal(body, slice_from_text(ALL_MEMBERS)) ||
        slice_equal(body, slice_from_text(integrity->services->settings.instance_name));
    if (starts && !repairs) { /* a repair reads every page itself */
        scrub_request(integrity);
    }
    struct buf reply = BUF_EMPTY;
    mutex_lock(&integrity->mu);
    buf_u8(&reply, integrity->note.pending || atomic_load(&integrity->noted));
    scrub_pass_encode(&integrity->scrub, &reply);
    mutex_unlock(&integrity->mu);
    peer_reply(integrity->services, caller, buf_slice(&reply));
    buf_deinit(&reply);
}

enum status
scrub_start(struct integrity *integrity, const struct cluster_state *state, const char *name,
            struct waiter *waiter, unsigned *started_out, struct diag *diag)
{
    const struct member_state *named = name == NULL ? NULL : cluster_find(state, name);
    struct peer_call call = {.kind = PEER_CALL_SCRUB,
                             .body = slice_from_text(name == NULL ? ALL_MEMBERS : name),
                             .waiter = waiter};
    struct peer_replies replies;
    *started_out = 0;
    if (name != NULL && named == NULL) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                  "node \"%s\" is not in the cluster", name);
        diag_hint(diag, "`rusty-db-cluster status` lists the nodes.");
        return STATUS_NOT_FOUND;
    }
    TRY(peer_call_all(integrity->services, state, &call, &replies, diag));
    for (unsigned i = 0; i < state->member_count; i++) {
        bool meant = named == NULL || named == &state->members[i];
        *started_out |= meant && replies.of[i].came ? 1U << i : 0;
    }
    peer_replies_deinit(&replies);
    if (*started_out == 0) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "node \"%s\" does not answer", name == NULL ? ALL_MEMBERS : name);
        diag_hint(diag, "`rusty-db-cluster status` says what the cluster needs.");
        return STATUS_CONFLICT;
    }
    return STATUS_OK;
}

static void
put_pass(struct view_writer *out, struct slice reply)
{
    static const char *const results[SCRUB_RESULTS] = {[SCRUB_CLEAN] = "clean",
                                                       [SCRUB_REWRITTEN] = "rewritten",
                                                       [SCRUB_REPAIR] = "repair",
                                                       [SCRUB_UNREPAIRED] = "unrepaired",
                                                       [SCRUB_FAILED] = "failed"};
    struct scrub_pass pass = {0};
    bool known =
        reply.size > 0 && scrub_pass_decode(slice_make(reply.data + 1, reply.size - 1), &pass);
    bool ended = pass.result != SCRUB_NONE;
    view_put_text(out, !known               ? NULL
                       : reply.data[0] != 0 ? "repairing"
                       : pass.runs          ? "running"
                                            : "idle");
    view_put_time(out, pass.started_us);
    view_put_time(out, pass.finished_us);
    view_put(out, (struct value){.is_null = !known, .i64 = (int64_t)pass.pages_read});
    view_put(out, (struct value){.is_null = !ended, .i64 = (int64_t)pass.bad_pages});
    view_put_text(out, results[pass.result]);
    view_put_text(out,
                  pass.detail[0] == '\0' ? NULL : arena_strdup(out->cx->arena, pass.detail));
}

static enum status
scrub_status_rows(void *arg, struct view_writer *out)
{
    struct integrity *integrity = arg;
    struct cluster_state *state = arena_new(out->cx->arena, struct cluster_state);
    struct peer_call call = {.kind = PEER_CALL_SCRUB,
                             .body = slice_from_text(""),
                             .waiter = txn_waiter(out->cx->txn)};
    struct peer_replies replies;
    cluster_state(integrity->services->cluster, state);
    TRY(peer_call_all(integrity->services, state, &call, &replies, out->cx->diag));
    for (unsigned i = 0; i < state->member_count; i++) {
        view_put_text(out, state->members[i].member.name);
        put_pass(out, buf_slice(&replies.of[i].bytes));
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

/* The running or last pass of the [scrubber](damage.md) on each member. */
const struct view_definition scrub_status_view = {
    .columns = "node_name text, state text, started_at timestamptz, finished_at timestamptz, "
               "pages_read int8, bad_pages int8, result text, detail text",
    .rows = scrub_status_rows,
};
