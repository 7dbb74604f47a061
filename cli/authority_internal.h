/* authority_internal.h: what revoke.c needs of authority.c.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cli/authority.h"

#include <limits.h>
#include <openssl/x509.h>

#define AUTHORITY_ISSUED "issued" /* a folder with a copy of each certificate, as SERIAL.crt */
#define AUTHORITY_USER_UNIT "user"
#define CLOCK_SKEW_S 3600 /* a machine whose clock is behind accepts a new certificate, too */

struct credential {
    X509 *certificate;
    EVP_PKEY *key;
};

/* The caller deinitialises `root_out` also after a failure, which is not printed. */
bool authority__load_root(const char *dir, struct credential *root_out);
void authority__credential_deinit(struct credential *credential);
/* `dir`/`prefix``name`. False: the path is too long. */
bool authority__join(const char *dir, const char *prefix, const char *name,
                     char path_out[PATH_MAX]);
