/* definition.c: the extension uuid-ossp: UUIDs of the versions 1, 3, 4 and 5 of RFC 4122.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "sql/context.h"
#include "sql/extensions/extension.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/uuid.h"

#include <openssl/evp.h>

/* From 1582-10-15, where the time of a UUID begins, to 2000-01-01. */
#define EPOCH_OFFSET_US (INT64_C(152384) * 86400 * 1000000)
#define NODE_OFFSET 10

EXTENSION_ROWS(generate_nil)
{
    UNUSED(call);
    UNUSED(v);
    memset(out->wide, 0, UUID_BYTES);
    return STATUS_OK;
}

/* The name spaces of appendix C differ in one byte. */
#define DEFINE_NAME_SPACE(name, byte)                                                          \
    EXTENSION_ROWS(name)                                                                       \
    {                                                                                          \
        UNUSED(call);                                                                          \
        UNUSED(v);                                                                             \
        memcpy(out->wide, "\x6b\xa7\xb8?\x9d\xad\x11\xd1\x80\xb4\x00\xc0\x4f\xd4\x30\xc8",     \
               UUID_BYTES);                                                                    \
        out->wide[3] = byte;                                                                   \
        return STATUS_OK;                                                                      \
    }
DEFINE_NAME_SPACE(name_space_dns, 0x10)
DEFINE_NAME_SPACE(name_space_url, 0x11)
DEFINE_NAME_SPACE(name_space_oid, 0x12)
DEFINE_NAME_SPACE(name_space_x500, 0x14)

/* Clock sequence and node are random, which section 4.5 allows. So sessions and members of the
 * cluster need no common state. The two lowest bits of the node say that no card has it. */
static enum status
generate_from_time(struct func_call *call, const struct value *v, struct value *out)
{
    UNUSED(v);
    uint64_t ticks =
        (uint64_t)(call->cx->session_hooks->now_us(call->cx) + EPOCH_OFFSET_US) * 10;
    rng_system_bytes(out->wide, UUID_BYTES);
    put_be32(out->wide, (uint32_t)ticks);
    put_be16(out->wide + 4, (uint16_t)(ticks >> 32));
    put_be16(out->wide + 6, (uint16_t)(ticks >> 48));
    out->wide[NODE_OFFSET] |= 3;
    uuid_set_version(out->wide, 1);
    func_note_chance(call->cx, out->wide, UUID_BYTES, 1);
    return STATUS_OK;
}

static enum status
generate_from_name(struct func_call *call, const struct value *v, unsigned version,
                   struct value *out)
{
    uint8_t hash[EVP_MAX_MD_SIZE];
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool good = context != NULL &&
                EVP_DigestInit(context, version == 3 ? EVP_md5() : EVP_sha1()) == 1 &&
                EVP_DigestUpdate(context, v[0].wide, UUID_BYTES) == 1 &&
                EVP_DigestUpdate(context, v[1].bytes.data, v[1].bytes.size) == 1 &&
                EVP_DigestFinal(context, hash, NULL) == 1;
    EVP_MD_CTX_free(context);
    if (!good) {
        return func__unsupported(call, "a digest that OpenSSL refuses");
    }
    memcpy(out->wide, hash, UUID_BYTES);
    uuid_set_version(out->wide, version);
    return STATUS_OK;
}

EXTENSION_ROWS(generate_v3)
{
    return generate_from_name(call, v, 3, out);
}

EXTENSION_ROWS(generate_v5)
{
    return generate_from_name(call, v, 5, out);
}

static enum status
generate_v4(struct func_call *call, const struct value *v, struct value *out)
{
    UNUSED(v);
    uuid_make_random(out->wide);
    func_note_chance(call->cx, out->wide, UUID_BYTES, 1);
    return STATUS_OK;
}

#define CONSTANT(name, run) EXTENSION_BATCH(name, name, run, TYPE_UUID, NULL)
#define ROW(name, run) EXTENSION_FUNCTION(name, name, run, VOLATILE, TYPE_UUID, NULL)
#define OF_NAME(name, run)                                                                     \
    EXTENSION_BATCH(name, name, run, TYPE_UUID, TYPE_UUID, TYPE_TEXT),                         \
        .arg_names = {"namespace", "name"}
static const struct extension_function functions[] = {
    {CONSTANT("uuid_nil", generate_nil)},
    {CONSTANT("uuid_ns_dns", name_space_dns)},
    {CONSTANT("uuid_ns_url", name_space_url)},
    {CONSTANT("uuid_ns_oid", name_space_oid)},
    {CONSTANT("uuid_ns_x500", name_space_x500)},
    {ROW("uuid_generate_v1", generate_from_time)},
    {ROW("uuid_generate_v1mc", generate_from_time)},
    {OF_NAME("uuid_generate_v3", generate_v3)},
    {ROW("uuid_generate_v4", generate_v4)},
    {OF_NAME("uuid_generate_v5", generate_v5)},
};

const struct extension extension_uuid_ossp = {
    .name = "uuid-ossp",
    .version = "1.1",
    .comment = "generate universally unique identifiers (UUIDs)",
    .is_trusted = true,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
};
