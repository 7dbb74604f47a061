/* peer_rows.c: both ends of the call by which a repair reads another member's rows.
 *
 * A member serves one repair at a time, from one snapshot, and gives that up after LEASE_NS
 * without a request. The messages are in docs/protocol/peer.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/integrity/integrity_internal.h"
#include "node/rpc/peer_calls.h"
#include "storage/repair/repair.h"

#define OPEN_MS 2000
#define LEASE_NS ((int64_t)30 * 1000 * 1000 * 1000)

enum rows_step { ROWS_OPEN = 1, ROWS_ASK = 2, ROWS_CLOSE = 3 }; /* on the wire */

/* ---- the member that repairs ---- */

/* The less, the better: the primary has enough to do. */
static unsigned
rank_of(const struct member_state *member, uint64_t avoided_id)
{
    return (member->member.id == avoided_id ? 2U : 0U) + (member->leader ? 1U : 0U);
}

const struct member_state *
rows_peer_choose(struct integrity *integrity, const struct cluster_state *state,
                 uint64_t avoided_id)
{
    const struct member_state *best = NULL;
    int64_t now_ns = clock_monotonic_ns(integrity->services->env.clock);
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member_state *member = &state->members[i];
        unsigned bars = TROUBLE_HASH_DIFFERS | TROUBLE_STOPPING |
                        ((member->trouble & TROUBLE_GIVES_ROWS) != 0 ? 0U : TROUBLE_REPAIR);
        bool able =
            !member->self && member_is_reached(member, now_ns) && (member->trouble & bars) == 0;
        if (able && (best == NULL || rank_of(member, avoided_id) < rank_of(best, avoided_id))) {
            best = member;
        }
    }
    return best;
}

/* STATUS_AGAIN: the member does not answer, or refuses. */
static enum status
call_peer(struct rows_peer *peer, enum rows_step step, struct slice question,
          struct buf *answer_out, struct diag *diag)
{
    struct buf body = BUF_EMPTY;
    buf_u8(&body, (uint8_t)step);
    buf_u64(&body, peer->position);
    buf_append(&body, question.data, question.size);
    struct peer_call call = {PEER_CALL_ROWS, buf_slice(&body), peer->waiter,
                             question.size > 0 ? 0 : OPEN_MS};
    enum status status =
        peer_call(peer->integrity->services, peer->member.id, &call, answer_out, diag);
    buf_deinit(&body);
    if (status == STATUS_TIMEOUT || (status == STATUS_OK && answer_out->size == 0)) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_CONNECTION_FAILURE,
                         "member=%s does not answer", peer->member.name);
    }
    TRY(status);
    bool granted = answer_out->data[0] != 0;
    buf_consume(answer_out, 1);
    return granted
               ? STATUS_OK
               : diag_fail(diag, STATUS_AGAIN, SQLSTATE_OBJECT_IN_USE, "member=%s says: %.*s",
                           peer->member.name, (int)answer_out->size, answer_out->data);
}

enum status
rows_peer_open(struct rows_peer *peer, struct diag *diag)
{
    struct cluster_state state;
    struct buf answer = BUF_EMPTY;
    cluster_state(peer->integrity->services->cluster, &state);
    const struct member_state *chosen =
        rows_peer_choose(peer->integrity, &state, peer->member.id);
    if (chosen == NULL) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_CONNECTION_FAILURE,
                         "no other member with sound data is within reach");
    }
    peer->member = chosen->member;
    enum status status = call_peer(peer, ROWS_OPEN, slice_make(NULL, 0), &answer, diag);
    struct reader in = reader_make(buf_slice(&answer));
    peer->position = read_u64(&in);
    peer->hash.low = read_u64(&in);
    peer->hash.high = read_u64(&in);
    if (status == STATUS_OK && in.failed) {
        status = diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                           "member=%s names no position", peer->member.name);
    }
    buf_deinit(&answer);
    return status;
}

enum status
rows_peer_ask(void *peer, struct slice question, struct buf *answer_out, struct diag *diag)
{
    return call_peer(peer, ROWS_ASK, question, answer_out, diag);
}

void
rows_peer_close(struct rows_peer *peer)
{
    struct buf ignored = BUF_EMPTY;
    /* If this fails, the lease ends by itself. */
    STATUS_IGNORED(call_peer(peer, ROWS_CLOSE, slice_make(NULL, 0), &ignored, NULL));
    buf_deinit(&ignored);
}

/* ---- the member that has the rows ---- */

static enum status
open_lease(struct integrity *integrity, struct rows_lease *lease,
           const struct peer_request *request, struct buf *reply, struct diag *diag)
{
    if (lease->source.txn != NULL && lease->member_id != request->member_id) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_OBJECT_IN_USE,
                         "it serves the repair of another member");
    }
    row_source_close(&lease->source);
    TRY(row_source_open(&lease->source, integrity->services->store, request->waiter, diag));
    lease->member_id = request->member_id;
    buf_u64(reply, lease->source.position);
    buf_u64(reply, lease->source.hash.low);
    buf_u64(reply, lease->source.hash.high);
    return STATUS_OK;
}

static enum status
carry_out(struct integrity *integrity, struct rows_lease *lease,
          const struct peer_request *request, struct buf *reply, struct diag *diag)
{
    struct reader in = reader_make(request->body);
    uint8_t step = read_u8(&in);
    uint64_t position = read_u64(&in);
    struct slice question = read_slice(&in, reader_left(&in));
    if (step == ROWS_OPEN) {
        return open_lease(integrity, lease, request, reply, diag);
    }
    if (lease->source.txn == NULL || lease->member_id != request->member_id ||
        lease->source.position != position) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "it does not keep the rows of that position any more");
    }
    if (step == ROWS_CLOSE) {
        row_source_close(&lease->source);
        return STATUS_OK;
    }
    return question.size == 0 ? STATUS_OK
                              : row_source_answer(&lease->source, question, reply, diag);
}

static bool
lease_has_expired(const struct integrity *integrity)
{
    int64_t ends_ns = atomic_load(&integrity->lease.ends_ns);
    return ends_ns != 0 && clock_monotonic_ns(integrity->services->env.clock) > ends_ns;
}

/* A node that repairs its own pages has no rows to give, and its empty reply counts as none. */
void
rows_answer(struct integrity *integrity, const struct peer_request *request, struct buf *reply)
{
    struct rows_lease *lease = &integrity->lease;
    struct diag diag = {0};
    if (repair_runs(integrity)) {
        return;
    }
    if (lease_has_expired(integrity)) {
        row_source_close(&lease->source);
        atomic_store(&lease->ends_ns, 0);
    }
    buf_u8(reply, 1);
    if (carry_out(integrity, lease, request, reply, &diag) == STATUS_OK) {
        atomic_store(&lease->ends_ns,
                     clock_monotonic_ns(integrity->services->env.clock) + LEASE_NS);
    } else {
        buf_clear(reply);
        buf_u8(reply, 0);
        buf_append_text(reply, diag.message);
    }
}

/* Only the thread that answers may close the lease, so the node sends itself a request. */
void
rows_watch_lease(struct integrity *integrity)
{
    if (lease_has_expired(integrity)) {
        peer_tell(integrity->services, integrity->services->identity.id, PEER_CALL_ROWS,
                  slice_from_text(""));
    }
}
