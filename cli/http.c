/* http.c: see http.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/http.h"
#include "base/arena.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define ANSWER_BYTES_MAX ((size_t)16 << 20)
#define READ_BYTES (256 << 10)
#define CONNECT_SECONDS 5
#define ANSWER_SECONDS 40

static BIO *
connect_to(const char *host, const struct http_request *request)
{
    struct addrinfo *found = NULL;
    struct timeval brief = {.tv_sec = CONNECT_SECONDS},
                   patience = {.tv_sec = request->patience_s};
    char port[16];
    int fd = -1;
    snprintf(port, sizeof(port), "%d", request->port);
    if (getaddrinfo(host, port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found) != 0) {
        return NULL;
    }
    for (const struct addrinfo *at = found; at != NULL && fd < 0; at = at->ai_next) {
        fd = socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
        /* A server that hangs takes connections all the same. */
        setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
        setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &brief, sizeof(brief));
        if (fd >= 0 && TEMP_FAILURE_RETRY(connect(fd, at->ai_addr, at->ai_addrlen)) != 0) {
            close(fd);
            fd = -1;
        }
    }
    freeaddrinfo(found);
    return fd < 0 ? NULL : BIO_new_socket(fd, BIO_CLOSE);
}

/* A call on a socket with a timeout ends with EINTR when the process is stopped and continued
 * (Ctrl-Z and fg, a paused container), also without any signal handler. */
static bool
was_interrupted(BIO *link, long result)
{
    return result <= 0 && errno == EINTR && BIO_should_retry(link);
}

static bool
shake_hands(BIO *link)
{
    long result = 0;
    do {
        result = BIO_do_handshake(link);
    } while (was_interrupted(link, result));
    return result == 1;
}

/* Takes `plain`. libpq's context has the client's certificate, but not its key. */
static BIO *
encrypt_like(SSL *model, BIO *plain)
{
    SSL *ssl = NULL;
    BIO *link = BIO_new_ssl(SSL_get_SSL_CTX(model), 1);
    ASSERT(link != NULL);
    BIO_get_ssl(link, &ssl);
    BIO_push(link, plain);
    const char *host = SSL_get_servername(model, TLSEXT_NAMETYPE_host_name);
    if (host != NULL) { /* the server chooses its certificate by it */
        (void)SSL_set_tlsext_host_name(ssl, host);
    }
    EVP_PKEY *key = SSL_get_privatekey(model);
    if ((key != NULL && SSL_use_PrivateKey(ssl, key) != 1) || !shake_hands(link) ||
        SSL_get0_peer_certificate(ssl) == NULL ||
        X509_cmp(SSL_get0_peer_certificate(ssl), SSL_get0_peer_certificate(model)) != 0) {
        BIO_free_all(link);
        return NULL;
    }
    return link;
}

/* A list that cannot be read fails the handshake. */
static void
heed_list(X509_STORE *store, const char *text)
{
    BIO *pem = BIO_new_mem_buf(text, -1);
    X509_CRL *list = PEM_read_bio_X509_CRL(pem, NULL, NULL, NULL);
    if (list != NULL) {
        X509_STORE_add_crl(store, list);
    }
    X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK);
    X509_CRL_free(list);
    BIO_free(pem);
}

/* Takes `plain`. Only nodes get a server's certificate from a cluster's authority. */
static BIO *
encrypt_under(const struct http_server *server, BIO *plain)
{
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    BIO *pem = BIO_new_mem_buf(server->authority, -1);
    ASSERT(context != NULL && pem != NULL);
    for (X509 *root; (root = PEM_read_bio_X509(pem, NULL, NULL, NULL)) != NULL;
         X509_free(root)) {
        X509_STORE_add_cert(SSL_CTX_get_cert_store(context), root);
    }
    BIO_free(pem);
    if (server->revoked != NULL) {
        heed_list(SSL_CTX_get_cert_store(context), server->revoked);
    }
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    BIO *link = BIO_push(BIO_new_ssl(context, 1), plain);
    SSL_CTX_free(context);
    if (!shake_hands(link)) {
        BIO_free_all(link);
        return NULL;
    }
    return link;
}

static const char *
login_header(PGconn *session, struct arena *arena)
{
    const char *pair = arena_printf(arena, "%s:%s", PQuser(session),
                                    PQconnectionUsedPassword(session) ? PQpass(session) : "");
    uint8_t *encoded = arena_alloc(arena, 2 * strlen(pair) + 4);
    EVP_EncodeBlock(encoded, (const uint8_t *)pair, (int)strlen(pair));
    return arena_printf(arena, "Authorization: Basic %s\r\n", (const char *)encoded);
}

