/* working_set.h: the scattered memory that a piece of work will read, to be asked for at once.
 *
 * A chain of pointers through memory that has left the processor's cache costs one wait for
 * each link. With the addresses of an earlier run, these waits overlap.
 *
 * Promises: it never reads that memory, which may therefore have been freed. What does not fit
 *           is left out.
 * Thread:   one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define WORKING_SET_RUNS_MAX 40U
#define WORKING_SET_LINES_MAX 160U /* of the cache, in all runs */

struct working_set {
    uint16_t run_count, line_count;
    uint8_t run_lines[WORKING_SET_RUNS_MAX];
    const uint8_t *runs[WORKING_SET_RUNS_MAX]; /* each at the start of a line */
};

/* `memory` may be NULL. */
void working_set_add(struct working_set *set, const void *memory, size_t size);
bool working_set_is_full(const struct working_set *set);
void working_set_prefetch(const struct working_set *set);
