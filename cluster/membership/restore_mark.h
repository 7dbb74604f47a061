/* restore_mark.h: data/raft/restored, the mark of a directory whose pages come from a backup.
 *
 * Promises: a restored data directory is never a member of the cluster that its backup came
 *           from. It founds a cluster with a new id, and does so only when each other founding
 *           member has said that its own directory is new (rule 12).
 * Thread:   any.
 * See:      docs/adr/0065-backups.md.
 *
 *   [unfinished] --> removing --> moving --> complete --> removed when the cluster is founded
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

#define RESTORE_MARK_NAME "restored" /* in data/raft/ */

/* The numbers are stored. */
enum restore_state {
    RESTORE_NONE = 0,
    RESTORE_UNFINISHED = 1, /* there is no data to start on */
    RESTORE_COMPLETE = 2,   /* pages and no log; each start prepares the founding anew */
    RESTORE_REMOVING = 3,   /* the new data is staged, and the old data is being removed */
    RESTORE_MOVING = 4,     /* the old data is gone, and the new data is moving into place */
};

/* Durable on return. */
MUST_CHECK enum status restore_mark_write(struct env *env, const char *data_dir,
                                          enum restore_state state, struct diag *diag);
/* A mark that cannot be read counts as RESTORE_UNFINISHED. */
enum restore_state restore_mark_read(struct env *env, const char *data_dir);
MUST_CHECK enum status restore_mark_remove(struct env *env, const char *raft_dir,
                                           struct diag *diag);
