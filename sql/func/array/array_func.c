/* array_func.c: making arrays, joining them, their shape and their texts.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/context.h"
#include "sql/func/array/array_copy.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/func/set_func.h"
#include "sql/func/value_text.h"
#include "sql/types/array_expanded.h"
#include "sql/types/utf8.h"
#include "sql/types/variable_bytes.h"

/* Adds all elements that are left. */
static enum status
copy_elements(struct func_call *call, struct array *from, uint32_t end,
              struct array_builder *to)
{
    struct value value;
    while (from->position < end && array_next(from, &value)) {
        array_add(to, &value);
        TRY(func__check_room(call, call->arena, to->bytes.size));
        if (UNLIKELY(waiter_work(ROW_STEPS))) {
            return waiter_report_work(call->diag);
        }
    }
    return STATUS_OK;
}

/* The array, or what is left of a failed one. */
static enum status
give(struct func_call *call, enum status status, struct array_builder *builder,
     const struct array_shape *shape, struct value *out)
{
    if (status != STATUS_OK) {
        array_abandon(builder);
        return status;
    }
    out->bytes = array_finish_shaped(builder, shape, call->arena);
    return func__row_done(call, ROW_STEPS);
}

/* ---- shape ---- */

DEFINE_ROWS_OF(array_ndims, 1)
{
    struct array array = array_open(types[0], v[0].bytes);
    UNUSED(call);
    out->i32 = (int32_t)array.shape.dimensions;
    out->is_null = out->i32 == 0;
    return STATUS_OK;
}
DEFINE_ROWS_OF(array_dims, 1)
{
    struct array array = array_open(types[0], v[0].bytes);
    struct buf text = BUF_EMPTY;
    for (unsigned i = 0; i < array.shape.dimensions; i++) {
        buf_printf(&text, "[%d:%d]", array.shape.lower[i],
                   array.shape.lower[i] + array.shape.sizes[i] - 1);
    }
    out->is_null = text.size == 0;
    enum status status = func__keep_text(call, &text, &out->bytes);
    buf_deinit(&text);
    return status;
}
/* Of a dimension, from 1; false: there is none. */
static bool
dimension(const struct type *type, const struct value *v, int32_t *size, int32_t *lower)
{
    struct array array = array_open(type, v[0].bytes);
    bool found = v[1].i32 >= 1 && (unsigned)v[1].i32 <= array.shape.dimensions;
    *size = found ? array.shape.sizes[v[1].i32 - 1] : 0;
    *lower = found ? array.shape.lower[v[1].i32 - 1] : 0;
    return found;
}
DEFINE_ROWS_OF(array_length, 2)
{
    int32_t lower;
    UNUSED(call);
    out->is_null = !dimension(types[0], v, &out->i32, &lower);
    return STATUS_OK;
}
DEFINE_ROWS_OF(array_lower, 2)
{
    int32_t size;
    UNUSED(call);
    out->is_null = !dimension(types[0], v, &size, &out->i32);
    return STATUS_OK;
}
DEFINE_ROWS_OF(array_upper, 2)
{
    int32_t size, lower;
    UNUSED(call);
    out->is_null = !dimension(types[0], v, &size, &lower);
    out->i32 = lower + size - 1;
    return STATUS_OK;
}
DEFINE_ROWS_OF(cardinality, 1)
{
    UNUSED(call);
    out->i32 = (int32_t)array_open(types[0], v[0].bytes).count;
    return STATUS_OK;
}

/* ---- subscripts: a[1], a[2][3]; NULL outside ---- */

