/* table_insert.c: new rows. Page first, then row map, then index entries (rule 8), then redo:
 * what happens in between is undone by the transaction's abort, or here when the statement may
 * go on without the row (ON CONFLICT).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/long_value.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/heap/serial_keys.h"
#include "storage/heap/walk.h"
#include "storage/store_shared.h"
#include "storage/txn/txn_id.h"
#include "storage/txn/usage.h"

struct insertion {
    struct txn *txn;
    const struct table_view *view;
    struct heap heap;
    struct warm warm;
    struct version version;
    struct version_at at;
    struct page *map_page, *target; /* pinned */
    bool finds;                     /* table_insert_or_find() */
    unsigned arbiter_count;
    const struct object_id *arbiters;
};

static bool
is_arbiter(const struct insertion *in, const struct generation *index)
{
    if (!in->finds || !(index->index_def->unique || index->index_def->deferrable)) {
        return false;
    }
    bool found = in->arbiter_count == 0;
    for (unsigned i = 0; i < in->arbiter_count; i++) {
        found |= in->arbiters[i].v == index->index_def->index.v;
    }
    return found;
}

/* One hold of the gate: the version and its map entry; and the redo if no index follows. */
static enum status
place_step(struct insertion *in, struct diag *diag)
{
    struct xid xid;
    gate_enter(in->heap.pages);
    enum status status = txn_row_xid(in->txn, in->heap.table, &xid, diag);
    if (status == STATUS_OK) {
        in->version.xmin = xid.v;
        in->version.writer = txn_writer(in->txn);
        status = place_version(&in->heap, &in->warm, &in->version, &in->target, &in->at, diag);
    }
    if (status == STATUS_OK) {
        row_map_set(&in->heap, in->map_page, in->version.row, in->at);
        if (in->view->index_count == 0) {
            txn_log_insert(in->txn, in->heap.table, in->version.row, in->version.tuple);
        }
    }
    gate_leave(in->heap.pages);
    return status;
}

static enum status
log_step(struct insertion *in, struct diag *diag)
{
    struct xid xid;
    gate_enter(in->heap.pages);
    enum status status = txn_row_xid(in->txn, in->heap.table, &xid, diag);
    if (status == STATUS_OK) {
        txn_log_insert(in->txn, in->heap.table, in->version.row, in->version.tuple);
    }
    gate_leave(in->heap.pages);
    return status;
}

/* The page is pinned still: nothing here can fail. */
static void
undo(struct insertion *in)
{
    struct version version;
    gate_enter(in->heap.pages);
    page_latch_exclusive(in->target);
    uint8_t *data = page_data(in->target);
    if (heap_page_read(data, in->heap.page_size, in->at.line, &version) &&
        version.xmin == in->version.xmin && version.row.v == in->version.row.v) {
        page_dirty(in->target);
        version.flags |= VERSION_DEAD;
        heap_page_write_header(data, in->at.line, &version);
    }
    page_unlatch(in->target);
    gate_leave(in->heap.pages);
    atomic_fetch_add_explicit(&in->heap.body->dead_rows, 1, memory_order_relaxed);
}

static struct key_writer
writer_of(struct insertion *in, struct change_result *result)
{
    return (struct key_writer){.heap = &in->heap,
                               .txn = in->txn,
                               .warm = &in->warm,
                               .row = in->version.row,
                               .tuple = in->version.tuple,
                               .result = result};
}

/* Arbiters first: a row whose key one of them has is no error, whatever the others say. */
static enum status
insert_entries(struct insertion *in, struct change_result *result, struct diag *diag)
{
    const struct key_writer writer = writer_of(in, result);
    for (int pass = in->finds ? 0 : 1; pass < 2; pass++) {
        for (unsigned i = 0; i < in->view->index_count; i++) {
            if (is_arbiter(in, in->view->indexes[i]) == (pass == 0)) {
                TRY(key_insert(&writer, in->view->indexes[i], diag));
            }
        }
    }
    return STATUS_OK;
}

/* The id of the oldest arbiter that is deferrable; UINT32_MAX: none is. */
static uint32_t
first_deferrable(const struct insertion *in)
{
    uint32_t first = UINT32_MAX;
    for (unsigned i = 0; in->finds && i < in->view->index_count; i++) {
        const struct generation *index = in->view->indexes[i];
        if (index->index_def->deferrable && is_arbiter(in, index)) {
            first = MIN(first, index->index_def->index.v);
        }
    }
    return first;
}

/* Mostly the key is there, or nobody is about to add it: then nothing is written in vain.
 * As in PostgreSQL, a deferrable arbiter fails the row unless an older arbiter has its key. */
static enum status
find_taken(struct insertion *in, struct change_result *result, struct diag *diag)
{
    struct key_writer writer = writer_of(in, result);
    writer.warm = NULL;
    uint32_t end = first_deferrable(in);
    for (unsigned i = 0; in->finds && i < in->view->index_count; i++) {
        if (is_arbiter(in, in->view->indexes[i]) &&
            in->view->indexes[i]->index_def->index.v < end) {
            struct scan_usage scan = usage_begin_scan(in->txn);
            usage_end_scan(&scan, in->view->indexes[i]->id);
            TRY(key_find(&writer, in->view->indexes[i], diag));
        }
    }
    return end == UINT32_MAX
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                           "ON CONFLICT does not support deferrable unique "
                           "constraints/exclusion constraints as arbiters");
}

