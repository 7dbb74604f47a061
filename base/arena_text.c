/* arena_text.c: see arena_text.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/arena_text.h"

#include <stdio.h>

void
arena_text_add(struct arena *arena, struct arena_text *text, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    int piece_size = vsnprintf(NULL, 0, format, args);
    va_end(args);
    ASSERT(piece_size >= 0);
    size_t needed = text->size + (size_t)piece_size + 1;
    if (needed > text->capacity) {
        text->capacity = MAX(needed, 2 * text->capacity);
        text->data =
            memcpy(arena_alloc(arena, text->capacity), arena_text_get(text), text->size);
    }
    va_start(args, format);
    vsnprintf(text->data + text->size, (size_t)piece_size + 1, format, args);
    va_end(args);
    text->size += (size_t)piece_size;
}
