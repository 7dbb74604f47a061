/* host.c: the tables of functions that cluster (apply) and sql (commits, reads, views) call.
 * Most of them only pass the call on to the module that does the work.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/release.h"
#include "cluster/archive.h"
#include "node/accounting/keeper.h"
#include "node/background/checkpointer.h"
#include "node/background/jobs.h"
#include "node/background/tablespaces.h"
#include "node/client/client.h"
#include "node/client/frontend.h"
#include "node/crash/crashed_statements.h"
#include "node/integrity/integrity.h"
#include "node/integrity/state_hashes.h"
#include "node/node_internal.h"
#include "node/operate/bootstrap.h"
#include "node/operate/history.h"
#include "node/operate/overrides.h"
#include "node/operate/preference.h"
#include "node/services/log_files.h"
#include "node/views/views.h"
#include "sql/sql_move.h"
#include "storage/page/pages_versions.h"

static struct services *
services_of(void *arg)
{
    const struct node *node = arg;
    return node->services;
}

/* ---- for cluster ---- */

/* During a repair no state hash is noted, because it would be that of tables which lack
 * rows. */
static enum status
apply(void *arg, uint64_t index, uint64_t term, struct slice bytes, struct diag *diag)
{
    struct node *node = arg;
    struct store *store = node->services->store;
    if (UNLIKELY(repair_runs(node->integrity))) {
        return repair_apply(node->integrity, index, term, bytes, diag);
    }
    TRY(store_apply(store, index, term, bytes, diag));
    checkpointer_note_entry(node->checkpointer, bytes.size);
    uint64_t at = 0;
    struct hash128 hash;
    store_state_hash(store, &at, &hash);
    state_hashes_note(node->state_hashes, at, hash);
    return STATUS_OK;
}

void
node__tell_versions(struct node *node)
{
    struct pages_versions versions = pages_versions(store_pages(node->services->store));
    cluster_note_versions(node->services->cluster, versions.cluster, versions.page_format);
}

static unsigned
prefetch(void *arg, const struct slice *entries, unsigned count)
{
    return store_prefetch(services_of(arg)->store, entries, count);
}

static void
applied(void *arg, uint64_t index)
{
    struct services *services = services_of(arg);
    cluster_note_commit_time(services->cluster, store_applied_commit_time_us(services->store));
    node__tell_versions(arg);
    log_waits_wake(services->log_waits, index);
    if (store_fill_wanted(services->store)) {
        scheduler_wake(services->scheduler, TASK_FILL);
    }
}

/* The term of the newest entry before those of `term`; 0: it is not known. */
static uint64_t
term_before(struct services *services, uint64_t term)
{
    uint64_t index = store_applied_index(services->store);
    while (index > 0 && cluster_term_of(services->cluster, index) == term) {
        index--;
    }
    return cluster_term_of(services->cluster, index);
}

static void
leadership(void *arg, uint64_t term, bool leader)
{
    struct node *node = arg;
    struct sql_engine *engine = node->services->engine;
    if (leader && engine != NULL) {
        sql_locks_begin_term(engine, term, term_before(node->services, term));
    }
    role_change(node->services->role, term, leader);
    if (leader) {
        history_note_primary(node->history, term);
        bootstrap_request(node->bootstrap);
        scheduler_wake(node->services->scheduler, TASK_SETTINGS);
    } else if (engine != NULL) {
        sql_locks_end_term(engine);
        const unsigned ended_count =
            sql_engine_end_term(engine, sessions_may_move(node->services));
        for (unsigned i = 0; i < ended_count; i++) {
            frontend_count_replay(node->frontend, REPLAY_SESSION_ENDED);
        }
    }
}

static bool
will_repair(void *arg, const struct diag *diag)
{
    struct node *node = arg;
    return pages_met_bad_page(store_pages(node->services->store)) &&
           repair_request(node->integrity, diag->message);
}

static void
damaged(void *arg, const struct diag *diag)
{
    struct node *node = arg;
    log_error(&node->services->log, "node", "%s: %s %s",
              node_wants_repair(node) ? "has a bad page, begins anew to repair it"
              : diag->status == STATUS_LIMIT || diag->status == STATUS_UNSUPPORTED
                  ? "cannot go on, ends"
                  : "damaged, stops serving",
              diag->message, diag->detail);
    lifecycle_report_damage(node->services->lifecycle, diag);
}

static bool
is_slow(void *arg)
{
    return store_has_many_locks(services_of(arg)->store);
}

