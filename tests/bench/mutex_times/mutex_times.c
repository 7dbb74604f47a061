/* mutex_times.c: a library for LD_PRELOAD that measures how long the server holds each mutex.
 *
 * It times one hold in SAMPLE_EVERY, and adds to a table in the file $MUTEX_TIMES.PID, which
 * serial_share.sh reads. The server's mutexes are known by pthread_mutex_trylock(), with which
 * base/lock.c begins every hold. The state is global, as the functions have no other place.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/lock.h"

#include <dlfcn.h>
#include <errno.h>
#include <execinfo.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define SAMPLE_EVERY 32U
#define RECORDS 16384U
#define LONG_HOLD_NS 2000 /* the thread may have lost its processor meanwhile */
#define CLOCK_TRIES 1000

struct record {
    _Atomic(uint64_t) address;
    uint64_t callers[2]; /* of pthread_mutex_init(), as offsets in the program */
    _Atomic(uint64_t) rank, count, ns;
};

static struct record *records;
static int64_t clock_cost_ns;
static _Thread_local struct {
    uint64_t draws;
    pthread_mutex_t *timed;
    int64_t processor_ns, wall_ns;
} mine;

/* The C library's function of the same name, as `next`. */
#define NEXT(name)                                                                             \
    static _Atomic(void *) found;                                                              \
    void *symbol = found;                                                                      \
    if (symbol == NULL) {                                                                      \
        found = symbol = dlsym(RTLD_NEXT, #name);                                              \
    }                                                                                          \
    __typeof__(&(name)) next;                                                                  \
    memcpy(&next, &symbol, sizeof(next))

static int64_t
now_ns(clockid_t clock)
{
    struct timespec at;
    clock_gettime(clock, &at);
    return at.tv_sec * 1000000000 + at.tv_nsec;
}

__attribute__((constructor)) static void
open_records(void)
{
    const char *stem = getenv("MUTEX_TIMES"); /* NOLINT(concurrency-mt-unsafe) */
    if (stem == NULL || strcmp(program_invocation_short_name, "rusty-db-server") != 0) {
        return;
    }
    char path[1024];
    snprintf(path, sizeof(path), "%s.%d", stem, (int)getpid());
    const size_t size = RECORDS * sizeof(struct record);
    const int fd = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    void *mapped = fd < 0 || ftruncate(fd, (off_t)size) != 0
                       ? MAP_FAILED
                       : mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (mapped == MAP_FAILED) {
        perror(path);
        abort();
    }
    close(fd);
    clock_cost_ns = INT64_MAX;
    for (int i = 0; i < CLOCK_TRIES; i++) {
        const int64_t begun_ns = now_ns(CLOCK_MONOTONIC);
        const int64_t cost_ns = now_ns(CLOCK_MONOTONIC) - begun_ns;
        clock_cost_ns = MIN(clock_cost_ns, cost_ns);
    }
    void *frame;
    backtrace(&frame, 1); /* the first call loads a library */
    records = mapped;
}

static struct record *
record_of(const pthread_mutex_t *mutex)
{
    const uint64_t address = (uintptr_t)mutex;
    for (uint64_t i = 0; i < RECORDS; i++) {
        struct record *record = &records[(hash_word(address) + i) % RECORDS];
        uint64_t there = 0;
        if (atomic_compare_exchange_strong(&record->address, &there, address) ||
            there == address) {
            return record;
        }
    }
    abort();
}

static void
end_hold(pthread_mutex_t *mutex)
{
    if (mine.timed != mutex) {
        return;
    }
    int64_t ns = now_ns(CLOCK_MONOTONIC) - mine.wall_ns - clock_cost_ns;
    if (ns > LONG_HOLD_NS) {
        const int64_t processor_ns = now_ns(CLOCK_THREAD_CPUTIME_ID) - mine.processor_ns;
        ns = MIN(ns, processor_ns);
    }
    mine.timed = NULL;
    struct record *record = record_of(mutex);
    record->rank = ((const struct mutex *)mutex)->rank;
    record->count += SAMPLE_EVERY;
    record->ns += SAMPLE_EVERY * (uint64_t)MAX(ns, 0);
}

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name) */
int
pthread_mutex_init(pthread_mutex_t *mutex, const pthread_mutexattr_t *attributes)
{
    NEXT(pthread_mutex_init);
    void *frames[3];
    if (records != NULL && backtrace(frames, 3) == 3) {
        for (int i = 0; i < 2; i++) {
            Dl_info place = {0};
            dladdr(frames[i + 1], &place);
            record_of(mutex)->callers[i] =
                (uintptr_t)frames[i + 1] - 1 - (uintptr_t)place.dli_fbase;
        }
    }
    return next(mutex, attributes);
}

int
pthread_mutex_trylock(pthread_mutex_t *mutex)
{
    NEXT(pthread_mutex_trylock);
    if (records == NULL || mine.timed != NULL ||
        hash_word(++mine.draws + (uintptr_t)&mine) % SAMPLE_EVERY != 0) {
        return next(mutex);
    }
    mine.processor_ns = now_ns(CLOCK_THREAD_CPUTIME_ID);
    mine.wall_ns = now_ns(CLOCK_MONOTONIC);
    const int rc = next(mutex);
    mine.timed = rc == 0 ? mutex : NULL;
    return rc;
}

int
pthread_mutex_unlock(pthread_mutex_t *mutex)
{
    NEXT(pthread_mutex_unlock);
    end_hold(mutex);
    return next(mutex);
}

int
pthread_cond_wait(pthread_cond_t *cond, pthread_mutex_t *mutex)
{
    NEXT(pthread_cond_wait);
    end_hold(mutex);
    return next(cond, mutex);
}

int
pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex, const struct timespec *at)
{
    NEXT(pthread_cond_timedwait);
    end_hold(mutex);
    return next(cond, mutex, at);
}
/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */
