/* key_program_steps.c: runs the statements of a function in a key program (func/key_step.h).
 *
 * The variables of a call are the columns of a batch with one row. Each statement counts by its
 * size and its data against the bounded work of the run, so a loop ends alike on every node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/key_program_internal.h"
#include "sql/func/key_step.h"
#include "sql/types/array.h"

#define STEPS_OF_OPERATION 8U
#define BYTES_OF_STEP 8U

/* A call that is running. */
struct frame {
    struct execution *ex;
    struct arena arena;      /* of the last expression */
    struct arena_mark empty; /* of that arena, which keeps its first chunk */
    struct diag *diag;
    struct batch variables;
    struct buf *bytes; /* of each variable */
    unsigned leaving;  /* the label of the list that is being left; 0: none */
};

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

/* The value lasts until the next call. */
static enum status
evaluate(struct frame *f, const struct px *px, struct value *value_out)
{
    struct vector result;
    uint64_t bytes = 0;
    arena_rewind(&f->arena, f->empty);
    for (unsigned i = 0; i < px->slot_count; i++) {
        bytes += f->bytes[px->slots[i]].size;
    }
    enum status status = px__eval(f->ex, px, &f->variables, &f->arena, &result);
    bytes += f->arena.used_bytes - f->empty.used_bytes;
    TRY(waiter_progress(STEPS_OF_OPERATION * operation_count(px) + bytes / BYTES_OF_STEP,
                        f->diag));
    TRY(status);
    vector_get(&result, 0, value_out);
    return STATUS_OK;
}

/* The value may lie in the bytes of the variable itself. */
static void
set_variable(struct frame *f, unsigned no, struct value value)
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

/* ---- statements: `args` are those behind the head ---- */
struct step {
    unsigned no, count;
    struct px *const *args;
};

static enum status run_step(struct frame *f, const struct px *px);

static enum status
run_set(struct frame *f, struct step step)
{
    struct value value;
    TRY(evaluate(f, step.args[0], &value));
    set_variable(f, step.no, value);
    return STATUS_OK;
}

static enum status
run_list(struct frame *f, struct step step)
{
    for (unsigned i = 0; i < step.count && f->leaving == 0; i++) {
        TRY(run_step(f, step.args[i]));
    }
    f->leaving = f->leaving == step.no ? 0 : f->leaving;
    return STATUS_OK;
}

static enum status
run_leave(struct frame *f, struct step step)
{
    f->leaving = step.no;
    return STATUS_OK;
}

static enum status
run_if(struct frame *f, struct step step)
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
run_loop(struct frame *f, struct step step)
{
    while (f->leaving == 0) {
        TRY(run_step(f, step.args[0]));
    }
    return STATUS_OK;
}

static enum status
count_through(struct frame *f, struct step step, int64_t sign)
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
        set_variable(f, step.no, (struct value){.i32 = (int32_t)at});
        TRY(run_step(f, step.args[0]));
    }
    return STATUS_OK;
}

static enum status
run_for(struct frame *f, struct step step)
{
    return count_through(f, step, 1);
}

static enum status
run_reverse(struct frame *f, struct step step)
{
    return count_through(f, step, -1);
}

static enum status
run_foreach(struct frame *f, struct step step)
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
        set_variable(f, step.no, value);
        status = run_step(f, step.args[0]);
    }
    buf_deinit(&copy);
    return status;
}

static bool
lists_code(struct slice codes, const char *sqlstate)
{
    for (size_t start = 0, at = 0; at < codes.size; at++) {
        if (codes.data[at] != ',') {
            continue;
        }
        if (strncmp((const char *)codes.data + start, sqlstate, at - start) == 0) {
            return true;
        }
        start = at + 1;
    }
    return false;
}

/* No handler catches a limit: the key would then depend on what the machine had kept. */
static enum status
run_try(struct frame *f, struct step step)
{
    enum status status = run_step(f, step.args[0]);
    for (unsigned i = 1; status != STATUS_OK && status != STATUS_LIMIT && i + 1 < step.count;
         i += 2) {
        if (lists_code(step.args[i]->constant.bytes, f->diag->sqlstate)) {
            diag_clear(f->diag);
            return run_step(f, step.args[i + 1]);
        }
    }
    return status;
}

static enum status
run_fail(struct frame *f, struct step step)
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
 * c a constant. `more` is the same for the further ones, and repeats. */
static const struct {
    enum status (*run)(struct frame *f, struct step step);
    const char *shape, *more;
    bool names_variable;
} kinds[STEP_KIND_COUNT] = {
    [STEP_SET] = {run_set, "e", "", true},
    [STEP_LIST] = {run_list, "", "s", false},
    [STEP_LEAVE] = {run_leave, "", "", false},
    [STEP_IF] = {run_if, "", "es", false},
    [STEP_LOOP] = {run_loop, "s", "", false},
    [STEP_FOR] = {run_for, "seee", "", true},
    [STEP_REVERSE] = {run_reverse, "seee", "", true},
    [STEP_FOREACH] = {run_foreach, "se", "", true},
    [STEP_TRY] = {run_try, "s", "cs", false},
    [STEP_FAIL] = {run_fail, "ceee", "e", false},
};