const struct apply_ops node__apply_ops = {.apply = apply,
                                          .prefetch = prefetch,
                                          .applied = applied,
                                          .leadership = leadership,
                                          .will_repair = will_repair,
                                          .damaged = damaged,
                                          .is_slow = is_slow};

/* ---- for storage ---- */

/* While the store opens there is no cluster yet, and the failed start reports the damage. */
void
node__store_damaged(void *node, const struct diag *diag)
{
    if (services_of(node)->cluster != NULL) {
        cluster_report_damage(services_of(node)->cluster, diag);
    }
}

enum status
node__propose(void *node, enum entry_kind kind, struct slice payload, struct waiter *waiter,
              struct diag *diag)
{
    return log_waits_propose(services_of(node)->log_waits, kind, payload, waiter, diag);
}

/* ---- for sql: commits and reads ---- */

static void
propose_commit(void *host_arg, uint64_t term, struct slice record, void (*refused)(void *arg),
               void *arg)
{
    struct memory_account *mine = memory_swap_account(NULL); /* the log is the node's */
    cluster_submit_txn(services_of(host_arg)->cluster, term, record, refused, arg);
    UNUSED(memory_swap_account(mine));
}

static bool
is_primary(void *host_arg)
{
    return role_is_primary(services_of(host_arg)->role);
}

static bool
reads_at_once(void *host_arg)
{
    return log_waits_reads_at_once(services_of(host_arg)->log_waits);
}

static bool
is_lately_confirmed(void *host_arg)
{
    return log_waits_is_lately_confirmed(services_of(host_arg)->log_waits);
}

static enum status
await_read(void *host_arg, struct waiter *waiter, int64_t max_staleness_ns, struct diag *diag)
{
    return log_waits_await_read(services_of(host_arg)->log_waits, waiter, max_staleness_ns,
                                diag);
}

static bool
catch_up(void *host_arg, struct waiter *waiter)
{
    return log_waits_catch_up(services_of(host_arg)->log_waits, waiter);
}

static enum status
check_rows(void *host_arg, struct diag *diag)
{
    struct node *node = host_arg;
    return hash_watch_check_rows(node->integrity, diag);
}

/* The store's position is ahead of the cluster's when a commit is acknowledged. */
static struct node_progress
progress(void *host_arg)
{
    struct services *services = services_of(host_arg);
    struct cluster_state cluster;
    uint64_t applied_index = store_applied_index(services->store);
    cluster_state(services->cluster, &cluster);
    const struct member_state *self = cluster_find(&cluster, services->settings.instance_name);
    return (struct node_progress){.is_primary = role_is_primary(services->role),
                                  .received_index = MAX(cluster.durable_index, applied_index),
                                  .applied_index = applied_index,
                                  .applied_commit_us =
                                      self == NULL ? 0 : self->applied_commit_time_us,
                                  .started_us = services->started_us,
                                  .cluster_id = cluster_lineage(services->cluster).cluster_id};
}

/* This is the local answer. It is the primary's, unless a READ ONLY block of a replica asks.
 * A replica may say "in progress" of a transaction that the primary has rolled back. */
static enum status
txn_outcome(void *host_arg, struct waiter *waiter, struct gtid gtid,
            enum txn_outcome *outcome_out, struct diag *diag)
{
    struct services *services = services_of(host_arg);
    TRY(log_waits_read_barrier(services->log_waits, waiter, diag));
    *outcome_out = store_txn_outcome(services->store, gtid);
    return STATUS_OK;
}

static enum status
confirm_term(void *host_arg, struct waiter *waiter, uint64_t term, struct diag *diag)
{
    return log_waits_confirm_term(services_of(host_arg)->log_waits, waiter, term, diag);
}

/* ---- for sql: views ---- */

static const struct host_view *
views(void *host_arg, unsigned *count_out)
{
    static const struct host_view table[] = {
#define VIEW(id, name, definition, owner) {(id), (name), &(definition)},
#include "node/views/views.def"
#undef VIEW
    };
    UNUSED(host_arg);
    *count_out = ARRAY_SIZE(table);
    return table;
}

static void *
view_owner(void *host_arg, const struct view_definition *view)
{
    struct node *node = host_arg;
    void *found = NULL;
#define VIEW(id, name, definition, owner) found = view == &(definition) ? node->owner : found;
#include "node/views/views.def"
#undef VIEW
    ASSERT(found != NULL);
    return found;
}

/* ---- for sql: statements and functions that act on the node ---- */

