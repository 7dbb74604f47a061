/* electorate.h: how many voters may fail, so that the others still elect a primary and commit.
 *
 * Promises: after any so many losses, a majority of all voters remains whose members reach each
 *           other both ways, and one of which is fit to lead. Less may happen to work, but
 *           depends on who has the longest log.
 * Thread:   a pure function.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

/* The sets have a bit for each seat. */
struct electorate {
    unsigned voter_count;
    uint32_t able;                     /* the voters that can be counted on */
    uint32_t fit;                      /* those of them that can serve as the primary */
    uint32_t cut[CLUSTER_MEMBERS_MAX]; /* by seat: whom that voter's messages do not reach */
};

/* Returns 0 also if the voters elect nobody as they are. */
unsigned electorate_tolerance(const struct electorate *electorate);
