/* rewind.h: data/raft/rewind, the mark of a directory that holds what a forced recovery gave
 * up.
 *
 * Promises: while the mark is there the directory takes no part in the cluster. Each step of
 *           the rewind can be repeated: a new Raft id, an older root, a shorter log, the new
 *           list.
 * Thread:   any, one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/changes.h"
#include "cluster/membership/members.h"

struct rewind_mark {
    struct rewind_range range;    /* of the log; the new timeline has these entries, too */
    struct membership membership; /* of the new timeline */
};

MUST_CHECK enum status rewind_mark_write(struct vfs *vfs, const char *raft_dir,
                                         const struct rewind_mark *mark, struct diag *diag);
/* STATUS_NOT_FOUND, without a word in diag, when there is none. */
MUST_CHECK enum status rewind_mark_read(struct vfs *vfs, const char *raft_dir,
                                        struct rewind_mark *mark_out, struct diag *diag);
MUST_CHECK enum status rewind_mark_remove(struct vfs *vfs, const char *raft_dir,
                                          struct diag *diag);
