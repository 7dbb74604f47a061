/* rest.c: HTTP: load balancers' /primary and /replica, /api/v1/health, and the switchover.
 *
 * Somebody is always answered: a switchover occupies one of two threads, a second one is
 * refused; and who comes when many connections are open takes the place of the oldest one.
 *
 * A POST needs a superuser. Rules may trust this machine, and a browser may hold credentials,
 * so a web page must not be able to send one: a POST says application/json, which browsers do
 * not send to strangers unasked, and has no Origin. On loopback without TLS its Host must be
 * this machine.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/rest.h"
#include "base/errors.h"
#include "node/rest/rest_internal.h"

#include <jansson.h>
#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>

#define UPLOAD_BYTES_MAX ((size_t)4096)

#define VISITORS_MAX 64U
#define DRAIN_SECONDS_MAX 60

/* An open connection; MHD's socket context. */
struct visitor {
    struct list link;
    int fd;
    struct rest_certificate *certificate; /* NULL without TLS */
    bool stays;                           /* guarded by mu: a switchover runs for it */
};

struct rest {
    struct node *node;
    struct MHD_Daemon *daemon;
    struct throttle requests;
    struct mutex mu;
    struct rest_certificate *certificate; /* guarded by mu; NULL without TLS */
    struct list visitors;                 /* guarded by mu; oldest first */
    unsigned visitor_count;               /* guarded by mu */
};

/* ---- connections ---- */

/* Under mu. */
static void
turn_out_oldest(struct rest *rest)
{
    LIST_EACH(link, &rest->visitors)
    {
        struct visitor *visitor = LIST_ITEM(link, struct visitor, link);
        if (!visitor->stays) {
            shutdown(visitor->fd, SHUT_RDWR); /* MHD notices, and closes it */
            list_remove(&visitor->link);
            list_init(&visitor->link);
            return;
        }
    }
}

/* MHD_NotifyConnectionCallback: a connection has begun, or is about to be closed. */
static void
note_visitor(void *arg, struct MHD_Connection *connection, void **context,
             enum MHD_ConnectionNotificationCode what)
{
    struct rest *rest = arg;
    struct visitor *visitor = *context;
    mutex_lock(&rest->mu);
    if (what == MHD_CONNECTION_NOTIFY_STARTED) {
        visitor = *context = calloc(1, sizeof(*visitor));
        ASSERT(visitor != NULL);
        visitor->fd =
            MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
        visitor->certificate = rest->certificate;
        if (visitor->certificate != NULL) {
            rest__certificate_use(visitor->certificate, connection);
        }
        list_push_back(&rest->visitors, &visitor->link);
        if (++rest->visitor_count > VISITORS_MAX) {
            turn_out_oldest(rest);
        }
    } else {
        list_remove(&visitor->link);
        rest->visitor_count--;
        rest__certificate_unref(visitor->certificate);
        free(visitor);
    }
    mutex_unlock(&rest->mu);
}

static void
stay(struct rest *rest, struct MHD_Connection *connection)
{
    struct visitor *visitor =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    mutex_lock(&rest->mu);
    visitor->stays = true;
    mutex_unlock(&rest->mu);
    MHD_set_connection_option(connection, MHD_CONNECTION_OPTION_TIMEOUT,
                              2U * DRAIN_SECONDS_MAX);
}

/* ---- answers ---- */

static enum MHD_Result
answer(struct MHD_Connection *connection, unsigned code, const char *json)
{
    struct MHD_Response *response = MHD_create_response_from_buffer(
        strlen(json), (void *)(uintptr_t)json, MHD_RESPMEM_MUST_COPY);
    if (response == NULL) {
        return MHD_NO;
    }
    MHD_add_response_header(response, "Content-Type", "application/json");
    if (code == MHD_HTTP_UNAUTHORIZED) {
        MHD_add_response_header(response, "WWW-Authenticate", "Basic realm=\"RustyDB\"");
    }
    enum MHD_Result result = MHD_queue_response(connection, code, response);
    MHD_destroy_response(response);
    return result;
}

static enum MHD_Result
answer_message(struct MHD_Connection *connection, unsigned code, const char *message)
{
    json_t *json = json_pack("{s:s}", "message", message); /* NULL unless it is UTF-8 */
    char *text = json_dumps(json, 0);
    enum MHD_Result result = answer(connection, code, text != NULL ? text : "{}");
    free(text);
    json_decref(json);
    return result;
}

static enum MHD_Result
answer_role(struct node *node, struct MHD_Connection *connection, bool primary_wanted)
{
    bool primary = node_is_primary(node) && sql_engine_ready(node->engine);
    bool replica = !node_is_primary(node) && strcmp(node_own_health(node), "healthy") == 0 &&
                   sql_engine_ready(node->engine) && node_has_caught_up(node);
    return answer(connection,
                  (primary_wanted ? primary : replica) ? MHD_HTTP_OK
                                                       : MHD_HTTP_SERVICE_UNAVAILABLE,
                  primary ? "{\"role\":\"primary\"}\n" : "{\"role\":\"standby\"}\n");
}

