/* pool.c: see pool.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/buffer/pool.h"
#include "base/errors.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/prefetch.h"
#include "base/thread.h"
#include "storage/page/page_note.h"
#include "storage/page/spaces.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define CHAIN_STEPS_MAX                                                                        \
    64u /* of a look-up without lock, which a moving frame may lead astray */
#define HUGE_PAGE_BYTES ((size_t)2 << 20)
#define RING_MAX 256u

/* ---- life ---- */

/* A size that no machine of this kind has is a mistake in the settings; mmap() and malloc()
 * would let it pass, for they give out memory before it is there. */
static bool
fits_memory(const struct pool *pool)
{
    long count = sysconf(_SC_PHYS_PAGES), size = sysconf(_SC_PAGESIZE);
    return count <= 0 || size <= 0 || pool->memory_bytes / (size_t)size <= (size_t)count;
}

/* Pages, frames and buckets share one mapping of huge pages: a look-up touches each of them at
 * a random place, and would miss the TLB each time. */
static bool
allocate(struct pool *pool, uint32_t frame_count, uint32_t bucket_count)
{
    size_t frames_offset = (size_t)frame_count * pool->page_size;
    size_t buckets_offset = frames_offset + (size_t)frame_count * sizeof(*pool->frames);
    size_t bytes = buckets_offset + (size_t)bucket_count * sizeof(*pool->buckets);
    pool->memory_bytes = (bytes + HUGE_PAGE_BYTES - 1) / HUGE_PAGE_BYTES * HUGE_PAGE_BYTES;
    if (!fits_memory(pool)) {
        return false;
    }
    void *memory = mmap(NULL, pool->memory_bytes, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (memory == MAP_FAILED) {
        return false;
    }
    memory_prefer_huge_pages(memory, pool->memory_bytes);
    pool->memory = memory;
    pool->frames = (void *)(pool->memory + frames_offset);
    pool->buckets = (void *)(pool->memory + buckets_offset);
    pool->free_list = calloc(frame_count, sizeof(*pool->free_list));
    pool->ring = calloc(pool->ring_size, sizeof(*pool->ring));
    pool->notes = calloc(frame_count, page_note_bytes(pool->page_size));
    return pool->free_list != NULL && pool->ring != NULL && pool->notes != NULL;
}

static void
init_frames(struct pool *pool, struct pages *pages, uint32_t frame_count)
{
    for (uint32_t i = 0; i < frame_count; i++) {
        struct page *page = &pool->frames[i];
        page->pages = pages;
        page->data = pool->memory + (size_t)i * pool->page_size;
        atomic_init(&page->state, FRAME_TAKEN);
        atomic_init(&page->key, KEY_NONE);
    }
    pool->frame_count = frame_count;
}

enum status
pool_init(struct pool *pool, struct pages *pages, uint32_t frame_count, uint32_t page_size,
          struct diag *diag)
{
    memset(pool, 0, sizeof(*pool));
    pool->page_size = page_size;
    pool->ring_size = MAX(MIN(RING_MAX, frame_count / 8), 1u);
    uint32_t buckets = 64;
    while (buckets / 2 < frame_count && buckets < 1u << 30) { /* short chains */
        buckets *= 2;
    }
    pool->bucket_mask = buckets - 1;
    for (unsigned i = 0; i < POOL_PARTITIONS; i++) {
        mutex_init(&pool->partitions[i], LOCK_RANK_POOL);
    }
    mutex_init(&pool->free_mu, LOCK_RANK_LEAF);
    mutex_init(&pool->wait_mu, LOCK_RANK_LEAF);
    cond_init(&pool->changed);
    if (!allocate(pool, frame_count, buckets)) {
        enum status status =
            diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY,
                      "this machine has no memory for a buffer pool of %u pages (%zu MiB)",
                      frame_count, pool->memory_bytes >> 20);
        diag_hint(diag, "Lower buffer_pool_pages.");
        return status; /* pool_deinit() frees the rest */
    }
    init_frames(pool, pages, frame_count);
    return STATUS_OK;
}

void
pool_deinit(struct pool *pool)
{
    if (pool->memory != NULL) {
        munmap(pool->memory, pool->memory_bytes);
    }
    free(pool->free_list);
    free(pool->ring);
    free(pool->notes);
    for (unsigned i = 0; i < POOL_PARTITIONS; i++) {
        mutex_deinit(&pool->partitions[i]);
    }
    mutex_deinit(&pool->free_mu);
    mutex_deinit(&pool->wait_mu);
    cond_deinit(&pool->changed);
}

