/* weather.c: what goes wrong, and when. SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <string.h>

#include "node/node_internal.h"
#include "node/operate/switchover.h"

#include <stdio.h>
#include <stdlib.h>

#define DOWN_NS_MOST (1500 * NS_PER_MS)
#define STALL_NS_MOST (1000 * NS_PER_MS)
#define ROOT_CRASH_ONE_IN 20
#define PARTITION_NS_LEAST (200 * NS_PER_MS)
#define PARTITION_NS_MOST (3000 * NS_PER_MS)

/* A machine that has heard of its removal is switched on again when it is drawn. */
static struct sim_member *
any_member(struct simulation *simulation)
{
    unsigned number = 0;
    do {
        number = (unsigned)rng_below(simulation->rng, simulation->machine_count);
    } while (simulation->machines[number].port == 0);
    simulation->machines[number].is_in_service = true;
    return &simulation->members[number];
}

/* ---- power ---- */

static void
come_back(void *arg)
{
    struct sim_member *member = arg;
    if (member->state == SIM_DOWN) {
        sim_member_start(member);
    }
}

static void
forget_life(struct simulation *simulation, const struct sim_member *member)
{
    simulation->machines[member->number].hashed_index = 0;
    simulation->machines[member->number].was_primary = false;
}

void
weather_crash(struct simulation *simulation, struct sim_member *member)
{
    if (member->state != SIM_DOWN) {
        sim_member_power_off(member);
        simulation->result->crash_count++;
        forget_life(simulation, member);
        sim_world_at(simulation->world, draw_ns(simulation, DOWN_NS_MOST), come_back, member);
    }
}

void
weather_crash_all(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        weather_crash(simulation, &simulation->members[i]);
    }
}

/* A node goes down and comes back with an empty data directory, alone or with all others: then
 * the copies that are left decide. */
static void
lose_disk(struct simulation *simulation, struct sim_member *member)
{
    if (!roster_spares_a_disk(simulation)) {
        return;
    }
    weather_crash(simulation, member);
    if (chance(simulation, 2)) {
        weather_crash_all(simulation);
    }
    roster_lose_disk(simulation, member);
    simulation->result->disk_loss_count++;
}

/* A checkpoint has just ended: right behind it a root meets a log that may lack its end. */
static bool
root_is_new(struct simulation *simulation, const struct sim_member *member)
{
    uint64_t index = sim_member_root_index(member);
    bool is_new = index > simulation->machines[member->number].root_index;
    simulation->machines[member->number].root_index = index;
    return is_new;
}

static void restart(struct simulation *simulation, struct sim_member *member);

/* A list of members that is logged and not agreed is open for milliseconds; faults at random
 * times would seldom meet one. */
static void
strike_at_open_change(struct simulation *simulation, struct sim_member *member)
{
    if (member->node == NULL || simulation->machines[member->number].has_open_change ||
        !sim_member_has_open_change(member) || simulation->healing ||
        !simulation->under_weather ||
        !chance(simulation, sim_member_is_primary(member) ? 12 : 40)) {
        return;
    }
    if (chance(simulation, 2)) {
        weather_crash(simulation, member);
    } else {
        weather_isolate(simulation, member->number);
    }
}

/* The node has asked for it. */
static void
let_stop(struct simulation *simulation, struct sim_member *member)
{
    struct simulation_result *result = simulation->result;
    if (sim_member_is_dismissed(member)) {
        simulation->machines[member->number].is_in_service = false;
        result->dismissal_count++;
    } else if (sim_member_must_rewind(member)) {
        result->rewind_count++;
        if (!simulation->healing && chance(simulation, 2)) { /* in the middle of the rewind */
            sim_world_power_off_at_sync(simulation->world, member->number,
                                        1 + rng_below(simulation->rng, 30));
        }
    } else {
        result->renewal_count += sim_member_is_renewed(member);
    }
    restart(simulation, member);
}

void
weather_watch(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        struct sim_member *member = &simulation->members[i];
        if (member->state != SIM_DOWN && sim_world_is_off(simulation->world, i)) {
            weather_crash(simulation, member);
        } else if ((sim_member_is_renewed(member) || sim_member_is_dismissed(member) ||
                    sim_member_changes_release(member)) &&
                   member->state == SIM_UP && !member->busy) {
            let_stop(simulation, member);
        } else if (root_is_new(simulation, member) && !simulation->healing &&
                   simulation->under_weather && chance(simulation, ROOT_CRASH_ONE_IN)) {
            weather_crash(simulation, member);
        } else {
            strike_at_open_change(simulation, member);
        }
    }
}

static void
restart(struct simulation *simulation, struct sim_member *member)
{
    if (member->state == SIM_UP && !member->busy) {
        forget_life(simulation, member);
        sim_member_stop(member);
    }
}

/* ---- links ---- */

static void
set_link(struct simulation *simulation, unsigned a, unsigned b, bool is_cut)
{
    bool is_split = simulation->is_split && MAX(a, b) < simulation->machine_count &&
                    simulation->machines[a].survives != simulation->machines[b].survives;
    sim_world_cut(simulation->world, a, b, is_cut || is_split);
}

