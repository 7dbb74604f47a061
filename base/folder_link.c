/* folder_link.c: see folder_link.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/folder_link.h"
#include "base/clock.h"
#include "base/errors.h"
#include "base/folder_owner.h"
#include "base/hash.h"

#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>

#define FOLDER_PREFIX "rustydb_"
#define FOLDER_DIGITS 16u /* behind the prefix */
#define LOCK_NAME "lock"
#define LOOSE_SUFFIX ".loose"
#define OWN_FILES                                                                              \
    "@(slots.+([0-9])|" LOCK_NAME ".new)" /* beside the lock: docs/format/pages.md */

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
 * While its folder is made or removed, a link has the name NUMBER.link.loose. The folder is
 * missing then, or has none of our files. Whoever finds a loose link removes it, and its folder
 * if that is empty. */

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
remove_and_sync(struct vfs *vfs, const char *dir, const char *name, struct diag *diag)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", dir, name);
    TRY(vfs_remove(vfs, path, diag));
    return vfs_sync_dir(vfs, dir, diag);
}

/* The link does not name a folder, or the folder is missing, in use or another directory's. Any
 * other failure leaves open whose the folder is, so its link must stay. */
static bool
means_no_folder(enum status status)
{
    return status == STATUS_NOT_FOUND || status == STATUS_CONFLICT || status == STATUS_INVALID;
}

static void
note_entry(void *has_entry, const char *name)
{
    UNUSED(name);
    *(bool *)has_entry = true;
}

/* An operator may have moved the folder into a location that the server cannot write to. It
 * stays there, empty. */
static enum status
remove_if_empty(struct vfs *vfs, const struct folder_path *folder, struct diag *diag)
{
    bool has_entry = false;
    TRY(vfs_list(vfs, folder->text, note_entry, &has_entry, diag));
    enum status status = has_entry ? STATUS_OK : vfs_remove(vfs, folder->text, diag);
    if (status != STATUS_OK) {
        return status == STATUS_LIMIT ? STATUS_OK : status;
    }
    return vfs_sync_dir(vfs, folder_location(folder).text, diag);
}

static enum status
fail_at_link(const char *dir, const char *name, const struct diag *cause, struct diag *diag)
{
    diag_fail(diag, cause->status, cause->sqlstate, "%s", cause->message);
    diag_hint(diag,
              "Repair the volume of that tablespace. If it is lost, remove \"%s/%s\": then its "
              "folder is left as it is.",
              dir, name);
    return cause->status;
}

