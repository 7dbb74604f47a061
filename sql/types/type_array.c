/* type_array.c: arrays, and the vectors of the catalogs: arrays from 0 whose text is "1 2".
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "base/wait.h"
#include "sql/types/array.h"
#include "sql/types/number_text.h"
#include "sql/types/type_internal.h"

#define ELEMENT_STEPS 4

/* ---- text ---- */

static enum status
read_element(void *arg, const struct type *type, struct slice text, struct arena *arena,
             struct value *out, struct diag *diag)
{
    const struct styled_text *whole = arg;
    const struct styled_text source = {type, whole->typmod, text, whole->style};
    return value_from_styled_text(&source, arena, out, diag);
}

static enum status
array_read(const struct styled_text *source, struct arena *arena, struct value *out,
           struct diag *diag)
{
    struct styled_text copy = *source;
    return array_read_with(source->type, source->text, read_element, &copy, arena, &out->bytes,
                           diag);
}

static enum status
show_element(void *arg, const struct type *type, const struct value *value, struct buf *out)
{
    const struct text_style *const *style = arg;
    value_to_styled_text(type, value, *style, out);
    return STATUS_OK;
}

static void
array_show(const struct type *type, const struct value *value, const struct text_style *style,
           struct buf *out)
{
    enum status status = array_show_with(type, value->bytes, show_element, &style, out);
    ASSERT(status == STATUS_OK);
}

/* ---- the wire's binary form, that of PostgreSQL's array_send(): dimensions, has-NULL flag,
 * element type; per dimension size and lower bound; per element its size (-1: NULL) and its own
 * binary form ---- */

static enum status
array_send(const struct type *type, const struct value *value, const struct encoding_map *map,
           struct buf *out, struct diag *diag)
{
    struct array array = array_open(type, value->bytes);
    buf_be32(out, array.shape.dimensions);
    buf_be32(out, array.nulls != NULL);
    buf_be32(out, array.element->oid);
    for (unsigned i = 0; i < array.shape.dimensions; i++) {
        buf_be32(out, (uint32_t)array.shape.sizes[i]);
        buf_be32(out, (uint32_t)array.shape.lower[i]);
    }
    struct value element;
    while (array_next(&array, &element)) {
        size_t start = out->size;
        buf_be32(out, SIZE_OF_NULL);
        if (!element.is_null) {
            TRY(value_send(array.element, &element, map, out, diag));
            put_be32(out->data + start, (uint32_t)(out->size - start - 4));
        }
    }
    return STATUS_OK;
}

static enum status
receive_shape(const struct type *type, struct reader *reader, struct array_shape *shape,
              uint64_t *count_out, struct diag *diag)
{
    const struct type *wanted = type->element_type;
    uint32_t dimensions = read_be32(reader), flags = read_be32(reader);
    uint32_t sent = read_be32(reader);
    if (reader->failed) {
        return type__short_binary(slice_make("", 1), diag);
    }
    if ((int32_t)dimensions < 0 || dimensions > ARRAY_DIMENSIONS_MAX) {
        return (int32_t)dimensions < 0
                   ? diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                               "invalid number of dimensions: %d", (int32_t)dimensions)
                   : diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                               "number of array dimensions (%u) exceeds the maximum allowed "
                               "(%d)",
                               dimensions, ARRAY_DIMENSIONS_MAX);
    }
    if (flags > 1) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                         "invalid array flags");
    }
    const char *wrong = type__wrongly_sent(sent, wanted);
    if (wrong != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "binary data has array element type %u (%s) instead of expected %u "
                         "(%s)",
                         sent, wrong, wanted->oid, wanted->sql_name);
    }
    shape->dimensions = dimensions;
    *count_out = dimensions > 0;
    for (unsigned i = 0; i < dimensions; i++) {
        uint32_t size = read_be32(reader);
        shape->sizes[i] = (int32_t)size;
        shape->lower[i] = (int32_t)read_be32(reader);
        *count_out = MIN(*count_out * size, (uint64_t)ARRAY_ELEMENTS_MAX + 1);
    }
    TRY(reader->failed ? type__short_binary(slice_make("", 1), diag)
                       : array_check_count(*count_out, diag));
    for (unsigned i = 0; i < dimensions; i++) {
        if (shape->sizes[i] < 0) { /* an empty dimension has hidden it in the count */
            return array_check_count((uint32_t)shape->sizes[i], diag);
        }
        if ((int64_t)shape->lower[i] + shape->sizes[i] - 1 > INT32_MAX) {
            return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                             "array lower bound is too large: %d", shape->lower[i]);
        }
    }
    return STATUS_OK;
}

