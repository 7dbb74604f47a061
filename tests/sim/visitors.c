/* visitors.c: what the clients beside the bank share. They connect to any node, and anew after
 * an error.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

bool
keep_connected(struct simulation *simulation, struct sim_client *client)
{
    const unsigned node = (unsigned)rng_below(simulation->rng, simulation->machine_count);
    return client->stream != NULL || (roster_find(simulation, node) != NULL &&
                                      sim_client_connect(client, node, SIM_SQL_PORT));
}

bool
run_or_close(struct simulation *simulation, struct sim_client *client, const char *sql)
{
    const enum sim_answer answer = sim_client_query(client, sql);
    if (answer == SIM_ERROR && !weather_explains(simulation, client->sqlstate)) {
        violate(simulation, "\"%s\" failed with %s: %s", sql, client->sqlstate,
                client->message);
    }
    if (answer != SIM_DONE) {
        sim_client_close(client);
    }
    return answer == SIM_DONE;
}

void
read_rows(struct simulation *simulation, struct sim_client *client, const char *sql,
          sim_row_fn on_row, void *arg)
{
    client->on_row = on_row;
    client->row_arg = arg;
    if (sim_client_query(client, sql) != SIM_DONE) {
        violate(simulation, "node %u cannot be read: %s %s", client->node + 1, client->sqlstate,
                client->message);
    }
    client->on_row = NULL;
}
