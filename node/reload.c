/* reload.c: logs and configuration of a running server, read or opened again (SIGHUP).
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/archiver.h"
#include "node/certificate.h"
#include "node/data_key.h"
#include "node/node_internal.h"

#define TURN_POLL_US 1000

struct waiting_keys {
    struct node *node;
    struct buf *names; /* may be NULL */
};

/* settings_stays_fn */
static void
note_stays(void *arg, const char *section, const char *key)
{
    const struct waiting_keys *waiting = arg;
    log_warning(&waiting->node->log, "node",
                "[%s] %s has changed: that counts from the next start on", section, key);
    if (waiting->names != NULL) {
        buf_printf(waiting->names, "%s.%s%c", section, key, 0);
    }
}

static void
reload(struct node *node, struct buf *waiting_out, struct diag *diag)
{
    struct settings fresh;
    struct arena arena;
    STATUS_IGNORED(vfs_make_dir(node->env.vfs, node->settings.paths_logs_dir, NULL));
    log_files_reopen(node);
    audit_reopen(node->audit);
    struct diag of_certificate = {0}, of_key = {0};
    STATUS_IGNORED(certificate_reload(node, &of_certificate));
    STATUS_IGNORED(data_key_rewrap(&node->env, &node->settings, &of_key));
    arena_init(&arena);
    if (settings_load(node->env.vfs, node->settings.home, &arena, &fresh, diag) == STATUS_OK &&
        archiver_check_settings(&fresh, diag) == STATUS_OK &&
        logins_set_rules(node, fresh.auth_rules, diag) == STATUS_OK) {
        audit_settings(node->audit, "reload", &fresh);
        __atomic_store_n(&node->log.level, settings_log_level(&fresh), __ATOMIC_RELAXED);
        log_info(&node->log, "node", "reloaded");
        archiver_reload(node, &fresh);
        settings_take(&node->settings, &fresh, note_stays,
                      &(struct waiting_keys){node, waiting_out});
        *diag = of_key.status != STATUS_OK ? of_key : of_certificate; /* the caller must know */
    } else {
        audit_write(node->audit,
                    &(struct audit_event){.action = "reload", .status = diag->sqlstate});
        log_warning(&node->log, "node", "the configuration stays as it was: %s%s%s",
                    diag->message, diag->hint[0] != '\0' ? ". " : "", diag->hint);
    }
    arena_deinit(&arena);
}

enum status
node_reload(struct node *node, struct buf *waiting_out, struct diag *diag)
{
    while (atomic_exchange(&node->reloading, true)) {
        thread_sleep_us(TURN_POLL_US);
    }
    reload(node, waiting_out, diag);
    atomic_store(&node->reloading, false);
    return diag->status;
}
