/* tuple_sized.h: a part of an array, a range or a jsonb document that has its size before it.
 * See:      docs/format/tuple.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/value/tuple.h"

/* Reads a varint and that many bytes in a value that was checked, and steps over them. */
static inline struct slice
read_sized(const uint8_t **at)
{
    size_t size = (size_t)tuple_next_varint(at);
    *at += size;
    return slice_make(*at - size, size);
}
