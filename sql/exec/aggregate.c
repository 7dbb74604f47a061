/* aggregate.c: groups by hash, and aggregates over them; without GROUP BY one group, always.
 *
 * With GROUPING SETS each batch is grouped once for every set: columns of other sets are NULL,
 * and the number of the set is one more column, so that all sets share one hash. The
 * operands of the aggregates are computed before that and take the place of the input's
 * columns, so that a volatile one has the same value in all sets.
 *
 * When memory is full, rows of groups that are not there yet are put off: they go to files with
 * their keys, by hash. Once the groups in memory have been given out, a part of them is the
 * next input. So a state is never written; what one group alone keeps has to fit.
 *
 * The states of array_agg() and its like would go on growing. Their further arguments are
 * sorted by group instead, and fed to a few groups at a time, just before those are given out.
 *
 * A group's states lie behind one another in one block; an aggregate is fed a batch at a time
 * with the states of each row's group.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/aggregate.h"
#include "sql/exec/gather.h"
#include "sql/exec/scan.h"
#include "sql/exec/spill.h"

#include <assert.h>
#include <stdlib.h>

#define LATE_SHARE 16 /* of work_mem, for the states of one batch of results */

struct aggregate_node {
    struct node node;
    bool built;
    struct rows groups;
    struct row_hash hash;
    uint8_t **states; /* by group */
    uint32_t state_count, state_capacity, next_group;
    struct arena arena;     /* of states and what they keep */
    struct scratch late;    /* what the states of one batch of results keep besides */
    struct kept_args *kept; /* by aggregate; empty where rows are fed as they come */
    bool is_full;           /* no new groups */
    struct row_split split; /* columns and keys of rows that were put off */
    unsigned column_count;  /* of the rows that are grouped */
    struct scratch input;
    uint64_t row_count; /* taken since aggregate__take_part() */
    void *batch_states[BATCH_ROWS_MAX];
    uint32_t batch_groups[BATCH_ROWS_MAX];
};

static unsigned
key_count(const struct plan_node *plan)
{
    return plan->aggregate.group_count + (plan->aggregate.set_count > 0);
}

/* The columns that an aggregate has among the operands: its FILTER, then its arguments. */
static unsigned
operand_count(const struct plan_aggregate *one)
{
    return (one->filter != NULL) + one->arg_count;
}

/* The types of the rows that are grouped, with room for those of the keys. */
static const struct type **
column_types(const struct plan_node *plan, struct arena *arena, unsigned *count_out)
{
    const bool has_sets = plan->aggregate.set_count > 0;
    *count_out = has_sets ? 0 : plan->left->column_count;
    for (unsigned i = 0; has_sets && i < plan->aggregate.aggregate_count; i++) {
        *count_out += operand_count(&plan->aggregate.aggregates[i]);
    }
    const struct type **types =
        arena_array(arena, const struct type *, *count_out + key_count(plan) + 1);
    if (!has_sets) {
        return memcpy(types, plan->left->types, *count_out * sizeof(*types));
    }
    for (unsigned i = 0, no = 0; i < plan->aggregate.aggregate_count; i++) {
        const struct plan_aggregate *one = &plan->aggregate.aggregates[i];
        if (one->filter != NULL) {
            types[no++] = TYPE_BOOL;
        }
        for (unsigned a = 0; a < one->arg_count; a++) {
            types[no++] = one->args[a]->type;
        }
    }
    return types;
}

static enum status
aggregate_open(struct node *node)
{
    struct aggregate_node *agg = (struct aggregate_node *)node;
    const struct plan_node *plan = node->plan;
    unsigned group_count = plan->aggregate.group_count;
    const struct type **types =
        arena_array(&node->ex->arena, const struct type *, group_count + 1);
    if (group_count > 0) {
        memcpy(types, plan->types, group_count * sizeof(*types));
    }
    types[group_count] = TYPE_INT8; /* number of the grouping set */
    rows__init(&agg->groups, node->ex, types, key_count(plan));
    agg->kept = arena_array(&node->ex->arena, struct kept_args,
                            MAX(plan->aggregate.aggregate_count, 1U));
    const unsigned keys = key_count(plan);
    const struct type **put_off = column_types(plan, &node->ex->arena, &agg->column_count);
    memcpy(put_off + agg->column_count, types, keys * sizeof(*put_off));
    row_split__init(&agg->split, node->ex);
    row_split__set_side(&agg->split, 0, put_off, agg->column_count + keys);
    for (unsigned i = 0; i < plan->aggregate.aggregate_count; i++) {
        const struct plan_aggregate *one = &plan->aggregate.aggregates[i];
        if (kept_args__are_needed(one) ||
            (keys > 0 && one->aggregate != NULL && one->aggregate->grows)) {
            kept_args__init(&agg->kept[i], node->ex, one);
        }
    }
    return STATUS_OK;
}

static void
aggregate_close(struct node *node)
{
    struct aggregate_node *agg = (struct aggregate_node *)node;
    rows__deinit(&agg->groups);
    row_hash__deinit(&agg->hash);
    for (unsigned i = 0; i < node->plan->aggregate.aggregate_count; i++) {
        kept_args__deinit(&agg->kept[i]);
    }
    row_split__reset(&agg->split);
    memory_free(agg->states);
    arena_deinit(&agg->arena);
    scratch__deinit(&agg->late);
    scratch__deinit(&agg->input);
}

static void
forget_groups(struct aggregate_node *agg)
{
    struct node *node = &agg->node;
    agg->is_full = false;
    agg->next_group = agg->state_count = 0;
    rows__reset(&agg->groups);
    row_hash__reset(&agg->hash);
    for (unsigned i = 0; i < node->plan->aggregate.aggregate_count; i++) {
        /* it lay in the arena that is emptied below */
        node->ex->func_states[node->plan->aggregate.aggregates[i].state_no] = NULL;
        if (agg->kept[i].plan != NULL) {
            kept_args__reset(&agg->kept[i]);
        }
    }
    arena_reset(&agg->arena);
    scratch__reset(&agg->late);
}

static void
aggregate_restart(struct node *node)
{
    struct aggregate_node *agg = (struct aggregate_node *)node;
    exec__restart(node->left);
    agg->built = false;
    row_split__reset(&agg->split);
    forget_groups(agg);
}

uint8_t *
aggregate__new_states(const struct plan_node *plan, struct arena *arena)
{
    uint8_t *states = arena_zalloc(arena, MAX(plan->aggregate.states_size, 1U));
    for (unsigned i = 0; i < plan->aggregate.aggregate_count; i++) {
        const struct plan_aggregate *one = &plan->aggregate.aggregates[i];
        if (one->aggregate != NULL) {
            one->aggregate->init(states + one->state_offset);
        }
    }
    return states;
}

static enum status
add_group(struct aggregate_node *agg)
{
    const struct plan_node *plan = agg->node.plan;
    if (agg->state_count == agg->state_capacity) {
        uint32_t capacity = MAX(16U, agg->state_capacity * 2);
        void *states = memory_resize(agg->states, capacity * sizeof(*agg->states));
        if (states == NULL) {
            return sql_out_of_memory(agg->node.ex->cx);
        }
        agg->states = states;
        agg->state_capacity = capacity;
    }
    agg->states[agg->state_count++] = aggregate__new_states(plan, &agg->arena);
    return STATUS_OK;
}

static enum status
find_or_add_groups(struct aggregate_node *agg, const struct hashed_keys *keys)
{
    TRY(row_hash__find_or_add(&agg->hash, &agg->groups, keys, agg->batch_groups, NULL));
    while (agg->state_count < agg->groups.count) {
        TRY(add_group(agg));
    }
    return STATUS_OK;
}

