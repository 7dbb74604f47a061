/* certificate.c: see certificate.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/certificate.h"
#include "base/errors.h"
#include "node/node_internal.h"
#include "node/rest/rest.h"

#include <stdio.h>

#define DAY_S INT64_C(86400)
#define WARNING_DAYS 30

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
                        "and key_path name.");
    }
    return status;
}

static enum status
reload_lists(struct node *node, struct diag *diag)
{
    char detail[32];
    enum status status = tls_reload_lists(node->env.tls, diag);
    snprintf(detail, sizeof(detail), "revoked_count=%u", tls_revoked_count(node->env.tls));
    audit_write(node->audit,
                &(struct audit_event){.action = "revocations",
                                      .status = status == STATUS_OK ? "ok" : diag->sqlstate,
                                      .detail = detail});
    if (status == STATUS_OK) {
        log_info(&node->log, "node", "the revocation lists were read again, %s", detail);
    } else {
        log_warning(&node->log, "node", "the revocation lists stay as they were: %s",
                    diag->message);
    }
    return status;
}

static enum status
reload_own(struct node *node, struct diag *diag)
{
    enum status status = tls_reload(node->env.tls, diag);
    status = status == STATUS_OK ? rest_reload(node, diag) : status;
    struct time_text expiry = wall_time_text(tls_expiry_s(node->env.tls) * 1000000);
    audit_write(node->audit,
                &(struct audit_event){.action = "certificate",
                                      .status = status == STATUS_OK ? "ok" : diag->sqlstate,
                                      .detail = expiry.text});
    if (status == STATUS_OK) {
        log_info(&node->log, "node", "the certificate was read again");
    } else {
        log_warning(&node->log, "node", "the certificate stays as it was: %s", diag->message);
    }
    return status;
}

/* A mistake in one of the two must not hold up the other. */
enum status
certificate_reload(struct node *node, struct diag *diag)
{
    struct diag of_lists = {0};
    if (node->env.tls == NULL) {
        return STATUS_OK;
    }
    enum status lists_status = reload_lists(node, &of_lists), status = reload_own(node, diag);
    if (lists_status != STATUS_OK) {
        *diag = of_lists;
        return lists_status;
    }
    return status;
}

bool
certificate_expires_soon(const struct node *node, int64_t expiry_s)
{
    return expiry_s - clock_wall_us(node->env.clock) / 1000000 <= WARNING_DAYS * DAY_S;
}

bool
certificate_warns_user(const struct node *node, struct stream *stream, const char *user,
                       struct diag *warning_out)
{
    int64_t expiry_s = tls_peer_is_user(stream, NULL) ? tls_peer_expiry_s(stream) : INT64_MAX;
    if (!certificate_expires_soon(node, expiry_s)) {
        return false;
    }
    diag_fail(warning_out, STATUS_INVALID, SQLSTATE_WARNING,
              "the client certificate of \"%s\" expires at %s", user,
              wall_time_text(expiry_s * 1000000).text);
    diag_hint(warning_out, "Renew it with `rusty-db-cluster init --user %s`.", user);
    return true;
}

const char *
certificate_objection(const struct node *node)
{
    return node->env.tls != NULL ? tls_own_objection(node->env.tls) : NULL;
}

void
certificate_explain_isolation(const struct node *node, struct diag *diag)
{
    const char *why = certificate_objection(node);
    if (why != NULL) {
        diag_detail(diag, "Other members refuse the certificate of node \"%s\": %s.",
                    node->settings.instance_name, why);
        diag_hint(diag, "Connect to another node. Renew the certificate with `rusty-db-cluster "
                        "init`, and send the node SIGHUP.");
    }
}

void
certificate_watch(struct node *node)
{
    if (node->env.tls == NULL) {
        return;
    }
    cluster_note_trouble(node->cluster, TROUBLE_CERTIFICATE,
                         certificate_objection(node) != NULL);
    int64_t now_s = clock_wall_us(node->env.clock) / 1000000;
    int64_t left_s = tls_expiry_s(node->env.tls) - now_s;
    bool has_just_expired = left_s <= 0 && node->expiry_warned_s < now_s + left_s;
    if (left_s > WARNING_DAYS * DAY_S ||
        (now_s - node->expiry_warned_s < DAY_S && !has_just_expired)) {
        return;
    }
    node->expiry_warned_s = now_s;
    log_warning(&node->log, "node",
                "the certificate or its authority %s, days_left=%lld: renew it and send SIGHUP",
                left_s > 0 ? "expires soon" : "has expired", (long long)(left_s / DAY_S));
}
