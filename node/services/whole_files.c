/* whole_files.c: see whole_files.h.
 *
 * No system call runs under the mutex. What a check has read counts only if no change by the
 * node ran meanwhile.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/services/whole_files.h"
#include "base/hash.h"
#include "base/macros.h"
#include "base/vfs.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void
whole_files_init(struct whole_files *files)
{
    *files = (struct whole_files){0};
    mutex_init(&files->mu, LOCK_RANK_LEAF);
}

void
whole_files_deinit(struct whole_files *files)
{
    free(files->list);
    mutex_deinit(&files->mu);
}

bool
whole_files_cover(const char *name)
{
    return name != NULL && strlen(name) < sizeof(((struct whole_file *)NULL)->name) &&
           fnmatch("@(key|raft/@(identity|state|log|members)|pages/@(pins|+([0-9]).link))",
                   name, FNM_EXTMATCH) == 0;
}

uint64_t
whole_file_hash(const char *path)
{
    struct vfs_file *file = NULL;
    uint8_t block[4096];
    uint64_t hash = 0;
    size_t size = sizeof(block);
    enum status status = vfs_open(vfs_system(), path, VFS_READ, &file, NULL);
    for (uint64_t at = 0; status == STATUS_OK && size == sizeof(block); at += size) {
        status = vfs_read_some(file, at, block, sizeof(block), &size, NULL);
        hash = status == STATUS_OK ? hash64(slice_make(block, size), hash) : 0;
    }
    vfs_close(file);
    return status == STATUS_OK ? hash | 1 : 0;
}

/* Returns the count of files if there is none of that name. mu held. */
static unsigned
place_of(const struct whole_files *files, const char *name)
{
    unsigned i = 0;
    while (i < files->count && strcmp(files->list[i].name, name) != 0) {
        i++;
    }
    return i;
}

/* mu held. */
static void
add(struct whole_files *files, const char *name, uint64_t hash)
{
    files->is_complete &= hash != 0;
    if (hash != 0) {
        files->list = realloc(files->list, (files->count + 1) * sizeof(files->list[0]));
        ASSERT(files->list != NULL);
        struct whole_file *file = &files->list[files->count++];
        snprintf(file->name, sizeof(file->name), "%s", name);
        file->hash = hash;
    }
}

void
whole_files_begin_change(struct whole_files *files)
{
    mutex_lock(&files->mu);
    files->begun_count++;
    mutex_unlock(&files->mu);
}

void
whole_files_end_change(struct whole_files *files, const char *name, uint64_t hash)
{
    mutex_lock(&files->mu);
    unsigned place = place_of(files, name);
    if (place < files->count) {
        files->list[place] = files->list[--files->count];
    }
    add(files, name, hash);
    files->ended_count++;
    mutex_unlock(&files->mu);
}

/* ---- the check ---- */

struct check {
    struct whole_files *files;
    const char *data_dir, *folder;
    uint64_t ended_count; /* when the check began */
};

/* mu held. */
static bool
is_undisturbed(const struct check *check)
{
    return check->files->begun_count == check->ended_count;
}

static void
add_if_unknown(void *arg, const char *entry)
{
    const struct check *check = arg;
    struct whole_files *files = check->files;
    char path[PATH_MAX];
    int length = snprintf(path, sizeof(path), "%s/%s%s", check->data_dir, check->folder, entry);
    const char *name = path + strlen(check->data_dir) + 1;
    if ((size_t)length >= sizeof(path) || !whole_files_cover(name)) {
        return;
    }
    uint64_t hash = whole_file_hash(path);
    mutex_lock(&files->mu);
    if (place_of(files, name) == files->count) {
        add(files, name, is_undisturbed(check) ? hash : 0);
    }
    mutex_unlock(&files->mu);
}

static void
complete_list(struct check *check)
{
    static const char *const folders[] = {"", "raft/", "pages/"};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        char path[PATH_MAX];
        check->folder = folders[i];
        snprintf(path, sizeof(path), "%s/%s", check->data_dir, folders[i]);
        if (vfs_list(vfs_system(), path, add_if_unknown, check, NULL) != STATUS_OK) {
            mutex_lock(&check->files->mu);
            check->files->is_complete = false;
            mutex_unlock(&check->files->mu);
        }
    }
}

/* Another error, such as a missing permission, proves no loss. */
static const char *
fate_of(const char *data_dir, const struct whole_file *file)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", data_dir, file->name);
    uint64_t hash = whole_file_hash(path);
    if (hash != 0) {
        return hash != file->hash ? "overwritten" : NULL;
    }
    return access(path, F_OK) != 0 && (errno == ENOENT || errno == ENOTDIR) ? "removed" : NULL;
}

const char *
whole_files_check(struct whole_files *files, const char *data_dir, struct whole_file *lost_out)
{
    const char *fate = NULL;
    mutex_lock(&files->mu);
    struct check check = {files, data_dir, .ended_count = files->ended_count};
    bool was_complete = files->is_complete;
    files->is_complete = true;
    mutex_unlock(&files->mu);
    if (!was_complete) {
        complete_list(&check);
    }
    mutex_lock(&files->mu);
    for (unsigned i = 0; i < files->count && fate == NULL; i++) {
        *lost_out = files->list[i];
        mutex_unlock(&files->mu);
        fate = fate_of(data_dir, lost_out);
        mutex_lock(&files->mu);
    }
    fate = is_undisturbed(&check) ? fate : NULL;
    mutex_unlock(&files->mu);
    return fate;
}
