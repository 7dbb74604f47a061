/* rest.c: the HTTP server: the REST port, and the port that Prometheus scrapes.
 *
 * The metrics port is a second listener with one route. TLS, limits and logins are the same.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/rest.h"
#include "base/errors.h"
#include "node/rest/rest_internal.h"

#include <stdlib.h>
#include <unistd.h>

#define REST_THREADS 2U

/* MHD_NotifyConnectionCallback: a connection has begun, or is about to be closed. */
static void
note_visitor(void *arg, struct MHD_Connection *connection, void **context,
             enum MHD_ConnectionNotificationCode what)
{
    struct rest *rest = arg;
    struct visitor *visitor = *context;
    if (what != MHD_CONNECTION_NOTIFY_STARTED) {
        rest__certificate_unref(visitor->certificate);
        visitors_remove(&rest->visitors, visitor);
        return;
    }
    int fd = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    visitor = *context = visitors_add(&rest->visitors, fd, rest__address(connection));
    mutex_lock(&rest->mu);
    visitor->certificate = rest->certificate;
    if (visitor->certificate != NULL) {
        rest__certificate_use(visitor, connection);
    }
    mutex_unlock(&rest->mu);
}

enum status
rest_reload(struct rest *rest, struct diag *diag)
{
    struct rest_certificate *fresh = NULL;
    if (rest == NULL || rest->services->env.tls == NULL) {
        return STATUS_OK;
    }
    TRY(rest__certificate_load(&rest->services->settings, rest->services->env.tls, &fresh,
                               diag));
    mutex_lock(&rest->mu);
    struct rest_certificate *former = rest->certificate;
    rest->certificate = fresh;
    mutex_unlock(&rest->mu);
    rest__certificate_unref(former);
    return STATUS_OK;
}

/* A zero byte would end the text early: DELETE .../n1%00x would remove n1. Such a text stays as
 * it is, and so names nothing. */
static size_t
unescape(void *arg, struct MHD_Connection *connection, char *text)
{
    UNUSED(arg);
    UNUSED(connection);
    return strstr(text, "%00") != NULL ? strlen(text) : MHD_http_unescape(text);
}

/* Gives the port's socket to libmicrohttpd. */
static enum status
serve_port(struct rest_port *port, struct diag *diag)
{
    const struct settings *settings = &port->rest->services->settings;
    int fd = port->waiting_fd;
    if (fd < 0) {
        return STATUS_OK;
    }
    port->waiting_fd = -1;
    /* With epoll, libmicrohttpd 0.9.75 spins while a client holds its handshake up. */
    unsigned flags = MHD_USE_INTERNAL_POLLING_THREAD | MHD_ALLOW_SUSPEND_RESUME |
                     (settings->tls_enabled ? MHD_USE_TLS | MHD_USE_POLL : MHD_USE_EPOLL);
    struct MHD_OptionItem tls_options[REST_TLS_OPTIONS] = {{.option = MHD_OPTION_END}};
    if (settings->tls_enabled) {
        rest__tls_options(settings, tls_options);
    }
    unsigned silence_s = (unsigned)(settings->server_authentication_timeout_ms / 1000);
    port->daemon = MHD_start_daemon(
        flags, 0, NULL, NULL, rest__handle, port, MHD_OPTION_LISTEN_SOCKET, fd,
        MHD_OPTION_ARRAY, tls_options, MHD_OPTION_CONNECTION_LIMIT, 4 * VISITORS_MAX,
        MHD_OPTION_CONNECTION_TIMEOUT, silence_s, MHD_OPTION_THREAD_POOL_SIZE,
        port->only_route.path != NULL ? 1 : REST_THREADS, MHD_OPTION_NOTIFY_CONNECTION,
        note_visitor, port->rest, MHD_OPTION_NOTIFY_COMPLETED, rest__request_ended, NULL,
        MHD_OPTION_UNESCAPE_CALLBACK, unescape, NULL, MHD_OPTION_URI_LOG_CALLBACK,
        rest__note_target, NULL, MHD_OPTION_END);
    if (port->daemon != NULL) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_LIMIT, SQLSTATE_INSUFFICIENT_RESOURCES,
              "could not start the HTTP server");
    diag_hint(diag, "Raise the limits of threads and open files of the server's process.");
    return STATUS_LIMIT;
}

/* On loopback it needs no login, so it also answers while the node admits none. A port that is
 * taken does not keep the node from starting, because other exporters use 9100, too. */
static void
open_metrics_port(struct rest *rest)
{
    const char *host = rest->services->settings.metrics_listen_host;
    uint16_t number = settings_metrics_port(&rest->services->settings);
    struct rest_route route = *rest__route("GET", "/api/v1/metrics");
    route.path = rest->services->settings.metrics_path;
    route.access = settings_is_loopback(host) ? REST_ANYBODY : route.access;
    rest->metrics_port.only_route = route;
    if (number != 0 && address_listen(host, number, &rest->metrics_port.waiting_fd,
                                      &(struct diag){0}) != STATUS_OK) {
        log_warning(&rest->services->log, "node",
                    "could not listen for Prometheus on %s:%u: set [metrics] listen_port, or "
                    "scrape /api/v1/metrics of the REST port",
                    host, number);
    }
}

static enum status
open_ports(struct rest *rest, struct diag *diag)
{
    const struct settings *settings = &rest->services->settings;
    TRY(rest_reload(rest, diag));
    enum status status =
        address_listen(settings->server_listen_host, (uint16_t)settings->server_api_port,
                       &rest->api_port.waiting_fd, diag);
    if (status != STATUS_OK) {
        diag_hint(diag, "Stop what has the port, or change [server] listen_host or api_port.");
        return status;
    }
    open_metrics_port(rest);
    return STATUS_OK;
}

enum status
rest_open(struct services *services, const struct rest_modules *modules, struct rest **rest_out,
          struct diag *diag)
{
    *rest_out = NULL;
    struct rest *rest = calloc(1, sizeof(*rest));
    ASSERT(rest != NULL);
    enum status status = visitors_start(&rest->visitors, services, diag);
    if (status != STATUS_OK) {
        free(rest);
        return status;
    }
    rest->services = services;
    rest->of = *modules;
    rest->api_port = rest->metrics_port = (struct rest_port){.rest = rest, .waiting_fd = -1};
    rest->requests.burst = rest->services->settings.server_api_requests_per_second;
    rest->requests.interval_ns = 1000000000 / rest->requests.burst;
    throttle_init(&rest->requests, rest->services->env.seed);
    mutex_init(&rest->mu, LOCK_RANK_NODE);
    local_backup_init(&rest->backup, services, modules->backup_sources);
    *rest_out = rest;
    rest__write_operator_key(rest);
    return open_ports(rest, diag);
}

enum status
rest_start(struct rest *rest, struct diag *diag)
{
    TRY(serve_port(&rest->api_port, diag));
    return serve_port(&rest->metrics_port, diag);
}

static void
close_port(struct rest_port *port)
{
    if (port->daemon != NULL) {
        MHD_stop_daemon(port->daemon);
    }
    if (port->waiting_fd >= 0) {
        close(port->waiting_fd);
    }
}

void
rest_stop(struct rest *rest)
{
    if (rest == NULL) {
        return;
    }
    visitors_stop(&rest->visitors); /* MHD must not be stopped with a suspended connection */
    close_port(&rest->metrics_port);
    close_port(&rest->api_port);
    visitors_deinit(&rest->visitors);
    local_backup_deinit(&rest->backup);
    rest__certificate_unref(rest->certificate);
    throttle_deinit(&rest->requests);
    mutex_deinit(&rest->mu);
    free(rest);
}
