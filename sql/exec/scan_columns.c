/* scan_columns.c: the rows of a page to vectors, a column at a time.
 *
 * Each row has a cursor into its tuple. A column of fixed size without NULLs lies at the same
 * distance behind all cursors, so reading it is one load a row, and stepping over it is free.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/scan.h"

struct cursors {
    const struct row_view *views;
    unsigned count;
    size_t distance; /* of the next column behind each of `at` */
    const uint8_t *at[PAGE_ROWS_MAX];
};

/* False unless all rows are plain, have equally many columns, and have all that are read. */
static bool
begin(struct cursors *cursors, const struct row_view *views, unsigned count, unsigned needed)
{
    unsigned stored = tuple_column_count(views[0].tuple);
    if (count > PAGE_ROWS_MAX || !tuple_is_plain(views[0].tuple) || stored < needed) {
        return false;
    }
    uint32_t header = get_u32(views[0].tuple.data), differing = 0;
    for (unsigned i = 0; i < count; i++) {
        cursors->at[i] = views[i].tuple.data;
        differing |= get_u32(views[i].tuple.data) ^ header;
    }
    cursors->views = views;
    cursors->count = count;
    cursors->distance = TUPLE_HEADER_BYTES + (stored + 7U) / 8U;
    return differing == 0;
}

/* The byte of a row's bitmap that has this column's bit. */
static unsigned
null_bits(const struct cursors *cursors, unsigned row, unsigned column_no)
{
    return cursors->views[row].tuple.data[TUPLE_HEADER_BYTES + column_no / 8];
}

static unsigned
null_bits_of_all(const struct cursors *cursors, unsigned column_no)
{
    unsigned bits = 0;
    for (unsigned i = 0; i < cursors->count; i++) {
        bits |= null_bits(cursors, i, column_no);
    }
    return bits;
}

static inline void
copy_each(const struct cursors *cursors, uint8_t *to, size_t size)
{
    const size_t distance = cursors->distance, count = cursors->count;
    for (size_t i = 0; i < count; i++) {
        memcpy(to + i * size, cursors->at[i] + distance, size);
    }
}

/* In all that follows `to` is NULL for a column that is stepped over. */
static void
read_fixed(struct cursors *cursors, unsigned size, uint8_t *to)
{
    if (to != NULL && size == 4) { /* constant sizes, so that no memcpy() is called */
        copy_each(cursors, to, 4);
    } else if (to != NULL && size == 8) {
        copy_each(cursors, to, 8);
    } else if (to != NULL) {
        copy_each(cursors, to, size);
    }
    cursors->distance += size;
}

static inline void
read_one_varying(struct cursors *cursors, unsigned row, struct slice *to)
{
    const uint8_t *next = cursors->at[row] + cursors->distance;
    size_t size = (size_t)(tuple_next_varint(&next) >> 1);
    cursors->at[row] = next + size - cursors->distance;
    if (to != NULL) {
        to[row] = slice_make(next, size);
    }
}

static void
read_varying(struct cursors *cursors, struct slice *to)
{
    for (unsigned i = 0; i < cursors->count; i++) {
        read_one_varying(cursors, i, to);
    }
}

/* The values of NULLs are zeros. */
static void
read_with_nulls(struct cursors *cursors, unsigned column_no, size_t size, void *to, bool *nulls)
{
    if (to != NULL) {
        memset(to, 0, cursors->count * (size != 0 ? size : sizeof(struct slice)));
    }
    for (unsigned i = 0; i < cursors->count; i++) {
        if ((null_bits(cursors, i, column_no) >> column_no % 8 & 1) != 0) {
            if (nulls != NULL) {
                nulls[i] = true;
            }
        } else if (size == 0) {
            read_one_varying(cursors, i, to);
        } else {
            if (to != NULL) {
                memcpy((uint8_t *)to + i * size, cursors->at[i] + cursors->distance, size);
            }
            cursors->at[i] += size;
        }
    }
}

bool
decoder__add_by_column(const struct decoder *decoder, const struct row_view *views,
                       unsigned count, unsigned first, unsigned capacity,
                       struct vector *columns, struct arena *arena)
{
    struct cursors cursors;
    if (decoder->count > 0 && !begin(&cursors, views, count, decoder->count)) {
        return false;
    }
    for (unsigned c = 0, with_nulls = 0; c < decoder->count; c++) {
        const struct decode_step *step = &decoder->steps[c];
        struct vector *column = step->slot < 0 ? NULL : &columns[step->slot];
        size_t width = step->size != 0 ? step->size : sizeof(struct slice);
        void *to = column == NULL ? NULL : (uint8_t *)column->data + first * width;
        with_nulls = c % 8 == 0 ? null_bits_of_all(&cursors, c) : with_nulls >> 1;
        if ((with_nulls & 1) != 0) {
            read_with_nulls(&cursors, c, step->size, to,
                            column == NULL ? NULL
                                           : vector_nulls(column, capacity, arena) + first);
        } else if (step->size != 0) {
            read_fixed(&cursors, step->size, to);
        } else {
            read_varying(&cursors, to);
        }
    }
    return true;
}
