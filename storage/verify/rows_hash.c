/* rows_hash.c: the state hash computed from the rows themselves. See verify.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/discard.h"
#include "storage/heap/long_value.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/verify/verify.h"

#include <stdlib.h>

static bool
is_nobody(const void *arg, struct xid xid)
{
    UNUSED(arg);
    UNUSED(xid);
    return false;
}

static enum status
add_heap(struct store *store, const struct heap *heap, struct hash128 *sum, struct diag *diag)
{
    uint32_t page_count = space_page_count(heap->pages, heap->space);
    for (uint32_t no = 0; no < page_count; no++) {
        struct page *page = NULL;
        TRY(page_pin(heap->pages, heap->space, (struct page_no){no}, PIN_SCAN, &page, diag));
        page_latch_shared(page);
        for (unsigned line = 0; line < heap_page_line_count(page_data(page)); line++) {
            struct version version;
            if (heap_page_read(page_data(page), heap->page_size, line, &version) &&
                version_live(store, &version, is_nobody, NULL)) {
                *sum = hash128_add(*sum, heap_row_hash(heap, version.row, version.tuple));
            }
        }
        page_unlatch(page);
        page_unpin(page);
    }
    return STATUS_OK;
}

static enum status
add_table(struct store *store, struct object_id table, struct hash128 *sum, struct diag *diag)
{
    struct generation *generation = objects_pin(store, table);
    if (generation == NULL) {
        return STATUS_OK;
    }
    struct heap rows = heap_of(store, generation), pieces;
    enum status status = add_heap(store, &rows, sum, diag);
    if (status == STATUS_OK && heap_of_pieces(&rows, &pieces)) {
        status = add_heap(store, &pieces, sum, diag);
    }
    generation_unpin(generation);
    return status;
}

enum status
tables_hash_rows(struct store *store, struct hash128 *hash_out, struct diag *diag)
{
    *hash_out = (struct hash128){0};
    unsigned count;
    struct object_id *tables = objects_tables(store, &count);
    enum status status = STATUS_OK;
    for (unsigned i = 0; status == STATUS_OK && i < count; i++) {
        status = object_is_temporary(tables[i]) ? STATUS_OK
                                                : add_table(store, tables[i], hash_out, diag);
    }
    free(tables);
    return status;
}
