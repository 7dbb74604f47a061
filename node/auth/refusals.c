/* refusals.c: see refusals.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/refusals.h"

#include <stdint.h>

#define SECOND_NS INT64_C(1000000000)

void
refusals_init(struct refusals *refusals, uint64_t seed)
{
    throttle_init(&refusals->of_machine, seed);
    refusals->of_machine.burst = REFUSALS_OF_MACHINE;
    refusals->of_machine.interval_ns = 10 * SECOND_NS;
    throttle_init(&refusals->of_all, seed);
    refusals->of_all.burst = REFUSALS_OF_ALL;
    refusals->of_all.interval_ns = SECOND_NS;
}

void
refusals_deinit(struct refusals *refusals)
{
    throttle_deinit(&refusals->of_all);
    throttle_deinit(&refusals->of_machine);
}

bool
refusals_take(struct refusals *refusals, enum refusal_kind kind, struct address address,
              int64_t now_ns)
{
    struct throttle_source machine = {address, kind}, all = {.part = kind};
    if (!throttle_allows(&refusals->of_machine, machine, now_ns) ||
        !throttle_allows(&refusals->of_all, all, now_ns)) {
        return false;
    }
    throttle_count(&refusals->of_machine, machine, now_ns);
    throttle_count(&refusals->of_all, all, now_ns);
    return true;
}
