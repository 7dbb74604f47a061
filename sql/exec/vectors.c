/* vectors.c: moving values between vectors. SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "sql/exec/exec_internal.h"
#include "sql/types/cross_type.h"

void
scratch__reset(struct scratch *scratch)
{
    struct arena *arena = &scratch->arena;
    size_t used = arena->used_bytes;
    if (scratch->has_mark) {
        bool grew = arena->chunk != scratch->mark.chunk;
        arena_rewind(arena, scratch->mark);
        if (!grew) {
            return;
        }
    }
    if (used <= 8192) { /* one small chunk */
        arena_reset(arena);
        return;
    }
    /* one chunk of the size that was needed, kept from now on */
    arena_deinit(arena);
    uint8_t *first = arena_alloc(arena, MIN(used, (size_t)4 << 20));
    scratch->mark = (struct arena_mark){arena->chunk, first, arena->used_bytes};
    scratch->has_mark = true;
    arena_rewind(arena, scratch->mark);
}

void
scratch__deinit(struct scratch *scratch)
{
    arena_deinit(&scratch->arena);
    scratch->has_mark = false;
}

static unsigned
size_of(const struct type *type)
{
    return physical_size(type->physical);
}

#define MOVE_LOOP(ctype, to_index, from_index)                                                 \
    do {                                                                                       \
        ctype *to_data = to;                                                                   \
        const ctype *from_data = from;                                                         \
        for (unsigned i = 0; i < count; i++) {                                                 \
            to_data[to_index] = from_data[from_index];                                         \
        }                                                                                      \
    } while (0)

struct wide {
    uint64_t word[2];
};

static void
gather_data(void *to, const void *from, unsigned size, const uint16_t *rows, unsigned count)
{
    switch (size) {
    case 1:
        MOVE_LOOP(uint8_t, i, rows[i]);
        return;
    case 2:
        MOVE_LOOP(uint16_t, i, rows[i]);
        return;
    case 4:
        MOVE_LOOP(uint32_t, i, rows[i]);
        return;
    case 8:
        MOVE_LOOP(uint64_t, i, rows[i]);
        return;
    default:
        ASSERT(size == sizeof(struct wide));
        MOVE_LOOP(struct wide, i, rows[i]);
    }
}

static void
scatter_data(void *to, const void *from, unsigned size, const uint16_t *rows, unsigned count)
{
    switch (size) {
    case 1:
        MOVE_LOOP(uint8_t, rows[i], i);
        return;
    case 2:
        MOVE_LOOP(uint16_t, rows[i], i);
        return;
    case 4:
        MOVE_LOOP(uint32_t, rows[i], i);
        return;
    case 8:
        MOVE_LOOP(uint64_t, rows[i], i);
        return;
    default:
        ASSERT(size == sizeof(struct wide));
        MOVE_LOOP(struct wide, rows[i], i);
    }
}

void
vector__gather(struct vector *out, const struct vector *from, const uint16_t *rows,
               unsigned count, struct arena *arena)
{
    if (from->is_constant) {
        *out = *from;
        return;
    }
    vector_init(out, from->type, count, arena);
    if (from->nulls != NULL) {
        bool *nulls = vector_nulls(out, count, arena);
        for (unsigned i = 0; i < count; i++) {
            nulls[i] = from->nulls[rows[i]];
        }
    }
    gather_data(out->data, from->data, size_of(from->type), rows, count);
}

void
vector__scatter(struct vector *to, const struct vector *from, const uint16_t *rows,
                unsigned count, unsigned capacity, struct arena *arena)
{
    if (from->is_constant) {
        struct value value;
        vector_get(from, 0, &value);
        for (unsigned i = 0; i < count; i++) {
            vector__set_any(to, rows[i], &value, capacity, arena);
        }
        return;
    }
    scatter_data(to->data, from->data, size_of(from->type), rows, count);
    if (from->nulls == NULL && to->nulls == NULL) {
        return;
    }
    bool *nulls = vector_nulls(to, capacity, arena);
    for (unsigned i = 0; i < count; i++) {
        nulls[rows[i]] = from->nulls != NULL && from->nulls[i];
    }
}