/* Groups of the rows, by `keys`. Rows whose group has no place any more are put off. What is
 * left of the batch is *in_out. */
static enum status
find_groups(struct aggregate_node *agg, const struct batch **in_out, const struct vector *keys,
            struct arena *arena)
{
    const struct batch *in = *in_out;
    unsigned keys_count = key_count(agg->node.plan), count = 0, off_count = 0;
    uint16_t rows[BATCH_ROWS_MAX], off[BATCH_ROWS_MAX];
    uint64_t hashes[BATCH_ROWS_MAX];
    if (keys_count == 0) {
        memset(agg->batch_groups, 0, in->row_count * sizeof(agg->batch_groups[0]));
        return STATUS_OK;
    }
    struct hashed_keys hashed = hashed_keys__make(keys, keys_count, in->row_count, hashes);
    if (!agg->is_full) {
        return find_or_add_groups(agg, &hashed);
    }
    TRY(row_hash__find(&agg->hash, &agg->groups, &hashed, agg->batch_groups));
    for (unsigned i = 0; i < in->row_count; i++) {
        uint32_t group = agg->batch_groups[i];
        if (group == ROW_NONE) {
            off[off_count++] = (uint16_t)i;
            continue;
        }
        agg->batch_groups[count] = group;
        rows[count++] = (uint16_t)i;
    }
    if (off_count == 0) {
        return STATUS_OK;
    }
    struct vector *columns = arena_array(arena, struct vector, in->column_count + keys_count);
    memcpy(columns, in->columns, in->column_count * sizeof(*columns));
    memcpy(columns + in->column_count, keys, keys_count * sizeof(*columns));
    TRY(row_split__add(&agg->split, 0, columns, hashes, off, off_count));
    struct batch *rest = arena_new(arena, struct batch);
    batch__gather(rest, in, rows, count, NULL, 0, arena);
    *in_out = rest;
    return STATUS_OK;
}

/* Takes the columns that a grouping set does not have out of `keys`, and adds its number. */
static void
reduce_to_set(const struct plan_node *plan, unsigned set_no, struct vector *keys,
              struct arena *arena)
{
    const struct value null = {.is_null = true}, number = {.i64 = set_no};
    for (unsigned i = 0; i < plan->aggregate.group_count; i++) {
        if ((plan->aggregate.sets[set_no] >> i & 1) == 0) {
            vector_set_constant(&keys[i], plan->types[i], &null, arena);
        }
    }
    vector_set_constant(&keys[plan->aggregate.group_count], TYPE_INT8, &number, arena);
}

/* What has no groups has one row, also of no input. */
static enum status
add_empty_groups(struct aggregate_node *agg)
{
    const struct plan_node *plan = agg->node.plan;
    if (key_count(plan) == 0) {
        return add_group(agg);
    }
    for (unsigned s = 0; s < plan->aggregate.set_count; s++) {
        if (plan->aggregate.sets[s] == 0) {
            scratch__reset(&agg->input);
            struct arena *arena = &agg->input.arena;
            struct vector *keys = arena_array(arena, struct vector, key_count(plan));
            reduce_to_set(plan, s, keys, arena);
            const struct batch row = {.row_count = 1}, *in = &row;
            TRY(find_groups(agg, &in, keys, arena));
        }
    }
    return STATUS_OK;
}

/* Row i belongs to groups[i]. */
static void **
states_of(struct aggregate_node *agg, const struct plan_aggregate *one, const uint32_t *groups,
          unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        agg->batch_states[i] = agg->states[groups[i]] + one->state_offset;
    }
    return agg->batch_states;
}

struct func_call
aggregate__call(struct execution *ex, const struct plan_aggregate *one, struct arena *arena,
                struct arena *state_arena)
{
    return (struct func_call){.cx = ex->cx,
                              .arena = arena,
                              .diag = ex->cx->diag,
                              .result_type = one->type,
                              .arg_count = one->arg_count - one->order_only_count,
                              .typmod = -1,
                              .state_arena = state_arena,
                              .order = one->order,
                              .aggregate = one->aggregate};
}

