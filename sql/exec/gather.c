/* gather.c: see gather.h.
 *
 * Morsels are numbered in the order of their pages, and lie in a ring:
 *
 *   given out | `next` .. of clones, running or done .. | `claimed` .. free .. | `count`
 *
 * The session's thread reads an unclaimed next morsel with the pipeline itself, which copies
 * nothing. While a worker still has the next one, it runs a clone of its own on a later one.
 * After any failure of a clone, the pipeline reads all pages from that morsel on, alone.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/gather.h"
#include "base/core_pool.h"
#include "sql/exec/clone.h"
#include "sql/exec/pipeline.h"
#include "sql/exec/row_feed.h"
#include "sql/exec/scan.h"
#include "storage/txn/reader.h"
#include "storage/txn/usage.h"

#define MORSEL_BYTES ((uint64_t)256 << 10)   /* of pages; a fraction of a millisecond of work */
#define MORSELS_MIN 16U                      /* in the smallest table that is shared */
#define MORSEL_BYTES_MAX ((uint64_t)1 << 20) /* so that a worker soon gives way */
#define MORSELS_WANTED 64U /* of a large table, so that the threads end together */
#define MORSEL_GROWTH 8U   /* its rows may take so many times the bytes of its pages */
#define BYTES_PER_NS 16.0  /* work of any kind counts as a scan at the speed of memory */
#define RING_PER_THREAD 4U
#define ROWS_PER_GROUP_MIN 3U /* with fewer, combining states costs as much as taking rows */
#define FEW_GROUPS 128U       /* of a morsel; these cost little to combine in any case */
#define SELECTIVE_SHARE 4U    /* without a drain, at most this part of the rows may pass */
#define CHECK_NS ((int64_t)2 * 1000 * 1000) /* between two looks for a cancel */

enum slot_state { SLOT_FREE, SLOT_RUNNING, SLOT_DONE, SLOT_FAILED };

struct slot {
    enum slot_state state; /* under the mutex; the morsel is its runner's until it is done */
    struct morsel morsel;
};

struct gather_worker {
    struct sharing *sharing;
    struct clone *clone; /* NULL until it first starts */
    struct waiter waiter;
    struct core_task task;
    struct page_counts pages; /* that it has pinned since it was last joined */
};

/* The state from the cut on. */
struct sharing {
    struct core_pool *pool;
    struct page_range pages; /* of all morsels */
    uint32_t morsel_pages, count;
    uint64_t bytes_max;
    const struct plan_node *aggregate; /* NULL: clones give only rows */
    struct clone *own;                 /* of the session's thread; NULL until it is needed */
    unsigned worker_count, ring_size;
    struct gather_worker *workers;
    struct slot *ring;
    struct mutex mu;
    struct cond changed;
    uint32_t next, claimed; /* guarded by mu, as all below; only the session moves `next` */
    uint32_t claim_end;     /* no later morsel begins */
    uint64_t done_bytes;
    bool wants_states, has_failure;
};

struct gather_node {
    struct node node;
    struct pipeline pipeline;
    struct node *bottom;     /* its scan or its feed */
    struct sharing *sharing; /* NULL: the pipeline runs alone */
    struct sharing *resting; /* between two batches of a feed: its clones keep their memos */
    bool has_given_up;       /* after a failure, later batches are not cut either */
    bool is_over;            /* it will not be cut any more */
    bool is_streaming;       /* the next rows come from the pipeline itself */
    bool is_drained, gave_states;
    struct gather_groups groups;
    uint32_t offer_from;        /* the page at which to consider a cut next */
    uint32_t timed_from;        /* the page that was next at `timed_at_ns` */
    int64_t timed_at_ns;        /* 0: the pages in hand are not being timed */
    double page_ns;             /* that the pipeline has taken for one; 0: not known */
    uint64_t given;             /* rows, before the cut */
    struct slot *open;          /* whose batches are being given out; NULL: none */
    struct morsel_batch *batch; /* the next of them */
};

/* ---- morsels, on any thread ---- */

static struct page_range
pages_of(const struct sharing *s, uint32_t first, uint32_t end)
{
    const uint64_t from = s->pages.first + (uint64_t)first * s->morsel_pages;
    const uint64_t to = s->pages.first + (uint64_t)end * s->morsel_pages;
    return (struct page_range){(uint32_t)MIN(from, s->pages.end),
                               (uint32_t)MIN(to, s->pages.end)};
}

