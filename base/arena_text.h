/* arena_text.h: a text that grows piece by piece in an arena.
 *
 * Promises: time and memory are in proportion to the final length. Printing the text so far
 *           into a longer copy for each piece costs the square of it, which a client's list of
 *           100,000 items turns into gigabytes.
 * Owns:     nothing; the text lives as long as the arena. A zeroed struct is the empty text.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"

struct arena_text {
    char *data;
    size_t size, capacity;
};

void arena_text_add(struct arena *arena, struct arena_text *text, const char *format, ...)
    PRINTF_LIKE(3, 4);

/* Never NULL. It is good until the next piece is added. */
static inline const char *
arena_text_get(const struct arena_text *text)
{
    return text->data == NULL ? "" : text->data;
}
