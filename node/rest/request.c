/* request.c: the way of a request: rate, route, body, origin, login, fields, handler.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/byte_order_mark.h"
#include "base/errors.h"
#include "base/long_texts.h"
#include "node/auth/login.h"
#include "node/rest/rest_internal.h"
#include "node/rest/sql_session.h"

#include <stdio.h>
#include <stdlib.h>

#define BODY_BYTES_MAX ((size_t)256 << 10)
#define LARGE_ANSWER_BYTES ((size_t)1 << 20)

struct request {
    struct rest *rest;
    const struct rest_port *port;
    struct MHD_Connection *connection;
    struct visitor *visitor;
    struct rest_call call;
    struct diag diag;
    struct thread thread;
    bool has_thread; /* that is not joined yet */
    bool has_run;
    bool is_too_large; /* a chunked body; its rest is dropped, until the deadline of a body */
    const char *path;  /* MHD's */
    enum rest_access place; /* that its thread needs */
    struct buf body;
};

/* ---- admission ---- */

static const char *
header(const struct request *request, const char *name)
{
    return MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, name);
}

static enum status
refuse(struct request *request, unsigned code, const char *sqlstate, const char *message,
       const char *hint)
{
    request->call.code = code;
    diag_fail(&request->diag, STATUS_INVALID, sqlstate, "%s", message);
    diag_hint(&request->diag, "%s", hint);
    return STATUS_INVALID;
}

/* False: the address has used up its rate. */
static bool
count_request(struct rest *rest, struct MHD_Connection *connection)
{
    struct throttle_source source = {.address = rest__address(connection)};
    int64_t now_ns = clock_monotonic_ns(rest->services->env.clock);
    bool allowed = throttle_allows(&rest->requests, source, now_ns);
    if (allowed) {
        throttle_count(&rest->requests, source, now_ns);
    }
    return allowed;
}

static const struct rest_route *
find_route(const struct rest_port *port, const char *method, const char *path)
{
    const struct rest_route *only = &port->only_route;
    if (only->path == NULL) {
        return rest__route(method, path);
    }
    return strcmp(only->path, path) == 0 && strcmp(only->method, method) == 0 ? only : NULL;
}

static enum status
refuse_large_body(struct request *request)
{
    request->call.error_code = "NET_MESSAGE_TOO_LARGE";
    return refuse(request, MHD_HTTP_CONTENT_TOO_LARGE, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "the body is too large", "Send 256 KiB at most.");
}

static enum status
refuse_route(struct request *request, const char *path)
{
    static const char *const methods[] = {"GET", "POST", "PUT", "DELETE"};
    char *allowed = request->call.allowed_methods, hint[64];
    for (size_t i = 0; i < ARRAY_SIZE(methods); i++) {
        size_t used = strlen(allowed);
        if (find_route(request->port, methods[i], path) != NULL) {
            snprintf(allowed + used, sizeof(request->call.allowed_methods) - used, "%s%s",
                     used > 0 ? ", " : "", methods[i]);
        }
    }
    if (allowed[0] == '\0') {
        return refuse(request, MHD_HTTP_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                      "no such resource",
                      request->port->only_route.path == NULL
                          ? REST_HINT
                          : "This port serves only a GET of [metrics] path.");
    }
    snprintf(hint, sizeof(hint), "Call it with %s.", allowed);
    request->call.error_code = "METHOD_NOT_ALLOWED";
    return refuse(request, MHD_HTTP_METHOD_NOT_ALLOWED, SQLSTATE_UNDEFINED_OBJECT,
                  "the resource has no such method", hint);
}

struct header_check {
    bool has_bad_name;
    unsigned credentials_count;
};

static enum MHD_Result
check_header(void *arg, enum MHD_ValueKind kind, const char *name, const char *text)
{
    static const char credentials[] = "Authorization";
    struct header_check *check = arg;
    UNUSED(kind);
    UNUSED(text);
    check->has_bad_name |= strpbrk(name, " \t:") != NULL;
    if (strncasecmp(name, credentials, sizeof(credentials) - 1) == 0) {
        char next = name[sizeof(credentials) - 1];
        check->credentials_count += next == '\0';
        check->has_bad_name |= next != '\0' && next != '-';
    }
    return MHD_YES;
}

/* MHD keeps a blank before the colon in the name, and appends a folded line to the name. Such a
 * header would be ignored, and a caller whose credentials are ignored acts as postgres. */
static enum status
check_headers(struct request *request)
{
    struct header_check check = {0};
    MHD_get_connection_values(request->connection, MHD_HEADER_KIND, check_header, &check);
    return !check.has_bad_name && check.credentials_count <= 1
               ? STATUS_OK
               : refuse(request, MHD_HTTP_BAD_REQUEST, SQLSTATE_INVALID_PARAMETER_VALUE,
                        "a header is malformed, or Authorization is given twice",
                        "Write each header on one line, without a blank before its colon.");
}

