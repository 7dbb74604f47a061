/* upgrades.c: machines change between 0.6.1, 0.6.2 and 1.0.0, and the cluster is finalized.
 *
 * A node knows only the formats of its machine's release, so it fails at any other as that
 * binary would. This file excuses one such failure: the node is older than a version that was
 * rightly finalized, and names it. The checks of roster.c and simulation.c see all others.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/releases/formats.h"
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <string.h>

#define POLL_NS (50 * NS_PER_MS)
#define POLLS_MOST 20U

static const struct release minor = RELEASE_0_6_2, major = RELEASE_1_0_0;
static const struct release *const releases[] = {&this_release, &minor, &major};

/* The canaries: releases that take their new format for one that 0.6.1 reads. */
static const struct release early_entries = {.version = RELEASE_NUMBER(1, 0, 0),
                                             .upgrades_from = RELEASE_FIRST,
                                             .entry_formats = SECOND_FORMAT(RELEASE_FIRST),
                                             .page_formats = &first_format};
static const struct release early_pages = {.version = RELEASE_NUMBER(1, 0, 0),
                                           .upgrades_from = RELEASE_FIRST,
                                           .entry_formats = &first_format,
                                           .page_formats = SECOND_FORMAT(RELEASE_FIRST)};

static const struct release *
release_at(const struct simulation *simulation, size_t place)
{
    enum canary canary = place == 0 ? CANARY_NONE : simulation->options.canary;
    return canary == CANARY_EARLY_ENTRY_FORMAT  ? &early_entries
           : canary == CANARY_EARLY_PAGE_FORMAT ? &early_pages
                                                : releases[place];
}

/* A run is short, so it mostly begins in the middle of an upgrade. A cluster is founded at the
 * version of its oldest founder. Spare machines have 0.6.1. */
void
upgrades_draw_founders(struct simulation *simulation)
{
    size_t older = chance(simulation, 4);
    size_t newer = older + 1 + (older == 0 && chance(simulation, 2));
    for (unsigned i = 0; i < simulation->options.member_count; i++) {
        simulation->members[i].release =
            release_at(simulation, i == 0 || chance(simulation, 3) ? older : newer);
    }
    simulation->finalized_version = release_at(simulation, older)->version;
}

/* ---- after each step ---- */

/* The finalized release that a node asks for in its last words; or NULL. */
static const struct release *
release_needed(const struct simulation *simulation, const struct diag *why)
{
    for (size_t i = 0; i < ARRAY_SIZE(releases) && why->status == STATUS_UNSUPPORTED; i++) {
        const struct release *release = release_at(simulation, i);
        char words[64];
        snprintf(words, sizeof(words), "needs RustyDB %s ",
                 release_text(release->version).text);
        if (release->version <= simulation->finalized_version &&
            strstr(why->message, words) != NULL) {
            return release;
        }
    }
    return NULL;
}

void
upgrades_watch(struct simulation *simulation, struct sim_member *member)
{
    struct simulation_result *result = simulation->result;
    result->cluster_version = MAX(result->cluster_version, sim_member_cluster_version(member));
    if (result->cluster_version > simulation->finalized_version) {
        violate(simulation, "node %u has cluster version %s, which not all members ran",
                member->number + 1, release_text(result->cluster_version).text);
    }
    const struct diag *why = member->state == SIM_REFUSED    ? &member->diag
                             : sim_member_is_damaged(member) ? node_fault(member->node)
                                                             : NULL;
    const struct release *needed = why == NULL ? NULL : release_needed(simulation, why);
    if (needed != NULL) {
        member->release = needed;
        result->too_old_count++;
        weather_crash(simulation, member);
    }
}

/* ---- operations ---- */

static bool
has_joined(const struct simulation *simulation, unsigned number)
{
    const struct member *listed = roster_find(simulation, number);
    return listed != NULL && !member_is_invited(listed);
}

