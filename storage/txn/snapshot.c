/* snapshot.c: what a transaction sees, and waiting for others to end. See txn.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/snapshot.h"
#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/locks/txn_locks.h"
#include "storage/txn/serial/serial.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/txn_table.h"
#include "storage/txn/writers.h"

#define APPLY_POLL_NS ((int64_t)1000000)

/* Rule 7: announce, fence, re-read, use what was re-read. The fence is in the sequential
 * consistency of these accesses and of the publishing store (one_step() in store_apply.c): on
 * the machines we know the announcing store is a full barrier.
 *
 *     reader                      vacuum
 *     v = visible                 V = visible
 *     announced = v               horizon = min(V, every announced)
 *     snapshot = visible
 * If vacuum missed the announcement, the re-read came after its look: snapshot >= V. */
void
txn_take_snapshot(struct txn *txn)
{
    if (txn->has_snapshot && txn->isolation == ISOLATION_REPEATABLE_READ) {
        return;
    }
    struct store *store = txn->store;
    txn->strong_ended = atomic_load(&store->strong_ended);
    uint64_t first = atomic_load_explicit(&store->visible_csn, memory_order_acquire);
    if (UNLIKELY(txn->keep_from != 0)) {
        first = MIN(first, txn->keep_from);
    }
    if (UNLIKELY(txn->exported_from != 0)) {
        first = MIN(first, txn->exported_from);
    }
    atomic_store(&txn->announced, MAX(first, 1));
    txn->snapshot.csn.v =
        txn->is_serializable ? serial_take_snapshot(txn).v : atomic_load(&store->visible_csn);
    txn->snapshot_rank = atomic_load(&store->txns.last_rank);
    if (!txn->has_snapshot) {
        txn__note_first_snapshot(txn, false);
    }
}

void
txn__note_first_snapshot(struct txn *txn, bool is_imported)
{
    txn->first_csn = txn->snapshot.csn.v;
    txn->first_term = store_writer_term(txn->store);
    txn->is_imported = is_imported;
    txn->has_snapshot = true;
}

/* It never rises above what is looked through again: a portal's snapshot is announced from the
 * moment when it was taken. */
void
txn_keep_from(struct txn *txn, struct csn oldest)
{
    txn->keep_from = oldest.v;
}

struct snapshot
txn_snapshot(const struct txn *txn)
{
    return txn->snapshot;
}

struct snapshot
txn_newest_snapshot(const struct txn *txn)
{
    return (struct snapshot){{atomic_load(&txn->store->visible_csn)}, txn->last_command + 1};
}

bool
txn_keeps(const struct txn *txn, struct csn csn)
{
    return MAX(csn.v, 1) >= atomic_load(&txn->announced);
}

void
txn_look_through(struct txn *txn, struct snapshot snapshot)
{
    ASSERT(txn->own_csn == 0);
    ASSERT(txn_keeps(txn, snapshot.csn));
    ASSERT(snapshot.command <= txn->last_command + 1);
    txn->snapshot = snapshot;
}

void
txn_forget_snapshot(struct txn *txn)
{
    txn->has_snapshot = false;
}

bool
txn_snapshot_outlived(const struct txn *txn)
{
    return txn->isolation == ISOLATION_READ_COMMITTED &&
           txn->strong_ended != atomic_load(&txn->store->strong_ended);
}

/* What was announced is not above the new one: vacuum leaves alone what it shows, too. */
void
txn_look_at_newest(struct txn *txn)
{
    if (txn->isolation == ISOLATION_REPEATABLE_READ && txn->own_csn == 0) {
        txn->own_csn = MAX(txn->snapshot.csn.v, 1);
        txn->snapshot.csn.v = atomic_load(&txn->store->visible_csn);
    }
}

struct csn
txn_own_csn(const struct txn *txn)
{
    return (struct csn){txn->own_csn};
}

bool
txn_looks_at_newest(const struct txn *txn)
{
    return txn->own_csn != 0;
}

