/* txn.c: the life of a transaction. See txn.h, README.md.
 *
 * Who may touch what: a RUNNING transaction belongs to its session. From the compare-and-swap
 * in txn_submit() to `done` it belongs to apply. Rule 4 ends RUNNING ones of older terms from
 * apply too, but only by their state and xids, with the gate closed (where sessions change
 * neither); their memory and locks stay the session's, and locks of the dead count for nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/commit.h"
#include "storage/txn/exported.h"
#include "storage/txn/locks/txn_locks.h"
#include "storage/txn/objects/txn_objects.h"
#include "storage/txn/outcomes.h"
#include "storage/txn/serial/serial.h"
#include "storage/txn/snapshot.h"
#include "storage/txn/txn_id.h"
#include "storage/txn/txn_internal.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/txn_table.h"
#include "storage/txn/writers.h"

#include <inttypes.h>
#include <stdlib.h>

#define COMMANDS_MAX 4000000000U /* of one transaction; tuples number them in 32 bits */

/* ---- the set of transactions ---- */

void
txns_init(struct store *store)
{
    mutex_init(&store->txns.mu, LOCK_RANK_TXN);
    for (unsigned i = 0; i < TXN_SHELVES; i++) {
        mutex_init(&store->txns.shelves[i].mu, LOCK_RANK_TXN);
        list_init(&store->txns.shelves[i].writers);
    }
    for (unsigned i = 0; i < TXN_NUMBER_PARTS; i++) {
        mutex_init(&store->txns.numbers[i].mu, LOCK_RANK_TXN);
    }
    atomic_init(&store->txns.all, NULL);
    store->txns.serial = serial_set_new();
    store->txns.outcomes = outcomes_new();
}

void
txns_deinit(struct store *store)
{
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL;) {
        struct txn *next = txn->all_next;
        if (txn->in_use) { /* in doubt: the log says what became of it at the next start */
            ASSERT(txn_state(txn) == TXN_SUBMITTED);
            txn__release(txn);
        }
        redo_free(txn);
        view_cache_free(&txn->views);
        free(txn->levels);
        free(txn->xids);
        buf_deinit(&txn->savepoint_ranks);
        free(txn->deltas);
        free(txn->ddl.items);
        free(txn->part_indexes);
        free(txn);
        txn = next;
    }
    outcomes_delete(store->txns.outcomes);
    serial_set_delete(store->txns.serial);
    for (unsigned i = 0; i < TXN_SHELVES; i++) {
        mutex_deinit(&store->txns.shelves[i].mu);
    }
    for (unsigned i = 0; i < TXN_NUMBER_PARTS; i++) {
        mutex_deinit(&store->txns.numbers[i].mu);
    }
    mutex_deinit(&store->txns.mu);
}

static struct txn *
txn_new(struct store *store, struct txn_shelf *shelf)
{
    struct txn *txn = calloc(1, sizeof(*txn));
    ASSERT(txn != NULL);
    txn->store = store;
    txn->shelf = shelf;
    atomic_init(&txn->state, TXN_ABORTED);
    txn->level_capacity = 4;
    txn->levels = calloc(txn->level_capacity, sizeof(*txn->levels));
    ASSERT(txn->levels != NULL);
    list_init(&txn->end_waiters);
    list_init(&txn->running_link);
    list_init(&txn->table_locks);
    list_init(&txn->row_locks);
    txn->all_next = atomic_load(&store->txns.all);
    /* who walks `all` sees the struct whole */
    while (!atomic_compare_exchange_weak(&store->txns.all, &txn->all_next, txn)) {
    }
    return txn;
}

