/* join_loop.c: nested loop: for each row of the left side the right side is run again, with the
 * row's values as parameters; a right side that needs none is run once and its rows are kept.
 * They are also kept for as long as the following rows of the left side have the same values,
 * and for later rows if the planner expects the values to return (loop_memo.h).
 * Many rows that are kept once may be found by the keys of an OR (loop_arms.h).
 * A merge join is such a loop whose right side is read through a cursor.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/loop_arms.h"
#include "sql/exec/loop_memo.h"
#include "sql/exec/merge_cursor.h"
#include "sql/exec/next_runs.h"
#include "sql/exec/same_rows.h"

#define KEPT_BYTES_MAX ((size_t)64 << 10) /* of the inner rows for one set of parameters */
#define FEW_INNER_ROWS 64U  /* the pairs of several outer rows then form one batch */
#define PAIRS_UNCHECKED 64U /* between two looks at the state of the transaction */

struct nest_loop_node {
    struct node node;
    struct batch *outer;     /* NULL: none yet, or at the end */
    struct batch good_outer; /* the rows of the left side's batch that `outer` stands for */
    unsigned outer_row;
    bool ended, kept, inner_open, matched;
    bool is_keeping; /* the inner rows of this outer row, for the next one */
    size_t kept_bytes;
    struct rows inner;
    struct merge_cursor merge;
    struct loop_memo memo;
    struct loop_arms *arms;     /* NULL: the plan has none */
    bool goes_by_arms;          /* for this outer row */
    bool is_memoizing;          /* the rows that are being kept go into the memo */
    struct kept_span span;      /* of `inner`: the rows for this outer row */
    uint32_t inner_next;        /* kept rows: the next to look at */
    struct vector *set_vectors; /* parameters of the outer batch's rows */
    struct next_runs next_runs;
    struct scratch outer_scratch;
    struct batch pair; /* the outer row, and inner rows */
    struct scratch pair_scratch;
    uint16_t selected[BATCH_ROWS_MAX]; /* of the pair: joined, not given out yet */
    unsigned selected_count, selected_at;
    uint64_t given_count;     /* rows, since the restart */
    unsigned unchecked_count; /* of pairs and outer rows */
};

static enum status
nest_loop_open(struct node *node)
{
    struct nest_loop_node *loop = (struct nest_loop_node *)node;
    const struct plan_node *plan = node->plan;
    struct arena *arena = &node->ex->arena;
    loop->set_vectors = arena_array(arena, struct vector, MAX(plan->join.set_count, 1U));
    loop->pair.column_count = plan->column_count;
    loop->pair.columns = arena_array(arena, struct vector, MAX(plan->column_count, 1U));
    loop->merge.join = node;
    rows__init(&loop->inner, node->ex, plan->right->types, plan->right->column_count);
    if (plan->join.arm_count > 0) {
        loop->arms = arena_new(arena, struct loop_arms);
        loop_arms__init(loop->arms, node, &loop->inner);
    }
    return STATUS_OK;
}

static void
nest_loop_close(struct node *node)
{
    struct nest_loop_node *loop = (struct nest_loop_node *)node;
    if (node->right != NULL) { /* else they are borrowed */
        rows__deinit(&loop->inner);
    }
    merge_cursor__deinit(&loop->merge);
    loop_memo__deinit(&loop->memo);
    if (loop->arms != NULL) {
        loop_arms__forget(loop->arms);
    }
    scratch__deinit(&loop->outer_scratch);
    scratch__deinit(&loop->pair_scratch);
}

static void
nest_loop_restart(struct node *node)
{
    struct nest_loop_node *loop = (struct nest_loop_node *)node;
    exec__restart(node->left);
    loop->outer = NULL;
    loop->merge.is_started = false;
    loop->ended = loop->kept = loop->inner_open = loop->is_keeping = false;
    loop->selected_count = loop->selected_at = 0;
    loop->given_count = 0;
    rows__reset(&loop->inner);
    loop_memo__restart(&loop->memo);
    if (loop->arms != NULL) {
        loop_arms__forget(loop->arms);
    }
}

