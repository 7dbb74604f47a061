/* recursive.c: WITH RECURSIVE: the left side once, then the right side again and again over
 * what the last round gave, until a round gives nothing. UNION drops what it
 * has given before.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

struct recursive_node {
    struct node node;
    bool on_right;
    struct rows rows[2]; /* what the last round gave, and what this one gives */
    unsigned last;       /* which is which */
    struct rows seen;    /* UNION */
    struct row_hash hash;
};

static enum status
recursive_open(struct node *node)
{
    struct recursive_node *recursive = (struct recursive_node *)node;
    const struct plan_node *plan = node->plan;
    rows__init(&recursive->rows[0], node->ex, plan->types, plan->column_count);
    rows__init(&recursive->rows[1], node->ex, plan->types, plan->column_count);
    rows__init(&recursive->seen, node->ex, plan->types, plan->column_count);
    return STATUS_OK;
}

static void
recursive_restart(struct node *node)
{
    struct recursive_node *recursive = (struct recursive_node *)node;
    exec__restart(node->left);
    recursive->on_right = false;
    rows__reset(&recursive->rows[0]);
    rows__reset(&recursive->rows[1]);
    rows__reset(&recursive->seen);
    row_hash__reset(&recursive->hash);
}

static void
recursive_close(struct node *node)
{
    struct recursive_node *recursive = (struct recursive_node *)node;
    rows__deinit(&recursive->rows[0]);
    rows__deinit(&recursive->rows[1]);
    rows__deinit(&recursive->seen);
    row_hash__deinit(&recursive->hash);
}

/* What was computed from the last round's rows is void. */
static void
begin_round(struct recursive_node *recursive)
{
    struct node *node = &recursive->node;
    unsigned work_no = node->plan->recursive.work_no;
    recursive->last = !recursive->last;
    rows__reset(&recursive->rows[!recursive->last]);
    node->ex->work[work_no] = &recursive->rows[recursive->last];
    for (const struct plan_with *with = node->ex->plan->with; with != NULL; with = with->next) {
        if (with->round_of == work_no + 1) {
            with__forget(node->ex->with[with->no]);
        }
    }
    recursive->on_right = true;
    exec__restart(node->right);
}

/* UNION: rows that no round gave before. */
static enum status
leave_new(struct recursive_node *recursive, struct batch **batch)
{
    uint64_t hashes[BATCH_ROWS_MAX];
    uint16_t rows[BATCH_ROWS_MAX];
    struct batch *in = *batch;
    uint32_t numbers[BATCH_ROWS_MAX], known = recursive->seen.count;
    struct hashed_keys keys =
        hashed_keys__make(in->columns, in->column_count, in->row_count, hashes);
    TRY(row_hash__find_or_add(&recursive->hash, &recursive->seen, &keys, numbers, rows));
    unsigned count = recursive->seen.count - known;
    struct node *node = &recursive->node;
    scratch__reset(&node->scratch);
    batch__gather(&node->out, in, rows, count, NULL, 0, &node->scratch.arena);
    *batch = &node->out;
    return STATUS_OK;
}

static enum status
recursive_next(struct node *node, struct batch **batch_out)
{
    struct recursive_node *recursive = (struct recursive_node *)node;
    for (;;) {
        struct batch *in;
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        TRY(exec__next(recursive->on_right ? node->right : node->left, &in));
        struct rows *given = &recursive->rows[!recursive->last];
        if (in == NULL && given->count == 0) {
            return STATUS_OK;
        }
        if (in == NULL) {
            begin_round(recursive);
            continue;
        }
        if (node->plan->recursive.distinct) {
            TRY(leave_new(recursive, &in));
        }
        if (in->row_count > 0) {
            TRY(rows__append(given, in->columns, in->row_count));
            *batch_out = in;
            return STATUS_OK;
        }
    }
}

const struct node_ops exec__recursive_ops = {.size = sizeof(struct recursive_node),
                                             .open = recursive_open,
                                             .restart = recursive_restart,
                                             .next = recursive_next,
                                             .close = recursive_close};

/* ---- the last round's rows ---- */

struct working_node {
    struct node node;
    uint32_t next;
};

static void
working_restart(struct node *node)
{
    ((struct working_node *)node)->next = 0;
}

static enum status
working_next(struct node *node, struct batch **batch_out)
{
    struct working_node *working = (struct working_node *)node;
    const struct rows *rows = node->ex->work[node->plan->working.work_no];
    unsigned count = (unsigned)MIN(rows->count - working->next, (uint32_t)BATCH_ROWS_MAX);
    if (count == 0) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < node->plan->column_count; i++) {
        rows__window(rows, i, working->next, &node->out.columns[i]);
    }
    node->out.row_count = count;
    working->next += count;
    *batch_out = &node->out;
    return STATUS_OK;
}

const struct node_ops exec__working_scan_ops = {
    .size = sizeof(struct working_node), .restart = working_restart, .next = working_next};
