/* tls_stream.c: a stream that encrypts another one; see tls.h.
 *
 *   tls_wrap --> [CONSENT] --read_consent--> [HANDSHAKE] --shake_hands--> [OPEN]
 *                    `---------------------------`------------------------> [FAILED]
 *
 * The socket does not report bytes that OpenSSL has read ahead. A posted call, the reminder,
 * reports them instead, so that an owner may stop reading before STATUS_AGAIN, as with TCP.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/loop_uv.h"
#include "base/tls_internal.h"

#include <openssl/err.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Of the socket, in one call of OpenSSL: endless key updates must not occupy the loop. */
#define READS_MAX 4U
#define FIELD_BYTES 64 /* of a description, with its zero byte */

enum tls_phase { TLS_CONSENT, TLS_HANDSHAKE, TLS_OPEN, TLS_FAILED };

struct tls_stream {
    struct stream base;
    struct stream *plain;
    struct tls *tls;
    unsigned lists_version; /* of the revocation lists that `peer` was checked against */
    SSL *ssl;
    const X509 *peer; /* verified; set once, by the handshake; NULL: none */
    X509 *own;        /* set with `peer`, as the next two */
    const char *version;
    const SSL_CIPHER *cipher;
    enum tls_phase phase;
    const char *failure; /* why it is TLS_FAILED */
    bool has_only_ended; /* that failure is the end of the connection, and no refusal */
    char *callee;        /* NULL: we were called */
    uint8_t consent;
    unsigned handshake_needs; /* enum stream_ready */
    unsigned reads_left;
    bool has_input;    /* a read may give something although the socket is silent */
    bool at_end;       /* of `plain` */
    bool says_goodbye; /* close_notify is still due */

    struct loop *loop; /* NULL: not attached */
    struct loop_call reminder;
    unsigned watched;
    stream_ready_fn on_ready;
    void *arg;
};

static struct tls_stream *
of(struct stream *base)
{
    return CONTAINER_OF(base, struct tls_stream, base);
}

/* ---- below OpenSSL ---- */

static int
bio_read(BIO *bio, char *data, size_t size, size_t *size_out)
{
    struct tls_stream *stream = BIO_get_data(bio);
    enum status status = STATUS_AGAIN;
    *size_out = 0;
    if (stream->reads_left > 0) {
        stream->reads_left--;
        status = stream_read(stream->plain, data, size, size_out, NULL);
    }
    stream->at_end = status == STATUS_NOT_FOUND;
    BIO_clear_retry_flags(bio);
    if (status == STATUS_AGAIN) {
        BIO_set_retry_read(bio);
    }
    return status == STATUS_OK ? 1 : -1;
}

static int
bio_write(BIO *bio, const char *data, size_t size, size_t *size_out)
{
    struct tls_stream *stream = BIO_get_data(bio);
    enum status status = stream_write(stream->plain, data, size, size_out, NULL);
    BIO_clear_retry_flags(bio);
    if (status == STATUS_AGAIN) {
        BIO_set_retry_write(bio);
    }
    return status == STATUS_OK ? 1 : -1;
}

static long
bio_control(BIO *bio, int command, long number, void *pointer)
{
    UNUSED(bio);
    UNUSED(number);
    UNUSED(pointer);
    return command == BIO_CTRL_FLUSH;
}

BIO_METHOD *
tls__bio_method_new(void)
{
    BIO_METHOD *method = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "stream");
    ASSERT(method != NULL);
    BIO_meth_set_read_ex(method, bio_read);
    BIO_meth_set_write_ex(method, bio_write);
    BIO_meth_set_ctrl(method, bio_control);
    return method;
}

/* SSL_get_error() needs an error queue that was empty before the call. */
static void
begin_call(struct tls_stream *stream)
{
    ERR_clear_error();
    stream->reads_left = READS_MAX;
}

/* ---- the handshake ---- */

static void
fail(struct tls_stream *stream, const char *why)
{
    stream->phase = TLS_FAILED;
    stream->failure = why;
    stream->has_only_ended = false;
    stream->says_goodbye = false;
}

static void
fail_with_library_error(struct tls_stream *stream)
{
    bool has_error = ERR_peek_error() != 0;
    fail(stream, tls__take_reason());
    stream->has_only_ended = !has_error;
}

/* OpenSSL calls this for each certificate of the other end's chain; depth 0 is its own. */
static int
check_peer(int valid, X509_STORE_CTX *check)
{
    const SSL *ssl = X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx());
    const struct tls_stream *stream = BIO_get_data(SSL_get_rbio(ssl));
    if (valid != 1 || X509_STORE_CTX_get_error_depth(check) != 0) {
        return valid;
    }
    if (tls__is_revoked(stream->tls, X509_STORE_CTX_get0_chain(check))) {
        X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REVOKED);
        return 0;
    }
    if (stream->callee != NULL &&
        !tls__names_member(stream->tls, X509_STORE_CTX_get0_cert(check), stream->callee)) {
        X509_STORE_CTX_set_error(check, X509_V_ERR_HOSTNAME_MISMATCH);
        return 0;
    }
    return valid;
}

