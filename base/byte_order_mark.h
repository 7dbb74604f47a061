/* byte_order_mark.h: what some editors write at the start of a text file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

#include <string.h>

/* The size of the mark with which `text` begins; 0: it has none. */
static inline size_t
byte_order_mark_size(struct slice text)
{
    return text.size >= 3 && memcmp(text.data, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}
