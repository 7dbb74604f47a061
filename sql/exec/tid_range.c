/* tid_range.c: see tid_range.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/tid_range.h"
#include "base/errors.h"
#include "sql/func/func_session.h"
#include "sql/types/tid.h"
#include "storage/heap/row_ids.h"
#include "storage/store.h"

#include <inttypes.h>

#define POSTGRES_OFFSET_MAX 291 /* no page of 8 KiB has more rows */

static const struct tid_range empty_range = {.first = 1, .last = 0};

enum status
tid_range__compute(struct node *node, const struct index_bounds *bounds, struct arena *arena,
                   struct tid_range *range_out)
{
    const struct index_side *low = &bounds->low, *high = &bounds->high;
    struct value first = {.i64 = 0}, last = {.i64 = tid_make(UINT32_MAX, UINT16_MAX)};
    if (low->count > 0) {
        TRY(px__value(node->ex, low->values[0], arena, &first));
    }
    if (high->count > 0) {
        TRY(px__value(node->ex, high->values[0], arena, &last));
    }
    *range_out = empty_range;
    if (!first.is_null && !last.is_null) {
        range_out->first = first.i64 + (low->count > 0 && !low->inclusive);
        range_out->last = last.i64 - (high->count > 0 && !high->inclusive);
        range_out->bound = last.i64;
        /* "ctid < another row's ctid" is how duplicates are found. */
        const unsigned offset = tid_offset(last.i64);
        range_out->may_be_of_row = low->count == 0 && offset > 0 && offset < TID_UNUSED_BIT;
        range_out->may_warn = high->count > 0;
    }
    return STATUS_OK;
}

static uint64_t
first_row_of(uint64_t block)
{
    return block * TID_ROWS_PER_BLOCK + 1;
}

enum status
tid_range__take_block(struct node *node, struct tid_range *range_io,
                      struct tid_range *block_out)
{
    struct sql_context *cx = node->ex->cx;
    struct row_id row = {0};
    if (range_io->first <= range_io->last) {
        const struct row_span span = {first_row_of(tid_block(range_io->first)),
                                      first_row_of(tid_block(range_io->last) + 1ULL) - 1};
        TRY(table_find_row_id(cx->txn, node->plan->scan.table->id, span, SPAN_FIRST, &row,
                              cx->diag));
    }
    if (row.v == 0) {
        *range_io = *block_out = empty_range;
        return STATUS_OK;
    }
    const uint32_t block = tid_block(tid_of_row(row.v, 0));
    *block_out = (struct tid_range){.first = MAX(range_io->first, tid_make(block, 0)),
                                    .last = MIN(range_io->last, tid_make(block, UINT16_MAX))};
    range_io->first = block_out->last + 1;
    return STATUS_OK;
}

/* The least that a client can take for the table's number of blocks, from a fresh relpages or
 * from pg_relation_size(). */
static uint64_t
size_in_blocks(struct sql_context *cx, struct object_id table)
{
    const uint64_t page_bytes = MAX(pages_page_size(store_pages(cx->store)), TID_PAGE_BYTES);
    return (table_size(cx->txn, table).heap_bytes + page_bytes - 1) / page_bytes;
}

/* The last row that the statement sees in `block` or behind it; 0: none. */
static enum status
find_last_row(struct sql_context *cx, struct object_id table, uint64_t block,
              struct row_id *row_out)
{
    struct row_span span = {first_row_of(block), UINT64_MAX};
    struct buf tuple = BUF_EMPTY;
    enum status status = STATUS_OK;
    bool is_visible = false;
    do {
        status = table_find_row_id(cx->txn, table, span, SPAN_LAST, row_out, cx->diag);
        if (status == STATUS_OK && row_out->v != 0) {
            status = table_fetch(cx->txn, table, *row_out, &tuple, &is_visible, cx->diag);
            span.last = row_out->v - 1;
        }
    } while (status == STATUS_OK && row_out->v != 0 && !is_visible);
    buf_deinit(&tuple);
    return status;
}

/* A loop's first range is warned as well as those that reach the size: a loop that updates rows
 * makes the table grow, so that its last range no longer does. */
