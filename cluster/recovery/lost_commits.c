/* lost_commits.c: the commits at the end of the log that a forced recovery may give up.
 *
 * That part of the log may be long and on disk only, so the cluster loop does not read it. Each
 * reading has a thread of its own.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/vfs.h"
#include "cluster/recovery/recovery_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define READ_ITEMS 256U
#define READ_BYTES ((size_t)4 << 20)

uint64_t
recovery__commits_of(const struct wal_item *item, struct buf *lines)
{
    struct entry_view entry;
    struct txn_record record;
    uint64_t count = 0;
    if (item->type != CORE_COMMAND || entry_decode(item->bytes, &entry, NULL) != STATUS_OK ||
        entry.kind != ENTRY_TXNS) {
        return 0;
    }
    for (struct reader reader = reader_make(entry.payload);
         txn_record_decode(&reader, &record, NULL) == STATUS_OK; count++) {
        if (lines != NULL) {
            char gtid[GTID_TEXT_MAX];
            gtid_format(record.gtid, gtid);
            buf_printf(lines, "%" PRIu64 " %s %s\n", item->index,
                       wall_time_text((int64_t)record.commit_time_us).text, gtid);
        }
    }
    return count;
}

/* Counts the commits behind entry `index`, and gives each a line unless `lines` is NULL. */
static uint64_t
commits_behind(struct wal *wal, uint64_t index, struct buf *lines)
{
    struct wal_item *items[READ_ITEMS];
    uint64_t count = 0;
    for (unsigned got = 0;
         wal_read(wal, index + 1, READ_ITEMS, READ_BYTES, items, &got, NULL) == STATUS_OK;
         index += got) {
        for (unsigned i = 0; i < got; i++) {
            count += recovery__commits_of(items[i], lines);
            wal_item_unref(items[i]);
        }
    }
    return count;
}

enum status
recovery__list_lost_commits(struct log_recovery *recovery, uint64_t timeline, uint64_t shared,
                            struct diag *diag)
{
    char name[48];
    struct buf lines = BUF_EMPTY;
    uint64_t last_kept = MAX(shared, wal_first_index(recovery->wal) - 1);
    uint64_t count = shared == 0 ? 0 : commits_behind(recovery->wal, last_kept, &lines);
    enum status status = STATUS_OK;
    snprintf(name, sizeof(name), "lost-commits.%" PRIu64, timeline);
    atomic_store(&recovery->lost_count, count);
    if (count > 0) {
        status = vfs_write_file(recovery->options.env->vfs, recovery->options.data_dir, name,
                                lines.data, lines.size, diag);
        log_warning(recovery->options.env->log, "cluster",
                    "%" PRIu64 " commits are given up; %s/%s lists them", count,
                    recovery->options.data_dir, name);
    }
    buf_deinit(&lines);
    return status;
}

/* ---- threads ---- */

struct tail_reading {
    struct list link; /* in recovery->tail_readings */
    struct log_recovery *recovery;
    struct thread thread;
    atomic_bool has_ended;
    uint64_t timeline, shared; /* of a listing */
    struct log_survey survey;  /* of a count, as the next two */
    log_survey_fn done;
    void *arg;
};

static void
read_tail(void *arg)
{
    struct tail_reading *reading = arg;
    struct log_recovery *recovery = reading->recovery;
    if (reading->done != NULL) {
        reading->survey.uncertain_count =
            commits_behind(recovery->wal, reading->survey.agreed_index, NULL);
        reading->done(reading->arg, &reading->survey);
    } else {
        STATUS_IGNORED(
            recovery__list_lost_commits(recovery, reading->timeline, reading->shared, NULL));
        atomic_fetch_sub(&recovery->listing_count, 1);
    }
    atomic_store(&reading->has_ended, true);
}

void
recovery__end_readings(struct log_recovery *recovery, bool waits)
{
    for (struct tail_reading *oldest;
         (oldest = LIST_FIRST(&recovery->tail_readings, struct tail_reading, link)) != NULL &&
         (waits || atomic_load(&oldest->has_ended));) {
        thread_join(&oldest->thread);
        list_remove(&oldest->link);
        free(oldest);
    }
}

/* A machine that has no thread left reads at once. */
static void
start_reading(struct tail_reading wanted)
{
    struct tail_reading *reading = malloc(sizeof(*reading));
    ASSERT(reading != NULL);
    *reading = wanted;
    recovery__end_readings(reading->recovery, false);
    if (thread_start(&reading->thread, THREAD_BACKGROUND, "log tail", read_tail, reading,
                     NULL) == STATUS_OK) {
        list_push_back(&reading->recovery->tail_readings, &reading->link);
    } else {
        read_tail(reading);
        free(reading);
    }
}

void
recovery__count_uncertain(struct log_recovery *recovery, const struct log_survey *survey,
                          log_survey_fn done, void *arg)
{
    start_reading((struct tail_reading){
        .recovery = recovery, .survey = *survey, .done = done, .arg = arg});
}

void
recovery__start_listing(struct log_recovery *recovery, uint64_t timeline, uint64_t shared)
{
    atomic_fetch_add(&recovery->listing_count, 1);
    start_reading(
        (struct tail_reading){.recovery = recovery, .timeline = timeline, .shared = shared});
}

bool
log_recovery_is_listing(const struct log_recovery *recovery)
{
    return atomic_load(&recovery->listing_count) > 0;
}

uint64_t
log_recovery_lost_count(const struct log_recovery *recovery)
{
    return log_recovery_is_listing(recovery) ? 0 : atomic_load(&recovery->lost_count);
}
