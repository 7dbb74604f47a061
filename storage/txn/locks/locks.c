/* locks.c: see locks.h.
 *
 * Tables are locked by id, and rows in ROW_LOCK_PARTS parts by their hash. All have one
 * mechanism: an entry has holders and a queue in order. Whoever releases hands the lock on to
 * the first of the queue that it fits. In front of the table locks stands a fast path: the
 * three weak modes, which do not conflict with each other, are noted in the transaction itself
 * unless `strong` says that someone wants or holds a strong mode on a table of that hash.
 *
 *     weak                              strong
 *     note in own slot                  strong[h]++
 *     strong[h] == 0? then it is held   look at every transaction's slots, wait for their ends
 * One of the two sees the other: all these accesses are sequentially consistent, as are
 * clearing a slot and looking at has_end_waiters against setting that and looking at the slot
 * again. Until those transactions have ended the strong one is `arriving`.
 *
 * The order of a queue is PostgreSQL's: a transaction that holds something of the entry goes in
 * front of the first one that waits for that, for behind it it would wait for itself.
 *
 * Locks of a transaction that is not alive count for nothing: rule 4 ends it by its state, the
 * memory goes when its session comes by.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/locks/locks.h"

#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/commit.h"
#include "storage/txn/locks/lock_entry.h"
#include "storage/txn/locks/lock_table.h"
#include "storage/txn/locks/txn_locks.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/txn_table.h"

#include <stdlib.h>

#define BIT(mode) ((uint16_t)(1u << (mode)))
#define AS BIT(TABLE_LOCK_ACCESS_SHARE)
#define RS BIT(TABLE_LOCK_ROW_SHARE)
#define RX BIT(TABLE_LOCK_ROW_EXCLUSIVE)
#define SUX BIT(TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE)
#define S BIT(TABLE_LOCK_SHARE)
#define SRX BIT(TABLE_LOCK_SHARE_ROW_EXCLUSIVE)
#define X BIT(TABLE_LOCK_EXCLUSIVE)
#define AX BIT(TABLE_LOCK_ACCESS_EXCLUSIVE)

/* PostgreSQL's table 13.2. */
static const uint16_t table_conflicts[] = {
    [TABLE_LOCK_ACCESS_SHARE] = AX,
    [TABLE_LOCK_ROW_SHARE] = X | AX,
    [TABLE_LOCK_ROW_EXCLUSIVE] = S | SRX | X | AX,
    [TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE] = SUX | S | SRX | X | AX,
    [TABLE_LOCK_SHARE] = RX | SUX | SRX | X | AX,
    [TABLE_LOCK_SHARE_ROW_EXCLUSIVE] = RX | SUX | S | SRX | X | AX,
    [TABLE_LOCK_EXCLUSIVE] = RS | RX | SUX | S | SRX | X | AX,
    [TABLE_LOCK_ACCESS_EXCLUSIVE] = AS | RS | RX | SUX | S | SRX | X | AX,
};

/* PostgreSQL's table 13.3. */
static const uint16_t row_conflicts[] = {
    [ROW_LOCK_KEY_SHARE] = BIT(ROW_LOCK_UPDATE),
    [ROW_LOCK_SHARE] = BIT(ROW_LOCK_NO_KEY_UPDATE) | BIT(ROW_LOCK_UPDATE),
    [ROW_LOCK_NO_KEY_UPDATE] =
        BIT(ROW_LOCK_SHARE) | BIT(ROW_LOCK_NO_KEY_UPDATE) | BIT(ROW_LOCK_UPDATE),
    [ROW_LOCK_UPDATE] = BIT(ROW_LOCK_KEY_SHARE) | BIT(ROW_LOCK_SHARE) |
                        BIT(ROW_LOCK_NO_KEY_UPDATE) | BIT(ROW_LOCK_UPDATE),
};

/* ---- memory ---- */

