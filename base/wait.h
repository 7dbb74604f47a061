/* wait.h: how a session sleeps: on a row, a table lock, a commit, a page.
 *
 * Promises: a wake that comes before the wait is not lost (the waiter latches it). A cancel is
 *           sticky until waiter_reset_cancel(), and keeps its reason. Before the first sleep
 *           of a wait the hook `about_to_block` runs, so that a lane can be given to a spare
 *           thread. No wait lasts beyond `limit_ns`: reaching it is a cancel, too.
 *           Code that has no waiter at hand and may wait for the disk asks waiter_before_io():
 *           the thread's current waiter is that of the session whose statement it runs.
 *           Long computations, which have none either, say waiter_work() as they go on.
 * Owns:     nothing; a waiter is embedded in its session and outlives every queue it stands in.
 * Thread:   waiter_wait() on the session's thread; wake and cancel from any.
 * Fails:    STATUS_TIMEOUT and STATUS_CANCELLED; the caller reports the SQLSTATE that fits.
 *           STATUS_LIMIT when about_to_block says that there is no spare thread (53200).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/clock.h"
#include "base/lock.h"
#include "base/status.h"

#define WAIT_FOREVER INT64_MAX

enum cancel_reason {
    CANCEL_NONE,
    CANCEL_MEMORY,   /* the node's clients hold too much: memory.h */
    CANCEL_USER,     /* a cancel request, or pg_cancel_backend() */
    CANCEL_TIMEOUT,  /* limit_ns was reached: statement_timeout */
    CANCEL_NODE,     /* the node needs the statement to end, so no routine can catch this one */
    CANCEL_SHUTDOWN, /* the node stops; outranks the others */
};

#define WAITER_CHECKS_FREE 4U /* a short statement does not pay for reading the clock */
#define WAITER_STEPS_UNCHECKED 1000000U
#define WAITER_BYTES_FREE 256U

struct waiter {
    struct mutex mu;
    struct cond changed;
    bool woken;                      /* guarded by mu */
    _Atomic(int) cancelled;          /* enum cancel_reason; written under mu, read anywhere */
    _Atomic(bool) sleeps;            /* in waiter_wait(); read anywhere */
    _Atomic(unsigned) request_count; /* of all cancels with CANCEL_USER; read anywhere */
    bool defers; /* see waiter_defer_cancels(); written under mu by its own thread */
    enum cancel_reason owed; /* guarded by mu while it defers, else its own thread's */
    /* the waiter's own thread: */
    int64_t limit_ns; /* of the statement, monotonic; WAIT_FOREVER: none */
    unsigned checks;  /* since the last reset */
    uint64_t steps;   /* of work since the last check */
    MUST_CHECK enum status (*about_to_block)(struct waiter *waiter); /* NULL: nothing to do */
    void (*breathe)(struct waiter *waiter); /* NULL, or: a statement has run for a while */
    void (*about_to_sleep)(
        struct waiter *waiter);    /* NULL, or: a wait that a cancel would end */
    void *owner;                   /* for the hooks */
    struct side_calls *side_calls; /* NULL: none; see side_call.h */
    struct core_pool *core_pool;   /* NULL: none; see core_pool.h */
    struct progress *progress;     /* NULL: nobody watches; see progress.h */
};

void waiter_init(struct waiter *waiter);
void waiter_deinit(struct waiter *waiter);
/* Forgets earlier wakes. Call before entering a queue, not after. */
void waiter_arm(struct waiter *waiter);
/* Sleeps until woken, cancelled, or `deadline_ns` on the monotonic clock passes. */
MUST_CHECK enum status waiter_wait(struct waiter *waiter, int64_t deadline_ns);
/* Sleeps until woken, cancelled or not: for what ends by itself and must be seen to. */
MUST_CHECK enum status waiter_wait_woken(struct waiter *waiter);
void waiter_wake(struct waiter *waiter);
void waiter_cancel(struct waiter *waiter); /* CANCEL_NODE */
void waiter_cancel_for(struct waiter *waiter, enum cancel_reason reason);
/* The statement that this thread runs, if any. */
void waiter_cancel_current(enum cancel_reason reason);
/* For the next statement. A shutdown stays. */
void waiter_reset_cancel(struct waiter *waiter);
/* Withdraws a cancel of the user or of statement_timeout, and returns its reason.
 * CANCEL_NONE: there is none, or the cancel has another reason and stays. */