enum status
txn_begin(struct store *store, const struct txn_options *options, struct txn **txn_out,
          struct diag *diag)
{
    *txn_out = NULL;
    ASSERT(options->waiter != NULL);
    if (atomic_load_explicit(&store->damaged, memory_order_relaxed)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "this node found its data damaged and serves none of it");
    }
    TRY(store__refuse_under_repair(store, diag));
    struct txn_shelf *shelf = &store->txns.shelves[options->owner % TXN_SHELVES];
    mutex_lock(&shelf->mu);
    struct txn *txn = shelf->free;
    if (txn != NULL) {
        shelf->free = txn->free_next;
    } else {
        txn = txn_new(store, shelf);
    }
    txn->in_use = true;
    txn->life_no++;
    txn->waiter = options->waiter;
    txn->owner = options->owner;
    atomic_store(&txn->state, TXN_RUNNING);
    mutex_unlock(&shelf->mu);
    txn->isolation = options->isolation;
    txn->read_only = options->read_only;
    txn->usage = options->usage;
    txn->has_snapshot = txn->may_use_reserve = txn->is_serializable = false;
    txn->own_csn = txn->keep_from = txn->catalog_csn_at_lock = 0;
    buf_clear(&txn->left_tables);
    buf_clear(&txn->late_tables);
    catalog_keys_clear(&txn->catalog_keys);
    txn->lock_timeout_ns = 0;
    txn->build_workers = (struct build_workers){0};
    txn->command = txn->last_command = txn->snapshot.command = 1;
    txn->depth = 0;
    txn->levels[0] = (struct txn_level){0};
    txn->last_name = txn->last_number = 0;
    *txn_out = txn;
    return STATUS_OK;
}

/* Of one that has written or locked, under its shelf's mutex. That also keeps rule 4, which may
 * have seen its term, from killing the next life of the struct. */
static void
forget_rank(struct txn *txn)
{
    atomic_store(&txn->term, 0);
    atomic_store_explicit(&txn->rank, 0, memory_order_relaxed);
    txn->savepoint_id_count = 0;
    buf_deinit(&txn->savepoint_ranks);
    txn->xid_count = 0;
    txn->done = NULL;
}

/* Back to its shelf. Nobody waits for it or finds it any more. */
static void
recycle(struct txn *txn)
{
    struct txn_shelf *shelf = txn->shelf;
    ASSERT(list_empty(&txn->table_locks) && list_empty(&txn->row_locks));
    redo_reset(txn);
    txn->delta_count = 0;
    ASSERT(txn->ddl.count == 0);
    memory_unclaim(&txn->made);
    txn->part_count = 0;
    txn_withdraw_exports(txn);
    atomic_store_explicit(&txn->announced, 0, memory_order_release);
    mutex_lock(&shelf->mu);
    if (atomic_load_explicit(&txn->rank, memory_order_relaxed) != 0) {
        forget_rank(txn);
    }
    ASSERT(!txn__alive(txn) && txn_term(txn) == 0 && txn->xid_count == 0);
    ASSERT(!txn->in_running && txn->gtid.number == 0);
    txn->in_use = false;
    txn->waiter = NULL;
    txn->free_next = shelf->free;
    shelf->free = txn;
    mutex_unlock(&shelf->mu);
}

/* ---- small observers ---- */

enum txn_state
txn_state(const struct txn *txn)
{
    int state = atomic_load(&txn->state);
    return state == TXN_STATE_KILLED ? TXN_ABORTED : (enum txn_state)state;
}

bool
txn__alive(const struct txn *txn)
{
    int state = atomic_load(&txn->state);
    return state == TXN_RUNNING || state == TXN_SUBMITTED;
}

bool
txn_has_writes(const struct txn *txn)
{
    return txn->xid_count > 0 || txn->shipped;
}

bool
txn_has_redo(const struct txn *txn)
{
    /* a savepoint's rollback leaves something in the redo, but no xid of it stays */
    return txn_has_writes(txn) && (txn->redo.size > 0 || txn->chunk_count > 0 || txn->shipped);
}

uint64_t
txn_term(const struct txn *txn)
{
    return atomic_load(&txn->term);
}

void
txn_set_isolation(struct txn *txn, enum isolation isolation)
{
    ASSERT(txn->own_csn == 0);
    txn->isolation = isolation;
}

enum isolation
txn_isolation(const struct txn *txn)
{
    return txn->isolation;
}

void
txn_set_read_only(struct txn *txn, bool read_only)
{
    txn->read_only = read_only;
}

