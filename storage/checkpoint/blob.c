/* blob.c: byte strings of a root, as pages. See checkpoint_internal.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdlib.h>
#include <string.h>

/* The part of `bytes` that page `i` holds; empty beyond the end. */
static struct slice
part_of(struct slice bytes, uint32_t i, uint32_t body)
{
    uint64_t from = (uint64_t)i * body;
    if (from >= bytes.size) {
        return slice_make(NULL, 0);
    }
    return slice_make(bytes.data + from, (size_t)MIN(bytes.size - from, (uint64_t)body));
}

static enum status
write_part(struct pages *pages, struct hidden *hidden, uint32_t i, struct slice part,
           uint8_t *image, struct page_ref *ref_out, struct diag *diag)
{
    uint64_t epoch = placed_epoch(&pages->spaces.placed) - 1; /* the cut's */
    struct page_identity identity = {
        .kind = PAGE_KIND_BLOB, .space = hidden->root.space, .number = i};
    struct page_ref ref = {.birth = (uint32_t)epoch};
    TRY(owners_take(&pages->owners, &hidden->extent, &ref.slot, diag));
    memset(image, 0, pages->page_size);
    memcpy(image + PAGE_HEADER_BYTES, part.data, part.size);
    ref.sum = page_stamp(image, pages->page_size, atomic_load(&pages->format), identity, epoch);
    *ref_out = ref;
    struct iovec page = {.iov_base = image, .iov_len = pages->page_size};
    return pages__note(pages, pages__write_slots(pages, ref.slot, &page, 1, diag), diag);
}

enum status
blob__write(struct pages *pages, struct hidden *hidden, struct slice bytes, struct slice before,
            struct map_root *new_out, struct diag *diag)
{
    uint32_t body = pages->page_size - PAGE_HEADER_BYTES;
    uint32_t count = blob_page_count(pages->page_size, bytes.size);
    struct map_change *changes = malloc((count + 1) * sizeof(*changes));
    ASSERT(changes != NULL);
    struct staging *staging = pages__borrow_staging(pages);
    size_t changed = 0;
    if (atomic_load(&pages->format) != page_format_at(pages->record.reader_version)) {
        before = slice_make(NULL, 0); /* no page stays in the older format */
    }
    enum status status = STATUS_OK;
    for (uint32_t i = 0; i < count && status == STATUS_OK; i++) {
        struct slice part = part_of(bytes, i, body);
        if (i >= hidden->root.page_count || !slice_equal(part, part_of(before, i, body))) {
            changes[changed].no = i;
            status =
                write_part(pages, hidden, i, part, staging->data, &changes[changed].ref, diag);
            changed++;
        }
    }
    pages__return_staging(pages, staging);
    if (status == STATUS_OK) {
        status = map__merge(pages, &hidden->root, count, changes, changed, &hidden->map_extent,
                            new_out, diag);
    }
    free(changes);
    return status;
}

/* ---- reading ---- */

enum status
blob__read(struct pages *pages, uint32_t space, uint64_t size, struct page_ref top,
           struct buf *bytes_out, struct map_root *root_out, struct diag *diag)
{
    struct root_walk walk;
    struct walk_item item;
    uint32_t body = pages->page_size - PAGE_HEADER_BYTES;
    *root_out = (struct map_root){
        .space = space, .page_count = blob_page_count(pages->page_size, size), .top = top};
    (void)buf_extend(bytes_out, size);
    struct staging *staging = pages__borrow_staging(pages);
    root_walk_init_map(&walk, pages->page_size, root_out);
    enum status status = STATUS_OK;
    while (status == STATUS_OK && root_walk_pop(&walk, &item)) {
        if (!slots_mark_used(&pages->slots, item.ref.slot)) {
            status = diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                               "the map of space %u names slot %u, which is not one or has "
                               "another owner",
                               space, item.ref.slot);
            break;
        }
        status = walk__read(pages, &item, staging->data, diag);
        if (status == STATUS_OK && item.identity.kind == PAGE_KIND_MAP) {
            status = root_walk_enter(&walk, &item, staging->data, diag);
        } else if (status == STATUS_OK) {
            uint64_t at = (uint64_t)item.identity.number * body;
            memcpy(bytes_out->data + at, staging->data + PAGE_HEADER_BYTES,
                   MIN(body, size - at));
        }
    }
    root_walk_deinit(&walk);
    pages__return_staging(pages, staging);
    return status;
}
