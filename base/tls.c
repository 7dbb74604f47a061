/* tls.c: loading and checking certificates; see tls.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/tls_internal.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#define RECORD_BYTES_MAX 8192
#define CIPHERS_1_2 "ECDHE+AESGCM:ECDHE+CHACHA20"

const char *
tls__take_reason(void)
{
    unsigned long code = ERR_peek_error();
    const char *reason =
        ERR_SYSTEM_ERROR(code) ? strerror(ERR_GET_REASON(code)) : ERR_reason_error_string(code);
    ERR_clear_error();
    return code != 0 && reason != NULL ? reason : "the connection has ended";
}

/* Sizes are compared, because a value may contain a zero byte. */
bool
tls_subject_has(const X509 *certificate, int field, const char *wanted)
{
    const X509_NAME *subject = X509_get_subject_name(certificate);
    int index = X509_NAME_get_index_by_NID(subject, field, -1);
    if (index < 0 || X509_NAME_get_index_by_NID(subject, field, index) >= 0) {
        return false;
    }
    unsigned char *text = NULL;
    int size = ASN1_STRING_to_UTF8(
        &text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, index)));
    bool same =
        size > 0 && (size_t)size == strlen(wanted) && memcmp(text, wanted, (size_t)size) == 0;
    OPENSSL_free(text);
    return same;
}

bool
tls_parse_cluster_id(const char *text, uint32_t *id_out)
{
    *id_out = (uint32_t)strtoul(text, NULL, 16);
    return strspn(text, "0123456789abcdef") == TLS_CLUSTER_ID_DIGITS &&
           text[TLS_CLUSTER_ID_DIGITS] == '\0';
}

uint32_t
tls_cluster_id(const struct tls *tls)
{
    return tls->cluster_id;
}

bool
tls_is_for_members(const struct tls *tls)
{
    return tls->is_for_members;
}

static enum status
refuse_subject(const struct tls *tls, const char *why, struct diag *diag)
{
    enum status status = tls__refuse(tls->options.cert_path, why, diag);
    diag_hint(diag,
              "Its subject must be /O=%s/OU=" TLS_MEMBER_UNIT
              "/CN=%s/serialNumber=<cluster id>. A certificate for clients only goes "
              "beside it, as " TLS_PUBLIC_CERT_NAME " and " TLS_PUBLIC_KEY_NAME ".",
              tls->options.cluster_name, tls->options.node_name);
    return status;
}

enum status
tls_check_member_count(const struct tls *tls, unsigned member_count, struct diag *diag)
{
    return tls == NULL || tls->is_for_members || member_count <= 1
               ? STATUS_OK
               : refuse_subject(
                     tls, "it serves clients only, and other members would refuse it", diag);
}

static bool
read_cluster_id(const X509 *certificate, uint32_t *id_out)
{
    char text[TLS_CLUSTER_ID_DIGITS + 2];
    return X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_serialNumber, text,
                                     sizeof(text)) == TLS_CLUSTER_ID_DIGITS &&
           tls_parse_cluster_id(text, id_out);
}

bool
tls__names_member(const struct tls *tls, const X509 *certificate, const char *node_name)
{
    uint32_t cluster_id = 0;
    return tls->is_for_members && certificate != NULL &&
           read_cluster_id(certificate, &cluster_id) && cluster_id == tls->cluster_id &&
           tls_subject_has(certificate, NID_organizationName, tls->options.cluster_name) &&
           tls_subject_has(certificate, NID_organizationalUnitName, TLS_MEMBER_UNIT) &&
           tls_subject_has(certificate, NID_commonName, node_name);
}

bool
tls__names_user(const X509 *certificate, const char *user)
{
    return certificate != NULL &&
           !tls_subject_has(certificate, NID_organizationalUnitName, TLS_MEMBER_UNIT) &&
           (user == NULL || tls_subject_has(certificate, NID_commonName, user));
}

int64_t
tls__expiry_s(const X509 *certificate)
{
    struct tm end;
    return ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) == 1 ? timegm(&end)
                                                                       : INT64_MAX;
}

enum status
tls__refuse(const char *path, const char *why, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                     "could not use \"%s\" for TLS: %s", path, why);
}

enum status
tls__check_path(const char *path, struct diag *diag)
{
    struct stat about;
    return stat(path, &about) == 0 && S_ISFIFO(about.st_mode)
               ? tls__refuse(path, "it is a pipe, and must be a file", diag)
               : STATUS_OK;
}