void
txn_look_at_newest_again(struct txn *txn, struct snapshot snapshot)
{
    txn_look_at_newest(txn);
    txn->snapshot = snapshot;
}

void
txn_resume_command(struct txn *txn, uint32_t command)
{
    ASSERT(command <= txn->last_command);
    txn->command = command;
}

void
txn_look_again(struct txn *txn)
{
    if (txn->own_csn != 0) {
        txn->snapshot.csn.v = txn->own_csn;
        txn->own_csn = 0;
    }
}

bool
txn_missed_truncation(struct txn *txn, struct object_id table)
{
    const struct table_view *view = objects_table_write(txn, table);
    return view != NULL && view->table->body->follows_truncation &&
           txn_sees_replaced_rows(txn, table);
}

bool
txn_relies_on_rows(struct txn *txn, struct object_id table)
{
    const bool locks_count =
        txn->first_term != 0 && txn->first_term == store_writer_term(txn->store);
    return !locks_count &&
           (txn->is_imported || table_lock_held(txn, table, TABLE_LOCK_ACCESS_SHARE));
}

static struct late_table *
find_late(const struct txn *txn, struct object_id table)
{
    struct late_table *late = (void *)txn->late_tables.data;
    for (size_t i = 0; i < txn->late_tables.size / sizeof(*late); i++) {
        if (late[i].table.v == table.v) {
            return &late[i];
        }
    }
    return NULL;
}

struct late_table
txn_lateness(const struct txn *txn, struct object_id table)
{
    const struct late_table *late = find_late(txn, table);
    return late != NULL ? *late : (struct late_table){.table = table};
}

void
txn_note_late(struct txn *txn, struct late_table late)
{
    struct late_table *known = find_late(txn, late.table);
    if (known != NULL) {
        *known = late;
    } else {
        buf_append(&txn->late_tables, &late, sizeof(late));
    }
}

bool
txn_has_left_rows(struct txn *txn, struct object_id table)
{
    return txn__reads_newest(txn, table, false);
}

/* A snapshot from `before` on shows the new rows by itself. */
struct left_table {
    struct object_id table;
    struct csn before;
};

void
txn_leave_replaced_rows(struct txn *txn, struct object_id table)
{
    const struct left_table left = {
        table, {MAX(txn_newest_snapshot(txn).csn.v, txn->snapshot.csn.v + 1)}};
    buf_append(&txn->left_tables, &left, sizeof(left));
}

/* It sees only its own rows in such a table. A newer index of any other table would lack the
 * keys of versions that it sees. */
bool
txn__reads_newest(struct txn *txn, struct object_id id, bool is_missing)
{
    if (!is_missing && txn->left_tables.size == 0) {
        return false;
    }
    const struct table_view *view = objects_table_write(txn, id);
    bool reads = view != NULL && is_missing && view->table->kind == OBJECT_TABLE;
    const struct left_table *left = (const void *)txn->left_tables.data;
    for (size_t i = 0; view != NULL && i < txn->left_tables.size / sizeof(*left); i++) {
        reads |=
            left[i].table.v == view->table->table.v && txn->snapshot.csn.v < left[i].before.v;
    }
    return reads;
}

struct csn
txn_snapshot_csn(const struct txn *txn)
{
    return txn->snapshot.csn;
}

static struct csn
oldest_announced(struct store *store)
{
    uint64_t horizon = atomic_load(&store->visible_csn);
    uint64_t hold = atomic_load(&store->snapshots.hold_csn); /* set before its CSN is visible */
    horizon = hold != 0 ? MIN(horizon, hold) : horizon;
    for (struct txn *txn = atomic_load_explicit(&store->txns.all, memory_order_acquire);
         txn != NULL; txn = txn->all_next) {
        uint64_t announced = atomic_load(&txn->announced);
        if (announced != 0 && announced < horizon) {
            horizon = announced;
        }
    }
    return (struct csn){horizon};
}

