/* slice.h: borrowed bytes, and a buffer that grows.
 * Owns:     a buf owns its memory (memory.h); a slice never does.
 * Fails:    out of memory stops the node, for what clients can size is bounded by the owner of
 *           the buffer first, or by buf_try_reserve().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/macros.h"
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

struct slice {
    const uint8_t *data;
    size_t size;
};

static inline struct slice
slice_make(const void *data, size_t size)
{
    return (struct slice){.data = data, .size = size};
}

static inline struct slice
slice_from_text(const char *text)
{
    return (struct slice){.data = (const uint8_t *)text, .size = strlen(text)};
}

/* memcmp order; of two with a common prefix the shorter one is first. */
static inline int
slice_compare(struct slice a, struct slice b)
{
    size_t common = MIN(a.size, b.size);
    int order = common == 0 ? 0 : memcmp(a.data, b.data, common);
    return order != 0 ? order : (a.size > b.size) - (a.size < b.size);
}

static inline bool
slice_equal(struct slice a, struct slice b)
{
    return a.size == b.size && (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

/* The value of a hexadecimal digit; -1: it is none. */
static inline int
hex_digit(uint8_t c)
{
    return c >= '0' && c <= '9'                     ? c - '0'
           : (c | 0x20) >= 'a' && (c | 0x20) <= 'f' ? (c | 0x20) - 'a' + 10
                                                    : -1;
}

struct buf {
    uint8_t *data; /* NULL while capacity is 0 */
    size_t size, capacity;
    size_t consumed; /* bytes of its memory that lie before data */
};

#define BUF_EMPTY ((struct buf){0})

void buf_init(struct buf *buf);
void buf_deinit(struct buf *buf); /* frees; the buf is empty and usable again */
static inline void
buf_clear(struct buf *buf)
{
    buf->size = 0;
    if (buf->consumed != 0) {
        buf->data -= buf->consumed;
        buf->capacity += buf->consumed;
        buf->consumed = 0;
    }
}
/* An empty buf with more memory than that gives it back. */
void buf_trim(struct buf *buf, size_t capacity_max);
void buf__grow(struct buf *buf, size_t extra); /* the slow path of buf_reserve() */
/* Makes room for `extra` more bytes and returns where they go; size does not change. */
static inline uint8_t *
buf_reserve(struct buf *buf, size_t extra)
{
    if (UNLIKELY(buf->capacity - buf->size < extra || buf->data == NULL)) {
        buf__grow(buf, extra);
    }
    return buf->data + buf->size;
}
/* The same for what users size, without the promise: false when there is no memory for it. */
bool buf_try_reserve(struct buf *buf, size_t extra);
/* Appends `size` bytes of whatever content and returns the first. */
static inline uint8_t *
buf_extend(struct buf *buf, size_t size)
{
    uint8_t *at = buf_reserve(buf, size);
    buf->size += size;
    return at;
}
void buf_append(struct buf *buf, const void *data, size_t size);
void buf_append_text(struct buf *buf, const char *text); /* without its final zero */
void buf_printf(struct buf *buf, const char *format, ...) PRINTF_LIKE(2, 3);
/* Drops the first `size` bytes; what is left stays where it is. */
void buf_consume(struct buf *buf, size_t size);
static inline struct slice
buf_slice(const struct buf *buf)
{
    return slice_make(buf->data, buf->size);
}
