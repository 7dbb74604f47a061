/* footprint.h: the keys that a transaction has read, or those that it has written.
 *
 * Promises: a footprint covers every span that was added to it, and may cover more. Keys of a
 *           table are comparable only within one layout, which names the table's indexes: two
 *           spans of one table with different layouts always overlap.
 * Owns:     copies of its spans. A zeroed footprint is empty.
 * Thread:   the caller's affair.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "proto/ids.h"

#define SPAN_BOUND_BYTES 256U /* a longer bound is rounded outward */
#define FOOTPRINT_BYTES_MAX ((size_t)512 << 10)

/* A bound is an index id followed by a key. */
struct span {
    struct object_id table;
    uint64_t layout;       /* 0: the whole table */
    struct slice from, to; /* `to` is the first bound beyond the span */
};

/* A span with the memory of its bounds. */
struct span_room {
    struct span span;
    uint8_t from[SPAN_BOUND_BYTES], to[SPAN_BOUND_BYTES];
};

/* From `from` up to `to`. With `includes_to`, also all keys that begin with `to`. */
struct key_range {
    struct object_id index;
    struct slice from, to;
    bool includes_to;
};

static inline struct span
span_of_table(struct object_id table)
{
    return (struct span){.table = table};
}
/* Returns false if the range is empty. */
bool span_of_range(struct span_room *room, struct object_id table, uint64_t layout,
                   const struct key_range *range);

struct footprint {
    uint64_t table_bits; /* bit (id % 64) is set for each table */
    struct span **spans; /* sorted; no two overlap */
    size_t count, capacity;
    size_t bytes; /* of the spans */
};

void footprint_deinit(struct footprint *footprint); /* leaves it empty */
void footprint_add(struct footprint *footprint, const struct span *span);
/* Adds all spans of `other`, and coarsens the result if it is too large. */
void footprint_add_all(struct footprint *footprint, const struct footprint *other);
/* Beyond FOOTPRINT_BYTES_MAX, joins neighbouring spans of each table in pairs. Returns whether
 * the footprint has changed. One span for each table always remains. */
bool footprint_coarsen(struct footprint *footprint);

bool footprint_covers(const struct footprint *footprint, const struct span *span);
bool footprint_touches(const struct footprint *footprint, const struct span *span);
bool footprints_overlap(const struct footprint *a, const struct footprint *b);
