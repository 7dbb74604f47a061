/* cipher.c: see cipher.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/codec.h"
#include "base/errors.h"

#include <openssl/evp.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <stdlib.h>

#define AES_BYTES 16U
#define UPDATE_BYTES_MAX ((size_t)1 << 30) /* OpenSSL counts in an int */

/* A context serves one thread at a time, so each call works on a copy of one of these. */
struct cipher {
    EVP_CIPHER_CTX *encrypts, *decrypts;
    uint32_t key_id;
};

static EVP_CIPHER_CTX *
context_new(const EVP_CIPHER *kind, const uint8_t *key, const uint8_t *iv, bool encrypts)
{
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    ASSERT(context != NULL);
    ASSERT(EVP_CipherInit_ex2(context, kind, key, iv, encrypts, NULL) == 1);
    return context;
}

static void
update(EVP_CIPHER_CTX *context, uint8_t *data, size_t size)
{
    for (size_t at = 0; at < size; at += UPDATE_BYTES_MAX) {
        int some = (int)MIN(size - at, UPDATE_BYTES_MAX), done = 0;
        ASSERT(EVP_CipherUpdate(context, data + at, &done, data + at, some) == 1);
        ASSERT(done == some);
    }
}

struct cipher *
cipher_new(const uint8_t key[CIPHER_KEY_BYTES])
{
    uint8_t digest[SHA256_DIGEST_LENGTH];
    struct cipher *cipher = malloc(sizeof(*cipher));
    ASSERT(cipher != NULL);
    ASSERT(SHA256(key, CIPHER_KEY_BYTES, digest) != NULL);
    *cipher = (struct cipher){.encrypts = context_new(EVP_aes_256_xts(), key, NULL, true),
                              .decrypts = context_new(EVP_aes_256_xts(), key, NULL, false),
                              .key_id = get_u32(digest) | 1};
    return cipher;
}

void
cipher_delete(struct cipher *cipher)
{
    if (cipher != NULL) {
        EVP_CIPHER_CTX_free(cipher->encrypts);
        EVP_CIPHER_CTX_free(cipher->decrypts);
        free(cipher);
    }
}

static void
run_units(const EVP_CIPHER_CTX *prepared, const struct cipher_units *units)
{
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    ASSERT(context != NULL);
    ASSERT(EVP_CIPHER_CTX_copy(context, prepared) == 1);
    for (size_t i = 0; i < units->count; i++) {
        uint8_t tweak[AES_BYTES];
        put_u64(tweak, units->first + i);
        put_u64(tweak + 8, units->area);
        ASSERT(EVP_CipherInit_ex2(context, NULL, NULL, tweak, -1, NULL) == 1);
        update(context, units->data + i * units->stride, units->size);
    }
    EVP_CIPHER_CTX_free(context);
}

void
cipher_encrypt(const struct cipher *cipher, const struct cipher_units *units)
{
    if (cipher != NULL) {
        run_units(cipher->encrypts, units);
    }
}

void
cipher_decrypt(const struct cipher *cipher, const struct cipher_units *units)
{
    if (cipher != NULL) {
        run_units(cipher->decrypts, units);
    }
}

uint32_t
cipher_key_id(const struct cipher *cipher)
{
    return cipher == NULL ? 0 : cipher->key_id;
}

enum status
cipher_check_key_id(const struct cipher *cipher, uint32_t key_id, const char *what,
                    struct diag *diag)
{
    if (key_id == cipher_key_id(cipher)) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
              "%s was written with data key %08x, but this node has data key %08x", what,
              key_id, cipher_key_id(cipher));
    diag_hint(diag, "00000000 means no encryption. The file \"key\" of the data directory is "
                    "missing, or belongs to another directory.");
    return STATUS_INVALID;
}

void
key_stream_init(struct key_stream *stream)
{
    ASSERT(RAND_priv_bytes(stream->key, sizeof(stream->key)) == 1);
}

void
key_stream_apply(const struct key_stream *stream, uint64_t offset, uint8_t *data, size_t size)
{
    uint8_t counter[AES_BYTES] = {0}, skipped[AES_BYTES] = {0};
    put_u64(counter + 8, __builtin_bswap64(offset / AES_BYTES)); /* big-endian */
    EVP_CIPHER_CTX *context = context_new(EVP_aes_256_ctr(), stream->key, counter, true);
    update(context, skipped, offset % AES_BYTES);
    update(context, data, size);
    EVP_CIPHER_CTX_free(context);
}
