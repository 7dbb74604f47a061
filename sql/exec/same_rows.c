/* same_rows.c: see same_rows.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/same_rows.h"
#include "base/hash.h"

#define HASHED_BYTES_MAX 64U /* of one value */
#define SLOTS_PER_ROW 4U

static struct slice
bytes_at(const struct vector *vector, unsigned row)
{
    if (vector->type->physical == PHYSICAL_BYTES) {
        return VECTOR_AT(vector, struct slice, row);
    }
    const size_t size = physical_size(vector->type->physical);
    return slice_make((const uint8_t *)vector->data + row * size, size);
}

static bool
is_same_at(const struct vector *vector, unsigned row, unsigned other_row)
{
    if (vector->is_constant) {
        return true;
    }
    if (vector_is_null(vector, row) || vector_is_null(vector, other_row)) {
        return vector_is_null(vector, row) == vector_is_null(vector, other_row);
    }
    return slice_equal(bytes_at(vector, row), bytes_at(vector, other_row));
}

bool
vectors__same_at(const struct vector *vectors, unsigned vector_count, unsigned row,
                 unsigned other_row)
{
    bool is_same = true;
    for (unsigned i = 0; is_same && i < vector_count; i++) {
        is_same = is_same_at(&vectors[i], row, other_row);
    }
    return is_same;
}

static uint64_t
hash_at(const struct vector *vectors, unsigned vector_count, unsigned row)
{
    uint64_t hash = 0;
    for (unsigned i = 0; i < vector_count; i++) {
        if (!vectors[i].is_constant && !vector_is_null(&vectors[i], row)) {
            const struct slice bytes = bytes_at(&vectors[i], row);
            hash = hash64(slice_make(bytes.data, MIN(bytes.size, HASHED_BYTES_MAX)), hash);
        }
    }
    return hash;
}

uint16_t *
vectors__find_same(const struct vector *vectors, unsigned vector_count, unsigned row_count,
                   struct arena *arena)
{
    const unsigned slot_count = MAX(row_count, 1U) * SLOTS_PER_ROW;
    uint16_t *same = arena_alloc(arena, MAX(row_count, 1U) * sizeof(*same));
    uint16_t *last = arena_array(arena, uint16_t, slot_count); /* by hash: a row plus 1 */
    for (unsigned row = 0; row < row_count; row++) {
        uint16_t *slot = &last[(uint32_t)hash_at(vectors, vector_count, row) % slot_count];
        if (*slot == 0 || !vectors__same_at(vectors, vector_count, row, *slot - 1U)) {
            *slot = (uint16_t)(row + 1);
        }
        same[row] = (uint16_t)(*slot - 1U);
    }
    return same;
}
