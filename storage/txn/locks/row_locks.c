/* row_locks.c: see row_locks.h. The queues are those of locks.c; a turn is the `arriving` mode
 * of a holder.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/locks/row_locks.h"

#include "storage/store_shared.h"
#include "storage/txn/locks/lock_entry.h"
#include "storage/txn/locks/lock_table.h"
#include "storage/txn/txn_state.h"

#define ALL_MODES (~0U)

static struct lock_table *
locks_of(const struct row_request *request)
{
    return &request->txn->store->row_locks[lock_entry__part(request->table.v, request->row.v)];
}

static enum row_lock_mode
strongest(unsigned modes)
{
    unsigned mode = ROW_LOCK_UPDATE;
    while (mode > 0 && (modes >> mode & 1) == 0) {
        mode--;
    }
    return (enum row_lock_mode)mode;
}

static bool
is_locked(const struct lock_entry *entry, enum row_lock_mode at_least)
{
    LIST_EACH(it, &entry->holders)
    {
        const struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, entry_link);
        if (holder->modes >> at_least != 0 && txn__alive(holder->txn)) {
            return true;
        }
    }
    return false;
}

/* An update or delete that has waited for a new version, of which others hold KEY SHARE, comes
 * after the waiters that already hold the row, and after the lockers that carry their place
 * over to that version. PostgreSQL has that order. */
static bool
is_overtaken(const struct row_request *request, const struct lock_entry *entry)
{
    if (!request->has_turn || !row_lock_has_changed(request) || request->only_locks ||
        request->held != 0 || !is_locked(entry, ROW_LOCK_KEY_SHARE)) {
        return false;
    }
    LIST_EACH(it, &entry->queue)
    {
        const struct lock_request *waiter = LIST_ITEM(it, struct lock_request, link);
        if ((waiter->only_locks && !request->lockers_requeue) || waiter->held != 0) {
            return true;
        }
    }
    return false;
}

static bool
has_locked_in_statement(const struct txn *txn)
{
    return txn->locking_command == txn->command && !list_empty(&txn->row_locks);
}

/* PostgreSQL grants SHARE at once unless the row is marked as exclusively locked, and the mark
 * outlasts its lock until the next one is taken. SHARE then joins the queue of the newest
 * version, in which only those stand that came after that version. */
static bool
is_share_behind_waiter(const struct row_request *request, const struct lock_entry *entry)
{
    if (request->mode != ROW_LOCK_SHARE || request->held != 0 || !entry->was_exclusive) {
        return false;
    }
    LIST_EACH(it, &entry->queue)
    {
        const struct lock_request *waiter = LIST_ITEM(it, struct lock_request, link);
        if (!waiter->upgrades_row && waiter->queued_at >= request->newest.v) {
            return true;
        }
    }
    return false;
}

/* Waiters count while nobody holds the row. They are about to wake then, and a newcomer
 * that went first would send them back to sleep, perhaps again and again. But a statement that
 * has locked other rows does go first. One commit may have woken it together with the waiter,
 * and if the waiter wanted one of those rows next, the two would deadlock every time. */
static bool
passes_waiters(const struct row_request *request, const struct lock_entry *entry)
{
    if (request->has_turn || request->has_waited || request->is_writer || request->has_writer) {
        return true;
    }
    return is_locked(entry, ROW_LOCK_KEY_SHARE) ? !is_share_behind_waiter(request, entry)
                                                : has_locked_in_statement(request->txn);
}

static bool
must_wait(const struct row_request *request, struct lock_entry *entry)
{
    const struct lock_request probe = {
        .locks = locks_of(request),
        .entry = entry,
        .txn = request->txn,
        .mode = request->mode,
        .passes = passes_waiters(request, entry),
    };
    return locks__is_blocked(&probe) || is_overtaken(request, entry);
}

/* A waiting delete gives up its place when it finds a new version locked. The KEY SHARE of
 * `request` keeps it from waking and finding that out. So the KEY SHARE waiters that stand
 * behind such deletes alone are moved to the front here. */
static void
pass_blocked_changes(const struct row_request *request, struct lock_entry *entry)
{
    struct list *first_blocked = NULL;
    LIST_EACH(it, &entry->queue)
    {
        const struct lock_request *waiter = LIST_ITEM(it, struct lock_request, link);
        if (waiter->mode == ROW_LOCK_UPDATE && !waiter->only_locks && waiter->held == 0 &&
            waiter->queued_at < request->newest.v) {
            first_blocked = first_blocked != NULL ? first_blocked : it;
        } else if (waiter->mode != ROW_LOCK_KEY_SHARE) {
            return;
        } else if (first_blocked != NULL) {
            list_remove(it);
            list_push_back(first_blocked, it);
        }
    }
}

