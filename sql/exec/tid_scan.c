/* tid_scan.c: rows by their ctid, each once and in the order of the ctids.
 *
 * The ctids are listed, or they are a range, which is read block by block. The list of a block
 * begins with the ctids that its rows had when they were new. A row that has another one by now
 * is listed again at the end.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/scan.h"
#include "sql/exec/tid_range.h"
#include "sql/types/tid.h"

#include <stdlib.h>

#define TID_BATCH_ROWS_MAX 256U
#define TID_BATCH_BYTES_MAX ((size_t)64 << 10)

struct tid_scan_node {
    struct node node;
    struct decoder decoder;
    struct scratch room; /* of `tids` */
    int64_t *tids;       /* sorted; NULL: not computed yet */
    unsigned row_count, next_row;
    unsigned target; /* rows wanted in a batch: few at first, LIMIT may stop us */
    struct buf tuple;
    uint64_t warned_run_no;
    struct tid_range block, rest; /* of a range */
};

static bool
is_range(const struct tid_scan_node *scan)
{
    return scan->node.plan->scan.bounds->equal_count == 0;
}

static enum status
tid_scan_open(struct node *node)
{
    decoder__init(&((struct tid_scan_node *)node)->decoder, node->plan, &node->ex->arena);
    return STATUS_OK;
}

static void
tid_scan_restart(struct node *node)
{
    ((struct tid_scan_node *)node)->tids = NULL;
}

static void
tid_scan_close(struct node *node)
{
    struct tid_scan_node *scan = (struct tid_scan_node *)node;
    scratch__deinit(&scan->room);
    buf_deinit(&scan->tuple);
}

static int
compare_tids(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return x < y ? -1 : x > y;
}

static enum status
list_rows(struct tid_scan_node *scan)
{
    struct node *node = &scan->node;
    const struct index_bounds *bounds = node->plan->scan.bounds;
    struct value one, *tids = &one;
    const struct type *type;
    unsigned count = 1;
    TRY(bounds->lists == 0 ? px__value(node->ex, bounds->equal[0], &node->scratch.arena, &one)
                           : scan__list_values(node, bounds->equal[0], &type, &tids, &count));
    scratch__reset(&scan->room);
    scan->tids = arena_array(&scan->room.arena, int64_t, MAX(count, 1U));
    scan->row_count = count;
    scan->next_row = 0;
    for (unsigned i = 0; i < count; i++) {
        scan->tids[i] = tids[i].is_null ? 0 : tids[i].i64;
    }
    qsort(scan->tids, count, sizeof(*scan->tids), compare_tids);
    return STATUS_OK;
}

static enum status
begin_range(struct tid_scan_node *scan)
{
    struct node *node = &scan->node;
    scratch__reset(&scan->room);
    scan->tids = arena_array(&scan->room.arena, int64_t, (size_t)2 * TID_ROWS_PER_BLOCK);
    scan->row_count = scan->next_row = 0;
    return tid_range__compute(node, node->plan->scan.bounds, &node->scratch.arena, &scan->rest);
}

static enum status
warn_once(struct tid_scan_node *scan)
{
    struct node *node = &scan->node;
    bool has_warned = scan->warned_run_no == node->ex->run_no;
    if (!has_warned) {
        TRY(is_range(scan)
                ? tid_range__warn(node, scan->rest, &has_warned)
                : tid_range__warn_of_list(node, scan->tids, scan->row_count, &has_warned));
    }
    scan->warned_run_no = has_warned ? node->ex->run_no : 0;
    return STATUS_OK;
}

static enum status
begin(struct tid_scan_node *scan)
{
    struct node *node = &scan->node;
    scratch__reset(&node->scratch);
    scan->target = 1;
    TRY(is_range(scan) ? begin_range(scan) : list_rows(scan));
    TRY(warn_once(scan));
    return table_note_read(node->ex->cx->txn, node->plan->scan.table->id, node->ex->cx->diag);
}

