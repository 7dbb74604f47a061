/* node.c: putting a node together and taking it apart, in the one order that works.
 *
 * Up:   settings -> directories, log, lock -> identity -> store -> cluster (opened) -> sql ->
 *       upkeep -> lanes -> cluster (started) -> REST
 * Down: the same backwards, with a checkpoint before the store closes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/node.h"
#include "base/errors.h"
#include "base/net.h"
#include "base/release.h"
#include "base/side_call.h"
#include "base/thread.h"
#include "cluster/membership/identity.h"
#include "cluster/membership/restore_mark.h"
#include "node/accounting/keeper.h"
#include "node/backup/archiver.h"
#include "node/backup/restore_install.h"
#include "node/backup/sources.h"
#include "node/certificate.h"
#include "node/crashed_statements.h"
#include "node/data_key.h"
#include "node/file_modes.h"
#include "node/maintenance/jobs.h"
#include "node/metrics/capacity.h"
#include "node/metrics/login_history.h"
#include "node/node_internal.h"
#include "node/operate/operate.h"
#include "node/operate/upgrade.h"
#include "node/peer_calls.h"
#include "node/rest/rest.h"
#include "node/secret.h"
#include "node/seeds.h"
#include "sql/exec/key_program.h"
#include "storage/buffer/pages_work.h"
#include "storage/page/pages_versions.h"
#include "storage/page/root_format.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define STOP_PATIENCE_NS ((int64_t)10 * 1000 * 1000 * 1000)
#define LEAVE_PATIENCE_NS ((int64_t)200 * 1000 * 1000)
#define LOCK_PATIENCE_MS 3000
#define SESSION_BYTES ((size_t)256 << 10)
#define LOCK_RETRY_MS 20

bool
node_is_primary(struct node *node)
{
    return atomic_load_explicit(&node->primary, memory_order_relaxed);
}

bool
node_is_alive(struct node *node)
{
    struct cluster_state state;
    cluster_state(node->cluster, &state);
    return !state.damaged && !store_damaged(node->store);
}

void
node_request_stop(struct node *node)
{
    mutex_lock(&node->stop_mu);
    node->stop_requested = true;
    cond_broadcast(&node->stop_cond);
    mutex_unlock(&node->stop_mu);
}

void
node_request_renewal(struct node *node, const char *reason)
{
    log_info(&node->log, "node", "%s: this node begins anew", reason);
    mutex_lock(&node->stop_mu);
    node->renewed = true;
    cond_broadcast(&node->stop_cond);
    mutex_unlock(&node->stop_mu);
}

void
node_request_restart(struct node *node)
{
    cluster_note_trouble(node->cluster, TROUBLE_STOPPING, true);
    mutex_lock(&node->stop_mu);
    atomic_store(&node->restarts, true);
    cond_broadcast(&node->stop_cond);
    mutex_unlock(&node->stop_mu);
}

const struct diag *
node_fault(const struct node *node)
{
    return &node->fault;
}

enum node_end
node_wait(struct node *node)
{
    mutex_lock(&node->stop_mu);
    while (!node->stop_requested && !node->damaged && !node->renewed &&
           !atomic_load(&node->restarts)) {
        cond_wait(&node->stop_cond, &node->stop_mu);
    }
    enum node_end end = node->damaged                  ? NODE_DAMAGED
                        : node->stop_requested         ? NODE_STOPS
                        : atomic_load(&node->restarts) ? NODE_RESTARTS
                                                       : NODE_RENEWED;
    mutex_unlock(&node->stop_mu);
    return end;
}

bool
node_wants_repair(struct node *node)
{
    return atomic_load(&node->integrity.noted);
}

void
node_leave_clients(struct node *node)
{
    if (!lanes_shut_clients(node, LEAVE_PATIENCE_NS)) {
        log_info(&node->log, "node", "some clients were not told");
    }
}

/* ---- up ---- */