/* ---- finding ---- */

/* Runs of 1,024 pages get neighbouring buckets, so the buckets of an index fill few cache
 * lines. */
static uint32_t
bucket_of(const struct pool *pool, uint64_t key)
{
    return (uint32_t)(hash_word(key >> 10) + key) & pool->bucket_mask;
}

static struct mutex *
partition_of(struct pool *pool, uint64_t key)
{
    return &pool->partitions[bucket_of(pool, key) % POOL_PARTITIONS];
}

bool
pool_try_pin(struct page *page, uint64_t key)
{
    uint32_t state = atomic_load_explicit(&page->state, memory_order_relaxed);
    do {
        if ((state & FRAME_TAKEN) != 0) {
            return false;
        }
    } while (!atomic_compare_exchange_weak_explicit(
        &page->state, &state, state + 1, memory_order_acquire, memory_order_relaxed));
    /* pinned: its key is fixed now. Pairs with the release in pool_link(). */
    if (LIKELY(atomic_load_explicit(&page->key, memory_order_relaxed) == key)) {
        return true;
    }
    pool_unpin(page);
    return false;
}

void
pool_unpin(struct page *page)
{
    uint32_t before = atomic_fetch_sub_explicit(&page->state, 1, memory_order_release);
    ASSERT((before & FRAME_PINS) > 0);
}

struct page *
pool_peek(struct pool *pool, uint64_t key)
{
    uint32_t at =
        atomic_load_explicit(&pool->buckets[bucket_of(pool, key)], memory_order_acquire);
    for (uint32_t steps = 0; at != 0 && steps < CHAIN_STEPS_MAX; steps++) {
        struct page *page = &pool->frames[at - 1];
        if (atomic_load_explicit(&page->key, memory_order_relaxed) == key) {
            return page;
        }
        at = atomic_load_explicit(&page->next, memory_order_acquire);
    }
    return NULL;
}

void
pool_prefetch(struct pool *pool, uint64_t key)
{
    const uint32_t at =
        atomic_load_explicit(&pool->buckets[bucket_of(pool, key)], memory_order_relaxed);
    prefetch_line(&pool->frames[at - (at != 0)].key);
}

struct page *
pool_find(struct pool *pool, uint64_t key)
{
    struct page *page = pool_peek(pool, key);
    return page != NULL && pool_try_pin(page, key) ? page : NULL;
}

static struct page *
find_in_chain(struct pool *pool, uint64_t key)
{
    uint32_t at = atomic_load(&pool->buckets[bucket_of(pool, key)]);
    while (at != 0 && atomic_load(&pool->frames[at - 1].key) != key) {
        at = atomic_load(&pool->frames[at - 1].next);
    }
    return at == 0 ? NULL : &pool->frames[at - 1];
}

struct page *
pool_find_locked(struct pool *pool, uint64_t key)
{
    for (;;) {
        mutex_lock(partition_of(pool, key));
        struct page *page = find_in_chain(pool, key);
        bool pinned = page != NULL && pool_try_pin(page, key);
        mutex_unlock(partition_of(pool, key));
        if (page == NULL || pinned) {
            return page;
        }
        thread_yield(); /* it is being claimed: the claimer unlinks it next */
    }
}

void
pool_touch(struct page *page, bool scan)
{
    if (scan) {
        return;
    }
    uint8_t usage = atomic_load_explicit(&page->usage, memory_order_relaxed);
    if (usage < USAGE_MAX) {
        atomic_store_explicit(&page->usage, (uint8_t)(usage + 1), memory_order_relaxed);
    }
    if (atomic_load_explicit(&page->scan, memory_order_relaxed) != 0) {
        atomic_store_explicit(&page->scan, 0, memory_order_relaxed);
    }
}

/* ---- linking ---- */

static void
count_dirty(struct pool *pool, struct page *page, int64_t change)
{
    atomic_fetch_add(&pool->dirty_count, (uint64_t)change);
    if (space_is_temporary((uint32_t)(atomic_load(&page->key) >> 32))) {
        atomic_fetch_add(&pool->temporary_dirty_count, (uint64_t)change);
    }
}

