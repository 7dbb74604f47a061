/* request.c: the way of a request: rate, route, body, origin, login, fields, handler.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"
#include "node/rest/sql_session.h"

#include <stdio.h>
#include <stdlib.h>

#define BODY_BYTES_MAX ((size_t)256 << 10)
#define RUNNING_MAX 24U
#define RUNNING_RESERVED 8U /* of them: statements of any role must not keep a switchover out */
#define LARGE_ANSWER_BYTES ((size_t)1 << 20)

struct request {
    struct rest *rest;
    struct MHD_Connection *connection;
    struct visitor *visitor;
    struct rest_call call;
    struct diag diag;
    struct thread thread;
    bool has_thread; /* that is not joined yet */
    bool has_run;
    bool has_large_answer; /* counted in large_answer_count */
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
    int64_t now_ns = clock_monotonic_ns(rest->node->env.clock);
    bool allowed = throttle_allows(&rest->requests, source, now_ns);
    if (allowed) {
        throttle_count(&rest->requests, source, now_ns);
    }
    return allowed;
}

static enum status
admit_head(struct request *request, const char *method, const char *path)
{
    const char *length = header(request, "Content-Length");
    if (!count_request(request->rest, request->connection)) {
        request->call.error_code = "NET_RATE_LIMIT_EXCEEDED";
        return refuse(request, MHD_HTTP_TOO_MANY_REQUESTS, SQLSTATE_TOO_MANY_CONNECTIONS,
                      "too many requests", "See [server] api_requests_per_second.");
    }
    if (length != NULL && strtoull(length, NULL, 10) > BODY_BYTES_MAX) {
        request->call.error_code = "NET_MESSAGE_TOO_LARGE";
        return refuse(request, MHD_HTTP_CONTENT_TOO_LARGE, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "the body is too large", "Send 256 KiB at most.");
    }
    request->call.route = rest__route(strcmp(method, "HEAD") == 0 ? "GET" : method, path);
    if (request->call.route == NULL) {
        bool is_known = rest__route(NULL, path) != NULL;
        return refuse(request, is_known ? MHD_HTTP_METHOD_NOT_ALLOWED : MHD_HTTP_NOT_FOUND,
                      SQLSTATE_UNDEFINED_OBJECT,
                      is_known ? "the resource has no such method" : "no such resource",
                      REST_HINT);
    }
    return STATUS_OK;
}

static enum status
admit_caller(struct request *request)
{
    struct rest_call *call = &request->call;
    if (!rest__needs_login(request->call.route->access)) {
        return STATUS_OK;
    }
    const char *hint = rest__foreign_page_hint(call->node, request->connection,
                                               rest__has_body(request->call.route));
    if (hint != NULL) {
        return refuse(request, MHD_HTTP_FORBIDDEN, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                      "the request may come from a foreign web page", hint);
    }
    call->code =
        rest__log_in(call, request->connection, request->call.route->access, &request->diag);
    return call->code == MHD_HTTP_OK ? STATUS_OK : STATUS_INVALID;
}

static enum MHD_Result
take_argument(void *arg, enum MHD_ValueKind kind, const char *name, const char *text)
{
    struct request *request = arg;
    UNUSED(kind);
    json_object_set_new(request->call.fields, name,
                        rest__query_value(request->call.route, name, text != NULL ? text : ""));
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
    request->call.fields = request->body.size == 0
                               ? json_object()
                               : json_loadb((char *)request->body.data, request->body.size,
                                            JSON_REJECT_DUPLICATES, &error);
    if (request->call.fields != NULL) {
        return STATUS_OK;
    }
    enum status status = refuse(request, MHD_HTTP_BAD_REQUEST, SQLSTATE_INVALID_PARAMETER_VALUE,
                                "the body is not a JSON object", REST_HINT);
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
    MHD_get_connection_values(request->connection, MHD_GET_ARGUMENT_KIND, take_argument,
                              request);
    return STATUS_OK;
}