static enum status
make_directories(struct node *node, struct diag *diag)
{
    const char *const dirs[][2] = {{"data_dir", node->settings.paths_data_dir},
                                   {"logs_dir", node->settings.paths_logs_dir},
                                   {"run_dir", node->settings.paths_run_dir}};
    for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
        enum status status = vfs_make_dir(node->env.vfs, dirs[i][1], diag);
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
        logger_deinit(&node->log);
        logger_init(&node->log, node->env.clock, node->settings.instance_name,
                    node->world->log_fd);
        return STATUS_OK;
    }
    return log_files_open(node, diag);
}

/* The directory itself: a file made for the lock is taken for a left-over and removed, and a
 * second server comes in. */
static enum status
lock_data(struct node *node, struct diag *diag)
{
    const char *path = node->settings.paths_data_dir;
    TRY(vfs_open(node->env.vfs, path, VFS_READ, &node->data_lock, diag));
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
    return status == STATUS_OK ? link_locks_take(node->env.vfs, path, &node->link_locks, diag)
                               : diag_errno(diag, EIO, "lock \"%s\"", path);
}

/* For operators and rusty-db-cluster; the lock, not this file, keeps a second server out. */
static enum status
write_pid(struct node *node, struct diag *diag)
{
    char text[24];
    int pid = node->world != NULL ? 1 : (int)getpid(); /* the same in each run of a seed */
    int size = snprintf(text, sizeof(text), "%d\n", pid);
    return vfs_write_file(node->env.vfs, node->settings.paths_run_dir, "rustydb.pid", text,
                          (size_t)size, diag);
}

static enum status
read_entry(void *arg, uint64_t index, struct buf *bytes_out, struct diag *diag)
{
    struct node *node = arg;
    return cluster_read_entry(node->cluster, index, bytes_out, diag);
}

static enum status
log_durable(void *arg, uint64_t index, struct diag *diag)
{
    struct node *node = arg;
    return cluster_log_durable(node->cluster, index, diag);
}

/* The server records this, because a directory can also be replaced without our tools. */
static void
audit_new_directory(struct node *node)
{
    const char *dir = node->settings.paths_data_dir;
    bool is_restored = restore_mark_read(&node->env, dir) == RESTORE_COMPLETE;
    audit_write(node->audit,
                &(struct audit_event){.action = is_restored ? "restore" : "new-directory",
                                      .status = "ok",
                                      .detail = dir});
}

static uint32_t
pool_pages(struct node *node)
{
    struct diag warning = {0};
    uint32_t pages = settings_pool_pages(&node->settings, &warning);
    if (pages < node->settings.storage_buffer_pool_pages) {
        log_warning(&node->log, "node", "%s", warning.message);
    }
    return pages;
}

static enum status
open_store(struct node *node, struct diag *diag)
{
    const struct settings *settings = &node->settings;
    TRY(restore_before_start(&node->env, settings->paths_data_dir, diag));
    TRY(data_key_open(&node->env, settings, &node->env.cipher, diag));
    if (node->audit != NULL && !identity_exists(&node->env, settings->paths_data_dir)) {
        audit_new_directory(node);
    }
    TRY(cluster_identity(&node->env, settings->paths_data_dir,
                         settings->clustering_cluster_name, settings->instance_name,
                         &node->identity, diag));
    TRY(cluster_install(&node->env, settings->paths_data_dir, diag));
    TRY(rewind_store(node, diag));
    TRY(integrity_load(node, diag));
    struct store_options options = {.env = &node->env,
                                    .dir = settings->paths_data_dir,
                                    .page_size = (uint32_t)settings->storage_page_size,
                                    .pool_pages = pool_pages(node),
                                    .origin = node->identity.id,
                                    .incarnation = node->identity.incarnation,
                                    .read_entry = read_entry,
                                    .log_durable = log_durable,
                                    .log_arg = node,
                                    .on_damage = node_store_damaged,
                                    .damage_arg = node,
                                    .key_programs = &sql_key_programs,
                                    .for_repair = repair_is_due(&node->integrity.note)};
    enum status status = store_open(&options, &node->store, diag);
    if (status == STATUS_CORRUPT && options.for_repair) {
        cluster_mark_damaged(&node->env, node->integrity.dir, diag); /* beyond repair */
    }
    TRY(status);
    if (store_applied_commit_time_us(node->store) != 0) { /* else the log will tell */
        TRY(release_check_cluster(pages_versions(store_pages(node->store)).cluster, diag));
    }
    store_set_propose(node->store, node_propose, node);
    uint64_t position;
    struct hash128 hash;
    store_state_hash(node->store, &position, &hash);
    if (position != 0) { /* nothing may follow for long, and others ask for it */
        state_hashes_note(&node->state_hashes, position, hash);
    }
    return STATUS_OK;
}

