/* apply.c: see apply.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/apply/apply.h"
#include "base/fault.h"
#include "base/lock.h"
#include "base/log.h"
#include "base/worker.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define RUN_ENTRIES 128U
#define RUN_BYTES ((size_t)4 << 20)
#define QUICK_ENTRIES 16U /* applied by who learns that they are agreed */

struct apply {
    struct apply_options options;
    struct worker *worker;
    _Atomic(uint64_t)
        applied_index;           /* written by the apply thread after the entry took effect */
    _Atomic(uint64_t) announced; /* written by the apply thread */
    _Atomic(uint64_t) commit_index; /* written by the cluster loop */
    struct mutex mu;
    uint64_t leading_term, term_start_index; /* guarded by mu; term 0: not leading */
    bool failed;                             /* whoever applies */
    _Atomic(uint64_t) waits_at; /* written by the apply thread: entry that finds no room; 0 */
};

struct apply *
apply_new(const struct apply_options *options)
{
    struct apply *apply = calloc(1, sizeof(*apply));
    ASSERT(apply != NULL);
    apply->options = *options;
    atomic_init(&apply->applied_index, options->applied_index);
    atomic_init(&apply->commit_index, options->applied_index);
    mutex_init(&apply->mu, LOCK_RANK_LEAF);
    return apply;
}

static bool apply_step(void *arg);

enum status
apply_start(struct apply *apply, struct diag *diag)
{
    return worker_start(apply->options.env->workers, THREAD_APPLY, "apply", apply_step, apply,
                        &apply->worker, diag);
}

void
apply_stop(struct apply *apply)
{
    if (apply->worker != NULL) {
        worker_stop(apply->worker);
        apply->worker = NULL;
    }
}

void
apply_delete(struct apply *apply)
{
    if (apply != NULL) {
        ASSERT(apply->worker == NULL);
        mutex_deinit(&apply->mu);
        free(apply);
    }
}

/* ---- leadership ---- */

struct lead {
    uint64_t term, start_index;
};

static struct lead
current_lead(struct apply *apply)
{
    mutex_lock(&apply->mu);
    struct lead lead = {.term = apply->leading_term, .start_index = apply->term_start_index};
    mutex_unlock(&apply->mu);
    return lead;
}

static void
announce(struct apply *apply)
{
    struct lead lead = current_lead(apply);
    uint64_t announced = atomic_load(&apply->announced);
    if (announced != 0 && announced != lead.term) {
        atomic_store(&apply->announced, 0);
        apply->options.ops->leadership(apply->options.ops_arg, announced, false);
        announced = 0;
    }
    if (announced == 0 && lead.term != 0 &&
        atomic_load(&apply->applied_index) >= lead.start_index &&
        wal_term_of(apply->options.wal, lead.start_index) == lead.term) {
        /* (Where another leader's entry stands there, the loss is about to be told.) */
        /* First the promise, then the word: who reads the term may write at once. */
        atomic_store(&apply->announced, lead.term);
        apply->options.ops->leadership(apply->options.ops_arg, lead.term, true);
    }
}

/* ---- the thread ---- */

static struct slice
bytes_of(const struct wal_item *item)
{
    return item->type == 1 ? item->bytes : slice_make(NULL, 0);
}

/* Returns how many entries need no further call. A primary's own rows are in place. */
static unsigned
prefetch(struct apply *apply, const struct slice *entries, unsigned count)
{
    const struct apply_ops *ops = apply->options.ops;
    return ops->prefetch == NULL || atomic_load(&apply->announced) != 0
               ? count
               : ops->prefetch(apply->options.ops_arg, entries, count);
}

static enum status
apply_one(struct apply *apply, const struct wal_item *item, struct diag *diag)
{
    enum status status = apply->options.ops->apply(apply->options.ops_arg, item->index,
                                                   item->term, bytes_of(item), diag);
    if (status == STATUS_OK) {
        /* Pairs with apply_index(): who sees the index sees what the entry did. */
        atomic_store(&apply->applied_index, item->index);
    }
    return status;
}

static void
give_up(struct apply *apply, uint64_t index, const struct diag *diag)
{
    apply->failed = true;
    log_error(apply->options.env->log, "cluster", "apply error at index=%" PRIu64 ": %s", index,
              diag->message);
    apply->options.failed(apply->options.arg, diag);
}

