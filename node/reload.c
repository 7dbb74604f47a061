/* reload.c: logs and configuration of a running server, read or opened again (SIGHUP).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/tls.h"
#include "node/auth/login.h"
#include "node/backup/archiver.h"
#include "node/node_internal.h"
#include "node/operate/overrides.h"
#include "node/rest/rest.h"
#include "node/security/data_key.h"
#include "node/services/log_files.h"

#include <stdio.h>

struct waiting_keys {
    struct node *node;
    struct buf *names; /* may be NULL */
};

/* settings_stays_fn */
static void
note_stays(void *arg, const char *section, const char *key)
{
    const struct waiting_keys *waiting = arg;
    log_warning(&waiting->node->services->log, "node",
                "[%s] %s has changed: that counts from the next start on", section, key);
    if (waiting->names != NULL) {
        buf_printf(waiting->names, "%s.%s%c", section, key, 0);
    }
}

static enum status
reload_lists(struct services *services, struct diag *diag)
{
    char detail[32];
    enum status status = tls_reload_lists(services->env.tls, diag);
    snprintf(detail, sizeof(detail), "revoked_count=%u", tls_revoked_count(services->env.tls));
    audit_write(services->audit,
                &(struct audit_event){.action = "revocations",
                                      .status = status == STATUS_OK ? "ok" : diag->sqlstate,
                                      .detail = detail});
    if (status == STATUS_OK) {
        log_info(&services->log, "node", "the revocation lists were read again, %s", detail);
    } else {
        log_warning(&services->log, "node", "the revocation lists stay as they were: %s",
                    diag->message);
    }
    return status;
}

static enum status
reload_own(struct node *node, struct diag *diag)
{
    struct services *services = node->services;
    enum status status = tls_reload(services->env.tls, diag);
    status = status == STATUS_OK ? rest_reload(node->rest, diag) : status;
    struct time_text expiry = wall_time_text(tls_expiry_s(services->env.tls) * 1000000);
    audit_write(services->audit,
                &(struct audit_event){.action = "certificate",
                                      .status = status == STATUS_OK ? "ok" : diag->sqlstate,
                                      .detail = expiry.text});
    if (status == STATUS_OK) {
        log_info(&services->log, "node", "the certificate was read again");
    } else {
        log_warning(&services->log, "node", "the certificate stays as it was: %s",
                    diag->message);
    }
    return status;
}

/* A mistake in one of the two must not hold up the other. */
static enum status
reload_certificate(struct node *node, struct diag *diag)
{
    struct services *services = node->services;
    struct diag of_lists = {0};
    if (services->env.tls == NULL) {
        return STATUS_OK;
    }
    enum status lists_status = reload_lists(services, &of_lists),
                status = reload_own(node, diag);
    if (lists_status != STATUS_OK) {
        *diag = of_lists;
        return lists_status;
    }
    return status;
}

static void
reload(struct node *node, struct buf *waiting_out, struct diag *diag)
{
    struct settings fresh;
    struct arena arena;
    STATUS_IGNORED(
        vfs_make_dir(node->services->env.vfs, node->services->settings.paths_logs_dir, NULL));
    log_files_reopen(node->log_files);
    audit_reopen(node->services->audit);
    struct diag of_certificate = {0}, of_key = {0};
    STATUS_IGNORED(reload_certificate(node, &of_certificate));
    STATUS_IGNORED(data_key_rewrap(&node->services->env, &node->services->settings, &of_key));
    arena_init(&arena);
    if (settings_load(node->services->env.vfs, node->services->settings.home, &arena, &fresh,
                      diag) == STATUS_OK &&
        archiver_check_settings(&fresh, diag) == STATUS_OK &&
        logins_set_rules(node->logins, fresh.auth_rules, diag) == STATUS_OK) {
        if (fresh.warning != NULL) {
            log_warning(&node->services->log, "node", "%s", fresh.warning);
        }
        audit_settings(node->services->audit, "reload", &fresh);
        __atomic_store_n(&node->services->log.level, settings_log_level(&fresh),
                         __ATOMIC_RELAXED);
        archiver_reload(node->archiver, &fresh);
        settings_take(&node->services->settings, &fresh, note_stays,
                      &(struct waiting_keys){node, waiting_out});
        log_info(&node->services->log, "node", "reloaded"); /* last: scripts wait for it */
        *diag = of_key.status != STATUS_OK ? of_key : of_certificate; /* the caller must know */
    } else {
        audit_write(node->services->audit,
                    &(struct audit_event){.action = "reload", .status = diag->sqlstate});
        log_warning(&node->services->log, "node", "the configuration stays as it was: %s%s%s",
                    diag->message, diag->hint[0] != '\0' ? ". " : "", diag->hint);
    }
    arena_deinit(&arena);
}

enum status
node_reload(struct node *node, struct buf *waiting_out, struct diag *diag)
{
    overrides_begin_reload(node->overrides);
    reload(node, waiting_out, diag);
    overrides_end_reload(node->overrides);
    return diag->status;
}
