/* place.c: see place.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/place.h"
#include "base/errors.h"
#include "cluster/membership/restore_mark.h"
#include "node/backup/restore_install.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <unistd.h>

/* A folder with `proofs`, names that no other program has, is a sign of a database. */
static const struct folder {
    const char *name, *proofs;
} folders[] = {
    {"pages", "pages/@(root|slots.*)"},
    {"wal", "wal/*.seg"},
    {"raft", "raft/@(identity|" RESTORE_MARK_NAME ")"},
    {"temp", NULL},
    {COMING_DIR, NULL},
    {RESTORE_STAGE_DIR, NULL},
};

struct visit {
    struct tool *tool;
    const struct folder *folder;
    struct place *place;
};

static bool
matches(const char *name, const char *pattern)
{
    return fnmatch(pattern, name, FNM_EXTMATCH) == 0;
}

/* data_entry_fn */
static enum status
note_entry(void *arg, const struct data_entry *entry, struct diag *diag)
{
    const struct visit *visit = arg;
    const char *proofs = visit->folder->proofs;
    struct place *place = visit->place;
    UNUSED(diag);
    if (!entry->is_ours && place->foreign == NULL) {
        place->foreign = arena_strdup(&visit->tool->arena, entry->path);
    }
    if (proofs != NULL) {
        /* A file NAME.new was never complete (vfs_write_file()). */
        place->has_files |= !entry->is_ours || !matches(entry->name, "*.new");
        place->has_proof |= entry->is_ours && matches(entry->name, proofs);
    }
    return STATUS_OK;
}

/* Otherwise the restore would fail when a part of the old data is gone. */
static enum status
check_writable(const char *folder, struct diag *diag)
{
    if (access(folder, R_OK | W_OK | X_OK) == 0) {
        return STATUS_OK;
    }
    enum status status = diag_errno(diag, errno, "write into \"%s\"", folder);
    diag_hint(diag,
              "Give that folder to the owner of the data directory, on a writable volume.");
    return status;
}

enum status
place_read(struct tool *tool, const char *dir, struct place *place_out, struct diag *diag)
{
    struct stat seen[ARRAY_SIZE(folders)];
    size_t seen_count = 0;
    const char *beside = restore_find_foreign_file(&tool->env, dir);
    *place_out =
        (struct place){.foreign = beside != NULL ? tool_join(tool, dir, beside) : NULL};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        struct visit visit = {tool, &folders[i], place_out};
        const char *path = tool_join(tool, dir, folders[i].name);
        struct stat there;
        if (lstat(path, &there) != 0) {
            continue;
        }
        place_out->has_folder |= folders[i].proofs != NULL;
        bool is_fit = stat(path, &there) == 0 && S_ISDIR(there.st_mode);
        for (size_t k = 0; k < seen_count; k++) {
            is_fit &= seen[k].st_dev != there.st_dev || seen[k].st_ino != there.st_ino;
        }
        if (is_fit) {
            seen[seen_count++] = there;
            TRY(check_writable(path, diag));
            TRY(data_dir_walk(dir, folders[i].name, note_entry, &visit, diag));
        } else if (place_out->misplaced == NULL) {
            place_out->misplaced = path;
        }
    }
    return STATUS_OK;
}

enum status
place_check(const struct place *place, struct diag *diag)
{
    if (place->misplaced != NULL) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "\"%s\" is not a folder of its own", place->misplaced);
        diag_hint(diag, "If it is a link, mount its volume, link it to a folder that nothing "
                        "else uses, or remove it.");
        return STATUS_INVALID;
    }
    if (place->foreign != NULL) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "\"%s\" is not RustyDB's, and lies where the restore removes files",
                  place->foreign);
        diag_hint(diag, "Move it elsewhere.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

/* data_entry_fn */
static enum status
add_bytes(void *bytes, const struct data_entry *entry, struct diag *diag)
{
    struct stat file;
    if (lstat(entry->path, &file) != 0) {
        return diag_errno(diag, errno, "look at \"%s\"", entry->path);
    }
    *(uint64_t *)bytes += (uint64_t)file.st_blocks * S_BLKSIZE;
    return STATUS_OK;
}

enum status
place_check_room(struct tool *tool, const char *dir, struct diag *diag)
{
    const char *pages = tool_join(tool, dir, "pages");
    struct stat from, to;
    struct vfs_space space;
    uint64_t new_bytes = 0;
    if (stat(tool_join(tool, dir, RESTORE_STAGE_DIR), &from) != 0 || stat(pages, &to) != 0 ||
        from.st_dev == to.st_dev || !vfs_space(tool->env.vfs, pages, &space)) {
        return STATUS_OK;
    }
    TRY(data_dir_walk(dir, RESTORE_STAGE_DIR "/pages", add_bytes, &new_bytes, diag));
    TRY(data_dir_walk(dir, "pages", add_bytes, &space.free_bytes, diag));
    if (new_bytes <= space.free_bytes) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
              "the restored pages need %" PRIu64
              " bytes, and the volume of \"%s\" has room for %" PRIu64,
              new_bytes, pages, space.free_bytes);
    diag_hint(diag, "Make room there, or restore into another directory.");
    return STATUS_LIMIT;
}
