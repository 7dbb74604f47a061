/* set.c: UNION ALL, INTERSECT, EXCEPT. Rows are the same where NULLs are, too.
 *
 * Each different row of the left side is kept once, with how often either side has it; a row
 * that only the right side has does not matter. When memory is full, rows that are new are put
 * off by their hash, and both sides of a part are the next input.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"

#include <stdlib.h>

struct side_counts {
    uint64_t of[2]; /* left, right */
};

struct set_node {
    struct node node;
    bool on_right; /* UNION ALL */
    bool is_built;
    struct rows rows;
    struct row_hash hash;
    struct side_counts *counts; /* by row */
    uint32_t count_capacity, next;
    uint64_t given; /* of row `next`: how often */
    bool is_full;   /* no new rows */
    struct row_split split;
};

static enum status
set_open(struct node *node)
{
    struct set_node *set = (struct set_node *)node;
    const struct plan_node *plan = node->plan;
    rows__init(&set->rows, node->ex, plan->types, plan->column_count);
    row_split__init(&set->split, node->ex);
    row_split__set_side(&set->split, 0, plan->types, plan->column_count);
    row_split__set_side(&set->split, 1, plan->types, plan->column_count);
    return STATUS_OK;
}

static void
forget_rows(struct set_node *set)
{
    rows__reset(&set->rows);
    row_hash__reset(&set->hash);
    set->is_full = false;
    set->next = 0;
    set->given = 0;
}

static void
set_restart(struct node *node)
{
    struct set_node *set = (struct set_node *)node;
    exec__restart(node->left);
    exec__restart(node->right);
    set->on_right = set->is_built = false;
    row_split__reset(&set->split);
    forget_rows(set);
}

static void
set_close(struct node *node)
{
    struct set_node *set = (struct set_node *)node;
    row_split__reset(&set->split);
    rows__deinit(&set->rows);
    row_hash__deinit(&set->hash);
    memory_free(set->counts);
}

static enum status
next_of_all(struct set_node *set, struct batch **batch_out)
{
    struct node *node = &set->node;
    if (!set->on_right) {
        TRY(exec__next(node->left, batch_out));
        set->on_right = *batch_out == NULL;
    }
    return set->on_right ? exec__next(node->right, batch_out) : STATUS_OK;
}

/* ---- counting ---- */

static enum status
make_room_for_counts(struct set_node *set)
{
    uint32_t needed = set->rows.count + BATCH_ROWS_MAX;
    if (needed <= set->count_capacity) {
        return STATUS_OK;
    }
    uint32_t capacity = MAX(needed, 2 * set->count_capacity);
    void *counts = memory_resize(set->counts, capacity * sizeof(*set->counts));
    if (counts == NULL) {
        return sql_out_of_memory(set->node.ex->cx);
    }
    set->counts = counts;
    set->count_capacity = capacity;
    return STATUS_OK;
}

/* ROW_NONE: the row is not there, and is not to be added. */
static enum status
find_rows(struct set_node *set, const struct hashed_keys *keys, unsigned side,
          uint32_t *numbers_out)
{
    if (side == 1 || set->is_full) {
        return row_hash__find(&set->hash, &set->rows, keys, numbers_out);
    }
    uint32_t known = set->rows.count;
    TRY(row_hash__find_or_add(&set->hash, &set->rows, keys, numbers_out, NULL));
    memset(set->counts + known, 0, (set->rows.count - known) * sizeof(*set->counts));
    return STATUS_OK;
}

static enum status
count_rows(struct set_node *set, const struct batch *in, unsigned side)
{
    uint64_t hashes[BATCH_ROWS_MAX];
    uint16_t off[BATCH_ROWS_MAX];
    unsigned off_count = 0;
    TRY(txn_check(set->node.ex->cx->txn, set->node.ex->cx->diag));
    TRY(make_room_for_counts(set));
    uint32_t numbers[BATCH_ROWS_MAX];
    struct hashed_keys keys =
        hashed_keys__make(in->columns, in->column_count, in->row_count, hashes);
    TRY(find_rows(set, &keys, side, numbers));
    for (unsigned i = 0; i < in->row_count; i++) {
        if (numbers[i] != ROW_NONE) {
            set->counts[numbers[i]].of[side]++;
        } else if (set->is_full) { /* else the left side does not have it at all */
            off[off_count++] = (uint16_t)i;
        }
    }
    size_t bytes = set->rows.accounted + set->count_capacity * sizeof(*set->counts);
    if (side == 0 && !set->is_full) {
        set->is_full = spill__is_due(set->node.ex, bytes);
    }
    return off_count == 0
               ? STATUS_OK
               : row_split__add(&set->split, side, in->columns, hashes, off, off_count);
}

