/* archiver.c: see archiver.h; and v$archive_status.
 *
 *   collect applied entries --16 MiB, or archive_timeout_ms--> write a file --> run the command
 *        ^                                                        (again, until it succeeds)
 *        +------------------------- note the position ---------------------------------+
 *
 * Each node with a command archives the whole log, so a failover needs no hand-over.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/archiver.h"
#include "base/child.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "node/backup/file.h"
#include "node/backup/sources.h"
#include "node/views/views.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define NS_PER_MS ((int64_t)1000000)
#define TURN_MS 200
#define IDLE_MS (60 * 60 * 1000) /* before the first command, which wakes the task */
#define RETRY_MS 1000
#define RETRY_TIMES_MAX 30 /* of RETRY_MS */
#define LASTING_MS 3000    /* a failure that lasts so long is an error and a trouble */
#define HANG_MS 20000      /* so is an attempt that takes so long */
#define STOP_MS 5000
#define COMMAND_MS (5 * 60 * 1000) /* a command that hangs would keep the log without a word */
#define FILE_BYTES ((size_t)16 << 20)
#define COMPLAINT_BYTES 160
#define SPOOL_NAME "log-to-archive"
#define MARK_NAME "archived"
#define MARK_MAGIC "RDBARCH1"

struct archiver {
    struct services *services;
    atomic_bool runs;  /* there has been a command; the task does nothing before */
    atomic_bool is_on; /* there is a command now */
    const char *raft_dir, *spool_path;
    atomic_bool is_stopping;
    atomic_bool must_end;      /* the node stops, or the command that runs has been replaced */
    _Atomic(int64_t) alarm_ns; /* from when on the archive is a trouble; monotonic */
    bool has_alarm;            /* the watch task's */
    _Atomic(uint64_t) position;
    _Atomic(uint64_t)
        told_position;              /* the cluster's command is at least as new; see is_due() */
    _Atomic(uint64_t) due_position; /* the log up to here does not wait for the timeout */
    _Atomic(int64_t) success_us, failure_us;
    _Atomic(uint64_t) failure_count;                /* in a row */
    _Atomic(uint64_t) archived_total, failed_total; /* since the node started */
    struct mutex mu;
    char *own_command, *cluster_command; /* guarded by mu; from malloc(), or NULL */
    /* the thread's: */
    struct arena turn_arena;
    const char *command; /* of this turn */
    bool has_current_command;
    uint64_t mark_position; /* at which archiving has gone on, when it was switched on */
    struct buf entries;     /* from `first` to `last`, as the file will have them */
    uint64_t first, last, last_term;
    int64_t first_ns;   /* when the first of them was collected */
    int64_t failing_ns; /* when the first of the failed attempts in a row began */
    char name[96];      /* of the file that holds them; "": it is not written yet */
};

/* ---- the position ---- */

/* The mark of another Raft id is void: a rewind has replaced entries below it. */
static uint64_t
read_position(struct archiver *archiver)
{
    struct buf bytes = BUF_EMPTY;
    enum status status = durable_file_read(archiver->services->env.vfs, archiver->raft_dir,
                                           MARK_NAME, MARK_MAGIC, &bytes, NULL);
    struct reader in = reader_make(buf_slice(&bytes));
    uint64_t position = status == STATUS_OK && read_u64(&in) == archiver->services->identity.id
                            ? read_u64(&in)
                            : 0;
    buf_deinit(&bytes);
    struct cluster_state state;
    cluster_state(archiver->services->cluster, &state);
    if (position != 0 && position + 1 < state.first_index) {
        log_warning(&archiver->services->log, "backup",
                    "this node cannot archive positions %" PRIu64 " to %" PRIu64
                    ": take a new backup unless another node has archived them",
                    position + 1, state.first_index - 1);
    }
    return MAX(position + 1, state.first_index) - 1;
}

static enum status
write_position(struct archiver *archiver, struct diag *diag)
{
    uint8_t bytes[16];
    put_u64(bytes, archiver->services->identity.id);
    put_u64(bytes + 8, archiver->last);
    TRY(durable_file_write(archiver->services->env.vfs, archiver->raft_dir, MARK_NAME,
                           MARK_MAGIC, slice_make(bytes, sizeof(bytes)), diag));
    atomic_store(&archiver->position, archiver->last);
    return STATUS_OK;
}

/* ---- one file ---- */