DEFINE_ROWS_OF(array_subscript, call->arg_count)
{
    struct array array = array_open(types[0], v[0].bytes);
    int32_t subscripts[ARRAY_DIMENSIONS_MAX];
    unsigned count = call->arg_count - 1;
    uint32_t offset;
    ASSERT(count <= ARRAY_DIMENSIONS_MAX);
    for (unsigned i = 0; i < count; i++) {
        subscripts[i] = v[i + 1].i32;
    }
    if (!array_offset(&array.shape, subscripts, count, &offset)) {
        out->is_null = true;
        return STATUS_OK;
    }
    if (array_is_handle(v[0].bytes)) {
        array_handle_element(types[0], v[0].bytes, offset, out);
        return STATUS_OK;
    }
    const bool may_be_kept = call->cx != NULL && array_is_worth_offsets(&array, offset);
    array_offsets_seek(may_be_kept ? variable_find_array(call->cx->variables, v[0].bytes)
                                   : NULL,
                       &array, offset);
    (void)array_next(&array, out);
    return STATUS_OK;
}

/* a[1:2][:3]: which bounds are given as bits (lower, upper, lower ..), then all of them. What
 * is outside is left out; the result begins with 1. */
DEFINE_ROWS_OF(array_slice, call->arg_count)
{
    struct array array = array_open(types[0], v[0].bytes);
    struct array_shape shape = array.shape;
    int32_t begin[ARRAY_DIMENSIONS_MAX] = {0};
    unsigned count = (call->arg_count - 2) / 2;
    bool empty = count > shape.dimensions || shape.dimensions == 0;
    for (unsigned i = 0; i < shape.dimensions && !empty; i++) {
        int64_t low = shape.lower[i], high = low + shape.sizes[i] - 1;
        if (i < count) {
            bool has_low = (v[1].i32 >> (2 * i) & 1) != 0;
            bool has_high = (v[1].i32 >> (2 * i + 1) & 1) != 0;
            low = has_low ? MAX(low, v[2 + 2 * i].i32) : low;
            high = has_high ? MIN(high, v[3 + 2 * i].i32) : high;
        }
        begin[i] = (int32_t)(low - shape.lower[i]);
        empty = low > high;
        shape.sizes[i] = (int32_t)(high - low + 1);
        shape.lower[i] = 1;
    }
    struct array_builder builder;
    array_begin(&builder, array.element);
    enum status status = STATUS_OK;
    for (uint32_t n = 0; !empty && status == STATUS_OK && n < array.count; n++) {
        uint32_t rest = n;
        bool inside = true;
        for (unsigned i = shape.dimensions; i > 0; i--) {
            int32_t at = (int32_t)(rest % (uint32_t)array.shape.sizes[i - 1]);
            inside &= at >= begin[i - 1] && at < begin[i - 1] + shape.sizes[i - 1];
            rest /= (uint32_t)array.shape.sizes[i - 1];
        }
        if (inside) {
            array_seek(&array, n);
            status = copy_elements(call, &array, n + 1, &builder);
        }
    }
    return give(call, status, &builder, &shape, out);
}

/* ---- joining ---- */

/* The element goes to an end of an array of one dimension, which keeps its lower bound. */
static enum status
add_element(struct func_call *call, const struct type *type, const struct value *whole,
            const struct value *element, bool first, struct value *out)
{
    const struct array_edit edit = {.kind =
                                        first ? ARRAY_PREPEND_ELEMENT : ARRAY_APPEND_ELEMENT,
                                    .type = type,
                                    .value = *element};
    bool is_done;
    struct value stored = *whole;
    TRY(func__edit_array(call, &edit, &stored, out, &is_done));
    if (is_done) {
        return STATUS_OK;
    }
    struct array array = {.element = type->element_type};
    struct array_shape shape = {.dimensions = 1, .sizes = {1}, .lower = {1}};
    if (!whole->is_null) {
        array = array_open(type, stored.bytes);
    }
    if (array.shape.dimensions > 1) {
        return func__data_exception(call, "argument must be empty or one-dimensional array");
    }
    if (array.shape.dimensions == 1) {
        shape = array.shape;
        shape.sizes[0]++;
        if ((int64_t)shape.lower[0] + shape.sizes[0] - 1 > INT32_MAX) {
            return func__out_of_range(call, "integer");
        }
    }
    TRY(array_check_count((uint64_t)shape.sizes[0], call->diag));
    struct array_builder builder;
    array_begin(&builder, array.element);
    if (first) {
        array_add(&builder, element);
    }
    enum status status = copy_elements(call, &array, array.count, &builder);
    if (!first) {
        array_add(&builder, element);
    }
    return give(call, status, &builder, &shape, out);
}
DEFINE_ROWS_OF(array_append_element, 2)
{
    return add_element(call, types[0], &v[0], &v[1], false, out);
}
DEFINE_ROWS_OF(array_prepend_element, 2)
{
    return add_element(call, types[1], &v[1], &v[0], true, out);
}

