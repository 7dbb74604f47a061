/* key_program_buffers.c: runs the steps that keep, sort and aggregate rows in a key program.
 *
 * Buffers never use files. Their memory and each of their rows count against the bounds of the
 * run, and they end with their call, so a row fits or fails alike on every node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/key_program_steps.h"
#include "sql/func/builtin_proc.h"

#define SORT_KEY_ARGS 3U

struct key_buffer {
    struct rows rows;
    struct row_hash hash;   /* of the rows of STEP_FIND */
    struct row_order order; /* it has items from STEP_SORT on */
};

static unsigned
constant_of(struct key_statement step, unsigned no)
{
    return (unsigned)step.args[no]->constant.i32;
}

static uint32_t
integer_in(const struct key_frame *f, unsigned variable)
{
    struct value value;
    vector_get(&f->variables.columns[variable], 0, &value);
    return value.is_null ? 0 : value.u32;
}

static void
note_count(struct key_frame *f, unsigned no)
{
    key_frame__set(f, no, (struct value){.u32 = f->buffers[no]->rows.count});
}

static uint32_t
row_at(const struct key_buffer *buffer, uint32_t place)
{
    return buffer->order.items != NULL ? row_order__row(&buffer->order, place) : place;
}

static bool
takes_rows(const struct key_buffer *buffer, unsigned width)
{
    return buffer->rows.column_count == width && buffer->order.items == NULL;
}

/* Counts work on `row_count` rows, for which f->arena has grown from `used_before` bytes. */
static enum status
count_work(struct key_frame *f, uint64_t row_count, size_t used_before)
{
    TRY(waiter_progress(STEPS_OF_OPERATION * row_count +
                            (f->arena.used_bytes - used_before) / BYTES_OF_STEP,
                        f->diag));
    return f->arena.used_bytes > f->ex->cx->memory_limit_bytes ? sql_out_of_memory(f->ex->cx)
                                                               : STATUS_OK;
}

void
key_buffer__deinit(struct key_buffer *buffer)
{
    if (buffer != NULL) {
        row_order__forget(&buffer->order);
        row_hash__deinit(&buffer->hash);
        rows__deinit_own(&buffer->rows);
    }
}

enum status
key_buffer__clear(struct key_frame *f, struct key_statement step)
{
    const unsigned width = constant_of(step, 0);
    struct key_buffer *buffer = f->buffers[step.no];
    if (width >= f->variables.column_count - step.no) {
        return key_frame__malformed(f->diag);
    }
    if (buffer == NULL) {
        const struct type **types = arena_array(f->call_arena, const struct type *, width + 1);
        for (unsigned i = 0; i < width; i++) {
            types[i] = f->variables.columns[step.no + 1 + i].type;
        }
        buffer = f->buffers[step.no] = arena_new(f->call_arena, struct key_buffer);
        rows__init_own(&buffer->rows, f->ex, types, width);
        buffer->order.rows = &buffer->rows;
    }
    row_order__forget(&buffer->order);
    row_hash__deinit(&buffer->hash);
    buffer->hash = (struct row_hash){0};
    rows__reset(&buffer->rows);
    note_count(f, step.no);
    return STATUS_OK;
}

/* Evaluates the arguments from `first` on. */
static enum status
evaluate_rest(struct key_frame *f, struct key_statement step, unsigned first,
              struct vector **values_out)
{
    *values_out = arena_array(&f->arena, struct vector, step.count + 1);
    for (unsigned i = first; i < step.count; i++) {
        TRY(key_frame__evaluate(f, step.args[i], &(*values_out)[i - first]));
    }
    return STATUS_OK;
}

enum status
key_buffer__append(struct key_frame *f, struct key_statement step)
{
    struct key_buffer *buffer = f->buffers[step.no];
    struct vector *row;
    TRY(evaluate_rest(f, step, 0, &row));
    TRY(takes_rows(buffer, step.count) ? rows__append(&buffer->rows, row, 1)
                                       : key_frame__malformed(f->diag));
    note_count(f, step.no);
    return STATUS_OK;
}