static enum status
update_states(struct aggregate_node *agg, unsigned no, const uint32_t *groups,
              const struct vector *args, unsigned count, struct arena *arena)
{
    const struct plan_aggregate *one = &agg->node.plan->aggregate.aggregates[no];
    struct execution *ex = agg->node.ex;
    bool is_late = agg->kept[no].by_group && agg->kept[no].is_finished;
    struct func_call call =
        aggregate__call(ex, one, arena, is_late ? &agg->late.arena : &agg->arena);
    call.state = ex->func_states[one->state_no];
    enum status status =
        one->aggregate->update(&call, states_of(agg, one, groups, count), args, count);
    ex->func_states[one->state_no] = is_late ? NULL : call.state;
    TRY(waiter_report_work(ex->cx->diag));
    return status;
}

enum status
aggregate__operands(struct execution *ex, const struct plan_aggregate *one,
                    const struct batch *in, struct arena *arena, struct operands *out)
{
    out->args = arena_array(arena, struct vector, MAX(one->arg_count, 1U));
    out->count = in->row_count;
    if (one->filter != NULL) {
        out->rows = arena_alloc(arena, in->row_count * sizeof(*out->rows));
        TRY(px__select(ex, one->filter, in, arena, out->rows, &out->count));
    }
    for (unsigned a = 0; out->count > 0 && a < one->arg_count; a++) {
        TRY(one->filter == NULL ? px__eval(ex, one->args[a], in, arena, &out->args[a])
                                : px__eval_rows(ex, one->args[a], in, out->rows, out->count,
                                                arena, &out->args[a]));
    }
    return STATUS_OK;
}

/* Makes `columns` of the operands of an aggregate. A row that FILTER drops has NULLs. */
static void
spread_operands(const struct plan_aggregate *one, const struct operands *operands,
                unsigned row_count, struct arena *arena, struct vector *columns)
{
    if (one->filter == NULL) {
        memcpy(columns, operands->args, one->arg_count * sizeof(*columns));
        return;
    }
    vector_init(&columns[0], TYPE_BOOL, row_count, arena);
    bool *is_left = memset(columns[0].data, 0, row_count * sizeof(bool));
    uint16_t places[BATCH_ROWS_MAX];
    memset(places, 0, row_count * sizeof(*places));
    for (unsigned i = 0; i < operands->count; i++) {
        is_left[operands->rows[i]] = true;
        places[operands->rows[i]] = (uint16_t)i;
    }
    for (unsigned a = 0; a < one->arg_count; a++) {
        struct vector *column = &columns[a + 1];
        if (operands->count == 0) {
            vector_set_constant(column, one->args[a]->type, &(struct value){.is_null = true},
                                arena);
            continue;
        }
        vector__gather(column, &operands->args[a], places, row_count, arena);
        bool *nulls = column->is_constant ? NULL : vector_nulls(column, row_count, arena);
        for (unsigned i = 0; nulls != NULL && i < row_count; i++) {
            nulls[i] |= !is_left[i];
        }
    }
}

/* The reverse of spread_operands(). */
static void
read_operands(const struct plan_aggregate *one, struct vector *columns, unsigned row_count,
              struct arena *arena, struct operands *out)
{
    *out = (struct operands){.args = columns, .count = row_count};
    if (one->filter == NULL) {
        return;
    }
    const bool *is_left = columns[0].data;
    out->args = arena_array(arena, struct vector, MAX(one->arg_count, 1U));
    out->rows = arena_alloc(arena, row_count * sizeof(*out->rows));
    out->count = 0;
    for (unsigned i = 0; i < row_count; i++) {
        out->rows[out->count] = (uint16_t)i;
        out->count += is_left[columns[0].is_constant ? 0 : i];
    }
    for (unsigned a = 0; out->count > 0 && a < one->arg_count; a++) {
        vector__gather(&out->args[a], &columns[a + 1], out->rows, out->count, arena);
    }
}

