/* node_host.c: what the node lends to sql (commits, reads, upkeep) and to cluster (apply).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/release.h"
#include "node/accounting/keeper.h"
#include "node/crashed_statements.h"
#include "node/maintenance/jobs.h"
#include "node/node_internal.h"
#include "node/operate/history.h"
#include "storage/page/pages_versions.h"

#include <stdatomic.h>

/* ---- for cluster ---- */

/* The hash is not noted: it is that of tables which lack rows. */
static enum status
apply_under_repair(struct node *node, uint64_t index, uint64_t term, struct slice bytes,
                   struct diag *diag)
{
    TRY(repair_admit_entry(node, index, diag));
    TRY(store_apply(node->store, index, term, bytes, diag));
    atomic_store(&node->integrity.applied, index);
    return STATUS_OK;
}

static enum status
apply(void *arg, uint64_t index, uint64_t term, struct slice bytes, struct diag *diag)
{
    struct node *node = arg;
    if (UNLIKELY(repair_is_due(&node->integrity.note))) {
        return apply_under_repair(node, index, term, bytes, diag);
    }
    TRY(store_apply(node->store, index, term, bytes, diag));
    atomic_fetch_add_explicit(&node->upkeep.log_bytes, bytes.size, memory_order_relaxed);
    uint64_t at = 0;
    struct hash128 hash;
    store_state_hash(node->store, &at, &hash);
    state_hashes_note(&node->state_hashes, at, hash);
    return STATUS_OK;
}

void
node_tell_versions(struct node *node)
{
    struct pages_versions versions = pages_versions(store_pages(node->store));
    cluster_note_versions(node->cluster, versions.cluster, versions.page_format);
}

static unsigned
prefetch(void *arg, const struct slice *entries, unsigned count)
{
    struct node *node = arg;
    return store_prefetch(node->store, entries, count);
}

static void
applied(void *arg, uint64_t index)
{
    struct node *node = arg;
    cluster_note_commit_time(node->cluster, store_applied_commit_time_us(node->store));
    node_tell_versions(node);
    applied_waits_wake(&node->applied_waits, index);
    if (store_fill_wanted(node->store)) {
        upkeep_want_fill(node);
    }
}

static void
leadership(void *arg, uint64_t term, bool leader)
{
    struct node *node = arg;
    mutex_lock(&node->lead_mu);
    if (leader) {
        store_admit_writers(node->store, term);
    } else {
        store_refuse_writers(node->store);
    }
    atomic_store(&node->leader_term, leader ? term : 0);
    atomic_store(&node->primary, leader);
    mutex_unlock(&node->lead_mu);
    log_info(&node->log, "node", "%s in term %llu", leader ? "primary" : "standby",
             (unsigned long long)term);
    if (leader) {
        atomic_fetch_add(&node->measurements.elections_won, 1);
        history_note_primary(node, term);
        upkeep_want_bootstrap(node);
    } else if (node->engine != NULL) {
        sql_engine_end_temporary(node->engine);
    }
}

static bool
will_repair(void *arg, const struct diag *diag)
{
    struct node *node = arg;
    return pages_met_bad_page(store_pages(node->store)) && repair_request(node, diag->message);
}

static void
damaged(void *arg, const struct diag *diag)
{
    struct node *node = arg;
    log_error(&node->log, "node", "%s: %s %s",
              node_wants_repair(node) ? "has a bad page, begins anew to repair it"
              : diag->status == STATUS_LIMIT || diag->status == STATUS_UNSUPPORTED
                  ? "cannot go on, ends"
                  : "damaged, stops serving",
              diag->message, diag->detail);
    mutex_lock(&node->stop_mu);
    if (!node->damaged) {
        node->fault = *diag;
    }
    node->damaged = true;
    cond_broadcast(&node->stop_cond);
    mutex_unlock(&node->stop_mu);
}

/* A session, apply or upkeep found it; while the store opens there is no cluster yet, and the
 * failed start tells. */
void
node_store_damaged(void *arg, const struct diag *diag)
{
    struct node *node = arg;
    if (node->cluster != NULL) {
        cluster_report_damage(node->cluster, diag);
    }
}

static bool
is_slow(void *arg)
{
    struct node *node = arg;
    return store_has_many_locks(node->store);
}

const struct apply_ops node_apply_ops = {.apply = apply,
                                         .prefetch = prefetch,
                                         .applied = applied,
                                         .leadership = leadership,
                                         .will_repair = will_repair,
                                         .damaged = damaged,
                                         .is_slow = is_slow};

/* ---- for sql ---- */

