/* key_program_steps.c: runs the statements of a function in a key program (func/key_step.h).
 *
 * The variables of a call are the columns of a batch with one row. Each statement counts by its
 * size and its data against the bounded work of the run, so a loop ends alike on every node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/key_program_steps.h"
#include "sql/func/key_step.h"
#include "sql/types/array.h"

#define ASSERT_FAILURE "P0004"

static unsigned
head_of(const struct px *step, unsigned no)
{
    return (unsigned)step->args[no]->constant.i32;
}

static uint64_t
operation_count(const struct px *px)
{
    uint64_t count = 1;
    for (unsigned i = 0; i < px->arg_count; i++) {
        count += operation_count(px->args[i]);
    }
    return count;
}

enum status
key_frame__malformed(struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                     "the program of an index has a malformed step");
}

enum status
key_frame__evaluate(struct key_frame *f, const struct px *px, struct vector *result_out)
{
    const size_t used_before = f->arena.used_bytes;
    uint64_t bytes = 0;
    for (unsigned i = 0; i < px->slot_count; i++) {
        bytes += f->bytes[px->slots[i]].size;
    }
    enum status status = px__eval(f->ex, px, &f->variables, &f->arena, result_out);
    bytes += f->arena.used_bytes - used_before;
    TRY(waiter_progress(STEPS_OF_OPERATION * operation_count(px) + bytes / BYTES_OF_STEP,
                        f->diag));
    return status;
}

/* The value lasts until the next call. */
static enum status
evaluate(struct key_frame *f, const struct px *px, struct value *value_out)
{
    struct vector result;
    arena_rewind(&f->arena, f->empty);
    TRY(key_frame__evaluate(f, px, &result));
    vector_get(&result, 0, value_out);
    return STATUS_OK;
}

void
key_frame__set(struct key_frame *f, unsigned no, struct value value)
{
    struct vector *variable = &f->variables.columns[no];
    struct buf before = f->bytes[no];
    f->bytes[no] = (struct buf)BUF_EMPTY;
    if (!value.is_null && variable->type->physical == PHYSICAL_BYTES) {
        buf_append(&f->bytes[no], value.bytes.data, value.bytes.size);
        buf_u8(&f->bytes[no], 0); /* an empty value has an address, too */
        value.bytes.data = f->bytes[no].data;
        UNUSED(waiter_work(value.bytes.size / BYTES_OF_STEP));
    }
    vector_set(variable, 0, &value);
    buf_deinit(&before);
}

/* ---- statements ---- */

static enum status run_step(struct key_frame *f, const struct px *px);

static enum status
run_set(struct key_frame *f, struct key_statement step)
{
    struct value value;
    TRY(evaluate(f, step.args[0], &value));
    key_frame__set(f, step.no, value);
    return STATUS_OK;
}

static enum status
run_list(struct key_frame *f, struct key_statement step)
{
    for (unsigned i = 0; i < step.count && f->leaving == 0; i++) {
        TRY(run_step(f, step.args[i]));
    }
    f->leaving = f->leaving == step.no ? 0 : f->leaving;
    return STATUS_OK;
}

static enum status
run_leave(struct key_frame *f, struct key_statement step)
{
    f->leaving = step.no;
    return STATUS_OK;
}

static enum status
run_if(struct key_frame *f, struct key_statement step)
{
    for (unsigned i = 0; i + 1 < step.count; i += 2) {
        struct value holds;
        TRY(evaluate(f, step.args[i], &holds));
        if (!holds.is_null && holds.b) {
            return run_step(f, step.args[i + 1]);
        }
    }
    return STATUS_OK;
}

static enum status
run_loop(struct key_frame *f, struct key_statement step)
{
    while (f->leaving == 0) {
        TRY(run_step(f, step.args[0]));
    }
    return STATUS_OK;
}

static enum status
count_through(struct key_frame *f, struct key_statement step, int64_t sign)
{
    static const char *const nouns[] = {"lower bound", "upper bound", "BY value"};
    struct value v[ARRAY_SIZE(nouns)];
    for (unsigned i = 0; i < ARRAY_SIZE(nouns); i++) {
        TRY(evaluate(f, step.args[i + 1], &v[i]));
        if (v[i].is_null) {
            return diag_fail(f->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                             "%s of FOR loop cannot be null", nouns[i]);
        }
    }
    if (v[2].i32 <= 0) {
        return diag_fail(f->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "BY value of FOR loop must be greater than zero");
    }
    for (int64_t at = v[0].i32; f->leaving == 0 && sign * at <= sign * v[1].i32;
         at += sign * v[2].i32) {
        key_frame__set(f, step.no, (struct value){.i32 = (int32_t)at});
        TRY(run_step(f, step.args[0]));
    }
    return STATUS_OK;
}