enum cancel_reason waiter_catch_cancel(struct waiter *waiter);
/* While it defers, every cancel but a shutdown is owed in place of taking effect. So is one
 * that is pending at the start. It stays owed afterwards, also across waiter_reset_cancel(),
 * until it is paid or forgiven. Returns what the waiter did before, for a nested use. */
bool waiter_defer_cancels(struct waiter *waiter, bool defers);
void waiter_owe_cancel(struct waiter *waiter, enum cancel_reason reason);
void waiter_pay_cancel(struct waiter *waiter); /* nothing happens while it defers */
enum cancel_reason waiter_forgive_cancel(struct waiter *waiter); /* returns what was owed */
bool waiter_cancelled(const struct waiter *waiter);
/* CANCEL_USER or CANCEL_NODE: somebody has asked for the end of just this statement.
 * CANCEL_NONE for all other reasons. */
enum cancel_reason waiter_requested_cancel(const struct waiter *waiter);
/* From here on this thread runs statements of the waiter's session; NULL: of none. */
void waiter_set_current(struct waiter *waiter);
/* A computation whose outcome must not depend on time or on a cancel, such as the key of an
 * index. Between these two calls waiter_work() is true only after `steps_max` steps, and
 * waiter_report_work() is 54000 then. At the end the steps count for the statement; false: they
 * were too many. */
struct bounded_work {
    uint64_t steps, steps_max;
    struct waiter *waiter; /* that was current */
};
void bounded_work_begin(struct bounded_work *work, uint64_t steps_max);
MUST_CHECK bool bounded_work_end(struct bounded_work *work);
/* A short computation whose caller cannot report a failure. Between these two calls
 * waiter_work() is false, so the result is whole. A cancel takes effect at the next check. */
struct whole_work {
    struct waiter *waiter;        /* that was current */
    struct bounded_work *bounded; /* that was under way */
};
void whole_work_begin(struct whole_work *work);
void whole_work_end(const struct whole_work *work);
/* Of the statement that this thread runs; NULL: none. */
struct side_calls *waiter_side_calls(void);
/* Is there a hook to run before this thread waits for the disk? */
bool waiter_cares_about_io(void);
/* Runs it. STATUS_LIMIT, 53200: it says that this thread must not wait. */
MUST_CHECK enum status waiter_before_io(struct diag *diag);
/* A computation has made `steps` of a few nanoseconds each since it last said so. Each million
 * of them is a waiter_check(). True: the statement is to end. Give up at once with any result
 * that can be held in memory: the caller of SQL functions looks at waiter_report_work(), not at
 * it. */
bool waiter_work(uint64_t steps);
/* A computation passes once over a value of `bytes`. As waiter_work(), but a short value costs
 * no call, and bounded work does not count it, so that its limits stay the same. */
bool waiter__pass(size_t bytes);
static inline bool
waiter_pass(size_t bytes)
{
    return UNLIKELY(bytes > WAITER_BYTES_FREE) && waiter__pass(bytes);
}
/* The next waiter_work() checks in any case: for steps whose cost is not known. */
void waiter_check_soon(void);
/* STATUS_CANCELLED if the statement that this thread runs is to end. */
MUST_CHECK enum status waiter_report_work(struct diag *diag);
/* Both in one, for a computation that can fail. */
static inline MUST_CHECK enum status
waiter_progress(uint64_t steps, struct diag *diag)
{
    return waiter_work(steps) ? waiter_report_work(diag) : STATUS_OK;
}
#define WAITER_TIMEOUT_TEXT "canceling statement due to statement timeout"
/* STATUS_CANCELLED as the client hears it: 57014, 57P01 or 53200. */
enum status waiter_report_cancel(const struct waiter *waiter, struct diag *diag);
/* Between two batches of work, nothing held: lets the hook breathe; true: cancelled. */
static inline bool
waiter_check(struct waiter *waiter)
{
    if (UNLIKELY(++waiter->checks > WAITER_CHECKS_FREE) && waiter->breathe != NULL) {
        waiter->breathe(waiter);
    }
    return UNLIKELY(waiter_cancelled(waiter));
}
