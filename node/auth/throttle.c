/* throttle.c: see throttle.h; the generic cell rate algorithm.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/throttle.h"
#include "base/hash.h"

#include <stdatomic.h>

static _Atomic(int64_t) *
slot_of(struct throttle *throttle, struct throttle_source source)
{
    struct address key = address_machine(source.address);
    uint64_t hash = hash64(slice_make(&key, sizeof(key)), throttle->seed);
    return &throttle->paid_ns[(hash + source.part) % THROTTLE_SLOTS];
}

bool
throttle_allows(struct throttle *throttle, struct throttle_source source, int64_t now_ns)
{
    return throttle->interval_ns == 0 || atomic_load(slot_of(throttle, source)) - now_ns <=
                                             (throttle->burst - 1) * throttle->interval_ns;
}

void
throttle_count(struct throttle *throttle, struct throttle_source source, int64_t now_ns)
{
    _Atomic(int64_t) *slot = slot_of(throttle, source);
    int64_t paid_ns = atomic_load(slot);
    while (!atomic_compare_exchange_weak(slot, &paid_ns,
                                         MAX(paid_ns, now_ns) + throttle->interval_ns)) {
    }
}