/* A writer that had to wait keeps a lock too, so that the next waiter sleeps on until the
 * writer's transaction has ended. */
static enum status
take(struct row_request *request, struct lock_entry *entry, bool keeps, struct diag *diag)
{
    struct txn *txn = request->txn;
    struct lock_table *locks = locks_of(request);
    bool adds = request->held < request->mode && (keeps || request->has_turn);
    if (!adds && !request->has_turn) {
        return STATUS_OK;
    }
    TRY(request->has_turn ? STATUS_OK : locks__check_room(locks, diag));
    if (entry == NULL) {
        entry = lock_entry__find_or_add(locks, request->table.v, request->row.v);
    }
    struct lock_holder *holder = locks__holder(locks, entry, txn);
    if (adds && request->only_locks) {
        entry->was_exclusive =
            request->mode >= ROW_LOCK_NO_KEY_UPDATE ||
            (entry->was_exclusive && is_locked(entry, ROW_LOCK_NO_KEY_UPDATE));
    }
    if (adds) {
        holder->modes |= 1U << request->mode;
        request->held = request->added = request->mode;
        txn->locking_command = txn->command;
    }
    if (request->has_turn && request->mode == ROW_LOCK_KEY_SHARE &&
        row_lock_has_changed(request)) {
        pass_blocked_changes(request, entry);
    }
    if (request->has_turn) {
        request->has_turn = false;
        locks__settle(locks, holder);
    }
    return STATUS_OK;
}

enum status
row_lock_try(struct row_request *request, bool keeps, struct diag *diag)
{
    struct lock_table *locks = locks_of(request);
    uint32_t table = request->table.v;
    ASSERT(request->row.v != 0);
    request->held = 0;
    if (LIKELY(!keeps && atomic_load(lock_entry__counter(locks, table, request->row.v)) == 0)) {
        return STATUS_OK;
    }
    mutex_lock(&locks->mu);
    struct lock_entry *entry = lock_entry__find(locks, table, request->row.v);
    if (entry != NULL) {
        request->held = strongest(locks__modes_held(entry, request->txn));
        if (request->has_turn && row_lock_has_changed(request)) {
            locks__wake_repeatable_readers(entry); /* their 40001 need not wait for us */
        }
    }
    enum status status = entry != NULL && must_wait(request, entry)
                             ? STATUS_CONFLICT
                             : take(request, entry, keeps, diag);
    mutex_unlock(&locks->mu);
    return status;
}

enum status
row_lock_await_turn(struct row_request *request, struct diag *diag)
{
    struct txn *txn = request->txn;
    /* Every waiter waits for the row's writer, so the writer must not queue behind any. */
    bool goes_first = request->is_writer || request->has_turn || request->skips_queue;
    struct lock_request queued = {.locks = locks_of(request),
                                  .txn = txn,
                                  .mode = request->mode,
                                  .only_locks = request->only_locks,
                                  .queued_at = request->queued_at.v,
                                  .held = goes_first ? ALL_MODES : 0};
    bool busy;
    TRY(locks__queue(&queued, request->table.v, request->row.v, false, txn_deadline(txn), &busy,
                     diag));
    request->has_turn = true;
    return STATUS_OK;
}

static bool
is_locked_before(const struct lock_entry *entry, uint64_t rank)
{
    LIST_EACH(it, &entry->holders)
    {
        const struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, entry_link);
        if (holder->modes != 0 && txn__alive(holder->txn) &&
            atomic_load(&holder->txn->rank) < rank) {
            return true;
        }
    }
    return false;
}

bool
row_lock_has_holder_before(const struct row_request *request, uint64_t rank)
{
    struct lock_table *locks = locks_of(request);
    mutex_lock(&locks->mu);
    const struct lock_entry *entry = lock_entry__find(locks, request->table.v, request->row.v);
    bool has = entry != NULL && is_locked_before(entry, rank);
    mutex_unlock(&locks->mu);
    return has;
}

void
row_lock_wake_repeatable_readers(const struct row_request *request)
{
    struct lock_table *locks = locks_of(request);
    mutex_lock(&locks->mu);
    struct lock_entry *entry = lock_entry__find(locks, request->table.v, request->row.v);
    if (entry != NULL) {
        locks__wake_repeatable_readers(entry);
    }
    mutex_unlock(&locks->mu);
}

void
row_lock_end(struct row_request *request)
{
    if (request->has_turn) {
        struct txn *txn = request->txn;
        locks__give_back(txn, locks_of(request), request->table.v, request->row.v, 0);
        request->has_turn = false;
    }
}

void
row_lock_undo(struct row_request *request)
{
    if (request->added != 0) {
        struct txn *txn = request->txn;
        locks__give_back(txn, locks_of(request), request->table.v, request->row.v,
                         request->added);
        request->added = 0;
        request->has_turn = false;
    }
}