static enum status
collect(struct archiver *archiver, struct diag *diag)
{
    struct buf entry = BUF_EMPTY;
    enum status status = STATUS_OK;
    uint64_t applied = store_applied_index(archiver->services->store);
    if (archiver->entries.size == 0) {
        archiver->first = archiver->last + 1;
        archiver->first_ns = clock_monotonic_ns(archiver->services->env.clock);
    }
    while (status == STATUS_OK && archiver->last < applied &&
           archiver->entries.size < FILE_BYTES) {
        status = cluster_read_applied(archiver->services->cluster, archiver->last + 1,
                                      &archiver->last_term, &entry, diag);
        if (status == STATUS_OK) {
            buf_varint(&archiver->entries, archiver->last_term);
            buf_bytes(&archiver->entries, buf_slice(&entry));
            archiver->last++;
        }
    }
    buf_deinit(&entry);
    return status;
}

static enum status
fill_file(struct archiver *archiver, struct vfs_file *file, struct backup_head *head,
          struct diag *diag)
{
    struct backup_key key;
    struct backup_writer writer = {.file = file, .frame_bytes = BACKUP_FRAME_BYTES_MAX};
    TRY(backup_head_of_node(archiver->services, BACKUP_LOG, head, &key, diag));
    head->is_compressed = true;
    head->first_position = archiver->first;
    head->previous_term = cluster_term_of(archiver->services->cluster, archiver->first - 1);
    head->position = archiver->last;
    head->term = archiver->last_term;
    TRY(restore_point_read(archiver->services->env.vfs, archiver->raft_dir,
                           &head->restore_point, diag));
    TRY(backup_writer_begin(&writer, head, &key, diag));
    TRY(backup_writer_write(&writer, buf_slice(&archiver->entries), diag));
    return backup_writer_end(&writer, diag);
}

/* An earlier file is not written over: the command may have linked it into the archive. */
static enum status
write_file(struct archiver *archiver, struct diag *diag)
{
    struct vfs_file *file = NULL;
    struct backup_head head;
    STATUS_IGNORED(
        vfs_remove(archiver->services->env.vfs, archiver->spool_path, NULL)); /* rarely there */
    TRY(vfs_open(archiver->services->env.vfs, archiver->spool_path,
                 VFS_WRITE | VFS_CREATE | VFS_EXCLUSIVE, &file, diag));
    enum status status = fill_file(archiver, file, &head, diag);
    vfs_close(file);
    TRY(status);
    snprintf(archiver->name, sizeof(archiver->name),
             "%016" PRIx64 "-%016" PRIx64 "-%016" PRIx64 ".wal", head.lineage.cluster_id,
             head.first_position, head.id);
    return STATUS_OK;
}

/* The command runs in the data directory, so neither name needs quotes. */
static struct buf
expand_command(struct archiver *archiver)
{
    struct buf text = BUF_EMPTY;
    for (const char *at = archiver->command; *at != '\0'; at++) {
        if (at[0] == '%' && at[1] != '\0' && strchr("pf%", at[1]) != NULL) {
            at++;
            buf_append_text(&text, *at == 'p' ? SPOOL_NAME : *at == 'f' ? archiver->name : "%");
        } else {
            buf_u8(&text, (uint8_t)*at);
        }
    }
    buf_u8(&text, 0);
    return text;
}

/* The end of what the command has written to the file `fd`, as one line of ASCII. */
static void
read_complaint(int fd, char text[COMPLAINT_BYTES + 1])
{
    off_t end = lseek(fd, 0, SEEK_END);
    ssize_t size = pread(fd, text, COMPLAINT_BYTES, MAX(end - COMPLAINT_BYTES, (off_t)0));
    size -= size > 0 && text[size - 1] == '\n';
    for (ssize_t i = 0; i < size; i++) {
        text[i] = text[i] >= ' ' && text[i] <= '~' ? text[i] : ' ';
    }
    text[MAX(size, (ssize_t)0)] = '\0';
}

static enum status
run_command(struct archiver *archiver, struct diag *diag)
{
    char complaint[COMPLAINT_BYTES + 1] = "";
    struct buf text = expand_command(archiver);
    const char *argv[] = {"/bin/sh", "-c", (const char *)text.data, NULL};
    struct child shell = {.argv = argv,
                          .dir = archiver->services->settings.paths_data_dir,
                          .error_fd = memfd_create("archive_command", MFD_CLOEXEC),
                          .timeout_ms = COMMAND_MS,
                          .hurry = &archiver->must_end,
                          .hurry_ms = STOP_MS};
    const char *why = child_run(shell, NULL);
    buf_deinit(&text);
    if (shell.error_fd >= 0) {
        read_complaint(shell.error_fd, complaint);
        close(shell.error_fd);
    }
    return why == NULL ? STATUS_OK
                       : diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR,
                                   "[wal] archive_command for %s: %s%s%s", archiver->name, why,
                                   complaint[0] != '\0' ? ": " : "", complaint);
}