static enum MHD_Result
answer_health(struct node *node, struct MHD_Connection *connection)
{
    char json[160];
    const char *status = store_damaged(node->store) ? "unhealthy"
                         : !sql_engine_ready(node->engine) || !node_has_caught_up(node)
                             ? "degraded"
                             : node_own_health(node);
    long long uptime = (clock_monotonic_ns(node->env.clock) - node->started_ns) / 1000000000;
    snprintf(json, sizeof(json),
             "{\"status\":\"%s\",\"version\":\"%s\",\"uptime_seconds\":%lld}\n", status,
             RUSTYDB_VERSION, uptime);
    return answer(connection, status[0] == 'u' ? MHD_HTTP_SERVICE_UNAVAILABLE : MHD_HTTP_OK,
                  json);
}

/* The body of a POST, gathered over several calls of the handler. */
struct upload {
    size_t size;
    char text[UPLOAD_BYTES_MAX];
};

static bool
read_switchover(const struct upload *upload, struct switchover_request *request)
{
    const char *from = NULL, *to = NULL;
    json_t *json = json_loadb(upload->text, upload->size, 0, NULL);
    bool good = json != NULL &&
                json_unpack(json, "{s:s, s:s, s?F}", "from", &from, "to", &to, "drain_seconds",
                            &request->drain_seconds) == 0 &&
                strlen(from) < sizeof(request->from) && strlen(to) < sizeof(request->to);
    if (good) {
        snprintf(request->from, sizeof(request->from), "%s", from);
        snprintf(request->to, sizeof(request->to), "%s", to);
    }
    json_decref(json);
    return good && request->drain_seconds >= 0 && request->drain_seconds <= DRAIN_SECONDS_MAX;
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
is_from_a_page(const struct settings *settings, struct MHD_Connection *connection)
{
    bool checks_host =
        !settings->tls_enabled && settings_is_loopback(settings->server_listen_host);
    const char *type = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Content-Type");
    return type == NULL || strncasecmp(type, "application/json", 16) != 0 ||
           MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Origin") != NULL ||
           (checks_host &&
            !is_own_name(MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Host")));
}

static enum MHD_Result
answer_switchover(struct node *node, struct MHD_Connection *connection,
                  const struct upload *upload, const char *user)
{
    struct switchover_request request = {.drain_seconds = 5, .user = user};
    struct diag diag = {0};
    char report[512];
    if (!read_switchover(upload, &request)) {
        return answer(
            connection, MHD_HTTP_BAD_REQUEST,
            "{\"message\":\"a JSON object with from, to and drain_seconds is expected\"}\n");
    }
    stay(node->rest, connection);
    enum status status = switchover_run(node, &request, report, sizeof(report), &diag);
    return answer_message(connection, status == STATUS_OK ? MHD_HTTP_OK : MHD_HTTP_CONFLICT,
                          report);
}

static enum MHD_Result
handle_post(struct node *node, struct MHD_Connection *connection, const char *url,
            const char *bytes, size_t *byte_count, void **state)
{
    struct upload *upload = *state;
    if (upload == NULL) {
        const char *length =
            MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Content-Length");
        if (length != NULL && strtoull(length, NULL, 10) > UPLOAD_BYTES_MAX) {
            return answer_message(connection, MHD_HTTP_CONTENT_TOO_LARGE,
                                  "the body is too large");
        }
        *state = calloc(1, sizeof(*upload));
        return *state == NULL ? MHD_NO : MHD_YES;
    }
    if (*byte_count > 0) {
        if (*byte_count > UPLOAD_BYTES_MAX - upload->size) {
            return MHD_NO;
        }
        memcpy(upload->text + upload->size, bytes, *byte_count);
        upload->size += *byte_count;
        *byte_count = 0;
        return MHD_YES;
    }
    if (is_from_a_page(&node->settings, connection)) {
        return answer(
            connection, MHD_HTTP_FORBIDDEN,
            "{\"message\":\"a POST needs Content-Type: application/json, no Origin, and a "
            "Host that is this machine\"}\n");
    }
    struct diag diag = {0};
    char user[DIAG_NAME_MAX];
    unsigned code = rest__admit_superuser(node, connection, user, &diag);
    if (code != MHD_HTTP_OK) {
        return answer_message(connection, code, diag.message);
    }
    if (strcmp(url, "/api/v1/cluster/switchover") == 0) {
        return answer_switchover(node, connection, upload, user);
    }
    return answer(connection, MHD_HTTP_NOT_FOUND, "{\"message\":\"no such resource\"}\n");
}

static void
request_ended(void *arg, struct MHD_Connection *connection, void **state,
              enum MHD_RequestTerminationCode code)
{
    UNUSED(arg);
    UNUSED(connection);
    UNUSED(code);
    free(*state);
    *state = NULL;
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

static enum MHD_Result
handle(void *arg, struct MHD_Connection *connection, const char *url, const char *method,
       const char *version, const char *upload, size_t *upload_size, void **state)
{
    struct node *node = ((struct rest *)arg)->node;
    UNUSED(version);
    if (*state == NULL && !count_request(arg, connection)) {
        return answer_message(connection, MHD_HTTP_TOO_MANY_REQUESTS, "too many requests");
    }
    if (strcmp(method, "POST") == 0) {
        return handle_post(node, connection, url, upload, upload_size, state);
    }
    if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) {
        return answer(connection, MHD_HTTP_METHOD_NOT_ALLOWED,
                      "{\"message\":\"only GET, HEAD and POST are served here\"}\n");
    }
    if (strcmp(url, "/primary") == 0 || strcmp(url, "/replica") == 0) {
        return answer_role(node, connection, url[1] == 'p');
    }
    if (strcmp(url, "/api/v1/health") == 0) {
        return answer_health(node, connection);
    }
    return answer(connection, MHD_HTTP_NOT_FOUND, "{\"message\":\"no such resource\"}\n");
}

enum status
rest_reload(struct node *node, struct diag *diag)
{
    struct rest *rest = node->rest;
    struct rest_certificate *fresh = NULL;
    if (rest == NULL || node->env.tls == NULL) {
        return STATUS_OK;
    }
    TRY(rest__certificate_load(&node->settings, &fresh, diag));
    mutex_lock(&rest->mu);
    struct rest_certificate *former = rest->certificate;
    rest->certificate = fresh;
    mutex_unlock(&rest->mu);
    rest__certificate_unref(former);
    return STATUS_OK;
}

static enum status
start_daemon(struct rest *rest, struct diag *diag)
{
    const struct settings *settings = &rest->node->settings;
    uint16_t port = (uint16_t)settings->server_api_port;
    struct sockaddr_storage at;
    TRY(address_for_listening(settings->server_listen_host, port, &at, diag));
    TRY(rest_reload(rest->node, diag));
    /* With epoll, libmicrohttpd 0.9.75 spins while a client holds its handshake up. */
    unsigned flags = MHD_USE_INTERNAL_POLLING_THREAD |
                     (settings->tls_enabled ? MHD_USE_TLS | MHD_USE_POLL : MHD_USE_EPOLL) |
                     (at.ss_family == AF_INET6 ? MHD_USE_DUAL_STACK : 0);
    struct MHD_OptionItem tls_options[REST_TLS_OPTIONS] = {{.option = MHD_OPTION_END}};
    if (settings->tls_enabled) {
        rest__tls_options(settings, tls_options);
    }
    unsigned silence_s = (unsigned)(settings->server_authentication_timeout_ms / 1000);
    rest->daemon = MHD_start_daemon(
        flags, port, NULL, NULL, handle, rest, MHD_OPTION_SOCK_ADDR, (struct sockaddr *)&at,
        MHD_OPTION_ARRAY, tls_options, MHD_OPTION_CONNECTION_LIMIT, 4 * VISITORS_MAX,
        MHD_OPTION_CONNECTION_TIMEOUT, silence_s, MHD_OPTION_THREAD_POOL_SIZE, 2u,
        MHD_OPTION_NOTIFY_CONNECTION, note_visitor, rest, MHD_OPTION_NOTIFY_COMPLETED,
        request_ended, NULL, MHD_OPTION_END);
    return rest->daemon != NULL ? STATUS_OK
                                : diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                                            "could not listen for HTTP on %s:%u",
                                            settings->server_listen_host, port);
}

enum status
rest_start(struct node *node, struct diag *diag)
{
    struct rest *rest = calloc(1, sizeof(*rest));
    ASSERT(rest != NULL);
    rest->node = node;
    rest->requests.burst = node->settings.server_api_requests_per_second;
    rest->requests.interval_ns = 1000000000 / rest->requests.burst;
    rest->requests.seed = node->env.seed;
    mutex_init(&rest->mu, LOCK_RANK_LEAF);
    list_init(&rest->visitors);
    node->rest = rest;
    enum status status = start_daemon(rest, diag);
    if (status != STATUS_OK) {
        rest_stop(node);
    }
    return status;
}

void
rest_stop(struct node *node)
{
    if (node->rest != NULL) {
        if (node->rest->daemon != NULL) {
            MHD_stop_daemon(node->rest->daemon);
        }
        rest__certificate_unref(node->rest->certificate);
        mutex_deinit(&node->rest->mu);
        free(node->rest);
        node->rest = NULL;
    }
}
