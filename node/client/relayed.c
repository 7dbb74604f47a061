/* relayed.c: how sessions end that serve clients of another node.
 *
 * The router of a node that hangs, or has lost its power, does not close its connections: what
 * its clients had locked here would stay locked. A silence counts when it is seen twice, a turn
 * apart: this node may have hung itself, and not have read what the others said.
 *
 * A node that restarts for an upgrade is silent, too, but its clients come back. What they
 * could not get again is kept for longer.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/fault.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/rpc/peer_calls.h"

#define SILENCE_NS ((int64_t)4 * 1000 * 1000 * 1000)
#define RESTART_SILENCE_NS ((int64_t)300 * 1000 * 1000 * 1000)

bool
silent_members_have(const struct silent_members *members, uint64_t id)
{
    for (unsigned i = 0; i < members->count; i++) {
        if (members->ids[i] == id) {
            return true;
        }
    }
    return false;
}

void
relayed_announce_restart(struct frontend *frontend)
{
    struct cluster_state state;
    struct waiter waiter;
    struct peer_replies replies;
    struct diag ignored = {0};
    cluster_state(frontend->services->cluster, &state);
    waiter_init(&waiter);
    const struct peer_call call = {
        .kind = PEER_CALL_RESTARTS, .body = slice_make("", 0), .waiter = &waiter};
    if (peer_call_all(frontend->services, &state, &call, &replies, &ignored) == STATUS_OK) {
        peer_replies_deinit(&replies);
    }
    waiter_deinit(&waiter);
}

void
relayed_hear_restart(struct frontend *frontend, struct peer_caller caller, struct slice body)
{
    UNUSED(body);
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) {
        uint64_t none = 0;
        if (atomic_compare_exchange_strong(&frontend->restarting_ids[i], &none, caller.id)) {
            break;
        }
    }
    peer_reply(frontend->services, caller, slice_make("", 0));
}

/* A node says that it stops well before it announces its restart, and not any more after it. */
static struct silent_members
restarting_members(struct frontend *frontend, const struct cluster_state *state, int64_t now_ns)
{
    struct silent_members restarting = {0};
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) {
        uint64_t id = atomic_load(&frontend->restarting_ids[i]);
        bool restarts = false;
        for (unsigned k = 0; id != 0 && k < state->member_count; k++) {
            const struct member_state *member = &state->members[k];
            restarts |= member->member.id == id && (member->trouble & TROUBLE_STOPPING) != 0 &&
                        now_ns - member->heard_ns < RESTART_SILENCE_NS;
        }
        if (restarts) {
            restarting.ids[restarting.count++] = id;
        } else if (id != 0) {
            atomic_store(&frontend->restarting_ids[i], 0);
        }
    }
    return restarting;
}

void
relayed_watch(struct frontend *frontend)
{
    struct silent_members *last = &frontend->silent;
    struct silent_members now = {0}, gone = {0};
    struct cluster_state state;
    cluster_state(frontend->services->cluster, &state);
    int64_t now_ns = clock_monotonic_ns(frontend->services->env.clock);
    if (frontend->listens_since_ns == 0) {
        frontend->listens_since_ns = now_ns;
    }
    const struct silent_members restarting = restarting_members(frontend, &state, now_ns);
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        if (member->self || member->member.id == 0 ||
            now_ns - MAX(member->heard_ns, frontend->listens_since_ns) < SILENCE_NS) {
            continue;
        }
        now.ids[now.count++] = member->member.id;
        if (!silent_members_have(last, member->member.id)) {
            continue;
        }
        const bool comes_back = silent_members_have(&restarting, member->member.id);
        if (!comes_back) {
            gone.ids[gone.count++] = member->member.id;
        }
        unsigned ended = clients_end_of(&frontend->clients, member->member.id, comes_back);
        if (ended > 0) {
            log_warning(&frontend->services->log, "node",
                        "ended %u sessions of node=%s, which is silent", ended,
                        member->member.name);
        }
    }
    *last = now;
    lock_moves_watch(frontend, &state, &gone);
}

/* A router takes the end of the session here for a change of primary, and would run the
 * statement again. So its node ends the client, which closes the connection to this one. */
void
relayed_terminate(struct frontend *frontend, uint64_t router_id, uint64_t session_no)
{
    uint8_t body[4];
    put_u32(body, (uint32_t)session_no);
    peer_tell(frontend->services, router_id, PEER_CALL_TERMINATE,
              slice_make(body, sizeof(body)));
}

void
relayed_hear_terminate(struct frontend *frontend, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    UNUSED(caller);
    clients_end(&frontend->clients, read_u32(&in));
}

uint64_t
relayed_ask_fence(struct services *services, uint64_t primary_id, struct slice key,
                  struct waiter *waiter)
{
    struct buf reply = BUF_EMPTY;
    struct diag ignored = {0};
    const struct peer_call call = {.kind = PEER_CALL_FENCE, .body = key, .waiter = waiter};
    const enum status status =
        peer_call_while_heard(services, primary_id, &call, &reply, &ignored);
    const uint64_t index =
        status == STATUS_OK && reply.size == sizeof(uint64_t) ? get_u64(reply.data) : 0;
    buf_deinit(&reply);
    return index;
}

/* Commits enter the log in the order in which they were submitted. So those of a session that
 * is gone lie before the barrier. While the session exists, the router gets nothing and asks
 * again. */
void
relayed_answer_fence(struct frontend *frontend, const struct peer_request *request,
                     struct buf *reply_out)
{
    struct services *services = frontend->services;
    struct reader in = reader_make(request->body);
    const uint32_t pid = read_be32(&in), secret = read_be32(&in);
    const uint64_t term = role_term(services->role);
    struct diag ignored = {0};
    if (fault_fires(services->env.faults, FAULT_CANARY_NO_BARRIER) ||
        (!in.failed && term != 0 && !clients_end_by_key(&frontend->clients, pid, secret) &&
         log_waits_commit_barrier(services->log_waits, term, &ignored) == STATUS_OK)) {
        buf_u64(reply_out, store_applied_index(services->store));
    }
}
