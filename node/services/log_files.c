/* log_files.c: see log_files.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/log_files.h"
#include "base/release.h"
#include "node/services/services.h"
#include "sql/types/utf8.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define TIME_BYTES 19 /* each line begins with its time: 2026-12-25T11:09:54 */
#define DAY_US ((int64_t)24 * 3600 * 1000 * 1000)

enum log_file { LOG_FILE_SERVER, LOG_FILE_SLOW, LOG_FILE_COUNT };

struct log_files {
    struct services *services;
    struct mutex mu;                    /* held while a file is replaced */
    int fds[LOG_FILE_COUNT];            /* -1: none, as in the simulator */
    bool cannot_rotate[LOG_FILE_COUNT]; /* the last attempt failed, and the log has said so */
};

static const char *const names[] = {
    [LOG_FILE_SERVER] = "rustydb.log", [LOG_FILE_SLOW] = "slow-query.log"};

struct log_path {
    char text[PATH_MAX];
};

static struct log_path
path_with(const struct log_files *files, enum log_file file, const char *suffix)
{
    struct log_path path;
    snprintf(path.text, sizeof(path.text), "%s/%s%s", files->services->settings.paths_logs_dir,
             names[file], suffix);
    return path;
}

/* Generation 0 is the file that is being written. */
static struct log_path
path_of(const struct log_files *files, enum log_file file, int generation)
{
    char suffix[16] = "";
    if (generation > 0) {
        snprintf(suffix, sizeof(suffix), ".%d", generation);
    }
    return path_with(files, file, suffix);
}

/* The path may name a pipe. A reader that is behind loses lines, and holds up no writer. */
static int
open_for_append(const char *path)
{
    return open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK, 0600);
}

struct log_files *
log_files_new(struct services *services)
{
    struct log_files *files = arena_new(&services->arena, struct log_files);
    files->services = services;
    files->fds[LOG_FILE_SERVER] = files->fds[LOG_FILE_SLOW] = -1;
    mutex_init(&files->mu, LOCK_RANK_LEAF);
    return files;
}

void
log_files_delete(struct log_files *files)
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
log_files_open(struct log_files *files, struct diag *diag)
{
    for (enum log_file file = 0; file < LOG_FILE_COUNT; file++) {
        struct log_path path = path_of(files, file, 0);
        files->fds[file] = open_for_append(path.text);
        if (files->fds[file] < 0) {
            return diag_errno(diag, errno, "open \"%s\"", path.text);
        }
    }
    logger_deinit(&files->services->log);
    logger_init(&files->services->log, files->services->env.clock,
                files->services->settings.instance_name, files->fds[LOG_FILE_SERVER]);
    files->services->log.level = settings_log_level(&files->services->settings);
    bool is_copied =
        output_is_journal() || strcmp(files->services->settings.logging_mode, "both") == 0;
    files->services->log.second_fd = is_copied ? STDOUT_FILENO : -1;
    return STATUS_OK;
}

/* Takes `fresh`, and directs the writers of `file` to it. Returns an errno value. */
static int
switch_to(struct log_files *files, enum log_file file, int fresh)
{
    int error = dup3(fresh, files->fds[file], O_CLOEXEC) < 0 ? errno : 0;
    close(fresh);
    return error;
}

void
log_files_reopen(struct log_files *files)
{
    for (enum log_file file = 0; file < LOG_FILE_COUNT && files->fds[file] >= 0; file++) {
        mutex_lock(&files->mu);
        int fresh = open_for_append(path_of(files, file, 0).text);
        int error = fresh < 0 ? errno : switch_to(files, file, fresh);
        mutex_unlock(&files->mu);
        if (error != 0) {
            log_warning(&files->services->log, "node", "%s cannot be opened again: %s",
                        names[file], strerror(error));
        }
    }
}