static uint64_t
bytes_of(const struct morsel *morsel)
{
    return morsel->arena.used_bytes + morsel->states.used_bytes;
}

static bool
may_claim(const struct sharing *s) REQUIRES(s->mu)
{
    return s->claimed < s->claim_end && s->claimed - s->next < s->ring_size &&
           s->done_bytes < s->bytes_max && !s->has_failure;
}

/* Runs the first unclaimed morsel. False: none may begin now. */
static bool
run_morsel(struct sharing *s, struct clone *clone)
{
    mutex_lock(&s->mu);
    if (!may_claim(s)) {
        mutex_unlock(&s->mu);
        return false;
    }
    struct slot *slot = &s->ring[s->claimed % s->ring_size];
    struct morsel *morsel = &slot->morsel;
    slot->state = SLOT_RUNNING;
    morsel->pages = pages_of(s, s->claimed, s->claimed + 1);
    morsel->has_states = s->wants_states;
    s->claimed++;
    mutex_unlock(&s->mu);
    const bool is_done = clone__run(clone, morsel);
    mutex_lock(&s->mu);
    slot->state = is_done ? SLOT_DONE : SLOT_FAILED;
    s->has_failure |= !is_done;
    s->done_bytes += bytes_of(morsel);
    s->wants_states &= morsel->group_count <= FEW_GROUPS ||
                       morsel->group_count * ROWS_PER_GROUP_MIN <= morsel->row_count;
    cond_broadcast(&s->changed);
    mutex_unlock(&s->mu);
    return true;
}

static void
work(void *arg)
{
    struct gather_worker *worker = arg;
    struct sharing *s = worker->sharing;
    const struct page_counts before = pages_counts_of_thread();
    waiter_set_current(&worker->waiter);
    while (run_morsel(s, worker->clone) &&
           (worker->task.is_forced || !core_pool_is_crowded(s->pool))) {
    }
    waiter_set_current(NULL);
    page_counts_add_since(&worker->pages, before);
}

/* ---- workers ---- */

/* A clone that cannot be opened counts as a failure of the first unclaimed morsel. */
static bool
provide_clone(struct gather_node *gather, struct waiter *waiter, struct clone **clone_io)
{
    struct sharing *s = gather->sharing;
    if (*clone_io != NULL) {
        clone__refresh(*clone_io);
        return true;
    }
    if (clone__open(gather->node.left, s->aggregate, waiter, clone_io) == STATUS_OK) {
        return true;
    }
    mutex_lock(&s->mu);
    s->has_failure = true;
    mutex_unlock(&s->mu);
    return false;
}

static bool
has_work(struct sharing *s)
{
    mutex_lock(&s->mu);
    const bool has = may_claim(s) && s->claimed - s->next <= s->ring_size / 2;
    mutex_unlock(&s->mu);
    return has;
}

/* Starts workers while there are idle cores. Returns whether it has started any. */
static bool
start_workers(struct gather_node *gather)
{
    struct sharing *s = gather->sharing;
    struct plan_counts *counts = gather->node.ex->counts;
    bool any = false;
    for (unsigned i = 0; i < s->worker_count && has_work(s); i++) {
        struct gather_worker *worker = &s->workers[i];
        if (!core_pool_task_is_idle(s->pool, &worker->task)) {
            continue;
        }
        const bool is_new = worker->clone == NULL; /* a clone is not worth making in vain */
        if ((is_new && !worker->task.is_forced && !core_pool_has_idle_core(s->pool)) ||
            !provide_clone(gather, &worker->waiter, &worker->clone) ||
            !core_pool_start(s->pool, &worker->task)) {
            break;
        }
        any = true;
        if (counts != NULL) {
            const struct plan_node *shown =
                gather->pipeline.is_fed ? gather->node.left->plan : gather->pipeline.source;
            unsigned *most = &counts[shown->no].worker_count;
            *most = MAX(*most, i + 1);
        }
    }
    return any;
}

