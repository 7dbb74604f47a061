/* commit.c: see commit.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/commit.h"
#include "storage/store_shared.h"
#include "storage/txn/serial/serial.h"
#include "storage/txn/txn_internal.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/writers.h"

#include <stdlib.h>

struct txn *
txn_find_submitted(struct store *store, uint64_t number)
{
    struct mutex *mutex = writers_number_mutex(&store->txns, number);
    mutex_lock(mutex);
    struct txn *txn = writers_by_number(&store->txns, number);
    if (txn != NULL && atomic_load(&txn->state) != TXN_SUBMITTED) {
        txn = NULL;
    }
    mutex_unlock(mutex);
    return txn;
}

bool
txn_runs_here(struct store *store, struct gtid gtid)
{
    struct mutex *mutex = writers_number_mutex(&store->txns, gtid.number);
    mutex_lock(mutex);
    struct txn *txn = writers_by_number(&store->txns, gtid.number);
    bool runs = txn != NULL && gtid_equal(txn->gtid, gtid) && txn__alive(txn);
    mutex_unlock(mutex);
    return runs;
}

void
txn_note_part(struct store *store, uint64_t number, uint64_t index)
{
    struct mutex *mutex = writers_number_mutex(&store->txns, number);
    mutex_lock(mutex);
    struct txn *txn = writers_by_number(&store->txns, number);
    if (txn != NULL && txn__alive(txn)) {
        if (txn->part_count == txn->part_capacity) {
            txn->part_capacity = 2 * txn->part_capacity + 16;
            txn->part_indexes =
                realloc(txn->part_indexes, txn->part_capacity * sizeof(*txn->part_indexes));
            ASSERT(txn->part_indexes != NULL);
        }
        txn->part_indexes[txn->part_count++] = index;
    }
    mutex_unlock(mutex);
}

struct txn_changes
txn_changes(const struct txn *txn)
{
    return (struct txn_changes){&txn->ddl, txn->deltas, txn->delta_count,
                                buf_slice(&txn->messages)};
}

void
txn_commit_delta(struct store *store, const struct txn_delta *delta)
{
    ASSERT(mutex_held(&store->state_mu));
    delta->body->hash = hash128_add(delta->body->hash, delta->hash);
    store->hash = hash128_add(store->hash, delta->hash);
    atomic_fetch_add_explicit(&delta->body->writer_count, 1, memory_order_relaxed);
    if (delta->rows != 0) {
        body_settle_pending(delta->body, delta->rows, true);
    }
}

void
txn_commit_changes(struct txn *txn, struct csn csn)
{
    struct store *store = txn->store;
    if (txn->serial != NULL) {
        serial_committed(txn, csn);
    }
    for (size_t i = 0; i < txn->xid_count; i++) {
        xids_set(&store->xids, txn->xids[i].xid, XID_VALUE_COMMITTED(csn.v));
    }
    for (size_t i = 0; i < txn->delta_count; i++) {
        struct body *body = txn->deltas[i].body;
        txn_commit_delta(store, &txn->deltas[i]);
        if (body->is_temporary && txn->xid_count > 0) {
            uint64_t end = txn->xids[txn->xid_count - 1].xid.v + 1;
            atomic_store(&body->committed_xid_end,
                         MAX(end, atomic_load(&body->committed_xid_end)));
        }
    }
    catalog_keys_commit(&txn->catalog_keys, store, csn);
    if (txn->ddl.count > 0) {
        store->hash = hash128_subtract(store->hash, ddl_commit(store, &txn->ddl, csn));
    }
}

void
txn_tell_committed(struct txn *txn, struct csn csn)
{
    txn_done_fn done = txn->done;
    void *arg = txn->done_arg;
    atomic_store(&txn->state, TXN_COMMITTED); /* its locks count no more */
    txn__release(txn);
    done(arg, TXN_COMMITTED, csn);
}

void
txn_end_older_terms(struct store *store, uint64_t term)
{
    struct txn *submitted;
    gate_close(store->pages);
    txn__abort_older_terms(store, term, &submitted);
    gate_open(store->pages);
    txn_wake_everyone(store); /* locks of the dead count for nothing: look again */
    while (submitted != NULL) {
        struct txn *txn = submitted;
        submitted = txn->free_next;
        txn_done_fn done = txn->done;
        void *arg = txn->done_arg;
        txn__drop_deltas(txn, 0);
        ddl_undo(store, &txn->ddl, 0);
        txn__release(txn);
        done(arg, TXN_ABORTED, (struct csn){0}); /* the session may free txn from here on */
    }
}
