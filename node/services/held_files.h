/* held_files.h: notices that files of the running node were removed or replaced.
 *
 * An open file that has lost its name still takes writes and syncs, but no restart finds it. So
 * this module notes each log segment and slot file that the node opens for writing, and checks
 * in each round of the watch task that the name still leads to that file. The node's own
 * renames and removals pass through this module, and are no loss. A copy over a file keeps its
 * name, so the check also demands that no file shrinks, and that the log, the root and the slot
 * files have their last writes (page_samples.h). The small files are in whole_files.h.
 *
 * Promises: after a loss the node has TROUBLE_FILES, and changes no name in its data directory,
 *           which may be another one by then. A member hands over and ends. The only voter of a
 *           cluster refuses commits but runs on, because its open files may be the last copy.
 * Does not: notice other changes within a file; checksums do that.
 * Thread:   any; held_files_watch() on the watch task.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct held_files;
struct services;
struct vfs;

struct held_files *held_files_new(struct services *services);
void held_files_delete(struct held_files *held); /* after all files are closed */
/* Returns the machine's file system with these checks. The settings must be loaded. */
struct vfs *held_files_open(struct held_files *held);
void held_files_watch(struct held_files *held);
/* On the watch task: has a single page been overwritten since the last call? */
bool held_files_take_bad_page(struct held_files *held);

/* For an error of a node that reaches no primary. After a loss, detail and hint of `diag` name
 * it as the cause, unless they are set already. */
void held_files_explain_loss(const struct services *services, struct diag *diag);
/* Fails after a loss. */
MUST_CHECK enum status held_files_refuse_checkpoint(const struct services *services,
                                                    struct diag *diag);
