/* loop_uv.c: loop.h on libuv.
 *
 * A turn is uv_run() (timers, sockets), then the calls posted so far. An eventfd wakes the
 * driving thread, and is written only while that may sleep in epoll, so that posts to a busy
 * loop cost a lock and nothing else. Posts that arrive while calls run wait for the next turn.
 *
 * It is our own, not a uv_async_t: who is woken by one of those spins until the waking thread
 * has come back from write(). On two processors the two stood in each other's way, for up to
 * 30 us at every wake-up.
 *
 * libuv runs timers for as long as one is due, and starting a timer moves libuv's clock. Two
 * slow timers that start themselves again would keep the loop from its sockets for ever. So a
 * timer that is due before the next look at the sockets is parked until then.
 *
 * Close path: loop_delete() ends what is pending (connects), closes all handles and turns the
 * loop until libuv has let go of them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/loop_uv.h"
#include "base/errors.h"
#include "base/lock.h"

#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include <uv.h>

#define NS_PER_MS 1000000

struct uv_loop {
    struct loop base;
    uv_loop_t uv;
    int wake_fd;
    uv_poll_t wake;
    uv_prepare_t before_look;
    uint64_t looks;      /* at the sockets, so far; driving thread */
    struct list parked;  /* timers; driving thread */
    struct list running; /* calls of this turn that did not run yet; driving thread */
    struct list pending; /* driving thread */
    int64_t now_ns;      /* driving thread */
    struct mutex mu;
    struct list posted; /* guarded by mu */
    bool asleep;        /* guarded by mu: a post must wake the loop */
};

struct uv_timer_box {
    struct loop_timer base;
    uv_timer_t uv;
    loop_fn run;
    void *arg;
    uint64_t looks;   /* of the loop when the timer was started */
    struct list link; /* in `parked`, or alone */
};

static struct uv_loop *
of(struct loop *base)
{
    return CONTAINER_OF(base, struct uv_loop, base);
}

struct uv_loop_s *
loop_uv_native(struct loop *loop)
{
    return &of(loop)->uv;
}

struct list *
loop_uv_pendings(struct loop *loop)
{
    return &of(loop)->pending;
}

void
loop_uv_add_pending(struct loop *loop, struct loop_uv_pending *pending)
{
    list_push_back(&of(loop)->pending, &pending->link);
}

void
loop_uv_withdraw(struct loop *base, struct loop_call *call)
{
    struct uv_loop *loop = of(base);
    if (atomic_exchange(&call->queued, false)) {
        mutex_lock(&loop->mu);
        list_remove(&call->link);
        mutex_unlock(&loop->mu);
    }
}

static void
close_any(uv_handle_t *handle, void *arg)
{
    UNUSED(arg);
    if (!uv_is_closing(handle)) {
        uv_close(handle, NULL); /* only our own handles: makers closed the rest */
    }
}

static void
destroy(struct loop *base)
{
    struct uv_loop *loop = of(base);
    LIST_EACH(it, &loop->pending)
    {
        struct loop_uv_pending *pending = LIST_ITEM(it, struct loop_uv_pending, link);
        pending->end(pending);
    }
    uv_walk(&loop->uv, close_any, NULL);
    while (uv_run(&loop->uv, UV_RUN_DEFAULT) != 0) {
    }
    ASSERT(uv_loop_close(&loop->uv) == 0);
    close(loop->wake_fd);
    mutex_deinit(&loop->mu);
    free(loop);
}

static int64_t
now_ns(struct loop *base)
{
    return of(base)->now_ns;
}

static void
wake_if_asleep(struct uv_loop *loop) RELEASE(loop->mu)
{
    bool wake = loop->asleep;
    loop->asleep = false;
    mutex_unlock(&loop->mu);
    if (wake) {
        ASSERT(eventfd_write(loop->wake_fd, 1) == 0);
    }
}

