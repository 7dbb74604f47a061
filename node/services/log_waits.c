/* log_waits.c: see log_waits.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/log_waits.h"
#include "base/errors.h"
#include "node/services/held_files.h"
#include "node/services/services.h"

#include <stdatomic.h>
#include <stdlib.h>

struct log_waits {
    struct services *services;
    struct mutex mu;
    struct list waiting;           /* guarded by mu: struct applied_wait */
    _Atomic(uint64_t) seen_index;  /* see log_waits_seen_index() */
    _Atomic(uint64_t) start_index; /* what was agreed when this node came up; 0: not known */
    atomic_bool caught_up;         /* that position is applied here */
};

struct log_waits *
log_waits_new(struct services *services)
{
    struct log_waits *waits = arena_new(&services->arena, struct log_waits);
    waits->services = services;
    mutex_init(&waits->mu, LOCK_RANK_NODE);
    list_init(&waits->waiting);
    return waits;
}

void
log_waits_delete(struct log_waits *waits)
{
    ASSERT(list_empty(&waits->waiting));
    mutex_deinit(&waits->mu);
}

void
log_waits_wake(struct log_waits *waits, uint64_t index)
{
    mutex_lock(&waits->mu);
    LIST_EACH(link, &waits->waiting)
    {
        struct applied_wait *wait = LIST_ITEM(link, struct applied_wait, link);
        if (wait->index <= index) {
            list_remove(link);
            wait->reached(wait->arg);
        }
    }
    mutex_unlock(&waits->mu);
}

void
log_waits_add(struct log_waits *waits, struct applied_wait *wait)
{
    mutex_lock(&waits->mu);
    if (store_told_index(waits->services->store) >= wait->index) {
        list_init(&wait->link);
        wait->reached(wait->arg);
    } else {
        list_push_back(&waits->waiting, &wait->link);
    }
    mutex_unlock(&waits->mu);
}

static void
remove_wait(struct log_waits *waits, struct applied_wait *wait)
{
    mutex_lock(&waits->mu);
    list_remove(&wait->link);
    mutex_unlock(&waits->mu);
}

static void
wake(void *arg)
{
    waiter_wake(arg);
}

static enum status
wait_failed(const struct log_waits *waits, enum status status, const struct waiter *waiter,
            const char *what, struct diag *diag)
{
    if (status == STATUS_CANCELLED) {
        return waiter_report_cancel(waiter, diag);
    }
    if (status == STATUS_LIMIT) {
        return diag_fail(diag, status, SQLSTATE_OUT_OF_MEMORY, "no thread is left to wait on");
    }
    enum status reported =
        diag_fail(diag, status, SQLSTATE_CANNOT_CONNECT_NOW, "timed out while %s", what);
    held_files_explain_loss(waits->services, diag);
    diag_hint(diag, "A majority of the voters may be out of reach; see v_cluster_nodes.");
    return reported;
}

enum status
log_waits_await(struct log_waits *waits, uint64_t index, struct waiter *waiter,
                int64_t deadline_ns, struct diag *diag)
{
    if (store_told_index(waits->services->store) >= index) {
        return STATUS_OK;
    }
    struct applied_wait wait = {.index = index, .reached = wake, .arg = waiter};
    waiter_arm(waiter);
    log_waits_add(waits, &wait);
    enum status status = STATUS_OK;
    while (store_told_index(waits->services->store) < index && status == STATUS_OK) {
        status = waiter_wait(waiter, deadline_ns);
    }
    remove_wait(waits, &wait);
    return status == STATUS_OK
               ? STATUS_OK
               : wait_failed(waits, status, waiter, "waiting for the log to be applied", diag);
}

/* The end of the leader's log, as it has told since this node came up; 0: none yet. What it has
 * applied is not enough: after a restart of all nodes it replays its own log, too. */
static uint64_t
told_by_primary(struct log_waits *waits)
{
    struct cluster_state state;
    cluster_state(waits->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.members[i].leader && !state.members[i].self) {
            return MAX(state.members[i].log_index, state.members[i].applied_index);
        }
    }
    return 0;
}

bool
log_waits_has_caught_up(struct log_waits *waits)
{
    if (atomic_load(&waits->caught_up)) {
        return true;
    }
    uint64_t index = atomic_load(&waits->start_index), told = told_by_primary(waits);
    if (index == 0 || (told != 0 && told < index)) { /* a later leader's log may be shorter */
        index = told;
        atomic_store(&waits->start_index, index);
    }
    bool caught_up = role_is_primary(waits->services->role) ||
                     (index != 0 && store_applied_index(waits->services->store) >= index);
    if (caught_up) {
        atomic_store(&waits->caught_up, true);
    }
    return caught_up;
}

/* A question to the cluster loop that may outlive the session's wait: counted by both. */
struct index_question {
    atomic_int refs;
    struct mutex mu;
    struct waiter *waiter; /* guarded by mu; NULL once nobody waits */
    bool answered;         /* guarded by mu */
    enum status status;
    uint64_t index;
};

