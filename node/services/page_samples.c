/* page_samples.c: see page_samples.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/page_samples.h"
#include "base/macros.h"

#include <string.h>

#define BLOCK_BYTES 4096U

/* Of the last bytes in that block that are not zero; of size 0 if there are none. */
static struct file_sample
sample_of_block(struct vfs_file *file, uint64_t block_no)
{
    struct file_sample sample = {0};
    uint8_t block[BLOCK_BYTES];
    size_t end = 0;
    if (vfs_read_some(file, block_no * BLOCK_BYTES, block, BLOCK_BYTES, &end, NULL) ==
        STATUS_OK) {
        while (end > 0 && block[end - 1] == 0) {
            end--;
        }
        sample.size = MIN(end, sizeof(sample.bytes));
        sample.offset = block_no * BLOCK_BYTES + end - sample.size;
        memcpy(sample.bytes, block + end - sample.size, sample.size);
    }
    return sample;
}

/* A binary search. A block of zeros in the middle may lead it to earlier bytes. */
struct file_sample
file_sample_of_end(struct vfs_file *file)
{
    struct file_sample last = {0};
    uint64_t size = 0, low = 0;
    uint64_t high = vfs_size(file, &size, NULL) == STATUS_OK ? size / BLOCK_BYTES + 1 : 0;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        struct file_sample sample = sample_of_block(file, middle);
        if (sample.size > 0) {
            last = sample;
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return last;
}

bool
file_sample_is_lost(const struct file_sample *sample, struct vfs_file *file)
{
    uint8_t bytes[sizeof(sample->bytes)];
    size_t size = 0;
    return sample->size > 0 &&
           vfs_read_some(file, sample->offset, bytes, sample->size, &size, NULL) == STATUS_OK &&
           (size != sample->size || memcmp(bytes, sample->bytes, size) != 0);
}

void
page_samples_init(struct page_samples *samples, struct vfs_file *file, size_t page_size)
{
    uint64_t size = 0;
    *samples = (struct page_samples){0};
    uint64_t page_count = vfs_size(file, &size, NULL) == STATUS_OK ? size / page_size : 0;
    uint64_t count = MIN(page_count, (uint64_t)PAGE_SAMPLES_RECENT);
    for (uint64_t i = 1; i <= count; i++) {
        struct file_sample sample = {.offset = (page_count * i / count - 1) * page_size,
                                     .size = sizeof(sample.bytes)};
        if (vfs_read(file, sample.offset, sample.bytes, sample.size, NULL) == STATUS_OK) {
            samples->watched[samples->watched_count++] = sample;
        }
    }
}

static bool
forget(struct file_sample *ring, size_t count, uint64_t offset, uint64_t size)
{
    bool has_forgotten = false;
    for (size_t i = 0; i < count; i++) {
        if (ring[i].offset < offset + size && offset < ring[i].offset + ring[i].size) {
            ring[i] = (struct file_sample){0};
            has_forgotten = true;
        }
    }
    return has_forgotten;
}

bool
page_samples_forget(struct page_samples *samples, uint64_t offset, uint64_t size)
{
    forget(samples->recent, ARRAY_SIZE(samples->recent), offset, size);
    return forget(samples->watched, ARRAY_SIZE(samples->watched), offset, size);
}

void
page_samples_note(struct page_samples *samples, uint64_t offset, const struct iovec *parts,
                  unsigned part_count, size_t page_size)
{
    for (unsigned i = 0; i < part_count; offset += parts[i++].iov_len) {
        for (size_t at = 0; at + sizeof(samples->recent[0].bytes) <= parts[i].iov_len;
             at += page_size) {
            struct file_sample *sample =
                &samples->recent[samples->recent_count++ % ARRAY_SIZE(samples->recent)];
            sample->offset = offset + at;
            sample->size = sizeof(sample->bytes);
            memcpy(sample->bytes, (const uint8_t *)parts[i].iov_base + at, sample->size);
        }
    }
}

void
page_samples_watch_recent(struct page_samples *samples)
{
    for (size_t i = 0; i < ARRAY_SIZE(samples->recent); i++) {
        if (samples->recent[i].size > 0) {
            samples->watched[samples->watched_count++ % ARRAY_SIZE(samples->watched)] =
                samples->recent[i];
            samples->recent[i] = (struct file_sample){0};
        }
    }
}

unsigned
page_samples_count_lost(const struct page_samples *samples, struct vfs_file *file,
                        uint64_t *offset_out)
{
    unsigned lost_count = 0;
    for (size_t i = 0; i < ARRAY_SIZE(samples->watched); i++) {
        if (file_sample_is_lost(&samples->watched[i], file)) {
            *offset_out = samples->watched[i].offset;
            lost_count++;
        }
    }
    return lost_count;
}
