/* advisory.c: see advisory.h. A waiter takes its lock by itself once nothing is in its way.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "base/memory.h"
#include "sql/session/advisory_internal.h"
#include "sql/session/notice.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"

#include <stdio.h>

#define HOLDS_MAX 16384U /* of one session */
#define DEADLOCK_CHECK_NS INT64_C(1000000000)

void
advisory_locks_init(struct advisory_locks *locks, uint64_t seed)
{
    mutex_init(&locks->mu, LOCK_RANK_SESSIONS);
    names_init(&locks->locks);
    names_init(&locks->reserved_by_stamp);
    list_init(&locks->all);
    list_init(&locks->waiting);
    list_init(&locks->releasing);
    list_init(&locks->reserved);
    locks->stamp_count = hash_word(seed) >> 1;
}

void
advisory_locks_deinit(struct advisory_locks *locks)
{
    advisory__drop_reserved(locks);
    buf_deinit(&locks->offer.bytes);
    buf_deinit(&locks->forfeits);
    names_deinit(&locks->reserved_by_stamp);
    names_deinit(&locks->locks);
    mutex_deinit(&locks->mu);
}

void
advisory_owner_init(struct advisory_owner *owner, struct waiter *waiter, uint64_t session_no,
                    uint64_t node_id)
{
    owner->session_no = session_no;
    owner->node_id = node_id;
    list_init(&owner->of_session);
    list_init(&owner->of_transaction);
    owner->waiter = waiter;
}

/* ---- who waits for whom; the mutex is held ---- */
struct deadlock_walk {
    struct advisory_locks *locks;
    uint64_t mark;
    struct advisory_owner *pending;
};

static void
reach(struct deadlock_walk *walk, struct advisory_owner *owner)
{
    if (walk != NULL && owner->walk_mark != walk->mark) {
        owner->walk_mark = walk->mark;
        owner->walk_next = walk->pending;
        walk->pending = owner;
    }
}

/* Counts the sessions that keep a queued owner from its lock, and adds them to `walk` unless
 * that is NULL. A holder of the lock does not wait for the queue, which may be waiting for
 * it. */
static unsigned
visit_blockers(const struct advisory_owner *owner, struct deadlock_walk *walk)
{
    unsigned count = 0;
    bool is_holder = false;
    LIST_EACH(it, &owner->wanted->holds)
    {
        struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
        is_holder |= hold->owner == owner;
        if (hold->owner != owner && !(hold->shared && owner->wants_shared)) {
            count++;
            reach(walk, hold->owner);
        }
    }
    LIST_EACH(it, &owner->wanted->queue)
    {
        struct advisory_owner *other = LIST_ITEM(it, struct advisory_owner, queue_link);
        if (other == owner || is_holder || (walk == NULL && count > 0)) {
            break;
        }
        if (!(other->wants_shared && owner->wants_shared)) {
            count++;
            reach(walk, other);
        }
    }
    return count;
}

static void
reach_by_waiter(void *arg, const struct waiter *waiter)
{
    struct deadlock_walk *walk = arg;
    LIST_EACH(it, &walk->locks->waiting)
    {
        struct advisory_owner *owner = LIST_ITEM(it, struct advisory_owner, waiting_link);
        if (owner->waiter == waiter) {
            reach(walk, owner);
        }
    }
}

static bool
find_deadlock(struct advisory_locks *locks, struct store *store,
              const struct advisory_owner *owner)
{
    struct deadlock_walk walk = {.locks = locks, .mark = ++locks->walk_count};
    (void)visit_blockers(owner, &walk);
    while (walk.pending != NULL) {
        const struct advisory_owner *next = walk.pending;
        walk.pending = next->walk_next;
        if (next->wanted != NULL) {
            (void)visit_blockers(next, &walk);
        } else if (next->waiter != NULL) {
            locks_visit_awaited(store, next->waiter, reach_by_waiter, &walk);
        }
    }
    return owner->walk_mark == walk.mark;
}

