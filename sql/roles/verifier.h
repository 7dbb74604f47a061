/* verifier.h: SCRAM-SHA-256 verifiers (RFC 5802, RFC 7677) in PostgreSQL's text form:
 *
 *   SCRAM-SHA-256$<iterations>:<salt>$<stored key>:<server key>     (base64)
 *
 * Promises: passwords are normalized as clients do it (saslprep.h).
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

#define VERIFIER_PREFIX "SCRAM-SHA-256$"
#define VERIFIER_KEY_BYTES 32u
#define VERIFIER_SALT_BYTES 16u /* of the verifiers that are made here */
#define VERIFIER_SALT_BYTES_MAX 96u
#define VERIFIER_ITERATIONS 4096u
#define VERIFIER_ITERATIONS_MAX 1000000u /* bounds the time that verifier_matches() takes */
#define VERIFIER_TEXT_MAX 256u

struct verifier {
    unsigned iterations, salt_size;
    uint8_t salt[VERIFIER_SALT_BYTES_MAX];
    uint8_t stored_key[VERIFIER_KEY_BYTES], server_key[VERIFIER_KEY_BYTES];
};

/* Uses a random salt. False: libcrypto failed. */
MUST_CHECK bool verifier_make(const char *password, char text_out[VERIFIER_TEXT_MAX]);
/* False: the text is no verifier, or exceeds the limits above. */
MUST_CHECK bool verifier_parse(const char *text, struct verifier *verifier_out);
/* Checks a password that arrived as plain text. */
MUST_CHECK bool verifier_matches(const struct verifier *verifier, const char *password);
