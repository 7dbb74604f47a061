/* operator.c: a client that changes members, sites and releases while the weather goes on.
 *
 * The operator does one operation at a time, drawn from the table at the end. Many are refused
 * or end with a lost answer, as they would for a person; roster.c follows the outcome.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <string.h>

#define STANDBY_SITE "dr"
#define POLL_NS (10 * NS_PER_MS)
#define RETRY_NS (100 * NS_PER_MS)
#define PAUSE_NS_MOST (600 * NS_PER_MS)
#define SILENCE_NS (1500 * NS_PER_MS) /* connections over a cut link have ended by then */
#define TRIES 30U

/* ---- errands ---- */

bool
operator_ask(struct sim_member *member, struct sim_errand *errand)
{
    if (member == NULL || member->state != SIM_UP || member->busy) {
        errand->status = STATUS_NOT_LEADER;
        return false;
    }
    sim_errand_start(errand, member);
    while (!sim_errand_is_over(errand)) {
        sleep_ns(POLL_NS);
    }
    if (member->options.verbose) {
        fprintf(stderr, "operator: errand %d on n%u at %lld ms: %s\n", (int)errand->kind,
                member->number + 1, (long long)(sim_world_now_ns(member->world) / NS_PER_MS),
                errand->status == STATUS_OK ? "done" : errand->diag.message);
    }
    return errand->status == STATUS_OK;
}

/* As the CLI does, it follows a primary that hands its role over. */
static bool
ask_primary(struct simulation *simulation, struct sim_errand errand)
{
    for (unsigned i = 0; i < TRIES; i++) {
        bool is_done = operator_ask(roster_primary(simulation), &errand);
        if (is_done && !errand.outcome.needs_hand_over) {
            simulation->result->change_count += errand.kind == SIM_CHANGE;
            return true;
        }
        if (!is_done && errand.status != STATUS_NOT_LEADER) {
            break;
        }
        sleep_ns(RETRY_NS);
    }
    if (errand.kind == SIM_CHANGE && errand.diag.status != STATUS_OK &&
        errand.diag.hint[0] == '\0') {
        violate(simulation, "a refusal has no hint: %s", errand.diag.message);
    }
    return false;
}

static struct sim_errand
change_of(struct simulation *simulation, enum change_kind kind, unsigned number)
{
    return sim_errand_of_change(kind, number, rng_next(simulation->rng));
}

/* Invited machines redeem their tokens, and all machines are made to fit the list. */
static void
follow_up(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        const struct member *listed = roster_find(simulation, i);
        if (listed != NULL && member_is_invited(listed)) {
            struct sim_errand errand = change_of(simulation, CHANGE_REDEEM, i);
            errand.change.member.invitation = listed->invitation;
            UNUSED(ask_primary(simulation, errand));
        }
    }
    roster_tend(simulation);
}

/* ---- members ---- */

/* Mostly a machine that is on the list, or is not, as wanted; now and then any. */
static unsigned
draw_machine(struct simulation *simulation, bool is_listed)
{
    unsigned number = 0;
    do {
        number = (unsigned)rng_below(simulation->rng, simulation->machine_count);
    } while ((roster_find(simulation, number) != NULL) != is_listed && !chance(simulation, 10));
    return number;
}

static unsigned
draw_member(struct simulation *simulation)
{
    const struct sim_member *primary = roster_primary(simulation);
    return primary != NULL && chance(simulation, 4) ? primary->number
                                                    : draw_machine(simulation, true);
}

static void
add_node(struct simulation *simulation, enum change_kind kind)
{
    struct sim_errand errand = change_of(simulation, kind, draw_machine(simulation, false));
    errand.change.member.stays_learner = chance(simulation, 4);
    if (simulation->options.plan == PLAN_SITES) {
        snprintf(errand.change.member.site, SITE_NAME_MAX, "%s",
                 chance(simulation, 2) ? STANDBY_SITE : FOUNDERS_SITE);
    }
    UNUSED(ask_primary(simulation, errand));
}

static void
change_node(struct simulation *simulation, enum change_kind kind)
{
    struct sim_errand errand = change_of(simulation, kind, draw_member(simulation));
    errand.change.member.peer_port += (uint16_t)rng_below(simulation->rng, 3);
    UNUSED(ask_primary(simulation, errand));
}