bool
pool_link(struct pool *pool, struct page *page, uint64_t key, uint32_t bits, bool scan)
{
    ASSERT(atomic_load(&page->state) == FRAME_TAKEN);
    mutex_lock(partition_of(pool, key));
    bool free_key = find_in_chain(pool, key) == NULL;
    if (free_key) {
        _Atomic(uint32_t) *bucket = &pool->buckets[bucket_of(pool, key)];
        page->has_note = false;
        atomic_store_explicit(&page->key, key, memory_order_relaxed);
        atomic_store_explicit(&page->usage, scan ? 0 : 1, memory_order_relaxed);
        atomic_store_explicit(&page->scan, scan ? 1 : 0, memory_order_relaxed);
        atomic_store_explicit(&page->next, atomic_load(bucket), memory_order_relaxed);
        if ((bits & FRAME_DIRTY) != 0) {
            count_dirty(pool, page, 1);
        }
        atomic_store_explicit(&page->state, bits | 1, memory_order_release);
        atomic_store_explicit(bucket, (uint32_t)(page - pool->frames) + 1,
                              memory_order_release);
    }
    mutex_unlock(partition_of(pool, key));
    return free_key;
}

static void
unlink_page(struct pool *pool, struct page *page)
{
    uint64_t key = atomic_load(&page->key);
    if (key == KEY_NONE) {
        return;
    }
    mutex_lock(partition_of(pool, key));
    _Atomic(uint32_t) *at = &pool->buckets[bucket_of(pool, key)];
    uint32_t self = (uint32_t)(page - pool->frames) + 1;
    while (atomic_load(at) != self) {
        ASSERT(atomic_load(at) != 0);
        at = &pool->frames[atomic_load(at) - 1].next;
    }
    atomic_store_explicit(at, atomic_load(&page->next), memory_order_release);
    atomic_store_explicit(&page->key, KEY_NONE, memory_order_relaxed);
    mutex_unlock(partition_of(pool, key));
}

/* Takes a frame for another page, unless it is pinned, dirty or busy. */
static bool
claim(struct pool *pool, struct page *page)
{
    uint32_t idle = 0;
    if (!atomic_compare_exchange_strong(&page->state, &idle, FRAME_TAKEN)) {
        return false;
    }
    unlink_page(pool, page);
    atomic_fetch_add(&pool->eviction_count, 1);
    return true;
}

static void
wake_waiters(struct pool *pool)
{
    if (atomic_load(&pool->waiters) != 0) {
        mutex_lock(&pool->wait_mu);
        cond_broadcast(&pool->changed);
        mutex_unlock(&pool->wait_mu);
    }
}

void
pool_loaded(struct pool *pool, struct page *page, bool good)
{
    if (!good) {
        unlink_page(pool, page); /* who waits for it sees that its key is gone */
    }
    atomic_fetch_and(&page->state, ~FRAME_LOADING);
    wake_waiters(pool);
}

static void
wait_without(struct pool *pool, struct page *page, uint32_t bit)
{
    atomic_fetch_add(&pool->waiters, 1);
    mutex_lock(&pool->wait_mu);
    while ((atomic_load(&page->state) & bit) != 0) {
        cond_wait(&pool->changed, &pool->wait_mu);
    }
    mutex_unlock(&pool->wait_mu);
    atomic_fetch_sub(&pool->waiters, 1);
}

void
pool_wait_loaded(struct pool *pool, struct page *page)
{
    wait_without(pool, page, FRAME_LOADING);
}

/* ---- dirty and busy ---- */

bool
pool_set_dirty(struct pool *pool, struct page *page)
{
    bool clean = (atomic_fetch_or(&page->state, FRAME_DIRTY) & FRAME_DIRTY) == 0;
    if (clean) {
        count_dirty(pool, page, 1);
    }
    return clean;
}

void
pool_set_clean(struct pool *pool, struct page *page)
{
    uint32_t before = atomic_fetch_and(&page->state, ~FRAME_DIRTY);
    ASSERT((before & FRAME_DIRTY) != 0);
    ASSERT((before & FRAME_BUSY) != 0);
    count_dirty(pool, page, -1);
}

bool
pool_try_busy(struct page *page)
{
    return (atomic_fetch_or(&page->state, FRAME_BUSY) & FRAME_BUSY) == 0;
}

