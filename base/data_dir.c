/* data_dir.c: see data_dir.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/data_dir.h"
#include "base/codec.h"
#include "base/folder_link.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- where a path lies ---- */

/* The real path of the part that exists, followed by the rest and a slash. */
static void
resolve(const char *path, struct buf *out)
{
    char part[PATH_MAX], real[PATH_MAX] = "";
    snprintf(part, sizeof(part), "%s", path);
    while (part[0] != '\0' && realpath(part, real) == NULL) {
        char *slash = strrchr(part, '/');
        *(slash != NULL ? slash : part) = real[0] = '\0';
    }
    buf_append_text(out, real);
    buf_append_text(out, path + strlen(part));
    if (out->size == 0 || out->data[out->size - 1] != '/') {
        buf_u8(out, '/');
    }
}

static bool
lies_in(const char *path, const char *dir)
{
    struct buf inner = BUF_EMPTY, outer = BUF_EMPTY;
    resolve(path, &inner);
    resolve(dir, &outer);
    bool is_inside =
        inner.size >= outer.size && memcmp(inner.data, outer.data, outer.size) == 0;
    buf_deinit(&inner);
    buf_deinit(&outer);
    return is_inside;
}

bool
data_dir_folders_have(const char *data_dir, const char *path)
{
    static const char *const folders[] = {DATA_DIR_FOLDERS, RESTORE_STAGE_DIR};
    bool has = false;
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        char folder[PATH_MAX];
        snprintf(folder, sizeof(folder), "%s/%s", data_dir, folders[i]);
        has |= lies_in(path, folder);
    }
    return has;
}

bool
data_dir_has(const char *data_dir, const char *path)
{
    return lies_in(path, data_dir) || folder_link_has(path) ||
           data_dir_folders_have(data_dir, path);
}

/* ---- what the folders hold ---- */

#define NUMBER "+([0-9])"
#define HEX_4 "[0-9a-f][0-9a-f][0-9a-f][0-9a-f]"

/* Patterns for the names that docs/format/ gives. */
static const char own_folders[] = "@(coming/@(pages|wal|raft)|restoring/@(pages|temp))";
static const char *const own_files[] = {
    "?(coming/|restoring/)pages/@(root|pins|id|last_room|slots." NUMBER "|" NUMBER
    ".link?(.loose))?(.new)",
    "?(coming/)wal/@(" HEX_4 HEX_4 HEX_4 HEX_4 ".seg|spare)",
    "?(coming/)raft/@(identity|state|log|members|arrival|rewind|restored|archived)?(.new)",
    "raft/@(damaged|diverged|repair|scrub|history|synced|restore-point|last-copies)?(.new)",
    "?(restoring/)temp/" NUMBER,
    "coming/origin?(.new)",
    "restoring/@(restored-from|restore-point|key|root)?(.new)",
    "./@(key|restored-from|log-to-archive|backup-history|lost-commits." NUMBER ")?(.new)",
    "./@(dropped-log|doubtful-log|doubtful-commits)." NUMBER "?(.new)",
    "./@(capacity|schedule|last-logins|failed-logins|crashed-statements|last-crash)?(.new)",
    "./@(clock-steps|newest-backup|known-backups|archivers)?(.new)",
    "./counts-@(relations|statements|advice|database|functions)?(.new)",
};

static bool
has_own_name(const char *name, bool is_folder)
{
    if (is_folder) {
        return fnmatch(own_folders, name, FNM_EXTMATCH) == 0;
    }
    bool is_own = false;
    for (size_t i = 0; i < ARRAY_SIZE(own_files); i++) {
        is_own |= fnmatch(own_files[i], name, FNM_EXTMATCH) == 0;
    }
    return is_own;
}

bool
data_dir_owns(const char *folder, const char *name)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    return has_own_name(path, false);
}

struct walk {
    const char *data_dir, *folder;
    data_entry_fn each;
    void *arg;
    enum status status;
    struct diag *diag;
};

static enum status
visit(const struct walk *walk, const char *path)
{
    struct stat there;
    if (lstat(path, &there) != 0) { /* a running server removes files */
        return errno == ENOENT ? STATUS_OK
                               : diag_errno(walk->diag, errno, "look at \"%s\"", path);
    }
    struct data_entry entry = {.name = path + strlen(walk->data_dir) + 1,
                               .path = path,
                               .is_folder = S_ISDIR(there.st_mode)};
    entry.is_ours = has_own_name(entry.name, entry.is_folder);
    if (entry.is_ours && entry.is_folder) {
        TRY(data_dir_walk(walk->data_dir, entry.name, walk->each, walk->arg, walk->diag));
    }
    return walk->each(walk->arg, &entry, walk->diag);
}

static void
visit_name(void *arg, const char *name)
{
    struct walk *walk = arg;
    char *path = NULL;
    if (walk->status == STATUS_OK && strcmp(name, "lost+found") != 0) {
        ASSERT(asprintf(&path, "%s/%s/%s", walk->data_dir, walk->folder, name) > 0);
        walk->status = visit(walk, path);
        free(path);
    }
}

enum status
data_dir_walk(const char *data_dir, const char *folder, data_entry_fn each, void *arg,
              struct diag *diag)
{
    struct walk walk = {data_dir, folder, each, arg, STATUS_OK, diag};
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", data_dir, folder);
    if (access(path, F_OK) != 0 && errno == ENOENT) {
        return STATUS_OK;
    }
    TRY(vfs_list(vfs_system(), path, visit_name, &walk, diag));
    return walk.status;
}

static enum status
remove_if_ours(void *arg, const struct data_entry *entry, struct diag *diag)
{
    const char *const *keep = arg;
    if (!entry->is_ours || (*keep != NULL && strcmp(entry->name, *keep) == 0)) {
        return STATUS_OK;
    }
    return remove(entry->path) == 0 || errno == ENOTEMPTY
               ? STATUS_OK
               : diag_errno(diag, errno, "remove \"%s\"", entry->path);
}

enum status
data_dir_empty(const char *data_dir, const char *folder, const char *keep, struct diag *diag)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", data_dir, folder);
    TRY(data_dir_walk(data_dir, folder, remove_if_ours, &keep, diag));
    return access(path, F_OK) != 0 && errno == ENOENT ? STATUS_OK
                                                      : vfs_sync_dir(vfs_system(), path, diag);
}