static enum status
next_outer_batch(struct nest_loop_node *loop)
{
    struct node *node = &loop->node;
    const struct plan_node *plan = node->plan;
    TRY(node->is_cut ? exec__report_failure(node) : exec__next(node->left, &loop->outer));
    loop->outer_row = 0;
    loop->ended = loop->outer == NULL;
    if (loop->ended) {
        return STATUS_OK;
    }
    scratch__reset(&loop->outer_scratch);
    loop->good_outer = *loop->outer;
    for (unsigned i = 0; i < plan->join.set_count; i++) {
        TRY(exec__eval_good_rows(node, plan->join.sets[i].px, &loop->good_outer,
                                 &loop->outer_scratch.arena, &loop->set_vectors[i]));
    }
    node->is_cut = loop->good_outer.row_count < loop->outer->row_count;
    loop->outer = &loop->good_outer;
    loop->next_runs = (struct next_runs){.sets = plan->join.sets,
                                         .values = loop->set_vectors,
                                         .set_count = plan->join.set_count,
                                         .row_count = loop->outer->row_count};
    return STATUS_OK;
}

static enum status
keep_inner(struct nest_loop_node *loop)
{
    struct node *node = &loop->node;
    exec__restart(node->right);
    for (;;) {
        struct batch *batch;
        TRY(exec__next(node->right, &batch));
        if (batch == NULL) {
            loop->kept = true;
            return STATUS_OK;
        }
        TRY(rows__append(&loop->inner, batch->columns, batch->row_count));
    }
}

/* Does this row of the outer batch set the parameters as the one before does? */
static bool
repeats_params(const struct nest_loop_node *loop, unsigned row)
{
    const struct plan_node *plan = loop->node.plan;
    return plan->join.repeats && row > 0 && row < loop->outer->row_count &&
           vectors__same_at(loop->set_vectors, plan->join.set_count, row, row - 1);
}

/* More rows than a batch holds are not kept: to find them costs little beside reading them. */
static enum status
keep_for_next_row(struct nest_loop_node *loop, const struct vector *columns, unsigned count)
{
    if (count == 0) {
        loop->kept = true;
        loop->span.end = loop->inner.count;
        if (loop->is_memoizing) {
            loop_memo__add(&loop->memo, loop->span);
        }
        return STATUS_OK;
    }
    loop->kept_bytes += vectors__bytes(columns, loop->inner.column_count, count);
    loop->is_keeping = loop->inner.count - loop->span.first + count <= BATCH_ROWS_MAX &&
                       loop->kept_bytes <= KEPT_BYTES_MAX;
    return loop->is_keeping ? rows__append(&loop->inner, columns, count) : STATUS_OK;
}

/* Are the inner rows for this outer row kept already? If not, it decides whether to. */
static bool
find_kept(struct nest_loop_node *loop)
{
    const struct plan_node *plan = loop->node.plan;
    if (loop->kept && repeats_params(loop, loop->outer_row)) {
        return true;
    }
    loop->is_memoizing = plan->join.memoizes && !plan_node_merges(plan) &&
                         loop_memo__serves(&loop->memo, &loop->inner);
    if (loop->is_memoizing &&
        loop_memo__find(&loop->memo, loop->set_vectors, plan->join.set_count, loop->outer_row,
                        &loop->span)) {
        return true;
    }
    loop->is_keeping = loop->is_memoizing || repeats_params(loop, loop->outer_row + 1);
    if (loop->is_keeping && !loop->is_memoizing) {
        rows__reset(&loop->inner);
    }
    loop->span.first = loop->inner.count;
    loop->kept_bytes = 0;
    return false;
}

/* Will the right side run for the following rows of the outer batch, too? */
static bool
expects_more_runs(const struct nest_loop_node *loop)
{
    const struct node *node = &loop->node;
    return !loop->is_memoizing && !node->plan->join.is_paced && node->bound == ROWS_UNBOUNDED &&
           (node->expected == 0 || node->expected == BATCH_ROWS_MAX);
}