static void
read_consent(struct tls_stream *stream)
{
    uint8_t answer = 0;
    size_t size = 0;
    enum status status = stream_read(stream->plain, &answer, 1, &size, NULL);
    if (status == STATUS_OK && answer == stream->consent) {
        stream->phase = TLS_HANDSHAKE;
    } else if (status != STATUS_AGAIN) {
        fail(stream, "the other end does not offer it");
    }
}

static void
shake_hands(struct tls_stream *stream)
{
    begin_call(stream);
    int outcome = SSL_get_error(stream->ssl, SSL_do_handshake(stream->ssl));
    if (outcome == SSL_ERROR_NONE) {
        stream->phase = TLS_OPEN;
        stream->says_goodbye = true;
        stream->own = SSL_get_certificate(stream->ssl);
        stream->version = SSL_get_version(stream->ssl);
        stream->cipher = SSL_get_current_cipher(stream->ssl);
        stream->peer = SSL_get0_peer_certificate(stream->ssl);
        stream->has_input = SSL_has_pending(stream->ssl) == 1;
    } else if (outcome == SSL_ERROR_WANT_READ) {
        stream->handshake_needs = STREAM_READABLE;
    } else if (outcome == SSL_ERROR_WANT_WRITE) {
        stream->handshake_needs = STREAM_WRITABLE;
    } else {
        long verdict = SSL_get_verify_result(stream->ssl);
        fail_with_library_error(stream);
        if (verdict != X509_V_OK) {
            fail(stream, X509_verify_cert_error_string(verdict));
        }
    }
}

/* ---- readiness ---- */

/* What the owner must be told and the socket will not report. */
static unsigned
ready_here(const struct tls_stream *stream)
{
    if (stream->phase == TLS_FAILED) {
        return stream->watched;
    }
    return stream->has_input ? stream->watched & STREAM_READABLE : 0;
}

static void
remind(void *arg)
{
    struct tls_stream *stream = arg;
    if (ready_here(stream) != 0) {
        stream->on_ready(stream->arg, &stream->base, ready_here(stream));
    }
}

static void
update_watch(struct tls_stream *stream)
{
    if (stream->loop == NULL) {
        return;
    }
    stream_watch(stream->plain,
                 stream->phase < TLS_OPEN ? stream->handshake_needs : stream->watched);
    if (ready_here(stream) != 0) {
        loop_post(stream->loop, &stream->reminder);
    }
}

/* stream_ready_fn of the stream below. */
static void
plain_ready(void *arg, struct stream *plain, unsigned ready)
{
    struct tls_stream *stream = arg;
    UNUSED(plain);
    if (stream->phase >= TLS_OPEN) {
        stream->on_ready(stream->arg, &stream->base, ready); /* may close the stream */
        return;
    }
    if (stream->phase == TLS_CONSENT) {
        read_consent(stream);
    }
    if (stream->phase == TLS_HANDSHAKE) {
        shake_hands(stream);
    }
    update_watch(stream);
}

static void
secure_watch(struct stream *base, unsigned wanted)
{
    of(base)->watched = wanted;
    update_watch(of(base));
}

static void
secure_attach(struct stream *base, struct loop *loop, stream_ready_fn on_ready, void *arg)
{
    struct tls_stream *stream = of(base);
    if (stream->loop != NULL) {
        loop_uv_withdraw(stream->loop, &stream->reminder);
    }
    stream->loop = loop;
    stream->watched = 0;
    stream->on_ready = on_ready;
    stream->arg = arg;
    stream_attach(stream->plain, loop, plain_ready, stream);
    update_watch(stream);
}

/* ---- bytes ---- */

static enum status
report(const struct tls_stream *stream, const char *why, struct diag *diag)
{
    return diag_fail(diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE, "TLS with %s failed: %s",
                     stream_peer_name(stream->plain), why);
}

static enum status
check_open(const struct tls_stream *stream, struct diag *diag)
{
    if (stream->phase == TLS_FAILED) {
        return report(stream, stream->failure, diag);
    }
    return stream->phase == TLS_OPEN ? STATUS_OK : STATUS_AGAIN;
}

/* Fails an open stream if lists that are new to it name the other end's certificate. */
static void
heed_new_lists(struct tls_stream *stream)
{
    unsigned version = atomic_load(&stream->tls->lists_version);
    if (stream->phase != TLS_OPEN || version == stream->lists_version) {
        return;
    }
    stream->lists_version = version;
    if (tls__is_revoked(stream->tls, SSL_get0_verified_chain(stream->ssl))) {
        fail(stream, X509_verify_cert_error_string(X509_V_ERR_CERT_REVOKED));
        update_watch(stream);
    }
}

