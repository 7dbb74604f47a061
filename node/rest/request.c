/* request.c: the way of a request: rate, route, body, origin, login, fields, handler.
 *
 * Rules may trust this machine, and a browser may hold credentials, so a foreign web page must
 * not be able to make a superuser's call. A body must say application/json, which browsers do
 * not send to strangers unasked, and there must be no Origin. On loopback without TLS the Host
 * must be this machine, against DNS rebinding.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"

#include <stdio.h>
#include <stdlib.h>

#define BODY_BYTES_MAX ((size_t)4096)
#define RUNNING_MAX 16U

struct request {
    struct rest *rest;
    struct MHD_Connection *connection;
    struct visitor *visitor;
    const struct rest_route *route;
    struct rest_call call;
    struct diag diag;
    struct thread thread;
    bool has_thread; /* that is not joined yet */
    bool has_run;
    size_t body_size;
    char body[BODY_BYTES_MAX];
};

/* ---- admission ---- */

static const char *
header(const struct request *request, const char *name)
{
    return MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, name);
}

static bool
has_body(const struct request *request)
{
    return strcmp(request->route->method, "GET") != 0;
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

/* "Host: NAME[:PORT]" of this machine. */
static bool
is_own_name(const char *host)
{
    char name[64];
    if (host == NULL) {
        return false;
    }
    if (strncmp(host, "[::1]", 5) == 0) {
        return host[5] == '\0' || host[5] == ':';
    }
    snprintf(name, sizeof(name), "%s", host);
    name[strcspn(name, ":")] = '\0';
    return settings_is_loopback(name);
}

static bool
is_from_a_page(const struct request *request)
{
    const struct settings *settings = &request->call.node->settings;
    bool checks_host =
        !settings->tls_enabled && settings_is_loopback(settings->server_listen_host);
    const char *type = header(request, "Content-Type");
    return (has_body(request) &&
            (type == NULL || strncasecmp(type, "application/json", 16) != 0)) ||
           header(request, "Origin") != NULL ||
           (checks_host && !is_own_name(header(request, "Host")));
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
        return refuse(request, MHD_HTTP_TOO_MANY_REQUESTS, SQLSTATE_TOO_MANY_CONNECTIONS,
                      "too many requests", "See [server] api_requests_per_second.");
    }
    if (length != NULL && strtoull(length, NULL, 10) > BODY_BYTES_MAX) {
        return refuse(request, MHD_HTTP_CONTENT_TOO_LARGE, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "the body is too large", "Send 4096 bytes at most.");
    }
    request->route = rest__route(strcmp(method, "HEAD") == 0 ? "GET" : method, path);
    if (request->route == NULL) {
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
    if (request->route->access != REST_SUPERUSER) {
        return STATUS_OK;
    }
    if (is_from_a_page(request)) {
        return refuse(
            request, MHD_HTTP_FORBIDDEN, SQLSTATE_INSUFFICIENT_PRIVILEGE,
            "the request may come from a web page",
            "Send Content-Type: application/json, no Origin, and a Host that is this machine.");
    }
    call->code =
        rest__admit_superuser(call->node, request->connection, call->user, &request->diag);
    return call->code == MHD_HTTP_OK ? STATUS_OK : STATUS_INVALID;
}

static enum MHD_Result
take_argument(void *arg, enum MHD_ValueKind kind, const char *name, const char *text)
{
    struct request *request = arg;
    UNUSED(kind);
    json_object_set_new(request->call.fields, name,
                        rest__query_value(request->route, name, text != NULL ? text : ""));
    return MHD_YES;
}

static enum status
read_fields(struct request *request)
{
    request->call.fields =
        has_body(request) && request->body_size > 0
            ? json_loadb(request->body, request->body_size, JSON_REJECT_DUPLICATES, NULL)
            : json_object();
    if (!has_body(request)) {
        MHD_get_connection_values(request->connection, MHD_GET_ARGUMENT_KIND, take_argument,
                                  request);
    }
    return rest__check_fields(request->route, request->call.fields, &request->diag);
}

/* ---- the handler ---- */

static void
run_handler(struct request *request)
{
    if (request->route->handler(&request->call, &request->diag) != STATUS_OK) {
        rest__set_error(&request->call, &request->diag);
    }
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
    mutex_lock(&rest->mu);
    bool has_room = !rest->stopping && atomic_load(&rest->running_count) < RUNNING_MAX;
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
run(struct request *request)
{
    request->has_run = true;
    TRY(admit_caller(request));
    TRY(read_fields(request));
    if (request->route->access != REST_ANYBODY) {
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
    if (*upload_size > BODY_BYTES_MAX - request->body_size) {
        return MHD_NO;
    }
    if (*upload_size > 0) {
        memcpy(request->body + request->body_size, upload, *upload_size);
        request->body_size += *upload_size;
        *upload_size = 0;
        return MHD_YES;
    }
    enum status status = request->has_run ? STATUS_OK : run(request);
    if (status != STATUS_OK) {
        return status == STATUS_AGAIN ? MHD_YES : send_error(request);
    }
    join_thread(request);
    return rest__send(&request->call, connection);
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
        json_decref(request->call.fields);
        json_decref(request->call.answer);
        free(request->call.text);
        buf_deinit(&request->call.bytes);
        waiter_deinit(&request->call.waiter);
        free(request);
        *state = NULL;
    }
}
