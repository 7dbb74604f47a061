/* link_locks.h: a copy of a data directory shares with it the folders that are symbolic links.
 * So whoever has locked a directory locks these, too.
 *
 * Thread:   the holder of the directory's lock.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/vfs.h"

struct link_locks {
    struct vfs_file *files[3]; /* of pages/, wal/ and raft/; NULL: not a link */
};

/* STATUS_CONFLICT: another process has one. Release them also after a failure. */
MUST_CHECK enum status link_locks_take(struct vfs *vfs, const char *data_dir,
                                       struct link_locks *locks_out, struct diag *diag);
void link_locks_release(struct link_locks *locks);
