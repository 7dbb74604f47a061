/* commit.c: see commit.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/commit.h"
#include "base/errors.h"
#include "base/thread.h"
#include "sql/session/session_state.h"

#include <stdlib.h>

struct pending_commit *
commit_new(void)
{
    struct pending_commit *commit = calloc(1, sizeof(*commit));
    ASSERT(commit != NULL);
    list_init(&commit->link);
    mutex_init(&commit->mu, LOCK_RANK_LEAF);
    return commit;
}

void
commit_delete(struct pending_commit *commit)
{
    if (commit != NULL) {
        mutex_deinit(&commit->mu);
        free(commit);
    }
}

/* Apply thread: the log has spoken. */
static void
commit_done(void *arg, enum txn_state state, struct csn csn)
{
    struct pending_commit *commit = arg;
    mutex_lock(&commit->mu);
    ASSERT(commit->fate == COMMIT_PENDING);
    void (*committed)(void *) = commit->committed;
    void *committed_arg = commit->arg;
    struct txn *txn = commit->txn;
    bool left = commit->left;
    commit->csn = csn;
    commit->fate = state == TXN_COMMITTED ? COMMIT_COMMITTED : COMMIT_ABORTED;
    mutex_unlock(&commit->mu);
    if (left) {
        txn_free(txn);
    } else {
        committed(committed_arg);
    }
}

/* Cluster loop: the log never gets it. A newer term may have been faster, and the session
 * through with it: then there is nothing to do. */
static void
commit_refused(void *arg)
{
    struct pending_commit *commit = arg;
    mutex_lock(&commit->mu);
    bool mine = commit->fate == COMMIT_PENDING && txn_submit_refused(commit->txn);
    if (mine) {
        commit->fate = COMMIT_REFUSED;
    }
    bool tell = mine && !commit->left;
    void (*committed)(void *) = commit->committed;
    void *committed_arg = commit->arg;
    struct txn *orphan = mine && commit->left ? commit->txn : NULL;
    mutex_unlock(&commit->mu);
    if (orphan != NULL) {
        txn_abort(orphan);
    }
    if (tell) {
        committed(committed_arg);
    }
}

enum status
commit_start(struct pending_commit *commit, struct sql_engine *engine, struct txn *txn,
             void (*committed)(void *), void *arg, struct diag *diag)
{
    commit->fate = COMMIT_PENDING;
    commit->left = false;
    commit->txn = txn;
    commit->gtid = txn_gtid(txn);
    commit->committed = committed;
    commit->arg = arg;
    struct buf record = BUF_EMPTY;
    enum status status = txn_submit(txn, commit_done, commit, &record, diag);
    if (status == STATUS_OK) {
        const struct sql_options *options = &engine->options;
        options->host->propose_commit(options->host_arg, txn_term(txn), buf_slice(&record),
                                      commit_refused, commit);
    }
    buf_deinit(&record);
    return status;
}

enum commit_fate
commit_fate(struct pending_commit *commit, struct csn *csn_out)
{
    mutex_lock(&commit->mu);
    enum commit_fate fate = commit->fate;
    *csn_out = commit->csn;
    mutex_unlock(&commit->mu);
    return fate;
}

static void
give_to_engine(struct pending_commit *commit, struct sql_engine *engine)
{
    mutex_lock(&engine->sessions_mu);
    list_push_back(&engine->left, &commit->link);
    mutex_unlock(&engine->sessions_mu);
}

bool
commit_finish(struct pending_commit *commit, struct sql_engine *engine)
{
    struct csn csn;
    enum commit_fate fate = commit_fate(commit, &csn);
    ASSERT(fate != COMMIT_PENDING);
    if (fate == COMMIT_REFUSED) {
        txn_abort(commit->txn);
    } else {
        txn_free(commit->txn);
    }
    commit->txn = NULL;
    if (fate == COMMIT_COMMITTED) {
        return true;
    }
    give_to_engine(commit, engine);
    return false;
}

bool
commit_leave(struct pending_commit *commit, struct sql_engine *engine)
{
    mutex_lock(&commit->mu);
    bool pending = commit->fate == COMMIT_PENDING;
    commit->left = pending;
    mutex_unlock(&commit->mu);
    if (pending) {
        give_to_engine(commit, engine);
    }
    return pending;
}

#define CALLBACK_POLL_US 20

void
commit_wait_wake(void *arg)
{
    struct commit_wait *wait = arg;
    waiter_wake(wait->waiter);
    atomic_store(&wait->is_told, true);
}

void
commit_wait_end(struct commit_wait *wait)
{
    while (!atomic_load(&wait->is_told)) {
        thread_sleep_us(CALLBACK_POLL_US);
    }
}

/* Takes commit. */
static enum status
await_alone(struct pending_commit *commit, struct sql_engine *engine, struct commit_wait *wait,
            struct diag *diag)
{
    struct csn csn;
    for (waiter_arm(wait->waiter); commit_fate(commit, &csn) == COMMIT_PENDING;
         waiter_arm(wait->waiter)) {
        const enum status status = waiter_wait(wait->waiter, WAIT_FOREVER);
        if (status != STATUS_OK && commit_leave(commit, engine)) {
            return status == STATUS_CANCELLED ? waiter_report_cancel(wait->waiter, diag)
                                              : diag_fail(diag, status, SQLSTATE_OUT_OF_MEMORY,
                                                          "no thread is left to wait on");
        }
    }
    commit_wait_end(wait);
    if (!commit_finish(commit, engine)) {
        return diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                         "this node is not the primary any more");
    }
    commit_delete(commit);
    return STATUS_OK;
}

enum status
commit_message_alone(struct sql_engine *engine, struct waiter *waiter, struct slice message,
                     struct diag *diag)
{
    struct txn *txn = NULL;
    struct txn_options options = {.isolation = ISOLATION_READ_COMMITTED, .waiter = waiter};
    TRY(txn_begin(engine->options.store, &options, &txn, diag));
    txn_grant_reserve(txn);
    struct commit_wait wait = {.waiter = waiter};
    struct pending_commit *commit = commit_new();
    enum status status = txn_add_message(txn, message, diag);
    status = status == STATUS_OK
                 ? commit_start(commit, engine, txn, commit_wait_wake, &wait, diag)
                 : status;
    if (status != STATUS_OK) {
        commit_delete(commit);
        txn_abort(txn);
        return status;
    }
    return await_alone(commit, engine, &wait, diag);
}
