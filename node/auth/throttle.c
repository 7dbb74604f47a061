/* throttle.c: see throttle.h; the generic cell rate algorithm.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/throttle.h"
#include "base/hash.h"

void
throttle_init(struct throttle *throttle, uint64_t seed)
{
    throttle->seed = seed;
    mutex_init(&throttle->mu, LOCK_RANK_LEAF);
}

void
throttle_deinit(struct throttle *throttle)
{
    mutex_deinit(&throttle->mu);
}

static uint64_t
hash_of(const struct throttle *throttle, struct throttle_source source)
{
    struct address key = address_machine(source.address);
    return hash_word(hash64(slice_make(&key, sizeof(key)), throttle->seed) + source.part);
}

static struct throttle_slot *
slot_at(struct throttle *throttle, uint64_t hash, unsigned probe)
{
    return &throttle->slots[(hash + probe) % THROTTLE_SLOTS];
}

/* The time that the source is judged by: that of its own record, or else the shared one. */
static int64_t *
paid_of(struct throttle *throttle, uint64_t hash) REQUIRES(throttle->mu)
{
    for (unsigned probe = 0; probe < THROTTLE_PROBES; probe++) {
        struct throttle_slot *slot = slot_at(throttle, hash, probe);
        if (slot->source_hash == hash) {
            return &slot->paid_ns;
        }
    }
    return &slot_at(throttle, hash, 0)->shared_paid_ns;
}

/* Gives a source that has no record the slot of one that is no longer busy, if there is any.
 * The record begins at the shared time, which holds the events that found no slot before. */
static void
claim_record(struct throttle *throttle, uint64_t hash, int64_t now_ns) REQUIRES(throttle->mu)
{
    for (unsigned probe = 0; probe < THROTTLE_PROBES; probe++) {
        struct throttle_slot *slot = slot_at(throttle, hash, probe);
        if (slot->paid_ns <= now_ns) {
            slot->source_hash = hash;
            slot->paid_ns = slot_at(throttle, hash, 0)->shared_paid_ns;
            return;
        }
    }
}

bool
throttle_allows(struct throttle *throttle, struct throttle_source source, int64_t now_ns)
{
    uint64_t hash = hash_of(throttle, source);
    mutex_lock(&throttle->mu);
    int64_t owed_ns = *paid_of(throttle, hash) - now_ns;
    mutex_unlock(&throttle->mu);
    return throttle->interval_ns == 0 ||
           owed_ns <= (throttle->burst - 1) * throttle->interval_ns;
}

void
throttle_count(struct throttle *throttle, struct throttle_source source, int64_t now_ns)
{
    uint64_t hash = hash_of(throttle, source);
    mutex_lock(&throttle->mu);
    if (paid_of(throttle, hash) == &slot_at(throttle, hash, 0)->shared_paid_ns) {
        claim_record(throttle, hash, now_ns);
    }
    int64_t *paid_ns = paid_of(throttle, hash);
    *paid_ns = MAX(*paid_ns, now_ns) + throttle->interval_ns;
    mutex_unlock(&throttle->mu);
}
