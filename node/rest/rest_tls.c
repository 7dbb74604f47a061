/* rest_tls.c: the node's certificate for GnuTLS, which libmicrohttpd uses.
 *
 * The daemon has no certificate. Each connection gets the current one before its handshake, so
 * a renewal needs no restart. base/tls.h judges the certificates of clients, as for SQL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/tls.h"
#include "node/rest/rest_internal.h"

#include <gnutls/abstract.h>
#include <poll.h>
#include <stdlib.h>

#define HOST_BYTES 256U
#define CHAIN_MAX 8U
#define PRIORITIES_1_3                                                                         \
    "NORMAL:-KX-ALL:+ECDHE-ECDSA:+ECDHE-RSA:-MAC-ALL:+AEAD:-VERS-ALL:+VERS-TLS1.3"

struct rest_certificate {
    _Atomic(unsigned) references;
    struct tls *tls;
    gnutls_certificate_credentials_t own, public; /* the latter may be NULL */
};

static enum status
load_credentials(const struct tls_options *files,
                 gnutls_certificate_credentials_t *credentials_out, struct diag *diag)
{
    ASSERT(gnutls_certificate_allocate_credentials(credentials_out) == 0);
    int rc = gnutls_certificate_set_x509_key_file(*credentials_out, files->cert_path,
                                                  files->key_path, GNUTLS_X509_FMT_PEM);
    if (rc >= 0) { /* tells clients which of their certificates to show */
        rc = gnutls_certificate_set_x509_trust_file(*credentials_out, files->ca_path,
                                                    GNUTLS_X509_FMT_PEM);
    }
    return rc >= 0 ? STATUS_OK
                   : diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                               "could not use \"%s\" for REST: %s", files->cert_path,
                               gnutls_strerror(rc));
}

enum status
rest__certificate_load(const struct settings *settings, struct tls *tls,
                       struct rest_certificate **certificate_out, struct diag *diag)
{
    struct rest_certificate *certificate = calloc(1, sizeof(*certificate));
    struct tls_options files = {.cert_path = settings->tls_cert_path,
                                .key_path = settings->tls_key_path,
                                .ca_path = settings->tls_ca_path};
    *certificate_out = NULL;
    ASSERT(certificate != NULL);
    atomic_init(&certificate->references, 1);
    certificate->tls = tls;
    enum status status = load_credentials(&files, &certificate->own, diag);
    if (status == STATUS_OK && tls_public_paths(tls, &files.cert_path, &files.key_path)) {
        status = load_credentials(&files, &certificate->public, diag);
    }
    if (status != STATUS_OK) {
        rest__certificate_unref(certificate);
        return status;
    }
    *certificate_out = certificate;
    return STATUS_OK;
}

void
rest__certificate_unref(struct rest_certificate *certificate)
{
    if (certificate != NULL && atomic_fetch_sub(&certificate->references, 1) == 1) {
        gnutls_certificate_free_credentials(certificate->own);
        if (certificate->public != NULL) {
            gnutls_certificate_free_credentials(certificate->public);
        }
        free(certificate);
    }
}

static gnutls_session_t
session_of(struct MHD_Connection *connection)
{
    return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_GNUTLS_SESSION)->tls_session;
}

/* GnuTLS calls this when it has read the client's hello. */
static int
choose_certificate(gnutls_session_t session)
{
    const struct visitor *visitor = gnutls_transport_get_ptr(session);
    const struct rest_certificate *certificate = visitor->certificate;
    char host[HOST_BYTES];
    size_t size = sizeof(host);
    unsigned type = 0;
    bool is_public = certificate->public != NULL &&
                     gnutls_server_name_get(session, host, &size, &type, 0) == 0 &&
                     tls_is_public_host(certificate->tls, host);
    return is_public
               ? gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, certificate->public)
               : 0;
}

/* gnutls_pull_func. A handshake begins with the byte 22, and a request with its method. */
static ssize_t
receive(gnutls_transport_ptr_t arg, void *data, size_t size)
{
    struct visitor *visitor = arg;
    if (visitor->speaks == SPEAKS_UNKNOWN) {
        char first = 0;
        ssize_t got = recv(visitor->fd, &first, 1, MSG_PEEK);
        if (got <= 0) {
            return got;
        }
        visitor->speaks = first >= 'A' && first <= 'Z' ? SPEAKS_PLAIN : SPEAKS_TLS;
        if (visitor->speaks == SPEAKS_PLAIN) {
            rest__refuse_plain(visitor);
        }
    }
    return visitor->speaks == SPEAKS_TLS ? recv(visitor->fd, data, size, 0)
                                         : rest__discard_plain(visitor);
}

/* gnutls_pull_timeout_func */
static int
await_bytes(gnutls_transport_ptr_t arg, unsigned timeout_ms)
{
    const struct visitor *visitor = arg;
    return poll(&(struct pollfd){.fd = visitor->fd, .events = POLLIN}, 1, (int)timeout_ms);
}

void
rest__certificate_use(struct visitor *visitor, struct MHD_Connection *connection)
{
    struct rest_certificate *certificate = visitor->certificate;
    gnutls_session_t session = session_of(connection);
    gnutls_transport_set_ptr2(session, visitor, gnutls_transport_get_ptr(session));
    gnutls_transport_set_pull_function(session, receive);
    gnutls_transport_set_pull_timeout_function(session, await_bytes);
    gnutls_handshake_set_post_client_hello_function(session, choose_certificate);
    atomic_fetch_add(&certificate->references, 1);
    /* If this fails, the handshake does. */
    (void)gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, certificate->own);
    gnutls_certificate_server_set_request(session, GNUTLS_CERT_REQUEST);
}

/* The daemon does not start without a source of certificates. */
static int
no_certificate(gnutls_session_t session, const gnutls_datum_t *issuers, int issuer_count,
               const gnutls_pk_algorithm_t *algorithms, int algorithm_count,
               gnutls_pcert_st **chain_out, unsigned *count_out, gnutls_privkey_t *key_out)
{
    UNUSED(session);
    UNUSED(issuers);
    UNUSED(issuer_count);
    UNUSED(algorithms);
    UNUSED(algorithm_count);
    *chain_out = NULL;
    *count_out = 0;
    *key_out = NULL;
    return -1;
}

void
rest__tls_options(const struct settings *settings,
                  struct MHD_OptionItem options_out[REST_TLS_OPTIONS])
{
    bool only_1_3 = strcmp(settings->tls_min_version, "1.3") == 0;
    options_out[0] =
        (struct MHD_OptionItem){MHD_OPTION_HTTPS_PRIORITIES, 0,
                                only_1_3 ? PRIORITIES_1_3 : PRIORITIES_1_3 ":+VERS-TLS1.2"};
    options_out[1] =
        (struct MHD_OptionItem){MHD_OPTION_HTTPS_CERT_CALLBACK, 0, (void *)no_certificate};
    options_out[2] = (struct MHD_OptionItem){MHD_OPTION_END, 0, NULL};
}

bool
rest__has_certificate_of(struct tls *tls, struct MHD_Connection *connection, const char *user,
                         int64_t *expiry_s_out)
{
    unsigned count = 0;
    struct slice chain[CHAIN_MAX];
    *expiry_s_out = 0;
    const gnutls_datum_t *shown = gnutls_certificate_get_peers(session_of(connection), &count);
    if (shown == NULL || count == 0 || count > CHAIN_MAX) {
        return false;
    }
    for (unsigned i = 0; i < count; i++) {
        chain[i] = slice_make(shown[i].data, shown[i].size);
    }
    return tls_chain_is_user(tls, chain, count, user, expiry_s_out);
}