static enum status
cannot_join(struct func_call *call, const char *detail)
{
    (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                    "cannot concatenate incompatible arrays");
    diag_detail(call->diag, "%s", detail);
    return STATUS_INVALID;
}

/* The second one goes behind the first, or one becomes an element of the other. */
static enum status
joined_shape(struct func_call *call, const struct array_shape *a, const struct array_shape *b,
             struct array_shape *out)
{
    unsigned inner = MIN(a->dimensions, b->dimensions);
    if (MAX(a->dimensions, b->dimensions) - inner > 1) {
        return cannot_join(call,
                           arena_printf(call->arena,
                                        "Arrays of %u and %u dimensions are not compatible for "
                                        "concatenation.",
                                        a->dimensions, b->dimensions));
    }
    bool same = a->dimensions == b->dimensions;
    const struct array_shape *outer = a->dimensions >= b->dimensions ? a : b;
    const struct array_shape *other = outer == a ? b : a;
    for (unsigned i = 1; i < outer->dimensions; i++) {
        unsigned k = same ? i : i - 1;
        if (outer->sizes[i] != other->sizes[k] || outer->lower[i] != other->lower[k]) {
            return cannot_join(call, same ? "Arrays with differing element dimensions are not "
                                            "compatible for concatenation."
                                          : "Arrays with differing dimensions are not "
                                            "compatible for concatenation.");
        }
    }
    *out = *outer;
    out->sizes[0] += same ? other->sizes[0] : 1;
    return STATUS_OK;
}
/* Both NULL: NULL; a NULL array counts as empty. */
DEFINE_ROWS_OF(array_concat, 2)
{
    out->is_null = v[0].is_null && v[1].is_null;
    if (v[0].is_null || v[1].is_null) {
        *out = v[0].is_null ? v[1] : v[0];
        return STATUS_OK;
    }
    struct array a = array_open(types[0], v[0].bytes), b = array_open(types[1], v[1].bytes);
    if (a.count == 0 || b.count == 0) {
        *out = a.count == 0 ? v[1] : v[0];
        return STATUS_OK;
    }
    const struct array_edit edit = {
        .kind = ARRAY_APPEND_ARRAY, .type = types[0], .value = v[1]};
    bool is_done;
    TRY(func__check_room(call, call->arena, v[0].bytes.size + v[1].bytes.size));
    TRY(func__edit_array(call, &edit, &(struct value){.bytes = v[0].bytes}, out, &is_done));
    if (is_done) {
        return STATUS_OK;
    }
    struct array_shape shape;
    TRY(joined_shape(call, &a.shape, &b.shape, &shape));
    TRY(array_check_count((uint64_t)a.count + b.count, call->diag));
    struct array_builder builder;
    array_begin(&builder, a.element);
    enum status status = copy_elements(call, &a, a.count, &builder);
    if (status == STATUS_OK) {
        status = copy_elements(call, &b, b.count, &builder);
    }
    return give(call, status, &builder, &shape, out);
}