static uint64_t
segment_bytes(const struct node *node)
{
    return node->world != NULL && node->world->segment_bytes != 0
               ? node->world->segment_bytes
               : (uint64_t)node->settings.wal_max_segment_mb << 20;
}

static uint64_t
keep_bytes(const struct node *node)
{
    return node->world != NULL && node->world->keep_bytes != 0
               ? node->world->keep_bytes
               : (uint64_t)node->settings.wal_keep_mb << 20;
}

static int64_t
page_call_ns(void *arg)
{
    struct node *node = arg;
    int64_t page_ns = pages_look_at_disk_calls(store_pages(node->store));
    int64_t log_ns = logger_look(&node->log), audit_ns = audit_look(node->audit);
    int64_t file_ns = MAX(log_ns, audit_ns);
    return MAX(page_ns, file_ns);
}

static enum status
open_cluster(struct node *node, struct diag *diag)
{
    const struct settings *settings = &node->settings;
    struct member founders[CLUSTER_MEMBERS_MAX];
    unsigned founder_count = 0;
    TRY(seeds_load(node->env.vfs, settings, founders, &founder_count, diag));
    TRY(secret_read(settings, &node->arena, &node->secret, diag));
    if (node->secret.size == 0 && founder_count > 1 && node->env.tls == NULL) {
        log_warning(&node->log, "node",
                    "no [clustering] secret_file is set: whoever can reach the peer ports of "
                    "this machine can speak as a member");
    }
    struct release_text version = release_text(release_running()->version);
    struct cluster_options options = {
        .env = &node->env,
        .data_dir = settings->paths_data_dir,
        .cluster_name = settings->clustering_cluster_name,
        .node_name = settings->instance_name,
        .version = version.text,
        .secret = node->secret,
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
        .applied_index = store_applied_index(node->store),
        .applied_term = store_applied_term(node->store),
        .apply = &node_apply_ops,
        .checkpoint = &node_checkpoint_ops,
        .members = &node_member_ops,
        .page_call_ns = page_call_ns,
        .arg = node,
    };
    TRY(cluster_open(&options, &node->cluster, diag));
    cluster_on_request(node->cluster, peer_calls_dispatch, node);
    node_tell_versions(node);
    integrity_announce(node);
    history_open(node);
    return STATUS_OK;
}

static enum status
open_engine(struct node *node, struct diag *diag)
{
    node_host_init(node);
    struct sql_options options = {
        .store = node->store,
        .host = &node->host,
        .host_arg = node,
        .env = &node->env,
        .cluster_name = node->settings.clustering_cluster_name,
        .node_name = node->settings.instance_name,
        .data_dir = node->settings.paths_data_dir,
        .max_standbys = CLUSTER_MEMBERS_MAX - 1,
        .origin = node->identity.id,
        .reserved_connections = (unsigned)node->settings.server_superuser_reserved_connections,
        .max_connections = (unsigned)node->settings.server_max_connections};
    return sql_engine_open(&options, &node->engine, diag);
}

/* Clients, as many again that have not said who they are, and routers of other nodes; fewer
 * where the limit of open files is low. */
