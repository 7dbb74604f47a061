/* folder_owner.c: see folder_owner.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/folder_owner.h"
#include "base/errors.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* A directory that is mounted twice has two paths. */
static bool
is_same_directory(const char *a, const char *b)
{
    struct stat of_a, of_b;
    return strcmp(a, b) == 0 || (stat(a, &of_a) == 0 && stat(b, &of_b) == 0 &&
                                 of_a.st_dev == of_b.st_dev && of_a.st_ino == of_b.st_ino);
}

enum status
folder_claim(struct vfs_file *lock, const char *dir, const char *name,
             const struct folder_path *folder, struct diag *diag)
{
    char own[PATH_MAX], owner[PATH_MAX] = "";
    struct folder_path linked;
    size_t size = 0;
    if (realpath(dir, own) == NULL) { /* on the simulated disk */
        snprintf(own, sizeof(own), "%s", dir);
    }
    TRY(vfs_read_some(lock, 0, owner, sizeof(owner) - 1, &size, diag));
    owner[strcspn(owner, "\n")] = '\0';
    if (is_same_directory(own, owner)) {
        return STATUS_OK;
    }
    if (owner[0] == '/' &&
        folder_link_read(lock->vfs, owner, name, &linked, NULL) == STATUS_OK &&
        is_same_directory(linked.text, folder->text)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
                  "the folder \"%s\" belongs to \"%s\"", folder->text, owner);
        diag_hint(diag,
                  "A copy of a data directory needs a copy of this folder, too. Write the path "
                  "of that copy into \"%s/%s\". If the original is not needed, remove its %s.",
                  dir, name, name);
        return STATUS_INVALID;
    }
    size = strlen(own);
    own[size] = '\n';
    STATUS_IGNORED(vfs_write(lock, 0, own, size + 1, NULL)); /* a full volume stops no start */
    return STATUS_OK;
}
