/* refusals.h: how many refused attempts get a line in the logs.
 *
 * Promises: a stranger can neither fill the disk nor push other lines out of a rotated log in a
 *           short time. One machine cannot use up the allowance of the others.
 * Thread:   any.
 * See:      docs/ops/audit.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/auth/throttle.h"

#define REFUSALS_OF_MACHINE 1000 /* at once; then one in ten seconds */
#define REFUSALS_OF_ALL 10000    /* at once; then one a second */

/* Each kind has an allowance of its own: clients that poll a starting node hide no attacker. */
enum refusal_kind { REFUSAL_OF_CREDENTIALS, REFUSAL_OTHER };

struct refusals {
    struct throttle of_machine, of_all;
};

/* `refusals` must be zero. */
void refusals_init(struct refusals *refusals, uint64_t seed);
void refusals_deinit(struct refusals *refusals);
/* True: the attempt is within the allowance, and has used some of it. */
bool refusals_take(struct refusals *refusals, enum refusal_kind kind, struct address address,
                   int64_t now_ns);
