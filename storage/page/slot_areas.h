/* slot_areas.h: the folders that hold slot files: data/pages, and one for each tablespace.
 *
 * Promises: a slot file lies in one area. Which one is not recorded anywhere: opening lists the
 *           folders. An area is removed only when none of its slots is used.
 * Owns:     the links ID.link in data/pages, their folders, and a lock on each folder.
 * Thread:   adding, retiring and removing: one thread, and removing not beside slots_sync() or
 *           slots_give_back(); the others any.
 * See:      tablespaces.h, docs/format/pages.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "storage/page/slots.h"

/* Before any slot is used: opens the linked folders and finds the slot files in all areas.
 * STATUS_INVALID, with a hint: a folder is missing, or another server has it. */
MUST_CHECK enum status slots_find_files(struct slots *slots, struct diag *diag);
/* Makes a folder in `location`, unless the tablespace has one. */
MUST_CHECK enum status slots_add_area(struct slots *slots, uint32_t tablespace,
                                      const char *location, struct diag *diag);
/* For a retired area. Does nothing while a slot of it is used. */
MUST_CHECK enum status slots_remove_area(struct slots *slots, unsigned area_no,
                                         struct diag *diag);

/* The number of the tablespace's area; 0 if it has none. */
unsigned slots_find_area(const struct slots *slots, uint32_t tablespace);
/* The area where pages of the tablespace belong: 0 also if its own is retired. */
unsigned slots_home(const struct slots *slots, uint32_t tablespace);
/* Borrowed; under open_mu, or by a thread that keeps the area from being removed. */
const char *slots_area_dir(const struct slots *slots, unsigned area_no);
/* A copy of the same, for any thread. */
struct folder_path slots_area_folder(struct slots *slots, unsigned area_no);
/* "file slots.0000, offset 8192", with the file's folder if it is a tablespace's. */
struct slot_text {
    char text[FOLDER_PATH_BYTES + 64];
};
struct slot_text slots_describe(struct slots *slots, uint32_t slot);

static inline bool
slots_have_areas(const struct slots *slots)
{
    return atomic_load(&slots->area_end) > 1;
}

static inline unsigned
slots_area_of(const struct slots *slots, uint32_t slot)
{
    return atomic_load(&slots->segments[slot / slots->segment_slots].area_no);
}

/* Bit = area; never area 0, which takes what the others cannot. */
static inline uint64_t
slots_full_areas(const struct slots *slots)
{
    return atomic_load_explicit(&slots->low_areas, memory_order_relaxed) |
           atomic_load_explicit(&slots->failed_areas, memory_order_relaxed);
}

static inline bool
slots_area_is_full(const struct slots *slots, unsigned area_no)
{
    return (slots_full_areas(slots) >> area_no & 1) != 0;
}

/* ---- the layout: which slot files belong where, for a copy of the pages ---- */
struct layout_area {
    uint32_t tablespace;
    struct folder_path location;
    struct slice segments; /* u16 each; borrowed from the layout */
};
/* Appends nothing if there is no tablespace. */
void slots_write_layout(struct slots *slots, struct buf *out);
MUST_CHECK enum status layout_read_area(struct reader *in, struct layout_area *area_out,
                                        struct diag *diag);
/* slots_add_area(); then the area gets those of the files that no area has yet. */
MUST_CHECK enum status slots_adopt_area(struct slots *slots, const struct layout_area *area,
                                        struct diag *diag);

/* ---- slot_files.c, for this folder ---- */
MUST_CHECK enum status slots__open_file(struct slots *slots, uint32_t segment_no,
                                        unsigned flags, struct vfs_file **file_out,
                                        struct diag *diag);
/* No slot of the file is used. Waits for those who still read from it. */
void slots__close_file(struct slots *slots, uint32_t segment_no);
uint64_t slots_offset_of(const struct slots *slots, uint32_t slot); /* in its file */