static enum status
open_inner(struct nest_loop_node *loop)
{
    struct node *node = &loop->node;
    const struct plan_node *plan = node->plan;
    loop->inner_open = true;
    loop->matched = false;
    if (plan->join.depends) {
        loop->kept = find_kept(loop);
    } else {
        TRY(loop->kept ? STATUS_OK : keep_inner(loop));
        loop->span = (struct kept_span){0, loop->inner.count};
    }
    loop->inner_next = loop->span.first;
    loop->goes_by_arms = false;
    if (loop->arms != NULL && loop->inner.count > FEW_INNER_ROWS) {
        return loop_arms__seek(loop->arms, loop->outer, loop->outer_row, &loop->goes_by_arms);
    }
    if (loop->kept) {
        return STATUS_OK;
    }
    if (plan_node_merges(plan)) {
        merge_cursor__move(&loop->merge, &loop->set_vectors[0], loop->outer_row);
        return STATUS_OK;
    }
    if (expects_more_runs(loop)) {
        TRY(next_runs__tell(&loop->next_runs, node->right, loop->outer_row));
    }
    for (unsigned i = 0; i < plan->join.set_count; i++) {
        exec__set_param(node->ex, plan->join.sets[i].param_no, &loop->set_vectors[i],
                        loop->outer_row);
    }
    exec__restart(node->right);
    if (exec__drops_pairs(node) && plan->join.on == NULL) {
        exec__set_bound(node->right, 1);
    } else if (exec__drops_pairs(node) && !loop->is_keeping) {
        exec__expect_rows(node->right, 1);
    }
    return STATUS_OK;
}

static unsigned
batch_rows(const struct node *node)
{
    return node->plan->join.is_paced ? 1 : BATCH_ROWS_MAX;
}

static enum status
read_right(struct node *node, struct vector *columns_out, unsigned *count_out)
{
    const unsigned column_count = node->plan->right->column_count;
    struct batch *batch;
    TRY(exec__next(node->right, &batch));
    *count_out = batch == NULL ? 0 : batch->row_count;
    if (batch != NULL && column_count > 0) {
        memcpy(columns_out, batch->columns, column_count * sizeof(*columns_out));
    }
    return STATUS_OK;
}

/* Inner rows for the outer one, behind the outer columns; row_count 0 at the end. */
static enum status
next_inner(struct nest_loop_node *loop)
{
    struct node *node = &loop->node;
    unsigned left_count = node->plan->left->column_count;
    unsigned right_count = node->plan->right->column_count;
    struct vector *columns = loop->pair.columns + left_count;
    if (!loop->kept) {
        unsigned *count = &loop->pair.row_count;
        TRY(plan_node_merges(node->plan) ? merge_cursor__next(&loop->merge, columns, count)
                                         : read_right(node, columns, count));
        loop->memo.row_count += *count;
        return loop->is_keeping ? keep_for_next_row(loop, columns, *count) : STATUS_OK;
    }
    if (loop->goes_by_arms) {
        const bool has_more = loop_arms__next(loop->arms, columns, &loop->pair.row_count);
        loop->inner_next = has_more ? loop->span.first : loop->span.end;
        return STATUS_OK;
    }
    unsigned count = MIN(loop->span.end - loop->inner_next, batch_rows(node));
    for (unsigned i = 0; count > 0 && i < right_count; i++) {
        rows__window(&loop->inner, i, loop->inner_next, &columns[i]);
    }
    loop->pair.row_count = count;
    loop->inner_next += count;
    return STATUS_OK;
}

/* The outer row as constants. */
static void
set_outer_columns(struct nest_loop_node *loop)
{
    unsigned left_count = loop->node.plan->left->column_count;
    for (unsigned i = 0; i < left_count; i++) {
        const struct vector *from = &loop->outer->columns[i];
        unsigned row = from->is_constant ? 0 : loop->outer_row;
        unsigned size = physical_size(from->type->physical);
        loop->pair.columns[i] = (struct vector){
            .type = from->type,
            .is_constant = true,
            .nulls = from->nulls == NULL ? NULL : from->nulls + row,
            .data = (uint8_t *)from->data + (size_t)row * size,
        };
    }
}

/* The size is a constant in each call, so that a value is copied by one instruction. */
static inline void
copy_sized(void *to, const struct vector *from, const uint16_t *rows, unsigned count,
           size_t size)
{
    const unsigned mask = from->is_constant ? 0 : UINT16_MAX;
    const uint8_t *data = from->data;
    for (unsigned i = 0; i < count; i++) {
        memcpy((uint8_t *)to + i * size, data + (rows[i] & mask) * size, size);
    }
}

