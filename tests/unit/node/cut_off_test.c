/* cut_off_test.c: what clients of a primary hear that is cut off from all other members.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/services/log_waits.h"
#include "tests/lib/sim_client.h"
#include "tests/lib/unit.h"
#include "tests/world/sim_member.h"

#include <stdlib.h>

#define MEMBERS 3U
#define CLIENT_HOST 10U
#define S INT64_C(1000000000)
#define ANSWER_NS_MAX (PRIMARY_TIMEOUT_NS + S / 10) /* and the way to the client */

struct asked {
    struct sim_world *world;
    struct sim_member *members;
    const char *before; /* runs before the cut */
    uint32_t pause_us;  /* between the cut and the read */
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
           sim_client_query(&client, asked->before) != SIM_DONE) {
        thread_sleep_us(100000);
        primary = find_primary(asked);
    }
    for (unsigned i = 0; i < MEMBERS; i++) {
        if (i != primary) {
            sim_world_cut(asked->world, primary, i, true);
        }
    }
    thread_sleep_us(asked->pause_us);
    int64_t begin_ns = sim_world_now_ns(asked->world);
    asked->answer = sim_client_query(&client, "SELECT 1");
    asked->took_ns = sim_world_now_ns(asked->world) - begin_ns;
    memcpy(asked->sqlstate, client.sqlstate, sizeof(asked->sqlstate));
    sim_client_deinit(&client);
    asked->done = true;
}

static struct asked
ask_behind_a_cut(const char *before, uint32_t pause_us)
{
    struct asked asked = {.world = sim_world_new(7), .before = before, .pause_us = pause_us};
    asked.members = calloc(MEMBERS, sizeof(asked.members[0])); /* they outlive the test */
    assert_non_null(asked.members);
    sim_members_found(asked.members, MEMBERS, asked.world);
    sim_world_start(asked.world, CLIENT_HOST, "client", read_behind_a_cut, &asked);
    while (!asked.done && sim_world_step(asked.world, 120 * S)) {
    }
    assert_true(asked.done);
    return asked;
}

/* A read that begins while the node still takes itself for the primary waits for the voters,
 * and then for another primary: both together last no longer than either may. Method:
 * simulated time, so that the machine has no say in it. */
static void
read__primary_cut_off__is_answered_in_time(void **state)
{
    UNUSED(state);
    struct asked asked = ask_behind_a_cut("SELECT 1", 0);
    assert_int_equal(asked.answer, SIM_ERROR);
    assert_string_equal(asked.sqlstate, "57P03");
    assert_in_range(asked.took_ns, 1, ANSWER_NS_MAX);
}

/* The election timeout is 250 ms. */
static void
read__after_a_write_and_the_voters_silent__gives_no_rows(void **state)
{
    UNUSED(state);
    struct asked asked = ask_behind_a_cut("BEGIN; CREATE TABLE t (n int)", 150000);
    assert_int_equal(asked.answer, SIM_ERROR);
    assert_string_equal(asked.sqlstate, "40001");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(read__primary_cut_off__is_answered_in_time),
        cmocka_unit_test(read__after_a_write_and_the_voters_silent__gives_no_rows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
