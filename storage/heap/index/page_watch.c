/* page_watch.c: see page_watch.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/page_watch.h"
#include "base/thread.h"

#include <string.h>

#define TURN_POLL_US 1000

void
page_watch_init(struct page_watch *watch)
{
    *watch = (struct page_watch){0};
    mutex_init(&watch->mu, LOCK_RANK_LEAF);
}

void
page_watch_deinit(struct page_watch *watch)
{
    ASSERT(!atomic_load(&watch->is_on));
    mutex_deinit(&watch->mu);
}

enum status
page_watch_begin(struct page_watch *watch, struct waiter *waiter, struct diag *diag)
{
    while (atomic_exchange(&watch->is_on, true)) {
        if (waiter_check(waiter)) {
            return waiter_report_cancel(waiter, diag);
        }
        thread_sleep_us(TURN_POLL_US);
    }
    return STATUS_OK;
}

void
page_watch_end(struct page_watch *watch)
{
    mutex_lock(&watch->mu);
    buf_deinit(&watch->noted);
    buf_deinit(&watch->bits);
    atomic_store(&watch->is_on, false);
    mutex_unlock(&watch->mu);
}

static void
add_once(struct page_watch *watch, struct page_no no)
{
    size_t byte = no.v / 8;
    uint8_t bit = (uint8_t)(1U << no.v % 8);
    if (byte >= watch->bits.size) {
        size_t more = byte + 1 - watch->bits.size;
        memset(buf_extend(&watch->bits, more), 0, more);
    }
    if ((watch->bits.data[byte] & bit) == 0) {
        watch->bits.data[byte] |= bit;
        buf_append(&watch->noted, &no, sizeof(no));
    }
}

void
page_watch__add(struct page_watch *watch, struct page_no no)
{
    mutex_lock(&watch->mu);
    if (atomic_load(&watch->is_on)) {
        add_once(watch, no);
    }
    mutex_unlock(&watch->mu);
}

size_t
page_watch_take(struct page_watch *watch, struct buf *pages_out)
{
    struct buf empty = *pages_out;
    buf_clear(&empty);
    mutex_lock(&watch->mu);
    *pages_out = watch->noted;
    watch->noted = empty;
    const struct page_no *pages = (const struct page_no *)pages_out->data;
    size_t count = pages_out->size / sizeof(*pages);
    for (size_t i = 0; i < count; i++) {
        watch->bits.data[pages[i].v / 8] = 0;
    }
    mutex_unlock(&watch->mu);
    return count;
}

bool
page_watch_if_quiet(struct page_watch *watch, void (*act)(void *arg), void *arg)
{
    mutex_lock(&watch->mu);
    bool is_quiet = watch->noted.size == 0;
    if (is_quiet) {
        act(arg);
    }
    mutex_unlock(&watch->mu);
    return is_quiet;
}
