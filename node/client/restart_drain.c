/* restart_drain.c: a restart that keeps connections brings them to a point between two units.
 *
 *   WAITS for long work, while the others go on --> DRAINS --> FROZEN --> interrupts the rest
 *     ^------------- new work has become long ---------------+
 *
 * Work is a unit under way, or a block that would not go on after the restart (hold.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "node/background/jobs.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/router/relay.h"
#include "node/views/views.h"
#include "sql/sql_move.h"

#define SECOND_NS INT64_C(1000000000)
#define DRAIN_POLL_US 1000
#define WAIT_POLL_US 20000
#define INTERRUPT_POLL_US 50000
#define INTERRUPT_PATIENCE_NS (10 * SECOND_NS)

static int64_t
now_ns(const struct services *services)
{
    return clock_monotonic_ns(services->env.clock);
}

static bool
has_work(const struct client *client)
{
    return atomic_load(&client->work_since_ns) != 0;
}

static bool
has_long_work(const struct client *client)
{
    int64_t since_ns = atomic_load(&client->work_since_ns);
    return since_ns != 0 && now_ns(client->services) - since_ns >= LONG_WORK_NS;
}

static void
thaw(struct frontend *frontend)
{
    atomic_store(&frontend->hold.stops, false);
    atomic_store(&frontend->hold.stage, HANDOVER_WAITS);
    hold_wake_clients(frontend);
}

bool
restart_await_long_work(struct frontend *frontend, int64_t end_ns)
{
    struct services *services = frontend->services;
    while (now_ns(services) < end_ns && lifecycle_wait(services->lifecycle) == NODE_RESTARTS) {
        thaw(frontend);
        if (clients_count_if(&frontend->clients, has_long_work) == 0) {
            return true;
        }
        thread_sleep_us(WAIT_POLL_US);
    }
    return false;
}

/* ---- freezing ---- */

/* A router's block on a former primary is lost already, unless it stays there. */
static bool
is_worth_finishing(const struct client *client)
{
    return atomic_load(&client->hold_state) != HOLD_AT_REST && !has_long_work(client) &&
           (atomic_load(&client->router_id) == 0 || client->stays_told ||
            role_is_primary(client->services->role));
}

static bool
is_in_short_unit(const struct client *client)
{
    enum unit_state state = atomic_load(&client->unit_state);
    return state == UNIT_NOT_KEPT ? is_worth_finishing(client)
                                  : state != UNIT_BETWEEN && !has_long_work(client);
}

static void
await_none(struct frontend *frontend, bool (*counts)(const struct client *))
{
    int64_t end_ns = now_ns(frontend->services) + LONG_WORK_NS;
    while (clients_count_if(&frontend->clients, counts) > 0 &&
           now_ns(frontend->services) < end_ns) {
        jobs_end_waits(frontend->jobs);
        thread_sleep_us(DRAIN_POLL_US);
    }
}

/* Open transactions go on while any statement runs, because that may wait for their locks. A
 * block that is still open then is handed over between two of its statements. */
bool
restart_freeze(struct frontend *frontend)
{
    atomic_store(&frontend->hold.stage, HANDOVER_DRAINS);
    atomic_store(&frontend->hold.stops, true);
    await_none(frontend, is_worth_finishing);
    await_none(frontend, is_in_short_unit);
    atomic_store(&frontend->hold.stage, HANDOVER_FROZEN);
    await_none(frontend, is_in_short_unit);
    return clients_count_if(&frontend->clients, has_work) == 0;
}

/* ---- interrupting ---- */

static bool
is_unready(const struct client *client)
{
    return atomic_load(&client->unit_state) == UNIT_UNDER_WAY || hold_owes_image(client);
}

/* A router's statement runs again elsewhere when this node stops. It is cancelled only if it
 * holds up the image of its session. */
static void
interrupt_clients(void *arg)
{
    struct lane *lane = arg;
    LIST_EACH(link, &lane->clients)
    {
        struct client *client = LIST_ITEM(link, struct client, link);
        bool is_kept = atomic_load(&client->unit_state) != UNIT_NOT_KEPT;
        if (!is_unready(client)) {
            continue;
        }
        if (is_kept ? atomic_load(&client->unit_state) == UNIT_UNDER_WAY : has_work(client)) {
            interrupt_unit(client);
        } else if (!client->busy) {
            lane_make_ready(lane, client); /* relay_must_pack() */
        }
    }
}

void
restart_lane_init(struct lane *lane)
{
    loop_call_init(&lane->interrupt_call, interrupt_clients, lane);
}

static bool
make_ready(struct frontend *frontend)
{
    int64_t end_ns = now_ns(frontend->services) + INTERRUPT_PATIENCE_NS;
    while (clients_count_if(&frontend->clients, is_unready) > 0) {
        if (now_ns(frontend->services) >= end_ns) {
            return false;
        }
        for (unsigned i = 0; i < frontend->lane_count; i++) {
            loop_post(frontend->lanes[i].loop, &frontend->lanes[i].interrupt_call);
        }
        jobs_end_waits(frontend->jobs);
        thread_sleep_us(INTERRUPT_POLL_US);
    }
    return true;
}

/* A primary saves the locks when its clients can change them no more, and before a session that
 * sends its image lets go of them. */
bool
restart_interrupt(struct frontend *frontend)
{
    struct services *services = frontend->services;
    if (atomic_load(&frontend->hold.stage) != HANDOVER_FROZEN) {
        UNUSED(restart_freeze(frontend));
    }
    atomic_store(&frontend->hold.interrupts, true);
    bool is_ready = make_ready(frontend);
    if (!sessions_may_move(services)) {
        return is_ready;
    }
    relayed_announce_restart(frontend);
    if (role_is_primary(services->role)) {
        handover_add_locks(frontend);
        sql_engine_leave_term(services->engine);
        atomic_store(&frontend->hold.packs, true);
        is_ready = make_ready(frontend);
    }
    return is_ready;
}

/* ---- v$upgrade_waits ---- */

struct awaited {
    uint32_t pid;
    int64_t since_ns;
};

static void
list_long_work(void *list, const struct client *client)
{
    const struct awaited awaited = {.since_ns = atomic_load(&client->work_since_ns),
                                    .pid = atomic_load(&client->shown_pid)};
    if (awaited.since_ns != 0 && has_long_work(client)) {
        buf_append(list, &awaited, sizeof(awaited));
    }
}

static enum status
upgrade_waits_rows(void *arg, struct view_writer *out)
{
    struct frontend *frontend = arg;
    struct buf list = BUF_EMPTY;
    struct awaited awaited;
    clients_each(&frontend->clients, list_long_work, &list);
    for (size_t at = 0; at < list.size; at += sizeof(awaited)) {
        memcpy(&awaited, list.data + at, sizeof(awaited));
        view_put_int(out, awaited.pid);
        view_put_int(out, (now_ns(frontend->services) - awaited.since_ns) / SECOND_NS);
    }
    buf_deinit(&list);
    return STATUS_OK;
}

/* The sessions that an [upgrade](upgrade.md#what-clients-notice) of this node would wait for,
 * and for how long each has been in its statement or transaction. */
const struct view_definition upgrade_waits_view = {
    .columns = "pid int4, seconds int8",
    .rows = upgrade_waits_rows,
};
