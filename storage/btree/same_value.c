/* same_value.c: see same_value.h. The layouts are in docs/format/tuple.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/same_value.h"
#include "storage/btree/key_internal.h"
#include "storage/value/jsonb_layout.h"

static struct slice
next_json(const uint8_t **at)
{
    const uint8_t *value = *at;
    *at = jsonb_end(value);
    return slice_make(value, (size_t)(*at - value));
}

static bool
are_same_containers(const uint8_t *a, const uint8_t *b)
{
    const uint8_t kind = jsonb_kind(*a);
    if (kind < JSONB_ARRAY || kind != jsonb_kind(*b)) {
        return false;
    }
    const uint8_t *x = jsonb_first_item(a), *y = jsonb_first_item(b);
    bool are_same = jsonb_item_count(a) == jsonb_item_count(b);
    for (uint32_t left = jsonb_item_count(a); are_same && left > 0; left--) {
        are_same = (kind == JSONB_ARRAY || slice_equal(read_sized(&x), read_sized(&y))) &&
                   column_bytes_are_same(COLUMN_JSONB, next_json(&x), next_json(&y));
    }
    return are_same;
}

static bool
are_same_arrays(struct slice a, struct slice b)
{
    struct array_reader x = key__open_array(a), y = key__open_array(b);
    struct column_value of_x, of_y;
    bool are_same =
        x.kind == y.kind && slice_equal(x.shape, y.shape) && slice_equal(x.nulls, y.nulls);
    while (are_same && key__next_element(&x, &of_x) && key__next_element(&y, &of_y)) {
        are_same = of_x.is_null || column_bytes_are_same(x.kind, of_x.bytes, of_y.bytes);
    }
    return are_same;
}

/* Reads a field of two rows, or a bound of two ranges. */
static bool
are_same_parts(enum column_kind kind, struct reader *x, struct reader *y)
{
    const size_t size = column_kind_size(kind);
    return size != 0 ? slice_equal(read_slice(x, size), read_slice(y, size))
                     : column_bytes_are_same(kind, read_bytes(x), read_bytes(y));
}

static bool
are_same_rows(struct slice a, struct slice b)
{
    struct reader x = reader_make(a), y = reader_make(b);
    bool are_same = true;
    while (are_same && reader_left(&x) > 0 && reader_left(&y) > 0) {
        const bool is_same_field = read_varint(&x) == read_varint(&y);
        const bool is_same_type = read_varint(&x) == read_varint(&y);
        const uint8_t kind = read_u8(&x);
        are_same = is_same_field && is_same_type && kind == read_u8(&y) &&
                   are_same_parts((enum column_kind)kind, &x, &y);
    }
    return are_same && reader_done(&x) && reader_done(&y);
}

static bool
are_same_ranges(struct slice a, struct slice b)
{
    struct reader x = reader_make(a), y = reader_make(b);
    bool are_same = slice_equal(read_slice(&x, 2), read_slice(&y, 2)); /* flags and kind */
    while (are_same && reader_left(&x) > 0) {
        are_same = are_same_parts((enum column_kind)a.data[1], &x, &y);
    }
    return are_same;
}

bool
column_bytes_are_same(enum column_kind kind, struct slice a, struct slice b)
{
    if (slice_equal(a, b)) {
        return true;
    }
    switch (kind) {
    case COLUMN_JSONB:
        return are_same_containers(a.data, b.data);
    case COLUMN_ARRAY:
        return are_same_arrays(a, b);
    case COLUMN_COMPOSITE:
        return are_same_rows(a, b);
    case COLUMN_RANGE:
        return are_same_ranges(a, b);
    default:
        return false;
    }
}
