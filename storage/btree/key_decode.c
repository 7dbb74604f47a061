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
is_float(enum column_kind kind)
{
    return kind == COLUMN_FLOAT4 || kind == COLUMN_FLOAT8;
}

static bool
is_decodable(const struct index_column *column, const struct table_definition *table)
{
    const enum column_kind kind = column->kind;
    return (is_signed(kind) || is_float(kind) || kind == COLUMN_BOOL || kind == COLUMN_UINT4 ||
            kind == COLUMN_UUID || kind == COLUMN_BYTES || kind == COLUMN_NUMERIC ||
            kind == COLUMN_BPCHAR) &&
           (column->column_no == COLUMN_COMPUTED || kind == table->kinds[column->column_no]);
}

unsigned
index_keys_for_column(const struct index_definition *index,
                      const struct table_definition *table, unsigned column_no)
{
    for (unsigned i = 0; i < index->column_count && !index_is_inverted(index); i++) {
        const struct index_column *column = &index->columns[i];
        if (!is_decodable(column, table)) {
            break;
        }
        if (column->column_no == column_no) {
            return i + 1;
        }
    }
    return 0;
}

static int32_t
width_of(const struct key_decoder *decoder, unsigned no)
{
    return decoder->widths != NULL ? decoder->widths[no] : -1;
}

/* Is it a column that scans use although different values share its keys? */
static bool
needs_check(const struct key_decoder *decoder, unsigned no)
{
    const struct index_column *column = &decoder->index->columns[no];
    return column->column_no != COLUMN_COMPUTED &&
           (is_float(column->kind) || width_of(decoder, no) >= 0);
}

void
key_decoder_use_widths(struct key_decoder *decoder, const int32_t *widths)
{
    const struct index_definition *index = decoder->index;
    decoder->widths = widths;
    decoder->checked_count = 0;
    decoder->extra_bytes = 0;
    for (unsigned i = 0;
         i < index->column_count && is_decodable(&index->columns[i], decoder->table); i++) {
        decoder->checked_count = needs_check(decoder, i) ? i + 1 : decoder->checked_count;
        decoder->extra_bytes += NUMERIC_HEADER_BYTES + (size_t)MAX(width_of(decoder, i), 0);
    }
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
    key_decoder_use_widths(decoder, NULL);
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
    buf_deinit(&decoder->row);
}

/* The following move *at_io behind a value, and return how many bytes they have put at `to`.
 * `invert` has all bits set in a descending column. */

static size_t
decode_bytes(uint8_t invert, const uint8_t **at_io, uint8_t *to)
{
    const uint8_t *at = *at_io; /* 00 ff is a zero byte, and 00 01 is the end */
    size_t size = 0;
    for (; *at != invert || (at[1] ^ invert) == 0xff; at += *at == invert ? 2 : 1) {
        to[size++] = *at ^ invert;
    }
    *at_io = at + 2;
    return size;
}

static size_t
decode_padded(uint8_t invert, int32_t width, const uint8_t **at_io, uint8_t *to)
{
    const size_t size = decode_bytes(invert, at_io, to);
    for (size_t i = 0; i < size; i++) {
        width -= (to[i] & 0xc0) != 0x80; /* a character begins */
    }
    const size_t padding = (size_t)MAX(width, 0);
    memset(to + size, ' ', padding);
    return size + padding;
}

static unsigned
half_at(const uint8_t *at, uint8_t invert)
{
    return (unsigned)(at[0] ^ invert) << 8 | (unsigned)(at[1] ^ invert);
}

