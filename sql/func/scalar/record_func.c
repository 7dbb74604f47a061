/* record_func.c: rows as values: made, taken apart, tested and compared.
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/record.h"

static enum status
finish(struct func_call *call, struct record_builder *builder, struct value *out)
{
    return record_finish(builder, func__check_room(call, call->arena, builder->bytes.size),
                         call->arena, &out->bytes, call->diag);
}

/* Returns -1 for an empty text, and at the end of the array. */
static int32_t
next_typmod(struct array *typmods)
{
    struct value digits;
    if (!array_next(typmods, &digits) || digits.bytes.size == 0) {
        return -1;
    }
    int32_t typmod = 0;
    for (size_t i = 0; i < digits.bytes.size; i++) {
        typmod = typmod * 10 + (digits.bytes.data[i] - '0');
    }
    return typmod;
}

/* Arguments: the names of the fields, which their typmods may follow, then their values. */
DEFINE_ROWS_OF(row_make, call->arg_count)
{
    struct array names = array_open(types[0], v[0].bytes);
    struct record_builder builder;
    struct value name;
    size_t size = 0;
    for (unsigned i = 1; i < call->arg_count; i++) {
        size += !v[i].is_null && types[i]->physical == PHYSICAL_BYTES ? v[i].bytes.size : 0;
    }
    TRY(func__check_room(call, call->arena, size));
    struct array typmods = {0};
    if (names.count >= call->arg_count) {
        typmods = names;
        array_seek(&typmods, call->arg_count - 1);
    }
    record_begin(&builder, call->result_type);
    for (unsigned i = 1; i < call->arg_count && array_next(&names, &name); i++) {
        bool is_literal = types[i] == TYPE_UNKNOWN;
        record_add(&builder,
                   &(struct record_field){name.bytes, is_literal ? TYPE_TEXT : types[i],
                                          next_typmod(&typmods), v[i], is_literal});
    }
    return finish(call, &builder, out);
}

/* Of the side of an outer join that may have no row: then it is NULL. */
DEFINE_ROWS_OF(row_of_join, call->arg_count)
{
    out->is_null = true;
    for (unsigned i = 1; i < call->arg_count; i++) {
        out->is_null &= v[i].is_null;
    }
    return out->is_null ? STATUS_OK : row_make_row(call, types, v, out);
}

/* Field number v[1], from 0. v[2] is its name. */
DEFINE_ROWS_OF(record_field, 3)
{
    struct record record = record_open(types[0], v[0].bytes);
    struct record_field field = {0};
    int32_t left = v[1].i32;
    while (left >= 0 && record_next(&record, &field)) {
        left--;
    }
    const struct type *wanted = call->result_type; /* the sides of a UNION may differ */
    if (left >= 0 || (field.type != wanted && (field.type->oid != wanted->oid ||
                                               type_has_retyped_field(field.type, wanted)))) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "attribute %lld has wrong type", (long long)v[1].i32 + 1);
    }
    *out = field.value;
    return STATUS_OK;
}

/* The composite value v[0] in the result's type. With three arguments, field number v[1]
 * becomes v[2]. */
DEFINE_ROWS_OF(record_copy, call->arg_count)
{
    struct record record =
        record_open(types[0], v[0].is_null ? slice_from_text("") : v[0].bytes);
    struct record_builder builder;
    struct record_field field;
    record_begin(&builder, call->result_type);
    while (record_next(&record, &field)) {
        if (call->arg_count == 3 && builder.count == v[1].u32) {
            field.value = v[2];
        }
        record_add(&builder, &field);
    }
    return finish(call, &builder, out);
}

/* IS NULL if v[1], else IS NOT NULL. A row that is partly NULL is neither. */
DEFINE_ROWS_OF(record_null_test, 2)
{
    UNUSED(call);
    bool wanted = v[1].b != 0;
    out->b = !v[0].is_null || wanted;
    if (!v[0].is_null) {
        struct record record = record_open(types[0], v[0].bytes);
        struct record_field field;
        while (out->b && record_next(&record, &field)) {
            out->b = field.value.is_null == wanted;
        }
    }
    return STATUS_OK;
}

/* As value_compare(), but rows of different shapes are an error. */
static enum status
compare(struct func_call *call, const struct type *const *types, const struct value *v,
        int *order_out)
{
    struct record left = record_open(types[0], v[0].bytes),
                  right = record_open(types[1], v[1].bytes);
    struct record_field x, y;
    bool same_count = left.left == right.left;
    *order_out = 0;
    for (unsigned no = 1; *order_out == 0 && record_next(&left, &x) && record_next(&right, &y);
         no++) {
        if (x.type != y.type) {
            return diag_fail(
                call->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                "cannot compare dissimilar column types %s and %s at record column %u",
                x.type->sql_name, y.type->sql_name, no);
        }
        *order_out = x.value.is_null || y.value.is_null
                         ? x.value.is_null - y.value.is_null
                         : value_compare(x.type, &x.value, &y.value);
    }
    return *order_out != 0 || same_count
               ? STATUS_OK
               : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                           "cannot compare record types with different numbers of columns");
}

#define COMPARE_RECORDS(name, TEST)                                                            \
    DEFINE_ROWS_OF(name, 2)                                                                    \
    {                                                                                          \
        int order;                                                                             \
        TRY(compare(call, types, v, &order));                                                  \
        out->b = order TEST;                                                                   \
        return STATUS_OK;                                                                      \
    }
COMPARE_RECORDS(record_eq, == 0)
COMPARE_RECORDS(record_ne, != 0)
COMPARE_RECORDS(record_lt, < 0)
COMPARE_RECORDS(record_le, <= 0)
COMPARE_RECORDS(record_gt, > 0)
COMPARE_RECORDS(record_ge, >= 0)
