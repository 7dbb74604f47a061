/* merge_append.c: the rows of two ordered inputs in that order. Of equal rows the left input's
 * come first. A batch borrows from those of the inputs, so it ends when one of them is used up.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

struct merge_side {
    struct node *input;
    struct batch *batch; /* NULL: the next one is due */
    unsigned row;
    bool has_ended;
};

struct merge_append_node {
    struct node node;
    struct merge_side sides[2];
    bool has_started;
};

static void
merge_append_restart(struct node *node)
{
    struct merge_append_node *merge = (struct merge_append_node *)node;
    exec__restart(node->left);
    exec__restart(node->right);
    merge->sides[0] = (struct merge_side){.input = node->left};
    merge->sides[1] = (struct merge_side){.input = node->right};
    merge->has_started = false;
}

/* Below 0 if the row of `a` comes first. */
static int
compare_rows(const struct plan_node *plan, const struct merge_side *a,
             const struct merge_side *b)
{
    int order = 0;
    for (unsigned i = 0; order == 0 && i < plan->sort.key_count; i++) {
        const struct plan_sort_key *key = &plan->sort.keys[i];
        struct value of_a, of_b;
        vector_get(&a->batch->columns[key->px->no], a->row, &of_a);
        vector_get(&b->batch->columns[key->px->no], b->row, &of_b);
        if (of_a.is_null || of_b.is_null) {
            order = of_a.is_null == of_b.is_null       ? 0
                    : of_a.is_null == key->nulls_first ? -1
                                                       : 1;
        } else {
            order = key->descending ? value_compare(key->px->type, &of_b, &of_a)
                                    : value_compare(key->px->type, &of_a, &of_b);
        }
    }
    return order;
}

static enum status
fill_sides(struct merge_append_node *merge)
{
    for (struct merge_side *side = merge->sides; side < merge->sides + 2; side++) {
        if (!merge->has_started) {
            exec__set_bound(side->input, merge->node.bound);
            exec__expect_rows(side->input, merge->node.expected);
        }
        if (side->batch == NULL && !side->has_ended) {
            TRY(exec__next(side->input, &side->batch));
            side->row = 0;
            side->has_ended = side->batch == NULL;
        }
    }
    merge->has_started = true;
    return STATUS_OK;
}

static enum status
merge_append_next(struct node *node, struct batch **batch_out)
{
    struct merge_append_node *merge = (struct merge_append_node *)node;
    struct merge_side *left = &merge->sides[0], *right = &merge->sides[1];
    struct arena *arena = &node->scratch.arena;
    struct batch *out = &node->out;
    TRY(fill_sides(merge));
    if (left->has_ended && right->has_ended) {
        return STATUS_OK;
    }
    const unsigned capacity = MIN((left->has_ended ? 0 : left->batch->row_count) +
                                      (right->has_ended ? 0 : right->batch->row_count),
                                  (unsigned)BATCH_ROWS_MAX);
    scratch__reset(&node->scratch);
    for (unsigned c = 0; c < out->column_count; c++) {
        vector_init(&out->columns[c], node->plan->types[c], capacity, arena);
    }
    out->row_count = 0;
    for (bool goes_on = true; goes_on && out->row_count < capacity; out->row_count++) {
        struct merge_side *side =
            right->has_ended || (!left->has_ended && compare_rows(node->plan, left, right) <= 0)
                ? left
                : right;
        for (unsigned c = 0; c < out->column_count; c++) {
            struct value value;
            vector_get(&side->batch->columns[c], side->row, &value);
            vector__set_any(&out->columns[c], out->row_count, &value, capacity, arena);
        }
        goes_on = ++side->row < side->batch->row_count;
        side->batch = goes_on ? side->batch : NULL;
    }
    *batch_out = out;
    return waiter_report_work(node->ex->cx->diag);
}

const struct node_ops exec__merge_append_ops = {.size = sizeof(struct merge_append_node),
                                                .restart = merge_append_restart,
                                                .next = merge_append_next};