/* Until the archive has such a file, a restore follows the branch that was given up. */
static bool
begins_timeline(const struct archiver *archiver)
{
    struct cluster *cluster = archiver->services->cluster;
    uint64_t term = cluster_timeline_term(cluster);
    return archiver->last_term >= term && cluster_term_of(cluster, archiver->first - 1) < term;
}

/* A directory that joins applies entries before it knows the id of its cluster. While a
 * restart replays the log, the catalog may still have a command that was replaced long ago. */
static bool
is_due(const struct archiver *archiver)
{
    int64_t age_ms =
        (clock_monotonic_ns(archiver->services->env.clock) - archiver->first_ns) / NS_PER_MS;
    return archiver->entries.size > 0 &&
           cluster_lineage(archiver->services->cluster).cluster_id != 0 &&
           archiver->has_current_command &&
           (archiver->entries.size >= FILE_BYTES || atomic_load(&archiver->is_stopping) ||
            age_ms >= archiver->services->settings.wal_archive_timeout_ms ||
            archiver->first <= atomic_load(&archiver->due_position) ||
            begins_timeline(archiver));
}

/* STATUS_AGAIN: no file is due. */
static enum status
archive_file(struct archiver *archiver, struct diag *diag)
{
    /* A command that has failed may have moved the file away, as mv and gzip do. */
    if (archiver->name[0] == '\0' || access(archiver->spool_path, F_OK) != 0) {
        archiver->name[0] = '\0';
        TRY(collect(archiver, diag));
        TRY(is_due(archiver) ? write_file(archiver, diag) : STATUS_AGAIN);
    }
    TRY(run_command(archiver, diag));
    /* The file is in the archive: a retry would make a command fail that never overwrites. */
    archiver->name[0] = '\0';
    buf_deinit(&archiver->entries);
    STATUS_IGNORED(vfs_remove(archiver->services->env.vfs, archiver->spool_path,
                              NULL)); /* or the next turn does */
    return write_position(archiver, diag);
}

/* ---- the thread ---- */

/* The position is 0 meanwhile, so that the log keeps what it has. */
static void
switch_on(struct archiver *archiver)
{
    atomic_store(&archiver->position, 0);
    archiver->last = archiver->mark_position = read_position(archiver);
    atomic_store(&archiver->position, archiver->last);
    atomic_store(&archiver->is_on, true);
}

static void
switch_off(struct archiver *archiver)
{
    atomic_store(&archiver->is_on, false);
    atomic_store(&archiver->position, UINT64_MAX);
    atomic_store(&archiver->failure_count, 0);
    atomic_store(&archiver->alarm_ns, INT64_MAX);
    archiver->name[0] = '\0';
    buf_deinit(&archiver->entries);
    STATUS_IGNORED(vfs_remove(archiver->services->env.vfs, archiver->spool_path, NULL));
    log_warning(&archiver->services->log, "backup", "the log is not archived any more");
}

/* Returns whether there is a command. */
static bool
take_command(struct archiver *archiver)
{
    uint64_t told_position = atomic_load(&archiver->told_position);
    atomic_store(&archiver->must_end, false);
    if (atomic_load(&archiver->is_stopping)) { /* read after the store, so no stop is missed */
        atomic_store(&archiver->must_end, true);
    }
    arena_reset(&archiver->turn_arena);
    archiver->command = archiver_command(archiver, &archiver->turn_arena);
    bool is_wanted = archiver->command[0] != '\0';
    if (is_wanted && !atomic_load(&archiver->is_on)) {
        switch_on(archiver);
    } else if (!is_wanted && atomic_load(&archiver->is_on)) {
        switch_off(archiver);
    }
    archiver->has_current_command = told_position >= archiver->mark_position;
    return is_wanted;
}

