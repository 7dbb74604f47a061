/* pgp_key.c: reads OpenPGP keys, and pgp_key_id(). Only a subkey encrypts, and signatures are
 * not checked, as in PostgreSQL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgp.h"

#define KEY_VERSION 4
#define RSA_SIGN_ONLY 3
#define DSA 17
#define FINGERPRINT_TAG 0x99
/* How the secret numbers of a key are kept. */
#define PLAIN 0
#define ENCRYPTED_WITH_SHA1 254
#define ENCRYPTED_WITH_SUM 255

static bool
can_encrypt(const struct pgp_key *key)
{
    return pgp__is_rsa(key->algorithm) || key->algorithm == PGP_ELGAMAL;
}

/* Packets that stand between keys, and that nothing here needs. */
static bool
is_annotation(enum pgp_tag tag)
{
    return tag == PGP_SIGNATURE || tag == PGP_MARKER || tag == PGP_TRUST ||
           tag == PGP_USER_ID || tag == PGP_USER_ATTRIBUTE || tag == PGP_GNUPG_COMMENT;
}

static enum status
refuse_keyring(struct func_call *call)
{
    return pgp__fail(call, "Several keys given - pgcrypto does not handle keyring");
}

/* Reads the part that public and secret keys have in common. */
static enum status
read_public_part(struct func_call *call, struct slice body, struct reader *from,
                 struct pgp_key *key_out)
{
    if (read_u8(from) != KEY_VERSION) {
        return pgp__fail(call, "Only V4 key packets are supported");
    }
    UNUSED(read_be32(from)); /* the time of its creation */
    *key_out = (struct pgp_key){.algorithm = read_u8(from)};
    if (!can_encrypt(key_out)) {
        return key_out->algorithm == RSA_SIGN_ONLY || key_out->algorithm == DSA
                   ? STATUS_OK
                   : pgp__fail(call, "Unknown public-key encryption algorithm");
    }
    key_out->modulus = pgp__read_number(from);
    key_out->exponent = pgp__read_number(from);
    if (key_out->algorithm == PGP_ELGAMAL) {
        key_out->public_power = pgp__read_number(from);
    }
    if (from->failed) {
        return pgp__corrupt(call);
    }
    uint8_t head[3] = {FINGERPRINT_TAG}, fingerprint[PGP_SHA1_BYTES];
    struct slice hashed = {body.data, body.size - reader_left(from)};
    put_be16(head + 1, (uint16_t)hashed.size);
    TRY(pgp__concatenate(call, (struct slice[]){{head, sizeof(head)}, hashed}, 2, &hashed));
    TRY(pgp__sha1(call, hashed, fingerprint));
    memcpy(key_out->id, fingerprint + PGP_SHA1_BYTES - PGP_KEY_ID_BYTES, PGP_KEY_ID_BYTES);
    return STATUS_OK;
}

static enum status
decrypt_secret_part(struct func_call *call, struct reader *from, const struct slice *password,
                    struct slice *plain_out)
{
    struct pgp_session_key key;
    struct pgp_s2k s2k;
    uint8_t *plain = NULL;
    if (password == NULL) {
        return pgp__fail(call, "Need password for secret key");
    }
    const uint8_t cipher = read_u8(from);
    TRY(pgp__read_s2k(call, from, &s2k));
    TRY(pgp__derive_key(call, cipher, &s2k, *password, &key));
    const struct slice vector = read_slice(from, key.block_size);
    const struct slice encrypted = read_slice(from, reader_left(from));
    TRY(from->failed ? pgp__corrupt(call) : pgp__allocate(call, encrypted.size, &plain));
    *plain_out = (struct slice){plain, encrypted.size};
    return pgp__run_cipher(call, &key, false, vector.data, encrypted, plain);
}

static enum status
read_secret_part(struct func_call *call, struct reader *from, const struct slice *password,
                 struct pgp_key *key)
{
    const uint8_t form = read_u8(from);
    struct slice plain = {0};
    if (form == ENCRYPTED_WITH_SHA1 || form == ENCRYPTED_WITH_SUM) {
        TRY(decrypt_secret_part(call, from, password, &plain));
    } else if (form == PLAIN) {
        plain = read_slice(from, reader_left(from));
    } else {
        return pgp__fail(call, "Corrupt key packet");
    }
    struct reader numbers = reader_make(plain);
    key->secret = pgp__read_number(&numbers);
    for (unsigned i = 0; pgp__is_rsa(key->algorithm) && i < 3; i++) {
        UNUSED(pgp__read_number(&numbers)); /* p, q and u */
    }
    const struct slice checked = {plain.data, plain.size - reader_left(&numbers)};
    uint8_t check[PGP_SHA1_BYTES];
    const size_t check_size = form == ENCRYPTED_WITH_SHA1 ? PGP_SHA1_BYTES : sizeof(uint16_t);
    put_be16(check, pgp__sum(checked));
    TRY(form == ENCRYPTED_WITH_SHA1 ? pgp__sha1(call, checked, check) : STATUS_OK);
    return slice_equal(read_slice(&numbers, check_size), (struct slice){check, check_size})
               ? STATUS_OK
               : pgp__corrupt(call);
}

