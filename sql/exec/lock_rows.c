/* lock_rows.c: SELECT .. FOR UPDATE and its kin: rows are locked and given out one at a time,
 * so that neither a LIMIT nor a cursor locks rows which nobody has fetched.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/system_attributes.h"
#include "sql/exec/recheck.h"

struct lock_rows_node {
    struct node node;
    struct buf newest;
    uint64_t given;
    struct batch *in; /* NULL: ask for the next */
    unsigned next_row;
};

static void
lock_rows_restart(struct node *node)
{
    ((struct lock_rows_node *)node)->given = 0;
    ((struct lock_rows_node *)node)->in = NULL;
    exec__restart(node->left);
}

static void
lock_rows_close(struct node *node)
{
    buf_deinit(&((struct lock_rows_node *)node)->newest);
}

static enum status
is_busy(struct lock_rows_node *lock, const struct row_slots *slots, enum lock_wait wait)
{
    if (wait == LOCK_SKIP_LOCKED) {
        return STATUS_OK;
    }
    return diag_fail(lock->node.ex->cx->diag, STATUS_CONFLICT, SQLSTATE_LOCK_NOT_AVAILABLE,
                     "could not obtain lock on row in relation \"%s\"", slots->table->name);
}

static enum status
give_row(struct node *node, const struct batch *row)
{
    unsigned count = row->column_count;
    memcpy(node->out.columns, row->columns, count * sizeof(*row->columns));
    node->out.row_count = 1;
    return px__eval_all(node->ex, node->plan->lock.targets, node->plan->column_count - count,
                        false, row, &node->scratch.arena, node->out.columns + count);
}

/* *keep: the node's batch is that row now, in its newest version. All ranges are locked before
 * the row is judged again: another transaction may have changed several of them together. */
static enum status
lock_row(struct lock_rows_node *lock, const struct batch *in, unsigned row, bool *keep)
{
    struct node *node = &lock->node;
    const struct plan_node *plan = node->plan;
    struct sql_context *cx = node->ex->cx;
    struct recheck recheck;
    bool has_changed = false;
    scratch__reset(&node->scratch);
    recheck__begin(&recheck, node, in, row);
    TRY(give_row(node, &recheck.row));
    *keep = false;
    for (unsigned i = 0; i < plan->lock.range_count; i++) {
        const struct row_slots *slots = &plan->lock.ranges[i];
        const struct row_lock_request request = plan->lock.requests[i];
        const struct row_version version = row_slots__version(slots, in, row);
        struct change_result result;
        if (system_attribute_is_row(slots->table, version.row)) {
            continue; /* nothing can change it */
        }
        TRY(table_lock_row(cx->txn, row_slots__table(slots, in, row), version, request.mode,
                           request.wait, &lock->newest, &result, cx->diag));
        if (result.outcome == ROW_CHANGED) {
            has_changed = true;
            TRY(recheck__put_version(&recheck, slots, buf_slice(&lock->newest), &result));
        } else if (result.outcome != ROW_DONE) {
            return result.outcome == ROW_BUSY ? is_busy(lock, slots, request.wait) : STATUS_OK;
        }
    }
    *keep = true;
    TRY(has_changed ? recheck__judge(&recheck, &plan->lock.recheck, keep) : STATUS_OK);
    return has_changed && *keep ? give_row(node, &recheck.row) : STATUS_OK;
}

static enum status
lock_rows_next(struct node *node, struct batch **batch_out)
{
    struct lock_rows_node *lock = (struct lock_rows_node *)node;
    bool keep = false;
    while (!keep && lock->given < node->bound) {
        if (lock->in == NULL || lock->next_row == lock->in->row_count) {
            lock->next_row = 0;
            TRY(exec__next(node->left, &lock->in));
            if (lock->in == NULL) {
                return STATUS_OK;
            }
            TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        }
        TRY(lock_row(lock, lock->in, lock->next_row++, &keep));
    }
    lock->given += keep;
    *batch_out = keep ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__lock_rows_ops = {.size = sizeof(struct lock_rows_node),
                                             .restart = lock_rows_restart,
                                             .next = lock_rows_next,
                                             .close = lock_rows_close};
