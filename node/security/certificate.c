/* certificate.c: see certificate.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/security/certificate.h"
#include "base/errors.h"
#include "node/services/services.h"

#include <stdio.h>
#include <stdlib.h>

#define DAY_S INT64_C(86400)
#define WARNING_DAYS 30

struct certificate {
    struct services *services;
    int64_t warned_s; /* when the watch task last warned of the expiry */
};

struct certificate *
certificate_new(struct services *services)
{
    struct certificate *certificate = arena_new(&services->arena, struct certificate);
    certificate->services = services;
    return certificate;
}

enum status
certificate_open(const struct settings *settings, struct tls **tls_out, struct diag *diag)
{
    struct tls_options options = {.cert_path = settings->tls_cert_path,
                                  .key_path = settings->tls_key_path,
                                  .ca_path = settings->tls_ca_path,
                                  .crl_path = settings->tls_crl_path,
                                  .cluster_name = settings->clustering_cluster_name,
                                  .node_name = settings->instance_name,
                                  .only_1_3 = strcmp(settings->tls_min_version, "1.3") == 0};
    *tls_out = NULL;
    enum status status = settings->tls_enabled ? tls_open(&options, tls_out, diag) : STATUS_OK;
    if (status != STATUS_OK && diag != NULL && diag->hint[0] == '\0') {
        diag_hint(diag, "`rusty-db-cluster init` makes the files that [tls] ca_path, cert_path "
                        "and key_path name. The server's user must be able to read them.");
    }
    return status;
}

bool
certificate_expires_soon(const struct services *services, int64_t expiry_s)
{
    return expiry_s - clock_wall_us(services->env.clock) / 1000000 <= WARNING_DAYS * DAY_S;
}

bool
certificate_warns_user(const struct services *services, struct stream *stream, const char *user,
                       struct diag *warning_out)
{
    int64_t expiry_s = tls_peer_is_user(stream, NULL) ? tls_peer_expiry_s(stream) : INT64_MAX;
    if (!certificate_expires_soon(services, expiry_s)) {
        return false;
    }
    diag_fail(warning_out, STATUS_INVALID, SQLSTATE_WARNING,
              "the client certificate of \"%s\" expires at %s", user,
              wall_time_text(expiry_s * 1000000).text);
    diag_hint(warning_out, "Renew it with `rusty-db-cluster init --user %s`.", user);
    return true;
}

const char *
certificate_objection(const struct services *services)
{
    return services->env.tls != NULL ? tls_own_objection(services->env.tls) : NULL;
}

void
certificate_explain_objection(const struct services *services, struct diag *diag)
{
    const char *why = certificate_objection(services);
    if (why != NULL) {
        diag_detail(diag, "Other members refuse the certificate of node \"%s\": %s.",
                    services->settings.instance_name, why);
        diag_hint(diag, "Connect to another node. Renew the certificate with `rusty-db-cluster "
                        "init`, and send the node SIGHUP.");
    }
}

/* Warns daily during the last 30 days of the certificate, and afterwards. While the certificate
 * is not valid, the node tells the other members so. */
void
certificate_watch(struct certificate *certificate)
{
    struct services *services = certificate->services;
    if (services->env.tls == NULL) {
        return;
    }
    cluster_note_trouble(services->cluster, TROUBLE_CERTIFICATE,
                         certificate_objection(services) != NULL);
    int64_t now_s = clock_wall_us(services->env.clock) / 1000000;
    int64_t left_s = tls_expiry_s(services->env.tls) - now_s;
    bool has_just_expired = left_s <= 0 && certificate->warned_s < now_s + left_s;
    if (left_s > WARNING_DAYS * DAY_S ||
        (llabs(now_s - certificate->warned_s) < DAY_S && !has_just_expired)) {
        return;
    }
    certificate->warned_s = now_s;
    log_warning(&services->log, "node",
                "the certificate or its authority %s, days_left=%lld: renew it and send SIGHUP",
                left_s > 0 ? "expires soon" : "has expired", (long long)(left_s / DAY_S));
}
