/* folder_link.c: see folder_link.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/folder_link.h"
#include "base/clock.h"
#include "base/errors.h"
#include "base/folder_owner.h"
#include "base/hash.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>

#define FOLDER_PREFIX "rustydb_"
#define FOLDER_DIGITS 16u /* behind the prefix */
#define LOCK_NAME "lock"
#define LOOSE_SUFFIX ".loose"

struct folder_path
folder_location(const struct folder_path *folder)
{
    struct folder_path location = *folder;
    char *slash = strrchr(location.text, '/');
    slash[slash == location.text ? 1 : 0] = '\0';
    return location;
}

bool
folder_link_has(const char *path)
{
    for (const char *at = path; (at = strstr(at, "/" FOLDER_PREFIX)) != NULL;) {
        at += strlen("/" FOLDER_PREFIX);
        if (strspn(at, "0123456789abcdef") == FOLDER_DIGITS &&
            strcspn(at, "/") == FOLDER_DIGITS) {
            return true;
        }
    }
    return false;
}

enum status
folder_lock(struct vfs *vfs, const struct folder_path *folder, struct vfs_file **lock_out,
            struct diag *diag)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" LOCK_NAME, folder->text);
    TRY(vfs_open(vfs, path, VFS_READ | VFS_WRITE | VFS_CREATE, lock_out, diag));
    enum status status = vfs_lock(*lock_out, diag);
    if (status != STATUS_OK) {
        vfs_close(*lock_out);
        *lock_out = NULL;
    }
    return status;
}

/* ---- loose links ----
 *
 * While its folder is made or removed, a link has the name NAME.link.loose. The folder is empty
 * or missing then, so whoever finds a loose link removes both. */

struct loose_name {
    char text[NAME_MAX + 1];
};

static struct loose_name
loose_name(const char *name)
{
    struct loose_name loose;
    snprintf(loose.text, sizeof(loose.text), "%s" LOOSE_SUFFIX, name);
    return loose;
}

static enum status
rename_link(struct vfs *vfs, const char *dir, const char *from, const char *to,
            struct diag *diag)
{
    char from_path[PATH_MAX], to_path[PATH_MAX];
    snprintf(from_path, sizeof(from_path), "%s/%s", dir, from);
    snprintf(to_path, sizeof(to_path), "%s/%s", dir, to);
    TRY(vfs_rename(vfs, from_path, to_path, diag));
    return vfs_sync_dir(vfs, dir, diag);
}

static enum status
remove_link_file(struct vfs *vfs, const char *dir, const char *name, struct diag *diag)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", dir, name);
    TRY(vfs_remove(vfs, path, diag));
    return vfs_sync_dir(vfs, dir, diag);
}

/* A folder with files in it stays. */
static enum status
remove_loose(struct vfs *vfs, const char *dir, const char *name, struct diag *diag)
{
    struct folder_path folder;
    if (folder_link_read(vfs, dir, name, &folder, NULL) == STATUS_OK) {
        STATUS_IGNORED(vfs_remove(vfs, folder.text, NULL));
        STATUS_IGNORED(vfs_sync_dir(vfs, folder_location(&folder).text, NULL));
    }
    return remove_link_file(vfs, dir, name, diag);
}

/* ---- making ---- */

/* `salt` tells apart the callers that have one seed and one clock. */
static enum status
choose_folder(const struct env *env, const char *location, const char *salt,
              struct folder_path *folder_out, struct diag *diag)
{
    if (location[0] != '/' || strlen(location) > FOLDER_LOCATION_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "\"%s\" is not an absolute path of at most %u bytes", location,
                         FOLDER_LOCATION_MAX);
    }
    uint64_t number =
        hash64(slice_from_text(salt), env->seed ^ (uint64_t)clock_wall_us(env->clock));
    do {
        snprintf(folder_out->text, sizeof(folder_out->text), "%s/" FOLDER_PREFIX "%016" PRIx64,
                 location, number++);
    } while (vfs_sync_dir(env->vfs, folder_out->text, NULL) == STATUS_OK); /* it exists */
    return STATUS_OK;
}

static enum status
make_and_link(struct vfs *vfs, const char *dir, const char *name,
              const struct folder_path *folder, struct diag *diag)
{
    char line[FOLDER_PATH_BYTES + 1];
    struct loose_name loose = loose_name(name);
    int length = snprintf(line, sizeof(line), "%s\n", folder->text);
    TRY(vfs_write_file(vfs, dir, loose.text, line, (size_t)length, diag));
    TRY(vfs_make_dir(vfs, folder->text, diag));
    TRY(vfs_sync_dir(vfs, folder_location(folder).text, diag));
    return rename_link(vfs, dir, loose.text, name, diag);
}

enum status
folder_link_create(const struct env *env, const char *dir, const char *name,
                   const char *location, struct folder_path *folder_out, struct diag *diag)
{
    TRY(choose_folder(env, location, dir, folder_out, diag));
    enum status status = make_and_link(env->vfs, dir, name, folder_out, diag);
    if (status != STATUS_OK) {
        STATUS_IGNORED(remove_loose(env->vfs, dir, loose_name(name).text, NULL));
    }
    return status;
}