static bool
waits_for_turn_only(const struct advisory_owner *owner)
{
    LIST_EACH(it, &owner->wanted->holds)
    {
        struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
        if (hold->owner != owner && !(hold->shared && owner->wants_shared)) {
            return false;
        }
    }
    return true;
}

/* As in PostgreSQL, a cycle is no deadlock if one of its sessions only waits for its turn: that
 * session goes to the front of the queue. False: there is none. */
static bool
let_one_pass(struct advisory_locks *locks, struct store *store)
{
    LIST_EACH(it, &locks->waiting)
    {
        struct advisory_owner *owner = LIST_ITEM(it, struct advisory_owner, waiting_link);
        if (waits_for_turn_only(owner) && find_deadlock(locks, store, owner)) {
            list_remove(&owner->queue_link);
            list_push_front(&owner->wanted->queue, &owner->queue_link);
            waiter_wake(owner->waiter);
            return true;
        }
    }
    return false;
}

/* ---- locks and holds; the mutex is held ---- */
struct advisory_lock *
advisory__find_or_add_lock(struct advisory_locks *locks, uint32_t database,
                           const struct advisory_request *request)
{
    char key[KEY_TEXT_BYTES];
    snprintf(key, sizeof(key), "%x:%d:%llx", database, request->is_pair,
             (unsigned long long)request->key);
    struct named *named = names_find(&locks->locks, key);
    if (named != NULL) {
        return CONTAINER_OF(named, struct advisory_lock, named);
    }
    struct advisory_lock *lock = memory_zalloc_anyway(sizeof(*lock));
    lock->named.name = memcpy(lock->key, key, sizeof(key));
    lock->database = database;
    lock->request = *request;
    list_push_back(&locks->all, &lock->link);
    list_init(&lock->holds);
    list_init(&lock->queue);
    names_add(&locks->locks, &lock->named);
    return lock;
}

/* After a change: wakes the waiters that can go on, and frees a lock that nobody uses. */
static void
settle(struct advisory_locks *locks, struct advisory_lock *lock)
{
    LIST_EACH(it, &lock->queue)
    {
        struct advisory_owner *owner = LIST_ITEM(it, struct advisory_owner, queue_link);
        if (visit_blockers(owner, NULL) == 0) {
            atomic_store(&owner->is_blocked, false);
            waiter_wake(owner->waiter);
        }
    }
    if (list_empty(&lock->holds) && list_empty(&lock->queue)) {
        names_remove(&locks->locks, &lock->named);
        list_remove(&lock->link);
        memory_free(lock);
    }
}

static struct advisory_hold *
find_hold(struct advisory_lock *lock, const struct advisory_owner *owner,
          const struct advisory_request *request)
{
    LIST_EACH(it, &lock->holds)
    {
        struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
        if (hold->owner == owner && hold->shared == request->shared &&
            hold->of_transaction == request->of_transaction) {
            return hold;
        }
    }
    return NULL;
}

struct advisory_hold *
advisory__find_or_add_hold(struct advisory_lock *lock, struct advisory_owner *owner,
                           const struct advisory_request *request)
{
    struct advisory_hold *hold = find_hold(lock, owner, request);
    if (hold == NULL) {
        hold = memory_zalloc_anyway(sizeof(*hold));
        *hold = (struct advisory_hold){.lock = lock,
                                       .owner = owner,
                                       .shared = request->shared,
                                       .of_transaction = request->of_transaction};
        list_push_back(&lock->holds, &hold->lock_link);
        list_push_back(request->of_transaction ? &owner->of_transaction : &owner->of_session,
                       &hold->owner_link);
        atomic_fetch_add(&owner->hold_count, 1);
    }
    return hold;
}

/* After each change of the holds that outlast transactions. */
static void
renew_stamp(struct advisory_locks *locks, struct advisory_owner *owner)
{
    atomic_store(&owner->stamp, list_empty(&owner->of_session) ? 0 : ++locks->stamp_count);
    atomic_store(&owner->unit_has_changed, true);
}

