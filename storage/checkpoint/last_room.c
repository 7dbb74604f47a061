/* last_room.c: a few blocks that are put aside on a nearly full disk.
 *
 * Freeing slots takes room: a dropped table needs a new root, and a dropped snapshot a new list
 * of pins. A replica must apply the log, so its pages can use up the last byte before that.
 * The blocks belong to a file without a name, so a crash leaves nothing behind.
 * Thread: the one that is between pages__begin_run() and pages__end_run().
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/checkpoint/checkpoint_internal.h"

#include <limits.h>
#include <stdio.h>

#define LAST_ROOM_BYTES ((uint64_t)2 << 20)
/* It takes a quarter of what is free at most, so a release is not taken back at once. */
#define FREE_SHARE_MAX 4u

void
last_room__release(struct pages *pages)
{
    vfs_close(pages->last_room);
    pages->last_room = NULL;
}

void
last_room__keep(struct pages *pages)
{
    struct vfs *vfs = pages->slots.vfs;
    if (!atomic_load(&pages->slots.disk_is_low)) {
        last_room__release(pages);
        return;
    }
    if (pages->last_room != NULL ||
        vfs_free_bytes(vfs, pages->dir) / FREE_SHARE_MAX < LAST_ROOM_BYTES) {
        return;
    }
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/last_room", pages->dir);
    if (vfs_open(vfs, path, VFS_WRITE | VFS_CREATE, &pages->last_room, NULL) != STATUS_OK ||
        vfs_remove(vfs, path, NULL) != STATUS_OK ||
        vfs_allocate(pages->last_room, 0, LAST_ROOM_BYTES, NULL) != STATUS_OK) {
        last_room__release(pages); /* the next checkpoint tries again */
    }
}