/* With `abandons`, the morsels in hand are cancelled, and so fail. */
static void
join_workers(struct sharing *s, bool abandons)
{
    mutex_lock(&s->mu);
    s->claim_end = s->claimed;
    mutex_unlock(&s->mu);
    for (unsigned i = 0; abandons && i < s->worker_count; i++) {
        waiter_cancel(&s->workers[i].waiter);
    }
    for (unsigned i = 0; i < s->worker_count; i++) {
        core_pool_join(s->pool, &s->workers[i].task);
        pages_count_for_thread(s->workers[i].pages);
        s->workers[i].pages = (struct page_counts){0};
    }
}

/* ---- the cut, and its end ---- */

static void
mark_shared(struct gather_node *gather, bool is_shared)
{
    for (struct node *node = gather->node.left; node != NULL; node = pipeline__below(node)) {
        node->is_shared = is_shared;
    }
}

static struct sharing *
sharing_new(const struct sql_context *cx)
{
    struct sharing *s = memory_zalloc_anyway(sizeof(*s));
    s->pool = txn_waiter(cx->txn)->core_pool;
    s->bytes_max = morsel__bytes_max(cx);
    s->worker_count = MIN(cx->parallel->worker_count, core_pool_threads_max(s->pool));
    s->ring_size = (s->worker_count + 1) * RING_PER_THREAD;
    s->workers = memory_zalloc_anyway(s->worker_count * sizeof(*s->workers));
    s->ring = memory_zalloc_anyway(s->ring_size * sizeof(*s->ring));
    mutex_init(&s->mu, LOCK_RANK_LEAF);
    cond_init(&s->changed);
    for (unsigned i = 0; i < s->worker_count; i++) {
        struct gather_worker *worker = &s->workers[i];
        worker->sharing = s;
        worker->task = (struct core_task){
            .run = work, .arg = worker, .is_forced = cx->parallel->is_forced};
        waiter_init(&worker->waiter);
    }
    return s;
}

static void
sharing_delete(struct sharing *s)
{
    if (s == NULL) {
        return;
    }
    join_workers(s, true);
    for (unsigned i = 0; i < s->worker_count; i++) {
        clone__close(s->workers[i].clone);
        waiter_deinit(&s->workers[i].waiter);
    }
    clone__close(s->own);
    for (unsigned i = 0; i < s->ring_size; i++) {
        arena_deinit(&s->ring[i].morsel.arena);
        arena_deinit(&s->ring[i].morsel.states);
    }
    cond_deinit(&s->changed);
    mutex_deinit(&s->mu);
    memory_free(s->ring);
    memory_free(s->workers);
    memory_free(s);
}

static void
end_sharing(struct gather_node *gather)
{
    sharing_delete(gather->sharing != NULL ? gather->sharing : gather->resting);
    gather->sharing = gather->resting = NULL;
    gather->open = NULL;
    mark_shared(gather, false);
}

static bool
is_built(const struct gather_node *gather)
{
    bool all = true;
    for (const struct node *node = gather->node.left; all && node != NULL;
         node = pipeline__below(node)) {
        all = node->ops->is_built == NULL || node->ops->is_built(node);
    }
    return all;
}

/* Times the pages since the last call, unless a join may have been built meanwhile. */
static void
note_pace(struct gather_node *gather, uint32_t next)
{
    const int64_t now_ns = clock_monotonic_ns(clock_system());
    if (gather->timed_at_ns != 0 && next > gather->timed_from) {
        const int64_t taken_ns = MAX(now_ns - gather->timed_at_ns, 1);
        gather->page_ns = (double)taken_ns / (next - gather->timed_from);
    }
    gather->timed_from = next;
    gather->timed_at_ns = is_built(gather) ? now_ns : 0;
}

/* The pipeline reads what is left, which may be nothing, and so comes to its usual end. */
static void
go_on_alone(struct gather_node *gather)
{
    struct sharing *s = gather->sharing;
    const struct page_range rest = pages_of(s, s->next, s->count);
    gather->has_given_up = rest.first < rest.end;
    if (gather->pipeline.is_fed && gather->is_drained && !gather->has_given_up) {
        join_workers(s, false);
        note_pace(gather, rest.end);
        mark_shared(gather, false);
        gather->resting = s;
        gather->sharing = NULL;
    } else {
        end_sharing(gather);
    }
    pipeline__resume(gather->node.left, rest);
    gather->is_streaming = true;
}

