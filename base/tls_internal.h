/* tls_internal.h: what tls.c, tls_revocation.c and tls_stream.c need of each other.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "base/tls.h"

#include <limits.h>
#include <openssl/ssl.h>

struct tls {
    struct tls_options options;
    uint32_t cluster_id; /* of the first certificate */
    bool is_for_members; /* the first certificate has the unit of members */
    char public_cert_path[PATH_MAX], public_key_path[PATH_MAX];
    BIO_METHOD *bio_method;
    struct mutex mu;
    SSL_CTX *context;        /* guarded by mu; each connection holds a reference to its own */
    SSL_CTX *public_context; /* guarded by mu; NULL: there is no public certificate */
    int64_t expiry_s;        /* guarded by mu */
    STACK_OF(X509_INFO) * lists;     /* guarded by mu; each has a `crl`; NULL: none */
    _Atomic(unsigned) lists_version; /* counts their changes; written under mu */
};

/* OpenSSL's way to the stream below a TLS stream. */
BIO_METHOD *tls__bio_method_new(void);
/* Takes the reason of the last failure from this thread's error queue, which it empties. */
const char *tls__take_reason(void);
/* Fails with F0000. */
enum status tls__refuse(const char *path, const char *why, struct diag *diag);
/* Refuses a pipe, for which OpenSSL would wait for good. */
MUST_CHECK enum status tls__check_path(const char *path, struct diag *diag);
/* The file `name` in the folder of the file `path`. */
void tls__path_beside(const char *path, const char *name, char path_out[PATH_MAX]);
/* Does a list name any certificate of the chain? `chain` may be NULL. */
bool tls__is_revoked(struct tls *tls, const STACK_OF(X509) * chain);
/* `certificate` may be NULL. */
bool tls__names_member(const struct tls *tls, const X509 *certificate, const char *node_name);
int64_t tls__expiry_s(const X509 *certificate);
bool tls__names_user(const X509 *certificate, const char *user);
