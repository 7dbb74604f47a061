/* wait.c: see wait.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"
#include "base/errors.h"
#include "base/memory.h"
#include "base/progress.h"

#include <stdatomic.h>
#include <string.h>

static _Thread_local struct waiter *current;
static _Thread_local struct bounded_work *bounded; /* then `current` is NULL */

void
waiter_init(struct waiter *waiter)
{
    memset(waiter, 0, sizeof(*waiter));
    mutex_init(&waiter->mu, LOCK_RANK_WAITER);
    cond_init(&waiter->changed);
    waiter->limit_ns = WAIT_FOREVER;
}

void
waiter_deinit(struct waiter *waiter)
{
    cond_deinit(&waiter->changed);
    mutex_deinit(&waiter->mu);
}

void
waiter_arm(struct waiter *waiter)
{
    mutex_lock(&waiter->mu);
    waiter->woken = false;
    mutex_unlock(&waiter->mu);
}

static bool
settled(struct waiter *waiter)
{
    return waiter->woken || atomic_load(&waiter->cancelled) != CANCEL_NONE;
}

enum status
waiter_wait(struct waiter *waiter, int64_t deadline_ns)
{
    mutex_lock(&waiter->mu);
    bool ready = settled(waiter);
    mutex_unlock(&waiter->mu);
    if (!ready && waiter->about_to_sleep != NULL) {
        waiter->about_to_sleep(waiter);
    }
    if (!ready && waiter->about_to_block != NULL) {
        TRY(waiter->about_to_block(waiter));
    }
    mutex_lock(&waiter->mu);
    int64_t until_ns = MIN(deadline_ns, waiter->limit_ns);
    bool in_time = true;
    atomic_store_explicit(&waiter->sleeps, true, memory_order_relaxed);
    while (!settled(waiter) && in_time) {
        if (until_ns == WAIT_FOREVER) {
            cond_wait(&waiter->changed, &waiter->mu);
        } else {
            in_time = cond_wait_until(&waiter->changed, &waiter->mu, until_ns);
        }
    }
    atomic_store_explicit(&waiter->sleeps, false, memory_order_relaxed);
    if (!settled(waiter) && waiter->limit_ns <= deadline_ns) {
        atomic_store(&waiter->cancelled, CANCEL_TIMEOUT);
    }
    enum status status = waiter->woken              ? STATUS_OK
                         : waiter_cancelled(waiter) ? STATUS_CANCELLED
                                                    : STATUS_TIMEOUT;
    waiter->woken = false;
    mutex_unlock(&waiter->mu);
    return status;
}

enum status
waiter_wait_woken(struct waiter *waiter)
{
    mutex_lock(&waiter->mu);
    bool ready = waiter->woken;
    mutex_unlock(&waiter->mu);
    if (!ready && waiter->about_to_block != NULL) {
        TRY(waiter->about_to_block(waiter));
    }
    mutex_lock(&waiter->mu);
    while (!waiter->woken) {
        cond_wait(&waiter->changed, &waiter->mu);
    }
    waiter->woken = false;
    mutex_unlock(&waiter->mu);
    return STATUS_OK;
}

void
waiter_wake(struct waiter *waiter)
{
    mutex_lock(&waiter->mu);
    waiter->woken = true;
    cond_signal(&waiter->changed);
    mutex_unlock(&waiter->mu);
}

void
waiter_cancel(struct waiter *waiter)
{
    waiter_cancel_for(waiter, CANCEL_NODE);
}

void
waiter_cancel_for(struct waiter *waiter, enum cancel_reason reason)
{
    mutex_lock(&waiter->mu);
    atomic_fetch_add(&waiter->request_count, reason == CANCEL_USER);
    if (waiter->defers && reason != CANCEL_SHUTDOWN) {
        waiter->owed = MAX(waiter->owed, reason);
    } else if (atomic_load(&waiter->cancelled) < (int)reason) {
        atomic_store(&waiter->cancelled, (int)reason);
    }
    cond_signal(&waiter->changed);
    mutex_unlock(&waiter->mu);
}

bool
waiter_defer_cancels(struct waiter *waiter, bool defers)
{
    mutex_lock(&waiter->mu);
    const bool deferred = waiter->defers;
    const enum cancel_reason pending = (enum cancel_reason)atomic_load(&waiter->cancelled);
    waiter->defers = defers;
    if (defers && pending != CANCEL_SHUTDOWN) {
        waiter->owed = MAX(waiter->owed, pending);
        atomic_store(&waiter->cancelled, CANCEL_NONE);
    }
    mutex_unlock(&waiter->mu);
    return deferred;
}

void
waiter_owe_cancel(struct waiter *waiter, enum cancel_reason reason)
{
    mutex_lock(&waiter->mu);
    waiter->owed = MAX(waiter->owed, reason);
    mutex_unlock(&waiter->mu);
}

void
waiter_pay_cancel(struct waiter *waiter)
{
    if (!waiter->defers && UNLIKELY(waiter->owed != CANCEL_NONE)) {
        waiter_cancel_for(waiter, waiter->owed);
        waiter->owed = CANCEL_NONE;
    }
}

enum cancel_reason
waiter_forgive_cancel(struct waiter *waiter)
{
    ASSERT(!waiter->defers);
    const enum cancel_reason reason = waiter->owed;
    waiter->owed = CANCEL_NONE;
    return reason;
}