/* Without a drain the workers rest while the rows are given out. That pays only if the
 * pipeline leaves few of them. */
static bool
may_cut(const struct gather_node *gather, struct core_pool *pool)
{
    const struct sql_context *cx = gather->node.ex->cx;
    const bool pays = gather->is_drained ||
                      gather->given * SELECTIVE_SHARE <= seq_scan__rows_read(gather->bottom);
    return is_built(gather) && txn_allows_readers(cx->txn) &&
           (cx->parallel->is_forced || (pays && core_pool_has_idle_core(pool)));
}

/* Each morsel has fixed costs, and a worker rests when it is a few morsels ahead. So those of a
 * large table are larger, as far as their rows fit into memory. */
static uint64_t
morsel_bytes(const struct sql_context *cx, uint64_t table_bytes)
{
    const uint64_t least = MIN(cx->parallel->table_bytes / MORSELS_MIN, MORSEL_BYTES);
    const uint64_t most = MIN(MORSEL_BYTES_MAX, morsel__bytes_max(cx) / MORSEL_GROWTH);
    return MAX(least, MIN(table_bytes / MORSELS_WANTED, most));
}

/* The planner knows little of what a sub-query or a look-up costs, so the clock is asked. */
static bool
will_take_long(const struct gather_node *gather, struct page_range left)
{
    const struct parallel_limits *limits = gather->node.ex->cx->parallel;
    return !limits->is_forced && gather->page_ns * (left.end - left.first) * BYTES_PER_NS >=
                                     (double)limits->table_bytes;
}

/* Both set `offer_from`, and return the size of a morsel, or 0 if there is too little to share.
 * The first morsel runs alone in any case: the reader may want only a few rows. */
static uint32_t
weigh_pages(struct gather_node *gather, struct page_range left)
{
    const struct sql_context *cx = gather->node.ex->cx;
    const struct table_scan *scan = seq_scan__table_scan(gather->bottom);
    /* A page counts for the work that the joins above the scan do with its rows. */
    const uint64_t page_bytes =
        (uint64_t)((double)table_scan_page_bytes(scan) * gather->pipeline.weight);
    const uint64_t table_bytes = left.end * page_bytes;
    const uint32_t size = (uint32_t)MAX(morsel_bytes(cx, table_bytes) / page_bytes, 1U);
    const bool is_long =
        table_bytes >= cx->parallel->table_bytes || will_take_long(gather, left);
    gather->offer_from = left.first + size;
    return left.first > 0 && is_long ? size : 0;
}

/* Each offer ends a batch of the feed, so there are few of them. */
static uint32_t
weigh_rows(struct gather_node *gather, struct page_range left)
{
    const uint32_t size = (left.end - 1) / MORSELS_MIN + 1;
    const bool is_long = gather->node.ex->cx->parallel->is_forced
                             ? left.first > 0
                             : will_take_long(gather, left);
    const bool is_short =
        !gather->node.ex->cx->parallel->is_forced && !is_long && gather->page_ns > 0;
    gather->offer_from = is_short ? left.end : left.first + MAX(size, left.first);
    return is_long && left.end - left.first > size ? size : 0;
}

static void
cut(struct gather_node *gather, struct page_range left, uint32_t morsel_pages)
{
    struct sharing *s = gather->resting;
    if (s == NULL) {
        const struct plan_node *aggregate = gather->is_drained ? gather->groups.plan : NULL;
        s = sharing_new(gather->node.ex->cx);
        s->wants_states = aggregate != NULL && pipeline__may_aggregate(aggregate);
        s->aggregate = s->wants_states ? aggregate : NULL;
    }
    s->wants_states = s->wants_states && !*gather->groups.is_full;
    s->pages = left;
    s->morsel_pages = morsel_pages;
    s->count = (left.end - left.first - 1) / morsel_pages + 1;
    s->next = s->claimed = 0;
    s->claim_end = gather->is_drained ? s->count : 0;
    gather->sharing = s;
    gather->resting = NULL;
    gather->is_over = true;
    pipeline__resume(gather->bottom, (struct page_range){left.first, left.first});
    mark_shared(gather, true);
    start_workers(gather);
}

