/* hash.h: hashes that may be stored: XXH3, 64 and 128 bits, and SHA-256.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

struct hash128 {
    uint64_t low, high;
};

#define HASH256_BYTES 32
struct hash256 {
    uint8_t bytes[HASH256_BYTES];
};

uint64_t hash64(struct slice bytes, uint64_t seed);
struct hash128 hash128(struct slice bytes, uint64_t seed);
/* Slower, but nobody can make two inputs with one hash. */
struct hash256 hash256(struct slice bytes);

/* A good mix of one word: for tables in memory. */
static inline uint64_t
hash_word(uint64_t x)
{
    x ^= x >> 32;
    x *= 0xd6e8feb86659fd93;
    x ^= x >> 32;
    x *= 0xd6e8feb86659fd93;
    return x ^ (x >> 32);
}

static inline bool
hash128_equal(struct hash128 a, struct hash128 b)
{
    return a.low == b.low && a.high == b.high;
}

/* Sums modulo 2^128: the state hash adds and subtracts rows in any order. */
static inline struct hash128
hash128_add(struct hash128 a, struct hash128 b)
{
    struct hash128 sum = {.low = a.low + b.low, .high = a.high + b.high};
    sum.high += sum.low < a.low;
    return sum;
}

static inline struct hash128
hash128_subtract(struct hash128 a, struct hash128 b)
{
    struct hash128 rest = {.low = a.low - b.low, .high = a.high - b.high};
    rest.high -= a.low < b.low;
    return rest;
}
