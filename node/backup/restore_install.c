/* restore_install.c: see restore_install.h. Every step may be repeated.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/restore_install.h"
#include "base/errors.h"
#include "base/folder_link.h"
#include "base/log.h"
#include "cluster/membership/identity.h"
#include "cluster/membership/restore_mark.h"
#include "cluster/resync/arrival.h"
#include "node/backup/restore_point.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#define MAGIC_START "RDB" /* of all files beside the folders */
#define MARK_PATH "raft/" RESTORE_MARK_NAME

struct data_path {
    char text[CLUSTER_PATH_MAX + 32];
};

static struct data_path
path_in(const char *dir, const char *name)
{
    struct data_path path;
    snprintf(path.text, sizeof(path.text), "%s/%s", dir, name);
    return path;
}

/* A failing disk must not make a step look needless. */
static bool
exists(const char *dir, const char *name)
{
    return access(path_in(dir, name).text, F_OK) == 0 || errno == EIO;
}

static enum status
refuse_unfinished(const char *dir, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "a restore into data directory \"%s\" has not finished", dir);
    diag_detail(diag, "The directory has no whole database, neither an old nor the new one.");
    diag_hint(diag, "Run rusty-db-restore again, or empty the directory.");
    return STATUS_INVALID;
}

/* Files beside the folders (docs/format/records.md). Those that name objects of the old
 * database go. The others tell the node's history and stay, unless the data key changes: then
 * nobody could read them, or they would stay in plain text. */
static const struct {
    const char *name;
    bool is_history;
} old_files[] = {
    {"counts-relations", false}, {"counts-statements", false}, {"counts-advice", false},
    {"counts-database", false},  {"counts-functions", false},  {"last-logins", false},
    {"log-to-archive", false},   {"newest-backup", false},     {"schedule", false},
    {"capacity", true},          {"failed-logins", true},      {"key", false},
    {"known-backups", true},     {"archivers", false},         {RESTORE_REQUEST_NAME, false}};

/* What this user may not read is foreign, like a master key that belongs to root. Any other
 * failure may be the damage that the restore is to repair. */
static bool
is_foreign_file(struct env *env, const char *path)
{
    /* A kill leaves zeros in a file that is being copied. */
    static const char zeros[sizeof(MAGIC_START)];
    struct stat there;
    if (lstat(path, &there) != 0) {
        return false;
    }
    if (stat(path, &there) != 0 || !S_ISREG(there.st_mode) || access(path, R_OK) != 0) {
        return true;
    }
    struct vfs_file *file = NULL;
    char start[sizeof(MAGIC_START) - 1];
    size_t size = 0;
    bool is_foreign = vfs_open(env->vfs, path, VFS_READ, &file, NULL) == STATUS_OK &&
                      vfs_read_some(file, 0, start, sizeof(start), &size, NULL) == STATUS_OK &&
                      memcmp(start, MAGIC_START, size) != 0 && memcmp(start, zeros, size) != 0;
    vfs_close(file);
    return is_foreign;
}

const char *
restore_find_foreign_file(struct env *env, const char *data_dir)
{
    for (size_t i = 0; i < ARRAY_SIZE(old_files); i++) {
        if (is_foreign_file(env, path_in(data_dir, old_files[i].name).text)) {
            return old_files[i].name;
        }
    }
    return NULL;
}

static enum status
remove_old_files(struct env *env, const char *dir, struct diag *diag)
{
    bool has_new_key = exists(dir, RESTORE_STAGE_DIR "/key") || exists(dir, "key");
    for (size_t i = 0; i < ARRAY_SIZE(old_files); i++) {
        if ((has_new_key || !old_files[i].is_history) && exists(dir, old_files[i].name)) {
            TRY(vfs_remove(env->vfs, path_in(dir, old_files[i].name).text, diag));
        }
    }
    return vfs_sync_dir(env->vfs, dir, diag);
}

/* Folders stay, for they may be links or volumes of their own. The history of backups stays,
 * and so does what RustyDB has not written. */
static enum status
remove_old_data(struct env *env, const char *dir, struct diag *diag)
{
    static const char *const folders[] = {DATA_DIR_FOLDERS};
    if (!exists(dir, RESTORE_STAGE_DIR "/pages/root")) { /* somebody has removed the stage */
        return refuse_unfinished(dir, diag);
    }
    TRY(folder_links_remove(env->vfs, path_in(dir, "pages").text, diag));
    TRY(folder_links_remove(env->vfs, path_in(dir, COMING_DIR "/pages").text, diag));
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        TRY(data_dir_empty(dir, folders[i], MARK_PATH, diag));
    }
    TRY(remove_old_files(env, dir, diag));
    return restore_mark_write(env, dir, RESTORE_MOVING, diag);
}

struct stage_content {
    bool has_any, has_ours;
    bool is_data_dir; /* somebody has restored into the folder itself */
};

static void
note_content(void *arg, const char *name)
{
    struct stage_content *content = arg;
    content->has_any |= strcmp(name, "lost+found") != 0;
    content->has_ours |= strcmp(name, RESTORE_REQUEST_NAME) == 0 ||
                         strcmp(name, RESTORE_REQUEST_NAME ".new") == 0;
    content->is_data_dir |= strcmp(name, "raft") == 0;
}

static struct stage_content
look_at_stage(struct env *env, const char *data_dir)
{
    struct stage_content content = {0};
    STATUS_IGNORED(vfs_list(env->vfs, path_in(data_dir, RESTORE_STAGE_DIR).text, note_content,
                            &content, NULL));
    content.has_ours &= !content.is_data_dir;
    return content;
}

