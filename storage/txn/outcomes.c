/* outcomes.c: see outcomes.h. A snapshot is a CSN, so the transactions that it does not see are
 * those that run now and those that have committed since. A ring remembers the latter.
 *
 * Every function looks at the running transactions first and at the commits second, because a
 * commit is recorded before its transaction stops running.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/outcomes.h"
#include "base/errors.h"
#include "base/sparse.h"
#include "base/thread.h"
#include "storage/store_shared.h"
#include "storage/txn/txn_id.h"
#include "storage/txn/txn_state.h"

#include <inttypes.h>
#include <stdlib.h>

#define RECENT_MAX ((uint64_t)1 << 18)
#define RECENT_BYTES (RECENT_MAX * sizeof(struct recent_commit))
#define LAST_SPECIAL_ID 2U               /* 1 and 2 count as committed in PostgreSQL */
#define OF_SAVEPOINT (UINT64_C(1) << 63) /* marks a rank that no snapshot lists */

struct recent_commit {
    uint64_t rank, csn; /* the rank may have OF_SAVEPOINT */
};

/* Guarded by store.state_mu. */
struct outcomes {
    struct recent_commit *recent; /* a ring, in the order of the log */
    uint64_t recent_count;        /* ever added */
    struct gtids unlogged;        /* all of term 0 */
};

struct outcomes *
outcomes_new(void)
{
    struct outcomes *outcomes = calloc(1, sizeof(*outcomes));
    ASSERT(outcomes != NULL);
    outcomes->recent = sparse_new(RECENT_BYTES);
    gtids_init(&outcomes->unlogged);
    return outcomes;
}

void
outcomes_delete(struct outcomes *outcomes)
{
    sparse_delete(outcomes->recent, RECENT_BYTES);
    gtids_deinit(&outcomes->unlogged);
    free(outcomes);
}

static void
note_rank(struct store *store, struct gtid gtid, uint64_t mark, struct csn csn)
{
    struct outcomes *outcomes = store->txns.outcomes;
    gtids_add(&store->gtids, gtid);
    outcomes->recent[outcomes->recent_count++ % RECENT_MAX] =
        (struct recent_commit){gtid.number | mark, csn.v};
}

void
outcomes_note_commit(struct store *store, const struct txn_record *record, struct csn csn)
{
    struct gtid gtid = record->gtid;
    ASSERT(mutex_held(&store->state_mu));
    note_rank(store, gtid, 0, csn);
    for (struct reader in = reader_make(record->savepoint_ranks);
         !in.failed && reader_left(&in) > 0;) {
        gtid.number += read_varint(&in);
        note_rank(store, gtid, OF_SAVEPOINT, csn);
    }
}

void
txn_note_unlogged_commit(struct txn *txn)
{
    const uint64_t rank = atomic_load_explicit(&txn->rank, memory_order_relaxed);
    if (rank != 0 && txn__alive(txn)) {
        struct gtids *unlogged = &txn->store->txns.outcomes->unlogged;
        size_t count;
        const uint64_t *of_savepoints = txn_savepoint_ranks(txn, &count);
        mutex_lock(&txn->store->state_mu);
        gtids_add(unlogged, (struct gtid){.number = rank});
        for (size_t i = 0; i < count; i++) {
            gtids_add(unlogged, (struct gtid){.number = of_savepoints[i]});
        }
        mutex_unlock(&txn->store->state_mu);
    }
}

static enum status
check_primary(struct store *store, struct diag *diag)
{
    return store_writer_term(store) != 0
               ? STATUS_OK
               : diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
                           "only the primary knows which transactions are running");
}

/* 0 if it has none or has ended. Misses no rank up to a last_rank that was read before. */
static uint64_t
running_rank(const struct txn *txn)
{
    while (atomic_load(&txn->is_taking_rank)) {
        thread_yield();
    }
    const uint64_t rank = atomic_load(&txn->rank);
    return txn__alive(txn) ? rank : 0;
}

static int
compare_ranks(const void *a, const void *b)
{
    const uint64_t x = *(const uint64_t *)a & ~OF_SAVEPOINT,
                   y = *(const uint64_t *)b & ~OF_SAVEPOINT;
    return (x > y) - (x < y);
}

/* ---- one transaction ---- */

static bool
is_of_running_savepoint(struct store *store, uint64_t rank)
{
    bool found = false;
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL && !found;
         txn = txn->all_next) {
        size_t count;
        mutex_lock(&txn->shelf->mu);
        const uint64_t *ranks = txn_savepoint_ranks(txn, &count);
        found = count > 0 && txn__alive(txn) &&
                bsearch(&rank, ranks, count, sizeof(rank), compare_ranks) != NULL;
        mutex_unlock(&txn->shelf->mu);
    }
    return found;
}

static enum txn_outcome
outcome_of_rank(struct store *store, uint64_t rank)
{
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL; txn = txn->all_next) {
        if (running_rank(txn) == rank) {
            return OUTCOME_IN_PROGRESS;
        }
    }
    if (is_of_running_savepoint(store, rank)) {
        return OUTCOME_IN_PROGRESS;
    }
    if (rank < RANKS_PER_ENTRY) { /* no term begins so low, but gtids of 0.6.0 do */
        return OUTCOME_UNKNOWN;
    }
    const struct gtids *unlogged = &store->txns.outcomes->unlogged;
    mutex_lock(&store->state_mu);
    const bool committed =
        gtids_has_number(&store->gtids, rank) || gtids_has_number(unlogged, rank);
    const bool forgotten =
        rank <= MAX(store->gtids.forgotten.number, unlogged->forgotten.number);
    mutex_unlock(&store->state_mu);
    return committed ? OUTCOME_COMMITTED : forgotten ? OUTCOME_UNKNOWN : OUTCOME_ABORTED;
}

