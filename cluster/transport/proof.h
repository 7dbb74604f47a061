/* proof.h: members prove to each other that they know the cluster's secret, unsaid.
 *
 * Promises: a proof holds for one connection only, in one direction, between these two names:
 *           it covers a number that either side has made up for it. No secret is an empty
 *           one; members of different secrets do not believe each other.
 * Does not: hide or protect what is said afterwards; TLS does.
 * Thread:   pure functions.
 * See:      docs/protocol/peer.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

#define PROOF_BYTES 32U /* of a proof, and of a number that is made up */

enum proof_side { PROOF_CALLER = 'c', PROOF_LISTENER = 'l', PROOF_ROUTER = 'r' };

struct proof_talk {
    struct slice secret;
    const char *caller, *listener;  /* their names */
    uint8_t challenge[PROOF_BYTES]; /* the listener's number */
    uint8_t counter[PROOF_BYTES];   /* the caller's */
};

/* A number that nobody without the secret can foresee; `seed` and `count` make it unique. */
void proof_number(struct slice secret, uint64_t seed, uint64_t count, uint8_t out[PROOF_BYTES]);
void proof_make(const struct proof_talk *talk, enum proof_side side, uint8_t out[PROOF_BYTES]);
bool proof_holds(const struct proof_talk *talk, enum proof_side side, struct slice proof);
