/* digest.c: digest() and hmac(), with any digest that OpenSSL knows by name.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/context.h"
#include "sql/extensions/pgcrypto/pgcrypto.h"
#include "sql/func/implement.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <strings.h>

enum status
pgcrypto__refuse_name(struct func_call *call, struct slice name, const char *reason)
{
    ERR_clear_error();
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "Cannot use \"%.*s\": %s", (int)name.size, (const char *)name.data,
                     reason);
}

/* Other digests depend on how a node has configured OpenSSL. */
static bool
is_on_every_node(struct slice name)
{
    static const char *const names[] = {"md5", "sha1", "sha224", "sha256", "sha384", "sha512"};
    bool found = false;
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        found |= name.size == strlen(names[i]) &&
                 strncasecmp((const char *)name.data, names[i], name.size) == 0;
    }
    return found;
}

/* `key` NULL: a plain digest. */
static enum status
compute(struct func_call *call, struct slice data, const struct slice *key, struct slice name,
        struct value *out)
{
    if (call->cx != NULL && call->cx->key_release != 0 && !is_on_every_node(name)) {
        return func__unsupported(call, "a digest other than MD5, SHA-1 and SHA-2 in an index");
    }
    const EVP_MD *method =
        EVP_get_digestbyname(arena_strndup(call->arena, name.data, name.size));
    if (method == NULL) {
        return pgcrypto__refuse_name(call, name, "No such hash algorithm");
    }
    if (key != NULL && (EVP_MD_get_flags(method) & EVP_MD_FLAG_XOF) != 0) {
        return func__unsupported(call, "hmac() with a SHAKE digest");
    }
    uint8_t hash[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    bool good = key == NULL ? EVP_Digest(data.data, data.size, hash, &size, method, NULL) == 1
                            : HMAC(method, key->size > 0 ? (const void *)key->data : "",
                                   (int)key->size, data.data, data.size, hash, &size) != NULL;
    if (!good) {
        return pgcrypto__refuse_name(call, name, "Cipher cannot be initialized");
    }
    out->bytes = arena_copy(call->arena, (struct slice){hash, size});
    return STATUS_OK;
}

DEFINE_ROWS(pgcrypto__digest, 2)
{
    return compute(call, v[0].bytes, NULL, v[1].bytes, out);
}

DEFINE_ROWS(pgcrypto__hmac, 3)
{
    return compute(call, v[0].bytes, &v[1].bytes, v[2].bytes, out);
}
