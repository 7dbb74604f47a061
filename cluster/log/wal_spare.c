/* wal_spare.c: where segment files come from, and where they go.
 *
 *   zeros, a part at a time --> spare --> segment --> retention lets it go --> removed
 *                                 ^                            |
 *                                 '---- no spare is ready -----'
 *
 * A segment has all its blocks before its first use, so that a sync needs no metadata. An old
 * segment serves as well as zeros do, because each block names the segment that wrote it; that
 * halves what a busy log writes. A spare that is found at the start may not have been synced,
 * and is zeroed again.
 * Thread: whoever does the writer's work.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/log/wal_internal.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#define STEP_BYTES ((size_t)256 << 10)
#define ZEROS_PER_LOG_BYTE 8

static void
spare_path(const struct wal *wal, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/spare", wal->dir);
}

static void
close_spare(struct wal *wal)
{
    vfs_close(wal->spare);
    wal->spare = NULL;
}

bool
wal__spare_is_ready(const struct wal *wal)
{
    return wal->spare != NULL && wal->spare_bytes >= wal->segment_bytes;
}

/* The first spare is prepared at once. Later ones keep step with the log, and are ready when an
 * eighth of the segment is used. A whole segment of zeros at the speed of the page cache would
 * fill the device's queue, and the syncs of commits would wait behind it. */
bool
wal__spare_is_due(const struct wal *wal)
{
    uint64_t due_bytes = wal->next_block * WAL_BLOCK_BYTES * ZEROS_PER_LOG_BYTE;
    return !wal__spare_is_ready(wal) &&
           (!wal->has_rolled || wal->spare == NULL || wal->spare_bytes < due_bytes);
}

/* ---- a file of zeros ---- */

/* The file may be from a time with larger segments: nothing may lie behind the zeros. */
enum status
wal__spare_open(struct wal *wal, struct diag *diag)
{
    char path[PATH_MAX];
    uint64_t size = 0;
    if (wal->spare != NULL) {
        return STATUS_OK;
    }
    spare_path(wal, path);
    wal->spare_bytes = 0;
    TRY(vfs_sync_dir(wal->env->vfs, wal->dir, diag)); /* it may just have been a segment */
    TRY(vfs_open(wal->env->vfs, path, VFS_READ | VFS_WRITE | VFS_CREATE, &wal->spare, diag));
    TRY(vfs_size(wal->spare, &size, diag));
    return size > wal->segment_bytes ? vfs_truncate(wal->spare, wal->segment_bytes, diag)
                                     : STATUS_OK;
}

static enum status
write_zeros(struct wal *wal, struct diag *diag)
{
    static const uint8_t zeros[STEP_BYTES];
    TRY(wal__spare_open(wal, diag));
    size_t size = (size_t)MIN((uint64_t)STEP_BYTES, wal->segment_bytes - wal->spare_bytes);
    TRY(vfs_write(wal->spare, wal->spare_bytes, zeros, size, diag));
    vfs_write_back(wal->spare); /* commits wait for the sync at the end */
    wal->spare_bytes += size;
    return wal__spare_is_ready(wal) ? vfs_sync(wal->spare, diag) : STATUS_OK;
}

static enum status
prepare_part(struct wal *wal, struct diag *diag)
{
    enum status status = write_zeros(wal, diag);
    if (status != STATUS_OK) {
        close_spare(wal);
    }
    return status;
}

bool
wal__spare_prepare(struct wal *wal)
{
    struct diag ignored = {0};
    return wal__spare_is_due(wal) && prepare_part(wal, &ignored) == STATUS_OK &&
           wal__spare_is_due(wal);
}

enum status
wal__spare_take(struct wal *wal, uint64_t no, struct vfs_file **file_out, struct diag *diag)
{
    char from[PATH_MAX], to[PATH_MAX];
    while (!wal__spare_is_ready(wal)) {
        TRY(prepare_part(wal, diag));
    }
    spare_path(wal, from);
    wal__segment_path(wal, no, to, sizeof(to));
    TRY(vfs_rename(wal->env->vfs, from, to, diag));
    *file_out = wal->spare;
    wal->spare = NULL;
    return STATUS_OK;
}

/* ---- old segments ---- */

/* The oldest segment, taken off the list, if retention lets it go. */
static struct wal_segment *
take_oldest(struct wal *wal)
{
    struct wal_segment *oldest = NULL;
    mutex_lock(&wal->mu);
    if (wal->segment_count > 1 && wal->marker_count > 0 &&
        wal->total_bytes > wal->keep_bytes + wal->segment_bytes) {
        uint64_t no = wal->segments[0]->no;
        size_t dead = 0;
        while (dead < wal->marker_count && wal->markers[dead].segment_no == no) {
            dead++;
        }
        /* What the next segment begins with is the first entry that stays. */
        if (dead < wal->marker_count && wal->markers[dead].index <= wal->keep_index) {
            oldest = wal->segments[0];
            wal->first_index = MAX(wal->first_index, wal->markers[dead].index);
            memmove(wal->markers, wal->markers + dead,
                    (wal->marker_count - dead) * sizeof(*wal->markers));
            wal->marker_count -= dead;
            memmove(wal->segments, wal->segments + 1,
                    (wal->segment_count - 1) * sizeof(struct wal_segment *));
            wal->segment_count--;
            wal->total_bytes -= oldest->size_bytes;
            wal__cache_drop_below(wal, wal->first_index);
        }
    }
    mutex_unlock(&wal->mu);
    return oldest;
}

/* The segment is off the list, so no new reader comes. */
static bool
can_be_spare(struct wal *wal, struct wal_segment *segment)
{
    uint64_t size = 0;
    mutex_lock(&wal->mu);
    bool is_read = segment->ref_count > 1;
    mutex_unlock(&wal->mu);
    return !is_read && !wal__spare_is_ready(wal) &&
           vfs_size(segment->file, &size, NULL) == STATUS_OK && size == wal->segment_bytes;
}

/* One segment is gone for good before the next goes, and before its file is written again: a
 * loss of power that brought its name back would leave a gap in the log. */
static enum status
retire(struct wal *wal, struct wal_segment *segment, struct diag *diag)
{
    struct vfs *vfs = wal->env->vfs;
    char from[PATH_MAX], to[PATH_MAX];
    wal__segment_path(wal, segment->no, from, sizeof(from));
    spare_path(wal, to);
    if (!can_be_spare(wal, segment) || vfs_rename(vfs, from, to, NULL) != STATUS_OK) {
        enum status status = vfs_remove(vfs, from, diag);
        return status == STATUS_OK || status == STATUS_NOT_FOUND
                   ? vfs_sync_dir(vfs, wal->dir, diag)
                   : status;
    }
    close_spare(wal);
    TRY(vfs_sync_dir(vfs, wal->dir, diag));
    wal->spare = segment->file;
    wal->spare_bytes = wal->segment_bytes;
    segment->file = NULL;
    return STATUS_OK;
}

bool
wal__drop_oldest(struct wal *wal)
{
    struct diag diag = {0};
    bool is_first_try = wal->retiring == NULL;
    if (is_first_try && (wal->retiring = take_oldest(wal)) == NULL) {
        return false;
    }
    if (retire(wal, wal->retiring, &diag) != STATUS_OK) {
        if (is_first_try) {
            log_warning(wal->env->log, "cluster", "cannot remove a log segment: %s",
                        diag.message);
        }
        return false;
    }
    wal__segment_unref(wal, wal->retiring);
    wal->retiring = NULL;
    return true;
}
