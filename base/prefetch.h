/* prefetch.h: memory that will be read soon is asked for in small steps, between other work.
 *
 * A processor tracks only about twenty loads from memory at a time, and waits at a further
 * prefetch as it does at a load. So a page that is asked for all at once overlaps with nothing.
 *
 * Promises: it never reads the memory, which may therefore belong to anybody.
 * Thread:   one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define PREFETCH_LINE_BYTES 64U

struct prefetch {
    const uint8_t *at;
    size_t line_count; /* that are left */
};

/* Use this in place of the builtin. gcc takes a function that only prefetches for one without
 * effects, and drops its calls; the empty statement is an effect. */
static inline void
prefetch_line(const void *memory)
{
    __builtin_prefetch(memory);
    __asm__ volatile("");
}

/* `memory` may be NULL. */
static inline struct prefetch
prefetch_make(const void *memory, size_t size)
{
    return (struct prefetch){memory, memory == NULL ? 0 : size / PREFETCH_LINE_BYTES};
}

static inline void
prefetch_step(struct prefetch *prefetch, size_t line_count)
{
    for (; line_count > 0 && prefetch->line_count > 0; line_count--, prefetch->line_count--) {
        prefetch_line(prefetch->at);
        prefetch->at += PREFETCH_LINE_BYTES;
    }
}
