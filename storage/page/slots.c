/* slots.c: which slots are free. See slots.h; slot_files.c reads and writes them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/slots.h"
#include "base/codec.h"
#include "base/errors.h"
#include "storage/page/slot_areas.h"

#include <stdlib.h>
#include <string.h>

#define PUNCH_RESERVE_EXTENTS 2u /* free extents that keep their space, for the next writes */
#define FREE_SHARE_MAX 8u        /* the files grow only while less than 1/8 of them is free, */
#define SMALL_EXTENTS 64u        /* or while they have fewer extents than this */
#define PIECES_KEPT 256u         /* free slots that are too few to search a short disk for */
#define FREED_AT_ONCE 4096u      /* extents */

void
slots_init(struct slots *slots, const struct env *env, const char *dir, uint32_t page_size)
{
    memset(slots, 0, sizeof(*slots));
    slots->env = env;
    slots->vfs = vfs_watched_init(&slots->watched, env->vfs);
    slots->cipher = env->cipher;
    slots->dir = dir;
    slots->page_size = page_size;
    slots->segment_slots = (uint32_t)(SLOT_SEGMENT_BYTES / page_size);
    slots->segments = calloc(SLOT_SEGMENTS_MAX, sizeof(*slots->segments));
    slots->areas = calloc(SLOT_AREAS_MAX, sizeof(*slots->areas));
    ASSERT(slots->segments != NULL && slots->areas != NULL);
    for (unsigned i = 1; i < SLOT_AREAS_MAX; i++) {
        volume_init_for_tablespace(&slots->areas[i].volume);
    }
    atomic_init(&slots->area_end, 1);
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
    for (unsigned i = 0; i < SLOT_AREAS_MAX; i++) {
        vfs_close(slots->areas[i].lock);
    }
    free(slots->segments);
    free(slots->areas);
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

static uint32_t
segment_extents(const struct slots *slots)
{
    return slots->segment_slots / SLOT_EXTENT;
}

static struct slot_segment *
segment_of(const struct slots *slots, uint32_t extent)
{
    return &slots->segments[extent / segment_extents(slots)];
}

static struct slot_area *
area_of(const struct slots *slots, uint32_t extent)
{
    return &slots->areas[atomic_load(&segment_of(slots, extent)->area_no)];
}

/* The extents of its file up to this one are the area's from now on. */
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
    struct slot_segment *segment = segment_of(slots, extent);
    uint32_t count = extent % segment_extents(slots) + 1;
    if (count > segment->extent_count) {
        area_of(slots, extent)->extent_count += count - segment->extent_count;
        area_of(slots, extent)->free_extent_count += count - segment->extent_count;
        segment->extent_count = count;
        segment->is_assigned = true;
        slots->extent_end = MAX(slots->extent_end, extent + 1);
    }
}

static bool
area_has_extent(const struct slots *slots, const struct slot_area *area, uint32_t extent)
{
    return extent < slots->extent_end && area_of(slots, extent) == area &&
           extent % segment_extents(slots) < segment_of(slots, extent)->extent_count;
}

static uint64_t
bits_in(uint64_t word)
{
    return (uint64_t)__builtin_popcountll(word);
}

static void
set_extent(struct slots *slots, uint32_t extent, uint64_t used, uint64_t touched)
{
    struct slot_area *area = area_of(slots, extent);
    uint64_t was_used = slots->used[extent], was_touched = slots->touched[extent];
    slots->used[extent] = used;
    slots->touched[extent] = touched;
    area->used_count += bits_in(used) - bits_in(was_used);
    area->touched_count += bits_in(touched) - bits_in(was_touched);
    area->free_extent_count += (uint32_t)((used == 0) - (was_used == 0));
    area->idle_count +=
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
    return extent < slots->extent_end && (slots->used[extent] >> (slot % SLOT_EXTENT) & 1) != 0;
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
        if (word != 0) {
            reach_extent(slots, (uint32_t)extent);
            alone = (slots->used[extent] & word) == 0;
            set_used(slots, (uint32_t)extent, slots->used[extent] | word);
        }
    }
    mutex_unlock(&slots->mu);
    return alone;
}

