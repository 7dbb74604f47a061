/* array_edit.c: see array_edit.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/array_edit.h"
#include "base/codec.h"
#include "sql/types/array_run.h"
#include "storage/value/tuple.h"

#define MARK_STEP 16U /* elements from one mark to the next */
#define MARK_BYTES sizeof(uint32_t)
#define GAP_MAX 65536 /* NULLs that an edit adds; it does not look for a cancel */

/* ---- offsets ---- */

void
array_offsets_forget(struct array_offsets *offsets)
{
    if (offsets->marks.data != NULL) {
        buf_deinit(&offsets->marks);
    }
    offsets->has_null_count = false;
}

bool
array_is_worth_offsets(const struct array *array, uint32_t position)
{
    return position >= MARK_STEP &&
           (array->nulls != NULL || column_kind_size(array->element->column_kind) == 0);
}

void
array_offsets_seek(struct array_offsets *offsets, struct array *array, uint32_t position)
{
    if (offsets != NULL && array_is_worth_offsets(array, position)) {
        struct buf *marks = &offsets->marks;
        const uint8_t *first = array->at;
        const uint32_t wanted = position / MARK_STEP;
        uint32_t no = MIN(wanted, (uint32_t)(marks->size / MARK_BYTES));
        array->at += no > 0 ? get_u32(marks->data + (no - 1) * MARK_BYTES) : 0;
        array->position = no * MARK_STEP;
        for (no++; no <= wanted && buf_try_reserve(marks, MARK_BYTES); no++) {
            array_seek(array, no * MARK_STEP);
            buf_u32(marks, (uint32_t)(array->at - first));
        }
    }
    array_seek(array, position);
}

/* `distance` wraps around where the element has become smaller. Returns the bytes changed. */
static size_t
move_marks_behind(struct buf *marks, uint32_t position, uint32_t distance)
{
    const size_t first = MIN(position / MARK_STEP * MARK_BYTES, marks->size);
    for (size_t at = first; at < marks->size; at += MARK_BYTES) {
        put_u32(marks->data + at, get_u32(marks->data + at) + distance);
    }
    return marks->size - first;
}

/* ---- bitmaps of NULLs, whose spare bits are zero ---- */

static bool
has_bit(const uint8_t *bits, uint32_t no)
{
    return bits != NULL && ((unsigned)bits[no / 8] >> (no % 8) & 1U) != 0;
}

static uint32_t
count_bits(const uint8_t *bits, uint32_t bit_count)
{
    uint32_t count = 0;
    for (uint32_t i = 0; bits != NULL && i < (bit_count + 7) / 8; i++) {
        count += (uint32_t)__builtin_popcount(bits[i]);
    }
    return count;
}

static void
shift_bits_up(uint8_t *bits, size_t size, uint32_t distance)
{
    const size_t whole = distance / 8;
    for (size_t i = size; i-- > whole;) {
        const unsigned pair =
            (unsigned)bits[i - whole] << 8 | (i > whole ? bits[i - whole - 1] : 0U);
        bits[i] = (uint8_t)(pair >> (8 - distance % 8));
    }
}

/* ---- edits ---- */

static void
take_element(const struct type *type, const struct value *value, struct array_run *run)
{
    static const uint8_t one_null = 1;
    struct column_value column;
    value_to_column(type, value, run->bytes_room, &column);
    run->count = 1;
    run->nulls = column.is_null ? &one_null : NULL;
    run->bytes = column.bytes;
    if (!column.is_null && column_kind_size(type->column_kind) == 0) {
        size_t size = 0, rest = column.bytes.size;
        for (; rest >= 0x80; rest >>= 7) {
            run->prefix_room[size++] = (uint8_t)(rest | 0x80);
        }
        run->prefix_room[size++] = (uint8_t)rest;
        run->prefix = slice_make(run->prefix_room, size);
    }
}

