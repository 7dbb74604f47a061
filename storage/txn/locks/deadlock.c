/* deadlock.c: the search for cycles of waits.
 *
 * A cycle closes with the last sleeper that joins it, so each looks once, before it sleeps: is
 * it reachable from itself? Edges: the transaction whose end it sleeps for; the holders of what
 * it asks for, and those in front of it whose mode conflicts. All lock mutexes are held, so
 * nothing moves. Looking and joining are one step (`sleeps`): of two that close a cycle at once
 * the second finds it, and the first, whose edges it followed, gets its lock.
 *
 * An edge by the order of a queue alone is no reason to fail anybody. As in PostgreSQL, its
 * waiter is let pass: from then on it waits only for the holders.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/locks/lock_entry.h"
#include "storage/txn/locks/txn_locks.h"
#include "storage/txn/txn_state.h"

struct walk {
    uint64_t mark;
    struct txn *start, *first, **tail;
    struct txn *from; /* whose edges are being followed */
    struct txn *last; /* waits for `start` and closes the cycle; NULL: there is none */
    bool last_by_turn;
    bool skips_turns; /* follows no edge by the order of a queue */
};

/* blocker_visit_fn */
static void
walk_to(void *arg, struct txn *txn, bool by_turn)
{
    struct walk *walk = arg;
    if (!txn__alive(txn) || (by_turn && walk->skips_turns)) {
        return;
    }
    if (txn == walk->start && walk->last == NULL) {
        walk->last = walk->from;
        walk->last_by_turn = by_turn;
    } else if (txn != walk->start && txn->walk_mark != walk->mark) {
        txn->walk_mark = walk->mark;
        txn->walk_from = walk->from;
        txn->walk_by_turn = by_turn;
        txn->walk_next = NULL;
        *walk->tail = txn;
        walk->tail = &txn->walk_next;
    }
}

/* An arriving request sleeps for one of its blockers at a time. That sleep alone fails nobody,
 * because the request can be woken to look again. */
static void
walk_edges(struct walk *walk, struct txn *txn)
{
    const struct lock_request *request = locks__awaited(txn);
    walk->from = txn;
    if (request != NULL) {
        locks__visit_in_the_way(request, walk_to, walk);
    }
    if (txn->waits_for != NULL) {
        walk_to(walk, txn->waits_for, txn->arrival != NULL);
    }
}

static bool
find_cycle(struct txn *txn, bool skips_turns, struct walk *walk)
{
    *walk = (struct walk){
        .mark = ++txn->store->deadlock_walks, .start = txn, .skips_turns = skips_turns};
    walk->tail = &walk->first;
    walk_edges(walk, txn);
    for (struct txn *it = walk->first; it != NULL && walk->last == NULL; it = it->walk_next) {
        if (it->sleeps) {
            walk_edges(walk, it);
        }
    }
    return walk->last != NULL;
}

/* Of the cycle's members that wait for their turn, lets one pass: preferably one that then gets
 * its lock at once. That only takes edges away, so no other cycle can come of it. */
static void
let_pass(const struct walk *walk)
{
    struct lock_request *chosen = NULL;
    bool by_turn = walk->last_by_turn;
    for (struct txn *it = walk->last;; by_turn = it->walk_by_turn, it = it->walk_from) {
        if (by_turn) {
            chosen = locks__awaited(it);
            struct lock_request passing = *chosen;
            passing.passes = true;
            if (!locks__is_blocked(&passing)) {
                break;
            }
        }
        if (it == walk->start) {
            break;
        }
    }
    ASSERT(chosen != NULL);
    locks__let_pass(chosen);
}

static void
note_winner(struct txn *loser, struct txn *winner)
{
    loser->winner = winner;
    loser->winner_life_no = winner->life_no;
}

/* Fails the request of another one of the cycle that gives way. One that stands in no queue is
 * only woken: it sleeps anew, and so closes the cycle itself. False: there is none, or the one
 * that looks gives way itself. */
static bool
turn_away(const struct walk *walk)
{
    if (walk->start->gives_way) {
        return false;
    }
    for (struct txn *it = walk->last; it != walk->start; it = it->walk_from) {
        if (it->gives_way || (walk->start->prevails && it->requests != NULL)) {
            if (it->requests != NULL) {
                it->requests->is_turned_away = true;
            }
            note_winner(it, it->walk_from);
            it->sleeps = false;
            waiter_wake(it->waiter);
            return true;
        }
    }
    return false;
}

enum status
deadlock_report(struct diag *diag)
{
    return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DEADLOCK_DETECTED, "deadlock detected");
}

enum status
deadlock_check(struct txn *txn, struct diag *diag)
{
    struct store *store = txn->store;
    locks__freeze(store);
    struct walk walk;
    const bool has_cycle = find_cycle(txn, false, &walk);
    bool found = has_cycle && find_cycle(txn, true, &walk);
    while (found && turn_away(&walk)) {
        found = find_cycle(txn, true, &walk);
    }
    while (has_cycle && !found && find_cycle(txn, false, &walk)) {
        let_pass(&walk);
    }
    if (found) {
        note_winner(txn, walk.last);
    }
    txn->sleeps = !found;
    txn->sleeps_since_us = clock_wall_us(store->env->clock);
    locks__thaw(store);
    return found ? deadlock_report(diag) : STATUS_OK;
}

void
locks_visit_awaited(struct store *store, const struct waiter *waiter,
                    void (*visit)(void *arg, const struct waiter *awaited), void *arg)
{
    locks__freeze(store);
    struct txn *txn = atomic_load(&store->txns.all);
    while (txn != NULL && !(txn->sleeps && txn->waiter == waiter)) {
        txn = txn->all_next;
    }
    struct walk walk = {0};
    if (txn != NULL) {
        (void)find_cycle(txn, false, &walk);
    }
    for (const struct txn *it = walk.first; it != NULL; it = it->walk_next) {
        mutex_lock(&it->shelf->mu); /* or the waiter might go with its session */
        visit(arg, it->waiter);
        mutex_unlock(&it->shelf->mu);
    }
    locks__thaw(store);
}