static void
add_hold(struct sql_session *session, struct advisory_lock *lock,
         const struct advisory_request *request)
{
    const struct savepoint *savepoint = session->transaction.savepoints;
    if (list_empty(&session->advisory.of_transaction)) {
        session->advisory.transaction_term = session->engine->advisory.term;
    }
    if (list_empty(&session->advisory.of_session)) {
        session->advisory.session_term = session->engine->advisory.term;
    }
    struct advisory_hold *hold = advisory__find_or_add_hold(lock, &session->advisory, request);
    advisory__note_grant(&session->engine->advisory, lock, request->shared);
    if (hold->count++ == 0 && savepoint != NULL) {
        hold->savepoint = savepoint->number;
    }
    if (!request->of_transaction) {
        renew_stamp(&session->engine->advisory, &session->advisory);
    }
}

static void
delete_hold(struct advisory_hold *hold)
{
    list_remove(&hold->lock_link);
    list_remove(&hold->owner_link);
    atomic_fetch_sub(&hold->owner->hold_count, 1);
    memory_free(hold);
}

void
advisory__delete_holds(struct advisory_locks *locks, struct list *holds, uint64_t savepoint)
{
    LIST_EACH(it, holds)
    {
        struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, owner_link);
        struct advisory_lock *lock = hold->lock;
        if (hold->savepoint >= savepoint) {
            delete_hold(hold);
            settle(locks, lock);
        }
    }
}

/* ---- taking and releasing ---- */
static enum status
refuse_as_replica(struct sql_context *cx, const char *verb)
{
    return diag_fail(cx->diag, STATUS_NOT_LEADER, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
                     "cannot %s an advisory lock: this node is not the primary", verb);
}

/* The mutex is held, so a node that steps down later sees a hold that is added now. A unit that
 * was named in an earlier term can commit nothing, and could not run anew with a new lock. */
static enum status
check_role(struct sql_context *cx)
{
    const struct sql_session *session = cx->session;
    return session__in_recovery(cx) || sql_locks_are_away(session) ||
                   (session->write_receipt != NULL &&
                    cx->engine->advisory.term > session->receipt_term)
               ? refuse_as_replica(cx, "take")
               : STATUS_OK;
}

/* A wait for a row may close a cycle later, which storage cannot see. So the sleep ends from
 * time to time, and the caller looks again. */
static enum status
sleep_until(struct sql_context *cx, int64_t deadline_ns)
{
    int64_t check_ns = clock_monotonic_ns(cx->engine->options.env->clock) + DEADLOCK_CHECK_NS;
    bool checks = deadline_ns == WAIT_FOREVER || check_ns < deadline_ns;
    enum status status = waiter_wait(cx->session->waiter, checks ? check_ns : deadline_ns);
    switch (status) {
    case STATUS_OK:
        return STATUS_OK;
    case STATUS_TIMEOUT:
        return checks ? STATUS_OK
                      : diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_LOCK_NOT_AVAILABLE,
                                  "canceling statement due to lock timeout");
    case STATUS_CANCELLED:
        return waiter_report_cancel(cx->session->waiter, cx->diag);
    default:
        return diag_fail(cx->diag, status, SQLSTATE_OUT_OF_MEMORY,
                         "no thread is left to wait for a lock");
    }
}

/* The mutex is held before and after it. */
static enum status
sleep_unlocked(struct sql_context *cx, int64_t deadline_ns)
{
    struct advisory_locks *locks = &cx->engine->advisory;
    struct advisory_owner *owner = &cx->session->advisory;
    waiter_arm(owner->waiter);
    atomic_store(&owner->is_blocked, true);
    mutex_unlock(&locks->mu);
    const enum status status = sleep_until(cx, deadline_ns);
    mutex_lock(&locks->mu);
    atomic_store(&owner->is_blocked, false);
    return status;
}

