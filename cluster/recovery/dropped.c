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
#include "cluster/cluster_internal.h"
#include "cluster/log/dropped_file.h"

#include <inttypes.h>

#define DROPPED_LOG "dropped-log"
#define DOUBTFUL_LOG "doubtful-log"
#define DOUBTFUL_COMMITS "doubtful-commits"

/* Gives each doubtful commit a line. A forced recovery reports by itself what it gives up. */
static uint64_t
list_doubtful(struct cluster *cluster, struct wal_item *const *items, size_t count,
              struct buf *lines)
{
    struct wal_end served = wal_last_served(cluster->wal);
    bool is_given_up = roster_timeline_term(cluster->roster) > served.term;
    if (is_given_up || atomic_load(&cluster->doubt.is_refuted)) {
        return 0;
    }
    uint64_t commit_count = 0, kept_index = atomic_load(&cluster->doubt.kept_index);
    for (size_t i = 0; i < count; i++) {
        if (items[i]->term == served.term && items[i]->index > kept_index &&
            items[i]->index <= served.index) {
            commit_count += cluster__commits_of(items[i], lines);
        }
    }
    return commit_count;
}

/* A file that cannot be written does not hold the cluster up. */
void
cluster__on_dropped(void *arg, struct wal_item *const *items, size_t count)
{
    struct cluster *cluster = arg;
    struct env *env = cluster->env;
    struct diag diag = {0};
    struct buf lines = BUF_EMPTY;
    uint64_t commit_count = list_doubtful(cluster, items, count, &lines);
    struct dropped_name name = {.dir = cluster->options.data_dir,
                                .kind = commit_count > 0 ? DOUBTFUL_LOG : DROPPED_LOG,
                                .number = (uint64_t)clock_wall_us(env->clock)};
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
            atomic_store(&cluster->doubt.is_unlisted, true);
        }
        atomic_store(&cluster->doubt.number, name.number);
    }
    if (status != STATUS_OK) {
        log_warning(env->log, "cluster", "dropped entries cannot be kept aside: %s",
                    diag.message);
    }
    buf_deinit(&lines);
}

static bool
has_list(const struct cluster *cluster)
{
    return dropped_file_exists(cluster->env, cluster->options.data_dir, DOUBTFUL_COMMITS);
}

static void
set_alarm(struct cluster *cluster, bool has_alarm)
{
    if (!atomic_exchange(&cluster->doubt.has_alarm, has_alarm) && has_alarm) {
        log_warning(cluster->env->log, "cluster",
                    "commits were dropped that may have been acknowledged, if another member "
                    "has lost log; see %s/" DOUBTFUL_COMMITS ".*",
                    cluster->options.data_dir);
    }
}

void
cluster__recall_dropped(struct cluster *cluster)
{
    set_alarm(cluster, has_list(cluster));
}

/* The entries stay aside, as all dropped ones do. */
static void
withdraw_list(struct cluster *cluster, uint64_t number)
{
    struct dropped_name name = {
        .dir = cluster->options.data_dir, .kind = DOUBTFUL_COMMITS, .number = number};
    dropped_file_remove(cluster->env, name);
    name.kind = DOUBTFUL_LOG;
    dropped_file_rename(cluster->env, name, DROPPED_LOG);
    atomic_store(&cluster->doubt.is_unlisted, false);
    log_info(
        cluster->env->log, "cluster",
        "a majority never had the dropped commits, so none was acknowledged; %s/" DROPPED_LOG
        ".%016" PRIu64 " keeps them",
        name.dir, number);
}

void
cluster__review_dropped(struct cluster *cluster)
{
    struct doubt *doubt = &cluster->doubt;
    uint64_t number = atomic_load(&doubt->number);
    bool is_refuted = atomic_load(&doubt->is_refuted);
    if (number == 0 && !atomic_load(&doubt->has_alarm)) {
        return;
    }
    if (number != 0 && is_refuted) {
        withdraw_list(cluster, number);
    } else if (number != doubt->seen_number) {
        doubt->seen_number = number; /* the witnesses have until the next review */
        return;
    }
    bool has_alarm = atomic_load(&doubt->is_unlisted) || has_list(cluster);
    if (!has_alarm || is_refuted) { /* a newer list keeps its number */
        doubt->seen_number = 0;
        atomic_compare_exchange_strong(&doubt->number, &number, 0);
    }
    set_alarm(cluster, has_alarm);
}
