/* folder_link.h: a folder on another volume that belongs to a directory.
 *
 * A link is a text file NUMBER.link in the directory. Its one line is the path of the folder,
 * and an operator may edit it while no server runs. Each folder has a random name, so any
 * number of directories can have folders in one location.
 *
 * Promises: a durable link names a durable folder. Neither a crash nor an I/O error leaves a
 *           folder that its directory cannot find. Nothing is removed from a folder that
 *           another process has locked, or whose name this module cannot have chosen.
 * Thread:   one at a time for each directory.
 * See:      docs/format/pages.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/vfs.h"

#define FOLDER_LINK_SUFFIX ".link"
#define FOLDER_PATH_BYTES 320u
#define FOLDER_LOCATION_MAX 255u /* bytes of the path above a folder */

struct folder_path {
    char text[FOLDER_PATH_BYTES];
};

/* Can a folder with files be made in `location`? Leaves nothing there. */
MUST_CHECK enum status folder_try_location(const struct env *env, const char *location,
                                           struct diag *diag);
/* Makes a new folder in `location`, which must exist, and the link `name` in `dir`. */
MUST_CHECK enum status folder_link_create(const struct env *env, const char *dir,
                                          const char *name, const char *location,
                                          struct folder_path *folder_out, struct diag *diag);
MUST_CHECK enum status folder_link_read(struct vfs *vfs, const char *dir, const char *name,
                                        struct folder_path *folder_out, struct diag *diag);
/* Holds the folder until *lock_out is closed. STATUS_NOT_FOUND: the folder is missing;
 * STATUS_CONFLICT: another holds it. */
MUST_CHECK enum status folder_lock(struct vfs *vfs, const struct folder_path *folder,
                                   struct vfs_file **lock_out, struct diag *diag);
/* Is `path` such a folder, or below one? The name decides. */
bool folder_link_has(const char *path);
/* The path above the folder. */
struct folder_path folder_location(const struct folder_path *folder);

/* Removes the link, and its folder with the slot files. A missing folder is fine. A folder with
 * files of anybody else stays, and so do those files. After a failure, call it again. */
MUST_CHECK enum status folder_link_remove(struct vfs *vfs, const char *dir, const char *name,
                                          struct diag *diag);
/* The same for all links in `dir`, which may be missing. */
MUST_CHECK enum status folder_links_remove(struct vfs *vfs, const char *dir, struct diag *diag);
/* Fails as folder_links_remove() would if a volume cannot be written, and removes nothing. */
MUST_CHECK enum status folder_links_check(struct vfs *vfs, const char *dir, struct diag *diag);
/* For links that have come from another directory: notes `dir` as the owner of their folders,
 * where it can (folder_owner.h). */
void folder_links_claim(struct vfs *vfs, const char *dir);
/* Removes the empty folders that a crash has left while links of `dir` were made or removed. */
void folder_links_tidy(struct vfs *vfs, const char *dir);