static enum status
checkpoint(void *host_arg, struct waiter *waiter, struct diag *diag)
{
    struct node *node = host_arg;
    return checkpoint_wait(node->checkpointer, waiter, diag);
}

static enum status
reload(void *host_arg, struct waiter *waiter, struct diag *diag)
{
    TRY(waiter_leave_lane(waiter, diag)); /* it reads files, and may run a command */
    struct memory_account *client = memory_swap_account(NULL);
    enum status status = node_reload(host_arg, NULL, diag);
    (void)memory_swap_account(client);
    return status;
}

static enum status
alter_node_key(void *host_arg, struct waiter *waiter, const struct node_key_change *change,
               struct diag *diag)
{
    struct node *node = host_arg;
    enum status status = preference_alter(node->switchover, waiter, change, diag);
    return status == STATUS_NOT_FOUND || (status == STATUS_OK && change->name == NULL)
               ? overrides_alter(node->overrides, waiter, change, diag)
               : status;
}

static enum status
check_location(void *host_arg, struct waiter *waiter, const char *location, struct diag *diag)
{
    return tablespaces_check_location(services_of(host_arg), waiter, location, diag);
}

static enum status
check_statement(void *host_arg, const char *role, struct slice statement, struct diag *diag)
{
    struct node *node = host_arg;
    return crashed_statements_check(node->crashed_statements, role, statement, diag);
}

static enum status
allow_statement(void *host_arg, struct waiter *waiter, int64_t id, bool *was_refused_out,
                struct diag *diag)
{
    struct node *node = host_arg;
    return crashed_statements_allow(node->crashed_statements, waiter, id, was_refused_out,
                                    diag);
}

static enum status
reset_counts(void *host_arg, struct sql_context *cx, enum counts_reset what)
{
    struct node *node = host_arg;
    return keeper_reset(node->keeper, cx, what);
}

static enum status
signal_elsewhere(void *host_arg, struct waiter *waiter, struct session_signal *signal_io,
                 struct diag *diag)
{
    struct node *node = host_arg;
    return signals_send(node->frontend, waiter, signal_io, diag);
}

static enum status
clients_elsewhere(void *host_arg, struct waiter *waiter, uint32_t database, struct buf *clients,
                  struct diag *diag)
{
    struct node *node = host_arg;
    return signals_list_clients(node->frontend, waiter, database, clients, diag);
}

static void
terminate_relayed(void *host_arg, uint64_t router_id, uint64_t session_no)
{
    struct node *node = host_arg;
    relayed_terminate(node->frontend, router_id, session_no);
}

static void
slow_statement(void *host_arg, const struct slow_statement *slow)
{
    struct node *node = host_arg;
    log_files_write_slow(node->log_files, slow);
}

static void
audit_statement(void *host_arg, const struct audited_statement *statement)
{
    audit_write(services_of(host_arg)->audit,
                &(struct audit_event){.action = statement->tag,
                                      .status = statement->status,
                                      .user = statement->user,
                                      .role = statement->role,
                                      .detail = statement->text,
                                      .session_no = statement->session_no});
}

static const char *
server_version(void *host_arg)
{
    const struct node *node = host_arg;
    return node->server_version;
}

void
node__init_host(struct node *node)
{
    node->server_version = arena_printf(&node->services->arena, "15.0 (RustyDB %s)",
                                        release_text(release_running()->version).text);
    node->host =
        (struct sql_host){.propose_commit = propose_commit,
                          .reads_at_once = reads_at_once,
                          .is_lately_confirmed = is_lately_confirmed,
                          .confirm_term = confirm_term,
                          .await_read = await_read,
                          .catch_up = catch_up,
                          .check_rows = check_rows,
                          .is_primary = is_primary,
                          .progress = progress,
                          .views = views,
                          .view_owner = view_owner,
                          .checkpoint = checkpoint,
                          .jobs = &jobs_ops,
                          .jobs_arg = node->jobs,
                          .alter_node_key = alter_node_key,
                          .check_location = check_location,
                          .reload = reload,
                          .check_statement = check_statement,
                          .allow_statement = allow_statement,
                          .reset_counts = reset_counts,
                          .txn_outcome = txn_outcome,
                          .terminate_relayed = terminate_relayed,
                          .signal_elsewhere = signal_elsewhere,
                          .clients_elsewhere = clients_elsewhere,
                          .slow_statement = slow_statement,
                          .audit = node->services->audit != NULL ? audit_statement : NULL,
                          .server_version = server_version};
}
