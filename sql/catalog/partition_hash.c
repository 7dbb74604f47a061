/* partition_hash.c: the hash of a partition key, bit for bit that of PostgreSQL on a
 * little-endian machine: Bob Jenkins's lookup3 with a seed, 64 bits wide. It decides where
 * stored rows lie, so it can never change.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/partition.h"

#define SEED UINT64_C(0x7A5B22367996DCFD)
#define COMBINE_TERM UINT64_C(0x49a0f4dd15e5a8e3)
#define START (0x9e3779b9U + 3923095U)
#define BLOCK_BYTES 12U

static uint32_t
rotate(uint32_t word, unsigned bits)
{
    return word << bits | word >> (32 - bits);
}

static void
mix(uint32_t s[3])
{
    static const unsigned bits[] = {4, 6, 8, 16, 19, 4};
    for (unsigned i = 0; i < ARRAY_SIZE(bits); i++) {
        uint32_t *x = &s[i % 3], *y = &s[(i + 1) % 3], *z = &s[(i + 2) % 3];
        *x = (*x - *z) ^ rotate(*z, bits[i]);
        *z += *y;
    }
}

static uint64_t
finish(uint32_t s[3])
{
    static const unsigned bits[] = {14, 11, 25, 16, 4, 14, 24};
    for (unsigned i = 0; i < ARRAY_SIZE(bits); i++) {
        uint32_t *x = &s[(i + 2) % 3], y = s[(i + 1) % 3];
        *x = (*x ^ y) - rotate(y, bits[i]);
    }
    return (uint64_t)s[1] << 32 | s[2];
}

static uint64_t
hash_bytes(struct slice bytes)
{
    uint32_t start = START + (uint32_t)bytes.size;
    uint32_t s[3] = {start + (uint32_t)(SEED >> 32), start + (uint32_t)SEED, start};
    size_t at = 0;
    mix(s);
    for (; bytes.size - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
        for (size_t i = 0; i < 3; i++) {
            s[i] += get_u32(bytes.data + at + 4 * i);
        }
        mix(s);
    }
    for (size_t i = 0; at + i < bytes.size;
         i++) { /* the third word leaves its lowest byte out */
        s[i / 4] += (uint32_t)bytes.data[at + i] << 8 * (i % 4 + i / 8);
    }
    return finish(s);
}

/* Integers of all widths that are equal have the same hash. */
static uint64_t
hash_integer(int64_t number)
{
    uint32_t high = (uint32_t)((uint64_t)number >> 32);
    uint8_t word[4];
    put_u32(word, (uint32_t)number ^ (number >= 0 ? high : ~high));
    return hash_bytes(slice_make(word, sizeof(word)));
}

static bool
is_number(const struct type *type)
{
    return type_is_integer(type) || type == TYPE_DATE || type == TYPE_TIME ||
           type == TYPE_TIMESTAMP || type == TYPE_TIMESTAMPTZ;
}

bool
partition_hash_takes(const struct type *type)
{
    return is_number(type) || type_is_text(type) || type == TYPE_BYTEA || type == TYPE_UUID ||
           type == TYPE_BOOL || type == TYPE_OID;
}

static uint64_t
hash_value(const struct type *type, const struct value *value)
{
    if (is_number(type)) {
        return hash_integer(value_integer(type, value));
    }
    if (type == TYPE_BOOL || type == TYPE_OID) {
        return hash_integer(type == TYPE_BOOL ? value->b : value->u32);
    }
    struct slice bytes =
        type == TYPE_UUID ? slice_make(value->wide, sizeof(value->wide)) : value->bytes;
    while (type == TYPE_BPCHAR && bytes.size > 0 && bytes.data[bytes.size - 1] == ' ') {
        bytes.size--;
    }
    return hash_bytes(bytes);
}

uint64_t
partition_hash(const struct partitioning *p, const struct value *key)
{
    uint64_t hash = 0;
    for (unsigned i = 0; i < p->key_count; i++) {
        if (!key[i].is_null) {
            hash ^= hash_value(p->keys[i].type, &key[i]) + COMBINE_TERM + (hash << 54) +
                    (hash >> 7);
        }
    }
    return hash;
}
