/* distinct.c: DISTINCT, by a hash of the rows given so far. Rows are the same where NULLs are,
 * too. When memory is full, rows that are new are put off by their hash, and dealt with in
 * parts after the others.
 *
 * DISTINCT ON gets its rows sorted by what has to differ: each is compared with the one before.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"

struct distinct_node {
    struct node node;
    struct rows rows; /* DISTINCT ON: the keys of the row given last */
    struct row_hash hash;
    bool is_full; /* no new rows */
    struct row_split split;
    bool on_part; /* rows that were put off are the input */
    struct row_part part;
    struct run_reader reader;
    struct batch read; /* its block in hand */
    struct vector *keys;
};

static enum status
distinct_open(struct node *node)
{
    struct distinct_node *distinct = (struct distinct_node *)node;
    const struct plan_node *plan = node->plan;
    unsigned count = plan->distinct.key_count;
    struct arena *arena = &node->ex->arena;
    row_split__init(&distinct->split, node->ex);
    row_split__set_side(&distinct->split, 0, plan->types, plan->column_count);
    distinct->read.column_count = plan->column_count;
    distinct->read.columns = arena_array(arena, struct vector, plan->column_count + 1);
    if (count == 0) {
        rows__init(&distinct->rows, node->ex, plan->types, plan->column_count);
        return STATUS_OK;
    }
    const struct type **types = arena_array(arena, const struct type *, count);
    for (unsigned i = 0; i < count; i++) {
        types[i] = plan->types[plan->distinct.keys[i]];
    }
    distinct->keys = arena_array(arena, struct vector, count);
    rows__init(&distinct->rows, node->ex, types, count);
    return STATUS_OK;
}

static void
close_part(struct distinct_node *distinct)
{
    run_reader__deinit(&distinct->reader);
    row_part__deinit(&distinct->part);
    distinct->on_part = false;
}

static void
forget_rows(struct distinct_node *distinct)
{
    rows__reset(&distinct->rows);
    row_hash__reset(&distinct->hash);
    distinct->is_full = false;
}

static void
distinct_restart(struct node *node)
{
    struct distinct_node *distinct = (struct distinct_node *)node;
    exec__restart(node->left);
    close_part(distinct);
    row_split__reset(&distinct->split);
    forget_rows(distinct);
}

static void
distinct_close(struct node *node)
{
    struct distinct_node *distinct = (struct distinct_node *)node;
    close_part(distinct);
    row_split__reset(&distinct->split);
    rows__deinit(&distinct->rows);
    row_hash__deinit(&distinct->hash);
}

/* Numbers of the rows that are new. */
static enum status
select_new(struct distinct_node *distinct, const struct batch *in, uint16_t *rows,
           unsigned *count_out)
{
    uint64_t hashes[BATCH_ROWS_MAX];
    uint16_t off[BATCH_ROWS_MAX];
    uint32_t numbers[BATCH_ROWS_MAX], known = distinct->rows.count;
    struct hashed_keys keys =
        hashed_keys__make(in->columns, in->column_count, in->row_count, hashes);
    *count_out = 0;
    if (!distinct->is_full) {
        TRY(row_hash__find_or_add(&distinct->hash, &distinct->rows, &keys, numbers, rows));
        *count_out = distinct->rows.count - known;
        distinct->is_full = spill__is_due(distinct->node.ex, distinct->rows.accounted);
        return STATUS_OK;
    }
    unsigned off_count = 0;
    TRY(row_hash__find(&distinct->hash, &distinct->rows, &keys, numbers));
    for (unsigned i = 0; i < in->row_count; i++) {
        if (numbers[i] == ROW_NONE) {
            off[off_count++] = (uint16_t)i;
        }
    }
    return off_count == 0
               ? STATUS_OK
               : row_split__add(&distinct->split, 0, in->columns, hashes, off, off_count);
}

/* DISTINCT ON: numbers of the rows that differ from the one before. */
static enum status
select_first(struct distinct_node *distinct, const struct batch *in, uint16_t *rows,
             unsigned *count_out)
{
    const struct plan_node *plan = distinct->node.plan;
    unsigned key_count = plan->distinct.key_count, count = 0;
    for (unsigned i = 0; i < key_count; i++) {
        distinct->keys[i] = in->columns[plan->distinct.keys[i]];
    }
    for (unsigned i = 0; i < in->row_count; i++) {
        if (distinct->rows.count == 0 ||
            !rows__equal(&distinct->rows, 0, 0, distinct->keys, key_count, i)) {
            rows__reset(&distinct->rows);
            TRY(rows__append_row(&distinct->rows, distinct->keys, i));
            rows[count++] = (uint16_t)i;
        }
    }
    *count_out = count;
    return waiter_report_work(distinct->node.ex->cx->diag);
}

/* Goes on with a part of the rows that were put off, if there is one. */
static enum status
open_part(struct distinct_node *distinct)
{
    close_part(distinct);
    forget_rows(distinct);
    TRY(row_split__next(&distinct->split, &distinct->part, &distinct->on_part));
    if (distinct->on_part) {
        run_reader__init(&distinct->reader, &distinct->part.runs[0]);
    }
    return STATUS_OK;
}

/* *in_out NULL: no rows are left, of any part. */
static enum status
next_input(struct distinct_node *distinct, struct batch **in_out)
{
    if (!distinct->on_part) {
        TRY(exec__next(distinct->node.left, in_out));
        if (*in_out != NULL || distinct->node.plan->distinct.key_count > 0) {
            return STATUS_OK;
        }
        TRY(open_part(distinct));
    }
    while (distinct->on_part) {
        TRY(run_reader__next(&distinct->reader));
        if (distinct->reader.rows.count > 0) {
            run_reader__lend(&distinct->reader, distinct->read.columns);
            distinct->read.row_count = distinct->reader.rows.count;
            *in_out = &distinct->read;
            return STATUS_OK;
        }
        TRY(open_part(distinct));
    }
    return STATUS_OK;
}

static enum status
distinct_next(struct node *node, struct batch **batch_out)
{
    struct distinct_node *distinct = (struct distinct_node *)node;
    for (;;) {
        struct batch *in = NULL;
        uint16_t rows[BATCH_ROWS_MAX];
        unsigned count = 0;
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        TRY(next_input(distinct, &in));
        if (in == NULL) {
            return STATUS_OK;
        }
        TRY(node->plan->distinct.key_count > 0 ? select_first(distinct, in, rows, &count)
                                               : select_new(distinct, in, rows, &count));
        if (count == in->row_count) {
            *batch_out = in;
            return STATUS_OK;
        }
        if (count > 0) {
            scratch__reset(&node->scratch);
            batch__gather(&node->out, in, rows, count, NULL, 0, &node->scratch.arena);
            *batch_out = &node->out;
            return STATUS_OK;
        }
    }
}

const struct node_ops exec__distinct_ops = {.size = sizeof(struct distinct_node),
                                            .open = distinct_open,
                                            .restart = distinct_restart,
                                            .next = distinct_next,
                                            .close = distinct_close};