/* One aggregate, all rows of a batch that its FILTER leaves. */
static enum status
feed(struct aggregate_node *agg, unsigned no, const struct operands *operands)
{
    const struct plan_aggregate *one = &agg->node.plan->aggregate.aggregates[no];
    struct arena *arena = &agg->input.arena;
    uint32_t left[BATCH_ROWS_MAX], *groups = agg->batch_groups;
    const struct vector *args = operands->args;
    const unsigned count = operands->count;
    if (count == 0) {
        return STATUS_OK;
    }
    if (operands->rows != NULL) {
        for (unsigned i = 0; i < count; i++) {
            left[i] = groups[operands->rows[i]];
        }
        groups = left;
    }
    if (one->aggregate->preview != NULL) {
        one->aggregate->preview(states_of(agg, one, groups, count), args, count);
    }
    return kept_args__are_needed(one) || (agg->is_full && agg->kept[no].plan != NULL)
               ? kept_args__add(&agg->kept[no], groups, args, count, arena)
               : update_states(agg, no, groups, args, count, arena);
}

enum status
aggregate__check_memory(struct execution *ex, size_t state_bytes)
{
    const uint64_t limit = ex->cx->memory_limit_bytes;
    return limit == 0 || ex->memory_used + state_bytes <= limit ? STATUS_OK
                                                                : sql_out_of_memory(ex->cx);
}

static enum status
check_memory(struct aggregate_node *agg)
{
    return aggregate__check_memory(agg->node.ex,
                                   agg->arena.used_bytes + agg->late.arena.used_bytes);
}

static enum status
feed_kept(struct aggregate_node *agg, unsigned no, uint32_t last_group)
{
    struct kept_args *kept = &agg->kept[no];
    for (unsigned count = 1; kept->plan != NULL && count > 0;) {
        uint32_t groups[BATCH_ROWS_MAX];
        scratch__reset(&agg->input);
        struct arena *arena = &agg->input.arena;
        struct vector *args = arena_array(arena, struct vector, kept->plan->arg_count + 1);
        TRY(txn_check(agg->node.ex->cx->txn, agg->node.ex->cx->diag));
        TRY(kept_args__next(kept, last_group, groups, args, &count, arena));
        if (count > 0) {
            TRY(update_states(agg, no, groups, args, count, arena));
        }
        TRY(check_memory(agg));
    }
    return STATUS_OK;
}

/* Rows into their groups, by complete keys. */
static enum status
take_rows(struct aggregate_node *agg, const struct batch *in, const struct vector *keys)
{
    const struct plan_node *plan = agg->node.plan;
    struct arena *arena = &agg->input.arena;
    TRY(find_groups(agg, &in, keys, arena));
    for (unsigned i = 0, no = 0; in->row_count > 0 && i < plan->aggregate.aggregate_count;
         i++) {
        const struct plan_aggregate *one = &plan->aggregate.aggregates[i];
        struct operands operands = {0};
        if (one->aggregate == NULL) {
            continue;
        }
        if (plan->aggregate.set_count > 0) {
            read_operands(one, &in->columns[no], in->row_count, arena, &operands);
            no += operand_count(one);
        } else {
            TRY(aggregate__operands(agg->node.ex, one, in, arena, &operands));
        }
        TRY(feed(agg, i, &operands));
    }
    return STATUS_OK;
}