void
locks_init(struct store *store)
{
    lock_table__init(&store->table_locks, LOCK_RANK_TABLE_LOCKS, table_conflicts,
                     TABLE_LOCK_BUCKETS, ROW_LOCKS_MAX);
    for (unsigned i = 0; i < ROW_LOCK_PARTS; i++) {
        lock_table__init(&store->row_locks[i], LOCK_RANK_ROW_LOCKS, row_conflicts,
                         ROW_LOCK_BUCKETS, ROW_LOCKS_MAX / ROW_LOCK_PARTS);
    }
}

void
locks_deinit(struct store *store)
{
    lock_table__deinit(&store->table_locks);
    for (unsigned i = 0; i < ROW_LOCK_PARTS; i++) {
        lock_table__deinit(&store->row_locks[i]);
    }
}

static _Atomic(uint32_t) *
strong_counter(struct store *store, uint32_t table)
{
    return &store->strong[hash_word(table) % STRONG_COUNTERS];
}

static void
entry_tidy(struct store *store, struct lock_table *locks, struct lock_entry *entry)
{
    if (!list_empty(&entry->holders) || !list_empty(&entry->queue)) {
        return;
    }
    if (entry->strong) {
        atomic_fetch_sub(strong_counter(store, entry->table), 1);
    }
    lock_entry__remove(locks, entry);
}

static struct list *
holders_of(struct store *store, struct lock_table *locks, struct txn *txn)
{
    return locks == &store->table_locks ? &txn->table_locks : &txn->row_locks;
}

static struct lock_holder *
holder_find(const struct lock_entry *entry, const struct txn *txn)
{
    LIST_EACH(it, &entry->holders)
    {
        struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, entry_link);
        if (holder->txn == txn && holder->depth == txn->depth) {
            return holder;
        }
    }
    return NULL;
}

static void
holder_delete(struct lock_table *locks, struct lock_holder *holder)
{
    list_remove(&holder->entry_link);
    list_remove(&holder->txn_link);
    holder->free_next = locks->free_holders;
    locks->free_holders = holder;
    locks->held_count--;
}

static bool
weak(unsigned mode)
{
    return mode <= TABLE_LOCK_ROW_EXCLUSIVE;
}

struct lock_holder *
locks__holder(struct lock_table *locks, struct lock_entry *entry, struct txn *txn)
{
    struct lock_holder *holder = holder_find(entry, txn);
    if (holder != NULL) {
        return holder;
    }
    holder = locks->free_holders;
    if (holder != NULL) {
        locks->free_holders = holder->free_next;
    } else {
        holder = malloc(sizeof(*holder));
        ASSERT(holder != NULL);
    }
    *holder = (struct lock_holder){.entry = entry, .txn = txn, .depth = txn->depth};
    list_push_back(&entry->holders, &holder->entry_link);
    list_push_back(holders_of(txn->store, locks, txn), &holder->txn_link);
    locks->held_count++;
    return holder;
}

static void
hold(const struct lock_request *request)
{
    struct lock_holder *holder = locks__holder(request->locks, request->entry, request->txn);
    if (request->entry->row == 0 && weak(request->mode)) {
        holder->modes |= BIT(request->mode);
    } else {
        holder->arriving = request->mode;
    }
}

/* ---- conflicts ---- */

/* Modes that the request cannot stand. */
static unsigned
conflicts_of(const struct lock_request *request)
{
    return request->locks->conflicts[request->mode];
}

/* One that is arriving waits for the holders of weak modes: for them it is not there yet. */
static bool
holder_conflicts(const struct lock_request *request, const struct lock_holder *holder)
{
    unsigned modes = holder->modes;
    if (holder->arriving != 0 && !request->passes &&
        (request->locks->conflicts[holder->arriving] & request->held) == 0) {
        modes |= BIT(holder->arriving);
    }
    return holder->txn != request->txn && (modes & conflicts_of(request)) != 0 &&
           txn__alive(holder->txn);
}

/* A transaction whose hold keeps the request from being granted, or NULL. */
static struct txn *
holder_in_the_way(const struct lock_request *request)
{
    LIST_EACH(it, &request->entry->holders)
    {
        struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, entry_link);
        if (holder_conflicts(request, holder)) {
            return holder->txn;
        }
    }
    return NULL;
}

static bool
holders_conflict(const struct lock_request *request)
{
    return holder_in_the_way(request) != NULL;
}

