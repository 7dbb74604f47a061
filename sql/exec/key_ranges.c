/* key_ranges.c: see key_ranges.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/key_ranges.h"

#include <stdlib.h>

/* An end of a range lies before or behind all keys that begin with `key`. */
struct edge {
    struct slice key;
    bool is_behind;
};

static struct edge
low_of(const struct index_range *range)
{
    return (struct edge){range->low, range->low.size > 0 && !range->low_inclusive};
}

static struct edge
high_of(const struct index_range *range)
{
    return (struct edge){range->high, range->high.size == 0 || range->high_inclusive};
}

static int
compare_edges(struct edge a, struct edge b)
{
    const size_t common = MIN(a.key.size, b.key.size);
    const int order = common == 0 ? 0 : memcmp(a.key.data, b.key.data, common);
    if (order != 0 || a.key.size == b.key.size) {
        return order != 0 ? order : (int)a.is_behind - (int)b.is_behind;
    }
    const bool a_is_later = a.key.size < b.key.size ? a.is_behind : !b.is_behind;
    return a_is_later ? 1 : -1;
}

static int
compare_lows(const void *a, const void *b)
{
    return compare_edges(low_of(a), low_of(b));
}

static void
take_high(struct index_range *range, const struct index_range *other)
{
    range->high = other->high;
    range->high_inclusive = other->high_inclusive;
}

struct index_range
key_ranges__copy(struct index_range range, struct arena *arena)
{
    range.low = range.low.size > 0 ? arena_copy(arena, range.low) : range.low;
    range.high = range.high.size > 0 ? arena_copy(arena, range.high) : range.high;
    return range;
}

void
key_ranges__add(struct key_ranges *ranges, const struct index_range *range,
                const struct index_range *frame, struct arena *arena)
{
    struct index_range part = compare_lows(range, frame) < 0 ? *frame : *range;
    take_high(&part, compare_edges(high_of(range), high_of(frame)) > 0 ? frame : range);
    if (compare_edges(low_of(&part), high_of(&part)) >= 0) {
        return;
    }
    if (ranges->count == ranges->capacity) {
        ranges->capacity = MAX(2 * ranges->capacity, 8U);
        struct index_range *grown = arena_array(arena, struct index_range, ranges->capacity);
        for (unsigned i = 0; i < ranges->count; i++) {
            grown[i] = ranges->list[i];
        }
        ranges->list = grown;
    }
    ranges->list[ranges->count++] = key_ranges__copy(part, arena);
}

void
key_ranges__merge(struct key_ranges *ranges)
{
    if (ranges->count == 0) {
        return;
    }
    qsort(ranges->list, ranges->count, sizeof(*ranges->list), compare_lows);
    struct index_range *last = ranges->list;
    for (unsigned i = 1; i < ranges->count; i++) {
        const struct index_range *next = &ranges->list[i];
        if (compare_edges(low_of(next), high_of(last)) > 0) {
            *++last = *next;
        } else if (compare_edges(high_of(next), high_of(last)) > 0) {
            take_high(last, next);
        }
    }
    ranges->count = (unsigned)(last - ranges->list) + 1;
}
