/* pgp_public.c: a session key under RSA or Elgamal, padded by PKCS #1 v1.5; see pgp.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "sql/extensions/pgcrypto/pgp.h"

#include <openssl/bn.h>

#define NUMBER_BITS_MAX 16384U /* a power of larger numbers would hold up a cancel too long */
#define NUMBER_BYTES_MAX (NUMBER_BITS_MAX / 8)
#define PADDING_MARK 2
#define PADDING_BYTES_MIN 8U
#define FRAME_BYTES 3U /* around the padding: 0, the mark and 0 */

bool
pgp__is_rsa(uint8_t algorithm)
{
    return algorithm == 1 || algorithm == 2;
}

struct slice
pgp__read_number(struct reader *from)
{
    const unsigned bits = read_be16(from);
    from->failed |= bits > NUMBER_BITS_MAX;
    return read_slice(from, (bits + 7) / 8);
}

/* Arithmetic modulo the modulus of a key. After a failure, all results are NULL. */
struct field {
    BN_CTX *context;
    BIGNUM *modulus;
    bool failed;
};

static BIGNUM *
checked(struct field *field, BIGNUM *result, bool is_good)
{
    field->failed |= !is_good;
    return field->failed ? NULL : result;
}

static BIGNUM *
fresh(struct field *field)
{
    BIGNUM *result = field->failed ? NULL : BN_CTX_get(field->context);
    return checked(field, result, result != NULL);
}

static BIGNUM *
number(struct field *field, struct slice bytes)
{
    BIGNUM *result = fresh(field);
    return checked(field, result, result && BN_bin2bn(bytes.data, (int)bytes.size, result));
}

static BIGNUM *
power(struct field *field, const BIGNUM *base, const BIGNUM *exponent)
{
    BIGNUM *result = fresh(field);
    return checked(field, result,
                   result && BN_mod_exp_mont_consttime(result, base, exponent, field->modulus,
                                                       field->context, NULL));
}

static BIGNUM *
product(struct field *field, const BIGNUM *a, const BIGNUM *b)
{
    BIGNUM *result = fresh(field);
    return checked(field, result,
                   result && BN_mod_mul(result, a, b, field->modulus, field->context));
}

static BIGNUM *
inverse(struct field *field, const BIGNUM *a)
{
    BIGNUM *result = fresh(field);
    return checked(field, result,
                   result && BN_mod_inverse(result, a, field->modulus, field->context));
}

static struct field
open_field(const struct pgp_key *key)
{
    struct field field = {.context = BN_CTX_secure_new()};
    field.failed = field.context == NULL;
    if (!field.failed) {
        BN_CTX_start(field.context);
    }
    field.modulus = number(&field, key->modulus);
    return field;
}

static enum status
close_field(struct func_call *call, struct field *field, const struct pgp_key *key)
{
    BN_CTX_free(field->context);
    return field->failed ? pgp__fail(call, "Math operation failed")
                         : func__row_done(call, key->modulus.size * key->modulus.size);
}

static uint8_t *
put_number(uint8_t *at, const BIGNUM *value)
{
    if (value == NULL) {
        return at;
    }
    put_be16(at, (uint16_t)BN_num_bits(value));
    return at + 2 + BN_bn2bin(value, at + 2);
}

/* Fills `size` bytes: the frame with random padding, the cipher, the key and its sum. */
static void
pad(const struct pgp_session_key *session, uint8_t *block, size_t size)
{
    uint8_t *end = block + size - (1 + session->size + 2) - 1;
    block[0] = 0;
    block[1] = PADDING_MARK;
    for (uint8_t *at = block + 2; at < end; at += *at != 0) {
        rng_system_bytes(at, 1);
    }
    end[0] = 0;
    end[1] = session->cipher;
    put_be16(mempcpy(end + 2, session->bytes, session->size),
             pgp__sum((struct slice){session->bytes, session->size}));
}