static enum status
array_receive(const struct binary_source *source, struct arena *arena, struct value *out,
              struct diag *diag)
{
    const struct type *type = source->type;
    const struct slice bytes = source->bytes;
    struct reader reader = reader_make(bytes);
    struct array_shape shape;
    uint64_t count = 0;
    TRY(receive_shape(type, &reader, &shape, &count, diag));
    struct array_builder builder;
    array_begin(&builder, type->element_type);
    enum status status = STATUS_OK;
    for (uint64_t i = 0; i < count && status == STATUS_OK; i++) {
        struct value value;
        status = type__receive_part(source, type->element_type, source->typmod, &reader, arena,
                                    &value, diag);
        if (status == STATUS_OK) {
            array_add(&builder, &value);
        }
    }
    if (status == STATUS_OK && reader_left(&reader) != 0) {
        status = type__bad_binary(diag);
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    out->bytes = array_finish_shaped(&builder, &shape, arena);
    return STATUS_OK;
}

/* ---- order: by elements, NULLs last; then by their number, dimensions and bounds ---- */

static int
compare_shapes(const struct array *a, const struct array *b)
{
    if (a->count != b->count) {
        return a->count < b->count ? -1 : 1;
    }
    if (a->shape.dimensions != b->shape.dimensions) {
        return a->shape.dimensions < b->shape.dimensions ? -1 : 1;
    }
    for (unsigned lower = 0; lower < 2; lower++) {
        const int32_t *x = lower ? a->shape.lower : a->shape.sizes;
        const int32_t *y = lower ? b->shape.lower : b->shape.sizes;
        for (unsigned i = 0; i < a->shape.dimensions; i++) {
            if (x[i] != y[i]) {
                return x[i] < y[i] ? -1 : 1;
            }
        }
    }
    return 0;
}

int
type__compare_elements(const struct type *type, const struct value *a, const struct value *b)
{
    struct array left = array_open(type, a->bytes), right = array_open(type, b->bytes);
    struct value x, y;
    while (array_next(&left, &x) && array_next(&right, &y) && !waiter_work(ELEMENT_STEPS)) {
        int order = x.is_null || y.is_null ? x.is_null - y.is_null
                                           : value_compare(left.element, &x, &y);
        if (order != 0) {
            return order;
        }
    }
    return compare_shapes(&left, &right);
}

uint64_t
type__hash_elements(const struct type *type, const struct value *value)
{
    struct array array = array_open(type, value->bytes);
    struct value element;
    uint64_t hash = array.shape.dimensions;
    while (array_next(&array, &element) && !waiter_work(ELEMENT_STEPS)) {
        hash =
            hash_word(hash * 31 + (element.is_null ? 0 : value_hash(array.element, &element)));
    }
    return hash;
}

/* A length or precision is one of the elements. */
static enum status
array_apply_typmod(const struct type *type, int32_t typmod, bool is_explicit,
                   struct value *value, struct arena *arena, struct diag *diag)
{
    if (type->element_type->ops->apply_typmod == NULL) {
        return STATUS_OK;
    }
    struct array array = array_open(type, value->bytes);
    struct array_builder builder;
    struct value element;
    enum status status = STATUS_OK;
    array_begin(&builder, array.element);
    while (status == STATUS_OK && array_next(&array, &element)) {
        status = value_apply_typmod(array.element, typmod, is_explicit, &element, arena, diag);
        array_add(&builder, &element);
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    value->bytes = array_finish_shaped(&builder, &array.shape, arena);
    return STATUS_OK;
}

const struct type_ops type_array_ops = {.read = array_read,
                                        .show = array_show,
                                        .receive_parts = array_receive,
                                        .send_parts = array_send,
                                        .compare = type__compare_elements,
                                        .hash = type__hash_elements,
                                        .apply_typmod = array_apply_typmod};

/* ---- int2vector, oidvector ---- */

static enum status
vector_read(const struct styled_text *source, struct arena *arena, struct value *out,
            struct diag *diag)
{
    struct array_builder builder;
    struct array_shape shape = {.dimensions = 1};
    struct slice rest = number_text_trim(source->text);
    enum status status = STATUS_OK;
    array_begin(&builder, source->type->element_type);
    while (rest.size > 0 && status == STATUS_OK) {
        size_t size = 0;
        while (size < rest.size && rest.data[size] != ' ') {
            size++;
        }
        struct value number;
        status = value_from_text(source->type->element_type, -1, slice_make(rest.data, size),
                                 arena, &number, diag);
        if (status == STATUS_OK) {
            array_add(&builder, &number);
        }
        rest = number_text_trim(slice_make(rest.data + size, rest.size - size));
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    shape.sizes[0] = (int32_t)builder.count;
    out->bytes = array_finish_shaped(&builder, &shape, arena);
    return STATUS_OK;
}

static void
vector_show(const struct type *type, const struct value *value, const struct text_style *style,
            struct buf *out)
{
    struct array array = array_open(type, value->bytes);
    struct value number;
    while (array_next(&array, &number)) {
        buf_append_text(out, array.position > 1 ? " " : "");
        value_to_styled_text(array.element, &number, style, out);
    }
}

const struct type_ops type_vector_ops = {.read = vector_read,
                                         .show = vector_show,
                                         .receive_parts = array_receive,
                                         .send_parts = array_send,
                                         .compare = type__compare_elements,
                                         .hash = type__hash_elements};
