/* survey.h: reading every page of a root from disk, to find those that fail their check.
 *
 * Promises: a page that cannot be read or verified is listed; it does not latch damage.
 * Does not: know what the pages hold (storage/repair does).
 * Thread:   one for each survey.
 * Fails:    STATUS_CORRUPT for more than SURVEY_BAD_MAX bad pages; what `pace` answers.
 * See:      root_walk.h, docs/adr/0058-page-repair.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/page/page_format.h"
#include "storage/page/page_map.h"

#define SURVEY_BAD_MAX ((size_t)1 << 20)

struct bad_page {
    struct page_identity identity;
    struct page_ref ref;
};

struct survey {
    /* Set by the caller. It is called every few pages, and may sleep or end the survey. */
    enum status (*pace)(void *arg, uint64_t page_count, struct diag *diag);
    void *arg;
    uint64_t page_count;  /* read so far */
    struct bad_page *bad; /* sorted by space */
    size_t bad_count, bad_capacity;
};

void survey_deinit(struct survey *survey);
bool survey_lists_space(const struct survey *survey, struct space_id space);
bool survey_lists_page(const struct survey *survey, struct space_id space, struct page_no no);
/* "page 7 of space 37 (heap of table 16385): file slots.0000, offset 8568832" */
void bad_page_describe(struct pages *pages, const struct bad_page *bad, char *text,
                       size_t size);

/* ---- while the node serves ---- */
/* What lies below a bad map page is not read. */
MUST_CHECK enum status pages_survey_pin(struct pages *pages, uint64_t pin_id,
                                        struct survey *survey, struct diag *diag);
/* If memory has a good copy of the page, the next checkpoint writes it anew. False: none. */
bool pages_rewrite_from_memory(struct pages *pages, const struct bad_page *bad);
/* Does the newest root still have this page of a root that is pinned? False for the root's
 * byte strings, which pages_rewrite_from_memory() always replaces. */
bool pages_newest_root_has(struct pages *pages, const struct bad_page *bad);

/* ---- for a repair: after pages_open(), before anything else uses the pages ---- */
/* Surveys the newest root. A bad map page is rebuilt in memory from the headers of the pages
 * below it; pages that are not found read as zeros. The caller must drop each listed space
 * before the next checkpoint. */
MUST_CHECK enum status pages_survey_newest(struct pages *pages, struct survey *survey,
                                           struct diag *diag);
/* Releases the pins whose roots have one of those map pages: no later start could open them. */
MUST_CHECK enum status pages_release_unreadable_pins(struct pages *pages, struct diag *diag);