/* Bytes are borrowed. */
static void
give_values(struct vector *out, unsigned at, const struct vector *from, const uint16_t *rows,
            unsigned count, struct arena *arena)
{
    const size_t size = physical_size(out->type->physical);
    uint8_t *to = (uint8_t *)out->data + at * size;
    if (from->is_constant && vector_is_null(from, 0)) {
        memset(vector_nulls(out, BATCH_ROWS_MAX, arena) + at, true, count);
        memset(to, 0, count * size);
        return;
    }
    if (size == sizeof(int32_t)) {
        copy_sized(to, from, rows, count, sizeof(int32_t));
    } else if (size == sizeof(int64_t)) {
        copy_sized(to, from, rows, count, sizeof(int64_t));
    } else if (size == sizeof(struct slice)) {
        copy_sized(to, from, rows, count, sizeof(struct slice));
    } else if (size == sizeof(int16_t)) {
        copy_sized(to, from, rows, count, sizeof(int16_t));
    } else {
        ASSERT(size == sizeof(uint8_t));
        copy_sized(to, from, rows, count, sizeof(uint8_t));
    }
    for (unsigned i = 0; !from->is_constant && from->nulls != NULL && i < count; i++) {
        if (from->nulls[rows[i]]) {
            vector_nulls(out, BATCH_ROWS_MAX, arena)[at + i] = true;
            memset(to + i * size, 0, size);
        }
    }
}

static void
own_bytes(struct vector *out, unsigned at, unsigned count, struct arena *arena)
{
    struct slice *bytes = out->data;
    for (unsigned i = at; i < at + count; i++) {
        if (!vector_is_null(out, i)) {
            bytes[i] = value__copy(out->type, &(struct value){.bytes = bytes[i]}, arena).bytes;
        }
    }
}

/* Copies pairs into the batch that is given out; bytes of the inner side may move on. */
static void
give_pairs(struct nest_loop_node *loop, const uint16_t *rows, unsigned count)
{
    struct node *node = &loop->node;
    struct arena *arena = &node->scratch.arena;
    bool copies = node->plan->join.depends;
    unsigned left_count = node->plan->left->column_count;
    for (unsigned c = 0; c < node->plan->column_count; c++) {
        struct vector *out = &node->out.columns[c];
        give_values(out, node->out.row_count, &loop->pair.columns[c], rows, count, arena);
        if (copies && c >= left_count && out->type->physical == PHYSICAL_BYTES) {
            own_bytes(out, node->out.row_count, count, arena);
        }
    }
    node->out.row_count += count;
}

static void
give_unmatched(struct nest_loop_node *loop)
{
    struct node *node = &loop->node;
    unsigned left_count = node->plan->left->column_count;
    for (unsigned c = left_count; c < node->plan->column_count; c++) {
        vector_set_constant(&loop->pair.columns[c], node->plan->types[c],
                            &(struct value){.is_null = true}, &loop->pair_scratch.arena);
    }
    uint16_t row = 0;
    give_pairs(loop, &row, 1);
}

/* The pairs that are selected by now are the last ones before the postponed error. */
static void
cut_outer(struct nest_loop_node *loop)
{
    loop->node.is_cut = true;
    loop->good_outer.row_count = 0;
}

static enum status
select_pairs(struct nest_loop_node *loop)
{
    struct node *node = &loop->node;
    if (node->plan->join.on != NULL) {
        const unsigned count = loop->pair.row_count;
        TRY(exec__select_good_rows(node, node->plan->join.on, &loop->pair,
                                   &loop->pair_scratch.arena, loop->selected,
                                   &loop->selected_count));
        if (loop->pair.row_count < count) {
            cut_outer(loop);
        }
        return STATUS_OK;
    }
    loop->selected_count = loop->pair.row_count;
    for (unsigned i = 0; i < loop->selected_count; i++) {
        loop->selected[i] = (uint16_t)i;
    }
    return STATUS_OK;
}