static enum status
run_for(struct key_frame *f, struct key_statement step)
{
    return count_through(f, step, 1);
}

static enum status
run_reverse(struct key_frame *f, struct key_statement step)
{
    return count_through(f, step, -1);
}

static enum status
run_foreach(struct key_frame *f, struct key_statement step)
{
    struct value value;
    TRY(evaluate(f, step.args[1], &value));
    if (value.is_null) {
        return diag_fail(f->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "FOREACH expression must not be null");
    }
    struct buf copy = BUF_EMPTY;
    buf_append(&copy, value.bytes.data, value.bytes.size);
    UNUSED(waiter_work(copy.size / BYTES_OF_STEP));
    struct array array = array_open(step.args[1]->type, buf_slice(&copy));
    enum status status = STATUS_OK;
    while (status == STATUS_OK && f->leaving == 0 && array_next(&array, &value)) {
        key_frame__set(f, step.no, value);
        status = run_step(f, step.args[0]);
    }
    buf_deinit(&copy);
    return status;
}

/* OTHERS is the empty beginning. It does not catch a failed assertion. */
static bool
lists_code(struct slice codes, const char *sqlstate)
{
    for (size_t start = 0, at = 0; at < codes.size; at++) {
        if (codes.data[at] != ',') {
            continue;
        }
        if (strncmp((const char *)codes.data + start, sqlstate, at - start) == 0 &&
            (at > start || strcmp(sqlstate, ASSERT_FAILURE) != 0)) {
            return true;
        }
        start = at + 1;
    }
    return false;
}

/* No handler catches a limit: the key would then depend on what the machine had kept. */
static enum status
run_try(struct key_frame *f, struct key_statement step)
{
    enum status status = run_step(f, step.args[0]);
    for (unsigned i = 1; status != STATUS_OK && status != STATUS_LIMIT && i + 1 < step.count;
         i += 2) {
        if (lists_code(step.args[i]->constant.bytes, f->diag->sqlstate)) {
            if (step.no != 0) {
                key_frame__set(f, step.no,
                               (struct value){.bytes = slice_from_text(f->diag->sqlstate)});
            }
            diag_clear(f->diag);
            return run_step(f, step.args[i + 1]);
        }
    }
    return status;
}

static enum status
run_fail(struct key_frame *f, struct key_statement step)
{
    enum { CODE, DETAIL, HINT, MESSAGE, TEXT_COUNT };
    struct buf texts[TEXT_COUNT] = {BUF_EMPTY, BUF_EMPTY, BUF_EMPTY, BUF_EMPTY};
    enum status status = STATUS_OK;
    for (unsigned i = 0; status == STATUS_OK && i < step.count; i++) {
        struct value value;
        status = evaluate(f, step.args[i], &value);
        if (status == STATUS_OK && value.is_null) {
            buf_append_text(&texts[MIN(i, MESSAGE)], "<NULL>");
        } else if (status == STATUS_OK) {
            value_to_text(step.args[i]->type, &value, &texts[MIN(i, MESSAGE)]);
        }
    }
    for (unsigned i = 0; i < TEXT_COUNT; i++) {
        buf_u8(&texts[i], 0);
    }
    if (status == STATUS_OK) {
        status = diag_fail(f->diag, STATUS_INVALID, (const char *)texts[CODE].data, "%s",
                           (const char *)texts[MESSAGE].data);
        diag_detail(f->diag, "%s", (const char *)texts[DETAIL].data);
        diag_hint(f->diag, "%s", (const char *)texts[HINT].data);
    }
    for (unsigned i = 0; i < TEXT_COUNT; i++) {
        buf_deinit(&texts[i]);
    }
    return status;
}

/* `shape` has a letter for each argument that a step needs: s a statement, e an expression,
 * c a constant text, i a constant integer, v one that names a variable. `more` is the same
 * for the further ones, and repeats. */