/* What a series of packets has shown so far. */
struct key_search {
    unsigned main_keys, subkeys; /* only subkeys that encrypt count */
    struct pgp_key key;
    struct reader rest; /* of the packet of `key`, behind the public part */
};

/* *is_taken_out false: the packet is no part of a key. */
static enum status
take_packet(struct func_call *call, const struct pgp_packet *packet, struct key_search *search,
            bool *is_taken_out)
{
    const bool is_main = packet->tag == PGP_PUBLIC_KEY || packet->tag == PGP_SECRET_KEY;
    const bool is_sub = packet->tag == PGP_PUBLIC_SUBKEY || packet->tag == PGP_SECRET_SUBKEY;
    *is_taken_out = is_main || is_sub || is_annotation(packet->tag);
    if (is_main && ++search->main_keys > 1) {
        return refuse_keyring(call);
    }
    struct reader from = reader_make(packet->body);
    struct pgp_key key = {0};
    TRY(is_sub ? read_public_part(call, packet->body, &from, &key) : STATUS_OK);
    if (can_encrypt(&key)) {
        *search = (struct key_search){search->main_keys, search->subkeys + 1, key, from};
    }
    return STATUS_OK;
}

enum status
pgp__read_key(struct func_call *call, struct slice packets, bool is_secret,
              const struct slice *password, struct pgp_key *key_out)
{
    struct key_search search = {0};
    for (struct reader from = reader_make(packets); reader_left(&from) > 0;) {
        struct pgp_packet packet;
        bool is_taken = false;
        TRY(pgp__read_packet(call, &from, &packet));
        if (packet.tag == (is_secret ? PGP_PUBLIC_SUBKEY : PGP_SECRET_SUBKEY)) {
            return pgp__fail(call, is_secret ? "Cannot decrypt with public key"
                                             : "Refusing to encrypt with secret key");
        }
        TRY(take_packet(call, &packet, &search, &is_taken));
        if (!is_taken || search.subkeys > 1) {
            return pgp__fail(call, is_taken ? "Several subkeys not supported"
                                            : "Unexpected packet in key data");
        }
    }
    if (search.subkeys == 0) {
        return pgp__fail(call, "No encryption key found");
    }
    *key_out = search.key;
    return is_secret ? read_secret_part(call, &search.rest, password, key_out) : STATUS_OK;
}

static struct slice
show_id(struct func_call *call, const uint8_t id[PGP_KEY_ID_BYTES])
{
    const unsigned long long number = get_be64(id);
    return func__text(call,
                      number == 0 ? "ANYKEY" : arena_printf(call->arena, "%016llX", number));
}

enum status
pgcrypto__pgp_key_id(struct func_call *call, const struct value *v, struct value *out)
{
    struct key_search search = {0};
    struct pgp_packet packet = {0};
    unsigned recipients = 0, passwords = 0;
    struct reader from = reader_make(v[0].bytes);
    while (reader_left(&from) > 0 && packet.tag != PGP_ENCRYPTED &&
           packet.tag != PGP_ENCRYPTED_WITH_CHECK) {
        bool is_taken = false;
        TRY(pgp__read_packet(call, &from, &packet));
        TRY(take_packet(call, &packet, &search, &is_taken));
        passwords += packet.tag == PGP_SYMMETRIC_SESSION_KEY;
        if (packet.tag == PGP_PUBLIC_SESSION_KEY && packet.body.size > PGP_KEY_ID_BYTES &&
            packet.body.data[0] == PGP_SESSION_KEY_VERSION) {
            memcpy(search.key.id, packet.body.data + 1, PGP_KEY_ID_BYTES);
            recipients++;
        } else if (!is_taken && packet.tag != PGP_SYMMETRIC_SESSION_KEY &&
                   packet.tag != PGP_ENCRYPTED && packet.tag != PGP_ENCRYPTED_WITH_CHECK) {
            return pgp__corrupt(call);
        }
    }
    if (search.subkeys + recipients > 1) {
        return refuse_keyring(call);
    }
    if (search.subkeys + recipients + passwords == 0) {
        return pgp__fail(call, "No encryption key found");
    }
    out->bytes = search.subkeys + recipients > 0 ? show_id(call, search.key.id)
                                                 : func__text(call, "SYMKEY");
    return STATUS_OK;
}
