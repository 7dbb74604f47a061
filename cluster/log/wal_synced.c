/* wal_synced.c: the synced mark, data/raft/synced: how far the log was synced.
 *
 *   log:  write, sync --> mark: write --> the entries count as durable
 *                                   '--> mark: sync, on a thread of its own
 *
 * A disk that loses the last writes of the log leaves what a power loss leaves before a sync.
 * The mark tells the two apart. It is written only after the log's sync, so a power loss can
 * leave it behind the log, but never ahead of the log.
 *
 * Batches are compared, not entries: their numbers only grow, also where a truncation takes
 * the log back, and also under a release that does not write the mark. A log that lacks a
 * batch and an entry of the mark is short. New batches reuse the lost numbers, so the mark then
 * says that the log is short, and keeps the lost end until the log has come as far.
 * Thread: whoever does the writer's work, unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "base/fault.h"
#include "cluster/log/wal_internal.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>

#define SYNCED_NAME "synced"
#define SYNCED_MAGIC "RDBSYNC1"
#define SYNCED_BYTES 41U

static struct slice
encode(const struct wal_synced *mark, uint8_t bytes[SYNCED_BYTES])
{
    put_u64(bytes, mark->owner_id);
    put_u64(bytes + 8, mark->next_batch_no);
    put_u64(bytes + 16, mark->end.term);
    put_u64(bytes + 24, mark->end.index);
    put_u64(bytes + 32, mark->served_term);
    bytes[40] = mark->is_short;
    return slice_make(bytes, SYNCED_BYTES);
}

/* A mark that is missing, or is of an earlier Raft id, vouches for nothing. Neither does one
 * that fails its check: a power loss may have hit its sector. */
static enum status
read_mark(struct wal *wal, uint64_t owner_id, struct wal_synced *mark_out, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    struct diag found = {0};
    *mark_out = (struct wal_synced){0};
    enum status status = durable_file_read(wal->env->vfs, wal->mark_dir, SYNCED_NAME,
                                           SYNCED_MAGIC, &bytes, &found);
    if (status == STATUS_OK && bytes.size == SYNCED_BYTES && get_u64(bytes.data) == owner_id) {
        *mark_out = (struct wal_synced){.owner_id = owner_id,
                                        .next_batch_no = get_u64(bytes.data + 8),
                                        .end.term = get_u64(bytes.data + 16),
                                        .end.index = get_u64(bytes.data + 24),
                                        .served_term = get_u64(bytes.data + 32),
                                        .is_short = bytes.data[40] != 0};
    }
    buf_deinit(&bytes);
    if (status == STATUS_CORRUPT) {
        log_warning(wal->env->log, "cluster", "\"%s/" SYNCED_NAME "\" is made anew: %s",
                    wal->mark_dir, found.message);
    } else if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
        return diag_fail(diag, status, found.sqlstate, "%s", found.message);
    }
    return STATUS_OK;
}

enum status
wal__synced_open(struct wal *wal, uint64_t owner_id, struct diag *diag)
{
    char path[PATH_MAX];
    uint8_t bytes[SYNCED_BYTES];
    struct wal_synced mark;
    TRY(read_mark(wal, owner_id, &mark, diag));
    struct wal_end end = {.term = wal__term_of(wal, wal->last_index), .index = wal->last_index};
    /* The newest batch may be one that a killed process wrote and never synced. */
    bool all_were_synced = wal->next_batch_no <= mark.next_batch_no;
    wal->last_served =
        (struct wal_end){.term = mark.served_term,
                         .index = all_were_synced ? end.index : wal->before_last_batch};
    wal->served_term = mark.served_term;
    mark.is_short = (mark.is_short || wal->next_batch_no < mark.next_batch_no) &&
                    wal_end_precedes(end, mark.end) &&
                    !fault_fires(wal->env->faults, FAULT_CANARY_SHORT_LOG_VOTES);
    if (mark.is_short) {
        wal->lost_end = mark.end;
        log_warning(wal->env->log, "cluster",
                    "the disk has lost the end of the log: it was synced up to entry %" PRIu64
                    ", and ends at %" PRIu64 "; until this member has caught up, it helps to "
                    "elect only a member that has the lost entries",
                    mark.end.index, end.index);
    } else {
        mark.end = end;
    }
    mark.owner_id = owner_id;
    mark.next_batch_no = wal->next_batch_no;
    wal->synced = mark;
    TRY(durable_file_write(wal->env->vfs, wal->mark_dir, SYNCED_NAME, SYNCED_MAGIC,
                           encode(&mark, bytes), diag));
    snprintf(path, sizeof(path), "%s/" SYNCED_NAME, wal->mark_dir);
    return vfs_open(wal->env->vfs, path, VFS_READ | VFS_WRITE, &wal->synced_file, diag);
}

