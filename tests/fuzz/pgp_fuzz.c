/* pgp_fuzz.c: the OpenPGP decoders of pgcrypto. An input is read as armor, as options, as a key
 * and as a message, and then as the content of a message with the right check.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/context.h"
#include "sql/extensions/pgcrypto/pgp.h"
#include "tests/fuzz/decoder.h"

#include <openssl/err.h>

#define RSA 1
#define MODULUS_BITS 521U /* all of them are set, which is a prime */
#define MODULUS_BYTES ((MODULUS_BITS + 7) / 8)
#define MEMORY_BYTES ((uint64_t)16 << 20)
#define BYTES(text) ((struct slice){(const uint8_t *)(text), sizeof(text) - 1})
#define PASSWORD BYTES("key")
#define LITERAL BYTES("t\1n\0\0\0\0some text\r\nsome text\r\n")

/* The surroundings of a call. */
struct bench {
    struct arena arena;
    struct diag diag;
    struct sql_context cx;
    struct func_call call;
};

static void
bench_init(struct bench *b)
{
    *b = (struct bench){
        .cx = {.arena = &b->arena, .diag = &b->diag, .memory_limit_bytes = MEMORY_BYTES},
        .call = {.cx = &b->cx, .arena = &b->arena, .diag = &b->diag}};
    arena_init(&b->arena);
}

static bool
accepts(struct bench *b, enum status status)
{
    const bool is_accepted = fuzz_accepts(status, &b->diag);
    ASSERT(ERR_peek_error() == 0);
    diag_clear(&b->diag);
    return is_accepted;
}

