/* lookup3.c: see lookup3.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/lookup3.h"
#include "base/codec.h"
#include "base/macros.h"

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

uint64_t
lookup3(struct slice bytes, uint64_t seed)
{
    uint32_t start = START + (uint32_t)bytes.size;
    uint32_t s[3] = {start + (uint32_t)(seed >> 32), start + (uint32_t)seed, start};
    size_t at = 0;
    if (seed != 0) {
        mix(s);
    }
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
