/* folder_owner.h: keeps a copy of a directory away from the linked folders of its original.
 *
 * The lock file of a folder (folder_link.h) has the path of the directory that used the folder
 * last. The folder belongs to that directory for as long as a link there names it. So a
 * directory may be moved or renamed, but a copy cannot write to or remove the original's files.
 *
 * Thread:   the holder of the folder's lock.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/folder_link.h"

/* Notes that `folder`, which the link `name` in `dir` names, belongs to `dir`. `lock` is from
 * folder_lock(). STATUS_INVALID: the folder belongs to another directory. */
MUST_CHECK enum status folder_claim(struct vfs_file *lock, const char *dir, const char *name,
                                    const struct folder_path *folder, struct diag *diag);