void
slots_note_file(struct slots *slots, uint32_t segment_no, uint64_t size_bytes)
{
    uint64_t first = (uint64_t)segment_no * slots->segment_slots;
    uint64_t end = first + MIN(size_bytes, SLOT_SEGMENT_BYTES) / slots->page_size;
    mutex_lock(&slots->mu);
    for (uint32_t extent = (uint32_t)(first / SLOT_EXTENT);
         extent < MIN(end, slots_max(slots)) / SLOT_EXTENT; extent++) {
        reach_extent(slots, extent);
        set_extent(slots, extent, slots->used[extent], UINT64_MAX);
    }
    mutex_unlock(&slots->mu);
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
    uint64_t used = 0;
    *all_out = 0;
    mutex_lock(&slots->mu);
    for (unsigned i = 0; i < atomic_load(&slots->area_end); i++) {
        *all_out += (uint64_t)slots->areas[i].extent_count * SLOT_EXTENT;
        used += slots->areas[i].used_count;
    }
    mutex_unlock(&slots->mu);
    *free_out = *all_out - used;
}

/* On a short disk, the free slots of the area that are used before its files grow. Else 0. */
static uint64_t
spare_pieces(const struct slots *slots, const struct slot_area *area)
{
    uint64_t count = area->touched_count - area->used_count;
    return volume_refuses_growth(&slots->areas[0].volume) ? count - MIN(count, PIECES_KEPT) : 0;
}

uint64_t
slots_idle_count(struct slots *slots)
{
    mutex_lock(&slots->mu);
    uint64_t count = MAX((uint64_t)slots->areas[0].idle_count * SLOT_EXTENT,
                         spare_pieces(slots, &slots->areas[0]));
    mutex_unlock(&slots->mu);
    return count;
}

uint64_t
slots_end(struct slots *slots)
{
    mutex_lock(&slots->mu);
    uint64_t end = (uint64_t)slots->extent_end * SLOT_EXTENT;
    mutex_unlock(&slots->mu);
    return end;
}

/* The area's first extent from this one on; the search wraps around. The area has one. */
static uint32_t
extent_from(const struct slots *slots, const struct slot_area *area, uint32_t extent)
{
    while (!area_has_extent(slots, area, extent)) {
        uint32_t next_file = (extent / segment_extents(slots) + 1) * segment_extents(slots);
        extent = extent >= slots->extent_end ? 0 : next_file;
    }
    return extent;
}

/* The next extent with at least `room` free slots that takes space on disk, or that takes none.
 * The caller knows that there is one. */
static uint32_t
next_with_room(struct slots *slots, struct slot_area *area, unsigned room, bool touched)
{
    for (uint32_t i = 0;; i++) {
        ASSERT(i < area->extent_count);
        uint32_t extent = extent_from(slots, area, area->next_extent + (i > 0));
        area->next_extent = extent;
        if ((slots->touched[extent] != 0) == touched && bits_in(~slots->used[extent]) >= room) {
            return extent;
        }
    }
}

/* Lengthens the area's first file that has room, or gives the area another file. */
static enum status
add_extent(struct slots *slots, struct slot_area *area, uint32_t *extent_out, struct diag *diag)
{
    unsigned area_no = (unsigned)(area - slots->areas);
    for (uint32_t no = 0; no < SLOT_SEGMENTS_MAX; no++) {
        struct slot_segment *segment = &slots->segments[no];
        uint32_t extent = no * segment_extents(slots) + segment->extent_count;
        if (segment->extent_count < segment_extents(slots) &&
            (!segment->is_assigned || atomic_load(&segment->area_no) == area_no) &&
            ((uint64_t)extent + 1) * SLOT_EXTENT <= slots_max(slots)) {
            atomic_store(&segment->area_no, (unsigned char)area_no);
            reach_extent(slots, extent);
            *extent_out = extent;
            return STATUS_OK;
        }
    }
    return diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                     "the slot files have reached their largest size");
}

/* Space that the files have comes first: a whole extent, then pieces if they add up to much. A
 * hole costs as much disk as a new extent does. */
static enum status
find_extent(struct slots *slots, struct slot_area *area, uint32_t *extent_out,
            struct diag *diag)
{
    uint32_t holes = area->free_extent_count - area->idle_count;
    uint64_t on_disk = (uint64_t)(area->extent_count - holes) * SLOT_EXTENT;
    if (area->idle_count > 0) {
        *extent_out = next_with_room(slots, area, SLOT_EXTENT, true);
    } else if (on_disk > (uint64_t)SMALL_EXTENTS * SLOT_EXTENT &&
               on_disk - area->used_count > on_disk / FREE_SHARE_MAX) {
        *extent_out = next_with_room(slots, area, SLOT_EXTENT / FREE_SHARE_MAX, true);
    } else if (spare_pieces(slots, area) > 0) {
        *extent_out = next_with_room(slots, area, 1, true);
    } else if (holes > 0) {
        *extent_out = next_with_room(slots, area, SLOT_EXTENT, false);
    } else {
        return add_extent(slots, area, extent_out, diag);
    }
    return STATUS_OK;
}