/* The outer row has a partner, so an anti join needs no more of them. But a merge has to pass
 * them, and another outer row with the same parameters may fit only a later one. */
static enum status
leave_partners(struct nest_loop_node *loop)
{
    const struct plan_node *plan = loop->node.plan;
    const bool is_keeping = loop->is_keeping && !loop->kept;
    if (!loop->kept && (plan_node_merges(plan) || (is_keeping && plan->join.on != NULL))) {
        return STATUS_OK;
    }
    loop->inner_open = false;
    loop->outer_row++;
    return is_keeping ? keep_for_next_row(loop, NULL, 0) : STATUS_OK;
}

/* A batch of inner rows for the outer row, or its end. */
static enum status
join_some(struct nest_loop_node *loop)
{
    struct node *node = &loop->node;
    if (!loop->inner_open) {
        TRY(open_inner(loop));
    }
    TRY(next_inner(loop));
    loop->selected_at = loop->selected_count = 0;
    const bool has_pairs = loop->pair.row_count > 0;
    const bool may_lack = node->plan->join.kind == JOIN_LEFT && !loop->matched;
    if (has_pairs || may_lack) {
        scratch__reset(&loop->pair_scratch);
        set_outer_columns(loop);
    }
    if (has_pairs) {
        TRY(select_pairs(loop));
        loop->matched = loop->matched || loop->selected_count > 0;
        if (loop->matched && exec__drops_pairs(node)) {
            loop->selected_count = 0;
            return leave_partners(loop);
        }
    } else if (may_lack) {
        give_unmatched(loop);
    }
    if (!has_pairs ||
        (loop->kept && loop->inner_next == loop->span.end && (loop->matched || !may_lack))) {
        loop->inner_open = false;
        loop->outer_row++;
    }
    return STATUS_OK;
}

/* Pairs that a LIMIT would not reach are not worth testing. */
static bool
may_join_batch(const struct nest_loop_node *loop)
{
    const struct node *node = &loop->node;
    return !node->plan->join.depends && loop->kept && loop->inner.count > 0 &&
           loop->inner.count <= FEW_INNER_ROWS && !loop->inner_open &&
           !node->plan->join.is_paced && node->plan->join.kind == JOIN_INNER &&
           node->bound == ROWS_UNBOUNDED && node->expected == 0;
}

/* Pairs all rows of the outer batch with the only inner row, without a copy. */
static void
pair_with_one(struct nest_loop_node *loop)
{
    const struct plan_node *plan = loop->node.plan;
    const unsigned left_count = plan->left->column_count;
    loop->pair.row_count = loop->outer_row = loop->outer->row_count;
    for (unsigned c = 0; c < plan->column_count; c++) {
        if (c < left_count) {
            loop->pair.columns[c] = loop->outer->columns[c];
        } else {
            rows__window(&loop->inner, c - left_count, 0, &loop->pair.columns[c]);
            loop->pair.columns[c].is_constant = true;
        }
    }
}

/* Pairs as many outer rows with all inner rows as a batch holds. */
static void
pair_with_few(struct nest_loop_node *loop)
{
    const struct plan_node *plan = loop->node.plan;
    const unsigned left_count = plan->left->column_count;
    struct arena *arena = &loop->pair_scratch.arena;
    uint16_t *outer_rows = loop->selected;
    uint32_t inner_rows[BATCH_ROWS_MAX];
    unsigned count = 0;
    for (; loop->outer_row < loop->outer->row_count &&
           count + loop->inner.count <= BATCH_ROWS_MAX;
         loop->outer_row++) {
        for (uint32_t i = 0; i < loop->inner.count; i++, count++) {
            outer_rows[count] = (uint16_t)loop->outer_row;
            inner_rows[count] = i;
        }
    }
    loop->pair.row_count = count;
    for (unsigned c = 0; c < plan->column_count; c++) {
        struct vector *column = &loop->pair.columns[c];
        if (c < left_count) {
            vector__gather(column, &loop->outer->columns[c], outer_rows, count, arena);
        } else {
            rows__gather(&loop->inner, c - left_count, inner_rows, count, column, arena);
        }
    }
}

