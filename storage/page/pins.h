/* pins.h: roots that stay: the whole content of a checkpoint, for as long as somebody needs it.
 *
 * Promises: every page of a pinned root can be read as it was, whatever is written meanwhile.
 *           Any number of roots can be pinned, each as often as wished. A pin costs the space
 *           of the pages that changed since, and no time. One that lasts outlives the process
 *           and a loss of power; the others end with the process.
 * Owns:     data/pages/pins, and the slots that only pinned roots need.
 * Thread:   any. Pinning, releasing and listing differences wait for a running checkpoint.
 * Fails:    STATUS_NOT_FOUND for a pin that is not there; STATUS_IO and STATUS_CORRUPT latch
 *           damage; STATUS_LIMIT for a full disk.
 * See:      spaces.h (who owns which slot), root_walk.h, docs/format/pages.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/page/pages.h"

#define PIN_NAME_BYTES 40u

struct pin_info {
    uint64_t id;               /* never given out again */
    char name[PIN_NAME_BYTES]; /* for people; need not differ */
    bool lasts;
    int64_t created_us; /* wall clock */
    uint64_t epoch;     /* of the root; rises from one to the next */
    uint64_t applied_index, applied_term;
    uint64_t slot_count; /* that no newer root needs */
};

/* Pins the newest durable root. STATUS_NOT_FOUND: there is none yet. */
MUST_CHECK enum status pages_pin(struct pages *pages, const char *name, bool lasts,
                                 struct pin_info *info_out, struct diag *diag);
MUST_CHECK enum status pages_unpin(struct pages *pages, uint64_t id, struct diag *diag);
/* Makes a lasting pin's root the newest one again, durably, and releases the pins of later
 * roots. Nothing may have been written since pages_open(), and pages_close() must follow. */
MUST_CHECK enum status pages_rewind(struct pages *pages, uint64_t id, struct diag *diag);
/* The oldest root first; returns how many there are, which may be more than `most`. */
unsigned pages_pins(struct pages *pages, struct pin_info *list, unsigned most);

/* ---- reading a pinned root: one thread for each view; the pin stays longer ---- */
struct pin_view;
MUST_CHECK enum status pin_view_open(struct pages *pages, uint64_t id,
                                     struct pin_view **view_out, struct diag *diag);
void pin_view_close(struct pin_view *view);              /* takes view; NULL is fine */
struct slice pin_view_meta(const struct pin_view *view); /* what the cut returned; borrowed */
uint32_t pin_view_page_count(const struct pin_view *view, struct space_id space);
/* The whole page into `page`. STATUS_NOT_FOUND: the root has no such page. */
MUST_CHECK enum status pin_view_read(struct pin_view *view, struct space_id space,
                                     struct page_no no, uint8_t *page, struct diag *diag);

/* The pinned root as pages.h shows a newest one, for many threads and with a pool of its own.
 * Nothing may be changed through them. `origin` and the pin outlive them; pages_close(). A bad
 * page fails the read that meets it, and latches nothing. */
MUST_CHECK enum status pages_open_pinned(struct pages *origin, uint64_t id, uint32_t pool_pages,
                                         struct pages **pages_out, struct root_info *root_out,
                                         struct diag *diag);

/* ---- what changed ---- */
/* A page that was written since. Before those of a space it is told once with PAGE_NO_NONE,
 * changed or not: spaces that are not told of are gone or empty, and so are pages from
 * `page_count` on. */
typedef void (*changed_page_fn)(void *arg, struct space_id space, uint32_t page_count,
                                struct page_no no);
/* What the pinned root has that the root of `since_epoch` had not; that one need not be there
 * any more. 0: all. Costs reads of the map pages that changed. */
MUST_CHECK enum status pages_changes(struct pages *pages, uint64_t since_epoch, uint64_t id,
                                     changed_page_fn changed, void *arg, struct diag *diag);
