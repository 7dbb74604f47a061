/* thread.c: see thread.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "base/errors.h"
#include "base/sched.h"

#include <fcntl.h>
#include <inttypes.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#define SIGNAL_STACK_BYTES ((size_t)64 << 10)

static _Thread_local enum thread_role my_role;
static _Thread_local uintptr_t
    stack_floor; /* lowest address that recursion may reach; 0: ask */

bool
thread_takes_signal(int signal_no)
{
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
    UNUSED(signal_no);
    return false;
#else
    return signal_no == SIGSEGV || signal_no == SIGBUS || signal_no == SIGFPE ||
           signal_no == SIGILL || signal_no == SIGABRT;
#endif
}

/* `stack` NULL: the thread has none from now on. */
static void
set_signal_stack(void *stack)
{
    const stack_t setting = {.ss_sp = stack,
                             .ss_size = SIGNAL_STACK_BYTES,
                             .ss_flags = stack == NULL ? SS_DISABLE : 0};
    if (thread_takes_signal(SIGSEGV)) {
        (void)sigaltstack(&setting, NULL);
    }
}

static void *
thread_main(void *arg)
{
    struct thread *thread = arg;
    uint8_t signal_stack[SIGNAL_STACK_BYTES]; /* a stack overflows at its other end */
    set_signal_stack(signal_stack);
    my_role = thread->role;
    pthread_setname_np(pthread_self(), thread->name);
    struct sched *sched = sched_mine = thread->sched;
    void *seat = thread->seat;
    if (sched != NULL) {
        sched->ops->begin(sched, seat);
    }
    thread->run(thread->arg); /* may free `thread` */
    if (sched != NULL) {
        sched->ops->end(sched, seat);
    }
    set_signal_stack(NULL);
    return NULL;
}

enum status
thread_start(struct thread *thread, enum thread_role role, const char *name,
             void (*run)(void *arg), void *arg, struct diag *diag)
{
    thread->role = role;
    thread->run = run;
    thread->arg = arg;
    thread->sched = sched_mine;
    thread->seat = sched_mine == NULL ? NULL : sched_mine->ops->make_seat(sched_mine);
    snprintf(thread->name, sizeof(thread->name), "%s", name);
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, THREAD_STACK_BYTES);
    sigset_t all, before;
    sigfillset(&all);
    for (int signal_no = 1; signal_no < SIGRTMIN; signal_no++) {
        if (thread_takes_signal(signal_no)) {
            sigdelset(&all, signal_no);
        }
    }
    pthread_sigmask(SIG_SETMASK, &all, &before);
    int rc = pthread_create(&thread->native, &attributes, thread_main, thread);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    pthread_attr_destroy(&attributes);
    return rc == 0 ? STATUS_OK : diag_errno(diag, rc, "start thread \"%s\"", name);
}

void
thread_join(struct thread *thread)
{
    if (thread->sched != NULL) {
        thread->sched->ops->join(thread->sched, thread->seat);
    }
    ASSERT(pthread_join(thread->native, NULL) == 0);
}

void
thread_assert(enum thread_role role)
{
    ASSERT(my_role == THREAD_ANY || my_role == role);
}

enum thread_role
thread_take_role(enum thread_role role)
{
    enum thread_role before = my_role;
    my_role = role;
    return before;
}

static uintptr_t
find_stack_floor(void)
{
    pthread_attr_t attributes;
    void *lowest = NULL;
    size_t size = 0;
    if (pthread_getattr_np(pthread_self(), &attributes) == 0) {
        (void)pthread_attr_getstack(&attributes, &lowest, &size);
        pthread_attr_destroy(&attributes);
    }
    /* A thread that was not started here may have a small stack. */
    return (uintptr_t)lowest + size - MIN(STACK_CHECKED_BYTES, size - size / 8);
}

enum status
thread_check_stack(struct diag *diag)
{
    if (UNLIKELY(stack_floor == 0)) {
        stack_floor = find_stack_floor();
    }
    if (LIKELY((uintptr_t)__builtin_frame_address(0) > stack_floor)) {
        return STATUS_OK;
    }
    return thread_too_deep(diag);
}

enum status
thread_too_deep(struct diag *diag)
{
    (void)diag_fail(diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                    "stack depth limit exceeded");
    diag_hint(diag, "Write the statement with less nesting, or as several statements.");
    return STATUS_LIMIT;
}

void
thread_sleep_us(int64_t delay_us)
{
    if (sched_mine != NULL) {
        sched_mine->ops->pause(sched_mine, delay_us * 1000);
        return;
    }
    (void)usleep((useconds_t)delay_us);
}

struct thread_usage
thread_usage(void)
{
    struct thread_usage usage = {0};
    char text[128];
    int fd =
        sched_mine == NULL ? open("/proc/thread-self/schedstat", O_RDONLY | O_CLOEXEC) : -1;
    if (fd < 0) {
        return usage;
    }
    ssize_t size = read(fd, text, sizeof(text) - 1);
    close(fd);
    text[size > 0 ? size : 0] = '\0';
    if (sscanf(text, "%" SCNd64 " %" SCNd64, &usage.ran_ns, &usage.queued_ns) != 2) {
        return (struct thread_usage){0};
    }
    return usage;
}

void
thread_yield(void)
{
    if (sched_mine != NULL) {
        sched_mine->ops->pause(sched_mine, 0);
        return;
    }
    sched_yield();
}
