/* cluster.c: making, starting and ending a member; observers.
 *
 * Close path: cluster_stop() refuses new work, stops the loop, then the log writer, then apply;
 * from there on no thread of ours runs, and what still waits is told so. cluster_close() frees:
 * the transport's connections first, the loop (which ends connects under way), then the rest.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/tls.h"
#include "base/vfs.h"
#include "cluster/cluster_internal.h"
#include "cluster/log/wal_counts.h"
#include "cluster/resync/arrival.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define DAMAGED_MAGIC "RDBDAMG1"
#define KEEP_BYTES_DEFAULT ((uint64_t)256 << 20)

/* ---- opening ---- */

enum status
cluster_install(struct env *env, const char *data_dir, struct diag *diag)
{
    return arrival_install(env, data_dir, diag);
}

static char *
copy_text(const char *text)
{
    char *copy = strdup(text == NULL ? "" : text);
    ASSERT(copy != NULL);
    return copy;
}

static struct cluster *
cluster_new(const struct cluster_options *options)
{
    struct cluster *cluster = calloc(1, sizeof(*cluster));
    ASSERT(cluster != NULL);
    cluster->options = *options;
    struct cluster_options *own = &cluster->options;
    own->data_dir = copy_text(options->data_dir);
    own->cluster_name = copy_text(options->cluster_name);
    own->node_name = copy_text(options->node_name);
    own->version = copy_text(options->version);
    own->listen_host = copy_text(options->listen_host);
    own->founders = NULL;
    own->keep_bytes = options->keep_bytes > 0 ? options->keep_bytes : KEEP_BYTES_DEFAULT;
    cluster->env = options->env;
    cluster->loops = options->env->loops != NULL ? options->env->loops : loops_system();
    mutex_init(&cluster->mu, LOCK_RANK_CLUSTER);
    mutex_init(&cluster->batch_mu, LOCK_RANK_BATCH);
    list_init(&cluster->units);
    list_init(&cluster->tasks);
    asks_init(&cluster->asks);
    loop_call_init(&cluster->durable_call, cluster__durable, cluster);
    loop_call_init(&cluster->submit_call, cluster__submit_units, cluster);
    loop_call_init(&cluster->task_call, cluster__run_tasks, cluster);
    loop_call_init(&cluster->damage_call, cluster__damaged, cluster);
    return cluster;
}

/* Rule 10: store and log must agree. */
static enum status
check_position(struct cluster *cluster, struct diag *diag)
{
    uint64_t applied = cluster->options.applied_index;
    struct wal *wal = cluster->wal;
    if (applied == 0) {
        return wal_first_index(wal) == 1
                   ? STATUS_OK
                   : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                               "the store is empty, but the log begins at entry %" PRIu64,
                               wal_first_index(wal));
    }
    if (wal_first_index(wal) > applied + 1) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the log begins at entry %" PRIu64 ", the store ends at %" PRIu64,
                         wal_first_index(wal), applied);
    }
    if (wal_term_of(wal, applied) != cluster->options.applied_term) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the log ends at entry %" PRIu64 " and lacks entry %" PRIu64
                         " of term %" PRIu64 ", which the store has applied",
                         wal_last_index(wal), applied, cluster->options.applied_term);
    }
    return STATUS_OK;
}

static enum status
refuse_damaged(struct cluster *cluster, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    enum status status = durable_file_read(cluster->env->vfs, cluster->raft_dir, "damaged",
                                           DAMAGED_MAGIC, &bytes, diag);
    if (status == STATUS_OK) {
        status = diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "this data directory was found damaged: %.*s", (int)bytes.size,
                           (const char *)bytes.data);
        diag_hint(diag, "Resynchronize this node from another member. If the message says to "
                        "keep this data directory, save a copy of it first: it may be the "
                        "only one that has these commits.");
    }
    buf_deinit(&bytes);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static void
make_roster(struct cluster *cluster)
{
    const struct cluster_options *options = &cluster->options;
    struct roster_options roster_options = {.env = cluster->env,
                                            .raft_dir = cluster->raft_dir,
                                            .cluster_name = options->cluster_name,
                                            .node_name = options->node_name,
                                            .id = cluster->identity.id,
                                            .election_timeout_ms = options->election_timeout_ms,
                                            .mu = &cluster->mu,
                                            .role = &cluster->role,
                                            .member_ops = options->members,
                                            .member_ops_arg = options->members_arg,
                                            .ops = &cluster__roster_ops,
                                            .arg = cluster};
    cluster->roster = roster_new(&roster_options);
}

