/* temp_files.c: see temp_files.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/temp/temp_files.h"
#include "base/cipher.h"
#include "base/data_dir.h"
#include "base/errors.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define FOLDER "temp"
#define PATH_BYTES (TEMP_DIR_BYTES + 24) /* a file's name is a number */
#define ENCRYPTED_AT_ONCE ((size_t)32 << 10)

struct temp_file {
    struct temp_files *files;
    struct temp_use *use;
    struct vfs_file *file;
    uint64_t no, bytes;
    unsigned ref_count;
    struct key_stream key_stream; /* if files are encrypted */
};

static void
path_of(const struct temp_files *files, uint64_t no, char path_out[PATH_BYTES])
{
    snprintf(path_out, PATH_BYTES, "%s/%" PRIu64, files->dir, no);
}

/* ---- the directory ---- */

struct leftovers {
    const struct temp_files *files;
    enum status status;
    struct diag *diag;
};

static void
remove_leftover(void *arg, const char *name)
{
    struct leftovers *leftovers = arg;
    char path[PATH_BYTES];
    int length = snprintf(path, sizeof(path), "%s/%s", leftovers->files->dir, name);
    if (leftovers->status == STATUS_OK && data_dir_owns(FOLDER, name) && length > 0 &&
        (size_t)length < sizeof(path)) {
        leftovers->status = vfs_remove(leftovers->files->vfs, path, leftovers->diag);
    }
}

enum status
temp_files_init(struct temp_files *files, const struct env *env, const char *data_dir,
                struct diag *diag)
{
    files->vfs = env->vfs;
    files->encrypted = env->cipher != NULL;
    int length = snprintf(files->dir, sizeof(files->dir), "%s/" FOLDER, data_dir);
    if (length < 0 || (size_t)length >= sizeof(files->dir)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "data directory's name is too long");
    }
    struct leftovers leftovers = {.files = files, .status = STATUS_OK, .diag = diag};
    TRY(vfs_make_dir(files->vfs, files->dir, diag));
    TRY(vfs_list(files->vfs, files->dir, remove_leftover, &leftovers, diag));
    return leftovers.status;
}

struct temp_listing {
    const struct temp_files *files;
    struct buf *listed;
};

/* A file that has gone meanwhile is left out. */
static void
list_file(void *arg, const char *name)
{
    const struct temp_listing *listing = arg;
    struct temp_listed listed = {.no = strtoull(name, NULL, 10)};
    struct vfs_file *file;
    char path[PATH_BYTES];
    path_of(listing->files, listed.no, path);
    if (data_dir_owns(FOLDER, name) &&
        vfs_open(listing->files->vfs, path, VFS_READ, &file, NULL) == STATUS_OK) {
        if (vfs_size(file, &listed.bytes, NULL) == STATUS_OK) {
            buf_append(listing->listed, &listed, sizeof(listed));
        }
        vfs_close(file);
    }
}

enum status
temp_files_list(const struct temp_files *files, struct buf *listed_out, struct diag *diag)
{
    struct temp_listing listing = {files, listed_out};
    return vfs_list(files->vfs, files->dir, list_file, &listing, diag);
}

/* ---- files ---- */

/* What would be damage in a file that keeps data passes here. */
static enum status
settle(enum status status, const struct diag *local, struct diag *diag)
{
    if (status == STATUS_OK) {
        return STATUS_OK;
    }
    const char *sqlstate =
        status == STATUS_LIMIT ? local->sqlstate : SQLSTATE_INSUFFICIENT_RESOURCES;
    return diag_fail(diag, STATUS_LIMIT, sqlstate, "could not use a temporary file: %s",
                     local->message);
}

enum status
temp_file_open(struct temp_files *files, struct temp_use *use, struct temp_file **file_out,
               struct diag *diag)
{
    struct temp_file *file = calloc(1, sizeof(*file));
    struct diag local = {0};
    char path[PATH_BYTES];
    ASSERT(file != NULL);
    *file_out = NULL;
    *file = (struct temp_file){.files = files, .use = use, .ref_count = 1};
    file->no = atomic_fetch_add(&files->made_count, 1);
    path_of(files, file->no, path);
    enum status status =
        vfs_open(files->vfs, path, VFS_READ | VFS_WRITE | VFS_CREATE, &file->file, &local);
    if (status != STATUS_OK) {
        free(file);
        return settle(status, &local, diag);
    }
    if (files->encrypted) {
        key_stream_init(&file->key_stream);
    }
    *file_out = file;
    return STATUS_OK;
}

struct temp_file *
temp_file_ref(struct temp_file *file)
{
    file->ref_count++;
    return file;
}

void
temp_file_unref(struct temp_file *file)
{
    char path[PATH_BYTES];
    if (file == NULL || --file->ref_count > 0) {
        return;
    }
    vfs_close(file->file);
    path_of(file->files, file->no, path);
    STATUS_IGNORED(vfs_remove(file->files->vfs, path, NULL)); /* else the next start does it */
    if (file->use != NULL) {
        file->use->bytes -= file->bytes;
    }
    free(file);
}

static enum status
check_room(const struct temp_file *file, size_t size, struct diag *diag)
{
    const struct volume *volume = file->files->volume;
    const struct temp_use *use = file->use;
    if (volume != NULL && volume_refuses_growth(volume)) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                         "could not write a temporary file: the disk is nearly full");
    }
    if (use != NULL && use->limit_bytes != 0 && use->bytes + size > use->limit_bytes) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_CONFIGURATION_LIMIT_EXCEEDED,
                         "temporary file size exceeds temp_file_limit (%" PRIu64 "kB)",
                         use->limit_bytes >> 10);
    }
    return STATUS_OK;
}

static enum status
write_at_end(const struct temp_file *file, struct slice bytes, struct diag *diag)
{
    if (!file->files->encrypted) {
        return vfs_write(file->file, file->bytes, bytes.data, bytes.size, diag);
    }
    uint8_t piece[ENCRYPTED_AT_ONCE];
    for (size_t at = 0; at < bytes.size; at += sizeof(piece)) {
        size_t size = MIN(bytes.size - at, sizeof(piece));
        memcpy(piece, bytes.data + at, size);
        key_stream_apply(&file->key_stream, file->bytes + at, piece, size);
        TRY(vfs_write(file->file, file->bytes + at, piece, size, diag));
    }
    return STATUS_OK;
}

enum status
temp_file_append(struct temp_file *file, struct slice bytes, uint64_t *at_out,
                 struct diag *diag)
{
    struct diag local = {0};
    TRY(check_room(file, bytes.size, diag));
    TRY(settle(write_at_end(file, bytes, &local), &local, diag));
    if (at_out != NULL) {
        *at_out = file->bytes;
    }
    file->bytes += bytes.size;
    atomic_fetch_add_explicit(&file->files->written_bytes, bytes.size, memory_order_relaxed);
    if (file->use != NULL) {
        file->use->bytes += bytes.size;
    }
    return STATUS_OK;
}

enum status
temp_file_read(struct temp_file *file, uint64_t at, void *data, size_t size, struct diag *diag)
{
    struct diag local = {0};
    TRY(settle(vfs_read(file->file, at, data, size, &local), &local, diag));
    if (file->files->encrypted) {
        key_stream_apply(&file->key_stream, at, data, size);
    }
    return STATUS_OK;
}

uint64_t
temp_file_bytes(const struct temp_file *file)
{
    return file->bytes;
}
