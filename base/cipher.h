/* cipher.h: the ciphers for data at rest, from OpenSSL.
 *
 * Promises: encryption keeps the length. Equal bytes at different places look unrelated.
 * Does not: authenticate. Checksums find damage; they do not stop an attacker who can write.
 * Thread:   any; a cipher does not change after it is made.
 * Fails:    never. OpenSSL fails only without memory for a context, which stops the node.
 * See:      docs/adr/0054-encryption-at-rest.md; IEEE 1619 (XTS).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <stddef.h>
#include <stdint.h>

/* ---- files that keep data: AES-256-XTS with the key of the data directory ---- */

#define CIPHER_KEY_BYTES 64U
#define CIPHER_AREA_SLOTS 0U               /* the area of a log segment is its number, from 1 */
#define CIPHER_AREA_RECORD_KEYS UINT64_MAX /* keys of the files of base/record_file.h */
#define CIPHER_AREA_DROPPED_LOG (UINT64_MAX - 1) /* cluster/log/dropped_file.h */

struct cipher;

/* Equal pieces that are encrypted in place, each by itself. The tweak of piece i is the pair
 * of `area` and `first` + i. */
struct cipher_units {
    uint64_t area, first;
    uint8_t *data;
    size_t size;   /* of one piece; at least 16 */
    size_t stride; /* bytes from the start of one piece to the next */
    size_t count;
};

/* Copies the key, which must be random. */
struct cipher *cipher_new(const uint8_t key[CIPHER_KEY_BYTES]);
void cipher_delete(struct cipher *cipher); /* NULL is fine */

/* In these four functions a NULL cipher stands for a directory without encryption. */
void cipher_encrypt(const struct cipher *cipher, const struct cipher_units *units);
void cipher_decrypt(const struct cipher *cipher, const struct cipher_units *units);
/* A fingerprint of the key, for file headers; 0 exactly for NULL. */
uint32_t cipher_key_id(const struct cipher *cipher);
/* STATUS_INVALID (F0000) if the header of `what` names another key. That is no damage. */
MUST_CHECK enum status cipher_check_key_id(const struct cipher *cipher, uint32_t key_id,
                                           const char *what, struct diag *diag);

/* ---- files that only grow, and end with the process: AES-256-CTR ---- */

struct key_stream {
    uint8_t key[32];
};

/* Draws a key for one file. It is never stored. */
void key_stream_init(struct key_stream *stream);
/* Encrypts or decrypts, in place, the bytes that lie at `offset` in the file. */
void key_stream_apply(const struct key_stream *stream, uint64_t offset, uint8_t *data,
                      size_t size);
