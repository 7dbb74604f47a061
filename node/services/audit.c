/* audit.c: see audit.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/audit.h"
#include "base/clock.h"
#include "base/codec.h"
#include "base/line_chain.h"
#include "base/lock.h"
#include "base/log.h"

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* JSON takes up to six bytes for one, and all texts must fit CHAIN_LINE_BYTES_MAX. */
#define NAME_BYTES_MAX ((size_t)256)
#define DETAIL_BYTES_MAX ((size_t)128 << 10)
#define LINE_FRAME_BYTES 81U /* the hash of the line before, braces and the line feed */

struct audit {
    struct open_calls writes;
    const struct env *env;
    const struct settings *settings;
    struct mutex mu; /* guards all below */
    int fd, hash_fd; /* audit.log, and audit.hash with the hash of its last line */
    bool is_empty;
    struct line_chain chain;
    uint64_t lost_count, omitted_count; /* since the last whole line */
    int64_t refusal_bytes;              /* in this file */
};

static enum status
open_in_logs(const struct audit *audit, const char *name, int flags, int *fd_out,
             struct diag *diag)
{
    char path[4096];
    snprintf(path, sizeof(path), "%s/%s", audit->settings->paths_logs_dir, name);
    *fd_out = open(path, O_RDWR | O_CREAT | O_CLOEXEC | flags, 0600);
    return *fd_out >= 0 ? STATUS_OK : diag_errno(diag, errno, "open \"%s\"", path);
}

/* Under mu. A failure only makes a rotation at rest look like a break. */
static void
save_hash(const struct audit *audit)
{
    UNUSED(pwrite(audit->hash_fd, audit->chain.hash, sizeof(audit->chain.hash) - 1, 0) < 0);
}

/* Under mu. Swaps the descriptors with those in use. At a start the chain goes on from the
 * file's last line, or from the saved hash if the file is empty. A running node goes on from
 * its own last line: else a reload would mend the chain of a file whose end was cut off. */
static enum status
take_files(struct audit *audit, int *fd_io, int *hash_fd_io, struct diag *diag)
{
    struct line_chain chain = audit->chain;
    char saved[sizeof(chain.hash)] = "";
    int fd = *fd_io, hash_fd = *hash_fd_io;
    if (pread(hash_fd, saved, sizeof(saved) - 1, 0) > 0) {
        (void)line_chain_set_hash(&chain, saved);
    }
    if (!line_chain_resume(&chain, fd)) {
        return diag_errno(diag, errno, "read the audit log");
    }
    if (audit->fd >= 0) {
        (void)line_chain_set_hash(&chain, audit->chain.hash);
    }
    off_t size = lseek(fd, 0, SEEK_END);
    *fd_io = audit->fd;
    *hash_fd_io = audit->hash_fd;
    audit->fd = fd;
    audit->hash_fd = hash_fd;
    audit->chain = chain;
    audit->is_empty = size == 0;
    audit->refusal_bytes = MIN(audit->refusal_bytes, size);
    return STATUS_OK;
}

static void
close_files(int fd, int hash_fd)
{
    if (fd >= 0) {
        close(fd);
    }
    if (hash_fd >= 0) {
        close(hash_fd);
    }
}

/* The old files stay in use if this fails. */
static enum status
open_files(struct audit *audit, struct diag *diag)
{
    int fd = -1, hash_fd = -1;
    TRY(open_in_logs(audit, "audit.log", O_APPEND, &fd, diag));
    enum status status = open_in_logs(audit, "audit.hash", 0, &hash_fd, diag);
    if (status == STATUS_OK) {
        mutex_lock(&audit->mu);
        status = take_files(audit, &fd, &hash_fd, diag);
        mutex_unlock(&audit->mu);
    }
    close_files(fd, hash_fd);
    return status;
}

enum status
audit_open(const struct env *env, const struct settings *settings, struct audit **audit_out,
           struct diag *diag)
{
    *audit_out = NULL;
    if (!settings->logging_audit_enabled) {
        return STATUS_OK;
    }
    struct audit *audit = malloc(sizeof(*audit));
    ASSERT(audit != NULL);
    *audit = (struct audit){.env = env, .settings = settings, .fd = -1, .hash_fd = -1};
    mutex_init(&audit->mu, LOCK_RANK_LEAF);
    line_chain_init(&audit->chain);
    enum status status = open_files(audit, diag);
    if (status != STATUS_OK) {
        audit_close(audit);
        return status;
    }
    audit_settings(audit, "start", settings);
    *audit_out = audit;
    return STATUS_OK;
}

void
audit_close(struct audit *audit)
{
    if (audit == NULL) {
        return;
    }
    if (audit->fd >= 0) {
        audit_write(audit, &(struct audit_event){.action = "stop", .status = "ok"});
        close_files(audit->fd, audit->hash_fd);
    }
    mutex_deinit(&audit->mu);
    free(audit);
}

void
audit_reopen(struct audit *audit)
{
    struct diag diag = {0};
    if (audit != NULL && open_files(audit, &diag) != STATUS_OK) {
        log_error(audit->env->log, "node", "the audit log stays in its old file: %s",
                  diag.message);
    }
}

