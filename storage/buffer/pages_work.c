/* pages_work.c: see pages_work.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/buffer/pages_work.h"
#include "base/clock.h"
#include "base/env.h"
#include "storage/buffer/pages_state.h"

void
pages__count_read(struct pages *pages, int64_t begun_ns)
{
    atomic_fetch_add(&pages->read_count, 1);
    atomic_fetch_add(&pages->read_ns, clock_monotonic_ns(pages->env->clock) - begun_ns);
}

enum status
pages__write_slots(struct pages *pages, uint32_t slot, const struct iovec *parts,
                   unsigned count, struct diag *diag)
{
    int64_t begun_ns = clock_monotonic_ns(pages->env->clock);
    TRY(slots_write(&pages->slots, slot, parts, count, diag));
    atomic_fetch_add(&pages->write_ns, clock_monotonic_ns(pages->env->clock) - begun_ns);
    atomic_fetch_add(&pages->write_count, count);
    if (atomic_load(&pages->cut_epoch) == 0) {
        atomic_fetch_add(&pages->other_pages, count);
    }
    return STATUS_OK;
}

struct pages_work
pages_work(struct pages *pages)
{
    return (struct pages_work){.checkpoint_pages = atomic_load(&pages->checkpoint_pages),
                               .other_pages = atomic_load(&pages->other_pages),
                               .resizes = atomic_load(&pages->spaces.resize_count),
                               .checkpoint_write_ns = atomic_load(&pages->checkpoint_write_ns),
                               .checkpoint_sync_ns = atomic_load(&pages->checkpoint_sync_ns),
                               .read_ns = atomic_load(&pages->read_ns),
                               .write_ns = atomic_load(&pages->write_ns),
                               .frames_taken = atomic_load(&pages->pool.taken_count)};
}

int64_t
pages_look_at_disk_calls(struct pages *pages)
{
    return open_calls_look(&pages->slots.watched.calls, clock_monotonic_ns(pages->env->clock));
}
