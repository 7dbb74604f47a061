/* call.c: what the functions of this folder share. SPDX-License-Identifier: Apache-2.0 */
#include "sql/context.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/numeric.h"

#define LARGE_BYTES 4096 /* whose making takes time */
#define BYTES_A_STEP 4

/* Most functions read all of their arguments, and each row of a batch may borrow the same long
 * one. */
static size_t
bytes_of(const struct type *const *types, const struct value *values, unsigned count)
{
    size_t bytes = 0;
    for (unsigned i = 0; i < count; i++) {
        if (types[i]->physical == PHYSICAL_BYTES && !values[i].is_null) {
            bytes += values[i].bytes.size;
        }
    }
    return bytes;
}

/* One of `row` and `typed` is there. */
static enum status
run_rows(FUNC_PARAMETERS, unsigned arg_count, func_row_fn row, func_typed_row_fn typed)
{
    struct value few[FUNC_ARGS_DECLARED_MAX], out;
    const struct type *few_types[FUNC_ARGS_DECLARED_MAX];
    bool is_few = arg_count <= ARRAY_SIZE(few);
    struct value *values = is_few ? few : arena_array(call->arena, struct value, arg_count);
    const struct type **types =
        is_few ? few_types : arena_array(call->arena, const struct type *, arg_count);
    for (unsigned a = 0; a < arg_count; a++) {
        types[a] = args[a].type;
        if (args[a].is_constant) {
            vector_get(&args[a], 0, &values[a]);
        }
    }
    EACH_ROW(i)
    {
        for (unsigned a = 0; a < arg_count; a++) {
            if (!args[a].is_constant) {
                vector_get(&args[a], i, &values[a]);
            }
        }
        out = (struct value){0};
        TRY(row != NULL ? row(call, values, &out) : typed(call, types, values, &out));
        (void)waiter_pass(bytes_of(types, values, arg_count)); /* the next line looks */
        TRY(func__row_done(call, ROW_STEPS));
        if (out.is_null) {
            (void)vector_nulls(result, count, call->arena);
        }
        vector_set(result, i, &out);
    }
    return STATUS_OK;
}

enum status
func__run_rows(FUNC_PARAMETERS, unsigned arg_count, func_row_fn row)
{
    return run_rows(call, args, count, result, arg_count, row, NULL);
}

enum status
func__run_typed_rows(FUNC_PARAMETERS, unsigned arg_count, func_typed_row_fn row)
{
    return run_rows(call, args, count, result, arg_count, NULL, row);
}

void
func__set_null(struct func_call *call, struct vector *result, unsigned row, unsigned count)
{
    struct value null = {.is_null = true};
    (void)vector_nulls(result, count, call->arena);
    vector_set(result, row, &null);
}

enum status
func__out_of_range(struct func_call *call, const char *type)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                     "%s out of range", type);
}

enum status
func__division_by_zero(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DIVISION_BY_ZERO, "division by zero");
}

enum status
func__unsupported(struct func_call *call, const char *what)
{
    return diag_fail(call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s is not supported here", what);
}

enum status
func__report_i16(struct func_call *call, bool zero)
{
    UNUSED(zero);
    return func__out_of_range(call, "smallint");
}
enum status
func__report_i32(struct func_call *call, bool zero)
{
    UNUSED(zero);
    return func__out_of_range(call, "integer");
}
enum status
func__report_i64(struct func_call *call, bool zero)
{
    UNUSED(zero);
    return func__out_of_range(call, "bigint");
}
enum status
func__report_float(struct func_call *call, bool zero)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                     "value out of range: %s", zero ? "underflow" : "overflow");
}

enum status
func__check_room(const struct func_call *call, const struct arena *arena, size_t size)
{
    if (UNLIKELY(size >= LARGE_BYTES && waiter_work(size / BYTES_A_STEP))) {
        return waiter_report_work(call->diag);
    }
    if (UNLIKELY(size >= LARGE_BYTES && !memory_has_room(size))) {
        return memory_report(call->diag);
    }
    uint64_t limit = call->cx == NULL ? 0 : call->cx->memory_limit_bytes;
    return limit != 0 && arena->used_bytes + size > limit ? sql_out_of_memory(call->cx)
                                                          : STATUS_OK;
}

enum status
func__keep_text(struct func_call *call, const struct buf *text, struct slice *out)
{
    TRY(func__check_room(call, call->arena, text->size));
    *out = arena_copy(call->arena, buf_slice(text));
    return func__row_done(call, ROW_STEPS);
}

enum status
func__take_text(struct func_call *call, enum status status, struct buf *text, struct value *out)
{
    if (status == STATUS_OK) {
        status = func__keep_text(call, text, &out->bytes);
    }
    buf_deinit(text);
    return status;
}

enum status
func__invalid(struct func_call *call, const char *message)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "%s",
                     message);
}

enum status
func__data_exception(struct func_call *call, const char *message)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATA_EXCEPTION, "%s", message);
}

struct slice
func__text(struct func_call *call, const char *text)
{
    return arena_copy(call->arena, slice_from_text(text));
}

enum status
func__numeric_result(struct func_call *call, const struct numeric *n, struct value *out)
{
    return numeric_encode(n, call->arena, &out->bytes, call->diag);
}
