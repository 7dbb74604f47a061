/* kept_args.c: what an aggregate with DISTINCT or ORDER BY is fed with: its arguments are kept
 * until the last row has come, each once where DISTINCT says so, and given out in order.
 * Arguments of an aggregate whose states grow are kept, too, once memory is full.
 *
 * A kept row is the number of its group, then the arguments. All groups lie in one list, sorted
 * by group first, so that memory is counted in one place and small groups cost little. DISTINCT
 * goes by a hash of the rows in memory; what repeats in several sorted runs is found when they
 * are merged, for runs are sorted by all arguments.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"

bool
kept_args__are_needed(const struct plan_aggregate *aggregate)
{
    return aggregate->distinct || aggregate->order_count > 0;
}

void
kept_args__init(struct kept_args *kept, struct execution *ex,
                const struct plan_aggregate *aggregate)
{
    unsigned count = 1 + aggregate->arg_count;
    const struct type **types = arena_array(&ex->arena, const struct type *, count);
    types[0] = TYPE_INT8;
    for (unsigned i = 0; i < aggregate->arg_count; i++) {
        types[1 + i] = aggregate->args[i]->type;
    }
    struct row_order_key *keys =
        arena_array(&ex->arena, struct row_order_key, count + aggregate->order_count);
    for (unsigned i = 0; i < aggregate->order_count; i++) {
        const struct arg_order *by = &aggregate->order[i];
        keys[1 + i] = (struct row_order_key){.column = 1 + by->arg_no,
                                             .descending = by->descending,
                                             .nulls_first = by->nulls_first};
    }
    unsigned wanted = 1 + aggregate->order_count;
    for (unsigned i = 0; i < aggregate->arg_count; i++) {
        keys[wanted + i] = (struct row_order_key){.column = 1 + i};
    }
    kept->plan = aggregate;
    kept->by_group = aggregate->order_count > 0 || aggregate->aggregate->grows;
    row_sorter__init(&kept->sorter, ex, types, count, keys, kept->by_group ? wanted : 0);
    kept->sorter.run_key_count = aggregate->distinct ? wanted + aggregate->arg_count : wanted;
    kept->sorter.is_distinct = aggregate->distinct;
}

void
kept_args__reset(struct kept_args *kept)
{
    row_sorter__reset(&kept->sorter);
    row_hash__reset(&kept->hash);
    kept->is_finished = kept->is_exhausted = false;
    kept->next = kept->count = 0;
}

void
kept_args__deinit(struct kept_args *kept)
{
    row_sorter__deinit(&kept->sorter);
    row_hash__deinit(&kept->hash);
    scratch__deinit(&kept->scratch);
}

enum status
kept_args__add(struct kept_args *kept, const uint32_t *groups, const struct vector *args,
               unsigned count, struct arena *arena)
{
    unsigned column_count = 1 + kept->plan->arg_count;
    struct vector *columns = arena_array(arena, struct vector, column_count);
    vector_init(&columns[0], TYPE_INT8, count, arena);
    for (unsigned i = 0; i < count; i++) {
        ((int64_t *)columns[0].data)[i] = groups[i];
    }
    if (column_count > 1) {
        memcpy(columns + 1, args, kept->plan->arg_count * sizeof(*columns));
    }
    if (!kept->plan->distinct) {
        return row_sorter__add(&kept->sorter, columns, count);
    }
    uint64_t *hashes = arena_alloc(arena, count * sizeof(*hashes));
    uint32_t numbers[BATCH_ROWS_MAX];
    struct hashed_keys keys = hashed_keys__make(columns, column_count, count, hashes);
    TRY(row_hash__find_or_add(&kept->hash, &kept->sorter.rows, &keys, numbers, NULL));
    if (spill__is_due(kept->sorter.ex, kept->sorter.rows.accounted)) {
        TRY(row_sorter__spill(&kept->sorter));
        row_hash__reset(&kept->hash);
    }
    return STATUS_OK;
}

static enum status
refill(struct kept_args *kept)
{
    if (kept->next < kept->count || kept->is_exhausted) {
        return STATUS_OK;
    }
    if (!kept->is_finished) {
        kept->is_finished = true;
        TRY(row_sorter__finish(&kept->sorter));
    }
    struct arena *arena = &kept->scratch.arena;
    scratch__reset(&kept->scratch);
    kept->columns = arena_array(arena, struct vector, 1 + kept->plan->arg_count);
    kept->next = 0;
    TRY(row_sorter__next(&kept->sorter, kept->columns, &kept->count, arena));
    kept->is_exhausted = kept->count == 0;
    return STATUS_OK;
}

static uint32_t
group_at(const struct kept_args *kept, unsigned row)
{
    return (uint32_t)VECTOR_AT(&kept->columns[0], int64_t, row);
}

enum status
kept_args__peek(struct kept_args *kept, uint32_t *group_out)
{
    TRY(refill(kept));
    *group_out = kept->is_exhausted ? UINT32_MAX : group_at(kept, kept->count - 1);
    return STATUS_OK;
}

enum status
kept_args__next(struct kept_args *kept, uint32_t last_group, uint32_t *groups,
                struct vector *args, unsigned *count_out, struct arena *arena)
{
    uint16_t rows[BATCH_ROWS_MAX];
    unsigned count = 0;
    TRY(refill(kept));
    for (; kept->next < kept->count && group_at(kept, kept->next) <= last_group; kept->next++) {
        groups[count] = group_at(kept, kept->next);
        rows[count++] = (uint16_t)kept->next;
    }
    for (unsigned i = 0; count > 0 && i < kept->plan->arg_count - kept->plan->order_only_count;
         i++) {
        vector__gather(&args[i], &kept->columns[1 + i], rows, count, arena);
    }
    *count_out = count;
    return STATUS_OK;
}
