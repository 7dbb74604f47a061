/* restore_install.h: restored data takes the place of what a data directory has.
 *
 * Promises: once the first mark is durable, the directory is that of the backup. If
 *           rusty-db-restore is killed then, the next program that opens the directory does
 *           the remaining steps.
 * Thread:   one at a time; the caller holds the lock of the directory.
 * See:      cluster/membership/restore_mark.h, docs/format/backup.md.
 *
 *   data/restoring/ is complete --> mark REMOVING --> the old files go --> mark MOVING
 *                               --> the new files move in --> mark COMPLETE
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/status.h"

#define RESTORE_STAGE_DIR "restoring" /* below the data directory */

/* The stage has durable pages/ and, if they are encrypted, their key. */
MUST_CHECK enum status restore_install(struct env *env, const char *data_dir,
                                       struct diag *diag);
/* Finishes an installation that was interrupted, if there is one. Fails for a directory whose
 * restore has left no whole data. Call it before anything in the directory is read. */
MUST_CHECK enum status restore_install_resume(struct env *env, const char *data_dir,
                                              struct diag *diag);