static enum status
list_next_block(struct tid_scan_node *scan)
{
    TRY(tid_range__take_block(&scan->node, &scan->rest, &scan->block));
    scan->next_row = 0;
    scan->row_count = scan->block.first <= scan->block.last ? TID_ROWS_PER_BLOCK : 0;
    for (unsigned i = 0; i < scan->row_count; i++) {
        scan->tids[i] = tid_make(tid_block(scan->block.first), (uint16_t)(i + 1));
    }
    return STATUS_OK;
}

/* Goes on by one ctid of the list. The tuple of a row that is found lies in scan->tuple. */
static enum status
fetch_next(struct tid_scan_node *scan, struct row_view *view_out, bool *found_out)
{
    struct sql_context *cx = scan->node.ex->cx;
    const unsigned no = scan->next_row++;
    if (is_range(scan) && no == TID_ROWS_PER_BLOCK) {
        qsort(scan->tids + no, scan->row_count - no, sizeof(*scan->tids), compare_tids);
    }
    const int64_t wanted = scan->tids[no];
    *view_out = (struct row_view){.row = {tid_row(wanted)}};
    *found_out = false;
    if (view_out->row.v != 0 && (no == 0 || wanted != scan->tids[no - 1])) {
        TRY(table_fetch_view(cx->txn, scan->node.plan->scan.table->id, view_out, &scan->tuple,
                             found_out, cx->diag));
    }
    if (!*found_out) {
        return STATUS_OK;
    }
    const int64_t tid = tid_of_row(view_out->row.v, view_out->revision);
    const bool fits = !is_range(scan) || (tid >= scan->block.first && tid <= scan->block.last);
    if (is_range(scan) && fits && tid != wanted && no < TID_ROWS_PER_BLOCK) {
        scan->tids[scan->row_count++] = tid;
    }
    *found_out = fits && tid == wanted;
    return STATUS_OK;
}

/* Makes a batch, which is empty at the end. */
static enum status
fill(struct tid_scan_node *scan)
{
    struct node *node = &scan->node;
    struct arena *arena = &node->scratch.arena;
    const unsigned capacity = (unsigned)MIN(scan->target, MAX(node->bound, 1));
    size_t bytes = 0;
    scratch__reset(&node->scratch);
    decoder__begin(&scan->decoder, node->plan, capacity, node->out.columns, arena);
    node->out.row_count = 0;
    while (node->out.row_count < capacity && bytes < TID_BATCH_BYTES_MAX &&
           scan->decoder.cell_count == 0) {
        struct row_view view;
        bool found;
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        if (scan->next_row == scan->row_count && is_range(scan)) {
            TRY(list_next_block(scan));
        }
        if (scan->next_row == scan->row_count) {
            break;
        }
        TRY(fetch_next(scan, &view, &found));
        if (found) {
            view.tuple = arena_copy(arena, view.tuple);
            bytes += view.tuple.size;
            node->out.row_count += decoder__add(&scan->decoder, &view, 1, node->out.row_count,
                                                capacity, node->out.columns, arena);
        }
    }
    scan->target = MIN(scan->target * 2, TID_BATCH_ROWS_MAX);
    return STATUS_OK;
}

static enum status
tid_scan_next(struct node *node, struct batch **batch_out)
{
    struct tid_scan_node *scan = (struct tid_scan_node *)node;
    bool any = false;
    TRY(scan->tids == NULL ? begin(scan) : STATUS_OK);
    while (!any) {
        TRY(fill(scan));
        if (node->out.row_count == 0) {
            break;
        }
        TRY(decoder__filter(&scan->decoder, node, &any));
    }
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__tid_scan_ops = {.size = sizeof(struct tid_scan_node),
                                            .open = tid_scan_open,
                                            .restart = tid_scan_restart,
                                            .next = tid_scan_next,
                                            .close = tid_scan_close};
