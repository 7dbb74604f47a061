/* remove_tree.c: see remove_tree.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/remove_tree.h"
#include "base/vfs.h"

#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int
remove_entry(const char *path, const struct stat *stat, int kind, struct FTW *place)
{
    UNUSED(stat);
    UNUSED(kind);
    UNUSED(place);
    return remove(path);
}

struct removal {
    const char *dir, *keep;
    enum status status;
    struct diag *diag;
};

static void
remove_tree(void *arg, const char *name)
{
    struct removal *removal = arg;
    char *path = NULL;
    if (removal->status != STATUS_OK || strcmp(name, "lost+found") == 0 ||
        (removal->keep != NULL && strcmp(name, removal->keep) == 0)) {
        return;
    }
    ASSERT(asprintf(&path, "%s/%s", removal->dir, name) > 0);
    if (nftw(path, remove_entry, 8, FTW_DEPTH | FTW_PHYS) != 0) {
        removal->status = diag_errno(removal->diag, errno, "remove \"%s\"", path);
    }
    free(path);
}

enum status
remove_contents(const char *dir, const char *keep, struct diag *diag)
{
    struct removal removal = {.dir = dir, .keep = keep, .diag = diag};
    if (access(dir, F_OK) != 0 && errno == ENOENT) {
        return STATUS_OK;
    }
    TRY(vfs_list(vfs_system(), dir, remove_tree, &removal, diag));
    TRY(removal.status);
    return vfs_sync_dir(vfs_system(), dir, diag);
}
