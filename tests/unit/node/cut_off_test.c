/* cut_off_test.c: what clients of a primary hear that is cut off from all other members.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay.h"
#include "tests/lib/sim_client.h"
#include "tests/lib/unit.h"
#include "tests/world/sim_member.h"

#define MEMBERS 3U
#define CLIENT_HOST 10U
#define S INT64_C(1000000000)
#define ANSWER_NS_MAX (RELAY_PATIENCE_NS + S / 10) /* and the way to the client */

struct asked {
    struct sim_world *world;
    struct sim_member *members;
    enum sim_answer answer;
    char sqlstate[6];
    int64_t took_ns;
    bool done;
};

static unsigned
find_primary(const struct asked *asked)
{
    for (;; thread_sleep_us(10000)) {
        for (unsigned i = 0; i < MEMBERS; i++) {
            if (asked->members[i].state == SIM_UP &&
                sim_member_is_primary(&asked->members[i])) {
                return i;
            }
        }
    }
}

/* The client's thread. */
static void
read_behind_a_cut(void *arg)
{
    struct asked *asked = arg;
    struct sim_client client;
    sim_client_init(&client, asked->world, CLIENT_HOST);
    client.patience_ns = 60 * S;
    unsigned primary = find_primary(asked);
    while (!sim_client_connect(&client, primary, SIM_SQL_PORT) ||
           sim_client_query(&client, "SELECT 1") != SIM_DONE) {
        thread_sleep_us(100000);
        primary = find_primary(asked);
    }
    for (unsigned i = 0; i < MEMBERS; i++) {
        if (i != primary) {
            sim_world_cut(asked->world, primary, i, true);
        }
    }
    int64_t begin_ns = sim_world_now_ns(asked->world);
    asked->answer = sim_client_query(&client, "SELECT 1");
    asked->took_ns = sim_world_now_ns(asked->world) - begin_ns;
    memcpy(asked->sqlstate, client.sqlstate, sizeof(asked->sqlstate));
    sim_client_deinit(&client);
    asked->done = true;
}

/* A read that begins while the node still takes itself for the primary waits for the voters,
 * and then for another primary: both together last no longer than either may. Method:
 * simulated time, so that the machine has no say in it. */
static void
read__primary_cut_off__is_answered_in_time(void **state)
{
    UNUSED(state);
    static struct sim_member members[MEMBERS];
    struct sim_world *world = sim_world_new(7);
    struct asked asked = {.world = world, .members = members};
    sim_members_found(members, MEMBERS, world);
    sim_world_start(world, CLIENT_HOST, "client", read_behind_a_cut, &asked);
    while (!asked.done && sim_world_step(world, 120 * S)) {
    }
    assert_true(asked.done);
    assert_int_equal(asked.answer, SIM_ERROR);
    assert_string_equal(asked.sqlstate, "57P03");
    assert_in_range(asked.took_ns, 1, ANSWER_NS_MAX);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(read__primary_cut_off__is_answered_in_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