/* An end without close_notify counts as an end: our protocols detect truncated messages. */
static enum status
secure_read(struct stream *base, void *data, size_t size, size_t *size_out, struct diag *diag)
{
    struct tls_stream *stream = of(base);
    heed_new_lists(stream);
    TRY(check_open(stream, diag));
    int outcome;
    do {
        size_t got = 0;
        begin_call(stream);
        int rc = SSL_read_ex(stream->ssl, (char *)data + *size_out, size - *size_out, &got);
        outcome = SSL_get_error(stream->ssl, rc);
        *size_out += rc == 1 ? got : 0;
        stream->has_input = rc == 1 && SSL_has_pending(stream->ssl) == 1;
    } while (stream->has_input && *size_out < size);
    bool ended = outcome == SSL_ERROR_ZERO_RETURN || stream->at_end;
    if (ended) {
        stream->has_input = *size_out > 0; /* the next read reports the end */
    } else if (outcome != SSL_ERROR_NONE && outcome != SSL_ERROR_WANT_READ) {
        fail_with_library_error(stream);
    }
    update_watch(stream);
    if (*size_out > 0) {
        return STATUS_OK;
    }
    TRY(check_open(stream, diag));
    return ended ? STATUS_NOT_FOUND : STATUS_AGAIN;
}

/* A failed write leaves the stream open for reading what the other end said before it left. */
static enum status
secure_write(struct stream *base, const void *data, size_t size, size_t *size_out,
             struct diag *diag)
{
    struct tls_stream *stream = of(base);
    heed_new_lists(stream);
    TRY(check_open(stream, diag));
    begin_call(stream);
    int outcome = SSL_get_error(stream->ssl, SSL_write_ex(stream->ssl, data, size, size_out));
    if (outcome == SSL_ERROR_NONE) {
        return STATUS_OK;
    }
    *size_out = 0;
    if (outcome == SSL_ERROR_WANT_WRITE) {
        return STATUS_AGAIN;
    }
    stream->says_goodbye = false;
    return report(stream, tls__take_reason(), diag);
}

/* ---- life ---- */

static void
say_goodbye(struct tls_stream *stream)
{
    if (stream->says_goodbye && !stream->at_end) {
        (void)SSL_shutdown(stream->ssl); /* a full socket ends without close_notify */
        ERR_clear_error();
    }
    stream->says_goodbye = false;
}

static void
secure_finish(struct stream *base)
{
    say_goodbye(of(base));
    stream_finish(of(base)->plain);
}

static void
secure_close(struct stream *base)
{
    struct tls_stream *stream = of(base);
    say_goodbye(stream);
    secure_attach(base, NULL, NULL, NULL);
    SSL_free(stream->ssl);
    stream_close(stream->plain);
    free(stream->callee);
    free(stream);
}

static const char *
secure_peer_name(struct stream *base)
{
    return stream_peer_name(of(base)->plain);
}

static void
secure_keep_alive(struct stream *base, const struct keepalive *keepalive)
{
    stream_keep_alive(of(base)->plain, keepalive);
}

static const struct stream_ops secure_ops = {secure_read,      secure_write,     secure_watch,
                                             secure_attach,    secure_finish,    secure_close,
                                             secure_peer_name, secure_keep_alive};

static SSL *
connection_new(struct tls *tls, struct tls_stream *stream)
{
    mutex_lock(&tls->mu);
    SSL *ssl = SSL_new(tls->context);
    mutex_unlock(&tls->mu);
    BIO *bio = BIO_new(tls->bio_method);
    ASSERT(ssl != NULL);
    ASSERT(bio != NULL);
    BIO_set_data(bio, stream);
    BIO_set_init(bio, 1);
    SSL_set_bio(ssl, bio, bio);
    SSL_set_verify(ssl, SSL_VERIFY_PEER, check_peer);
    if (stream->callee != NULL) {
        SSL_set_connect_state(ssl);
    } else {
        SSL_set_accept_state(ssl);
    }
    return ssl;
}

struct stream *
tls_wrap(struct tls *tls, struct stream *plain, const struct tls_start *start)
{
    if (tls == NULL) {
        return plain;
    }
    struct tls_stream *stream = calloc(1, sizeof(*stream));
    ASSERT(stream != NULL);
    stream->base.ops = &secure_ops;
    stream->plain = plain;
    stream->tls = tls;
    stream->lists_version = atomic_load(&tls->lists_version);
    loop_call_init(&stream->reminder, remind, stream);
    stream->consent = start->consent;
    stream->phase = start->consent != 0 ? TLS_CONSENT : TLS_HANDSHAKE;
    stream->handshake_needs =
        start->callee != NULL && start->consent == 0 ? STREAM_WRITABLE : STREAM_READABLE;
    if (start->callee != NULL) {
        stream->callee = strdup(start->callee);
        ASSERT(stream->callee != NULL);
    }
    stream->ssl = connection_new(tls, stream);
    stream_attach(plain, NULL, NULL, NULL);
    size_t sent = 0;
    if (start->greeting.size > 0 &&
        (stream_write(plain, start->greeting.data, start->greeting.size, &sent, NULL) !=
             STATUS_OK ||
         sent < start->greeting.size)) {
        fail(stream, "the connection takes no bytes");
    }
    return &stream->base;
}

