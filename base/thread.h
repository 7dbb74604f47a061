/* thread.h: threads with a role and a name.
 *
 * Promises: thread_assert(ROLE) opens functions that belong to one role. A thread without a
 * role (a test's main) passes every assertion. A thread has its starter's scheduler.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include <pthread.h>
#include <stdint.h>

enum thread_role {
    THREAD_ANY = 0, /* tests: every role */
    THREAD_LANE,
    THREAD_CLUSTER,
    THREAD_LOG_WRITER,
    THREAD_APPLY,
    THREAD_BACKGROUND,
    THREAD_HTTP,
};

/* Recursion that calls thread_check_stack() may use STACK_CHECKED_BYTES. The rest of a stack is
 * for recursion that has a constant bound instead, which may begin at the deepest checked
 * level: libpg_query reads the body of a view or function there. */
#define THREAD_STACK_BYTES ((size_t)32 << 20)
#define STACK_CHECKED_BYTES ((size_t)7 << 20)

struct thread {
    pthread_t native;
    enum thread_role role;
    char name[16];
    void (*run)(void *arg);
    void *arg;
    struct sched *sched; /* of the thread that started it; NULL: the operating system's */
    void *seat;          /* there */
};

/* The struct lives until thread_join() has returned. */
MUST_CHECK enum status thread_start(struct thread *thread, enum thread_role role,
                                    const char *name, void (*run)(void *arg), void *arg,
                                    struct diag *diag);
/* Signals belong to the main thread, but for the fatal ones that a thread causes itself. For
 * their handlers each thread has a second stack. None under a sanitizer, which has its own. */
bool thread_takes_signal(int signal_no);
void thread_join(struct thread *thread);
void thread_assert(enum thread_role role);
/* The calling thread does another one's work from here on; returns the role it had. */
enum thread_role thread_take_role(enum thread_role role);
/* For recursion over what users write, at each level: 54001 beyond STACK_CHECKED_BYTES. */
MUST_CHECK enum status thread_check_stack(struct diag *diag);
/* The same error, for callers that count their levels. */
MUST_CHECK enum status thread_too_deep(struct diag *diag);
void thread_sleep_us(int64_t delay_us);
/* What the calling thread has had since its start: time on a processor, and time in which it
 * was ready and had none. Zero where that is not known, and in a simulation. */
struct thread_usage {
    int64_t ran_ns, queued_ns;
};
struct thread_usage thread_usage(void);
/* Others first: for loops that wait for what takes a moment. */
void thread_yield(void);
