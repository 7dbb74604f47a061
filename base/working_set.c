/* working_set.c: see working_set.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/working_set.h"
#include "base/prefetch.h"

bool
working_set_is_full(const struct working_set *set)
{
    return set->run_count == WORKING_SET_RUNS_MAX || set->line_count == WORKING_SET_LINES_MAX;
}

/* A line that touches a run joins it. */
static void
add_line(struct working_set *set, const uint8_t *line)
{
    for (unsigned i = 0; i < set->run_count; i++) {
        const uintptr_t first = (uintptr_t)set->runs[i];
        const uintptr_t end = first + (uintptr_t)set->run_lines[i] * PREFETCH_LINE_BYTES;
        if ((uintptr_t)line >= first && (uintptr_t)line < end) {
            return;
        }
    }
    for (unsigned i = 0; i < set->run_count; i++) {
        const uint8_t *first = set->runs[i];
        const bool is_before = line + PREFETCH_LINE_BYTES == first;
        if (is_before || line == first + (size_t)set->run_lines[i] * PREFETCH_LINE_BYTES) {
            set->runs[i] = is_before ? line : first;
            set->run_lines[i]++;
            set->line_count++;
            return;
        }
    }
    set->runs[set->run_count] = line;
    set->run_lines[set->run_count++] = 1;
    set->line_count++;
}

void
working_set_add(struct working_set *set, const void *memory, size_t size)
{
    if (memory == NULL || size == 0) {
        return;
    }
    const size_t before = (uintptr_t)memory % PREFETCH_LINE_BYTES;
    const uint8_t *first = (const uint8_t *)memory - before;
    for (size_t at = 0; at < before + size && !working_set_is_full(set);
         at += PREFETCH_LINE_BYTES) {
        add_line(set, first + at);
    }
}

void
working_set_prefetch(const struct working_set *set)
{
    for (unsigned i = 0; i < set->run_count; i++) {
        struct prefetch run = {set->runs[i], set->run_lines[i]};
        prefetch_step(&run, run.line_count);
    }
}