static unsigned
connections_max(struct node *node)
{
    const struct settings *settings = &node->settings;
    unsigned wanted = (unsigned)settings->server_max_connections * (CLUSTER_MEMBERS_MAX + 1);
    if (node->world != NULL) {
        return wanted;
    }
    unsigned possible = descriptors_for_clients(settings);
    if (possible < (unsigned)settings->server_max_connections) {
        log_warning(&node->log, "node",
                    "the limit of open files allows %u connections, not max_connections = %lld",
                    possible, (long long)settings->server_max_connections);
    }
    return MIN(wanted, possible);
}

/* An idle session that has run a few statements counts for less than SESSION_BYTES. */
static void
open_client_memory(struct node *node)
{
    const struct settings *settings = &node->settings;
    size_t set = (size_t)settings->server_client_memory_mb << 20;
    size_t limit = set == 0 ? memory_budget_default() : set;
    size_t wanted = (size_t)settings->server_max_connections * SESSION_BYTES;
    memory_budget_init(&node->client_memory, limit);
    node->client_memory.account_limit_bytes = (size_t)settings->server_session_memory_mb << 20;
    if (limit < wanted) {
        log_warning(
            &node->log, "node",
            "clients may use %zu MiB together, and max_connections = %lld idle sessions "
            "alone may need %zu MiB",
            limit >> 20, (long long)settings->server_max_connections, wanted >> 20);
    }
}

/* This precedes every write, so that a directory of another format stays as it is. */
static enum status
check_format(struct node *node, struct diag *diag)
{
    const char *path =
        arena_printf(&node->arena, "%s/pages/root", node->settings.paths_data_dir);
    return root_check_format(node->env.vfs, path, diag);
}

static enum status
open_parts(struct node *node, struct diag *diag)
{
    TRY(certificate_open(&node->settings, &node->env.tls, diag));
    TRY(logins_open(node, diag));
    TRY(check_format(node, diag));
    TRY(make_directories(node, diag));
    TRY(open_log(node, diag));
    TRY(lock_data(node, diag));
    TRY(write_pid(node, diag));
    if (node->world == NULL) {
        file_modes_check(&node->settings, &node->log);
    }
    if (node->settings.server_insecure) {
        log_warning(&node->log, "node",
                    "[server] insecure is set: other machines may be served without TLS or "
                    "authentication");
    }
    TRY(audit_open(&node->env, &node->settings, &node->audit, diag));
    open_client_memory(node);
    node->side_calls = node->world == NULL ? side_calls_new() : NULL;
    clients_init(&node->clients, connections_max(node),
                 node->world != NULL ? node->env.seed | 1 : 0);
    node->clients_made = true;
    crashed_statements_open(node);
    TRY(open_store(node, diag));
    TRY(open_cluster(node, diag));
    TRY(open_engine(node, diag));
    keeper_open(node);
    capacity_open(node);
    login_history_open(node);
    backup_records_open(node);
    backup_sources_open(node);
    TRY(archiver_start(node, diag));
    jobs_open(node);
    TRY(upkeep_start(node, diag));
    node->upkeep_runs = true;
    if (node->world == NULL || !node->world->without_rest) {
        TRY(rest_open(node, diag));
    }
    TRY(lanes_start(node, diag));
    TRY(cluster_start(node->cluster, diag));
    node->cluster_runs = true;
    return node->rest != NULL ? rest_start(node, diag) : STATUS_OK;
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
    node->world = world;
    node->env = world != NULL ? *world->env : env_of_machine();
    node->env.log = &node->log;
    log_files_init(&node->logs);
    node->started_ns = clock_monotonic_ns(node->env.clock);
    node->started_us = clock_wall_us(node->env.clock);
    arena_init(&node->arena);
    logger_init(&node->log, node->env.clock, "", STDERR_FILENO);
    applied_waits_init(&node->applied_waits);
    logins_init(&node->logins);
    state_hashes_init(&node->state_hashes);
    integrity_init(&node->integrity);
    measurements_init(&node->measurements, world == NULL);
    mutex_init(&node->lead_mu, LOCK_RANK_NODE);
    mutex_init(&node->stop_mu, LOCK_RANK_LEAF);
    tablespaces_init(&node->tablespaces);
    cond_init(&node->stop_cond);
}

