/* arrival.h: a checkpoint of another member takes the place of what this data directory has.
 *
 * Promises: from arrival_note() on the directory is that of the checkpoint, however often the
 *           power goes before arrival_install() has ended; before it, it is what it was. The
 *           node does nothing for the cluster between the two.
 * Does not: decide whether the checkpoint may come (rule 11: resync.c does).
 * Thread:   one at a time.
 * See:      docs/format/log.md ("arrival"), docs/rules.md (rule 11).
 *
 *   data/coming/pages, wal, log        the copy, complete and synced
 *   data/raft/arrival, phase 1         written: no way back
 *       old pages and log are removed; term and members written
 *   data/raft/arrival, phase 2
 *       files move from coming/ to their places; the mark goes
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/data_dir.h"
#include "base/env.h"
#include "cluster/membership/members.h"

struct arrival {
    uint64_t index, term; /* of the checkpoint */
    /* Of the member it came from, when it knew that entry as agreed. A leader of an older term
     * may not know it: this member must not listen to that one any more. */
    uint64_t known_term;
    struct membership membership; /* as agreed at `index` */
};

MUST_CHECK enum status arrival_note(struct env *env, const char *data_dir,
                                    const struct arrival *arrival, struct diag *diag);
/* Carries out what was noted; nothing else is open yet. Fine when nothing was. */
MUST_CHECK enum status arrival_install(struct env *env, const char *data_dir,
                                       struct diag *diag);
/* Removes our files from a folder below the data directory, and those that it has on other
 * volumes (base/folder_link.h); fine when it is not there. */
MUST_CHECK enum status arrival_empty(struct env *env, const char *data_dir, const char *folder,
                                     struct diag *diag);
/* Moves our files of one such folder to another, durably; also to another volume. */
MUST_CHECK enum status arrival_move(struct env *env, const char *data_dir, const char *from,
                                    const char *to, struct diag *diag);
