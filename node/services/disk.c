/* disk.c: see disk.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/disk.h"
#include "node/services/services.h"
#include "storage/page/tablespaces.h"
#include "storage/store_room.h"

#include <limits.h>
#include <stdio.h>

#define STEPS_IN_RESERVE 8U
#define NEAR_FACTOR 16U /* within so many reserves it is looked at more often */
#define LOOK_NS ((int64_t)1000 * 1000 * 1000)
#define LOOK_NEAR_NS (LOOK_NS / 20)

struct disk {
    struct services *services;
};

struct disk *
disk_new(struct services *services)
{
    struct disk *disk = arena_new(&services->arena, struct disk);
    disk->services = services;
    return disk;
}

static struct volume *
data_volume(const struct disk *disk)
{
    return store_volume(disk->services->store);
}

bool
disk_is_low(const struct disk *disk)
{
    return volume_refuses_growth(data_volume(disk));
}

/* The log and the pages may each have a volume of their own. */
bool
disk_space(const struct disk *disk, struct vfs_space *space_out)
{
    static const char *const folders[] = {"", "/wal", "/pages"};
    *space_out = (struct vfs_space){.free_bytes = UINT64_MAX};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        char path[PATH_MAX];
        struct vfs_space space;
        snprintf(path, sizeof(path), "%s%s", disk->services->settings.paths_data_dir,
                 folders[i]);
        if (vfs_space(disk->services->env.vfs, path, &space) &&
            space.free_bytes < space_out->free_bytes) {
            *space_out = space;
        }
    }
    return space_out->free_bytes != UINT64_MAX;
}

static uint64_t
least_free_bytes(const struct disk *disk)
{
    struct vfs_space space;
    return disk_space(disk, &space) ? space.free_bytes : UINT64_MAX;
}

bool
disk_takes_checkpoint(const struct disk *disk)
{
    return vfs_free_bytes(disk->services->env.vfs, disk->services->settings.paths_data_dir) >=
           volume_floor(data_volume(disk), USE_FETCH);
}

uint64_t
disk_lacks_for_restart(const struct disk *disk)
{
    struct pages_stats stats;
    pages_stats(store_pages(disk->services->store), &stats);
    uint64_t wanted = volume_floor(data_volume(disk), USE_RESTART) +
                      stats.dirty_pages * (uint64_t)disk->services->settings.storage_page_size;
    uint64_t left = least_free_bytes(disk);
    return wanted - MIN(wanted, left);
}

uint64_t
disk_step_pages(const struct disk *disk)
{
    return data_volume(disk)->reserve_bytes / STEPS_IN_RESERVE /
           (uint64_t)disk->services->settings.storage_page_size;
}

bool
disk_wants_checkpoint(const struct disk *disk)
{
    struct pages_stats stats;
    pages_stats(store_pages(disk->services->store), &stats);
    uint64_t dirty_bytes =
        stats.dirty_pages * (uint64_t)disk->services->settings.storage_page_size;
    return stats.dirty_pages + stats.placed_count >= disk_step_pages(disk) / 2 &&
           least_free_bytes(disk) < volume_floor(data_volume(disk), USE_REWRITE) + dirty_bytes;
}

/* A node under repair has no thread for checkpoints. */
static void
set_room_for_pages(struct disk *disk)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/pages", disk->services->settings.paths_data_dir);
    uint64_t left = vfs_free_bytes(disk->services->env.vfs, path);
    uint64_t kept = volume_floor(data_volume(disk), USE_CHECKPOINT);
    if (!store_is_under_repair(disk->services->store)) {
        store_set_room(disk->services->store, left - MIN(left, kept));
    }
}

/* Admits or refuses growth by what is left. Returns when to look again. */
static int64_t
look(struct disk *disk)
{
    uint64_t reserve = data_volume(disk)->reserve_bytes;
    uint64_t left = least_free_bytes(disk);
    if (volume_note(data_volume(disk), left)) {
        if (disk_is_low(disk)) {
            log_warning(&disk->services->log, "node",
                        "the disk is nearly full: %llu MiB are left, growth is refused (53100)",
                        (unsigned long long)(left >> 20));
        } else {
            log_info(&disk->services->log, "node", "the disk has room again: %llu MiB are left",
                     (unsigned long long)(left >> 20));
        }
    }
    set_room_for_pages(disk);
    uint64_t elsewhere = pages_watch_tablespaces(store_pages(disk->services->store));
    cluster_note_trouble(disk->services->cluster, TROUBLE_TABLESPACE,
                         pages_any_tablespace_full(store_pages(disk->services->store)));
    return left < reserve * NEAR_FACTOR || elsewhere < reserve ? LOOK_NEAR_NS : LOOK_NS;
}

void
disk_watch_run(struct disk *disk)
{
    struct scheduler *scheduler = disk->services->scheduler;
    while (scheduler_sleep(scheduler, TASK_WATCH, look(disk))) {
        scheduler_wake(scheduler, TASK_CHECKPOINT); /* so more often when space is short */
        scheduler_run_steps(scheduler, TASK_WATCH);
    }
    store_set_room(disk->services->store, UINT64_MAX); /* apply outlives the checkpoint task */
}