bool
txn_read_only(const struct txn *txn)
{
    return txn->read_only;
}

struct waiter *
txn_waiter(struct txn *txn)
{
    return txn->waiter;
}

struct store *
txn_store(const struct txn *txn)
{
    return txn->store;
}

bool
txn_may_see_key_twice(const struct txn *txn)
{
    return txn->isolation != ISOLATION_READ_COMMITTED && txn_has_writes(txn);
}

bool
txn_is_innermost(const struct txn *txn, struct xid xid)
{
    for (size_t i = txn->xid_count; i-- > 0;) {
        if (txn->xids[i].xid.v == xid.v) {
            return txn->xids[i].depth == txn->depth;
        }
    }
    return false;
}

void
txn_grant_reserve(struct txn *txn)
{
    txn->may_use_reserve = true;
}

bool
txn_may_use_reserve(const struct txn *txn)
{
    return txn->may_use_reserve;
}

uint32_t
txn_command_id(const struct txn *txn)
{
    return txn->command;
}

void
txn_next_command(struct txn *txn)
{
    txn->last_command += txn->last_command < UINT32_MAX - 1; /* txn_check() fails earlier */
    txn->snapshot.command = txn->command = txn->last_command;
}

void
txn_set_lock_timeout(struct txn *txn, int64_t timeout_ns)
{
    txn->lock_timeout_ns = timeout_ns;
}

void
txn_set_build_workers(struct txn *txn, struct build_workers workers)
{
    txn->build_workers = workers;
}

struct build_workers
txn_build_workers(const struct txn *txn)
{
    return txn->build_workers;
}

int64_t
txn_deadline(const struct txn *txn)
{
    return txn->lock_timeout_ns == 0
               ? WAIT_FOREVER
               : clock_monotonic_ns(txn->store->env->clock) + txn->lock_timeout_ns;
}

enum status
txn__killed(struct diag *diag)
{
    enum status status =
        diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                  "could not serialize access: this node is no longer the primary");
    diag_hint(diag, "The transaction might succeed if retried.");
    return status;
}

enum status
txn_check(struct txn *txn, struct diag *diag)
{
    uint64_t term = atomic_load_explicit(&txn->term, memory_order_relaxed);
    if (UNLIKELY(atomic_load(&txn->state) == TXN_STATE_KILLED ||
                 (term != 0 && term != atomic_load(&txn->store->writer_term)))) {
        return txn__killed(diag);
    }
    if (waiter_check(txn->waiter)) {
        return waiter_report_cancel(txn->waiter, diag);
    }
    if (UNLIKELY(txn->last_command > COMMANDS_MAX)) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "cannot have more than %u commands in a transaction", COMMANDS_MAX);
    }
    return txn_ship_if_large(txn, diag);
}

/* ---- numbers ---- */

struct gtid
txn_gtid(struct txn *txn)
{
    mutex_lock(&txn->shelf->mu);
    if (txn->gtid.number == 0) {
        if (atomic_load(&txn->term) == 0) {
            const uint64_t term = atomic_load(&txn->store->writer_term);
            txn_take_rank(txn); /* after the load: see txn_ids_begin_term() */
            atomic_store(&txn->term, term);
        }
        writers_assign_gtid(txn);
    }
    struct gtid gtid = txn->gtid;
    mutex_unlock(&txn->shelf->mu);
    return gtid;
}

/* Rules 1 and 3: inside the gate. A transaction keeps the term in which it first wrote or
 * locked; rule 4 shuts writers out before it closes the gate, so that none slips in after. */
enum status
txn_claim_term(struct txn *txn, struct diag *diag)
{
    ASSERT(gate_held(txn->store->pages));
    uint64_t now = atomic_load(&txn->store->writer_term);
    uint64_t term = atomic_load_explicit(&txn->term, memory_order_relaxed);
    if (UNLIKELY(atomic_load(&txn->state) != TXN_RUNNING)) {
        return txn__killed(diag);
    }
    if (LIKELY(term == now && now != 0)) {
        return STATUS_OK;
    }
    if (term != 0) {
        return txn__killed(diag);
    }
    if (now == 0) {
        return diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
                         "cannot write: this node is not the primary");
    }
    txn_take_rank(txn);
    atomic_store(&txn->term, now);
    return STATUS_OK;
}

