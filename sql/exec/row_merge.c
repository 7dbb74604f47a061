/* row_merge.c: sorted runs read as one. Their blocks in hand are a heap, the least row first.
 *
 * Rows that are given out lie in those blocks. So a batch ends where a block does, and the next
 * call loads the one behind it. Of rows that are equal the older run's come first.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"

#include <stdlib.h>

struct merge_input {
    struct run_reader reader;
    struct row_order order; /* of the block in hand */
    struct sort_item items[BATCH_ROWS_MAX];
    uint32_t at;
    unsigned no;
};

struct merge_pick {
    const struct merge_input *input;
    uint32_t row;
};

struct row_merge {
    struct row_sorter *sorter;
    struct merge_input *inputs, **heap;
    unsigned input_count, heap_count;
    struct merge_pick picks[BATCH_ROWS_MAX];
    unsigned pick_count;
    /* DISTINCT: the row given last, as a block of one */
    struct rows last;
    struct row_order last_order;
    struct sort_item last_item;
};

void
row_merge__delete(struct row_merge *merge)
{
    if (merge == NULL) {
        return;
    }
    for (unsigned i = 0; i < merge->input_count; i++) {
        run_reader__deinit(&merge->inputs[i].reader);
    }
    rows__deinit_own(&merge->last);
    memory_free(merge->inputs);
    memory_free(merge->heap);
    memory_free(merge);
}

/* ---- the heap ---- */

static bool
comes_first(const struct merge_input *a, const struct merge_input *b)
{
    int sign = row_order__compare_places(&a->order, a->at, &b->order, b->at);
    return sign != 0 ? sign < 0 : a->no < b->no;
}

static void
sift_down(struct row_merge *merge, unsigned i)
{
    struct merge_input **heap = merge->heap;
    for (;;) {
        unsigned least = i, left = 2 * i + 1, right = left + 1;
        if (left < merge->heap_count && comes_first(heap[left], heap[least])) {
            least = left;
        }
        if (right < merge->heap_count && comes_first(heap[right], heap[least])) {
            least = right;
        }
        if (least == i) {
            return;
        }
        struct merge_input *moved = heap[i];
        heap[i] = heap[least];
        heap[least] = moved;
        i = least;
    }
}

static enum status
load_block(struct merge_input *input)
{
    input->at = 0;
    TRY(run_reader__next(&input->reader));
    row_order__note(&input->order, input->items);
    return STATUS_OK;
}

static enum status
fill_heap(struct row_merge *merge)
{
    for (unsigned i = 0; i < merge->input_count; i++) {
        TRY(load_block(&merge->inputs[i]));
        if (merge->inputs[i].reader.rows.count > 0) {
            merge->heap[merge->heap_count++] = &merge->inputs[i];
        }
    }
    for (unsigned i = merge->heap_count / 2; i-- > 0;) {
        sift_down(merge, i);
    }
    return STATUS_OK;
}

enum status
row_merge__new(struct row_sorter *sorter, const struct row_run *runs, unsigned run_count,
               struct row_merge **merge_out)
{
    struct row_merge *merge = *merge_out = memory_zalloc_anyway(sizeof(*merge));
    ASSERT(merge != NULL);
    merge->sorter = sorter;
    merge->inputs = memory_zalloc_anyway(run_count * sizeof(*merge->inputs));
    merge->heap = memory_zalloc_anyway(run_count * sizeof(struct merge_input *));
    ASSERT(merge->inputs != NULL && merge->heap != NULL);
    merge->input_count = run_count;
    for (unsigned i = 0; i < run_count; i++) {
        struct merge_input *input = &merge->inputs[i];
        run_reader__init(&input->reader, &runs[i]);
        input->no = i;
        input->order = sorter->order;
        input->order.rows = &input->reader.rows;
        input->order.key_count = sorter->run_key_count;
    }
    rows__init_own(&merge->last, sorter->ex, sorter->types, sorter->column_count);
    merge->last_order = merge->inputs[0].order;
    merge->last_order.rows = &merge->last;
    return fill_heap(merge);
}

/* ---- picking ---- */

/* DISTINCT: is the row in hand equal to the one given before it? */
static bool
is_repeated(const struct row_merge *merge, const struct merge_input *input)
{
    if (!merge->sorter->is_distinct) {
        return false;
    }
    if (merge->pick_count > 0) {
        const struct merge_pick *before = &merge->picks[merge->pick_count - 1];
        return row_order__compare_places(&before->input->order, before->row, &input->order,
                                         input->at) == 0;
    }
    return merge->last.count > 0 &&
           row_order__compare_places(&merge->last_order, 0, &input->order, input->at) == 0;
}

/* Picks rows until a block ends. */
static void
pick_rows(struct row_merge *merge)
{
    merge->pick_count = 0;
    while (merge->heap_count > 0 && merge->pick_count < BATCH_ROWS_MAX) {
        struct merge_input *input = merge->heap[0];
        if (input->at == input->reader.rows.count) {
            return;
        }
        if (!is_repeated(merge, input)) {
            merge->picks[merge->pick_count++] = (struct merge_pick){input, input->at};
        }
        input->at++;
        if (input->at < input->reader.rows.count) {
            sift_down(merge, 0);
        }
    }
}

/* The least run goes on behind its block, or ends. */
static enum status
go_on(struct row_merge *merge)
{
    struct merge_input *input = merge->heap[0];
    if (input->at < input->reader.rows.count) {
        return STATUS_OK;
    }
    TRY(load_block(input));
    if (input->reader.rows.count == 0) {
        merge->heap[0] = merge->heap[--merge->heap_count];
    }
    sift_down(merge, 0);
    return STATUS_OK;
}

/* ---- giving ---- */

static void
gather_column(const struct row_merge *merge, unsigned no, struct vector *out,
              struct arena *arena)
{
    unsigned count = merge->pick_count;
    unsigned size = merge->last.columns[no].size;
    vector_init(out, merge->sorter->types[no], count, arena);
    uint8_t *to = out->data;
    for (unsigned i = 0; i < count; i++, to += size) {
        const struct merge_pick *pick = &merge->picks[i];
        const struct rows_column *column = &pick->input->reader.rows.columns[no];
        const uint8_t *from = column->data + (size_t)pick->row * size;
        if (size == 8) {
            memcpy(to, from, 8);
        } else if (size == 16) {
            memcpy(to, from, 16);
        } else {
            memcpy(to, from, size);
        }
        if (column->nulls != NULL && column->nulls[pick->row]) {
            vector_nulls(out, count, arena)[i] = true;
        }
    }
}

static enum status
note_last(struct row_merge *merge, const struct vector *columns)
{
    if (!merge->sorter->is_distinct) {
        return STATUS_OK;
    }
    rows__reset(&merge->last);
    TRY(rows__append_row(&merge->last, columns, merge->pick_count - 1));
    row_order__note(&merge->last_order, &merge->last_item);
    return STATUS_OK;
}

enum status
row_merge__next(struct row_merge *merge, struct vector *columns_out, unsigned *count_out,
                struct arena *arena)
{
    *count_out = merge->pick_count = 0;
    while (merge->heap_count > 0 && merge->pick_count == 0) {
        TRY(go_on(merge));
        pick_rows(merge);
    }
    if (merge->pick_count == 0) {
        return STATUS_OK;
    }
    for (unsigned c = 0; c < merge->sorter->column_count; c++) {
        gather_column(merge, c, &columns_out[c], arena);
    }
    *count_out = merge->pick_count;
    return note_last(merge, columns_out);
}
