/* restore_mark.c: see restore_mark.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/membership/restore_mark.h"
#include "base/durable_file.h"
#include "cluster/membership/identity.h"

#include <stdio.h>

#define MARK_MAGIC "RDBREST1"

enum status
restore_mark_write(struct env *env, const char *data_dir, enum restore_state state,
                   struct diag *diag)
{
    char raft_dir[CLUSTER_PATH_MAX];
    uint8_t byte = (uint8_t)state;
    TRY(raft_dir_open(env, data_dir, raft_dir, diag));
    return durable_file_write(env->vfs, raft_dir, RESTORE_MARK_NAME, MARK_MAGIC,
                              slice_make(&byte, 1), diag);
}

enum restore_state
restore_mark_read(struct env *env, const char *data_dir)
{
    char raft_dir[CLUSTER_PATH_MAX];
    struct buf bytes = BUF_EMPTY;
    snprintf(raft_dir, sizeof(raft_dir), "%s/raft", data_dir);
    enum status status =
        durable_file_read(env->vfs, raft_dir, RESTORE_MARK_NAME, MARK_MAGIC, &bytes, NULL);
    uint8_t byte = status == STATUS_OK && bytes.size == 1 ? bytes.data[0] : 0;
    buf_deinit(&bytes);
    if (byte >= RESTORE_UNFINISHED && byte <= RESTORE_MOVING) {
        return (enum restore_state)byte;
    }
    /* An error of the disk is left for the files that are read next. */
    return status == STATUS_OK || status == STATUS_CORRUPT ? RESTORE_UNFINISHED : RESTORE_NONE;
}

enum status
restore_mark_remove(struct env *env, const char *raft_dir, struct diag *diag)
{
    char path[CLUSTER_PATH_MAX + 16];
    snprintf(path, sizeof(path), "%s/" RESTORE_MARK_NAME, raft_dir);
    TRY(vfs_remove(env->vfs, path, diag));
    return vfs_sync_dir(env->vfs, raft_dir, diag);
}