static void
post(struct loop *base, struct loop_call *call)
{
    struct uv_loop *loop = of(base);
    mutex_lock(&loop->mu);
    list_push_back(&loop->posted, &call->link);
    wake_if_asleep(loop);
}

static void
stop(struct loop *base)
{
    mutex_lock(&of(base)->mu);
    wake_if_asleep(of(base));
}

/* Notes that posts must wake us, unless there is something to do already. */
static bool
may_sleep(struct uv_loop *loop)
{
    mutex_lock(&loop->mu);
    bool idle = list_empty(&loop->posted) && !atomic_load(&loop->base.stopping);
    loop->asleep = idle;
    mutex_unlock(&loop->mu);
    return idle;
}

static void
run_posted(struct uv_loop *loop)
{
    mutex_lock(&loop->mu);
    loop->asleep = false;
    list_move_all(&loop->running, &loop->posted);
    mutex_unlock(&loop->mu);
    loop_run_calls(&loop->running);
}

static bool
has_calls(struct uv_loop *loop)
{
    mutex_lock(&loop->mu);
    bool posted = !list_empty(&loop->posted);
    mutex_unlock(&loop->mu);
    return posted || !list_empty(&loop->running);
}

/* Returns when a call or a socket is ready, or at the limit. Posts need no wake-up
 * meanwhile. */
static void
poll_for_work(struct uv_loop *loop)
{
    struct pollfd sockets = {.fd = uv_backend_fd(&loop->uv), .events = POLLIN};
    int64_t begin_ns = loop->now_ns;
    int64_t end_ns = begin_ns;
    while (end_ns - begin_ns < loop->base.poll.limit_ns && !has_calls(loop) &&
           poll(&sockets, 1, 0) == 0) {
        sched_yield();
        end_ns = (int64_t)uv_hrtime();
    }
    busy_poll_polled(&loop->base.poll, begin_ns, end_ns);
}

static void
wait_and_run_sockets(struct uv_loop *loop)
{
    int64_t begin_ns = loop->now_ns;
    if (busy_poll_pays(&loop->base.poll, begin_ns) && uv_backend_timeout(&loop->uv) != 0) {
        poll_for_work(loop);
    }
    uv_run(&loop->uv, may_sleep(loop) ? UV_RUN_ONCE : UV_RUN_NOWAIT);
    loop->now_ns = (int64_t)uv_hrtime();
    busy_poll_waited(&loop->base.poll, loop->now_ns - begin_ns);
}

static void
run_once(struct loop *base, bool may_wait)
{
    struct uv_loop *loop = of(base);
    int64_t last_turn_ns = loop->now_ns;
    loop->now_ns = (int64_t)uv_hrtime();
    busy_poll_worked(&loop->base.poll, loop->now_ns - last_turn_ns);
    if (may_wait && !has_calls(loop)) {
        wait_and_run_sockets(loop);
    } else {
        uv_run(&loop->uv, UV_RUN_NOWAIT);
    }
    run_posted(loop);
}

static void
on_timer(uv_timer_t *uv)
{
    struct uv_timer_box *timer = CONTAINER_OF(uv, struct uv_timer_box, uv);
    struct uv_loop *loop = of(timer->base.loop);
    if (timer->looks == loop->looks) {
        list_push_back(&loop->parked, &timer->link);
        return;
    }
    loop->now_ns = (int64_t)uv_hrtime();
    timer->run(timer->arg);
}

/* Parked timers are due at once, so this look at the sockets does not wait. */
static void
before_look(uv_prepare_t *prepare)
{
    struct uv_loop *loop = CONTAINER_OF(prepare, struct uv_loop, before_look);
    loop->looks++;
    LIST_EACH(it, &loop->parked)
    {
        list_remove(it);
        ASSERT(uv_timer_start(&LIST_ITEM(it, struct uv_timer_box, link)->uv, on_timer, 0, 0) ==
               0);
    }
}

