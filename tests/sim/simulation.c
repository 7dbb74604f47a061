/* simulation.c: see simulation.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOAD_NS_MOST (30 * NS_PER_S)
#define LATE_NS (60 * NS_PER_S)
#define LATE_CALMING_NS (100 * NS_PER_MS) /* added between faults by each second of overtime */
#define END_NS_MOST (120 * NS_PER_S)

void
violate(struct simulation *simulation, const char *format, ...)
{
    struct simulation_result *result = simulation->result;
    if (!result->violated) {
        va_list args;
        va_start(args, format);
        vsnprintf(result->what, sizeof(result->what), format, args);
        va_end(args);
        result->violated = true;
    }
}

bool
chance(struct simulation *simulation, uint64_t one_in)
{
    return rng_below(simulation->rng, one_in) == 0;
}

int64_t
draw_ns(struct simulation *simulation, int64_t most_ns)
{
    return (int64_t)rng_below(simulation->rng, (uint64_t)most_ns) + 1;
}

void
sleep_ns(int64_t delay_ns)
{
    thread_sleep_us(delay_ns / 1000);
}

/* ---- what members show ---- */

static void
watch(struct simulation *simulation)
{
    weather_watch(simulation);
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        struct sim_member *member = &simulation->members[i];
        disks_watch(simulation, member);
        upgrades_watch(simulation, member);
        roster_watch(simulation, member);
        timelines_watch(simulation, member);
        bool primary = sim_member_is_primary(member);
        simulation->result->leader_count += primary && !simulation->machines[i].was_primary;
        simulation->machines[i].was_primary = primary;
        if (sim_member_is_damaged(member)) {
            violate(simulation, "node %u takes itself for damaged: %s", i + 1,
                    node_fault(member->node)->message);
        }
        if (sim_member_root_index(member) > sim_member_durable_index(member)) {
            violate(simulation, "node %u's root is ahead of its log", i + 1);
        }
    }
}

/* Steps until `*flag`, a violation, or the time. */
static void
run_until(struct simulation *simulation, const bool *flag, int64_t until_ns)
{
    while (!simulation->result->violated && (flag == NULL || !*flag) &&
           sim_world_step(simulation->world, until_ns)) {
        watch(simulation);
    }
}

/* ---- a run ---- */

/* Each seed has a world of its own: fast or slow disks and links, few or many clients and
 * faults, small pools. */
static void
draw_world(struct simulation *simulation, struct sim_member_options *options)
{
    static const unsigned pool_pages[] = {256, 512, 2048};
    static const int64_t link_us[] = {100, 500, 2000, 10000};
    static const int64_t think_ms[] = {20, 40, 60};
    static const int64_t fault_ms[] = {800, 1500, 2500};
    static const int64_t disk_us[] = {100, 1000, 5000, 20000};
    struct rng *rng = simulation->rng;
    *options = (struct sim_member_options){
        .member_count = simulation->options.member_count,
        .pool_pages = pool_pages[rng_below(rng, ARRAY_SIZE(pool_pages))],
        .checkpoint_ms = 1000,
        .lane_count = 1 + (unsigned)rng_below(rng, 3),
        .mark_sync_interval_ms = chance(simulation, 4) ? 0 : 50,
        .read_lease_ms = simulation->options.seed / 20 % 2 == 1 ? 120 : 0,
        .segment_bytes = (uint64_t)1 << 20,
        .keep_bytes = (uint64_t)8 << 20, /* few segments, which end early */
        .verbose = simulation->options.verbose};
    sim_world_delay(simulation->world, 50000,
                    1000 * link_us[rng_below(rng, ARRAY_SIZE(link_us))]);
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        sim_world_disk_delay(simulation->world, i,
                             1000 * disk_us[rng_below(rng, ARRAY_SIZE(disk_us))]);
    }
    simulation->think_ns = NS_PER_MS * think_ms[rng_below(rng, ARRAY_SIZE(think_ms))];
    if (simulation->options.plan == PLAN_SITES && !chance(simulation, 4)) {
        options->keep_bytes *= 8; /* a rewind needs the log back to the fork */
    }
    if (simulation->options.plan != PLAN_FIXED) {
        simulation->think_ns *= 3; /* more machines or clients take the processor time */
    }
    simulation->fault_ns = NS_PER_MS * fault_ms[rng_below(rng, ARRAY_SIZE(fault_ms))];
}

static void
set_canary(struct simulation *simulation, struct sim_member *member)
{
    switch (simulation->options.canary) {
    case CANARY_EARLY_ACK:
        member->faults.chance[FAULT_CANARY_EARLY_ACK] = 1;
        break;
    case CANARY_APPLY_SKIPS:
        member->faults.chance[FAULT_CANARY_APPLY_SKIPS] = 0.001;
        break;
    case CANARY_EARLY_ROOT:
        member->faults.chance[FAULT_CANARY_EARLY_ROOT] = 1;
        break;
    case CANARY_ROOT_AHEAD:
        member->faults.chance[FAULT_CANARY_ROOT_AHEAD] = 1;
        break;
    case CANARY_OLD_ID:
        member->faults.chance[FAULT_CANARY_OLD_ID] = 1;
        break;
    case CANARY_NO_REWIND:
        member->faults.chance[FAULT_CANARY_NO_REWIND] = 1;
        break;
    case CANARY_CACHE_TRUSTED:
        member->faults.chance[FAULT_CANARY_CACHE_TRUSTED] = 1;
        break;
    case CANARY_BLIND_REPLAY:
        member->faults.chance[FAULT_CANARY_BLIND_REPLAY] = 1;
        break;
    case CANARY_BLIND_RETAKE:
        member->faults.chance[FAULT_CANARY_BLIND_RETAKE] = 1;
        break;
    case CANARY_NO_BARRIER:
        member->faults.chance[FAULT_CANARY_NO_BARRIER] = 1;
        break;
    case CANARY_SHORT_LOG_VOTES:
        member->faults.chance[FAULT_CANARY_SHORT_LOG_VOTES] = 1;
        break;
    default:
        break;
    }
}