/* It joins before it is admitted: see writers_join(). */
static enum status
become_writer(struct txn *txn, struct diag *diag)
{
    writers_join(txn);
    enum status status = txn__admit_writer(txn, diag);
    if (status == STATUS_OK) {
        txn_choose_writer(txn);
    } else {
        writers_leave(txn);
    }
    return status;
}

static enum status
add_xid(struct txn *txn, struct txn_level *level, struct diag *diag)
{
    struct xid xid = xids_assign(&txn->store->xids);
    mutex_lock(&txn->shelf->mu);
    enum status status = txn->in_running ? STATUS_OK : become_writer(txn, diag);
    if (status != STATUS_OK) {
        mutex_unlock(&txn->shelf->mu);
        xids_set(&txn->store->xids, xid, XID_VALUE_ABORTED);
        return status;
    }
    level->xid = xid;
    if (txn->xid_count == txn->xid_capacity) {
        txn->xid_capacity = txn->xid_capacity * 2 + 2;
        txn->xids = realloc(txn->xids, txn->xid_capacity * sizeof(*txn->xids));
        ASSERT(txn->xids != NULL);
    }
    txn->xids[txn->xid_count++] =
        (struct txn_xid){.xid = level->xid, .number = level->number, .depth = txn->depth};
    txn_number_savepoints(txn);
    if (txn->gtid.number == 0) {
        writers_assign_gtid(txn);
    }
    mutex_unlock(&txn->shelf->mu);
    return STATUS_OK;
}

enum status
txn_write_xid(struct txn *txn, struct xid *xid_out, struct diag *diag)
{
    return txn_row_xid(txn, (struct object_id){0}, xid_out, diag);
}

enum status
txn_row_xid(struct txn *txn, struct object_id table, struct xid *xid_out, struct diag *diag)
{
    xid_out->v = 0;
    if (UNLIKELY(txn->read_only) && !object_is_temporary(table)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
                         "cannot write in a read-only transaction");
    }
    TRY(txn_claim_term(txn, diag));
    struct txn_level *level = &txn->levels[txn->depth];
    if (UNLIKELY(level->xid.v == 0)) {
        TRY(add_xid(txn, level, diag));
    }
    txn->write_count++;
    *xid_out = level->xid;
    return STATUS_OK;
}

enum status
txn_write_nothing(struct txn *txn, struct diag *diag)
{
    struct xid xid;
    gate_enter(txn->store->pages);
    enum status status = txn_write_xid(txn, &xid, diag);
    gate_leave(txn->store->pages);
    return status;
}

struct xid
txn_innermost_xid(const struct txn *txn)
{
    return txn->levels[txn->depth].xid;
}

uint64_t
txn_write_count(const struct txn *txn)
{
    return txn->write_count;
}

