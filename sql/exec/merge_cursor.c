/* merge_cursor.c: see merge_cursor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/merge_cursor.h"

#define FIRST_ROWS 2         /* after a start; each batch is then larger than the one before */
#define PASSED_BATCHES_MAX 2 /* beyond these, a new start is the shorter way to a key */

void
merge_cursor__deinit(struct merge_cursor *cursor)
{
    scratch__deinit(&cursor->key_room);
    scratch__deinit(&cursor->first_key_room);
}

static const struct type *
key_type(const struct merge_cursor *cursor)
{
    return cursor->join->plan->join.left_keys[0]->type;
}

/* Below 0 if `value` comes before the cursor's key. Types that differ are integers. */
static int
compare_with_key(const struct merge_cursor *cursor, const struct type *type,
                 const struct value *value)
{
    int order;
    if (type == key_type(cursor)) {
        order = value_compare(type, value, &cursor->key);
    } else {
        const int64_t own = value_integer(type, value);
        const int64_t key = value_integer(key_type(cursor), &cursor->key);
        order = (own > key) - (own < key);
    }
    return cursor->join->plan->join.descends ? (order < 0) - (order > 0) : order;
}

static void
start_at_key(struct merge_cursor *cursor)
{
    struct node *join = cursor->join;
    scratch__reset(&cursor->first_key_room);
    cursor->first_key =
        value__copy(key_type(cursor), &cursor->key, &cursor->first_key_room.arena);
    const struct vector param = vector__borrow(key_type(cursor), &cursor->first_key);
    exec__set_param(join->ex, join->plan->join.sets[0].param_no, &param, 0);
    exec__restart(join->right);
    exec__expect_rows(join->right, FIRST_ROWS);
    cursor->batch = NULL;
    cursor->passed_count = 0;
    cursor->has_ended = false;
    cursor->is_started = cursor->started_at_key = true;
}

void
merge_cursor__move(struct merge_cursor *cursor, const struct vector *keys, unsigned row)
{
    struct value key;
    vector_get(keys, row, &key);
    cursor->is_null = key.is_null;
    if (key.is_null) {
        return;
    }
    const bool is_ahead =
        cursor->is_started && compare_with_key(cursor, key_type(cursor), &key) > 0;
    scratch__reset(&cursor->key_room);
    cursor->key = value__copy(keys->type, &key, &cursor->key_room.arena);
    cursor->passed_count = 0;
    cursor->started_at_key = false;
    if (!is_ahead) {
        start_at_key(cursor);
    }
}

/* No key is NULL there, for it has been compared with the parameter. */
static int
compare_row(const struct merge_cursor *cursor, unsigned row)
{
    const struct px *key = cursor->join->plan->join.right_keys[0];
    struct value value;
    vector_get(&cursor->batch->columns[key->no], row, &value);
    return compare_with_key(cursor, key->type, &value);
}

static enum status
next_batch(struct merge_cursor *cursor)
{
    struct sql_context *cx = cursor->join->ex->cx;
    if (cursor->passed_count >= PASSED_BATCHES_MAX && !cursor->starts_in_vain) {
        cursor->starts_in_vain = cursor->started_at_key;
        if (!cursor->started_at_key) {
            start_at_key(cursor);
        }
    }
    TRY(txn_check(cx->txn, cx->diag));
    TRY(exec__next(cursor->join->right, &cursor->batch));
    cursor->row = 0;
    cursor->has_ended = cursor->batch == NULL;
    return STATUS_OK;
}

static void
lend_rows(const struct batch *batch, unsigned first, unsigned column_count,
          struct vector *columns_out)
{
    for (unsigned i = 0; i < column_count; i++) {
        struct vector *out = &columns_out[i];
        *out = batch->columns[i];
        if (!out->is_constant) {
            out->data =
                (uint8_t *)out->data + (size_t)first * physical_size(out->type->physical);
            out->nulls = out->nulls == NULL ? NULL : out->nulls + first;
        }
    }
}

enum status
merge_cursor__next(struct merge_cursor *cursor, struct vector *columns_out, unsigned *count_out)
{
    *count_out = 0;
    while (!cursor->is_null && !cursor->has_ended) {
        if (cursor->batch == NULL) {
            TRY(next_batch(cursor));
            continue;
        }
        const unsigned end = cursor->batch->row_count, start = cursor->row;
        while (cursor->row < end && compare_row(cursor, cursor->row) < 0) {
            cursor->row++;
        }
        if (cursor->row == end) {
            cursor->passed_count += start == 0;
            cursor->batch = NULL;
            continue;
        }
        const unsigned first = cursor->row;
        while (cursor->row < end && compare_row(cursor, cursor->row) == 0) {
            cursor->row++;
        }
        lend_rows(cursor->batch, first, cursor->join->plan->right->column_count, columns_out);
        *count_out = cursor->row - first;
        break;
    }
    return waiter_report_work(cursor->join->ex->cx->diag);
}
