/* place.h: what the folders of a data directory hold, before a restore empties them. Each may
 * be a link to a volume that has other things, too.
 *
 * Promises: it changes nothing. It goes by names, because a restore must replace damaged files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/tool.h"

struct place {
    bool has_folder; /* pages/, wal/ or raft/ is there */
    bool has_files;  /* in one of these three */
    bool has_proof;  /* a file that no other program has */
    /* The first entry that is not RustyDB's, and the first folder that is a broken link or the
     * same as another one. NULL: there is none. */
    const char *foreign, *misplaced;
};

/* `dir` may be missing. Fails for a folder that this user cannot write to. */
MUST_CHECK enum status place_read(struct tool *tool, const char *dir, struct place *place_out,
                                  struct diag *diag);
/* Refuses folders that cannot be emptied without harm. */
MUST_CHECK enum status place_check(const struct place *place, struct diag *diag);
/* Refuses a complete stage that would not fit into pages/ once that is emptied. It is copied if
 * pages/ is a volume of its own. */
MUST_CHECK enum status place_check_room(struct tool *tool, const char *dir, struct diag *diag);
