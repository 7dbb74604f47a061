/* pages_state.h: what stands behind struct pages; for storage/buffer and storage/checkpoint.
 *
 * Threads: the checkpoint owns `record`, `directory_bytes`, `meta_bytes`; `epoch` and
 *          `cut_epoch` change only with the gate closed (cut_epoch goes back to 0 with the gate
 *          open: then no image of the cut's epoch is left).
 *
 * Who writes an image of a page, and where. An image is what a page holds at the end of an
 * epoch, or now. There are at most three that are not on disk: the frame's content, one set
 * aside by page_dirty() because a checkpoint needs it still, and one on its way.
 *   1. The frame owns them all. An image leaves it only in the hands of the thread that set the
 *      frame's busy bit, the oldest image first, and that thread keeps the bit until the map
 *      knows the slot or the frame has the image back. So no two writes of a page overlap, and
 *      the map never goes back to an older image.
 *   2. From spaces_place() to spaces_placed() the slot belongs to that thread alone: no map and
 *      no list of dead slots names it. So a page may be truncated, dropped or folded into
 *      another epoch meanwhile, and nobody else is given the slot.
 *   3. While any image is not on disk the frame is dirty or busy, and one load of its state
 *      tells. Such a frame cannot be taken for another page. So a checkpoint that has held each
 *      frame that was dirty or busy after the cut has left no image out.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/vfs.h"
#include "storage/buffer/gate.h"
#include "storage/buffer/pool.h"
#include "storage/page/owners.h"
#include "storage/page/page_format.h"
#include "storage/page/root.h"
#include "storage/page/slot_areas.h"
#include "storage/page/spaces.h"

#define WRITE_BATCH_MAX SLOT_RUN_MAX /* pages written out in one go */
#define APPEND_PARTS 64u             /* spaces that can grow at the same time */
#define ASIDES_PAID_MAX 32u          /* images set aside that one writer writes out */

struct aside { /* an old image of a page, which the running checkpoint needs */
    uint64_t epoch;
    uint8_t data[];
};

struct staging { /* memory for one batch on its way to disk */
    struct staging *next;
    _Alignas(64) uint8_t data[];
};

/* What a repair has rebuilt of the newest root (checkpoint/survey.c); until the next root. */
struct rebuilt_maps {
    struct rebuilt_map {
        struct page_identity identity;
        struct page_ref ref; /* of the bad page that `image` stands for */
        uint8_t *image;
    } * list;
    size_t count;
    struct buf unclaimed; /* bit = slot: the root's bitmap has it, but no map does */
};

struct pages {
    struct env *env;
    char *dir;
    uint32_t page_size;
    atomic_bool damaged;
    atomic_bool met_bad_page;     /* that is the damage; set before `damaged` */
    struct pages_options options; /* its functions; dir is not kept here */
    struct mutex run_mu;          /* guards running */
    struct cond run_over;         /* running became false */
    bool running;                 /* a checkpoint or a check is: one at a time */
    struct slots slots;
    struct slots *read_slots; /* `slots`; of a pinned root, those of the pages that pin it */
    struct spaces spaces;
    struct owners owners;
    struct pool pool;
    struct gate gate;
    _Atomic(uint64_t) epoch, cut_epoch; /* cut_epoch 0: no checkpoint in flight */
    /* by space: from the choice of a new page's number until the page counts */
    struct mutex append_mu[APPEND_PARTS];
    struct mutex aside_mu;     /* guards aside_frames and staging */
    struct page *aside_frames; /* frames that may have an image set aside */
    _Atomic(uint32_t) aside_count;
    uint32_t aside_max; /* beyond it writers write some out when they leave the gate */
    struct staging *staging;
    _Atomic(uint64_t) read_count, write_count, checkpoint_count;
    _Atomic(uint64_t) checkpoint_pages, other_pages; /* with the next line: see pages_work.h */
    _Atomic(int64_t) checkpoint_write_ns, checkpoint_sync_ns, read_ns, write_ns;
    _Atomic(uint32_t) cluster_version, reader_version; /* see pages_versions.h */
    atomic_bool version_rose;                          /* since the last cut */
    _Atomic(const struct release_format *) format;     /* of pages that are written now */
    /* the checkpoint's: */
    struct root_file root;
    struct vfs_file *room_for_root, *room_for_pins; /* checkpoint/last_room.c */
    struct root_record record; /* the newest durable one; sequence 0: none */
    struct hidden {            /* a byte string of the root, as pages */
        struct map_root root;
        uint32_t extent, map_extent; /* hints for slots_take() */
        struct buf bytes;            /* as the newest root has them; not those of `slots` */
    } directory, meta, bitmap;
    struct buf meta_spare;  /* memory for the next cut's meta bytes */
    struct buf root_meta;   /* until pages_root_forget() */
    uint64_t newest_pin_id; /* given out since the start */
    struct rebuilt_maps rebuilt;
};

/* slots_write(), counted and timed. */
MUST_CHECK enum status pages__write_slots(struct pages *pages, uint32_t slot,
                                          const struct iovec *parts, unsigned count,
                                          struct diag *diag);
/* Counts the read of a page that began at this time of the monotonic clock. */
void pages__count_read(struct pages *pages, int64_t begun_ns);
/* Latches damage for STATUS_IO and STATUS_CORRUPT; returns `status`. */
enum status pages__note(struct pages *pages, enum status status, struct diag *diag);
/* The same for the status of a read. */
enum status pages__note_read(struct pages *pages, enum status status, struct diag *diag);
MUST_CHECK enum status pages__refuse_damaged(struct pages *pages, struct diag *diag);

/* Of each page of `list` (pinned; unpins all) the image that was set aside, else the content if
 * it was changed in `epoch_max` or before. `wait`: also of those that are latched or being
 * written by another; else they are left. */
MUST_CHECK enum status pages__write_out(struct pages *pages, struct page **list, unsigned count,
                                        uint64_t epoch_max, bool wait, struct diag *diag);
/* Keeps a copy of a dirty page as it is, for the checkpoint of `epoch`; latched exclusive. */
void pages__set_aside(struct pages *pages, struct page *page, uint64_t epoch);
/* For a writer who set images aside beyond the bound, outside the gate: writes some out. */
void pages__pay_for_asides(struct pages *pages);
/* The checkpoint failed: each page has a newer image, which counts. Gate closed, or closing. */
void pages__forget_asides(struct pages *pages);
struct staging *pages__borrow_staging(struct pages *pages);
void pages__return_staging(struct pages *pages, struct staging *staging);
void pages__begin_run(struct pages *pages); /* waits for the other checkpoint or check */
void pages__end_run(struct pages *pages);