DEFINE_ROWS_OF(trim_array, 2)
{
    struct array array = array_open(types[0], v[0].bytes);
    struct array_shape shape = array.shape;
    int32_t length = shape.dimensions > 0 ? shape.sizes[0] : 0;
    if (v[1].i32 < 0 || v[1].i32 > length) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                         "number of elements to trim must be between 0 and %d", length);
    }
    struct array_builder builder;
    array_begin(&builder, array.element);
    shape.sizes[0] -= v[1].i32;
    for (unsigned i = 0; i < shape.dimensions; i++) {
        shape.lower[i] = 1;
    }
    uint32_t kept = length == 0 ? 0 : array.count / (uint32_t)length * (uint32_t)shape.sizes[0];
    enum status status = copy_elements(call, &array, kept, &builder);
    return give(call, status, &builder, &shape, out);
}

/* array_fill(value, sizes, lower bounds) */
DEFINE_ROWS_OF(array_fill, call->arg_count)
{
    struct array_shape shape = {0};
    bool has_lower = call->arg_count == 3;
    if (v[1].is_null || (has_lower && v[2].is_null)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "dimension array or low bound array cannot be null");
    }
    struct array sizes = array_open(types[1], v[1].bytes);
    struct array lower = has_lower ? array_open(types[2], v[2].bytes) : (struct array){0};
    if (sizes.shape.dimensions > 1 || lower.shape.dimensions > 1) {
        (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                        "wrong number of array subscripts");
        diag_detail(call->diag, "Dimension array must be one dimensional.");
        return STATUS_INVALID;
    }
    if (sizes.count > ARRAY_DIMENSIONS_MAX) {
        return diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "number of array dimensions (%u) exceeds the maximum allowed (%d)",
                         sizes.count, ARRAY_DIMENSIONS_MAX);
    }
    if (has_lower && lower.count != sizes.count) {
        (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                        "wrong number of array subscripts");
        diag_detail(call->diag, "Low bound array has different size than dimensions array.");
        return STATUS_INVALID;
    }
    uint64_t count = sizes.count > 0;
    struct value size = {0}, bound = {.i32 = 1};
    while (array_next(&sizes, &size)) {
        if (has_lower) {
            (void)array_next(&lower, &bound);
        }
        if (size.is_null || bound.is_null || size.i32 < 0) {
            return size.i32 < 0 && !size.is_null
                       ? array_check_count(UINT64_MAX, call->diag)
                       : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                                   "dimension values cannot be null");
        }
        shape.sizes[shape.dimensions] = size.i32;
        shape.lower[shape.dimensions++] = bound.i32;
        count = MIN(count * (uint64_t)size.i32, (uint64_t)ARRAY_ELEMENTS_MAX + 1);
    }
    TRY(array_check_count(count, call->diag));
    struct array_builder builder;
    enum status status = STATUS_OK;
    array_begin(&builder, types[0]);
    for (uint64_t i = 0; i < count && status == STATUS_OK; i++) {
        array_add(&builder, &v[0]);
        status = func__check_room(call, call->arena, builder.bytes.size);
    }
    return give(call, status, &builder, &shape, out);
}

/* ---- texts ---- */

static enum status
join_texts(struct func_call *call, const struct type *type, struct slice bytes,
           struct slice separator, const struct slice *null_text, struct value *out)
{
    struct array array = array_open(type, bytes);
    struct buf text = BUF_EMPTY;
    struct value value;
    bool any = false;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && array_next(&array, &value)) {
        if (value.is_null && null_text == NULL) {
            continue;
        }
        if (any) {
            buf_append(&text, separator.data, separator.size);
        }
        any = true;
        if (value.is_null) {
            buf_append(&text, null_text->data, null_text->size);
        } else {
            status = value_show(call->cx, array.element, &value, &text);
        }
        if (status == STATUS_OK) {
            status = func__check_room(call, call->arena, text.size);
        }
    }
    if (status == STATUS_OK) {
        status = func__keep_text(call, &text, &out->bytes);
    }
    buf_deinit(&text);
    return status;
}
DEFINE_ROWS_OF(array_to_string, 2)
{
    return join_texts(call, types[0], v[0].bytes, v[1].bytes, NULL, out);
}
DEFINE_ROWS_OF(array_to_string_null, 3)
{
    out->is_null = v[0].is_null || v[1].is_null;
    if (out->is_null) {
        return STATUS_OK;
    }
    return join_texts(call, types[0], v[0].bytes, v[1].bytes, v[2].is_null ? NULL : &v[2].bytes,
                      out);
}