void
vector__set_any(struct vector *vector, unsigned row, const struct value *value,
                unsigned capacity, struct arena *arena)
{
    if (vector->is_constant) { /* every row gets a value of its own */
        struct vector wide;
        struct value same;
        vector_get(vector, 0, &same);
        vector_init(&wide, vector->type, capacity, arena);
        if (same.is_null) {
            vector_nulls(&wide, capacity, arena);
        }
        for (unsigned i = 0; i < capacity; i++) {
            vector_set(&wide, i, &same);
        }
        *vector = wide;
    }
    if (value->is_null) {
        vector_nulls(vector, capacity, arena);
    }
    vector_set(vector, row, value);
}

struct value
value__copy(const struct type *type, const struct value *value, struct arena *arena)
{
    struct value copy = *value;
    if (!value->is_null && type->physical == PHYSICAL_BYTES) {
        size_t late = value->bytes.size & SLICE_LATE;
        copy.bytes = arena_copy(arena, slice_make(value->bytes.data, value->bytes.size ^ late));
        copy.bytes.size |= late;
    }
    return copy;
}

struct vector
vector__borrow(const struct type *type, struct value *value)
{
    return (struct vector){
        .type = type,
        .is_constant = true,
        .nulls = value->is_null ? &value->is_null : NULL,
        .data = &value->bytes, /* all members of the union begin at one place */
    };
}

void
batch__gather(struct batch *out, const struct batch *in, const uint16_t *rows, unsigned count,
              const unsigned *slots, unsigned slot_count, struct arena *arena)
{
    out->row_count = count;
    out->column_count = in->column_count;
    out->columns = arena_array(arena, struct vector, MAX(in->column_count, 1U));
    unsigned wanted = slots == NULL ? in->column_count : slot_count;
    for (unsigned i = 0; i < wanted; i++) {
        unsigned slot = slots == NULL ? i : slots[i];
        vector__gather(&out->columns[slot], &in->columns[slot], rows, count, arena);
    }
}

/* Most values are so short that a call of memcpy() costs more than the copy. Two moves of a
 * fixed size, which may overlap, cover each of them. */
static inline void
copy_value(uint8_t *to, const uint8_t *from, size_t size)
{
    if (size > 32) {
        memcpy(to, from, size);
    } else if (size >= 16) {
        memcpy(to, from, 16);
        memcpy(to + size - 16, from + size - 16, 16);
    } else if (size >= 8) {
        memcpy(to, from, 8);
        memcpy(to + size - 8, from + size - 8, 8);
    } else if (size >= 4) {
        memcpy(to, from, 4);
        memcpy(to + size - 4, from + size - 4, 4);
    } else if (size > 0) {
        to[0] = from[0];
        to[size / 2] = from[size / 2];
        to[size - 1] = from[size - 1];
    }
}

static size_t
own_bytes(struct slice *values, unsigned count, struct arena *arena)
{
    size_t total = 0;
    for (unsigned i = 0; i < count; i++) {
        total += values[i].size & ~SLICE_LATE;
    }
    uint8_t *to = arena_alloc(arena, total);
    for (unsigned i = 0; i < count; i++) {
        size_t size = values[i].size & ~SLICE_LATE;
        copy_value(to, values[i].data, size);
        values[i].data = to;
        to += size;
    }
    return total;
}

size_t
batch__own_bytes(struct batch *batch, unsigned first, struct arena *arena)
{
    size_t total = 0;
    for (unsigned c = 0; c < batch->column_count; c++) {
        if (batch->columns[c].type->physical == PHYSICAL_BYTES) {
            total += own_bytes((struct slice *)batch->columns[c].data + first,
                               batch->row_count - first, arena);
        }
    }
    return total;
}

/* Integers of any width as int8. */
static void
widen(struct vector *vector, unsigned count, struct arena *arena)
{
    if (vector->type == TYPE_INT8) {
        return;
    }
    unsigned rows = vector->is_constant ? 1 : count;
    int64_t *data = arena_alloc(arena, sizeof(*data) * MAX(rows, 1U));
    if (vector->type == TYPE_INT4) { /* most keys, and without a branch */
        const int32_t *from = vector->data;
        for (unsigned i = 0; i < rows; i++) {
            data[i] = from[i];
        }
    } else {
        for (unsigned i = 0; i < rows; i++) {
            data[i] = vector_integer(vector, i);
        }
    }
    vector->type = TYPE_INT8;
    vector->data = data;
}