void
tls__path_beside(const char *path, const char *name, char path_out[PATH_MAX])
{
    const char *slash = strrchr(path, '/');
    snprintf(path_out, PATH_MAX, "%.*s%s", slash != NULL ? (int)(slash + 1 - path) : 0, path,
             name);
}

static enum status
read_files(SSL_CTX *context, const struct tls_options *options, struct diag *diag)
{
    struct stat key;
    TRY(tls__check_path(options->key_path, diag));
    TRY(tls__check_path(options->cert_path, diag));
    TRY(tls__check_path(options->ca_path, diag));
    if (stat(options->key_path, &key) != 0) {
        return tls__refuse(options->key_path, strerror(errno), diag);
    }
    if ((key.st_mode & 077) != 0) {
        enum status status =
            tls__refuse(options->key_path, "it may be read by others than its owner", diag);
        diag_hint(diag, "chmod 600 %s", options->key_path);
        return status;
    }
    if (SSL_CTX_use_certificate_chain_file(context, options->cert_path) != 1) {
        return tls__refuse(options->cert_path, tls__take_reason(), diag);
    }
    /* Without a pass phrase OpenSSL would ask the terminal for that of an encrypted key. */
    SSL_CTX_set_default_passwd_cb_userdata(context, "");
    if (SSL_CTX_use_PrivateKey_file(context, options->key_path, SSL_FILETYPE_PEM) != 1 ||
        SSL_CTX_check_private_key(context) != 1) {
        return tls__refuse(options->key_path, tls__take_reason(), diag);
    }
    if (SSL_CTX_load_verify_file(context, options->ca_path) != 1) {
        return tls__refuse(options->ca_path, tls__take_reason(), diag);
    }
    return STATUS_OK;
}

/* Verifies a certificate as a handshake does. Returns the objection, or NULL. */
static const char *
verify(struct tls *tls, SSL_CTX *context, X509 *certificate, STACK_OF(X509) * chain,
       int purpose, int64_t *expiry_s_out)
{
    X509_STORE_CTX *check = X509_STORE_CTX_new();
    ASSERT(check != NULL);
    bool valid =
        X509_STORE_CTX_init(check, SSL_CTX_get_cert_store(context), certificate, chain) == 1 &&
        X509_STORE_CTX_set_purpose(check, purpose) == 1;
    X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(check),
                                     SSL_CTX_get_security_level(context));
    valid = valid && X509_verify_cert(check) == 1;
    if (valid && tls__is_revoked(tls, X509_STORE_CTX_get0_chain(check))) {
        X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REVOKED);
        valid = false;
    }
    const char *why =
        valid ? NULL : X509_verify_cert_error_string(X509_STORE_CTX_get_error(check));
    *expiry_s_out = INT64_MAX;
    chain = X509_STORE_CTX_get0_chain(check);
    for (int i = 0; valid && i < sk_X509_num(chain); i++) {
        int64_t end_s = tls__expiry_s(sk_X509_value(chain, i));
        *expiry_s_out = MIN(*expiry_s_out, end_s);
    }
    X509_STORE_CTX_free(check);
    return why;
}

static const char *
verify_own(struct tls *tls, SSL_CTX *context, int purpose, int64_t *expiry_s_out)
{
    STACK_OF(X509) *chain = NULL;
    (void)SSL_CTX_get0_chain_certs(context, &chain);
    return verify(tls, context, SSL_CTX_get0_certificate(context), chain, purpose,
                  expiry_s_out);
}

/* The caller frees the reference. */
static SSL_CTX *
ref_context(struct tls *tls)
{
    mutex_lock(&tls->mu);
    SSL_CTX *context = tls->context;
    SSL_CTX_up_ref(context);
    mutex_unlock(&tls->mu);
    return context;
}

const char *
tls_own_objection(struct tls *tls)
{
    int64_t expiry_s = 0;
    SSL_CTX *context = ref_context(tls);
    int purpose = tls->is_for_members ? X509_PURPOSE_SSL_CLIENT : X509_PURPOSE_SSL_SERVER;
    const char *why = verify_own(tls, context, purpose, &expiry_s);
    SSL_CTX_free(context);
    return why;
}

