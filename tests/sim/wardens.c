/* wardens.c: clients that guard work outside the database with an advisory lock.
 *
 * A warden takes the lock, works, and then commits a notification. If that is acknowledged, it
 * believes that it has held the lock all the time. Two such tenures must not overlap.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <string.h>

#define THINK_NS (200 * NS_PER_MS)
#define LONG_WORK_NS (5 * NS_PER_S)

static const struct way {
    const char *begin, *take, *release; /* NULL: not needed */
} ways[] = {
    {"BEGIN", "SELECT pg_try_advisory_xact_lock(1)", NULL},
    {"BEGIN", "SELECT pg_try_advisory_lock(1)", "SELECT pg_advisory_unlock(1)"},
    {NULL, "SELECT pg_try_advisory_lock(1)", "SELECT pg_advisory_unlock(1)"},
};

/* After a forced recovery two primaries may commit. */
void
wardens_note_tenure(struct simulation *simulation, struct tenure tenure)
{
    if (simulation->force_is_open || simulation->is_split || roster_timeline(simulation) != 0) {
        return;
    }
    for (size_t at = 0; at < simulation->tenures.size; at += sizeof(tenure)) {
        struct tenure other;
        memcpy(&other, simulation->tenures.data + at, sizeof(other));
        if (tenure.key == other.key && tenure.from_ns < other.to_ns &&
            other.from_ns < tenure.to_ns) {
            violate(simulation, "clients of nodes %u and %u have held one lock at %lld ms",
                    other.node + 1, tenure.node + 1,
                    (long long)(MAX(tenure.from_ns, other.from_ns) / NS_PER_MS));
        }
    }
    buf_append(&simulation->tenures, &tenure, sizeof(tenure));
}

/* It may end at a change of the primary, or only when the other warden has had the lock. */
static void
work_long(struct simulation *simulation)
{
    const uint64_t leader_count = simulation->result->leader_count;
    const size_t tenure_bytes = simulation->tenures.size;
    const bool awaits_other = !chance(simulation, 3);
    for (int64_t ns = 0; ns < LONG_WORK_NS && !simulation->healing; ns += THINK_NS) {
        if (awaits_other ? simulation->tenures.size != tenure_bytes
                         : simulation->result->leader_count != leader_count) {
            return;
        }
        sleep_ns(THINK_NS);
    }
}

static void
guard(struct simulation *simulation, struct sim_client *client, const struct way *way,
      bool is_slow)
{
    if ((way->begin != NULL && !run_or_close(simulation, client, way->begin)) ||
        !run_or_close(simulation, client, way->take)) {
        return;
    }
    if (strcmp(client->value, "t") != 0) {
        UNUSED(way->begin != NULL && run_or_close(simulation, client, "ROLLBACK"));
        return;
    }
    struct tenure tenure = {client->node, .key = 1,
                            .from_ns = sim_world_now_ns(simulation->world)};
    sleep_ns(NS_PER_MS);
    if (is_slow) {
        work_long(simulation);
    }
    tenure.to_ns = sim_world_now_ns(simulation->world);
    if (!run_or_close(simulation, client, "NOTIFY wardens") ||
        (way->begin != NULL && !run_or_close(simulation, client, "COMMIT"))) {
        return;
    }
    wardens_note_tenure(simulation, tenure);
    if (way->release != NULL && run_or_close(simulation, client, way->release) &&
        strcmp(client->value, "t") != 0) {
        violate(simulation, "a client of node %u has outlived its lock", client->node + 1);
    }
}

static void
take_turns(struct simulation *simulation, bool is_slow)
{
    struct sim_client client;
    sim_client_init(&client, simulation->world, WARDEN_HOST);
    while (!simulation->healing) {
        if (keep_connected(simulation, &client)) {
            guard(simulation, &client, &ways[rng_below(simulation->rng, ARRAY_SIZE(ways))],
                  is_slow);
        }
        sleep_ns(draw_ns(simulation, THINK_NS));
    }
    sim_client_deinit(&client);
    simulation->client_count--;
}

static void
run_slow(void *simulation)
{
    take_turns(simulation, true);
}

static void
run_quick(void *simulation)
{
    take_turns(simulation, false);
}

void
wardens_start(struct simulation *simulation)
{
    simulation->client_count += 2;
    sim_world_start(simulation->world, WARDEN_HOST, "slow warden", run_slow, simulation);
    sim_world_start(simulation->world, WARDEN_HOST, "quick warden", run_quick, simulation);
}
