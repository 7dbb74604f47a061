/* pgp_cipher.c: the ciphers and digests of OpenPGP, and keys from passwords; see pgp.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgp.h"

#include <openssl/evp.h>

#define HASHED_AT_ONCE_BYTES 4096U /* at least, of the repeated salt and password */

static const struct cipher {
    const char *name;
    uint8_t number;
    const EVP_CIPHER *(*method)(void); /* NULL: it is not in OpenSSL's default provider */
} ciphers[] = {{"3des", 2, EVP_des_ede3_cfb64},
               {"cast5", 3, NULL},
               {"bf", 4, NULL},
               {"blowfish", 4, NULL},
               {"aes", PGP_AES128, EVP_aes_128_cfb128},
               {"aes128", PGP_AES128, EVP_aes_128_cfb128},
               {"aes192", 8, EVP_aes_192_cfb128},
               {"aes256", 9, EVP_aes_256_cfb128},
               {"twofish", 10, NULL}};

static const struct digest {
    const char *name;
    uint8_t number;
    const EVP_MD *(*method)(void);
} digests[] = {{"md5", 1, EVP_md5},           {"sha1", PGP_SHA1, EVP_sha1},
               {"sha-1", PGP_SHA1, EVP_sha1}, {"ripemd160", 3, EVP_ripemd160},
               {"sha256", 8, EVP_sha256},     {"sha384", 9, EVP_sha384},
               {"sha512", 10, EVP_sha512}};

int
pgp__cipher_by_name(const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(ciphers); i++) {
        if (strcmp(ciphers[i].name, name) == 0) {
            return ciphers[i].number;
        }
    }
    return -1;
}

int
pgp__digest_by_name(const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(digests); i++) {
        if (strcmp(digests[i].name, name) == 0) {
            return digests[i].number;
        }
    }
    return -1;
}

static const struct cipher *
find_cipher(uint8_t number)
{
    for (size_t i = 0; i < ARRAY_SIZE(ciphers); i++) {
        if (ciphers[i].number == number) {
            return &ciphers[i];
        }
    }
    return NULL;
}

static const EVP_MD *
find_digest(uint8_t number)
{
    for (size_t i = 0; i < ARRAY_SIZE(digests); i++) {
        if (digests[i].number == number) {
            return digests[i].method();
        }
    }
    return NULL;
}

enum status
pgp__begin_key(struct func_call *call, uint8_t cipher, struct pgp_session_key *key_out)
{
    const struct cipher *found = find_cipher(cipher);
    if (found == NULL) {
        return pgp__corrupt(call);
    }
    if (found->method == NULL) {
        return func__unsupported(call, arena_printf(call->arena, "the cipher %s", found->name));
    }
    *key_out = (struct pgp_session_key){
        .cipher = cipher,
        .size = (unsigned)EVP_CIPHER_get_key_length(found->method()),
        .block_size = (unsigned)EVP_CIPHER_get_iv_length(found->method())};
    return STATUS_OK;
}

enum status
pgp__run_cipher(struct func_call *call, const struct pgp_session_key *key, bool encrypts,
                const uint8_t *vector, struct slice from, uint8_t *to)
{
    static const uint8_t zeros[PGP_BLOCK_BYTES_MAX];
    const struct cipher *cipher = find_cipher(key->cipher);
    ASSERT(cipher != NULL); /* pgp__begin_key() has found it */
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    int size = 0;
    const bool good = context != NULL &&
                      EVP_CipherInit(context, cipher->method(), key->bytes,
                                     vector != NULL ? vector : zeros, encrypts) == 1 &&
                      EVP_CipherUpdate(context, to, &size, from.data, (int)from.size) == 1;
    EVP_CIPHER_CTX_free(context);
    return good ? func__row_done(call, from.size)
                : pgp__fail(call, "Cipher cannot be initialized");
}