static void
heal_links(struct simulation *simulation)
{
    for (unsigned a = 0; a < FIRST_CLIENT_HOST + CLIENT_COUNT; a++) {
        for (unsigned b = 0; b < a; b++) {
            set_link(simulation, a, b, false);
        }
    }
}

void
weather_split(struct simulation *simulation)
{
    simulation->is_split = true;
    heal_links(simulation);
}

void
weather_end_split(struct simulation *simulation)
{
    if (simulation->is_split) {
        simulation->is_split = false;
        heal_links(simulation);
    }
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        simulation->machines[i].survives = false;
    }
}

/* A partition ends; not yet, if another has begun since. */
static void
partition_over(void *arg)
{
    struct simulation *simulation = arg;
    if (sim_world_now_ns(simulation->world) >= simulation->partition_end_ns) {
        heal_links(simulation);
    }
}

/* One member alone, and any other links at all. */
void
weather_isolate(struct simulation *simulation, unsigned lonely)
{
    unsigned count = simulation->machine_count;
    for (unsigned a = 0; a < count; a++) {
        for (unsigned b = 0; b < a; b++) {
            set_link(simulation, a, b, a == lonely || b == lonely || chance(simulation, 8));
        }
    }
    if (chance(simulation, 3)) { /* from clients, too */
        for (unsigned i = 0; i < CLIENT_COUNT; i++) {
            sim_world_cut(simulation->world, FIRST_CLIENT_HOST + i, lonely, true);
        }
    }
    simulation->result->partition_count++;
    int64_t lasts_ns = MAX(draw_ns(simulation, PARTITION_NS_MOST), PARTITION_NS_LEAST);
    int64_t end_ns = sim_world_now_ns(simulation->world) + lasts_ns;
    simulation->partition_end_ns = MAX(simulation->partition_end_ns, end_ns);
    sim_world_at(simulation->world, lasts_ns, partition_over, simulation);
}

static void
reset_some(struct simulation *simulation, struct sim_member *member)
{
    unsigned other =
        chance(simulation, 2)
            ? (unsigned)rng_below(simulation->rng, simulation->machine_count)
            : FIRST_CLIENT_HOST + (unsigned)rng_below(simulation->rng, CLIENT_COUNT);
    if (other != member->number) {
        sim_world_reset_connections(simulation->world, member->number, other);
    }
}

static void
reset_links_of_primary(void *arg)
{
    struct simulation *simulation = arg;
    for (unsigned a = 0; a < simulation->machine_count && !simulation->healing; a++) {
        sim_world_disk_delay(simulation->world, a, NS_PER_MS);
        for (unsigned b = 0; b < simulation->machine_count; b++) {
            if (a != b && sim_member_is_primary(&simulation->members[a])) {
                sim_world_reset_connections(simulation->world, a, b);
            }
        }
    }
}

/* Routers lose their links to a primary that goes on, and whose commits are still on their way
 * when the routers ask for them. Only the barrier of rule 15 keeps those from running twice. */
static void
reset_under_slow_commits(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        sim_world_disk_delay(simulation->world, i, STALL_NS_MOST);
    }
    sim_world_at(simulation->world, STALL_NS_MOST / 10, reset_links_of_primary, simulation);
}

/* ---- switchover ---- */

struct handover {
    struct simulation *simulation;
    struct sim_member *member;
    struct node *node;
    struct switchover_request request;
};

static void
hand_over(void *arg)
{
    struct handover *handover = arg;
    char report[200];
    struct diag diag = {0};
    if (switchover_run(handover->node->switchover, &handover->request, report, sizeof(report),
                       &diag) == STATUS_OK) {
        handover->simulation->result->switchover_count++;
    }
    handover->member->busy = false;
    free(handover);
}

void
weather_switch_over(struct simulation *simulation, unsigned from, unsigned to,
                    double drain_seconds)
{
    struct sim_member *member = &simulation->members[from];
    struct handover *handover = calloc(1, sizeof(*handover));
    ASSERT(handover != NULL);
    handover->simulation = simulation;
    handover->member = member;
    handover->node = member->node;
    member->busy = true;
    handover->request.drain_seconds = drain_seconds;
    snprintf(handover->request.from, sizeof(handover->request.from), "n%u", from + 1);
    snprintf(handover->request.to, sizeof(handover->request.to), "n%u", to + 1);
    sim_member_run(member, hand_over, handover);
}

static void
switch_over(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        struct sim_member *member = &simulation->members[i];
        unsigned to = (unsigned)rng_below(simulation->rng, simulation->machine_count);
        if (member->state == SIM_UP && !member->busy && sim_member_is_primary(member) &&
            to != i) {
            weather_switch_over(simulation, i, to, rng_double(simulation->rng));
            return;
        }
    }
}

/* ---- turns ---- */

