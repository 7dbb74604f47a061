/* join_input.c: see join_input.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/join_input.h"
#include "sql/types/cross_type.h"

#include <stdlib.h>

enum side { LEFT, RIGHT };

static const struct type *
key_type(const struct plan_node *plan, unsigned key)
{
    return cross_type_common(plan->join.left_keys[key]->type, plan->join.right_keys[key]->type);
}

void
join_input__key_types(const struct plan_node *plan, const struct type **types_out)
{
    for (unsigned i = 0; i < plan->join.key_count; i++) {
        types_out[i] = key_type(plan, i);
    }
}

void
join_input__init(struct join_input *input, struct node *node,
                 const struct type *const *right_types, unsigned kept_count)
{
    const struct plan_node *plan = node->plan;
    struct arena *arena = &node->ex->arena;
    unsigned key_count = plan->join.key_count, left_count = plan->left->column_count;
    const struct type **left_types =
        arena_array(arena, const struct type *, left_count + key_count + 1);
    memcpy(left_types, plan->left->types, left_count * sizeof(*left_types));
    for (unsigned i = 0; i < key_count; i++) {
        left_types[left_count + i] = key_type(plan, i);
    }
    input->node = node;
    input->left_count = left_count;
    input->kept_count = kept_count;
    input->left.columns = arena_array(arena, struct vector, left_count + key_count + 1);
    input->left.keys = input->left.columns + left_count;
    input->right.columns = arena_array(arena, struct vector, kept_count + key_count + 1);
    input->right.keys = input->right.columns + kept_count;
    row_split__init(&input->split, node->ex);
    row_split__set_side(&input->split, LEFT, left_types, left_count + key_count);
    row_split__set_side(&input->split, RIGHT, right_types, kept_count + key_count);
}

static void
close_part(struct join_input *input)
{
    run_reader__deinit(&input->readers[LEFT]);
    run_reader__deinit(&input->readers[RIGHT]);
    row_part__deinit(&input->part);
    memory_free(input->matched);
    input->matched = NULL;
    input->on_part = input->has_rounds = false;
}

void
join_input__reset(struct join_input *input)
{
    close_part(input);
    row_split__reset(&input->split);
}

void
join_input__deinit(struct join_input *input)
{
    if (input->node != NULL) {
        join_input__reset(input);
        scratch__deinit(&input->left_keys);
        scratch__deinit(&input->right_keys);
    }
}

/* ---- rows ---- */

static enum status
read_node(struct join_input *input, struct node *from, unsigned column_count,
          struct px *const *keys, struct scratch *scratch, struct join_batch *out)
{
    const struct plan_node *plan = input->node->plan;
    struct batch *batch;
    out->row_count = 0;
    const bool is_left = from == input->node->left;
    TRY(is_left && input->node->is_cut ? exec__report_failure(input->node)
                                       : exec__next(from, &batch));
    if (batch == NULL) {
        return STATUS_OK;
    }
    scratch__reset(scratch);
    memcpy(out->columns, batch->columns, column_count * sizeof(*out->columns));
    struct batch good = *batch;
    for (unsigned i = 0; i < plan->join.key_count; i++) {
        TRY(is_left
                ? exec__eval_good_rows(input->node, keys[i], &good, &scratch->arena,
                                       &out->keys[i])
                : px__eval(input->node->ex, keys[i], &good, &scratch->arena, &out->keys[i]));
        vector__to_common(input->node->ex, &out->keys[i], key_type(plan, i), good.row_count,
                          &scratch->arena);
    }
    vector__hash_all(out->keys, plan->join.key_count, good.row_count, out->hashes);
    out->row_count = good.row_count;
    input->node->is_cut |= good.row_count < batch->row_count;
    return waiter_report_work(input->node->ex->cx->diag);
}

static enum status
read_part(struct join_input *input, enum side side, struct join_batch *out)
{
    struct run_reader *reader = &input->readers[side];
    TRY(run_reader__next(reader));
    out->row_count = reader->rows.count;
    if (out->row_count > 0) {
        run_reader__lend(reader, out->columns);
        vector__hash_all(out->keys, input->node->plan->join.key_count, out->row_count,
                         out->hashes);
    }
    return waiter_report_work(input->node->ex->cx->diag);
}

