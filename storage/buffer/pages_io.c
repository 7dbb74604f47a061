/* pages_io.c: from frames to slots. See pages_state.h for the calls and the rules.
 *
 * Writing a frame out: pin, mark busy, latch shared, copy, mark clean, unlatch; find slots;
 * write the copies in runs of neighbouring slots; tell the map; not busy, unpin. A writer may
 * dirty the page again as soon as it is unlatched.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/fault.h"
#include "base/log.h"
#include "base/wait.h"
#include "storage/buffer/pages_state.h"

#include <stdlib.h>
#include <string.h>

static void
note_bad_page(struct pages *pages)
{
    if (!atomic_load(&pages->damaged)) {
        atomic_store(&pages->met_bad_page, true);
    }
}

enum status
pages__note_read(struct pages *pages, enum status status, struct diag *diag)
{
    if (status == STATUS_IO) {
        note_bad_page(pages);
    }
    return pages__note(pages, status, diag);
}

enum status
pages__note(struct pages *pages, enum status status, struct diag *diag)
{
    if (pages->read_slots != &pages->slots) { /* a pinned root: only this read fails */
        return status;
    }
    if (status == STATUS_CORRUPT) { /* only a read fails so */
        note_bad_page(pages);
    }
    if ((status != STATUS_IO && status != STATUS_CORRUPT) ||
        atomic_exchange(&pages->damaged, true)) {
        return status;
    }
    struct diag unknown = {0};
    if (diag == NULL) { /* nobody hears of it but the log and the node */
        diag = &unknown;
        STATUS_IGNORED(diag_fail(diag, status, SQLSTATE_IO_ERROR, "%s",
                                 atomic_load(&pages->met_bad_page)
                                     ? "a page could not be read, or fails its check"
                                     : "a page could not be written"));
    }
    log_error(pages->env->log, "storage", "pages are damaged, this node stops serving: %s %s",
              diag->message, diag->detail);
    if (pages->options.on_damage != NULL) {
        pages->options.on_damage(pages->options.arg, diag);
    }
    return status;
}

enum status
pages__refuse_damaged(struct pages *pages, struct diag *diag)
{
    if (UNLIKELY(atomic_load_explicit(&pages->damaged, memory_order_relaxed))) {
        return diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR,
                         "the pages of this node are damaged");
    }
    return STATUS_OK;
}

void
pages__begin_run(struct pages *pages)
{
    mutex_lock(&pages->run_mu);
    while (pages->running) {
        cond_wait(&pages->run_over, &pages->run_mu);
    }
    pages->running = true;
    mutex_unlock(&pages->run_mu);
}

void
pages__end_run(struct pages *pages)
{
    mutex_lock(&pages->run_mu);
    pages->running = false;
    cond_signal(&pages->run_over);
    mutex_unlock(&pages->run_mu);
}

/* ---- memory for copies ---- */

struct staging *
pages__borrow_staging(struct pages *pages)
{
    mutex_lock(&pages->aside_mu);
    struct staging *staging = pages->staging;
    if (staging != NULL) {
        pages->staging = staging->next;
    }
    mutex_unlock(&pages->aside_mu);
    if (staging == NULL) {
        size_t size = sizeof(*staging) + (size_t)WRITE_BATCH_MAX * pages->page_size;
        staging = aligned_alloc(64, (size + 63) / 64 * 64);
        ASSERT(staging != NULL);
    }
    return staging;
}

void
pages__return_staging(struct pages *pages, struct staging *staging)
{
    mutex_lock(&pages->aside_mu);
    staging->next = pages->staging;
    pages->staging = staging;
    mutex_unlock(&pages->aside_mu);
}

/* ---- images set aside ---- */

static void
free_aside(struct pages *pages, struct aside *aside)
{
    if (aside != NULL) {
        free(aside);
        atomic_fetch_sub(&pages->aside_count, 1);
    }
}

static struct aside *
new_aside(struct pages *pages, uint64_t epoch, const uint8_t *data)
{
    struct aside *aside = malloc(sizeof(*aside) + pages->page_size);
    ASSERT(aside != NULL);
    aside->epoch = epoch;
    memcpy(aside->data, data, pages->page_size);
    atomic_fetch_add(&pages->aside_count, 1);
    return aside;
}

static void
list_aside(struct pages *pages, struct page *page)
{
    mutex_lock(&pages->aside_mu);
    if (!page->aside_listed) {
        page->aside_listed = true;
        page->aside_next = pages->aside_frames;
        pages->aside_frames = page;
    }
    mutex_unlock(&pages->aside_mu);
}

/* Frames with an image set aside, pinned. One that has lost it meanwhile is passed over. */
static unsigned
unlist_asides(struct pages *pages, struct page **list, unsigned most)
{
    unsigned count = 0;
    mutex_lock(&pages->aside_mu);
    while (pages->aside_frames != NULL && count < most) {
        struct page *page = pages->aside_frames;
        pages->aside_frames = page->aside_next;
        page->aside_listed = false;
        if (atomic_load(&page->aside) != NULL && pool_try_pin(page, atomic_load(&page->key))) {
            list[count++] = page;
        }
    }
    mutex_unlock(&pages->aside_mu);
    return count;
}