/* MHD splits the request's line in place, and takes a zero byte in it for the end of a part:
 * DELETE .../n1?<zero>dry_run=true would remove n1. Such a part ends before the next begins. */
static enum status
check_line(struct request *request, const char *method, const char *path, const char *version)
{
    const char *after_method = method + strlen(method) + 1;
    return after_method + strspn(after_method, " ") == path &&
                   request->visitor->target_end + 1 == version
               ? STATUS_OK
               : refuse(request, MHD_HTTP_BAD_REQUEST, SQLSTATE_INVALID_PARAMETER_VALUE,
                        "the first line of the request has a zero byte",
                        "Leave the zero byte out.");
}

static enum status
admit_head(struct request *request, const char *method, const char *path, const char *version)
{
    const char *length = header(request, "Content-Length");
    if (!count_request(request->rest, request->connection)) {
        request->call.error_code = "NET_RATE_LIMIT_EXCEEDED";
        return refuse(request, MHD_HTTP_TOO_MANY_REQUESTS, SQLSTATE_TOO_MANY_CONNECTIONS,
                      "too many requests", "See [server] api_requests_per_second.");
    }
    TRY(check_line(request, method, path, version));
    TRY(check_headers(request));
    if (length != NULL && strtoull(length, NULL, 10) > BODY_BYTES_MAX) {
        return refuse_large_body(request);
    }
    request->call.route =
        find_route(request->port, strcmp(method, "HEAD") == 0 ? "GET" : method, path);
    return request->call.route != NULL ? STATUS_OK : refuse_route(request, path);
}

/* STATUS_AGAIN: the login must be repeated where it may take long. */
static enum status
admit_caller(struct request *request, bool may_take_long)
{
    struct rest_call *call = &request->call;
    bool needs_login = rest__needs_login(call->route->access);
    if (!needs_login && request->port->only_route.path == NULL) {
        return STATUS_OK;
    }
    const char *hint =
        rest__foreign_page_hint(call->rest->services, request->connection, call->route);
    if (hint != NULL) {
        return refuse(request, MHD_HTTP_FORBIDDEN, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                      "the request may come from a foreign web page", hint);
    }
    if (needs_login) {
        call->code = rest__log_in(call, request->connection,
                                  may_take_long ? NULL : &request->place, &request->diag);
    }
    return call->code == MHD_HTTP_OK         ? STATUS_OK
           : call->code == MHD_HTTP_CONTINUE ? STATUS_AGAIN
                                             : STATUS_INVALID;
}

struct arguments {
    struct rest_call *call;
    size_t count; /* of those that are not ignored */
};

static enum MHD_Result
take_argument(void *arg, enum MHD_ValueKind kind, const char *name, const char *text)
{
    struct arguments *arguments = arg;
    struct rest_call *call = arguments->call;
    UNUSED(kind);
    if (!rest__ignores_field(call->route, name)) {
        arguments->count++;
        json_object_set_new(call->fields, name,
                            rest__query_value(call->route, name, text != NULL ? text : ""));
    }
    return MHD_YES;
}

static enum status
read_body(struct request *request)
{
    json_error_t error;
    if (MHD_get_connection_values(request->connection, MHD_GET_ARGUMENT_KIND, NULL, NULL) > 0) {
        return refuse(request, MHD_HTTP_BAD_REQUEST, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "this method takes no query string", "Give the fields as a JSON body.");
    }
    /* jansson overlooks a zero byte after a number, and then miscounts positions. */
    if (request->body.size > 0 && memchr(request->body.data, 0, request->body.size) != NULL) {
        return refuse(request, MHD_HTTP_BAD_REQUEST, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "the body has a zero byte", "Send JSON in UTF-8.");
    }
    size_t mark_size = byte_order_mark_size(buf_slice(&request->body));
    if (mark_size > 0) { /* JSON skips blanks, and positions stay as they are */
        memset(request->body.data, ' ', mark_size);
    }
    request->call.fields = request->body.size == 0
                               ? json_object()
                               : json_loadb((char *)request->body.data, request->body.size,
                                            JSON_REJECT_DUPLICATES, &error);
    if (request->call.fields != NULL) {
        return STATUS_OK;
    }
    bool overflows = json_error_code(&error) == json_error_numeric_overflow;
    enum status status = refuse(request, MHD_HTTP_BAD_REQUEST, SQLSTATE_INVALID_PARAMETER_VALUE,
                                overflows ? "a number in the body is too large"
                                          : "the body is not a JSON object",
                                overflows ? "Write that parameter as a string." : REST_HINT);
    diag_detail(&request->diag, "Line %d, column %d: %s.", error.line, error.column,
                error.text);
    return status;
}

