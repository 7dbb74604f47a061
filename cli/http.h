/* http.h: one POST to a node's REST port, with the credentials of a SQL connection to it.
 *
 * Promises: address, role, password and client certificate are those that libpq used. If the
 *           connection has TLS, nothing is sent unless REST shows the same certificate.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

#include <jansson.h>
#include <libpq-fe.h>

struct http_request {
    int port, patience_s;
    const char *path, *json;
};

/* The body of the answer in *body_out (free() it), the HTTP status as result; 0 when the node
 * does not answer in time, or `session` is NULL. */
int http_post(PGconn *session, const struct http_request *request, char **body_out);
/* The same for an answer of bytes, 16 MiB at most, which replaces the content of *body_out. */
int http_post_for_bytes(PGconn *session, const struct http_request *request,
                        struct buf *body_out);

/* A node that is called without a login. */
struct http_server {
    const char *host;
    int port;
    const char *authority; /* PEM; the node's certificate must come from it. NULL: no TLS */
    const char *revoked;   /* PEM: the revocation list of that authority; NULL: none */
};
/* The answer, which the caller owns, and its HTTP status. NULL: the node did not answer. */
json_t *http_post_to(const struct http_server *server, const char *path, const json_t *body,
                     int *code_out);