void
pages__set_aside(struct pages *pages, struct page *page, uint64_t epoch)
{
    struct aside *aside = new_aside(pages, epoch, page->data);
    free_aside(pages, atomic_exchange(&page->aside, aside)); /* of a checkpoint that failed */
    list_aside(pages, page);
    if (atomic_load(&pages->aside_count) > pages->aside_max) {
        gate__owe(&pages->gate);
    }
}

void
pages__pay_for_asides(struct pages *pages)
{
    struct page *list[ASIDES_PAID_MAX], *batch[ASIDES_PAID_MAX];
    if (waiter_before_io(NULL) != STATUS_OK) {
        return; /* the thread must not wait: memory pays */
    }
    unsigned count =
        unlist_asides(pages, list, MAX(MIN(ASIDES_PAID_MAX, pages->aside_max / 2), 1u));
    memcpy(batch, list, count * sizeof(*batch));
    STATUS_IGNORED(pages__write_out(pages, batch, count, 0, false, NULL));
    for (unsigned i = 0; i < count; i++) {
        if (atomic_load(&list[i]->aside) != NULL) { /* latched, busy, or the disk is full */
            list_aside(pages, list[i]);
        }
    }
}

void
pages__forget_asides(struct pages *pages)
{
    for (uint32_t i = 0; i < pages->pool.frame_count; i++) {
        free_aside(pages, atomic_exchange(&pages->pool.frames[i].aside, NULL));
    }
}

/* ---- writing frames out ---- */

static struct page_identity
identity_of(uint64_t key)
{
    return (struct page_identity){
        .kind = PAGE_KIND_DATA, .space = (uint32_t)(key >> 32), .number = (uint32_t)key};
}

struct batch_item { /* an image on its way from a busy frame to its slot */
    struct page *page;
    uint64_t key, epoch;
    struct page_ref ref;
    uint8_t *copy;
    bool done; /* it is on disk, or no root will need it */
};

struct batch {
    struct batch_item items[WRITE_BATCH_MAX];
    unsigned count;
};

static int
by_key(const void *a, const void *b)
{
    uint64_t x = atomic_load(&(*(struct page *const *)a)->key);
    uint64_t y = atomic_load(&(*(struct page *const *)b)->key);
    return (x > y) - (x < y);
}

static bool
try_hold(struct pages *pages, struct page *page)
{
    if (!pool_try_busy(page)) {
        return false;
    }
    if (latch_try_shared(&page->latch)) {
        return true;
    }
    pool_idle(&pages->pool, page);
    return false;
}

/* The caller holds no other frame busy: who holds this one may wait for that. */
static void
hold(struct pages *pages, struct page *page)
{
    for (;;) {
        latch_shared(&page->latch);
        if (pool_try_busy(page)) {
            return;
        }
        latch_release(&page->latch);
        pool_wait_idle(&pages->pool, page);
    }
}

/* Busy and latched: the oldest image of the page that somebody needs becomes the item's. False:
 * there is none of `epoch_max` or before. An image set aside is needed by a running checkpoint,
 * and only if the content is newer than its cut. */
static bool
take_image(struct pages *pages, struct page *page, uint64_t epoch_max, struct batch_item *item)
{
    struct aside *aside = atomic_exchange(&page->aside, NULL);
    uint64_t cut = atomic_load(&pages->cut_epoch);
    item->epoch = atomic_load(&page->dirty_epoch);
    bool needed = aside != NULL && aside->epoch <= cut && item->epoch > cut;
    if (needed) {
        item->epoch = aside->epoch;
        memcpy(item->copy, aside->data, pages->page_size);
    }
    free_aside(pages, aside);
    if (needed) {
        return true;
    }
    if (!pool_is_dirty(page) || item->epoch > epoch_max) {
        return false;
    }
    memcpy(item->copy, page->data, pages->page_size);
    pool_set_clean(&pages->pool, page);
    return true;
}

/* The other way, for an image that could not be written. If the page has changed since, a
 * running checkpoint may need the image still. */
static void
give_image_back(struct pages *pages, const struct batch_item *item)
{
    if (pool_set_dirty(&pages->pool, item->page) ||
        item->epoch > atomic_load(&pages->cut_epoch)) {
        return;
    }
    struct aside *none = NULL, *aside = new_aside(pages, item->epoch, item->copy);
    if (!atomic_compare_exchange_strong(&item->page->aside, &none, aside)) {
        free_aside(pages, aside); /* the one that is there is newer */
    }
}

/* A page that is held: it becomes an item (and stays busy and pinned), or is let go. */
static void
add_page(struct pages *pages, struct page *page, uint64_t epoch_max, struct staging *staging,
         struct batch *batch)
{
    struct batch_item *item = &batch->items[batch->count];
    *item =
        (struct batch_item){.page = page,
                            .key = atomic_load(&page->key),
                            .copy = staging->data + (size_t)batch->count * pages->page_size};
    bool taken = take_image(pages, page, epoch_max, item);
    latch_release(&page->latch);
    batch->count += taken;
    if (!taken) {
        pool_idle(&pages->pool, page);
        pool_unpin(page);
    }
}