static enum status
read_query_string(struct request *request)
{
    if (request->body.size > 0) {
        return refuse(request, MHD_HTTP_BAD_REQUEST, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "this method takes no body", "Give the fields in the query string.");
    }
    request->call.fields = json_object();
    struct arguments arguments = {.call = &request->call};
    MHD_get_connection_values(request->connection, MHD_GET_ARGUMENT_KIND, take_argument,
                              &arguments);
    const char *in_path = rest__path_field(request->call.route);
    if (arguments.count != json_object_size(request->call.fields) ||
        (in_path != NULL && json_object_get(request->call.fields, in_path) != NULL)) {
        return refuse(request, MHD_HTTP_BAD_REQUEST, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "a field is given twice, or its name is not UTF-8",
                      "Give each field once.");
    }
    return STATUS_OK;
}

/* Fields in the wrong place are refused: an ignored `dry_run` would change the cluster. */
static enum status
read_fields(struct request *request)
{
    TRY(rest__has_body(request->call.route) ? read_body(request) : read_query_string(request));
    const char *name = rest__path_field(request->call.route);
    if (name != NULL) {
        json_object_set_new(request->call.fields, name,
                            rest__string(strrchr(request->path, '/') + 1));
    }
    return STATUS_OK;
}

static enum status
admit(struct request *request, bool may_take_long)
{
    TRY(admit_caller(request, may_take_long));
    TRY(read_fields(request));
    TRY(rest__check_fields(request->call.route, request->call.fields, &request->diag));
    rest__keep_values(request->call.route, request->call.fields, buf_slice(&request->body));
    return STATUS_OK;
}

/* ---- the handler ---- */

/* Records who made a call that changes the node or the cluster, and from where. The fields are
 * left out, because they may hold secrets. */
static void
audit_call(const struct rest_call *call, const char *status)
{
    const struct rest_route *route = call->route;
    char host[INET6_ADDRSTRLEN], detail[DIAG_TEXT_MAX];
    struct address address = address_of_socket((const struct sockaddr *)&call->caller_address);
    bool is_refusal = call->role_id == 0 && strcmp(status, "ok") != 0;
    enum refusal_kind kind = strcmp(status, SQLSTATE_INSUFFICIENT_PRIVILEGE) == 0
                                 ? REFUSAL_OF_CREDENTIALS
                                 : REFUSAL_OTHER;
    if (is_refusal && !logins_may_record(call->rest->of.logins, kind, address)) {
        return;
    }
    address_format(address, host);
    snprintf(detail, sizeof(detail), "%s %s%s", route->method, route->path,
             rest_flag(call, "dry_run") ? " (dry run)" : "");
    audit_write(call->services->audit,
                &(struct audit_event){.action = "rest",
                                      .status = status,
                                      .user = call->role_id != 0 ? call->user : NULL,
                                      .address = host,
                                      .detail = detail,
                                      .is_refusal = is_refusal});
}

static void
run_handler(struct request *request)
{
    const struct rest_route *route = request->call.route;
    struct long_texts texts;
    long_texts_begin(&texts);
    enum status status = route->handler(&request->call, &request->diag);
    if (status != STATUS_OK) {
        rest__set_error(&request->call, &request->diag);
    }
    long_texts_end(&texts);
    if ((route->access == REST_SUPERUSER || route->access == REST_KEY_HOLDER) &&
        strcmp(route->method, "GET") != 0) {
        audit_call(&request->call, status == STATUS_OK ? "ok" : request->diag.sqlstate);
    }
    rest_sql_close(&request->call);
}

static void
resume(struct request *request)
{
    struct visitors *visitors = &request->rest->visitors;
    visitors_end_call(visitors, request->visitor);
    MHD_resume_connection(request->connection);
    atomic_fetch_sub(&visitors->running_count, 1);
}

static enum status
refuse_without_place(struct request *request)
{
    return refuse(request, MHD_HTTP_SERVICE_UNAVAILABLE, SQLSTATE_TOO_MANY_CONNECTIONS,
                  "the node takes no further call of this caller now",
                  "Try again when other calls have ended.");
}

static enum status
admit_on_thread(struct request *request)
{
    TRY(admit(request, true));
    return visitors_note_login(&request->rest->visitors, request->visitor)
               ? STATUS_OK
               : refuse_without_place(request);
}

