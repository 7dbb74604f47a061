/* md5_password.h: PostgreSQL's MD5 passwords: "md5" and the digest of password and role name in
 * hexadecimal digits. They exist for old clients and for roles that come from an old server.
 * Whoever reads the stored text can log in with it.
 *
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"

#define MD5_PASSWORD_TEXT_MAX 36u /* with the zero at its end */
#define MD5_SALT_BYTES 4u

bool md5_password_is(const char *text);
/* False: libcrypto failed, or does not offer MD5. */
MUST_CHECK bool md5_password_make(const char *password, const char *role,
                                  char text_out[MD5_PASSWORD_TEXT_MAX]);
/* Checks a password that arrived as plain text. `stored` is an MD5 password. */
MUST_CHECK bool md5_password_matches(const char *stored, const char *password,
                                     const char *role);
/* Checks a client's answer to a salt. The answer includes its zero byte. */
MUST_CHECK bool md5_password_is_proven(const char *stored, const uint8_t salt[MD5_SALT_BYTES],
                                       struct slice answer);
