/* scram.c: see scram.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/scram.h"
#include "base/errors.h"

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#define KEY_BYTES VERIFIER_KEY_BYTES
#define KEY_BASE64_BYTES 44

static const char *
base64(struct arena *arena, struct slice bytes)
{
    uint8_t *text = arena_alloc(arena, (bytes.size + 2) / 3 * 4 + 1);
    EVP_EncodeBlock(text, bytes.data, (int)bytes.size);
    return (const char *)text;
}

static void
sign(struct slice key, const char *text, uint8_t out[KEY_BYTES])
{
    ASSERT(HMAC(EVP_sha256(), key.data, (int)key.size, (const uint8_t *)text, strlen(text), out,
                NULL) != NULL);
}

static enum status
malformed(const char *detail, struct diag *diag)
{
    UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                     "malformed SCRAM message"));
    diag_detail(diag, "%s", detail);
    return STATUS_INVALID;
}

/* A message with a zero byte gives "", which is malformed. */
static const char *
text_of(struct arena *arena, struct slice message)
{
    const char *text = arena_strndup(arena, message.data, message.size);
    return strlen(text) == message.size ? text : "";
}

/* Moves *text_io behind the prefix, if it begins with it. */
static bool
skip(const char **text_io, const char *prefix)
{
    bool found = strncmp(*text_io, prefix, strlen(prefix)) == 0;
    *text_io += found ? strlen(prefix) : 0;
    return found;
}

/* The header says whether the client binds (p), cannot (n), or believes that we cannot (y). */
static enum status
read_header(struct scram *scram, const char *mechanism, const char **text_io, struct diag *diag)
{
    const char *header = *text_io;
    bool binds = scram->binding.size > 0 && strcmp(mechanism, SCRAM_PLUS_NAME) == 0;
    if (!binds && strcmp(mechanism, SCRAM_NAME) != 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "client selected an invalid SASL authentication mechanism");
    }
    if (binds ? !skip(text_io, "p=tls-server-end-point,,")
              : !skip(text_io, "n,,") && !skip(text_io, "y,,")) {
        return malformed("The header does not fit the mechanism.", diag);
    }
    if (header[0] == 'y' && scram->binding.size > 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                         "SCRAM channel binding negotiation error");
    }
    struct buf bound = BUF_EMPTY;
    buf_append(&bound, header, (size_t)(*text_io - header));
    if (binds) {
        buf_append(&bound, scram->binding.data, scram->binding.size);
    }
    scram->binding_field =
        arena_printf(scram->arena, "c=%s,", base64(scram->arena, buf_slice(&bound)));
    buf_deinit(&bound);
    return STATUS_OK;
}

enum status
scram_first(struct scram *scram, const char *mechanism, struct slice message,
            const char **answer_out, struct diag *diag)
{
    struct arena *arena = scram->arena;
    const struct verifier *verifier = &scram->verifier;
    const char *bare = text_of(arena, message);
    *answer_out = NULL;
    TRY(read_header(scram, mechanism, &bare, diag));
    const char *nonce = bare + strcspn(bare, ",");
    if (strncmp(bare, "n=", 2) != 0 || !skip(&nonce, ",r=")) {
        return malformed("A user name and a nonce are expected.", diag);
    }
    int size = (int)strcspn(nonce, ",");
    for (int i = 0; i < size; i++) {
        if (nonce[i] < '!' || nonce[i] > '~') {
            return malformed("The nonce is not printable.", diag);
        }
    }
    scram->nonce_field =
        arena_printf(arena, "r=%.*s%s,", size, nonce,
                     base64(arena, slice_make(scram->random, sizeof(scram->random))));
    *answer_out = arena_printf(arena, "%ss=%s,i=%u", scram->nonce_field,
                               base64(arena, slice_make(verifier->salt, verifier->salt_size)),
                               verifier->iterations);
    scram->transcript = arena_printf(arena, "%s,%s", bare, *answer_out);
    return STATUS_OK;
}

static bool
proves(const struct verifier *verifier, const char *transcript, const uint8_t *proof)
{
    uint8_t client_key[KEY_BYTES], stored_key[KEY_BYTES];
    sign(slice_make(verifier->stored_key, KEY_BYTES), transcript, client_key);
    for (unsigned i = 0; i < KEY_BYTES; i++) {
        client_key[i] ^= proof[i];
    }
    bool equal = SHA256(client_key, KEY_BYTES, stored_key) != NULL &&
                 CRYPTO_memcmp(stored_key, verifier->stored_key, KEY_BYTES) == 0;
    OPENSSL_cleanse(client_key, KEY_BYTES);
    return equal;
}

enum status
scram_final(const struct scram *scram, struct slice message, const char **answer_out,
            struct diag *diag)
{
    struct arena *arena = scram->arena;
    const char *text = text_of(arena, message), *last = strrchr(text, ','), *at = last;
    uint8_t proof[KEY_BYTES + 1], signature[KEY_BYTES]; /* the padding is decoded, too */
    *answer_out = NULL;
    if (last == NULL || !skip(&at, ",p=") || strlen(at) != KEY_BASE64_BYTES ||
        at[KEY_BASE64_BYTES - 1] != '=' ||
        EVP_DecodeBlock(proof, (const uint8_t *)at, KEY_BASE64_BYTES) != (int)sizeof(proof)) {
        return malformed("A proof is expected at the end.", diag);
    }
    at = text;
    if (!skip(&at, scram->binding_field)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                         "SCRAM channel binding check failed");
    }
    if (!skip(&at, scram->nonce_field)) {
        return malformed("The nonce does not match.", diag);
    }
    const char *transcript =
        arena_printf(arena, "%s,%.*s", scram->transcript, (int)(last - text), text);
    if (proves(&scram->verifier, transcript, proof)) {
        sign(slice_make(scram->verifier.server_key, KEY_BYTES), transcript, signature);
        *answer_out =
            arena_printf(arena, "v=%s", base64(arena, slice_make(signature, KEY_BYTES)));
    }
    return STATUS_OK;
}

struct verifier
scram_decoy(struct slice key, const char *user)
{
    struct verifier decoy = {.iterations = VERIFIER_ITERATIONS,
                             .salt_size = VERIFIER_SALT_BYTES};
    uint8_t own_key[KEY_BYTES]; /* `key` has other uses, and must not sign a client's text */
    sign(key, "decoy", own_key);
    sign(slice_make(own_key, KEY_BYTES), user, decoy.salt);
    return decoy;
}
