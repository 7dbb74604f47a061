/* key_decode.c: see key_decode.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key_decode.h"
#include "storage/btree/key_internal.h"

static bool
is_signed(enum column_kind kind)
{
    return kind == COLUMN_INT2 || kind == COLUMN_INT4 || kind == COLUMN_INT8 ||
           kind == COLUMN_DATE || kind == COLUMN_TIMESTAMP;
}

static bool
is_lossless(enum column_kind kind)
{
    return is_signed(kind) || kind == COLUMN_BOOL || kind == COLUMN_UINT4 ||
           kind == COLUMN_UUID || kind == COLUMN_BYTES;
}

unsigned
index_keys_for_column(const struct index_definition *index,
                      const struct table_definition *table, unsigned column_no)
{
    for (unsigned i = 0; i < index->column_count && !index_is_inverted(index); i++) {
        const struct index_column *column = &index->columns[i];
        if (!is_lossless(column->kind) || (column->column_no != COLUMN_COMPUTED &&
                                           column->kind != table->kinds[column->column_no])) {
            break;
        }
        if (column->column_no == column_no) {
            return i + 1;
        }
    }
    return 0;
}

void
key_decoder_start(struct key_decoder *decoder, const struct index_definition *index,
                  const struct table_definition *table, unsigned key_count)
{
    const struct column_value null = {.is_null = true};
    decoder->index = index;
    decoder->table = table;
    decoder->key_count = key_count;
    decoder->column_count = 0;
    buf_clear(&decoder->values);
    for (unsigned i = 0; i < key_count; i++) {
        const unsigned no = index->columns[i].column_no;
        for (; no != COLUMN_COMPUTED && decoder->column_count <= no; decoder->column_count++) {
            buf_append(&decoder->values, &null, sizeof(null));
        }
    }
}

void
key_decoder_deinit(struct key_decoder *decoder)
{
    buf_deinit(&decoder->values);
    buf_deinit(&decoder->bytes);
}

/* Moves *at_io behind the value. Returns the size of the bytes that it has written to `to`. */
static size_t
decode_value(const struct index_column *column, const uint8_t **at_io, uint8_t *to)
{
    const uint8_t invert = column->descending ? 0xff : 0, *at = *at_io;
    size_t size = column_kind_size(column->kind);
    if (size == 0) { /* 00 ff is a zero byte, and 00 01 is the end */
        for (; *at != invert || (at[1] ^ invert) == 0xff; at += *at == invert ? 2 : 1) {
            to[size++] = *at ^ invert;
        }
        *at_io = at + 2;
        return size;
    }
    for (size_t i = 0; i < size; i++) {
        to[column->kind == COLUMN_UUID ? i : size - 1 - i] = at[i] ^ invert;
    }
    to[size - 1] ^= is_signed(column->kind) ? 0x80 : 0;
    *at_io = at + size;
    return size;
}

void
key_decode(struct key_decoder *decoder, struct slice key, struct buf *tuple_out)
{
    struct column_value *values = (void *)decoder->values.data;
    uint8_t *to = buf_reserve(&decoder->bytes, key.size); /* no value is longer than its key */
    const uint8_t *at = key.data;
    for (unsigned i = 0; i < decoder->key_count; i++) {
        const struct index_column *column = &decoder->index->columns[i];
        const bool is_null = *at++ != MARK_VALUE;
        const size_t size = is_null ? 0 : decode_value(column, &at, to);
        if (column->column_no != COLUMN_COMPUTED) {
            values[column->column_no].is_null = is_null;
            values[column->column_no].bytes = slice_make(to, size);
            to += size;
        }
    }
    ASSERT(at <= key.data + key.size);
    tuple_encode_whole(tuple_out, decoder->table->kinds, values, decoder->column_count);
}
