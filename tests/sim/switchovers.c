/* switchovers.c: the plan in which the primary changes again and again.
 *
 * The run begins with a calm, in which switchovers are the only events. Key holders and callers
 * must get no error then. The switchovers go on under the weather, which explains errors.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <stdlib.h>

#define CALM_NS (6 * NS_PER_S)
#define CALM_NS_MOST (30 * NS_PER_S)
#define CALM_DRAIN_NS (3 * NS_PER_S)
#define PATIENCE_NS (12 * NS_PER_S) /* a statement may be held by several drains */
#define GAP_NS_LEAST (150 * NS_PER_MS)
#define GAP_NS_MOST (600 * NS_PER_MS)
#define LONG_GAP_NS (1600 * NS_PER_MS) /* a primary has asked about its reservations by then */
#define POLL_NS (10 * NS_PER_MS)
#define THINK_NS (60 * NS_PER_MS)
#define AIM_NS_MOST (400 * NS_PER_MS)
#define DRAIN_NS_LEAST (20 * NS_PER_MS) /* so long a drain waits for readers, too */
#define HANDOVER_NS (40 * NS_PER_MS)    /* from then to the end of a switchover, roughly */

static int64_t
now_ns(const struct simulation *simulation)
{
    return sim_world_now_ns(simulation->world);
}

/* ---- what clients use ---- */

int64_t
switchovers_left_ns(const struct simulation *simulation)
{
    return MAX(simulation->switchovers.next_ns - now_ns(simulation), 0);
}

int64_t
switchovers_aim_ns(struct simulation *simulation)
{
    const int64_t left_ns = switchovers_left_ns(simulation);
    return (left_ns > 0 && left_ns < AIM_NS_MOST ? left_ns + DRAIN_NS_LEAST : 0) +
           draw_ns(simulation, HANDOVER_NS);
}

void
switchovers_await(struct simulation *simulation)
{
    const uint64_t leader_count = simulation->result->leader_count;
    const int64_t end_ns = now_ns(simulation) + GAP_NS_MOST;
    while (simulation->result->leader_count == leader_count && now_ns(simulation) < end_ns) {
        sleep_ns(POLL_NS);
    }
}

bool
run_unnoticed(struct simulation *simulation, struct sim_client *client, const char *sql)
{
    struct switchovers *switchovers = &simulation->switchovers;
    if (run_or_close(simulation, client, sql)) {
        return true;
    }
    if (switchovers->is_calm && switchovers->calm_error[0] == '\0') {
        snprintf(switchovers->calm_error, sizeof(switchovers->calm_error),
                 "\"%.100s\" on node %u at %lld ms: %s %.150s", sql, client->node + 1,
                 (long long)(now_ns(simulation) / NS_PER_MS),
                 client->sqlstate[0] != '\0' ? client->sqlstate : "no answer", client->message);
    }
    return false;
}

struct regular {
    struct simulation *simulation;
    round_fn round;
    unsigned number;
};

static void
run_regular(void *arg)
{
    struct regular *regular = arg;
    struct simulation *simulation = regular->simulation;
    struct switchovers *switchovers = &simulation->switchovers;
    struct sim_client client;
    sim_client_init(&client, simulation->world, REGULAR_HOST);
    client.patience_ns = PATIENCE_NS;
    while (!simulation->healing) {
        if (chance(simulation, 8)) {
            sim_client_close(&client);
        }
        if (keep_connected(simulation, &client) && !switchovers->holds_rounds) {
            switchovers->round_count++;
            regular->round(simulation, &client, regular->number);
            switchovers->round_count--;
        }
        sleep_ns(draw_ns(simulation, THINK_NS));
    }
    sim_client_deinit(&client);
    simulation->client_count--;
    free(regular);
}

static void
start_regulars(struct simulation *simulation, const char *name, round_fn round, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        struct regular *regular = malloc(sizeof(*regular));
        ASSERT(regular != NULL);
        *regular = (struct regular){simulation, round, i};
        simulation->client_count++;
        sim_world_start(simulation->world, REGULAR_HOST, name, run_regular, regular);
    }
}

/* ---- the switchovers ---- */

