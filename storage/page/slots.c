/* slots.c: see slots.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/slots.h"
#include "base/cipher.h"
#include "base/codec.h"
#include "base/errors.h"
#include "base/wait.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PATH_BYTES 4096
#define NAME_FORMAT "slots.%04u"
#define PUNCH_RESERVE_EXTENTS 2u /* free extents that keep their space, for the next writes */
#define FREE_SHARE_MAX 8u        /* the files grow only while less than 1/8 of them is free, */
#define SMALL_EXTENTS 64u        /* or while they have fewer extents than this */
#define WRITE_BACK_BYTES (2u << 20) /* of one file: then the device is set to work */
#define FREED_AT_ONCE 4096u         /* extents */

void
slots_init(struct slots *slots, const struct env *env, const char *dir, uint32_t page_size)
{
    memset(slots, 0, sizeof(*slots));
    slots->vfs = env->vfs;
    slots->cipher = env->cipher;
    slots->dir = dir;
    slots->page_size = page_size;
    slots->segment_slots = (uint32_t)(SLOT_SEGMENT_BYTES / page_size);
    slots->segments = calloc(SLOT_SEGMENTS_MAX, sizeof(*slots->segments));
    ASSERT(slots->segments != NULL);
    mutex_init(&slots->open_mu, LOCK_RANK_SLOTS);
    mutex_init(&slots->mu, LOCK_RANK_SLOTS);
    ASSERT(slots_mark_used(slots, SLOT_NONE));
}

void
slots_deinit(struct slots *slots)
{
    for (uint32_t i = 0; i < SLOT_SEGMENTS_MAX; i++) {
        vfs_close(atomic_load(&slots->segments[i].file));
    }
    free(slots->segments);
    free(slots->used);
    free(slots->touched);
    mutex_deinit(&slots->open_mu);
    mutex_deinit(&slots->mu);
}

/* ---- which slots are free ---- */

static void *
grow_zeroed(void *old, size_t old_count, size_t count, size_t item)
{
    uint8_t *grown = realloc(old, count * item);
    ASSERT(grown != NULL);
    memset(grown + old_count * item, 0, (count - old_count) * item);
    return grown;
}

static void
reach_extent(struct slots *slots, uint32_t extent)
{
    if (extent >= slots->extent_capacity) {
        uint32_t old = slots->extent_capacity;
        uint32_t capacity = MAX(MAX(extent + 1, old + old / 2), 1024u);
        slots->used = grow_zeroed(slots->used, old, capacity, sizeof(uint64_t));
        slots->touched = grow_zeroed(slots->touched, old, capacity, sizeof(uint64_t));
        slots->extent_capacity = capacity;
    }
    if (extent >= slots->extent_count) {
        slots->free_extent_count += extent + 1 - slots->extent_count;
        slots->extent_count = extent + 1;
    }
}

static uint64_t
bits_in(uint64_t word)
{
    return (uint64_t)__builtin_popcountll(word);
}

static void
set_extent(struct slots *slots, uint32_t extent, uint64_t used, uint64_t touched)
{
    uint64_t was_used = slots->used[extent], was_touched = slots->touched[extent];
    slots->used[extent] = used;
    slots->touched[extent] = touched;
    slots->used_count += bits_in(used) - bits_in(was_used);
    slots->touched_count += bits_in(touched) - bits_in(was_touched);
    slots->free_extent_count += (uint32_t)((used == 0) - (was_used == 0));
    slots->idle_count +=
        (uint32_t)((used == 0 && touched != 0) - (was_used == 0 && was_touched != 0));
}

static void
set_used(struct slots *slots, uint32_t extent, uint64_t used)
{
    set_extent(slots, extent, used, slots->touched[extent] | used);
}

static bool
is_used(const struct slots *slots, uint32_t slot)
{
    uint32_t extent = slot / SLOT_EXTENT;
    return extent < slots->extent_count &&
           (slots->used[extent] >> (slot % SLOT_EXTENT) & 1) != 0;
}

bool
slots_is_used(struct slots *slots, uint32_t slot)
{
    mutex_lock(&slots->mu);
    bool used = is_used(slots, slot);
    mutex_unlock(&slots->mu);
    return used;
}

static uint64_t
slots_max(const struct slots *slots)
{
    return MIN((uint64_t)SLOT_SEGMENTS_MAX * slots->segment_slots, (uint64_t)UINT32_MAX);
}

