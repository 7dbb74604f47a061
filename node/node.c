/* node.c: putting a node together and taking it apart, in the one order that works.
 *
 * Up:   settings -> directories, log, lock -> identity -> store -> cluster (opened) -> sql ->
 *       tasks -> lanes -> cluster (started) -> REST
 * Down: the same backwards, with a checkpoint before the store closes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/node.h"
#include "base/core_pool.h"
#include "base/errors.h"
#include "base/net.h"
#include "base/release.h"
#include "base/side_call.h"
#include "base/thread.h"
#include "cluster/membership/identity.h"
#include "cluster/membership/restore_mark.h"
#include "node/accounting/keeper.h"
#include "node/auth/login.h"
#include "node/auth/login_history.h"
#include "node/background/checkpointer.h"
#include "node/background/jobs.h"
#include "node/backup/archiver.h"
#include "node/backup/restore_install.h"
#include "node/backup/sources.h"
#include "node/client/frontend.h"
#include "node/config/secret.h"
#include "node/config/seeds.h"
#include "node/config/sites.h"
#include "node/crash/crash_loop.h"
#include "node/crash/crashed_statements.h"
#include "node/integrity/integrity.h"
#include "node/integrity/state_hashes.h"
#include "node/metrics/capacity.h"
#include "node/node_internal.h"
#include "node/operate/copies.h"
#include "node/operate/installed.h"
#include "node/operate/operate.h"
#include "node/operate/overrides.h"
#include "node/operate/switchover.h"
#include "node/operate/upgrade.h"
#include "node/rest/rest.h"
#include "node/rpc/dispatcher.h"
#include "node/rpc/peer_calls.h"
#include "node/security/certificate.h"
#include "node/security/data_key.h"
#include "node/security/file_modes.h"
#include "node/services/held_files.h"
#include "node/services/log_files.h"
#include "sql/exec/key_program.h"
#include "storage/buffer/pages_work.h"
#include "storage/page/pages_versions.h"
#include "storage/page/root_format.h"
#include "storage/store_workers.h"
#include "storage/txn/objects/sequences.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define STOP_PATIENCE_NS ((int64_t)10 * 1000 * 1000 * 1000)
#define LEAVE_PATIENCE_NS ((int64_t)200 * 1000 * 1000)
#define RESTART_NOTICE_US 500000 /* for the caller's answer, the members and load balancers */
#define DRAIN_SECONDS 5
#define LOCK_PATIENCE_MS 3000
#define LOCK_RETRY_MS 20

bool
node_is_primary(struct node *node)
{
    return role_is_primary(node->services->role);
}

bool
node_is_alive(struct node *node)
{
    return services_are_sound(node->services);
}

void
node_request_stop(struct node *node)
{
    lifecycle_request_stop(node->services->lifecycle);
}

const struct diag *
node_fault(const struct node *node)
{
    return lifecycle_fault(node->services->lifecycle);
}

enum node_end
node_wait(struct node *node)
{
    return lifecycle_wait(node->services->lifecycle);
}

bool
node_wants_repair(struct node *node)
{
    return repair_is_requested(node->integrity);
}

void
node_leave_clients(struct node *node)
{
    if (!lanes_shut_clients(node->frontend, LEAVE_PATIENCE_NS)) {
        log_info(&node->services->log, "node", "some clients were not told");
    }
}

/* ---- up ---- */

static enum status
make_directories(struct node *node, struct diag *diag)
{
    const char *const dirs[][2] = {{"data_dir", node->services->settings.paths_data_dir},
                                   {"logs_dir", node->services->settings.paths_logs_dir},
                                   {"run_dir", node->services->settings.paths_run_dir}};
    for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
        enum status status = vfs_make_dir(node->services->env.vfs, dirs[i][1], diag);
        if (status != STATUS_OK) {
            diag_hint(diag, "Make this folder for the server's user, or change [paths] %s.",
                      dirs[i][0]);
            return status;
        }
    }
    return STATUS_OK;
}

static enum status
open_log(struct node *node, struct diag *diag)
{
    if (node->world != NULL) {
        logger_deinit(&node->services->log);
        logger_init(&node->services->log, node->services->env.clock,
                    node->services->settings.instance_name, node->world->log_fd);
        return STATUS_OK;
    }
    return log_files_open(node->log_files, diag);
}

