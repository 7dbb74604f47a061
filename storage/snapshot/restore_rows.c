/* restore_rows.c: the rows of one table of a snapshot: summed up, or written again.
 *
 * Rows and pieces of long values keep their numbers and their bytes. So a row's references to
 * its long values stay good, and the table gets the hash that it had.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/progress.h"
#include "storage/heap/discard.h"
#include "storage/heap/long_value.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/snapshot/snapshot_internal.h"
#include "storage/store_shared.h"
#include "storage/txn/txn_id.h"

#include <stdlib.h>

typedef enum status (*row_fn)(void *arg, const struct heap *from, struct row_view row,
                              struct diag *diag);

static bool
holds_pieces(const struct heap *heap)
{
    return heap->definition == NULL;
}

static bool
is_visible(void *past, const struct version *version)
{
    return version_visible(past, version);
}

static enum status
each_of_heap(struct txn *past, const struct heap *heap, row_fn visit, void *arg,
             struct diag *diag)
{
    struct row_view *rows = malloc(heap_page_rows_max(heap->page_size) * sizeof(*rows));
    ASSERT(rows != NULL);
    uint32_t page_count = space_page_count(heap->pages, heap->space);
    enum status status = STATUS_OK;
    for (struct page_no no = {0}; no.v < page_count && status == STATUS_OK; no.v++) {
        struct page *page = NULL;
        unsigned count = 0;
        status = txn_check(past, diag);
        if (status == STATUS_OK) {
            status = page_pin(heap->pages, heap->space, no, PIN_SCAN, &page, diag);
        }
        if (status == STATUS_OK) {
            count = heap_collect(heap, page, (struct version_test){is_visible, past}, rows);
        }
        for (unsigned i = 0; i < count && status == STATUS_OK; i++) {
            status = visit(arg, heap, rows[i], diag);
        }
        page_unpin(page);
        progress_add(txn_waiter(past), 1);
    }
    free(rows);
    return status;
}

/* The pieces come first, as they do in any transaction's redo. */
static enum status
each_of_table(struct txn *past, struct generation *table, row_fn visit, void *arg,
              struct diag *diag)
{
    struct heap rows = heap_of(txn_store(past), table), pieces;
    if (heap_of_pieces(&rows, &pieces)) {
        TRY(each_of_heap(past, &pieces, visit, arg, diag));
    }
    return each_of_heap(past, &rows, visit, arg, diag);
}

uint64_t
restore__count_pages(struct txn *past, struct generation *table)
{
    struct heap rows = heap_of(txn_store(past), table), pieces;
    uint64_t count = space_page_count(rows.pages, rows.space);
    return heap_of_pieces(&rows, &pieces) ? count + space_page_count(rows.pages, pieces.space)
                                          : count;
}

/* ---- summing up ---- */

static enum status
add_to_hash(void *arg, const struct heap *from, struct row_view row, struct diag *diag)
{
    struct hash128 *sum = arg;
    UNUSED(diag);
    *sum = hash128_add(*sum, heap_row_hash(from, row.row, row.tuple));
    return STATUS_OK;
}

enum status
restore__hash_rows(struct txn *past, struct generation *table, struct hash128 *hash_out,
                   struct diag *diag)
{
    *hash_out = (struct hash128){0};
    return each_of_table(past, table, add_to_hash, hash_out, diag);
}

/* ---- writing ---- */

struct copying {
    struct txn *txn;
    struct heap rows, pieces; /* pieces.body NULL: none was copied yet */
    uint64_t row_count;
};

/* One hold of the gate: the version, its map entry and its redo. */
static enum status
place_and_log(struct txn *txn, const struct heap *to, struct row_view row, struct warm *warm,
              struct page *map_page, struct diag *diag)
{
    struct version version = {.row = row.row,
                              .cmin = txn_command_id(txn),
                              .prev = VERSION_AT_NONE,
                              .tuple = row.tuple};
    struct page *target = NULL;
    struct version_at at;
    struct xid xid;
    gate_enter(to->pages);
    enum status status = txn_write_xid(txn, &xid, diag);
    if (status == STATUS_OK) {
        version.xmin = xid.v;
        version.writer = txn_writer(txn);
        status = place_version(to, warm, &version, &target, &at, diag);
    }
    if (status == STATUS_OK) {
        row_map_set(to, map_page, row.row, at);
        if (holds_pieces(to)) {
            txn_log_piece(txn, to->table, to->body, row.row, row.tuple);
        } else {
            txn_log_insert(txn, to->table, row.row, row.tuple);
        }
    }
    gate_leave(to->pages);
    page_unpin(target);
    return status;
}

static enum status
put_row(struct txn *txn, const struct heap *to, struct row_view row, struct diag *diag)
{
    struct warm warm = {0};
    struct page *map_page = NULL;
    enum status status = row_map_pin(to, row.row, &warm, &map_page, diag);
    while (status == STATUS_OK &&
           (status = place_and_log(txn, to, row, &warm, map_page, diag)) == STATUS_AGAIN) {
        status = warm_fetch(&warm, to->pages, diag);
    }
    page_unpin(map_page);
    warm_release(&warm);
    atomic_store(&to->body->next_row, MAX(atomic_load(&to->body->next_row), row.row.v + 1));
    return status;
}

static enum status
copy_row(void *arg, const struct heap *from, struct row_view row, struct diag *diag)
{
    struct copying *copying = arg;
    struct txn *txn = copying->txn;
    TRY(store__check_growth(txn_store(txn), diag));
    TRY(txn_ship_if_large(txn, diag));
    if (!holds_pieces(from)) {
        copying->row_count++;
        return put_row(txn, &copying->rows, row, diag);
    }
    if (copying->pieces.body == NULL) {
        (void)body_make_pieces(txn_store(txn), copying->rows.body);
        (void)heap_of_pieces(&copying->rows, &copying->pieces);
    }
    return put_row(txn, &copying->pieces, row, diag);
}

enum status
restore__copy_rows(struct txn *txn, struct txn *past, struct generation *table,
                   uint64_t *row_count_out, struct diag *diag)
{
    const struct table_view *view = objects_table_write(txn, table->id);
    ASSERT(view != NULL && view->index_count == 0);
    struct copying copying = {.txn = txn, .rows = heap_of(txn_store(txn), view->table)};
    enum status status = each_of_table(past, table, copy_row, &copying, diag);
    *row_count_out = copying.row_count;
    return status;
}