static struct loop_timer *
system_timer_new(struct loop *base, loop_fn run, void *arg)
{
    struct uv_timer_box *timer = calloc(1, sizeof(*timer));
    ASSERT(timer != NULL);
    timer->base.loop = base;
    timer->run = run;
    timer->arg = arg;
    list_init(&timer->link);
    ASSERT(uv_timer_init(&of(base)->uv, &timer->uv) == 0);
    return &timer->base;
}

static void
system_timer_start(struct loop_timer *base, int64_t delay_ns)
{
    struct uv_timer_box *timer = CONTAINER_OF(base, struct uv_timer_box, base);
    uv_update_time(&of(base->loop)->uv); /* a long call may lie behind us */
    timer->looks = of(base->loop)->looks;
    list_remove(&timer->link);
    uint64_t delay_ms = ((uint64_t)delay_ns + NS_PER_MS - 1) / NS_PER_MS;
    ASSERT(uv_timer_start(&timer->uv, on_timer, delay_ms, 0) == 0);
}

static void
system_timer_stop(struct loop_timer *base)
{
    struct uv_timer_box *timer = CONTAINER_OF(base, struct uv_timer_box, base);
    list_remove(&timer->link);
    ASSERT(uv_timer_stop(&timer->uv) == 0);
}

static void
timer_closed(uv_handle_t *handle)
{
    free(CONTAINER_OF((uv_timer_t *)handle, struct uv_timer_box, uv));
}

static void
system_timer_delete(struct loop_timer *base)
{
    system_timer_stop(base);
    uv_close((uv_handle_t *)&CONTAINER_OF(base, struct uv_timer_box, base)->uv, timer_closed);
}

/* uv_run() returns, and posted calls run behind it. */
static void
on_wake(uv_poll_t *wake, int status, int events)
{
    eventfd_t ignored;
    UNUSED(status);
    UNUSED(events);
    (void)eventfd_read(CONTAINER_OF(wake, struct uv_loop, wake)->wake_fd, &ignored);
}

static enum status
open_wake(struct uv_loop *loop, struct diag *diag)
{
    loop->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (loop->wake_fd < 0) {
        return diag_errno(diag, errno, "create the wake-up of an event loop");
    }
    int rc = uv_poll_init(&loop->uv, &loop->wake, loop->wake_fd);
    if (rc != 0) {
        close(loop->wake_fd);
        return diag_errno(diag, -rc, "watch the wake-up of an event loop");
    }
    ASSERT(uv_poll_start(&loop->wake, UV_READABLE, on_wake) == 0);
    return STATUS_OK;
}

enum status
loop_new_system(struct loop **loop_out, struct diag *diag)
{
    static const struct loop_ops ops = {destroy,
                                        now_ns,
                                        post,
                                        run_once,
                                        stop,
                                        system_timer_new,
                                        system_timer_start,
                                        system_timer_stop,
                                        system_timer_delete};
    *loop_out = NULL;
    struct uv_loop *loop = calloc(1, sizeof(*loop));
    ASSERT(loop != NULL);
    loop->base.ops = &ops;
    list_init(&loop->running);
    list_init(&loop->pending);
    list_init(&loop->posted);
    list_init(&loop->parked);
    int rc = uv_loop_init(&loop->uv);
    if (rc != 0) {
        free(loop);
        return diag_errno(diag, -rc, "create an event loop");
    }
    enum status status = open_wake(loop, diag);
    if (status != STATUS_OK) {
        ASSERT(uv_loop_close(&loop->uv) == 0);
        free(loop);
        return status;
    }
    ASSERT(uv_prepare_init(&loop->uv, &loop->before_look) == 0);
    ASSERT(uv_prepare_start(&loop->before_look, before_look) == 0);
    mutex_init(&loop->mu, LOCK_RANK_MAILBOX);
    loop->now_ns = (int64_t)uv_hrtime();
    *loop_out = &loop->base;
    return STATUS_OK;
}
