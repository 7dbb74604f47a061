/* hold.c: see hold.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/hold.h"
#include "base/thread.h"
#include "node/background/jobs.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"

#include <stdatomic.h>

#define DRAIN_POLL_US 1000

bool
hold_admits(struct client *client)
{
    struct hold *hold = &client->frontend->hold;
    if (client->is_active) {
        return true;
    }
    /* Counted before looking: hold_close() sets the flag before it looks at the count. */
    atomic_fetch_add(&hold->active_count, 1);
    if (atomic_load(&hold->held)) {
        atomic_fetch_sub(&hold->active_count, 1);
        return false;
    }
    client->is_active = true;
    return true;
}

void
hold_leave(struct client *client)
{
    if (client->is_active) {
        client->is_active = false;
        atomic_fetch_sub(&client->frontend->hold.active_count, 1);
    }
}

void
hold_close(struct frontend *frontend)
{
    atomic_store(&frontend->hold.held, true);
}

/* Posted to each lane: every client that is not busy looks at its input again. */
static void
wake_clients(void *arg)
{
    struct lane *lane = arg;
    LIST_EACH(link, &lane->clients)
    {
        struct client *client = LIST_ITEM(link, struct client, link);
        if (!client->busy && client->in.size > client->in_used) {
            lane_make_ready(lane, client);
        }
    }
}

void
hold_lane_init(struct lane *lane)
{
    loop_call_init(&lane->wake_call, wake_clients, lane);
}

void
hold_release(struct frontend *frontend)
{
    atomic_store(&frontend->hold.held, false);
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        loop_post(frontend->lanes[i].loop, &frontend->lanes[i].wake_call);
    }
}

/* The active sessions are counted first, so that one that leaves meanwhile hides no other. */
static bool
is_drained(struct frontend *frontend, enum drain_kind kind)
{
    unsigned active_count = atomic_load(&frontend->hold.active_count);
    return active_count <=
           (kind == DRAIN_FOR_SWITCHOVER ? jobs_count_waiting_sessions(frontend->jobs) : 0);
}

bool
hold_drain(struct frontend *frontend, enum drain_kind kind, double seconds)
{
    int64_t end_ns =
        clock_monotonic_ns(frontend->services->env.clock) + (int64_t)(seconds * 1e9);
    while (!is_drained(frontend, kind)) {
        if (clock_monotonic_ns(frontend->services->env.clock) >= end_ns) {
            return false;
        }
        jobs_end_waits(frontend->jobs);
        thread_sleep_us(DRAIN_POLL_US);
    }
    return true;
}

bool
hold_has_active_sessions(const struct frontend *frontend)
{
    return atomic_load(&frontend->hold.active_count) > 0;
}
