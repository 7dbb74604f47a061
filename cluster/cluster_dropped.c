/* cluster_dropped.c: entries that this member drops from its log are kept aside.
 *
 * Raft drops only entries that were never agreed, provided that no disk has forgotten what it
 * acknowledged. A member that sees its primary go knows what was agreed until then, and never
 * drops that (cluster_parted.c). A member that went down while its primary served, itself or
 * another one, does not know: the last entries of that term may have been acknowledged. If
 * commits among them are dropped, they are doubtful. The member lists them, and raises an alarm
 * until an operator removes the list.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"
#include "cluster/log/dropped_file.h"

#include <inttypes.h>

#define DROPPED_LOG "dropped-log"
#define DOUBTFUL_LOG "doubtful-log"
#define DOUBTFUL_COMMITS "doubtful-commits"

/* Gives each doubtful commit a line. A forced recovery reports by itself what it gives up, and
 * a checkpoint replaces agreed entries as well as others. */
static uint64_t
list_doubtful(struct cluster *cluster, struct wal_item *const *items, size_t count,
              struct buf *lines)
{
    struct wal_end served = wal_last_served(cluster->wal);
    mutex_lock(&cluster->mu);
    bool is_given_up = cluster->membership.members.timeline.term > served.term;
    mutex_unlock(&cluster->mu);
    if (is_given_up || atomic_load(&cluster->log_is_replaced)) {
        return 0;
    }
    uint64_t commit_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (items[i]->term == served.term && items[i]->index <= served.index) {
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
        log_warning(env->log, "cluster",
                    "%" PRIu64
                    " commits are dropped that may have been acknowledged, if another "
                    "member has lost log; %s/%s.%016" PRIu64 " lists them",
                    commit_count, name.dir, name.kind, name.number);
        if (dropped_file_write_text(env, name, buf_slice(&lines), &diag) != STATUS_OK) {
            status = diag.status;
        }
        atomic_fetch_add(&cluster->doubtful_count, 1);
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

void
cluster__recall_dropped(struct cluster *cluster)
{
    atomic_store(&cluster->doubtful_count, has_list(cluster) ? 1U : 0U);
}

void
cluster__review_dropped(struct cluster *cluster)
{
    unsigned seen = atomic_load(&cluster->doubtful_count);
    if (seen > 0 && !has_list(cluster)) { /* a list that comes meanwhile keeps its alarm */
        atomic_fetch_sub(&cluster->doubtful_count, seen);
    }
}