static bool
request_conflicts(const struct lock_request *request, const struct lock_request *other)
{
    return other->txn != request->txn && !other->upgrades_row && !request->passes &&
           (BIT(other->mode) & conflicts_of(request)) != 0 && txn__alive(other->txn);
}

/* The link before which the request belongs: of the first one in the queue that waits for what
 * the transaction holds, or of the queue itself. */
static struct list *
place_in_queue(const struct lock_request *request)
{
    LIST_EACH(it, &request->entry->queue)
    {
        const struct lock_request *other = LIST_ITEM(it, struct lock_request, link);
        if (other->txn != request->txn && (conflicts_of(other) & request->held) != 0) {
            return it;
        }
    }
    return &request->entry->queue;
}

/* Does someone in front of `place` wait for a conflicting mode? */
static bool
queue_conflicts(const struct lock_request *request, const struct list *place)
{
    LIST_EACH(it, &request->entry->queue)
    {
        if (it == place) {
            return false;
        }
        if (request_conflicts(request, LIST_ITEM(it, struct lock_request, link))) {
            return true;
        }
    }
    return false;
}

bool
locks__is_blocked(const struct lock_request *request)
{
    return holders_conflict(request) || queue_conflicts(request, &request->entry->queue);
}

unsigned
locks__modes_held(const struct lock_entry *entry, const struct txn *txn)
{
    unsigned modes = 0;
    LIST_EACH(it, &entry->holders)
    {
        const struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, entry_link);
        modes |= holder->txn == txn ? holder->modes : 0;
    }
    return modes;
}

static void
grant(struct lock_request *request)
{
    list_remove(&request->link);
    request->granted = true;
    hold(request);
    waiter_wake(request->txn->waiter);
}

/* Hands the lock to those of the queue whom nothing keeps from it any more, in order. */
static void
grant_queue(struct lock_entry *entry)
{
    LIST_EACH(it, &entry->queue)
    {
        struct lock_request *request = LIST_ITEM(it, struct lock_request, link);
        if (!holders_conflict(request) && !queue_conflicts(request, it)) {
            grant(request);
        }
    }
}

void
locks__wake_repeatable_readers(struct lock_entry *entry)
{
    LIST_EACH(it, &entry->queue)
    {
        struct lock_request *request = LIST_ITEM(it, struct lock_request, link);
        if (request->txn->isolation == ISOLATION_REPEATABLE_READ) {
            grant(request);
        }
    }
}

/* ---- taking ---- */

static enum status
not_available(struct diag *diag, const char *what)
{
    return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_LOCK_NOT_AVAILABLE,
                     "could not obtain lock on %s", what);
}

/* Gives up a request that was not granted; mu held. */
static void
withdraw(struct store *store, struct lock_request *request)
{
    request->txn->requests = NULL;
    request->txn->sleeps = false;
    if (!request->granted) {
        list_remove(&request->link);
        grant_queue(request->entry); /* who stood behind it */
        entry_tidy(store, request->locks, request->entry);
    }
}

static enum status
queue_and_sleep(struct store *store, struct lock_request *request, struct list *place,
                int64_t deadline_ns, struct diag *diag) RELEASE(request->locks->mu)
{
    struct txn *txn = request->txn;
    struct lock_table *locks = request->locks;
    waiter_arm(txn->waiter);
    list_push_back(place, &request->link);
    txn->requests = request;
    mutex_unlock(&locks->mu);
    enum status status = deadlock_check(txn, diag);
    for (;;) {
        if (status == STATUS_OK) {
            status = txn_woken(txn, waiter_wait(txn->waiter, deadline_ns), diag);
        }
        mutex_lock(&locks->mu);
        if (!request->granted && status == STATUS_OK && !holders_conflict(request)) {
            grant_queue(request->entry); /* a holder died by rule 4 */
        }
        if (!request->granted && status == STATUS_OK && request->is_turned_away) {
            status = deadlock_report(diag);
        }
        if (request->granted || status != STATUS_OK) {
            withdraw(store, request);
            mutex_unlock(&locks->mu);
            /* granted and cancelled at once: it holds the lock until its end, harmlessly */
            return request->granted && txn__alive(txn) ? STATUS_OK : status;
        }
        mutex_unlock(&locks->mu);
    }
}

