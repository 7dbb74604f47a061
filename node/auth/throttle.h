/* throttle.h: bounds the rate of events for each source, in a fixed amount of memory.
 *
 * Promises: a source has `burst` events at once, and then one for each interval. It is busy
 *           until the intervals of its events have passed, and keeps its record that long.
 *           A busy source has a record of its own if one of THROTTLE_PROBES slots was free:
 *           always for that many sources, and in practice for half of THROTTLE_SLOTS. Sources
 *           that find no slot and have equal hashes share one allowance.
 * Thread:   any. Threads that ask at the same moment may each get the last event.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/address.h"
#include "base/lock.h"

#define THROTTLE_SLOTS 8192U
#define THROTTLE_PROBES 32U

struct throttle_slot {
    uint64_t source_hash;   /* says whose record this is */
    int64_t paid_ns;        /* when the intervals of that source's events have passed */
    int64_t shared_paid_ns; /* the same for sources that hash to this slot and have no record */
};

struct throttle {
    int64_t interval_ns, burst; /* the owner sets these before the first event */
    uint64_t seed;
    struct mutex mu;
    struct throttle_slot slots[THROTTLE_SLOTS]; /* guarded by mu */
};

struct throttle_source {
    struct address address; /* its address_machine() counts */
    unsigned part;          /* a small number; each part of an address has its own record */
};

/* `throttle` must be zero. `seed` keeps clients from choosing sources with equal hashes. */
void throttle_init(struct throttle *throttle, uint64_t seed);
void throttle_deinit(struct throttle *throttle);
bool throttle_allows(struct throttle *throttle, struct throttle_source source, int64_t now_ns);
void throttle_count(struct throttle *throttle, struct throttle_source source, int64_t now_ns);
