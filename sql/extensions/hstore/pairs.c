/* pairs.c: see pairs.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/hstore/pairs.h"
#include "base/errors.h"

#include <stdlib.h>

#define NUMBER_BYTES ((size_t)4)

struct pairs
pairs_open(struct slice bytes)
{
    const uint8_t *count = bytes.data + strnlen((const char *)bytes.data, bytes.size) + 1;
    return (struct pairs){bytes.data, count + NUMBER_BYTES, get_be32(count)};
}

/* Keys have even numbers, and their texts odd ones. */
static struct value
text_at(struct pairs pairs, uint32_t no)
{
    uint32_t begin = no == 0 ? 0 : get_be32(pairs.ends + NUMBER_BYTES * (no - 1)) >> 1;
    uint32_t end = get_be32(pairs.ends + NUMBER_BYTES * no);
    return (struct value){.is_null = (end & 1) != 0,
                          .bytes = slice_make(pairs.texts + begin, (end >> 1) - begin)};
}

struct pair
pairs_at(struct pairs pairs, uint32_t no)
{
    return (struct pair){text_at(pairs, 2 * no).bytes, text_at(pairs, 2 * no + 1)};
}

static int
compare_keys(struct slice a, struct slice b)
{
    return a.size != b.size ? (a.size < b.size ? -1 : 1) : slice_compare(a, b);
}

uint32_t
pairs_find(struct pairs pairs, struct slice key)
{
    for (uint32_t low = 0, high = pairs.count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        int order = compare_keys(key, text_at(pairs, 2 * middle).bytes);
        if (order == 0) {
            return middle;
        }
        low = order > 0 ? middle + 1 : low;
        high = order < 0 ? middle : high;
    }
    return pairs.count;
}

struct added_pair {
    struct pair pair;
    size_t place;
};

void
pairs_add(struct buf *builder, struct pair pair)
{
    pair.value.bytes = pair.value.is_null ? slice_from_text("") : pair.value.bytes;
    const struct added_pair added = {pair, builder->size};
    buf_append(builder, &added, sizeof(added));
}

static int
compare_added(const void *a, const void *b)
{
    const struct added_pair *x = a, *y = b;
    int order = compare_keys(x->pair.key, y->pair.key);
    return order != 0 ? order : (x->place > y->place) - (x->place < y->place);
}

static struct slice
encode(const struct added_pair *all, size_t count, struct arena *arena)
{
    struct buf texts = BUF_EMPTY, ends = BUF_EMPTY;
    buf_be32(&ends, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        const struct pair *pair = &all[i].pair;
        buf_append(&texts, pair->key.data, pair->key.size);
        buf_be32(&ends, (uint32_t)texts.size << 1);
        buf_append(&texts, pair->value.bytes.data, pair->value.bytes.size);
        buf_be32(&ends, (uint32_t)texts.size << 1 | pair->value.is_null);
    }
    buf_u8(&texts, 0);
    buf_append(&texts, ends.data, ends.size);
    struct slice bytes = arena_copy(arena, buf_slice(&texts));
    buf_deinit(&texts);
    buf_deinit(&ends);
    return bytes;
}

enum status
pairs_finish(struct buf *builder, enum status status, struct arena *arena, struct value *out,
             struct diag *diag)
{
    struct added_pair *all = (void *)builder->data;
    size_t count = status == STATUS_OK ? builder->size / sizeof(*all) : 0, kept = 0,
           size = 1 + NUMBER_BYTES;
    if (count > 1) {
        qsort(all, count, sizeof(*all), compare_added);
    }
    for (size_t i = 0; i < count; i++) {
        if (kept == 0 || compare_keys(all[kept - 1].pair.key, all[i].pair.key) != 0) {
            size += all[i].pair.key.size + all[i].pair.value.bytes.size + 2 * NUMBER_BYTES;
            all[kept++] = all[i];
        }
    }
    if (size > TUPLE_VALUE_MAX) {
        status = diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                           "an hstore cannot be larger than 1 GB");
    } else if (status == STATUS_OK) {
        *out = (struct value){.bytes = encode(all, kept, arena)};
    }
    buf_deinit(builder);
    return status;
}

void
pairs_append_hashed(struct pairs pairs, struct buf *out)
{
    const uint32_t first_bit = UINT32_C(1) << 31, null_bit = UINT32_C(1) << 30;
    uint32_t size = 0;
    buf_u32(out, pairs.count | first_bit);
    for (uint32_t i = 0; i < 2 * pairs.count; i++) {
        const struct value text = text_at(pairs, i);
        size += (uint32_t)text.bytes.size;
        buf_u32(out, size | (i == 0 ? first_bit : 0) | (text.is_null ? null_bit : 0));
    }
    buf_append(out, pairs.texts, size);
}
