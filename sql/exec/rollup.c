/* rollup.c: grouping sets that are prefixes of the order of the input, as those of a ROLLUP.
 *
 * Each set has one open group, which ends where one of its keys changes. Groups are given out
 * as they end, those of larger sets first, so a LIMIT or a cursor ends the work early. Their
 * order does not depend on the batches of the input.
 *
 * A set is fed only when its group or the batch ends, with all rows since the last time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/aggregate.h"
#include "sql/exec/scan.h"
#include "sql/exec/spill.h"

#define RESULT_SHARE 16 /* of work_mem, for one batch of results */

struct open_group {
    uint8_t *states;
    struct arena arena; /* of the states and what they keep */
    struct group_call {
        void *state;           /* func_call.state */
        struct kept_args kept; /* empty where rows are fed as they come */
        unsigned fed_count;    /* operands of the batch, also those of earlier groups */
    } * calls;                 /* by aggregate */
};

struct rollup_node {
    struct node node;
    struct open_group *groups; /* by set */
    struct rows last;          /* the keys of the open groups; empty before the first row */
    struct scratch input, work;
    struct vector *keys;       /* of the batch */
    struct operands *operands; /* of the batch, by aggregate */
    unsigned row_count, row;   /* of the batch; the rows before `row` have their groups */
    uint64_t changed;          /* a bit for each key in which `row` differs from `last` */
    unsigned next_set;         /* the first whose group `row` may still end */
    bool has_started, is_exhausted;
    void *batch_states[BATCH_ROWS_MAX];
    uint32_t batch_groups[BATCH_ROWS_MAX]; /* zeros, because kept_args have one group each */
};

static void
begin_group(const struct plan_node *plan, struct open_group *group)
{
    arena_reset(&group->arena);
    group->states = aggregate__new_states(plan, &group->arena);
    for (unsigned i = 0; i < plan->aggregate.aggregate_count; i++) {
        group->calls[i].state = NULL;
        if (group->calls[i].kept.plan != NULL) {
            kept_args__reset(&group->calls[i].kept);
        }
    }
}

static void
begin(struct rollup_node *rollup)
{
    const struct plan_node *plan = rollup->node.plan;
    for (unsigned s = 0; s < plan->aggregate.set_count; s++) {
        begin_group(plan, &rollup->groups[s]);
    }
    rows__reset(&rollup->last);
    rollup->row_count = rollup->row = 0;
    rollup->next_set = plan->aggregate.set_count;
    rollup->has_started = rollup->is_exhausted = false;
}

static enum status
rollup_open(struct node *node)
{
    struct rollup_node *rollup = (struct rollup_node *)node;
    const struct plan_node *plan = node->plan;
    const unsigned count = plan->aggregate.aggregate_count;
    struct arena *arena = &node->ex->arena;
    rows__init(&rollup->last, node->ex, plan->types, plan->aggregate.group_count);
    rollup->keys = arena_array(arena, struct vector, plan->aggregate.group_count);
    rollup->operands = arena_array(arena, struct operands, count + 1);
    rollup->groups = arena_array(arena, struct open_group, plan->aggregate.set_count);
    for (unsigned s = 0; s < plan->aggregate.set_count; s++) {
        struct group_call *calls = arena_array(arena, struct group_call, count + 1);
        rollup->groups[s].calls = calls;
        for (unsigned i = 0; i < count; i++) {
            if (kept_args__are_needed(&plan->aggregate.aggregates[i])) {
                kept_args__init(&calls[i].kept, node->ex, &plan->aggregate.aggregates[i]);
            }
        }
    }
    begin(rollup);
    return STATUS_OK;
}

static void
rollup_close(struct node *node)
{
    struct rollup_node *rollup = (struct rollup_node *)node;
    for (unsigned s = 0; rollup->groups != NULL && s < node->plan->aggregate.set_count; s++) {
        for (unsigned i = 0; i < node->plan->aggregate.aggregate_count; i++) {
            kept_args__deinit(&rollup->groups[s].calls[i].kept);
        }
        arena_deinit(&rollup->groups[s].arena);
    }
    rows__deinit(&rollup->last);
    scratch__deinit(&rollup->input);
    scratch__deinit(&rollup->work);
}

static void
rollup_restart(struct node *node)
{
    exec__restart(node->left);
    begin((struct rollup_node *)node);
}

/* ---- rows into the open groups ---- */

static void **
states_of(struct rollup_node *rollup, const struct open_group *group, unsigned no,
          unsigned count)
{
    const unsigned offset = rollup->node.plan->aggregate.aggregates[no].state_offset;
    for (unsigned i = 0; i < count; i++) {
        rollup->batch_states[i] = group->states + offset;
    }
    return rollup->batch_states;
}

static enum status
check_memory(const struct rollup_node *rollup)
{
    size_t bytes = 0;
    for (unsigned s = 0; s < rollup->node.plan->aggregate.set_count; s++) {
        bytes += rollup->groups[s].arena.used_bytes;
    }
    return aggregate__check_memory(rollup->node.ex, bytes);
}

