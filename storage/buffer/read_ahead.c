/* read_ahead.c: see read_ahead.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/buffer/read_ahead.h"
#include "base/wait.h"
#include "storage/buffer/map_cache.h"

#define RUNS 8u
#define GAP_MAX 4u     /* pages that a run may pass over */
#define WINDOW_MIN 16u /* pages; it grows with the run */
#define WINDOW_MAX 256u

struct read_run {
    uint64_t last, asked_to; /* keys */
    uint32_t length;
};

static _Thread_local struct read_run runs[RUNS]; /* the one used last comes first */

/* The run that `key` continues, or a new one in the place of the oldest. */
static struct read_run *
join_run(uint64_t key)
{
    unsigned i = 0;
    while (i < RUNS && key - runs[i].last - 1 > GAP_MAX) {
        i++;
    }
    struct read_run run = i < RUNS ? runs[i] : (struct read_run){0};
    memmove(runs + 1, runs, MIN(i, RUNS - 1) * sizeof(runs[0]));
    run.last = key;
    run.length++;
    runs[0] = run;
    return &runs[0];
}

/* Pages [from, to) of the space; neighbouring slots are one request. A place that is out of
 * date by now costs a read in vain, nothing else. */
static void
ask_for(struct pages *pages, uint32_t space, uint32_t from, uint32_t to)
{
    uint32_t first = SLOT_NONE, count = 0;
    for (uint32_t no = from; no < to; no++) {
        struct page_ref ref;
        if (pool_peek(&pages->pool, pool_key(space, no)) != NULL) {
            continue;
        }
        if (pages__find(pages, space, no, &ref, NULL) != STATUS_OK) {
            break;
        }
        if (ref.slot != first + count) {
            slots_read_ahead(pages->read_slots, first, count);
            first = ref.slot;
            count = 0;
        }
        count++;
    }
    slots_read_ahead(pages->read_slots, first, count);
}

void
page_read_ahead(struct pages *pages, struct space_id space, struct page_no no)
{
    if (no.v < spaces_page_count(&pages->spaces, space.v)) {
        ask_for(pages, space.v, no.v, no.v + 1);
    }
}

enum status
pages__read_page(struct pages *pages, uint64_t key, uint32_t slot, void *data,
                 struct diag *diag)
{
    struct read_run *run =
        pages->read_slots->vfs->ops->read_ahead == NULL ? NULL : join_run(key);
    if (run != NULL && run->length > 1 && key >= run->asked_to) {
        if (slots_read_cached(pages->read_slots, slot, data)) {
            return STATUS_OK;
        }
        TRY(waiter_before_io(diag));
        uint32_t space = (uint32_t)(key >> 32), no = (uint32_t)key;
        uint64_t window = MIN(MAX(run->length, WINDOW_MIN), WINDOW_MAX);
        uint32_t count = spaces_page_count(&pages->spaces, space);
        ask_for(pages, space, no + 1, (uint32_t)MIN(no + window, count));
        run->asked_to = key + window;
    }
    return slots_read(pages->read_slots, slot, data, diag);
}