static const struct {
    key_statement_fn *run;
    const char *shape, *more;
    enum { NAMES_NO_VARIABLE, NAMES_VARIABLE, NAMES_BUFFER } number;
    bool (*link)(struct px *first_arg);
} kinds[STEP_KIND_COUNT] = {
    [STEP_SET] = {run_set, "e", "", NAMES_VARIABLE, NULL},
    [STEP_LIST] = {run_list, "", "s", NAMES_NO_VARIABLE, NULL},
    [STEP_LEAVE] = {run_leave, "", "", NAMES_NO_VARIABLE, NULL},
    [STEP_IF] = {run_if, "", "es", NAMES_NO_VARIABLE, NULL},
    [STEP_LOOP] = {run_loop, "s", "", NAMES_NO_VARIABLE, NULL},
    [STEP_FOR] = {run_for, "seee", "", NAMES_VARIABLE, NULL},
    [STEP_REVERSE] = {run_reverse, "seee", "", NAMES_VARIABLE, NULL},
    [STEP_FOREACH] = {run_foreach, "se", "", NAMES_VARIABLE, NULL},
    [STEP_TRY] = {run_try, "s", "cs", NAMES_VARIABLE, NULL},
    [STEP_FAIL] = {run_fail, "ceee", "e", NAMES_NO_VARIABLE, NULL},
    [STEP_CLEAR] = {key_buffer__clear, "i", "", NAMES_VARIABLE, NULL},
    [STEP_APPEND] = {key_buffer__append, "", "e", NAMES_BUFFER, NULL},
    [STEP_FIND] = {key_buffer__find, "v", "e", NAMES_BUFFER, NULL},
    [STEP_FETCH] = {key_buffer__fetch, "v", "", NAMES_BUFFER, NULL},
    [STEP_SORT] = {key_buffer__sort, "iii", "iii", NAMES_BUFFER, NULL},
    [STEP_EXPAND] = {key_buffer__expand, "ii", "e", NAMES_BUFFER, key_buffer__link_expand},
    [STEP_AGGREGATE] = {key_buffer__aggregate, "ivv", "", NAMES_BUFFER,
                        key_buffer__link_aggregate},
};

static struct key_statement
step_of(const struct px *px)
{
    return (struct key_statement){head_of(px, 1), px->arg_count - STEP_HEAD_COUNT,
                                  px->args + STEP_HEAD_COUNT};
}

static enum status
run_step(struct key_frame *f, const struct px *px)
{
    TRY(waiter_progress(STEPS_OF_OPERATION, f->diag));
    if (kinds[head_of(px, 0)].number == NAMES_BUFFER) {
        TRY(f->buffers[head_of(px, 1)] != NULL ? STATUS_OK : key_frame__malformed(f->diag));
        arena_rewind(&f->arena, f->empty);
    }
    return kinds[head_of(px, 0)].run(f, step_of(px));
}

/* The arena is new for each call, so that its growth depends on the row alone. */
static enum status
run_body(struct key_frame *f, const struct px *body)
{
    struct key_machine *machine = CONTAINER_OF(f->ex->cx, struct key_machine, cx);
    struct key_frame *caller = machine->frame;
    struct arena *outer = f->ex->cx->arena;
    arena_init(&f->arena);
    UNUSED(arena_new(&f->arena, char));
    f->empty = arena_mark(&f->arena);
    f->ex->cx->arena = &f->arena;
    machine->frame = f;
    enum status status = run_step(f, body);
    machine->frame = caller;
    f->ex->cx->arena = outer;
    f->diag->whole = NULL; /* such texts may lie in the arena */
    arena_deinit(&f->arena);
    return status;
}

/* An expression has its statement as a constant whose bytes are that statement. */
static struct px *
as_constant(struct arena *arena, const struct px *statement)
{
    struct px *px = arena_new(arena, struct px);
    *px = (struct px){.kind = EXPR_CONST, .type = TYPE_BYTEA, .physical = PHYSICAL_BYTES};
    px->constant.bytes = slice_make(statement, sizeof(*statement));
    return px;
}

static const struct px *
statement_in(struct slice constant)
{
    return (const struct px *)(const void *)constant.data;
}

static void
give_variable(struct func_call *call, const struct vector *variable, struct vector *result)
{
    struct value value;
    vector_get(variable, 0, &value);
    if (value.is_null) {
        vector_nulls(result, 1, call->arena);
    } else if (call->result_type->physical == PHYSICAL_BYTES) {
        value.bytes = arena_copy(call->arena, value.bytes);
        UNUSED(waiter_work(value.bytes.size / BYTES_OF_STEP));
    }
    vector_set(result, 0, &value);
}

/* func_fn. A key program runs for one row. */
static enum status
run_call(struct func_call *call, const struct vector *args, unsigned count,
         struct vector *result)
{
    ASSERT(count == 1);
    unsigned last = call->arg_count - 1;
    struct key_frame f = {
        .ex = CONTAINER_OF(call->cx, struct key_machine, cx)->ex,
        .diag = call->diag,
        .variables = {.row_count = 1,
                      .column_count = last,
                      .columns = arena_array(call->arena, struct vector, last)},
        .bytes = arena_array(call->arena, struct buf, last),
        .buffers = arena_array(call->arena, struct key_buffer *, last),
        .call_arena = call->arena};
    struct value value;
    for (unsigned i = 0; i < last; i++) {
        vector_init(&f.variables.columns[i], args[i].type, 1, call->arena);
        vector_nulls(&f.variables.columns[i], 1, call->arena);
        vector_get(&args[i], 0, &value);
        key_frame__set(&f, i, value);
    }
    enum status status = run_body(&f, statement_in(VECTOR_AT(&args[last], struct slice, 0)));
    give_variable(call, &f.variables.columns[last - 1], result);
    for (unsigned i = 0; i < last; i++) {
        buf_deinit(&f.bytes[i]);
        key_buffer__deinit(f.buffers[i]);
    }
    return status;
}

