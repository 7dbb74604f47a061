/* definition.c: the extension pgcrypto, and its random values.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgcrypto.h"
#include "sql/func/func_session.h"
#include "sql/func/uuid.h"

#define RANDOM_BYTES_MAX 1024
#define RANDOM_PIECE_BYTES 256U /* the most that rng_system_bytes() gives */

static enum status
random_bytes(struct func_call *call, const struct value *v, struct value *out)
{
    if (v[0].i32 < 1 || v[0].i32 > RANDOM_BYTES_MAX) {
        return diag_fail(call->diag, STATUS_INVALID,
                         SQLSTATE_EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, "Length not in range");
    }
    size_t size = (size_t)v[0].i32;
    uint8_t *bytes = arena_alloc(call->arena, size);
    for (size_t at = 0; at < size; at += RANDOM_PIECE_BYTES) {
        rng_system_bytes(bytes + at, MIN(size - at, RANDOM_PIECE_BYTES));
    }
    func_note_chance(call->cx, bytes, (unsigned)size, 1);
    out->bytes = (struct slice){bytes, size};
    return STATUS_OK;
}

static enum status
random_uuid(struct func_call *call, const struct value *v, struct value *out)
{
    UNUSED(v);
    uuid_make_random(out->wide);
    func_note_chance(call->cx, out->wide, UUID_BYTES, 1);
    return STATUS_OK;
}

