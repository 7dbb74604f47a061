/* array_set.c: arrays with a part of them changed: UPDATE .. SET a[2] = 5, a[1:2] = '{1,2}'.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/context.h"
#include "sql/func/array/array_copy.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"

/* A box of elements: of each dimension the first subscript and the last. */
struct box {
    unsigned dimensions;
    int64_t low[ARRAY_DIMENSIONS_MAX], high[ARRAY_DIMENSIONS_MAX];
};

static enum status
refuse(struct func_call *call, const char *message)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR, "%s", message);
}

static bool
is_in_box(const struct box *box, const int64_t *at)
{
    bool inside = true;
    for (unsigned i = 0; i < box->dimensions; i++) {
        inside &= at[i] >= box->low[i] && at[i] <= box->high[i];
    }
    return inside;
}

/* The shape that holds the array and the box. Only an array of one dimension grows. */
static enum status
grown_shape(struct func_call *call, const struct array *array, const struct box *box,
            struct array_shape *out)
{
    uint64_t count = 1;
    if (array->shape.dimensions != 0 && array->shape.dimensions != box->dimensions) {
        return refuse(call, "wrong number of array subscripts");
    }
    out->dimensions = box->dimensions;
    for (unsigned i = 0; i < box->dimensions; i++) {
        int64_t low = box->low[i], high = box->high[i];
        if (array->shape.dimensions > 0) {
            int64_t last = (int64_t)array->shape.lower[i] + array->shape.sizes[i] - 1;
            bool grows = low < array->shape.lower[i] || high > last;
            if (grows && box->dimensions > 1) {
                return refuse(call, "array subscript out of range");
            }
            low = MIN(low, array->shape.lower[i]);
            high = MAX(high, last);
        }
        count = MIN(count * (uint64_t)(high - low + 1), (uint64_t)ARRAY_ELEMENTS_MAX + 1);
        TRY(array_check_count(count, call->diag));
        out->lower[i] = (int32_t)low;
        out->sizes[i] = (int32_t)(high - low + 1);
    }
    return STATUS_OK;
}

/* The next place in order, the last subscript running fastest. */
static void
step(const struct array_shape *shape, int64_t *at)
{
    for (unsigned i = shape->dimensions; i-- > 0;) {
        if (++at[i] < (int64_t)shape->lower[i] + shape->sizes[i]) {
            return;
        }
        at[i] = shape->lower[i];
    }
}

static struct value
old_element(struct array *array, const int64_t *at)
{
    int32_t subscripts[ARRAY_DIMENSIONS_MAX];
    uint32_t offset;
    struct value value = {.is_null = true};
    for (unsigned i = 0; i < array->shape.dimensions; i++) {
        subscripts[i] = (int32_t)at[i];
    }
    if (array_offset(&array->shape, subscripts, array->shape.dimensions, &offset)) {
        array_seek(array, offset);
        (void)array_next(array, &value);
    }
    return value;
}

/* In the box come the new elements, one after the other, or the one value. */
static enum status
fill(struct func_call *call, struct array *array, const struct box *box, struct array *elements,
     const struct value *one, struct value *out)
{
    struct array_shape shape = {0};
    struct array_builder builder;
    int64_t at[ARRAY_DIMENSIONS_MAX];
    TRY(grown_shape(call, array, box, &shape));
    uint32_t count = 1;
    for (unsigned i = 0; i < shape.dimensions; i++) {
        at[i] = shape.lower[i];
        count *= (uint32_t)shape.sizes[i];
    }
    array_begin(&builder, array->element);
    enum status status = STATUS_OK;
    for (uint32_t n = 0; n < count && status == STATUS_OK; n++, step(&shape, at)) {
        struct value value;
        bool is_new = is_in_box(box, at);
        if (!is_new) {
            value = old_element(array, at);
        } else if (elements == NULL) {
            value = *one;
        } else if (!array_next(elements, &value)) {
            status = refuse(call, "source array too small");
            break;
        }
        array_add(&builder, &value);
        status = waiter_work(ROW_STEPS)
                     ? waiter_report_work(call->diag)
                     : func__check_room(call, call->arena, builder.bytes.size);
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    out->bytes = array_finish_shaped(&builder, &shape, call->arena);
    return STATUS_OK;
}

static struct array
open_whole(const struct type *type, const struct value *whole)
{
    return whole->is_null ? (struct array){.element = type->element_type}
                          : array_open(type, whole->bytes);
}

static enum status
read_subscript(struct func_call *call, const struct value *v, int64_t *out)
{
    *out = v->i32;
    return !v->is_null ? STATUS_OK
                       : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                                   "array subscript in assignment must not be null");
}