/* func_fn of STEP_VALUE. Its arguments are the number of the variable, and the statement. That
 * shares the variables of the call, but needs an arena beside that of the expression. */
static enum status
run_value(struct func_call *call, const struct vector *args, unsigned count,
          struct vector *result)
{
    ASSERT(count == 1);
    const struct key_frame *around = CONTAINER_OF(call->cx, struct key_machine, cx)->frame;
    if (around == NULL) {
        return key_frame__malformed(call->diag);
    }
    struct key_frame f = *around;
    TRY(run_body(&f, statement_in(VECTOR_AT(&args[1], struct slice, 0))));
    give_variable(call, &f.variables.columns[VECTOR_AT(&args[0], int32_t, 0)], result);
    return STATUS_OK;
}

/* ---- reading ---- */

static const struct func call_of_steps = {.name = "key_step", .run = run_call};
static const struct func value_of_steps = {.name = "key_step", .run = run_value};

static bool is_statement(const struct px *px, unsigned variable_count);

static bool
reads_variables_only(const struct px *px, unsigned variable_count)
{
    if (px->func == &value_of_steps) {
        return px->args[0]->constant.u32 < variable_count &&
               is_statement(statement_in(px->args[1]->constant.bytes), variable_count);
    }
    bool good = px->func != &key_step && (px->kind != EXPR_COLUMN || px->no < variable_count);
    for (unsigned i = 0; good && i < px->arg_count; i++) {
        good = reads_variables_only(px->args[i], variable_count);
    }
    return good;
}

static bool
has_shape(const struct px *px, char letter, unsigned variable_count)
{
    const struct type *constant =
        px->kind == EXPR_CONST && !px->constant.is_null ? px->type : NULL;
    switch (letter) {
    case 's':
        return is_statement(px, variable_count);
    case 'e':
        return px->type != NULL && reads_variables_only(px, variable_count);
    case 'c':
        return constant == TYPE_TEXT;
    case 'i':
        return constant == TYPE_INT4;
    case 'v':
        return constant == TYPE_INT4 && px->constant.u32 < variable_count;
    default:
        return false;
    }
}

static bool
is_statement(const struct px *px, unsigned variable_count)
{
    if (px->func != &key_step) {
        return false;
    }
    const struct key_statement step = step_of(px);
    const char *shape = kinds[head_of(px, 0)].shape, *more = kinds[head_of(px, 0)].more;
    bool good = kinds[head_of(px, 0)].number == NAMES_NO_VARIABLE || step.no < variable_count;
    for (unsigned i = 0; good && i < step.count; i++, shape++) {
        shape = *shape != '\0' ? shape : more;
        good = has_shape(step.args[i], *shape, variable_count);
    }
    return good && *shape == '\0';
}

bool
key_program__read_step(struct arena *arena, struct px *px)
{
    for (unsigned i = 0; i < STEP_HEAD_COUNT; i++) {
        if (i >= px->arg_count || px->args[i]->kind != EXPR_CONST ||
            px->args[i]->type != TYPE_INT4) {
            return false;
        }
    }
    const struct key_statement step = step_of(px);
    if (head_of(px, 0) == STEP_GET) {
        *px = (struct px){.kind = EXPR_COLUMN,
                          .type = px->type,
                          .typmod = px->typmod,
                          .physical = px->physical,
                          .no = step.no,
                          .slot_count = 1,
                          .slots = arena_new(arena, unsigned)};
        px->slots[0] = step.no;
        return true;
    }
    if (head_of(px, 0) == STEP_VALUE) {
        px->args[0] = px->args[1];
        px->args[1] = as_constant(arena, px->args[px->arg_count - 1]);
        px->arg_count = 2;
        px->func = &value_of_steps;
        return step.count == 1;
    }
    if (head_of(px, 0) != STEP_CALL) {
        const unsigned kind = head_of(px, 0);
        return kind < STEP_KIND_COUNT &&
               (kinds[kind].link == NULL || (step.count > 0 && kinds[kind].link(step.args[0])));
    }
    if (step.count < 2 || !is_statement(step.args[0], step.count - 1)) {
        return false;
    }
    struct px *body = as_constant(arena, step.args[0]); /* it becomes the last argument */
    memmove(px->args, step.args + 1, (step.count - 1) * sizeof(struct px *));
    px->args[step.count - 1] = body;
    px->arg_count = step.count;
    px->func = &call_of_steps;
    px_note_slots(arena, px);
    return true;
}