enum status
locks__check_room(const struct lock_table *locks, struct diag *diag)
{
    return locks->held_count < locks->held_max
               ? STATUS_OK
               : diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY,
                           "out of memory for locks");
}

enum status
locks__queue(struct lock_request *request, uint32_t table, uint64_t row, bool no_wait,
             int64_t deadline_ns, bool *busy_out, struct diag *diag)
{
    struct store *store = request->txn->store;
    struct lock_table *locks = request->locks;
    *busy_out = false;
    mutex_lock(&locks->mu);
    enum status status = locks__check_room(locks, diag);
    if (status != STATUS_OK) {
        mutex_unlock(&locks->mu);
        return status;
    }
    struct lock_entry *entry = lock_entry__find_or_add(locks, table, row);
    if (row == 0 && !weak(request->mode) && !entry->strong) {
        entry->strong = true;
        atomic_fetch_add(strong_counter(store, table), 1);
    }
    request->entry = entry;
    unsigned held = locks__modes_held(entry, request->txn);
    request->held |= held;
    request->upgrades_row = row != 0 && held != 0;
    struct list *place = place_in_queue(request);
    if (!holders_conflict(request) && !queue_conflicts(request, place)) {
        hold(request);
        mutex_unlock(&locks->mu);
        return STATUS_OK;
    }
    if (no_wait) {
        *busy_out = true;
        entry_tidy(store, locks, entry);
        mutex_unlock(&locks->mu);
        return STATUS_OK;
    }
    return queue_and_sleep(store, request, place, deadline_ns, diag);
}

void
locks__settle(struct lock_table *locks, struct lock_holder *holder)
{
    struct lock_entry *entry = holder->entry;
    struct store *store = holder->txn->store;
    holder->arriving = 0;
    if (holder->modes == 0) {
        holder_delete(locks, holder);
    }
    grant_queue(entry);
    entry_tidy(store, locks, entry);
}

void
locks__give_back(struct txn *txn, struct lock_table *locks, uint32_t table, uint64_t row,
                 unsigned mode)
{
    mutex_lock(&locks->mu);
    struct lock_entry *entry = lock_entry__find(locks, table, row);
    struct lock_holder *holder = entry == NULL ? NULL : holder_find(entry, txn);
    if (holder != NULL) {
        holder->modes &= ~(unsigned)BIT(mode);
        locks__settle(locks, holder);
    }
    mutex_unlock(&locks->mu);
}

/* ---- table locks ---- */

static unsigned
fast_modes(const struct txn *txn, uint32_t table)
{
    unsigned modes = 0, count = atomic_load(&txn->fast_count);
    for (unsigned i = 0; i < count; i++) {
        uint64_t word = atomic_load(&txn->fast[i].word);
        modes |= word >> 8 == table ? (unsigned)(word & 0xff) << 1 : 0;
    }
    return modes;
}

/* Bit n of the word's low byte is mode n + 1: eight modes, eight bits. */
static uint64_t
fast_word(uint32_t table, unsigned mode)
{
    return (uint64_t)table << 8 | 1u << (mode - 1);
}

static bool
lock_fast(struct txn *txn, uint32_t table, unsigned mode)
{
    struct fast_lock *slot = NULL;
    unsigned count = atomic_load_explicit(&txn->fast_count, memory_order_relaxed);
    for (unsigned i = 0; i < count; i++) {
        uint64_t word = atomic_load_explicit(&txn->fast[i].word, memory_order_relaxed);
        if (word >> 8 == table && txn->fast[i].depth == txn->depth) {
            slot = &txn->fast[i];
            break;
        }
        if (word == 0 && slot == NULL) {
            slot = &txn->fast[i];
        }
    }
    if (slot == NULL) {
        if (count == FAST_LOCKS) {
            return false;
        }
        slot = &txn->fast[count];
        atomic_store(&txn->fast_count, count + 1);
    }
    uint64_t before = atomic_load_explicit(&slot->word, memory_order_relaxed);
    slot->depth = txn->depth;
    atomic_store(&slot->word, before | fast_word(table, mode));
    if (atomic_load(strong_counter(txn->store, table)) == 0) {
        return true;
    }
    atomic_store(&slot->word, before);
    txn__wake_end_waiters(txn); /* a strong locker may have seen the note */
    return false;
}

