/* modules.c: which module gets which, and the calls from tasks.def and peer_calls.def to their
 * owners.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/keeper.h"
#include "node/auth/login.h"
#include "node/auth/login_history.h"
#include "node/background/checkpointer.h"
#include "node/background/jobs.h"
#include "node/background/tablespaces.h"
#include "node/backup/archiver.h"
#include "node/backup/known.h"
#include "node/backup/sources.h"
#include "node/client/frontend.h"
#include "node/crash/crash_loop.h"
#include "node/crash/crashed_statements.h"
#include "node/integrity/integrity.h"
#include "node/integrity/state_hashes.h"
#include "node/metrics/metrics.h"
#include "node/node_internal.h"
#include "node/operate/bootstrap.h"
#include "node/operate/copies.h"
#include "node/operate/operate.h"
#include "node/operate/overrides.h"
#include "node/operate/switchover.h"
#include "node/operate/upgrade.h"
#include "node/rest/rest.h"
#include "node/rpc/dispatcher.h"
#include "node/security/certificate.h"
#include "node/services/held_files.h"
#include "node/services/log_files.h"

/* ---- peer calls ---- */

static void
handle_call(void *arg, unsigned kind, struct peer_caller caller, struct slice body)
{
    struct node *node = arg;
    switch (kind) {
#define PEER_CALL(name, number, timeout_ms, owner, handler)                                    \
    case number:                                                                               \
        handler(node->owner, caller, body);                                                    \
        break;
#define SLOW_PEER_CALL(name, number, timeout_ms, owner, handler, thread, limit, refusal)
#include "node/rpc/peer_calls.def"
#undef PEER_CALL
#undef SLOW_PEER_CALL
    default:
        break;
    }
}

static void
handle_slow_call(void *arg, unsigned kind, const struct peer_request *request,
                 struct buf *reply_out)
{
    struct node *node = arg;
    switch (kind) {
#define PEER_CALL(name, number, timeout_ms, owner, handler)
#define SLOW_PEER_CALL(name, number, timeout_ms, owner, handler, thread, limit, refusal)       \
    case number:                                                                               \
        handler(node->owner, request, reply_out);                                              \
        break;
#include "node/rpc/peer_calls.def"
#undef PEER_CALL
#undef SLOW_PEER_CALL
    default:
        break;
    }
}

/* ---- background tasks ---- */

static void
run_task(void *arg, enum task_kind task)
{
    struct node *node = arg;
    switch (task) {
#define TASK(name, thread_name, function, owner, runs)                                         \
    case TASK_##name:                                                                          \
        function(node->owner);                                                                 \
        break;
#define STEP(of_task, function, owner)
#include "node/services/tasks.def"
#undef TASK
#undef STEP
    default:
        break;
    }
}

static void
run_steps(void *arg, enum task_kind task)
{
    struct node *node = arg;
#define TASK(name, thread_name, function, owner, runs)
#define STEP(of_task, function, owner)                                                         \
    if (task == TASK_##of_task) {                                                              \
        function(node->owner);                                                                 \
    }
#include "node/services/tasks.def"
#undef TASK
#undef STEP
}

enum status
node__start_tasks(struct node *node, struct diag *diag)
{
    const struct scheduler_options options = {.run_task = run_task,
                                              .run_steps = run_steps,
                                              .arg = node,
                                              .is_repairing =
                                                  repair_is_pending(node->integrity)};
    return scheduler_start(node->services->scheduler, &options, diag);
}

/* ---- REST ---- */

static enum status
reload_for_rest(void *node, struct buf *waiting_out, struct diag *diag)
{
    return node_reload(node, waiting_out, diag);
}

enum status
node__open_rest(struct node *node, struct diag *diag)
{
    const struct rest_modules modules = {.backup_sources = node->backup_sources,
                                         .frontend = node->frontend,
                                         .integrity = node->integrity,
                                         .jobs = node->jobs,
                                         .log_files = node->log_files,
                                         .logins = node->logins,
                                         .measurements = node->measurements,
                                         .member_admin = node->member_admin,
                                         .overrides = node->overrides,
                                         .recovery = node->recovery,
                                         .switchover = node->switchover,
                                         .upgrade = node->upgrade,
                                         .reload = reload_for_rest,
                                         .reload_arg = node};
    return rest_open(node->services, &modules, &node->rest, diag);
}

