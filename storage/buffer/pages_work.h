/* pages_work.h: what checkpoints and the buffer pool have done since they were opened,
 * in addition to pages_stats().
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdint.h>

struct pages;

struct pages_work {
    uint64_t checkpoint_pages;   /* written during the checkpoints that have ended */
    uint64_t other_pages;        /* written between checkpoints */
    int64_t checkpoint_write_ns; /* all of their time but the next */
    int64_t checkpoint_sync_ns;  /* the sync of the slot files */
    int64_t read_ns, write_ns;   /* of the reads and writes that pages_stats() counts */
    uint64_t frames_taken;       /* for a page that was read or appended */
    uint64_t resizes;            /* changes of what space_bytes() gives for a space */
};
struct pages_work pages_work(struct pages *pages);
/* open_calls_look() for the reads, writes and syncs of pages. Always on the same thread. */
int64_t pages_look_at_disk_calls(struct pages *pages);