static void
make_recovery(struct cluster *cluster)
{
    const struct cluster_options *options = &cluster->options;
    struct log_recovery_options recovery_options = {.env = cluster->env,
                                                    .data_dir = options->data_dir,
                                                    .raft_dir = cluster->raft_dir,
                                                    .node_name = options->node_name,
                                                    .id = cluster->identity.id,
                                                    .applied_index = options->applied_index,
                                                    .applied_term = options->applied_term,
                                                    .keep_bytes = options->keep_bytes,
                                                    .heartbeat_ms = options->heartbeat_ms,
                                                    .roster = cluster->roster,
                                                    .role = &cluster->role,
                                                    .member_ops = options->members,
                                                    .member_ops_arg = options->members_arg,
                                                    .failed = cluster__on_damage,
                                                    .arg = cluster};
    cluster->recovery = log_recovery_new(&recovery_options);
}

/* A restored directory writes its first list before the roster reads it. */
static enum status
know_members(struct cluster *cluster, const struct cluster_options *options, struct diag *diag)
{
    TRY(roster_set_founders(cluster->roster, options->founders, options->founder_count, diag));
    TRY(log_recovery_prepare_restored(cluster->recovery, diag));
    return roster_load(cluster->roster, diag);
}

/* A vote vouches for a log, and so does a term that a sole founder has begun. Another term may
 * have come from a leader whose first entries were not written yet. */
static enum status
check_log_is_new(struct cluster *cluster, struct diag *diag)
{
    struct hard_state state = {0};
    enum status status = hard_state_read(cluster->env->vfs, cluster->raft_dir, &state, diag);
    if (status != STATUS_OK) {
        return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    }
    bool has_taken_part =
        state.vote != 0 || (state.term > 1 && roster_founders(cluster->roster)->count == 1);
    return !has_taken_part
               ? STATUS_OK
               : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "the log is empty, but this member has taken part in term %" PRIu64,
                           state.term);
}

static enum status
open_log(struct cluster *cluster, const struct cluster_options *options, struct diag *diag)
{
    char dir[CLUSTER_PATH_MAX];
    snprintf(dir, sizeof(dir), "%s/wal", cluster->options.data_dir);
    bool is_restored = log_recovery_is_restored(cluster->recovery);
    struct wal_options wal_options = {.env = cluster->env,
                                      .dir = dir,
                                      .mark_dir = cluster->raft_dir,
                                      .segment_bytes = options->segment_bytes,
                                      .first_index = is_restored ? options->applied_index : 1,
                                      .marked_type = CORE_CHANGE,
                                      .owner_id = cluster->identity.id,
                                      .mark_sync_interval_ms = options->mark_sync_interval_ms,
                                      .on_dropped = cluster__on_dropped,
                                      .on_durable = cluster__on_durable,
                                      .on_damage = cluster__on_damage,
                                      .arg = cluster};
    /* The folder's name first: the log's mark must not outlive it. */
    TRY(vfs_make_dir(cluster->env->vfs, dir, diag));
    TRY(vfs_sync_dir(cluster->env->vfs, cluster->options.data_dir, diag));
    log_recovery_load_alarm(cluster->recovery);
    TRY(wal_open(&wal_options, &cluster->wal, diag));
    log_recovery_attach_log(cluster->recovery, cluster->wal);
    if (wal_last_index(cluster->wal) == 0 && options->applied_index == 0) {
        TRY(check_log_is_new(cluster, diag));
        TRY(roster_membership(cluster->roster)->index == 1
                ? cluster__complete_founding(cluster, diag)
                : STATUS_OK);
    }
    TRY(log_recovery_begin_restored_log(cluster->recovery, diag));
    TRY(check_position(cluster, diag));
    return log_recovery_rewind(cluster->recovery, diag);
}

/* Made when the log is opened: clients ask for the state before the cluster starts. */
static void
make_apply(struct cluster *cluster)
{
    const struct cluster_options *options = &cluster->options;
    struct apply_options apply_options = {.env = cluster->env,
                                          .wal = cluster->wal,
                                          .applied_index = options->applied_index,
                                          .ops = options->apply,
                                          .ops_arg = options->arg,
                                          .failed = cluster__on_damage,
                                          .arg = cluster};
    cluster->apply = apply_new(&apply_options);
}

