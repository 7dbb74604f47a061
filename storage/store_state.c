/* store_state.c: what others ask a store: position, leadership, outcomes, hash. See store.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/log.h"
#include "storage/page/pages_need.h"
#include "storage/store_apply.h"
#include "storage/store_shared.h"
#include "storage/txn/locks/lock_table.h"
#include "storage/txn/txn_id.h"
#include "storage/verify/verify.h"

/* ---- position ---- */

uint64_t
store_applied_index(struct store *store)
{
    return atomic_load_explicit(&store->visible_csn, memory_order_acquire);
}

uint64_t
store_told_index(struct store *store)
{
    const uint64_t applied = store_applied_index(store);
    const uint64_t telling = atomic_load(&store->telling_csn);
    return telling != 0 ? MIN(applied, telling - 1) : applied;
}

uint64_t
store_catalog_csn(struct store *store)
{
    return atomic_load_explicit(&store->catalog_csn, memory_order_acquire);
}

uint64_t
store_applied_term(struct store *store)
{
    mutex_lock(&store->state_mu);
    uint64_t term = store->applied_term;
    mutex_unlock(&store->state_mu);
    return term;
}

bool
store_is_at_most_one_term_past(struct store *store, uint64_t term)
{
    mutex_lock(&store->state_mu);
    const bool is = term != 0 && (term == store->applied_term || term == store->former_term);
    mutex_unlock(&store->state_mu);
    return is;
}

int64_t
store_applied_commit_time_us(struct store *store)
{
    return atomic_load(&store->applied_commit_time_us);
}

/* ---- leadership: rules 3 and 5 ---- */

void
store_admit_writers(struct store *store, uint64_t term)
{
    ASSERT(term != 0);
    mutex_lock(&store->state_mu);
    if (term >= store->newest_term) { /* else a newer term came meanwhile: rule 4 */
        txn_ids_begin_term(store, store->applied_index);
        atomic_store(&store->writer_term, term);
    }
    mutex_unlock(&store->state_mu);
}

void
store_refuse_writers(struct store *store)
{
    atomic_store(&store->writer_term, 0);
    txn_wake_everyone(store);
}

uint64_t
store_writer_term(struct store *store)
{
    return atomic_load(&store->writer_term);
}

bool
store_has_many_locks(struct store *store)
{
    return row_locks_held(store->row_locks) > ROW_LOCKS_FEW;
}

uint64_t
store_visible_csn(struct store *store)
{
    return atomic_load(&store->visible_csn);
}

void
store_set_propose(struct store *store, store_propose_fn propose, void *arg)
{
    store->propose = propose;
    store->propose_arg = arg;
}

void
store_set_receiver(struct store *store, store_receive_fn receive, void *arg)
{
    store->receive = receive;
    store->receive_arg = arg;
}

/* ---- in doubt: walks C and D ---- */

/* Looked at in this order: what runs here first, then the table, for a commit moves from the
 * one to the other between the looks, never back. */
enum txn_outcome
store_txn_outcome(struct store *store, struct gtid gtid)
{
    bool ours = store__is_own(store, gtid);
    uint64_t writer_term = atomic_load(&store->writer_term);
    bool running = ours && txn_runs_here(store, gtid);
    mutex_lock(&store->state_mu);
    bool committed = gtids_committed(&store->gtids, gtid);
    bool forgotten = gtids_forgot(&store->gtids, gtid);
    bool newer_term = store->applied_term > gtid.term;
    mutex_unlock(&store->state_mu);
    if (committed) {
        return OUTCOME_COMMITTED;
    }
    if (running) {
        return OUTCOME_IN_PROGRESS;
    }
    if (forgotten) {
        return OUTCOME_UNKNOWN;
    }
    if (newer_term || (ours && writer_term == gtid.term && writer_term != 0)) {
        return OUTCOME_ABORTED;
    }
    return OUTCOME_IN_PROGRESS;
}

/* ---- observers ---- */

void
store_state_hash(struct store *store, uint64_t *index_out, struct hash128 *hash_out)
{
    mutex_lock(&store->state_mu);
    *index_out = store->applied_index;
    *hash_out = store->hash;
    mutex_unlock(&store->state_mu);
}

void
store_stats(struct store *store, struct pages_stats *stats_out)
{
    pages_stats(store->pages, stats_out);
}

bool
store_damaged(struct store *store)
{
    return atomic_load(&store->damaged) || pages_damaged(store->pages);
}

bool
store_is_under_repair(const struct store *store)
{
    return store->options.for_repair;
}

enum status
store__refuse_under_repair(const struct store *store, struct diag *diag)
{
    return LIKELY(!store->options.for_repair)
               ? STATUS_OK
               : diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                           "this node is repairing its pages");
}

/* ---- checks ---- */

struct hash_sum {
    struct hash128 sum;
};

static void
add_hash(void *arg, struct generation *g)
{
    struct hash_sum *all = arg;
    bool counted = g->kind == OBJECT_TABLE && !g->created_aborted;
    for (const struct generation *older = g->older; counted && older != NULL;
         older = older->older) {
        counted = older->body != g->body; /* a shared body counts once */
    }
    if (counted) {
        all->sum = hash128_add(all->sum, body_hash(g->body));
    }
}

/* The sum kept for the whole store is that of its tables'. */
static bool
hashes_add_up(struct store *store, struct diag *diag)
{
    struct hash_sum all = {0};
    mutex_lock(&store->objects.mu);
    mutex_lock(&store->state_mu);
    objects_foreach(store, add_hash, &all);
    bool ok = hash128_equal(all.sum, store->hash);
    mutex_unlock(&store->state_mu);
    mutex_unlock(&store->objects.mu);
    if (!ok) {
        enum status status = diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                                       "the tables' state hashes do not add up to the store's");
        UNUSED(status);
    }
    return ok;
}

bool
store_check(struct store *store, bool deep, struct diag *diag)
{
    return pages_check(store->pages, deep, diag) && hashes_add_up(store, diag) &&
           (!deep || tables_check(store, diag));
}