static bool end_work(struct node *node);
static void node_free(struct node *node);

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
    enum status status =
        settings_load(node->env.vfs, home, &node->arena, &node->settings, diag);
    if (status == STATUS_OK) {
        status = open_parts(node, diag);
    }
    if (status != STATUS_OK) {
        (void)end_work(node); /* nobody was served yet */
        node_free(node);
        return status;
    }
    log_info(&node->log, "node", "RustyDB %s serves SQL on %s:%lld, REST on %lld",
             release_text(release_running()->version).text, node->settings.server_listen_host,
             (long long)node->settings.server_listen_port,
             (long long)node->settings.server_api_port);
    node->world = NULL;
    *node_out = node;
    return STATUS_OK;
}

/* ---- down ---- */

/* Everything that runs ends, but for the lanes, and a last checkpoint is written. False: a
 * statement goes on. */
static bool
end_work(struct node *node)
{
    rest_stop(node);
    bool quiet = !node->cluster_runs || lanes_shut_clients(node, STOP_PATIENCE_NS);
    if (node->upkeep_runs) {
        jobs_stop(node);
        upkeep_stop(node);
    }
    if (node->cluster_runs) {
        cluster_stop(node->cluster);
    }
    backup_sources_close(node);
    archiver_stop(node);
    if (node->store != NULL && node->cluster_runs && !node->damaged && !node->renewed &&
        !node->integrity.note.pending) {
        struct diag diag = {0};
        STATUS_IGNORED(upkeep_checkpoint(node, &diag)); /* logged; the log has it all */
        keeper_save(node);
    }
    return quiet;
}

static void
node_free(struct node *node)
{
    lanes_stop(node);
    side_calls_delete(node->side_calls);
    if (node->engine != NULL) {
        sql_engine_close(node->engine);
    }
    if (node->store != NULL) {
        store_close(node->store);
    }
    if (node->cluster != NULL) {
        cluster_close(node->cluster);
    }
    keeper_close(node);
    jobs_close(node);
    crashed_statements_close(node);
    history_close(node);
    backup_records_close(node);
    login_history_close(node);
    capacity_close(node);
    tls_close(node->env.tls);
    audit_close(node->audit);
    cipher_delete(node->env.cipher);
    link_locks_release(&node->link_locks);
    vfs_close(node->data_lock);
    if (node->clients_made) {
        clients_deinit(&node->clients);
    }
    logins_deinit(&node->logins);
    state_hashes_deinit(&node->state_hashes);
    integrity_deinit(&node->integrity);
    measurements_deinit(&node->measurements);
    applied_waits_deinit(&node->applied_waits);
    if (node->cluster_runs) { /* else the log may be another server's */
        log_info(&node->log, "node", "stopped");
    }
    logger_deinit(&node->log);
    log_files_deinit(&node->logs);
    cond_deinit(&node->stop_cond);
    tablespaces_deinit(&node->tablespaces);
    mutex_deinit(&node->stop_mu);
    mutex_deinit(&node->lead_mu);
    arena_deinit(&node->arena);
    free(node);
}

bool
node_close(struct node *node)
{
    log_info(&node->log, "node", "stopping");
    cluster_note_trouble(node->cluster, TROUBLE_STOPPING, true);
    switchover_away(node, "it is being stopped");
    if (atomic_load(&node->restarts)) {
        upgrade_drain(node);
    }
    if (!end_work(node)) {
        log_warning(&node->log, "node", "stopped, though a statement has not ended");
        return false;
    }
    node_free(node);
    return true;
}