/* ---- writing ---- */

/* Each write replaces the whole mark, so a later one makes up for a failure. Any thread. */
static void
warn_of_failure(struct wal *wal, const struct diag *diag)
{
    if (!atomic_exchange(&wal->mark_fails, true)) {
        log_warning(wal->env->log, "cluster", "the synced mark falls behind the log: %s",
                    diag->message);
    }
}

/* Any thread. */
static void
sync_mark(struct wal *wal)
{
    struct diag diag = {0};
    if (atomic_exchange(&wal->mark_sync_is_due, false) &&
        vfs_sync(wal->synced_file, &diag) != STATUS_OK) {
        warn_of_failure(wal, &diag);
    }
}

/* The pause leaves the device to the log. */
static bool
syncer_step(void *arg)
{
    struct wal *wal = arg;
    sync_mark(wal);
    thread_sleep_us(wal->mark_sync_interval_ms * 1000);
    return false;
}

static enum status
write_mark(struct wal *wal, struct diag *diag)
{
    uint8_t bytes[SYNCED_BYTES];
    TRY(durable_file_overwrite(wal->synced_file, SYNCED_MAGIC, encode(&wal->synced, bytes),
                               diag));
    if (wal->mark_syncer == NULL) {
        return vfs_sync(wal->synced_file, diag);
    }
    if (!atomic_exchange(&wal->mark_sync_is_due, true)) {
        worker_kick(wal->mark_syncer);
    }
    return STATUS_OK;
}

enum status
wal__synced_advance(struct wal *wal, struct wal_end end, struct diag *diag)
{
    struct wal_synced *mark = &wal->synced;
    if (wal->synced_file == NULL) {
        return STATUS_OK;
    }
    mark->next_batch_no = wal->next_batch_no;
    if (mark->is_short && !wal_end_precedes(end, mark->end)) {
        mark->is_short = false;
        mutex_lock(&wal->mu);
        wal->lost_end = (struct wal_end){0};
        mutex_unlock(&wal->mu);
        log_info(wal->env->log, "cluster", "the log has caught up with its lost end");
    }
    mark->end = mark->is_short ? mark->end : end;
    enum status status = write_mark(wal, diag);
    if (status != STATUS_OK && wal->mark_sync_interval_ms > 0) {
        warn_of_failure(wal, diag);
        diag_clear(diag);
        return STATUS_OK;
    }
    return status;
}

/* mu held. The last run's term stays in the mark while its entries may still be dropped, so
 * that another restart does not forget the doubt about them. */
static bool
ends_in_doubt(const struct wal *wal)
{
    return wal->last_served.term != 0 && wal->synced.served_term == wal->last_served.term &&
           (wal__term_of(wal, wal->last_index) == wal->last_served.term ||
            wal->dropped.count > 0);
}

void
wal__synced_refresh(struct wal *wal)
{
    struct diag diag = {0};
    mutex_lock(&wal->mu);
    bool is_news =
        wal->served_term != wal->synced.served_term && !wal->damaged && !ends_in_doubt(wal);
    if (is_news) {
        wal->synced.served_term = wal->served_term;
    }
    mutex_unlock(&wal->mu);
    if (is_news && wal->synced_file != NULL && write_mark(wal, &diag) != STATUS_OK) {
        warn_of_failure(wal, &diag);
    }
}

/* ---- the log's owner ---- */

enum status
wal__synced_start(struct wal *wal, struct diag *diag)
{
    if (wal->synced_file == NULL || wal->mark_sync_interval_ms == 0) {
        return STATUS_OK;
    }
    return worker_start(wal->env->workers, THREAD_BACKGROUND, "log-mark", syncer_step, wal,
                        &wal->mark_syncer, diag);
}

void
wal__synced_stop(struct wal *wal)
{
    if (wal->mark_syncer != NULL) {
        worker_stop(wal->mark_syncer);
        wal->mark_syncer = NULL;
        sync_mark(wal);
    }
}

void
wal_note_served_term(struct wal *wal, uint64_t term)
{
    mutex_lock(&wal->mu);
    bool is_news = term != wal->served_term;
    wal->served_term = term;
    mutex_unlock(&wal->mu);
    if (is_news) {
        wal_flush(wal);
    }
}

/* ---- any thread ---- */

bool
wal_is_short(struct wal *wal, struct wal_end *end_out)
{
    mutex_lock(&wal->mu);
    struct wal_end end = wal->lost_end;
    mutex_unlock(&wal->mu);
    if (end_out != NULL) {
        *end_out = end;
    }
    return end.index != 0;
}

struct wal_end
wal_last_served(const struct wal *wal)
{
    return wal->last_served;
}
