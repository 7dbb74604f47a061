/* local_backup.c: see local_backup.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/local_backup.h"
#include "base/data_dir.h"
#include "base/errors.h"
#include "node/backup/file.h"
#include "node/services/services.h"
#include "sql/types/utf8.h"
#include "storage/page/pages_stream.h"

#include <openssl/crypto.h>
#include <stdio.h>

#define NAME_BYTES sizeof("/0123456789abcdef.backup")
#define PARTIAL ".partial"

void
local_backup_init(struct local_backup *backup, struct services *services,
                  struct backup_sources *sources)
{
    backup->services = services;
    backup->sources = sources;
    waiter_init(&backup->waiter);
}

void
local_backup_deinit(struct local_backup *backup)
{
    waiter_cancel_for(&backup->waiter, CANCEL_SHUTDOWN);
    if (backup->has_thread) {
        thread_join(&backup->thread);
    }
    waiter_deinit(&backup->waiter);
}

/* ---- the thread ---- */

static enum status
write_pages(struct local_backup *backup, struct backup_writer *writer, struct buf *pages,
            struct diag *diag)
{
    TRY(backup_writer_begin(writer, &backup->head, &backup->key, diag));
    do {
        if (waiter_cancelled(&backup->waiter)) {
            return waiter_report_cancel(&backup->waiter, diag);
        }
        buf_clear(pages);
        TRY(backup_source_read(backup->sources, backup->head.id, &backup->waiter, pages, diag));
        TRY(backup_writer_write(writer, buf_slice(pages), diag));
    } while (pages->size > 0);
    return backup_writer_end(writer, diag);
}

static enum status
write_file(struct local_backup *backup, uint64_t *size_out, struct diag *diag)
{
    struct vfs *vfs = backup->services->env.vfs;
    size_t record_bytes = stream_record_bytes(backup->head.page_size);
    struct backup_writer writer = {
        .frame_bytes = BACKUP_FRAME_BYTES_MAX / record_bytes * record_bytes, .thread_count = 1};
    struct buf pages = BUF_EMPTY;
    char partial[BACKUP_TEXT_BYTES + sizeof(PARTIAL)];
    snprintf(partial, sizeof(partial), "%s" PARTIAL, backup->path);
    TRY(vfs_open(vfs, partial, VFS_WRITE | VFS_CREATE | VFS_EXCLUSIVE, &writer.file, diag));
    enum status status = write_pages(backup, &writer, &pages, diag);
    vfs_close(writer.file);
    buf_deinit(&pages);
    status = status == STATUS_OK ? vfs_rename(vfs, partial, backup->path, diag) : status;
    if (status != STATUS_OK) {
        STATUS_IGNORED(vfs_remove(vfs, partial, NULL)); /* the first error is reported */
        return status;
    }
    *size_out = writer.size_bytes;
    return vfs_sync_dir(vfs, backup->dir, diag);
}

/* `failure` is NULL for a backup that is complete. */
static void
record_end(struct local_backup *backup, uint64_t size_bytes, const struct diag *failure)
{
    struct backup_outcome outcome = {.status = BACKUP_COMPLETED, .size_bytes = size_bytes};
    struct diag diag = {0};
    if (failure == NULL) {
        memcpy(outcome.location, backup->path, sizeof(outcome.location));
    } else {
        outcome.status = BACKUP_FAILED;
        snprintf(outcome.failure, sizeof(outcome.failure), "%.*s", BACKUP_TEXT_BYTES - 1,
                 failure->message);
        UNUSED(utf8_mend(outcome.failure));
        log_warning(&backup->services->log, "node", "a backup has failed: %s",
                    failure->message);
    }
    OPENSSL_cleanse(&backup->key, sizeof(backup->key));
    if (backup_source_end(backup->sources, backup->head.id, &outcome, &diag) != STATUS_OK) {
        log_warning(&backup->services->log, "node", "the end of a backup is not recorded: %s",
                    diag.message);
    }
}

static void
run(void *arg)
{
    struct local_backup *backup = arg;
    struct diag diag = {0};
    uint64_t size_bytes = 0;
    enum status status = write_file(backup, &size_bytes, &diag);
    atomic_store(&backup->is_writing, false); /* before the view says so; a start joins us */
    record_end(backup, size_bytes, status == STATUS_OK ? NULL : &diag);
}

/* ---- the start ---- */

static enum status
refuse_second(struct diag *diag)
{
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE, "this node is writing a backup");
    diag_hint(diag, "Wait until v$backup_history shows its end.");
    return STATUS_CONFLICT;
}

static enum status
take_dir(struct local_backup *backup, const char *dir, struct diag *diag)
{
    if (dir[0] != '/' || strlen(dir) + NAME_BYTES > BACKUP_TEXT_BYTES) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" cannot be the destination of a backup", dir);
        diag_hint(diag, "Name a folder on this node by an absolute path of %zu bytes at most.",
                  BACKUP_TEXT_BYTES - NAME_BYTES);
        return STATUS_INVALID;
    }
    if (data_dir_has(backup->services->settings.paths_data_dir, dir)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" lies in the data directory, where a start or a restore may remove it",
                  dir);
        diag_hint(diag, "Name a folder outside of it.");
        return STATUS_INVALID;
    }
    struct diag why = {0};
    if (vfs_make_dir(backup->services->env.vfs, dir, &why) != STATUS_OK) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "%s", why.message);
        diag_hint(diag, "Name a folder into which the server may write.");
        return STATUS_INVALID;
    }
    snprintf(backup->dir, sizeof(backup->dir), "%s", dir);
    return STATUS_OK;
}

static enum status
begin(struct local_backup *backup, const struct local_backup_request *request,
      struct local_backup_start *start_out, struct diag *diag)
{
    if (backup->has_thread) {
        thread_join(&backup->thread);
    }
    backup->has_thread = false;
    TRY(take_dir(backup, request->dir, diag));
    struct backup_request source = {.type = request->type, .waiter = request->waiter};
    TRY(backup_source_begin(backup->sources, &source, &backup->head, &backup->key, diag));
    backup->head.is_compressed = request->compresses;
    snprintf(backup->path, sizeof(backup->path), "%s/%.16s.backup", request->dir,
             backup_id_text(backup->head.id).text);
    start_out->id = backup->head.id;
    start_out->started_us = backup->head.created_us;
    memcpy(start_out->path, backup->path, sizeof(start_out->path));
    atomic_store(&backup->is_writing, true);
    enum status status =
        thread_start(&backup->thread, THREAD_BACKGROUND, "backup", run, backup, diag);
    backup->has_thread = status == STATUS_OK;
    if (status != STATUS_OK) {
        atomic_store(&backup->is_writing, false);
        record_end(backup, 0, diag);
    }
    return status;
}

enum status
local_backup_start(struct local_backup *backup, const struct local_backup_request *request,
                   struct local_backup_start *start_out, struct diag *diag)
{
    if (atomic_exchange(&backup->is_starting, true)) {
        return refuse_second(diag);
    }
    enum status status = atomic_load(&backup->is_writing)
                             ? refuse_second(diag)
                             : begin(backup, request, start_out, diag);
    atomic_store(&backup->is_starting, false);
    return status;
}
