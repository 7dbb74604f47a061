/* disk.h: measures the free space of this node's volumes, and admits work by it.
 *
 * base/volume.h has the levels and what may go on at each. storage/store_room.h paces the work
 * that changes pages.
 *
 * Thread:   any that may block; disk_is_low() on any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/vfs.h"

struct disk;
struct services;

struct disk *disk_new(struct services *services);
/* TASK_WATCH: measures the space, and runs that task's steps, until the node stops. */
void disk_watch_run(struct disk *disk);

/* Is growth refused? */
bool disk_is_low(const struct disk *disk);
/* Of the node's file system that has the least free space. False: it cannot be known. */
bool disk_space(const struct disk *disk, struct vfs_space *space_out);
/* May more of a fetched checkpoint be written? */
bool disk_takes_checkpoint(const struct disk *disk);
/* Work that rewrites pages asks disk_wants_checkpoint() after each step of so many pages. */
uint64_t disk_step_pages(const struct disk *disk);
/* Are the second copies of changed pages about to stop writers? */
bool disk_wants_checkpoint(const struct disk *disk);
/* Bytes that must be freed so that a last checkpoint fits besides the reserve; 0: it fits. */
uint64_t disk_lacks_for_restart(const struct disk *disk);