/* These two end sessions. While the bank opens that would be a
 * violation, and the canary would count as caught though no check has seen what it does. */
static void
set_canary_of_open_bank(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->options.member_count; i++) {
        if (simulation->options.canary == CANARY_OLD_CHECKPOINT) {
            simulation->members[i].faults.chance[FAULT_CANARY_OLD_CHECKPOINT] = 0.2;
        }
        if (simulation->options.canary == CANARY_WRONG_MAJORITY) {
            simulation->members[i].faults.chance[FAULT_CANARY_WRONG_MAJORITY] = 1;
        }
    }
}

static void
heal_and_judge(struct simulation *simulation)
{
    struct verdict verdict = {.simulation = simulation};
    simulation->healing = true;
    weather_clear(simulation);
    sim_world_start(simulation->world, VERDICT_HOST, "verdict", verdict_reach, &verdict);
    run_until(simulation, &verdict.done, sim_world_now_ns(simulation->world) + END_NS_MOST);
    if (!verdict.done) {
        violate(simulation, "the end was not reached");
    }
}

static void
start_machines(struct simulation *simulation)
{
    struct sim_member_options member_options;
    draw_world(simulation, &member_options);
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        struct sim_member *member = &simulation->members[i];
        sim_member_init(member, simulation->world, i, &member_options);
        set_canary(simulation, member);
        if (simulation->options.has_administrator) {
            administrator_prepare(simulation, member);
        }
        member->faults.chance[FAULT_APPLY_SPREADS] = 0.5;
        member->faults.chance[FAULT_INDEX_LEFT] = 0.5;
        member->faults.chance[FAULT_LOG_LONG] = 0.5;
        member->faults.chance[FAULT_LOG_SEGMENT_ENDS] = 0.03;
        member->faults.chance[FAULT_PARTS_COPIED] = 0.8;
    }
    if (simulation->options.plan == PLAN_UPGRADES) {
        upgrades_draw_founders(simulation);
    }
    for (unsigned i = 0; i < simulation->options.member_count; i++) {
        simulation->machines[i].is_in_service = true;
        simulation->machines[i].port = SIM_PEER_PORT;
        sim_member_start(&simulation->members[i]);
    }
    weather_keep_machines_running(simulation);
}

/* The cluster is founded and the bank is open, in calm weather. */
static void
prepare(struct simulation *simulation)
{
    bank_open(simulation);
    run_until(simulation, &simulation->loaded, LOAD_NS_MOST);
    if (!simulation->loaded) {
        violate(simulation, "the bank did not open");
    }
    if (plan_changes_members(simulation->options.plan)) {
        sim_world_start(simulation->world, OPERATOR_HOST, "operator", operator_run, simulation);
        run_until(simulation, &simulation->is_built, LOAD_NS_MOST);
        if (!simulation->is_built) {
            violate(simulation, "node %u does not join", roster_unsettled(simulation));
        }
    }
    if (simulation->options.plan == PLAN_SWITCHOVERS) {
        sim_world_start(simulation->world, OPERATOR_HOST, "operator", switchovers_run,
                        simulation);
        run_until(simulation, &simulation->is_built, LATE_NS);
        if (!simulation->is_built) {
            violate(simulation, "the switchovers of the calm do not end");
        }
    }
    set_canary_of_open_bank(simulation);
}

/* Much weather leaves little time for work. */
static bool
has_done_enough(const struct simulation *simulation)
{
    const struct simulation_result *result = simulation->result;
    return result->commit_count >= SIM_COMMITS_LEAST &&
           (!plan_changes_members(simulation->options.plan) ||
            result->change_count + result->upgrade_count > 0);
}

void
simulation_run(const struct simulation_options *options, struct simulation_result *result_out)
{
    *result_out = (struct simulation_result){0};
    struct simulation *simulation = calloc(1, sizeof(*simulation));
    ASSERT(simulation != NULL);
    simulation->options = *options;
    simulation->result = result_out;
    simulation->finalized_version = this_release.version;
    simulation->world = sim_world_new(options->seed);
    simulation->rng = sim_world_rng(simulation->world);
    simulation->machine_count =
        options->member_count + (plan_changes_members(options->plan) ? SPARE_MACHINES : 0);
    start_machines(simulation);
    prepare(simulation);
    if (options->has_administrator) {
        administrator_start(simulation);
    }
    wardens_start(simulation);
    clerks_start(simulation);
    weather_start(simulation);
    run_until(simulation, NULL,
              sim_world_now_ns(simulation->world) + options->seconds * NS_PER_S);
    while (!result_out->violated && !has_done_enough(simulation) &&
           sim_world_now_ns(simulation->world) < LATE_NS) {
        simulation->fault_ns += LATE_CALMING_NS;
        run_until(simulation, NULL, sim_world_now_ns(simulation->world) + NS_PER_S);
    }
    if (!result_out->violated) {
        heal_and_judge(simulation);
    }
    result_out->recovery_count = roster_timeline(simulation);
    result_out->trace = sim_world_trace(simulation->world);
    result_out->event_count = sim_world_event_count(simulation->world);
    /* Frozen threads hold what they hold: the process ends next, and frees all. */
}