/* The next part of `rest`; false after the last one. */
static bool
next_part(struct slice *rest, const struct value *separator, struct slice *part)
{
    if (rest->data == NULL) {
        return false;
    }
    size_t size = rest->size;
    const uint8_t *next = NULL;
    if (separator->is_null) { /* character by character */
        size = MIN(utf8_size(rest->data[0]), rest->size);
        next = size < rest->size ? rest->data + size : NULL;
    } else if (separator->bytes.size > 0) {
        const uint8_t *at = func__find(*rest, separator->bytes);
        size = at != NULL ? (size_t)(at - rest->data) : size;
        next = at != NULL ? at + separator->bytes.size : NULL;
    }
    *part = slice_make(rest->data, size);
    *rest = next != NULL ? slice_make(next, rest->size - (size_t)(next - rest->data))
                         : slice_make(NULL, 0);
    return true;
}

static enum status
split(struct func_call *call, const struct value *v, const struct value *null_text,
      struct value *out)
{
    out->is_null = v[0].is_null;
    if (out->is_null) {
        return STATUS_OK;
    }
    struct array_builder builder;
    struct slice rest = v[0].bytes.size > 0 ? v[0].bytes : slice_make(NULL, 0), part;
    enum status status = STATUS_OK;
    array_begin(&builder, TYPE_TEXT);
    while (status == STATUS_OK && next_part(&rest, &v[1], &part)) {
        struct value value = {.bytes = part};
        value.is_null =
            null_text != NULL && !null_text->is_null && slice_equal(part, null_text->bytes);
        array_add(&builder, &value);
        status = UNLIKELY(waiter_work(ROW_STEPS))
                     ? waiter_report_work(call->diag)
                     : func__check_room(call, call->arena, builder.bytes.size);
    }
    const struct array_shape shape = {
        .dimensions = 1, .sizes = {(int32_t)builder.count}, .lower = {1}};
    return give(call, status, &builder, &shape, out);
}
DEFINE_ROWS(string_to_array, 2)
{
    return split(call, v, NULL, out);
}
DEFINE_ROWS(string_to_array_null, 3)
{
    return split(call, v, &v[2], out);
}

enum status
string_to_table(SET_PARAMETERS)
{
    if (call->state == NULL) {
        struct func_call lasting = call->call;
        struct value parts = {0};
        lasting.arena = lasting.state_arena;
        TRY(split(&lasting, call->args, lasting.arg_count > 2 ? &call->args[2] : NULL, &parts));
        set__start_elements(call, TYPE_TEXT_ARRAY,
                            parts.is_null ? array_empty(TYPE_TEXT, lasting.arena)
                                          : parts.bytes);
    }
    return set__next_elements(call, result, count_out);
}

/* ARRAY[..]::oidvector or int2vector: the same elements, numbered from 0. */
DEFINE_ROWS_OF(vector_of_array, 1)
{
    struct array array = array_open(types[0], v[0].bytes);
    if (array.shape.dimensions > 1 || array.nulls != NULL) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "array is not a valid %s", call->result_type->name);
    }
    struct array_builder builder;
    array_begin(&builder, array.element);
    for (struct value element; array_next(&array, &element);) {
        array_add(&builder, &element);
    }
    array.shape.lower[0] = 0;
    out->bytes = array_finish_shaped(&builder, &array.shape, call->arena);
    return STATUS_OK;
}
