/* log_files.c: see log_files.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/log_files.h"
#include "base/release.h"
#include "node/node_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define TIME_BYTES 19 /* each line begins with its time: 2026-12-25T11:09:54 */
#define DAY_US ((int64_t)24 * 3600 * 1000 * 1000)

static const char *const names[] = {
    [LOG_FILE_SERVER] = "rustydb.log", [LOG_FILE_SLOW] = "slow-query.log"};

struct log_path {
    char text[PATH_MAX];
};

static struct log_path
path_with(const struct node *node, enum log_file file, const char *suffix)
{
    struct log_path path;
    snprintf(path.text, sizeof(path.text), "%s/%s%s", node->settings.paths_logs_dir,
             names[file], suffix);
    return path;
}

/* Generation 0 is the file that is being written. */
static struct log_path
path_of(const struct node *node, enum log_file file, int generation)
{
    char suffix[16] = "";
    if (generation > 0) {
        snprintf(suffix, sizeof(suffix), ".%d", generation);
    }
    return path_with(node, file, suffix);
}

/* The path may name a pipe. A reader that is behind loses lines, and holds up no writer. */
static int
open_for_append(const char *path)
{
    return open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK, 0600);
}

void
log_files_init(struct log_files *files)
{
    *files = (struct log_files){.fds = {-1, -1}};
    mutex_init(&files->mu, LOCK_RANK_LEAF);
}

void
log_files_deinit(struct log_files *files)
{
    for (enum log_file file = 0; file < LOG_FILE_COUNT; file++) {
        if (files->fds[file] >= 0) {
            close(files->fds[file]);
        }
    }
    mutex_deinit(&files->mu);
}

/* The variable alone proves nothing: a process inherits it also with a redirected output. */
static bool
output_is_journal(void)
{
    const char *stream = getenv("JOURNAL_STREAM");
    struct stat output;
    char own[48];
    if (stream == NULL || fstat(STDOUT_FILENO, &output) != 0) {
        return false;
    }
    snprintf(own, sizeof(own), "%llu:%llu", (unsigned long long)output.st_dev,
             (unsigned long long)output.st_ino);
    return strcmp(stream, own) == 0;
}

enum status
log_files_open(struct node *node, struct diag *diag)
{
    for (enum log_file file = 0; file < LOG_FILE_COUNT; file++) {
        struct log_path path = path_of(node, file, 0);
        node->logs.fds[file] = open_for_append(path.text);
        if (node->logs.fds[file] < 0) {
            return diag_errno(diag, errno, "open \"%s\"", path.text);
        }
    }
    logger_deinit(&node->log);
    logger_init(&node->log, node->env.clock, node->settings.instance_name,
                node->logs.fds[LOG_FILE_SERVER]);
    node->log.level = settings_log_level(&node->settings);
    bool is_copied = output_is_journal() || strcmp(node->settings.logging_mode, "both") == 0;
    node->log.second_fd = is_copied ? STDOUT_FILENO : -1;
    return STATUS_OK;
}

/* Takes `fresh`, and directs the writers of `file` to it. Returns an errno value. */
static int
switch_to(struct node *node, enum log_file file, int fresh)
{
    int error = dup3(fresh, node->logs.fds[file], O_CLOEXEC) < 0 ? errno : 0;
    close(fresh);
    return error;
}

void
log_files_reopen(struct node *node)
{
    for (enum log_file file = 0; file < LOG_FILE_COUNT && node->logs.fds[file] >= 0; file++) {
        mutex_lock(&node->logs.mu);
        int fresh = open_for_append(path_of(node, file, 0).text);
        int error = fresh < 0 ? errno : switch_to(node, file, fresh);
        mutex_unlock(&node->logs.mu);
        if (error != 0) {
            log_warning(&node->log, "node", "%s cannot be opened again: %s", names[file],
                        strerror(error));
        }
    }
}

void
log_files_tail(struct node *node, size_t bytes_max, struct buf *out)
{
    int fd = node->logs.fds[LOG_FILE_SERVER];
    struct stat status;
    if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) {
        return;
    }
    size_t size = MIN((size_t)status.st_size, bytes_max);
    uint8_t *bytes = buf_reserve(out, size);
    ssize_t got = pread(fd, bytes, size, status.st_size - (off_t)size);
    size_t end = (size_t)MAX(got, 0), first = 0;
    if (size < (size_t)status.st_size) {
        while (first < end && bytes[first++] != '\n') {
        }
    }
    memmove(bytes, bytes + first, end - first);
    out->size += end - first;
}

/* ---- rotation ---- */

/* The file's first line says when the file began, also after a restart. */
static bool
is_due(const struct node *node, enum log_file file)
{
    int fd = node->logs.fds[file];
    struct stat status;
    char began[TIME_BYTES];
    if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode) ||
        pread(fd, began, sizeof(began), 0) != sizeof(began)) {
        return false;
    }
    struct time_text day_ago = wall_time_text(clock_wall_us(node->env.clock) - DAY_US);
    int64_t mb_max =
        __atomic_load_n(&node->settings.logging_max_file_size_mb, __ATOMIC_RELAXED);
    return status.st_size >= mb_max << 20 || memcmp(began, day_ago.text, sizeof(began)) <= 0;
}

/* Each generation below the first missing one moves up by one. Only when none is missing is the
 * oldest overwritten. Returns an errno value. */
static int
shift_generations(const struct node *node, enum log_file file)
{
    int gap = 0;
    while (gap < __atomic_load_n(&node->settings.logging_max_files, __ATOMIC_RELAXED) &&
           access(path_of(node, file, gap).text, F_OK) == 0) {
        gap++;
    }
    for (; gap > 0; gap--) {
        if (rename(path_of(node, file, gap - 1).text, path_of(node, file, gap).text) != 0) {
            return errno;
        }
    }
    return 0;
}

/* The new file is made first, because that fails on a full disk. Returns an errno value. */
static int
rotate(struct node *node, enum log_file file)
{
    struct log_path fresh_path = path_with(node, file, ".new");
    int fresh = open_for_append(fresh_path.text);
    if (fresh < 0) {
        return errno;
    }
    int error = shift_generations(node, file);
    if (error == 0 && rename(fresh_path.text, path_of(node, file, 0).text) != 0) {
        error = errno;
    }
    if (error != 0) {
        close(fresh);
        return error;
    }
    return switch_to(node, file, fresh);
}

void
log_files_rotate(struct node *node)
{
    struct log_files *files = &node->logs;
    for (enum log_file file = 0; file < LOG_FILE_COUNT; file++) {
        if (!__atomic_load_n(&node->settings.logging_rotate, __ATOMIC_RELAXED) ||
            files->fds[file] < 0 || !is_due(node, file)) {
            continue;
        }
        mutex_lock(&files->mu);
        int error = rotate(node, file);
        mutex_unlock(&files->mu);
        if (error == 0) {
            log_info(&node->log, "node", "RustyDB %s rotated %s",
                     release_text(release_running()->version).text, names[file]);
        } else if (!files->cannot_rotate[file]) {
            log_warning(&node->log, "node", "%s cannot be rotated, and keeps growing: %s",
                        names[file], strerror(error));
        }
        files->cannot_rotate[file] = error != 0;
    }
}
