/* slot_files.c: reading and writing slots. See slots.h.
 *
 * A reader may ask for a slot that was freed a moment ago, and finds out by the page's
 * checksum. The area of that slot may be removed meanwhile, so readers are counted and the file
 * is closed only when they have left. A writer owns its slot, which keeps the area in place.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/errors.h"
#include "base/thread.h"
#include "base/wait.h"
#include "storage/page/slot_areas.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define WRITE_BACK_BYTES (2u << 20) /* of one file: then the device is set to work */
#define READERS_POLL_US 200

/* Only the listing of the folders tells where a file lies, so a missing one may be of any.
 * Under open_mu. */
static void
report_lost_file(struct slots *slots, uint32_t segment_no, struct diag *diag)
{
    struct buf folders = BUF_EMPTY;
    for (unsigned i = 1; i < atomic_load(&slots->area_end); i++) {
        if (atomic_load(&slots->areas[i].tablespace) != 0) {
            buf_printf(&folders, "\"%s\", ", slots_area_dir(slots, i));
        }
    }
    if (diag != NULL && folders.size > 0) {
        char sqlstate[sizeof(diag->sqlstate)];
        memcpy(sqlstate, diag->sqlstate, sizeof(sqlstate));
        diag_clear(diag);
        diag_fail(diag, STATUS_NOT_FOUND, sqlstate,
                  "the file \"" SLOT_FILE_FORMAT "\" is missing: it is in none of the folders "
                  "%.*s\"%s\"",
                  segment_no, (int)folders.size, (const char *)folders.data, slots->dir);
    }
    buf_deinit(&folders);
}

enum status
slots__open_file(struct slots *slots, uint32_t segment_no, unsigned flags,
                 struct vfs_file **file_out, struct diag *diag)
{
    struct slot_segment *segment = &slots->segments[segment_no];
    *file_out = atomic_load(&segment->file); /* after reader_count: see slots__close_file() */
    if (LIKELY(*file_out != NULL)) {
        return STATUS_OK;
    }
    enum status status = STATUS_OK;
    mutex_lock(&slots->open_mu);
    *file_out = atomic_load(&segment->file);
    if (*file_out == NULL) {
        char path[PATH_MAX];
        unsigned area_no = atomic_load(&segment->area_no);
        snprintf(path, sizeof(path), "%s/" SLOT_FILE_FORMAT, slots_area_dir(slots, area_no),
                 segment_no);
        unsigned mode = VFS_READ | VFS_WRITE | (slots->reloads ? VFS_RELOAD : 0U);
        status = vfs_open(slots->vfs, path, mode | flags, file_out, diag);
        if (status == STATUS_OK && (flags & VFS_CREATE) != 0) { /* before others write to it */
            atomic_store(&slots->areas[area_no].names_dirty, true);
        }
        if (status == STATUS_NOT_FOUND && area_no == 0 && (flags & VFS_CREATE) == 0) {
            report_lost_file(slots, segment_no, diag);
        }
        atomic_store(&segment->file, *file_out);
    }
    mutex_unlock(&slots->open_mu);
    return status;
}

void
slots__close_file(struct slots *slots, uint32_t segment_no)
{
    struct slot_segment *segment = &slots->segments[segment_no];
    mutex_lock(&slots->open_mu);
    struct vfs_file *file = atomic_exchange(&segment->file, NULL);
    mutex_unlock(&slots->open_mu);
    atomic_store(&segment->dirty, false);
    while (atomic_load(&segment->reader_count) > 0) {
        thread_sleep_us(READERS_POLL_US);
    }
    vfs_close(file);
}

/* end_read() follows, whatever this answers. */
static enum status
begin_read(struct slots *slots, uint32_t slot, struct vfs_file **file_out, struct diag *diag)
{
    atomic_fetch_add(&slots->segments[slot / slots->segment_slots].reader_count, 1);
    return slots__open_file(slots, slot / slots->segment_slots, 0, file_out, diag);
}

static void
end_read(struct slots *slots, uint32_t slot)
{
    atomic_fetch_sub(&slots->segments[slot / slots->segment_slots].reader_count, 1);
}

uint64_t
slots_offset_of(const struct slots *slots, uint32_t slot)
{
    return (uint64_t)(slot % slots->segment_slots) * slots->page_size;
}

static void
decrypt(const struct slots *slots, uint32_t slot, void *data)
{
    struct cipher_units page = {.area = CIPHER_AREA_SLOTS,
                                .first = slot,
                                .data = data,
                                .size = slots->page_size,
                                .count = 1};
    cipher_decrypt(slots->cipher, &page);
}

bool
slots_read_cached(struct slots *slots, uint32_t slot, void *data)
{
    struct vfs_file *file = NULL;
    bool good = begin_read(slots, slot, &file, NULL) == STATUS_OK &&
                vfs_read_cached(file, slots_offset_of(slots, slot), data, slots->page_size) ==
                    STATUS_OK;
    end_read(slots, slot);
    if (good) {
        decrypt(slots, slot, data);
    }
    return good;
}

