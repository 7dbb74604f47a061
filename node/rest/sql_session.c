/* sql_session.c: the frontend's side of the protocol; see sql_session.h.
 *
 *   start-up --> ReadyForQuery
 *   Parse Bind Describe Execute Flush --> rows, CommandComplete;  Sync --> ReadyForQuery
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/sql_session.h"
#include "base/errors.h"
#include "node/client/client.h"
#include "node/client/frontend.h"
#include "node/rest/rest_internal.h"
#include "node/rest/sql_result.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#define READ_BYTES ((size_t)16 << 10)
#define CANCEL_LOOK_MS 50 /* how soon a stop of the node is noticed */

struct rest_session {
    int fd;
    struct buf in, out;
    uint32_t pid, secret; /* for a cancel */
    bool in_block;
};

/* ---- bytes ---- */

static enum status
await_socket(struct rest_call *call, short events, struct diag *diag)
{
    struct pollfd watched[] = {{.fd = call->session->fd, .events = events},
                               {.fd = call->caller_fd, .events = POLLRDHUP}};
    while (watched[0].revents == 0) {
        if (poll(watched, ARRAY_SIZE(watched), CANCEL_LOOK_MS) < 0 && errno != EINTR) {
            return diag_errno(diag, errno, "wait for the session");
        }
        if (watched[1].revents != 0) {
            waiter_cancel(&call->waiter);
        }
        if (waiter_cancelled(&call->waiter)) {
            return waiter_report_cancel(&call->waiter, diag);
        }
    }
    return STATUS_OK;
}

/* If the node has closed the session, the next read finds the reason. */
static enum status
send_out(struct rest_call *call, struct diag *diag)
{
    struct buf *out = &call->session->out;
    while (out->size > 0) {
        TRY(await_socket(call, POLLOUT, diag));
        ssize_t sent = send(call->session->fd, out->data, out->size, MSG_NOSIGNAL);
        if (sent >= 0) {
            buf_consume(out, (size_t)sent);
        } else if (errno != EAGAIN && errno != EINTR) {
            buf_clear(out);
        }
    }
    return STATUS_OK;
}

static enum status
receive(struct rest_call *call, struct diag *diag)
{
    struct buf *in = &call->session->in;
    if (in->size > REST_SQL_RESULT_BYTES_MAX) {
        return rest__result_too_large(diag);
    }
    TRY(await_socket(call, POLLIN, diag));
    ssize_t got = recv(call->session->fd, buf_reserve(in, READ_BYTES), READ_BYTES, 0);
    if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR)) {
        return diag_fail(diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE, "the session has ended");
    }
    in->size += (size_t)MAX(got, 0);
    return STATUS_OK;
}

/* ---- messages ---- */

static enum status
take_message(struct rest_session *session, const struct wire_message *message,
             struct result_builder *result, struct diag *diag)
{
    struct reader body = reader_make(message->body);
    if (message->type == 'K') {
        session->pid = read_be32(&body);
        session->secret = read_be32(&body);
    } else if (message->type == 'Z') {
        session->in_block = read_u8(&body) != SQL_TXN_IDLE;
    }
    return rest__result_take(result, message, diag);
}

/* Sends what was written, and takes the answers up to one of the message types in `last`. */
static enum status
exchange(struct rest_call *call, const char *last, struct result_builder *result,
         struct diag *diag)
{
    struct rest_session *session = call->session;
    TRY(send_out(call, diag));
    for (;;) {
        struct wire_message message;
        size_t size = 0;
        enum status status = wire_read(buf_slice(&session->in), false, &message, &size, diag);
        if (status == STATUS_AGAIN) {
            TRY(receive(call, diag));
            continue;
        }
        TRY(status);
        TRY(take_message(session, &message, result, diag));
        buf_consume(&session->in, size);
        if (strchr(last, message.type) != NULL) {
            return STATUS_OK;
        }
    }
}

/* A string as its text, and any other value as its JSON text. The caller frees it. */
static char *
text_of(const json_t *value)
{
    char *text =
        json_is_string(value)
            ? strdup(json_string_value(value))
            : json_dumps(value, JSON_ENCODE_ANY | JSON_REAL_PRECISION(REST_REAL_DIGITS));
    ASSERT(text != NULL);
    return text;
}

/* In `options` a backslash takes the meaning of a blank away. */
static void
write_escaped(struct buf *out, const char *text)
{
    for (; *text != '\0'; text++) {
        if (strchr(" \t\n\\", *text) != NULL) {
            buf_u8(out, '\\');
        }
        buf_u8(out, (uint8_t)*text);
    }
}