enum status
join_input__next_left(struct join_input *input)
{
    const struct plan_node *plan = input->node->plan;
    if (!input->on_part) {
        return read_node(input, input->node->left, input->left_count, plan->join.left_keys,
                         &input->left_keys, &input->left);
    }
    TRY(read_part(input, LEFT, &input->left));
    input->left_at += input->left.row_count;
    return STATUS_OK;
}

enum status
join_input__next_right(struct join_input *input)
{
    const struct plan_node *plan = input->node->plan;
    return input->on_part ? read_part(input, RIGHT, &input->right)
                          : read_node(input, input->node->right, input->kept_count,
                                      plan->join.right_keys, &input->right_keys, &input->right);
}

/* ---- parts ---- */

bool
join_input__can_split(const struct join_input *input)
{
    return !input->on_part || (!input->has_rounds && input->part.runs[RIGHT].row_count <
                                                         input->part.whole_rows[RIGHT] / 4 * 3);
}

enum status
join_input__put_off_kept(struct join_input *input, const struct rows *rows,
                         const struct row_hash *hash, uint32_t first)
{
    unsigned count = MIN(rows->count - first, (uint32_t)BATCH_ROWS_MAX);
    for (unsigned c = 0; c < rows->column_count; c++) {
        rows__window(rows, c, first, &input->right.columns[c]);
    }
    return row_split__add(&input->split, RIGHT, input->right.columns, hash->hashes + first,
                          NULL, count);
}

static enum status
put_off(struct join_input *input, enum side side, const struct join_batch *batch)
{
    TRY(txn_check(input->node->ex->cx->txn, input->node->ex->cx->diag));
    return row_split__add(&input->split, side, batch->columns, batch->hashes, NULL,
                          batch->row_count);
}

enum status
join_input__put_off_rest(struct join_input *input, bool has_left)
{
    TRY(join_input__next_right(input));
    while (input->right.row_count > 0) {
        TRY(put_off(input, RIGHT, &input->right));
        TRY(join_input__next_right(input));
    }
    if (!has_left) {
        TRY(join_input__next_left(input));
    }
    while (input->left.row_count > 0) {
        TRY(put_off(input, LEFT, &input->left));
        TRY(join_input__next_left(input));
    }
    return STATUS_OK;
}

enum status
join_input__go_on(struct join_input *input, bool *any_out)
{
    *any_out = input->has_rounds && !input->is_last_round;
    if (*any_out) {
        run_reader__deinit(&input->readers[LEFT]);
        run_reader__init(&input->readers[LEFT], &input->part.runs[LEFT]);
        input->left_at = 0;
        return STATUS_OK;
    }
    close_part(input);
    TRY(row_split__next(&input->split, &input->part, any_out));
    if (*any_out) {
        input->on_part = true;
        input->left_at = 0;
        run_reader__init(&input->readers[LEFT], &input->part.runs[LEFT]);
        run_reader__init(&input->readers[RIGHT], &input->part.runs[RIGHT]);
    }
    return STATUS_OK;
}

/* ---- rounds ---- */

enum status
join_input__begin_round(struct join_input *input, bool more)
{
    input->is_last_round = !more;
    if (!more || input->has_rounds) {
        return STATUS_OK;
    }
    input->has_rounds = true;
    input->matched =
        memory_zalloc((input->part.runs[LEFT].row_count + 1) * sizeof(*input->matched));
    return input->matched == NULL ? sql_out_of_memory(input->node->ex->cx) : STATUS_OK;
}

static uint64_t
first_of_batch(const struct join_input *input)
{
    return input->left_at - input->left.row_count;
}

void
join_input__load_matches(const struct join_input *input, bool *matched_out)
{
    if (input->has_rounds) {
        memcpy(matched_out, input->matched + first_of_batch(input), input->left.row_count);
    } else {
        memset(matched_out, 0, input->left.row_count);
    }
}

bool
join_input__store_matches(struct join_input *input, const bool *matched)
{
    if (input->has_rounds) {
        memcpy(input->matched + first_of_batch(input), matched, input->left.row_count);
    }
    return !input->has_rounds || input->is_last_round;
}