/* The rows that grouping sets share: the operands of all aggregates. */
static enum status
compute_shared(struct aggregate_node *agg, const struct batch *in, struct batch *out)
{
    const struct plan_node *plan = agg->node.plan;
    struct arena *arena = &agg->input.arena;
    *out = (struct batch){.row_count = in->row_count,
                          .columns = arena_array(arena, struct vector, agg->column_count + 1)};
    for (unsigned i = 0; i < plan->aggregate.aggregate_count; i++) {
        const struct plan_aggregate *one = &plan->aggregate.aggregates[i];
        struct operands operands = {0};
        TRY(aggregate__operands(agg->node.ex, one, in, arena, &operands));
        spread_operands(one, &operands, in->row_count, arena, &out->columns[out->column_count]);
        out->column_count += operand_count(one);
    }
    return STATUS_OK;
}

static enum status
take_batch(struct aggregate_node *agg, const struct batch *in)
{
    const struct plan_node *plan = agg->node.plan;
    struct arena *arena = &agg->input.arena;
    unsigned group_count = plan->aggregate.group_count;
    struct vector *keys = arena_array(arena, struct vector, group_count + 1);
    for (unsigned i = 0; i < group_count; i++) {
        TRY(px__eval(agg->node.ex, plan->aggregate.groups[i], in, arena, &keys[i]));
    }
    if (plan->aggregate.set_count == 0) {
        return take_rows(agg, in, keys);
    }
    struct batch shared;
    TRY(compute_shared(agg, in, &shared));
    for (unsigned s = 0; s < plan->aggregate.set_count; s++) {
        struct vector *of_set = arena_array(arena, struct vector, group_count + 1);
        memcpy(of_set, keys, group_count * sizeof(*keys));
        reduce_to_set(plan, s, of_set, arena);
        TRY(take_rows(agg, &shared, of_set));
        TRY(txn_check(agg->node.ex->cx->txn,
                      agg->node.ex->cx->diag)); /* a CUBE has thousands */
    }
    return STATUS_OK;
}

/* Takes a batch of aggregate__states(). Its groups get a place also if memory has become full
 * meanwhile: the gather gives no states once a row may have been put off. */
static enum status
take_states(struct aggregate_node *agg, const struct batch *in)
{
    const struct plan_node *plan = agg->node.plan;
    const unsigned keys_count = key_count(plan);
    uint8_t *const *parts = in->columns[keys_count].data;
    uint64_t hashes[BATCH_ROWS_MAX];
    agg->batch_groups[0] = 0;
    if (keys_count > 0) {
        struct hashed_keys keys =
            hashed_keys__make(in->columns, keys_count, in->row_count, hashes);
        TRY(find_or_add_groups(agg, &keys));
    }
    for (unsigned no = 0; no < plan->aggregate.aggregate_count; no++) {
        const struct plan_aggregate *one = &plan->aggregate.aggregates[no];
        struct func_call call =
            aggregate__call(agg->node.ex, one, &agg->input.arena, &agg->arena);
        void **states = states_of(agg, one, agg->batch_groups, in->row_count);
        for (unsigned i = 0; i < in->row_count; i++) {
            TRY(one->aggregate->combine(&call, states[i], parts[i] + one->state_offset));
        }
    }
    return waiter_report_work(agg->node.ex->cx->diag);
}

static void
note_memory(struct aggregate_node *agg)
{
    size_t bytes = agg->groups.accounted + agg->arena.used_bytes +
                   agg->state_capacity * sizeof(*agg->states);
    agg->is_full = agg->is_full || (agg->state_count > 0 && spill__is_due(agg->node.ex, bytes));
}

static enum status
finish_input(struct aggregate_node *agg)
{
    for (unsigned i = 0; i < agg->node.plan->aggregate.aggregate_count; i++) {
        if (!agg->kept[i].by_group) {
            TRY(feed_kept(agg, i, UINT32_MAX));
        }
    }
    return STATUS_OK;
}

static enum status
build(struct aggregate_node *agg)
{
    struct node *node = &agg->node;
    TRY(add_empty_groups(agg));
    for (;;) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            break;
        }
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        scratch__reset(&agg->input);
        TRY(gather__gave_states(node->left) ? take_states(agg, in) : take_batch(agg, in));
        agg->row_count += in->row_count;
        TRY(check_memory(agg));
        note_memory(agg);
    }
    agg->built = true;
    return finish_input(agg);
}