/* A live transaction with a conflicting note, registered as the one we sleep for; txns.mu. */
static struct txn *
weak_holder(struct txn *txn, uint32_t table, unsigned mode)
{
    struct store *store = txn->store;
    for (struct txn *it = atomic_load(&store->txns.all); it != NULL; it = it->all_next) {
        if (it == txn || !txn__alive(it)) {
            continue;
        }
        atomic_store(&it->has_end_waiters, true);
        if ((fast_modes(it, table) & table_conflicts[mode]) != 0) {
            return it;
        }
    }
    return NULL;
}

/* A strong request has its place, and waits for the ends of those that came before it: holders
 * of weak modes, and who was let pass meanwhile. Then it counts for everybody.
 * For the analysis: txn__sleep_until_end() gives the mutex back. */
static enum status
arrive(struct lock_request *request, uint32_t table, bool no_wait, int64_t deadline_ns,
       bool *busy_out, struct diag *diag) NO_THREAD_SAFETY_ANALYSIS
{
    struct txn *txn = request->txn;
    struct txns *txns = &txn->store->txns;
    for (;;) {
        mutex_lock(&request->locks->mu);
        mutex_lock(&txns->mu);
        struct txn *before = weak_holder(txn, table, request->mode);
        if (before == NULL) {
            before = holder_in_the_way(request);
        }
        *busy_out = before != NULL;
        if (before == NULL) {
            struct lock_holder *mine = holder_find(request->entry, txn);
            ASSERT(mine != NULL);
            mine->modes |= BIT(mine->arriving);
            mine->arriving = 0;
        } else {
            atomic_store(&before->has_end_waiters, true); /* while it cannot let go */
        }
        mutex_unlock(&request->locks->mu);
        if (before == NULL || no_wait) {
            mutex_unlock(&txns->mu);
            return STATUS_OK;
        }
        txn->arrival = request;
        const enum status status = txn__sleep_until_end(txn, before, deadline_ns, diag);
        txn->arrival = NULL;
        TRY(status);
    }
}

bool
table_lock_held(struct txn *txn, struct object_id table, enum table_lock_mode mode)
{
    unsigned modes = fast_modes(txn, table.v);
    if ((modes & BIT(mode)) == 0 && !list_empty(&txn->table_locks)) {
        struct lock_table *locks = &txn->store->table_locks;
        mutex_lock(&locks->mu);
        const struct lock_entry *entry = lock_entry__find(locks, table.v, 0);
        modes |= entry == NULL ? 0 : locks__modes_held(entry, txn);
        mutex_unlock(&locks->mu);
    }
    return (modes & BIT(mode)) != 0;
}

bool
locks__holds_up(const struct txn *holder, struct object_id table, enum table_lock_mode mode)
{
    const struct lock_entry *entry = lock_entry__find(&holder->store->table_locks, table.v, 0);
    unsigned modes = entry == NULL ? 0 : locks__modes_held(entry, holder);
    bool reads_again =
        mode == TABLE_LOCK_EXCLUSIVE && holder->isolation == ISOLATION_REPEATABLE_READ;
    unsigned awaited = ((AS | RS | RX) & table_conflicts[mode]) | (reads_again ? AS : 0);
    return ((modes | fast_modes(holder, table.v)) & awaited) != 0;
}

/* Locks above ACCESS SHARE carry a term (rule 1): checked inside the gate (rule 3). */
static enum status
claim(struct txn *txn, struct diag *diag)
{
    gate_enter(txn->store->pages);
    enum status status = txn_claim_term(txn, diag);
    gate_leave(txn->store->pages);
    return status;
}