/* Settings go into `options`, where a name such as "user" has no meaning of its own. */
static void
write_startup(struct buf *out, const struct rest_call *call)
{
    const char *const texts[] = {
        "user",          call->user,        "database", call->database, "application_name",
        "rusty-db-rest", "client_encoding", "UTF8",     "options"};
    buf_be32(out, 0);
    buf_be32(out, WIRE_PROTOCOL_3);
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        wire_cstring(out, texts[i]);
    }
    for (void *at = json_object_iter(call->settings); at != NULL;
         at = json_object_iter_next(call->settings, at)) {
        char *value = text_of(json_object_iter_value(at));
        buf_append_text(out, " -c ");
        write_escaped(out, json_object_iter_key(at));
        buf_u8(out, '=');
        write_escaped(out, value);
        free(value);
    }
    buf_be16(out, 0); /* the ends of the options and of the list */
    put_be32(out->data, (uint32_t)out->size);
}

static void
write_parameter(struct buf *out, const json_t *value)
{
    if (json_is_null(value)) {
        buf_be32(out, UINT32_MAX);
        return;
    }
    char *text = text_of(value);
    buf_be32(out, (uint32_t)strlen(text));
    buf_append_text(out, text);
    free(text);
}

/* Statement and portal are the unnamed ones, and all formats are text. */
static void
write_statement(struct buf *out, const char *text, const json_t *params)
{
    size_t start = wire_begin(out, 'P');
    wire_cstring(out, "");
    wire_cstring(out, text);
    buf_be16(out, 0);
    wire_end(out, start);

    start = wire_begin(out, 'B');
    wire_cstring(out, "");
    wire_cstring(out, "");
    buf_be16(out, 0);
    buf_be16(out, (uint16_t)json_array_size(params));
    for (size_t i = 0; i < json_array_size(params); i++) {
        write_parameter(out, json_array_get(params, i));
    }
    buf_be16(out, 0);
    wire_end(out, start);

    start = wire_begin(out, 'D');
    wire_cstring(out, "P");
    wire_end(out, start);

    start = wire_begin(out, 'E');
    wire_cstring(out, "");
    buf_be32(out, 0);
    wire_end(out, start);
    wire_empty(out, 'H');
}

/* ---- the session ---- */

static enum status
open_session(struct rest_call *call, struct result_builder *result, struct diag *diag)
{
    ASSERT(call->role_id != 0);
    struct stream *stream = NULL;
    int fd = -1;
    TRY(net_system_pair(&call->caller_address, &stream, &fd, diag));
    call->session = calloc(1, sizeof(*call->session));
    ASSERT(call->session != NULL);
    call->session->fd = fd;
    frontend_adopt(call->rest->of.frontend, stream, call->role_id, &call->waiter);
    write_startup(&call->session->out, call);
    return exchange(call, "Z", result, diag);
}

static enum status
run(struct rest_call *call, const char *text, const json_t *params,
    struct result_builder *result, struct diag *diag)
{
    if (json_array_size(params) > UINT16_MAX) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_ARGUMENTS,
                         "a statement takes %d parameters at most", UINT16_MAX);
    }
    if (call->session == NULL) {
        TRY(open_session(call, result, diag));
    }
    write_statement(&call->session->out, text, params);
    TRY(exchange(call, "CI", result, diag));
    wire_empty(&call->session->out, 'S');
    return exchange(call, "Z", result, diag);
}

enum status
rest_sql(struct rest_call *call, const char *text, json_t *params, json_t **result_out,
         struct diag *diag)
{
    struct result_builder result;
    rest__result_init(&result);
    enum status status = run(call, text, params, &result, diag);
    *result_out = status == STATUS_OK ? rest__result_finish(&result) : NULL;
    rest__result_deinit(&result);
    if (status != STATUS_OK) {
        rest_sql_close(call);
    }
    return status;
}

enum status
rest_sql_rows(struct rest_call *call, const char *text, json_t *params, json_t **rows_out,
              struct diag *diag)
{
    json_t *result = NULL;
    *rows_out = NULL;
    TRY(rest_sql(call, text, params, &result, diag));
    *rows_out = rest__result_objects(result);
    json_decref(result);
    return STATUS_OK;
}

bool
rest_sql_in_block(const struct rest_call *call)
{
    return call->session != NULL && call->session->in_block;
}

void
rest_sql_close(struct rest_call *call)
{
    struct rest_session *session = call->session;
    if (session != NULL) {
        frontend_cancel(call->rest->of.frontend, session->pid, session->secret);
        close(session->fd);
        buf_deinit(&session->in);
        buf_deinit(&session->out);
        free(session);
        call->session = NULL;
    }
}