enum status
aggregate__take_part(struct node *node, uint64_t *row_count_out, struct arena *states)
{
    struct aggregate_node *agg = (struct aggregate_node *)node;
    forget_groups(agg);
    agg->row_count = 0;
    TRY(build(agg));
    *row_count_out = agg->row_count;
    *states = agg->arena;
    arena_init(&agg->arena);
    return STATUS_OK;
}

struct batch *
aggregate__states(struct node *node)
{
    struct aggregate_node *agg = (struct aggregate_node *)node;
    const unsigned keys_count = key_count(node->plan);
    scratch__reset(&node->scratch);
    struct batch *out = arena_new(&node->scratch.arena, struct batch);
    out->row_count = MIN(agg->state_count - agg->next_group, BATCH_ROWS_MAX);
    if (out->row_count == 0) {
        return NULL;
    }
    out->column_count = keys_count + 1;
    out->columns = arena_array(&node->scratch.arena, struct vector, out->column_count);
    for (unsigned i = 0; i < keys_count; i++) {
        rows__window(&agg->groups, i, agg->next_group, &out->columns[i]);
    }
    static_assert(sizeof(*agg->states) == sizeof(int64_t), "an address fits a bigint");
    out->columns[keys_count] =
        (struct vector){.type = TYPE_INT8, .data = agg->states + agg->next_group};
    agg->next_group += out->row_count;
    return out;
}

static enum status
read_part(struct aggregate_node *agg, struct run_reader *reader)
{
    const struct sql_context *cx = agg->node.ex->cx;
    unsigned column_count = agg->column_count;
    for (;;) {
        TRY(txn_check(cx->txn, cx->diag));
        TRY(run_reader__next(reader));
        if (reader->rows.count == 0) {
            return finish_input(agg);
        }
        scratch__reset(&agg->input);
        struct vector *columns =
            arena_array(&agg->input.arena, struct vector, reader->rows.column_count + 1);
        run_reader__lend(reader, columns);
        const struct batch in = {
            .row_count = reader->rows.count, .column_count = column_count, .columns = columns};
        TRY(take_rows(agg, &in, columns + column_count));
        TRY(check_memory(agg));
        note_memory(agg);
    }
}

/* The groups of rows that were put off; none are left: there are no groups then. */
static enum status
build_from_part(struct aggregate_node *agg)
{
    struct row_part part;
    bool any;
    forget_groups(agg);
    TRY(row_split__next(&agg->split, &part, &any));
    if (!any) {
        return STATUS_OK;
    }
    struct run_reader reader;
    run_reader__init(&reader, &part.runs[0]);
    enum status status = read_part(agg, &reader);
    run_reader__deinit(&reader);
    row_part__deinit(&part);
    return status;
}

int32_t
aggregate__grouping(const struct plan_aggregate *one, uint64_t set)
{
    uint32_t bits = 0;
    for (unsigned g = 0; g < one->grouping_count; g++) {
        bits = bits << 1 | (uint32_t)(~set >> one->groupings[g] & 1);
    }
    return (int32_t)bits;
}

static void
finish_grouping(const struct aggregate_node *agg, const struct plan_aggregate *one,
                unsigned count, struct vector *out)
{
    const struct plan_node *plan = agg->node.plan;
    for (unsigned i = 0; i < count; i++) {
        struct value set_no = {0};
        uint64_t set = UINT64_MAX;
        if (plan->aggregate.set_count > 0) {
            rows__value(&agg->groups, plan->aggregate.group_count, agg->next_group + i,
                        &set_no);
            set = plan->aggregate.sets[set_no.i64];
        }
        ((int32_t *)out->data)[i] = aggregate__grouping(one, set);
    }
}

