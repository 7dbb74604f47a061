/* lock_gently.c: the gentle locks of locks.h. A request that stands in the queue keeps all
 * later writers out, so it must not stand there behind a long transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/progress.h"
#include "storage/store_shared.h"
#include "storage/txn/locks/txn_locks.h"
#include "storage/txn/txn_state.h"

#include <string.h>

#define FIRST_TIMEOUT_NS ((int64_t)25 * 1000 * 1000)
#define DEADLOCKS_MAX 100U /* then the cause is a lock that the transaction had before */
#define YIELDING_TRIES 4U  /* enough to find an order that all others follow */

/* For the analysis: txn__sleep_until_end() gives the mutex back. */
static enum status
await_writer(struct txn *txn, struct txn *other, struct gentle_lock lock, int64_t deadline_ns,
             struct diag *diag) NO_THREAD_SAFETY_ANALYSIS
{
    struct store *store = txn->store;
    mutex_lock(&store->table_locks.mu);
    mutex_lock(&store->txns.mu);
    atomic_store(&other->has_end_waiters, true); /* before the look at its locks */
    bool writes = txn__alive(other) && locks__holds_up(other, lock.table, lock.mode);
    mutex_unlock(&store->table_locks.mu);
    if (writes) {
        return txn__sleep_until_end(txn, other, deadline_ns, diag);
    }
    mutex_unlock(&store->txns.mu);
    return STATUS_OK;
}

static enum status
await_writers(struct txn *txn, struct gentle_lock lock, struct diag *diag)
{
    int64_t deadline_ns = txn_deadline(txn);
    progress_begin(txn->waiter, PHASE_WAITING, 0);
    for (struct txn *it = atomic_load(&txn->store->txns.all); it != NULL; it = it->all_next) {
        TRY(it == txn ? STATUS_OK : await_writer(txn, it, lock, deadline_ns, diag));
    }
    return STATUS_OK;
}

struct table_user {
    struct txn *txn;
    uint64_t life_no;
};

/* Under table_locks.mu. */
static bool
uses_table(struct table_user user, struct object_id table)
{
    mutex_lock(&user.txn->shelf->mu);
    const bool uses = user.txn->life_no == user.life_no && txn__alive(user.txn) &&
                      locks__holds_up(user.txn, table, TABLE_LOCK_ACCESS_EXCLUSIVE);
    mutex_unlock(&user.txn->shelf->mu);
    return uses;
}

/* A rollback to a savepoint wakes the sleeper, too. For the analysis: as await_writer(). */
static enum status
await_user(struct txn *txn, struct table_user user, struct object_id table, int64_t deadline_ns,
           struct diag *diag) NO_THREAD_SAFETY_ANALYSIS
{
    struct store *store = txn->store;
    for (;;) {
        mutex_lock(&store->table_locks.mu);
        mutex_lock(&store->txns.mu);
        atomic_store(&user.txn->has_end_waiters, true); /* before the look at its locks */
        bool uses = uses_table(user, table);
        mutex_unlock(&store->table_locks.mu);
        if (!uses) {
            mutex_unlock(&store->txns.mu);
            return STATUS_OK;
        }
        TRY(txn__sleep_until_end(txn, user.txn, deadline_ns, diag));
    }
}

enum status
table_await_users(struct txn *txn, struct object_id table, bool only_repeatable,
                  struct diag *diag)
{
    struct store *store = txn->store;
    struct buf found = BUF_EMPTY;
    mutex_lock(&store->table_locks.mu);
    for (struct txn *it = atomic_load(&store->txns.all); it != NULL; it = it->all_next) {
        mutex_lock(&it->shelf->mu);
        const struct table_user user = {it, it->life_no};
        mutex_unlock(&it->shelf->mu);
        if (it != txn && uses_table(user, table) &&
            (!only_repeatable || it->isolation == ISOLATION_REPEATABLE_READ)) {
            buf_append(&found, &user, sizeof(user));
        }
    }
    mutex_unlock(&store->table_locks.mu);
    const struct table_user *users = (const void *)found.data;
    int64_t deadline_ns = txn_deadline(txn);
    enum status status = STATUS_OK;
    for (size_t i = 0; status == STATUS_OK && i < found.size / sizeof(*users); i++) {
        status = await_user(txn, users[i], table, deadline_ns, diag);
    }
    buf_deinit(&found);
    return status;
}

/* STATUS_AGAIN: this attempt has timed out, but the transaction's own lock timeout has not. */
static enum status
try_lock(struct txn *txn, struct gentle_lock lock, int64_t timeout_ns, struct diag *diag)
{
    int64_t own_ns = txn->lock_timeout_ns;
    bool is_last = own_ns != 0 && own_ns <= timeout_ns;
    txn->lock_timeout_ns = is_last ? own_ns : timeout_ns;
    enum status status = table_lock(txn, lock.table, lock.mode, LOCK_WAIT, diag);
    txn->lock_timeout_ns = own_ns;
    if (status == STATUS_CONFLICT && !is_last &&
        strcmp(diag->sqlstate, SQLSTATE_LOCK_NOT_AVAILABLE) == 0) {
        diag_clear(diag);
        return STATUS_AGAIN;
    }
    return status;
}

