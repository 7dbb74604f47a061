/* loop_arms.c: see loop_arms.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/loop_arms.h"
#include "sql/types/cross_type.h"

#define PLAIN_ROWS 8U /* so many passes over the kept rows cost about what hashing them does */
#define ENTRY_BYTES 40U /* of a row in a hash table, at most */

struct loop_arm {
    struct row_hash hash;
    struct hashed_keys outer;
    uint32_t next; /* the next kept row with that hash; ROW_NONE: none */
};

void
loop_arms__init(struct loop_arms *arms, const struct node *join, const struct rows *inner)
{
    *arms = (struct loop_arms){.join = join, .inner = inner};
    arms->arms = arena_array(&join->ex->arena, struct loop_arm, join->plan->join.arm_count);
}

void
loop_arms__forget(struct loop_arms *arms)
{
    for (unsigned i = 0; i < arms->join->plan->join.arm_count; i++) {
        row_hash__deinit(&arms->arms[i].hash);
    }
    scratch__deinit(&arms->outer_scratch);
    scratch__deinit(&arms->scratch);
    *arms = (struct loop_arms){.join = arms->join, .inner = arms->inner, .arms = arms->arms};
}

/* `keys`: those of the side that `in` is of. */
static enum status
hash_keys(struct loop_arms *arms, unsigned arm_no, struct px *const *keys,
          const struct batch *in, struct arena *arena, struct hashed_keys *out)
{
    struct execution *ex = arms->join->ex;
    const struct plan_node *plan = arms->join->plan;
    const unsigned first = plan->join.arm_starts[arm_no];
    const unsigned count = plan->join.arm_starts[arm_no + 1] - first;
    struct vector *values = arena_array(arena, struct vector, count);
    for (unsigned i = 0, no = first; i < count; i++, no++) {
        const enum status status = px__eval(ex, keys[no], in, arena, &values[i]);
        if (status != STATUS_OK) {
            arms->has_given_up = exec__may_repeat(ex, &keys[no], 1);
            if (arms->has_given_up) {
                diag_clear(ex->cx->diag);
            }
            return arms->has_given_up ? STATUS_OK : status;
        }
        const struct type *common =
            cross_type_common(plan->join.left_keys[no]->type, plan->join.right_keys[no]->type);
        vector__to_common(ex, &values[i], common, in->row_count, arena);
    }
    *out = hashed_keys__make(values, count, in->row_count,
                             arena_alloc(arena, in->row_count * sizeof(uint64_t)));
    return waiter_report_work(ex->cx->diag);
}

static enum status
build_arm(struct loop_arms *arms, unsigned arm_no)
{
    const struct rows *inner = arms->inner;
    struct row_hash *hash = &arms->arms[arm_no].hash;
    struct arena *arena = &arms->scratch.arena;
    while (!arms->has_given_up && hash->count < inner->count) {
        scratch__reset(&arms->scratch);
        const struct batch in = {.column_count = inner->column_count,
                                 .row_count = MIN(inner->count - hash->count, BATCH_ROWS_MAX),
                                 .columns =
                                     arena_array(arena, struct vector, inner->column_count)};
        for (unsigned i = 0; i < inner->column_count; i++) {
            rows__window(inner, i, hash->count, &in.columns[i]);
        }
        struct hashed_keys keys = {0};
        TRY(hash_keys(arms, arm_no, arms->join->plan->join.right_keys, &in, arena, &keys));
        for (unsigned i = 0; !arms->has_given_up && i < keys.row_count; i++) {
            arms->has_given_up = !row_hash__add(hash, keys.hashes[i]);
        }
    }
    row_hash__put_oldest_first(hash);
    return STATUS_OK;
}

static enum status
build(struct loop_arms *arms)
{
    const struct execution *ex = arms->join->ex;
    const unsigned count = arms->join->plan->join.arm_count;
    const uint64_t bytes = (uint64_t)arms->inner->count * count * ENTRY_BYTES;
    arms->is_built = true;
    arms->has_given_up = ex->cx->memory_limit_bytes != 0 &&
                         ex->memory_used + bytes > ex->cx->memory_limit_bytes / 2;
    for (unsigned i = 0; i < count; i++) {
        TRY(build_arm(arms, i));
    }
    return STATUS_OK;
}

static enum status
hash_outer(struct loop_arms *arms, const struct batch *outer)
{
    const struct plan_node *plan = arms->join->plan;
    scratch__reset(&arms->outer_scratch);
    for (unsigned i = 0; !arms->has_given_up && i < plan->join.arm_count; i++) {
        TRY(hash_keys(arms, i, plan->join.left_keys, outer, &arms->outer_scratch.arena,
                      &arms->arms[i].outer));
    }
    return STATUS_OK;
}

static void
seek_arm(struct loop_arm *arm, unsigned row)
{
    bool has_null = false;
    for (unsigned i = 0; i < arm->outer.column_count; i++) {
        has_null |= vector_is_null(&arm->outer.columns[i], row);
    }
    arm->next = has_null ? ROW_NONE : row_hash__first_alike(&arm->hash, arm->outer.hashes[row]);
}

enum status
loop_arms__seek(struct loop_arms *arms, const struct batch *outer, unsigned row,
                bool *serves_out)
{
    *serves_out = false;
    if (arms->plain_count < PLAIN_ROWS) {
        arms->plain_count++;
        return STATUS_OK;
    }
    const bool is_new_batch = row == 0 || !arms->is_built;
    TRY(arms->is_built ? STATUS_OK : build(arms));
    TRY(is_new_batch ? hash_outer(arms, outer) : STATUS_OK);
    *serves_out = !arms->has_given_up;
    for (unsigned i = 0; *serves_out && i < arms->join->plan->join.arm_count; i++) {
        seek_arm(&arms->arms[i], row);
    }
    return STATUS_OK;
}

/* Moves the arms that stand on row `given` on, and returns the first row that any stands on. */
static uint32_t
row_after(struct loop_arms *arms, uint32_t given)
{
    uint32_t first = ROW_NONE;
    for (unsigned i = 0; i < arms->join->plan->join.arm_count; i++) {
        struct loop_arm *arm = &arms->arms[i];
        if (given != ROW_NONE && arm->next == given) {
            arm->next = row_hash__next_alike(&arm->hash, given);
        }
        first = MIN(first, arm->next);
    }
    return first;
}

bool
loop_arms__next(struct loop_arms *arms, struct vector *columns_out, unsigned *count_out)
{
    uint32_t numbers[BATCH_ROWS_MAX];
    uint32_t next = row_after(arms, ROW_NONE);
    unsigned count = 0;
    for (; next != ROW_NONE && count < BATCH_ROWS_MAX; next = row_after(arms, next)) {
        numbers[count++] = next;
    }
    scratch__reset(&arms->scratch);
    for (unsigned i = 0; count > 0 && i < arms->inner->column_count; i++) {
        rows__gather(arms->inner, i, numbers, count, &columns_out[i], &arms->scratch.arena);
    }
    *count_out = count;
    return next != ROW_NONE;
}