static enum status
acquire(struct sql_context *cx, const struct advisory_request *request, bool *done_out)
{
    struct advisory_locks *locks = &cx->engine->advisory;
    struct advisory_owner *owner = &cx->session->advisory;
    int64_t timeout_ns = cx->session->settings.lock_timeout_ns;
    int64_t deadline_ns = timeout_ns == 0
                              ? WAIT_FOREVER
                              : clock_monotonic_ns(cx->engine->options.env->clock) + timeout_ns;
    mutex_lock(&locks->mu);
    enum status status = check_role(cx);
    struct advisory_lock *lock = owner->wanted =
        advisory__find_or_add_lock(locks, cx->database_id, request);
    owner->wants_shared = request->shared;
    owner->wanted_since_us = clock_wall_us(cx->engine->options.env->clock);
    list_push_back(&lock->queue, &owner->queue_link);
    list_push_back(&locks->waiting, &owner->waiting_link);
    while (status == STATUS_OK) {
        if (!locks->is_frozen) {
            advisory__drop_own_reservation(locks, owner, lock);
        }
        if (!locks->is_frozen && advisory__owes_forfeits(locks, lock)) {
            status = advisory__log_forfeits(cx);
            status = status == STATUS_OK ? check_role(cx) : status;
            continue;
        }
        if (!locks->is_frozen &&
            (request->verb != ADVISORY_LOCK || visit_blockers(owner, NULL) == 0)) {
            break;
        }
        if (!locks->is_frozen && find_deadlock(locks, cx->store, owner)) {
            if (let_one_pass(locks, cx->store)) {
                continue;
            }
            status = diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_DEADLOCK_DETECTED,
                               "deadlock detected");
            break;
        }
        status = sleep_unlocked(cx, deadline_ns);
        status = status == STATUS_OK ? check_role(cx) : status;
    }
    *done_out = status == STATUS_OK && visit_blockers(owner, NULL) == 0;
    if (*done_out) {
        add_hold(cx->session, lock, request);
    }
    list_remove(&owner->queue_link);
    list_remove(&owner->waiting_link);
    owner->wanted = NULL;
    settle(locks, lock);
    mutex_unlock(&locks->mu);
    return status;
}

/* The next primary reserves a session's locks under their stamp at the freeze. A release would
 * change that stamp, and so lose the other locks. The mutex is held. */
static enum status
await_release(struct sql_context *cx)
{
    struct advisory_locks *locks = &cx->engine->advisory;
    struct advisory_owner *owner = &cx->session->advisory;
    enum status status = STATUS_OK;
    list_push_back(&locks->releasing, &owner->waiting_link);
    while (status == STATUS_OK && locks->is_frozen && !list_empty(&owner->of_session)) {
        status = sleep_unlocked(cx, WAIT_FOREVER);
    }
    list_remove(&owner->waiting_link);
    return status == STATUS_OK && sql_locks_are_away(cx->session)
               ? refuse_as_replica(cx, "release")
               : status;
}

/* *was_held_out is false if the session does not hold the lock in this way. */
static enum status
release(struct sql_context *cx, const struct advisory_request *request, bool *was_held_out)
{
    struct advisory_locks *locks = &cx->engine->advisory;
    struct advisory_owner *owner = &cx->session->advisory;
    mutex_lock(&locks->mu);
    const enum status status = await_release(cx);
    struct advisory_lock *lock = advisory__find_or_add_lock(locks, cx->database_id, request);
    struct advisory_hold *hold = status == STATUS_OK ? find_hold(lock, owner, request) : NULL;
    *was_held_out = hold != NULL;
    if (hold != NULL) {
        if (--hold->count == 0) {
            advisory__note_release(locks, hold);
            delete_hold(hold);
        }
        renew_stamp(locks, owner);
    }
    settle(locks, lock);
    mutex_unlock(&locks->mu);
    return status;
}

void
advisory_release_since(struct sql_session *session, uint64_t savepoint)
{
    struct advisory_locks *locks = &session->engine->advisory;
    struct advisory_owner *owner = &session->advisory;
    if (!list_empty(&owner->of_transaction)) {
        mutex_lock(&locks->mu);
        LIST_EACH(it, &owner->of_transaction)
        {
            const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, owner_link);
            if (hold->savepoint >= savepoint) {
                advisory__note_release(locks, hold);
            }
        }
        advisory__delete_holds(locks, &owner->of_transaction, savepoint);
        mutex_unlock(&locks->mu);
    }
    owner->traced_us = savepoint == 0 ? 0 : owner->traced_us;
}

