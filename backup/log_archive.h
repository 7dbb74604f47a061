/* log_archive.h: the files that [wal] archive_command has stored, read as one log.
 *
 * Promises: files may overlap, come from several nodes, and be damaged where another file has
 *           the same entries. After a forced recovery the newest timeline is followed. A gap
 *           is an error. So is the end of an archive in which a file has no readable head.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/tool.h"
#include "cluster/membership/members.h"

struct log_archive;

struct archived_entry {
    uint64_t index, term;
    struct slice bytes; /* valid until the next entry is read */
};

/* The log in `dir` that follows the backup. Borrows tool and masters. */
MUST_CHECK enum status log_archive_open(struct tool *tool, const char *dir,
                                        const struct backup_head *backup,
                                        const struct master_keys *masters,
                                        struct log_archive **archive_out, struct diag *diag);
void log_archive_close(struct log_archive *archive); /* takes archive; NULL is fine */
/* The archive may lack all files of the newest timeline, but other places know of it. The data
 * directory of a member knows the fork, which log_archive_check_branch() then respects. A
 * backup knows only the number, so the backups in `dir` can only cause a warning. */
void log_archive_note_fork(struct log_archive *archive, const struct timeline *timeline);
void log_archive_compare_backups(const struct log_archive *archive, const char *dir);
/* STATUS_AGAIN without a message: the archive ends here. */
MUST_CHECK enum status log_archive_next(struct log_archive *archive,
                                        struct archived_entry *entry_out, struct diag *diag);
/* Fails if another log of the same timeline also continues the backup, and differs from the
 * entries that were given; or if a newer timeline may have given them up. Only the operator
 * knows which log is wanted. */
MUST_CHECK enum status log_archive_check_branch(struct log_archive *archive, struct diag *diag);
/* The first of the entries up to the backup's that the archive has without a gap. It looks back
 * over a bounded number of files and bytes, because an archive may reach back for months. */
uint64_t log_archive_look_back(const struct log_archive *archive);
/* store_options.read_entry: an earlier entry, which holds a part of a large transaction. */
MUST_CHECK enum status log_archive_read_part(void *archive, uint64_t index,
                                             struct buf *bytes_out, struct diag *diag);
