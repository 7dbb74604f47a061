/* roster.c: who the members are, and the machines that must match that list.
 *
 * The roster is the latest agreed list that any member has shown. The operator only asks for
 * changes; whatever became of a request, roster_tend() then makes the machines fit the list.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <string.h>

const struct member *
roster_find(const struct simulation *simulation, unsigned number)
{
    char name[NODE_NAME_MAX];
    snprintf(name, sizeof(name), "n%u", number + 1);
    return members_find_name(&simulation->roster.members, name);
}

uint64_t
roster_timeline(const struct simulation *simulation)
{
    return simulation->roster.members.timeline.count;
}

struct sim_member *
roster_primary(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        struct sim_member *member = &simulation->members[i];
        if (member->state == SIM_UP && !member->busy && sim_member_is_primary(member) &&
            simulation->machines[i].timeline == roster_timeline(simulation)) {
            return member;
        }
    }
    return NULL;
}

/* ---- after each step ---- */

/* A forced recovery may bring a node back on the list that has already heard of its removal. */
static void
check_dismissal(struct simulation *simulation, unsigned number)
{
    const struct member *listed = roster_find(simulation, number);
    if (listed != NULL && roster_timeline(simulation) == 0 &&
        strcmp(listed->invitation.key, simulation->machines[number].key) == 0) {
        violate(simulation, "node %u stops, though it was neither removed nor replaced",
                number + 1);
    }
}

/* A node without a root from before the fork keeps its data, and asks for a resync. */
static void
check_refusal(struct simulation *simulation, struct sim_member *member)
{
    if (roster_timeline(simulation) == 0 || member->diag.status != STATUS_CONFLICT ||
        strstr(member->diag.message, "forced recovery") == NULL) {
        violate(simulation, "node %u does not start: %s; while %s", member->number + 1,
                member->diag.message, member->diag.while_chain);
        return;
    }
    if (simulation->options.verbose) {
        fprintf(stderr, "n%u needs a resync: %s\n", member->number + 1, member->diag.detail);
    }
    member->state = SIM_DOWN;
    roster_lose_disk(simulation, member);
    simulation->result->resync_count++;
}

void
roster_watch(struct simulation *simulation, struct sim_member *member)
{
    struct machine *machine = &simulation->machines[member->number];
    if (member->state == SIM_REFUSED) {
        check_refusal(simulation, member);
    }
    if (member->node == NULL) {
        machine->timeline = 0;
        return;
    }
    const struct membership *list = sim_member_list(member);
    machine->timeline = list->members.timeline.count;
    machine->directory_id = sim_member_id(member);
    machine->has_open_change = sim_member_has_open_change(member);
    if (membership_precedes(&simulation->roster, &list->members, list->index)) {
        simulation->roster = *list;
    }
    if (sim_member_is_dismissed(member)) {
        check_dismissal(simulation, member->number);
    }
}

/* ---- is all in place? ---- */

static bool
has_its_directory(const struct simulation *simulation, unsigned number)
{
    return roster_find(simulation, number)->id == simulation->machines[number].directory_id;
}

bool
roster_voters_have_disks(const struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        const struct member *listed = roster_find(simulation, i);
        if (listed != NULL && listed->voter && !has_its_directory(simulation, i)) {
            return false;
        }
    }
    return true;
}

unsigned
roster_unsettled(const struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        const struct member *listed = roster_find(simulation, i);
        const struct machine *machine = &simulation->machines[i];
        bool is_up = simulation->members[i].node != NULL;
        if (listed != NULL && (!has_its_directory(simulation, i) || machine->has_lost_log ||
                               listed->voter == listed->stays_learner ||
                               machine->has_open_change || listed->peer_port != machine->port ||
                               (is_up && machine->timeline != roster_timeline(simulation)))) {
            return i + 1;
        }
    }
    return 0;
}

bool
roster_spares_a_disk(const struct simulation *simulation)
{
    return !simulation->operator_is_busy && roster_unsettled(simulation) == 0 &&
           members_voter_count(&simulation->roster.members) >= 3;
}

/* ---- making machines fit ---- */

void
roster_lose_disk(struct simulation *simulation, struct sim_member *member)
{
    sim_member_lose_disk(member);
    simulation->machines[member->number].directory_id = 0;
    simulation->machines[member->number].root_index = 0;
}

static void
tend(struct simulation *simulation, struct sim_member *member, const struct member *listed)
{
    struct machine *machine = &simulation->machines[member->number];
    bool is_new = strcmp(machine->key, listed->invitation.key) != 0 &&
                  !has_its_directory(simulation, member->number);
    if (is_new || machine->port != listed->peer_port) {
        weather_crash(simulation, member);
        sim_member_configure(member, &simulation->roster.members);
    }
    if (is_new) {
        roster_lose_disk(simulation, member);
    }
    memcpy(machine->key, listed->invitation.key, sizeof(machine->key));
    machine->port = listed->peer_port;
    machine->is_in_service = true;
}

void
roster_tend(struct simulation *simulation)
{
    for (unsigned i = 0; i < simulation->machine_count; i++) {
        const struct member *listed = roster_find(simulation, i);
        if (listed != NULL && !member_is_invited(listed)) {
            tend(simulation, &simulation->members[i], listed);
        }
    }
}
