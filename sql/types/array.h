/* array.h: arrays as bytes: any number of dimensions, lower bounds, NULLs.
 *
 * Layout:   u8 dimensions (0: empty) | u8 flags (1: there are NULLs) | u8 column kind of the
 *           elements | of each dimension i32 size, i32 lower bound | with NULLs a bitmap, bit
 *           set = NULL | the other elements in order, the last subscript running fastest: of a
 *           fixed-size kind its bytes, else a varint size and the bytes. See docs/format.
 * Promises: equal arrays have equal bytes where equal elements have.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

#define ARRAY_DIMENSIONS_MAX 6
#define ARRAY_ELEMENTS_MAX 134217727U
#define ARRAY_FLAGS_AT 1
#define ARRAY_FLAG_NULLS 1U
#define ARRAY_FLAG_HANDLE 2U /* it is never stored: see array_expanded.h */
#define ARRAY_EMPTY_BYTES 3U
#define ARRAY_DIMENSION_BYTES 8U
#define ARRAY_HEADER_BYTES_MAX                                                                 \
    (ARRAY_EMPTY_BYTES + ARRAY_DIMENSION_BYTES * ARRAY_DIMENSIONS_MAX)

struct array_shape {
    unsigned dimensions; /* 0: empty */
    int32_t sizes[ARRAY_DIMENSIONS_MAX], lower[ARRAY_DIMENSIONS_MAX];
};

/* An array that is being read: array_next() moves `position`. */
struct array {
    const struct type *element;
    struct array_shape shape;
    uint32_t count, position;
    const uint8_t *nulls; /* bitmap; NULL: no element is */
    const uint8_t *at;    /* the next element that is not NULL */
};

static inline bool
array_is_handle(struct slice bytes)
{
    return (bytes.data[ARRAY_FLAGS_AT] & ARRAY_FLAG_HANDLE) != 0;
}

/* `type`: of the array. Bytes are borrowed, by the values too. */
struct array array_open(const struct type *type, struct slice bytes);
/* The same for inner loops. A copy of fields that were just written stalls the processor. */
void array_open_at(const struct type *type, struct slice bytes, struct array *array);
/* The next element; false at the end. */
bool array_next(struct array *array, struct value *value_out);
/* Goes to an element from 0. */
void array_seek(struct array *array, uint32_t position);
/* The number from 0 of the element with these subscripts; false: it is outside. */
bool array_offset(const struct array_shape *shape, const int32_t *subscripts, unsigned count,
                  uint32_t *offset_out);

/* An array that is being made: elements are copied as they come. */
struct array_builder {
    const struct type *element;
    struct buf bytes, nulls;
    uint32_t count;
    bool has_null;
};
void array_begin(struct array_builder *builder, const struct type *element);
void array_add(struct array_builder *builder, const struct value *value);
/* All of these free what the builder has. One dimension from 1, or empty. */
struct slice array_finish(struct array_builder *builder, struct arena *arena);
/* The sizes fit the number of elements. */
struct slice array_finish_shaped(struct array_builder *builder, const struct array_shape *shape,
                                 struct arena *arena);
void array_abandon(struct array_builder *builder);
struct slice array_empty(const struct type *element, struct arena *arena);
/* What stands before the bitmap. */
size_t array_header_size(const struct array_shape *shape);
void array_put_header(uint8_t *bytes, const struct type *element,
                      const struct array_shape *shape, bool has_null);
/* 54000 */
MUST_CHECK enum status array_check_count(uint64_t count, struct diag *diag);

/* Text form, "{1,2,NULL}" or "[0:1]={1,2}", with the text of each element by `show`. */
typedef enum status (*array_element_show)(void *arg, const struct type *type,
                                          const struct value *value, struct buf *out);
MUST_CHECK enum status array_show_with(const struct type *type, struct slice bytes,
                                       array_element_show show, void *arg, struct buf *out);
/* And back, with `read` for each element. */
typedef enum status (*array_element_read)(void *arg, const struct type *type, struct slice text,
                                          struct arena *arena, struct value *value_out,
                                          struct diag *diag);
MUST_CHECK enum status array_read_with(const struct type *type, struct slice text,
                                       array_element_read read, void *arg, struct arena *arena,
                                       struct slice *bytes_out, struct diag *diag);

/* What stands between the elements in the text of an array of `element`. */
char array_delimiter(const struct type *element);