/* The directory itself: a file made for the lock is taken for a left-over and removed, and a
 * second server comes in. */
static enum status
lock_data(struct node *node, struct diag *diag)
{
    const char *path = node->services->settings.paths_data_dir;
    TRY(vfs_open(node->services->env.vfs, path, VFS_READ, &node->data_lock, diag));
    /* A server that was just killed holds its files until its last write to disk has ended. */
    enum status status = vfs_lock(node->data_lock, NULL);
    for (int waited_ms = 0; status == STATUS_CONFLICT && waited_ms < LOCK_PATIENCE_MS;
         waited_ms += LOCK_RETRY_MS) {
        thread_sleep_us(LOCK_RETRY_MS * 1000);
        status = vfs_lock(node->data_lock, NULL);
    }
    if (status == STATUS_CONFLICT) {
        diag_fail(diag, status, SQLSTATE_LOCK_FILE_EXISTS,
                  "another server is running on data directory \"%s\"", path);
        diag_hint(diag, "Stop it first, or give this instance a home of its own.");
        return status;
    }
    return status == STATUS_OK
               ? link_locks_take(node->services->env.vfs, path, &node->link_locks, diag)
               : diag_errno(diag, EIO, "lock \"%s\"", path);
}

/* For operators and rusty-db-cluster; the lock, not this file, keeps a second server out. */
static enum status
write_pid(struct node *node, struct diag *diag)
{
    char text[24];
    int pid = node->world != NULL ? 1 : (int)getpid(); /* the same in each run of a seed */
    int size = snprintf(text, sizeof(text), "%d\n", pid);
    return vfs_write_file(node->services->env.vfs, node->services->settings.paths_run_dir,
                          "rustydb.pid", text, (size_t)size, diag);
}

static enum status
read_entry(void *arg, uint64_t index, struct buf *bytes_out, struct diag *diag)
{
    struct node *node = arg;
    return cluster_read_entry(node->services->cluster, index, bytes_out, diag);
}

static enum status
log_durable(void *arg, uint64_t index, struct diag *diag)
{
    struct node *node = arg;
    return cluster_log_durable(node->services->cluster, index, diag);
}

/* The server records this, because a directory can also be replaced without our tools. */
static void
audit_new_directory(struct node *node)
{
    const char *dir = node->services->settings.paths_data_dir;
    bool is_restored = restore_mark_read(&node->services->env, dir) == RESTORE_COMPLETE;
    audit_write(node->services->audit,
                &(struct audit_event){.action = is_restored ? "restore" : "new-directory",
                                      .status = "ok",
                                      .detail = dir});
}

static uint32_t
pool_pages(struct node *node)
{
    struct diag warning = {0};
    uint32_t pages = settings_pool_pages(&node->services->settings, &warning);
    if (pages < node->services->settings.storage_buffer_pool_pages) {
        log_warning(&node->services->log, "node", "%s", warning.message);
    }
    return pages;
}