bool
tls_chain_is_user(struct tls *tls, const struct slice *chain, unsigned count, const char *user,
                  int64_t *expiry_s_out)
{
    STACK_OF(X509) *parsed = sk_X509_new_null();
    bool valid = parsed != NULL && count > 0;
    for (unsigned i = 0; valid && i < count; i++) {
        const uint8_t *bytes = chain[i].data;
        X509 *certificate = d2i_X509(NULL, &bytes, (long)chain[i].size);
        valid = certificate != NULL && sk_X509_push(parsed, certificate) > 0;
    }
    SSL_CTX *context = ref_context(tls);
    int64_t expiry_s = 0;
    valid = valid && tls__names_user(sk_X509_value(parsed, 0), user) &&
            verify(tls, context, sk_X509_value(parsed, 0), parsed, X509_PURPOSE_SSL_CLIENT,
                   &expiry_s) == NULL;
    *expiry_s_out = valid ? tls__expiry_s(sk_X509_value(parsed, 0)) : 0;
    SSL_CTX_free(context);
    sk_X509_pop_free(parsed, X509_free);
    return valid;
}

static enum status
load(struct tls *tls, SSL_CTX *context, int64_t *expiry_s_out, struct diag *diag)
{
    const struct tls_options *options = &tls->options;
    TRY(read_files(context, options, diag));
    const X509 *own = SSL_CTX_get0_certificate(context);
    bool claims_member = tls_subject_has(own, NID_organizationalUnitName, TLS_MEMBER_UNIT);
    if (tls->context == NULL) { /* a member's missing id fails a check below */
        tls->is_for_members = claims_member;
        (void)read_cluster_id(own, &tls->cluster_id);
    }
    if (claims_member && !tls->is_for_members) {
        return tls__refuse(options->cert_path, "a member's certificate needs a restart here",
                           diag);
    }
    if (tls->is_for_members && !tls__names_member(tls, own, options->node_name)) {
        return refuse_subject(tls, "it is not the certificate of this node", diag);
    }
    const char *why = verify_own(tls, context, X509_PURPOSE_SSL_SERVER, expiry_s_out);
    if (why == NULL && tls->is_for_members) {
        why = verify_own(tls, context, X509_PURPOSE_SSL_CLIENT, expiry_s_out);
    }
    return why == NULL ? STATUS_OK : tls__refuse(options->cert_path, why, diag);
}

/* Sessions are not resumed, so that every connection has its certificate checked. Read-ahead
 * takes the header and the body of a record with one system call.
 *
 * Records are as small as PostgreSQL's. libpq may read only 8 KiB of a larger one, and a
 * program that polls its socket then waits for bytes that have arrived already. */
static SSL_CTX *
context_new(bool only_1_3)
{
    SSL_CTX *context = SSL_CTX_new(TLS_method());
    ASSERT(context != NULL);
    ASSERT(SSL_CTX_set_min_proto_version(context, only_1_3 ? TLS1_3_VERSION : TLS1_2_VERSION) ==
           1);
    ASSERT(SSL_CTX_set_cipher_list(context, CIPHERS_1_2) == 1);
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE |
                                  SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                  SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_read_ahead(context, 1);
    ASSERT(SSL_CTX_set_max_send_fragment(context, RECORD_BYTES_MAX) == 1);
    return context;
}

/* ---- the public certificate ---- */

static bool
is_absent(const char *path)
{
    struct stat about;
    return lstat(path, &about) != 0 && errno == ENOENT;
}

static bool
is_same_file(const char *path, const char *other_path)
{
    struct stat one, other;
    return stat(path, &one) == 0 && stat(other_path, &other) == 0 &&
           one.st_dev == other.st_dev && one.st_ino == other.st_ino;
}

/* Clients judge its authority and its dates: members never see it, so the node need not trust
 * that authority, and an expired one does not keep the node from starting. Gives NULL if it
 * or its key is absent, or if the options name it for another use. The caller frees the
 * context, also after a failure. */
static enum status
load_public(struct tls *tls, SSL_CTX **context_out, int64_t *expiry_s_io, struct diag *diag)
{
    struct tls_options files = {.cert_path = tls->public_cert_path,
                                .key_path = tls->public_key_path,
                                .ca_path = tls->options.ca_path};
    if (is_absent(files.cert_path) || is_absent(files.key_path) ||
        is_same_file(files.cert_path, tls->options.cert_path) ||
        is_same_file(files.cert_path, tls->options.ca_path)) {
        return STATUS_OK;
    }
    *context_out = context_new(tls->options.only_1_3);
    TRY(read_files(*context_out, &files, diag));
    const X509 *own = SSL_CTX_get0_certificate(*context_out);
    if (tls_subject_has(own, NID_organizationalUnitName, TLS_MEMBER_UNIT)) {
        return tls__refuse(files.cert_path, "it is the certificate of a member", diag);
    }
    *expiry_s_io = MIN(*expiry_s_io, tls__expiry_s(own));
    return STATUS_OK;
}

