/* store_spread.c: many effects on rows, applied by several threads. See store_apply.h.
 *
 *   effects --> queues, each in log order --> first pass: a step for each queue
 *           --> inserts, by table and index --> second pass: their index entries
 *
 * All effects on one row lie in one queue. A table's new rows lie in its own queue, so that
 * they come onto its pages in the order of the log, which scans without ORDER BY show. Most of
 * their cost is in index entries, whose order does not matter, and these are divided again.
 * Changes of older rows go to shared queues by their row ids. A table whose long values change
 * stays whole in its own queue, because keys may be made of these values.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/fault.h"
#include "storage/store_apply.h"
#include "storage/store_room.h"
#include "storage/store_workers.h"

#include <limits.h>
#include <string.h>

#define SPREAD_BYTES_MIN ((size_t)16 << 10) /* less is applied before a worker is awake */
#define SHARED_QUEUES 64U
#define BLOCK_BITS 7U   /* neighbouring rows share pages, and so a queue */
#define STEP_ROWS 256U  /* of the second pass, at least */
#define TABLES_MAX 256U /* in one list, which is searched for each effect */
#define NO_JOB UINT32_MAX

struct job {
    struct effect effect;
    struct foreign *into;
    struct txn_delta delta;
    uint32_t table_no, next; /* the next job of its queue */
};

struct queue {
    uint32_t first, last;
};

struct spread_table {
    struct table_view view; /* with a list of indexes of its own */
    uint64_t first_new_row; /* the lowest that is inserted; UINT64_MAX: none */
    bool is_whole;
    struct queue queue;
};

/* The entries in one index of the inserts among some jobs of a table's queue. */
struct entry_step {
    uint32_t first, end, index_no;
};

struct spread {
    struct store *store;
    unsigned forced_count;
    struct job *jobs;
    size_t job_count, job_capacity, row_count;
    struct spread_table tables[TABLES_MAX];
    unsigned table_count;
    struct queue shared[SHARED_QUEUES];
    const struct queue *queues[TABLES_MAX + SHARED_QUEUES]; /* those with jobs */
    size_t queue_count;
    struct entry_step *steps;
    size_t step_count, step_capacity;
    _Atomic(enum status) status; /* of the first failure, whose thread alone writes `diag` */
    struct diag diag;
    _Atomic(uint64_t) page_reads;
};

struct spread *
spread_new(void)
{
    struct spread *spread = calloc(1, sizeof(*spread));
    ASSERT(spread != NULL);
    return spread;
}

static void
clear(struct spread *spread)
{
    for (unsigned i = 0; i < spread->table_count; i++) {
        free((void *)spread->tables[i].view.indexes);
    }
    spread->table_count = 0;
    spread->job_count = spread->row_count = spread->queue_count = spread->step_count = 0;
}

void
spread_delete(struct spread *spread)
{
    clear(spread);
    free(spread->jobs);
    free(spread->steps);
    free(spread);
}

void
store_set_workers(struct store *store, struct core_pool *pool, unsigned count)
{
    store->core_pool = pool;
    store->apply->spread->forced_count = count;
}

bool
spread_begin(struct store *store, size_t bytes)
{
    struct spread *spread = store->apply->spread;
    clear(spread);
    spread->store = store;
    return !store_is_under_repair(store) &&
           (fault_fires(store->env->faults, FAULT_APPLY_SPREADS) ||
            (bytes >= SPREAD_BYTES_MIN && store->core_pool != NULL &&
             (spread->forced_count > 0 || core_pool_has_idle_core(store->core_pool))));
}

/* ---- collecting ---- */

static bool
is_insert(const struct effect *effect)
{
    return effect->kind == EFFECT_INSERT || effect->kind == EFFECT_INSERT_ROWS;
}

static size_t
rows_of(const struct effect *effect)
{
    return effect->kind == EFFECT_INSERT_ROWS ? (size_t)effect->number : 1;
}

