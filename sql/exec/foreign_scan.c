/* foreign_scan.c: reads a foreign table in batches. Each start reads its source anew.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/foreign_rows.h"
#include "sql/exec/scan.h"
#include "sql/func/func_session.h"

struct foreign_scan {
    struct node node;
    struct foreign_taker taker;
    struct foreign_rows *rows; /* NULL: not open */
    struct px **checks;        /* by column_no: of its domains, or NULL */
    size_t batch_bytes;
    bool ended, has_routine_failed;
    struct diag failure; /* of the row behind the last batch */
};

static enum status
check_value(struct foreign_taker *taker, unsigned column_no, struct value *value)
{
    struct foreign_scan *scan = CONTAINER_OF(taker, struct foreign_scan, taker);
    if (scan->checks[column_no] == NULL) {
        return STATUS_OK;
    }
    struct node *node = &scan->node;
    struct vector unused,
        column = vector__borrow(node->plan->scan.table->columns[column_no].type, value);
    const struct batch one = {.row_count = 1, .column_count = 1, .columns = &column};
    const struct arena_mark mark = arena_mark(&node->scratch.arena);
    const enum status status =
        px__eval(node->ex, scan->checks[column_no], &one, &node->scratch.arena, &unused);
    arena_rewind(&node->scratch.arena, mark);
    scan->has_routine_failed =
        status != STATUS_OK && node->ex->cx->diag->while_chain[0] != '\0';
    return status;
}

static void
take_row(struct foreign_taker *taker, const struct value *row)
{
    struct foreign_scan *scan = CONTAINER_OF(taker, struct foreign_scan, taker);
    const struct plan_node *plan = scan->node.plan;
    struct batch *out = &scan->node.out;
    struct arena *arena = &scan->node.scratch.arena;
    ASSERT(out->row_count < BATCH_ROWS_MAX);
    for (unsigned slot = 0; slot < plan->column_count; slot++) {
        const struct value value =
            value__copy(plan->types[slot], &row[plan->scan.columns[slot].column_no], arena);
        vector__set_any(&out->columns[slot], out->row_count, &value, BATCH_ROWS_MAX, arena);
        if (!value.is_null && plan->types[slot]->physical == PHYSICAL_BYTES) {
            scan->batch_bytes += value.bytes.size;
        }
    }
    out->row_count++;
}

static enum status
foreign_scan_open(struct node *node)
{
    struct foreign_scan *scan = (struct foreign_scan *)node;
    const struct plan_node *plan = node->plan;
    const unsigned count = plan->scan.table->column_count + 1;
    bool *is_wanted = arena_array(&node->ex->arena, bool, count);
    scan->checks = arena_array(&node->ex->arena, struct px *, count);
    for (unsigned slot = 0; slot < plan->column_count; slot++) {
        const struct scan_column *column = &plan->scan.columns[slot];
        ASSERT(column->column_no < plan->scan.table->column_count);
        is_wanted[column->column_no] = true;
        scan->checks[column->column_no] = column->check;
    }
    scan->taker = (struct foreign_taker){is_wanted, check_value, take_row};
    return STATUS_OK;
}

static void
foreign_scan_stop(struct node *node)
{
    struct foreign_scan *scan = (struct foreign_scan *)node;
    if (scan->rows != NULL) {
        scan->rows->close(scan->rows);
        scan->rows = NULL;
    }
}

static void
foreign_scan_restart(struct node *node)
{
    struct foreign_scan *scan = (struct foreign_scan *)node;
    foreign_scan_stop(node);
    scan->ended = scan->has_routine_failed = false;
    diag_clear(&scan->failure);
}

static enum status
fill_batch(struct foreign_scan *scan)
{
    struct node *node = &scan->node;
    struct sql_context *cx = node->ex->cx;
    struct batch *out = &node->out;
    scratch__reset(&node->scratch);
    out->row_count = 0;
    scan->batch_bytes = 0;
    for (unsigned slot = 0; slot < node->plan->column_count; slot++) {
        vector_init(&out->columns[slot], node->plan->types[slot], BATCH_ROWS_MAX,
                    &node->scratch.arena);
    }
    while (!scan->ended && out->row_count < BATCH_ROWS_MAX / 2 &&
           scan->batch_bytes < LONG_BYTES_MAX) {
        TRY(txn_check(cx->txn, cx->diag));
        TRY(scan->rows->read(scan->rows, cx, BATCH_ROWS_MAX - out->row_count, &scan->ended));
    }
    return STATUS_OK;
}

/* LIMIT, EXISTS or a cursor may stop before a bad row, so its error waits until the rows before
 * it have been read. That is safe for the errors of failing_row.c, and for those of domains. */
static enum status
keep_failure(struct foreign_scan *scan, enum status status)
{
    struct diag *diag = scan->node.ex->cx->diag;
    if (scan->has_routine_failed ||
        (strncmp(diag->sqlstate, "22", 2) != 0 && strncmp(diag->sqlstate, "23", 2) != 0)) {
        return status;
    }
    scan->failure = *diag;
    scan->ended = true;
    diag_clear(diag);
    return STATUS_OK;
}

static enum status
foreign_scan_next(struct node *node, struct batch **batch_out)
{
    struct foreign_scan *scan = (struct foreign_scan *)node;
    struct sql_context *cx = node->ex->cx;
    if (scan->rows == NULL && !scan->ended) {
        cx->session_hooks->note_unrepeatable(cx); /* the next primary may have other rows */
        TRY(cx->session_hooks->open_foreign(cx, node->plan->scan.table, &scan->taker,
                                            &scan->rows));
    }
    bool any = false;
    while (!any && !scan->ended) {
        const enum status status = fill_batch(scan);
        TRY(status == STATUS_OK ? status : keep_failure(scan, status));
        if (node->ex->counts != NULL) {
            node->ex->counts[node->plan->no].rows_read += node->out.row_count;
        }
        TRY(scan__filter_batch(node, &any));
    }
    if (scan->ended) {
        foreign_scan_stop(node);
    }
    if (!any && scan->failure.status != STATUS_OK) {
        *cx->diag = scan->failure;
        return scan->failure.status;
    }
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__foreign_scan_ops = {.size = sizeof(struct foreign_scan),
                                                .open = foreign_scan_open,
                                                .restart = foreign_scan_restart,
                                                .next = foreign_scan_next,
                                                .stop = foreign_scan_stop,
                                                .close = foreign_scan_stop};