enum status
table_lock_gently(struct txn *txn, struct object_id table,
                  enum status (*prepare)(void *arg, struct diag *diag), void *arg,
                  struct diag *diag)
{
    const struct gentle_lock lock = {table, TABLE_LOCK_SHARE};
    enum status status = STATUS_AGAIN;
    for (int64_t timeout_ns = FIRST_TIMEOUT_NS; status == STATUS_AGAIN; timeout_ns *= 2) {
        TRY(await_writers(txn, lock, diag));
        TRY(prepare == NULL ? STATUS_OK : prepare(arg, diag));
        status = try_lock(txn, lock, timeout_ns, diag);
    }
    return status;
}

/* The table that could not be locked comes first in the next try, which so finds the order in
 * which the writers take their locks. */
static enum status
try_lock_all(struct txn *txn, struct gentle_lock *locks, size_t count, int64_t timeout_ns,
             struct diag *diag)
{
    uint64_t savepoint = txn_savepoint(txn);
    enum status status = STATUS_OK;
    const bool gave_way = txn_give_way(txn, true);
    for (size_t i = 0; i < count && status == STATUS_OK; i++) {
        struct gentle_lock lock = locks[i];
        status = try_lock(txn, lock, timeout_ns, diag);
        if (status != STATUS_OK) {
            txn_rollback_to(txn, savepoint);
            memmove(locks + 1, locks, i * sizeof(*locks));
            locks[0] = lock;
        }
    }
    txn_give_way(txn, gave_way);
    txn_release(txn, savepoint);
    return status;
}

static bool
is_deadlock(enum status status, const struct diag *diag)
{
    return status == STATUS_CONFLICT && strcmp(diag->sqlstate, SQLSTATE_DEADLOCK_DETECTED) == 0;
}

static bool
has_repeatable_reader(struct txn *txn, struct object_id table)
{
    struct store *store = txn->store;
    bool found = false;
    mutex_lock(&store->table_locks.mu);
    for (struct txn *it = atomic_load(&store->txns.all); !found && it != NULL;
         it = it->all_next) {
        found = it != txn && it->isolation == ISOLATION_REPEATABLE_READ &&
                locks__holds_up(it, table, TABLE_LOCK_EXCLUSIVE);
    }
    mutex_unlock(&store->table_locks.mu);
    return found;
}

enum status
tables_lock_gently(struct txn *txn, struct gentle_lock *locks, size_t count, struct diag *diag)
{
    int64_t timeout_ns = FIRST_TIMEOUT_NS;
    for (unsigned deadlock_count = 0;;) {
        for (size_t i = 0; i < count; i++) {
            TRY(await_writers(txn, locks[i], diag));
        }
        /* New readers in REPEATABLE READ may keep coming, so the lock must keep them out. */
        for (size_t i = 0; i < count; i++) {
            if (locks[i].mode == TABLE_LOCK_EXCLUSIVE &&
                has_repeatable_reader(txn, locks[i].table)) {
                locks[i].mode = TABLE_LOCK_ACCESS_EXCLUSIVE;
            }
        }
        enum status status = try_lock_all(txn, locks, count, timeout_ns, diag);
        if (status == STATUS_AGAIN) {
            timeout_ns *= 2;
        } else if (is_deadlock(status, diag) && ++deadlock_count < DEADLOCKS_MAX) {
            diag_clear(diag);
        } else {
            return status;
        }
    }
}

enum status
tables_lock_together(struct txn *txn, struct gentle_lock *locks, size_t count,
                     struct diag *diag)
{
    for (unsigned i = 0; i < YIELDING_TRIES; i++) {
        enum status status = try_lock_all(txn, locks, count, txn->lock_timeout_ns, diag);
        if (!is_deadlock(status, diag)) {
            return status;
        }
        diag_clear(diag);
    }
    enum status status = STATUS_OK;
    const bool gave_way = txn_give_way(txn, false);
    txn->prevails = true;
    for (size_t i = 0; i < count && status == STATUS_OK; i++) {
        status = table_lock(txn, locks[i].table, locks[i].mode, LOCK_WAIT, diag);
    }
    txn->prevails = false;
    txn_give_way(txn, gave_way);
    return status;
}

enum status
table_lock_await(struct txn *txn, struct gentle_lock lock, struct diag *diag)
{
    const uint64_t savepoint = txn_savepoint(txn);
    const enum status status = try_lock_all(txn, &lock, 1, txn->lock_timeout_ns, diag);
    txn_rollback_to(txn, savepoint);
    txn_release(txn, savepoint);
    if (!is_deadlock(status, diag)) {
        return status;
    }
    diag_clear(diag);
    return STATUS_OK;
}

bool
txn_give_way(struct txn *txn, bool gives_way)
{
    const bool before = txn->gives_way;
    txn->gives_way = gives_way;
    return before;
}

/* For the analysis: as await_writer(). */
enum status
txn_await_winner(struct txn *txn, struct diag *diag) NO_THREAD_SAFETY_ANALYSIS
{
    struct txn *winner = txn->winner; /* NULL: a layer with locks of its own found the cycle */
    const uint64_t life_no = txn->winner_life_no;
    const int64_t deadline_ns = txn_deadline(txn);
    while (winner != NULL) {
        mutex_lock(&txn->store->txns.mu);
        atomic_store(&winner->has_end_waiters, true); /* before the look at its state */
        mutex_lock(&winner->shelf->mu);
        const bool runs = winner->life_no == life_no && txn__alive(winner);
        mutex_unlock(&winner->shelf->mu);
        if (!runs) {
            mutex_unlock(&txn->store->txns.mu);
            break;
        }
        TRY(txn__sleep_until_end(txn, winner, deadline_ns, diag));
    }
    return STATUS_OK;
}
