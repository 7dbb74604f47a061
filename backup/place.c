/* place.c: see place.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/place.h"
#include "base/errors.h"
#include "cluster/membership/restore_mark.h"
#include "node/data_dir.h"

#include <fnmatch.h>
#include <sys/stat.h>

#define NUMBER "+([0-9])"

/* Patterns for the names that docs/format/ gives. */
static const struct folder {
    const char *name, *entries;
    const char *proofs; /* NULL: the folder is no sign of a database */
    bool has_folders;
} folders[] = {
    {"pages", "@(root|pins|id|slots." NUMBER "|" NUMBER ".link?(.loose))?(.new)",
     .proofs = "@(root|slots.*)"},
    {"wal", "@(+([0-9a-f]).seg|spare)", .proofs = "*.seg"},
    {"raft", "*", .proofs = "@(identity|" RESTORE_MARK_NAME ")"},
    {"temp", NUMBER, .proofs = NULL},
    {COMING_DIR, "@(pages|wal|raft|origin?(.new))", .has_folders = true},
    {RESTORE_STAGE_DIR, "*", .has_folders = true}, /* see restore_stage_is_foreign() */
};

struct visit {
    struct tool *tool;
    const struct folder *folder;
    const char *path;
    struct place *place;
};

static bool
matches(const char *name, const char *pattern)
{
    return fnmatch(pattern, name, FNM_EXTMATCH) == 0;
}

static void
note_entry(void *arg, const char *name)
{
    const struct visit *visit = arg;
    const struct folder *folder = visit->folder;
    struct place *place = visit->place;
    struct stat entry;
    if (strcmp(name, "lost+found") == 0) {
        return;
    }
    const char *path = tool_join(visit->tool, visit->path, name);
    bool is_ours = matches(name, folder->entries) &&
                   (folder->has_folders || lstat(path, &entry) != 0 || !S_ISDIR(entry.st_mode));
    if (!is_ours && place->foreign == NULL) {
        place->foreign = path;
    }
    if (folder->proofs != NULL) {
        /* A file NAME.new was never complete (vfs_write_file()). */
        place->has_files |= !is_ours || !matches(name, "*.new");
        place->has_proof |= is_ours && matches(name, folder->proofs);
    }
}

enum status
place_read(struct tool *tool, const char *dir, struct place *place_out, struct diag *diag)
{
    struct stat seen[ARRAY_SIZE(folders)];
    size_t seen_count = 0;
    *place_out = (struct place){0};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        struct visit visit = {tool, &folders[i], tool_join(tool, dir, folders[i].name),
                              place_out};
        struct stat there;
        if (lstat(visit.path, &there) != 0) {
            continue;
        }
        place_out->has_folder |= folders[i].proofs != NULL;
        bool is_fit = stat(visit.path, &there) == 0 && S_ISDIR(there.st_mode);
        for (size_t k = 0; k < seen_count; k++) {
            is_fit &= seen[k].st_dev != there.st_dev || seen[k].st_ino != there.st_ino;
        }
        if (is_fit) {
            seen[seen_count++] = there;
            TRY(vfs_list(tool->env.vfs, visit.path, note_entry, &visit, diag));
        } else if (place_out->misplaced == NULL) {
            place_out->misplaced = visit.path;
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
                  "\"%s\" is not RustyDB's, and lies in a folder that the restore empties",
                  place->foreign);
        diag_hint(diag, "Move it elsewhere.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}
