/* json_offsets.h: finds elements and fields of large jsonb containers that are searched again
 * and again, without a walk. It serves those without stored offsets, such as computed ones.
 *
 * Promises: the answers of json_skip_elements() and json_seek_field(). A container gets offsets
 *           once the walks in it have passed twice its size, and only if memory allows.
 * Owns:     the offsets of the containers that were searched last. A container is known by its
 *           address, so json_offsets_forget() is due before its bytes change or go.
 * Thread:   one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/json.h"

#define JSON_SEARCHED_MAX 8U

struct json_offsets {
    unsigned count;
    struct json_searched {
        const uint8_t *container;
        size_t walked_bytes;
        uint32_t *starts;          /* of its items; NULL: they are not collected yet */
    } searched[JSON_SEARCHED_MAX]; /* the latest first */
};

/* Buffers whose owner forgets their offsets whenever it changes one. */
struct json_buffers {
    const struct buf *items;
    unsigned count;
    struct json_offsets offsets;
};

void json_offsets_deinit(struct json_offsets *offsets);
/* Of all containers within these bytes. */
void json_offsets_forget(struct json_offsets *offsets, struct slice bytes);

/* May offsets save time in this container? */
bool json_is_worth_offsets(const struct json *container);
bool json_buffers_hold(const struct json_buffers *buffers, const struct json *container);
/* Both are for a container that is worth offsets. The first takes its items from the start,
 * and a number below their count. */
void json_offsets_skip(struct json_offsets *offsets, struct json_items *elements,
                       uint32_t count);
bool json_offsets_seek(struct json_offsets *offsets, struct json_items *fields,
                       struct slice key, struct json *value_out);
