/* child.c: see child.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/child.h"
#include "base/thread.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define COMMAND_MS_MAX 20000
#define COMMAND_POLL_MS 5

/* Returns an errno value. */
static int
spawn(struct child child, int output, pid_t *pid_out)
{
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t signals;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    if (child.with_errors || child.error_fd > 0) {
        posix_spawn_file_actions_adddup2(&actions, child.with_errors ? output : child.error_fd,
                                         STDERR_FILENO);
    }
    posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    if (child.dir != NULL) {
        posix_spawn_file_actions_addchdir_np(&actions, child.dir);
    }
    posix_spawnattr_init(&attributes);
    sigemptyset(&signals);
    posix_spawnattr_setsigmask(&attributes, &signals);
    sigfillset(&signals);
    posix_spawnattr_setsigdefault(&attributes, &signals);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
                                              POSIX_SPAWN_SETPGROUP);
    int error = posix_spawn(pid_out, child.argv[0], &actions, &attributes,
                            (char *const *)(uintptr_t)child.argv, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

/* Returns what went wrong, or NULL. */
static const char *
wait_for_end(struct child child, pid_t pid)
{
    int exit_status = -1, left_ms = child.timeout_ms != 0 ? child.timeout_ms : COMMAND_MS_MAX;
    while (waitpid(pid, &exit_status, WNOHANG) == 0) {
        if (left_ms <= 0) {
            kill(-pid, SIGKILL);
            waitpid(pid, NULL, 0);
            return "did not end in time";
        }
        thread_sleep_us(COMMAND_POLL_MS * 1000);
        left_ms -= COMMAND_POLL_MS;
        if (child.hurry != NULL && atomic_load(child.hurry) && left_ms > child.hurry_ms) {
            left_ms = child.hurry_ms;
        }
    }
    return exit_status == 0 ? NULL : "failed";
}

const char *
child_run(struct child child, int *output_out)
{
    int ends[2];
    pid_t pid = 0;
    if (output_out == NULL) {
        int error = spawn(child, STDERR_FILENO, &pid);
        return error != 0 ? strerror(error) : wait_for_end(child, pid);
    }
    *output_out = -1;
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
        return strerror(errno);
    }
    int error = spawn(child, ends[1], &pid);
    close(ends[1]);
    *output_out = ends[0];
    return error != 0 ? strerror(error) : wait_for_end(child, pid);
}
