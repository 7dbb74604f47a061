/* clerks.c: clients that number tickets under SERIALIZABLE.
 *
 * A clerk counts the tickets, and adds one with that number. No key guards the numbers, and no
 * row is written twice, so snapshot isolation would allow the same number twice (write skew).
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <string.h>

#define CLERK_COUNT 3
#define THINK_NS (600 * NS_PER_MS)

/* Some blocks stay open long enough to meet a change of the primary, and are replayed. */
static void
think(struct simulation *simulation)
{
    sleep_ns(draw_ns(simulation, chance(simulation, 3) ? THINK_NS : NS_PER_MS));
}

static void
add_ticket(struct simulation *simulation, struct sim_client *client)
{
    char insert[100];
    if (!run_or_close(simulation, client,
                      simulation->options.canary == CANARY_WRITE_SKEW
                          ? "BEGIN ISOLATION LEVEL REPEATABLE READ"
                          : "BEGIN ISOLATION LEVEL SERIALIZABLE") ||
        !run_or_close(simulation, client, "SELECT count(*) FROM ticket")) {
        return;
    }
    snprintf(insert, sizeof(insert), "INSERT INTO ticket VALUES (%.20s)", client->value);
    think(simulation);
    if (run_or_close(simulation, client, insert)) {
        think(simulation);
        UNUSED(run_or_close(simulation, client, "COMMIT"));
    }
}

void
clerks_audit(struct simulation *simulation, struct sim_client *client)
{
    if (run_or_close(simulation, client, "SELECT count(*) - count(DISTINCT n) FROM ticket") &&
        strcmp(client->value, "0") != 0) {
        violate(simulation, "node %u shows %s tickets with the number of another one",
                client->node + 1, client->value);
    }
}

static void
run_clerk(void *arg)
{
    struct simulation *simulation = arg;
    struct sim_client client;
    sim_client_init(&client, simulation->world, CLERK_HOST);
    while (!simulation->healing) {
        if (simulation->loaded && keep_connected(simulation, &client)) {
            (chance(simulation, 4) ? clerks_audit : add_ticket)(simulation, &client);
        }
        sleep_ns(draw_ns(simulation, THINK_NS));
    }
    sim_client_deinit(&client);
    simulation->client_count--;
}

void
clerks_start(struct simulation *simulation)
{
    simulation->client_count += CLERK_COUNT;
    for (unsigned i = 0; i < CLERK_COUNT; i++) {
        sim_world_start(simulation->world, CLERK_HOST, "clerk", run_clerk, simulation);
    }
}