static enum status
take_new_lock(struct txn *txn, struct object_id table, enum table_lock_mode mode,
              enum lock_wait wait, struct diag *diag)
{
    if (mode > TABLE_LOCK_ACCESS_SHARE) {
        TRY(claim(txn, diag));
    }
    if (weak(mode) && lock_fast(txn, table.v, mode)) {
        return STATUS_OK;
    }
    int64_t deadline_ns = txn_deadline(txn);
    bool busy, no_wait = wait != LOCK_WAIT;
    struct lock_request request = {.locks = &txn->store->table_locks,
                                   .txn = txn,
                                   .mode = mode,
                                   .held = fast_modes(txn, table.v)};
    TRY(locks__queue(&request, table.v, 0, no_wait, deadline_ns, &busy, diag));
    if (!busy && !weak(mode)) {
        enum status status = arrive(&request, table.v, no_wait, deadline_ns, &busy, diag);
        if (status != STATUS_OK || busy) {
            locks__give_back(txn, request.locks, table.v, 0, mode);
        }
        TRY(status);
    }
    return busy ? not_available(diag, "relation") : STATUS_OK;
}

enum status
table_lock(struct txn *txn, struct object_id table, enum table_lock_mode mode,
           enum lock_wait wait, struct diag *diag)
{
    ASSERT(table.v != 0 && mode >= TABLE_LOCK_ACCESS_SHARE);
    if (table_lock_held(txn, table, mode) && atomic_load(&txn->state) == TXN_RUNNING) {
        return STATUS_OK;
    }
    TRY(take_new_lock(txn, table, mode, wait, diag));
    txn->catalog_csn_at_lock = atomic_load(&txn->store->catalog_csn);
    return STATUS_OK;
}

uint64_t
table_lock_catalog_csn(const struct txn *txn)
{
    return txn->catalog_csn_at_lock;
}

enum status
table_lock_pass(struct txn *txn, struct object_id table, struct diag *diag)
{
    if (atomic_load(strong_counter(txn->store, table.v)) == 0 ||
        table_lock_held(txn, table, TABLE_LOCK_ACCESS_SHARE)) {
        return STATUS_OK;
    }
    struct lock_request request = {.locks = &txn->store->table_locks,
                                   .txn = txn,
                                   .mode = TABLE_LOCK_ACCESS_SHARE,
                                   .held = fast_modes(txn, table.v)};
    bool busy;
    TRY(locks__queue(&request, table.v, 0, false, txn_deadline(txn), &busy, diag));
    locks__give_back(txn, request.locks, table.v, 0, request.mode);
    return STATUS_OK;
}

/* ---- letting go ---- */

/* The first of the holders at `depth` or deeper. They are the tail of the list, because only
 * the deepest level grows. So older locks do not make the end of a savepoint slower. */
static struct list *
first_holder_from(struct list *held, unsigned depth)
{
    struct list *first = depth == 0 ? held->next : held;
    while (first->prev != held &&
           LIST_ITEM(first->prev, struct lock_holder, txn_link)->depth >= depth) {
        first = first->prev;
    }
    return first;
}

static unsigned
part_of(const struct lock_holder *holder)
{
    return lock_entry__part(holder->entry->table, holder->entry->row);
}

/* The parts that the row locks from `first` to the end of the list are in. */
static unsigned
parts_from(const struct list *first, const struct list *held)
{
    unsigned parts = 0;
    for (const struct list *it = first; it != held && parts != ROW_LOCK_ALL_PARTS;
         it = it->next) {
        parts |= 1u << part_of(LIST_ITEM(it, struct lock_holder, txn_link));
    }
    return parts;
}

/* Calls `change` for the holders at `depth` or deeper. The row locks change in one step, so
 * whoever is woken by one of them does not meet the next. */
