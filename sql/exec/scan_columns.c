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
    uint8_t null_bits[PAGE_ROWS_MAX]; /* of the eight columns in hand */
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

/* Fetches the byte of each bitmap that has this column's bit. Returns their union. */
static unsigned
load_null_bits(struct cursors *cursors, unsigned column_no)
{
    const size_t count = cursors->count, at = TUPLE_HEADER_BYTES + column_no / 8;
    const struct row_view *views = cursors->views;
    unsigned all = 0;
    for (size_t i = 0; i < count; i++) {
        const uint8_t bits = views[i].tuple.data[at];
        cursors->null_bits[i] = bits;
        all |= bits;
    }
    return all;
}

static inline void
copy_each(const struct cursors *cursors, uint8_t *to, size_t size)
{
    const size_t distance = cursors->distance, count = cursors->count;
    for (size_t i = 0; i < count; i++) {
        memcpy(to + i * size, cursors->at[i] + distance, size);
    }
}

static void
read_fixed(struct cursors *cursors, unsigned size, uint8_t *to)
{
    if (size == 4) { /* constant sizes, so that no memcpy() is called */
        copy_each(cursors, to, 4);
    } else if (size == 8) {
        copy_each(cursors, to, 8);
    } else {
        copy_each(cursors, to, size);
    }
    cursors->distance += size;
}

/* In what follows, `to` is NULL for a column that is stepped over. */

/* Most values are short, and their length is one byte. */
static inline struct slice
varying_at(const uint8_t *at)
{
    if (LIKELY(*at < 0x80)) {
        return (struct slice){at + 1, *at >> 1};
    }
    const size_t size = (size_t)(tuple_next_varint(&at) >> 1);
    return (struct slice){at, size};
}

static inline void
read_varying(struct cursors *cursors, struct slice *to)
{
    const size_t distance = cursors->distance, count = cursors->count;
    for (size_t i = 0; i < count; i++) {
        const struct slice value = varying_at(cursors->at[i] + distance);
        cursors->at[i] = value.data + value.size;
        to[i] = value;
    }
    cursors->distance = 0;
}

/* Several varying columns in turn need each cursor only once. */
static void
step_over_varying(struct cursors *cursors, unsigned column_count)
{
    const size_t distance = cursors->distance, count = cursors->count;
    for (size_t i = 0; i < count; i++) {
        const uint8_t *at = cursors->at[i] + distance;
        unsigned left = column_count;
        do {
            const struct slice value = varying_at(at);
            at = value.data + value.size;
        } while (--left > 0);
        cursors->at[i] = at;
    }
    cursors->distance = 0;
}

/* NULLs come at random, so what follows chooses between addresses, and has no branch for them.
 * The values of NULLs are zeros. */
static const uint8_t zeros[16];

static inline const uint8_t *
choose(bool is_null, const uint8_t *for_null, const uint8_t *for_value)
{
    const uint8_t *const both[2] = {for_value, for_null};
    return both[is_null];
}

static inline void
copy_with_nulls(struct cursors *cursors, unsigned bit, size_t size, uint8_t *to)
{
    const size_t distance = cursors->distance, count = cursors->count;
    for (size_t i = 0; i < count; i++) {
        const bool is_null = (cursors->null_bits[i] & bit) != 0;
        if (to != NULL) {
            memcpy(to + i * size, choose(is_null, zeros, cursors->at[i] + distance), size);
        }
        cursors->at[i] += size * !is_null;
    }
}

static inline void
read_varying_with_nulls(struct cursors *cursors, unsigned bit, struct slice *to)
{
    const size_t distance = cursors->distance, count = cursors->count;
    for (size_t i = 0; i < count; i++) {
        const bool is_null = (cursors->null_bits[i] & bit) != 0;
        const uint8_t *at = cursors->at[i] + distance;
        const struct slice value = varying_at(choose(is_null, zeros, at));
        cursors->at[i] = choose(is_null, at, value.data + value.size);
        if (to != NULL) {
            to[i] = (struct slice){choose(is_null, NULL, value.data), value.size};
        }
    }
    cursors->distance = 0;
}

static void
read_with_nulls(struct cursors *cursors, unsigned bit, size_t size, void *to, bool *nulls)
{
    for (size_t i = 0, count = cursors->count; i < count; i++) {
        nulls[i] = (cursors->null_bits[i] & bit) != 0;
    }
    if (size == 0) {
        read_varying_with_nulls(cursors, bit, to);
    } else if (size == 4) {
        copy_with_nulls(cursors, bit, 4, to);
    } else if (size == 8) {
        copy_with_nulls(cursors, bit, 8, to);
    } else {
        copy_with_nulls(cursors, bit, size, to);
    }
}

/* Steps over column `first`, and perhaps some behind it. Returns how many. `with_nulls` has the
 * bits of the eight columns in hand. */
static unsigned
step_over(struct cursors *cursors, const struct decoder *decoder, unsigned first,
          unsigned with_nulls)
{
    const unsigned bit = 1U << first % 8, size = decoder->steps[first].size;
    const bool has_nulls = (with_nulls & bit) != 0;
    unsigned end = first + 1;
    if (size != 0 && has_nulls) {
        copy_with_nulls(cursors, bit, size, NULL);
    } else if (size != 0) {
        cursors->distance += size;
    } else if (has_nulls) {
        read_varying_with_nulls(cursors, bit, NULL);
    } else {
        while (end < decoder->count && end % 8 != 0 && decoder->steps[end].slot < 0 &&
               decoder->steps[end].size == 0 && (with_nulls >> end % 8 & 1U) == 0) {
            end++;
        }
        step_over_varying(cursors, end - first);
    }
    return end - first;
}

/* How many cache lines of the next page are asked for before each pass over the rows. */
static size_t
prefetch_share(const struct decoder *decoder)
{
    size_t passes = 1;
    for (unsigned c = 0; decoder->next_page != NULL && c < decoder->count; c++) {
        passes += decoder->steps[c].slot >= 0 || decoder->steps[c].size == 0;
    }
    return decoder->next_page == NULL ? 0 : decoder->next_page->line_count / passes + 1;
}

bool
decoder__add_by_column(const struct decoder *decoder, const struct row_view *views,
                       unsigned count, unsigned first, unsigned capacity,
                       struct vector *columns, struct arena *arena)
{
    struct cursors cursors;
    if (decoder->count == 0) {
        return true;
    }
    if (!begin(&cursors, views, count, decoder->count)) {
        return false;
    }
    const size_t share = prefetch_share(decoder);
    for (unsigned c = 0, with_nulls = 0; c < decoder->count; c++) {
        const struct decode_step *step = &decoder->steps[c];
        const unsigned bit = 1U << c % 8;
        if (share > 0 && (step->slot >= 0 || step->size == 0)) {
            prefetch_step(decoder->next_page, share);
        }
        with_nulls = bit == 1 ? load_null_bits(&cursors, c) : with_nulls;
        if (step->slot < 0) {
            c += step_over(&cursors, decoder, c, with_nulls) - 1;
            continue;
        }
        struct vector *column = &columns[step->slot];
        size_t width = step->size != 0 ? step->size : sizeof(struct slice);
        void *to = (uint8_t *)column->data + first * width;
        if ((with_nulls & bit) != 0) {
            read_with_nulls(&cursors, bit, step->size, to,
                            vector_nulls(column, capacity, arena) + first);
        } else if (step->size != 0) {
            read_fixed(&cursors, step->size, to);
        } else {
            read_varying(&cursors, to);
        }
    }
    return true;
}
