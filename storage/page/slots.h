/* slots.h: the slot files: where pages lie on disk, and which slots are free.
 *
 * Promises: a slot is given out to one owner until slots_free(). Slots of one hint come near
 * each other: each hint fills an extent of 64 slots before it asks for another. Free
 *           slots go back to the file system, but for a reserve.
 *           A slot file stays in its area (slot_areas.h) until that area is removed.
 * Does not: know what lies in a slot or when it may be freed (spaces.h does).
 * Owns:     the files slots.NNNN, 1 GiB each.  Borrows: dir, env.
 * Thread:   any; slots_sync() and giving space back: the checkpoint only. `hint` is guarded by
 *           its owner.
 * Fails:    STATUS_IO, STATUS_CORRUPT (short file), STATUS_LIMIT (53100).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/lock.h"
#include "base/slice.h"
#include "base/vfs.h"
#include "base/vfs_watched.h"
#include "base/volume.h"
#include "storage/page/tablespaces.h"
#include <stdatomic.h>

#define SLOT_NONE 0u /* slot 0 is never given out */
/* In a reference: the page holds zeros behind its header, and nothing is stored of it. */
#define SLOT_ZEROS UINT32_MAX
#define SLOT_EXTENT 64u /* slots in an extent: one word of a bitmap */
#define SLOT_SEGMENT_BYTES (1ull << 30)
#define SLOT_SEGMENTS_MAX 16384u /* 16 TiB */
#define SLOT_FILE_FORMAT "slots.%04u"
#define SLOT_RUN_MAX 64u /* pages in one write */

static inline bool
slot_is_stored(uint32_t slot)
{
    return slot != SLOT_NONE && slot != SLOT_ZEROS;
}

struct slot_segment {                /* one slot file */
    _Atomic(struct vfs_file *) file; /* opened at first use */
    atomic_uint reader_count;        /* threads that may hold `file` without owning a slot */
    atomic_bool dirty;               /* written since its last sync */
    atomic_uint write_count;         /* pages; it may wrap around */
    atomic_uchar area_no;            /* written under mu */
    /* guarded by mu */
    bool is_assigned;      /* to its area; if not, area_no is 0 and any area may take it */
    uint32_t extent_count; /* that its area has reached */
};

/* The slot files of one tablespace. Area 0 is data/pages itself. */
struct slot_area {
    _Atomic(uint32_t) tablespace; /* 0 in another area than the first: not in use */
    struct folder_path folder;    /* written under open_mu */
    struct vfs_file *lock;        /* of the folder */
    atomic_bool names_dirty;      /* a file was made since the last sync of the folder */
    atomic_bool is_retired;
    struct volume volume;
    /* guarded by mu */
    uint32_t extent_count, free_extent_count;
    uint64_t used_count, touched_count;
    uint32_t idle_count;  /* extents free and touched */
    uint32_t next_extent; /* where the search for a free extent goes on */
    uint32_t punch_from;  /* the same for giving space back, downwards */
};
#define SLOT_AREAS_MAX (TABLESPACES_MAX + 1)

struct slots {
    const struct env *env;
    struct vfs_watched watched;
    struct vfs *vfs; /* of `watched`: for all files of the pages, so that a hang is noticed */
    const struct cipher *cipher; /* callers see only plain pages */
    const char *dir;
    uint32_t page_size, segment_slots;
    bool reloads; /* pages that no sync has covered are read: files open with VFS_RELOAD */
    struct slot_segment *segments; /* SLOT_SEGMENTS_MAX */
    struct slot_area *areas;       /* SLOT_AREAS_MAX */
    atomic_uint area_end;          /* no area from here on was ever in use */
    /* bit = area that is full: its volume refuses growth; a write failed since the last sync */
    _Atomic(uint64_t) low_areas, failed_areas;
    atomic_uint fullest_area_percent; /* without the first area */
    struct mutex open_mu;             /* opening a segment */
    atomic_bool write_failed;         /* the newest write did */
    struct mutex mu;                  /* guards all below */
    uint64_t *used;                   /* bit = slot */
    uint64_t *touched; /* bit = slot: may hold blocks of the file system; all used ones do */
    uint32_t extent_end, extent_capacity; /* no area has an extent from extent_end on */
};

void slots_init(struct slots *slots, const struct env *env, const char *dir,
                uint32_t page_size);
void slots_deinit(struct slots *slots);

/* `hint` is the owner's extent, 0 at first; it moves on when the extent is full. */
MUST_CHECK enum status slots_take(struct slots *slots, uint32_t *hint, uint32_t *slot_out,
                                  struct diag *diag);
/* The same in a tablespace, or in the data directory if that one is full, retired or absent. */
MUST_CHECK enum status slots_take_in(struct slots *slots, uint32_t tablespace, uint32_t *hint,
                                     uint32_t *slot_out, struct diag *diag);
void slots_free(struct slots *slots, uint32_t slot);
/* Many, by bitmap; in pieces, so that nobody waits for long. */
void slots_free_all(struct slots *slots, struct slice bits);
bool slots_is_used(struct slots *slots, uint32_t slot);
/* While opening: this slot, or these, belong to a root. False: another page has one already, or
 * no file can have it. */
bool slots_mark_used(struct slots *slots, uint32_t slot);
bool slots_mark_all(struct slots *slots, struct slice bits);
/* While opening: a file of this size is there. All that is free in it may take space since the
 * last run. */
void slots_note_file(struct slots *slots, uint32_t segment_no, uint64_t size_bytes);
void slots_counts(struct slots *slots, uint64_t *all_out, uint64_t *free_out);
/* Free slots of the data directory that are used before its files grow. */
uint64_t slots_idle_count(struct slots *slots);
/* No slot from this number on is used. */
uint64_t slots_end(struct slots *slots);
/* Do free slots take more space than the reserve for the next writes? */
bool slots_have_surplus(struct slots *slots);
/* Gives the space of one extent's free slots back. STATUS_NOT_FOUND: there is no surplus. */
MUST_CHECK enum status slots_give_back(struct slots *slots, struct diag *diag);

/* A thread that runs statements of a session hears of it first if it must wait for the disk
 * (waiter_before_io()). */
MUST_CHECK enum status slots_read(struct slots *slots, uint32_t slot, void *data,
                                  struct diag *diag);
/* False: the read would wait for the disk, or fail. */
MUST_CHECK bool slots_read_cached(struct slots *slots, uint32_t slot, void *data);
/* A hint that these slots will be read soon; SLOT_NONE and SLOT_ZEROS are fine. */
void slots_read_ahead(struct slots *slots, uint32_t slot, uint32_t count);
/* `count` pages into consecutive slots from `slot` on, at most SLOT_RUN_MAX. */
MUST_CHECK enum status slots_write(struct slots *slots, uint32_t slot,
                                   const struct iovec *pages, unsigned count,
                                   struct diag *diag);
/* The slot was read, and an earlier process may have written it without a sync. */
void slots_note_unsynced(struct slots *slots, uint32_t slot);
/* All writes that ended before the call are durable after it. */
MUST_CHECK enum status slots_sync(struct slots *slots, struct diag *diag);
