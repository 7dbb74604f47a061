/* scram.h: the server's side of SCRAM-SHA-256 and SCRAM-SHA-256-PLUS (RFC 5802, RFC 7677).
 *
 * Does not: read the user name of the exchange; that of the start-up packet counts.
 * Owns:     nothing; texts lie in the arena.
 * Fails:    08P01 for a malformed message, 28000 for a wrong or suppressed channel binding.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "sql/roles/verifier.h"

#define SCRAM_NAME "SCRAM-SHA-256"
#define SCRAM_PLUS_NAME "SCRAM-SHA-256-PLUS"

struct scram {
    /* set by the caller */
    struct arena *arena;
    struct verifier verifier;
    struct slice binding; /* empty: -PLUS is not offered */
    uint8_t random[18];
    /* set by scram_first() */
    const char *transcript, *binding_field, *nonce_field;
};

MUST_CHECK enum status scram_first(struct scram *scram, const char *mechanism,
                                   struct slice message, const char **answer_out,
                                   struct diag *diag);
/* *answer_out is NULL if the client does not know the password. */
MUST_CHECK enum status scram_final(const struct scram *scram, struct slice message,
                                   const char **answer_out, struct diag *diag);
/* A verifier that no password matches. Its salt depends on key and user alone, so that a client
 * cannot tell it from a real one. */
struct verifier scram_decoy(struct slice key, const char *user);
