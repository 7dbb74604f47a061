/* cleanup.c: see cleanup.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/cleanup.h"
#include "backup/tool.h"

#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define REMOVAL_TRIES 100 /* the other threads may still make files in the folder */

struct cleanup {
    sigset_t signals;
    pthread_mutex_t mu;
    struct noted_file {
        char path[PATH_MAX]; /* "": none */
        ino_t inode;
    } noted[LEFTOVER_COUNT]; /* guarded by mu */
};

static bool
is_there(const struct noted_file *file)
{
    struct stat there;
    return lstat(file->path, &there) == 0 && there.st_ino == file->inode;
}

static void *
await_signal(void *arg)
{
    struct cleanup *cleanup = arg;
    const struct noted_file *partial = &cleanup->noted[LEFTOVER_PARTIAL],
                            *scratch = &cleanup->noted[LEFTOVER_SCRATCH];
    int signal_no = 0;
    ASSERT(sigwait(&cleanup->signals, &signal_no) == 0);
    pthread_mutex_lock(&cleanup->mu);
    if (is_there(partial)) {
        unlink(partial->path);
    }
    for (int i = 0; i < REMOVAL_TRIES && is_there(scratch); i++) {
        (void)scratch_remove(scratch->path);
    }
    cleanup_unblock_signals();
    (void)raise(signal_no);
    _exit(EXIT_FAILED); /* the first process of a container outlives its own signal */
}

struct cleanup *
cleanup_start(void)
{
    static const int signals[] = {SIGINT, SIGTERM, SIGHUP};
    struct cleanup *cleanup = calloc(1, sizeof(*cleanup));
    pthread_t thread;
    ASSERT(cleanup != NULL && pthread_mutex_init(&cleanup->mu, NULL) == 0);
    sigemptyset(&cleanup->signals);
    for (size_t i = 0; i < ARRAY_SIZE(signals); i++) {
        struct sigaction action;
        if (sigaction(signals[i], NULL, &action) == 0 && action.sa_handler == SIG_DFL) {
            sigaddset(&cleanup->signals, signals[i]);
        }
    }
    pthread_sigmask(SIG_BLOCK, &cleanup->signals, NULL);
    if (pthread_create(&thread, NULL, await_signal, cleanup) == 0) {
        pthread_detach(thread);
    } else {
        cleanup_unblock_signals(); /* the next run takes over what a signal leaves */
    }
    return cleanup;
}

void
cleanup_note(struct cleanup *cleanup, enum leftover kind, const char *path)
{
    struct stat there = {0};
    if (cleanup == NULL) {
        return;
    }
    bool exists = path != NULL && lstat(path, &there) == 0;
    pthread_mutex_lock(&cleanup->mu);
    snprintf(cleanup->noted[kind].path, PATH_MAX, "%s", exists ? path : "");
    cleanup->noted[kind].inode = there.st_ino;
    pthread_mutex_unlock(&cleanup->mu);
}

void
cleanup_unblock_signals(void)
{
    sigset_t none;
    sigemptyset(&none);
    pthread_sigmask(SIG_SETMASK, &none, NULL);
}