void
advisory_expect_end(struct sql_session *session)
{
    session->advisory.traced_us = 0;
}

enum status
advisory_check_transaction(struct sql_session *session, struct diag *diag)
{
    struct advisory_locks *locks = &session->engine->advisory;
    bool is_lost = sql_locks_are_away(session) && session->transaction.block == BLOCK_OPEN &&
                   session->transaction.has_read && !advisory_locks_are_safe(session);
    if (!list_empty(&session->advisory.of_transaction)) {
        mutex_lock(&locks->mu);
        is_lost |= session->advisory.transaction_term != locks->term;
        mutex_unlock(&locks->mu);
    }
    return is_lost ? diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                               "could not finish the transaction: the primary has changed")
                   : STATUS_OK;
}

bool
sql_block_has_locks(const struct sql_session *session)
{
    return !list_empty(&session->advisory.of_transaction);
}

enum status
advisory_confirm_block(struct sql_session *session, struct diag *diag)
{
    const struct sql_options *options = &session->engine->options;
    const uint64_t term = session->advisory.transaction_term;
    if (!sql_block_has_locks(session) || term == 0 || options->host->confirm_term == NULL) {
        return STATUS_OK;
    }
    return options->host->confirm_term(options->host_arg, session->waiter, term, diag);
}

/* The mutex is held. */
static void
release_session_holds(struct advisory_locks *locks, struct advisory_owner *owner)
{
    LIST_EACH(it, &owner->of_session)
    {
        advisory__note_release(locks, LIST_ITEM(it, struct advisory_hold, owner_link));
    }
    advisory__delete_holds(locks, &owner->of_session, 0);
    renew_stamp(locks, owner);
    atomic_store(&owner->is_away, false);
}

void
advisory_release_session(struct sql_session *session)
{
    struct advisory_locks *locks = &session->engine->advisory;
    if (sql_lock_stamp(session) != 0) {
        atomic_store(&session->advisory.discarded_stamp, sql_lock_stamp(session));
        mutex_lock(&locks->mu);
        release_session_holds(locks, &session->advisory);
        mutex_unlock(&locks->mu);
    }
}

/* A call that has succeeded in the earlier run. The session's own locks are as the block has
 * left them, so its calls for those change nothing. But the statements before an unlock have
 * just run without their lock, which is harmless only if nobody has had it. */
static enum status
repeat(struct sql_context *cx, const struct advisory_request *request, uint64_t term)
{
    struct advisory_locks *locks = &cx->engine->advisory;
    if (!request->of_transaction && request->verb != ADVISORY_UNLOCK) {
        return STATUS_OK;
    }
    mutex_lock(&locks->mu);
    struct advisory_lock *lock = advisory__find_or_add_lock(locks, cx->database_id, request);
    enum status status = check_role(cx);
    if (status == STATUS_OK && !advisory__vouch(cx->session, lock, request->shared,
                                                request->of_transaction ? term : 0)) {
        status = trace_refuse(cx->diag, "Another session may have held its advisory lock.");
    }
    if (status == STATUS_OK && request->of_transaction) {
        add_hold(cx->session, lock, request);
    }
    settle(locks, lock);
    mutex_unlock(&locks->mu);
    return status;
}

static enum status
repeat_releases(struct sql_context *cx)
{
    for (struct advisory_request hold; trace_recall_release(cx, &hold);) {
        TRY(repeat(cx, &hold, 0));
    }
    return STATUS_OK;
}

static enum status
release_all(struct sql_context *cx)
{
    struct advisory_locks *locks = &cx->engine->advisory;
    if (sql_lock_stamp(cx->session) == 0) {
        return STATUS_OK;
    }
    mutex_lock(&locks->mu);
    const enum status status = await_release(cx);
    if (status != STATUS_OK) {
        mutex_unlock(&locks->mu);
        return status;
    }
    LIST_EACH(it, &cx->session->advisory.of_session)
    {
        const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, owner_link);
        trace_release(cx, &(struct advisory_request){.verb = ADVISORY_UNLOCK,
                                                     .key = hold->lock->request.key,
                                                     .is_pair = hold->lock->request.is_pair,
                                                     .shared = hold->shared});
    }
    release_session_holds(locks, &cx->session->advisory);
    mutex_unlock(&locks->mu);
    return STATUS_OK;
}