static enum status
take(struct slots *slots, struct slot_area *area, uint32_t *hint, uint32_t *slot_out,
     struct diag *diag)
{
    uint32_t extent = *hint;
    if (!area_has_extent(slots, area, extent) || slots->used[extent] == UINT64_MAX ||
        extent == 0) {
        TRY(find_extent(slots, area, &extent, diag));
        *hint = extent;
    }
    unsigned bit = (unsigned)__builtin_ctzll(~slots->used[extent]);
    set_used(slots, extent, slots->used[extent] | 1ull << bit);
    *slot_out = extent * SLOT_EXTENT + bit;
    return STATUS_OK;
}

enum status
slots_take_in(struct slots *slots, uint32_t tablespace, uint32_t *hint, uint32_t *slot_out,
              struct diag *diag)
{
    *slot_out = SLOT_NONE;
    mutex_lock(&slots->mu);
    unsigned area_no = slots_home(slots, tablespace);
    area_no = slots_area_is_full(slots, area_no) ? 0 : area_no;
    enum status status = take(slots, &slots->areas[area_no], hint, slot_out, diag);
    mutex_unlock(&slots->mu);
    return status;
}

enum status
slots_take(struct slots *slots, uint32_t *hint, uint32_t *slot_out, struct diag *diag)
{
    return slots_take_in(slots, TABLESPACE_DEFAULT, hint, slot_out, diag);
}

/* ---- giving space back ---- */

/* The reserves go by the data that is left, not by the size that the files once had. On a
 * volume that is nearly full, they could keep writers refused for ever. */
static uint64_t
reserve_base(const struct slot_area *area)
{
    return volume_refuses_growth(&area->volume) ? 0 : area->used_count;
}

static bool
has_surplus_extents(const struct slot_area *area)
{
    uint64_t share = reserve_base(area) / SLOT_EXTENT / FREE_SHARE_MAX;
    return area->idle_count > MAX(PUNCH_RESERVE_EXTENTS, share);
}

/* Holes within extents cut a file into many pieces: they are made only where much is to
 * gain. */
static struct slot_area *
area_with_surplus(const struct slots *slots)
{
    for (unsigned i = 0; i < atomic_load(&slots->area_end); i++) {
        struct slot_area *area = &slots->areas[i];
        if (has_surplus_extents(area) ||
            area->touched_count - area->used_count >
                (uint64_t)PUNCH_RESERVE_EXTENTS * SLOT_EXTENT + reserve_base(area) / 2) {
            return area;
        }
    }
    return NULL;
}

bool
slots_have_surplus(struct slots *slots)
{
    mutex_lock(&slots->mu);
    bool surplus = area_with_surplus(slots) != NULL;
    mutex_unlock(&slots->mu);
    return surplus;
}

/* The area's last extent below `end`; the search wraps around. The area has one. */
static uint32_t
extent_below(const struct slots *slots, const struct slot_area *area, uint32_t end)
{
    for (;;) {
        uint32_t last = (end > 0 ? end : slots->extent_end) - 1;
        uint32_t first = last - last % segment_extents(slots); /* of its file */
        if (area_has_extent(slots, area, first)) {
            return MIN(last, first + segment_of(slots, first)->extent_count - 1);
        }
        end = first;
    }
}

/* The free slots of an extent that has some to give back. They count as used until they are
 * holes, so that nobody writes them meanwhile. */
static uint64_t
hold_surplus(struct slots *slots, struct slot_area *area, uint32_t *extent_out)
{
    bool whole = has_surplus_extents(area);
    for (uint32_t i = 0;; i++) {
        ASSERT(i < area->extent_count);
        uint32_t extent = extent_below(slots, area, area->punch_from);
        uint64_t unused = ~slots->used[extent];
        area->punch_from = extent;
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
    TRY(slots__open_file(slots, first / slots->segment_slots, VFS_CREATE, &file, diag));
    while (bits != 0) {
        uint64_t rest = bits & (bits + (bits & -bits)); /* without the lowest run of ones */
        TRY(vfs_punch(file, slots_offset_of(slots, first + (uint32_t)__builtin_ctzll(bits)),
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
    struct slot_area *area = area_with_surplus(slots);
    uint64_t held = area != NULL ? hold_surplus(slots, area, &extent) : 0;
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
