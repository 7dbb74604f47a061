/* spaces.h: all spaces of a node: how many pages they have, where their maps begin, and where a
 * page is to be written.
 *
 * Promises: a page goes to a slot that no durable root needs. No call holds a lock for longer
 *           than it takes to look at a few entries, but for those of checkpoints, which go
 *           through the spaces of one part of 64.
 * Owns:     the table of spaces, and the places since the newest root (placed.h). Borrows:
 *           slots.
 * Thread:   any; those under "checkpoints": the checkpoint.
 * Fails:    STATUS_LIMIT of slots_take(); STATUS_NOT_FOUND for a space or page that is not
 *           there.
 *
 * Epochs. The current epoch begins with a cut and ends with the next. While the checkpoint of
 * epoch c runs ("in flight"), the current epoch is c + 1. A slot written in an epoch whose root
 * is not durable yet is in placed.h, and may be written again or given up at once. What the
 * newest root needs is in its maps: only a checkpoint lets go of that (owners.h).
 *
 * A page that was truncated, and one of a space that was dropped, stays in the maps until the
 * next checkpoint. Nobody sees it there: it lies beyond the count. A page appended again under
 * its number is in memory until it is written, and then in placed.h.
 *
 * Temporary spaces have ids of their own range. No root names them: their pages are written
 * only to make room in memory, and the space itself knows where. What is not needed any more is
 * free at once, and after a crash all of it is.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/page/page_map.h"
#include "storage/page/pages.h"
#include "storage/page/placed.h"

#define SPACE_DIRECTORY UINT32_MAX    /* hidden: the list of spaces, as pages */
#define SPACE_META (UINT32_MAX - 1u)  /* hidden: the meta bytes of the cut */
#define SPACE_SLOTS (UINT32_MAX - 2u) /* hidden: the bitmap of slots */
#define SPACE_MAPS (UINT32_MAX - 3u)  /* map pages in the buffer pool, by slot */
#define SPACE_ID_MAX (UINT32_MAX - 4u)

#define SPACE_TEMPORARY 0x80000000u /* ids from here on */

static inline bool
space_is_temporary(uint32_t id)
{
    return id >= SPACE_TEMPORARY && id <= SPACE_ID_MAX;
}

static inline bool
space_is_hidden(uint32_t id)
{
    return id >= SPACE_SLOTS;
}

struct space {
    uint32_t id;
    uint32_t page_count, cut_page_count;
    uint64_t created_epoch, dropped_epoch; /* dropped: 0 = it lives */
    uint32_t extent;                       /* hint for slots_take() */
    uint32_t tablespace;                   /* where its pages belong */
    uint32_t
        strays_from; /* no page below it is a stray (tablespaces.h); PAGE_NO_NONE: none is */
    struct map_root root; /* what the newest durable root has of it */
    /* the checkpoint's: */
    uint32_t map_extent;
    struct map_root next; /* what the root that is being made has of it */
    /* temporary ones: where their pages lie, by number; slot SLOT_NONE: in memory alone */
    struct page_ref *places;
    uint32_t place_capacity;
};

#define SPACE_PARTS 64u
struct space_part {
    _Alignas(64) struct mutex mu; /* guards the table, and the spaces in it */
    struct space **table;         /* open addressing by id; a power of two */
    uint32_t size, count;
};

/* The page counts of spaces asked for lately, by id: they cost no lock. */
#define SPACE_COUNTS 4096u

struct spaces {
    _Atomic(uint64_t) counts[SPACE_COUNTS]; /* id << 32 | page count; written under the part */
    struct space_part *parts;
    struct slots *slots;
    struct placed placed;
    _Atomic(uint32_t) next_id, next_temporary_id;
    atomic_bool has_strays;         /* a space may have some */
    atomic_bool changed;            /* something the next root must say, since the last cut */
    _Atomic(uint64_t) resize_count; /* rises with each change of a spaces_stored_count() */
    _Atomic(uint64_t) begun_count,
        ended_count; /* writes of pages: checks need a quiet instant */
};