static enum status
open_store(struct node *node, struct diag *diag)
{
    const struct settings *settings = &node->services->settings;
    TRY(restore_before_start(&node->services->env, settings->paths_data_dir, diag));
    TRY(data_key_open(&node->services->env, settings, &node->services->env.cipher, diag));
    if (node->services->audit != NULL &&
        !identity_exists(&node->services->env, settings->paths_data_dir)) {
        audit_new_directory(node);
    }
    TRY(cluster_identity(&node->services->env, settings->paths_data_dir,
                         settings->clustering_cluster_name, settings->instance_name,
                         &node->services->identity, diag));
    TRY(cluster_install(&node->services->env, settings->paths_data_dir, diag));
    TRY(rewind_store(node->services, diag));
    TRY(integrity_load(node->integrity, diag));
    struct store_options options = {.env = &node->services->env,
                                    .dir = settings->paths_data_dir,
                                    .page_size = (uint32_t)settings->storage_page_size,
                                    .pool_pages = pool_pages(node),
                                    .log_segment_bytes = (uint64_t)settings->wal_max_segment_mb
                                                         << 20,
                                    .origin = node->services->identity.id,
                                    .incarnation = node->services->identity.incarnation,
                                    .read_entry = read_entry,
                                    .log_durable = log_durable,
                                    .log_arg = node,
                                    .on_damage = node__store_damaged,
                                    .damage_arg = node,
                                    .key_programs = &sql_key_programs,
                                    .for_repair = repair_runs(node->integrity)};
    enum status status = store_open(&options, &node->services->store, diag);
    if (status == STATUS_CORRUPT && options.for_repair) {
        repair_give_up(node->integrity, diag);
    }
    TRY(status);
    store_set_workers(node->services->store, node->services->core_pool,
                      (unsigned)node->services->settings.storage_apply_workers);
    if (store_applied_commit_time_us(node->services->store) != 0) { /* else the log will tell */
        TRY(release_check_cluster(pages_versions(store_pages(node->services->store)).cluster,
                                  diag));
    }
    store_set_propose(node->services->store, node__propose, node);
    uint64_t position;
    struct hash128 hash;
    store_state_hash(node->services->store, &position, &hash);
    if (position != 0) { /* nothing may follow for long, and others ask for it */
        state_hashes_note(node->state_hashes, position, hash);
    }
    return STATUS_OK;
}

static uint64_t
segment_bytes(const struct node *node)
{
    return node->world != NULL && node->world->segment_bytes != 0
               ? node->world->segment_bytes
               : (uint64_t)node->services->settings.wal_max_segment_mb << 20;
}

static uint64_t
keep_bytes(const struct node *node)
{
    return node->world != NULL && node->world->keep_bytes != 0
               ? node->world->keep_bytes
               : (uint64_t)node->services->settings.wal_keep_mb << 20;
}

static int64_t
page_call_ns(void *arg)
{
    struct node *node = arg;
    int64_t page_ns = pages_look_at_disk_calls(store_pages(node->services->store));
    int64_t log_ns = logger_look(&node->services->log),
            audit_ns = audit_look(node->services->audit);
    int64_t file_ns = MAX(log_ns, audit_ns);
    return MAX(page_ns, file_ns);
}

static enum status
open_cluster(struct node *node, struct diag *diag)
{
    const struct settings *settings = &node->services->settings;
    struct member founders[CLUSTER_MEMBERS_MAX];
    unsigned founder_count = 0;
    TRY(seeds_load(node->services->env.vfs, settings, founders, &founder_count, diag));
    if (restore_mark_read(&node->services->env, settings->paths_data_dir) == RESTORE_COMPLETE) {
        TRY(sites_restore(node->services->env.vfs, settings, founders, founder_count, diag));
    }
    TRY(tls_check_member_count(node->services->env.tls, founder_count, diag));
    TRY(secret_read(settings, &node->services->arena, &node->services->secret, diag));
    if (node->services->secret.size == 0 && founder_count > 1 &&
        node->services->env.tls == NULL) {
        log_warning(&node->services->log, "node",
                    "no [clustering] secret_file is set: whoever can reach the peer ports of "
                    "this machine can speak as a member");
    }
    struct release_text version = release_text(release_running()->version);
    struct cluster_options options = {
        .env = &node->services->env,
        .data_dir = settings->paths_data_dir,
        .cluster_name = settings->clustering_cluster_name,
        .node_name = settings->instance_name,
        .version = version.text,
        .secret = node->services->secret,
        .listen_host = settings->server_listen_host,
        .peer_port = (uint16_t)settings->clustering_listen_port,
        .sql_port = (uint16_t)settings->server_listen_port,
        .api_port = (uint16_t)settings->server_api_port,
        .page_size = (uint32_t)settings->storage_page_size,
        .founders = founders,
        .founder_count = founder_count,
        .segment_bytes = segment_bytes(node),
        .keep_bytes = keep_bytes(node),
        .mark_sync_interval_ms = settings->wal_mark_sync_interval_ms,
        .heartbeat_ms = settings->clustering_heartbeat_ms,
        .election_timeout_ms = settings->clustering_election_timeout_ms,
        .read_lease_ms = settings->clustering_read_lease_ms,
        .applied_index = store_applied_index(node->services->store),
        .applied_term = store_applied_term(node->services->store),
        .apply = &node__apply_ops,
        .checkpoint = &copies_ops,
        .checkpoint_arg = node->copies,
        .members = &member_admin_ops,
        .members_arg = node->member_admin,
        .page_call_ns = page_call_ns,
        .arg = node,
    };
    TRY(cluster_open(&options, &node->services->cluster, diag));
    cluster_on_request(node->services->cluster, dispatcher_receive, node->dispatcher);
    node__tell_versions(node);
    integrity_announce(node->integrity);
    const struct handover_counts inherited = handover_inherited(node->frontend);
    history_open(node->history, &inherited);
    return STATUS_OK;
}