bool
slots_mark_used(struct slots *slots, uint32_t slot)
{
    uint32_t extent = slot / SLOT_EXTENT;
    if (slot >= slots_max(slots)) {
        return false;
    }
    mutex_lock(&slots->mu);
    reach_extent(slots, extent);
    bool was = is_used(slots, slot);
    set_used(slots, extent, slots->used[extent] | 1ull << (slot % SLOT_EXTENT));
    mutex_unlock(&slots->mu);
    return !was;
}

bool
slots_mark_all(struct slots *slots, struct slice bits)
{
    bool alone = bits.size / 8 <= slots_max(slots) / SLOT_EXTENT;
    mutex_lock(&slots->mu);
    for (size_t extent = 0; extent < bits.size / 8 && alone; extent++) {
        uint64_t word = get_u64(bits.data + extent * 8);
        reach_extent(slots, (uint32_t)extent);
        alone = (slots->used[extent] & word) == 0;
        set_used(slots, (uint32_t)extent, slots->used[extent] | word);
    }
    mutex_unlock(&slots->mu);
    return alone;
}

void
slots_free(struct slots *slots, uint32_t slot)
{
    uint32_t extent = slot / SLOT_EXTENT;
    ASSERT(slot != SLOT_NONE);
    mutex_lock(&slots->mu);
    ASSERT(is_used(slots, slot));
    set_used(slots, extent, slots->used[extent] & ~(1ull << (slot % SLOT_EXTENT)));
    mutex_unlock(&slots->mu);
}

void
slots_free_all(struct slots *slots, struct slice bits)
{
    for (size_t extent = 0; extent < bits.size / 8;) {
        mutex_lock(&slots->mu);
        for (size_t end = MIN(extent + FREED_AT_ONCE, bits.size / 8); extent < end; extent++) {
            uint64_t word = get_u64(bits.data + extent * 8);
            if (word != 0) {
                ASSERT((slots->used[extent] & word) == word);
                set_used(slots, (uint32_t)extent, slots->used[extent] & ~word);
            }
        }
        mutex_unlock(&slots->mu);
    }
}

void
slots_counts(struct slots *slots, uint64_t *all_out, uint64_t *free_out)
{
    mutex_lock(&slots->mu);
    *all_out = (uint64_t)slots->extent_count * SLOT_EXTENT;
    *free_out = *all_out - slots->used_count;
    mutex_unlock(&slots->mu);
}

/* The next extent with at least `room` free slots that takes space on disk, or that takes none.
 * The caller knows that there is one. */
static uint32_t
next_with_room(struct slots *slots, unsigned room, bool touched)
{
    for (uint32_t i = 0;; i++) {
        ASSERT(i < slots->extent_count);
        uint32_t extent = (slots->next_extent + i) % slots->extent_count;
        if ((slots->touched[extent] != 0) == touched && bits_in(~slots->used[extent]) >= room) {
            slots->next_extent = extent;
            return extent;
        }
    }
}

/* Space that the files have comes first: a whole extent, then pieces if they add up to much. A
 * hole costs as much disk as a new extent does. */
static enum status
find_extent(struct slots *slots, uint32_t *extent_out, struct diag *diag)
{
    uint32_t holes = slots->free_extent_count - slots->idle_count;
    uint64_t on_disk = (uint64_t)(slots->extent_count - holes) * SLOT_EXTENT;
    if (slots->idle_count > 0) {
        *extent_out = next_with_room(slots, SLOT_EXTENT, true);
    } else if (on_disk > (uint64_t)SMALL_EXTENTS * SLOT_EXTENT &&
               on_disk - slots->used_count > on_disk / FREE_SHARE_MAX) {
        *extent_out = next_with_room(slots, SLOT_EXTENT / FREE_SHARE_MAX, true);
    } else if (holes > 0) {
        *extent_out = next_with_room(slots, SLOT_EXTENT, false);
    } else if (on_disk + SLOT_EXTENT <= slots_max(slots)) {
        *extent_out = slots->extent_count;
        reach_extent(slots, slots->extent_count);
    } else {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                         "the slot files have reached their largest size");
    }
    return STATUS_OK;
}