static enum status
remove_loose(struct vfs *vfs, const char *dir, const char *name, struct diag *diag)
{
    struct folder_path folder;
    struct diag cause = {0};
    enum status status = folder_link_read(vfs, dir, name, &folder, &cause);
    status = status == STATUS_OK ? remove_if_empty(vfs, &folder, &cause) : status;
    return status == STATUS_OK || means_no_folder(status)
               ? remove_and_sync(vfs, dir, name, diag)
               : fail_at_link(dir, name, &cause, diag);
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
    if (strchr(location, '\n') != NULL) { /* a link has one line */
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "the location of a tablespace must not contain a line break");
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
    enum status status = vfs_make_dir(vfs, folder->text, diag);
    if (status != STATUS_OK) { /* remove_loose() may not be able to look there either */
        STATUS_IGNORED(remove_and_sync(vfs, dir, loose.text, NULL));
        return status;
    }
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
remove_if_own(void *arg, const char *name)
{
    struct walk *walk = arg;
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", walk->dir, name);
    if (walk->status == STATUS_OK && fnmatch(OWN_FILES, name, FNM_EXTMATCH) == 0) {
        walk->status = vfs_remove(walk->vfs, path, walk->diag);
    }
}

/* The lock goes last, because it says whose the other files are. */
static enum status
empty_folder(struct vfs *vfs, const struct folder_path *folder, struct diag *diag)
{
    struct walk walk = {.vfs = vfs, .dir = folder->text, .diag = diag};
    TRY(vfs_list(vfs, folder->text, remove_if_own, &walk, diag));
    TRY(walk.status);
    return remove_and_sync(vfs, folder->text, LOCK_NAME, diag);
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

/* Close *lock_out in any case. */
static enum status
lock_linked(struct vfs *vfs, const char *dir, const char *name, struct folder_path *folder_out,
            struct vfs_file **lock_out, struct diag *diag)
{
    *lock_out = NULL;
    TRY(folder_link_read(vfs, dir, name, folder_out, diag));
    return folder_lock(vfs, folder_out, lock_out, diag);
}

/* Close *lock_out in any case. */
static enum status
take_folder(struct vfs *vfs, const char *dir, const char *name, struct folder_path *folder_out,
            struct vfs_file **lock_out, struct diag *diag)
{
    TRY(lock_linked(vfs, dir, name, folder_out, lock_out, diag));
    return folder_claim(*lock_out, dir, name, folder_out, diag);
}

/* The link comes loose after the files are gone, so that a crash leaves no data without a link,
 * and before the folder is, so that a crash leaves no link that looks like a missing volume. */
enum status
folder_link_remove(struct vfs *vfs, const char *dir, const char *name, struct diag *diag)
{
    struct folder_path folder;
    struct vfs_file *lock;
    struct diag cause = {0};
    if (folder_link_read(vfs, dir, name, &folder, NULL) == STATUS_NOT_FOUND) {
        /* An earlier call has failed at one of its last steps. */
        folder_links_tidy(vfs, dir);
        return vfs_sync_dir(vfs, dir, diag);
    }
    enum status status = take_folder(vfs, dir, name, &folder, &lock, &cause);
    status = status == STATUS_OK ? empty_folder(vfs, &folder, &cause) : status;
    vfs_close(lock);
    if (status != STATUS_OK) {
        return means_no_folder(status) ? remove_and_sync(vfs, dir, name, diag)
                                       : fail_at_link(dir, name, &cause, diag);
    }
    TRY(rename_link(vfs, dir, name, loose_name(name).text, diag));
    return remove_loose(vfs, dir, loose_name(name).text, diag);
}

static enum status
claim_link(struct vfs *vfs, const char *dir, const char *name, struct diag *diag)
{
    struct folder_path folder;
    struct vfs_file *lock;
    UNUSED(diag);
    STATUS_IGNORED(take_folder(vfs, dir, name, &folder, &lock, NULL)); /* a start claims, too */
    vfs_close(lock);
    return STATUS_OK;
}

static enum status
check_link(struct vfs *vfs, const char *dir, const char *name, struct diag *diag)
{
    struct folder_path folder;
    struct vfs_file *lock;
    struct diag cause = {0};
    enum status status = lock_linked(vfs, dir, name, &folder, &lock, &cause);
    vfs_close(lock);
    return status == STATUS_OK || means_no_folder(status)
               ? STATUS_OK
               : fail_at_link(dir, name, &cause, diag);
}

/* ---- all links of a directory ---- */

typedef enum status (*link_fn)(struct vfs *, const char *dir, const char *name, struct diag *);

struct link_walk {
    struct walk walk;
    const char *suffix;
    link_fn act;
};

static void
act_on_link(void *arg, const char *name)
{
    struct link_walk *links = arg;
    struct walk *walk = &links->walk;
    const char *dot = strrchr(name, '.');
    if (walk->status == STATUS_OK && dot != NULL && strcmp(dot, links->suffix) == 0 &&
        isdigit((unsigned char)name[0])) {
        walk->status = links->act(walk->vfs, walk->dir, name, walk->diag);
    }
}

static enum status
each_link(struct vfs *vfs, const char *dir, const char *suffix, link_fn act, struct diag *diag)
{
    struct link_walk links = {{.vfs = vfs, .dir = dir, .diag = diag}, suffix, act};
    struct diag listing = {0};
    enum status status = vfs_list(vfs, dir, act_on_link, &links, &listing);
    return status == STATUS_OK || status == STATUS_NOT_FOUND
               ? links.walk.status
               : diag_fail(diag, status, listing.sqlstate, "%s", listing.message);
}

void
folder_links_claim(struct vfs *vfs, const char *dir)
{
    STATUS_IGNORED(each_link(vfs, dir, FOLDER_LINK_SUFFIX, claim_link, NULL));
}

void
folder_links_tidy(struct vfs *vfs, const char *dir)
{
    STATUS_IGNORED(each_link(vfs, dir, LOOSE_SUFFIX, remove_loose, NULL)); /* it is repeated */
}

enum status
folder_links_remove(struct vfs *vfs, const char *dir, struct diag *diag)
{
    TRY(each_link(vfs, dir, LOOSE_SUFFIX, remove_loose, diag));
    return each_link(vfs, dir, FOLDER_LINK_SUFFIX, folder_link_remove, diag);
}

enum status
folder_links_check(struct vfs *vfs, const char *dir, struct diag *diag)
{
    return each_link(vfs, dir, FOLDER_LINK_SUFFIX, check_link, diag);
}
