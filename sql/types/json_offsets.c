/* json_offsets.c: see json_offsets.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/json_offsets.h"
#include "base/memory.h"
#include "base/wait.h"
#include "storage/value/jsonb_layout.h"

#define ITEMS_MIN 24U /* a walk over fewer is as fast as a search */

void
json_offsets_deinit(struct json_offsets *offsets)
{
    while (offsets->count > 0) {
        memory_free(offsets->searched[--offsets->count].starts);
    }
}

static bool
lies_in(const uint8_t *at, const uint8_t *bytes, size_t size)
{
    return (uintptr_t)at - (uintptr_t)bytes < size;
}

void
json_offsets_forget(struct json_offsets *offsets, struct slice bytes)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < offsets->count; i++) {
        if (lies_in(offsets->searched[i].container, bytes.data, bytes.size)) {
            memory_free(offsets->searched[i].starts);
        } else {
            offsets->searched[kept++] = offsets->searched[i];
        }
    }
    offsets->count = kept;
}

bool
json_is_worth_offsets(const struct json *container)
{
    return container->is_binary && json_count(container) >= ITEMS_MIN &&
           !jsonb_has_offsets(container->raw.data[0]);
}

bool
json_buffers_hold(const struct json_buffers *buffers, const struct json *container)
{
    for (unsigned i = 0; i < buffers->count; i++) {
        if (lies_in(container->raw.data, buffers->items[i].data, buffers->items[i].size)) {
            return true;
        }
    }
    return false;
}

/* NULL if there is no memory for them. */
static uint32_t *
collect_starts(const struct json *container)
{
    const uint32_t count = json_count(container);
    uint32_t *starts = memory_alloc(count * sizeof(*starts));
    struct json_items items = json_items(container);
    struct slice key;
    struct json value;
    for (uint32_t i = 0; starts != NULL && i < count; i++) {
        starts[i] = (uint32_t)(items.at - container->raw.data);
        (void)json_next(&items, NULL, &key, &value);
    }
    (void)waiter_pass(container->raw.size); /* loops of callers look */
    return starts;
}

/* Moves the container to the front. A new one displaces the last. */
static struct json_searched *
visit(struct json_offsets *offsets, const struct json *container)
{
    struct json_searched *all = offsets->searched, found = {.container = container->raw.data};
    unsigned no = 0;
    while (no < offsets->count && all[no].container != found.container) {
        no++;
    }
    if (no < offsets->count) {
        found = all[no];
    } else if (no == JSON_SEARCHED_MAX) {
        memory_free(all[--no].starts);
    } else {
        offsets->count++;
    }
    memmove(all + 1, all, no * sizeof(*all));
    if (found.starts == NULL && found.walked_bytes > 2 * container->raw.size) {
        found.starts = collect_starts(container);
    }
    all[0] = found;
    return all;
}

void
json_offsets_skip(struct json_offsets *offsets, struct json_items *elements, uint32_t count)
{
    struct json_searched *searched = visit(offsets, &elements->of);
    if (searched->starts != NULL) {
        elements->at = searched->container + searched->starts[count];
        return;
    }
    json_skip_elements(elements, count);
    searched->walked_bytes += (size_t)(elements->at - searched->container);
}

bool
json_offsets_seek(struct json_offsets *offsets, struct json_items *fields, struct slice key,
                  struct json *value_out)
{
    struct json_searched *searched = visit(offsets, &fields->of);
    if (searched->starts == NULL) {
        const uint8_t *from = fields->at;
        const bool is_found = json_seek_field(fields, key, value_out);
        searched->walked_bytes += (size_t)(fields->at - from);
        return is_found;
    }
    for (uint32_t low = 0, high = json_count(&fields->of); low < high;) {
        const uint32_t middle = low + (high - low) / 2;
        const uint8_t *start = searched->container + searched->starts[middle], *at = start;
        struct slice name = read_sized(&at);
        const int order = json_compare_keys(name, key);
        if (order == 0) {
            fields->at = start;
            return json_next(fields, NULL, &name, value_out);
        }
        low = order < 0 ? middle + 1 : low;
        high = order > 0 ? middle : high;
    }
    return false;
}