void
log_files_tail(struct log_files *files, size_t bytes_max, struct buf *out)
{
    int fd = files->fds[LOG_FILE_SERVER];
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
is_due(const struct log_files *files, enum log_file file)
{
    int fd = files->fds[file];
    struct stat status;
    char began[TIME_BYTES];
    if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode) ||
        pread(fd, began, sizeof(began), 0) != sizeof(began)) {
        return false;
    }
    struct time_text day_ago =
        wall_time_text(clock_wall_us(files->services->env.clock) - DAY_US);
    int64_t mb_max =
        __atomic_load_n(&files->services->settings.logging_max_file_size_mb, __ATOMIC_RELAXED);
    struct time_text future =
        wall_time_text(clock_wall_us(files->services->env.clock) + CLOCK_SKEW_MAX_US);
    bool began_in_future =
        isdigit((unsigned char)began[0]) && memcmp(began, future.text, sizeof(began)) > 0;
    return status.st_size >= mb_max << 20 || began_in_future ||
           memcmp(began, day_ago.text, sizeof(began)) <= 0;
}

/* Each generation below the first missing one moves up by one. Only when none is missing is the
 * oldest overwritten. Returns an errno value. */
static int
shift_generations(const struct log_files *files, enum log_file file)
{
    int gap = 0;
    while (
        gap < __atomic_load_n(&files->services->settings.logging_max_files, __ATOMIC_RELAXED) &&
        access(path_of(files, file, gap).text, F_OK) == 0) {
        gap++;
    }
    for (; gap > 0; gap--) {
        if (rename(path_of(files, file, gap - 1).text, path_of(files, file, gap).text) != 0) {
            return errno;
        }
    }
    return 0;
}

/* The new file is made first, because that fails on a full disk. Returns an errno value. */
static int
rotate(struct log_files *files, enum log_file file)
{
    struct log_path fresh_path = path_with(files, file, ".new");
    int fresh = open_for_append(fresh_path.text);
    if (fresh < 0) {
        return errno;
    }
    int error = shift_generations(files, file);
    if (error == 0 && rename(fresh_path.text, path_of(files, file, 0).text) != 0) {
        error = errno;
    }
    if (error != 0) {
        close(fresh);
        return error;
    }
    return switch_to(files, file, fresh);
}

void
log_files_rotate(struct log_files *files)
{
    for (enum log_file file = 0; file < LOG_FILE_COUNT; file++) {
        if (!__atomic_load_n(&files->services->settings.logging_rotate, __ATOMIC_RELAXED) ||
            files->fds[file] < 0 || !is_due(files, file)) {
            continue;
        }
        mutex_lock(&files->mu);
        int error = rotate(files, file);
        mutex_unlock(&files->mu);
        if (error == 0) {
            log_info(&files->services->log, "node", "RustyDB %s rotated %s",
                     release_text(release_running()->version).text, names[file]);
        } else if (!files->cannot_rotate[file]) {
            log_warning(&files->services->log, "node",
                        "%s cannot be rotated, and keeps growing: %s", names[file],
                        strerror(error));
        }
        files->cannot_rotate[file] = error != 0;
    }
}

/* ---- slow-query.log ---- */

#define TEXT_BYTES_MAX 4096U /* of a statement */

/* On one line, whatever the statement holds. */
static void
append_text(struct buf *line, const char *text)
{
    size_t size = utf8_valid_prefix(slice_make(text, strnlen(text, TEXT_BYTES_MAX)));
    for (size_t i = 0; i < size; i++) {
        buf_u8(line, (uint8_t)text[i] < ' ' ? ' ' : (uint8_t)text[i]);
    }
    if (text[size] != '\0') {
        buf_append(line, "...", 3);
    }
}

void
log_files_write_slow(struct log_files *files, const struct slow_statement *slow)
{
    int fd = files->fds[LOG_FILE_SLOW];
    if (fd < 0) {
        return;
    }
    char head[512];
    int size = snprintf(head, sizeof(head),
                        "%s [SLOW QUERY] Query time: %.3f ms, session: %llu, user: %.64s, "
                        "database: %.64s, result: %.96s, Query: ",
                        clock_wall_text(files->services->env.clock).text,
                        (double)slow->duration_ns / 1e6, (unsigned long long)slow->session_no,
                        slow->user, slow->database, slow->tag[0] == '\0' ? "-" : slow->tag);
    struct buf line = BUF_EMPTY;
    buf_append(&line, head, MIN((size_t)size, sizeof(head) - 1));
    append_text(&line, slow->text);
    buf_u8(&line, '\n');
    /* What a full disk does not take is lost: the statement is not to suffer for it. */
    logger_append(&files->services->log, fd, line.data, line.size);
    buf_deinit(&line);
}