static void
run_and_resume(void *arg)
{
    struct request *request = arg;
    if (request->call.code != MHD_HTTP_CONTINUE || admit_on_thread(request) == STATUS_OK) {
        run_handler(request);
    } else {
        rest__set_error(&request->call, &request->diag);
    }
    resume(request);
}

/* STATUS_AGAIN: the connection is suspended, and MHD calls again when the answer is there. */
static enum status
start_thread(struct request *request)
{
    if (!visitors_begin_call(&request->rest->visitors, request->visitor, &request->call,
                             request->place)) {
        return refuse_without_place(request);
    }
    MHD_suspend_connection(request->connection);
    request->has_thread = thread_start(&request->thread, THREAD_HTTP, "rest call",
                                       run_and_resume, request, &request->diag) == STATUS_OK;
    if (!request->has_thread) {
        rest__set_error(&request->call, &request->diag);
        resume(request);
    }
    return STATUS_AGAIN;
}

static void
join_thread(struct request *request)
{
    if (request->has_thread) {
        thread_join(&request->thread);
        request->has_thread = false;
    }
}

static enum status
run(struct request *request, const char *path)
{
    request->has_run = true;
    request->path = path;
    if (request->is_too_large) {
        return refuse_large_body(request);
    }
    request->place = request->call.route->access;
    enum status status = admit(request, false);
    if (status == STATUS_AGAIN || (status == STATUS_OK && request->place != REST_ANYBODY)) {
        return start_thread(request);
    }
    TRY(status);
    run_handler(request);
    return STATUS_OK;
}

/* ---- MHD's callbacks ---- */

static struct request *
request_new(const struct rest_port *port, struct MHD_Connection *connection)
{
    struct rest *rest = port->rest;
    struct request *request = calloc(1, sizeof(*request));
    ASSERT(request != NULL);
    request->rest = rest;
    request->port = port;
    request->connection = connection;
    request->visitor =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    request->call.rest = rest;
    request->call.services = rest->services;
    request->call.code = MHD_HTTP_OK;
    request->call.caller_fd = request->visitor->fd;
    socklen_t size = sizeof(request->call.caller_address);
    (void)getpeername(request->visitor->fd, (struct sockaddr *)&request->call.caller_address,
                      &size);
    waiter_init(&request->call.waiter);
    return request;
}

static enum MHD_Result
send_error(struct request *request)
{
    rest__set_error(&request->call, &request->diag);
    return rest__send(&request->call, request->connection);
}

/* MHD calls this before it takes the URL apart. */
void *
rest__note_target(void *arg, const char *target, struct MHD_Connection *connection)
{
    struct visitor *visitor =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    UNUSED(arg);
    visitor->target_end = target != NULL ? target + strlen(target) : NULL;
    return NULL;
}

/* MHD calls this for the head, for each piece of the body, at its end, and after resume(). */
enum MHD_Result
rest__handle(void *port, struct MHD_Connection *connection, const char *url, const char *method,
             const char *version, const char *upload, size_t *upload_size, void **state)
{
    struct request *request = *state;
    if (request == NULL) {
        request = *state = request_new(port, connection);
        visitors_await(&request->rest->visitors, request->visitor);
        return admit_head(request, method, url, version) == STATUS_OK ? MHD_YES
                                                                      : send_error(request);
    }
    if (*upload_size > 0) {
        request->is_too_large |= *upload_size > BODY_BYTES_MAX - request->body.size;
        buf_append(&request->body, upload, request->is_too_large ? 0 : *upload_size);
        *upload_size = 0;
        return MHD_YES;
    }
    enum status status = request->has_run ? STATUS_OK : run(request, url);
    if (status != STATUS_OK) {
        return status == STATUS_AGAIN ? MHD_YES : send_error(request);
    }
    join_thread(request);
    enum MHD_Result result = rest__send(&request->call, connection);
    /* A large answer keeps its place until it is read, or slow readers could fill memory. */
    if ((request->call.text != NULL ? strlen(request->call.text) : request->call.bytes.size) <=
        LARGE_ANSWER_BYTES) {
        visitors_await(&request->rest->visitors, request->visitor);
    }
    return result;
}

void
rest__request_ended(void *arg, struct MHD_Connection *connection, void **state,
                    enum MHD_RequestTerminationCode code)
{
    struct request *request = *state;
    UNUSED(arg);
    UNUSED(connection);
    UNUSED(code);
    if (request != NULL) {
        join_thread(request);
        visitors_await(&request->rest->visitors, request->visitor);
        json_decref(request->call.fields);
        json_decref(request->call.answer);
        free(request->call.text);
        buf_deinit(&request->call.bytes);
        buf_deinit(&request->body);
        waiter_deinit(&request->call.waiter);
        free(request);
        *state = NULL;
    }
}