static enum status
join_batch(struct nest_loop_node *loop)
{
    scratch__reset(&loop->pair_scratch);
    (loop->inner.count == 1 && loop->outer_row == 0 ? pair_with_one : pair_with_few)(loop);
    loop->selected_at = 0;
    return select_pairs(loop);
}

static enum status
check_now_and_then(struct nest_loop_node *loop)
{
    struct sql_context *cx = loop->node.ex->cx;
    loop->unchecked_count += 1 + loop->pair.row_count;
    if (loop->unchecked_count < PAIRS_UNCHECKED && !loop->node.plan->join.is_paced) {
        return STATUS_OK;
    }
    loop->unchecked_count = 0;
    return txn_check(cx->txn, cx->diag);
}

static void
start_batch(struct node *node)
{
    scratch__reset(&node->scratch);
    node->out.row_count = 0;
    for (unsigned c = 0; c < node->plan->column_count; c++) {
        vector_init(&node->out.columns[c], node->plan->types[c], BATCH_ROWS_MAX,
                    &node->scratch.arena);
    }
}

/* A batch may end early, and the next one then seeks only the rows that are still wanted: each
 * further row may take many look-ups. Once the expected rows are given, the batches double. */
static uint64_t
size_batch(struct nest_loop_node *loop)
{
    struct node *node = &loop->node;
    const uint64_t given = loop->given_count;
    const uint64_t size = MIN(given < node->bound ? node->bound - given : node->bound,
                              (uint64_t)batch_rows(node));
    const unsigned expected = node->expected;
    if (expected == 0 || expected == BATCH_ROWS_MAX) {
        return size;
    }
    if (given < expected) {
        return MIN(size, expected - given);
    }
    node->expected = MIN(expected * 2, BATCH_ROWS_MAX);
    return MIN(size, expected);
}

/* A batch is given when it is full, and before the outer batch that it borrows from moves on.
 */
static enum status
nest_loop_next(struct node *node, struct batch **batch_out)
{
    struct nest_loop_node *loop = (struct nest_loop_node *)node;
    const uint64_t full = size_batch(loop);
    start_batch(node);
    if (node->plan->join.waiting == JOIN_SIDE_LEFT && !loop->kept) {
        TRY(keep_inner(loop));
        loop->ended = loop->inner.count == 0;
    }
    while (!loop->ended && node->out.row_count < full) {
        if (loop->selected_at < loop->selected_count) {
            unsigned count = MIN(loop->selected_count - loop->selected_at,
                                 BATCH_ROWS_MAX - node->out.row_count);
            give_pairs(loop, loop->selected + loop->selected_at, count);
            loop->selected_at += count;
        } else if (loop->outer != NULL && loop->outer_row < loop->outer->row_count) {
            TRY(check_now_and_then(loop));
            const enum status status =
                may_join_batch(loop) ? join_batch(loop) : join_some(loop);
            if (UNLIKELY(status != STATUS_OK)) {
                TRY(exec__postpone_failure(node, status));
                cut_outer(loop);
            }
        } else if (node->out.row_count > 0) {
            break;
        } else {
            TRY(next_outer_batch(loop));
        }
    }
    loop->given_count += node->out.row_count;
    *batch_out = node->out.row_count > 0 ? &node->out : NULL;
    return STATUS_OK;
}

static bool
nest_loop_is_built(const struct node *node)
{
    return node->plan->join.depends || ((const struct nest_loop_node *)node)->kept;
}

static void
nest_loop_borrow(struct node *node, const struct node *model)
{
    struct nest_loop_node *loop = (struct nest_loop_node *)node;
    loop->inner = ((const struct nest_loop_node *)model)->inner;
    loop->inner.ex = node->ex;
    loop->kept = true;
}

static void
nest_loop_resume(struct node *node)
{
    ((struct nest_loop_node *)node)->ended = false;
}

const struct node_ops exec__nest_loop_ops = {.size = sizeof(struct nest_loop_node),
                                             .open = nest_loop_open,
                                             .restart = nest_loop_restart,
                                             .next = nest_loop_next,
                                             .close = nest_loop_close,
                                             .is_built = nest_loop_is_built,
                                             .borrow = nest_loop_borrow,
                                             .resume = nest_loop_resume};
