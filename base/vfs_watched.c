/* vfs_watched.c: see vfs_watched.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/vfs_watched.h"
#include "base/macros.h"

#include <stdlib.h>

struct watched_file {
    struct vfs_file file;
    struct vfs_file *inner;
};

/* A call that is counted, and where it goes. */
struct watched_call {
    struct open_calls *calls;
    unsigned group;
    struct vfs *vfs;
    struct vfs_file *file;
};

static struct watched_call
begin(struct vfs *vfs)
{
    struct vfs_watched *watched = CONTAINER_OF(vfs, struct vfs_watched, vfs);
    return (struct watched_call){.calls = &watched->calls,
                                 .group = open_calls_begin(&watched->calls),
                                 .vfs = watched->inner};
}

static struct watched_call
begin_on(struct vfs_file *file)
{
    struct watched_call call = begin(file->vfs);
    call.file = CONTAINER_OF(file, struct watched_file, file)->inner;
    call.vfs = call.file->vfs;
    return call;
}

static enum status
end(struct watched_call call, enum status status)
{
    open_calls_end(call.calls, call.group);
    return status;
}

/* ---- files ---- */

static enum status
watched_open(struct vfs *vfs, const char *path, unsigned flags, struct vfs_file **file_out,
             struct diag *diag)
{
    struct watched_call call = begin(vfs);
    struct vfs_file *inner = NULL;
    TRY(end(call, vfs_open(call.vfs, path, flags, &inner, diag)));
    struct watched_file *file = malloc(sizeof(*file));
    ASSERT(file != NULL);
    *file = (struct watched_file){.file.vfs = vfs, .inner = inner};
    *file_out = &file->file;
    return STATUS_OK;
}

static void
watched_close(struct vfs_file *file)
{
    struct watched_call call = begin_on(file);
    vfs_close(call.file);
    end(call, STATUS_OK);
    free(CONTAINER_OF(file, struct watched_file, file));
}

static enum status
watched_read(struct vfs_file *file, uint64_t offset, void *data, size_t size, size_t *size_out,
             struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->read(call.file, offset, data, size, size_out, diag));
}

static enum status
watched_read_cached(struct vfs_file *file, uint64_t offset, void *data, size_t size,
                    size_t *size_out, struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->read_cached(call.file, offset, data, size, size_out, diag));
}

static void
watched_read_ahead(struct vfs_file *file, uint64_t offset, uint64_t size)
{
    struct watched_call call = begin_on(file);
    vfs_read_ahead(call.file, offset, size);
    end(call, STATUS_OK);
}

static enum status
watched_write(struct vfs_file *file, uint64_t offset, const struct iovec *parts, unsigned count,
              struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->write(call.file, offset, parts, count, diag));
}

static enum status
watched_sync(struct vfs_file *file, struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->sync(call.file, diag));
}

static void
watched_write_back(struct vfs_file *file)
{
    struct watched_call call = begin_on(file);
    vfs_write_back(call.file);
    end(call, STATUS_OK);
}

static enum status
watched_truncate(struct vfs_file *file, uint64_t size, struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->truncate(call.file, size, diag));
}

static enum status
watched_allocate(struct vfs_file *file, uint64_t offset, uint64_t size, struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->allocate(call.file, offset, size, diag));
}

static enum status
watched_punch(struct vfs_file *file, uint64_t offset, uint64_t size, struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->punch(call.file, offset, size, diag));
}

static enum status
watched_size(struct vfs_file *file, uint64_t *size_out, struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->size(call.file, size_out, diag));
}

static enum status
watched_lock(struct vfs_file *file, struct diag *diag)
{
    struct watched_call call = begin_on(file);
    return end(call, call.vfs->ops->lock(call.file, diag));
}

/* ---- names ---- */

static enum status
watched_make_dir(struct vfs *vfs, const char *path, struct diag *diag)
{
    struct watched_call call = begin(vfs);
    return end(call, call.vfs->ops->make_dir(call.vfs, path, diag));
}

static enum status
watched_list(struct vfs *vfs, const char *path, vfs_name_fn each, void *arg, struct diag *diag)
{
    struct watched_call call = begin(vfs);
    return end(call, call.vfs->ops->list(call.vfs, path, each, arg, diag));
}

static enum status
watched_rename(struct vfs *vfs, const char *from, const char *to, struct diag *diag)
{
    struct watched_call call = begin(vfs);
    return end(call, call.vfs->ops->rename(call.vfs, from, to, diag));
}

static enum status
watched_remove(struct vfs *vfs, const char *path, struct diag *diag)
{
    struct watched_call call = begin(vfs);
    return end(call, call.vfs->ops->remove(call.vfs, path, diag));
}

static enum status
watched_sync_dir(struct vfs *vfs, const char *path, struct diag *diag)
{
    struct watched_call call = begin(vfs);
    return end(call, call.vfs->ops->sync_dir(call.vfs, path, diag));
}

static enum status
watched_space(struct vfs *vfs, const char *path, struct vfs_space *space_out)
{
    struct watched_call call = begin(vfs);
    return end(call, call.vfs->ops->space(call.vfs, path, space_out));
}

struct vfs *
vfs_watched_init(struct vfs_watched *watched, struct vfs *inner)
{
    *watched = (struct vfs_watched){.vfs.ops = &watched->ops, .inner = inner};
    watched->ops = (struct vfs_ops){
        .open = watched_open,
        .close = watched_close,
        .read = watched_read,
        .read_cached = inner->ops->read_cached != NULL ? watched_read_cached : NULL,
        .read_ahead = inner->ops->read_ahead != NULL ? watched_read_ahead : NULL,
        .write = watched_write,
        .sync = watched_sync,
        .write_back = watched_write_back,
        .truncate = watched_truncate,
        .allocate = watched_allocate,
        .punch = watched_punch,
        .size = watched_size,
        .lock = watched_lock,
        .make_dir = watched_make_dir,
        .list = watched_list,
        .rename = watched_rename,
        .remove = watched_remove,
        .sync_dir = watched_sync_dir,
        .space = inner->ops->space != NULL ? watched_space : NULL,
    };
    return &watched->vfs;
}
