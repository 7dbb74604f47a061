/* freshness.h: what a member knows of the age of its own state.
 *
 * A mark says: every commit that was acknowledged before `asked_ns` has an index of at most
 * `index`. The time is this member's monotonic clock when it asked the leader for a read index,
 * so no two clocks are ever compared.
 *
 * Promises: only marks that were added are reported. A mark that is dropped for lack of room
 *           makes the state look older than it is, never newer.
 * Thread:   the caller serialises all calls.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define FRESHNESS_MARKS_MAX 64U

struct freshness_mark {
    int64_t asked_ns;
    uint64_t index;
};

/* All zero is empty. */
struct freshness {
    struct freshness_mark marks[FRESHNESS_MARKS_MAX]; /* times and indexes rise */
    unsigned count;
};

/* Adds a mark that is not older than any other. */
void freshness_add(struct freshness *freshness, struct freshness_mark mark,
                   uint64_t applied_index);
/* Finds an index that covers all commits acknowledged up to `since_ns`. False: no mark is
 * recent enough. */
bool freshness_index_since(const struct freshness *freshness, int64_t since_ns,
                           uint64_t *index_out);
/* Finds the latest time before which a state at `applied_index` lacks no commit. False: no mark
 * is applied yet. */
bool freshness_complete_until(const struct freshness *freshness, uint64_t applied_index,
                              int64_t *until_ns_out);
