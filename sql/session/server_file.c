/* server_file.c: see server_file.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/server_file.h"
#include "base/env.h"
#include "base/vfs.h"
#include "sql/session/session_state.h"

#include <errno.h>
#include <stdlib.h>

#define BLOCK_BYTES ((size_t)64 << 10)
#define OPEN_FILES_MAX 256U /* of a node. A file is closed when its last block has been read. */

struct server_file {
    struct sql_engine *engine;
    struct vfs_file *open; /* NULL: all of it has been read */
    uint64_t offset;       /* of the next block */
    struct arena arena;
    const char *path;
    uint8_t *block;
    struct slice unread; /* of `block` */
};

static const char *
sqlstate_of(int error_no)
{
    switch (error_no) {
    case ENOENT:
        return SQLSTATE_UNDEFINED_FILE;
    case EACCES:
    case EPERM:
        return SQLSTATE_INSUFFICIENT_PRIVILEGE;
    case 0: /* a pipe */
    case EISDIR:
    case ENOTDIR:
    case ENAMETOOLONG:
        return SQLSTATE_WRONG_OBJECT_TYPE;
    case EMFILE:
    case ENFILE:
        return SQLSTATE_INSUFFICIENT_RESOURCES;
    default:
        return SQLSTATE_IO_ERROR;
    }
}

static enum status
fail_to_open(struct diag *diag, const char *path, const struct diag *cause)
{
    diag_fail(diag, STATUS_INVALID, sqlstate_of(cause->error_no),
              "could not open file \"%s\" for reading: %s", path, diag_reason(cause));
    if (cause->error_no == ENOENT || cause->error_no == EACCES) {
        diag_hint(diag, "COPY FROM instructs the PostgreSQL server process to read a file. You "
                        "may want a client-side facility such as psql's \\copy.");
    }
    return STATUS_INVALID;
}

static void
release(struct server_file *file)
{
    if (file->open != NULL) {
        vfs_close(file->open);
        file->open = NULL;
        atomic_fetch_sub(&file->engine->server_file_count, 1);
    }
}

static enum status
read_block(struct server_file *file, struct diag *diag)
{
    struct diag cause = {0};
    size_t size;
    if (vfs_read_some(file->open, file->offset, file->block, BLOCK_BYTES, &size, &cause) !=
        STATUS_OK) {
        const char *sqlstate = sqlstate_of(cause.error_no);
        return cause.error_no == EISDIR
                   ? diag_fail(diag, STATUS_INVALID, sqlstate, "\"%s\" is a directory",
                               file->path)
                   : diag_fail(diag, STATUS_INVALID, sqlstate,
                               "could not read from COPY file: %s", diag_reason(&cause));
    }
    file->offset += size;
    file->unread = slice_make(file->block, size);
    if (size < BLOCK_BYTES) {
        release(file);
    }
    return STATUS_OK;
}

enum status
server_file_open(struct sql_context *cx, const char *path, struct server_file **file_out)
{
    struct sql_engine *engine = cx->engine;
    const char *directory = engine->options.data_dir;
    const char *whole = path[0] == '/' || path[0] == '\0' || directory == NULL
                            ? path
                            : arena_printf(cx->arena, "%s/%s", directory, path);
    struct diag cause = {0};
    struct vfs_file *open;
    if (vfs_open(engine->options.env->vfs, whole, VFS_READ, &open, &cause) != STATUS_OK) {
        return fail_to_open(cx->diag, path, &cause);
    }
    struct server_file *file = calloc(1, sizeof(*file));
    ASSERT(file != NULL);
    *file = (struct server_file){.engine = engine, .open = open};
    arena_init(&file->arena);
    file->path = arena_printf(&file->arena, "%s", path);
    file->block = arena_alloc(&file->arena, BLOCK_BYTES);
    const bool has_room = atomic_fetch_add(&engine->server_file_count, 1) < OPEN_FILES_MAX;
    enum status status = read_block(file, cx->diag);
    if (status == STATUS_OK && file->open != NULL && !has_room) {
        status = diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_INSUFFICIENT_RESOURCES,
                           "could not open file \"%s\": statements of this node are reading %u "
                           "files already",
                           path, OPEN_FILES_MAX);
        diag_hint(cx->diag, "Close cursors over foreign tables, or try again later.");
    }
    if (status != STATUS_OK) {
        server_file_close(file);
        return status;
    }
    *file_out = file;
    return STATUS_OK;
}

enum status
server_file_read(struct server_file *file, struct sql_context *cx, size_t size_max,
                 struct slice *bytes_out)
{
    if (file->unread.size == 0 && file->open != NULL) {
        TRY(read_block(file, cx->diag));
    }
    *bytes_out = slice_make(file->unread.data, MIN(file->unread.size, size_max));
    file->unread.data += bytes_out->size;
    file->unread.size -= bytes_out->size;
    return STATUS_OK;
}

void
server_file_close(struct server_file *file)
{
    if (file != NULL) {
        release(file);
        arena_deinit(&file->arena);
        free(file);
    }
}
