/* data_dir.h: which paths belong to a data directory. Its folders may be symbolic links to
 * other volumes, and what lies there is removed by a start, a resync or a restore all the same.
 *
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/resync/arrival.h"

#define DATA_DIR_FOLDERS "pages", "wal", "raft", "temp", COMING_DIR
#define RESTORE_STAGE_DIR "restoring"

/* Is `path` one of these folders, or below one? It need not exist. */
bool data_dir_folders_have(const char *data_dir, const char *path);
/* The same, or it is anywhere else in the directory, or in the folder of any tablespace. */
bool data_dir_has(const char *data_dir, const char *path);