static void
propose_commit(void *host_arg, uint64_t term, struct slice record, void (*refused)(void *arg),
               void *arg)
{
    struct node *node = host_arg;
    struct memory_account *mine = memory_swap_account(NULL); /* the log is the node's */
    cluster_submit_txn(node->cluster, term, record, refused, arg);
    UNUSED(memory_swap_account(mine));
}

static bool
is_primary(void *host_arg)
{
    return node_is_primary(host_arg);
}

/* The store's position is ahead of the cluster's when a commit is acknowledged. */
static struct node_progress
progress(void *host_arg)
{
    struct node *node = host_arg;
    struct cluster_state cluster;
    uint64_t applied_index = store_applied_index(node->store);
    cluster_state(node->cluster, &cluster);
    const struct member_state *self = cluster_find(&cluster, node->settings.instance_name);
    return (struct node_progress){.is_primary = node_is_primary(node),
                                  .received_index = MAX(cluster.durable_index, applied_index),
                                  .applied_index = applied_index,
                                  .applied_commit_us =
                                      self == NULL ? 0 : self->applied_commit_time_us,
                                  .started_us = node->started_us};
}

enum status
node_leave_lane(struct waiter *waiter, struct diag *diag)
{
    enum status status =
        waiter->about_to_block == NULL ? STATUS_OK : waiter->about_to_block(waiter);
    return status == STATUS_OK ? STATUS_OK
                               : diag_fail(diag, status, SQLSTATE_OUT_OF_MEMORY,
                                           "no thread is left to wait on");
}

static enum status
checkpoint(void *host_arg, struct waiter *waiter, struct diag *diag)
{
    return checkpoint_wait(host_arg, waiter, diag);
}

static enum status
reload(void *host_arg, struct waiter *waiter, struct diag *diag)
{
    TRY(node_leave_lane(waiter, diag)); /* it reads files, and may run a command */
    struct memory_account *client = memory_swap_account(NULL);
    enum status status = node_reload(host_arg, NULL, diag);
    (void)memory_swap_account(client);
    return status;
}

/* The local answer, on the primary unless a READ ONLY block of a replica asks
 * (sql/session/route.c): there it may be "in progress" for what the primary knows to be
 * undone. */
static enum status
txn_outcome(void *host_arg, struct waiter *waiter, struct gtid gtid,
            enum txn_outcome *outcome_out, struct diag *diag)
{
    struct node *node = host_arg;
    TRY(node_read_barrier(node, waiter, diag));
    *outcome_out = store_txn_outcome(node->store, gtid);
    return STATUS_OK;
}

static enum status
confirm_term(void *host_arg, struct waiter *waiter, uint64_t term, struct diag *diag)
{
    struct node *node = host_arg;
    TRY(node_read_barrier(node, waiter, diag));
    return node_is_primary(node) && store_writer_term(node->store) == term
               ? STATUS_OK
               : diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                           "this node is not the primary any more");
}

static const char *
server_version(void *host_arg)
{
    const struct node *node = host_arg;
    return node->server_version;
}

static void
audit_statement(void *host_arg, const struct audited_statement *statement)
{
    struct node *node = host_arg;
    audit_write(node->audit, &(struct audit_event){.action = statement->tag,
                                                   .status = statement->status,
                                                   .user = statement->user,
                                                   .role = statement->role,
                                                   .detail = statement->text,
                                                   .session_no = statement->session_no});
}

void
node_host_init(struct node *node)
{
    node->server_version = arena_printf(&node->arena, "15.0 (RustyDB %s)",
                                        release_text(release_running()->version).text);
    node->host = (struct sql_host){.propose_commit = propose_commit,
                                   .reads_at_once = node_reads_at_once,
                                   .is_lately_confirmed = node_is_lately_confirmed,
                                   .confirm_term = confirm_term,
                                   .await_read = node_await_read,
                                   .check_rows = hash_watch_check_rows,
                                   .is_primary = is_primary,
                                   .progress = progress,
                                   .views = node_views,
                                   .checkpoint = checkpoint,
                                   .jobs = &node_job_ops,
                                   .alter_node_key = overrides_alter,
                                   .check_location = tablespaces_check_location,
                                   .reload = reload,
                                   .check_statement = crashed_statements_check,
                                   .allow_statement = crashed_statements_allow,
                                   .reset_counts = keeper_reset,
                                   .txn_outcome = txn_outcome,
                                   .terminate_relayed = relayed_terminate,
                                   .slow_statement = slow_log_write,
                                   .audit = node->audit != NULL ? audit_statement : NULL,
                                   .server_version = server_version};
}