enum status
pgp__wrap_session_key(struct func_call *call, const struct pgp_key *key,
                      const struct pgp_session_key *session, struct slice *packet_out)
{
    uint8_t block[NUMBER_BYTES_MAX], body[2 + PGP_KEY_ID_BYTES + 2 * (2 + NUMBER_BYTES_MAX)];
    if (key->modulus.size < FRAME_BYTES + PADDING_BYTES_MIN + 1 + session->size + 2) {
        return pgp__fail(call, "Public key too short");
    }
    pad(session, block, key->modulus.size);
    body[0] = PGP_SESSION_KEY_VERSION;
    uint8_t *at = mempcpy(body + 1, key->id, PGP_KEY_ID_BYTES);
    *at++ = key->algorithm;
    struct field field = open_field(key);
    const BIGNUM *message = number(&field, (struct slice){block, key->modulus.size});
    const BIGNUM *exponent = number(&field, key->exponent);
    if (pgp__is_rsa(key->algorithm)) {
        at = put_number(at, power(&field, message, exponent));
    } else {
        BIGNUM *once = fresh(&field);
        once = checked(&field, once, once && BN_priv_rand_range(once, field.modulus));
        at = put_number(at, power(&field, exponent, once));
        const BIGNUM *shared = power(&field, number(&field, key->public_power), once);
        at = put_number(at, product(&field, message, shared));
    }
    TRY(close_field(call, &field, key));
    return pgp__make_packet(call, PGP_PUBLIC_SESSION_KEY,
                            (struct slice){body, (size_t)(at - body)}, (struct slice){0},
                            packet_out);
}

static enum status
unpad(struct func_call *call, struct slice block, struct pgp_session_key *session_out)
{
    struct reader from = reader_make(block);
    const bool has_mark = read_be16(&from) == PADDING_MARK;
    const char *padding = read_cstring(&from);
    const uint8_t cipher = read_u8(&from);
    const struct slice key = read_slice(&from, MAX(reader_left(&from), (size_t)2) - 2);
    if (read_be16(&from) != pgp__sum(key) || from.failed || !has_mark ||
        strlen(padding) < PADDING_BYTES_MIN) {
        return pgp__fail(call, "Wrong key");
    }
    TRY(pgp__begin_key(call, cipher, session_out));
    if (key.size != session_out->size) {
        return pgp__corrupt(call);
    }
    memcpy(session_out->bytes, key.data, key.size);
    return STATUS_OK;
}

enum status
pgp__unwrap_session_key(struct func_call *call, const struct pgp_key *key, struct slice body,
                        struct pgp_session_key *session_out, bool *found_out)
{
    struct reader from = reader_make(body);
    const uint8_t version = read_u8(&from);
    const uint64_t id = read_be64(&from); /* 0 hides the recipient */
    const uint8_t algorithm = read_u8(&from);
    if (from.failed || version != PGP_SESSION_KEY_VERSION) {
        return pgp__corrupt(call);
    }
    *found_out =
        (id == 0 || id == get_be64(key->id)) &&
        (pgp__is_rsa(algorithm) ? pgp__is_rsa(key->algorithm) : algorithm == key->algorithm);
    if (!*found_out) {
        return STATUS_OK;
    }
    const struct slice first = pgp__read_number(&from);
    const struct slice second =
        algorithm == PGP_ELGAMAL ? pgp__read_number(&from) : (struct slice){0};
    if (!reader_done(&from)) {
        return pgp__corrupt(call);
    }
    uint8_t block[NUMBER_BYTES_MAX];
    struct field field = open_field(key);
    const BIGNUM *secret = number(&field, key->secret);
    const BIGNUM *message = power(&field, number(&field, first), secret);
    if (algorithm == PGP_ELGAMAL) {
        const BIGNUM *masked = number(&field, second);
        message = product(&field, masked, inverse(&field, message));
    }
    field.failed = field.failed || BN_bn2binpad(message, block, (int)key->modulus.size) < 0;
    TRY(close_field(call, &field, key));
    return unpad(call, (struct slice){block, key->modulus.size}, session_out);
}
