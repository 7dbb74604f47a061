/* merge.c: MERGE: each row of the join takes the first action whose condition holds.
 *
 * If another transaction has changed the table's row meanwhile, the action is chosen again for
 * the newest version. If that version no longer matches, or the row is deleted, the source row
 * counts as not matched.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

struct merge_node {
    struct node node;
    struct node **changes; /* by action; NULL: DO NOTHING */
    struct rows changed;   /* ids of the rows that were updated or deleted */
    struct row_hash hash;
};

/* A row of a partitioned table is known by its id and its partition. */
static unsigned
id_column_count(const struct plan_node *plan)
{
    return plan->modify.table->partitioning != NULL ? 2 : 1;
}

static enum status
merge_open(struct node *node)
{
    static const struct type *const id_types[] = {TYPE_INT8, TYPE_OID};
    struct merge_node *merge = (struct merge_node *)node;
    unsigned count = node->plan->modify.action_count;
    rows__init(&merge->changed, node->ex, id_types, id_column_count(node->plan));
    merge->changes = arena_array(&node->ex->arena, struct node *, count);
    for (unsigned i = 0; i < count; i++) {
        const struct plan_node *change = node->plan->modify.actions[i].change;
        if (change != NULL) {
            TRY(exec__open_node(node->ex, change, &merge->changes[i]));
        }
    }
    return STATUS_OK;
}

static void
merge_close(struct node *node)
{
    struct merge_node *merge = (struct merge_node *)node;
    rows__deinit(&merge->changed);
    row_hash__deinit(&merge->hash);
}

static void
merge_restart(struct node *node)
{
    struct merge_node *merge = (struct merge_node *)node;
    exec__restart(node->left);
    rows__reset(&merge->changed);
    row_hash__reset(&merge->hash);
}

static enum status
holds(struct node *node, const struct px *condition, const struct batch *row, bool *holds_out)
{
    uint16_t kept;
    unsigned count = 1;
    if (condition != NULL) {
        TRY(px__select(node->ex, condition, row, &node->scratch.arena, &kept, &count));
    }
    *holds_out = count > 0;
    return STATUS_OK;
}

/* *change_out NULL: nothing is to be done. */
static enum status
choose_action(struct merge_node *merge, const struct batch *row, bool matched,
              struct node **change_out)
{
    const struct plan_node *plan = merge->node.plan;
    bool found = false;
    *change_out = NULL;
    for (unsigned i = 0; i < plan->modify.action_count && !found; i++) {
        if (plan->modify.actions[i].matched == matched) {
            TRY(holds(&merge->node, plan->modify.actions[i].condition, row, &found));
            *change_out = found ? merge->changes[i] : NULL;
        }
    }
    return STATUS_OK;
}

/* *matched becomes false if the table's row turns out not to match any more. */
static enum status
merge_matched(struct merge_node *merge, struct batch row, bool *matched)
{
    struct node *node = &merge->node, *change;
    const struct row_slots *slots = &node->plan->modify.slots;
    unsigned count = id_column_count(node->plan);
    const struct vector id[] = {
        row.columns[slots->row_slot],
        row.columns[count > 1 ? slots->partition_slot : slots->row_slot]};
    struct sql_context *cx = node->ex->cx;
    uint64_t hash;
    uint32_t number;
    struct hashed_keys key = hashed_keys__make(id, count, 1, &hash);
    while (*matched) {
        enum row_outcome outcome;
        struct slice newest;
        TRY(choose_action(merge, &row, true, &change));
        if (change == NULL) {
            return STATUS_OK;
        }
        TRY(row_hash__find(&merge->hash, &merge->changed, &key, &number));
        if (number != ROW_NONE) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_CARDINALITY_VIOLATION,
                      "MERGE command cannot affect row a second time");
            diag_hint(cx->diag,
                      "Ensure that not more than one source row matches any one target row.");
            return STATUS_INVALID;
        }
        TRY(change__try_row(change, &row, &outcome, &newest));
        if (outcome == ROW_DONE) {
            return row_hash__find_or_add(&merge->hash, &merge->changed, &key, &number, NULL);
        }
        *matched = outcome == ROW_CHANGED;
        if (*matched) {
            struct batch older = row;
            TRY(row__newer(cx, &older, 0, slots, newest, &node->scratch.arena, &row));
            TRY(holds(node, node->plan->filter, &row, matched));
        }
    }
    return STATUS_OK;
}

static enum status
merge_row(struct merge_node *merge, const struct batch *in, uint16_t number)
{
    struct node *node = &merge->node, *insert = NULL;
    struct batch row;
    scratch__reset(&node->scratch);
    batch__gather(&row, in, &number, 1, NULL, 0, &node->scratch.arena);
    bool matched = !vector_is_null(&row.columns[node->plan->modify.slots.row_slot], 0);
    if (matched) {
        TRY(merge_matched(merge, row, &matched));
    }
    if (!matched) {
        TRY(choose_action(merge, &row, false, &insert));
    }
    return insert == NULL ? STATUS_OK : insert__row(insert, &row);
}

static enum status
merge_next(struct node *node, struct batch **batch_out)
{
    UNUSED(batch_out);
    for (;;) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            return STATUS_OK;
        }
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        for (unsigned i = 0; i < in->row_count; i++) {
            TRY(merge_row((struct merge_node *)node, in, (uint16_t)i));
        }
    }
}

const struct node_ops exec__merge_ops = {.size = sizeof(struct merge_node),
                                         .open = merge_open,
                                         .restart = merge_restart,
                                         .next = merge_next,
                                         .close = merge_close};
