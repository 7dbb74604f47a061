/* restore_point.h: where the data of a restored cluster has left the log of an earlier cluster.
 *
 * A restore notes the point in data/raft/, and the node writes it into each file that it
 * archives. So a later restore can pass from the earlier log to this one.
 * Thread:   any.
 * See:      docs/format/backup.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/hash.h"
#include "base/vfs.h"

#define RESTORE_POINT_NAME "restore-point"

struct restore_point {
    uint64_t cluster_id;     /* of the earlier cluster; 0: there is no point */
    uint64_t position, term; /* of the last entry that was restored */
    uint64_t kept_bytes;     /* of that entry's batch, if a target has cut it; else 0 */
    struct hash128 state_hash;
    int64_t restored_us; /* when the restore ran */
};

void restore_point_encode(const struct restore_point *point, struct buf *out); /* appends */
struct restore_point restore_point_decode(struct reader *in);

MUST_CHECK enum status restore_point_write(struct vfs *vfs, const char *dir,
                                           const struct restore_point *point,
                                           struct diag *diag);
/* Gives zeros if there is no such file. */
MUST_CHECK enum status restore_point_read(struct vfs *vfs, const char *dir,
                                          struct restore_point *point_out, struct diag *diag);
