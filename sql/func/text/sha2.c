/* sha2.c: sha224() to sha512().
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/implement.h"

#include <openssl/evp.h>

static enum status
digest(struct func_call *call, const EVP_MD *method, struct slice bytes, struct value *out)
{
    uint8_t *sum = arena_alloc(call->arena, EVP_MAX_MD_SIZE);
    unsigned size = 0;
    if (EVP_Digest(bytes.data, bytes.size, sum, &size, method, NULL) != 1) {
        return func__unsupported(call, "this hash function");
    }
    out->bytes = slice_make(sum, size);
    return func__row_done(call, bytes.size);
}

DEFINE_ROWS(sha224_bytea, 1)
{
    return digest(call, EVP_sha224(), v[0].bytes, out);
}

DEFINE_ROWS(sha256_bytea, 1)
{
    return digest(call, EVP_sha256(), v[0].bytes, out);
}

DEFINE_ROWS(sha384_bytea, 1)
{
    return digest(call, EVP_sha384(), v[0].bytes, out);
}

DEFINE_ROWS(sha512_bytea, 1)
{
    return digest(call, EVP_sha512(), v[0].bytes, out);
}
