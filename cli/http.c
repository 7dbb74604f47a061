/* http.c: see http.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/http.h"
#include "base/arena.h"

#include <netdb.h>
#include <netinet/in.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define ANSWER_BYTES_MAX 65536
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
        if (fd >= 0 && connect(fd, at->ai_addr, at->ai_addrlen) != 0) {
            close(fd);
            fd = -1;
        }
    }
    freeaddrinfo(found);
    return fd < 0 ? NULL : BIO_new_socket(fd, BIO_CLOSE);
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
    EVP_PKEY *key = SSL_get_privatekey(model);
    if ((key != NULL && SSL_use_PrivateKey(ssl, key) != 1) || BIO_do_handshake(link) != 1 ||
        SSL_get0_peer_certificate(ssl) == NULL ||
        X509_cmp(SSL_get0_peer_certificate(ssl), SSL_get0_peer_certificate(model)) != 0) {
        BIO_free_all(link);
        return NULL;
    }
    return link;
}

/* Takes `plain`. Only nodes get a server's certificate from a cluster's authority. */
static BIO *
encrypt_under(const char *authority, BIO *plain)
{
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    BIO *pem = BIO_new_mem_buf(authority, -1);
    ASSERT(context != NULL && pem != NULL);
    for (X509 *root; (root = PEM_read_bio_X509(pem, NULL, NULL, NULL)) != NULL;
         X509_free(root)) {
        X509_STORE_add_cert(SSL_CTX_get_cert_store(context), root);
    }
    BIO_free(pem);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    BIO *link = BIO_push(BIO_new_ssl(context, 1), plain);
    SSL_CTX_free(context);
    if (BIO_do_handshake(link) != 1) {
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

/* The whole answer; "" if there is none. `session` may be NULL. */
static const char *
exchange(PGconn *session, const struct http_server *server, const struct http_request *request,
         struct arena *arena)
{
    char *answer = arena_zalloc(arena, ANSWER_BYTES_MAX + 1);
    const char *host = server->host;
    BIO *link = connect_to(host, request);
    if (link != NULL && PQsslInUse(session)) {
        link = encrypt_like(PQsslStruct(session, "OpenSSL"), link);
    } else if (link != NULL && server->authority != NULL) {
        link = encrypt_under(server->authority, link);
    }
    const char *text = arena_printf(
        arena,
        "POST %s HTTP/1.1\r\nHost: %s\r\n%sContent-Type: application/json\r\n"
        "Content-Length: %zu\r\nConnection: close\r\n\r\n%s",
        request->path, strchr(host, ':') != NULL ? arena_printf(arena, "[%s]", host) : host,
        session != NULL ? login_header(session, arena) : "", strlen(request->json),
        request->json);
    int got = link == NULL ? 0 : BIO_puts(link, text);
    for (int size = 0; got > 0 && size < ANSWER_BYTES_MAX; size += got) {
        got = BIO_read(link, answer + size, ANSWER_BYTES_MAX - size);
    }
    BIO_free_all(link);
    return answer;
}

static int
post(PGconn *session, const struct http_server *server, const struct http_request *request,
     char **body_out)
{
    struct arena arena;
    int status = 0;
    arena_init(&arena);
    sighandler_t former = signal(SIGPIPE, SIG_IGN);
    const char *answer = exchange(session, server, request, &arena);
    signal(SIGPIPE, former);
    const char *body = strstr(answer, "\r\n\r\n");
    *body_out =
        body != NULL && sscanf(answer, "HTTP/1.1 %d", &status) == 1 ? strdup(body + 4) : NULL;
    arena_deinit(&arena);
    return *body_out == NULL ? 0 : status;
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