enum status
pgp__sha1(struct func_call *call, struct slice data, uint8_t digest_out[PGP_SHA1_BYTES])
{
    return EVP_Digest(data.data, data.size, digest_out, NULL, EVP_sha1(), NULL) == 1
               ? func__row_done(call, data.size)
               : pgp__fail(call, "Unsupported digest algorithm");
}

uint16_t
pgp__sum(struct slice bytes)
{
    unsigned sum = 0;
    for (size_t i = 0; i < bytes.size; i++) {
        sum += bytes.data[i];
    }
    return (uint16_t)sum;
}

/* ---- keys from passwords ---- */

uint32_t
pgp__s2k_count(uint8_t coded_count)
{
    return (16U + (coded_count & 15U)) << ((coded_count >> 4) + 6);
}

enum status
pgp__read_s2k(struct func_call *call, struct reader *from, struct pgp_s2k *s2k_out)
{
    const uint8_t mode = read_u8(from);
    if (mode != S2K_SIMPLE && mode != S2K_SALTED && mode != S2K_ITERATED) {
        return pgp__fail(call, "Bad S2K mode");
    }
    *s2k_out = (struct pgp_s2k){.mode = mode, .digest = read_u8(from)};
    for (unsigned i = 0; mode != S2K_SIMPLE && i < PGP_SALT_BYTES; i++) {
        s2k_out->salt[i] = read_u8(from);
    }
    s2k_out->coded_count = mode == S2K_ITERATED ? read_u8(from) : 0;
    return from->failed ? pgp__corrupt(call) : STATUS_OK;
}

/* The digest of `zero_count` zeros and the first `size` bytes of `text` repeated for ever. */
static bool
hash_repeated(const EVP_MD *method, size_t zero_count, struct slice text, size_t size,
              uint8_t digest_out[EVP_MAX_MD_SIZE])
{
    static const uint8_t zeros[PGP_KEY_BYTES_MAX];
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool good = context != NULL && EVP_DigestInit_ex(context, method, NULL) == 1 &&
                EVP_DigestUpdate(context, zeros, zero_count) == 1;
    for (; good && size > 0; size -= MIN(size, text.size)) {
        good = EVP_DigestUpdate(context, text.data, MIN(size, text.size)) == 1;
    }
    good = good && EVP_DigestFinal_ex(context, digest_out, NULL) == 1;
    EVP_MD_CTX_free(context);
    return good;
}

enum status
pgp__derive_key(struct func_call *call, uint8_t cipher, const struct pgp_s2k *s2k,
                struct slice password, struct pgp_session_key *key_out)
{
    const EVP_MD *method = find_digest(s2k->digest);
    TRY(pgp__begin_key(call, cipher, key_out));
    if (method == NULL) {
        return pgp__corrupt(call);
    }
    const struct arena_mark mark = arena_mark(call->arena);
    struct slice text;
    TRY(pgp__concatenate(
        call,
        (struct slice[]){{s2k->salt, s2k->mode != S2K_SIMPLE ? PGP_SALT_BYTES : 0}, password},
        2, &text));
    const size_t size = MAX(
        text.size, s2k->mode == S2K_ITERATED ? (size_t)pgp__s2k_count(s2k->coded_count) : 0);
    while (text.size < MIN(size, (size_t)HASHED_AT_ONCE_BYTES)) {
        TRY(pgp__concatenate(call, (struct slice[]){text, text}, 2, &text));
    }
    const unsigned digest_size = (unsigned)EVP_MD_get_size(method);
    for (unsigned at = 0; at < key_out->size; at += digest_size) {
        uint8_t digest[EVP_MAX_MD_SIZE];
        if (!hash_repeated(method, at / digest_size, text, size, digest)) {
            return pgp__fail(call, "Unsupported digest algorithm");
        }
        memcpy(key_out->bytes + at, digest, MIN(digest_size, key_out->size - at));
        TRY(func__row_done(call, size));
    }
    arena_rewind(call->arena, mark);
    return STATUS_OK;
}
