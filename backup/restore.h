/* restore.h: makes a data directory from a backup, and from archived log behind it.
 *
 * Promises: what the directory held is untouched until the new data is complete, checked
 *           and durable. After a kill at any moment the same call can be made again, and a
 *           server starts on the new data or on what was there before, which may be nothing
 *           (ADR 0083). The server founds a new cluster on the result
 *           (cluster/membership/restore_mark.h).
 *
 *   lock --> data/restoring/ is filled --> it is installed (node/backup/restore_install.h)
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/replay.h"

struct restore_options {
    const char *input, *data_dir;
    const char *home;     /* whose configuration counts; NULL: the parent of data_dir, if any */
    const char *key_file; /* opens the files; NULL: the master keys of an instance do */
    const struct master_keys *masters; /* of that instance, if it is not `home` */
    const char *archive_dir;           /* NULL: no log is applied */
    struct replay_target target;
    const char *history; /* "latest", "current" or the id of a cluster; NULL: "latest" */
    const char *tablespace_mapping; /* "OLD=NEW,OLD=NEW"; NULL: the locations stay */
    bool without_tablespaces;       /* all pages go to data_dir */
    unsigned thread_count;          /* that unpack the files */
    bool is_scratch; /* data_dir lies in a scratch folder, which a signal removes */
    bool force, verify;
    bool is_incremental; /* an earlier restore may be replaced if no server has run on it */
    bool is_dry_run;     /* the files are read and checked, and nothing is written */
};

struct restore_result {
    struct replay_end end;
    uint32_t page_size;
    bool is_encrypted;
};

/* Called by root, it works as the owner of the directory and stays that user. */
MUST_CHECK enum status restore(struct tool *tool, const struct restore_options *options,
                               struct restore_result *result_out, struct diag *diag);
