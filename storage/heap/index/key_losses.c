/* key_losses.c: see key_losses.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/key_losses.h"
#include "storage/heap/heap_memory.h"
#include "storage/store_shared.h"

#include <stdlib.h>

#define STAMPS_MIN 16U
#define STAMPS_MAX (1U << 20) /* in a larger table, distant groups share a stamp */

void
key_losses_deinit(struct key_losses *losses)
{
    for (struct loss_stamps *stamps = atomic_load(&losses->stamps); stamps != NULL;) {
        struct loss_stamps *outgrown = stamps->outgrown;
        free(stamps);
        stamps = outgrown;
    }
}

const struct loss_stamps *
key_losses_watch(const struct heap *heap)
{
    struct key_losses *losses = heap_memory_losses(heap);
    struct loss_stamps *now = atomic_load(&losses->stamps);
    const int64_t rows = atomic_load_explicit(&heap->body->live_rows, memory_order_relaxed);
    const uint64_t wanted = MIN((uint64_t)MAX(rows, 0) / LOSS_GROUP_ROWS, STAMPS_MAX);
    if (LIKELY(now != NULL && wanted <= 2 * now->mask)) {
        return now;
    }
    uint64_t count = STAMPS_MIN;
    while (count < wanted) {
        count *= 2;
    }
    struct loss_stamps *larger = calloc(1, sizeof(*larger) + count * sizeof(larger->csns[0]));
    if (larger == NULL) {
        return now;
    }
    larger->mask = count - 1;
    larger->outgrown = now;
    if (atomic_compare_exchange_strong(&losses->stamps, &now, larger)) {
        return larger;
    }
    free(larger);
    return now;
}

/* The clock is read again behind the store, so a reader with a newer snapshot sees the stamp.
 */
void
key_losses_note(const struct heap *heap, struct row_id row)
{
    struct loss_stamps *stamps = atomic_load(&heap_memory_losses(heap)->stamps);
    if (stamps == NULL) {
        return;
    }
    _Atomic(uint64_t) *stamp = &stamps->csns[row.v / LOSS_GROUP_ROWS & stamps->mask];
    for (;;) {
        uint64_t stored = atomic_load(stamp);
        const uint64_t now = atomic_load(&heap->store->visible_csn);
        if (stored >= now) {
            return;
        }
        (void)atomic_compare_exchange_strong(stamp, &stored, now);
    }
}
