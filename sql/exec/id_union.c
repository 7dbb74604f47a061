/* id_union.c: the row ids that several index scans find, each once and in their order.
 *
 * A list of composite keys has thousands of scans. They run one after the other, so one
 * operator of each kind serves them all, and takes their plans in turn.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/scan.h"
#include "sql/exec/spill.h"
#include "sql/plan/prune.h"

struct id_union_node {
    struct node node;
    struct node *b_tree, *gin; /* NULL: not opened yet */
    struct row_sorter sorter;
    bool is_sorted;
    struct scratch block_room;
    struct vector block; /* of sorted ids, which may repeat */
    unsigned block_count, block_next;
    int64_t last_id; /* that was given; 0: none */
};

static enum status
id_union_open(struct node *node)
{
    static const struct row_order_key by_id = {0};
    row_sorter__init(&((struct id_union_node *)node)->sorter, node->ex, node->plan->types, 1,
                     &by_id, 1);
    return STATUS_OK;
}

static void
id_union_close(struct node *node)
{
    struct id_union_node *ids = (struct id_union_node *)node;
    row_sorter__deinit(&ids->sorter);
    scratch__deinit(&ids->block_room);
}

static void
id_union_restart(struct node *node)
{
    struct id_union_node *ids = (struct id_union_node *)node;
    row_sorter__reset(&ids->sorter);
    ids->is_sorted = false;
    ids->block_count = ids->block_next = 0;
    ids->last_id = 0;
}

/* A guard that fails lets its scan run. The filter raises the error again if a row gets as far
 * as that term. */
static enum status
check_guard(struct node *node, const struct px *guard, bool *passes_out)
{
    struct value holds;
    *passes_out = true;
    if (guard == NULL) {
        return STATUS_OK;
    }
    scratch__reset(&node->scratch);
    const enum status status = px__value(node->ex, guard, &node->scratch.arena, &holds);
    if (status == STATUS_OK) {
        *passes_out = !holds.is_null && holds.b;
    } else if (exec__may_repeat(node->ex, NULL, 0)) {
        diag_clear(node->ex->cx->diag);
        return STATUS_OK;
    }
    return status;
}

static enum status
add_member(struct id_union_node *ids, const struct plan_node *plan)
{
    struct execution *ex = ids->node.ex;
    struct node **link = plan->kind == PLAN_GIN_SEARCH ? &ids->gin : &ids->b_tree;
    if (*link == NULL) { /* it is opened with room for a scan of many rows */
        struct plan_node roomy = *plan;
        roomy.scan.bounds = &(struct index_bounds){0};
        const enum status status = exec__open_node(ex, &roomy, link);
        if (*link != NULL) {
            (*link)->plan = plan;
        }
        TRY(status);
    }
    struct node *scan = *link;
    struct batch *batch;
    scan->plan = plan;
    exec__restart(scan);
    do {
        TRY(txn_check(ex->cx->txn, ex->cx->diag));
        TRY(exec__next(scan, &batch));
        TRY(batch != NULL ? row_sorter__add(&ids->sorter, batch->columns, batch->row_count)
                          : STATUS_OK);
    } while (batch != NULL);
    scan->ops->stop(scan);
    return STATUS_OK;
}

static enum status
id_union_next(struct node *node, struct batch **batch_out)
{
    struct id_union_node *ids = (struct id_union_node *)node;
    struct batch *out = &node->out;
    if (!ids->is_sorted) {
        const struct plan_append *members = node->plan->scan.append;
        for (unsigned i = 0; i < members->count; i++) {
            bool passes;
            TRY(check_guard(node, members->guards[i], &passes));
            TRY(passes ? add_member(ids, members->scans[i]) : STATUS_OK);
        }
        TRY(row_sorter__finish(&ids->sorter));
        ids->is_sorted = true;
    }
    scratch__reset(&node->scratch);
    vector_init(&out->columns[0], TYPE_INT8, SEARCH_ROWS_MAX, &node->scratch.arena);
    for (out->row_count = 0; out->row_count < SEARCH_ROWS_MAX;) {
        if (ids->block_next == ids->block_count) {
            scratch__reset(&ids->block_room);
            ids->block_next = 0;
            TRY(row_sorter__next(&ids->sorter, &ids->block, &ids->block_count,
                                 &ids->block_room.arena));
        }
        if (ids->block_count == 0) {
            break;
        }
        const int64_t id = VECTOR_AT(&ids->block, int64_t, ids->block_next);
        ids->block_next++;
        if (id != ids->last_id) {
            vector_set(&out->columns[0], out->row_count++, &(struct value){.i64 = id});
        }
        ids->last_id = id;
    }
    *batch_out = out->row_count > 0 ? out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__id_union_ops = {.size = sizeof(struct id_union_node),
                                            .open = id_union_open,
                                            .restart = id_union_restart,
                                            .next = id_union_next,
                                            .close = id_union_close};
