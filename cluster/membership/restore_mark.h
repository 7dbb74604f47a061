/* restore_mark.h: data/raft/restored, the mark of a directory whose pages come from a backup.
 *
 * Promises: a restored data directory is never a member of the cluster that its backup came
 *           from. It founds a cluster with a new id, and does so only when each other founding
 *           member has said that its own directory is new (rule 12).
 * Thread:   any.
 * See:      docs/adr/0065-backups.md.
 *
 *   data/raft/restored: unfinished --> complete --> removed when the cluster is founded
 *                       (no start)     (each start prepares the founding anew)
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

#define RESTORE_MARK_NAME "restored" /* in data/raft/ */

enum restore_state { RESTORE_NONE, RESTORE_UNFINISHED, RESTORE_COMPLETE };

/* Durable on return. RESTORE_COMPLETE says that the directory has pages and no log. */
MUST_CHECK enum status restore_mark_write(struct env *env, const char *data_dir,
                                          enum restore_state state, struct diag *diag);
/* A mark that cannot be read counts as RESTORE_UNFINISHED. */
enum restore_state restore_mark_read(struct env *env, const char *data_dir);
/* Fails for a directory whose restore was interrupted. Before anything else is opened. */
MUST_CHECK enum status restore_refuse_unfinished(struct env *env, const char *data_dir,
                                                 struct diag *diag);
MUST_CHECK enum status restore_mark_remove(struct env *env, const char *raft_dir,
                                           struct diag *diag);