static bool
place_by_subscripts(const struct array_edit *edit, struct array_run *run)
{
    int32_t subscripts[ARRAY_DIMENSIONS_MAX];
    struct array_shape *shape = &run->shape;
    if (edit->subscript_count != shape->dimensions) {
        return false;
    }
    for (unsigned i = 0; i < shape->dimensions; i++) {
        if (edit->subscripts[i].is_null) {
            return false;
        }
        subscripts[i] = edit->subscripts[i].i32;
    }
    run->replaces = array_offset(shape, subscripts, shape->dimensions, &run->position);
    if (run->replaces || shape->dimensions != 1) {
        return run->replaces;
    }
    const int64_t place = (int64_t)subscripts[0] - shape->lower[0];
    const int64_t gap = place < 0 ? -place - 1 : place - shape->sizes[0];
    if (gap > GAP_MAX) {
        return false;
    }
    run->position = place < 0 ? 0 : (uint32_t)shape->sizes[0];
    *(place < 0 ? &run->gap_after : &run->gap_before) = (uint32_t)gap;
    shape->lower[0] = MIN(shape->lower[0], subscripts[0]);
    shape->sizes[0] += (int32_t)gap + 1;
    return true;
}

/* The other array has as many dimensions, or is one item of the first dimension. */
static bool
take_array(const struct array_edit *edit, struct array_run *run)
{
    if (edit->value.is_null) {
        return true;
    }
    const struct slice bytes = edit->value.bytes;
    const struct array other = array_open(edit->type, bytes);
    const unsigned missing = run->shape.dimensions - other.shape.dimensions;
    if (other.count == 0 || missing > 1) {
        return other.count == 0;
    }
    for (unsigned i = 1; i < run->shape.dimensions; i++) {
        if (run->shape.sizes[i] != other.shape.sizes[i - missing] ||
            run->shape.lower[i] != other.shape.lower[i - missing]) {
            return false;
        }
    }
    run->shape.sizes[0] += missing > 0 ? 1 : other.shape.sizes[0];
    run->count = other.count;
    run->nulls = other.nulls;
    run->bytes = slice_make(other.at, bytes.size - (size_t)(other.at - bytes.data));
    return true;
}

static bool
make_run(const struct array_edit *edit, const struct array *array, struct array_run *run)
{
    /* To clear the whole run would take as long as the rest of an edit. */
    run->shape = (struct array_shape){.dimensions = array->shape.dimensions};
    run->position = edit->kind == ARRAY_PREPEND_ELEMENT ? 0 : array->count;
    run->replaces = false;
    run->gap_before = run->count = run->gap_after = 0;
    run->nulls = NULL;
    run->prefix = run->bytes = (struct slice){0};
    for (unsigned i = 0; i < array->shape.dimensions; i++) { /* see array_open_at() */
        run->shape.sizes[i] = array->shape.sizes[i];
        run->shape.lower[i] = array->shape.lower[i];
    }
    if (array->count == 0) {
        return false;
    }
    if (edit->kind == ARRAY_APPEND_ARRAY) {
        return take_array(edit, run);
    }
    take_element(array->element, &edit->value, run);
    if (edit->kind == ARRAY_SET_ELEMENT) {
        return place_by_subscripts(edit, run);
    }
    run->shape.sizes[0]++;
    return run->shape.dimensions == 1;
}

bool
array_run_make(const struct array_edit *edit, const struct array *array, struct array_run *run)
{
    return make_run(edit, array, run) &&
           array->count - run->replaces + array_run_length(run) <= ARRAY_ELEMENTS_MAX &&
           (int64_t)run->shape.lower[0] + run->shape.sizes[0] <= INT32_MAX;
}

bool
array_run_is_null(const struct array_run *run, uint32_t no)
{
    const uint32_t own = no - run->gap_before;
    return no < run->gap_before || own >= run->count || has_bit(run->nulls, own);
}

uint32_t
array_run_null_count(const struct array_run *run)
{
    return run->gap_before + count_bits(run->nulls, run->count) + run->gap_after;
}

/* Gives the `size` bytes at `at` another size, and returns them. The room is reserved. */
static uint8_t *
resize(struct buf *bytes, size_t at, size_t size, size_t new_size)
{
    if (new_size != size) {
        memmove(bytes->data + at + new_size, bytes->data + at + size, bytes->size - at - size);
        bytes->size = bytes->size - size + new_size;
    }
    return bytes->data + at;
}

void
array_run_put(const struct array_run *run, uint8_t *to)
{
    if (run->prefix.size > 0) {
        memcpy(to, run->prefix.data, run->prefix.size);
    }
    if (run->bytes.size > 0) {
        memcpy(to + run->prefix.size, run->bytes.data, run->bytes.size);
    }
}

