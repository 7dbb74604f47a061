/* row_list.c: see row_list.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/row_list.h"

#define MORE 0x80U /* in each byte of a gap but its last */

/* Reads the gap at *at_io, and moves behind it. */
static inline uint64_t
read_gap(struct slice gaps, size_t *at_io)
{
    uint8_t byte = gaps.data[(*at_io)++];
    uint64_t gap = byte & ~MORE;
    for (unsigned shift = 7; byte >= MORE && *at_io < gaps.size && shift < 64; shift += 7) {
        byte = gaps.data[(*at_io)++];
        gap |= (uint64_t)(byte & ~MORE) << shift;
    }
    return gap;
}

static size_t
write_gap(uint8_t *out, uint64_t gap)
{
    size_t size = 0;
    for (; gap >= MORE; gap >>= 7) {
        out[size++] = (uint8_t)(gap | MORE);
    }
    out[size++] = (uint8_t)gap;
    return size;
}

/* One gap of a list: its bytes, and the rows on both sides of it. */
struct step {
    size_t begin, end;
    uint64_t above, below;
};

/* Returns the first gap that leads to `row` or below it, or else the last gap. If `row` is the
 * highest row or above it, the step is empty. */
static struct step
step_to(struct row_id last, struct slice gaps, struct row_id row)
{
    struct step step = {.above = last.v, .below = last.v};
    while (step.below > row.v && step.end < gaps.size) {
        step.begin = step.end;
        step.above = step.below;
        step.below -= read_gap(gaps, &step.end);
    }
    return step;
}

unsigned
row_list_count(struct slice gaps)
{
    unsigned count = 1;
    for (size_t i = 0; i < gaps.size; i++) {
        count += gaps.data[i] < MORE;
    }
    return count;
}

unsigned
row_list_read(struct row_id last, struct slice gaps, struct row_id rows_out[ROW_LIST_MAX])
{
    const unsigned count = row_list_count(gaps);
    size_t at = 0;
    rows_out[count - 1] = last;
    for (unsigned i = count - 1; i > 0; i--) {
        last.v -= read_gap(gaps, &at);
        rows_out[i - 1] = last;
    }
    return count;
}

struct row_id
row_list_first(struct row_id last, struct slice gaps)
{
    return (struct row_id){step_to(last, gaps, (struct row_id){0}).below};
}

bool
row_list_has(struct row_id last, struct slice gaps, struct row_id row)
{
    return step_to(last, gaps, row).below == row.v;
}

bool
row_list_is_valid(struct row_id last, struct slice gaps)
{
    for (size_t at = 0; at < gaps.size;) {
        const uint64_t gap = read_gap(gaps, &at);
        if (gap == 0 || gap > last.v || gaps.data[at - 1] >= MORE) {
            return false;
        }
        last.v -= gap;
    }
    return true;
}

void
row_list_load(struct row_list *list, struct row_id last, struct slice gaps)
{
    ASSERT(gaps.size <= ROW_GAPS_MAX);
    list->last = last;
    list->size = gaps.size;
    if (gaps.size > 0) {
        memcpy(list->gaps, gaps.data, gaps.size);
    }
}

static struct slice
gaps_of(const struct row_list *list)
{
    return slice_make(list->gaps, list->size);
}

/* Replaces the bytes from `begin` to `end` by a gap, or by nothing if that is 0. */
static void
splice(struct row_list *list, size_t begin, size_t end, uint64_t gap)
{
    uint8_t bytes[ROW_GAP_BYTES_MAX];
    const size_t size = gap == 0 ? 0 : write_gap(bytes, gap), rest = list->size - end;
    ASSERT(begin + size + rest <= sizeof(list->gaps));
    memmove(list->gaps + begin + size, list->gaps + end, rest);
    for (size_t i = 0; i < size; i++) {
        list->gaps[begin + i] = bytes[i];
    }
    list->size = begin + size + rest;
}

bool
row_list_add(struct row_list *list, struct row_id row)
{
    if (row.v > list->last.v) {
        splice(list, 0, 0, row.v - list->last.v);
        list->last = row;
        return false;
    }
    const struct step step = step_to(list->last, gaps_of(list), row);
    ASSERT(step.below != row.v);
    if (step.below > row.v) {
        splice(list, list->size, list->size, step.below - row.v);
        return false;
    }
    splice(list, step.begin, step.end, row.v - step.below);
    splice(list, step.begin, step.begin, step.above - row.v);
    return true;
}

void
row_list_remove(struct row_list *list, struct row_id row)
{
    struct step step = step_to(list->last, gaps_of(list), row);
    ASSERT(list->size > 0 && step.below == row.v);
    if (step.end == list->size) { /* the lowest */
        list->size = step.begin;
        return;
    }
    step.below -= read_gap(gaps_of(list), &step.end);
    if (row.v == list->last.v) {
        list->last.v = step.above = step.below;
    }
    splice(list, step.begin, step.end, step.above - step.below);
}

void
row_list_cut(struct row_list *list, struct row_list *lower_out)
{
    struct row_id below = list->last;
    size_t begin = 0, end = 0;
    ASSERT(list->size > 0);
    while (end <= list->size / 2) {
        begin = end;
        below.v -= read_gap(gaps_of(list), &end);
    }
    row_list_load(lower_out, below, slice_make(list->gaps + end, list->size - end));
    list->size = begin;
}