static enum status
finish(struct aggregate_node *agg, unsigned no, unsigned count, struct vector *out)
{
    struct node *node = &agg->node;
    const struct plan_aggregate *one = &node->plan->aggregate.aggregates[no];
    struct arena *arena = &node->scratch.arena;
    struct func_call call = aggregate__call(node->ex, one, arena, &agg->arena);
    vector_init(out, one->type, count, arena);
    if (one->aggregate == NULL) {
        finish_grouping(agg, one, count, out);
        return STATUS_OK;
    }
    for (unsigned i = 0; i < count; i++) {
        struct value value;
        TRY(one->aggregate->finish(&call, agg->states[agg->next_group + i] + one->state_offset,
                                   &value));
        vector__set_any(out, i, &value, count, arena);
    }
    return waiter_report_work(node->ex->cx->diag);
}

/* Completes the states of the next groups: at least one, and up to *count_io while their memory
 * is small. A step ends with the group in which the first batch of kept rows ends. */
static enum status
complete_groups(struct aggregate_node *agg, unsigned *count_io)
{
    unsigned aggregate_count = agg->node.plan->aggregate.aggregate_count;
    uint32_t wanted = agg->next_group + *count_io - 1, last;
    scratch__reset(&agg->late);
    do {
        last = wanted;
        for (unsigned i = 0; i < aggregate_count; i++) {
            uint32_t group = last;
            TRY(agg->kept[i].by_group ? kept_args__peek(&agg->kept[i], &group) : STATUS_OK);
            last = MIN(last, group);
        }
        for (unsigned i = 0; i < aggregate_count; i++) {
            TRY(feed_kept(agg, i, last));
        }
    } while (last < wanted &&
             !spill__is_due(agg->node.ex, agg->late.arena.used_bytes * LATE_SHARE));
    *count_io = last + 1 - agg->next_group;
    return STATUS_OK;
}

static enum status
give_groups(struct aggregate_node *agg)
{
    struct node *node = &agg->node;
    const struct plan_node *plan = node->plan;
    unsigned group_count = plan->aggregate.group_count;
    unsigned count =
        (unsigned)MIN(agg->state_count - agg->next_group, (uint32_t)BATCH_ROWS_MAX);
    scratch__reset(&node->scratch);
    TRY(complete_groups(agg, &count));
    for (unsigned i = 0; i < group_count; i++) {
        rows__window(&agg->groups, i, agg->next_group, &node->out.columns[i]);
        if (plan->filter != NULL) { /* a window must not be narrowed in place */
            struct vector window = node->out.columns[i];
            uint16_t *all = arena_alloc(&node->scratch.arena, count * sizeof(*all));
            for (unsigned r = 0; r < count; r++) {
                all[r] = (uint16_t)r;
            }
            vector__gather(&node->out.columns[i], &window, all, count, &node->scratch.arena);
        }
    }
    for (unsigned i = 0; i < plan->aggregate.aggregate_count; i++) {
        TRY(finish(agg, i, count, &node->out.columns[group_count + i]));
    }
    node->out.row_count = count;
    agg->next_group += count;
    return STATUS_OK;
}

static enum status
aggregate_next(struct node *node, struct batch **batch_out)
{
    struct aggregate_node *agg = (struct aggregate_node *)node;
    if (!agg->built) {
        gather__drain(node->left, &(struct gather_groups){node->plan, &agg->is_full});
        enum status status = build(agg);
        gather__end_drain(node->left);
        TRY(status);
    }
    bool any = false;
    while (!any) {
        if (agg->next_group == agg->state_count) {
            TRY(build_from_part(agg));
        }
        if (agg->state_count == 0) {
            break;
        }
        TRY(give_groups(agg));
        TRY(scan__filter_batch(node, &any));
    }
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__aggregate_ops = {.size = sizeof(struct aggregate_node),
                                             .open = aggregate_open,
                                             .restart = aggregate_restart,
                                             .next = aggregate_next,
                                             .close = aggregate_close};