static bool
send_all(BIO *link, const char *text)
{
    while (*text != '\0') {
        int sent = BIO_puts(link, text);
        if (sent <= 0 && !was_interrupted(link, sent)) {
            return false;
        }
        text += MAX(sent, 0);
    }
    return true;
}

static void
receive_all(BIO *link, struct buf *answer)
{
    int got = 0;
    do {
        got = BIO_read(link, buf_reserve(answer, READ_BYTES), READ_BYTES);
        answer->size += (size_t)MAX(got, 0);
    } while ((got > 0 || was_interrupted(link, got)) && answer->size < ANSWER_BYTES_MAX);
}

/* Appends all that the node sends. `session` may be NULL. */
static void
exchange(PGconn *session, const struct http_server *server, const struct http_request *request,
         struct buf *answer)
{
    struct arena arena;
    arena_init(&arena);
    const char *host = server->host;
    BIO *link = connect_to(host, request);
    if (link != NULL && PQsslInUse(session)) {
        link = encrypt_like(PQsslStruct(session, "OpenSSL"), link);
    } else if (link != NULL && server->authority != NULL) {
        link = encrypt_under(server, link);
    }
    const char *text = arena_printf(
        &arena,
        "POST %s HTTP/1.1\r\nHost: %s\r\n%sContent-Type: application/json\r\n"
        "Content-Length: %zu\r\nConnection: close\r\n\r\n%s",
        request->path, strchr(host, ':') != NULL ? arena_printf(&arena, "[%s]", host) : host,
        session != NULL ? login_header(session, &arena) : "", strlen(request->json),
        request->json);
    if (link != NULL && send_all(link, text)) {
        receive_all(link, answer);
    }
    BIO_free_all(link);
    arena_deinit(&arena);
}

/* A body that is shorter than its announced length is no answer. */
static int
post_for_bytes(PGconn *session, const struct http_server *server,
               const struct http_request *request, struct buf *body)
{
    static const char length_header[] = "\r\nContent-Length:";
    int status = 0;
    buf_clear(body);
    sighandler_t former = signal(SIGPIPE, SIG_IGN);
    exchange(session, server, request, body);
    signal(SIGPIPE, former);
    *buf_reserve(body, 1) = '\0';
    char *head = (char *)body->data, *end = strstr(head, "\r\n\r\n");
    if (end == NULL) {
        return 0;
    }
    *end = '\0';
    const char *length = strcasestr(head, length_header);
    size_t head_size = (size_t)(end - head) + 4;
    bool is_whole = length == NULL || strtoull(length + strlen(length_header), NULL, 10) ==
                                          body->size - head_size;
    if (!is_whole || sscanf(head, "HTTP/1.1 %d", &status) != 1) {
        return 0;
    }
    buf_consume(body, head_size);
    return status;
}

static int
post(PGconn *session, const struct http_server *server, const struct http_request *request,
     char **body_out)
{
    struct buf body = BUF_EMPTY;
    int status = post_for_bytes(session, server, request, &body);
    *body_out = status != 0 ? strndup((const char *)body.data, body.size) : NULL;
    buf_deinit(&body);
    return *body_out == NULL ? 0 : status;
}

int
http_post_for_bytes(PGconn *session, const struct http_request *request, struct buf *body_out)
{
    return post_for_bytes(session, &(struct http_server){.host = PQhostaddr(session)}, request,
                          body_out);
}

int
http_post(PGconn *session, const struct http_request *request, char **body_out)
{
    *body_out = NULL;
    return session == NULL ? 0
                           : post(session, &(struct http_server){.host = PQhostaddr(session)},
                                  request, body_out);
}

json_t *
http_post_to(const struct http_server *server, const char *path, const json_t *body,
             int *code_out)
{
    char *text = json_dumps(body, 0), *reply = NULL;
    struct http_request request = {.port = server->port,
                                   .patience_s = ANSWER_SECONDS,
                                   .path = path,
                                   .json = text != NULL ? text : "{}"};
    *code_out = post(NULL, server, &request, &reply);
    json_t *answer = json_loads(reply != NULL ? reply : "", 0, NULL);
    free(text);
    free(reply);
    return answer;
}
