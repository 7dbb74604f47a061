/* heap_memory.c: what is kept in memory beside a table's pages: the page to insert into; what
 * is known of free space; who has the table for vacuum.
 *
 * All threads insert into one page, so a scan gives rows that were inserted one after the other
 * in that order, as programs written for PostgreSQL expect. Once inserts have often had to wait
 * for that page, each thread gets its own.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/heap_memory.h"
#include "base/thread.h"
#include "storage/heap/free_space.h"
#include "storage/heap/index/key_claims.h"
#include "storage/heap/index/key_losses.h"
#include "storage/heap/index/page_watch.h"
#include "storage/store_shared.h"

#include <stdlib.h>

#define TARGETS 16
#define WAITS_TO_SPREAD 64U
#define MOVING (1U << 31) /* in `scans` */

struct table_memory {
    struct {
        _Atomic(uint32_t) page; /* PAGE_NO_NONE: none */
        char own_line[60];
    } targets[TARGETS + 1];  /* by thread; the last one is for heap.is_in_log_order */
    _Atomic(uint32_t) waits; /* for the latch of a target, up to WAITS_TO_SPREAD */
    _Atomic(bool) looked, vacuuming, fill_wanted, has_moved_rows;
    _Atomic(uint32_t) scans; /* that are open, and the bit MOVING */
    struct free_space free_space;
    struct key_claims claims;
    struct key_losses losses;
    struct page_watch watch;
};

struct table_memory *
table_memory_new(void)
{
    struct table_memory *memory = calloc(1, sizeof(*memory));
    ASSERT(memory != NULL);
    key_claims_init(&memory->claims);
    page_watch_init(&memory->watch);
    free_space_init(&memory->free_space);
    for (unsigned i = 0; i <= TARGETS; i++) {
        atomic_init(&memory->targets[i].page, PAGE_NO_NONE);
    }
    return memory;
}

void
table_memory_delete(struct table_memory *memory)
{
    if (memory != NULL) {
        free_space_deinit(&memory->free_space);
        page_watch_deinit(&memory->watch);
        key_claims_deinit(&memory->claims);
        key_losses_deinit(&memory->losses);
        free(memory);
    }
}

void
heap_set_body(struct heap *heap, struct body *body)
{
    heap->space = body->heap;
    heap->row_map = body->row_map;
    heap->free_map = body->free_map;
    heap->body = body;
    heap->memory = body->memory;
    heap->watch = &body->memory->watch;
    heap->free_space = &body->memory->free_space;
}

struct heap
heap_of(struct store *store, struct generation *table)
{
    ASSERT(table->kind == OBJECT_TABLE);
    struct heap heap = {.store = store,
                        .pages = store->pages,
                        .page_size = pages_page_size(store->pages),
                        .table = table->id,
                        .definition = table->table_def};
    heap_set_body(&heap, table->body);
    return heap;
}

struct btree
btree_of(struct store *store, const struct generation *index)
{
    ASSERT(index->kind == OBJECT_INDEX);
    return (struct btree){.pages = store->pages,
                          .space = body_tree(index->body),
                          .page_size = pages_page_size(store->pages),
                          .last_leaf = &index->body->last_leaf};
}

static bool
is_spread(const struct table_memory *memory)
{
    return atomic_load_explicit(&memory->waits, memory_order_relaxed) >= WAITS_TO_SPREAD;
}

void
heap_memory_note_wait(const struct heap *heap)
{
    if (!is_spread(heap->memory)) {
        atomic_fetch_add_explicit(&heap->memory->waits, 1, memory_order_relaxed);
    }
}

static _Atomic(uint32_t) *
target_of(const struct heap *heap)
{
    const uint64_t no = heap->is_in_log_order     ? TARGETS
                        : is_spread(heap->memory) ? thread_number() % TARGETS
                                                  : 0;
    return &heap->memory->targets[no].page;
}

/* Nobody has noted how full the last page is: at first, also after a restart, it is tried. */
struct page_no
heap_memory_target(const struct heap *heap)
{
    struct table_memory *memory = heap->memory;
    if (UNLIKELY(!atomic_load_explicit(&memory->looked, memory_order_relaxed)) &&
        !atomic_exchange(&memory->looked, true)) {
        return (struct page_no){space_page_count(heap->pages, heap->space) - 1};
    }
    return (struct page_no){atomic_load_explicit(target_of(heap), memory_order_relaxed)};
}

void
heap_memory_set_target(const struct heap *heap, struct page_no no)
{
    atomic_store_explicit(target_of(heap), no.v, memory_order_relaxed);
}

void
heap_memory_note_moved_row(const struct heap *heap)
{
    if (!heap_memory_has_moved_rows(heap)) {
        atomic_store_explicit(&heap->memory->has_moved_rows, true, memory_order_relaxed);
    }
}

bool
heap_memory_has_moved_rows(const struct heap *heap)
{
    return atomic_load_explicit(&heap->memory->has_moved_rows, memory_order_relaxed);
}

struct key_claims *
heap_memory_claims(const struct heap *heap)
{
    return &heap->memory->claims;
}

struct key_losses *
heap_memory_losses(const struct heap *heap)
{
    return &heap->memory->losses;
}

bool
heap_memory_begin_vacuum(struct table_memory *memory)
{
    return !atomic_load(&memory->fill_wanted) && !atomic_exchange(&memory->vacuuming, true);
}

bool
heap_memory_begin_fill(struct table_memory *memory)
{
    atomic_store(&memory->fill_wanted, true);
    return !atomic_exchange(&memory->vacuuming, true);
}

void
heap_memory_end_fill(struct table_memory *memory, bool begun)
{
    atomic_store(&memory->fill_wanted, false);
    if (begun) {
        heap_memory_end_vacuum(memory);
    }
}

void
heap_memory_end_vacuum(struct table_memory *memory)
{
    atomic_store(&memory->vacuuming, false);
}

/* A move waits for nothing while it has the bit. */
void
heap_memory_begin_scan(struct table_memory *memory)
{
    uint32_t scans = atomic_fetch_add(&memory->scans, 1);
    while (UNLIKELY((scans & MOVING) != 0)) {
        thread_yield();
        scans = atomic_load(&memory->scans);
    }
}

void
heap_memory_end_scan(struct table_memory *memory)
{
    atomic_fetch_sub(&memory->scans, 1);
}

bool
heap_memory_begin_move(struct table_memory *memory)
{
    uint32_t none = 0;
    return atomic_compare_exchange_strong(&memory->scans, &none, MOVING);
}

void
heap_memory_end_move(struct table_memory *memory)
{
    atomic_fetch_and(&memory->scans, ~MOVING);
}