/* Returns the pause before the next turn; 0 after a file was archived. */
static int64_t
take_turn(struct archiver *archiver)
{
    struct diag diag = {0};
    struct clock *clock = archiver->services->env.clock;
    if (!take_command(archiver)) {
        return TURN_MS;
    }
    if (atomic_load(&archiver->failure_count) == 0) {
        archiver->failing_ns = clock_monotonic_ns(clock);
    }
    int64_t alarm_ns = atomic_load(&archiver->alarm_ns);
    int64_t hangs_ns = clock_monotonic_ns(clock) + HANG_MS * NS_PER_MS;
    atomic_store(&archiver->alarm_ns, MIN(alarm_ns, hangs_ns));
    enum status status = archive_file(archiver, &diag);
    if (status == STATUS_AGAIN) {
        atomic_store(&archiver->alarm_ns, alarm_ns);
        return TURN_MS;
    }
    bool lasts = status != STATUS_OK &&
                 clock_monotonic_ns(clock) - archiver->failing_ns >= LASTING_MS * NS_PER_MS;
    atomic_store(&archiver->alarm_ns, lasts ? INT64_MIN : INT64_MAX);
    if (status == STATUS_OK) {
        atomic_store(&archiver->success_us, clock_wall_us(clock));
        atomic_store(&archiver->failure_count, 0);
        atomic_fetch_add(&archiver->archived_total, 1);
        return 0;
    }
    log_write(&archiver->services->log, lasts ? LOG_ERROR : LOG_WARNING, "backup",
              "the log is kept until it can be archived: %s", diag.message);
    atomic_store(&archiver->failure_us, clock_wall_us(clock));
    atomic_fetch_add(&archiver->failed_total, 1);
    uint64_t count = atomic_fetch_add(&archiver->failure_count, 1) + 1;
    return (int64_t)MIN(count, (uint64_t)RETRY_TIMES_MAX) * RETRY_MS;
}

void
archiver_run(struct archiver *archiver)
{
    struct clock *clock = archiver->services->env.clock;
    int64_t pause_ms = 0;
    while (scheduler_sleep(archiver->services->scheduler, TASK_ARCHIVE, pause_ms * NS_PER_MS)) {
        pause_ms = atomic_load(&archiver->runs) ? take_turn(archiver) : IDLE_MS;
    }
    if (!atomic_load(&archiver->runs)) {
        return;
    }
    int64_t end_ns = clock_monotonic_ns(clock) + STOP_MS * NS_PER_MS;
    while (take_turn(archiver) == 0 && clock_monotonic_ns(clock) < end_ns) {
    }
    buf_deinit(&archiver->entries);
}

void
archiver_watch(struct archiver *archiver)
{
    struct services *services = archiver->services;
    int64_t alarm_ns = atomic_load(&archiver->alarm_ns);
    bool has_alarm = clock_monotonic_ns(services->env.clock) >= alarm_ns;
    if (has_alarm && !archiver->has_alarm && alarm_ns != INT64_MIN) {
        log_error(
            &services->log, "backup",
            "the log is kept until it can be archived: [wal] archive_command has run for %d s",
            HANG_MS / 1000);
    }
    if (has_alarm != archiver->has_alarm) {
        cluster_note_trouble(services->cluster, TROUBLE_ARCHIVE, has_alarm);
    }
    archiver->has_alarm = has_alarm;
}

enum status
archiver_check_settings(const struct settings *settings, struct diag *diag)
{
    const char *command = settings->wal_archive_command;
    if (command[0] == '\0' ||
        (strstr(command, "%p") != NULL && strstr(command, "%f") != NULL)) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
              "[wal] archive_command must contain %%p and %%f");
    diag_hint(diag,
              "%%p is the file to copy, %%f its name in the archive: \"cp %%p /archive/%%f\".");
    return STATUS_INVALID;
}

/* Returns whether the command has changed. */
static bool
set_command(struct archiver *archiver, char **field, const char *command)
{
    char *copy = command == NULL ? NULL : strdup(command);
    ASSERT(command == NULL || copy != NULL);
    mutex_lock(&archiver->mu);
    char *former = *field;
    *field = copy;
    mutex_unlock(&archiver->mu);
    bool has_changed =
        former == NULL || command == NULL ? former != command : strcmp(former, command) != 0;
    free(former);
    if (has_changed &&
        (field == &archiver->cluster_command || !archiver_has_cluster_command(archiver))) {
        atomic_store(&archiver->must_end, true);
    }
    return has_changed;
}

/* The caller holds the mutex, or is the one that sets the commands. */
static const char *
command_in_force(const struct archiver *archiver)
{
    return archiver->cluster_command != NULL ? archiver->cluster_command
                                             : archiver->own_command;
}

const char *
archiver_command(struct archiver *archiver, struct arena *arena)
{
    mutex_lock(&archiver->mu);
    char *copy = strdup(command_in_force(archiver));
    mutex_unlock(&archiver->mu);
    ASSERT(copy != NULL);
    const char *command = arena_strdup(arena, copy);
    free(copy);
    return command;
}

bool
archiver_has_cluster_command(struct archiver *archiver)
{
    mutex_lock(&archiver->mu);
    bool has = archiver->cluster_command != NULL;
    mutex_unlock(&archiver->mu);
    return has;
}

