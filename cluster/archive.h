/* archive.h: the applied log, as backups and log archives read it.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

/* Which history the log belongs to. A restored cluster has another id; a forced recovery raises
 * the timeline. */
struct log_lineage {
    uint64_t cluster_id, timeline;
};
struct log_lineage cluster_lineage(struct cluster *cluster);

/* Replaces *bytes_out by an applied entry as apply_ops.apply got it. STATUS_NOT_FOUND: the log
 * does not have it any more. */
MUST_CHECK enum status cluster_read_applied(struct cluster *cluster, uint64_t index,
                                            uint64_t *term_out, struct buf *bytes_out,
                                            struct diag *diag);
/* Also of an entry that the log has let go; 0 if that is not known. */
uint64_t cluster_term_of(struct cluster *cluster, uint64_t index);
/* The term in which the last forced recovery took place; 0: there was none. */
uint64_t cluster_timeline_term(struct cluster *cluster);
