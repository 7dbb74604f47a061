/* lock_rows.c: SELECT .. FOR UPDATE and its kin: rows are locked and given out one at a time,
 * so that neither a LIMIT nor a cursor locks rows which nobody has fetched.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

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
is_busy(struct lock_rows_node *lock, const struct row_slots *slots)
{
    if (lock->node.plan->lock.wait == LOCK_SKIP_LOCKED) {
        return STATUS_OK;
    }
    return diag_fail(lock->node.ex->cx->diag, STATUS_CONFLICT, SQLSTATE_LOCK_NOT_AVAILABLE,
                     "could not obtain lock on row in relation \"%s\"", slots->table->name);
}

static enum status
drop_lost_partners(struct node *node, struct batch *newer)
{
    struct arena *arena = &node->scratch.arena;
    for (unsigned i = 0; i < node->plan->lock.side_count; i++) {
        const struct optional_side *side = &node->plan->lock.sides[i];
        uint16_t kept;
        unsigned count;
        TRY(px__select(node->ex, side->on, newer, arena, &kept, &count));
        for (unsigned slot = 0; count == 0 && slot < node->plan->column_count; slot++) {
            if (side->has_slot[slot]) {
                vector_set_constant(&newer->columns[slot], node->plan->types[slot],
                                    &(struct value){.is_null = true}, arena);
            }
        }
    }
    return STATUS_OK;
}

/* Locks one range's row of row `row`; `*in` moves to the newest version if there is a newer. */
static enum status
lock_range(struct lock_rows_node *lock, const struct row_slots *slots, const struct batch **in,
           unsigned *row, bool *keep)
{
    struct node *node = &lock->node;
    struct sql_context *cx = node->ex->cx;
    const struct vector *ids = &(*in)->columns[slots->row_slot];
    if (vector_is_null(ids, *row)) {
        return STATUS_OK; /* the empty side of an outer join */
    }
    struct row_id id = {(uint64_t)VECTOR_AT(ids, int64_t, *row)};
    struct change_result result = {0};
    TRY(table_lock_row(cx->txn, row_slots__table(slots, *in, *row), id, node->plan->lock.mode,
                       node->plan->lock.wait, &lock->newest, &result, cx->diag));
    if (result.outcome == ROW_DONE) {
        return STATUS_OK;
    }
    *keep = false;
    if (result.outcome != ROW_CHANGED) {
        return result.outcome == ROW_BUSY ? is_busy(lock, slots) : STATUS_OK;
    }
    struct arena *arena = &node->scratch.arena;
    struct batch *newer = arena_new(arena, struct batch);
    TRY(row__newer(cx, *in, *row, slots, buf_slice(&lock->newest), arena, newer));
    TRY(drop_lost_partners(node, newer));
    uint16_t kept;
    unsigned count = 1;
    if (node->plan->filter != NULL) {
        TRY(px__select(node->ex, node->plan->filter, newer, arena, &kept, &count));
    }
    *keep = count > 0;
    *in = newer;
    *row = 0;
    return STATUS_OK;
}

/* *keep: the node's batch is that row now, in its newest version. */
static enum status
lock_row(struct lock_rows_node *lock, const struct batch *in, unsigned row, bool *keep)
{
    struct node *node = &lock->node;
    scratch__reset(&node->scratch);
    *keep = true;
    for (unsigned i = 0; *keep && i < node->plan->lock.range_count; i++) {
        TRY(lock_range(lock, &node->plan->lock.ranges[i], &in, &row, keep));
    }
    if (*keep) {
        batch__gather(&node->out, in, &(uint16_t){(uint16_t)row}, 1, NULL, 0,
                      &node->scratch.arena);
    }
    return STATUS_OK;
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