bool
txn_is_mine(const struct txn *txn, struct xid xid)
{
    size_t low = 0, high = txn->xid_count;
    if (high == 0 || xid.v < txn->xids[0].xid.v || xid.v > txn->xids[high - 1].xid.v) {
        return false;
    }
    while (low < high) {
        size_t middle = (low + high) / 2;
        uint64_t v = txn->xids[middle].xid.v;
        if (v == xid.v) {
            return true;
        }
        if (v < xid.v) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return false;
}

/* ---- savepoints ---- */

uint64_t
txn_savepoint(struct txn *txn)
{
    if (txn->depth + 1 == txn->level_capacity) {
        txn->level_capacity *= 2;
        txn->levels = realloc(txn->levels, txn->level_capacity * sizeof(*txn->levels));
        ASSERT(txn->levels != NULL);
    }
    txn->levels[++txn->depth] = (struct txn_level){
        .name = ++txn->last_name, .number = ++txn->last_number, .start = redo_mark(txn)};
    return txn->last_name;
}

uint64_t
txn_subtransaction(const struct txn *txn)
{
    return txn->levels[txn->depth].number;
}

bool
txn_subtransaction_lasts(const struct txn *txn, uint64_t subtransaction)
{
    unsigned depth = txn->depth;
    while (depth > 0 && txn->levels[depth].number > subtransaction) {
        depth--;
    }
    return txn->levels[depth].number == subtransaction;
}

static unsigned
depth_of(const struct txn *txn, uint64_t savepoint)
{
    unsigned depth = txn->depth;
    while (depth > 0 && txn->levels[depth].name != savepoint) {
        depth--;
    }
    ASSERT(depth > 0);
    return depth;
}

/* What belongs to a savepoint lies at the tail of each list: only the deepest level grows. */
static void
undo_xids(struct txn *txn, unsigned depth)
{
    struct store *store = txn->store;
    mutex_lock(&txn->shelf->mu);
    while (txn->xid_count > 0 && txn->xids[txn->xid_count - 1].depth >= depth) {
        struct txn_xid *last = &txn->xids[--txn->xid_count];
        xids_set(&store->xids, last->xid, XID_VALUE_ABORTED);
        buf_varint(&txn->rolled_back, last->number);
    }
    txn_drop_savepoint_ids(txn, depth);
    mutex_unlock(&txn->shelf->mu);
}

void
txn_rollback_to(struct txn *txn, uint64_t savepoint)
{
    unsigned depth = depth_of(txn, savepoint);
    const size_t named_size = txn->rolled_back.size;
    gate_enter(txn->store->pages); /* rule 4 reads the xids with the gate closed */
    undo_xids(txn, depth);
    gate_leave(txn->store->pages);
    if (redo_take_back(txn, &txn->levels[depth])) {
        txn->rolled_back.size = named_size;
    }
    txn->levels[depth].start = redo_mark(txn);
    txn__drop_deltas(txn, depth);
    size_t ddl_kept = txn->ddl.count;
    while (ddl_kept > 0 && txn->ddl.items[ddl_kept - 1].depth >= depth) {
        ddl_kept--;
    }
    ddl_undo(txn->store, &txn->ddl, ddl_kept);
    txn->depth = depth;
    txn->levels[depth].xid.v = 0;
    txn->levels[depth].number = ++txn->last_number;
    locks__release(txn, depth);
    txn__wake_end_waiters(txn);
}

void
txn_release(struct txn *txn, uint64_t savepoint)
{
    unsigned depth = depth_of(txn, savepoint);
    if (txn->xid_count > 0) {
        mutex_lock(&txn->shelf->mu);
        for (size_t i = txn->xid_count; i > 0 && txn->xids[i - 1].depth >= depth; i--) {
            txn->xids[i - 1].depth = depth - 1;
        }
        mutex_unlock(&txn->shelf->mu);
    }
    size_t first = txn->delta_count;
    while (first > 0 && txn->deltas[first - 1].depth >= depth) {
        first--;
    }
    size_t end = txn->delta_count;
    txn->delta_count = first;
    txn->depth = depth - 1;
    for (size_t i = first; i < end; i++) {
        struct txn_delta delta = txn->deltas[i];
        txn_add_delta(txn, delta.body, delta.hash, delta.rows); /* writes at or before i */
    }
    for (size_t i = txn->ddl.count; i > 0 && txn->ddl.items[i - 1].depth >= depth; i--) {
        txn->ddl.items[i - 1].depth = depth - 1;
    }
    locks__move_up(txn, depth);
}

/* ---- end ---- */

/* Sleepers look again: at the end of the transaction, or when a savepoint was rolled back. */
void
txn__wake_end_waiters(struct txn *txn)
{
    struct txns *txns = &txn->store->txns;
    /* sequentially consistent with our change before it: who set it looks at our locks again */
    if (!atomic_load(&txn->has_end_waiters)) {
        return;
    }
    mutex_lock(&txns->mu);
    atomic_store(&txn->has_end_waiters, false);
    LIST_EACH(it, &txn->end_waiters)
    {
        struct end_wait *wait = LIST_ITEM(it, struct end_wait, link);
        list_remove(&wait->link);
        wait->sleeper->waits_for = NULL;
        waiter_wake(wait->sleeper->waiter);
    }
    mutex_unlock(&txns->mu);
}

void
txn__release(struct txn *txn)
{
    if (UNLIKELY(txn->is_only_writer)) { /* first, for those who wake up next */
        txn__readmit_writers(txn);
    }
    if (txn->serial != NULL) {
        serial_end(txn);
    }
    locks__release(txn, 0);
    writers_forget(txn);
    txn__wake_end_waiters(txn);
}

void
txn_end_read_only(struct txn *txn)
{
    if (txn == NULL) {
        return;
    }
    ASSERT(!txn_has_writes(txn) && txn->ddl.count == 0);
    atomic_store(&txn->state, TXN_ABORTED); /* its locks count no more */
    txn__release(txn);
    recycle(txn);
}

/* In one step with respect to the cut and to rule 4, as apply does it. For the analysis: the
 * directory's mutex is taken only when there is something for it. */
static bool
commit_here(struct txn *txn, struct csn csn) NO_THREAD_SAFETY_ANALYSIS
{
    struct store *store = txn->store;
    int running = TXN_RUNNING;
    bool has_ddl = txn->ddl.count > 0;
    gate_enter(store->pages);
    bool mine = atomic_compare_exchange_strong(&txn->state, &running, TXN_COMMITTED);
    if (mine) {
        csn.v = csn.v == 0 ? atomic_load(&store->visible_csn) : csn.v;
        if (has_ddl) {
            mutex_lock(&store->objects.mu);
        }
        mutex_lock(&store->state_mu);
        txn_commit_changes(txn, csn);
        mutex_unlock(&store->state_mu);
        if (has_ddl) {
            mutex_unlock(&store->objects.mu);
        }
    }
    gate_leave(store->pages);
    return mine;
}

enum status
txn_end_local(struct txn *txn, struct csn csn, struct diag *diag)
{
    ASSERT(txn_has_writes(txn) && !txn_has_redo(txn));
    TRY(txn_check(txn, diag));
    if (!commit_here(txn, csn)) {
        return txn__killed(diag);
    }
    txn__release(txn);
    recycle(txn);
    return STATUS_OK;
}

/* Parts that are in the log are dropped by an entry. If this node cannot propose it any more
 * the newer term's first entry drops them (rule 4). Nobody waits for either: a refused commit
 * is aborted by the cluster loop, which may not wait for itself, and its session is gone. */
static void
propose_abort(struct store *store, struct gtid gtid)
{
    if (store->propose == NULL) {
        return;
    }
    struct buf payload = BUF_EMPTY;
    txn_part_encode(&payload, gtid, slice_make(NULL, 0));
    STATUS_IGNORED(
        store->propose(store->propose_arg, ENTRY_TXN_ABORT, buf_slice(&payload), NULL, NULL));
    buf_deinit(&payload);
}

void
txn_abort(struct txn *txn)
{
    if (txn == NULL) {
        return;
    }
    struct store *store = txn->store;
    int running = TXN_RUNNING;
    bool mine = atomic_compare_exchange_strong(&txn->state, &running, TXN_ABORTED);
    ASSERT(mine || running == TXN_STATE_KILLED || running == TXN_ABORTED);
    gate_enter(store->pages);
    for (size_t i = 0; i < txn->xid_count; i++) {
        xids_set(&store->xids, txn->xids[i].xid, XID_VALUE_ABORTED);
    }
    gate_leave(store->pages);
    txn__drop_deltas(txn, 0);
    ddl_undo(store, &txn->ddl, 0);
    struct gtid gtid = txn->gtid;
    bool shipped = txn->shipped;
    txn__release(txn);
    if (shipped && mine) {
        propose_abort(store, gtid);
    }
    recycle(txn);
}

static void
encode_record(struct txn *txn, struct buf *record_out)
{
    struct buf parts = BUF_EMPTY;
    for (size_t i = 0; i < txn->part_count; i++) {
        buf_varint(&parts, txn->part_indexes[i]);
    }
    struct buf ranks = BUF_EMPTY;
    txn_encode_savepoint_ranks(txn, &ranks);
    struct txn_record record = {
        .gtid = txn->gtid,
        .commit_time_us = (uint64_t)clock_wall_us(txn->store->env->clock),
        .rolled_back = buf_slice(&txn->rolled_back),
        .parts = buf_slice(&parts),
        .savepoint_ranks = buf_slice(&ranks),
        .effects = buf_slice(&txn->redo),
    };
    txn_record_encode(record_out, &record);
    buf_deinit(&parts);
    buf_deinit(&ranks);
}

enum status
txn_submit(struct txn *txn, txn_done_fn done, void *arg, struct buf *record_out,
           struct diag *diag)
{
    TRY(txn_check(txn, diag));
    ASSERT(txn_has_writes(txn));
    if (txn->ship_failed) {
        return txn__killed(diag);
    }
    sequences_log_final(txn);
    TRY(txn__ship_all_but_tail(txn, diag));
    size_t size_before = record_out->size;
    encode_record(txn, record_out);
    if (record_out->size - size_before > ENTRY_BYTES_MAX) {
        record_out->size = size_before;
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "too many savepoints were rolled back in this transaction");
    }
    mutex_lock(&txn->shelf->mu);
    txn->done = done;
    txn->done_arg = arg;
    /* Rule 2, the point of no return: against rule 4. From here the log decides. */
    int running = TXN_RUNNING;
    bool submitted = atomic_compare_exchange_strong(&txn->state, &running, TXN_SUBMITTED);
    if (submitted) {
        txn->waiter = NULL; /* the session may end before the log has decided */
    }
    mutex_unlock(&txn->shelf->mu);
    if (!submitted) {
        record_out->size = size_before;
        return txn__killed(diag);
    }
    return STATUS_OK;
}