/* ---- sites ---- */

static bool
is_in_site(const struct simulation *simulation, unsigned number, const char *site)
{
    const struct member *listed = roster_find(simulation, number);
    return listed != NULL && strcmp(member_site(listed), site) == 0;
}

static const char *
site_without_primary(struct simulation *simulation)
{
    const struct sim_member *primary = roster_primary(simulation);
    return primary != NULL && is_in_site(simulation, primary->number, STANDBY_SITE)
               ? FOUNDERS_SITE
               : STANDBY_SITE;
}

static void
build_standby_site(struct simulation *simulation)
{
    for (unsigned i = simulation->options.member_count; i < simulation->machine_count; i++) {
        struct sim_errand errand = change_of(simulation, CHANGE_ADD, i);
        snprintf(errand.change.member.site, SITE_NAME_MAX, STANDBY_SITE);
        if (!ask_primary(simulation, errand)) {
            violate(simulation, "node %u cannot be added in calm weather", i + 1);
        }
    }
    do {
        follow_up(simulation);
        sleep_ns(RETRY_NS);
    } while (roster_unsettled(simulation) != 0);
}

/* The steps of cli/site.c: votes for the site, a switchover, no votes for the others. */
static void
switch_site(struct simulation *simulation, enum change_kind unused)
{
    const char *site = site_without_primary(simulation);
    struct sim_errand switchover = {0};
    UNUSED(unused);
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        struct sim_errand errand = change_of(simulation, CHANGE_PROMOTE, i);
        if (is_in_site(simulation, i, site) && ask_primary(simulation, errand)) {
            switchover = (struct sim_errand){.kind = SIM_SWITCHOVER, .change = errand.change};
        }
    }
    bool is_done = switchover.kind == SIM_SWITCHOVER && ask_primary(simulation, switchover);
    for (unsigned i = 0; i < simulation->machine_count && is_done; i++) {
        if (roster_find(simulation, i) != NULL && !is_in_site(simulation, i, site)) {
            is_done = ask_primary(simulation, change_of(simulation, CHANGE_DEMOTE, i));
        }
    }
    simulation->result->site_switch_count += is_done;
}

/* ---- forced recovery ---- */

/* One of the machines that the operator can still reach; NULL unless all of them are up. */
static struct sim_member *
draw_survivor(struct simulation *simulation)
{
    struct sim_member *drawn = NULL;
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        struct sim_member *member = &simulation->members[i];
        if (simulation->machines[i].survives && member->state != SIM_UP) {
            return NULL;
        }
        if (simulation->machines[i].survives && (drawn == NULL || chance(simulation, 2))) {
            drawn = member;
        }
    }
    return drawn;
}

/* After a lost answer the operator forces only the same node again: two forced nodes would be
 * two clusters. The report is noted before the command, whose effect may come first. */
static void
force_recovery(struct simulation *simulation, const char *site)
{
    uint64_t timeline = roster_timeline(simulation), forced_id = 0;
    for (unsigned i = 0; i < TRIES && roster_timeline(simulation) == timeline; i++) {
        struct sim_errand errand = {.kind = SIM_PLAN, .site = site};
        struct sim_member *member = draw_survivor(simulation);
        if (operator_ask(member, &errand) && errand.plan.log.timeline <= timeline &&
            (forced_id == 0 || forced_id == errand.plan.survivor.id)) {
            forced_id = errand.plan.survivor.id;
            simulation->branches[timeline + 1].report = errand.plan.log;
            errand.kind = SIM_FORCE;
            UNUSED(operator_ask(member, &errand));
        }
        sleep_ns(RETRY_NS);
    }
    simulation->force_is_open = forced_id != 0 && roster_timeline(simulation) == timeline;
}

/* Survivors must have data of the present timeline. The others may be anywhere on their way. */
static bool
may_force(struct simulation *simulation)
{
    simulation->force_is_open &= roster_unsettled(simulation) != 0;
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        const struct machine *machine = &simulation->machines[i];
        if (machine->survives && (roster_find(simulation, i)->id != machine->directory_id ||
                                  machine->timeline != roster_timeline(simulation))) {
            return false;
        }
    }
    return !simulation->force_is_open && roster_timeline(simulation) + 1 < TIMELINES_MAX;
}

/* The lost machines stay within reach of clients. With a majority they keep a primary of their
 * own, which goes on acknowledging until the links return. */
