/* hold_test.c: the hold that a switchover puts on clients (node/client/hold.h), with a whole
 * node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/frontend.h"
#include "node/client/wire.h"
#include "node/node_internal.h"
#include "tests/lib/sim_client.h"
#include "tests/unit/node/operated.h"

#define CLIENT_HOST 11U

struct pipeline {
    struct sim_world *world;
    struct sim_client client;
    bool is_sent;
};

/* The first Query blocks, so the client's lane goes to another thread. The second one comes in
 * the same write. */
static void
send_pipeline(void *arg)
{
    struct pipeline *pipeline = arg;
    struct sim_client *client = &pipeline->client;
    sim_client_init(client, pipeline->world, CLIENT_HOST);
    ASSERT(sim_client_connect(client, 0, SIM_SQL_PORT));
    size_t start = wire_begin(&client->out, 'Q');
    wire_cstring(&client->out, "SELECT pg_sleep(1)");
    wire_end(&client->out, start);
    pipeline->is_sent = true;
    UNUSED(sim_client_query(client, "INSERT INTO t VALUES (1)"));
    thread_sleep_us(1000000); /* that was the first answer; more input would wake the session */
    sim_client_deinit(client);
}

static void
hold__released_while_its_client_returns_to_the_lane__client_goes_on(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(1);
    struct sim_member *member = &cluster->members[0];
    struct pipeline pipeline = {.world = cluster->world};
    sim_world_start(cluster->world, CLIENT_HOST, "client", send_pipeline, &pipeline);
    OPERATED_WAIT(cluster, pipeline.is_sent);
    operated_run_for(cluster, OPERATED_S / 2);
    hold_close(member->node->frontend);
    member->faults.chance[FAULT_CLIENT_RETURNS_LATE] = 1;
    OPERATED_WAIT(cluster, member->faults.fired_count[FAULT_CLIENT_RETURNS_LATE] > 0);
    hold_release(member->node->frontend);
    operated_run_for(cluster, 2 * OPERATED_S);
    assert_int_equal(operated_sql(cluster, 0, "SELECT count(*) FROM t"), 1);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(hold__released_while_its_client_returns_to_the_lane__client_goes_on),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
