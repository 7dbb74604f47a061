/* rewind.c: see rewind.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/membership/rewind.h"
#include "base/durable_file.h"
#include "cluster/membership/identity.h"

#include <stdio.h>

#define REWIND_NAME "rewind"
#define REWIND_MAGIC "RDBREWD1"

enum status
rewind_mark_write(struct vfs *vfs, const char *raft_dir, const struct rewind_mark *mark,
                  struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    buf_u64(&bytes, mark->range.first);
    buf_u64(&bytes, mark->range.last);
    membership_encode(&mark->membership, &bytes);
    enum status status =
        durable_file_write(vfs, raft_dir, REWIND_NAME, REWIND_MAGIC, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

enum status
rewind_mark_read(struct vfs *vfs, const char *raft_dir, struct rewind_mark *mark_out,
                 struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    *mark_out = (struct rewind_mark){0};
    enum status status =
        durable_file_read(vfs, raft_dir, REWIND_NAME, REWIND_MAGIC, &bytes, diag);
    if (status == STATUS_OK) {
        struct reader reader = reader_make(buf_slice(&bytes));
        mark_out->range.first = read_u64(&reader);
        mark_out->range.last = read_u64(&reader);
        status = membership_decode(read_slice(&reader, reader_left(&reader)),
                                   &mark_out->membership, diag);
    }
    buf_deinit(&bytes);
    return status;
}

enum status
rewind_mark_remove(struct vfs *vfs, const char *raft_dir, struct diag *diag)
{
    char path[CLUSTER_PATH_MAX + sizeof(REWIND_NAME)];
    snprintf(path, sizeof(path), "%s/" REWIND_NAME, raft_dir);
    TRY(vfs_remove(vfs, path, diag));
    return vfs_sync_dir(vfs, raft_dir, diag);
}

enum status
cluster_rewind_range(struct env *env, const char *data_dir, struct rewind_range *range_out,
                     struct diag *diag)
{
    char raft_dir[CLUSTER_PATH_MAX];
    struct rewind_mark mark;
    TRY(raft_dir_open(env, data_dir, raft_dir, diag));
    TRY(rewind_mark_read(env->vfs, raft_dir, &mark, diag));
    *range_out = mark.range;
    return STATUS_OK;
}
