/* timelines.c: the one true state at each position, and what a forced recovery may lose.
 *
 * Each timeline has its own truths, but inherits those that the recovery reported as known. A
 * client's answer is stamped with the timeline of its node and with the last entry that was
 * applied there. An acknowledged transfer may vanish only if a report left that entry out.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdlib.h>
#include <string.h>

static struct truth *
truth_at(struct simulation *simulation, uint64_t timeline, uint64_t index)
{
    while (timeline > 0 && index <= simulation->branches[timeline].report.agreed_index) {
        timeline--;
    }
    struct branch *branch = &simulation->branches[timeline];
    if (index >= branch->truth_capacity) {
        uint64_t old = branch->truth_capacity;
        branch->truth_capacity = MAX(index + 1, MAX((uint64_t)4096, old * 2));
        branch->truths = realloc(branch->truths, branch->truth_capacity * sizeof(struct truth));
        ASSERT(branch->truths != NULL);
        memset(&branch->truths[old], 0, (branch->truth_capacity - old) * sizeof(struct truth));
    }
    return &branch->truths[index];
}

/* The first member to reach a position sets its truth. */
void
timelines_watch(struct simulation *simulation, struct sim_member *member)
{
    struct machine *machine = &simulation->machines[member->number];
    ASSERT(machine->timeline < TIMELINES_MAX);
    uint64_t newest = sim_member_hashed_index(member);
    for (uint64_t at = machine->hashed_index + 1; at <= newest; at++) {
        struct hash128 hash;
        if (!sim_member_hash_at(member, at, &hash)) {
            continue; /* before this life */
        }
        struct truth *truth = truth_at(simulation, machine->timeline, at);
        if (!truth->known) {
            *truth = (struct truth){.known = true, .hash = hash};
        } else if (truth->hash.low != hash.low || truth->hash.high != hash.high) {
            violate(simulation, "node %u differs from the others at position %llu",
                    member->number + 1, (unsigned long long)at);
        }
    }
    machine->hashed_index = newest;
    struct stamp *top = &simulation->branches[machine->timeline].top;
    if (sim_member_applied_index(member) > top->index) {
        *top = (struct stamp){.timeline = machine->timeline,
                              .index = sim_member_applied_index(member),
                              .term = sim_member_applied_term(member)};
    }
}

bool
timelines_may_lose(const struct simulation *simulation, struct stamp told)
{
    for (uint64_t i = told.timeline + 1; i <= roster_timeline(simulation); i++) {
        const struct log_survey *report = &simulation->branches[i].report;
        if (told.index > report->agreed_index &&
            (told.index > report->last_index || told.term != report->last_term)) {
            return true;
        }
    }
    return false;
}

uint64_t
timelines_uncertain_count(const struct simulation *simulation, uint64_t timeline)
{
    uint64_t count = 0;
    for (uint64_t i = timeline + 1; i <= roster_timeline(simulation); i++) {
        count += simulation->branches[i].report.uncertain_count;
    }
    return count;
}
