/* master_keys.h: the operator's keys, which wrap those of data directories and backups by
 * AES-256-KW (RFC 3394).
 *
 * Thread:   any; reading the keys may block.
 * Fails:    F0000.
 * See:      docs/ops/encryption.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/config/secret.h"

#define MASTER_KEY_BYTES ((size_t)32)
#define MASTER_KEYS_MAX 8U
#define KEY_WRAP_BYTES 8U /* by which a wrapped key is longer than the key */

struct master_keys {
    uint8_t list[MASTER_KEYS_MAX][MASTER_KEY_BYTES];
    unsigned count;
};

/* Reads none if encryption is off. The caller wipes the keys, also after a failure. */
MUST_CHECK enum status master_keys_read(const struct settings *settings,
                                        struct master_keys *keys, struct diag *diag);
/* The same from a file that no key of the configuration names. */
MUST_CHECK enum status master_keys_from_file(struct secret_source file,
                                             struct master_keys *keys, struct diag *diag);
void master_keys_wipe(struct master_keys *keys);
/* Wraps with the first key. */
void master_keys_wrap(const struct master_keys *keys, struct slice key, uint8_t *wrapped_out);
/* Returns which key fits, or -1. `key_out` needs as much room as `wrapped`. */
int master_keys_unwrap(const struct master_keys *keys, struct slice wrapped, uint8_t *key_out);
/* Reports F0000 with a pointer to the documentation. */
enum status keys_refuse(const char *message, const char *hint, struct diag *diag);
