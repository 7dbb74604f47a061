/* checkpoint_internal.h: writing and reading what lies between the root and the pages.
 *
 * Thread: the checkpoint, or the opening thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/buffer/map_cache.h"
#include "storage/page/pages_versions.h"
#include "storage/page/root_walk.h"

/* ---- map_merge.c ---- */
struct map_change { /* page `no` lies elsewhere now */
    uint32_t no;
    struct page_ref ref;
};

/* Writes what has changed of a map: `changes`, sorted, and the count of pages. Tells owners.h
 * of each slot that comes and goes. `extent`: hint for slots_take(). Costs reads and writes of
 * the map pages above the changes, and reads of those above the pages that are gone. */
MUST_CHECK enum status map__merge(struct pages *pages, const struct map_root *old,
                                  uint32_t page_count, const struct map_change *changes,
                                  size_t change_count, uint32_t *extent,
                                  struct map_root *new_out, struct diag *diag);

/* ---- blob.c: byte strings of a root, as pages ---- */
/* Pages that say the same as in `before` stay. */
MUST_CHECK enum status blob__write(struct pages *pages, struct hidden *hidden,
                                   struct slice bytes, struct slice before,
                                   struct map_root *new_out, struct diag *diag);
/* Marks the slots used, too. */
MUST_CHECK enum status blob__read(struct pages *pages, uint32_t space, uint64_t size,
                                  struct page_ref top, struct buf *bytes_out,
                                  struct map_root *root_out, struct diag *diag);

/* ---- pages_versions.c ---- */
void versions__open(struct pages *pages); /* once the newest root is read, or there is none */
/* With the gate closed: what the root of this cut records. */
struct pages_versions versions__cut(struct pages *pages);

/* ---- pins.c ---- */
/* Reads the list of pinned roots, and marks the slots that only they need. Behind the newest
 * root. STATUS_AGAIN: one with a bad page was taken off the list; open the pages anew. */
MUST_CHECK enum status pins__open(struct pages *pages, struct diag *diag);
MUST_CHECK enum status pins__record(struct pages *pages, uint64_t id,
                                    struct root_record *record_out, struct diag *diag);
/* Directory and meta bytes of pages->record, into empty buffers. */
MUST_CHECK enum status pins__read_strings(struct pages *pages, struct buf *directory_out,
                                          struct buf *meta_out, struct diag *diag);

/* ---- last_room.c ---- */
void last_room__keep(struct pages *pages); /* takes what is not held, if there is room */
void last_room__release(struct vfs_file **room_io); /* fine if it is not held */

/* ---- survey.c ---- */
/* Slots below a bad map page whose own pages were bad, too: the next root gives them up. */
void survey__retire_unclaimed(struct pages *pages);
void survey__forget(struct pages *pages); /* the root that was surveyed is gone */

/* ---- pages_copy.c: the root of a directory that is filled from outside ---- */
/* Decodes `record` for the cipher of `env`, and makes `dir` if it is missing. */
MUST_CHECK enum status copy__open_root(struct env *env, const char *dir, struct slice record,
                                       struct root_record *record_out, struct diag *diag);
MUST_CHECK enum status copy__write_root(struct env *env, const char *dir,
                                        const struct root_record *record, struct diag *diag);

/* ---- walk.c ---- */
/* `wanted` says whether to enter a page; those of the directory always are. Pages without a
 * slot come only with `zeros`. */
typedef bool (*walk_fn)(void *arg, const struct walk_item *item);
MUST_CHECK enum status walk__root(struct pages *pages, const struct root_record *record,
                                  bool zeros, walk_fn wanted, void *arg, struct diag *diag);
/* The page of the item, verified. */
MUST_CHECK enum status walk__read(struct pages *pages, const struct walk_item *item,
                                  uint8_t *image, struct diag *diag);