static bool
some_member_is_busy(const struct simulation *simulation)
{
    bool is_busy = false;
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        is_busy |= simulation->members[i].busy;
    }
    return is_busy;
}

static unsigned
draw_target(struct simulation *simulation, unsigned from)
{
    const unsigned count = simulation->machine_count;
    const unsigned skipped = (unsigned)rng_below(simulation->rng, count - 1);
    return (from + 1 + skipped) % count;
}

static void
take_turn(struct simulation *simulation, int64_t gap_ns_most, double drain_seconds)
{
    const int64_t gap_ns = chance(simulation, 8)
                               ? LONG_GAP_NS
                               : MAX(draw_ns(simulation, gap_ns_most), GAP_NS_LEAST);
    simulation->switchovers.next_ns = now_ns(simulation) + gap_ns;
    sleep_ns(gap_ns);
    const struct sim_member *primary = roster_primary(simulation);
    if (primary != NULL && !simulation->healing && simulation->machine_count > 1) {
        weather_switch_over(simulation, primary->number,
                            draw_target(simulation, primary->number), drain_seconds);
    }
}

/* Clients that never met a switchover would pass every check. */
static bool
has_reached_goals(const struct simulation *simulation)
{
    const struct simulation_result *result = simulation->result;
    return simulation->machine_count == 1 ||
           (result->moved_unlock_count > 0 && result->moved_routine_count > 0 &&
            result->staying_routine_count > 0 && result->staying_holder_count > 0 &&
            result->staying_auditor_count > 0);
}

/* False: its drain may have timed out. */
static bool
take_calm_turn(struct simulation *simulation)
{
    take_turn(simulation, GAP_NS_MOST, (double)CALM_DRAIN_NS / (double)NS_PER_S);
    const int64_t start_ns = now_ns(simulation);
    while (some_member_is_busy(simulation)) {
        sleep_ns(POLL_NS);
    }
    return now_ns(simulation) - start_ns < CALM_DRAIN_NS;
}

/* A drain that has timed out explains an error, and so does an election, which slow disks and
 * links may cause even in a calm. */
static void
keep_calm(struct simulation *simulation)
{
    struct switchovers *switchovers = &simulation->switchovers;
    struct simulation_result *result = simulation->result;
    const uint64_t election_count = result->leader_count - result->switchover_count;
    const int64_t start_ns = now_ns(simulation);
    bool is_drained = true;
    while (now_ns(simulation) - start_ns <
           (has_reached_goals(simulation) ? CALM_NS : CALM_NS_MOST)) {
        is_drained &= take_calm_turn(simulation);
    }
    switchovers->holds_rounds = true;
    while (switchovers->round_count > 0) {
        sleep_ns(POLL_NS);
    }
    if (is_drained && result->leader_count - result->switchover_count == election_count) {
        result->calm_switchover_count = result->switchover_count;
        if (switchovers->calm_error[0] != '\0') {
            violate(simulation, "a client has noticed a switchover: %s",
                    switchovers->calm_error);
        }
    }
    if (!has_reached_goals(simulation)) {
        violate(simulation, "a kind of client has never got across a switchover");
    }
    switchovers->holds_rounds = switchovers->is_calm = false;
}

static void
create_tables(struct simulation *simulation)
{
    struct sim_client client;
    sim_client_init(&client, simulation->world, REGULAR_HOST);
    if (!sim_client_connect(&client, 0, SIM_SQL_PORT) ||
        sim_client_query(&client, callers_schema) != SIM_DONE ||
        sim_client_query(&client, auditors_schema) != SIM_DONE) {
        violate(simulation, "the plan's tables are not created: %s %s", client.sqlstate,
                client.message);
    }
    sim_client_deinit(&client);
}

void
switchovers_run(void *arg)
{
    struct simulation *simulation = arg;
    create_tables(simulation);
    simulation->switchovers.is_calm = true;
    start_regulars(simulation, "key holder", key_holders_round, 3);
    start_regulars(simulation, "caller", callers_round, 3);
    start_regulars(simulation, "auditor", auditors_round, 4);
    keep_calm(simulation);
    simulation->is_built = true;
    while (!simulation->healing) {
        take_turn(simulation, 4 * GAP_NS_MOST, rng_double(simulation->rng));
    }
}
