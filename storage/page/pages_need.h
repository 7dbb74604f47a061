/* pages_need.h: how badly the pages need a checkpoint.
 *
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/volume.h"
#include "storage/page/pages.h"

/* From 1 on, pages_want_checkpoint() is true. At 2, twice as much was written since the newest
 * root. Infinite after a failed write, and when the cluster version has risen. */
double pages_checkpoint_need(struct pages *pages);

/* What has changed since the newest root, without temporary pages. Takes no lock. */
struct pages_backlog {
    uint64_t written_bytes, dirty_bytes;
};
struct pages_backlog pages_backlog(struct pages *pages);
/* So much can be written in the data directory before its files take more of the disk. */
uint64_t pages_idle_bytes(struct pages *pages);
/* The volume of the data directory. While it refuses growth, pages go to scattered free slots
 * rather than lengthen the files, and checkpoints give back the space of almost all free
 * slots. */
struct volume *pages_data_volume(struct pages *pages);