static void
lose_all_but_survivors(struct simulation *simulation, const char *site)
{
    if (may_force(simulation)) {
        bool loses_power = chance(simulation, 3);
        weather_split(simulation);
        for (unsigned i = 0; i < simulation->machine_count && loses_power; i++) {
            if (!simulation->machines[i].survives) {
                weather_crash(simulation, &simulation->members[i]);
            }
        }
        sleep_ns(SILENCE_NS);
        force_recovery(simulation, site);
        if (chance(simulation, 4)) {
            change_node(simulation, chance(simulation, 2) ? CHANGE_REMOVE : CHANGE_REPLACE);
        }
        sleep_ns(draw_ns(simulation, NS_PER_S));
    }
    weather_end_split(simulation);
}

static void
lose_site(struct simulation *simulation, enum change_kind unused)
{
    const char *site = site_without_primary(simulation);
    UNUSED(unused);
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        simulation->machines[i].survives = is_in_site(simulation, i, site);
    }
    lose_all_but_survivors(simulation, site);
}

static void
lose_quorum(struct simulation *simulation, enum change_kind unused)
{
    UNUSED(unused);
    for (unsigned i = 0; i < 2; i++) {
        unsigned number = draw_member(simulation);
        simulation->machines[number].survives =
            roster_find(simulation, number) != NULL && (i == 0 || chance(simulation, 3));
    }
    lose_all_but_survivors(simulation, "");
}

/* ---- turns ---- */

static const struct operation {
    void (*run)(struct simulation *simulation, enum change_kind kind);
    enum change_kind kind;
    unsigned weights[PLAN_COUNT];
} operations[] = {
    {add_node, CHANGE_ADD, {[PLAN_MEMBERS] = 6, [PLAN_SITES] = 2, [PLAN_UPGRADES] = 3}},
    {change_node, CHANGE_REMOVE, {[PLAN_MEMBERS] = 3, [PLAN_UPGRADES] = 1}},
    {change_node, CHANGE_PROMOTE, {[PLAN_MEMBERS] = 4}},
    {change_node, CHANGE_DEMOTE, {[PLAN_MEMBERS] = 2}},
    {change_node, CHANGE_REPLACE, {[PLAN_MEMBERS] = 2, [PLAN_SITES] = 1, [PLAN_UPGRADES] = 2}},
    {change_node, CHANGE_MOVE, {[PLAN_MEMBERS] = 2, [PLAN_SITES] = 1}},
    {.run = lose_quorum, .weights = {[PLAN_MEMBERS] = 2, [PLAN_UPGRADES] = 1}},
    {.run = switch_site, .weights = {[PLAN_SITES] = 4}},
    {.run = lose_site, .weights = {[PLAN_SITES] = 8}},
    {.run = upgrades_change_one, .weights = {[PLAN_UPGRADES] = 5}},
    {.run = upgrades_roll, .weights = {[PLAN_UPGRADES] = 8}},
    {.run = upgrades_finalize, .weights = {[PLAN_UPGRADES] = 2}},
};

static const struct operation *
draw_operation(struct simulation *simulation)
{
    const struct operation *drawn = NULL;
    unsigned total = 0;
    for (size_t i = 0; i < ARRAY_SIZE(operations); i++) {
        unsigned weight = operations[i].weights[simulation->options.plan];
        total += weight;
        drawn =
            weight > 0 && rng_below(simulation->rng, total) < weight ? &operations[i] : drawn;
    }
    return drawn;
}

/* No operation begins while a voter's lost disk is unnoticed: it could take the last vote that
 * the cluster can spare. */
void
operator_run(void *arg)
{
    struct simulation *simulation = arg;
    if (simulation->options.plan == PLAN_SITES) {
        build_standby_site(simulation);
    }
    simulation->is_built = true;
    for (;;) {
        sleep_ns(draw_ns(simulation, PAUSE_NS_MOST));
        if (!simulation->healing && roster_voters_have_disks(simulation)) {
            const struct operation *operation = draw_operation(simulation);
            simulation->operator_is_busy = true;
            operation->run(simulation, operation->kind);
            simulation->operator_is_busy = false;
        }
        if (simulation->healing || !chance(simulation, 4)) {
            follow_up(simulation);
        }
    }
}