#define NULL_HASH UINT64_C(0x9e3779b97f4a7c15)

/* A word that equal values share; it is mixed afterwards. */
static inline uint64_t
word_at(const struct vector *vector, unsigned row, unsigned size, bool generic)
{
    if (vector_is_null(vector, row)) {
        return NULL_HASH;
    }
    if (generic && vector->type->physical == PHYSICAL_BYTES) {
        const struct value value = {.bytes = VECTOR_AT(vector, struct slice, row)};
        return waiter_pass(value.bytes.size) ? 0 : value_hash(vector->type, &value);
    }
    if (generic) {
        struct value value;
        vector_get(vector, row, &value);
        return value_hash(vector->type, &value);
    }
    switch (size) {
    case 1:
        return VECTOR_AT(vector, uint8_t, row);
    case 2:
        return VECTOR_AT(vector, uint16_t, row);
    case 4:
        return VECTOR_AT(vector, uint32_t, row);
    case 8:
        return VECTOR_AT(vector, uint64_t, row);
    default:
        break;
    }
    struct slice bytes = VECTOR_AT(vector, struct slice, row);
    return waiter_pass(bytes.size) ? 0 : hash64(bytes, 0);
}

/* The size is a constant in each call, so that the loop has no branch. */
static inline void
hash_words(const uint8_t *data, size_t size, unsigned row_count, uint64_t *hashes_io)
{
    for (size_t i = 0; i < row_count; i++) {
        uint64_t word = 0;
        memcpy(&word, data + i * size, size);
        hashes_io[i] = hash_word(hashes_io[i] + word);
    }
}

void
vector__hash_all(const struct vector *vectors, unsigned column_count, unsigned row_count,
                 uint64_t *hashes_out)
{
    memset(hashes_out, 0, sizeof(*hashes_out) * row_count);
    for (unsigned c = 0; c < column_count; c++) {
        unsigned size = size_of(vectors[c].type);
        bool generic =
            !type_compares_bytes(vectors[c].type) || vectors[c].type->physical == PHYSICAL_WIDE;
        const struct vector vector =
            vectors[c]; /* a copy, which the stores below cannot change */
        const bool is_plain = !generic && !vector.is_constant && vector.nulls == NULL;
        if (is_plain && size == sizeof(uint32_t)) {
            hash_words(vector.data, sizeof(uint32_t), row_count, hashes_out);
        } else if (is_plain && size == sizeof(uint64_t)) {
            hash_words(vector.data, sizeof(uint64_t), row_count, hashes_out);
        } else {
            for (unsigned i = 0; i < row_count; i++) {
                hashes_out[i] = hash_word(hashes_out[i] + word_at(&vector, i, size, generic));
            }
        }
    }
}

void
vector__to_common(const struct execution *ex, struct vector *vector, const struct type *common,
                  unsigned count, struct arena *arena)
{
    if (common == TYPE_INT8) {
        widen(vector, count, arena);
        return;
    }
    if (vector->type == common || common->physical == PHYSICAL_BYTES) {
        return;
    }
    const struct vector from = *vector;
    vector_init(vector, common, count, arena);
    for (unsigned i = 0; i < count; i++) {
        struct value value;
        vector_get(&from, i, &value);
        if (!value.is_null) {
            value = cross_type_place(from.type, &value, common, plan_zone(ex->cx)).low;
        }
        vector__set_any(vector, i, &value, count, arena);
    }
}

size_t
vectors__bytes(const struct vector *vectors, unsigned vector_count, unsigned row_count)
{
    size_t bytes = 0;
    for (unsigned v = 0; v < vector_count && row_count > 0; v++) {
        if (vectors[v].type->physical != PHYSICAL_BYTES) {
            continue;
        }
        for (unsigned i = 0; i < row_count; i++) {
            if (!vector_is_null(&vectors[v], i)) {
                bytes += VECTOR_AT(&vectors[v], struct slice, i).size & ~SLICE_LATE;
            }
        }
    }
    return bytes;
}
