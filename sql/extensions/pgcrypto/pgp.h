/* pgp.h: the parts of OpenPGP (RFC 4880) that the pgp_* functions share.
 *
 * Promises: all results lie in the arena of the call, and count towards the statement's memory.
 * Fails:    39000 with pgcrypto's messages; 0A000 for the ciphers of OpenSSL's legacy provider.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "sql/extensions/pgcrypto/pgcrypto.h"

#define PGP_KEY_ID_BYTES 8U
#define PGP_SHA1_BYTES 20U
#define PGP_KEY_BYTES_MAX 32U
#define PGP_BLOCK_BYTES_MAX 16U
#define PGP_SALT_BYTES 8U
#define PGP_ELGAMAL 16
/* The versions of the packets of a session key for a recipient and for a password, and of an
 * encrypted packet that ends with a check. */
#define PGP_SESSION_KEY_VERSION 3
#define PGP_PASSWORD_VERSION 4
#define PGP_CHECKED_VERSION 1
#define PGP_CHECK_HEADER 0xd314 /* the tag and the length of that check */

enum pgp_tag {
    PGP_PUBLIC_SESSION_KEY = 1,
    PGP_SIGNATURE = 2,
    PGP_SYMMETRIC_SESSION_KEY = 3,
    PGP_SECRET_KEY = 5,
    PGP_PUBLIC_KEY = 6,
    PGP_SECRET_SUBKEY = 7,
    PGP_COMPRESSED = 8,
    PGP_ENCRYPTED = 9,
    PGP_MARKER = 10,
    PGP_LITERAL = 11,
    PGP_TRUST = 12,
    PGP_USER_ID = 13,
    PGP_PUBLIC_SUBKEY = 14,
    PGP_USER_ATTRIBUTE = 17,
    PGP_ENCRYPTED_WITH_CHECK = 18,
    PGP_GNUPG_COMMENT = 61,
};

/* ---- pgp_packet.c ---- */

struct pgp_packet {
    enum pgp_tag tag;
    struct slice body;
};

/* Reads the next packet. A body that comes in parts is joined. */
MUST_CHECK enum status pgp__read_packet(struct func_call *call, struct reader *from,
                                        struct pgp_packet *packet_out);
/* A packet whose body is `head` followed by `rest`. */
MUST_CHECK enum status pgp__make_packet(struct func_call *call, enum pgp_tag tag,
                                        struct slice head, struct slice rest,
                                        struct slice *packet_out);
MUST_CHECK enum status pgp__concatenate(struct func_call *call, const struct slice *parts,
                                        unsigned count, struct slice *whole_out);
/* 54000 beyond the size of a value, 53200 beyond the statement's memory. */
MUST_CHECK enum status pgp__allocate(struct func_call *call, size_t size, uint8_t **bytes_out);
MUST_CHECK enum status pgp__too_long(struct func_call *call);
MUST_CHECK enum status pgp__fail(struct func_call *call, const char *message);
/* The error for all damage, which also stands for a wrong key, as the two look alike. */
MUST_CHECK enum status pgp__corrupt(struct func_call *call);

/* ---- pgp_cipher.c ---- */

enum { PGP_AES128 = 7, PGP_SHA1 = 2 };

struct pgp_session_key {
    uint8_t cipher;
    unsigned size, block_size;
    uint8_t bytes[PGP_KEY_BYTES_MAX];
};

/* How a key follows from a password ("string to key"). */
struct pgp_s2k {
    enum { S2K_SIMPLE = 0, S2K_SALTED = 1, S2K_ITERATED = 3 } mode;
    uint8_t digest, coded_count;
    uint8_t salt[PGP_SALT_BYTES];
};

/* The number of an algorithm, or -1. */
int pgp__cipher_by_name(const char *name);
int pgp__digest_by_name(const char *name);
/* Sets all fields but `bytes`. */
MUST_CHECK enum status pgp__begin_key(struct func_call *call, uint8_t cipher,
                                      struct pgp_session_key *key_out);
/* The number of bytes that an iterated digest reads. */
uint32_t pgp__s2k_count(uint8_t coded_count);
MUST_CHECK enum status pgp__read_s2k(struct func_call *call, struct reader *from,
                                     struct pgp_s2k *s2k_out);
MUST_CHECK enum status pgp__derive_key(struct func_call *call, uint8_t cipher,
                                       const struct pgp_s2k *s2k, struct slice password,
                                       struct pgp_session_key *key_out);
/* Encrypts or decrypts in CFB mode. `vector` NULL: zeros. `to` may be `from.data`. */
MUST_CHECK enum status pgp__run_cipher(struct func_call *call,
                                       const struct pgp_session_key *key, bool encrypts,
                                       const uint8_t *vector, struct slice from, uint8_t *to);
MUST_CHECK enum status pgp__sha1(struct func_call *call, struct slice data,
                                 uint8_t digest_out[PGP_SHA1_BYTES]);
/* The sum of the bytes, with which OpenPGP checks keys. */
uint16_t pgp__sum(struct slice bytes);

/* ---- pgp_compress.c ---- */

enum { PGP_UNCOMPRESSED, PGP_ZIP, PGP_ZLIB };

MUST_CHECK enum status pgp__compress(struct func_call *call, int method, int level,
                                     struct slice data, struct slice *compressed_out);
MUST_CHECK enum status pgp__decompress(struct func_call *call, int method, struct slice data,
                                       struct slice *plain_out);

/* ---- pgp_options.c ---- */

struct pgp_options {
    int cipher, s2k_cipher;              /* the second is -1 if it is not given */
    int s2k_mode, s2k_digest, s2k_count; /* the count is 0 if it is not given */
    int compression, compression_level;
    bool converts_crlf, omits_check, has_session_key, is_unicode;
};

MUST_CHECK enum status pgp__refuse_argument(struct func_call *call);
/* The defaults, changed by argument `no` of the call if it has so many. */
MUST_CHECK enum status pgp__read_options(struct func_call *call, const struct value *v,
                                         unsigned no, struct pgp_options *options_out);

/* ---- pgp_key.c ---- */

/* A subkey for RSA or Elgamal. The numbers are big-endian. */
struct pgp_key {
    uint8_t algorithm;
    uint8_t id[PGP_KEY_ID_BYTES];
    struct slice modulus, exponent; /* n and e of RSA; p and g of Elgamal */
    struct slice public_power;      /* y of Elgamal */
    struct slice secret;            /* d of RSA; x of Elgamal */
};

/* Finds the one subkey that encrypts. `password` NULL: there is none. */
MUST_CHECK enum status pgp__read_key(struct func_call *call, struct slice packets,
                                     bool is_secret, const struct slice *password,
                                     struct pgp_key *key_out);

/* ---- pgp_public.c ---- */

/* The packet that holds the session key for the owner of `key`. */
MUST_CHECK enum status pgp__wrap_session_key(struct func_call *call, const struct pgp_key *key,
                                             const struct pgp_session_key *session,
                                             struct slice *packet_out);
/* Reads the body of such a packet. *found_out false: it is for another key. */
MUST_CHECK enum status pgp__unwrap_session_key(struct func_call *call,
                                               const struct pgp_key *key, struct slice body,
                                               struct pgp_session_key *session_out,
                                               bool *found_out);
/* Reads a multiprecision integer. One above 16,384 bits fails the reader. */
struct slice pgp__read_number(struct reader *from);
bool pgp__is_rsa(uint8_t algorithm);