static enum status
run_first(struct sql_context *cx, const struct advisory_request *request, bool *done_out)
{
    struct sql_session *session = cx->session;
    if (request->verb == ADVISORY_UNLOCK_ALL) {
        return release_all(cx);
    }
    if (request->verb == ADVISORY_UNLOCK) {
        return release(cx, request, done_out);
    }
    if (atomic_load(&session->advisory.hold_count) >= HOLDS_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY,
                         "a session can hold at most %u advisory locks", HOLDS_MAX);
    }
    return acquire(cx, request, done_out);
}

enum status
advisory_run(struct sql_context *cx, const struct advisory_request *request, bool *done_out)
{
    struct sql_session *session = cx->session;
    uint64_t term = 0;
    *done_out = true;
    if (trace_follows(&session->trace)) {
        TRY(request->verb == ADVISORY_UNLOCK_ALL ? repeat_releases(cx) : STATUS_OK);
        TRY(trace_recall_lock(cx, request, done_out, &term));
        TRY(*done_out ? repeat(cx, request, term) : STATUS_OK);
    } else {
        TRY(run_first(cx, request, done_out));
        term = session->advisory.transaction_term;
    }
    if (trace_lock(cx, request, *done_out, term) && *done_out && request->of_transaction) {
        session->advisory.traced_us = session->cx.txn_start_us;
    }
    if (request->verb == ADVISORY_UNLOCK && !*done_out && session->sink != NULL) {
        session_notice(session, session->sink, "WARNING", SQLSTATE_WARNING,
                       "you don't own a lock of type %s",
                       request->shared ? "ShareLock" : "ExclusiveLock");
    }
    return STATUS_OK;
}

/* ---- for sql/monitor.h ---- */
static struct lock_report
report_of(const struct advisory_lock *lock, const struct advisory_owner *owner, bool shared)
{
    return (struct lock_report){.owner = owner->session_no,
                                .kind = lock->request.is_pair ? LOCK_OF_KEY_PAIR : LOCK_OF_KEY,
                                .number = lock->request.key,
                                .mode = shared ? TABLE_LOCK_SHARE : TABLE_LOCK_EXCLUSIVE};
}

static void
list_wait(struct advisory_locks *locks, const struct advisory_owner *owner,
          struct buf *reports_out)
{
    struct lock_report report = report_of(owner->wanted, owner, owner->wants_shared);
    struct deadlock_walk walk = {.locks = locks, .mark = ++locks->walk_count};
    (void)visit_blockers(owner, &walk);
    report.waits_since_us = owner->wanted_since_us;
    for (const struct advisory_owner *it = walk.pending; it != NULL; it = it->walk_next) {
        report.blocker = it->session_no;
        buf_append(reports_out, &report, sizeof(report));
    }
}

void
advisory_list(struct advisory_locks *locks, struct buf *reports_out)
{
    mutex_lock(&locks->mu);
    LIST_EACH(link, &locks->all)
    {
        const struct advisory_lock *lock = LIST_ITEM(link, struct advisory_lock, link);
        LIST_EACH(it, &lock->holds)
        {
            const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
            struct lock_report report = report_of(lock, hold->owner, hold->shared);
            report.granted = true;
            buf_append(reports_out, &report, sizeof(report));
        }
    }
    LIST_EACH(it, &locks->waiting)
    {
        list_wait(locks, LIST_ITEM(it, struct advisory_owner, waiting_link), reports_out);
    }
    mutex_unlock(&locks->mu);
}

void
advisory_count_waiting(struct advisory_locks *locks, struct lock_counts *counts_io)
{
    mutex_lock(&locks->mu);
    LIST_EACH(it, &locks->waiting)
    {
        lock_counts_add_waiter(
            counts_io, LIST_ITEM(it, struct advisory_owner, waiting_link)->wanted_since_us);
    }
    mutex_unlock(&locks->mu);
}