void spaces_init(struct spaces *spaces, struct slots *slots);
void spaces_deinit(struct spaces *spaces);
/* While opening: what the newest root says. */
void spaces_begin(struct spaces *spaces, uint64_t epoch, uint32_t next_id);
/* False: it is there already, or no space can have that id. */
bool spaces_load(struct spaces *spaces, const struct map_root *root);

/* ---- pages ---- */
struct space_id spaces_create(struct spaces *spaces, bool temporary);
void spaces_drop(struct spaces *spaces, uint32_t id);
uint32_t spaces_page_count(struct spaces *spaces, uint32_t id);
/* Pages that take a slot; those without one are known from the newest root on. */
uint32_t spaces_stored_count(struct spaces *spaces, uint32_t id);
/* The number of the next page to append. The caller makes its frame, then calls
 * spaces_append(); it keeps others from appending or truncating in between. */
MUST_CHECK enum status spaces_next_page(struct spaces *spaces, uint32_t id, uint32_t *no_out,
                                        struct diag *diag);
void spaces_append(struct spaces *spaces, uint32_t id, uint32_t no);
void spaces_truncate(struct spaces *spaces, uint32_t id, uint32_t page_count);
/* Where page `no` lies, or, with `*ref_out` zero, the map that knows. */
MUST_CHECK enum status spaces_find(struct spaces *spaces, uint32_t id, uint32_t no,
                                   struct page_ref *ref_out, struct map_root *map_out,
                                   struct diag *diag);

/* Where to write a page that was changed in `epoch` (the current or the cut's). `*slot_out` is
 * SLOT_NONE when the page is gone and need not be written, and SLOT_ZEROS when it holds only
 * `zeros`. The slot is the caller's: nothing names it until spaces_placed(), which the caller
 * calls after the write, with `written` false if it failed. One write of a page at a time, the
 * older images first. */
MUST_CHECK enum status spaces_place(struct spaces *spaces, uint32_t id, uint32_t no,
                                    uint64_t epoch, bool zeros, uint32_t *slot_out,
                                    struct diag *diag);
void spaces_placed(struct spaces *spaces, uint32_t id, uint32_t no, uint64_t epoch,
                   struct page_ref ref, bool written);

/* ---- tablespaces ---- */
void spaces_set_tablespace(struct spaces *spaces, uint32_t id, uint32_t tablespace);
uint32_t spaces_tablespace(struct spaces *spaces, uint32_t id);
/* Pages of the space from `no` on may be strays. */
void spaces_suspect(struct spaces *spaces, uint32_t id, uint32_t no);
/* Any page of any space may be one: tablespaces came or went. */
void spaces_suspect_all(struct spaces *spaces);
/* Appends the id of each space that may have strays, as u32, and clears `has_strays`. */
void spaces_list_suspects(struct spaces *spaces, struct buf *ids_out);
uint64_t spaces_count_suspects(struct spaces *spaces); /* pages, of all spaces */
/* Hands the next pages that may be strays to the caller, `most` at most. Returns how many. */
uint32_t spaces_take_suspects(struct spaces *spaces, uint32_t id, uint32_t most,
                              uint32_t *first_out);

/* ---- checkpoints ---- */
/* Gate closed: begins a new epoch. placed_fold() came before it. */
void spaces_cut(struct spaces *spaces);
/* Spaces that the cut knows, or the newest root, by id; the caller frees the list. Only the
 * checkpoint frees spaces, so they stay. */
struct space **spaces_list(struct spaces *spaces, size_t *count_out);
/* Was it dropped before the cut? */
bool spaces_dropped_by_cut(struct spaces *spaces, const struct space *space);
/* The root of the cut is durable: what each space's `next` says is so. */
void spaces_cut_done(struct spaces *spaces);
/* Calls `see` for each page of a temporary space that has a slot; stops when that answers
 * false. For checks. */
bool spaces_each_temporary(struct spaces *spaces,
                           bool (*see)(void *arg, const struct placed_page *page), void *arg);
/* The checkpoint failed; gate closed. */
void spaces_cut_failed(struct spaces *spaces);
/* Between checkpoints: frees the slots of dropped spaces that no root has. */
bool spaces_free_dropped(struct spaces *spaces); /* false: no space is dropped */