static void
slow_disk(struct simulation *simulation, struct sim_member *member)
{
    static const int64_t most_ms[] = {1, 2, 10, 80};
    sim_world_disk_delay(simulation->world, member->number,
                         NS_PER_MS * most_ms[rng_below(simulation->rng, ARRAY_SIZE(most_ms))]);
    member->faults.chance[FAULT_APPLY_SLOW] = chance(simulation, 2) ? 0.5 : 0;
    member->faults.chance[FAULT_LOG_SYNC_SLOW] = chance(simulation, 2) ? 0.3 : 0;
}

static void
one_fault(struct simulation *simulation)
{
    struct sim_member *member = any_member(simulation);
    switch (rng_below(simulation->rng, 17)) {
    case 0:
        weather_crash(simulation, member);
        break;
    case 1:
    case 2: /* in the middle of something */
        sim_world_power_off_at_sync(simulation->world, member->number,
                                    1 + rng_below(simulation->rng, 30));
        break;
    case 3:
        weather_isolate(simulation, member->number);
        break;
    case 4:
        member->faults.chance[FAULT_MESSAGE_DROPPED] = rng_double(simulation->rng) * 0.2;
        break;
    case 5:
        reset_some(simulation, member);
        break;
    case 6:
        slow_disk(simulation, member);
        break;
    case 7:
        switch_over(simulation);
        break;
    case 8:
        restart(simulation, member);
        break;
    case 9:
        lose_disk(simulation, member);
        break;
    case 10:
        disks_fail_sync(simulation, member);
        break;
    case 11:
        disks_fill(simulation, member);
        break;
    case 12:
    case 13:
        disks_lose_writes(simulation, member);
        break;
    case 14:
        disks_end_process(simulation, member);
        break;
    case 15:
        reset_under_slow_commits(simulation);
        break;
    default:
        member->faults.chance[FAULT_MESSAGE_DROPPED] = 0;
        if (chance(simulation, 4)) {
            weather_crash_all(simulation);
        }
        break;
    }
}

static void
fault_turn(void *arg)
{
    struct simulation *simulation = arg;
    if (!simulation->healing) {
        one_fault(simulation);
        sim_world_at(simulation->world, draw_ns(simulation, simulation->fault_ns), fault_turn,
                     simulation);
    }
}

static void
sure_crash(void *arg)
{
    struct simulation *simulation = arg;
    if (!simulation->healing && simulation->result->crash_count == 0) {
        weather_crash(simulation, any_member(simulation));
        /* That member may have been down already. */
        sim_world_at(simulation->world, 100 * NS_PER_MS, sure_crash, simulation);
    }
}

static void
sure_partition(void *arg)
{
    struct simulation *simulation = arg;
    if (!simulation->healing && simulation->result->partition_count == 0) {
        weather_isolate(simulation, any_member(simulation)->number);
    }
}

void
weather_keep_machines_running(void *arg)
{
    struct simulation *simulation = arg;
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        if (simulation->members[i].state == SIM_DOWN && simulation->machines[i].is_in_service &&
            !sim_world_is_off(simulation->world, i)) {
            sim_member_start(&simulation->members[i]);
        }
    }
    sim_world_at(simulation->world, 300 * NS_PER_MS, weather_keep_machines_running, simulation);
}

void
weather_start(struct simulation *simulation)
{
    simulation->under_weather = true;
    int64_t whole_ns = simulation->options.seconds * NS_PER_S;
    sim_world_at(simulation->world, draw_ns(simulation, NS_PER_S), fault_turn, simulation);
    sim_world_at(simulation->world, whole_ns / 2, sure_crash, simulation);
    sim_world_at(simulation->world, whole_ns / 4, sure_partition, simulation);
}

void
weather_clear(struct simulation *simulation)
{
    heal_links(simulation);
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        struct sim_member *member = &simulation->members[i];
        member->faults.chance[FAULT_MESSAGE_DROPPED] = 0;
        member->faults.chance[FAULT_APPLY_SLOW] = 0;
        member->faults.chance[FAULT_LOG_SYNC_SLOW] = 0;
        sim_world_disk_delay(simulation->world, i, NS_PER_MS);
        sim_world_power_off_at_sync(simulation->world, i, 0);
        disks_clear(simulation, member);
        if (simulation->machines[i].is_in_service) {
            come_back(member);
        }
    }
}

/* The list has lost primaries, conflicts, shutdowns and too many connections. */
bool
weather_explains(const struct simulation *simulation, const char *sqlstate)
{
    static const char *const good[] = {"40001", "40P01", "08007", "08006", "57P01", "57P03",
                                       "57P02", "25006", "53300", "57014", "55P03"};
    for (size_t i = 0; i < ARRAY_SIZE(good); i++) {
        if (strcmp(sqlstate, good[i]) == 0) {
            return true;
        }
    }
    return (simulation->result->full_disk_count > 0 && strcmp(sqlstate, "53100") == 0) ||
           (simulation->has_ordered_failed_sync && strcmp(sqlstate, "58030") == 0);
}