/* An import hands an old CSN to a transaction that the walk may have passed already. */
struct csn
store_horizon(struct store *store)
{
    for (;;) {
        const uint64_t import_count = atomic_load(&store->txns.import_count);
        const struct csn horizon = oldest_announced(store);
        if (import_count == atomic_load(&store->txns.import_count)) {
            return horizon;
        }
    }
}

struct csn
store_last_horizon(struct store *store)
{
    return (struct csn){atomic_load(&store->txns.recent_horizon)};
}

/* A horizon stays one for ever, because no later snapshot is older. So it does no harm if two
 * threads store theirs in the wrong order, or if the two words are of different walks. */
struct csn
store_recent_horizon(struct store *store)
{
    struct txns *txns = &store->txns;
    const uint64_t visible = atomic_load(&store->visible_csn);
    if (atomic_load(&txns->recent_horizon_at) == visible) {
        return (struct csn){atomic_load(&txns->recent_horizon)};
    }
    const struct csn horizon = store_horizon(store);
    atomic_store_explicit(&txns->recent_horizon, horizon.v, memory_order_release);
    atomic_store_explicit(&txns->recent_horizon_at, visible, memory_order_release);
    return horizon;
}

bool
store_has_ended_snapshot(struct store *store, struct csn before)
{
    for (struct txn *txn = atomic_load_explicit(&store->txns.all, memory_order_acquire);
         txn != NULL; txn = txn->all_next) {
        uint64_t announced = atomic_load(&txn->announced);
        int state = atomic_load(&txn->state);
        if (announced != 0 && announced < before.v &&
            (state == TXN_COMMITTED || state == TXN_ABORTED)) {
            return true;
        }
    }
    return false;
}

static enum xid_state
state_of(uint64_t value, struct csn *csn_out)
{
    if (value == XID_VALUE_RUNNING || value == XID_VALUE_ABORTED) {
        csn_out->v = 0;
        return value == XID_VALUE_RUNNING ? XID_RUNNING : XID_ABORTED;
    }
    csn_out->v = value - 1;
    return XID_COMMITTED;
}

enum xid_state
xid_state(struct store *store, struct xid xid, struct csn *csn_out)
{
    return state_of(xids_get(&store->xids, xid), csn_out);
}

/* Rule 6: what is committed but not yet published still counts as locked. */
enum xid_state
xid_state_for_writer(struct store *store, struct xid xid, struct csn *csn_out)
{
    enum xid_state state = xid_state(store, xid, csn_out);
    if (state == XID_COMMITTED &&
        csn_out->v > atomic_load_explicit(&store->visible_csn, memory_order_acquire)) {
        return XID_RUNNING;
    }
    return state;
}

bool
txn_sees(const struct txn *txn, struct xid xid, uint32_t command_id)
{
    uint64_t value = xids_get(&txn->store->xids, xid);
    if (LIKELY(value > XID_VALUE_ABORTED)) {
        return value - 1 <= txn->snapshot.csn.v;
    }
    return value == XID_VALUE_RUNNING && txn_is_mine(txn, xid) &&
           command_id < txn->snapshot.command;
}

/* ---- waiting ---- */

enum status
txn_woken(struct txn *txn, enum status status, struct diag *diag)
{
    uint64_t term = atomic_load(&txn->term);
    if (atomic_load(&txn->state) == TXN_STATE_KILLED ||
        (term != 0 && term != atomic_load(&txn->store->writer_term))) {
        return txn__killed(diag);
    }
    switch (status) {
    case STATUS_OK:
        return STATUS_OK;
    case STATUS_TIMEOUT:
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_LOCK_NOT_AVAILABLE,
                         "canceling statement due to lock timeout");
    case STATUS_CANCELLED:
        return waiter_report_cancel(txn->waiter, diag);
    default:
        return diag_fail(diag, status, SQLSTATE_OUT_OF_MEMORY,
                         "no thread is left to wait for a lock");
    }
}

