/* sort.c: ORDER BY; with a bound only the first rows are kept (top-N).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/gather.h"
#include "sql/exec/spill.h"
#include "sql/exec/tie_order.h"

struct sort_node {
    struct node node;
    bool sorted;
    struct row_sorter sorter; /* of input columns, then the keys */
    const struct type **types;
    const struct row_order_key *keys;
    unsigned column_count;
    struct scratch input;
};

static enum status
sort_open(struct node *node)
{
    struct sort_node *sort = (struct sort_node *)node;
    const struct plan_node *plan = node->plan;
    struct arena *arena = &node->ex->arena;
    unsigned key_count = plan->sort.key_count;
    sort->types = arena_array(arena, const struct type *, plan->column_count + key_count + 1);
    struct row_order_key *keys = arena_array(arena, struct row_order_key, MAX(key_count, 1U));
    memcpy(sort->types, plan->types, plan->column_count * sizeof(*plan->types));
    sort->column_count = plan->column_count;
    for (unsigned i = 0; i < key_count; i++) {
        const struct plan_sort_key *key = &plan->sort.keys[i];
        keys[i].descending = key->descending;
        keys[i].nulls_first = key->nulls_first;
        if (key->px->kind == EXPR_COLUMN) {
            keys[i].column = key->px->no;
        } else {
            sort->types[sort->column_count] = key->px->type;
            keys[i].column = sort->column_count++;
        }
    }
    sort->keys = keys;
    row_sorter__init(&sort->sorter, node->ex, sort->types, sort->column_count, keys, key_count);
    return STATUS_OK;
}

static void
sort_close(struct node *node)
{
    struct sort_node *sort = (struct sort_node *)node;
    row_sorter__deinit(&sort->sorter);
    scratch__deinit(&sort->input);
}

static void
sort_restart(struct node *node)
{
    struct sort_node *sort = (struct sort_node *)node;
    exec__restart(node->left);
    row_sorter__reset(&sort->sorter);
    sort->sorted = false;
}

static enum status
take_batch(struct sort_node *sort, const struct batch *in)
{
    const struct plan_node *plan = sort->node.plan;
    scratch__reset(&sort->input);
    struct arena *arena = &sort->input.arena;
    struct vector *columns = arena_array(arena, struct vector, sort->column_count + 1);
    if (plan->column_count > 0) {
        memcpy(columns, in->columns, plan->column_count * sizeof(*columns));
    }
    for (unsigned i = 0; i < plan->sort.key_count; i++) {
        if (sort->keys[i].column >= plan->column_count) {
            TRY(px__eval(sort->node.ex, plan->sort.keys[i].px, in, arena,
                         &columns[sort->keys[i].column]));
        }
    }
    return row_sorter__add(&sort->sorter, columns, in->row_count);
}

static enum status
build(struct sort_node *sort)
{
    struct node *node = &sort->node;
    sort->sorter.bound = node->bound;
    for (;;) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            break;
        }
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        TRY(take_batch(sort, in));
    }
    TRY(row_sorter__finish(&sort->sorter));
    if (node->plan->sort.imitates_ties && sort->sorter.run_count == 0) {
        tie_order__imitate(&sort->sorter.order);
    }
    sort->sorted = true;
    return STATUS_OK;
}

static enum status
sort_next(struct node *node, struct batch **batch_out)
{
    struct sort_node *sort = (struct sort_node *)node;
    if (!sort->sorted) {
        gather__drain(node->left, NULL);
        enum status status = build(sort);
        gather__end_drain(node->left);
        TRY(status);
    }
    scratch__reset(&node->scratch);
    struct arena *arena = &node->scratch.arena;
    struct vector *columns = arena_array(arena, struct vector, sort->column_count + 1);
    TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
    TRY(row_sorter__next(&sort->sorter, columns, &node->out.row_count, arena));
    memcpy(node->out.columns, columns, node->plan->column_count * sizeof(*columns));
    *batch_out = node->out.row_count > 0 ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__sort_ops = {.size = sizeof(struct sort_node),
                                        .open = sort_open,
                                        .restart = sort_restart,
                                        .next = sort_next,
                                        .close = sort_close};
