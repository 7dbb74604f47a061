/* verifier.c: makes, parses and checks SCRAM-SHA-256 verifiers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/verifier.h"
#include "sql/roles/saslprep.h"

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BASE64_SIZE(bytes) (((bytes) + 2) / 3 * 4)

static bool
sign(const uint8_t *key, const char *label, uint8_t *out)
{
    return HMAC(EVP_sha256(), key, VERIFIER_KEY_BYTES, (const uint8_t *)label, strlen(label),
                out, NULL) != NULL;
}

/* Computes both keys from the verifier's salt and iteration count. */
static bool
derive_keys(struct verifier *v, const char *password)
{
    uint8_t salted[VERIFIER_KEY_BYTES], client_key[VERIFIER_KEY_BYTES];
    char *prepared = saslprep(password);
    bool ok = PKCS5_PBKDF2_HMAC(prepared != NULL ? prepared : password, -1, v->salt,
                                (int)v->salt_size, (int)v->iterations, EVP_sha256(),
                                sizeof(salted), salted) == 1 &&
              sign(salted, "Client Key", client_key) &&
              sign(salted, "Server Key", v->server_key) &&
              SHA256(client_key, sizeof(client_key), v->stored_key) != NULL;
    free(prepared);
    OPENSSL_cleanse(salted, sizeof(salted));
    OPENSSL_cleanse(client_key, sizeof(client_key));
    return ok;
}

static char *
write_field(char *out, char separator, const uint8_t *bytes, unsigned size)
{
    *out++ = separator;
    return out + EVP_EncodeBlock((uint8_t *)out, bytes, (int)size);
}

bool
verifier_make(const char *password, char text_out[VERIFIER_TEXT_MAX])
{
    struct verifier v = {.iterations = VERIFIER_ITERATIONS, .salt_size = VERIFIER_SALT_BYTES};
    if (RAND_bytes(v.salt, (int)v.salt_size) != 1 || !derive_keys(&v, password)) {
        return false;
    }
    char *end =
        text_out + snprintf(text_out, VERIFIER_TEXT_MAX, VERIFIER_PREFIX "%u", v.iterations);
    end = write_field(end, ':', v.salt, v.salt_size);
    end = write_field(end, '$', v.stored_key, VERIFIER_KEY_BYTES);
    write_field(end, ':', v.server_key, VERIFIER_KEY_BYTES);
    return true;
}

/* Reads the separator and the base64 after it. Returns the number of bytes; 0: malformed. */
static unsigned
read_field(const char **text_io, char separator, uint8_t *out, unsigned size_max)
{
    if (**text_io != separator) {
        return 0;
    }
    const char *text = *text_io + 1;
    size_t digits =
        strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/");
    size_t length = digits + strspn(text + digits, "="), size = digits * 3 / 4;
    uint8_t bytes[VERIFIER_SALT_BYTES_MAX + 2];
    if (size > size_max || length != BASE64_SIZE(size) ||
        EVP_DecodeBlock(bytes, (const uint8_t *)text, (int)length) < 0) {
        return 0;
    }
    memcpy(out, bytes, size);
    *text_io = text + length;
    return (unsigned)size;
}

bool
verifier_parse(const char *text, struct verifier *verifier_out)
{
    struct verifier *v = verifier_out;
    if (strncmp(text, VERIFIER_PREFIX, strlen(VERIFIER_PREFIX)) != 0 ||
        strlen(text) >= VERIFIER_TEXT_MAX) {
        return false;
    }
    char *end;
    long iterations = strtol(text + strlen(VERIFIER_PREFIX), &end, 10);
    if (iterations < 1 || iterations > (long)VERIFIER_ITERATIONS_MAX) {
        return false;
    }
    text = end;
    v->iterations = (unsigned)iterations;
    v->salt_size = read_field(&text, ':', v->salt, sizeof(v->salt));
    return v->salt_size > 0 &&
           read_field(&text, '$', v->stored_key, VERIFIER_KEY_BYTES) == VERIFIER_KEY_BYTES &&
           read_field(&text, ':', v->server_key, VERIFIER_KEY_BYTES) == VERIFIER_KEY_BYTES &&
           *text == '\0';
}

bool
verifier_matches(const struct verifier *verifier, const char *password)
{
    struct verifier tried = *verifier;
    return derive_keys(&tried, password) &&
           CRYPTO_memcmp(tried.stored_key, verifier->stored_key, VERIFIER_KEY_BYTES) == 0;
}
