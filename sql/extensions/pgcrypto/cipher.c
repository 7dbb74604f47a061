/* cipher.c: encrypt(), decrypt() and their forms with an initial vector. A cipher is named as
 * "algorithm[-mode][/pad:padding]". A short key or vector is filled with zeros, and a long one
 * is cut.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgcrypto.h"
#include "sql/func/implement.h"

#include <ctype.h>
#include <openssl/err.h>
#include <openssl/evp.h>

struct request {
    const char *function; /* for messages */
    bool encrypts;
    struct slice data, key, vector, name;
};

static bool
is_one_of(const char *name, const char *const *names)
{
    while (*names != NULL && strcmp(*names, name) != 0) {
        names++;
    }
    return *names != NULL;
}
#define IS_ONE_OF(name, ...) is_one_of(name, (const char *const[]){__VA_ARGS__, NULL})

/* NULL: there is none of this name. The size of the key chooses among the kinds of AES. */
static const EVP_CIPHER *
find_cipher(const char *name, size_t key_size)
{
    if (IS_ONE_OF(name, "aes", "aes-cbc", "rijndael", "rijndael-cbc")) {
        return key_size <= 16   ? EVP_aes_128_cbc()
               : key_size <= 24 ? EVP_aes_192_cbc()
                                : EVP_aes_256_cbc();
    }
    if (IS_ONE_OF(name, "aes-ecb", "rijndael-ecb")) {
        return key_size <= 16   ? EVP_aes_128_ecb()
               : key_size <= 24 ? EVP_aes_192_ecb()
                                : EVP_aes_256_ecb();
    }
    return IS_ONE_OF(name, "3des", "3des-cbc", "des3-cbc") ? EVP_des_ede3_cbc()
           : IS_ONE_OF(name, "3des-ecb", "des3-ecb")       ? EVP_des_ede3_ecb()
                                                           : NULL;
}

/* OpenSSL 3 has these only in its legacy provider, which the server does not load. */
static bool
is_legacy(const char *name)
{
    return IS_ONE_OF(name, "bf", "bf-cbc", "bf-ecb", "bf-cfb", "blowfish", "blowfish-cbc",
                     "blowfish-ecb", "blowfish-cfb", "des", "des-cbc", "des-ecb", "cast5",
                     "cast5-cbc", "cast5-ecb");
}

static enum status
read_name(struct func_call *call, const struct request *request, const EVP_CIPHER **cipher_out,
          bool *pads_out)
{
    char *rest = arena_strndup(call->arena, request->name.data, request->name.size);
    for (char *at = rest; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    const char *name = strsep(&rest, "/"), *padding = "pkcs";
    for (const char *option; (option = strsep(&rest, "/")) != NULL;) {
        if (strncmp(option, "pad:", 4) == 0) {
            padding = option + 4;
        } else if (option[0] != '\0') {
            return pgcrypto__refuse_name(call, request->name,
                                         strchr(option, ':') != NULL ? "Unknown option"
                                                                     : "Badly formatted type");
        }
    }
    if (is_legacy(name)) {
        return func__unsupported(call, arena_printf(call->arena, "the cipher %s", name));
    }
    *cipher_out = find_cipher(name, request->key.size);
    *pads_out = strcmp(padding, "pkcs") == 0;
    return *cipher_out != NULL && (*pads_out || strcmp(padding, "none") == 0)
               ? STATUS_OK
               : pgcrypto__refuse_name(call, request->name, "No such cipher algorithm");
}

static void
fit(struct slice given, uint8_t *to, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        to[i] = i < given.size ? given.data[i] : 0;
    }
}

static enum status
transform(struct func_call *call, const struct request *request, struct value *out)
{
    const EVP_CIPHER *cipher = NULL;
    bool pads = true;
    TRY(read_name(call, request, &cipher, &pads));
    const size_t room = request->data.size + EVP_MAX_BLOCK_LENGTH;
    TRY(func__check_room(call, call->arena, room));
    uint8_t key[EVP_MAX_KEY_LENGTH], vector[EVP_MAX_IV_LENGTH];
    uint8_t *result = arena_alloc(call->arena, room);
    int size = 0, last_size = 0;
    fit(request->key, key, sizeof(key));
    fit(request->vector, vector, sizeof(vector));
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    bool good = context != NULL &&
                EVP_CipherInit(context, cipher, key, vector, request->encrypts) == 1 &&
                EVP_CIPHER_CTX_set_padding(context, pads) == 1 &&
                EVP_CipherUpdate(context, result, &size, request->data.data,
                                 (int)request->data.size) == 1 &&
                EVP_CipherFinal(context, result + size, &last_size) == 1;
    EVP_CIPHER_CTX_free(context);
    OPENSSL_cleanse(key, sizeof(key));
    if (!good) {
        ERR_clear_error();
        return diag_fail(call->diag, STATUS_INVALID,
                         SQLSTATE_EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, "%s error: %s failed",
                         request->function, request->encrypts ? "Encryption" : "Decryption");
    }
    out->bytes = (struct slice){result, (size_t)size + (size_t)last_size};
    return STATUS_OK;
}

/* The arguments are data, key, the vector if the function has one, and the cipher's name. */
#define DEFINE_TRANSFORM(sql_name, is_encryption, has_vector)                                  \
    enum status pgcrypto__##sql_name(struct func_call *call, const struct value *v,            \
                                     struct value *out)                                        \
    {                                                                                          \
        const struct request request = {.function = #sql_name,                                 \
                                        .encrypts = (is_encryption),                           \
                                        .data = v[0].bytes,                                    \
                                        .key = v[1].bytes,                                     \
                                        .vector =                                              \
                                            (has_vector) ? v[2].bytes : (struct slice){0},     \
                                        .name = v[2 + (has_vector)].bytes};                    \
        return transform(call, &request, out);                                                 \
    }
DEFINE_TRANSFORM(encrypt, true, false)
DEFINE_TRANSFORM(decrypt, false, false)
DEFINE_TRANSFORM(encrypt_iv, true, true)
DEFINE_TRANSFORM(decrypt_iv, false, true)
