/* partition_hash.c: the hash of a partition key, bit for bit that of PostgreSQL on a
 * little-endian machine. It decides where stored rows lie, so it can never change.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/partition/partition.h"
#include "sql/types/byte_text.h"
#include "sql/types/lookup3.h"

#define SEED UINT64_C(0x7A5B22367996DCFD)
#define COMBINE_TERM UINT64_C(0x49a0f4dd15e5a8e3)

/* Integers of all widths that are equal have the same hash. */
static uint64_t
hash_integer(int64_t number)
{
    uint32_t high = (uint32_t)((uint64_t)number >> 32);
    uint8_t word[4];
    put_u32(word, (uint32_t)number ^ (number >= 0 ? high : ~high));
    return lookup3(slice_make(word, sizeof(word)), SEED);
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
    return is_number(type) || (type_is_text(type) && type->extras == NULL) ||
           type == TYPE_BYTEA || type == TYPE_UUID || type == TYPE_BOOL || type == TYPE_OID;
}

static uint64_t
hash_bytes_of(struct slice text)
{
    struct arena arena;
    arena_init(&arena);
    const uint64_t hash = lookup3(byte_text_bytes(text, &arena), SEED);
    arena_deinit(&arena);
    return hash;
}

static uint64_t
hash_value(enum database_encoding encoding, const struct type *type, const struct value *value)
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
    return encoding != DATABASE_UTF8 && type_is_text(type) ? hash_bytes_of(bytes)
                                                           : lookup3(bytes, SEED);
}

uint64_t
partition_hash(const struct partitioning *p, const struct value *key)
{
    uint64_t hash = 0;
    for (unsigned i = 0; i < p->key_count; i++) {
        if (!key[i].is_null) {
            hash ^= hash_value(p->encoding, p->keys[i].type, &key[i]) + COMBINE_TERM +
                    (hash << 54) + (hash >> 7);
        }
    }
    return hash;
}