/* `args` ends before the first slice without data. */
static bool
run(struct bench *b, extension_fn *function, const struct slice args[3], struct slice *out)
{
    struct value values[3], result = {0};
    for (b->call.arg_count = 0; b->call.arg_count < 3 && args[b->call.arg_count].data != NULL;
         b->call.arg_count++) {
        values[b->call.arg_count] = (struct value){.bytes = args[b->call.arg_count]};
    }
    const bool is_accepted = accepts(b, function(&b->call, values, &result));
    *out = result.bytes;
    return is_accepted;
}
#define RUN(b, function, out, ...)                                                             \
    run(b, pgcrypto__##function, (struct slice[3]){__VA_ARGS__}, out)

/* ---- keys and messages without random parts, so that runs repeat ---- */

static struct slice
join(struct bench *b, struct slice first, struct slice second)
{
    ASSERT(pgp__concatenate(&b->call, (struct slice[]){first, second}, 2, &first) == STATUS_OK);
    return first;
}

static struct slice
packet(struct bench *b, enum pgp_tag tag, struct slice head, struct slice rest)
{
    ASSERT(pgp__make_packet(&b->call, tag, head, rest, &rest) == STATUS_OK);
    return rest;
}

static struct pgp_session_key
key_of_password(struct bench *b, const struct pgp_s2k *s2k)
{
    struct pgp_session_key key;
    ASSERT(pgp__derive_key(&b->call, PGP_AES128, s2k, PASSWORD, &key) == STATUS_OK);
    return key;
}

static struct pgp_session_key
session_key(struct bench *b)
{
    return key_of_password(b, &(struct pgp_s2k){.mode = S2K_SIMPLE, .digest = PGP_SHA1});
}

static struct slice
encipher(struct bench *b, const struct pgp_session_key *key, struct slice plain)
{
    uint8_t *bytes = arena_alloc(&b->arena, plain.size);
    ASSERT(pgp__run_cipher(&b->call, key, true, NULL, plain, bytes) == STATUS_OK);
    return slice_make(bytes, plain.size);
}

static struct slice
with_sha1(struct bench *b, struct slice data)
{
    uint8_t digest[PGP_SHA1_BYTES];
    ASSERT(pgp__sha1(&b->call, data, digest) == STATUS_OK);
    return join(b, data, slice_make(digest, sizeof(digest)));
}

static struct slice
with_sum(struct bench *b, struct slice data)
{
    uint8_t sum[2];
    put_be16(sum, pgp__sum(data));
    return join(b, data, slice_make(sum, sizeof(sum)));
}

/* The encrypted packet, under session_key(). */
static struct slice
seal(struct bench *b, struct slice content)
{
    static const uint8_t prefix[PGP_BLOCK_BYTES_MAX + 2];
    const struct pgp_session_key key = session_key(b);
    content = join(b, join(b, slice_make(prefix, sizeof(prefix)), content), BYTES("\xd3\x14"));
    return packet(b, PGP_ENCRYPTED_WITH_CHECK, BYTES("\1"),
                  encipher(b, &key, with_sha1(b, content)));
}

static struct slice
for_password(struct bench *b, struct slice content)
{
    return join(b, BYTES("\xc3\4\4\7\0\2"), seal(b, content));
}

/* Both exponents of RSA are 1. Elgamal has g = 3, y = 9 and x = 2. */
static struct slice
public_part(struct bench *b, uint8_t algorithm)
{
    uint8_t head[8 + MODULUS_BYTES] = {4, 0, 0, 0, 0, algorithm, [8] = 1};
    put_be16(head + 6, MODULUS_BITS);
    memset(head + 9, 0xff, MODULUS_BYTES - 1);
    return join(b, slice_make(head, sizeof(head)),
                algorithm == RSA ? BYTES("\0\1\1") : BYTES("\0\2\3\0\4\x09"));
}

/* That of RSA is encrypted. */
static struct slice
secret_key(struct bench *b, uint8_t algorithm)
{
    const struct pgp_session_key key = session_key(b);
    const struct slice secret =
        algorithm == RSA
            ? join(b, BYTES("\xfe\7\0\2\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"),
                   encipher(b, &key, with_sha1(b, BYTES("\0\1\1\0\1\1\0\1\1\0\1\1"))))
            : join(b, BYTES("\0"), with_sum(b, BYTES("\0\2\2")));
    return join(b, BYTES("\x94\1\4\xb4\2me"),
                packet(b, PGP_SECRET_SUBKEY, public_part(b, algorithm), secret));
}

/* With those exponents, and the power 1 for Elgamal, the padded key stands for itself. */
static struct slice
for_recipient(struct bench *b, uint8_t algorithm, struct slice content)
{
    const struct pgp_session_key key = session_key(b);
    const struct slice end =
        join(b, BYTES("\0\7"), with_sum(b, slice_make(key.bytes, key.size)));
    uint8_t number[2 + MODULUS_BYTES - 1];
    memset(number, 2, sizeof(number)); /* the mark, and the padding */
    put_be16(number, (MODULUS_BYTES - 1) * 8);
    const struct slice head = algorithm == RSA ? BYTES("\3\0\0\0\0\0\0\0\0\1")
                                               : BYTES("\3\0\0\0\0\0\0\0\0\x10\0\1\1");
    return join(b,
                packet(b, PGP_PUBLIC_SESSION_KEY, head,
                       join(b, slice_make(number, sizeof(number) - end.size), end)),
                seal(b, content));
}

/* An iterated S2K, whose key encrypts the session key. */
static struct slice
for_password_with_key(struct bench *b, struct slice content)
{
    const struct pgp_session_key inner = session_key(b);
    const struct pgp_session_key outer = key_of_password(
        b, &(struct pgp_s2k){.mode = S2K_ITERATED, .digest = PGP_SHA1, .salt = "salt"});
    const struct slice key = join(b, BYTES("\7"), slice_make(inner.bytes, inner.size));
    return join(b,
                packet(b, PGP_SYMMETRIC_SESSION_KEY, BYTES("\4\7\3\2salt\0\0\0\0\0"),
                       encipher(b, &outer, key)),
                seal(b, content));
}

void
fuzz_seeds(struct buf *seeds_out)
{
    static const uint8_t algorithms[] = {RSA, PGP_ELGAMAL};
    struct bench bench, *b = &bench;
    bench_init(b);
    const struct slice literal = packet(b, PGP_LITERAL, LITERAL, BYTES(""));
    buf_bytes(seeds_out, literal);
    buf_bytes(seeds_out, BYTES("\xcb\xe2t\0\0\0\xe1\0\0\4text")); /* in parts */
    buf_bytes(seeds_out, join(b, BYTES("\xaf"), LITERAL));        /* up to the end */
    for (uint8_t method = PGP_ZIP; method <= (uint8_t)PGP_ZLIB; method++) {
        struct slice packed;
        ASSERT(pgp__compress(&b->call, method, 6, literal, &packed) == STATUS_OK);
        buf_bytes(seeds_out, packet(b, PGP_COMPRESSED, slice_make(&method, 1), packed));
    }
    buf_bytes(seeds_out, for_password(b, literal));
    buf_bytes(seeds_out, for_password_with_key(b, literal));
    for (size_t i = 0; i < ARRAY_SIZE(algorithms); i++) {
        buf_bytes(seeds_out,
                  packet(b, PGP_PUBLIC_SUBKEY, public_part(b, algorithms[i]), BYTES("")));
        buf_bytes(seeds_out, secret_key(b, algorithms[i]));
        buf_bytes(seeds_out, for_recipient(b, algorithms[i], literal));
    }
    buf_bytes(seeds_out, BYTES("before\n-----BEGIN PGP MESSAGE-----\r\nVersion: 1\n\n"
                               "\n=twTO\n-----END PGP MESSAGE-----\n"));
    struct slice armored;
    ASSERT(RUN(b, armor, &armored, for_password(b, literal)));
    buf_bytes(seeds_out, armored);
    buf_bytes(seeds_out, BYTES("cipher-algo=aes256, s2k-mode = 3,s2k-count=1024,sess-key=1"));
    arena_deinit(&b->arena);
}

/* ---- decoding ---- */

static enum status
ignore_row(struct extension_call *call, const char *const *texts)
{
    UNUSED(call);
    ASSERT(texts[0] != NULL && texts[1] != NULL);
    return STATUS_OK;
}

static bool
read_as_text(struct bench *b, struct slice input)
{
    const struct value text = {.bytes = input};
    struct extension_call call = {
        .arena = &b->arena, .cx = &b->cx, .args = &text, .give_row = ignore_row};
    struct pgp_options options;
    struct slice out;
    ASSERT(RUN(b, armor, &out, input) && RUN(b, dearmor, &out, out) && slice_equal(out, input));
    UNUSED(accepts(b, pgcrypto__armor_headers(&call)));
    const bool is_armor = RUN(b, dearmor, &out, input);
    /* A text has no zero byte. */
    return is_armor || (memchr(input.data, 0, input.size) == NULL &&
                        accepts(b, pgp__read_options(&b->call, &text, 0, &options)));
}

static bool
read_as_key(struct bench *b, struct slice input)
{
    const struct slice literal = packet(b, PGP_LITERAL, LITERAL, BYTES(""));
    struct slice out;
    UNUSED(RUN(b, pgp_key_id, &out, input));
    return RUN(b, pgp_pub_encrypt_bytea, &out, LITERAL, input) ||
           RUN(b, pgp_pub_decrypt_text, &out, for_recipient(b, RSA, literal), input,
               PASSWORD) ||
           RUN(b, pgp_pub_decrypt_text, &out, for_recipient(b, PGP_ELGAMAL, literal), input);
}

static bool
read_as_message(struct bench *b, struct slice input)
{
    struct slice out;
    return RUN(b, pgp_sym_decrypt_bytea, &out, input, PASSWORD) ||
           RUN(b, pgp_pub_decrypt_bytea, &out, input, secret_key(b, RSA), PASSWORD) ||
           RUN(b, pgp_pub_decrypt_bytea, &out, input, secret_key(b, PGP_ELGAMAL)) ||
           RUN(b, pgp_sym_decrypt_text, &out, for_password(b, input), PASSWORD,
               BYTES("convert-crlf=1"));
}

bool
fuzz_decode(struct slice input)
{
    struct bench bench;
    if (input.size == 0 || input.size > MEMORY_BYTES / 32) { /* its copies must fit */
        return false;
    }
    bench_init(&bench);
    bool is_accepted = read_as_text(&bench, input);
    is_accepted |= read_as_key(&bench, input);
    is_accepted |= read_as_message(&bench, input);
    arena_deinit(&bench.arena);
    return is_accepted;
}