#define TEXT TYPE_TEXT
#define BYTEA TYPE_BYTEA
#define ROW EXTENSION_FUNCTION
#define PGP(name, symbol, ...) ROW(name, #symbol, pgcrypto__##symbol, __VA_ARGS__)
static const struct extension_function functions[] = {
    {EXTENSION_BATCH("digest", "pg_digest", pgcrypto__digest, BYTEA, TEXT, TEXT)},
    {EXTENSION_BATCH("digest", "pg_digest", pgcrypto__digest, BYTEA, BYTEA, TEXT)},
    {EXTENSION_BATCH("hmac", "pg_hmac", pgcrypto__hmac, BYTEA, TEXT, TEXT, TEXT)},
    {EXTENSION_BATCH("hmac", "pg_hmac", pgcrypto__hmac, BYTEA, BYTEA, BYTEA, TEXT)},
    {ROW("crypt", "pg_crypt", pgcrypto__crypt, IMMUTABLE, TEXT, TEXT, TEXT)},
    {ROW("gen_salt", "pg_gen_salt", pgcrypto__gen_salt, VOLATILE, TEXT, TEXT)},
    {ROW("gen_salt", "pg_gen_salt_rounds", pgcrypto__gen_salt_rounds, VOLATILE, TEXT, TEXT,
         TYPE_INT4)},
    {ROW("encrypt", "pg_encrypt", pgcrypto__encrypt, IMMUTABLE, BYTEA, BYTEA, BYTEA, TEXT)},
    {ROW("decrypt", "pg_decrypt", pgcrypto__decrypt, IMMUTABLE, BYTEA, BYTEA, BYTEA, TEXT)},
    {ROW("encrypt_iv", "pg_encrypt_iv", pgcrypto__encrypt_iv, IMMUTABLE, BYTEA, BYTEA, BYTEA,
         BYTEA, TEXT)},
    {ROW("decrypt_iv", "pg_decrypt_iv", pgcrypto__decrypt_iv, IMMUTABLE, BYTEA, BYTEA, BYTEA,
         BYTEA, TEXT)},
    {ROW("gen_random_bytes", "pg_random_bytes", random_bytes, VOLATILE, BYTEA, TYPE_INT4)},
    {ROW("gen_random_uuid", "pg_random_uuid", random_uuid, VOLATILE, TYPE_UUID, NULL),
     .takes_nulls = true},
    {PGP("pgp_sym_encrypt", pgp_sym_encrypt_text, VOLATILE, BYTEA, TEXT, TEXT)},
    {PGP("pgp_sym_encrypt_bytea", pgp_sym_encrypt_bytea, VOLATILE, BYTEA, BYTEA, TEXT)},
    {PGP("pgp_sym_encrypt", pgp_sym_encrypt_text, VOLATILE, BYTEA, TEXT, TEXT, TEXT)},
    {PGP("pgp_sym_encrypt_bytea", pgp_sym_encrypt_bytea, VOLATILE, BYTEA, BYTEA, TEXT, TEXT)},
    {PGP("pgp_sym_decrypt", pgp_sym_decrypt_text, IMMUTABLE, TEXT, BYTEA, TEXT)},
    {PGP("pgp_sym_decrypt_bytea", pgp_sym_decrypt_bytea, IMMUTABLE, BYTEA, BYTEA, TEXT)},
    {PGP("pgp_sym_decrypt", pgp_sym_decrypt_text, IMMUTABLE, TEXT, BYTEA, TEXT, TEXT)},
    {PGP("pgp_sym_decrypt_bytea", pgp_sym_decrypt_bytea, IMMUTABLE, BYTEA, BYTEA, TEXT, TEXT)},
    {PGP("pgp_pub_encrypt", pgp_pub_encrypt_text, VOLATILE, BYTEA, TEXT, BYTEA)},
    {PGP("pgp_pub_encrypt_bytea", pgp_pub_encrypt_bytea, VOLATILE, BYTEA, BYTEA, BYTEA)},
    {PGP("pgp_pub_encrypt", pgp_pub_encrypt_text, VOLATILE, BYTEA, TEXT, BYTEA, TEXT)},
    {PGP("pgp_pub_encrypt_bytea", pgp_pub_encrypt_bytea, VOLATILE, BYTEA, BYTEA, BYTEA, TEXT)},
    {PGP("pgp_pub_decrypt", pgp_pub_decrypt_text, IMMUTABLE, TEXT, BYTEA, BYTEA)},
    {PGP("pgp_pub_decrypt_bytea", pgp_pub_decrypt_bytea, IMMUTABLE, BYTEA, BYTEA, BYTEA)},
    {PGP("pgp_pub_decrypt", pgp_pub_decrypt_text, IMMUTABLE, TEXT, BYTEA, BYTEA, TEXT)},
    {PGP("pgp_pub_decrypt_bytea", pgp_pub_decrypt_bytea, IMMUTABLE, BYTEA, BYTEA, BYTEA, TEXT)},
    {PGP("pgp_pub_decrypt", pgp_pub_decrypt_text, IMMUTABLE, TEXT, BYTEA, BYTEA, TEXT, TEXT)},
    {PGP("pgp_pub_decrypt_bytea", pgp_pub_decrypt_bytea, IMMUTABLE, BYTEA, BYTEA, BYTEA, TEXT,
         TEXT)},
    {ROW("pgp_key_id", "pgp_key_id_w", pgcrypto__pgp_key_id, IMMUTABLE, TEXT, BYTEA)},
    {ROW("armor", "pg_armor", pgcrypto__armor, IMMUTABLE, TEXT, BYTEA)},
    {ROW("armor", "pg_armor", pgcrypto__armor, IMMUTABLE, TEXT, BYTEA, TYPE_TEXT_ARRAY,
         TYPE_TEXT_ARRAY)},
    {ROW("dearmor", "pg_dearmor", pgcrypto__dearmor, IMMUTABLE, BYTEA, TEXT)},
    {ROW("pgp_armor_headers", "pgp_armor_headers", NULL, IMMUTABLE, TYPE_RECORD, TEXT, TEXT,
         TEXT),
     .rows = pgcrypto__armor_headers, .arg_names = {NULL, "key", "value"}, .returns_set = true,
     .column_count = 2},
};

const struct extension extension_pgcrypto = {
    .name = "pgcrypto",
    .version = "1.3",
    .comment = "cryptographic functions",
    .is_trusted = true,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
};
