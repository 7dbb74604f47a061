/* key_decode.h: the values of a row, read back from its key.
 *
 * Promises: they are the very bytes of the row. That rules out each kind in which different
 *           values share a key, such as 1.0 and 1.00, and all columns behind one of those.
 * Thread:   one at a time for a decoder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

struct key_decoder {
    const struct index_definition *index;
    const struct table_definition *table;
    unsigned key_count, column_count; /* leading ones: that are read, and that a tuple has */
    struct buf values, bytes;
};

/* `key_count` is 0 or an answer of index_keys_for_column(). Keeps the memory of a decoder that
 * was used before; a zeroed one has none. */
void key_decoder_start(struct key_decoder *decoder, const struct index_definition *index,
                       const struct table_definition *table, unsigned key_count);
void key_decoder_deinit(struct key_decoder *decoder);
/* Appends a tuple that has the decoded columns, and NULL in all others before them. */
void key_decode(struct key_decoder *decoder, struct slice key, struct buf *tuple_out);
