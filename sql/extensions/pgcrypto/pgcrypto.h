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

/* 22023 for the name of an algorithm. */
enum status pgcrypto__refuse_name(struct func_call *call, struct slice name,
                                  const char *reason);
