/* archive.c: see archive.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/archive.h"
#include "cluster/cluster_internal.h"

struct log_lineage
cluster_lineage(struct cluster *cluster)
{
    mutex_lock(&cluster->mu);
    struct log_lineage lineage = {
        .cluster_id = roster_membership(cluster->roster)->cluster_id,
        .timeline = roster_membership(cluster->roster)->members.timeline.count};
    mutex_unlock(&cluster->mu);
    return lineage;
}

enum status
cluster_read_applied(struct cluster *cluster, uint64_t index, uint64_t *term_out,
                     struct buf *bytes_out, struct diag *diag)
{
    struct wal_item *item = NULL;
    unsigned count = 0;
    buf_clear(bytes_out);
    TRY(wal_read(cluster->wal, index, 1, 0, &item, &count, diag));
    *term_out = item->term;
    if (item->type == CORE_COMMAND) {
        buf_append(bytes_out, item->bytes.data, item->bytes.size);
    }
    wal_item_unref(item);
    return STATUS_OK;
}

uint64_t
cluster_term_of(struct cluster *cluster, uint64_t index)
{
    return wal_past_term_of(cluster->wal, index);
}

uint64_t
cluster_timeline_term(struct cluster *cluster)
{
    return roster_timeline_term(cluster->roster);
}
