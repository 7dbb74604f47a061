/* http.c: see http.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/http.h"
#include "base/arena.h"

#include <netinet/in.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define ANSWER_BYTES_MAX 65536

static BIO *
connect_beside(PGconn *session, const struct http_request *request)
{
    union {
        struct sockaddr_in6 v6;
        struct sockaddr_in v4;
        struct sockaddr any;
    } at = {0};
    socklen_t size = sizeof(at);
    int fd = getpeername(PQsocket(session), &at.any, &size) == 0
                 ? socket(at.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0)
                 : -1;
    if (fd < 0) {
        return NULL;
    }
    *(at.any.sa_family == AF_INET6 ? &at.v6.sin6_port : &at.v4.sin_port) =
        htons((uint16_t)request->port);
    /* A server that hangs takes connections all the same. */
    struct timeval patience = {.tv_sec = request->patience_s};
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    if (connect(fd, &at.any, size) != 0) {
        close(fd);
        return NULL;
    }
    return BIO_new_socket(fd, BIO_CLOSE);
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

static const char *
text_of(PGconn *session, const struct http_request *request, struct arena *arena)
{
    const char *host = PQhostaddr(session);
    const char *pair = arena_printf(arena, "%s:%s", PQuser(session),
                                    PQconnectionUsedPassword(session) ? PQpass(session) : "");
    uint8_t *encoded = arena_alloc(arena, 2 * strlen(pair) + 4);
    EVP_EncodeBlock(encoded, (const uint8_t *)pair, (int)strlen(pair));
    return arena_printf(arena,
                        "POST %s HTTP/1.1\r\nHost: %s\r\nAuthorization: Basic %s\r\n"
                        "Content-Type: application/json\r\nContent-Length: %zu\r\n"
                        "Connection: close\r\n\r\n%s",
                        request->path,
                        strchr(host, ':') != NULL ? arena_printf(arena, "[%s]", host) : host,
                        (const char *)encoded, strlen(request->json), request->json);
}

/* The whole answer; "" if there is none. */
static const char *
exchange(PGconn *session, const struct http_request *request, struct arena *arena)
{
    char *answer = arena_zalloc(arena, ANSWER_BYTES_MAX + 1);
    BIO *link = connect_beside(session, request);
    if (link != NULL && PQsslInUse(session)) {
        link = encrypt_like(PQsslStruct(session, "OpenSSL"), link);
    }
    int got = link == NULL ? 0 : BIO_puts(link, text_of(session, request, arena));
    for (int size = 0; got > 0 && size < ANSWER_BYTES_MAX; size += got) {
        got = BIO_read(link, answer + size, ANSWER_BYTES_MAX - size);
    }
    BIO_free_all(link);
    return answer;
}

int
http_post(PGconn *session, const struct http_request *request, char **body_out)
{
    struct arena arena;
    int status = 0;
    arena_init(&arena);
    sighandler_t former = signal(SIGPIPE, SIG_IGN);
    const char *answer = session == NULL ? "" : exchange(session, request, &arena);
    signal(SIGPIPE, former);
    const char *body = strstr(answer, "\r\n\r\n");
    *body_out =
        body != NULL && sscanf(answer, "HTTP/1.1 %d", &status) == 1 ? strdup(body + 4) : NULL;
    arena_deinit(&arena);
    return *body_out == NULL ? 0 : status;
}