static void
question_unref(struct index_question *question)
{
    if (atomic_fetch_sub(&question->refs, 1) == 1) {
        mutex_deinit(&question->mu);
        free(question);
    }
}

/* read_index_fn and proposal_fn: cluster loop. */
static void
question_answered(void *arg, enum status status, uint64_t index)
{
    struct index_question *question = arg;
    mutex_lock(&question->mu);
    question->answered = true;
    question->status = status;
    question->index = index;
    if (question->waiter != NULL) {
        waiter_wake(question->waiter);
    }
    mutex_unlock(&question->mu);
    question_unref(question);
}

static struct index_question *
question_new(struct waiter *waiter)
{
    struct index_question *question = calloc(1, sizeof(*question));
    ASSERT(question != NULL);
    atomic_init(&question->refs, 2);
    mutex_init(&question->mu, LOCK_RANK_MAILBOX); /* the waiter's lock ranks above it */
    question->waiter = waiter;
    waiter_arm(waiter);
    return question;
}

/* Waits for the answer; gives back the caller's reference. */
static enum status
question_wait(struct index_question *question, int64_t deadline_ns, uint64_t *index_out)
{
    enum status status = STATUS_OK;
    mutex_lock(&question->mu);
    while (!question->answered && status == STATUS_OK) {
        struct waiter *waiter = question->waiter;
        mutex_unlock(&question->mu);
        status = waiter_wait(waiter, deadline_ns);
        mutex_lock(&question->mu);
    }
    question->waiter = NULL;
    if (question->answered) {
        status = question->status;
        *index_out = question->index;
    }
    mutex_unlock(&question->mu);
    question_unref(question);
    return status;
}

#define LOG_WAIT_NS ((int64_t)10 * 1000 * 1000 * 1000)

bool
log_waits_reads_at_once(struct log_waits *waits)
{
    uint64_t index = 0;
    return cluster_read_index_now(waits->services->cluster, &index) &&
           store_told_index(waits->services->store) >= index;
}

bool
log_waits_is_lately_confirmed(struct log_waits *waits)
{
    int64_t staleness_ns = 0;
    return cluster_staleness_ns(waits->services->cluster, &staleness_ns) &&
           staleness_ns / 1000000 <
               waits->services->settings.clustering_election_timeout_ms / 2;
}

enum status
log_waits_read_barrier(struct log_waits *waits, struct waiter *waiter, struct diag *diag)
{
    /* A replica that asks for itself reads its own state. */
    if (!role_is_primary(waits->services->role) || log_waits_reads_at_once(waits)) {
        return STATUS_OK;
    }
    uint64_t index = 0;
    int64_t deadline_ns = clock_monotonic_ns(waits->services->env.clock) + LOG_WAIT_NS;
    struct index_question *question = question_new(waiter);
    cluster_read_index(waits->services->cluster, question_answered, question);
    enum status status = question_wait(question, deadline_ns, &index);
    if (status == STATUS_NOT_LEADER) {
        return diag_fail(diag, status, SQLSTATE_SERIALIZATION_FAILURE,
                         "this node is not the primary any more");
    }
    if (status != STATUS_OK) {
        return wait_failed(waits, status, waiter, "asking the voters for a read position",
                           diag);
    }
    return log_waits_await(waits, index, waiter, deadline_ns, diag);
}

enum status
log_waits_confirm_term(struct log_waits *waits, struct waiter *waiter, uint64_t term,
                       struct diag *diag)
{
    const struct services *services = waits->services;
    TRY(log_waits_read_barrier(waits, waiter, diag));
    return role_is_primary(services->role) && store_writer_term(services->store) == term
               ? STATUS_OK
               : diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                           "this node is not the primary any more");
}

/* Finds an index that covers all commits acknowledged up to `since_ns`. */
static enum status
find_read_index(struct log_waits *waits, int64_t since_ns, struct waiter *waiter,
                int64_t deadline_ns, uint64_t *index_out)
{
    if (cluster_read_index_now(waits->services->cluster, index_out) ||
        cluster_index_since(waits->services->cluster, since_ns, index_out)) {
        return STATUS_OK;
    }
    enum status status = STATUS_NOT_LEADER;
    while (status == STATUS_NOT_LEADER) {
        if (clock_monotonic_ns(waits->services->env.clock) >= deadline_ns) {
            return STATUS_TIMEOUT;
        }
        struct index_question *question = question_new(waiter);
        cluster_ask_read_index(waits->services->cluster, question_answered, question);
        status = question_wait(question, deadline_ns, index_out);
    }
    return status;
}

/* Replaces the diag of a wait that has timed out. */
static enum status
report_stale(struct log_waits *waits, bool lags, struct diag *diag)
{
    int64_t staleness_ns = 0;
    diag_clear(diag);
    UNUSED(diag_fail(diag, STATUS_TIMEOUT, SQLSTATE_CANNOT_CONNECT_NOW,
                     "this node's data is not fresh enough for this read: %s",
                     lags ? "it has not caught up in time" : "no primary has answered"));
    if (cluster_staleness_ns(waits->services->cluster, &staleness_ns)) {
        diag_detail(diag, "It may lack the commits of the last %.1f seconds.",
                    (double)staleness_ns / 1e9);
    }
    diag_hint(diag, "Connect to another node, or accept older data with SET "
                    "rustydb.read_consistency = local.");
    return STATUS_TIMEOUT;
}

