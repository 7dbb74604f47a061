/* part_copies.c: see part_copies.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/part_copies.h"

#include "base/errors.h"
#include "base/log.h"
#include "base/progress.h"
#include "base/release.h"
#include "storage/page/pages_versions.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"

#include <stdlib.h>

#define COPIES_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases look in the log alone */

/* ---- the list ---- */

void
part_copies_deinit(struct part_copies *copies)
{
    free(copies->items);
    *copies = (struct part_copies){0};
}

uint64_t
part_copies_last(const struct part_copies *copies)
{
    return copies->count == 0 ? 0 : copies->items[copies->count - 1].index;
}

static void
add(struct part_copies *copies, struct part_copy copy)
{
    if (copies->count == copies->capacity) {
        copies->capacity = copies->capacity * 2 + 8;
        copies->items = realloc(copies->items, copies->capacity * sizeof(*copies->items));
        ASSERT(copies->items != NULL);
    }
    copies->items[copies->count++] = copy;
}

void
part_copies_save(const struct part_copies *copies, struct buf *out)
{
    buf_varint(out, copies->count);
    for (size_t i = 0; i < copies->count; i++) {
        buf_varint(out, copies->items[i].index);
        buf_varint(out, copies->items[i].size_bytes);
        buf_varint(out, copies->items[i].space.v);
    }
}

enum status
part_copies_load(struct part_copies *copies, struct reader *in, struct diag *diag)
{
    uint64_t count = read_varint(in);
    for (uint64_t i = 0; i < count && !in->failed; i++) {
        struct part_copy copy = {.index = read_varint(in)};
        copy.size_bytes = read_varint(in);
        copy.space.v = (uint32_t)read_varint(in);
        in->failed |= copy.index <= part_copies_last(copies);
        add(copies, copy);
    }
    copies->rooted_index = part_copies_last(copies);
    return in->failed ? diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                                  "checkpoint: unreadable list of copied parts")
                      : STATUS_OK;
}

bool
part_copies_use(struct store *store, struct space_id space)
{
    bool is_used = false;
    mutex_lock(&store->state_mu);
    for (size_t i = 0; i < store->part_copies.count; i++) {
        is_used |= store->part_copies.items[i].space.v == space.v;
    }
    mutex_unlock(&store->state_mu);
    return is_used;
}

/* ---- making and dropping ---- */

static size_t
bytes_per_page(struct pages *pages)
{
    return pages_page_size(pages) - PAGE_HEADER_BYTES;
}

static enum status
write_pages(struct pages *pages, struct space_id space, struct slice bytes, struct diag *diag)
{
    for (size_t at = 0; at < bytes.size;) {
        struct page_no no;
        struct page *page = NULL;
        gate_enter(pages);
        enum status status = page_append(pages, space, &no, &page, diag);
        if (status == STATUS_OK) {
            size_t size = MIN(bytes_per_page(pages), bytes.size - at);
            memcpy(page_data(page) + PAGE_HEADER_BYTES, bytes.data + at, size);
            page_unlatch(page);
            page_unpin(page);
            at += size;
        }
        gate_leave(pages);
        TRY(status == STATUS_AGAIN ? pages_make_room(pages, diag) : status);
    }
    return STATUS_OK;
}

static void
drop_space(struct pages *pages, struct space_id space)
{
    gate_enter(pages);
    space_drop(pages, space);
    gate_leave(pages);
}

static enum status
copy_part(struct store *store, uint64_t index, struct buf *entry, struct diag *diag)
{
    buf_clear(entry);
    TRY(store->options.read_entry(store->options.log_arg, index, entry, diag));
    struct part_copy copy = {.index = index, .size_bytes = entry->size};
    gate_enter(store->pages);
    copy.space = space_create(store->pages);
    gate_leave(store->pages);
    enum status status = write_pages(store->pages, copy.space, buf_slice(entry), diag);
    if (status != STATUS_OK) {
        drop_space(store->pages, copy.space);
        return status;
    }
    mutex_lock(&store->state_mu);
    add(&store->part_copies, copy);
    mutex_unlock(&store->state_mu);
    return STATUS_OK;
}

