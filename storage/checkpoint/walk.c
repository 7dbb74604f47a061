/* walk.c: all pages of a root of this node, in order. See checkpoint_internal.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/checkpoint/checkpoint_internal.h"

#include <string.h>

enum status
walk__read(struct pages *pages, const struct walk_item *item, uint8_t *image, struct diag *diag)
{
    if (item->ref.slot == SLOT_ZEROS) {
        memset(image, 0, pages->page_size);
        if (item->identity.kind == PAGE_KIND_MAP) {
            map_page_zeros(image, pages->page_size, map_fanout(pages->page_size), item->ref);
        }
        return STATUS_OK;
    }
    TRY(slots_read(pages->read_slots, item->ref.slot, image, diag));
    return page_verify(image, pages->page_size, item->identity, item->ref.sum, diag);
}

enum status
walk__root(struct pages *pages, const struct root_record *record, bool zeros, walk_fn wanted,
           void *arg, struct diag *diag)
{
    struct root_walk walk;
    struct walk_item item;
    unsigned count = 1;
    struct staging *staging = pages__borrow_staging(pages);
    root_walk_init(&walk, record);
    walk.zeros = zeros;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && count > 0) {
        status = root_walk_next(&walk, &item, 1, &count, diag);
        if (status == STATUS_OK && count > 0 &&
            (wanted(arg, &item) || walk_item_is_directory(&item))) {
            status = walk__read(pages, &item, staging->data, diag);
            if (status == STATUS_OK) {
                status = root_walk_enter(&walk, &item, staging->data, diag);
            }
        }
    }
    root_walk_deinit(&walk);
    pages__return_staging(pages, staging);
    return status;
}
