/* metrics_port.c: see metrics_port.h; and the same text as a REST call.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/metrics_port.h"
#include "node/metrics/prometheus.h"
#include "node/rest/rest_internal.h"

#define CONNECTIONS_MAX 16U
#define SILENCE_S 10U

static enum MHD_Result
answer(void *arg, struct MHD_Connection *connection, const char *url, const char *method,
       const char *version, const char *upload,
       size_t *upload_size, // NOLINT(readability-non-const-parameter): MHD's signature
       void **state)
{
    struct node *node = arg;
    struct buf text = BUF_EMPTY;
    UNUSED(version);
    UNUSED(upload);
    UNUSED(upload_size);
    UNUSED(state);
    bool is_get = strcmp(method, "GET") == 0 || strcmp(method, "HEAD") == 0;
    unsigned code = strcmp(url, node->settings.metrics_path) != 0 ? MHD_HTTP_NOT_FOUND
                    : is_get                                      ? MHD_HTTP_OK
                                                                  : MHD_HTTP_METHOD_NOT_ALLOWED;
    if (code == MHD_HTTP_OK) {
        prometheus_write(node, &text);
    } else {
        buf_printf(&text, "This port serves only GET %s.\n", node->settings.metrics_path);
    }
    struct MHD_Response *response =
        MHD_create_response_from_buffer(text.size, text.data, MHD_RESPMEM_MUST_COPY);
    buf_deinit(&text);
    if (response == NULL) {
        return MHD_NO;
    }
    MHD_add_response_header(response, "Content-Type", PROMETHEUS_CONTENT_TYPE);
    enum MHD_Result result = MHD_queue_response(connection, code, response);
    MHD_destroy_response(response);
    return result;
}

struct MHD_Daemon *
metrics_port_open(struct node *node)
{
    const char *host = node->settings.metrics_listen_host;
    uint16_t port = settings_metrics_port(&node->settings);
    struct sockaddr_storage at;
    struct MHD_Daemon *daemon = NULL;
    if (port == 0) {
        return NULL;
    }
    if (address_for_listening(host, port, &at, NULL) == STATUS_OK) {
        unsigned flags = MHD_USE_INTERNAL_POLLING_THREAD | MHD_USE_EPOLL | MHD_USE_ITC |
                         (at.ss_family == AF_INET6 ? MHD_USE_DUAL_STACK : 0);
        daemon = MHD_start_daemon(flags, port, NULL, NULL, answer, node, MHD_OPTION_SOCK_ADDR,
                                  (struct sockaddr *)&at, MHD_OPTION_CONNECTION_LIMIT,
                                  CONNECTIONS_MAX, MHD_OPTION_CONNECTION_TIMEOUT, SILENCE_S,
                                  MHD_OPTION_END);
    }
    if (daemon == NULL) {
        log_warning(&node->log, "node",
                    "could not listen for Prometheus on %s:%u: set [metrics] listen_port, or "
                    "scrape /api/v1/metrics of the REST port",
                    host, port);
    }
    return daemon;
}

void
metrics_port_close(struct MHD_Daemon *daemon)
{
    if (daemon != NULL) {
        MHD_stop_daemon(daemon);
    }
}

enum status
rest__metrics(struct rest_call *call, struct diag *diag)
{
    struct buf text = BUF_EMPTY;
    UNUSED(diag);
    prometheus_write(call->node, &text);
    call->text = strndup((const char *)text.data, text.size);
    ASSERT(call->text != NULL);
    call->type = PROMETHEUS_CONTENT_TYPE;
    buf_deinit(&text);
    return STATUS_OK;
}
