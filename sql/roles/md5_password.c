/* md5_password.c: see md5_password.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/md5_password.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <string.h>

#define PREFIX "md5"
#define PREFIX_SIZE (sizeof(PREFIX) - 1)
#define DIGIT_COUNT 32u

bool
md5_password_is(const char *text)
{
    return strncmp(text, PREFIX, PREFIX_SIZE) == 0 &&
           strlen(text + PREFIX_SIZE) == DIGIT_COUNT &&
           strspn(text + PREFIX_SIZE, "0123456789abcdef") == DIGIT_COUNT;
}

static bool
digest_text(const char *secret, struct slice salt, char text_out[MD5_PASSWORD_TEXT_MAX])
{
    uint8_t digest[DIGIT_COUNT / 2] = {0};
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool ok = context != NULL && EVP_DigestInit_ex(context, EVP_md5(), NULL) == 1 &&
              EVP_DigestUpdate(context, secret, strlen(secret)) == 1 &&
              EVP_DigestUpdate(context, salt.data, salt.size) == 1 &&
              EVP_DigestFinal_ex(context, digest, NULL) == 1;
    EVP_MD_CTX_free(context);
    memcpy(text_out, PREFIX, sizeof(PREFIX));
    for (size_t i = 0; i < sizeof(digest); i++) {
        snprintf(text_out + PREFIX_SIZE + 2 * i, 3, "%02x", digest[i]);
    }
    return ok;
}

bool
md5_password_make(const char *password, const char *role, char text_out[MD5_PASSWORD_TEXT_MAX])
{
    return digest_text(password, slice_from_text(role), text_out);
}

bool
md5_password_matches(const char *stored, const char *password, const char *role)
{
    char made[MD5_PASSWORD_TEXT_MAX];
    return md5_password_make(password, role, made) &&
           CRYPTO_memcmp(made, stored, sizeof(made)) == 0;
}

bool
md5_password_is_proven(const char *stored, const uint8_t salt[MD5_SALT_BYTES],
                       struct slice answer)
{
    char wanted[MD5_PASSWORD_TEXT_MAX];
    return answer.size == sizeof(wanted) &&
           digest_text(stored + PREFIX_SIZE, slice_make(salt, MD5_SALT_BYTES), wanted) &&
           CRYPTO_memcmp(wanted, answer.data, sizeof(wanted)) == 0;
}
