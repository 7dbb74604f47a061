/* pgp_decrypt.c: pgp_sym_decrypt(), pgp_pub_decrypt() and their forms for bytea. The check of a
 * message is compared before any of its content is read.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgp.h"
#include "sql/func/text/byte_calls.h"
#include "sql/types/byte_text.h"
#include "sql/types/encoding.h"
#include "sql/types/utf8.h"

#include <openssl/crypto.h>

struct reading {
    struct func_call *call;
    const struct slice *password; /* it has one of these two */
    const struct pgp_key *recipient;
    bool has_key, has_other_recipient;
    struct pgp_session_key key;
};

static enum status
read_password_packet(struct reading *reading, struct slice body)
{
    struct func_call *call = reading->call;
    struct reader from = reader_make(body);
    struct pgp_s2k s2k;
    uint8_t plain[1 + PGP_KEY_BYTES_MAX];
    const uint8_t version = read_u8(&from), cipher = read_u8(&from);
    TRY(version == PGP_PASSWORD_VERSION ? pgp__read_s2k(call, &from, &s2k)
                                        : pgp__corrupt(call));
    TRY(pgp__derive_key(call, cipher, &s2k, *reading->password, &reading->key));
    const struct slice wrapped = read_slice(&from, reader_left(&from));
    reading->has_key = true;
    if (wrapped.size == 0) {
        return STATUS_OK;
    }
    TRY(wrapped.size <= sizeof(plain)
            ? pgp__run_cipher(call, &reading->key, false, NULL, wrapped, plain)
            : pgp__corrupt(call));
    /* A wrong password gives any number for the cipher, so none is refused by its name. */
    if (pgp__begin_key(call, plain[0], &reading->key) != STATUS_OK ||
        reading->key.size != wrapped.size - 1) {
        return pgp__corrupt(call);
    }
    memcpy(reading->key.bytes, plain + 1, reading->key.size);
    return STATUS_OK;
}

static enum status
read_key_packet(struct reading *reading, const struct pgp_packet *packet)
{
    if (packet->tag == PGP_SYMMETRIC_SESSION_KEY && reading->password != NULL) {
        return read_password_packet(reading, packet->body);
    }
    if (packet->tag == PGP_PUBLIC_SESSION_KEY && reading->recipient != NULL) {
        TRY(pgp__unwrap_session_key(reading->call, reading->recipient, packet->body,
                                    &reading->key, &reading->has_key));
        reading->has_other_recipient |= !reading->has_key;
    }
    return STATUS_OK;
}

static enum status
open_encrypted(struct func_call *call, const struct pgp_session_key *key,
               const struct pgp_packet *packet, struct slice *content_out)
{
    const bool has_check = packet->tag == PGP_ENCRYPTED_WITH_CHECK;
    const size_t prefix = key->block_size + 2, check = has_check ? 2 + PGP_SHA1_BYTES : 0;
    struct reader from = reader_make(packet->body);
    if ((has_check && read_u8(&from) != PGP_CHECKED_VERSION) ||
        reader_left(&from) < prefix + check) {
        return pgp__corrupt(call);
    }
    const struct slice all = read_slice(&from, reader_left(&from));
    uint8_t *plain = NULL, digest[PGP_SHA1_BYTES];
    TRY(pgp__allocate(call, all.size, &plain));
    TRY(pgp__run_cipher(call, key, false, NULL,
                        (struct slice){all.data, has_check ? all.size : prefix}, plain));
    *content_out = (struct slice){plain + prefix, all.size - prefix - check};
    bool is_good = memcmp(plain + prefix - 4, plain + prefix - 2, 2) == 0;
    if (has_check) {
        const struct slice hashed = {plain, all.size - PGP_SHA1_BYTES};
        TRY(pgp__sha1(call, hashed, digest));
        is_good &= get_be16(plain + all.size - check) == PGP_CHECK_HEADER;
        is_good &= CRYPTO_memcmp(digest, plain + hashed.size, PGP_SHA1_BYTES) == 0;
    } else { /* this form starts the cipher anew behind the prefix */
        TRY(pgp__run_cipher(call, key, false, all.data + 2,
                            (struct slice){all.data + prefix, content_out->size},
                            plain + prefix));
    }
    return is_good ? STATUS_OK : pgp__corrupt(call);
}