static void
make_watchdog(struct cluster *cluster)
{
    const struct cluster_options *options = &cluster->options;
    struct watchdog_options watchdog_options = {.env = cluster->env,
                                                .loop = cluster->loop,
                                                .wal = cluster->wal,
                                                .apply = cluster->apply,
                                                .roster = cluster->roster,
                                                .mu = &cluster->mu,
                                                .role = &cluster->role,
                                                .heartbeat_ms = options->heartbeat_ms,
                                                .election_timeout_ms =
                                                    options->election_timeout_ms,
                                                .page_call_ns = options->page_call_ns,
                                                .arg = options->arg};
    cluster->watchdog = watchdog_new(&watchdog_options);
}

static struct peer_message
make_ping(void *arg, uint64_t round)
{
    return cluster__my_state(arg, PEER_PING, round);
}

static void
post_tasks(void *arg)
{
    struct cluster *cluster = arg;
    loop_post(cluster->loop, &cluster->task_call);
}

static void
make_read_index(struct cluster *cluster)
{
    struct read_index_options options = {.env = cluster->env,
                                         .loop = cluster->loop,
                                         .apply = cluster->apply,
                                         .roster = cluster->roster,
                                         .mu = &cluster->mu,
                                         .role = &cluster->role,
                                         .identity = cluster->identity,
                                         .election_timeout_ms =
                                             cluster->options.election_timeout_ms,
                                         .make_ping = make_ping,
                                         .post = post_tasks,
                                         .arg = cluster};
    cluster->read_index = read_index_new(&options);
}

static enum status
check_certificate(const struct cluster *cluster, struct diag *diag)
{
    const struct tls *tls = cluster->env->tls;
    uint32_t id = membership_public_id(roster_membership(cluster->roster));
    TRY(tls_check_member_count(tls, roster_membership(cluster->roster)->members.count, diag));
    if (tls == NULL || !tls_is_for_members(tls) ||
        roster_membership(cluster->roster)->cluster_id == 0 || tls_cluster_id(tls) == id) {
        return STATUS_OK;
    }
    enum status status =
        diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                  "the certificate belongs to another cluster than the data directory");
    diag_hint(diag,
              "Make one with rusty-db-cluster init --cluster-id " TLS_CLUSTER_ID_FORMAT ".",
              id);
    return status;
}

enum status
cluster_open(const struct cluster_options *options, struct cluster **cluster_out,
             struct diag *diag)
{
    *cluster_out = NULL;
    struct cluster *cluster = cluster_new(options);
    enum status status =
        raft_dir_open(cluster->env, cluster->options.data_dir, cluster->raft_dir, diag);
    if (status == STATUS_OK) {
        status = refuse_damaged(cluster, diag);
    }
    if (status == STATUS_OK) {
        status = identity_read(cluster->env, cluster->raft_dir, options->cluster_name,
                               options->node_name, &cluster->identity, diag);
        if (status == STATUS_NOT_FOUND) { /* it was removed after cluster_identity() */
            status = diag_errno(diag, ENOENT, "read the identity in \"%s\"", cluster->raft_dir);
        }
    }
    if (status == STATUS_OK) {
        make_roster(cluster);
        make_recovery(cluster);
        log_recovery_load_last_copies(cluster->recovery);
        status = know_members(cluster, options, diag);
    }
    if (status == STATUS_OK) {
        status = check_certificate(cluster, diag);
    }
    if (status == STATUS_OK) {
        status = loops_create(cluster->loops, &cluster->loop, diag);
    }
    if (status == STATUS_OK) {
        status = open_log(cluster, options, diag);
    }
    if (status != STATUS_OK) {
        diag_while(diag, "opening the log of node \"%s\"", options->node_name);
        cluster_close(cluster);
        return status;
    }
    make_apply(cluster);
    make_watchdog(cluster);
    make_read_index(cluster);
    *cluster_out = cluster;
    return STATUS_OK;
}

/* ---- starting ---- */

