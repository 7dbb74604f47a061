/* slice.c: see slice.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/slice.h"
#include "base/memory.h"

#include <stdarg.h>
#include <stdio.h>

void
buf_init(struct buf *buf)
{
    *buf = BUF_EMPTY;
}

void
buf_deinit(struct buf *buf)
{
    buf_clear(buf);
    memory_free(buf->data);
    *buf = BUF_EMPTY;
}

void
buf_trim(struct buf *buf, size_t capacity_max)
{
    if (buf->size == 0 && buf->consumed + buf->capacity > capacity_max) {
        buf_deinit(buf);
    }
}

/* The content moves to the beginning of the memory. */
static void
move_back(struct buf *buf)
{
    size_t size = buf->size;
    uint8_t *data = buf->data;
    buf_clear(buf);
    memmove(buf->data, data, size);
    buf->size = size;
}

static inline bool
has_room(const struct buf *buf, size_t extra)
{
    return buf->capacity - buf->size >= extra;
}

static bool
reserve(struct buf *buf, size_t extra, bool anyway)
{
    if (!has_room(buf, extra) && buf->consumed > buf->size) {
        move_back(buf); /* each byte that was consumed pays for one that moves */
    }
    if (has_room(buf, extra)) {
        return true;
    }
    if (buf->consumed > 0) {
        move_back(buf);
    }
    size_t capacity = MAX(buf->capacity * 2, (size_t)64);
    while (capacity - buf->size < extra) {
        if (capacity > SIZE_MAX / 2) {
            return false;
        }
        capacity *= 2;
    }
    uint8_t *data = memory_resize(buf->data, capacity);
    if (data == NULL && anyway) { /* no more than is needed: the statement ends soon */
        capacity = buf->size + extra;
        data = memory_resize_anyway(buf->data, capacity);
    }
    if (data == NULL) {
        return false;
    }
    buf->data = data;
    buf->capacity = capacity;
    return true;
}

bool
buf_try_reserve(struct buf *buf, size_t extra)
{
    return reserve(buf, extra, false);
}

void
buf__grow(struct buf *buf, size_t extra)
{
    ASSERT(reserve(buf, extra, true));
}

void
buf_append(struct buf *buf, const void *data, size_t size)
{
    if (size > 0) {
        memcpy(buf_extend(buf, size), data, size);
    }
}

void
buf_append_text(struct buf *buf, const char *text)
{
    buf_append(buf, text, strlen(text));
}

void
buf_printf(struct buf *buf, const char *format, ...)
{
    va_list args, again;
    va_start(args, format);
    va_copy(again, args);
    int size = vsnprintf(NULL, 0, format, args);
    ASSERT(size >= 0);
    vsnprintf((char *)buf_reserve(buf, (size_t)size + 1), (size_t)size + 1, format, again);
    buf->size += (size_t)size;
    va_end(again);
    va_end(args);
}

void
buf_consume(struct buf *buf, size_t size)
{
    ASSERT(size <= buf->size);
    if (size == buf->size) {
        buf_clear(buf);
        return;
    }
    buf->data += size;
    buf->size -= size;
    buf->capacity -= size;
    buf->consumed += size;
}
