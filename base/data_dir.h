/* data_dir.h: which paths belong to a data directory. Its folders may be volumes of their own,
 * or links to such, and may hold files of others.
 *
 * Promises: it knows our files by their names, because a damaged file is RustyDB's, too.
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#define COMING_DIR "coming" /* a checkpoint of another member: cluster/resync/arrival.h */
#define DATA_DIR_FOLDERS "pages", "wal", "raft", "temp", COMING_DIR
#define RESTORE_STAGE_DIR "restoring"

/* Is `path` one of these folders, or below one? It need not exist. */
bool data_dir_folders_have(const char *data_dir, const char *path);
/* The same, or it is anywhere else in the directory, or in the folder of any tablespace. */
bool data_dir_has(const char *data_dir, const char *path);

/* Does RustyDB give this name to a file in `folder`, such as "wal" or "coming/pages"? The
 * directory itself is the folder ".". Nothing else may be removed there. */
bool data_dir_owns(const char *folder, const char *name);

/* Something in one of these folders. */
struct data_entry {
    const char *name; /* from the data directory on, like "coming/pages/root" */
    const char *path;
    bool is_folder;
    bool is_ours;
};
typedef enum status (*data_entry_fn)(void *arg, const struct data_entry *entry,
                                     struct diag *diag);

/* Calls `each` for all in `folder` but lost+found, until it fails. The content of a folder of
 * ours comes before that folder. Fine if `folder` is missing. */
MUST_CHECK enum status data_dir_walk(const char *data_dir, const char *folder,
                                     data_entry_fn each, void *arg, struct diag *diag);
/* Durably removes what is ours in `folder`, but the entry `keep`, which may be NULL. */
MUST_CHECK enum status data_dir_empty(const char *data_dir, const char *folder,
                                      const char *keep, struct diag *diag);
