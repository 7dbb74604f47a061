/* throttle.h: bounds the rate of events for each source, in a fixed amount of memory.
 *
 * Promises: a source has `burst` events at once, and then one for each interval. Nothing is
 *           evicted, so a source cannot clear its record. Sources with equal hashes share one.
 * Thread:   any. Threads that ask at the same moment may each get the last event.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/address.h"

#define THROTTLE_SLOTS 8192U

/* The owner sets the first three fields; the others begin as zero. */
struct throttle {
    int64_t interval_ns, burst;
    uint64_t seed;
    _Atomic(int64_t) paid_ns[THROTTLE_SLOTS]; /* when the intervals of all events have passed */
};

struct throttle_source {
    struct address address; /* its address_machine() counts */
    unsigned part;          /* a small number; each part of an address has its own record */
};

bool throttle_allows(struct throttle *throttle, struct throttle_source source, int64_t now_ns);
void throttle_count(struct throttle *throttle, struct throttle_source source, int64_t now_ns);