enum status
store_id_outcome(struct store *store, uint64_t id, enum txn_outcome *outcome_out,
                 struct diag *diag)
{
    TRY(check_primary(store, diag));
    if (id > txn_id_of_rank(atomic_load(&store->txns.last_rank))) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "transaction ID %" PRIu64 " is in the future", id);
    }
    const uint64_t rank = txn_rank_of_id(id);
    *outcome_out = rank != 0                          ? outcome_of_rank(store, rank)
                   : id != 0 && id <= LAST_SPECIAL_ID ? OUTCOME_COMMITTED
                                                      : OUTCOME_UNKNOWN;
    return check_primary(store, diag);
}

int32_t
txn_id_age(struct txn *txn, uint32_t low)
{
    struct store *store = txn->store;
    const uint64_t own = atomic_load(&txn->rank), rank = txn_rank_of_id(low);
    mutex_lock(&store->state_mu);
    const uint64_t last = MAX(store->gtids.last_number, atomic_load(&store->txns.last_rank));
    mutex_unlock(&store->state_mu);
    const uint64_t behind = (last + RANKS_PER_EPOCH - rank) % RANKS_PER_EPOCH;
    return (int32_t)(own == 0 ? behind + 1 : behind - (last - own));
}

/* ---- snapshots ---- */

/* Appends the ranks of later commits. False: the ring has lost some. */
static bool
find_later_commits(struct store *store, struct csn csn, struct buf *ranks)
{
    const struct outcomes *outcomes = store->txns.outcomes;
    mutex_lock(&store->state_mu);
    const uint64_t oldest = outcomes->recent_count - MIN(outcomes->recent_count, RECENT_MAX);
    uint64_t at = outcomes->recent_count;
    for (; at > oldest && outcomes->recent[(at - 1) % RECENT_MAX].csn > csn.v; at--) {
        buf_append(ranks, &outcomes->recent[(at - 1) % RECENT_MAX].rank, sizeof(uint64_t));
    }
    mutex_unlock(&store->state_mu);
    return at > oldest || oldest == 0;
}

static void
find_running_savepoints(struct store *store, struct buf *found)
{
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL; txn = txn->all_next) {
        size_t count;
        mutex_lock(&txn->shelf->mu);
        const uint64_t *ranks = txn_savepoint_ranks(txn, &count);
        for (size_t i = 0; i < count && txn__alive(txn); i++) {
            buf_append(found, &(uint64_t){ranks[i] | OF_SAVEPOINT}, sizeof(uint64_t));
        }
        mutex_unlock(&txn->shelf->mu);
    }
}

/* `ranks` are those that the snapshot does not see, perhaps twice. As in PostgreSQL, it ends
 * just behind the newest transaction that had ended. */
static struct id_snapshot
make_snapshot(const struct txn *txn, uint64_t *ranks, size_t count)
{
    const uint64_t own = atomic_load(&txn->rank);
    uint64_t end = MAX(txn->snapshot_rank, atomic_load(&txn->store->txns.term_rank)) + 1;
    qsort(ranks, count, sizeof(*ranks), compare_ranks);
    for (; count > 0 && (ranks[count - 1] & ~OF_SAVEPOINT) >= end - 1; count--) {
        end = MIN(end, ranks[count - 1] & ~OF_SAVEPOINT);
    }
    struct id_snapshot snapshot = {
        .first = txn_id_of_rank(count > 0 ? ranks[0] & ~OF_SAVEPOINT : end),
        .end = txn_id_of_rank(end),
        .running = ranks};
    uint64_t previous = 0;
    for (size_t i = 0; i < count; i++) {
        const uint64_t rank = ranks[i];
        if (rank != own && rank != previous && (rank & OF_SAVEPOINT) == 0) {
            ranks[snapshot.running_count++] = txn_id_of_rank(rank);
        }
        previous = rank;
    }
    return snapshot;
}

enum status
txn_id_snapshot(struct txn *txn, struct arena *arena, struct id_snapshot *snapshot_out,
                struct diag *diag)
{
    struct store *store = txn->store;
    struct buf found = BUF_EMPTY;
    TRY(check_primary(store, diag));
    for (struct txn *one = atomic_load(&store->txns.all); one != NULL; one = one->all_next) {
        const uint64_t rank = running_rank(one);
        if (txn_show_id(one, rank)) {
            buf_append(&found, &rank, sizeof(rank));
        }
    }
    find_running_savepoints(store, &found);
    const bool is_whole = find_later_commits(store, txn->snapshot.csn, &found);
    const size_t count = is_whole ? found.size / sizeof(uint64_t) : 0;
    uint64_t *ranks = arena_array(arena, uint64_t, count + 1);
    if (count > 0) {
        memcpy(ranks, found.data, found.size);
    }
    buf_deinit(&found);
    if (!is_whole) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_SNAPSHOT_TOO_OLD,
                  "snapshot too old to be shown as transaction ids");
        diag_hint(diag, "Ask for it at the start of the transaction.");
        return STATUS_INVALID;
    }
    *snapshot_out = make_snapshot(txn, ranks, count);
    return STATUS_OK;
}
