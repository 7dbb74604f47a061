/* key_decode.h: the values of a row, read back from its key.
 *
 * Promises: they are the very bytes of a row for which key_decoder_is_exact() holds. A numeric
 *           gets its scale, and a char(n) its padding, from the column's width.
 * Does not: read intervals, case-insensitive texts or nested values, nor any column behind one.
 * Thread:   one at a time for a decoder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

struct key_decoder {
    const struct index_definition *index;
    const struct table_definition *table;
    unsigned key_count, column_count; /* leading ones: that are read, and that a tuple has */
    const int32_t *widths;            /* by key column, -1 if unknown; NULL: all are */
    unsigned checked_count; /* leading key columns, of which the last may not be exact */
    size_t extra_bytes;     /* by which the values may be longer than their key */
    struct buf values, bytes, row;
};

/* `key_count` is 0 or an answer of index_keys_for_column(). Keeps the memory of a decoder that
 * was used before; a zeroed one has none. */
void key_decoder_start(struct key_decoder *decoder, const struct index_definition *index,
                       const struct table_definition *table, unsigned key_count);
/* Borrows the widths. The values of a column without one must not be used. */
void key_decoder_use_widths(struct key_decoder *decoder, const int32_t *widths);
void key_decoder_deinit(struct key_decoder *decoder);
/* Appends a tuple that has the decoded columns, and NULL in all others before them. */
void key_decode(struct key_decoder *decoder, struct slice key, struct buf *tuple_out);
/* Would each column that can be decoded be that of the row, whatever `key_count` is? A float
 * that is -0 would not. `key` is the row's. */
bool key_decoder_is_exact(struct key_decoder *decoder, struct slice key, struct slice tuple);