/* The array, the element, the subscripts. */
DEFINE_ROWS_OF(array_set_element, call->arg_count)
{
    const struct array_edit edit = {ARRAY_SET_ELEMENT, types[0], v[1], &v[2],
                                    call->arg_count - 2};
    struct value whole = v[0];
    bool is_done;
    TRY(func__edit_array(call, &edit, &whole, out, &is_done));
    if (is_done) {
        return STATUS_OK;
    }
    struct array array = open_whole(types[0], &whole);
    struct box box = {.dimensions = call->arg_count - 2};
    for (unsigned i = 0; i < box.dimensions; i++) {
        TRY(read_subscript(call, &v[2 + i], &box.low[i]));
        box.high[i] = box.low[i];
    }
    return fill(call, &array, &box, NULL, &v[1], out);
}

/* The array, its new elements, which bounds are given (as array_slice() has it), the bounds. */
DEFINE_ROWS_OF(array_set_slice, call->arg_count)
{
    struct array array = open_whole(types[0], &v[0]);
    struct box box = {.dimensions = (call->arg_count - 3) / 2};
    const bool is_lenient = call->cx == NULL || call->cx->database_id == DATABASE_POSTGRES_OID;
    bool is_nothing = v[1].is_null; /* then the array stays as it is */
    for (unsigned i = 0; i < box.dimensions; i++) {
        bool has_low = (v[2].i32 >> (2 * i) & 1) != 0;
        bool has_high = (v[2].i32 >> (2 * i + 1) & 1) != 0;
        if (array.shape.dimensions == 0 && !(has_low && has_high)) {
            (void)refuse(call, "array slice subscript must provide both boundaries");
            diag_detail(call->diag, "When assigning to a slice of an empty array value, slice "
                                    "boundaries must be fully specified.");
            return STATUS_INVALID;
        }
        bool is_there = i < array.shape.dimensions;
        box.low[i] = is_there ? array.shape.lower[i] : 0;
        box.high[i] = is_there ? box.low[i] + array.shape.sizes[i] - 1 : 0;
        TRY(has_low ? read_subscript(call, &v[3 + 2 * i], &box.low[i]) : STATUS_OK);
        TRY(has_high ? read_subscript(call, &v[4 + 2 * i], &box.high[i]) : STATUS_OK);
        const bool may_be_empty = is_lenient || array.shape.dimensions == 0; /* as a[2:1] is */
        if (!v[1].is_null && box.low[i] > box.high[i] + may_be_empty) {
            return refuse(call, "upper bound cannot be less than lower bound");
        }
        is_nothing |= box.low[i] > box.high[i];
    }
    if (is_nothing) {
        *out = v[0].is_null
                   ? (struct value){.bytes = array_empty(types[0]->element_type, call->arena)}
                   : v[0];
        return STATUS_OK;
    }
    for (; box.dimensions < array.shape.dimensions; box.dimensions++) { /* these are whole */
        const unsigned i = box.dimensions;
        box.low[i] = array.shape.lower[i];
        box.high[i] = box.low[i] + array.shape.sizes[i] - 1;
    }
    struct array elements = array_open(types[1], v[1].bytes);
    return fill(call, &array, &box, &elements, NULL, out);
}