bool
txn_submit_refused(struct txn *txn)
{
    int submitted = TXN_SUBMITTED;
    return atomic_compare_exchange_strong(&txn->state, &submitted, TXN_RUNNING);
}

void
txn_free(struct txn *txn)
{
    if (txn == NULL) {
        return;
    }
    ASSERT(txn_state(txn) == TXN_COMMITTED || txn_state(txn) == TXN_ABORTED);
    recycle(txn);
}

/* Rule 4, gate closed, writers shut out. Also of a transaction that its session aborts just
 * now: it may stand before the gate, and what comes next must find its versions undone. */
void
txn__abort_older_terms(struct store *store, uint64_t term, struct txn **submitted_out)
{
    *submitted_out = NULL;
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL; txn = txn->all_next) {
        mutex_lock(&txn->shelf->mu);
        uint64_t mine = atomic_load(&txn->term);
        if (mine == 0 || mine >= term) {
            mutex_unlock(&txn->shelf->mu);
            continue;
        }
        int running = TXN_RUNNING, submitted = TXN_SUBMITTED;
        bool was_running =
            atomic_compare_exchange_strong(&txn->state, &running, TXN_STATE_KILLED);
        bool was_submitted = !was_running && atomic_compare_exchange_strong(
                                                 &txn->state, &submitted, TXN_ABORTED);
        bool aborts = was_running || was_submitted || submitted == TXN_ABORTED;
        for (size_t i = 0; aborts && i < txn->xid_count; i++) {
            xids_set(&store->xids, txn->xids[i].xid, XID_VALUE_ABORTED);
        }
        if (was_submitted) {
            txn->free_next = *submitted_out;
            *submitted_out = txn;
        }
        mutex_unlock(&txn->shelf->mu);
    }
}

void
txn_wake_everyone(struct store *store)
{
    mutex_lock(&store->txns.mu);
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL; txn = txn->all_next) {
        mutex_lock(&txn->shelf->mu); /* or the waiter might go with its session */
        if (txn->waiter != NULL) {
            waiter_wake(txn->waiter);
        }
        mutex_unlock(&txn->shelf->mu);
    }
    mutex_unlock(&store->txns.mu);
}
