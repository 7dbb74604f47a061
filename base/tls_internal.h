/* tls_internal.h: what tls_stream.c needs of tls.c, and the reverse.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "base/tls.h"

#include <openssl/ssl.h>

struct tls {
    struct tls_options options;
    uint32_t cluster_id; /* of the first certificate */
    BIO_METHOD *bio_method;
    struct mutex mu;
    SSL_CTX *context; /* guarded by mu; each connection holds a reference to its own */
    int64_t expiry_s; /* guarded by mu */
};

/* OpenSSL's way to the stream below a TLS stream. */
BIO_METHOD *tls__bio_method_new(void);
/* Takes the reason of the last failure from this thread's error queue, which it empties. */
const char *tls__take_reason(void);
/* `certificate` may be NULL. */
bool tls__names_member(const struct tls *tls, const X509 *certificate, const char *node_name);
int64_t tls__expiry_s(const X509 *certificate);
bool tls__names_user(const X509 *certificate, const char *user);