void
pool_idle(struct pool *pool, struct page *page)
{
    atomic_fetch_and(&page->state, ~FRAME_BUSY);
    wake_waiters(pool);
}

void
pool_wait_idle(struct pool *pool, struct page *page)
{
    wait_without(pool, page, FRAME_BUSY);
}

/* ---- taking ---- */

static struct page *
take_free(struct pool *pool)
{
    uint32_t fresh = atomic_load_explicit(&pool->fresh, memory_order_relaxed);
    while (fresh < pool->frame_count) {
        if (atomic_compare_exchange_weak(&pool->fresh, &fresh, fresh + 1)) {
            atomic_fetch_add(&pool->used_count, 1);
            return &pool->frames[fresh];
        }
    }
    struct page *page = NULL;
    mutex_lock(&pool->free_mu);
    if (pool->free_count > 0) {
        page = &pool->frames[pool->free_list[--pool->free_count]];
        atomic_fetch_add(&pool->used_count, 1);
    }
    mutex_unlock(&pool->free_mu);
    return page;
}

void
pool_give_back(struct pool *pool, struct page *page)
{
    ASSERT(atomic_load(&page->state) == FRAME_TAKEN);
    ASSERT(atomic_load(&page->key) == KEY_NONE);
    mutex_lock(&pool->free_mu);
    ASSERT(pool->free_count < pool->frame_count);
    pool->free_list[pool->free_count++] = (uint32_t)(page - pool->frames);
    mutex_unlock(&pool->free_mu);
    atomic_fetch_sub(&pool->used_count, 1);
}

/* A scan takes back the oldest frame that scans filled, if nobody else came to want it. */
static struct page *
take_from_ring(struct pool *pool)
{
    mutex_lock(&pool->free_mu);
    uint32_t at = pool->ring[pool->ring_next];
    mutex_unlock(&pool->free_mu);
    if (at == 0) {
        return NULL;
    }
    struct page *page = &pool->frames[at - 1];
    return atomic_load(&page->scan) != 0 && claim(pool, page) ? page : NULL;
}

static void
put_on_ring(struct pool *pool, const struct page *page)
{
    mutex_lock(&pool->free_mu);
    pool->ring[pool->ring_next] = (uint32_t)(page - pool->frames) + 1;
    pool->ring_next = (pool->ring_next + 1) % pool->ring_size;
    mutex_unlock(&pool->free_mu);
}

static bool
age(struct page *page)
{
    uint8_t usage = atomic_load_explicit(&page->usage, memory_order_relaxed);
    if (usage > 0) {
        atomic_store_explicit(&page->usage, (uint8_t)(usage - 1), memory_order_relaxed);
    }
    return usage > 0;
}

static struct page *
sweep(struct pool *pool, uint32_t steps, struct page **dirty_out, unsigned dirty_max,
      unsigned *dirty_count_out)
{
    for (uint32_t i = 0; i < steps; i++) {
        uint32_t hand = atomic_fetch_add_explicit(&pool->hand, 1, memory_order_relaxed);
        struct page *page = &pool->frames[hand % pool->frame_count];
        uint32_t state = atomic_load_explicit(&page->state, memory_order_relaxed);
        if ((state & ~FRAME_DIRTY) != 0 || age(page)) {
            continue; /* in use, or used lately */
        }
        if (state == 0) {
            if (claim(pool, page)) {
                return page;
            }
        } else if (*dirty_count_out < dirty_max) {
            uint64_t key = atomic_load(&page->key);
            if (key != KEY_NONE && pool_try_pin(page, key)) {
                dirty_out[(*dirty_count_out)++] = page;
            }
            if (*dirty_count_out == dirty_max) {
                return NULL;
            }
        }
    }
    return NULL;
}

struct page *
pool_take(struct pool *pool, bool scan, uint32_t steps, struct page **dirty_out,
          unsigned dirty_max, unsigned *dirty_count_out)
{
    *dirty_count_out = 0;
    struct page *page = take_free(pool);
    if (page == NULL && scan) {
        page = take_from_ring(pool);
    }
    if (page == NULL) {
        page = sweep(pool, steps, dirty_out, dirty_max, dirty_count_out);
    }
    if (scan && page != NULL) {
        put_on_ring(pool, page);
    }
    atomic_fetch_add_explicit(&pool->taken_count, page != NULL, memory_order_relaxed);
    return page;
}
