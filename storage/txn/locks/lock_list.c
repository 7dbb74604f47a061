/* lock_list.c: see lock_list.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/locks/lock_list.h"
#include "storage/store_shared.h"
#include "storage/txn/locks/lock_entry.h"
#include "storage/txn/locks/txn_locks.h"
#include "storage/txn/txn_id.h"
#include "storage/txn/txn_state.h"

/* It exists under locks__freeze(). */
struct listing {
    struct buf *reports;
    struct lock_report report; /* the next one */
};

static void
add(struct listing *listing)
{
    buf_append(listing->reports, &listing->report, sizeof(listing->report));
}

static void
add_blocker(void *arg, struct txn *blocker, bool by_turn)
{
    UNUSED(by_turn);
    struct listing *listing = arg;
    listing->report.blocker = blocker->owner;
    add(listing);
}

static void
add_modes(struct listing *listing, uint32_t table, unsigned modes)
{
    listing->report.table = table;
    for (unsigned mode = TABLE_LOCK_ACCESS_SHARE; mode <= TABLE_LOCK_ACCESS_EXCLUSIVE; mode++) {
        if ((modes >> mode & 1) != 0) {
            listing->report.mode = (enum table_lock_mode)mode;
            add(listing);
        }
    }
}

static void
list_held(struct listing *listing, struct txn *txn)
{
    if (txn->in_running && txn_show_id(txn, atomic_load(&txn->rank))) {
        listing->report = (struct lock_report){.owner = txn->owner,
                                               .kind = LOCK_OF_TRANSACTION,
                                               .number = txn_id(txn),
                                               .mode = TABLE_LOCK_EXCLUSIVE,
                                               .granted = true};
        add(listing);
    }
    listing->report = (struct lock_report){
        .owner = txn->owner, .kind = LOCK_OF_TABLE, .granted = true, .is_fast = true};
    for (unsigned i = 0, count = atomic_load(&txn->fast_count); i < count; i++) {
        uint64_t word = atomic_load(&txn->fast[i].word);
        add_modes(listing, (uint32_t)(word >> 8), (unsigned)(word & 0xff) << 1);
    }
    listing->report.is_fast = false;
    LIST_EACH(it, &txn->table_locks)
    {
        const struct lock_holder *holder = LIST_ITEM(it, struct lock_holder, txn_link);
        add_modes(listing, holder->entry->table, holder->modes);
    }
}

static void
list_wait(struct listing *listing, struct txn *txn)
{
    static const enum table_lock_mode shown_for_row[] = {
        [ROW_LOCK_KEY_SHARE] = TABLE_LOCK_ACCESS_SHARE,
        [ROW_LOCK_SHARE] = TABLE_LOCK_ROW_SHARE,
        [ROW_LOCK_NO_KEY_UPDATE] = TABLE_LOCK_EXCLUSIVE,
        [ROW_LOCK_UPDATE] = TABLE_LOCK_ACCESS_EXCLUSIVE};
    const struct lock_request *request = locks__awaited(txn);
    struct lock_report *report = &listing->report;
    *report = (struct lock_report){.owner = txn->owner, .waits_since_us = txn->sleeps_since_us};
    if (request != NULL) {
        bool of_row = request->entry->row != 0;
        report->kind = of_row ? LOCK_OF_ROW : LOCK_OF_TABLE;
        report->table = request->entry->table;
        report->number = request->entry->row;
        report->mode =
            of_row ? shown_for_row[request->mode] : (enum table_lock_mode)request->mode;
        locks__visit_in_the_way(request, add_blocker, listing);
    } else if (txn->waits_for != NULL) {
        report->kind = LOCK_OF_TRANSACTION; /* a gentle lock awaits some that have no xid */
        report->number = txn->waits_for->in_running ? txn_id(txn->waits_for) : 0;
        report->mode = TABLE_LOCK_SHARE;
        add_blocker(listing, txn->waits_for, false);
    }
}

void
locks_list(struct store *store, struct buf *reports_out)
{
    struct listing listing = {.reports = reports_out};
    locks__freeze(store);
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL; txn = txn->all_next) {
        mutex_lock(&txn->shelf->mu); /* so that the locks are those of the owner shown */
        const bool is_alive = txn__alive(txn);
        if (is_alive) {
            list_held(&listing, txn);
        }
        mutex_unlock(&txn->shelf->mu);
        if (is_alive && txn->sleeps) {
            list_wait(&listing, txn);
        }
    }
    locks__thaw(store);
}

/* blocker_visit_fn */
static void
strike_off(void *sought, struct txn *blocker, bool by_turn)
{
    UNUSED(by_turn);
    if (*(const struct txn **)sought == blocker) {
        *(const struct txn **)sought = NULL;
    }
}

bool
locks_keep_waiting(const struct txn *holder)
{
    struct store *store = holder->store;
    const struct txn *sought = holder;
    locks__freeze(store);
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL; txn = txn->all_next) {
        if (!txn__alive(txn) || !txn->sleeps) {
            continue;
        }
        const struct lock_request *request = locks__awaited(txn);
        if (request != NULL) {
            locks__visit_in_the_way(request, strike_off, &sought);
        } else if (txn->waits_for != NULL) {
            strike_off(&sought, txn->waits_for, false);
        }
    }
    locks__thaw(store);
    return sought == NULL;
}

struct lock_counts
locks_count(struct store *store)
{
    struct lock_counts counts = {0};
    locks__freeze(store);
    counts.held = store->table_locks.held_count + row_locks_held(store->row_locks);
    for (struct txn *txn = atomic_load(&store->txns.all); txn != NULL; txn = txn->all_next) {
        if (txn->sleeps) {
            lock_counts_add_waiter(&counts, txn->sleeps_since_us);
        }
        for (unsigned i = 0, count = atomic_load(&txn->fast_count); i < count; i++) {
            counts.held += atomic_load(&txn->fast[i].word) != 0;
        }
    }
    locks__thaw(store);
    return counts;
}
