/* hold.c: see hold.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/hold.h"
#include "base/release.h"
#include "base/thread.h"
#include "node/background/jobs.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/router/relay.h"
#include "sql/sql_move.h"
#include "storage/page/pages_versions.h"

#include <stdatomic.h>

#define DRAIN_POLL_US 1000
/* A short read is waited for, because its unit may go on with a write. */
#define SHORT_READ_NS (INT64_C(20) * 1000 * 1000)
#define MOVES_SINCE RELEASE_NUMBER(0, 6, 1)

bool
sessions_may_move(const struct services *services)
{
    return pages_versions(store_pages(services->store)).cluster >= MOVES_SINCE;
}

bool
hold_admits(struct client *client)
{
    struct hold *hold = &client->frontend->hold;
    enum hold_state before = atomic_load(&client->hold_state);
    if (before == HOLD_ACTIVE) {
        return true;
    }
    /* Said before looking: a drain sets its flag before it looks at the clients. */
    atomic_store(&client->hold_state, HOLD_ACTIVE);
    bool ends = before == HOLD_AT_REST && atomic_load(&hold->stops);
    if (!ends && !(atomic_load(&hold->held) &&
                   (before == HOLD_AT_REST || sessions_may_move(client->services)))) {
        return true;
    }
    atomic_store(&client->hold_state, before);
    if (ends) {
        struct diag diag = {0};
        waiter_cancel_for(&client->waiter, CANCEL_SHUTDOWN);
        STATUS_IGNORED(waiter_report_cancel(&client->waiter, &diag));
        client_fail(client, "FATAL", &diag);
    }
    return false;
}

void
hold_note_step(struct client *client)
{
    if (atomic_load(&client->hold_state) != HOLD_ACTIVE || client->state != CLIENT_IDLE) {
        return;
    }
    /* A drain may have passed over a long read, and the rest of its unit must not write now. A
     * router repeats the whole unit instead. */
    bool is_at_pause = client->at_unit_end || relay_in_block(client) ||
                       (!client->is_relayed && atomic_load(&client->frontend->hold.held));
    if (client_is_at_rest(client)) {
        atomic_store(&client->hold_state, HOLD_AT_REST);
    } else if (is_at_pause && relay_may_pause(client)) {
        atomic_store(&client->hold_state, HOLD_PAUSED);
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

static bool
is_in_transaction(const struct client *client)
{
    return atomic_load(&client->hold_state) != HOLD_AT_REST;
}

static bool
is_active(const struct client *client)
{
    return atomic_load(&client->hold_state) == HOLD_ACTIVE;
}

/* Who waits for an advisory lock does so in vain, unless the holder is waited for anyway. */
static bool
would_be_harmed(const struct client *client)
{
    return is_active(client) && !sql_only_reads_or_waits(client->session);
}

/* The sessions are counted first, so that one that leaves its job meanwhile hides no other. */
static bool
is_drained(struct frontend *frontend, bool is_for_stop, int64_t waited_ns)
{
    bool (*counts)(const struct client *) = would_be_harmed;
    if (is_for_stop || !sessions_may_move(frontend->services)) {
        counts = is_in_transaction;
    } else if (waited_ns < SHORT_READ_NS) {
        counts = is_active;
    }
    unsigned count = clients_count_if(&frontend->clients, counts);
    return count <= (is_for_stop ? 0 : jobs_count_waiting_sessions(frontend->jobs));
}

/* It looks twice, because a session that has left may have woken one that was passed over. */
static bool
drain(struct frontend *frontend, bool is_for_stop, double seconds)
{
    struct clock *clock = frontend->services->env.clock;
    int64_t start_ns = clock_monotonic_ns(clock);
    for (unsigned good_looks = 0; good_looks < 2;) {
        int64_t waited_ns = clock_monotonic_ns(clock) - start_ns;
        if (is_drained(frontend, is_for_stop, waited_ns)) {
            good_looks++;
            continue;
        }
        if (waited_ns >= (int64_t)(seconds * 1e9)) {
            return is_drained(frontend, is_for_stop, INT64_MAX);
        }
        good_looks = 0;
        jobs_end_waits(frontend->jobs);
        thread_sleep_us(DRAIN_POLL_US);
    }
    return true;
}

bool
hold_drain(struct frontend *frontend, double seconds)
{
    return drain(frontend, false, seconds);
}

bool
hold_drain_for_stop(struct frontend *frontend, double seconds)
{
    atomic_store(&frontend->hold.stops, true);
    return drain(frontend, true, seconds);
}

bool
hold_has_active_sessions(struct frontend *frontend)
{
    return clients_count_if(&frontend->clients, is_in_transaction) > 0;
}
