/* array.c: see array.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/array.h"
#include "base/errors.h"
#include "base/wait.h"
#include "storage/value/tuple_sized.h"

void
array_open_at(const struct type *type, struct slice bytes, struct array *array)
{
    const uint8_t *at = bytes.data + ARRAY_EMPTY_BYTES;
    *array = (struct array){.element = type->element_type};
    array->shape.dimensions = bytes.data[0];
    array->count = array->shape.dimensions > 0;
    for (unsigned i = 0; i < array->shape.dimensions; i++, at += ARRAY_DIMENSION_BYTES) {
        array->shape.sizes[i] = (int32_t)get_u32(at);
        array->shape.lower[i] = (int32_t)get_u32(at + 4);
        array->count *= (uint32_t)array->shape.sizes[i];
    }
    if ((bytes.data[ARRAY_FLAGS_AT] & ARRAY_FLAG_NULLS) != 0) {
        array->nulls = at;
        at += (array->count + 7U) / 8U;
    }
    array->at = at;
}

struct array
array_open(const struct type *type, struct slice bytes)
{
    struct array array;
    array_open_at(type, bytes, &array);
    return array;
}

static struct slice
next_bytes(struct array *array)
{
    size_t size = column_kind_size(array->element->column_kind);
    if (size == 0) {
        return read_sized(&array->at);
    }
    struct slice bytes = slice_make(array->at, size);
    array->at += size;
    return bytes;
}

static bool
is_null_at(const struct array *array, uint32_t position)
{
    return array->nulls != NULL &&
           ((unsigned)array->nulls[position / 8] >> (position % 8) & 1U) != 0;
}

bool
array_next(struct array *array, struct value *out)
{
    if (array->position >= array->count) {
        return false;
    }
    struct column_value column = {.is_null = is_null_at(array, array->position++)};
    if (!column.is_null) {
        column.bytes = next_bytes(array);
    }
    value_from_column(array->element, &column, out);
    return true;
}

void
array_seek(struct array *array, uint32_t position)
{
    ASSERT(position >= array->position && position <= array->count);
    unsigned size = column_kind_size(array->element->column_kind);
    if (size != 0 && array->nulls == NULL) {
        array->at += (size_t)size * (position - array->position);
        array->position = position;
    }
    for (; array->position < position; array->position++) {
        if (!is_null_at(array, array->position)) {
            (void)next_bytes(array);
        }
    }
}

bool
array_offset(const struct array_shape *shape, const int32_t *subscripts, unsigned count,
             uint32_t *offset_out)
{
    *offset_out = 0;
    if (count != shape->dimensions || count == 0) {
        return false;
    }
    for (unsigned i = 0; i < count; i++) {
        int64_t at = (int64_t)subscripts[i] - shape->lower[i];
        if (at < 0 || at >= shape->sizes[i]) {
            return false;
        }
        *offset_out = *offset_out * (uint32_t)shape->sizes[i] + (uint32_t)at;
    }
    return true;
}

/* ---- making one ---- */

void
array_begin(struct array_builder *builder, const struct type *element)
{
    *builder = (struct array_builder){.element = element};
}

void
array_add(struct array_builder *builder, const struct value *value)
{
    uint8_t scratch[16];
    struct column_value column;
    if (builder->count % 8 == 0) {
        buf_u8(&builder->nulls, 0);
    }
    value_to_column(builder->element, value, scratch, &column);
    if (column.is_null) {
        builder->nulls.data[builder->count / 8] |= (uint8_t)(1U << (builder->count % 8));
        builder->has_null = true;
    } else {
        if (column_kind_size(builder->element->column_kind) == 0) {
            buf_varint(&builder->bytes, column.bytes.size);
        }
        buf_append(&builder->bytes, column.bytes.data, column.bytes.size);
    }
    builder->count++;
}

void
array_abandon(struct array_builder *builder)
{
    buf_deinit(&builder->bytes);
    buf_deinit(&builder->nulls);
}

struct slice
array_empty(const struct type *element, struct arena *arena)
{
    const uint8_t bytes[ARRAY_EMPTY_BYTES] = {0, 0, (uint8_t)element->column_kind};
    return arena_copy(arena, slice_make(bytes, ARRAY_EMPTY_BYTES));
}

size_t
array_header_size(const struct array_shape *shape)
{
    return ARRAY_EMPTY_BYTES + ARRAY_DIMENSION_BYTES * (size_t)shape->dimensions;
}

void
array_put_header(uint8_t *bytes, const struct type *element, const struct array_shape *shape,
                 bool has_null)
{
    uint8_t *at = bytes + ARRAY_EMPTY_BYTES;
    bytes[0] = (uint8_t)shape->dimensions;
    bytes[ARRAY_FLAGS_AT] = has_null ? ARRAY_FLAG_NULLS : 0;
    bytes[2] = (uint8_t)element->column_kind;
    for (unsigned i = 0; i < shape->dimensions; i++, at += ARRAY_DIMENSION_BYTES) {
        put_u32(at, (uint32_t)shape->sizes[i]);
        put_u32(at + 4, (uint32_t)shape->lower[i]);
    }
}

struct slice
array_finish_shaped(struct array_builder *builder, const struct array_shape *shape,
                    struct arena *arena)
{
    const struct type *element = builder->element;
    if (builder->count == 0) {
        array_abandon(builder);
        return array_empty(element, arena);
    }
    size_t null_bytes = builder->has_null ? builder->nulls.size : 0;
    size_t size = array_header_size(shape) + null_bytes;
    uint8_t *bytes = arena_alloc(arena, size + builder->bytes.size);
    uint8_t *at = bytes + array_header_size(shape);
    array_put_header(bytes, element, shape, builder->has_null);
    if (null_bytes > 0) {
        memcpy(at, builder->nulls.data, null_bytes);
    }
    if (builder->bytes.size > 0) {
        memcpy(at + null_bytes, builder->bytes.data, builder->bytes.size);
    }
    size += builder->bytes.size;
    array_abandon(builder);
    return slice_make(bytes, size);
}

struct slice
array_finish(struct array_builder *builder, struct arena *arena)
{
    const struct array_shape shape = {
        .dimensions = 1, .sizes = {(int32_t)builder->count}, .lower = {1}};
    return array_finish_shaped(builder, &shape, arena);
}

enum status
array_check_count(uint64_t count, struct diag *diag)
{
    return count <= ARRAY_ELEMENTS_MAX
               ? STATUS_OK
               : diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                           "array size exceeds the maximum allowed (%u)", ARRAY_ELEMENTS_MAX);
}