/* Fields in the wrong place are refused: an ignored `dry_run` would change the cluster. */
static enum status
read_fields(struct request *request, const char *path)
{
    TRY(rest__has_body(request->call.route) ? read_body(request) : read_query_string(request));
    const char *name = rest__path_field(request->call.route);
    if (name != NULL) {
        json_object_set_new(request->call.fields, name, rest__string(strrchr(path, '/') + 1));
    }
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
    address_format(address_of_socket((const struct sockaddr *)&call->caller_address), host);
    snprintf(detail, sizeof(detail), "%s %s%s", route->method, route->path,
             rest_flag(call, "dry_run") ? " (dry run)" : "");
    audit_write(call->node->audit,
                &(struct audit_event){.action = "rest",
                                      .status = status,
                                      .user = call->role_id != 0 ? call->user : NULL,
                                      .address = host,
                                      .detail = detail});
}

static void
run_handler(struct request *request)
{
    const struct rest_route *route = request->call.route;
    enum status status = route->handler(&request->call, &request->diag);
    if (status != STATUS_OK) {
        rest__set_error(&request->call, &request->diag);
    }
    if ((route->access == REST_SUPERUSER || route->access == REST_KEY_HOLDER) &&
        strcmp(route->method, "GET") != 0) {
        audit_call(&request->call, status == STATUS_OK ? "ok" : request->diag.sqlstate);
    }
    rest_sql_close(&request->call);
}

static void
resume(struct request *request)
{
    struct rest *rest = request->rest;
    mutex_lock(&rest->mu);
    request->visitor->running = NULL;
    mutex_unlock(&rest->mu);
    MHD_resume_connection(request->connection);
    atomic_fetch_sub(&rest->running_count, 1);
}

static void
run_and_resume(void *request)
{
    run_handler(request);
    resume(request);
}

/* STATUS_AGAIN: the connection is suspended, and MHD calls again when the answer is there. */
static enum status
start_thread(struct request *request)
{
    struct rest *rest = request->rest;
    /* A large answer keeps its place until it is read, or slow readers could fill memory. */
    unsigned withheld = request->call.route->access == REST_ROLE
                            ? RUNNING_RESERVED + atomic_load(&rest->large_answer_count)
                            : 0;
    mutex_lock(&rest->mu);
    bool has_room =
        !rest->stopping && atomic_load(&rest->running_count) + withheld < RUNNING_MAX;
    if (has_room) {
        atomic_fetch_add(&rest->running_count, 1);
        request->visitor->running = &request->call;
    }
    mutex_unlock(&rest->mu);
    if (!has_room) {
        return refuse(request, MHD_HTTP_SERVICE_UNAVAILABLE, SQLSTATE_TOO_MANY_CONNECTIONS,
                      "the node takes no further call now", "Try again later.");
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
    TRY(admit_caller(request));
    TRY(read_fields(request, path));
    TRY(rest__check_fields(request->call.route, request->call.fields, &request->diag));
    if (request->call.route->access != REST_ANYBODY) {
        return start_thread(request);
    }
    run_handler(request);
    return STATUS_OK;
}

/* ---- MHD's callbacks ---- */

static struct request *
request_new(struct rest *rest, struct MHD_Connection *connection)
{
    struct request *request = calloc(1, sizeof(*request));
    ASSERT(request != NULL);
    request->rest = rest;
    request->connection = connection;
    request->visitor =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    request->call.node = rest->node;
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

/* MHD calls this for the head, for each piece of the body, at its end, and after resume(). */
enum MHD_Result
rest__handle(void *rest, struct MHD_Connection *connection, const char *url, const char *method,
             const char *version, const char *upload, size_t *upload_size, void **state)
{
    struct request *request = *state;
    UNUSED(version);
    if (request == NULL) {
        request = *state = request_new(rest, connection);
        return admit_head(request, method, url) == STATUS_OK ? MHD_YES : send_error(request);
    }
    if (*upload_size > BODY_BYTES_MAX - request->body.size) {
        return MHD_NO;
    }
    if (*upload_size > 0) {
        buf_append(&request->body, upload, *upload_size);
        *upload_size = 0;
        return MHD_YES;
    }
    enum status status = request->has_run ? STATUS_OK : run(request, url);
    if (status != STATUS_OK) {
        return status == STATUS_AGAIN ? MHD_YES : send_error(request);
    }
    join_thread(request);
    enum MHD_Result result = rest__send(&request->call, connection);
    if (request->call.text != NULL && strlen(request->call.text) > LARGE_ANSWER_BYTES) {
        request->has_large_answer = true;
        atomic_fetch_add(&request->rest->large_answer_count, 1);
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
        atomic_fetch_sub(&request->rest->large_answer_count, request->has_large_answer);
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
