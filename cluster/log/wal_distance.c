/* wal_distance.c: the distance between an entry and the end of the log, in bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/log/wal_internal.h"

#define COUNTED_ENTRIES_MAX 1024U /* the log's mutex is held while they are added up */

static uint64_t
bytes_of_entries(struct wal *wal, uint64_t first)
{
    uint64_t bytes = 0;
    for (uint64_t i = first; i <= wal->last_index; i++) {
        bytes += WAL_RECORD_HEADER_BYTES + wal->ring[i & (wal->ring_capacity - 1)]->bytes.size;
    }
    return bytes;
}

/* The distance of a marker from the start of the oldest segment. */
static uint64_t
offset_of(const struct wal *wal, const struct wal_marker *marker)
{
    uint64_t offset = marker->block * WAL_BLOCK_BYTES;
    for (size_t i = 0; wal->segments[i]->no < marker->segment_no; i++) {
        offset += wal->segments[i]->size_bytes;
    }
    return offset;
}

static uint64_t
bytes_between_markers(const struct wal *wal, uint64_t first)
{
    if (wal->marker_count == 0) {
        return 0;
    }
    const struct wal_marker *from = &wal->markers[MAX(wal__markers_up_to(wal, first), 1U) - 1];
    return offset_of(wal, &wal->markers[wal->marker_count - 1]) - offset_of(wal, from);
}

uint64_t
wal_bytes_after(struct wal *wal, uint64_t index)
{
    mutex_lock(&wal->mu);
    uint64_t first = MIN(index, wal->last_index) + 1;
    uint64_t counted = MAX(MAX(first, wal->cache_first),
                           wal->last_index - MIN(wal->last_index, COUNTED_ENTRIES_MAX));
    uint64_t bytes = bytes_of_entries(wal, counted);
    if (counted > first) {
        bytes = MAX(bytes, bytes_between_markers(wal, first));
    }
    mutex_unlock(&wal->mu);
    return bytes;
}
