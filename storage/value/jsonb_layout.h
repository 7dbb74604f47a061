/* jsonb_layout.h: the two forms of a jsonb container: with offsets of its items, and without.
 *
 * Promises: both forms stand for the same value, and a document may mix them.
 * Does not: decide where offsets may be. Only row_shrink() adds them, so no value has any until
 *           the cluster's version allows it.
 * Thread:   pure functions, of valid documents.
 * See:      docs/format/tuple.md, docs/adr/0124-jsonb-offsets.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "storage/value/tuple_sized.h"

enum { /* the first byte of a value; stored */
       JSONB_STRING = 1,
       JSONB_NUMBER = 2,
       JSONB_ARRAY = 5,
       JSONB_OBJECT = 6,
       JSONB_ARRAY_WITH_OFFSETS = 7,
       JSONB_OBJECT_WITH_OFFSETS = 8,
};

#define JSONB_HEADER_BYTES 9U /* of a container: kind, count, size */
#define JSONB_RUN_ITEMS 16U   /* each run of items but the first has an offset */

static inline bool
jsonb_has_offsets(uint8_t first)
{
    return first >= JSONB_ARRAY_WITH_OFFSETS;
}

/* The same for both forms. */
static inline uint8_t
jsonb_kind(uint8_t first)
{
    return jsonb_has_offsets(first) ? (uint8_t)(first - JSONB_ARRAY_WITH_OFFSETS + JSONB_ARRAY)
                                    : first;
}

static inline uint32_t
jsonb_offset_count(uint8_t first, uint32_t item_count)
{
    return jsonb_has_offsets(first) ? (item_count - 1) / JSONB_RUN_ITEMS : 0;
}

static inline uint32_t
jsonb_item_count(const uint8_t *container)
{
    return get_u32(container + 1);
}

static inline const uint8_t *
jsonb_first_item(const uint8_t *container)
{
    const uint32_t offset_count = jsonb_offset_count(*container, jsonb_item_count(container));
    return container + JSONB_HEADER_BYTES + offset_count * sizeof(uint32_t);
}

/* Where item `run` * JSONB_RUN_ITEMS begins. `run` is at most the number of offsets. */
static inline const uint8_t *
jsonb_run(const uint8_t *container, uint32_t run)
{
    const uint8_t *offsets = container + JSONB_HEADER_BYTES;
    return jsonb_first_item(container) +
           (run == 0 ? 0 : get_u32(offsets + (run - 1) * sizeof(uint32_t)));
}

/* The byte behind a value. */
static inline const uint8_t *
jsonb_end(const uint8_t *value)
{
    const uint8_t *end = value + 1;
    if (*value == JSONB_STRING || *value == JSONB_NUMBER) {
        (void)read_sized(&end);
    } else if (*value >= JSONB_ARRAY) {
        end = value + JSONB_HEADER_BYTES + get_u32(value + 5);
    }
    return end;
}

/* Both return the document itself if it has that form already, else a copy. Only containers
 * with many items get offsets, and none does if the document would become too long. */
struct slice jsonb_with_offsets(struct slice document, struct arena *arena);
struct slice jsonb_without_offsets(struct slice document, struct arena *arena);