enum status
key_buffer__find(struct key_frame *f, struct key_statement step)
{
    struct key_buffer *buffer = f->buffers[step.no];
    struct vector *row;
    uint64_t hash;
    uint32_t number;
    TRY(evaluate_rest(f, step, 1, &row));
    if (!takes_rows(buffer, step.count - 1) || buffer->hash.count != buffer->rows.count) {
        return key_frame__malformed(f->diag);
    }
    const struct hashed_keys keys = hashed_keys__make(row, step.count - 1, 1, &hash);
    TRY(row_hash__find_or_add(&buffer->hash, &buffer->rows, &keys, &number, NULL));
    key_frame__set(f, constant_of(step, 0), (struct value){.u32 = number + 1});
    note_count(f, step.no);
    return STATUS_OK;
}

enum status
key_buffer__fetch(struct key_frame *f, struct key_statement step)
{
    const struct key_buffer *buffer = f->buffers[step.no];
    const uint32_t place = integer_in(f, constant_of(step, 0)) - 1;
    for (unsigned i = 0; i < buffer->rows.column_count; i++) {
        struct value value = {.is_null = true};
        if (place < buffer->rows.count) {
            rows__value(&buffer->rows, i, row_at(buffer, place), &value);
        }
        key_frame__set(f, step.no + 1 + i, value);
    }
    return waiter_progress(buffer->rows.column_count, f->diag);
}

enum status
key_buffer__sort(struct key_frame *f, struct key_statement step)
{
    struct key_buffer *buffer = f->buffers[step.no];
    const unsigned count = step.count / SORT_KEY_ARGS;
    struct row_order_key *keys = arena_array(&f->arena, struct row_order_key, count);
    for (unsigned i = 0, at = 0; i < count; i++, at += SORT_KEY_ARGS) {
        keys[i] = (struct row_order_key){constant_of(step, at), constant_of(step, at + 1) != 0,
                                         constant_of(step, at + 2) != 0};
        if (keys[i].column >= buffer->rows.column_count) {
            return key_frame__malformed(f->diag);
        }
    }
    buffer->order.keys = keys;
    buffer->order.key_count = count;
    return row_order__sort(&buffer->order);
}

/* ---- built-in functions ---- */

static struct func_call
call_for(struct key_frame *f, unsigned buffer_no, unsigned arg_count)
{
    return (struct func_call){.cx = f->ex->cx,
                              .arena = &f->arena,
                              .diag = f->diag,
                              .result_type = f->variables.columns[buffer_no + 1].type,
                              .arg_count = arg_count,
                              .typmod = -1,
                              .state_arena = &f->arena};
}

bool
key_buffer__link_expand(struct px *oid)
{
    struct builtin_proc proc;
    if (!builtin_proc_find(oid->constant.u32, &proc) || proc.set == NULL) {
        return false;
    }
    oid->func = &proc.set->func;
    return proc.func.volatility == VOLATILITY_IMMUTABLE;
}

static uint64_t
bytes_in(const struct vector *vector, unsigned count)
{
    uint64_t bytes = 0;
    for (unsigned i = 0; vector->type->physical == PHYSICAL_BYTES && i < count; i++) {
        bytes += vector_is_null(vector, i) ? 0 : VECTOR_AT(vector, struct slice, i).size;
    }
    return bytes;
}

/* The vectors have room for a whole batch, so only the rows in them count as work. */
static enum status
append_all(struct key_frame *f, struct rows *rows, const struct set_func *function,
           struct set_func_call *call)
{
    struct vector chunk[SET_FUNC_COLUMNS_MAX];
    for (unsigned i = 0; i < rows->column_count; i++) {
        vector_init(&chunk[i], rows->columns[i].type, BATCH_ROWS_MAX, &f->arena);
    }
    for (;;) {
        unsigned count = 0;
        for (unsigned i = 0; i < rows->column_count; i++) {
            chunk[i].nulls = NULL;
        }
        const enum status status = function->next(call, chunk, &count);
        TRY(count_work(f, count, f->arena.used_bytes));
        if (status != STATUS_OK || count == 0) {
            return status;
        }
        TRY(rows__append(rows, chunk, count));
        for (unsigned i = 0; i < rows->column_count; i++) {
            TRY(waiter_progress(bytes_in(&chunk[i], count) / BYTES_OF_STEP, f->diag));
        }
    }
}