bool
tls_encrypts(const struct stream *stream)
{
    return stream->ops == &secure_ops;
}

bool
tls_has_failed(struct stream *stream, struct diag *diag)
{
    return tls_encrypts(stream) && check_open(of(stream), diag) == STATUS_IO;
}

const char *
tls_refusal(struct stream *stream)
{
    return tls_encrypts(stream) && !of(stream)->has_only_ended ? of(stream)->failure : NULL;
}

bool
tls_ends_in_record(struct stream *stream)
{
    return tls_encrypts(stream) && SSL_has_pending(of(stream)->ssl) == 1;
}

bool
tls_peer_is_member(struct stream *stream, const char *node_name)
{
    return tls_encrypts(stream) &&
           tls__names_member(of(stream)->tls, of(stream)->peer, node_name);
}

bool
tls_peer_is_user(struct stream *stream, const char *user)
{
    return tls_encrypts(stream) && tls__names_user(of(stream)->peer, user);
}

int64_t
tls_peer_expiry_s(struct stream *stream)
{
    return tls__expiry_s(of(stream)->peer);
}

/* As PostgreSQL shows it: "/O=cluster/CN=user". Control characters are escaped. */
static void
print_name(const X509_NAME *name, char text_out[FIELD_BYTES])
{
    BIO *bio = BIO_new(BIO_s_mem());
    ASSERT(bio != NULL);
    for (int i = 0; i < X509_NAME_entry_count(name); i++) {
        const X509_NAME_ENTRY *entry = X509_NAME_get_entry(name, i);
        (void)BIO_printf(bio,
                         "/%s=", OBJ_nid2sn(OBJ_obj2nid(X509_NAME_ENTRY_get_object(entry))));
        (void)ASN1_STRING_print_ex(bio, X509_NAME_ENTRY_get_data(entry),
                                   ASN1_STRFLGS_RFC2253 & ~(unsigned long)ASN1_STRFLGS_ESC_MSB);
    }
    int size = BIO_read(bio, text_out, FIELD_BYTES - 1);
    text_out[MAX(size, 0)] = '\0';
    BIO_free(bio);
}

static void
print_serial(const X509 *certificate, char text_out[FIELD_BYTES])
{
    BIGNUM *serial = ASN1_INTEGER_to_BN(X509_get0_serialNumber(certificate), NULL);
    char *digits = serial == NULL ? NULL : BN_bn2dec(serial);
    snprintf(text_out, FIELD_BYTES, "%s", digits == NULL ? "" : digits);
    OPENSSL_free(digits);
    BN_free(serial);
}

void
tls_describe(struct stream *stream, char description_out[TLS_DESCRIPTION_BYTES])
{
    char subject[FIELD_BYTES] = "", serial[FIELD_BYTES] = "", issuer[FIELD_BYTES] = "";
    if (!tls_encrypts(stream)) {
        snprintf(description_out, TLS_DESCRIPTION_BYTES, "off");
        return;
    }
    const struct tls_stream *secure = of(stream);
    if (secure->peer != NULL) {
        print_name(X509_get_subject_name(secure->peer), subject);
        print_serial(secure->peer, serial);
        print_name(X509_get_issuer_name(secure->peer), issuer);
    }
    snprintf(description_out, TLS_DESCRIPTION_BYTES, "on\t%.12s\t%.63s\t%d\t%s\t%s\t%s",
             secure->version, SSL_CIPHER_get_name(secure->cipher),
             SSL_CIPHER_get_bits(secure->cipher, NULL), subject, serial, issuer);
}

size_t
tls_channel_binding(struct stream *stream, uint8_t digest_out[TLS_BINDING_BYTES_MAX])
{
    int kind = NID_undef;
    unsigned size = 0;
    if (!tls_encrypts(stream) ||
        X509_get_signature_info(of(stream)->own, &kind, NULL, NULL, NULL) != 1) {
        return 0;
    }
    const EVP_MD *digest =
        EVP_get_digestbynid(kind == NID_md5 || kind == NID_sha1 ? NID_sha256 : kind);
    return digest != NULL && X509_digest(of(stream)->own, digest, digest_out, &size) == 1 ? size
                                                                                          : 0;
}