/* Finds the session key, and decrypts the one packet that follows it. */
static enum status
read_message(struct reading *reading, struct slice message, struct slice *content_out)
{
    struct func_call *call = reading->call;
    bool has_content = false;
    for (struct reader from = reader_make(message); reader_left(&from) > 0;) {
        struct pgp_packet packet;
        TRY(pgp__read_packet(call, &from, &packet));
        if (packet.tag == PGP_SYMMETRIC_SESSION_KEY || packet.tag == PGP_PUBLIC_SESSION_KEY) {
            TRY(reading->has_key ? STATUS_OK : read_key_packet(reading, &packet));
        } else if ((packet.tag == PGP_ENCRYPTED || packet.tag == PGP_ENCRYPTED_WITH_CHECK) &&
                   reading->has_key && !has_content) {
            TRY(open_encrypted(call, &reading->key, &packet, content_out));
            has_content = true;
        } else if (packet.tag != PGP_MARKER) {
            return reading->has_other_recipient && !reading->has_key
                       ? pgp__fail(call, "Wrong key")
                       : pgp__corrupt(call);
        }
    }
    return has_content ? STATUS_OK : pgp__corrupt(call);
}

static enum status
read_only_packet(struct func_call *call, struct slice packets, struct pgp_packet *packet_out)
{
    struct reader from = reader_make(packets);
    TRY(pgp__read_packet(call, &from, packet_out));
    return reader_done(&from) ? STATUS_OK : pgp__corrupt(call);
}

static enum status
read_literal(struct func_call *call, struct slice content, bool wants_text,
             struct slice *data_out)
{
    struct pgp_packet packet;
    TRY(read_only_packet(call, content, &packet));
    if (packet.tag == PGP_COMPRESSED && packet.body.size > 0) {
        TRY(pgp__decompress(call, packet.body.data[0],
                            (struct slice){packet.body.data + 1, packet.body.size - 1},
                            &content));
        TRY(read_only_packet(call, content, &packet));
    }
    struct reader from = reader_make(packet.body);
    const uint8_t format = read_u8(&from);
    UNUSED(read_slice(&from, read_u8(&from) + sizeof(uint32_t))); /* the file's name and time */
    *data_out = read_slice(&from, reader_left(&from));
    if (packet.tag != PGP_LITERAL || from.failed) {
        return pgp__corrupt(call);
    }
    return !wants_text || format == 't' || format == 'u' ? STATUS_OK
                                                         : pgp__fail(call, "Not text data");
}

static enum status
without_crlf(struct func_call *call, struct slice text, struct slice *text_out)
{
    uint8_t *bytes = NULL;
    size_t size = 0;
    TRY(pgp__allocate(call, text.size, &bytes));
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] != '\r' || i + 1 == text.size || text.data[i + 1] != '\n') {
            bytes[size++] = text.data[i];
        }
    }
    *text_out = (struct slice){bytes, size};
    return STATUS_OK;
}

/* The arguments are the message, then the password, or else the secret key and perhaps its
 * password, and then perhaps options. */
static enum status
decrypt_message(struct func_call *call, const struct value *v, bool has_recipient, bool is_text,
                struct value *out)
{
    struct pgp_options options;
    struct pgp_key recipient;
    struct reading reading = {.call = call,
                              .password = has_recipient ? NULL : &v[1].bytes,
                              .recipient = has_recipient ? &recipient : NULL};
    struct slice content = {0};
    TRY(pgp__read_options(call, v, has_recipient ? 3 : 2, &options));
    TRY(has_recipient ? pgp__read_key(call, v[1].bytes, true,
                                      call->arg_count > 2 ? &v[2].bytes : NULL, &recipient)
                      : STATUS_OK);
    TRY(has_recipient || v[1].bytes.size > 0 ? STATUS_OK : pgp__refuse_argument(call));
    TRY(read_message(&reading, v[0].bytes, &content));
    TRY(read_literal(call, content, is_text, &out->bytes));
    TRY(is_text && options.converts_crlf ? without_crlf(call, out->bytes, &out->bytes)
                                         : STATUS_OK);
    if (is_text && func_encoding(call) != DATABASE_UTF8 && !utf8_is_ascii(out->bytes)) {
        return byte_text_refuse(func_encoding(call), "a decrypted text beyond ASCII",
                                call->diag);
    }
    return is_text
               ? encoding_check(encoding_find(slice_from_text("UTF8")), out->bytes, call->diag)
               : STATUS_OK;
}

#define DEFINE_DECRYPT(name, has_recipient, is_text)                                           \
    enum status pgcrypto__##name(struct func_call *call, const struct value *v,                \
                                 struct value *out)                                            \
    {                                                                                          \
        return decrypt_message(call, v, has_recipient, is_text, out);                          \
    }
DEFINE_DECRYPT(pgp_sym_decrypt_text, false, true)
DEFINE_DECRYPT(pgp_sym_decrypt_bytea, false, false)
DEFINE_DECRYPT(pgp_pub_decrypt_text, true, true)
DEFINE_DECRYPT(pgp_pub_decrypt_bytea, true, false)