static void
change_holders(struct txn *txn, unsigned depth,
               void (*change)(struct lock_table *locks, struct lock_holder *holder))
{
    struct store *store = txn->store;
    struct list *first = first_holder_from(&txn->row_locks, depth);
    const unsigned parts = parts_from(first, &txn->row_locks);
    row_locks__enter(store, parts);
    for (struct list *it = first; it != &txn->row_locks;) {
        struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, txn_link);
        it = it->next;
        change(&store->row_locks[part_of(holder)], holder);
    }
    row_locks__leave(store, parts);
    if (list_empty(&txn->table_locks)) {
        return;
    }
    mutex_lock(&store->table_locks.mu);
    for (struct list *it = first_holder_from(&txn->table_locks, depth);
         it != &txn->table_locks;) {
        struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, txn_link);
        it = it->next;
        change(&store->table_locks, holder);
    }
    mutex_unlock(&store->table_locks.mu);
}

static void
release_holder(struct lock_table *locks, struct lock_holder *holder)
{
    struct store *store = holder->txn->store;
    struct lock_entry *entry = holder->entry;
    if (entry->row == 0 && holder->modes >> (TABLE_LOCK_ROW_EXCLUSIVE + 1) != 0) {
        atomic_fetch_add(&store->strong_ended, 1); /* before anybody gets past it */
    }
    holder_delete(locks, holder);
    grant_queue(entry);
    entry_tidy(store, locks, entry);
}

void
locks__release(struct txn *txn, unsigned depth)
{
    unsigned count = atomic_load(&txn->fast_count);
    for (unsigned i = 0; i < count; i++) {
        if (txn->fast[i].depth >= depth) {
            atomic_store(&txn->fast[i].word, 0);
        }
    }
    if (depth == 0) {
        atomic_store(&txn->fast_count, 0);
    }
    change_holders(txn, depth, release_holder);
}

/* A holder joins the one of its entry at the outer depth, where the transaction is now. */
static void
move_holder_up(struct lock_table *locks, struct lock_holder *holder)
{
    struct lock_holder *outer = holder_find(holder->entry, holder->txn);
    if (outer != NULL) {
        outer->modes |= holder->modes;
        holder_delete(locks, holder);
    } else {
        holder->depth = holder->txn->depth;
    }
}

void
locks__move_up(struct txn *txn, unsigned depth)
{
    unsigned count = atomic_load(&txn->fast_count);
    for (unsigned i = 0; i < count; i++) {
        txn->fast[i].depth = MIN(txn->fast[i].depth, depth - 1);
    }
    ASSERT(txn->depth == depth - 1);
    change_holders(txn, depth, move_holder_up);
}

/* ---- who waits for whom ---- */

struct lock_request *
locks__awaited(const struct txn *txn)
{
    return txn->requests != NULL && !txn->requests->granted ? txn->requests : txn->arrival;
}

static void
visit_fast_holders(const struct lock_request *request, blocker_visit_fn visit, void *arg)
{
    struct txn *txn = request->txn;
    for (struct txn *it = atomic_load(&txn->store->txns.all); it != NULL; it = it->all_next) {
        mutex_lock(&it->shelf->mu);
        if (it != txn && txn__alive(it) &&
            (fast_modes(it, request->entry->table) & conflicts_of(request)) != 0) {
            visit(arg, it, false);
        }
        mutex_unlock(&it->shelf->mu);
    }
}

void
locks__visit_in_the_way(const struct lock_request *request, blocker_visit_fn visit, void *arg)
{
    if (request->entry->row == 0 && !weak(request->mode)) {
        visit_fast_holders(request, visit, arg);
    }
    LIST_EACH(it, &request->entry->holders)
    {
        const struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, entry_link);
        if (holder_conflicts(request, holder)) {
            visit(arg, holder->txn, (holder->modes & conflicts_of(request)) == 0);
        }
    }
    if (request == request->txn->arrival) {
        return;
    }
    for (struct list *it = request->entry->queue.next; it != &request->link; it = it->next) {
        const struct lock_request *other = LIST_ITEM(it, struct lock_request, link);
        if (request_conflicts(request, other)) {
            visit(arg, other->txn, true);
        }
    }
}

void
locks__let_pass(struct lock_request *request)
{
    struct txn *txn = request->txn;
    request->passes = true;
    if (request == txn->arrival) {
        txn->waits_for = NULL; /* it looks again for whom to wait */
        waiter_wake(txn->waiter);
    } else if (!holders_conflict(request)) {
        grant(request);
    }
}
