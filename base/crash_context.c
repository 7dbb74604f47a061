/* crash_context.c: see crash_context.h. It also ends the process after a failed assertion.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/crash_context.h"

#include <execinfo.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static _Thread_local struct crash_context *current;
static _Thread_local atomic_int *witness;
static _Thread_local char assertion[256];

void
crash_context_enter(struct crash_context *context)
{
    context->outer = current;
    context->witness = context->witness != NULL ? context->witness : witness;
    if (current == NULL || current->gives_way) {
        current = context;
    }
}

void
crash_context_leave(const struct crash_context *context)
{
    current = context->outer;
}

struct crash_context *
crash_context_current(void)
{
    return current != NULL && !atomic_load(&current->has_ended) ? current : NULL;
}

void
crash_set_witness(atomic_int *fd)
{
    witness = fd;
}

bool
crash_witness_begin_write(atomic_int *fd)
{
    int earlier = atomic_load(fd);
    return earlier != CRASH_WITNESS_TAKEN &&
           atomic_compare_exchange_strong(fd, &earlier, CRASH_WITNESS_BUSY);
}

int
crash_witness_take(void)
{
    const struct crash_context *context = crash_context_current();
    atomic_int *fd = context != NULL ? context->witness : witness;
    int earlier = fd == NULL ? -1 : atomic_load(fd);
    while (earlier >= 0 && !atomic_compare_exchange_weak(fd, &earlier, CRASH_WITNESS_TAKEN)) {
    }
    return earlier;
}

const char *
crash_assertion(void)
{
    return assertion;
}

_Noreturn void
assert_failed(const char *condition, const char *file, int line)
{
    void *frames[64];
    snprintf(assertion, sizeof(assertion), "%s (%s:%d)", condition, file, line);
    fprintf(stderr, "assertion failed: %s\n", assertion);
    fflush(stderr);
    backtrace_symbols_fd(frames, backtrace(frames, 64), STDERR_FILENO);
    abort();
}
