/* transition_scan.c: reads a transition table of the trigger whose function is running.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/trigger.h"
#include "sql/exec/record_log.h"
#include "sql/exec/scan.h"

#define BATCH_BYTES ((size_t)1 << 20)

struct transition_scan {
    struct node node;
    struct record_reader reader;
};

/* The next run of the plan may be for other rows, so the reader's block goes, too. */
static void
transition_scan_reset(struct node *node)
{
    record_reader_deinit(&((struct transition_scan *)node)->reader);
}

static enum status
fill_batch(struct transition_scan *scan, const struct record_log *rows)
{
    struct node *node = &scan->node;
    const struct plan_node *plan = node->plan;
    struct arena *arena = &node->scratch.arena;
    const unsigned capacity = (unsigned)MIN(rows->count, BATCH_ROWS_MAX);
    const uint64_t end = MIN(record_log_end(rows), scan->reader.at + BATCH_BYTES);
    scratch__reset(&node->scratch);
    for (unsigned slot = 0; slot < plan->column_count; slot++) {
        vector_init(&node->out.columns[slot], plan->types[slot], capacity, arena);
    }
    for (node->out.row_count = 0; node->out.row_count < capacity && scan->reader.at < end;
         node->out.row_count++) {
        struct slice tuple;
        TRY(record_log_read(rows, node->ex->cx, &scan->reader, &tuple));
        const struct value *row =
            record_decode_row(plan->scan.table, arena_copy(arena, tuple), arena);
        for (unsigned slot = 0; slot < plan->column_count; slot++) {
            vector__set_any(&node->out.columns[slot], node->out.row_count,
                            &row[plan->scan.columns[slot].column_no], capacity, arena);
        }
    }
    return STATUS_OK;
}

static enum status
transition_scan_next(struct node *node, struct batch **batch_out)
{
    struct transition_scan *scan = (struct transition_scan *)node;
    struct sql_context *cx = node->ex->cx;
    if (cx->trigger == NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a cursor over a transition table is not supported after its trigger "
                         "has returned");
    }
    const struct record_log *rows =
        cx->trigger->transitions[node->plan->scan.table->transition_side].rows;
    bool any = false;
    while (!any && rows != NULL && scan->reader.at < record_log_end(rows)) {
        TRY(txn_check(cx->txn, cx->diag));
        TRY(fill_batch(scan, rows));
        TRY(scan__filter_batch(node, &any));
    }
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__transition_scan_ops = {.size = sizeof(struct transition_scan),
                                                   .restart = transition_scan_reset,
                                                   .next = transition_scan_next,
                                                   .close = transition_scan_reset};
