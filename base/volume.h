/* volume.h: how full a volume is, and which work may still write to it.
 *
 * Each volume of a node has a reserve, and a level that follows from its free space. Each use
 * of space goes on down to one level. The two tables in volume.c hold all such thresholds.
 *
 * Promises: growth, once refused, is admitted again only well above the point where it stopped,
 *           so that the state does not flutter.
 * Does not: measure. node/services/disk.c does that for all volumes, and tells volume_note().
 * Thread:   initialisation before any other thread; volume_note() on one thread; the rest on
 *           any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

enum volume_use {
    USE_MOVE,       /* pages of a table that moves here from another volume */
    USE_REWRITE,    /* pages that VACUUM FULL and its like change, between two checkpoints */
    USE_GROWTH,     /* new rows, index builds and temporary files */
    USE_RESTART,    /* the last checkpoint before a planned restart */
    USE_FETCH,      /* a checkpoint that comes from another node */
    USE_CHECKPOINT, /* pages that DELETE, vacuum and apply change */
};

struct volume {
    uint64_t reserve_bytes;
    uint64_t resume_bytes; /* refused growth is admitted again from so much free space on */
    atomic_bool refuses_growth;
};

/* The data directory takes log a whole segment at a time, so its reserve is a few segments. */
void volume_init_for_data(struct volume *volume, uint64_t log_segment_bytes);
void volume_init_for_tablespace(struct volume *volume);

/* Takes a measurement. Returns true if volume_refuses_growth() has changed. */
bool volume_note(struct volume *volume, uint64_t free_bytes);

static inline bool
volume_refuses_growth(const struct volume *volume)
{
    return atomic_load_explicit(&volume->refuses_growth, memory_order_relaxed);
}

/* Returns the free space that the use must leave. */
uint64_t volume_floor(const struct volume *volume, enum volume_use use);
