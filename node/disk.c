/* disk.c: how much room the disk of this node has, and growth refused before there is none.
 *
 * The reserve is for what must go on: checkpoints, the log of DELETE and DROP, a new term. It
 * is a few log segments, for the log takes a whole one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/node_internal.h"
#include "storage/store_room.h"

#include <limits.h>
#include <stdio.h>

#define RESERVE_SEGMENTS 4U
#define STEPS_IN_RESERVE 8U
#define NEAR_FACTOR 16U /* within so many reserves it is looked at more often */
#define LOOK_NS ((int64_t)1000 * 1000 * 1000)
#define LOOK_NEAR_NS (LOOK_NS / 20)

/* The log and the pages may each have a volume of their own. */
bool
disk_space(const struct node *node, struct vfs_space *space_out)
{
    static const char *const folders[] = {"", "/wal", "/pages"};
    *space_out = (struct vfs_space){.free_bytes = UINT64_MAX};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        char path[PATH_MAX];
        struct vfs_space space;
        snprintf(path, sizeof(path), "%s%s", node->settings.paths_data_dir, folders[i]);
        if (vfs_space(node->env.vfs, path, &space) &&
            space.free_bytes < space_out->free_bytes) {
            *space_out = space;
        }
    }
    return space_out->free_bytes != UINT64_MAX;
}

static uint64_t
least_free_bytes(const struct node *node)
{
    struct vfs_space space;
    return disk_space(node, &space) ? space.free_bytes : UINT64_MAX;
}

static uint64_t
reserve_bytes(const struct node *node)
{
    return RESERVE_SEGMENTS * ((uint64_t)node->settings.wal_max_segment_mb << 20);
}

uint64_t
disk_reserve_for_move(const struct node *node)
{
    return 2 * reserve_bytes(node);
}

bool
disk_takes_checkpoint(const struct node *node)
{
    return vfs_free_bytes(node->env.vfs, node->settings.paths_data_dir) >=
           reserve_bytes(node) / 2;
}

uint64_t
disk_lacks_for_restart(const struct node *node)
{
    struct pages_stats stats;
    pages_stats(store_pages(node->store), &stats);
    uint64_t wanted =
        reserve_bytes(node) + stats.dirty_pages * (uint64_t)node->settings.storage_page_size;
    uint64_t left = least_free_bytes(node);
    return wanted - MIN(wanted, left);
}

uint64_t
disk_step_pages(const struct node *node)
{
    return reserve_bytes(node) / STEPS_IN_RESERVE / (uint64_t)node->settings.storage_page_size;
}

bool
disk_wants_checkpoint(const struct node *node)
{
    struct pages_stats stats;
    pages_stats(store_pages(node->store), &stats);
    uint64_t dirty_bytes = stats.dirty_pages * (uint64_t)node->settings.storage_page_size;
    return stats.dirty_pages + stats.placed_count >= disk_step_pages(node) / 2 &&
           least_free_bytes(node) < disk_reserve_for_move(node) + dirty_bytes;
}

/* The log may share the volume, so a segment and a half stay free. A node under repair has no
 * thread for checkpoints. */
static void
set_room_for_pages(struct node *node)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/pages", node->settings.paths_data_dir);
    uint64_t left = vfs_free_bytes(node->env.vfs, path);
    uint64_t kept = reserve_bytes(node) / RESERVE_SEGMENTS * 3 / 2;
    if (!store_is_under_repair(node->store)) {
        store_set_room(node->store, left - MIN(left, kept));
    }
}

int64_t
disk_look(struct node *node)
{
    uint64_t reserve = reserve_bytes(node);
    uint64_t left = least_free_bytes(node);
    /* It ends a little later than it begins, so that it does not flutter. */
    uint64_t enough = node->disk_is_low ? reserve + reserve / 4 : reserve;
    bool low = left < enough;
    if (low != node->disk_is_low) {
        node->disk_is_low = low;
        store_refuse_growth(node->store, low);
        if (low) {
            log_warning(&node->log, "node",
                        "the disk is nearly full: %llu MiB are left, growth is refused (53100)",
                        (unsigned long long)(left >> 20));
        } else {
            log_info(&node->log, "node", "the disk has room again: %llu MiB are left",
                     (unsigned long long)(left >> 20));
        }
    }
    set_room_for_pages(node);
    uint64_t elsewhere = pages_watch_tablespaces(store_pages(node->store));
    return left < reserve * NEAR_FACTOR || elsewhere < reserve ? LOOK_NEAR_NS : LOOK_NS;
}