static enum status
insert_row(struct insertion *in, struct change_result *result, struct diag *diag)
{
    TRY(row_map_pin(&in->heap, in->version.row, &in->warm, &in->map_page, diag));
    for (;;) {
        enum status status = place_step(in, diag);
        if (status == STATUS_OK) {
            break;
        }
        if (status != STATUS_AGAIN) {
            return status;
        }
        TRY(warm_fetch(&in->warm, in->heap.pages, diag));
    }
    if (in->view->index_count == 0) {
        return STATUS_OK;
    }
    enum status status = insert_entries(in, result, diag);
    if (status == STATUS_OK) {
        status = log_step(in, diag);
    }
    if (status != STATUS_OK) {
        undo(in);
    }
    return status;
}

static enum status
insert_small(struct insertion *in, struct slice tuple, struct change_result *result,
             struct diag *diag)
{
    TRY(place_check_size(&in->heap, tuple, diag));
    struct row_id row = {atomic_fetch_add(&in->heap.body->next_row, 1)};
    in->version.row = row;
    in->version.tuple = tuple;
    enum status status = insert_row(in, result, diag);
    page_unpin(in->map_page);
    page_unpin(in->target);
    warm_release(&in->warm);
    result->row = row;
    return status;
}

/* A row that was read from a table refers to values that are not this row's. */
static enum status
check_own(const struct insertion *in, struct slice tuple, struct diag *diag)
{
    return heap_values_are_foreign(&in->heap, tuple, (struct slice){0})
               ? diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                           "a new row of table %u refers to long values of another one",
                           in->view->table->id.v)
               : STATUS_OK;
}

/* Its long values come first. A statement that goes on without the row ends them again. */
static enum status
insert_long(struct insertion *in, struct slice tuple, struct change_result *result,
            struct diag *diag)
{
    static const struct slice nothing = {0};
    struct buf small = BUF_EMPTY;
    enum status status = row_shrink(in->txn, in->view, tuple, nothing, &small, diag);
    if (status == STATUS_OK) {
        status = insert_small(in, buf_slice(&small), result, diag);
        if (status == STATUS_CONFLICT && result->conflicting.v != 0) {
            STATUS_IGNORED(
                heap_values_end(in->txn, &in->heap, buf_slice(&small), nothing, NULL));
        }
    }
    buf_deinit(&small);
    return status;
}

static enum status
find_or_insert(struct insertion *in, struct slice tuple, struct change_result *result,
               struct diag *diag)
{
    TRY(find_taken(in, result, diag));
    bool is_small = row_is_small(tuple);
    TRY(LIKELY(is_small) ? STATUS_OK : check_own(in, tuple, diag));
    return !is_small && row_can_shrink(in->txn, in->view, tuple)
               ? insert_long(in, tuple, result, diag)
               : insert_small(in, tuple, result, diag);
}

static enum status
insert(struct insertion *in, struct object_id table, struct slice tuple,
       struct change_result *result_out, struct diag *diag)
{
    struct txn *txn = in->txn;
    *result_out = (struct change_result){.outcome = ROW_DONE};
    TRY(table__check_growth(txn, table, diag));
    TRY(txn_ship_if_large(txn, diag));
    in->view = objects_table_write(txn, table);
    if (in->view == NULL) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "table %u does not exist", table.v);
    }
    in->heap = heap_of(txn_store(txn), in->view->table);
    in->version =
        (struct version){.cmin = txn_command_id(txn), .prev = VERSION_AT_NONE, .tuple = tuple};
    enum status status = find_or_insert(in, tuple, result_out, diag);
    TRY(serial_is_watched(txn)
            ? serial_write_row(txn, in->view, (struct row_versions){.new = tuple}, status,
                               result_out, diag)
            : status);
    usage_add(txn, table, USAGE_INSERTED, 1);
    return STATUS_OK;
}

enum status
table_insert(struct txn *txn, struct object_id table, struct slice tuple,
             struct change_result *result_out, struct diag *diag)
{
    struct insertion in = {.txn = txn};
    return insert(&in, table, tuple, result_out, diag);
}

enum status
table_insert_or_find(struct txn *txn, struct object_id table, struct slice tuple,
                     const struct object_id *arbiters, unsigned arbiter_count,
                     struct change_result *result_out, struct diag *diag)
{
    struct insertion in = {
        .txn = txn, .finds = true, .arbiters = arbiters, .arbiter_count = arbiter_count};
    enum status status = insert(&in, table, tuple, result_out, diag);
    bool taken = status == STATUS_CONFLICT && result_out->conflicting.v != 0;
    for (unsigned i = 0; taken && i < in.view->index_count; i++) {
        const struct generation *index = in.view->indexes[i];
        if (index->index_def->index.v == result_out->conflicting.v && is_arbiter(&in, index)) {
            diag_clear(diag);
            result_out->outcome = ROW_EXISTS;
            return STATUS_OK;
        }
    }
    return status;
}