static enum status
open_engine(struct node *node, struct diag *diag)
{
    node__init_host(node);
    struct pages_stats stats;
    store_stats(node->services->store, &stats);
    struct sql_options options = {
        .store = node->services->store,
        .host = &node->host,
        .host_arg = node,
        .env = &node->services->env,
        .cluster_name = node->services->settings.clustering_cluster_name,
        .node_name = node->services->settings.instance_name,
        .data_dir = node->services->settings.paths_data_dir,
        .max_standbys = CLUSTER_MEMBERS_MAX - 1,
        .page_size = node->services->settings.storage_page_size,
        .cache_bytes = (int64_t)stats.pool_pages * node->services->settings.storage_page_size,
        .vacuums = &node->services->settings.maintenance_auto_vacuum,
        .origin = node->services->identity.id,
        .reserved_connections =
            (unsigned)node->services->settings.server_superuser_reserved_connections,
        .max_connections = frontend_usage(node->frontend).client_count_max};
    return sql_engine_open(&options, &node->services->engine, diag);
}

/* This precedes every write, so that a directory of another format stays as it is. */
static enum status
check_format(struct node *node, struct diag *diag)
{
    const char *path = arena_printf(&node->services->arena, "%s/pages/root",
                                    node->services->settings.paths_data_dir);
    return root_check_format(node->services->env.vfs, path, diag);
}

/* Up to the point where the data directory is this node's. */
static enum status
open_files(struct node *node, struct diag *diag)
{
    struct services *services = node->services;
    TRY(certificate_open(&services->settings, &services->env.tls, diag));
    TRY(logins_open(node->logins, diag));
    TRY(check_format(node, diag));
    TRY(make_directories(node, diag));
    TRY(open_log(node, diag));
    TRY(lock_data(node, diag));
    TRY(write_pid(node, diag));
    if (!services->is_simulated) {
        file_modes_check(&services->settings, &services->log);
        services->env.vfs = held_files_open(node->held_files);
    }
    if (services->settings.server_insecure) {
        log_warning(&services->log, "node",
                    "[server] insecure is set: other machines may be served without TLS or "
                    "authentication");
    }
    return audit_open(&services->env, &services->settings, &services->audit, diag);
}

static enum status
open_parts(struct node *node, struct diag *diag)
{
    TRY(open_files(node, diag));
    frontend_open(node->frontend);
    crashed_statements_open(node->crashed_statements);
    TRY(open_store(node, diag));
    TRY(open_cluster(node, diag));
    crash_loop_open(node->crash_loop);
    TRY(open_engine(node, diag));
    frontend_hear_receipts(node->frontend);
    calendar_open(node->calendar);
    keeper_open(node->keeper);
    capacity_open(node->measurements);
    login_history_open(node->login_history);
    backup_records_open(node->backup_records);
    TRY(archiver_open(node->archiver, diag));
    overrides_open(node->overrides, frontend_usage(node->frontend).client_count_max,
                   repair_is_pending(node->integrity));
    archiver_start(node->archiver);
    jobs_open(node->jobs, node->checkpointer, node->tablespaces);
    TRY(node__start_tasks(node, diag));
    TRY(dispatcher_start(node->dispatcher, diag));
    if (node->world == NULL || !node->world->without_rest) {
        TRY(node__open_rest(node, diag));
    }
    TRY(lanes_start(node->frontend, node->world != NULL ? MAX(node->world->lane_count, 1U) : 0,
                    diag));
    handover_await_sessions(node->frontend);
    TRY(cluster_start(node->services->cluster, diag));
    node->cluster_runs = true;
    handover_thaw(node->frontend);
    return node->rest != NULL ? rest_start(node->rest, diag) : STATUS_OK;
}