struct archiver *
archiver_new(struct services *services)
{
    struct archiver *archiver = arena_new(&services->arena, struct archiver);
    archiver->services = services;
    atomic_init(&archiver->told_position, UINT64_MAX);
    atomic_init(&archiver->alarm_ns, INT64_MAX);
    arena_init(&archiver->turn_arena);
    mutex_init(&archiver->mu, LOCK_RANK_LEAF);
    return archiver;
}

void
archiver_delete(struct archiver *archiver)
{
    arena_deinit(&archiver->turn_arena);
    mutex_deinit(&archiver->mu);
    free(archiver->own_command);
    free(archiver->cluster_command);
}

enum status
archiver_open(struct archiver *archiver, struct diag *diag)
{
    struct services *services = archiver->services;
    const char *data_dir = services->settings.paths_data_dir;
    TRY(archiver_check_settings(&services->settings, diag));
    archiver->raft_dir = arena_printf(&services->arena, "%s/raft", data_dir);
    archiver->spool_path = arena_printf(&services->arena, "%s/" SPOOL_NAME, data_dir);
    UNUSED(
        set_command(archiver, &archiver->own_command, services->settings.wal_archive_command));
    return STATUS_OK;
}

void
archiver_start(struct archiver *archiver)
{
    if (atomic_load(&archiver->runs) || command_in_force(archiver)[0] == '\0') {
        return;
    }
    switch_on(archiver);
    atomic_store(&archiver->runs, true);
    scheduler_wake(archiver->services->scheduler, TASK_ARCHIVE);
}

void
archiver_set_cluster_command(struct archiver *archiver, const char *command, uint64_t position)
{
    bool has_changed = set_command(archiver, &archiver->cluster_command, command);
    atomic_store(&archiver->told_position, position);
    if (has_changed) { /* the former command may have earned a long pause */
        scheduler_wake(archiver->services->scheduler, TASK_ARCHIVE);
    }
    if (!atomic_load(&archiver->runs) && command_in_force(archiver)[0] == '\0') {
        atomic_store(&archiver->position, UINT64_MAX);
    }
    archiver_start(archiver);
}

void
archiver_begin_stop(struct archiver *archiver)
{
    atomic_store(&archiver->is_stopping, true);
    atomic_store(&archiver->must_end, true);
}

void
archiver_reload(struct archiver *archiver, struct settings *fresh)
{
    if (archiver->own_command[0] != '\0' && fresh->wal_archive_command[0] != '\0') {
        UNUSED(set_command(archiver, &archiver->own_command, fresh->wal_archive_command));
        fresh->wal_archive_command = archiver->services->settings.wal_archive_command;
    }
}

void
archiver_hurry(struct archiver *archiver)
{
    atomic_store(&archiver->due_position, store_applied_index(archiver->services->store));
}

uint64_t
archiver_failures(const struct archiver *archiver)
{
    return atomic_load(&archiver->failure_count);
}

uint64_t
archiver_position(const struct archiver *archiver)
{
    return atomic_load(&archiver->position);
}

/* ---- v$archive_status ---- */

static enum status
status_rows(void *arg, struct view_writer *out)
{
    struct archiver *archiver = arg;
    if (atomic_load(&archiver->is_on)) {
        view_put_text(out, archiver->services->settings.instance_name);
        view_put_count(out, atomic_load(&archiver->position));
        view_put_count(out, store_applied_index(archiver->services->store));
        view_put_time(out, atomic_load(&archiver->success_us));
        view_put_time(out, atomic_load(&archiver->failure_us));
        view_put_count(out, atomic_load(&archiver->failure_count));
    }
    return STATUS_OK;
}

/* How far this node has archived the log; no row without `[wal] archive_command`. */
const struct view_definition archive_status_view = {
    .columns = "node_name text, archived_position int8, applied_position int8, "
               "last_archived_time timestamptz, last_failed_time timestamptz, "
               "consecutive_failures int8",
    .rows = status_rows,
};

/* ---- pg_stat_archiver; the names of the files are not kept ---- */

static enum status
stat_rows(void *arg, struct view_writer *out)
{
    const struct archiver *archiver = arg;
    view_put_count(out, atomic_load(&archiver->archived_total));
    view_put_null(out);
    view_put_time(out, atomic_load(&archiver->success_us));
    view_put_count(out, atomic_load(&archiver->failed_total));
    view_put_null(out);
    view_put_time(out, atomic_load(&archiver->failure_us));
    view_put_null(out);
    return STATUS_OK;
}

const struct view_definition stat_archiver_view = {
    .columns = "archived_count int8, last_archived_wal text, last_archived_time timestamptz, "
               "failed_count int8, last_failed_wal text, last_failed_time timestamptz, "
               "stats_reset timestamptz",
    .rows = stat_rows,
};
