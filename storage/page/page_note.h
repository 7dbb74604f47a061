/* page_note.h: memory beside a page in the pool, for what readers have learned about it.
 *
 * Promises: a note goes when its page is latched exclusively or leaves the pool. It is never
 *           written to disk.
 * Thread:   any that has the page pinned.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/page/pages.h"

/* Two words, and a bit for each eight bytes of the page. A note is aligned for words. */
static inline size_t
page_note_bytes(uint32_t page_size)
{
    return 2 * sizeof(uint64_t) + page_size / 64;
}
/* Under a latch. NULL: the page has no note. */
const void *page_note(const struct page *page);
/* Latches the page for changes of its note alone, until page_unlatch(). A new note is zeroed.
 * NULL: somebody else has the latch. */
void *page_try_latch_note(struct page *page);
