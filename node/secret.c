/* secret.c: see secret.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/secret.h"
#include "base/errors.h"
#include "base/thread.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define SECRET_BYTES_MIN 16U
#define SECRET_BYTES_MAX 1024U
#define COMMAND_MS_MAX 20000
#define COMMAND_POLL_MS 5

static enum status
refuse(struct secret_source source, const char *why, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR, "%s: \"%s\" %s",
                     source.setting, source.value, why);
}

static struct slice
without_blanks(const char *text, size_t size)
{
    while (size > 0 && strchr(" \t\r\n", text[size - 1]) != NULL) {
        size--;
    }
    while (size > 0 && strchr(" \t\r\n", text[0]) != NULL) {
        text++;
        size--;
    }
    return slice_make(text, size);
}

static enum status
read_secret(struct secret_source source, int fd, struct arena *arena, struct slice *secret_out,
            struct diag *diag)
{
    char *text = arena_alloc(arena, SECRET_BYTES_MAX + 1);
    ssize_t size = read(fd, text, SECRET_BYTES_MAX + 1);
    struct slice secret = size < 0 ? slice_make(NULL, 0) : without_blanks(text, (size_t)size);
    if (secret.size < SECRET_BYTES_MIN || size > (ssize_t)SECRET_BYTES_MAX) {
        return refuse(source, "does not hold 16 to 1024 bytes", diag);
    }
    *secret_out = secret;
    return STATUS_OK;
}

/* ---- a file ---- */

enum status
secret_from_file(struct secret_source source, struct arena *arena, struct slice *secret_out,
                 struct diag *diag)
{
    struct stat stat;
    enum status status;
    *secret_out = slice_make(NULL, 0);
    int fd = open(source.value, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return refuse(source, strerror(errno), diag);
    }
    if (fstat(fd, &stat) != 0 || !S_ISREG(stat.st_mode)) {
        status = refuse(source, "is not a file", diag);
    } else if ((stat.st_mode & 077) != 0) {
        status = refuse(source, "may be read by others than its owner", diag);
        diag_hint(diag, "chmod 600 %s", source.value);
    } else {
        status = read_secret(source, fd, arena, secret_out, diag);
    }
    close(fd);
    return status;
}

enum status
secret_read(const struct settings *settings, struct arena *arena, struct slice *secret_out,
            struct diag *diag)
{
    struct secret_source source = {"[clustering] secret_file",
                                   settings->clustering_secret_file};
    *secret_out = slice_make(NULL, 0);
    return source.value[0] == '\0' ? STATUS_OK
                                   : secret_from_file(source, arena, secret_out, diag);
}

/* ---- a command ---- */

/* The shell gets a process group of its own and none of the server's descriptors or signal
 * settings. Returns an errno value. */
static int
spawn_shell(char *command, const char *dir, int output, pid_t *pid_out)
{
    char name[] = "sh", option[] = "-c";
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t signals;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    posix_spawn_file_actions_addchdir_np(&actions, dir);
    posix_spawnattr_init(&attributes);
    sigemptyset(&signals);
    posix_spawnattr_setsigmask(&attributes, &signals);
    sigfillset(&signals);
    posix_spawnattr_setsigdefault(&attributes, &signals);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
                                              POSIX_SPAWN_SETPGROUP);
    int error = posix_spawn(pid_out, "/bin/sh", &actions, &attributes,
                            (char *[]){name, option, command, NULL}, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

/* Returns what went wrong, or NULL. */
static const char *
wait_for_shell(pid_t pid)
{
    int exit_status = -1;
    for (int ms = 0; waitpid(pid, &exit_status, WNOHANG) == 0; ms += COMMAND_POLL_MS) {
        if (ms >= COMMAND_MS_MAX) {
            kill(-pid, SIGKILL);
            waitpid(pid, NULL, 0);
            return "did not end in time";
        }
        thread_sleep_us(COMMAND_POLL_MS * 1000);
    }
    return exit_status == 0 ? NULL : "failed";
}

enum status
secret_from_command(struct secret_source source, const char *dir, struct arena *arena,
                    struct slice *secret_out, struct diag *diag)
{
    int ends[2]; /* a secret fits into the pipe, so it is read after the command has ended */
    pid_t pid = 0;
    char *command = arena_strdup(arena, source.value);
    source.value = "..."; /* a command line may contain a token */
    *secret_out = slice_make(NULL, 0);
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
        return refuse(source, strerror(errno), diag);
    }
    int error = spawn_shell(command, dir, ends[1], &pid);
    close(ends[1]);
    const char *why = error != 0 ? strerror(error) : wait_for_shell(pid);
    enum status status = why != NULL ? refuse(source, why, diag)
                                     : read_secret(source, ends[0], arena, secret_out, diag);
    close(ends[0]);
    return status;
}
