/* key_match.c: see key_match.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key_match.h"
#include "storage/btree/key_internal.h"

#include <endian.h>

#define COLUMNS_MAX 64U /* the leading ones of a table, among which the key's must be */
#define TEXT_END "\0\1"
#define TEXT_END_BYTES 2U

/* The values of a plain tuple, found as far as they are asked for. */
struct value_places {
    const uint8_t *bitmap, *next;
    unsigned count;
    const uint8_t *at[COLUMNS_MAX]; /* NULL: the value is NULL */
};

static inline const uint8_t *
place_of(struct value_places *places, const enum column_kind *kinds, unsigned column_no)
{
    for (; places->count <= column_no; places->count++) {
        const unsigned no = places->count;
        const bool is_null = ((unsigned)places->bitmap[no / 8] >> (no % 8) & 1U) != 0;
        places->at[no] = is_null ? NULL : places->next;
        if (!is_null) {
            const size_t fixed = column_kind_size(kinds[no]);
            const size_t size = fixed != 0 ? fixed : tuple_next_varint(&places->next) >> 1;
            places->next += size;
        }
    }
    return places->at[column_no];
}

/* A key has two bytes for a zero byte, so a text with one is left to the encoder. */
static size_t
match_text(const uint8_t *value, struct slice key)
{
    const size_t size = (size_t)(tuple_next_varint(&value) >> 1);
    return key.size >= size + TEXT_END_BYTES && memcmp(key.data, value, size) == 0 &&
                   memcmp(key.data + size, TEXT_END, TEXT_END_BYTES) == 0 &&
                   memchr(value, 0, size) == NULL
               ? size + TEXT_END_BYTES
               : 0;
}

/* Returns how many bytes at the start of `key` stand for the value, or 0. */
static inline size_t
match_value(enum column_kind kind, const uint8_t *value, struct slice key)
{
    switch (kind) {
    case COLUMN_INT4:
    case COLUMN_DATE:
        return key.size >= 4 && be32toh(get_u32(key.data)) == (get_u32(value) ^ 1U << 31) ? 4
                                                                                          : 0;
    case COLUMN_INT8:
    case COLUMN_TIMESTAMP:
        return key.size >= 8 && get_be64(key.data) == (get_u64(value) ^ UINT64_C(1) << 63) ? 8
                                                                                           : 0;
    case COLUMN_UUID:
        return key.size >= 16 && memcmp(key.data, value, 16) == 0 ? 16 : 0;
    case COLUMN_BYTES:
        return match_text(value, key);
    default:
        return 0;
    }
}

bool
key_surely_matches(const struct index_definition *index, const struct table_definition *table,
                   struct slice tuple, struct slice key)
{
    if (index->program.size != 0 || !tuple_is_plain(tuple)) {
        return false;
    }
    const unsigned stored = tuple_column_count(tuple);
    struct value_places places;
    places.bitmap = tuple.data + TUPLE_HEADER_BYTES;
    places.next = places.bitmap + (stored + 7U) / 8U;
    places.count = 0;
    for (unsigned i = 0; i < index->column_count; i++) {
        const struct index_column *column = &index->columns[i];
        if (column->column_no >= MIN(stored, COLUMNS_MAX) || column->descending ||
            column->kind != table->kinds[column->column_no] || key.size == 0 ||
            key.data[0] != MARK_VALUE) {
            return false;
        }
        const uint8_t *value = place_of(&places, table->kinds, column->column_no);
        const struct slice rest = {key.data + 1, key.size - 1};
        const size_t size = value == NULL ? 0 : match_value(column->kind, value, rest);
        if (size == 0) {
            return false;
        }
        key = (struct slice){rest.data + size, rest.size - size};
    }
    return key.size == 0;
}
