/* log_history.h: the ways from a backup through the logs of several clusters in one archive.
 *
 * Each restore founds a cluster, whose log leaves that of an earlier one at a restore point.
 * A history is named by the id of its last cluster.
 *
 *   backup --A--+-------------A       three histories: A, B and C
 *               +--B--+-------B       C reads A up to the point of B, B up to its own point,
 *                     +--C----C       and then its own log
 *
 * Promises: the histories are ranked by the time of their restore, the newest first. A point
 *           is passed only if the log that was read has its position, term and state hash.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/log_archive.h"

#define HISTORY_LATEST 0U /* as a cluster id, which is never 0 */

struct log_history_options {
    const char *dir, *backup_dir;
    const struct backup_head *backup;
    const struct master_keys *masters;
    uint64_t cluster_id; /* only its history counts; or HISTORY_LATEST */
    int64_t time_us;     /* with HISTORY_LATEST: later restores do not count; 0: all do */
    /* What the data directory knows of a forced recovery: log_archive_note_fork(). */
    uint64_t member_cluster_id;
    struct timeline member_timeline;
};

struct log_history;

/* Borrows tool and what the options point to. Close the history in any case. */
MUST_CHECK enum status log_history_open(struct tool *tool,
                                        const struct log_history_options *options,
                                        struct log_history **history_out, struct diag *diag);
void log_history_close(struct log_history *history);         /* takes history; NULL is fine */
size_t log_history_count(const struct log_history *history); /* 1 at least */
/* The latest date, up to options.time_us, of a file that holds only log from before the backup;
 * 0: the archive has no such file. */
int64_t log_history_time_before_backup(const struct log_history *history);
/* Begins to read the history of that rank, behind the backup. */
MUST_CHECK enum status log_history_select(struct log_history *history, size_t rank,
                                          struct diag *diag);
/* Says on standard error which history was selected, unless there is no other. */
void log_history_report(const struct log_history *history);

/* The log that is being read, and its cluster. */
struct log_archive *log_history_archive(const struct log_history *history);
uint64_t log_history_cluster_id(const struct log_history *history);
/* Where the history leaves that log; NULL: it does not. */
const struct restore_point *log_history_next_point(const struct log_history *history);
/* Goes on behind that point, if `reached` is the same. A hash of zeros is not compared. */
MUST_CHECK enum status log_history_pass_point(struct log_history *history,
                                              const struct restore_point *reached,
                                              struct diag *diag);
/* store_options.read_entry; see log_archive_read_part(). */
MUST_CHECK enum status log_history_read_part(void *history, uint64_t index,
                                             struct buf *bytes_out, struct diag *diag);