enum status
key_buffer__expand(struct key_frame *f, struct key_statement step)
{
    enum { OID, IS_ASCII, FIRST_ARG };
    const struct set_func *function =
        CONTAINER_OF(step.args[OID]->func, const struct set_func, func);
    const unsigned count = step.count - FIRST_ARG;
    struct key_buffer *buffer = f->buffers[step.no];
    struct value args[FUNC_ARGS_DECLARED_MAX];
    const struct type *types[FUNC_ARGS_DECLARED_MAX];
    struct vector *values;
    TRY(evaluate_rest(f, step, FIRST_ARG, &values));
    if (count != function->func.arg_count ||
        !takes_rows(buffer, MAX(function->column_count, 1U))) {
        return key_frame__malformed(f->diag);
    }
    for (unsigned i = 0; i < count; i++) {
        types[i] = step.args[FIRST_ARG + i]->type;
        vector_get(&values[i], 0, &args[i]);
        if (args[i].is_null && function->func.strict) {
            return STATUS_OK;
        }
    }
    struct set_func_call call = {
        .call = call_for(f, step.no, count), .args = args, .arg_types = types};
    call.call.is_ascii = constant_of(step, IS_ASCII) != 0;
    TRY(append_all(f, &buffer->rows, function, &call));
    note_count(f, step.no);
    return STATUS_OK;
}

bool
key_buffer__link_aggregate(struct px *oid)
{
    unsigned count;
    for (const struct aggregate *one = aggregate_table(&count); count > 0; count--, one++) {
        if (one->oid == oid->constant.u32 && one->kind == AGGREGATE_PLAIN) {
            oid->aggregate = one;
        }
    }
    return oid->aggregate != NULL;
}

static enum status
update_states(struct key_frame *f, struct func_call *call, const struct key_buffer *input,
              void **states, uint32_t group_count)
{
    struct vector *args = arena_array(&f->arena, struct vector, call->arg_count + 1);
    for (uint32_t place = 0; place < input->rows.count; place++) {
        const uint32_t row = row_at(input, place);
        const size_t used_before = f->arena.used_bytes;
        struct value group;
        rows__value(&input->rows, 0, row, &group);
        if (group.is_null || group.u32 - 1 >= group_count) {
            return key_frame__malformed(f->diag);
        }
        for (unsigned i = 0; i < call->arg_count; i++) {
            rows__window(&input->rows, 1 + i, row, &args[i]);
        }
        TRY(call->aggregate->update(call, &states[group.u32 - 1], args, 1));
        TRY(count_work(f, 1, used_before));
    }
    return STATUS_OK;
}

enum status
key_buffer__aggregate(struct key_frame *f, struct key_statement step)
{
    enum { OID, INPUT, GROUP_COUNT };
    const struct aggregate *aggregate = step.args[OID]->aggregate;
    const struct key_buffer *input = f->buffers[constant_of(step, INPUT)];
    const uint32_t group_count = integer_in(f, constant_of(step, GROUP_COUNT));
    if (input == NULL || input->rows.column_count <= aggregate->arg_count ||
        !takes_rows(f->buffers[step.no], 1)) {
        return key_frame__malformed(f->diag);
    }
    TRY(count_work(f, group_count, f->arena.used_bytes));
    struct func_call call = call_for(f, step.no, aggregate->arg_count);
    call.aggregate = aggregate;
    void **states = arena_array(&f->arena, void *, group_count + 1);
    for (uint32_t i = 0; i < group_count; i++) {
        states[i] = arena_zalloc(&f->arena, aggregate->state_size);
        if (aggregate->init != NULL) {
            aggregate->init(states[i]);
        }
    }
    TRY(update_states(f, &call, input, states, group_count));
    for (uint32_t i = 0; i < group_count; i++) {
        const size_t used_before = f->arena.used_bytes;
        struct value value;
        TRY(aggregate->finish(&call, states[i], &value));
        TRY(count_work(f, 1, used_before));
        const struct vector result = vector__borrow(call.result_type, &value);
        TRY(rows__append(&f->buffers[step.no]->rows, &result, 1));
    }
    note_count(f, step.no);
    return STATUS_OK;
}
