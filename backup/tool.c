/* tool.c: see tool.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/tool.h"
#include "base/errors.h"
#include "base/thread.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define LOCK_PATIENCE_MS                                                                       \
    3000 /* a killed process keeps its lock until its last write has ended */
#define LOCK_RETRY_MS 20
#define PARTIAL_ENDING ".partial"
#define EXPORT_START "--\n-- PostgreSQL database " /* of pg_dump and pg_dumpall */
#define SCRATCH_MARK_NAME                                                                      \
    "rustydb-scratch" /* the first entry of the folder, and the last to go */

/* ---- messages and the connection ---- */

int
tool_end(struct tool *tool, enum status status, const struct diag *diag)
{
    arena_deinit(&tool->arena);
    bool is_written = fflush(stdout) == 0 && !ferror(stdout);
    if (status == STATUS_OK && !is_written) {
        fprintf(stderr, "%s: the work is done, but its report could not be written\n",
                tool->name);
        return EXIT_FAILED;
    }
    if (status == STATUS_OK) {
        return EXIT_DONE;
    }
    diag_print(diag, tool->name);
    return strcmp(diag->sqlstate, SQLSTATE_CONNECTION_FAILURE) == 0 ? EXIT_NO_CONNECTION
                                                                    : EXIT_FAILED;
}

enum status
tool_connect(struct tool *tool, PGconn **node_out, struct diag *diag)
{
    *node_out = connect_open(&tool->connect);
    if (*node_out != NULL) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE, "no node was reached");
    return STATUS_IO;
}

/* ---- keys ---- */

struct settings
settings_of_key_file(const char *key_file)
{
    return (struct settings){.storage_encryption_enabled = key_file != NULL,
                             .storage_encryption_key_file = key_file != NULL ? key_file : "",
                             .storage_encryption_key_command = ""};
}

enum status
tool_read_keys(struct tool *tool, const char *key_file, const char *home,
               struct master_keys *keys_out, struct diag *diag)
{
    struct settings settings = settings_of_key_file(NULL);
    if (key_file != NULL) {
        return master_keys_from_file((struct secret_source){"--key-file", key_file}, keys_out,
                                     diag);
    }
    if (home != NULL && access(tool_join(tool, home, "conf/rustydb.toml"), R_OK) == 0) {
        TRY(settings_load(tool->env.vfs, home, &tool->arena, &settings, diag));
    }
    return master_keys_read(&settings, keys_out, diag);
}

/* ---- files and folders ---- */

const char *
tool_join(struct tool *tool, const char *dir, const char *name)
{
    return arena_printf(&tool->arena, "%s/%s", dir, name);
}

const char *
tool_parent(struct tool *tool, const char *path)
{
    const char *last = basename(arena_strdup(&tool->arena, path));
    return strcmp(last, ".") == 0 || strcmp(last, "..") == 0
               ? tool_join(tool, path, "..")
               : dirname(arena_strdup(&tool->arena, path));
}

enum status
open_locked(const char *path, unsigned flags, struct vfs_file **file_out, struct diag *diag)
{
    /* Opened anew each time: the holder may rename or remove the file before it lets go. */
    for (int waited_ms = 0;; waited_ms += LOCK_RETRY_MS) {
        TRY(vfs_open(vfs_system(), path, flags, file_out, diag));
        enum status status = vfs_lock(*file_out, NULL);
        status = status == STATUS_OK && access(path, F_OK) != 0 ? STATUS_CONFLICT : status;
        if (status == STATUS_OK) {
            return STATUS_OK;
        }
        vfs_close(*file_out);
        *file_out = NULL;
        if (status != STATUS_CONFLICT) {
            return diag_errno(diag, EIO, "lock \"%s\"", path);
        }
        if (waited_ms >= LOCK_PATIENCE_MS) {
            return STATUS_CONFLICT;
        }
        thread_sleep_us(LOCK_RETRY_MS * 1000);
    }
}

/* A backup that is damaged or of a later format is a backup all the same. */
static bool
is_of_kind(struct tool *tool, const char *path, enum new_content content)
{
    struct backup_reader old;
    char start[sizeof(EXPORT_START) - 1];
    enum status status = backup_reader_open(&old, tool->env.vfs, path, NULL);
    bool is_same =
        content == NEW_BACKUP
            ? (status == STATUS_OK ? old.head.type != BACKUP_LOG
                                   : status == STATUS_CORRUPT || status == STATUS_UNSUPPORTED)
            : status == STATUS_INVALID &&
                  vfs_read(old.file, 0, start, sizeof(start), NULL) == STATUS_OK &&
                  memcmp(start, EXPORT_START, sizeof(start)) == 0;
    backup_reader_close(&old);
    return is_same;
}