void
slots_read_ahead(struct slots *slots, uint32_t slot, uint32_t count)
{
    struct vfs_file *file = NULL;
    if (!slot_is_stored(slot)) {
        return;
    }
    if (begin_read(slots, slot, &file, NULL) == STATUS_OK) {
        vfs_read_ahead(file, slots_offset_of(slots, slot), (uint64_t)count * slots->page_size);
    }
    end_read(slots, slot);
}

enum status
slots_read(struct slots *slots, uint32_t slot, void *data, struct diag *diag)
{
    if (waiter_cares_about_io()) {
        if (slots_read_cached(slots, slot, data)) {
            return STATUS_OK;
        }
        TRY(waiter_before_io(diag));
    }
    struct vfs_file *file = NULL;
    enum status status = begin_read(slots, slot, &file, diag);
    if (status == STATUS_OK) {
        status = vfs_read(file, slots_offset_of(slots, slot), data, slots->page_size, diag);
    }
    end_read(slots, slot);
    if (status == STATUS_OK) {
        decrypt(slots, slot, data);
    }
    return status == STATUS_NOT_FOUND ? STATUS_CORRUPT : status; /* the diag names the file */
}

/* Otherwise the kernel collects gigabytes. The sync of a checkpoint would write them all at
 * once, and commits would wait behind them. */
static void
note_written(struct slots *slots, struct slot_segment *segment, unsigned count)
{
    unsigned step = WRITE_BACK_BYTES / slots->page_size;
    atomic_store(&segment->dirty, true);
    if (atomic_fetch_add(&segment->write_count, count) % step + count >= step) {
        vfs_write_back(atomic_load(&segment->file));
    }
}

/* Encryption works on a copy, because the caller goes on using its pages. */
static enum status
write_run(const struct slots *slots, struct vfs_file *file, uint32_t slot,
          const struct iovec *pages, unsigned count, struct diag *diag)
{
    if (slots->cipher == NULL) {
        return vfs_write_parts(file, slots_offset_of(slots, slot), pages, count, diag);
    }
    size_t size = slots->page_size;
    struct cipher_units run = {.area = CIPHER_AREA_SLOTS,
                               .first = slot,
                               .data = malloc(count * size),
                               .size = size,
                               .stride = size,
                               .count = count};
    ASSERT(run.data != NULL);
    for (unsigned i = 0; i < count; i++) {
        ASSERT(pages[i].iov_len == size);
        memcpy(run.data + i * size, pages[i].iov_base, size);
    }
    cipher_encrypt(slots->cipher, &run);
    enum status status =
        vfs_write(file, slots_offset_of(slots, slot), run.data, count * size, diag);
    free(run.data);
    return status;
}

enum status
slots_write(struct slots *slots, uint32_t slot, const struct iovec *pages, unsigned count,
            struct diag *diag)
{
    ASSERT(slot != SLOT_NONE);
    ASSERT(count > 0 && count <= SLOT_RUN_MAX);
    ASSERT(slot % slots->segment_slots + count <= slots->segment_slots);
    struct vfs_file *file = NULL;
    uint32_t segment = slot / slots->segment_slots;
    enum status status = slots__open_file(slots, segment, VFS_CREATE, &file, diag);
    if (status == STATUS_OK) {
        status = write_run(slots, file, slot, pages, count, diag);
        note_written(slots, &slots->segments[segment], count);
    }
    unsigned area_no = slots_area_of(slots, slot);
    if (area_no != 0 && (status == STATUS_LIMIT || status == STATUS_NOT_FOUND)) {
        atomic_fetch_or(&slots->failed_areas,
                        1ull << area_no); /* the next try goes elsewhere */
        status = STATUS_LIMIT;
    }
    atomic_store(&slots->write_failed, status != STATUS_OK);
    return status;
}

void
slots_note_unsynced(struct slots *slots, uint32_t slot)
{
    atomic_store(&slots->segments[slot / slots->segment_slots].dirty, true);
    atomic_store(&slots->areas[slots_area_of(slots, slot)].names_dirty, true);
}

enum status
slots_sync(struct slots *slots, struct diag *diag)
{
    for (uint32_t i = 0; i < SLOT_SEGMENTS_MAX; i++) {
        if (atomic_load(&slots->segments[i].dirty) &&
            atomic_exchange(&slots->segments[i].dirty, false)) {
            TRY(vfs_sync(atomic_load(&slots->segments[i].file), diag));
        }
    }
    for (unsigned i = 0; i < atomic_load(&slots->area_end); i++) {
        if (atomic_exchange(&slots->areas[i].names_dirty, false)) {
            TRY(vfs_sync_dir(slots->vfs, slots_area_dir(slots, i), diag));
        }
    }
    atomic_store(&slots->failed_areas, 0);
    return STATUS_OK;
}