/* ---- life ---- */

/* These need nothing but the services. */
static void
make_independent_modules(struct node *node)
{
    struct services *services = node->services;
    services->lifecycle = lifecycle_new(services);
    services->role = role_new(services);
    services->log_waits = log_waits_new(services);
    services->scheduler = scheduler_new(services);
    services->disk = node->disk = disk_new(services);
    services->calendar = node->calendar = calendar_new(services);
    node->archiver = archiver_new(services);
    node->certificate = certificate_new(services);
    node->crash_loop = crash_loop_new(services);
    node->crashed_statements = crashed_statements_new(services);
    node->held_files = held_files_new(services);
    node->history = history_new(services);
    node->jobs = jobs_new(services);
    node->keeper = keeper_new(services);
    node->known_backups = known_backups_new(services);
    node->log_files = log_files_new(services);
    node->login_history = login_history_new(services);
    node->state_hashes = state_hashes_new(services);
    node->dispatcher = dispatcher_new(
        services, &(struct dispatcher_options){handle_call, handle_slow_call, node});
}

void
node__make_modules(struct node *node)
{
    struct services *services = node->services;
    make_independent_modules(node);
    node->backup_records = backup_records_new(services, node->known_backups);
    node->logins = logins_new(services, node->login_history);
    node->overrides = overrides_new(services, node->logins, node->archiver);
    node->recovery = recovery_new(services, node->history);
    node->checkpointer = checkpointer_new(services, node->jobs);
    node->tablespaces = tablespaces_new(services, node->jobs, node->checkpointer);
    node->copies = copies_new(services, node->checkpointer, node->archiver);
    node->integrity = integrity_new(services, node->checkpointer, node->history,
                                    node->state_hashes, node->held_files);
    node->backup_sources =
        backup_sources_new(services, node->backup_records, node->checkpointer, node->integrity);
    node->frontend = frontend_new(services, node->logins, node->integrity, node->jobs);
    node->switchover =
        switchover_new(services, node->frontend, node->history, node->checkpointer);
    node->member_admin =
        member_admin_new(services, node->frontend, node->history, node->switchover);
    node->upgrade = upgrade_new(services, node->history);
    node->bootstrap = bootstrap_new(services, node->upgrade);
    const struct measured_modules measured = {.archiver = node->archiver,
                                              .backup_records = node->backup_records,
                                              .checkpointer = node->checkpointer,
                                              .crashed_statements = node->crashed_statements,
                                              .frontend = node->frontend,
                                              .history = node->history,
                                              .integrity = node->integrity,
                                              .jobs = node->jobs,
                                              .login_history = node->login_history,
                                              .logins = node->logins};
    node->measurements = measurements_new(services, &measured);
}

/* The log files stay for the node's last line, and the held files for its last write. */
void
node__delete_modules(struct node *node)
{
    measurements_delete(node->measurements);
    frontend_delete(node->frontend);
    backup_sources_delete(node->backup_sources);
    integrity_delete(node->integrity);
    tablespaces_delete(node->tablespaces);
    checkpointer_delete(node->checkpointer);
    overrides_delete(node->overrides);
    logins_delete(node->logins);
    dispatcher_delete(node->dispatcher);
    state_hashes_delete(node->state_hashes);
    login_history_delete(node->login_history);
    keeper_delete(node->keeper);
    jobs_delete(node->jobs);
    history_delete(node->history);
    crashed_statements_delete(node->crashed_statements);
    backup_records_delete(node->backup_records);
    archiver_delete(node->archiver);
    known_backups_delete(node->known_backups);
    scheduler_delete(node->services->scheduler);
    log_waits_delete(node->services->log_waits);
    role_delete(node->services->role);
    lifecycle_delete(node->services->lifecycle);
}
