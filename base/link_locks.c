/* link_locks.c: see link_locks.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/link_locks.h"
#include "base/errors.h"
#include "base/thread.h"

#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

#define LOCK_TRIES 50 /* a killed process lets go of one lock after the other */
#define LOCK_RETRY_US 20000

static enum status
lock_link(struct vfs *vfs, const char *link, struct vfs_file **lock_out, struct diag *diag)
{
    TRY(vfs_open(vfs, link, VFS_READ, lock_out, diag));
    for (int i = 0; i < LOCK_TRIES; i++) {
        enum status status = vfs_lock(*lock_out, NULL);
        if (status != STATUS_CONFLICT) {
            return STATUS_OK; /* also on a volume without locks */
        }
        thread_sleep_us(LOCK_RETRY_US);
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_LOCK_FILE_EXISTS,
              "\"%s\" links to a folder that another data directory is using", link);
    diag_hint(diag, "A copy of a data directory needs a copy of that folder, too: use cp -aL.");
    return STATUS_CONFLICT;
}

enum status
link_locks_take(struct vfs *vfs, const char *data_dir, struct link_locks *locks_out,
                struct diag *diag)
{
    static const char *const names[ARRAY_SIZE(locks_out->files)] = {"pages", "wal", "raft"};
    struct stat targets[ARRAY_SIZE(names)] = {0};
    *locks_out = (struct link_locks){0};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        char path[PATH_MAX];
        struct stat link;
        snprintf(path, sizeof(path), "%s/%s", data_dir, names[i]);
        bool is_wanted =
            lstat(path, &link) == 0 && S_ISLNK(link.st_mode) && stat(path, &targets[i]) == 0;
        for (size_t k = 0; k < i; k++) { /* a second lock would conflict with the first */
            is_wanted &= targets[k].st_dev != targets[i].st_dev ||
                         targets[k].st_ino != targets[i].st_ino;
        }
        TRY(is_wanted ? lock_link(vfs, path, &locks_out->files[i], diag) : STATUS_OK);
    }
    return STATUS_OK;
}

void
link_locks_release(struct link_locks *locks)
{
    for (size_t i = 0; i < ARRAY_SIZE(locks->files); i++) {
        vfs_close(locks->files[i]);
        locks->files[i] = NULL;
    }
}