static enum status
take(struct slots *slots, uint32_t *hint, uint32_t *slot_out, struct diag *diag)
{
    uint32_t extent = *hint;
    if (extent >= slots->extent_count || slots->used[extent] == UINT64_MAX || extent == 0) {
        TRY(find_extent(slots, &extent, diag));
        *hint = extent;
    }
    unsigned bit = (unsigned)__builtin_ctzll(~slots->used[extent]);
    set_used(slots, extent, slots->used[extent] | 1ull << bit);
    *slot_out = extent * SLOT_EXTENT + bit;
    return STATUS_OK;
}

enum status
slots_take(struct slots *slots, uint32_t *hint, uint32_t *slot_out, struct diag *diag)
{
    *slot_out = SLOT_NONE;
    mutex_lock(&slots->mu);
    enum status status = take(slots, hint, slot_out, diag);
    mutex_unlock(&slots->mu);
    return status;
}

/* ---- the files ---- */

static enum status
open_segment(struct slots *slots, uint32_t segment_no, unsigned flags,
             struct vfs_file **file_out, struct diag *diag)
{
    struct slot_segment *segment = &slots->segments[segment_no];
    *file_out = atomic_load_explicit(&segment->file, memory_order_acquire);
    if (LIKELY(*file_out != NULL)) { /* pairs with the release below */
        return STATUS_OK;
    }
    char path[PATH_BYTES];
    int length = snprintf(path, sizeof(path), "%s/" NAME_FORMAT, slots->dir, segment_no);
    ASSERT(length > 0 && (size_t)length < sizeof(path));
    enum status status = STATUS_OK;
    mutex_lock(&slots->open_mu);
    *file_out = atomic_load(&segment->file);
    if (*file_out == NULL) {
        status = vfs_open(slots->vfs, path, VFS_READ | VFS_WRITE | flags, file_out, diag);
        if ((flags & VFS_CREATE) != 0) { /* before others can write to it and rely on a sync */
            atomic_store(&slots->names_dirty, true);
        }
        atomic_store_explicit(&segment->file, *file_out, memory_order_release);
    }
    mutex_unlock(&slots->open_mu);
    return status;
}

static void
count_files(void *arg, const char *name)
{
    char own[32];
    uint32_t *count = arg;
    unsigned no = (unsigned)strtoul(name + strcspn(name, "0123456789"), NULL, 10);
    snprintf(own, sizeof(own), NAME_FORMAT, no);
    if (no < SLOT_SEGMENTS_MAX && strcmp(name, own) == 0) {
        *count = MAX(*count, no + 1);
    }
}

enum status
slots_find_files(struct slots *slots, struct diag *diag)
{
    uint32_t count = 0;
    uint64_t size = 0;
    struct vfs_file *last = NULL;
    TRY(vfs_list(slots->vfs, slots->dir, count_files, &count, diag));
    if (count == 0) {
        return STATUS_OK;
    }
    TRY(open_segment(slots, count - 1, 0, &last, diag));
    TRY(vfs_size(last, &size, diag));
    uint64_t end = (uint64_t)(count - 1) * slots->segment_slots + size / slots->page_size;
    mutex_lock(&slots->mu);
    for (uint32_t extent = 0; extent < MIN(end, slots_max(slots)) / SLOT_EXTENT; extent++) {
        reach_extent(slots, extent);
        set_extent(slots, extent, slots->used[extent], UINT64_MAX);
    }
    mutex_unlock(&slots->mu);
    return STATUS_OK;
}

static uint64_t
offset_of(const struct slots *slots, uint32_t slot)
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
    if (open_segment(slots, slot / slots->segment_slots, 0, &file, NULL) != STATUS_OK ||
        vfs_read_cached(file, offset_of(slots, slot), data, slots->page_size) != STATUS_OK) {
        return false;
    }
    decrypt(slots, slot, data);
    return true;
}

void
slots_read_ahead(struct slots *slots, uint32_t slot, uint32_t count)
{
    struct vfs_file *file = NULL;
    if (slot_is_stored(slot) &&
        open_segment(slots, slot / slots->segment_slots, 0, &file, NULL) == STATUS_OK) {
        vfs_read_ahead(file, offset_of(slots, slot), (uint64_t)count * slots->page_size);
    }
}