static struct peer_hello
hello_of(const struct cluster *cluster)
{
    const struct cluster_options *options = &cluster->options;
    return (struct peer_hello){.protocol = PEER_PROTOCOL,
                               .min_reader = PEER_PROTOCOL,
                               .cluster_name = options->cluster_name,
                               .node_name = options->node_name,
                               .version = options->version,
                               .listen_host = options->listen_host,
                               .node_id = member_key(options->cluster_name, options->node_name),
                               .raft_id = cluster->identity.id,
                               .cluster_id = roster_membership(cluster->roster)->cluster_id,
                               .peer_port = options->peer_port,
                               .sql_port = options->sql_port,
                               .api_port = options->api_port,
                               .page_size = options->page_size};
}

static enum status
make_parts(struct cluster *cluster, struct diag *diag)
{
    const struct cluster_options *options = &cluster->options;
    struct core_options core_options = {.env = cluster->env,
                                        .loop = cluster->loop,
                                        .wal = cluster->wal,
                                        .state_dir = cluster->raft_dir,
                                        .id = cluster->identity.id,
                                        .election_timeout_ms = options->election_timeout_ms,
                                        .heartbeat_ms = options->heartbeat_ms,
                                        .promise_ms = options->read_lease_ms,
                                        .applied_index = options->applied_index,
                                        .applied_term = options->applied_term,
                                        .membership = roster_membership(cluster->roster),
                                        .ops = &cluster__core_ops,
                                        .arg = cluster};
    TRY(core_new(&core_options, &cluster->core, diag));
    struct transport_options transport_options = {.env = cluster->env,
                                                  .loop = cluster->loop,
                                                  .self = hello_of(cluster),
                                                  .secret = options->secret,
                                                  .listen_host = options->listen_host,
                                                  .port = options->peer_port,
                                                  .ops = &cluster__transport_ops,
                                                  .arg = cluster};
    TRY(transport_new(&transport_options, &cluster->transport, diag));
    roster_attach(cluster->roster, &(struct roster_parts){.loop = cluster->loop,
                                                          .wal = cluster->wal,
                                                          .core = cluster->core,
                                                          .transport = cluster->transport});
    log_recovery_attach_core(cluster->recovery, cluster->core);
    watchdog_attach(cluster->watchdog, cluster->core);
    read_index_attach(cluster->read_index, cluster->core);
    cluster->tick = loop_timer_new(cluster->loop, cluster__tick, cluster);
    return STATUS_OK;
}

static void
join(void *arg)
{
    cluster__join(arg);
}

static void
make_resync(struct cluster *cluster)
{
    const struct cluster_options *options = &cluster->options;
    struct resync_options resync_options = {.env = cluster->env,
                                            .loops = cluster->loops,
                                            .loop = cluster->loop,
                                            .wal = cluster->wal,
                                            .core = cluster->core,
                                            .apply = cluster->apply,
                                            .roster = cluster->roster,
                                            .recovery = cluster->recovery,
                                            .mu = &cluster->mu,
                                            .role = &cluster->role,
                                            .page_format = &cluster->page_format,
                                            .data_dir = options->data_dir,
                                            .segment_bytes = options->segment_bytes,
                                            .keep_bytes = options->keep_bytes,
                                            .heartbeat_ms = options->heartbeat_ms,
                                            .election_timeout_ms = options->election_timeout_ms,
                                            .self = hello_of(cluster),
                                            .secret = options->secret,
                                            .checkpoint = options->checkpoint,
                                            .checkpoint_arg = options->checkpoint_arg,
                                            .join = join,
                                            .arg = cluster};
    cluster->resync = resync_new(&resync_options);
}

enum status
cluster_start(struct cluster *cluster, struct diag *diag)
{
    ASSERT(!cluster->started);
    TRY(make_parts(cluster, diag));
    make_resync(cluster);
    TRY(apply_start(cluster->apply, diag));
    cluster->started = true; /* from here cluster_stop() has something to stop */
    roster_connect(cluster->roster);
    TRY(cluster__begin_or_form(cluster, diag));
    loop_timer_start(cluster->tick, cluster->options.heartbeat_ms * NS_PER_MS);
    return loops_start(cluster->loops, cluster->loop, THREAD_CLUSTER, "cluster",
                       &cluster->driver, diag);
}