uint32_t
gather__offer(struct node *node, struct page_range left)
{
    struct gather_node *gather = (struct gather_node *)node;
    if (gather->is_over || left.first < gather->offer_from) {
        return gather->is_over ? UINT32_MAX : gather->offer_from;
    }
    const struct sql_context *cx = node->ex->cx;
    struct core_pool *pool = txn_waiter(cx->txn)->core_pool;
    const bool is_fed = gather->pipeline.is_fed;
    gather->is_over = pool == NULL || cx->parallel == NULL || cx->parallel->worker_count == 0 ||
                      (is_fed && !gather->is_drained);
    if (!gather->is_over) {
        note_pace(gather, left.first);
    }
    gather->is_over |= left.first >= left.end;
    if (gather->is_over) {
        return UINT32_MAX;
    }
    const uint32_t morsel_pages = (is_fed ? weigh_rows : weigh_pages)(gather, left);
    if (morsel_pages > 0 && may_cut(gather, pool)) {
        cut(gather, left, morsel_pages);
    }
    return gather->offer_from;
}

void
gather__begin_batch(struct node *node)
{
    struct gather_node *gather = (struct gather_node *)node;
    gather->is_over = gather->has_given_up;
    gather->offer_from = 0;
    gather->timed_at_ns = 0;
}

/* ---- giving rows out ---- */

/* Until that morsel has ended, the session's thread works on later ones or sleeps. */
static enum status
await_slot(struct gather_node *gather, const struct slot *slot)
{
    struct sharing *s = gather->sharing;
    struct sql_context *cx = gather->node.ex->cx;
    for (;;) {
        mutex_lock(&s->mu);
        const bool is_running = slot->state == SLOT_RUNNING, works = may_claim(s);
        const bool has_slept = is_running && !works &&
                               !cond_wait_until(&s->changed, &s->mu,
                                                clock_monotonic_ns(clock_system()) + CHECK_NS);
        mutex_unlock(&s->mu);
        if (!is_running) {
            return STATUS_OK;
        }
        if (works && provide_clone(gather, txn_waiter(cx->txn), &s->own)) {
            run_morsel(s, s->own);
        }
        TRY(has_slept ? waiter_progress(WAITER_STEPS_UNCHECKED, cx->diag) : STATUS_OK);
    }
}

/* Without a drain: fills the ring, and lets the workers end. The reader may stop at any row, so
 * no more pages are read ahead than have been read so far. */
static enum status
work_ahead(struct gather_node *gather)
{
    struct sharing *s = gather->sharing;
    const uint32_t read = s->pages.first / s->morsel_pages + s->next;
    mutex_lock(&s->mu);
    s->claim_end = MIN(s->count, s->next + MAX(read, 2U));
    mutex_unlock(&s->mu);
    if (start_workers(gather) &&
        provide_clone(gather, txn_waiter(gather->node.ex->cx->txn), &s->own)) {
        while (run_morsel(s, s->own)) {
        }
    }
    mutex_lock(&s->mu);
    const uint32_t end = s->claim_end = s->claimed;
    mutex_unlock(&s->mu);
    for (uint32_t no = s->next; no < end; no++) {
        TRY(await_slot(gather, &s->ring[no % s->ring_size]));
    }
    join_workers(s, false);
    return STATUS_OK;
}

static void
close_morsel(struct gather_node *gather)
{
    struct sharing *s = gather->sharing;
    struct slot *slot = gather->open;
    const uint64_t bytes = bytes_of(&slot->morsel);
    morsel__clear(&slot->morsel);
    mutex_lock(&s->mu);
    slot->state = SLOT_FREE;
    s->done_bytes -= bytes;
    s->next++;
    mutex_unlock(&s->mu);
    gather->open = NULL;
}