/* True when it may go on. */
static bool
apply_run(struct apply *apply, struct wal_item **items, unsigned count)
{
    struct diag diag = {0};
    enum status status = STATUS_OK;
    uint64_t index = 0;
    struct slice entries[RUN_ENTRIES];
    for (unsigned i = 0; i < count; i++) {
        entries[i] = bytes_of(items[i]);
    }
    for (unsigned i = 0, prefetched = 0; i < count; i++) {
        if (status == STATUS_OK) {
            prefetched += i == prefetched ? prefetch(apply, entries + i, count - i) : 0;
            index = items[i]->index;
            status = apply_one(apply, items[i], &diag);
        }
        wal_item_unref(items[i]);
    }
    apply->options.ops->applied(apply->options.ops_arg, atomic_load(&apply->applied_index));
    if (status == STATUS_LIMIT && strncmp(diag.sqlstate, "53", 2) == 0) {
        if (atomic_exchange(&apply->waits_at, index) != index) { /* once, not at each try */
            log_warning(apply->options.env->log, "cluster",
                        "apply waits at index=%" PRIu64 ": %s", index, diag.message);
        }
        return false;
    }
    if (status != STATUS_OK) {
        give_up(apply, index, &diag);
        return false;
    }
    atomic_store(&apply->waits_at, 0);
    return true;
}

/* Applies one run of entries. True: more are agreed. The cluster loop must not wait for the
 * disk, so it leaves entries that are no longer in memory to the apply thread. */
static bool
apply_next_run(struct apply *apply, bool on_loop)
{
    if (apply->failed) {
        return false;
    }
    announce(apply);
    uint64_t next = atomic_load(&apply->applied_index) + 1;
    uint64_t commit = atomic_load(&apply->commit_index);
    if (next > commit) {
        return false;
    }
    struct lead lead = current_lead(apply);
    if (lead.term != 0 && lead.start_index >= next) {
        commit = MIN(commit, lead.start_index); /* leadership is told right behind it */
    }
    struct wal_item *items[RUN_ENTRIES];
    unsigned count = 0;
    unsigned most = fault_fires(apply->options.env->faults, FAULT_APPLY_SLOW)
                        ? 1
                        : (unsigned)MIN((uint64_t)RUN_ENTRIES, commit - next + 1);
    struct diag diag = {0};
    struct wal *wal = apply->options.wal;
    enum status status = on_loop ? wal_read_cached(wal, next, most, RUN_BYTES, items, &count)
                                 : wal_read(wal, next, most, RUN_BYTES, items, &count, &diag);
    if (on_loop && status == STATUS_AGAIN) {
        return true;
    }
    if (status == STATUS_NOT_FOUND) {
        status = diag_fail(&diag, STATUS_CORRUPT, "XX001",
                           "agreed entry %" PRIu64 " is not in the log", next);
    }
    if (status != STATUS_OK) {
        give_up(apply, next, &diag);
        return false;
    }
    bool go_on = apply_run(apply, items, count);
    if (go_on) {
        announce(apply);
    }
    return go_on && atomic_load(&apply->applied_index) < atomic_load(&apply->commit_index);
}

static bool
apply_step(void *arg)
{
    return apply_next_run(arg, false);
}

/* ---- calls of the cluster loop ---- */

void
apply_kick(struct apply *apply)
{
    if (apply->worker != NULL) {
        worker_kick(apply->worker);
    }
}

/* What a primary applies in the term that it serves are its own transactions, whose rows are in
 * place: it reads no page for them, and has no leadership to tell. */
static bool
is_quick(struct apply *apply, uint64_t index)
{
    const struct apply_options *options = &apply->options;
    uint64_t announced = atomic_load(&apply->announced);
    return announced != 0 && announced == current_lead(apply).term &&
           index - atomic_load(&apply->applied_index) <= QUICK_ENTRIES &&
           (options->ops->is_slow == NULL || !options->ops->is_slow(options->ops_arg));
}

void
apply_committed(struct apply *apply, uint64_t index)
{
    if (index <= atomic_load(&apply->commit_index)) {
        return;
    }
    atomic_store(&apply->commit_index, index);
    if (!is_quick(apply, index) || !worker_hold(apply->worker)) {
        apply_kick(apply);
        return;
    }
    bool more = apply_next_run(apply, true);
    worker_release(apply->worker, more);
}

static void
set_lead(struct apply *apply, uint64_t term, uint64_t index)
{
    mutex_lock(&apply->mu);
    apply->leading_term = term;
    apply->term_start_index = index;
    mutex_unlock(&apply->mu);
    apply_kick(apply);
}

void
apply_won(struct apply *apply, uint64_t term, uint64_t index)
{
    set_lead(apply, term, index);
}

void
apply_lost(struct apply *apply)
{
    set_lead(apply, 0, 0);
}

uint64_t
apply_index(const struct apply *apply)
{
    return atomic_load(&apply->applied_index);
}

bool
apply_waits(const struct apply *apply)
{
    return atomic_load(&apply->waits_at) != 0;
}

uint64_t
apply_leading_term(const struct apply *apply)
{
    return atomic_load(&apply->announced);
}
