/* pgp_encrypt.c: pgp_sym_encrypt(), pgp_pub_encrypt() and their forms for bytea.
 *
 * A message is a packet that gives the session key, and an encrypted packet. That one holds a
 * random block, the data as a literal packet, which may be compressed, and a SHA-1 check.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "sql/extensions/pgcrypto/pgp.h"

#define CODED_COUNT_DEFAULT 96U /* the least of 32, from 65,536 to 253,952 bytes */

static enum status
with_crlf(struct func_call *call, struct slice text, struct slice *text_out)
{
    size_t size = text.size;
    uint8_t *at = NULL;
    for (size_t i = 0; i < text.size; i++) {
        size += text.data[i] == '\n';
    }
    TRY(pgp__allocate(call, size, &at));
    *text_out = (struct slice){at, size};
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '\n') {
            *at++ = '\r';
        }
        *at++ = text.data[i];
    }
    return STATUS_OK;
}

static enum status
make_content(struct func_call *call, const struct pgp_options *options, bool is_text,
             struct slice data, struct slice *packet_out)
{
    /* The format is followed by an empty file name and the time 0. */
    const uint8_t head[6] = {!is_text ? 'b' : options->is_unicode ? 'u' : 't'};
    TRY(is_text && options->converts_crlf ? with_crlf(call, data, &data) : STATUS_OK);
    TRY(pgp__make_packet(call, PGP_LITERAL, (struct slice){head, sizeof(head)}, data,
                         packet_out));
    if (options->compression == PGP_UNCOMPRESSED || options->compression_level == 0) {
        return STATUS_OK;
    }
    const uint8_t method = (uint8_t)options->compression;
    TRY(pgp__compress(call, method, options->compression_level, *packet_out, &data));
    return pgp__make_packet(call, PGP_COMPRESSED, (struct slice){&method, 1}, data, packet_out);
}

static enum status
make_encrypted(struct func_call *call, const struct pgp_session_key *key, bool has_check,
               struct slice content, struct slice *packet_out)
{
    const size_t block = key->block_size, prefix = block + 2;
    const size_t size = prefix + content.size + (has_check ? 2 + PGP_SHA1_BYTES : 0);
    uint8_t *bytes = NULL;
    TRY(pgp__allocate(call, size, &bytes));
    rng_system_bytes(bytes, block);
    memcpy(bytes + block, bytes + block - 2, 2);
    uint8_t *end = mempcpy(bytes + prefix, content.data, content.size);
    const struct slice whole = {bytes, size};
    if (!has_check) { /* this form starts the cipher anew behind the prefix */
        TRY(pgp__run_cipher(call, key, true, NULL, (struct slice){bytes, prefix}, bytes));
        TRY(pgp__run_cipher(call, key, true, bytes + 2, content, bytes + prefix));
        return pgp__make_packet(call, PGP_ENCRYPTED, (struct slice){0}, whole, packet_out);
    }
    const uint8_t version = PGP_CHECKED_VERSION;
    put_be16(end, PGP_CHECK_HEADER);
    TRY(pgp__sha1(call, (struct slice){bytes, size - PGP_SHA1_BYTES}, end + 2));
    TRY(pgp__run_cipher(call, key, true, NULL, whole, bytes));
    return pgp__make_packet(call, PGP_ENCRYPTED_WITH_CHECK, (struct slice){&version, 1}, whole,
                            packet_out);
}

static enum status
draw_key(struct func_call *call, int cipher, struct pgp_session_key *key_out)
{
    TRY(pgp__begin_key(call, (uint8_t)cipher, key_out));
    rng_system_bytes(key_out->bytes, key_out->size);
    return STATUS_OK;
}

static struct pgp_s2k
draw_s2k(const struct pgp_options *options)
{
    struct pgp_s2k s2k = {.mode = options->s2k_mode, .digest = (uint8_t)options->s2k_digest};
    rng_system_bytes(s2k.salt, sizeof(s2k.salt));
    if (options->s2k_count == 0) {
        rng_system_bytes(&s2k.coded_count, 1);
        s2k.coded_count = (uint8_t)(CODED_COUNT_DEFAULT + s2k.coded_count % 32U);
    }
    while (pgp__s2k_count(s2k.coded_count) < (uint32_t)options->s2k_count) {
        s2k.coded_count++;
    }
    return s2k;
}

