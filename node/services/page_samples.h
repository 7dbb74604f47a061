/* page_samples.h: the headers of a few pages of a slot file or of the root, which show that
 * another program has written over the file. Only the node's own writes may change them.
 *
 * The samples are those of the last writes, because an older copy of the file differs there.
 *
 * Does not: lock. The caller guards a struct page_samples, and checks the file by a copy.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/vfs.h"

#include <stdbool.h>

#define PAGE_SAMPLES_RECENT 4U

/* Bytes that a file must have. */
struct file_sample {
    uint64_t offset;
    size_t size; /* 0: none */
    uint8_t bytes[32];
};

/* The last bytes of a file that is filled from its start, and has zeros behind them. */
struct file_sample file_sample_of_end(struct vfs_file *file);
/* A file that cannot be read proves no loss. */
bool file_sample_is_lost(const struct file_sample *sample, struct vfs_file *file);

/* Two rings. A sample is watched in two checks at least, so the node's later writes do not hide
 * a foreign one. */
struct page_samples {
    struct file_sample recent[PAGE_SAMPLES_RECENT], watched[2 * PAGE_SAMPLES_RECENT];
    unsigned recent_count, watched_count; /* of all that were ever added */
};

/* Reads the first samples from a file that nobody writes yet. */
void page_samples_init(struct page_samples *samples, struct vfs_file *file, size_t page_size);
/* Before the node changes these bytes. Returns true if a watched sample was among them. */
bool page_samples_forget(struct page_samples *samples, uint64_t offset, uint64_t size);
/* After the node has written whole pages, or one record of the root. */
void page_samples_note(struct page_samples *samples, uint64_t offset, const struct iovec *parts,
                       unsigned part_count, size_t page_size);
/* Before each check. */
void page_samples_watch_recent(struct page_samples *samples);
/* If any are lost, *offset_out is that of one of them. */
unsigned page_samples_count_lost(const struct page_samples *samples, struct vfs_file *file,
                                 uint64_t *offset_out);