static enum status
update(struct rollup_node *rollup, struct open_group *group, unsigned no,
       const struct vector *args, unsigned count)
{
    const struct plan_aggregate *one = &rollup->node.plan->aggregate.aggregates[no];
    struct func_call call =
        aggregate__call(rollup->node.ex, one, &rollup->work.arena, &group->arena);
    call.state = group->calls[no].state;
    TRY(one->aggregate->update(&call, states_of(rollup, group, no, count), args, count));
    group->calls[no].state = call.state;
    return waiter_report_work(call.diag);
}

/* The arguments from this one of their rows on. */
static struct vector *
args_from(const struct plan_aggregate *one, const struct vector *args, unsigned first,
          struct arena *arena)
{
    struct vector *rest = arena_array(arena, struct vector, one->arg_count + 1);
    for (unsigned a = 0; a < one->arg_count; a++) {
        const size_t skipped = args[a].is_constant ? 0 : first;
        rest[a] = args[a];
        rest[a].data =
            (uint8_t *)args[a].data + skipped * physical_size(args[a].type->physical);
        rest[a].nulls = args[a].nulls != NULL ? args[a].nulls + skipped : NULL;
    }
    return rest;
}

/* Feeds one aggregate with the rows before rollup->row that it has not had yet. */
static enum status
feed(struct rollup_node *rollup, struct open_group *group, unsigned no)
{
    const struct plan_aggregate *one = &rollup->node.plan->aggregate.aggregates[no];
    const struct operands *operands = &rollup->operands[no];
    struct group_call *call = &group->calls[no];
    const unsigned first = call->fed_count;
    unsigned end = one->filter == NULL ? rollup->row : first;
    while (one->filter != NULL && end < operands->count && operands->rows[end] < rollup->row) {
        end++;
    }
    if (end == first || one->aggregate == NULL) {
        return STATUS_OK;
    }
    call->fed_count = end;
    scratch__reset(&rollup->work);
    struct arena *arena = &rollup->work.arena;
    const struct vector *args = args_from(one, operands->args, first, arena);
    if (one->aggregate->preview != NULL) {
        one->aggregate->preview(states_of(rollup, group, no, end - first), args, end - first);
    }
    return call->kept.plan != NULL
               ? kept_args__add(&call->kept, rollup->batch_groups, args, end - first, arena)
               : update(rollup, group, no, args, end - first);
}

static enum status
feed_kept(struct rollup_node *rollup, struct open_group *group, unsigned no)
{
    const struct sql_context *cx = rollup->node.ex->cx;
    struct kept_args *kept = &group->calls[no].kept;
    for (unsigned count = 1; kept->plan != NULL && count > 0;) {
        scratch__reset(&rollup->work);
        struct arena *arena = &rollup->work.arena;
        struct vector *args = arena_array(arena, struct vector, kept->plan->arg_count + 1);
        TRY(txn_check(cx->txn, cx->diag));
        TRY(kept_args__next(kept, 0, rollup->batch_groups, args, &count, arena));
        TRY(count > 0 ? update(rollup, group, no, args, count) : STATUS_OK);
        TRY(check_memory(rollup));
    }
    return STATUS_OK;
}

/* The end of the input ends all groups. */
static enum status
next_batch(struct rollup_node *rollup)
{
    struct execution *ex = rollup->node.ex;
    const struct plan_node *plan = rollup->node.plan;
    struct batch *in;
    for (unsigned s = 0; s < plan->aggregate.set_count; s++) {
        for (unsigned i = 0; i < plan->aggregate.aggregate_count; i++) {
            TRY(rollup->row > 0 ? feed(rollup, &rollup->groups[s], i) : STATUS_OK);
            rollup->groups[s].calls[i].fed_count = 0;
        }
        TRY(txn_check(ex->cx->txn, ex->cx->diag));
    }
    TRY(check_memory(rollup));
    TRY(exec__next(rollup->node.left, &in));
    rollup->row = 0;
    rollup->row_count = in != NULL ? in->row_count : 0;
    if (in == NULL) {
        rollup->is_exhausted = true;
        rollup->next_set = 0;
        return STATUS_OK;
    }
    scratch__reset(&rollup->input);
    struct arena *arena = &rollup->input.arena;
    for (unsigned i = 0; i < plan->aggregate.group_count; i++) {
        TRY(px__eval(ex, plan->aggregate.groups[i], in, arena, &rollup->keys[i]));
    }
    for (unsigned i = 0; i < plan->aggregate.aggregate_count; i++) {
        TRY(aggregate__operands(ex, &plan->aggregate.aggregates[i], in, arena,
                                &rollup->operands[i]));
    }
    return STATUS_OK;
}

