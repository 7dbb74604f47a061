/* electorate.c: see electorate.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/electorate.h"
#include "base/macros.h"

#define WORD_BITS 64U

static bool
is_quorum(const struct electorate *electorate, uint32_t set)
{
    for (uint32_t rest = set; rest != 0; rest &= rest - 1) {
        if ((electorate->cut[__builtin_ctz(rest)] & set) != 0) {
            return false;
        }
    }
    return (unsigned)__builtin_popcount(set) > electorate->voter_count / 2 &&
           (set & electorate->fit) != 0;
}

/* Tries every set of survivors. They come in ascending order, so each follows its subsets. */
unsigned
electorate_tolerance(const struct electorate *electorate)
{
    uint64_t has_quorum[(1U << CLUSTER_MEMBERS_MAX) / WORD_BITS] = {0};
    unsigned fatal_losses = CLUSTER_MEMBERS_MAX;
    uint32_t set = 0;
    do {
        bool elects = is_quorum(electorate, set);
        for (uint32_t rest = set; rest != 0 && !elects; rest &= rest - 1) {
            uint32_t subset = set & ~(1U << __builtin_ctz(rest));
            elects = (has_quorum[subset / WORD_BITS] >> (subset % WORD_BITS) & 1) != 0;
        }
        if (elects) {
            has_quorum[set / WORD_BITS] |= UINT64_C(1) << (set % WORD_BITS);
        } else {
            unsigned losses = (unsigned)__builtin_popcount(electorate->able & ~set);
            fatal_losses = MIN(fatal_losses, losses);
        }
        set = (set - electorate->able) & electorate->able; /* the next subset of `able` */
    } while (set != 0);
    return MAX(fatal_losses, 1U) - 1;
}