static enum status
build(struct set_node *set)
{
    struct node *inputs[2] = {set->node.left, set->node.right};
    for (unsigned side = 0; side < 2; side++) {
        struct batch *in;
        TRY(exec__next(inputs[side], &in));
        while (in != NULL) {
            TRY(count_rows(set, in, side));
            TRY(exec__next(inputs[side], &in));
        }
    }
    set->is_built = true;
    return STATUS_OK;
}

static enum status
read_side(struct set_node *set, struct run_reader *reader, unsigned side)
{
    struct vector *columns =
        arena_array(&set->node.scratch.arena, struct vector, set->rows.column_count + 1);
    for (;;) {
        TRY(run_reader__next(reader));
        if (reader->rows.count == 0) {
            return STATUS_OK;
        }
        run_reader__lend(reader, columns);
        const struct batch in = {.row_count = reader->rows.count,
                                 .column_count = set->rows.column_count,
                                 .columns = columns};
        TRY(count_rows(set, &in, side));
    }
}

static enum status
build_from_part(struct set_node *set, bool *any_out)
{
    struct row_part part;
    forget_rows(set);
    TRY(row_split__next(&set->split, &part, any_out));
    if (!*any_out) {
        return STATUS_OK;
    }
    enum status status = STATUS_OK;
    for (unsigned side = 0; side < 2 && status == STATUS_OK; side++) {
        struct run_reader reader;
        run_reader__init(&reader, &part.runs[side]);
        status = read_side(set, &reader, side);
        run_reader__deinit(&reader);
    }
    row_part__deinit(&part);
    return status;
}

/* ---- giving ---- */

static uint64_t
times_wanted(enum set_operation operation, const struct side_counts *counts)
{
    uint64_t left = counts->of[0], right = counts->of[1];
    switch (operation) {
    case SET_INTERSECT:
        return right > 0;
    case SET_INTERSECT_ALL:
        return MIN(left, right);
    case SET_EXCEPT:
        return right == 0;
    case SET_EXCEPT_ALL:
        return left > right ? left - right : 0;
    default:
        ASSERT(false);
        return 0;
    }
}

static unsigned
pick_rows(struct set_node *set, uint32_t *numbers)
{
    enum set_operation operation = set->node.plan->set.operation;
    unsigned count = 0;
    while (set->next < set->rows.count && count < BATCH_ROWS_MAX) {
        if (set->given < times_wanted(operation, &set->counts[set->next])) {
            numbers[count++] = set->next;
            set->given++;
        } else {
            set->next++;
            set->given = 0;
        }
    }
    return count;
}

static enum status
set_next(struct node *node, struct batch **batch_out)
{
    struct set_node *set = (struct set_node *)node;
    uint32_t numbers[BATCH_ROWS_MAX];
    if (node->plan->set.operation == SET_UNION_ALL) {
        return next_of_all(set, batch_out);
    }
    if (!set->is_built) {
        TRY(build(set));
    }
    scratch__reset(&node->scratch);
    unsigned count = pick_rows(set, numbers);
    for (bool any = true; any && count == 0; count = pick_rows(set, numbers)) {
        TRY(build_from_part(set, &any));
    }
    if (count == 0) {
        return STATUS_OK;
    }
    for (unsigned c = 0; c < node->plan->column_count; c++) {
        rows__gather(&set->rows, c, numbers, count, &node->out.columns[c],
                     &node->scratch.arena);
    }
    node->out.row_count = count;
    *batch_out = &node->out;
    return STATUS_OK;
}

const struct node_ops exec__set_operation_ops = {.size = sizeof(struct set_node),
                                                 .open = set_open,
                                                 .restart = set_restart,
                                                 .next = set_next,
                                                 .close = set_close};