/* Chooses the session key, and makes the packet that gives it to the reader. */
typedef enum status key_maker(struct func_call *call, const struct pgp_options *options,
                              struct slice secret, struct pgp_session_key *key_out,
                              struct slice *packet_out);

static enum status
key_for_password(struct func_call *call, const struct pgp_options *options,
                 struct slice password, struct pgp_session_key *key_out,
                 struct slice *packet_out)
{
    TRY(password.size > 0 ? STATUS_OK : pgp__refuse_argument(call));
    const struct pgp_s2k s2k = draw_s2k(options);
    const bool has_own_cipher = options->has_session_key && options->s2k_cipher >= 0;
    const uint8_t cipher = (uint8_t)(has_own_cipher ? options->s2k_cipher : options->cipher);
    uint8_t head[4 + PGP_SALT_BYTES + 1] = {PGP_PASSWORD_VERSION, cipher, s2k.mode, s2k.digest};
    uint8_t wrapped[1 + PGP_KEY_BYTES_MAX] = {(uint8_t)options->cipher};
    struct slice rest = {wrapped, 0};
    *(uint8_t *)mempcpy(head + 4, s2k.salt, PGP_SALT_BYTES) = s2k.coded_count;
    const size_t head_size =
        s2k.mode == S2K_SIMPLE ? 4 : sizeof(head) - (s2k.mode == S2K_SALTED);
    TRY(pgp__derive_key(call, cipher, &s2k, password, key_out));
    if (options->has_session_key) {
        const struct pgp_session_key derived = *key_out;
        TRY(draw_key(call, options->cipher, key_out));
        memcpy(wrapped + 1, key_out->bytes, key_out->size);
        rest.size = 1 + key_out->size;
        TRY(pgp__run_cipher(call, &derived, true, NULL, rest, wrapped));
    }
    return pgp__make_packet(call, PGP_SYMMETRIC_SESSION_KEY, (struct slice){head, head_size},
                            rest, packet_out);
}

static enum status
key_for_recipient(struct func_call *call, const struct pgp_options *options,
                  struct slice packets, struct pgp_session_key *key_out,
                  struct slice *packet_out)
{
    struct pgp_key recipient;
    TRY(pgp__read_key(call, packets, false, NULL, &recipient));
    TRY(draw_key(call, options->cipher, key_out));
    return pgp__wrap_session_key(call, &recipient, key_out, packet_out);
}

/* The arguments are the data, the password or public key, and perhaps options. */
static enum status
encrypt_message(struct func_call *call, const struct value *v, key_maker *make_key,
                bool is_text, struct value *out)
{
    struct pgp_options options;
    struct pgp_session_key key;
    struct slice content, packets[2];
    TRY(pgp__read_options(call, v, 2, &options));
    TRY(make_key(call, &options, v[1].bytes, &key, &packets[0]));
    TRY(make_content(call, &options, is_text, v[0].bytes, &content));
    TRY(make_encrypted(call, &key, !options.omits_check, content, &packets[1]));
    return pgp__concatenate(call, packets, ARRAY_SIZE(packets), &out->bytes);
}

#define DEFINE_ENCRYPT(name, make_key, is_text)                                                \
    enum status pgcrypto__##name(struct func_call *call, const struct value *v,                \
                                 struct value *out)                                            \
    {                                                                                          \
        return encrypt_message(call, v, make_key, is_text, out);                               \
    }
DEFINE_ENCRYPT(pgp_sym_encrypt_text, key_for_password, true)
DEFINE_ENCRYPT(pgp_sym_encrypt_bytea, key_for_password, false)
DEFINE_ENCRYPT(pgp_pub_encrypt_text, key_for_recipient, true)
DEFINE_ENCRYPT(pgp_pub_encrypt_bytea, key_for_recipient, false)
