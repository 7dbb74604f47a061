/* page_watch.h: which pages of a table's heap writers change while an index is built.
 *
 * Promises: a version that is placed or ended after page_watch_begin() has its page in the next
 *           page_watch_take(). Its writer notes the page before it looks for any index's tree.
 *           A table has one watcher at a time; without one, a writer pays a load.
 * Owns:     a bit for each page of the heap and a number for each page that is noted.
 * Thread:   page_watch_note(): any, also inside the gate and under a latch. The rest: the
 *           watcher's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "base/slice.h"
#include "base/wait.h"
#include "storage/ids.h"

#include <stdatomic.h>

struct page_watch {
    _Atomic(bool) is_on;
    struct mutex mu;  /* LEAF; guards the next two */
    struct buf noted; /* struct page_no, each once */
    struct buf bits;  /* by page number: is it in `noted`? */
};

void page_watch_init(struct page_watch *watch);
void page_watch_deinit(struct page_watch *watch);

/* Waits for another watcher to end. Fails only when `waiter` is cancelled. */
MUST_CHECK enum status page_watch_begin(struct page_watch *watch, struct waiter *waiter,
                                        struct diag *diag);
void page_watch_end(struct page_watch *watch);
/* Replaces *pages_out with the pages that were noted since the last call; gives their count. */
size_t page_watch_take(struct page_watch *watch, struct buf *pages_out);
/* Runs `act` if no page is noted, and lets no writer note one meanwhile.
 * `act` takes no lock. */
bool page_watch_if_quiet(struct page_watch *watch, void (*act)(void *arg), void *arg);

void page_watch__add(struct page_watch *watch, struct page_no no);
static inline void
page_watch_note(struct page_watch *watch, struct page_no no)
{
    if (UNLIKELY(atomic_load(&watch->is_on))) {
        page_watch__add(watch, no);
    }
}