enum status
log_waits_await_read(struct log_waits *waits, struct waiter *waiter, int64_t max_staleness_ns,
                     struct diag *diag)
{
    uint64_t seen = atomic_load(&waits->seen_index), index = 0;
    bool is_bounded = max_staleness_ns != STALENESS_UNBOUNDED;
    if (!is_bounded && store_told_index(waits->services->store) >= seen) {
        return STATUS_OK;
    }
    int64_t now_ns = clock_monotonic_ns(waits->services->env.clock);
    int64_t deadline_ns = now_ns + PRIMARY_TIMEOUT_NS;
    enum status status = is_bounded ? find_read_index(waits, now_ns - max_staleness_ns, waiter,
                                                      deadline_ns, &index)
                                    : STATUS_OK;
    if (status != STATUS_OK) {
        return status == STATUS_TIMEOUT
                   ? report_stale(waits, false, diag)
                   : wait_failed(waits, status, waiter, "asking for a read position", diag);
    }
    status = log_waits_await(waits, MAX(index, seen), waiter, deadline_ns, diag);
    return status == STATUS_TIMEOUT ? report_stale(waits, true, diag) : status;
}

bool
log_waits_catch_up(struct log_waits *waits, struct waiter *waiter)
{
    const int64_t patience_ns = INT64_C(1000) * 1000 * 1000;
    int64_t now_ns = clock_monotonic_ns(waits->services->env.clock);
    uint64_t index = 0;
    struct diag ignored = {0};
    return cluster_leader_id(waits->services->cluster) != 0 &&
           find_read_index(waits, now_ns, waiter, now_ns + patience_ns, &index) == STATUS_OK &&
           log_waits_await(waits, index, waiter, now_ns + patience_ns, &ignored) == STATUS_OK;
}

static void
nobody_asked(void *arg, enum status status, uint64_t index)
{
    UNUSED(arg);
    UNUSED(status);
    UNUSED(index);
}

static enum status
propose(struct log_waits *waits, uint64_t term, enum entry_kind kind, struct slice payload,
        struct waiter *waiter, struct diag *diag)
{
    uint64_t index = 0;
    int64_t deadline_ns = clock_monotonic_ns(waits->services->env.clock) + LOG_WAIT_NS;
    struct index_question *question = question_new(waiter);
    cluster_submit(waits->services->cluster, term, kind, payload, question_answered, question);
    enum status status = question_wait(question, deadline_ns, &index);
    if (status == STATUS_OK) {
        status = log_waits_await(waits, index, waiter, deadline_ns, diag);
        /* With our term still the newest applied one, the entry at our index is ours. */
        if (status == STATUS_OK && store_applied_term(waits->services->store) != term) {
            status = STATUS_NOT_LEADER;
        }
    }
    if (status == STATUS_NOT_LEADER) {
        return diag_fail(diag, status, SQLSTATE_SERIALIZATION_FAILURE,
                         "this node is not the primary any more");
    }
    return status == STATUS_OK
               ? STATUS_OK
               : wait_failed(waits, status, waiter, "waiting for the log", diag);
}

enum status
log_waits_propose(struct log_waits *waits, enum entry_kind kind, struct slice payload,
                  struct waiter *waiter, struct diag *diag)
{
    uint64_t term = store_writer_term(waits->services->store);
    if (waiter == NULL) {
        cluster_submit(waits->services->cluster, term, kind, payload, nobody_asked, NULL);
        return STATUS_OK;
    }
    return propose(waits, term, kind, payload, waiter, diag);
}

enum status
log_waits_commit_barrier(struct log_waits *waits, uint64_t term, struct diag *diag)
{
    struct waiter waiter;
    waiter_init(&waiter);
    enum status status =
        propose(waits, term, ENTRY_SEQUENCE, slice_make(NULL, 0), &waiter, diag);
    waiter_deinit(&waiter);
    return status;
}

uint64_t
log_waits_seen_index(const struct log_waits *waits)
{
    return atomic_load(&waits->seen_index);
}

void
log_waits_note_seen(struct log_waits *waits, uint64_t index)
{
    uint64_t known = atomic_load(&waits->seen_index);
    while (known < index && !atomic_compare_exchange_weak(&waits->seen_index, &known, index)) {
    }
}

void
log_waits_forget_seen(struct log_waits *waits)
{
    atomic_store(&waits->seen_index, 0);
}

enum status
waiter_leave_lane(struct waiter *waiter, struct diag *diag)
{
    enum status status =
        waiter->about_to_block == NULL ? STATUS_OK : waiter->about_to_block(waiter);
    return status == STATUS_OK ? STATUS_OK
                               : diag_fail(diag, status, SQLSTATE_OUT_OF_MEMORY,
                                           "no thread is left to wait on");
}
