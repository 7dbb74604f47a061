/* certificate.c: see certificate.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/certificate.h"
#include "node/node_internal.h"
#include "node/rest/rest.h"

#define DAY_S INT64_C(86400)
#define WARNING_DAYS 30

enum status
certificate_open(const struct settings *settings, struct tls **tls_out, struct diag *diag)
{
    struct tls_options options = {.cert_path = settings->tls_cert_path,
                                  .key_path = settings->tls_key_path,
                                  .ca_path = settings->tls_ca_path,
                                  .cluster_name = settings->clustering_cluster_name,
                                  .node_name = settings->instance_name,
                                  .only_1_3 = strcmp(settings->tls_min_version, "1.3") == 0};
    *tls_out = NULL;
    return settings->tls_enabled ? tls_open(&options, tls_out, diag) : STATUS_OK;
}

void
certificate_reload(struct node *node)
{
    struct diag diag = {0};
    if (node->env.tls == NULL) {
        return;
    }
    if (tls_reload(node->env.tls, &diag) == STATUS_OK &&
        rest_reload(node, &diag) == STATUS_OK) {
        log_info(&node->log, "node", "the certificate was read again");
    } else {
        log_warning(&node->log, "node", "the certificate stays as it was: %s", diag.message);
    }
}

void
certificate_watch(struct node *node)
{
    if (node->env.tls == NULL) {
        return;
    }
    int64_t now_s = clock_wall_us(node->env.clock) / 1000000;
    int64_t left_s = tls_expiry_s(node->env.tls) - now_s;
    if (left_s > WARNING_DAYS * DAY_S || now_s - node->expiry_warned_s < DAY_S) {
        return;
    }
    node->expiry_warned_s = now_s;
    log_warning(&node->log, "node",
                "the certificate or its authority %s, days_left=%lld: renew it and send SIGHUP",
                left_s > 0 ? "expires soon" : "has expired", (long long)(left_s / DAY_S));
}