bool
tls_public_paths(struct tls *tls, const char **cert_path_out, const char **key_path_out)
{
    *cert_path_out = tls->public_cert_path;
    *key_path_out = tls->public_key_path;
    mutex_lock(&tls->mu);
    bool is_loaded = tls->public_context != NULL;
    mutex_unlock(&tls->mu);
    return is_loaded;
}

/* Under mu. */
static bool
is_public_host(const struct tls *tls, const char *host)
{
    return host != NULL && tls->public_context != NULL &&
           X509_check_host(SSL_CTX_get0_certificate(tls->public_context), host, 0, 0, NULL) ==
               1;
}

bool
tls_is_public_host(struct tls *tls, const char *host)
{
    mutex_lock(&tls->mu);
    bool is_public = is_public_host(tls, host);
    mutex_unlock(&tls->mu);
    return is_public;
}

/* OpenSSL calls this when it has read a client's hello. */
static int
choose_certificate(SSL *ssl, int *alert_out, void *arg)
{
    struct tls *tls = arg;
    *alert_out = SSL_AD_INTERNAL_ERROR;
    mutex_lock(&tls->mu);
    bool is_public = is_public_host(tls, SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name));
    bool has_failed = is_public && SSL_set_SSL_CTX(ssl, tls->public_context) == NULL;
    mutex_unlock(&tls->mu);
    return has_failed  ? SSL_TLSEXT_ERR_ALERT_FATAL
           : is_public ? SSL_TLSEXT_ERR_OK
                       : SSL_TLSEXT_ERR_NOACK;
}

/* ---- life ---- */

enum status
tls_reload(struct tls *tls, struct diag *diag)
{
    int64_t expiry_s = 0;
    ERR_clear_error();
    SSL_CTX *context = context_new(tls->options.only_1_3), *public_context = NULL;
    enum status status = load(tls, context, &expiry_s, diag);
    status = status == STATUS_OK ? load_public(tls, &public_context, &expiry_s, diag) : status;
    if (status != STATUS_OK) {
        SSL_CTX_free(context);
        SSL_CTX_free(public_context);
        return status;
    }
    SSL_CTX_set_tlsext_servername_callback(context, choose_certificate);
    SSL_CTX_set_tlsext_servername_arg(context, tls);
    mutex_lock(&tls->mu);
    SSL_CTX *former = tls->context, *former_public = tls->public_context;
    tls->context = context;
    tls->public_context = public_context;
    tls->expiry_s = expiry_s;
    mutex_unlock(&tls->mu);
    SSL_CTX_free(former);
    SSL_CTX_free(former_public);
    return STATUS_OK;
}

int64_t
tls_expiry_s(struct tls *tls)
{
    mutex_lock(&tls->mu);
    int64_t expiry_s = tls->expiry_s;
    mutex_unlock(&tls->mu);
    return expiry_s;
}

enum status
tls_open(const struct tls_options *options, struct tls **tls_out, struct diag *diag)
{
    *tls_out = NULL;
    struct tls *tls = calloc(1, sizeof(*tls));
    ASSERT(tls != NULL);
    tls->options = *options;
    tls__path_beside(options->cert_path, TLS_PUBLIC_CERT_NAME, tls->public_cert_path);
    tls__path_beside(options->cert_path, TLS_PUBLIC_KEY_NAME, tls->public_key_path);
    tls->bio_method = tls__bio_method_new();
    mutex_init(&tls->mu, LOCK_RANK_LEAF);
    enum status status = tls_reload_lists(tls, diag);
    status = status == STATUS_OK ? tls_reload(tls, diag) : status;
    if (status != STATUS_OK) {
        tls_close(tls);
        return status;
    }
    *tls_out = tls;
    return STATUS_OK;
}

void
tls_close(struct tls *tls)
{
    if (tls != NULL) {
        SSL_CTX_free(tls->context);
        SSL_CTX_free(tls->public_context);
        sk_X509_INFO_pop_free(tls->lists, X509_INFO_free);
        BIO_meth_free(tls->bio_method);
        mutex_deinit(&tls->mu);
        free(tls);
    }
}