enum status
folder_link_read(struct vfs *vfs, const char *dir, const char *name,
                 struct folder_path *folder_out, struct diag *diag)
{
    char path[PATH_MAX];
    struct vfs_file *file = NULL;
    size_t size = 0;
    *folder_out = (struct folder_path){0};
    snprintf(path, sizeof(path), "%s/%s", dir, name);
    TRY(vfs_open(vfs, path, VFS_READ, &file, diag));
    enum status status =
        vfs_read_some(file, 0, folder_out->text, sizeof(folder_out->text) - 1, &size, diag);
    vfs_close(file);
    TRY(status);
    folder_out->text[strcspn(folder_out->text, "\n")] = '\0';
    if (folder_out->text[0] == '/' && strncmp(strrchr(folder_out->text, '/') + 1, FOLDER_PREFIX,
                                              strlen(FOLDER_PREFIX)) == 0) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
              "\"%s\" does not name a folder of RustyDB", path);
    diag_hint(diag,
              "Write one line into it, like /mnt/data2/" FOLDER_PREFIX "0123456789abcdef.");
    return STATUS_INVALID;
}

/* ---- claiming and removing ---- */

struct walk {
    struct vfs *vfs;
    const char *dir;
    enum status status;
    struct diag *diag;
};

static void
remove_file(void *arg, const char *name)
{
    struct walk *walk = arg;
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", walk->dir, name);
    if (walk->status == STATUS_OK) {
        walk->status = vfs_remove(walk->vfs, path, walk->diag);
    }
}

static enum status
empty_folder(struct vfs *vfs, const struct folder_path *folder, struct diag *diag)
{
    struct walk walk = {.vfs = vfs, .dir = folder->text, .diag = diag};
    TRY(vfs_list(vfs, folder->text, remove_file, &walk, diag));
    TRY(walk.status);
    return vfs_sync_dir(vfs, folder->text, diag);
}

enum status
folder_try_location(const struct env *env, const char *location, struct diag *diag)
{
    struct folder_path folder;
    TRY(choose_folder(env, location, "trial", &folder, diag));
    TRY(vfs_make_dir(env->vfs, folder.text, diag));
    enum status status = vfs_write_file(env->vfs, folder.text, LOCK_NAME, "\n", 1, diag);
    STATUS_IGNORED(empty_folder(env->vfs, &folder, NULL)); /* what stays does no harm */
    STATUS_IGNORED(vfs_remove(env->vfs, folder.text, NULL));
    return status;
}

/* False: the folder is missing, in use, or another directory's. Close *lock_out in any case. */
static bool
take_folder(struct vfs *vfs, const char *dir, const char *name, struct folder_path *folder_out,
            struct vfs_file **lock_out)
{
    *lock_out = NULL;
    return folder_link_read(vfs, dir, name, folder_out, NULL) == STATUS_OK &&
           folder_lock(vfs, folder_out, lock_out, NULL) == STATUS_OK &&
           folder_claim(*lock_out, dir, name, folder_out, NULL) == STATUS_OK;
}

/* The link comes loose after the files are gone, so that a crash leaves no data without a link,
 * and before the folder is, so that a crash leaves no link that looks like a missing volume. */
enum status
folder_link_remove(struct vfs *vfs, const char *dir, const char *name, struct diag *diag)
{
    struct folder_path folder;
    struct vfs_file *lock;
    bool is_ours = take_folder(vfs, dir, name, &folder, &lock);
    enum status status = is_ours ? empty_folder(vfs, &folder, diag) : STATUS_OK;
    vfs_close(lock);
    TRY(status);
    if (!is_ours) {
        return remove_link_file(vfs, dir, name, diag);
    }
    TRY(rename_link(vfs, dir, name, loose_name(name).text, diag));
    return remove_loose(vfs, dir, loose_name(name).text, diag);
}

static bool
has_suffix(const char *name, const char *suffix)
{
    const char *dot = strrchr(name, '.');
    return dot != NULL && strcmp(dot, suffix) == 0;
}

static void
remove_if_link(void *arg, const char *name)
{
    struct walk *walk = arg;
    if (walk->status == STATUS_OK && has_suffix(name, FOLDER_LINK_SUFFIX)) {
        walk->status = folder_link_remove(walk->vfs, walk->dir, name, walk->diag);
    }
}

static void
remove_if_loose(void *arg, const char *name)
{
    struct walk *walk = arg;
    if (has_suffix(name, LOOSE_SUFFIX)) {
        STATUS_IGNORED(remove_loose(walk->vfs, walk->dir, name, NULL));
    }
}

static void
claim_if_link(void *arg, const char *name)
{
    const struct walk *walk = arg;
    if (has_suffix(name, FOLDER_LINK_SUFFIX)) {
        struct folder_path folder;
        struct vfs_file *lock;
        UNUSED(take_folder(walk->vfs, walk->dir, name, &folder, &lock));
        vfs_close(lock);
    }
}

void
folder_links_claim(struct vfs *vfs, const char *dir)
{
    struct walk walk = {.vfs = vfs, .dir = dir};
    STATUS_IGNORED(vfs_list(vfs, dir, claim_if_link, &walk, NULL));
}

void
folder_links_tidy(struct vfs *vfs, const char *dir)
{
    struct walk walk = {.vfs = vfs, .dir = dir};
    STATUS_IGNORED(vfs_list(vfs, dir, remove_if_loose, &walk, NULL));
}

enum status
folder_links_remove(struct vfs *vfs, const char *dir, struct diag *diag)
{
    struct walk walk = {.vfs = vfs, .dir = dir, .diag = diag};
    struct diag listing = {0};
    folder_links_tidy(vfs, dir);
    enum status status = vfs_list(vfs, dir, remove_if_link, &walk, &listing);
    return status == STATUS_OK || status == STATUS_NOT_FOUND
               ? walk.status
               : diag_fail(diag, status, listing.sqlstate, "%s", listing.message);
}