/* NULL: the effects of that table are applied alone. */
static struct spread_table *
table_of(struct spread *spread, struct xid xid, struct object_id id)
{
    for (unsigned i = spread->table_count; i-- > 0;) {
        if (spread->tables[i].view.table->id.v == id.v) {
            return &spread->tables[i];
        }
    }
    const struct table_view *view = objects_table_apply(spread->store, xid, id);
    if (view == NULL || view->table->kind != OBJECT_TABLE || view->table->body->is_catalog ||
        spread->table_count == TABLES_MAX) {
        return NULL;
    }
    struct generation **indexes = calloc(view->index_count + 1, sizeof(struct generation *));
    ASSERT(indexes != NULL);
    for (unsigned i = 0; i < view->index_count; i++) {
        indexes[i] = view->indexes[i];
    }
    struct spread_table *table = &spread->tables[spread->table_count++];
    *table = (struct spread_table){.view = {view->table, view->index_count, indexes},
                                   .first_new_row = UINT64_MAX,
                                   .queue = {NO_JOB, NO_JOB}};
    return table;
}

bool
spread_add(struct store *store, struct foreign *into, const struct effect *effect)
{
    struct spread *spread = store->apply->spread;
    if (effect->kind == EFFECT_MESSAGE) {
        buf_bytes(&into->messages, effect->bytes);
        return true;
    }
    const bool is_piece = effect->kind == EFFECT_PIECE || effect->kind == EFFECT_PIECES_END;
    const bool is_row =
        is_insert(effect) || effect->kind == EFFECT_UPDATE || effect->kind == EFFECT_DELETE;
    struct spread_table *table =
        is_piece || is_row ? table_of(spread, into->xid, effect->object) : NULL;
    if (table == NULL) {
        return false;
    }
    table->is_whole |= is_piece;
    if (is_insert(effect)) {
        table->first_new_row = MIN(table->first_new_row, effect->row.v);
    }
    GROW(spread->jobs, spread->job_count, spread->job_capacity);
    spread->jobs[spread->job_count++] =
        (struct job){.effect = *effect,
                     .into = into,
                     .table_no = (uint32_t)(table - spread->tables),
                     .next = NO_JOB};
    spread->row_count += rows_of(effect);
    return true;
}

void
spread_withdraw(struct store *store, const struct foreign *into)
{
    struct spread *spread = store->apply->spread;
    while (spread->job_count > 0 && spread->jobs[spread->job_count - 1].into == into) {
        spread->row_count -= rows_of(&spread->jobs[--spread->job_count].effect);
    }
}

size_t
spread_row_count(const struct store *store)
{
    return store->apply->spread->row_count;
}

/* ---- dividing ---- */

static struct queue *
queue_of(struct spread *spread, const struct job *job)
{
    struct spread_table *table = &spread->tables[job->table_no];
    const uint64_t row = job->effect.row.v;
    return table->is_whole || row >= table->first_new_row
               ? &table->queue
               : &spread->shared[hash_word((row >> BLOCK_BITS) * TABLES_MAX + job->table_no) %
                                 SHARED_QUEUES];
}

/* The tables' own queues come first, because they are the longest. */
static void
fill_queues(struct spread *spread)
{
    memset(spread->shared, 0xff, sizeof(spread->shared)); /* NO_JOB */
    for (uint32_t no = 0; no < spread->job_count; no++) {
        struct queue *queue = queue_of(spread, &spread->jobs[no]);
        *(queue->first == NO_JOB ? &queue->first : &spread->jobs[queue->last].next) = no;
        queue->last = no;
    }
    for (unsigned i = 0; i < spread->table_count + SHARED_QUEUES; i++) {
        const struct queue *queue = i < spread->table_count
                                        ? &spread->tables[i].queue
                                        : &spread->shared[i - spread->table_count];
        if (queue->first != NO_JOB) {
            spread->queues[spread->queue_count++] = queue;
        }
    }
}

static bool
leaves_entries(const struct spread *spread, const struct job *job)
{
    return is_insert(&job->effect) && !spread->tables[job->table_no].is_whole;
}

/* Steps that follow one another are of different indexes, so that threads rarely meet. */
static void
add_entry_steps(struct spread *spread, const struct spread_table *table)
{
    size_t rows = 0;
    for (uint32_t first = table->queue.first, no = first; no != NO_JOB;) {
        const struct job *job = &spread->jobs[no];
        rows += leaves_entries(spread, job) ? rows_of(&job->effect) : 0;
        no = job->next;
        if (rows < STEP_ROWS && (no != NO_JOB || rows == 0)) {
            continue;
        }
        for (uint32_t i = 0; i < table->view.index_count; i++) {
            GROW(spread->steps, spread->step_count, spread->step_capacity);
            spread->steps[spread->step_count++] = (struct entry_step){first, no, i};
        }
        first = no;
        rows = 0;
    }
}

