/* dropped.c: entries that this member drops from its log are kept aside.
 *
 * Raft drops only entries that were never agreed, provided that no disk has forgotten what it
 * acknowledged. A member that sees its primary go knows what was agreed until then, and never
 * drops that (diverged.c). A member that went down while its primary served, itself or
 * another one, does not know: the last entries of that term may have been acknowledged. If
 * commits among them are dropped, they are doubtful, unless witnesses prove that they were
 * never agreed (witness.c). The member lists doubtful commits, and raises an alarm
 * until the proof comes or an operator removes the list.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/log/dropped_file.h"
#include "cluster/recovery/recovery_internal.h"

#include <inttypes.h>

#define DROPPED_LOG "dropped-log"
#define DOUBTFUL_LOG "doubtful-log"
#define DOUBTFUL_COMMITS "doubtful-commits"

/* Gives each doubtful commit a line. A forced recovery reports by itself what it gives up. */
static uint64_t
list_doubtful(struct log_recovery *recovery, struct wal_item *const *items, size_t count,
              struct buf *lines)
{
    struct wal_end served = wal_last_served(recovery->wal);
    bool is_given_up = roster_timeline_term(recovery->options.roster) > served.term;
    if (is_given_up || atomic_load(&recovery->doubt.is_refuted)) {
        return 0;
    }
    uint64_t commit_count = 0, kept_index = atomic_load(&recovery->doubt.kept_index);
    for (size_t i = 0; i < count; i++) {
        if (items[i]->term == served.term && items[i]->index > kept_index &&
            items[i]->index <= served.index) {
            commit_count += recovery__commits_of(items[i], lines);
        }
    }
    return commit_count;
}

/* The files of one drop share their number, and change their kind. So all kinds count. */
static uint64_t
next_number(struct log_recovery *recovery)
{
    static const char *const kinds[] = {DROPPED_LOG, DOUBTFUL_LOG, DOUBTFUL_COMMITS};
    struct env *env = recovery->options.env;
    struct dropped_name name = {.dir = recovery->options.data_dir,
                                .number = (uint64_t)clock_wall_us(env->clock)};
    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        name.kind = kinds[i];
        name.number = dropped_file_next_number(env, name);
    }
    return name.number;
}

/* A file that cannot be written does not hold the cluster up. */
void
log_recovery_keep_dropped(struct log_recovery *recovery, struct wal_item *const *items,
                          size_t count)
{
    struct env *env = recovery->options.env;
    struct diag diag = {0};
    struct buf lines = BUF_EMPTY;
    uint64_t commit_count = list_doubtful(recovery, items, count, &lines);
    struct dropped_name name = {.dir = recovery->options.data_dir,
                                .kind = commit_count > 0 ? DOUBTFUL_LOG : DROPPED_LOG,
                                .number = next_number(recovery)};
    enum status status = dropped_file_write(env, name, items, count, &diag);
    if (status == STATUS_OK) {
        log_info(env->log, "cluster",
                 "%zu entries from position %" PRIu64 " on leave the log; %s/%s.%016" PRIu64
                 " keeps them",
                 count, items[0]->index, name.dir, name.kind, name.number);
    }
    if (commit_count > 0) {
        name.kind = DOUBTFUL_COMMITS;
        if (dropped_file_write_text(env, name, buf_slice(&lines), &diag) != STATUS_OK) {
            status = diag.status;
            atomic_store(&recovery->doubt.is_unlisted, true);
        }
        atomic_store(&recovery->doubt.number, name.number);
    }
    if (status != STATUS_OK) {
        log_warning(env->log, "cluster", "dropped entries cannot be kept aside: %s",
                    diag.message);
    }
    buf_deinit(&lines);
}

static bool
has_list(const struct log_recovery *recovery)
{
    return dropped_file_exists(recovery->options.env, recovery->options.data_dir,
                               DOUBTFUL_COMMITS);
}

static void
set_alarm(struct log_recovery *recovery, bool has_alarm)
{
    if (!atomic_exchange(&recovery->doubt.has_alarm, has_alarm) && has_alarm) {
        log_warning(recovery->options.env->log, "cluster",
                    "commits were dropped that may have been acknowledged, if another member "
                    "has lost log; see %s/" DOUBTFUL_COMMITS ".*",
                    recovery->options.data_dir);
    }
}

void
log_recovery_load_alarm(struct log_recovery *recovery)
{
    set_alarm(recovery, has_list(recovery));
}

/* The entries stay aside, as all dropped ones do. */
static void
withdraw_list(struct log_recovery *recovery, uint64_t number)
{
    struct dropped_name name = {
        .dir = recovery->options.data_dir, .kind = DOUBTFUL_COMMITS, .number = number};
    dropped_file_remove(recovery->options.env, name);
    name.kind = DOUBTFUL_LOG;
    dropped_file_rename(recovery->options.env, name, DROPPED_LOG);
    atomic_store(&recovery->doubt.is_unlisted, false);
    log_info(
        recovery->options.env->log, "cluster",
        "a majority never had the dropped commits, so none was acknowledged; %s/" DROPPED_LOG
        ".%016" PRIu64 " keeps them",
        name.dir, number);
}

void
log_recovery_review_dropped(struct log_recovery *recovery)
{
    struct doubt *doubt = &recovery->doubt;
    uint64_t number = atomic_load(&doubt->number);
    bool is_refuted = atomic_load(&doubt->is_refuted);
    if (number == 0 && !atomic_load(&doubt->has_alarm)) {
        return;
    }
    if (number != 0 && is_refuted) {
        withdraw_list(recovery, number);
    } else if (number != doubt->seen_number) {
        doubt->seen_number = number; /* the witnesses have until the next review */
        return;
    }
    bool has_alarm = atomic_load(&doubt->is_unlisted) || has_list(recovery);
    if (!has_alarm || is_refuted) { /* a newer list keeps its number */
        doubt->seen_number = 0;
        atomic_compare_exchange_strong(&doubt->number, &number, 0);
    }
    set_alarm(recovery, has_alarm);
}

void
log_recovery_note_kept(struct log_recovery *recovery, uint64_t index)
{
    atomic_store(&recovery->doubt.kept_index, index);
}

bool
log_recovery_has_alarm(const struct log_recovery *recovery)
{
    return atomic_load(&recovery->doubt.has_alarm);
}