void
cluster_stop(struct cluster *cluster)
{
    mutex_lock(&cluster->batch_mu);
    cluster->stopping = true;
    mutex_unlock(&cluster->batch_mu);
    loops_stop(cluster->driver);
    cluster->driver = NULL;
    if (cluster->recovery != NULL) {
        log_recovery_stop(cluster->recovery);
    }
    if (cluster->resync != NULL) {
        resync_stop(cluster->resync);
    }
    if (cluster->wal != NULL) {
        wal_stop(cluster->wal);
    }
    if (cluster->apply != NULL) {
        apply_stop(cluster->apply);
    }
    if (cluster->core != NULL) {
        core_halt(cluster->core);
    }
    cluster__refuse_units(cluster, STATUS_CANCELLED);
    cluster__cancel_tasks(cluster);
    if (cluster->roster != NULL) {
        roster_abandon_change(cluster->roster);
    }
    if (cluster->read_index != NULL) {
        read_index_fail_rounds(cluster->read_index, STATUS_CANCELLED);
        read_index_fail_question(cluster->read_index, STATUS_CANCELLED);
    }
    asks_fail(&cluster->asks, STATUS_CANCELLED);
    cluster__end_transfer(cluster, STATUS_CANCELLED, "this node is stopping");
}

static void
free_text(const char *text)
{
    free((void *)(uintptr_t)text);
}

void
cluster_close(struct cluster *cluster)
{
    if (cluster == NULL) {
        return;
    }
    ASSERT(cluster->driver == NULL);
    cluster_stop(cluster);
    if (cluster->transport != NULL) {
        transport_close(cluster->transport);
    }
    loop_timer_delete(cluster->tick);
    core_delete(cluster->core);
    apply_delete(cluster->apply);
    loop_delete(cluster->loop);
    transport_delete(cluster->transport);
    resync_delete(cluster->resync);
    wal_close(cluster->wal);
    watchdog_delete(cluster->watchdog);
    log_recovery_delete(cluster->recovery);
    roster_delete(cluster->roster);
    read_index_delete(cluster->read_index);
    mutex_deinit(&cluster->mu);
    mutex_deinit(&cluster->batch_mu);
    free_text(cluster->options.data_dir);
    free_text(cluster->options.cluster_name);
    free_text(cluster->options.node_name);
    free_text(cluster->options.version);
    free_text(cluster->options.listen_host);
    free(cluster);
}

/* ---- the log ---- */

uint64_t
cluster_log_bytes_after(struct cluster *cluster, uint64_t index)
{
    return wal_bytes_after(cluster->wal, index);
}

struct wal_counts
cluster_log_counts(struct cluster *cluster)
{
    return wal_counts(cluster->wal);
}

enum status
cluster_read_entry(struct cluster *cluster, uint64_t index, struct buf *bytes_out,
                   struct diag *diag)
{
    struct wal_item *item = NULL;
    unsigned count = 0;
    buf_clear(bytes_out);
    enum status status = wal_read(cluster->wal, index, 1, 0, &item, &count, diag);
    if (status == STATUS_NOT_FOUND) {
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_DATA_CORRUPTED,
                         "log entry %" PRIu64 " is not in the log", index);
    }
    TRY(status);
    buf_append(bytes_out, item->bytes.data, item->bytes.size);
    wal_item_unref(item);
    return STATUS_OK;
}

enum status
cluster_log_durable(struct cluster *cluster, uint64_t index, struct diag *diag)
{
    return wal_wait_durable(cluster->wal, index, diag);
}

/* ---- forced recovery ---- */

void
cluster_survey(struct cluster *cluster, log_survey_fn done, void *arg)
{
    log_recovery_survey(cluster->recovery, (uint64_t)cluster->shown.last_primary.heard_us, done,
                        arg);
}

enum status
cluster_recover(struct cluster *cluster, const char *site, uint64_t last_index,
                struct diag *diag)
{
    return log_recovery_force(cluster->recovery, site, last_index, diag);
}

/* ---- health ---- */

void
cluster_note_trouble(struct cluster *cluster, enum member_trouble trouble, bool is_there)
{
    watchdog_note_trouble(cluster->watchdog, trouble, is_there);
}

bool
cluster_is_stalled(struct cluster *cluster)
{
    return watchdog_is_stalled(cluster->watchdog);
}

bool
cluster_pages_hang(struct cluster *cluster)
{
    return watchdog_pages_hang(cluster->watchdog);
}

