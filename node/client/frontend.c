/* frontend.c: the limits of the SQL port, and what other modules ask of it. See frontend.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/process.h"
#include "base/side_call.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "sql/sql_receipt.h"

#include <malloc.h>

#define SPARE_SLOTS 16U
#define SESSION_BYTES ((size_t)256 << 10) /* more than an idle session has */
#define FREE_BYTES_MAX ((size_t)64 << 20) /* kept for the next statements */

struct frontend *
frontend_new(struct services *services, struct logins *logins, struct integrity *integrity,
             struct jobs *jobs)
{
    struct frontend *frontend = arena_new(&services->arena, struct frontend);
    frontend->services = services;
    frontend->logins = logins;
    frontend->integrity = integrity;
    frontend->jobs = jobs;
    return frontend;
}

/* There are slots for clients, for as many again that have not said who they are, and for
 * routers of other nodes; fewer where the limit of open files is low. Sessions never take the
 * last slots. So an operator's program comes in, and another client gets far enough to be told
 * why it is refused. */
static void
open_clients(struct frontend *frontend)
{
    struct services *services = frontend->services;
    unsigned wanted = (unsigned)services->settings.server_max_connections;
    unsigned slot_count = wanted * (CLUSTER_MEMBERS_MAX + 1);
    if (!services->is_simulated) {
        slot_count = MIN(slot_count, descriptors_for_clients(&services->settings));
    }
    frontend->sessions_max = slot_count - MIN(MIN(SPARE_SLOTS, wanted), slot_count / 2);
    frontend->max_connections = MIN(wanted, frontend->sessions_max);
    if (frontend->max_connections < wanted) {
        log_warning(&services->log, "node",
                    "the limit of open files allows %u connections, not max_connections = %u",
                    frontend->max_connections, wanted);
    }
    clients_init(&frontend->clients, slot_count,
                 services->is_simulated ? services->env.seed | 1 : 0);
}

static void
open_client_memory(struct frontend *frontend)
{
    const struct settings *settings = &frontend->services->settings;
    size_t set = (size_t)settings->server_client_memory_mb << 20;
    size_t limit = set == 0 ? memory_budget_default() : set;
    size_t wanted = (size_t)settings->server_max_connections * SESSION_BYTES;
    memory_budget_init(&frontend->client_memory, limit);
    frontend->client_memory.account_limit_bytes = (size_t)settings->server_session_memory_mb
                                                  << 20;
    if (limit < wanted) {
        log_warning(
            &frontend->services->log, "node",
            "clients may use %zu MiB together, and max_connections = %lld idle sessions "
            "alone may need %zu MiB",
            limit >> 20, (long long)settings->server_max_connections, wanted >> 20);
    }
}

void
frontend_open(struct frontend *frontend)
{
    struct services *services = frontend->services;
    open_client_memory(frontend);
    frontend->side_calls = services->is_simulated ? NULL : side_calls_new();
    open_clients(frontend);
    handover_inherit(frontend);
    uint64_t now_us = (uint64_t)clock_wall_us(services->env.clock);
    receipts_init(&frontend->receipts, hash64(slice_from_text(services->settings.instance_name),
                                              services->env.seed ^ hash_word(now_us)));
    frontend->is_open = true;
}

void
frontend_hear_receipts(struct frontend *frontend)
{
    sql_hear_receipts(frontend->services->engine, receipts_hear, &frontend->receipts);
}

void
frontend_stop(struct frontend *frontend)
{
    lanes_stop(frontend);
    side_calls_delete(frontend->side_calls);
}

void
frontend_delete(struct frontend *frontend)
{
    if (frontend->is_open) {
        clients_deinit(&frontend->clients);
        receipts_deinit(&frontend->receipts);
    }
}

void
frontend_set_rank(struct frontend *frontend, unsigned rank)
{
    clients_set_rank(&frontend->clients, rank);
}

void
frontend_count_replay(struct frontend *frontend, enum replay_fate fate)
{
    atomic_fetch_add(&frontend->replay_counts[fate], 1);
}

struct frontend_usage
frontend_usage(struct frontend *frontend)
{
    struct frontend_usage usage = {
        .client_count = clients_count_in(&frontend->clients, PLACE_PROGRAM),
        .client_count_max = frontend->max_connections,
        .relayed_count = clients_count_in(&frontend->clients, PLACE_ROUTER),
        .logging_in_count = clients_count_in(&frontend->clients, PLACE_UNNAMED),
        .memory_bytes = atomic_load(&frontend->client_memory.used_bytes),
        .memory_limit_bytes = frontend->client_memory.limit_bytes};
    for (unsigned i = 0; i < REPLAY_FATES; i++) {
        usage.replays[i] = atomic_load(&frontend->replay_counts[i]);
    }
    return usage;
}

struct adoption {
    struct frontend *frontend;
    struct stream *stream;
    uint32_t role_id;
    struct waiter *waiter;
};

static void
adopt_on_first_lane(void *arg)
{
    struct adoption *adoption = arg;
    client_accept_logged_in(adoption->frontend, adoption->stream, adoption->role_id);
    waiter_wake(adoption->waiter);
}

void
frontend_adopt(struct frontend *frontend, struct stream *stream, uint32_t role_id,
               struct waiter *waiter)
{
    struct adoption adoption = {frontend, stream, role_id, waiter};
    struct loop_call call;
    loop_call_init(&call, adopt_on_first_lane, &adoption);
    waiter_arm(waiter);
    loop_post(frontend->lanes[0].loop, &call); /* lanes stop after REST */
    STATUS_IGNORED(waiter_wait_woken(waiter)); /* without a hook, it cannot fail */
}

void
frontend_cancel(struct frontend *frontend, uint32_t pid, uint32_t secret)
{
    clients_cancel(&frontend->clients, pid, secret, CANCEL_NODE);
}

/* What a large statement has freed stays with malloc, which would keep it for ever. Here it
 * goes back to the system, on a thread that no client waits for. Going through the heap each
 * second would hold up those who allocate, so this waits until much more is resident than was
 * kept. */
void
frontend_trim_memory(struct frontend *frontend)
{
    uint64_t resident = process_resident_bytes();
    uint64_t clients = atomic_load(&frontend->client_memory.used_bytes);
    uint64_t freed = frontend->seen_client_bytes - MIN(clients, frontend->seen_client_bytes);
    uint64_t kept = frontend->kept_resident_bytes - MIN(freed, frontend->kept_resident_bytes);
    if (resident > kept + FREE_BYTES_MAX && mallinfo2().fordblks > FREE_BYTES_MAX) {
        UNUSED(malloc_trim(0));
        kept = process_resident_bytes();
    }
    frontend->seen_client_bytes = clients;
    frontend->kept_resident_bytes = MIN(kept, resident);
}
