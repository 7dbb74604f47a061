/* rest.c: the HTTP server and its connections.
 *
 * Somebody is always answered: who comes when many connections are open takes the place of the
 * oldest one that runs no call.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/rest.h"
#include "base/errors.h"
#include "node/rest/metrics_port.h"
#include "node/rest/rest_internal.h"

#include <stdlib.h>

#define VISITORS_MAX 64U
#define STOP_POLL_US 1000

/* ---- connections ---- */

/* Under mu. */
static void
turn_out_oldest(struct rest *rest)
{
    LIST_EACH(link, &rest->visitors)
    {
        struct visitor *visitor = LIST_ITEM(link, struct visitor, link);
        if (visitor->running == NULL) {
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
    unsigned flags = MHD_USE_INTERNAL_POLLING_THREAD | MHD_ALLOW_SUSPEND_RESUME |
                     (settings->tls_enabled ? MHD_USE_TLS | MHD_USE_POLL : MHD_USE_EPOLL) |
                     (at.ss_family == AF_INET6 ? MHD_USE_DUAL_STACK : 0);
    struct MHD_OptionItem tls_options[REST_TLS_OPTIONS] = {{.option = MHD_OPTION_END}};
    if (settings->tls_enabled) {
        rest__tls_options(settings, tls_options);
    }
    unsigned silence_s = (unsigned)(settings->server_authentication_timeout_ms / 1000);
    rest->daemon = MHD_start_daemon(
        flags, port, NULL, NULL, rest__handle, rest, MHD_OPTION_SOCK_ADDR,
        (struct sockaddr *)&at, MHD_OPTION_ARRAY, tls_options, MHD_OPTION_CONNECTION_LIMIT,
        4 * VISITORS_MAX, MHD_OPTION_CONNECTION_TIMEOUT, silence_s, MHD_OPTION_THREAD_POOL_SIZE,
        2u, MHD_OPTION_NOTIFY_CONNECTION, note_visitor, rest, MHD_OPTION_NOTIFY_COMPLETED,
        rest__request_ended, NULL, MHD_OPTION_END);
    if (rest->daemon != NULL) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
              "could not listen for HTTP on %s:%u", settings->server_listen_host, port);
    diag_hint(diag, "Stop what has the port, or change [server] api_port.");
    return STATUS_CONFLICT;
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
    mutex_init(&rest->mu, LOCK_RANK_NODE);
    list_init(&rest->visitors);
    local_backup_init(&rest->backup, node);
    node->rest = rest;
    rest__write_operator_key(rest);
    enum status status = start_daemon(rest, diag);
    if (status != STATUS_OK) {
        rest_stop(node);
        return status;
    }
    rest->metrics_port = metrics_port_open(node);
    return STATUS_OK;
}

/* MHD must not be stopped while a connection is suspended. */
static void
end_calls(struct rest *rest)
{
    mutex_lock(&rest->mu);
    rest->stopping = true;
    LIST_EACH(link, &rest->visitors)
    {
        struct visitor *visitor = LIST_ITEM(link, struct visitor, link);
        if (visitor->running != NULL) {
            waiter_cancel_for(&visitor->running->waiter, CANCEL_SHUTDOWN);
        }
    }
    mutex_unlock(&rest->mu);
    while (atomic_load(&rest->running_count) > 0) {
        thread_sleep_us(STOP_POLL_US);
    }
}

void
rest_stop(struct node *node)
{
    if (node->rest != NULL) {
        metrics_port_close(node->rest->metrics_port);
        if (node->rest->daemon != NULL) {
            end_calls(node->rest);
            MHD_stop_daemon(node->rest->daemon);
        }
        local_backup_deinit(&node->rest->backup);
        rest__certificate_unref(node->rest->certificate);
        mutex_deinit(&node->rest->mu);
        free(node->rest);
        node->rest = NULL;
    }
}