bool
cluster_has_dropped_out(struct cluster *cluster)
{
    return !atomic_load(&cluster->sole_leader) && watchdog_loop_hangs(cluster->watchdog);
}

/* ---- observers ---- */

uint64_t
cluster_leader_id(struct cluster *cluster)
{
    mutex_lock(&cluster->mu);
    uint64_t leader_id = cluster->role.leader_id;
    mutex_unlock(&cluster->mu);
    return leader_id;
}

uint64_t
cluster_term_led_by(struct cluster *cluster, uint64_t id)
{
    mutex_lock(&cluster->mu);
    const uint64_t term = cluster->role.leader_id == id ? cluster->role.term : 0;
    mutex_unlock(&cluster->mu);
    return term;
}

void
cluster_note_commit_time(struct cluster *cluster, int64_t commit_time_us)
{
    atomic_store(&cluster->commit_time_us, commit_time_us);
}

void
cluster_note_versions(struct cluster *cluster, uint32_t cluster_version, uint16_t page_format)
{
    atomic_store(&cluster->page_format, page_format);
    atomic_store(&cluster->cluster_version, cluster_version);
}

const struct member_state *
cluster_find(const struct cluster_state *cluster, const char *name)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (strcmp(cluster->members[i].member.name, name) == 0) {
            return &cluster->members[i];
        }
    }
    return NULL;
}

/* Who needs log that the leader has no more; every member sees the same. */
static void
note_expelled(struct cluster_state *state)
{
    uint64_t first = 0;
    for (unsigned i = 0; i < state->member_count; i++) {
        first = state->members[i].leader ? state->members[i].first_index : first;
    }
    for (unsigned i = 0; i < state->member_count; i++) {
        struct member_state *member = &state->members[i];
        bool told = member->self || member->last_heard_us != 0;
        member->expelled =
            told && !member->leader && first != 0 && !log_leads_on(first, member->log_index);
    }
}

void
cluster_state(struct cluster *cluster, struct cluster_state *state_out)
{
    *state_out = (struct cluster_state){.id = cluster->identity.id};
    state_out->last_index = wal_last_index(cluster->wal);
    state_out->durable_index = wal_durable_index(cluster->wal);
    state_out->first_index = wal_first_index(cluster->wal);
    state_out->applied_index = apply_index(cluster->apply);
    state_out->lost_count = log_recovery_lost_count(cluster->recovery);
    uint64_t leading_term = apply_leading_term(cluster->apply);
    mutex_lock(&cluster->mu);
    state_out->term = cluster->role.term;
    state_out->leader_id = cluster->role.leader_id;
    state_out->commit_index = cluster->role.commit_index;
    state_out->damaged = cluster->shown.damaged;
    state_out->last_primary = cluster->shown.last_primary;
    state_out->former_primary = cluster->shown.former_primary;
    roster_copy_state(cluster->roster, state_out);
    mutex_unlock(&cluster->mu);
    state_out->leader = leading_term != 0 && leading_term == state_out->term &&
                        state_out->leader_id == state_out->id && !state_out->damaged;
    for (unsigned i = 0; i < state_out->member_count; i++) {
        struct member_state *member = &state_out->members[i];
        member->leader = state_out->leader_id != 0 && member->member.id == state_out->leader_id;
        if (member->self) {
            member->connected = true;
            member->member.sql_port = cluster->options.sql_port;
            member->member.api_port = cluster->options.api_port;
            snprintf(member->version, sizeof(member->version), "%s", cluster->options.version);
            member->cluster_version = atomic_load(&cluster->cluster_version);
            member->page_format = atomic_load(&cluster->page_format);
            member->first_index = state_out->first_index;
            member->trouble = watchdog_trouble(cluster->watchdog) |
                              (watchdog_loop_hangs(cluster->watchdog) ? TROUBLE_LOG : 0U);
            member->dropped_commits = log_recovery_has_alarm(cluster->recovery);
            member->log_index = state_out->last_index;
            member->applied_index = state_out->applied_index;
            member->last_heard_us = clock_wall_us(cluster->env->clock);
            member->heard_ns = clock_monotonic_ns(cluster->env->clock);
            member->applied_commit_time_us = atomic_load(&cluster->commit_time_us);
        }
    }
    note_expelled(state_out);
}
