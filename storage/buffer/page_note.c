/* page_note.c: see page_note.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/page_note.h"
#include "storage/buffer/pages_state.h"

static void *
note_of(const struct page *page)
{
    const struct pool *pool = &page->pages->pool;
    return pool->notes + (size_t)(page - pool->frames) * page_note_bytes(pool->page_size);
}

const void *
page_note(const struct page *page)
{
    return page->has_note ? note_of(page) : NULL;
}

void *
page_try_latch_note(struct page *page)
{
    if (!latch_try_exclusive(&page->latch)) {
        return NULL;
    }
    if (!page->has_note) {
        memset(note_of(page), 0, page_note_bytes(page->pages->pool.page_size));
        page->has_note = true;
    }
    return note_of(page);
}
