/* restore_install.h: restored data takes the place of what a data directory has.
 *
 * Promises: until the first mark is durable, the directory is what it was, also if it was
 *           empty. From then on it is that of the backup. If rusty-db-restore is killed then,
 *           the next program that opens the directory does the remaining steps.
 * Thread:   one at a time; the caller holds the lock of the directory.
 * See:      cluster/membership/restore_mark.h, docs/format/backup.md, ADR 0083.
 *
 *   data/restoring/ is complete --> mark REMOVING --> the old files go --> mark MOVING
 *                               --> the new files move in --> mark COMPLETE
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/data_dir.h"
#include "base/env.h"
#include "base/status.h"

/* What rusty-db-restore was asked for. The file is the first in the stage and the last to leave
 * it. Then it is in the data directory until a server starts there. */
#define RESTORE_REQUEST_NAME "restored-from"

/* The stage has its request, durable pages/ and, if they are encrypted, their key. */
MUST_CHECK enum status restore_install(struct env *env, const char *data_dir,
                                       struct diag *diag);
/* Finishes an installation that was interrupted, if there is one. Fails for a directory whose
 * restore has left no whole data. Call it before anything in the directory is read. */
MUST_CHECK enum status restore_install_resume(struct env *env, const char *data_dir,
                                              struct diag *diag);
/* Has the folder of the stage a content that no restore has begun? Nobody may remove that. */
bool restore_stage_is_foreign(struct env *env, const char *data_dir);
/* A file beside the folders that an installation would remove for its name, and that RustyDB
 * has not written, such as a master key in a file "key". NULL: there is none. */
const char *restore_find_foreign_file(struct env *env, const char *data_dir);
/* Removes the stage, with the folders of its tablespaces. Not while it is being installed. */
MUST_CHECK enum status restore_stage_remove(struct env *env, const char *data_dir,
                                            struct diag *diag);
/* For a server that starts: restore_install_resume(). Then a stage that was never installed is
 * reported in the log and removed, and the request is forgotten. */
MUST_CHECK enum status restore_before_start(struct env *env, const char *data_dir,
                                            struct diag *diag);
