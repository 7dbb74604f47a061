/* last_room.c: a few blocks that are put aside for the day when the disk is full.
 *
 * Freeing slots takes room: a dropped table needs a new root, and a dropped snapshot a new list
 * of pins. A replica must apply the log, so its pages can use up the last byte before that.
 * Each of the two has blocks of its own, because a checkpoint that fails uses up all it gets.
 * The blocks belong to files without names, so a crash leaves nothing behind.
 * Thread: the one that is between pages__begin_run() and pages__end_run().
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/checkpoint/checkpoint_internal.h"

#include <limits.h>
#include <stdio.h>

#define ROOT_BYTES ((uint64_t)2 << 20)
#define PINS_BYTES ((uint64_t)64 << 10)
/* Each takes a quarter of what is free at most, so a release is not taken back at once. */
#define FREE_SHARE_MAX 4u

void
last_room__release(struct vfs_file **room_io)
{
    vfs_close(*room_io);
    *room_io = NULL;
}

static void
keep(struct pages *pages, struct vfs_file **room_io, uint64_t size)
{
    struct vfs *vfs = pages->slots.vfs;
    struct vfs_space space;
    char path[PATH_MAX];
    if (*room_io != NULL || !vfs_space(vfs, pages->dir, &space) ||
        space.free_bytes / FREE_SHARE_MAX < size) {
        return;
    }
    snprintf(path, sizeof(path), "%s/last_room", pages->dir);
    if (vfs_open(vfs, path, VFS_WRITE | VFS_CREATE, room_io, NULL) != STATUS_OK ||
        vfs_remove(vfs, path, NULL) != STATUS_OK ||
        vfs_allocate(*room_io, 0, size, NULL) != STATUS_OK) {
        last_room__release(room_io); /* the next checkpoint tries again */
    }
}

void
last_room__keep(struct pages *pages)
{
    keep(pages, &pages->room_for_pins, PINS_BYTES);
    keep(pages, &pages->room_for_root, ROOT_BYTES);
}
