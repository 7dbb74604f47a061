/* hold.c: see hold.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/hold.h"
#include "base/release.h"
#include "base/thread.h"
#include "node/background/jobs.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/router/relay.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"
#include "storage/page/pages_versions.h"

#include <stdatomic.h>

#define DRAIN_POLL_US 1000
/* A short read is waited for, because its unit may go on with a write. */
#define SHORT_READ_NS (INT64_C(20) * 1000 * 1000)
/* A transaction that takes longer is handed over between two of its statements. */
#define SHORT_TRANSACTION_SECONDS 1
#define MOVES_SINCE RELEASE_NUMBER(0, 6, 1)

bool
sessions_may_move(const struct services *services)
{
    return pages_versions(store_pages(services->store)).cluster >= MOVES_SINCE;
}

static bool
waits_for_handover(const struct client *client)
{
    enum handover_stage stage = atomic_load(&client->frontend->hold.stage);
    return stage == HANDOVER_FROZEN ||
           (stage == HANDOVER_DRAINS && atomic_load(&client->hold_state) == HOLD_AT_REST);
}

/* It looks again after it has said so, as below. The first look keeps a frozen client from
 * ever seeming to be under way. */
static bool
begins_unit(struct client *client)
{
    if (waits_for_handover(client)) {
        return false;
    }
    atomic_store(&client->unit_state, UNIT_UNDER_WAY);
    return !waits_for_handover(client);
}

bool
hold_admits(struct client *client)
{
    struct hold *hold = &client->frontend->hold;
    enum unit_state unit_state = atomic_load(&client->unit_state);
    if (unit_state == UNIT_BETWEEN && !begins_unit(client)) {
        return false;
    }
    enum hold_state before = atomic_load(&client->hold_state);
    if (before == HOLD_ACTIVE) {
        return true;
    }
    /* Said before looking: a drain sets its flag before it looks at the clients. */
    atomic_store(&client->hold_state, HOLD_ACTIVE);
    bool ends = before == HOLD_AT_REST && atomic_load(&hold->stops) &&
                (unit_state == UNIT_NOT_KEPT || atomic_load(&hold->stage) == HANDOVER_NONE);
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
    if (atomic_load(&client->unit_state) == UNIT_UNDER_WAY && client->state == CLIENT_IDLE &&
        client->in_decoded == 0 && relay_is_between_units(client) && !replay_runs(client)) {
        atomic_store_explicit(&client->unit_state, UNIT_BETWEEN, memory_order_release);
    }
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
    hold_wake_clients(frontend);
}

void
hold_wake_clients(struct frontend *frontend)
{
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        loop_post(frontend->lanes[i].loop, &frontend->lanes[i].wake_call);
    }
}

static bool
is_in_transaction(const struct client *client)
{
    return atomic_load(&client->hold_state) != HOLD_AT_REST;
}

/* A former primary that stops first sends temporary tables and held cursors to the routers. */
static bool
owes_image(const struct client *client)
{
    return client->keeps_told && !role_is_primary(client->services->role) &&
           sessions_may_move(client->services);
}

static bool
delays_stop(const struct client *client)
{
    return is_in_transaction(client) || owes_image(client);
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
        counts = is_for_stop ? delays_stop : is_in_transaction;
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

/* A router's block on a former primary is lost already. */
static bool
is_worth_finishing(const struct client *client)
{
    return is_in_transaction(client) &&
           (atomic_load(&client->router_id) == 0 || role_is_primary(client->services->role));
}

static bool
is_in_unit(const struct client *client)
{
    enum unit_state state = atomic_load(&client->unit_state);
    return state == UNIT_NOT_KEPT ? is_worth_finishing(client) || owes_image(client)
                                  : state != UNIT_BETWEEN;
}

static bool
await_none(struct frontend *frontend, bool (*counts)(const struct client *), double seconds)
{
    struct clock *clock = frontend->services->env.clock;
    int64_t end_ns = clock_monotonic_ns(clock) + (int64_t)(seconds * 1e9);
    while (clients_count_if(&frontend->clients, counts) > 0) {
        if (clock_monotonic_ns(clock) >= end_ns) {
            return false;
        }
        jobs_end_waits(frontend->jobs);
        thread_sleep_us(DRAIN_POLL_US);
    }
    return true;
}

/* Open transactions go on while any statement runs, because that may wait for their locks. */
bool
hold_drain_for_handover(struct frontend *frontend, double seconds)
{
    atomic_store(&frontend->hold.stage, HANDOVER_DRAINS);
    atomic_store(&frontend->hold.stops, true);
    UNUSED(await_none(frontend, is_worth_finishing, SHORT_TRANSACTION_SECONDS));
    UNUSED(await_none(frontend, is_in_unit, seconds - 2 * SHORT_TRANSACTION_SECONDS));
    atomic_store(&frontend->hold.stage, HANDOVER_FROZEN);
    return await_none(frontend, is_in_unit, SHORT_TRANSACTION_SECONDS);
}

bool
hold_has_active_sessions(struct frontend *frontend)
{
    return clients_count_if(&frontend->clients, is_in_transaction) > 0;
}