static bool
is_calm(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        const struct sim_member *member = &simulation->members[i];
        if (has_joined(simulation, i) &&
            (member->state != SIM_UP || sim_member_changes_release(member))) {
            return false;
        }
    }
    return roster_primary(simulation) != NULL &&
           sim_world_now_ns(simulation->world) >= simulation->partition_end_ns;
}

/* A command waits seconds for a silent member, so the operator mostly waits for calm, as the
 * CLI does, and gives the command up without it. */
static bool
is_time_to_ask(struct simulation *simulation)
{
    if (chance(simulation, 10)) {
        return true;
    }
    for (unsigned i = 0; i < POLLS_MOST && !is_calm(simulation); i++) {
        sleep_ns(POLL_NS);
    }
    sleep_ns(2 * POLL_NS); /* for a node that has just started to connect */
    return is_calm(simulation);
}

/* By hand there is no check and no last checkpoint: the other binary recovers from the log. By
 * command the node checks the step, and may refuse. */
static void
change(struct simulation *simulation, struct sim_member *member, const struct release *release)
{
    uint32_t before = member->release->version;
    if (release->version == before) {
        return;
    }
    if (chance(simulation, 5) || !is_time_to_ask(simulation)) {
        weather_crash(simulation, member);
        member->release = release;
    } else {
        struct sim_errand errand = {
            .kind = SIM_UPGRADE, .release = release, .accepts_downtime = chance(simulation, 2)};
        UNUSED(operator_ask(member, &errand));
    }
    simulation->result->upgrade_count += member->release->version > before;
    simulation->result->rollback_count += member->release->version < before;
}

static void
change_all(struct simulation *simulation, const struct release *release)
{
    uint64_t first = rng_below(simulation->rng, simulation->machine_count);
    for (unsigned i = 0; i < simulation->machine_count && !simulation->healing; i++) {
        unsigned number = (unsigned)(first + i) % simulation->machine_count;
        if (has_joined(simulation, number)) {
            change(simulation, &simulation->members[number], release);
        }
    }
}

/* Any machine to any release, also to one that is too old. */
void
upgrades_change_one(struct simulation *simulation, enum change_kind unused)
{
    UNUSED(unused);
    uint64_t number = rng_below(simulation->rng, simulation->machine_count);
    change(simulation, &simulation->members[number],
           release_at(simulation, rng_below(simulation->rng, ARRAY_SIZE(releases))));
}

/* The operator asks whatever the machines run. The right to succeed is noted before the
 * command, whose effect may come first, or long after a lost answer. */
void
upgrades_finalize(struct simulation *simulation, enum change_kind unused)
{
    UNUSED(unused);
    if (!is_time_to_ask(simulation)) {
        return;
    }
    uint32_t oldest = UINT32_MAX;
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        if (has_joined(simulation, i)) {
            oldest = MIN(oldest, simulation->members[i].release->version);
        }
    }
    simulation->finalized_version = MAX(simulation->finalized_version, oldest);
    struct sim_errand errand = {.kind = SIM_FINALIZE};
    UNUSED(operator_ask(roster_primary(simulation), &errand));
}

static bool
is_run_by_a_member(const struct simulation *simulation, const struct release *release)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        if (has_joined(simulation, i) &&
            simulation->members[i].release->version == release->version) {
            return true;
        }
    }
    return false;
}

/* All members go to the newest release that one of them runs, or to the next; then finalize.
 * One time in four they go back to the cluster version instead. */
void
upgrades_roll(struct simulation *simulation, enum change_kind unused)
{
    const struct simulation_result *result = simulation->result;
    size_t from = 0, last = ARRAY_SIZE(releases) - 1;
    while (releases[from]->version < result->cluster_version) {
        from++;
    }
    size_t to = is_run_by_a_member(simulation, releases[last]) ? last : MIN(from + 1, last);
    const struct release *target = release_at(simulation, to);
    if (chance(simulation, 4)) {
        change_all(simulation, release_at(simulation, from));
        return;
    }
    for (unsigned i = 0;
         i < 4 && result->cluster_version < target->version && !simulation->healing; i++) {
        change_all(simulation, target);
        upgrades_finalize(simulation, unused);
    }
}
