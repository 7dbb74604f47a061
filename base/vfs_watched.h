/* vfs_watched.h: a file system that counts its calls under way, and passes them to another one.
 *
 * Promises: every call is counted, also on the files that were opened through it. So `calls`
 *           tells of a volume that hangs, whichever call meets it first.
 * Borrows:  the other file system. Its own files must be closed before it goes.
 * Thread:   as vfs.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/open_calls.h"
#include "base/vfs.h"

struct vfs_watched {
    struct vfs vfs;
    struct vfs *inner;
    struct vfs_ops ops; /* with the optional calls that `inner` has */
    struct open_calls calls;
};

/* Returns &watched->vfs. `watched` must stay in place. */
struct vfs *vfs_watched_init(struct vfs_watched *watched, struct vfs *inner);