/* A slip in --output must not cost a backup, a key or a file of the database. */
static enum status
refuse_replacing(struct tool *tool, const char *path, enum new_content content,
                 struct diag *diag)
{
    struct stat there;
    if (stat(path, &there) != 0 || there.st_size == 0 || is_of_kind(tool, path, content)) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
              "--output would replace \"%s\", which is not %s", path,
              content == NEW_BACKUP ? "a backup" : "an export");
    diag_hint(diag, "Choose another --output, or remove that file.");
    return STATUS_CONFLICT;
}

static uint64_t
inode_of(const char *path)
{
    struct stat there;
    return lstat(path, &there) == 0 ? there.st_ino : 0;
}

/* If somebody removes the partial file, a second program can begin another one of that name. */
static bool
has_own_partial(const struct new_file *new)
{
    return inode_of(new->partial_path) == new->inode;
}

static enum status
check_name(const char *path, struct diag *diag)
{
    struct stat there;
    if (lstat(path, &there) == 0 && !S_ISREG(there.st_mode)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "--output needs a regular file, and \"%s\" is something else", path);
        diag_hint(diag, "Give the name of a file, not of a folder, a link or a device.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

bool
is_partial_name(const char *name)
{
    const char *ending = strrchr(name, '.');
    return ending != NULL && strcmp(ending, PARTIAL_ENDING) == 0;
}

/* Other programs give their files this ending, too. A kill leaves the start of our content, and
 * a power failure may leave zeros. */
static enum status
refuse_foreign_partial(const struct new_file *new, enum new_content content, struct diag *diag)
{
    static const char zeros[BACKUP_MAGIC_BYTES];
    char start[BACKUP_MAGIC_BYTES];
    size_t size = 0;
    TRY(vfs_read_some(new->file, 0, start, sizeof(start), &size, diag));
    if (memcmp(start, content == NEW_BACKUP ? BACKUP_MAGIC : EXPORT_START, size) == 0 ||
        memcmp(start, zeros, size) == 0) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
              "\"%s\" is in the way, and was not left by this command", new->partial_path);
    diag_hint(diag, "Choose another --output, or remove that file.");
    return STATUS_INVALID;
}

/* A file that is there is not written over if it has a second name, or if it belongs to another
 * user, who could then read the result. */
static enum status
open_partial(struct new_file *new, enum new_content content, struct diag *diag)
{
    const char *path = new->partial_path;
    struct stat there;
    TRY(open_locked(path, VFS_WRITE | VFS_CREATE, &new->file, diag));
    TRY(refuse_foreign_partial(new, content, diag));
    if (lstat(path, &there) == 0 && (there.st_nlink > 1 || there.st_uid != geteuid())) {
        TRY(vfs_remove(vfs_system(), path, diag));
        vfs_close(new->file);
        new->file = NULL;
        TRY(open_locked(path, VFS_WRITE | VFS_CREATE | VFS_EXCLUSIVE, &new->file, diag));
    }
    new->inode = inode_of(path);
    return STATUS_OK;
}

enum status
new_file_open(struct tool *tool, const char *path, enum new_content content,
              struct new_file *new_out, struct diag *diag)
{
    *new_out =
        (struct new_file){.path = path,
                          .partial_path = arena_printf(&tool->arena, "%s" PARTIAL_ENDING, path),
                          .cleanup = tool->cleanup};
    if (is_partial_name(path)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" is the name of an unfinished file, which may be removed", path);
        diag_hint(diag, "Give --output another ending than " PARTIAL_ENDING ".");
        return STATUS_INVALID;
    }
    TRY(check_name(path, diag));
    TRY(check_name(new_out->partial_path, diag));
    TRY(refuse_replacing(tool, path, content, diag));
    cleanup_hold(new_out->cleanup);
    enum status status = open_partial(new_out, content, diag);
    if (status == STATUS_OK) {
        cleanup_note(new_out->cleanup, LEFTOVER_PARTIAL, new_out->partial_path);
    }
    cleanup_release(new_out->cleanup);
    if (status == STATUS_CONFLICT) {
        diag_fail(diag, status, SQLSTATE_OBJECT_IN_USE, "another program is writing \"%s\"",
                  path);
        diag_hint(diag, "Wait until it has ended, or choose another --output.");
    } else if (status != STATUS_OK && diag->hint[0] == '\0') {
        diag_hint(diag,
                  "The folder \"%s\" must exist and be writable. If another user has left "
                  "that file, remove it.",
                  tool_parent(tool, path));
    }
    TRY(status);
    return vfs_truncate(new_out->file, 0, diag);
}

