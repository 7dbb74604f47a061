/* footprint.c: see footprint.h. A span of another layout overlaps all spans of its table, so
 * adding it leaves one span for the whole table. The spans of a table therefore share a layout,
 * and a binary search finds every overlap.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/serial/footprint.h"
#include "base/errors.h"

#include <stdlib.h>

#define INDEX_ID_BYTES 5U /* a zero byte comes first, so that every bound has a successor */

static size_t
write_bound(uint8_t *bound, struct object_id index, struct slice key)
{
    size_t size = MIN(key.size, SPAN_BOUND_BYTES - INDEX_ID_BYTES);
    for (unsigned i = 0; i < INDEX_ID_BYTES; i++) {
        bound[i] = (uint8_t)((uint64_t)index.v >> 8 * (INDEX_ID_BYTES - 1 - i));
    }
    if (size > 0) {
        memcpy(bound + INDEX_ID_BYTES, key.data, size);
    }
    return INDEX_ID_BYTES + size;
}

bool
span_of_range(struct span_room *room, struct object_id table, uint64_t layout,
              const struct key_range *range)
{
    ASSERT(layout != 0);
    size_t from_size = write_bound(room->from, range->index, range->from);
    size_t to_size = write_bound(room->to, range->index, range->to);
    if (range->includes_to || to_size < INDEX_ID_BYTES + range->to.size) {
        while (room->to[to_size - 1] == UINT8_MAX) {
            to_size--;
        }
        room->to[to_size - 1]++;
    }
    room->span = (struct span){table, layout, {room->from, from_size}, {room->to, to_size}};
    return slice_compare(room->span.from, room->span.to) < 0;
}

static uint64_t
table_bit(const struct span *span)
{
    return UINT64_C(1) << span->table.v % 64;
}

static bool
are_comparable(const struct span *a, const struct span *b)
{
    return a->layout == b->layout && a->layout != 0;
}

static bool
precedes(const struct span *a, const struct span *b)
{
    return a->table.v != b->table.v
               ? a->table.v < b->table.v
               : are_comparable(a, b) && slice_compare(a->to, b->from) <= 0;
}

/* The place of the first span that does not precede `span`. */
static size_t
search(const struct footprint *footprint, const struct span *span)
{
    size_t low = 0, high = footprint->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (precedes(footprint->spans[middle], span)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* The smallest span that covers two spans of one table. It borrows their bounds. */
static struct span
hull(const struct span *a, const struct span *b)
{
    if (!are_comparable(a, b)) {
        return span_of_table(a->table);
    }
    return (struct span){a->table, a->layout,
                         slice_compare(a->from, b->from) <= 0 ? a->from : b->from,
                         slice_compare(a->to, b->to) >= 0 ? a->to : b->to};
}

static size_t
span_bytes(const struct span *span)
{
    return sizeof(*span) + span->from.size + span->to.size;
}

static struct span *
copy_span(struct footprint *footprint, const struct span *span)
{
    struct span *copy = malloc(span_bytes(span));
    ASSERT(copy != NULL);
    *copy = *span;
    if (span->layout != 0) {
        uint8_t *bounds = (uint8_t *)(copy + 1);
        copy->from.data = memcpy(bounds, span->from.data, span->from.size);
        copy->to.data = memcpy(bounds + span->from.size, span->to.data, span->to.size);
    }
    footprint->bytes += span_bytes(copy);
    return copy;
}

static void
free_span(struct footprint *footprint, struct span *span)
{
    footprint->bytes -= span_bytes(span);
    free(span);
}

void
footprint_deinit(struct footprint *footprint)
{
    for (size_t i = 0; i < footprint->count; i++) {
        free(footprint->spans[i]);
    }
    free(footprint->spans);
    *footprint = (struct footprint){0};
}

void
footprint_add(struct footprint *footprint, const struct span *span)
{
    if (footprint->count == footprint->capacity) {
        footprint->capacity = MAX(footprint->capacity * 2, (size_t)8);
        footprint->spans =
            realloc(footprint->spans, footprint->capacity * sizeof(struct span *));
        ASSERT(footprint->spans != NULL);
    }
    struct span **spans = footprint->spans, joined = *span;
    size_t first = search(footprint, span), end = first;
    while (end < footprint->count && !precedes(span, spans[end])) {
        joined = hull(&joined, spans[end++]);
    }
    struct span *copy = copy_span(footprint, &joined);
    for (size_t i = first; i < end; i++) {
        free_span(footprint, spans[i]);
    }
    memmove(spans + first + 1, spans + end, (footprint->count - end) * sizeof(struct span *));
    spans[first] = copy;
    footprint->count = footprint->count + 1 - (end - first);
    footprint->table_bits |= table_bit(span);
}

void
footprint_add_all(struct footprint *footprint, const struct footprint *other)
{
    for (size_t i = 0; i < other->count; i++) {
        if (!footprint_covers(footprint, other->spans[i])) {
            footprint_add(footprint, other->spans[i]);
        }
    }
    UNUSED(footprint_coarsen(footprint));
}

/* A table with few spans keeps them: the table that has filled the footprint pays. */
static bool
join_pairs(struct footprint *footprint, size_t spans_kept)
{
    struct span **spans = footprint->spans;
    size_t count = footprint->count, kept = 0;
    for (size_t at = 0, end = 0; at < count;) {
        while (end < count && spans[end]->table.v == spans[at]->table.v) {
            end++;
        }
        for (bool joins = end - at > spans_kept; at < end; at++) {
            struct span *span = spans[at];
            if (joins && at + 1 < end) {
                struct span joined = hull(span, spans[at + 1]);
                struct span *copy = copy_span(footprint, &joined);
                free_span(footprint, span);
                free_span(footprint, spans[++at]);
                span = copy;
            }
            spans[kept++] = span;
        }
    }
    footprint->count = kept;
    return kept < count;
}

bool
footprint_coarsen(struct footprint *footprint)
{
    if (LIKELY(footprint->bytes <= FOOTPRINT_BYTES_MAX)) {
        return false;
    }
    bool has_changed = false;
    for (size_t kept = footprint->count / 2;
         kept > 0 && footprint->bytes > FOOTPRINT_BYTES_MAX / 4 * 3; kept /= 2) {
        has_changed |= join_pairs(footprint, kept);
    }
    return has_changed;
}

/* The first span that overlaps `span`, or NULL. */
static const struct span *
find(const struct footprint *footprint, const struct span *span)
{
    if ((footprint->table_bits & table_bit(span)) == 0) {
        return NULL;
    }
    size_t at = search(footprint, span);
    return at < footprint->count && !precedes(span, footprint->spans[at]) ? footprint->spans[at]
                                                                          : NULL;
}

bool
footprint_covers(const struct footprint *footprint, const struct span *span)
{
    const struct span *found = find(footprint, span);
    return found != NULL &&
           (found->layout == 0 ||
            (are_comparable(found, span) && slice_compare(found->from, span->from) <= 0 &&
             slice_compare(found->to, span->to) >= 0));
}

bool
footprint_touches(const struct footprint *footprint, const struct span *span)
{
    return find(footprint, span) != NULL;
}

bool
footprints_overlap(const struct footprint *a, const struct footprint *b)
{
    const struct footprint *small = a->count <= b->count ? a : b, *large = small == a ? b : a;
    for (size_t i = 0; (a->table_bits & b->table_bits) != 0 && i < small->count; i++) {
        if (footprint_touches(large, small->spans[i])) {
            return true;
        }
    }
    return false;
}
