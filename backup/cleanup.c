/* cleanup.c: see cleanup.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/cleanup.h"
#include "backup/tool.h"
#include "node/backup/restore_install.h"

#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define REMOVAL_TRIES 100 /* the other threads may still make files in the folder */

struct cleanup {
    sigset_t signals;
    pthread_mutex_t mu; /* recursive, for cleanup_note() within cleanup_hold() */
    struct noted_file {
        char path[PATH_MAX]; /* "": none */
        ino_t inode;
    } noted[LEFTOVER_COUNT]; /* guarded by mu */
    bool is_deferred;        /* guarded by mu */
};

static bool
is_there(const struct noted_file *file)
{
    struct stat there;
    return lstat(file->path, &there) == 0 && there.st_ino == file->inode;
}

static void
remove_stage(const char *data_dir)
{
    struct env env = {.vfs = vfs_system()};
    char stage[PATH_MAX + sizeof(RESTORE_STAGE_DIR)];
    snprintf(stage, sizeof(stage), "%s/" RESTORE_STAGE_DIR, data_dir);
    for (int i = 0; i < REMOVAL_TRIES && access(stage, F_OK) == 0; i++) {
        STATUS_IGNORED(restore_stage_remove(&env, data_dir, NULL));
    }
    snprintf(stage, sizeof(stage), "%s/raft", data_dir);
    (void)rmdir(stage); /* if it is empty */
}

static void
remove_leftovers(const struct noted_file noted[LEFTOVER_COUNT])
{
    if (is_there(&noted[LEFTOVER_PARTIAL])) {
        unlink(noted[LEFTOVER_PARTIAL].path);
    }
    if (is_there(&noted[LEFTOVER_STAGE])) {
        remove_stage(noted[LEFTOVER_STAGE].path);
    }
    for (int i = 0; i < REMOVAL_TRIES && is_there(&noted[LEFTOVER_SCRATCH]); i++) {
        (void)scratch_remove(noted[LEFTOVER_SCRATCH].path);
    }
}

static void *
await_signal(void *arg)
{
    struct cleanup *cleanup = arg;
    int signal_no = 0;
    ASSERT(sigwait(&cleanup->signals, &signal_no) == 0);
    pthread_mutex_lock(&cleanup->mu);
    if (cleanup->is_deferred) {
        pthread_mutex_unlock(&cleanup->mu);
        fprintf(stderr,
                "\ninterrupted: the new data is being put in place, and that goes on\n");
        ASSERT(sigwait(&cleanup->signals, &signal_no) == 0);
    } else {
        remove_leftovers(cleanup->noted);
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
    pthread_mutexattr_t kind;
    pthread_mutexattr_init(&kind);
    pthread_mutexattr_settype(&kind, PTHREAD_MUTEX_RECURSIVE);
    ASSERT(cleanup != NULL && pthread_mutex_init(&cleanup->mu, &kind) == 0);
    pthread_mutexattr_destroy(&kind);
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
cleanup_hold(struct cleanup *cleanup)
{
    if (cleanup != NULL) {
        pthread_mutex_lock(&cleanup->mu);
    }
}

void
cleanup_release(struct cleanup *cleanup)
{
    if (cleanup != NULL) {
        pthread_mutex_unlock(&cleanup->mu);
    }
}

void
cleanup_defer(struct cleanup *cleanup)
{
    if (cleanup != NULL) {
        pthread_mutex_lock(&cleanup->mu);
        cleanup->is_deferred = true;
        pthread_mutex_unlock(&cleanup->mu);
    }
}

void
cleanup_unblock_signals(void)
{
    sigset_t none;
    sigemptyset(&none);
    pthread_sigmask(SIG_SETMASK, &none, NULL);
}