static struct step
step_of(const struct px *px)
{
    return (struct step){head_of(px, 1), px->arg_count - STEP_HEAD_COUNT,
                         px->args + STEP_HEAD_COUNT};
}

static enum status
run_step(struct frame *f, const struct px *px)
{
    TRY(waiter_progress(STEPS_OF_OPERATION, f->diag));
    return kinds[head_of(px, 0)].run(f, step_of(px));
}

/* The arena is new for each call, so that its growth depends on the row alone. */
static enum status
run_body(struct frame *f, const struct px *body)
{
    struct arena *outer = f->ex->cx->arena;
    arena_init(&f->arena);
    UNUSED(arena_new(&f->arena, char));
    f->empty = arena_mark(&f->arena);
    f->ex->cx->arena = &f->arena;
    enum status status = run_step(f, body);
    f->ex->cx->arena = outer;
    f->diag->whole = NULL; /* such texts may lie in the arena */
    arena_deinit(&f->arena);
    return status;
}

/* func_fn. A key program runs for one row. */
static enum status
run_call(struct func_call *call, const struct vector *args, unsigned count,
         struct vector *result)
{
    ASSERT(count == 1);
    unsigned last = call->arg_count - 1;
    struct frame f = {.ex = CONTAINER_OF(call->cx, struct key_machine, cx)->ex,
                      .diag = call->diag,
                      .variables = {.row_count = 1,
                                    .column_count = last,
                                    .columns = arena_array(call->arena, struct vector, last)},
                      .bytes = arena_array(call->arena, struct buf, last)};
    struct value value;
    for (unsigned i = 0; i < last; i++) {
        vector_init(&f.variables.columns[i], args[i].type, 1, call->arena);
        vector_nulls(&f.variables.columns[i], 1, call->arena);
        vector_get(&args[i], 0, &value);
        set_variable(&f, i, value);
    }
    vector_get(&args[last], 0, &value);
    enum status status = run_body(&f, (const struct px *)(const void *)value.bytes.data);
    vector_get(&f.variables.columns[last - 1], 0, &value);
    if (value.is_null) {
        vector_nulls(result, 1, call->arena);
    } else if (call->result_type->physical == PHYSICAL_BYTES) {
        value.bytes = arena_copy(call->arena, value.bytes);
    }
    vector_set(result, 0, &value);
    for (unsigned i = 0; i < last; i++) {
        buf_deinit(&f.bytes[i]);
    }
    return status;
}

/* ---- reading ---- */

static const struct func call_of_steps = {.name = "key_step", .run = run_call};

static bool
reads_variables_only(const struct px *px, unsigned variable_count)
{
    bool good = px->func != &key_step && px->type != NULL;
    for (unsigned i = 0; i < px->slot_count; i++) {
        good &= px->slots[i] < variable_count;
    }
    return good;
}

static bool
is_statement(const struct px *px, unsigned variable_count)
{
    if (px->func != &key_step) {
        return false;
    }
    const struct step step = step_of(px);
    const char *shape = kinds[head_of(px, 0)].shape, *more = kinds[head_of(px, 0)].more;
    bool good = !kinds[head_of(px, 0)].names_variable || step.no < variable_count;
    for (unsigned i = 0; good && i < step.count; i++, shape++) {
        shape = *shape != '\0' ? shape : more;
        good = *shape == 's'   ? is_statement(step.args[i], variable_count)
               : *shape == 'e' ? reads_variables_only(step.args[i], variable_count)
                               : *shape == 'c' && step.args[i]->kind == EXPR_CONST &&
                                     step.args[i]->type == TYPE_TEXT;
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
    const struct step step = step_of(px);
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
    if (head_of(px, 0) != STEP_CALL) {
        return head_of(px, 0) < STEP_KIND_COUNT;
    }
    if (step.count < 2 || !is_statement(step.args[0], step.count - 1)) {
        return false;
    }
    /* The body becomes the last argument: a constant whose bytes are the statement. */
    struct px *body = arena_new(arena, struct px);
    *body = (struct px){.kind = EXPR_CONST, .type = TYPE_BYTEA, .physical = PHYSICAL_BYTES};
    body->constant.bytes = slice_make(step.args[0], sizeof(struct px));
    memmove(px->args, step.args + 1, (step.count - 1) * sizeof(struct px *));
    px->args[step.count - 1] = body;
    px->arg_count = step.count;
    px->func = &call_of_steps;
    px_note_slots(arena, px);
    return true;
}
