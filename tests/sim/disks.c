/* disks.c: disks that fail a sync, fill up, or lose writes that they had confirmed.
 *
 * A node may end because of these faults. Then only its process ends, as a server's does, and
 * the next one finds the page cache as the last one left it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#define FULL_NS_MOST (1500 * NS_PER_MS)
#define LAG_NS (150 * NS_PER_MS) /* less than any partition lasts */
#define LOST_BLOCKS_MOST 16

static struct sim_vfs *
disk_of(const struct sim_member *member)
{
    return sim_world_disk(member->world, member->number);
}

static void
crash_with(struct simulation *simulation, struct sim_member *member, enum sim_loss loss)
{
    sim_vfs_set_loss(disk_of(member), loss);
    weather_crash(simulation, member);
    sim_vfs_set_loss(disk_of(member), SIM_LOSS_BY_SEED);
}

void
disks_end_process(struct simulation *simulation, struct sim_member *member)
{
    crash_with(simulation, member, SIM_LOSS_PROCESS);
}

/* ---- a sync that fails ---- */

/* The disk then takes no write until the node has ended, and so no mark of damage either. */
void
disks_fail_sync(struct simulation *simulation, struct sim_member *member)
{
    simulation->has_ordered_failed_sync = true;
    sim_vfs_break_at_sync(disk_of(member), 1 + rng_below(simulation->rng, 10));
}

/* What the next run has trusted shows only when the cache is gone. */
static void
end_after_failed_sync(struct simulation *simulation, struct sim_member *member)
{
    simulation->result->failed_sync_count++;
    disks_end_process(simulation, member);
    if (!simulation->healing && chance(simulation, 2)) {
        sim_world_power_off_at_sync(simulation->world, member->number,
                                    20 + rng_below(simulation->rng, 30));
    }
}

/* ---- a disk that is full ---- */

static void
make_room(void *arg)
{
    sim_vfs_limit(disk_of(arg), UINT64_MAX);
}

/* With an administrator, half of the disks keep some space: any power of two up to more than
 * the highest threshold of a node. */
void
disks_fill(struct simulation *simulation, struct sim_member *member)
{
    uint64_t left = simulation->options.has_administrator && chance(simulation, 2)
                        ? (uint64_t)1 << (20 + rng_below(simulation->rng, 11))
                        : 0;
    sim_vfs_limit(disk_of(member), sim_vfs_used_bytes(disk_of(member)) + left);
    simulation->result->full_disk_count++;
    sim_world_at(simulation->world, draw_ns(simulation, FULL_NS_MOST), make_room, member);
}

/* ---- writes that are lost ---- */

/* A mark that is synced in the background covers a lost write only once it is on the disk. */
static void
lose_log_end(void *arg)
{
    struct simulation *simulation = arg;
    unsigned count = simulation->machine_count, turn = chance(simulation, 2) ? 1 : 0;
    struct sim_member *member = &simulation->members[(simulation->lagging + 1 + turn) % count];
    if (simulation->healing || member->state != SIM_UP || !roster_spares_a_disk(simulation)) {
        return;
    }
    bool has_limit = member->options.mark_sync_interval_ms > 0;
    sim_vfs_set_loss(disk_of(member), has_limit ? SIM_LOSS_NONE : SIM_LOSS_BY_SEED);
    sim_member_lose_log_end(member, 1 + (unsigned)rng_below(simulation->rng, LOST_BLOCKS_MOST));
    crash_with(simulation, member, SIM_LOSS_BY_SEED);
    simulation->machines[member->number].has_lost_log = true;
    simulation->result->lost_write_count++;
    if (!chance(simulation, 4)) {
        weather_crash_all(simulation); /* and the other copy stays away */
        weather_isolate(simulation, (simulation->lagging + 2 - turn) % count);
    }
}

/* One member falls behind first, so that the lost entries may have a single other copy. An
 * operator could take that copy away, so this happens only where the members are fixed. */
void
disks_lose_writes(struct simulation *simulation, struct sim_member *lagging)
{
    if (!plan_changes_members(simulation->options.plan)) {
        simulation->lagging = lagging->number;
        weather_isolate(simulation, lagging->number);
        sim_world_at(simulation->world, LAG_NS, lose_log_end, simulation);
    }
}

/* ---- after each step ---- */

/* Why the node has ended or does not start; NULL: neither. */
static const struct diag *
failure_of(const struct sim_member *member)
{
    return member->state == SIM_REFUSED    ? &member->diag
           : sim_member_is_damaged(member) ? node_fault(member->node)
                                           : NULL;
}

static void
mend(struct sim_member *member)
{
    make_room(member);
    if (!sim_world_is_off(member->world, member->number)) {
        sim_vfs_power_on(disk_of(member));
    }
}

void
disks_watch(struct simulation *simulation, struct sim_member *member)
{
    struct machine *machine = &simulation->machines[member->number];
    const struct diag *failure = failure_of(member);
    if (failure != NULL && sim_vfs_is_broken(disk_of(member))) {
        end_after_failed_sync(simulation, member);
    } else if (failure != NULL && failure->status == STATUS_LIMIT &&
               simulation->result->full_disk_count > 0) {
        disks_end_process(simulation, member);
    } else if (member->state == SIM_REFUSED && failure->status == STATUS_CORRUPT &&
               machine->has_lost_log) { /* its root needs the lost entries: a resync */
        member->state = SIM_DOWN;
        machine->has_lost_log = false;
        roster_lose_disk(simulation, member);
    }
    if (member->state == SIM_DOWN) {
        mend(member);
    } else if (member->node != NULL && !sim_member_log_is_short(member)) {
        machine->has_lost_log = false;
    }
}

void
disks_clear(struct simulation *simulation, struct sim_member *member)
{
    make_room(member);
    sim_vfs_break_at_sync(disk_of(member), 0);
    if (member->state != SIM_DOWN && sim_vfs_is_broken(disk_of(member))) {
        end_after_failed_sync(simulation, member);
    }
}