bool
restore_stage_is_foreign(struct env *env, const char *data_dir)
{
    struct stage_content content = look_at_stage(env, data_dir);
    return content.has_any && !content.has_ours;
}

enum status
restore_stage_remove(struct env *env, const char *data_dir, struct diag *diag)
{
    struct data_path stage = path_in(data_dir, RESTORE_STAGE_DIR);
    TRY(folder_links_remove(env->vfs, path_in(stage.text, "pages").text, diag));
    TRY(data_dir_empty(data_dir, RESTORE_STAGE_DIR, RESTORE_STAGE_DIR "/" RESTORE_REQUEST_NAME,
                       diag));
    TRY(data_dir_empty(data_dir, RESTORE_STAGE_DIR, NULL, diag));
    (void)rmdir(stage.text); /* it may be a volume of its own */
    return STATUS_OK;
}

/* Keeps the root from moving with the other pages. */
static enum status
hold_root_back(struct env *env, const char *stage, struct diag *diag)
{
    if (exists(stage, "pages/root")) {
        TRY(vfs_rename(env->vfs, path_in(stage, "pages/root").text, path_in(stage, "root").text,
                       diag));
    }
    return exists(stage, "root") ? vfs_sync_dir(env->vfs, stage, diag) : STATUS_OK;
}

/* Copies, because the stage may be a volume of its own. Fine if the stage is gone. */
static enum status
copy_from_stage(struct env *env, const char *stage, const char *name, const char *to_dir,
                struct diag *diag)
{
    if (!exists(stage, name)) {
        return STATUS_OK;
    }
    TRY(vfs_copy(env->vfs, path_in(stage, name).text, path_in(to_dir, name).text, diag));
    return vfs_sync_dir(env->vfs, to_dir, diag);
}

/* The root comes last. So it proves that all has come, even if somebody has removed the stage
 * after a kill. */
static enum status
move_new_data(struct env *env, const char *dir, struct diag *diag)
{
    struct data_path stage = path_in(dir, RESTORE_STAGE_DIR);
    TRY(hold_root_back(env, stage.text, diag));
    TRY(arrival_move(env, dir, RESTORE_STAGE_DIR "/pages", "pages", diag));
    folder_links_claim(env->vfs, path_in(dir, "pages").text);
    TRY(copy_from_stage(env, stage.text, "key", dir, diag));
    TRY(copy_from_stage(env, stage.text, RESTORE_REQUEST_NAME, dir, diag));
    TRY(copy_from_stage(env, stage.text, RESTORE_POINT_NAME, path_in(dir, "raft").text, diag));
    TRY(copy_from_stage(env, stage.text, "root", path_in(dir, "pages").text, diag));
    if (!exists(dir, "pages/root")) {
        return refuse_unfinished(dir, diag);
    }
    TRY(restore_stage_remove(env, dir, diag));
    return restore_mark_write(env, dir, RESTORE_COMPLETE, diag);
}

enum status
restore_install(struct env *env, const char *data_dir, struct diag *diag)
{
    TRY(vfs_sync_dir(env->vfs, path_in(data_dir, RESTORE_STAGE_DIR).text, diag));
    TRY(vfs_sync_dir(env->vfs, data_dir, diag));
    TRY(restore_mark_write(env, data_dir, RESTORE_REMOVING, diag));
    TRY(remove_old_data(env, data_dir, diag));
    return move_new_data(env, data_dir, diag);
}

enum status
restore_install_resume(struct env *env, const char *data_dir, struct diag *diag)
{
    enum restore_state state = restore_mark_read(env, data_dir);
    if (state == RESTORE_NONE && exists(data_dir, MARK_PATH)) {
        diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR, "could not read \"%s/" MARK_PATH "\"",
                  data_dir);
        diag_hint(diag, "See that its disk works, and that this user may read the file.");
        return STATUS_IO;
    }
    if (state == RESTORE_NONE || state == RESTORE_COMPLETE) {
        return STATUS_OK;
    }
    if (state == RESTORE_UNFINISHED) {
        return refuse_unfinished(data_dir, diag);
    }
    TRY(state == RESTORE_REMOVING ? remove_old_data(env, data_dir, diag) : STATUS_OK);
    TRY(move_new_data(env, data_dir, diag));
    log_info(env->log, "node", "an interrupted restore was finished");
    return STATUS_OK;
}

/* ---- the start of a server ---- */

static void
report_stage(struct env *env, const char *dir)
{
    bool is_empty = !identity_exists(env, dir) && !exists(dir, "pages/root");
    log_write(
        env->log, is_empty ? LOG_ERROR : LOG_WARNING, "node",
        "a restore into \"%s\" was interrupted and has restored nothing: this node starts "
        "%s. To restore, stop it and run rusty-db-restore again, with --force",
        dir, is_empty ? "WITHOUT ANY DATA" : "with the data that it had before");
}

enum status
restore_before_start(struct env *env, const char *data_dir, struct diag *diag)
{
    struct diag failure = {0};
    TRY(restore_install_resume(env, data_dir, diag));
    if (look_at_stage(env, data_dir).has_ours) {
        report_stage(env, data_dir);
        if (restore_stage_remove(env, data_dir, &failure) != STATUS_OK) {
            log_warning(env->log, "node", "the files of that restore stay: %s",
                        failure.message);
        }
    }
    (void)rmdir(path_in(data_dir, RESTORE_STAGE_DIR).text); /* if it is empty */
    return exists(data_dir, RESTORE_REQUEST_NAME)
               ? vfs_remove(env->vfs, path_in(data_dir, RESTORE_REQUEST_NAME).text, diag)
               : STATUS_OK;
}