void
waiter_cancel_current(enum cancel_reason reason)
{
    if (current != NULL) {
        waiter_cancel_for(current, reason);
    }
}

void
waiter_reset_cancel(struct waiter *waiter)
{
    waiter->checks = 0;
    if (waiter_cancelled(waiter)) {
        mutex_lock(&waiter->mu);
        if (atomic_load(&waiter->cancelled) != CANCEL_SHUTDOWN) {
            atomic_store(&waiter->cancelled, CANCEL_NONE);
        }
        mutex_unlock(&waiter->mu);
    }
}

enum cancel_reason
waiter_catch_cancel(struct waiter *waiter)
{
    mutex_lock(&waiter->mu);
    const enum cancel_reason reason = (enum cancel_reason)atomic_load(&waiter->cancelled);
    const bool is_caught = reason == CANCEL_USER || reason == CANCEL_TIMEOUT;
    if (is_caught) {
        atomic_store(&waiter->cancelled, CANCEL_NONE);
    }
    mutex_unlock(&waiter->mu);
    return is_caught ? reason : CANCEL_NONE;
}

enum cancel_reason
waiter_requested_cancel(const struct waiter *waiter)
{
    const enum cancel_reason reason = (enum cancel_reason)atomic_load(&waiter->cancelled);
    return reason == CANCEL_USER || reason == CANCEL_NODE ? reason : CANCEL_NONE;
}

bool
waiter_cancelled(const struct waiter *waiter)
{
    return atomic_load_explicit(&waiter->cancelled, memory_order_relaxed) != CANCEL_NONE;
}

enum status
waiter_report_cancel(const struct waiter *waiter, struct diag *diag)
{
    switch ((enum cancel_reason)atomic_load(&waiter->cancelled)) {
    case CANCEL_SHUTDOWN:
        return diag_fail(diag, STATUS_CANCELLED, SQLSTATE_ADMIN_SHUTDOWN,
                         "terminating connection due to administrator command");
    case CANCEL_TIMEOUT:
        return diag_fail(diag, STATUS_CANCELLED, SQLSTATE_QUERY_CANCELED, WAITER_TIMEOUT_TEXT);
    case CANCEL_MEMORY:
        STATUS_IGNORED(memory_report(diag)); /* to those who wait it is a cancel */
        return STATUS_CANCELLED;
    default:
        return diag_fail(diag, STATUS_CANCELLED, SQLSTATE_QUERY_CANCELED,
                         "canceling statement due to user request");
    }
}

void
waiter_set_current(struct waiter *waiter)
{
    current = waiter;
}

void
bounded_work_begin(struct bounded_work *work, uint64_t steps_max)
{
    ASSERT(bounded == NULL);
    *work = (struct bounded_work){.steps_max = steps_max, .waiter = current};
    current = NULL;
    bounded = work;
}

bool
bounded_work_end(struct bounded_work *work)
{
    bounded = NULL;
    current = work->waiter;
    if (current != NULL) {
        current->steps += work->steps; /* no check here: the caller may hold a latch */
    }
    return work->steps <= work->steps_max;
}

void
whole_work_begin(struct whole_work *work)
{
    *work = (struct whole_work){.waiter = current, .bounded = bounded};
    current = NULL;
    bounded = NULL;
}

void
whole_work_end(const struct whole_work *work)
{
    current = work->waiter;
    bounded = work->bounded;
}

bool
waiter_work(uint64_t steps)
{
    if (current == NULL) {
        return bounded != NULL && (bounded->steps += steps) > bounded->steps_max;
    }
    current->steps += steps;
    if (LIKELY(current->steps < WAITER_STEPS_UNCHECKED)) {
        return waiter_cancelled(current);
    }
    current->steps = 0;
    return waiter_check(current);
}

bool
waiter__pass(size_t bytes)
{
    return current != NULL && waiter_work(bytes / 2);
}

void
waiter_check_soon(void)
{
    if (current != NULL) {
        current->steps = WAITER_STEPS_UNCHECKED;
        current->checks = MAX(current->checks, WAITER_CHECKS_FREE);
    }
}

enum status
waiter_report_work(struct diag *diag)
{
    if (UNLIKELY(bounded != NULL && bounded->steps > bounded->steps_max)) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "a computation takes too many steps");
    }
    if (LIKELY(current == NULL || !waiter_cancelled(current))) {
        return STATUS_OK;
    }
    diag_clear(diag); /* what a computation that gave up may have said */
    return waiter_report_cancel(current, diag);
}

struct side_calls *
waiter_side_calls(void)
{
    return current == NULL ? NULL : current->side_calls;
}

struct waiter *
progress_waiter(void)
{
    return current;
}

bool
waiter_cares_about_io(void)
{
    return current != NULL && current->about_to_block != NULL;
}

enum status
waiter_before_io(struct diag *diag)
{
    if (!waiter_cares_about_io()) {
        return STATUS_OK;
    }
    enum status status = current->about_to_block(current);
    return status == STATUS_OK ? STATUS_OK
                               : diag_fail(diag, status, SQLSTATE_OUT_OF_MEMORY,
                                           "no thread is left to wait for the disk");
}
