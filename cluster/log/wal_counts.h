/* wal_counts.h: what a member has written to its log since it was opened.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdint.h>

struct wal;
struct cluster;

/* A group of entries takes one write and one sync, and counts when it is durable. */
struct wal_counts {
    uint64_t groups, entries;
    uint64_t entry_bytes; /* without the padding of blocks */
    int64_t write_ns, sync_ns;
};
struct wal_counts wal_counts(struct wal *wal);
struct wal_counts cluster_log_counts(struct cluster *cluster);