/* The mutex is the store's, held by the caller under another name. */
enum status
txn__sleep_until_end(struct txn *txn, struct txn *owner, int64_t deadline_ns,
                     struct diag *diag) NO_THREAD_SAFETY_ANALYSIS
{
    struct txns *txns = &txn->store->txns;
    ASSERT(mutex_held(&txns->mu) && owner != txn);
    struct end_wait wait = {.sleeper = txn};
    waiter_arm(txn->waiter);
    list_push_back(&owner->end_waiters, &wait.link);
    atomic_store(&owner->has_end_waiters, true);
    txn->waits_for = owner;
    /* No cycle leads through one that is awake. It will look itself before it sleeps. An
     * arriving lock also waits for others than `owner`. */
    const bool may_close_cycle = owner->sleeps || txn->arrival != NULL;
    if (!may_close_cycle) {
        txn->sleeps = true;
        txn->sleeps_since_us = clock_wall_us(txn->store->env->clock);
    }
    mutex_unlock(&txns->mu);

    enum status status = may_close_cycle ? deadlock_check(txn, diag) : STATUS_OK;
    if (status == STATUS_OK) {
        status = txn_woken(txn, waiter_wait(txn->waiter, deadline_ns), diag);
    }
    mutex_lock(&txns->mu);
    list_remove(&wait.link);
    txn->waits_for = NULL;
    txn->sleeps = false;
    mutex_unlock(&txns->mu);
    return status;
}

struct owner_search {
    struct xid xid;
    bool will_sleep; /* the caller holds txns.mu */
    uint64_t rank;   /* of the owner; 0: none was found */
};

/* writer_test_fn. Few write at one time, and only who waits walks them. */
static bool
owns_xid(struct txn *writer, void *arg)
{
    struct owner_search *search = arg;
    if (!txn_is_mine(writer, search->xid)) {
        return false;
    }
    search->rank = atomic_load(&writer->rank);
    if (search->will_sleep) {
        atomic_store(&writer->has_end_waiters, true);
    }
    return true;
}

/* For the analysis: txn__sleep_until_end() gives the mutex back. */
enum status
txn_wait_xid(struct txn *txn, struct xid xid, struct diag *diag) NO_THREAD_SAFETY_ANALYSIS
{
    struct store *store = txn->store;
    int64_t deadline_ns = txn_deadline(txn);
    struct csn csn;
    ASSERT(!gate_held(store->pages));
    while (xid_state_for_writer(store, xid, &csn) == XID_RUNNING) {
        TRY(txn_check(txn, diag));
        mutex_lock(&store->txns.mu);
        struct owner_search search = {.xid = xid, .will_sleep = true};
        struct txn *owner = writers_search(&store->txns, owns_xid, &search);
        if (owner != NULL) {
            /* look again under the mutex: it leaves the list after its CSN is visible */
            if (xid_state_for_writer(store, xid, &csn) != XID_RUNNING) {
                mutex_unlock(&store->txns.mu);
                return STATUS_OK;
            }
            TRY(txn__sleep_until_end(txn, owner, deadline_ns, diag));
            continue;
        }
        mutex_unlock(&store->txns.mu);
        /* an xid of apply, which ends soon whatever happens */
        waiter_arm(txn->waiter);
        int64_t poll = clock_monotonic_ns(store->env->clock) + APPLY_POLL_NS;
        enum status status = waiter_wait(txn->waiter, MIN(poll, deadline_ns));
        if (status != STATUS_TIMEOUT || poll > deadline_ns) {
            TRY(txn_woken(txn, status, diag));
        }
    }
    return STATUS_OK;
}

uint64_t
txn_rank_of(struct store *store, struct xid xid)
{
    struct owner_search search = {.xid = xid};
    (void)writers_search(&store->txns, owns_xid, &search);
    return search.rank;
}
