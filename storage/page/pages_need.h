/* pages_need.h: how badly the pages need a checkpoint.
 *
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/page/pages.h"

/* From 1 on, pages_want_checkpoint() is true. At 2, twice as much was written since the newest
 * root. Infinite after a failed write, and when the cluster version has risen. */
double pages_checkpoint_need(struct pages *pages);
/* While the disk is nearly full, checkpoints give back the space of almost all free slots. */
void pages_note_low_disk(struct pages *pages, bool is_low);
