/* key_holders.c: clients that hold advisory locks of their session through switchovers.
 *
 * A holder takes two keys of its own, and tries the key that all share. It may read in a block
 * that stays on a former primary. It releases one key at the moment of a handover. Then it must
 * still have the others, and nobody else may have had the shared key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <string.h>

#define SHARED_KEY 2U
#define FIRST_OWN_KEY 10U
#define SETTLE_NS (30 * NS_PER_MS) /* until the time of the next switchover is drawn */

/* False: the connection is closed. */
static bool
unlock(struct simulation *simulation, struct sim_client *client, unsigned key, int64_t delay_ns)
{
    char sql[100];
    snprintf(sql, sizeof(sql), "SELECT pg_advisory_unlock(%u) FROM pg_sleep(%.6f)", key,
             (double)delay_ns / (double)NS_PER_S);
    const uint64_t leader_count = simulation->result->leader_count;
    if (!run_unnoticed(simulation, client, sql)) {
        return false;
    }
    if (strcmp(client->value, "t") != 0) {
        violate(simulation, "a client of node %u has outlived its lock %u", client->node + 1,
                key);
    }
    simulation->result->moved_unlock_count += simulation->result->leader_count != leader_count;
    return true;
}

/* The block is replayed if the primary changes twice. A further change may cost it 40001. */
static bool
read_across(struct simulation *simulation, struct sim_client *client)
{
    static const char read[] = "SELECT count(*) FROM visit WHERE id = 0";
    const uint64_t leader_count = simulation->result->leader_count;
    if (!run_unnoticed(simulation, client, "BEGIN ISOLATION LEVEL REPEATABLE READ") ||
        !run_unnoticed(simulation, client, read)) {
        return false;
    }
    switchovers_await(simulation);
    if (chance(simulation, 2)) { /* the new primary asks the holder's node meanwhile */
        sleep_ns(SETTLE_NS);
        sleep_ns(switchovers_left_ns(simulation) * 9 / 10);
    } else if (chance(simulation, 3)) {
        switchovers_await(simulation);
    }
    const uint64_t change_count = simulation->result->leader_count - leader_count;
    bool (*const run)(struct simulation *, struct sim_client *, const char *) =
        change_count < 2 ? run_unnoticed : run_or_close;
    if (!run(simulation, client, read) || !run(simulation, client, "COMMIT")) {
        return false;
    }
    simulation->result->staying_holder_count += change_count > 0;
    return true;
}

/* No freeze holds DISCARD ALL up, so it may leave a reservation that the next round meets. */
static void
discard(struct simulation *simulation, struct sim_client *client)
{
    sleep_ns(switchovers_aim_ns(simulation));
    UNUSED(run_unnoticed(simulation, client, "DISCARD ALL"));
}

/* The tenure counts once a commit behind it is acknowledged. */
static bool
guard_shared_key(struct simulation *simulation, struct sim_client *client, unsigned own_key)
{
    struct tenure tenure = {client->node, SHARED_KEY,
                            .from_ns = sim_world_now_ns(simulation->world)};
    if ((chance(simulation, 2) && !read_across(simulation, client)) ||
        !unlock(simulation, client, own_key, switchovers_aim_ns(simulation))) {
        return false;
    }
    tenure.to_ns = sim_world_now_ns(simulation->world);
    if (!run_unnoticed(simulation, client, "NOTIFY holders")) {
        return false;
    }
    wardens_note_tenure(simulation, tenure);
    return unlock(simulation, client, SHARED_KEY, 0);
}

void
key_holders_round(struct simulation *simulation, struct sim_client *client, unsigned number)
{
    char own[100], shared[100];
    const unsigned key = FIRST_OWN_KEY + 2 * number;
    snprintf(own, sizeof(own), "SELECT pg_advisory_lock(%u), pg_advisory_lock(%u)", key,
             key + 1);
    snprintf(shared, sizeof(shared), "SELECT pg_try_advisory_lock(%u)", SHARED_KEY);
    if (!run_unnoticed(simulation, client, own) || !run_unnoticed(simulation, client, shared)) {
        return;
    }
    const bool has_shared = strcmp(client->value, "t") == 0;
    if (!has_shared && chance(simulation, 6) && !read_across(simulation, client)) {
        return;
    }
    if (!has_shared && chance(simulation, 4)) {
        discard(simulation, client);
    } else if (has_shared ? guard_shared_key(simulation, client, key)
                          : unlock(simulation, client, key, switchovers_aim_ns(simulation))) {
        UNUSED(unlock(simulation, client, key + 1, 0));
    }
}