static struct env
env_of_machine(void)
{
    struct rng rng;
    rng_seed_from_system(&rng);
    return (struct env){.vfs = vfs_system(),
                        .clock = clock_system(),
                        .net = net_system(),
                        .workers = workers_system(),
                        .loops = loops_system(),
                        .seed = rng_next(&rng)};
}

static void
node_init(struct node *node, const struct node_world *world)
{
    struct services *services = node->services = calloc(1, sizeof(*services));
    ASSERT(services != NULL);
    node->world = world;
    services->is_simulated = world != NULL;
    services->env = world != NULL ? *world->env : env_of_machine();
    services->env.log = &services->log;
    services->core_pool = services->is_simulated ? NULL : core_pool_new();
    services->started_ns = clock_monotonic_ns(services->env.clock);
    services->started_us = clock_wall_us(services->env.clock);
    arena_init(&services->arena);
    logger_init(&services->log, services->env.clock, "", STDERR_FILENO);
    node__make_modules(node);
}

static bool end_work(struct node *node);

enum status
node_open(const char *home, struct node **node_out, struct diag *diag)
{
    return node_open_in(NULL, home, node_out, diag);
}

enum status
node_open_in(const struct node_world *world, const char *home, struct node **node_out,
             struct diag *diag)
{
    *node_out = NULL;
    struct node *node = calloc(1, sizeof(*node));
    ASSERT(node != NULL);
    node_init(node, world);
    enum status status = settings_load(node->services->env.vfs, home, &node->services->arena,
                                       &node->services->settings, diag);
    if (status == STATUS_OK) {
        status = open_parts(node, diag);
    }
    if (status != STATUS_OK) {
        (void)end_work(node); /* nobody was served yet */
        node_free(node);
        return status;
    }
    if (node->services->settings.warning != NULL) {
        log_warning(&node->services->log, "node", "%s", node->services->settings.warning);
    }
    log_info(&node->services->log, "node", "RustyDB %s serves SQL on %s:%lld, REST on %lld",
             release_text(release_running()->version).text,
             node->services->settings.server_listen_host,
             (long long)node->services->settings.server_listen_port,
             (long long)node->services->settings.server_api_port);
    node->world = NULL;
    *node_out = node;
    return STATUS_OK;
}

/* ---- down ---- */

/* A primary that depends on other voters leaves the gaps, because they may be stopping, too. */
static void
return_sequence_ranges(struct services *services)
{
    uint64_t index;
    struct diag diag = {0};
    if (!lifecycle_has_reason(services->lifecycle, NODE_DAMAGED) &&
        cluster_read_index_now(services->cluster, &index) &&
        sequences_return_ranges(services->store, &diag) != STATUS_OK) {
        log_warning(&services->log, "node", "sequences may skip values: %s", diag.message);
    }
}

/* Everything that runs ends, but for the lanes, and a last checkpoint is written. False: a
 * statement goes on. */
static bool
end_work(struct node *node)
{
    struct services *services = node->services;
    rest_stop(node->rest);
    node->rest = NULL;
    bool quiet = !node->cluster_runs || lanes_shut_clients(node->frontend, STOP_PATIENCE_NS);
    jobs_stop(node->jobs);
    scheduler_stop(services->scheduler);
    dispatcher_stop(node->dispatcher);
    integrity_stop(node->integrity);
    if (node->cluster_runs) {
        member_admin_stop(node->member_admin);
        if (quiet) {
            return_sequence_ranges(services);
        }
        cluster_stop(services->cluster);
    }
    backup_sources_stop(node->backup_sources);
    archiver_begin_stop(node->archiver);
    scheduler_stop_last(services->scheduler);
    if (node->cluster_runs && !lifecycle_has_reason(services->lifecycle, NODE_DAMAGED) &&
        !lifecycle_has_reason(services->lifecycle, NODE_RENEWED) &&
        !repair_is_pending(node->integrity)) {
        struct diag diag = {0}; /* a failure is logged, and the log has everything */
        STATUS_IGNORED(checkpointer_run_now(node->checkpointer, &diag));
        keeper_save(node->keeper);
    }
    crash_loop_close(node->crash_loop);
    return quiet;
}