/* The copies must not be the reason why the checkpoint fails. */
static bool
may_copy(struct store *store)
{
    struct waiter *waiter = progress_waiter();
    return pages_versions(store->pages).cluster >= COPIES_SINCE &&
           !atomic_load(&store->checkpoint_failed) && store_room_need(store) < 1 &&
           (waiter == NULL || !waiter_cancelled(waiter));
}

void
part_copies_make(struct store *store)
{
    struct buf entry = BUF_EMPTY;
    struct diag diag = {0};
    enum status status = STATUS_OK;
    uint64_t last_index = store_applied_index(store); /* a running load is not followed */
    while (status == STATUS_OK && may_copy(store)) {
        mutex_lock(&store->state_mu);
        uint64_t index =
            parts_after(&store->parts, part_copies_last(&store->part_copies)).oldest;
        mutex_unlock(&store->state_mu);
        if (index == 0 || index > last_index) {
            break;
        }
        status = copy_part(store, index, &entry, &diag);
    }
    if (status != STATUS_OK && store->env->log != NULL) {
        log_warning(store->env->log, "storage", "an open transaction keeps the log: %s",
                    diag.message);
    }
    buf_deinit(&entry);
}

/* Apply reads only rooted copies of pending parts, so it is not reading any of these. */
void
part_copies_sweep(struct store *store)
{
    struct part_copies *copies = &store->part_copies, gone = {0};
    size_t kept = 0;
    mutex_lock(&store->state_mu);
    for (size_t i = 0; i < copies->count; i++) {
        struct part_copy copy = copies->items[i];
        if (copy.index <= copies->rooted_index &&
            parts_after(&store->parts, copy.index - 1).oldest == copy.index) {
            copies->items[kept++] = copy;
        } else {
            add(&gone, copy);
        }
    }
    copies->count = kept;
    mutex_unlock(&store->state_mu);
    for (size_t i = 0; i < gone.count; i++) {
        drop_space(store->pages, gone.items[i].space);
    }
    part_copies_deinit(&gone);
}

void
part_copies_note_root(struct store *store)
{
    mutex_lock(&store->state_mu);
    store->part_copies.rooted_index = part_copies_last(&store->part_copies);
    mutex_unlock(&store->state_mu);
}

/* ---- reading ---- */

static int
compare_index(const void *key, const void *item)
{
    uint64_t x = *(const uint64_t *)key, y = ((const struct part_copy *)item)->index;
    return (x > y) - (x < y);
}

static bool
find_rooted(struct store *store, uint64_t index, struct part_copy *copy_out)
{
    const struct part_copies *copies = &store->part_copies;
    const struct part_copy *found = NULL;
    mutex_lock(&store->state_mu);
    if (copies->count > 0 && index <= copies->rooted_index) {
        found = bsearch(&index, copies->items, copies->count, sizeof(*found), compare_index);
    }
    *copy_out = found != NULL ? *found : (struct part_copy){0};
    mutex_unlock(&store->state_mu);
    return found != NULL;
}

static enum status
read_pages(struct pages *pages, struct part_copy copy, struct buf *out, struct diag *diag)
{
    struct page_no no = {0};
    for (uint64_t left = copy.size_bytes; left > 0; no.v++) {
        struct page *page = NULL;
        size_t size = (size_t)MIN(left, bytes_per_page(pages));
        TRY(page_pin(pages, copy.space, no, PIN_SCAN, &page, diag));
        page_latch_shared(page);
        buf_append(out, page_data(page) + PAGE_HEADER_BYTES, size);
        page_unlatch(page);
        page_unpin(page);
        left -= size;
    }
    return STATUS_OK;
}

enum status
part_copies_read(struct store *store, uint64_t index, struct buf *bytes_out, struct diag *diag)
{
    struct part_copy copy;
    if (!find_rooted(store, index, &copy)) {
        enum status status =
            store->options.read_entry(store->options.log_arg, index, bytes_out, diag);
        /* A checkpoint may have ended since the first look, and the log let the entry go. */
        if (status != STATUS_NOT_FOUND || !find_rooted(store, index, &copy)) {
            return status;
        }
        if (diag != NULL) {
            diag_clear(diag);
        }
    }
    return read_pages(store->pages, copy, bytes_out, diag);
}