/* A text that is not UTF-8, such as a user name from a stranger, loses what is not ASCII. */
static void
set_text(json_t *object, const char *name, const char *text, size_t size_max)
{
    if (text == NULL) {
        return;
    }
    size_t size = strnlen(text, size_max);
    if (json_object_set_new(object, name, json_stringn(text, size)) != 0) {
        struct buf ascii = BUF_EMPTY;
        for (size_t i = 0; i < size; i++) {
            buf_u8(&ascii, (uint8_t)text[i] < 0x80 ? (uint8_t)text[i] : '?');
        }
        json_object_set_new(object, name, json_stringn((const char *)ascii.data, size));
        buf_deinit(&ascii);
    }
}

static void
set_number(json_t *object, const char *name, uint64_t number)
{
    if (number != 0) {
        json_object_set_new(object, name, json_integer((json_int_t)number));
    }
}

/* Writes `detail_size` bytes of the event's detail. */
static void
write_line(struct audit *audit, const struct audit_event *event, size_t detail_size)
{
    json_t *object = json_object();
    set_text(object, "timestamp", clock_wall_text(audit->env->clock).text, NAME_BYTES_MAX);
    set_text(object, "node", audit->settings->instance_name, NAME_BYTES_MAX);
    set_text(object, "action", event->action, NAME_BYTES_MAX);
    set_text(object, "status", event->status, NAME_BYTES_MAX);
    set_text(object, "username", event->user, NAME_BYTES_MAX);
    set_text(object, "role", event->role, NAME_BYTES_MAX);
    set_text(object, "address", event->address, NAME_BYTES_MAX);
    set_number(object, "session", event->session_no);
    set_text(object, "detail", event->detail, detail_size);
    if (event->detail != NULL && event->detail[detail_size] != '\0') {
        json_object_set_new(object, "continues", json_true());
    }

    mutex_lock(&audit->mu);
    set_number(object, "lost_before", audit->lost_count);
    set_number(object, "omitted_before", audit->omitted_count);
    if (audit->is_empty) {
        json_object_set_new(object, "opens_file", json_true());
    }
    char *members = json_dumps(object, JSON_COMPACT | JSON_EMBED);
    unsigned group = open_calls_begin(&audit->writes);
    bool is_written = members != NULL &&
                      line_chain_append(&audit->chain, audit->fd, slice_from_text(members));
    audit->lost_count = is_written ? 0 : audit->lost_count + 1;
    save_hash(audit);
    open_calls_end(&audit->writes, group);
    if (is_written) {
        audit->is_empty = false;
        audit->omitted_count = 0;
        audit->refusal_bytes +=
            event->is_refusal ? (int64_t)(strlen(members) + LINE_FRAME_BYTES) : 0;
    }
    bool is_first_loss = audit->lost_count == 1;
    mutex_unlock(&audit->mu);

    free(members);
    json_decref(object);
    if (is_first_loss) {
        log_error(audit->env->log, "node", "the audit log cannot be written: events are lost");
    }
}

void
audit_omit(struct audit *audit)
{
    if (audit != NULL) {
        mutex_lock(&audit->mu);
        audit->omitted_count++;
        mutex_unlock(&audit->mu);
    }
}

static bool
has_room_for_refusals(struct audit *audit)
{
    mutex_lock(&audit->mu);
    int64_t mb_max =
        __atomic_load_n(&audit->settings->logging_max_file_size_mb, __ATOMIC_RELAXED);
    bool has_room = audit->refusal_bytes < mb_max << 20;
    mutex_unlock(&audit->mu);
    return has_room;
}

/* A long detail takes several lines: cutting it off would let padding hide what matters. */
void
audit_write(struct audit *audit, const struct audit_event *event)
{
    struct audit_event rest = *event;
    if (audit != NULL && event->is_refusal && !has_room_for_refusals(audit)) {
        audit_omit(audit);
        return;
    }
    while (audit != NULL) {
        size_t size = rest.detail == NULL ? 0 : strnlen(rest.detail, DETAIL_BYTES_MAX);
        while (size > DETAIL_BYTES_MAX - 4 && (rest.detail[size] & 0xc0) == 0x80) {
            size--; /* to the start of a character */
        }
        write_line(audit, &rest, size);
        if (size == 0 || rest.detail[size] == '\0') {
            return;
        }
        rest.detail += size;
    }
}

void
audit_settings(struct audit *audit, const char *action, const struct settings *settings)
{
    struct buf text = BUF_EMPTY;
    settings_describe(settings, &text);
    buf_u8(&text, 0);
    audit_write(audit, &(struct audit_event){.action = action,
                                             .status = "ok",
                                             .detail = (const char *)text.data});
    buf_deinit(&text);
}

int64_t
audit_look(struct audit *audit)
{
    return audit == NULL
               ? 0
               : open_calls_look(&audit->writes, clock_monotonic_ns(audit->env->clock));
}