void
node_free(struct node *node)
{
    struct services *services = node->services;
    frontend_stop(node->frontend);
    if (services->engine != NULL) {
        sql_engine_close(services->engine);
    }
    if (services->store != NULL) {
        store_close(services->store);
    }
    if (services->cluster != NULL) {
        cluster_close(services->cluster);
    }
    node__delete_modules(node);
    core_pool_delete(services->core_pool);
    audit_close(services->audit);
    cipher_delete(services->env.cipher);
    link_locks_release(&node->link_locks);
    vfs_close(node->data_lock);
    if (node->cluster_runs) { /* else the log may be another server's */
        log_info(&services->log, "node", "stopped");
    }
    logger_deinit(&services->log);
    log_files_delete(node->log_files);
    calendar_delete(node->calendar);
    held_files_delete(node->held_files);
    if (!handover_bequeath(node->frontend)) {
        perror("rusty-db-server: client connections cannot be handed over");
    }
    tls_close(services->env.tls);
    arena_deinit(&services->arena);
    free(services);
    free(node);
}

/* Release 0.6.0 would leave inherited connections open, and never answer them. */
static bool
hands_clients_over(struct node *node)
{
    struct services *services = node->services;
    return !services->is_simulated &&
           lifecycle_has_reason(services->lifecycle, NODE_RESTARTS) &&
           lifecycle_wait(services->lifecycle) == NODE_RESTARTS &&
           installed_chosen(services->settings.home) > RELEASE_FIRST;
}

static void
step_back(struct node *node)
{
    switchover_away(node->switchover, "it is being stopped");
    if (lifecycle_has_reason(node->services->lifecycle, NODE_RESTARTS)) {
        thread_sleep_us(RESTART_NOTICE_US);
    }
}

void
node_await_clients(struct node *node)
{
    if (!hands_clients_over(node)) {
        return;
    }
    const int64_t end_ns = upgrade_drain_end_ns(node->upgrade);
    UNUSED(restart_await_long_work(node->frontend, end_ns));
    step_back(node);
    do { /* The clients will wait for the last checkpoint, which has little to write then. */
        STATUS_IGNORED(checkpointer_run_now(node->checkpointer, &(struct diag){0}));
    } while (hands_clients_over(node) && !restart_freeze(node->frontend) &&
             restart_await_long_work(node->frontend, end_ns));
}

static void
drain_clients(struct node *node)
{
    struct services *services = node->services;
    if (hands_clients_over(node)) {
        if (!restart_interrupt(node->frontend)) {
            log_warning(&services->log, "node",
                        "some statements do not heed their cancel, so their sessions end");
        }
        return;
    }
    step_back(node);
    if (!lifecycle_has_reason(services->lifecycle, NODE_DAMAGED) &&
        !hold_drain_for_stop(node->frontend, DRAIN_SECONDS)) {
        log_warning(&services->log, "node", "transactions still run after %d s, and are ended",
                    DRAIN_SECONDS);
    }
}

bool
node_stop(struct node *node)
{
    log_info(&node->services->log, "node", "stopping");
    cluster_note_trouble(node->services->cluster, TROUBLE_STOPPING, true);
    const int64_t drain_ns = (int64_t)DRAIN_SECONDS * 1000 * 1000 * 1000;
    const int64_t end_ns = clock_monotonic_ns(node->services->env.clock) + drain_ns;
    drain_clients(node);
    bool is_quiet = end_work(node);
    lanes_close_port(node->frontend, drain_ns, end_ns);
    if (!is_quiet) {
        log_warning(&node->services->log, "node", "stopped, though a statement has not ended");
        return false;
    }
    return true;
}

bool
node_close(struct node *node)
{
    bool has_stopped = node_stop(node);
    if (has_stopped) {
        node_free(node);
    }
    return has_stopped;
}
