/* only_writer.c: one transaction keeps all other writers out, for RESTORE SNAPSHOT.
 *
 * Table locks cannot do that: DDL changes rows of catalogs without locking those tables. Others
 * are asked only at their first write, so the rule costs a running writer nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/locks/txn_locks.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/txn_table.h"
#include "storage/txn/writers.h"

/* writer_test_fn. A transaction that a newer term has killed stays in the list until its
 * session ends it. */
static bool
must_be_awaited(struct txn *other, void *only_writer)
{
    if (other == only_writer || atomic_load(&other->state) == TXN_STATE_KILLED) {
        return false;
    }
    atomic_store(&other->has_end_waiters, true);
    return true;
}

static enum status
refuse_writer(const char *message, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_SERIALIZATION_FAILURE, "%s", message);
    diag_hint(diag, "The transaction might succeed if retried after RESTORE SNAPSHOT.");
    return STATUS_INVALID;
}

enum status
txn__admit_writer(struct txn *txn, struct diag *diag)
{
    struct txns *txns = &txn->store->txns;
    const struct txn *only_writer = atomic_load(&txns->only_writer);
    if (UNLIKELY(only_writer != NULL && only_writer != txn)) {
        return refuse_writer("cannot write while a snapshot is being restored", diag);
    }
    /* Not the present snapshot: a statement keeps the definitions that it began with, while a
     * function that it calls writes through a newer one. */
    if (UNLIKELY(txn->has_snapshot && txn->first_csn < txns->writers_from_csn)) {
        return refuse_writer("could not serialize access: a snapshot was restored", diag);
    }
    return STATUS_OK;
}

/* For the analysis: txn__sleep_until_end() gives the mutex back. */
enum status
txn_shut_out_writers(struct txn *txn, struct diag *diag) NO_THREAD_SAFETY_ANALYSIS
{
    struct txns *txns = &txn->store->txns;
    int64_t deadline_ns = txn_deadline(txn);
    mutex_lock(&txns->mu);
    enum status status = txn__admit_writer(txn, diag);
    if (status == STATUS_OK) {
        txns->only_writer = txn;
        txn->is_only_writer = true;
    }
    for (struct txn *other;
         status == STATUS_OK && (other = writers_search(txns, must_be_awaited, txn)) != NULL;) {
        TRY(txn__sleep_until_end(txn, other, deadline_ns, diag));
        TRY(txn_check(txn, diag));
        mutex_lock(&txns->mu);
    }
    mutex_unlock(&txns->mu);
    return status;
}

void
txn__readmit_writers(struct txn *txn)
{
    struct txns *txns = &txn->store->txns;
    mutex_lock(&txns->mu);
    txn->is_only_writer = false;
    if (atomic_load(&txn->state) == TXN_COMMITTED) {
        txns->writers_from_csn = atomic_load(&txn->store->visible_csn);
    }
    txns->only_writer = NULL; /* last, because txn__admit_writer() reads it first */
    mutex_unlock(&txns->mu);
}
