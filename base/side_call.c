/* side_call.c: see side_call.h. The states of a seat:
 *
 *   FREE --take_seat--> RUNNING --run--> DONE --await_end--> FREE
 *                          '--await_end, cancelled--> ABANDONED --run--> FREE
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/side_call.h"
#include "base/crash_context.h"
#include "base/thread.h"
#include "base/wait.h"

#include <stdlib.h>

#define CHECK_NS ((int64_t)2 * 1000 * 1000) /* between two looks for a cancel */

struct side_seat {
    struct side_calls *calls;
    enum {
        SEAT_FREE,
        SEAT_RUNNING,
        SEAT_DONE,
        SEAT_ABANDONED
    } state; /* guarded by calls->mu */
    struct side_work work;
    struct crash_context context; /* a copy of the statement's */
    struct thread thread;
    bool has_thread; /* the next user of the seat joins it */
};

struct side_calls {
    struct mutex mu;
    struct cond changed;
    struct side_seat seats[SIDE_CALLS_MAX];
};

struct side_calls *
side_calls_new(void)
{
    struct side_calls *calls = calloc(1, sizeof(*calls));
    ASSERT(calls != NULL);
    mutex_init(&calls->mu, LOCK_RANK_LEAF);
    cond_init(&calls->changed);
    for (unsigned i = 0; i < SIDE_CALLS_MAX; i++) {
        calls->seats[i].calls = calls;
    }
    return calls;
}

void
side_calls_delete(struct side_calls *calls)
{
    if (calls == NULL) {
        return;
    }
    for (unsigned i = 0; i < SIDE_CALLS_MAX; i++) {
        if (calls->seats[i].has_thread) {
            thread_join(&calls->seats[i].thread);
        }
    }
    cond_deinit(&calls->changed);
    mutex_deinit(&calls->mu);
    free(calls);
}

static void
run(void *arg)
{
    struct side_seat *seat = arg;
    struct side_work work = seat->work;
    crash_context_enter(&seat->context);
    work.run(work.arg);
    crash_context_leave(&seat->context);
    mutex_lock(&seat->calls->mu);
    bool abandoned = seat->state == SEAT_ABANDONED;
    seat->state = abandoned ? SEAT_FREE : SEAT_DONE;
    cond_broadcast(&seat->calls->changed);
    mutex_unlock(&seat->calls->mu);
    if (abandoned) {
        work.discard(work.arg);
    }
}

/* To its lane the statement looks like one that computes. False: it is cancelled. */
static bool
wait_a_little(struct side_calls *calls) REQUIRES(calls->mu)
{
    (void)cond_wait_until(&calls->changed, &calls->mu,
                          clock_monotonic_ns(clock_system()) + CHECK_NS);
    mutex_unlock(&calls->mu);
    bool cancelled = waiter_work(WAITER_STEPS_UNCHECKED);
    mutex_lock(&calls->mu);
    return !cancelled;
}

/* NULL: the statement is cancelled. */
static struct side_seat *
take_seat(struct side_calls *calls)
{
    struct side_seat *seat = NULL;
    mutex_lock(&calls->mu);
    do {
        for (unsigned i = 0; i < SIDE_CALLS_MAX && seat == NULL; i++) {
            if (calls->seats[i].state == SEAT_FREE) {
                seat = &calls->seats[i];
                seat->state = SEAT_RUNNING;
            }
        }
    } while (seat == NULL && wait_a_little(calls));
    mutex_unlock(&calls->mu);
    return seat;
}

/* False: the statement is cancelled, and the call goes on alone. */
static bool
await_end(struct side_calls *calls, struct side_seat *seat)
{
    mutex_lock(&calls->mu);
    while (seat->has_thread && seat->state == SEAT_RUNNING && wait_a_little(calls)) {
    }
    bool ended = !seat->has_thread || seat->state == SEAT_DONE;
    atomic_store(&seat->context.has_ended, true);
    seat->state = ended ? SEAT_FREE : SEAT_ABANDONED;
    mutex_unlock(&calls->mu);
    return ended;
}

enum status
side_call(struct side_work work, struct diag *diag)
{
    struct side_calls *calls = waiter_side_calls();
    if (calls == NULL) {
        work.run(work.arg);
        return STATUS_OK;
    }
    struct side_seat *seat = take_seat(calls);
    if (seat == NULL) {
        work.discard(work.arg);
        return waiter_report_work(diag);
    }
    if (seat->has_thread) {
        thread_join(&seat->thread);
    }
    const struct crash_context *context = crash_context_current();
    seat->context = context != NULL ? *context : (struct crash_context){.has_ended = true};
    seat->work = work;
    seat->has_thread = thread_start(&seat->thread, THREAD_BACKGROUND, "side call", run, seat,
                                    NULL) == STATUS_OK;
    if (!seat->has_thread) {
        work.run(work.arg);
    }
    if (!await_end(calls, seat)) {
        return waiter_report_work(diag);
    }
    /* On a busy machine the call may have ended before this thread has looked for a cancel. */
    waiter_check_soon();
    if (waiter_work(0)) {
        work.discard(work.arg);
        return waiter_report_work(diag);
    }
    return STATUS_OK;
}