static void
put_nulls(const struct array_run *run, uint8_t *bits, size_t old_size, size_t size)
{
    memset(bits + old_size, 0, size - old_size);
    if (!run->replaces && run->position == 0) {
        shift_bits_up(bits, size, array_run_length(run));
    }
    for (uint32_t i = 0; i < array_run_length(run); i++) {
        const uint32_t no = run->position + i;
        const unsigned is_null = array_run_is_null(run, i);
        bits[no / 8] = (uint8_t)((bits[no / 8] & ~(1U << no % 8)) | is_null << no % 8);
    }
}

static uint32_t
nulls_afterwards(const struct array *array, const struct array_offsets *offsets,
                 const struct array_run *run)
{
    const uint32_t before = offsets != NULL && offsets->has_null_count
                                ? offsets->null_count
                                : count_bits(array->nulls, array->count);
    return before - (run->replaces && has_bit(array->nulls, run->position)) +
           array_run_null_count(run);
}

bool
array_edit_in_place(const struct array_edit *edit, struct buf *bytes,
                    struct array_offsets *offsets, size_t room)
{
    struct array array;
    struct array_run run;
    array_open_at(edit->type, buf_slice(bytes), &array);
    if (!array_run_make(edit, &array, &run)) {
        return false;
    }
    const uint32_t count = array.count - run.replaces + array_run_length(&run);
    const uint32_t null_count = nulls_afterwards(&array, offsets, &run);
    const size_t bitmap_at = array_header_size(&array.shape);
    const size_t first = (size_t)(array.at - bytes->data), old_bitmap_size = first - bitmap_at;
    const size_t bitmap_size = null_count > 0 ? (count + 7) / 8 : 0;
    const size_t size = run.prefix.size + run.bytes.size;
    size_t start = run.position == 0 ? first : bytes->size, old_size = 0;
    if (run.replaces) {
        array_offsets_seek(offsets, &array, run.position);
        start = (size_t)(array.at - bytes->data);
        array_seek(&array, run.position + 1);
        old_size = (size_t)(array.at - bytes->data) - start;
    }
    const size_t growth =
        size - MIN(size, old_size) + bitmap_size - MIN(bitmap_size, old_bitmap_size);
    if (growth > room || bytes->size + growth > TUPLE_VALUE_MAX ||
        !buf_try_reserve(bytes, growth)) {
        return false;
    }
    array_run_put(&run, resize(bytes, start, old_size, size));
    uint8_t *bits = resize(bytes, bitmap_at, old_bitmap_size, bitmap_size);
    if (bitmap_size > 0) {
        put_nulls(&run, bits, old_bitmap_size, bitmap_size);
    }
    array_put_header(bytes->data, edit->type->element_type, &run.shape, null_count > 0);
    if (offsets == NULL) {
        return true;
    }
    size_t moved = bitmap_size != old_bitmap_size ? bytes->size : 0;
    if (run.replaces && size != old_size) {
        moved += bytes->size - MIN(start, bytes->size) +
                 move_marks_behind(&offsets->marks, run.position, (uint32_t)(size - old_size));
    } else if (!run.replaces && run.position == 0) {
        buf_clear(&offsets->marks);
        moved = 0;
    }
    offsets->moved_bytes += moved > ARRAY_FREE_MOVE_BYTES ? moved : 0;
    offsets->null_count = null_count;
    offsets->has_null_count = true;
    return true;
}

bool
array_edit_copy(const struct array_edit *edit, const struct value *whole, struct arena *arena,
                struct slice *bytes_out)
{
    enum { USUAL_GROWTH = 64 };
    struct buf bytes = BUF_EMPTY;
    if (whole->is_null || !buf_try_reserve(&bytes, whole->bytes.size + USUAL_GROWTH)) {
        return false;
    }
    buf_append(&bytes, whole->bytes.data, whole->bytes.size);
    const bool is_done = array_edit_in_place(edit, &bytes, NULL, SIZE_MAX);
    if (is_done) {
        *bytes_out = arena_copy(arena, buf_slice(&bytes));
    }
    buf_deinit(&bytes);
    return is_done;
}
