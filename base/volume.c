/* volume.c: see volume.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/volume.h"

#define RESERVE_SEGMENTS 4U
#define TABLESPACE_RESERVE_BYTES ((uint64_t)4 << 20)

enum volume_level {
    VOLUME_NORMAL,
    VOLUME_THROTTLED, /* optional work stops, or frees what it has used before it goes on */
    VOLUME_NO_GROWTH, /* the reserve is being used */
    VOLUME_RESERVE_ONLY,
    VOLUME_LOG_ONLY,
};

/* A level lasts while at least so many eighths of the reserve are free. */
static const unsigned eighths_of_level[] = {
    [VOLUME_NORMAL] = 16,      [VOLUME_THROTTLED] = 8, [VOLUME_NO_GROWTH] = 4,
    [VOLUME_RESERVE_ONLY] = 3, /* a segment and a half stay for the log and for votes */
    [VOLUME_LOG_ONLY] = 0,
};

/* The last level at which a use goes on. The log, and the root that frees the pages of a
 * dropped table (storage/checkpoint/last_room.c), may take the last byte. */
static const enum volume_level last_level_of_use[] = {
    [USE_MOVE] = VOLUME_NORMAL,      [USE_REWRITE] = VOLUME_NORMAL,
    [USE_GROWTH] = VOLUME_THROTTLED, [USE_RESTART] = VOLUME_THROTTLED,
    [USE_FETCH] = VOLUME_NO_GROWTH,  [USE_CHECKPOINT] = VOLUME_RESERVE_ONLY,
};

void
volume_init_for_data(struct volume *volume, uint64_t log_segment_bytes)
{
    volume->reserve_bytes = RESERVE_SEGMENTS * log_segment_bytes;
    volume->resume_bytes = volume->reserve_bytes + log_segment_bytes;
    atomic_store(&volume->refuses_growth, false);
}

void
volume_init_for_tablespace(struct volume *volume)
{
    volume->reserve_bytes = TABLESPACE_RESERVE_BYTES;
    volume->resume_bytes = 2 * TABLESPACE_RESERVE_BYTES;
    atomic_store(&volume->refuses_growth, false);
}

uint64_t
volume_floor(const struct volume *volume, enum volume_use use)
{
    return volume->reserve_bytes / 8 * eighths_of_level[last_level_of_use[use]];
}

bool
volume_note(struct volume *volume, uint64_t free_bytes)
{
    bool refused = volume_refuses_growth(volume);
    bool refuses =
        free_bytes < (refused ? volume->resume_bytes : volume_floor(volume, USE_GROWTH));
    atomic_store(&volume->refuses_growth, refuses);
    return refuses != refused;
}
