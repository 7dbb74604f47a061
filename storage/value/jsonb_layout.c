/* jsonb_layout.c: see jsonb_layout.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/value/jsonb_layout.h"

#define ITEMS_MIN (2 * JSONB_RUN_ITEMS) /* a walk over fewer is as fast as a search */

/* An item takes a byte at least, so nothing in a short value can have offsets. */
static bool
may_change(const uint8_t *value, const uint8_t *end)
{
    return *value >= JSONB_ARRAY && (size_t)(end - value) > ITEMS_MIN;
}

static uint8_t
new_first_byte(const uint8_t *container, bool wants_offsets)
{
    const uint8_t kind = jsonb_kind(*container);
    return wants_offsets && jsonb_item_count(container) >= ITEMS_MIN
               ? (uint8_t)(kind - JSONB_ARRAY + JSONB_ARRAY_WITH_OFFSETS)
               : kind;
}

/* The value of the item that begins at `item`. */
static const uint8_t *
behind_key(const uint8_t *container, const uint8_t *item)
{
    if (jsonb_kind(*container) == JSONB_OBJECT) {
        (void)read_sized(&item);
    }
    return item;
}

/* By how many offsets the container, with all that is in it, differs from the wanted form. */
static size_t
count_changes(const uint8_t *container, bool wants_offsets)
{
    const uint32_t count = jsonb_item_count(container);
    const uint32_t before = jsonb_offset_count(*container, count),
                   after = jsonb_offset_count(new_first_byte(container, wants_offsets), count);
    size_t changes = MAX(before, after) - MIN(before, after);
    const uint8_t *at = jsonb_first_item(container);
    for (uint32_t i = 0; i < count; i++) {
        const uint8_t *value = behind_key(container, at);
        at = jsonb_end(value);
        changes += may_change(value, at) ? count_changes(value, wants_offsets) : 0;
    }
    return changes;
}

/* Returns the byte behind the copy. */
static uint8_t *
copy_container(const uint8_t *container, bool wants_offsets, uint8_t *copy)
{
    const uint32_t count = jsonb_item_count(container);
    copy[0] = new_first_byte(container, wants_offsets);
    put_u32(copy + 1, count);
    uint8_t *const offsets = copy + JSONB_HEADER_BYTES;
    uint8_t *const items = offsets + jsonb_offset_count(copy[0], count) * sizeof(uint32_t);
    uint8_t *to = items;
    const uint8_t *at = jsonb_first_item(container);
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0 && i % JSONB_RUN_ITEMS == 0 && jsonb_has_offsets(copy[0])) {
            put_u32(offsets + (i / JSONB_RUN_ITEMS - 1) * sizeof(uint32_t),
                    (uint32_t)(to - items));
        }
        const uint8_t *value = behind_key(container, at), *end = jsonb_end(value);
        const bool is_opened = may_change(value, end);
        const size_t same = (size_t)((is_opened ? value : end) - at);
        memcpy(to, at, same);
        to = is_opened ? copy_container(value, wants_offsets, to + same) : to + same;
        at = end;
    }
    put_u32(copy + 5, (uint32_t)(to - offsets));
    return to;
}

static struct slice
convert(struct slice document, bool wants_offsets, struct arena *arena)
{
    if (!may_change(document.data, document.data + document.size)) {
        return document;
    }
    const size_t change = count_changes(document.data, wants_offsets) * sizeof(uint32_t);
    const size_t size = wants_offsets ? document.size + change : document.size - change;
    if (change == 0 || (wants_offsets && size > TUPLE_VALUE_MAX)) {
        return document;
    }
    uint8_t *copy = arena_alloc(arena, size);
    const uint8_t *end = copy_container(document.data, wants_offsets, copy);
    ASSERT(end == copy + size);
    return slice_make(copy, size);
}

struct slice
jsonb_with_offsets(struct slice document, struct arena *arena)
{
    return convert(document, true, arena);
}

struct slice
jsonb_without_offsets(struct slice document, struct arena *arena)
{
    return convert(document, false, arena);
}
