/* pgcrypto.h: the code of the functions that definition.c lists.
 *
 * Promises: a call leaves OpenSSL's error queue empty, which TLS reads on the same thread.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "sql/extensions/extension.h"
#include "sql/func/implement.h"

/* digest.c */
PROTOTYPE(pgcrypto__digest);
PROTOTYPE(pgcrypto__hmac);
/* password.c */
extension_fn pgcrypto__crypt, pgcrypto__gen_salt, pgcrypto__gen_salt_rounds;
/* cipher.c */
extension_fn pgcrypto__encrypt, pgcrypto__decrypt, pgcrypto__encrypt_iv, pgcrypto__decrypt_iv;
/* pgp_encrypt.c */
extension_fn pgcrypto__pgp_sym_encrypt_text, pgcrypto__pgp_sym_encrypt_bytea,
    pgcrypto__pgp_pub_encrypt_text, pgcrypto__pgp_pub_encrypt_bytea;
/* pgp_decrypt.c */
extension_fn pgcrypto__pgp_sym_decrypt_text, pgcrypto__pgp_sym_decrypt_bytea,
    pgcrypto__pgp_pub_decrypt_text, pgcrypto__pgp_pub_decrypt_bytea;
/* pgp_key.c */
extension_fn pgcrypto__pgp_key_id;
/* pgp_armor.c */
extension_fn pgcrypto__armor, pgcrypto__dearmor;
enum status pgcrypto__armor_headers(struct extension_call *call);

/* 22023 for the name of an algorithm. */
enum status pgcrypto__refuse_name(struct func_call *call, struct slice name,
                                  const char *reason);
