/* troubles.h: what follows from a member's troubles, by the table in troubles.def.
 *
 * Promises: a bit that this version does not know has no effect and no alarm.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

enum member_trouble {
#define TROUBLE(name, bit, effects, alarm, refusal, advice) TROUBLE_##name = (bit),
#include "cluster/health/troubles.def"
#undef TROUBLE
};

enum trouble_effect {
    ACKNOWLEDGES_NOTHING = 1, /* the member does not count towards a quorum */
    IS_LEAVING = 2,           /* it will soon not count */
    /* Its rows cannot be trusted. It does not serve as the primary even if no other member can,
     * and no member copies from it. */
    IS_UNSOUND = 4,
    MUST_NOT_LEAD = 8,  /* a switchover to it is refused, also later */
    HAS_HUNG_DISK = 16, /* its statements may never end */
    FALLS_BEHIND = 32,  /* an upgrade does not count on it */
    IS_UNHEALTHY = 64,  /* with any other trouble, it is degraded */
    /* The member stays healthy, and is as fit to lead as any. Release 0.6.0 avoids a member
     * with any bit in `trouble`, so such a bit travels in a field of its own. */
    ONLY_INFORMS = 128,
    MAY_FAIL = 256, /* `status` does not count on it for what the cluster survives */
    /* v$cluster_nodes.alarm leaves it out, because `status` or another alarm there tells it. */
    IS_NO_ALARM = 512,
};

/* Has one of `troubles` (enum member_trouble, joined) one of `effects`? */
bool troubles_have(unsigned troubles, unsigned effects);

/* Returns `troubles` without those that only inform. */
unsigned troubles_hampering(unsigned troubles);

/* Returns the one of `troubles` that comes first in troubles.def, or 0. */
unsigned troubles_first(unsigned troubles);

/* The columns of troubles.def; NULL: none of `troubles` has such a text. */
const char *troubles_name(unsigned troubles); /* the alarm, also of one with IS_NO_ALARM */
const char *troubles_alarm(unsigned troubles);
const char *troubles_refusal(unsigned troubles);
const char *troubles_advice(unsigned troubles);
