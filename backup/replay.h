/* replay.h: applies archived log to a restored backup, up to a time, a position or a commit.
 *
 * Promises: the result is the state after a prefix of the cluster's commits. With a time, the
 *           prefix ends before the first commit that is later, unless that one has its date
 *           from a clock that was ahead for a while. With a transaction, the prefix ends behind
 *           its commit. A target that the archive does not reach is an error.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/log_history.h"
#include "base/clock.h"
#include "storage/store.h"

/* At most one is set; with none, all of the archive is applied. */
struct replay_target {
    uint64_t position;
    int64_t time_us;
    struct gtid transaction;
    uint64_t misdated_until; /* from replay_select(): the time stops no commit up to here */
};

/* "2026-12-25 18:30:00.25+01": local time if it has no zone. False: it is no such text, or a
 * local time that a change of summer time skips or repeats. */
bool replay_parse_time(const char *text, int64_t *time_us_out);
/* The time of a commit with its microseconds, so that it includes that commit as a target. */
struct time_text replay_time_text(int64_t time_us);
/* Refuses a target that lies before the backup. A time must come from replay_select(), which
 * finds out whether the backup has its date from a clock that was ahead. */
MUST_CHECK enum status replay_check_target(const struct backup_head *backup,
                                           struct replay_target target, struct diag *diag);

/* How far a replay has come. */
struct replay_end {
    struct restore_point point; /* without its time; with `store` NULL without a state hash */
    int64_t commit_time_us;     /* of the newest commit since the last step back of the clock */
    int64_t last_time_us;       /* of the last commit */
};
struct replay_end replay_start(const struct backup_head *backup);
/* Selects the newest history, or the newest one that has the target's transaction. For a time,
 * it reads all of that history, and warns if a clock was set back anywhere in it. */
MUST_CHECK enum status replay_select(struct log_history *history,
                                     struct replay_target *target_io, struct replay_end start,
                                     struct diag *diag);
/* Goes on from *end_io, and ends with a checkpoint. The store reads parts from the same
 * history. With `store` NULL the archive is only read. */
MUST_CHECK enum status replay(struct store *store, struct log_history *history,
                              struct replay_target target, struct replay_end *end_io,
                              struct diag *diag);
