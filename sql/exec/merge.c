/* merge.c: MERGE: each row of the join takes the first action whose condition holds.
 *
 * If another transaction has changed the table's row meanwhile, the action is chosen again for
 * the newest version. If that version no longer matches, or the row is deleted, the source row
 * counts as not matched.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/recheck.h"
#include "sql/exec/triggers.h"

struct merge_node {
    struct node node;
    struct node **changes;     /* by action; NULL: DO NOTHING */
    struct triggers *triggers; /* for the statement; the actions have those for rows */
    unsigned events;           /* of the actions, as bits of enum trigger_type */
};

static enum status
merge_open(struct node *node)
{
    struct merge_node *merge = (struct merge_node *)node;
    unsigned count = node->plan->modify.action_count;
    merge->changes = arena_array(&node->ex->arena, struct node *, count);
    for (unsigned i = 0; i < count; i++) {
        const struct plan_node *change = node->plan->modify.actions[i].change;
        if (change != NULL) {
            TRY(exec__open_node(node->ex, change, &merge->changes[i]));
            merge->events |= change->kind == PLAN_INSERT   ? TRIGGER_INSERT
                             : change->kind == PLAN_UPDATE ? TRIGGER_UPDATE
                                                           : TRIGGER_DELETE;
        }
    }
    return triggers__open(node->ex->cx, node->plan->modify.table,
                          node->plan->modify.is_assigned, &merge->triggers);
}

static void
merge_close(struct node *node)
{
    triggers__close(((struct merge_node *)node)->triggers);
}

static void
merge_restart(struct node *node)
{
    exec__restart(node->left);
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
            TRY(px__holds(merge->node.ex, plan->modify.actions[i].condition, row,
                          &merge->node.scratch.arena, &found));
            *change_out = found ? merge->changes[i] : NULL;
        }
    }
    return STATUS_OK;
}

/* Without an action for the row, the outcome is ROW_DONE. */
static enum status
try_action(struct merge_node *merge, const struct batch *row, struct row_version read,
           struct change_result *result_out, struct slice *newest_out)
{
    struct diag *diag = merge->node.ex->cx->diag;
    struct node *change;
    *result_out = (struct change_result){.outcome = ROW_DONE};
    TRY(choose_action(merge, row, true, &change));
    TRY(change == NULL ? STATUS_OK
                       : change__try_row(change, row, read, result_out, newest_out));
    if (result_out->outcome != ROW_DONE_BEFORE) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CARDINALITY_VIOLATION,
              "MERGE command cannot affect row a second time");
    diag_hint(diag, "Ensure that not more than one source row matches any one target row.");
    return STATUS_INVALID;
}

/* *matched becomes false if the table's row turns out not to match any more. */
static enum status
merge_matched(struct merge_node *merge, const struct batch *row, bool *matched)
{
    const struct plan_node *plan = merge->node.plan;
    struct row_version read = row_slots__version(&plan->modify.slots, row, 0);
    struct change_result result;
    struct slice newest = {0};
    read.lock_if_changed = plan->modify.row_lock;
    TRY(try_action(merge, row, read, &result, &newest));
    if (result.outcome == ROW_CHANGED) {
        struct recheck recheck;
        recheck__begin(&recheck, &merge->node, row, 0);
        TRY(recheck__put_version(&recheck, &plan->modify.slots, newest, &result));
        TRY(recheck__judge(&recheck, &plan->modify.recheck, matched));
        read.csn = result.csn;
        TRY(*matched ? try_action(merge, &recheck.row, read, &result, &newest) : STATUS_OK);
    }
    *matched = result.outcome == ROW_DONE;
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
        TRY(merge_matched(merge, &row, &matched));
    }
    if (!matched) {
        TRY(choose_action(merge, &row, false, &insert));
    }
    return insert == NULL ? STATUS_OK : insert__row(insert, &row);
}

static enum status
merge_next(struct node *node, struct batch **batch_out)
{
    struct merge_node *merge = (struct merge_node *)node;
    UNUSED(batch_out);
    TRY(triggers__begin(merge->triggers, node->ex->cx, merge->events));
    for (;;) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            return triggers__end(merge->triggers, node->ex->cx, merge->events);
        }
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        for (unsigned i = 0; i < in->row_count; i++) {
            TRY(merge_row(merge, in, (uint16_t)i));
        }
    }
}

const struct node_ops exec__merge_ops = {.size = sizeof(struct merge_node),
                                         .open = merge_open,
                                         .restart = merge_restart,
                                         .next = merge_next,
                                         .close = merge_close};
