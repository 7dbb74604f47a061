/* tid_scan.c: rows by their ctid, each once and in the order of the ctids.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/scan.h"
#include "sql/types/tid.h"

#include <stdlib.h>

struct tid_scan_node {
    struct node node;
    struct decoder decoder;
    struct scratch room; /* of `tids` */
    int64_t *tids;       /* sorted; NULL: not computed yet */
    unsigned row_count, next_row;
    struct buf tuple; /* the row lent lies in it */
};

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
    scratch__reset(&node->scratch);
    TRY(bounds->list_no < 0 ? px__value(node->ex, bounds->equal[0], &node->scratch.arena, &one)
                            : scan__list_values(node, bounds->equal[0], &type, &tids, &count));
    scratch__reset(&scan->room);
    scan->tids = arena_array(&scan->room.arena, int64_t, MAX(count, 1U));
    scan->row_count = count;
    scan->next_row = 0;
    for (unsigned i = 0; i < count; i++) {
        scan->tids[i] = tids[i].is_null ? 0 : tids[i].i64;
    }
    qsort(scan->tids, count, sizeof(*scan->tids), compare_tids);
    return table_note_read(node->ex->cx->txn, node->plan->scan.table->id, node->ex->cx->diag);
}

static enum status
tid_scan_next(struct node *node, struct batch **batch_out)
{
    struct tid_scan_node *scan = (struct tid_scan_node *)node;
    struct sql_context *cx = node->ex->cx;
    struct arena *arena = &node->scratch.arena;
    bool any = false;
    TRY(scan->tids == NULL ? list_rows(scan) : STATUS_OK);
    while (!any && scan->next_row < scan->row_count) {
        const unsigned no = scan->next_row++;
        const int64_t tid = scan->tids[no];
        struct row_view view = {.row = {tid_row(tid)}};
        bool found = false;
        TRY(txn_check(cx->txn, cx->diag));
        if (view.row.v != 0 && (no == 0 || tid != scan->tids[no - 1])) {
            TRY(table_fetch_view(cx->txn, node->plan->scan.table->id, &view, &scan->tuple,
                                 &found, cx->diag));
        }
        if (found && tid_of_row(view.row.v, view.revision) == tid) {
            scratch__reset(&node->scratch);
            decoder__begin(&scan->decoder, node->plan, 1, node->out.columns, arena);
            node->out.row_count =
                decoder__add(&scan->decoder, &view, 1, 0, 1, node->out.columns, arena);
            TRY(decoder__filter(&scan->decoder, node, &any));
        }
    }
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__tid_scan_ops = {.size = sizeof(struct tid_scan_node),
                                            .open = tid_scan_open,
                                            .restart = tid_scan_restart,
                                            .next = tid_scan_next,
                                            .close = tid_scan_close};