/* Goes on to the next row with other keys, or to the end of the batch. */
static enum status
find_change(struct rollup_node *rollup)
{
    const unsigned count = rollup->node.plan->aggregate.group_count;
    if (rollup->changed != 0 || rollup->last.count == 0) {
        rows__reset(&rollup->last);
        TRY(rows__append_row(&rollup->last, rollup->keys, rollup->row++));
    }
    while (rollup->row < rollup->row_count &&
           rows__equal(&rollup->last, 0, 0, rollup->keys, count, rollup->row)) {
        rollup->row++;
    }
    rollup->changed = 0;
    for (unsigned i = 0; rollup->row < rollup->row_count && i < count; i++) {
        const bool is_same = rows__equal(&rollup->last, 0, i, &rollup->keys[i], 1, rollup->row);
        rollup->changed |= (uint64_t)!is_same << i;
        rollup->next_set = 0;
    }
    return waiter_report_work(rollup->node.ex->cx->diag);
}

/* ---- groups that end ---- */

static void
put_result(struct node *node, unsigned column, struct value value)
{
    struct arena *arena = &node->scratch.arena;
    if (!value.is_null && node->plan->types[column]->physical == PHYSICAL_BYTES) {
        value.bytes = arena_copy(arena, value.bytes);
    }
    vector__set_any(&node->out.columns[column], node->out.row_count, &value, BATCH_ROWS_MAX,
                    arena);
}

static enum status
finish(struct rollup_node *rollup, unsigned set_no, unsigned no, struct value *value_out)
{
    const struct plan_node *plan = rollup->node.plan;
    const struct plan_aggregate *one = &plan->aggregate.aggregates[no];
    struct open_group *group = &rollup->groups[set_no];
    if (one->aggregate == NULL) {
        value_out->i32 = aggregate__grouping(one, plan->aggregate.sets[set_no]);
        return STATUS_OK;
    }
    TRY(rollup->row > 0 ? feed(rollup, group, no) : STATUS_OK);
    TRY(feed_kept(rollup, group, no));
    scratch__reset(&rollup->work);
    struct func_call call =
        aggregate__call(rollup->node.ex, one, &rollup->work.arena, &group->arena);
    TRY(one->aggregate->finish(&call, group->states + one->state_offset, value_out));
    return waiter_report_work(call.diag);
}

/* The empty set has a group also without rows. */
static enum status
give_group_if_ended(struct rollup_node *rollup, unsigned set_no)
{
    struct node *node = &rollup->node;
    const struct plan_node *plan = node->plan;
    const uint64_t set = plan->aggregate.sets[set_no];
    if (rollup->is_exhausted ? set != 0 && rollup->last.count == 0
                             : (set & rollup->changed) == 0) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < plan->aggregate.group_count; i++) {
        struct value key = {.is_null = true};
        if ((set >> i & 1) != 0) {
            rows__value(&rollup->last, i, 0, &key);
        }
        put_result(node, i, key);
    }
    for (unsigned i = 0; i < plan->aggregate.aggregate_count; i++) {
        struct value value = {0};
        TRY(finish(rollup, set_no, i, &value));
        put_result(node, plan->aggregate.group_count + i, value);
    }
    node->out.row_count++;
    begin_group(plan, &rollup->groups[set_no]);
    return STATUS_OK;
}

/* It reads no further batch once it has a group. Without a group, the end is reached. */
static enum status
give_groups(struct rollup_node *rollup)
{
    struct node *node = &rollup->node;
    struct batch *out = &node->out;
    struct arena *arena = &node->scratch.arena;
    scratch__reset(&node->scratch);
    for (unsigned i = 0; i < out->column_count; i++) {
        vector_init(&out->columns[i], node->plan->types[i], BATCH_ROWS_MAX, arena);
    }
    const size_t empty_bytes = arena->used_bytes;
    for (out->row_count = 0; out->row_count < BATCH_ROWS_MAX;) {
        if (out->row_count > 0 &&
            spill__is_due(node->ex, (arena->used_bytes - empty_bytes) * RESULT_SHARE)) {
            break;
        }
        if (rollup->next_set < node->plan->aggregate.set_count) {
            TRY(give_group_if_ended(rollup, rollup->next_set++));
        } else if (rollup->row < rollup->row_count) {
            TRY(find_change(rollup));
        } else if (out->row_count == 0 && !rollup->is_exhausted) {
            TRY(next_batch(rollup));
        } else {
            break;
        }
    }
    return STATUS_OK;
}

static enum status
rollup_next(struct node *node, struct batch **batch_out)
{
    struct rollup_node *rollup = (struct rollup_node *)node;
    if (!rollup->has_started) {
        rollup->has_started = true;
        exec__expect_rows(node->left,
                          node->bound != ROWS_UNBOUNDED ? node->bound + 1 : node->expected);
    }
    bool any = false;
    do {
        TRY(give_groups(rollup));
        TRY(scan__filter_batch(node, &any));
    } while (!any &&
             !(rollup->is_exhausted && rollup->next_set == node->plan->aggregate.set_count));
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__rollup_ops = {.size = sizeof(struct rollup_node),
                                          .open = rollup_open,
                                          .restart = rollup_restart,
                                          .next = rollup_next,
                                          .close = rollup_close};