/* ---- steps, on any thread ---- */

static struct applier
applier_of(const struct spread *spread, const struct job *job, const struct table_view *view)
{
    return (struct applier){.store = spread->store,
                            .xid = job->into->xid,
                            .first_xid = spread->jobs[0].into->xid,
                            .view = view};
}

static void
end_step(struct spread *spread, enum status status, const struct diag *diag, uint64_t reads)
{
    enum status none = STATUS_OK;
    if (status != STATUS_OK && atomic_compare_exchange_strong(&spread->status, &none, status)) {
        spread->diag = *diag;
    }
    spread->page_reads += pages_counts_of_thread().reads - reads;
}

static void
run_queue(void *arg, size_t queue_no, unsigned thread_no)
{
    UNUSED(thread_no);
    struct spread *spread = arg;
    const struct queue *queue = spread->queues[queue_no];
    const uint64_t reads = pages_counts_of_thread().reads;
    struct buf old = BUF_EMPTY;
    struct row_work work = {.old = &old, .patience_ns = ROOM_PATIENCE_NS / SHARED_QUEUES};
    struct diag diag;
    enum status status = spread->status;
    diag_clear(&diag);
    for (uint32_t no = queue->first; no != NO_JOB && status == STATUS_OK;) {
        struct job *job = &spread->jobs[no];
        const struct spread_table *table = &spread->tables[job->table_no];
        const struct table_view no_indexes = {.table = table->view.table};
        work.applier =
            applier_of(spread, job, leaves_entries(spread, job) ? &no_indexes : &table->view);
        work.applier.is_in_log_order = queue == &table->queue;
        status = store__apply_to_rows(&work, &job->effect, &job->delta, &diag);
        no = job->next;
    }
    buf_deinit(&old);
    end_step(spread, status, &diag, reads);
}

static void
run_entries(void *arg, size_t step_no, unsigned thread_no)
{
    UNUSED(thread_no);
    struct spread *spread = arg;
    const struct entry_step *step = &spread->steps[step_no];
    const struct table_view *all = &spread->tables[spread->jobs[step->first].table_no].view;
    const struct table_view view = {all->table, 1, all->indexes + step->index_no};
    const uint64_t reads = pages_counts_of_thread().reads;
    struct diag diag;
    enum status status = spread->status;
    diag_clear(&diag);
    for (uint32_t no = step->first; no != step->end && status == STATUS_OK;) {
        const struct job *job = &spread->jobs[no];
        if (leaves_entries(spread, job)) {
            const struct applier applier = applier_of(spread, job, &view);
            status = table_apply_entries(&applier, &job->effect, &diag);
        }
        no = job->next;
    }
    end_step(spread, status, &diag, reads);
}

static void
run_pass(struct spread *spread, void (*run)(void *, size_t, unsigned), size_t count)
{
    const bool is_forced = spread->forced_count > 0;
    core_pool_run_steps(
        spread->store->core_pool,
        &(struct core_steps){.run = run,
                             .arg = spread,
                             .count = count,
                             .worker_count = is_forced ? spread->forced_count : UINT_MAX,
                             .is_forced = is_forced});
}

enum status
spread_run(struct store *store, struct diag *diag)
{
    struct spread *spread = store->apply->spread;
    if (spread->job_count == 0) {
        clear(spread);
        return STATUS_OK;
    }
    const uint64_t reads = pages_counts_of_thread().reads;
    spread->status = STATUS_OK;
    spread->page_reads = 0;
    fill_queues(spread);
    run_pass(spread, run_queue, spread->queue_count);
    for (unsigned i = 0; i < spread->table_count; i++) {
        add_entry_steps(spread, &spread->tables[i]);
    }
    run_pass(spread, run_entries, spread->step_count);
    /* store_prefetch() goes by this thread's count. */
    pages_count_for_thread((struct page_counts){
        .reads = spread->page_reads - (pages_counts_of_thread().reads - reads)});
    const enum status status = spread->status;
    for (size_t i = 0; status == STATUS_OK && i < spread->job_count; i++) {
        foreign_add_delta(spread->jobs[i].into, &spread->jobs[i].delta);
    }
    if (status != STATUS_OK && diag != NULL) {
        *diag = spread->diag;
    }
    clear(spread);
    return status;
}
