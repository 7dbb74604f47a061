/* rest_plain.c: the answer to plain HTTP on a port with TLS.
 *
 * No route is looked up and nothing is run: the answer only repeats the request as a call that
 * works. The connection stays until the caller hangs up or its deadline passes, because closing
 * a socket with an unread body could destroy the answer.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define HEAD_BYTES 4096U
/* What a shell takes literally in single quotes, and what a terminal does not act on. */
#define WORD "A-Za-z0-9._~:%"

static void
name_working_call(const char *head, struct diag *diag)
{
    char method[8] = "GET", target[160] = "/", host[128] = "HOST:PORT";
    char next = 0;
    (void)sscanf(head, "%7[A-Z] %159[" WORD "/?&=+,$@;*()!-]%c", method, target, &next);
    for (const char *line = head; (line = strchr(line, '\n')) != NULL && *++line > '\r';) {
        if (strncasecmp(line, "Host:", 5) == 0) {
            (void)sscanf(line + 5, " %127[]" WORD "[-]", host);
        }
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "this port takes only HTTPS, so nothing was done");
    diag_detail(diag, "Keep the call's headers and body. To log in with a password, give "
                      "-u ROLE in place of --cert and --key.");
    diag_hint(diag,
              "curl --cacert ~/.postgresql/root.crt --cert ~/.postgresql/postgresql.crt "
              "--key ~/.postgresql/postgresql.key -X %s 'https://%s%s'",
              method, host,
              target[0] == '/' && next == ' ' ? target : "/PATH"); /* never a part of it */
}

void
rest__refuse_plain(const struct visitor *visitor)
{
    char head[HEAD_BYTES];
    struct diag diag = {0};
    struct rest_call call = {.services = visitor->services};
    struct buf answer = BUF_EMPTY;
    ssize_t size = recv(visitor->fd, head, sizeof(head) - 1, 0);
    head[MAX(size, 0)] = '\0';
    name_working_call(head, &diag);
    rest__set_error(&call, &diag);
    char *body = json_dumps(call.answer, JSON_COMPACT);
    ASSERT(body != NULL);
    buf_printf(&answer,
               "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nCache-Control: no-store\r\n"
               "Content-Type: application/json\r\nX-Content-Type-Options: nosniff\r\n"
               "Content-Length: %zu\r\n\r\n%s\n",
               strlen(body) + 1, body);
    (void)send(visitor->fd, answer.data, answer.size, MSG_NOSIGNAL); /* a new socket has room */
    shutdown(visitor->fd, SHUT_WR);
    buf_deinit(&answer);
    free(body);
    json_decref(call.answer);
}

ssize_t
rest__discard_plain(const struct visitor *visitor)
{
    char bytes[HEAD_BYTES];
    ssize_t size = recv(visitor->fd, bytes, sizeof(bytes), 0);
    if (size <= 0) {
        return size;
    }
    errno = EAGAIN;
    return -1;
}