static size_t
decode_numeric(uint8_t invert, int32_t scale, const uint8_t **at_io, uint8_t *to)
{
    static const uint8_t flags[] = {[NUMERIC_MINUS_INFINITY] = STORED_MINUS_INFINITY,
                                    [NUMERIC_MINUS] = STORED_MINUS,
                                    [NUMERIC_PLUS_INFINITY] = STORED_INFINITY,
                                    [NUMERIC_NAN] = STORED_NAN};
    const uint8_t *at = *at_io;
    const unsigned group = *at++ ^ invert;
    size_t count = 0;
    ASSERT(group < ARRAY_SIZE(flags));
    to[0] = flags[group];
    put_u16(to + 1, flags[group] > STORED_MINUS ? 0 : (uint16_t)MAX(scale, 0));
    put_u16(to + 3, 0);
    if (group == NUMERIC_MINUS || group == NUMERIC_PLUS) {
        invert ^= group == NUMERIC_MINUS ? 0xff : 0;
        put_u16(to + 3, (uint16_t)half_at(at + 2, invert)); /* the weight, plus 65,536 */
        for (at += 4; half_at(at, invert) != 0; at += 2) {
            put_u16(to + NUMERIC_HEADER_BYTES + 2 * count++,
                    (uint16_t)(half_at(at, invert) - 1));
        }
        at += 2;
    }
    put_u16(to + 5, (uint16_t)count);
    *at_io = at;
    return NUMERIC_HEADER_BYTES + 2 * count;
}

static size_t
decode_value(const struct key_decoder *decoder, unsigned no, const uint8_t **at_io, uint8_t *to)
{
    const struct index_column *column = &decoder->index->columns[no];
    const enum column_kind kind = column->kind;
    const uint8_t *at = *at_io;
    const size_t size = column_kind_size(kind);
    uint8_t invert = column->descending ? 0xff : 0;
    if (size == 0) {
        return kind == COLUMN_BYTES ? decode_bytes(invert, at_io, to)
               : kind == COLUMN_BPCHAR
                   ? decode_padded(invert, width_of(decoder, no), at_io, to)
                   : decode_numeric(invert, width_of(decoder, no), at_io, to);
    }
    const bool is_turned = is_float(kind) && (at[0] ^ invert) < 0x80; /* it is negative */
    invert ^= is_turned ? 0xff : 0;
    for (size_t i = 0; i < size; i++) {
        to[kind == COLUMN_UUID ? i : size - 1 - i] = at[i] ^ invert;
    }
    to[size - 1] ^= is_signed(kind) || (is_float(kind) && !is_turned) ? 0x80 : 0;
    *at_io = at + size;
    return size;
}

bool
key_decoder_is_exact(struct key_decoder *decoder, struct slice key, struct slice tuple)
{
    if (decoder->checked_count == 0) {
        return true;
    }
    const unsigned count = key_columns_needed(decoder->index);
    struct column_value *row = (void *)buf_reserve(&decoder->row, count * sizeof(*row));
    uint8_t *to = buf_reserve(&decoder->bytes, key.size + decoder->extra_bytes);
    const uint8_t *at = key.data;
    bool is_exact = true;
    table_decode_row(decoder->table, tuple, count, row);
    for (unsigned i = 0; is_exact && i < decoder->checked_count; i++) {
        const bool is_null = *at++ != MARK_VALUE;
        const size_t size = is_null ? 0 : decode_value(decoder, i, &at, to);
        if (!is_null && needs_check(decoder, i)) {
            const struct column_value *value = &row[decoder->index->columns[i].column_no];
            is_exact =
                value->form == COLUMN_PLAIN && slice_equal(value->bytes, slice_make(to, size));
        }
    }
    return is_exact;
}

void
key_decode(struct key_decoder *decoder, struct slice key, struct buf *tuple_out)
{
    struct column_value *values = (void *)decoder->values.data;
    uint8_t *to = buf_reserve(&decoder->bytes, key.size + decoder->extra_bytes);
    const uint8_t *at = key.data;
    for (unsigned i = 0; i < decoder->key_count; i++) {
        const struct index_column *column = &decoder->index->columns[i];
        const bool is_null = *at++ != MARK_VALUE;
        const size_t size = is_null ? 0 : decode_value(decoder, i, &at, to);
        if (column->column_no != COLUMN_COMPUTED) {
            values[column->column_no].is_null = is_null;
            values[column->column_no].bytes = slice_make(to, size);
            to += size;
        }
    }
    ASSERT(at <= key.data + key.size);
    tuple_encode_whole(tuple_out, decoder->table->kinds, values, decoder->column_count);
}