static enum status
check_size(struct sql_context *cx, const struct table_def *table, struct tid_range range,
           struct diag *warning)
{
    const uint64_t size = size_in_blocks(cx, table->id), end = tid_block(range.last) + 1ULL;
    struct row_id last = {0};
    if (range.may_be_of_row ? end == size || end == size + 1
                            : end >= size || range.first <= tid_make(0, 1)) {
        TRY(find_last_row(cx, table->id, MAX(end, size), &last));
    }
    if (last.v == 0) {
        return STATUS_OK;
    }
    diag_fail(warning, STATUS_INVALID, SQLSTATE_WARNING,
              "table \"%s\" has rows whose ctid lies beyond its size", table->name);
    diag_detail(warning,
                "Its size is %" PRIu64 " blocks, but its last row is in block %" PRIu32
                ". Ranges that end at relpages or pg_relation_size() can miss rows.",
                size, tid_block(tid_of_row(last.v, 0)));
    diag_hint(warning, "Leave the last range of ctids open, or go on to max(ctid).");
    return STATUS_OK;
}

/* In PostgreSQL a high offset stands for the end of its block. If ranges begin with blocks, the
 * next one does not read the rest of this block. A bound that a row has was rather taken from
 * that row, unless it is a number that people write: after an update of all rows, each block
 * has a row at offset 291. */
static enum status
check_offset(struct sql_context *cx, const struct table_def *table, struct tid_range range,
             struct diag *warning)
{
    const int64_t last = range.last;
    const unsigned offset = tid_offset(range.bound);
    if (range.may_be_of_row || tid_offset(range.first) > 1 || offset < POSTGRES_OFFSET_MAX ||
        offset >= TID_UNUSED_BIT) {
        return STATUS_OK;
    }
    const bool is_usual = offset == POSTGRES_OFFSET_MAX || offset % 100 == 0;
    struct buf tuple = BUF_EMPTY;
    enum status status = STATUS_OK;
    bool cuts = false, is_of_row = false;
    for (unsigned i = 0; status == STATUS_OK && i < TID_ROWS_PER_BLOCK; i++) {
        struct row_view view = {.row = {first_row_of(tid_block(last)) + i}};
        bool found = false;
        status = table_fetch_view(cx->txn, table->id, &view, &tuple, &found, cx->diag);
        const int64_t tid = found ? tid_of_row(view.row.v, view.revision) : 0;
        cuts |= tid > last;
        is_of_row |= tid == range.bound;
    }
    buf_deinit(&tuple);
    if (cuts && (is_usual || !is_of_row)) {
        diag_fail(warning, STATUS_INVALID, SQLSTATE_WARNING,
                  "table \"%s\" has rows whose ctid lies beyond offset %u of block %" PRIu32,
                  table->name, tid_offset(last), tid_block(last));
        diag_detail(warning, "Updated rows have higher offsets than in PostgreSQL.");
        diag_hint(warning,
                  "Read a range of ctids that ends before offset 0 of the next block.");
    }
    return status;
}

enum status
tid_range__warn(struct node *node, struct tid_range range, bool *has_warned_out)
{
    struct sql_context *cx = node->ex->cx;
    const struct table_def *table = node->plan->scan.table;
    *has_warned_out = false;
    if (!range.may_warn || range.first > range.last || cx->session_hooks == NULL) {
        return STATUS_OK;
    }
    struct diag warning;
    diag_clear(&warning);
    TRY(check_size(cx, table, range, &warning));
    TRY(warning.status == STATUS_OK ? check_offset(cx, table, range, &warning) : STATUS_OK);
    *has_warned_out = warning.status != STATUS_OK;
    if (*has_warned_out) {
        cx->session_hooks->notice(cx, "WARNING", &warning);
    }
    return STATUS_OK;
}

/* No two rows have the offsets 1 and 257 of a block, so such a run was counted off. */
enum status
tid_range__warn_of_list(struct node *node, const int64_t *tids, unsigned count,
                        bool *has_warned_out)
{
    *has_warned_out = false;
    for (unsigned first = 0, last = 0; first < count && !*has_warned_out; first = ++last) {
        while (last + 1 < count && tids[last + 1] - tids[last] <= 1) {
            last++;
        }
        const struct tid_range run = {tids[first], tids[last], tids[last], .may_warn = true};
        if (tid_offset(run.first) <= 1 && tid_offset(run.last) >= POSTGRES_OFFSET_MAX) {
            TRY(tid_range__warn(node, run, has_warned_out));
        }
    }
    return STATUS_OK;
}

enum status
tid_range__warn_of_filters(struct execution *ex, const struct node *checked)
{
    bool has_warned = false;
    for (struct node *node = ex->newest; node != checked && !has_warned; node = node->older) {
        const struct index_bounds *bounds = node->plan->filtered_ctids;
        if (bounds != NULL) {
            struct tid_range range = {.may_warn = true}; /* like the first range of a loop */
            if (bounds->high.count > 0) {
                TRY(tid_range__compute(node, bounds, &ex->run_arena, &range));
            }
            TRY(tid_range__warn(node, range, &has_warned));
        }
    }
    return STATUS_OK;
}