/* Chooses where the rows of the next morsel come from. */
static enum status
open_morsel(struct gather_node *gather)
{
    struct sharing *s = gather->sharing;
    const uint32_t no = s->next;
    struct slot *slot = &s->ring[no % s->ring_size];
    TRY(txn_check(gather->node.ex->cx->txn, gather->node.ex->cx->diag));
    if (!gather->is_drained && s->claimed == no && no < s->count) { /* no worker runs here */
        TRY(work_ahead(gather));
    }
    const bool is_full = s->aggregate != NULL && *gather->groups.is_full;
    mutex_lock(&s->mu);
    s->wants_states &= !is_full;
    const bool is_claimed = no < s->claimed;
    gather->is_streaming = !is_claimed && no < s->count && !s->has_failure;
    s->claimed += gather->is_streaming;
    s->next += gather->is_streaming;
    mutex_unlock(&s->mu);
    if (gather->is_drained) {
        start_workers(gather);
    }
    if (gather->is_streaming) {
        pipeline__resume(gather->node.left, pages_of(s, no, no + 1));
        return STATUS_OK;
    }
    TRY(is_claimed ? await_slot(gather, slot) : STATUS_OK);
    if (!is_claimed || slot->state == SLOT_FAILED || (slot->morsel.has_states && is_full)) {
        go_on_alone(gather);
        return STATUS_OK;
    }
    gather->open = slot;
    gather->batch = slot->morsel.first;
    return STATUS_OK;
}

static enum status
next_batch(struct gather_node *gather, struct batch **batch_out)
{
    gather->gave_states = false;
    for (;;) {
        if (gather->is_streaming) {
            TRY(exec__next(gather->node.left, batch_out));
            if (*batch_out != NULL || gather->sharing == NULL) {
                gather->given += *batch_out != NULL ? (*batch_out)->row_count : 0;
                return STATUS_OK;
            }
        } else if (gather->batch != NULL) {
            *batch_out = &gather->batch->batch;
            gather->batch = gather->batch->next;
            gather->gave_states = gather->open->morsel.has_states;
            return STATUS_OK;
        } else {
            close_morsel(gather);
        }
        TRY(open_morsel(gather));
    }
}

static enum status
gather_next(struct node *node, struct batch **batch_out)
{
    struct gather_node *gather = (struct gather_node *)node;
    enum status status = next_batch(gather, batch_out);
    if (status != STATUS_OK) {
        end_sharing(gather);
    }
    return status;
}

void
gather__drain(struct node *node, const struct gather_groups *groups)
{
    struct gather_node *gather = (struct gather_node *)node;
    if (node->ops == &exec__gather_ops && gather->sharing == NULL) {
        gather->is_drained = true;
        gather->groups = groups != NULL ? *groups : (struct gather_groups){0};
    }
}

/* A hash join whose memory is full leaves the drain before the end, and reads on later. */
void
gather__end_drain(struct node *node)
{
    struct gather_node *gather = (struct gather_node *)node;
    if (node->ops != &exec__gather_ops) {
        return;
    }
    gather->is_drained = false;
    if (gather->sharing != NULL) {
        join_workers(gather->sharing, true);
    } else {
        end_sharing(gather); /* of clones that rest */
    }
}

bool
gather__gave_states(const struct node *node)
{
    return node->ops == &exec__gather_ops && ((const struct gather_node *)node)->gave_states;
}

static void
gather_stop(struct node *node)
{
    struct gather_node *gather = (struct gather_node *)node;
    end_sharing(gather);
    gather->is_streaming = true;
}

static void
gather_restart(struct node *node)
{
    struct gather_node *gather = (struct gather_node *)node;
    gather_stop(node);
    exec__restart(node->left);
    gather->has_given_up = false;
    gather__begin_batch(node);
    gather->page_ns = 0;
    gather->given = 0;
}

const struct node_ops exec__gather_ops = {.size = sizeof(struct gather_node),
                                          .restart = gather_restart,
                                          .next = gather_next,
                                          .stop = gather_stop};

enum status
gather__open(struct execution *ex, const struct plan_node *top, const struct pipeline *pipeline,
             struct node **node_out)
{
    struct node *node = *node_out = exec__make_passage(ex, top, &exec__gather_ops);
    struct gather_node *gather = (struct gather_node *)node;
    TRY(exec__open_in_pipeline(ex, top, pipeline, &node->left));
    gather->pipeline = *pipeline;
    gather->bottom = pipeline__bottom(node->left);
    (pipeline->is_fed ? row_feed__set_gather : seq_scan__set_gather)(gather->bottom, node);
    return STATUS_OK;
}