static enum status
rename_partial(struct tool *tool, struct new_file *new, struct diag *diag)
{
    cleanup_note(new->cleanup, LEFTOVER_PARTIAL, NULL);
    if (!has_own_partial(new)) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_UNDEFINED_FILE,
                  "\"%s\" was removed while it was written", new->partial_path);
        diag_hint(diag, "Repeat the command, and leave that file alone until it has ended.");
        return STATUS_CONFLICT;
    }
    return vfs_rename(tool->env.vfs, new->partial_path, new->path, diag);
}

enum status
new_file_publish(struct tool *tool, struct new_file *new, struct diag *diag)
{
    TRY(vfs_sync(new->file, diag));
    cleanup_hold(new->cleanup);
    enum status status = rename_partial(tool, new, diag);
    cleanup_release(new->cleanup);
    TRY(status);
    vfs_close(new->file);
    new->file = NULL;
    return vfs_sync_dir(tool->env.vfs, tool_parent(tool, new->path), diag);
}

void
new_file_close(struct new_file *new)
{
    if (new->file != NULL && has_own_partial(new)) {
        unlink(new->partial_path);
    }
    cleanup_note(new->cleanup, LEFTOVER_PARTIAL, NULL);
    vfs_close(new->file);
    new->file = NULL;
}

const char *
scratch_name(struct tool *tool, const char *dir, const char *path)
{
    return arena_printf(&tool->arena, "%s/%s.scratch",
                        dir != NULL ? dir : tool_parent(tool, path),
                        basename(arena_strdup(&tool->arena, path)));
}

static void
note_entry(void *has_entry, const char *name)
{
    UNUSED(name);
    *(bool *)has_entry = true;
}

/* STATUS_CONFLICT: what the folder has was not left by one of these programs. */
static enum status
take_scratch(const char *dir, struct diag *diag)
{
    char mark[PATH_MAX];
    bool has_entry = false;
    snprintf(mark, sizeof(mark), "%s/" SCRATCH_MARK_NAME, dir);
    TRY(vfs_list(vfs_system(), dir, note_entry, &has_entry, diag));
    if (has_entry && access(mark, F_OK) != 0) {
        return STATUS_CONFLICT;
    }
    TRY(vfs_make_dir(vfs_system(), mark, diag));
    TRY(vfs_sync_dir(vfs_system(), dir, diag));
    return remove_contents(dir, SCRATCH_MARK_NAME, diag);
}

/* In a folder that all may write, such as /tmp, another user may have laid a link there. */
enum status
scratch_open(struct cleanup *cleanup, const char *dir, struct vfs_file **lock_out,
             struct diag *diag)
{
    struct stat there;
    *lock_out = NULL;
    cleanup_hold(cleanup);
    enum status status = vfs_make_dir(vfs_system(), dir, diag);
    if (status == STATUS_OK &&
        (lstat(dir, &there) != 0 || !S_ISDIR(there.st_mode) || there.st_uid != geteuid())) {
        status = STATUS_CONFLICT;
    }
    status = status == STATUS_OK ? open_locked(dir, VFS_READ, lock_out, diag) : status;
    status = status == STATUS_OK ? take_scratch(dir, diag) : status;
    if (status == STATUS_OK) {
        cleanup_note(cleanup, LEFTOVER_SCRATCH, dir);
    }
    cleanup_release(cleanup);
    if (status != STATUS_OK) {
        diag_fail(diag, status, SQLSTATE_OBJECT_IN_USE,
                  "another program or user has the scratch folder \"%s\"", dir);
        diag_hint(diag, "Name another place with --scratch-dir.");
        vfs_close(*lock_out);
        *lock_out = NULL;
    }
    return status;
}

bool
scratch_remove(const char *dir)
{
    return remove_contents(dir, SCRATCH_MARK_NAME, NULL) == STATUS_OK &&
           remove_contents(dir, NULL, NULL) == STATUS_OK && rmdir(dir) == 0;
}

void
scratch_close(struct cleanup *cleanup, const char *dir, struct vfs_file *lock)
{
    bool is_removed = scratch_remove(dir);
    cleanup_note(cleanup, LEFTOVER_SCRATCH, NULL);
    if (!is_removed) {
        fprintf(stderr, "the scratch folder \"%s\" could not be removed\n", dir);
    }
    vfs_close(lock);
}
