/* restore_point.c: see restore_point.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/restore_point.h"
#include "base/durable_file.h"

#define POINT_MAGIC "RDBRPNT1"

void
restore_point_encode(const struct restore_point *point, struct buf *out)
{
    buf_u64(out, point->cluster_id);
    buf_u64(out, point->position);
    buf_u64(out, point->term);
    buf_u64(out, point->kept_bytes);
    buf_u64(out, point->state_hash.low);
    buf_u64(out, point->state_hash.high);
    buf_u64(out, (uint64_t)point->restored_us);
}

struct restore_point
restore_point_decode(struct reader *in)
{
    struct restore_point point = {.cluster_id = read_u64(in)};
    point.position = read_u64(in);
    point.term = read_u64(in);
    point.kept_bytes = read_u64(in);
    point.state_hash.low = read_u64(in);
    point.state_hash.high = read_u64(in);
    point.restored_us = (int64_t)read_u64(in);
    return in->failed ? (struct restore_point){0} : point;
}

enum status
restore_point_write(struct vfs *vfs, const char *dir, const struct restore_point *point,
                    struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    restore_point_encode(point, &bytes);
    enum status status =
        durable_file_write(vfs, dir, RESTORE_POINT_NAME, POINT_MAGIC, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

enum status
restore_point_read(struct vfs *vfs, const char *dir, struct restore_point *point_out,
                   struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    enum status status =
        durable_file_read(vfs, dir, RESTORE_POINT_NAME, POINT_MAGIC, &bytes, diag);
    struct reader in = reader_make(buf_slice(&bytes));
    *point_out = status == STATUS_OK ? restore_point_decode(&in) : (struct restore_point){0};
    buf_deinit(&bytes);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}