enum status
slots_read(struct slots *slots, uint32_t slot, void *data, struct diag *diag)
{
    struct vfs_file *file = NULL;
    enum status status = open_segment(slots, slot / slots->segment_slots, 0, &file, diag);
    if (status == STATUS_NOT_FOUND) {
        return STATUS_CORRUPT; /* the diag names the file that is missing */
    }
    TRY(status);
    if (waiter_cares_about_io()) {
        if (slots_read_cached(slots, slot, data)) {
            return STATUS_OK;
        }
        TRY(waiter_before_io(diag));
    }
    TRY(vfs_read(file, offset_of(slots, slot), data, slots->page_size, diag));
    decrypt(slots, slot, data);
    return STATUS_OK;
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
        return vfs_write_parts(file, offset_of(slots, slot), pages, count, diag);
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
    enum status status = vfs_write(file, offset_of(slots, slot), run.data, count * size, diag);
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
    enum status status = open_segment(slots, segment, VFS_CREATE, &file, diag);
    if (status == STATUS_OK) {
        status = write_run(slots, file, slot, pages, count, diag);
        note_written(slots, &slots->segments[segment], count);
    }
    atomic_store(&slots->write_failed, status != STATUS_OK);
    return status;
}

void
slots_note_unsynced(struct slots *slots, uint32_t slot)
{
    atomic_store(&slots->segments[slot / slots->segment_slots].dirty, true);
    atomic_store(&slots->names_dirty, true);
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
    if (atomic_exchange(&slots->names_dirty, false)) {
        TRY(vfs_sync_dir(slots->vfs, slots->dir, diag));
    }
    return STATUS_OK;
}

/* ---- giving space back ---- */

/* The reserves go by the data that is left, not by the size that the files once had. */
static bool
has_surplus_extents(const struct slots *slots)
{
    uint64_t share = slots->used_count / SLOT_EXTENT / FREE_SHARE_MAX;
    return slots->idle_count > MAX(PUNCH_RESERVE_EXTENTS, share);
}

/* Holes within extents cut a file into many pieces: they are made only where much is to
 * gain. */
static bool
has_surplus(const struct slots *slots)
{
    return has_surplus_extents(slots) ||
           slots->touched_count - slots->used_count >
               (uint64_t)PUNCH_RESERVE_EXTENTS * SLOT_EXTENT + slots->used_count / 2;
}

bool
slots_have_surplus(struct slots *slots)
{
    mutex_lock(&slots->mu);
    bool surplus = has_surplus(slots);
    mutex_unlock(&slots->mu);
    return surplus;
}

/* The free slots of an extent that has some to give back. They count as used until they are
 * holes, so that nobody writes them meanwhile. */
static uint64_t
hold_surplus(struct slots *slots, uint32_t *extent_out)
{
    bool whole = has_surplus_extents(slots);
    for (uint32_t i = 0;; i++) {
        ASSERT(i < slots->extent_count);
        uint32_t extent = (slots->punch_from > 0 ? slots->punch_from : slots->extent_count) - 1;
        uint64_t unused = ~slots->used[extent];
        slots->punch_from = extent;
        if ((slots->touched[extent] & unused) != 0 && (!whole || unused == UINT64_MAX)) {
            set_used(slots, extent, UINT64_MAX);
            *extent_out = extent;
            return unused;
        }
    }
}

static enum status
punch(struct slots *slots, uint32_t extent, uint64_t bits, struct diag *diag)
{
    struct vfs_file *file = NULL;
    uint32_t first = extent * SLOT_EXTENT;
    TRY(open_segment(slots, first / slots->segment_slots, VFS_CREATE, &file, diag));
    while (bits != 0) {
        uint64_t rest = bits & (bits + (bits & -bits)); /* without the lowest run of ones */
        TRY(vfs_punch(file, offset_of(slots, first + (uint32_t)__builtin_ctzll(bits)),
                      bits_in(bits ^ rest) * slots->page_size, diag));
        bits = rest;
    }
    return STATUS_OK;
}

enum status
slots_give_back(struct slots *slots, struct diag *diag)
{
    uint32_t extent = 0;
    mutex_lock(&slots->mu);
    uint64_t held = has_surplus(slots) ? hold_surplus(slots, &extent) : 0;
    mutex_unlock(&slots->mu);
    if (held == 0) {
        return STATUS_NOT_FOUND;
    }
    enum status status = punch(slots, extent, held, diag);
    mutex_lock(&slots->mu);
    set_extent(slots, extent, slots->used[extent] & ~held, ~held);
    mutex_unlock(&slots->mu);
    return status;
}
