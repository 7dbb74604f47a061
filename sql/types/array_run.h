/* array_run.h: what an edit does to the elements of an array in any form (this folder only).
 * Thread: pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/array_edit.h"

#define ARRAY_VARINT_BYTES_MAX 10U

/* Every edit puts a run of elements at an end of the array, or in the place of one element. */
struct array_run {
    struct array_shape shape; /* of the array afterwards */
    uint32_t position;
    bool replaces;
    uint32_t gap_before, count, gap_after; /* a gap is of NULLs */
    const uint8_t *nulls;                  /* of those `count`; NULL: none is */
    struct slice prefix, bytes;            /* the stored form of the others, in two parts */
    uint8_t prefix_room[ARRAY_VARINT_BYTES_MAX], bytes_room[16];
};

/* It reads only the shape of `array`. Returns false if the array is empty or gains a dimension,
 * or if the edit is an error. */
bool array_run_make(const struct array_edit *edit, const struct array *array,
                    struct array_run *run);

static inline uint32_t
array_run_length(const struct array_run *run)
{
    return run->gap_before + run->count + run->gap_after;
}

/* `no` counts the gaps, too. */
bool array_run_is_null(const struct array_run *run, uint32_t no);
uint32_t array_run_null_count(const struct array_run *run);
/* Writes the stored form of the elements that are not NULL. */
void array_run_put(const struct array_run *run, uint8_t *to);