/* Pages that could not be held go to the front of `list`, still pinned; says how many. */
static unsigned
gather(struct pages *pages, struct page **list, unsigned count, uint64_t epoch_max,
       struct staging *staging, struct batch *batch)
{
    unsigned left = 0;
    batch->count = 0;
    for (unsigned i = 0; i < count; i++) {
        if (try_hold(pages, list[i])) {
            add_page(pages, list[i], epoch_max, staging, batch);
        } else {
            list[left++] = list[i];
        }
    }
    return left;
}

/* Behind the header, which is the pages' own. Most pages differ within the first bytes. */
static bool
is_zeros(const uint8_t *image, uint32_t page_size)
{
    const uint8_t *body = image + PAGE_HEADER_BYTES;
    size_t size = page_size - PAGE_HEADER_BYTES;
    return body[0] == 0 && memcmp(body, body + 1, size - 1) == 0;
}

static enum status
place(struct pages *pages, struct batch *batch, struct diag *diag)
{
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < batch->count; i++) {
        struct batch_item *item = &batch->items[i];
        struct page_identity identity = identity_of(item->key);
        enum status placed =
            spaces_place(&pages->spaces, identity.space, identity.number, item->epoch,
                         is_zeros(item->copy, pages->page_size), &item->ref.slot, diag);
        item->done = placed == STATUS_OK && !slot_is_stored(item->ref.slot);
        if (slot_is_stored(item->ref.slot)) {
            item->ref.sum = page_stamp(item->copy, pages->page_size,
                                       atomic_load(&pages->format), identity, item->epoch);
        }
        status = status != STATUS_OK ? status : placed;
    }
    return status;
}

static int
by_slot(const void *a, const void *b)
{
    uint32_t x = ((const struct batch_item *)a)->ref.slot;
    uint32_t y = ((const struct batch_item *)b)->ref.slot;
    return (x > y) - (x < y);
}

static enum status
write_runs(struct pages *pages, struct batch *batch, struct diag *diag)
{
    qsort(batch->items, batch->count, sizeof(batch->items[0]), by_slot);
    unsigned i = 0;
    while (i < batch->count && batch->items[i].ref.slot == SLOT_NONE) {
        i++;
    }
    while (i < batch->count && batch->items[i].ref.slot != SLOT_ZEROS) { /* they come last */
        struct iovec parts[WRITE_BATCH_MAX];
        unsigned run = 0;
        uint32_t first = batch->items[i].ref.slot;
        do {
            parts[run] = (struct iovec){.iov_base = batch->items[i + run].copy,
                                        .iov_len = pages->page_size};
            run++;
        } while (i + run < batch->count && batch->items[i + run].ref.slot == first + run &&
                 (first + run) % pages->slots.segment_slots != 0);
        TRY(pages__write_slots(pages, first, parts, run, diag));
        for (unsigned end = i + run; i < end; i++) {
            batch->items[i].done = true;
        }
    }
    return STATUS_OK;
}

static void
settle(struct pages *pages, struct batch *batch, bool idle)
{
    for (unsigned i = 0; i < batch->count; i++) {
        struct batch_item *item = &batch->items[i];
        if (item->ref.slot != SLOT_NONE) {
            spaces_placed(&pages->spaces, (uint32_t)(item->key >> 32), (uint32_t)item->key,
                          item->epoch, item->ref, item->done);
        }
        if (!item->done) {
            give_image_back(pages, item);
        }
        if (!idle) {
            pool_idle(&pages->pool, item->page);
        }
        pool_unpin(item->page);
    }
}

static enum status
write_batch(struct pages *pages, struct batch *batch, struct diag *diag)
{
    bool idle = fault_fires(pages->env->faults, FAULT_CANARY_TWO_WRITERS);
    for (unsigned i = 0; idle && i < batch->count; i++) {
        pool_idle(&pages->pool, batch->items[i].page);
    }
    enum status placed = place(pages, batch, diag);
    enum status status = write_runs(pages, batch, diag);
    settle(pages, batch, idle);
    return placed != STATUS_OK ? placed : status;
}

enum status
pages__write_out(struct pages *pages, struct page **list, unsigned count, uint64_t epoch_max,
                 bool wait, struct diag *diag)
{
    ASSERT(count <= WRITE_BATCH_MAX);
    if (count == 0) {
        return STATUS_OK;
    }
    struct batch batch;
    struct staging *staging = pages__borrow_staging(pages);
    qsort(list, count, sizeof(struct page *), by_key);
    unsigned left = gather(pages, list, count, epoch_max, staging, &batch);
    enum status status = write_batch(pages, &batch, diag);
    for (unsigned i = 0; i < left; i++) {
        if (!wait || status != STATUS_OK) {
            pool_unpin(list[i]);
            continue;
        }
        hold(pages, list[i]);
        batch.count = 0;
        add_page(pages, list[i], epoch_max, staging, &batch);
        status = write_batch(pages, &batch, diag);
    }
    pages__return_staging(pages, staging);
    return pages__note(pages, status, diag);
}
