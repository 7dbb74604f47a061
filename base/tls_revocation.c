/* tls_revocation.c: the lists of revoked certificates; see tls.h.
 *
 * OpenSSL's own check refuses every certificate of an authority whose list is missing or out of
 * date, which would part all members of a cluster at once. Here a list only takes away the
 * certificates that it names, and goes on doing so after its date.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/tls_internal.h"

#include <errno.h>
#include <limits.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdatomic.h>
#include <unistd.h>

/* Appends the certificates and lists of a PEM file to `items`. */
static enum status
read_items(const char *path, STACK_OF(X509_INFO) * items, struct diag *diag)
{
    TRY(tls__check_path(path, diag));
    BIO *file = BIO_new_file(path, "r");
    bool is_read = file != NULL && PEM_X509_INFO_read_bio(file, items, NULL, "") != NULL;
    BIO_free(file);
    return is_read ? STATUS_OK : tls__refuse(path, tls__take_reason(), diag);
}

static bool
is_signed_by_one_of(X509_CRL *list, const STACK_OF(X509_INFO) * authorities)
{
    bool is_signed = false;
    for (int i = 0; i < sk_X509_INFO_num(authorities) && !is_signed; i++) {
        const X509 *authority = sk_X509_INFO_value(authorities, i)->x509;
        is_signed =
            authority != NULL &&
            X509_NAME_cmp(X509_get_subject_name(authority), X509_CRL_get_issuer(list)) == 0 &&
            X509_CRL_verify(list, X509_get0_pubkey(authority)) == 1;
    }
    ERR_clear_error();
    return is_signed;
}

/* A file that is empty or is meant for another cluster must not pass for a revocation. */
static enum status
check_lists(const struct tls_options *options, const char *path,
            const STACK_OF(X509_INFO) * lists, struct diag *diag)
{
    STACK_OF(X509_INFO) *authorities = sk_X509_INFO_new_null();
    ASSERT(authorities != NULL);
    enum status status = read_items(options->ca_path, authorities, diag);
    status = status == STATUS_OK ? read_items(options->cert_path, authorities, diag) : status;
    if (status == STATUS_OK && sk_X509_INFO_num(lists) == 0) {
        status = tls__refuse(path, "it holds no revocation list in PEM", diag);
    }
    for (int i = 0; status == STATUS_OK && i < sk_X509_INFO_num(lists); i++) {
        X509_CRL *list = sk_X509_INFO_value(lists, i)->crl;
        if (list == NULL || !is_signed_by_one_of(list, authorities)) {
            status = tls__refuse(
                path, "it holds something else than lists of the trusted authorities", diag);
        }
    }
    sk_X509_INFO_pop_free(authorities, X509_INFO_free);
    return status;
}

enum status
tls_reload_lists(struct tls *tls, struct diag *diag)
{
    const struct tls_options *options = &tls->options;
    const char *path = options->crl_path;
    char usual[PATH_MAX];
    if (path[0] == '\0') {
        tls__path_beside(options->ca_path, TLS_CRL_NAME, usual);
        path = usual;
        if (atomic_load(&tls->lists_version) == 0 && access(path, F_OK) != 0 &&
            errno == ENOENT) {
            return STATUS_OK;
        }
    }
    STACK_OF(X509_INFO) *lists = sk_X509_INFO_new_null(), *unused = lists;
    ASSERT(lists != NULL);
    enum status status = read_items(path, lists, diag);
    status = status == STATUS_OK ? check_lists(options, path, lists, diag) : status;
    if (status == STATUS_OK) {
        mutex_lock(&tls->mu);
        unused = tls->lists;
        tls->lists = lists;
        atomic_fetch_add(&tls->lists_version, 1);
        mutex_unlock(&tls->mu);
    } else {
        diag_hint(diag, "`rusty-db-cluster revoke` writes the file that [tls] crl_path names.");
    }
    sk_X509_INFO_pop_free(unused, X509_INFO_free);
    return status;
}

bool
tls__is_revoked(struct tls *tls, const STACK_OF(X509) * chain)
{
    bool is_revoked = false;
    mutex_lock(&tls->mu);
    for (int i = 0; i < sk_X509_INFO_num(tls->lists); i++) {
        for (int k = 0; k < sk_X509_num(chain) && !is_revoked; k++) {
            is_revoked = X509_CRL_get0_by_cert(sk_X509_INFO_value(tls->lists, i)->crl, NULL,
                                               sk_X509_value(chain, k)) == 1;
        }
    }
    mutex_unlock(&tls->mu);
    return is_revoked;
}

unsigned
tls_revoked_count(struct tls *tls)
{
    int count = 0;
    mutex_lock(&tls->mu);
    for (int i = 0; i < sk_X509_INFO_num(tls->lists); i++) {
        X509_CRL *list = sk_X509_INFO_value(tls->lists, i)->crl;
        count += MAX(sk_X509_REVOKED_num(X509_CRL_get_REVOKED(list)), 0); /* -1: no entries */
    }
    mutex_unlock(&tls->mu);
    return (unsigned)count;
}

void
tls_print_lists(struct tls *tls, struct buf *out)
{
    BIO *pem = BIO_new(BIO_s_mem());
    ASSERT(pem != NULL);
    mutex_lock(&tls->mu);
    for (int i = 0; i < sk_X509_INFO_num(tls->lists); i++) {
        ASSERT(PEM_write_bio_X509_CRL(pem, sk_X509_INFO_value(tls->lists, i)->crl) == 1);
    }
    mutex_unlock(&tls->mu);
    char *text = NULL;
    size_t size = (size_t)BIO_get_mem_data(pem, &text);
    buf_append(out, text, size);
    BIO_free(pem);
}
