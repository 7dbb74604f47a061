/* workers.c: work that one node does for the job of another, and how that node asks for it.
 *
 * RUN starts the work unless it is known, and is answered when the work has ended. When that
 * takes a while, LOOK tells how far it is; then RUN is sent again.
 * Request: u8 verb | varints: job, piece, position, kind, table, index.
 * Reply:   u8 state | varints: share in 1/1000, versions, entries, position | u8 keeps space |
 *          the message with a zero byte | varint: rows moved | u8 skipped. An older version
 *          ends after the message.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/jobs_internal.h"
#include "node/rpc/peer_calls.h"

#define RUN_ANSWER_MS 250
#define SILENCE_NS (10 * JOB_SECOND_NS) /* of a node that is heard of otherwise */
#define LEASE_NS (15 * JOB_SECOND_NS)
#define STALL_NS (10 * JOB_SECOND_NS) /* without an applied entry */
#define SHARE_WORKERS_MAX ((WORKERS_MAX - 2) / 2)

enum verb { VERB_RUN = 1, VERB_LOOK = 2, VERB_STOP = 3 };

static void
encode_order(enum verb verb, const struct work_order *order, struct buf *out)
{
    buf_clear(out);
    buf_u8(out, (uint8_t)verb);
    buf_varint(out, order->job_id);
    buf_varint(out, order->piece_no);
    buf_varint(out, order->position);
    buf_varint(out, order->work.kind);
    buf_varint(out, order->work.table.v);
    buf_varint(out, order->work.index.v);
}

static void
decode_order(struct reader *in, struct work_order *order)
{
    order->job_id = read_varint(in);
    order->piece_no = read_varint(in);
    order->position = read_varint(in);
    order->work.kind = (enum work_kind)(uint8_t)read_varint(in);
    order->work.table.v = (uint32_t)read_varint(in);
    order->work.index.v = (uint32_t)read_varint(in);
}

static void
send_report(struct jobs *jobs, struct peer_caller caller, const struct work_report *report)
{
    struct buf out = BUF_EMPTY;
    buf_u8(&out, (uint8_t)report->state);
    buf_varint(&out, (uint64_t)(report->share * 1000));
    buf_varint(&out, report->result.versions);
    buf_varint(&out, report->result.entries);
    buf_varint(&out, report->result.position);
    buf_u8(&out, report->result.keeps_space);
    buf_append(&out, report->message, strlen(report->message) + 1);
    buf_varint(&out, report->result.moved);
    buf_u8(&out, report->result.is_skipped);
    peer_reply(jobs->services, caller, buf_slice(&out));
    buf_deinit(&out);
}

static bool
decode_report(struct slice bytes, struct work_report *report)
{
    struct reader in = reader_make(bytes);
    report->state = (enum work_state)read_u8(&in);
    report->share = (double)read_varint(&in) / 1000;
    report->result.versions = read_varint(&in);
    report->result.entries = read_varint(&in);
    report->result.position = read_varint(&in);
    report->result.keeps_space = read_u8(&in) != 0;
    const char *message = read_cstring(&in);
    job__copy_text(report->message, message == NULL ? "" : message);
    report->result.moved = reader_left(&in) > 0 ? read_varint(&in) : 0;
    report->result.is_skipped = reader_left(&in) > 0 && read_u8(&in) != 0;
    return !in.failed && report->state <= WORK_FAILED;
}

/* ---- the job's node ---- */

/* STATUS_TIMEOUT: no usable answer came. */
static enum status
ask(struct jobs *jobs, uint64_t member_id, enum verb verb, const struct work_order *order,
    struct waiter *waiter, struct work_report *report_out, struct diag *diag)
{
    struct buf body = BUF_EMPTY, reply = BUF_EMPTY;
    encode_order(verb, order, &body);
    const struct peer_call call = {PEER_CALL_WORK, buf_slice(&body), waiter,
                                   verb == VERB_RUN ? RUN_ANSWER_MS : 0};
    enum status status = peer_call(jobs->services, member_id, &call, &reply, diag);
    if (status == STATUS_OK && !decode_report(buf_slice(&reply), report_out)) {
        status = STATUS_TIMEOUT;
    }
    buf_deinit(&body);
    buf_deinit(&reply);
    return status;
}

enum presence { PRESENCE_REACHED, PRESENCE_AWAY, PRESENCE_REMOVED };

static enum presence
presence_of(struct jobs *jobs, uint64_t member_id)
{
    struct cluster_state state;
    cluster_state(jobs->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.members[i].member.id == member_id) {
            return member_is_reached(&state.members[i],
                                     clock_monotonic_ns(jobs->services->env.clock))
                       ? PRESENCE_REACHED
                       : PRESENCE_AWAY;
        }
    }
    return PRESENCE_REMOVED;
}

static void
tell_stop(struct jobs *jobs, const struct work_order *order)
{
    struct buf body = BUF_EMPTY;
    encode_order(VERB_STOP, order, &body);
    peer_tell_all(jobs->services, PEER_CALL_WORK, buf_slice(&body));
    buf_deinit(&body);
}

enum status
workers__ask(struct jobs *jobs, uint64_t member_id, const struct work_order *order,
             const struct work_watcher *watcher, struct work_report *report_out,
             struct diag *diag)
{
    int64_t heard_ns = clock_monotonic_ns(jobs->services->env.clock);
    enum status status = STATUS_TIMEOUT;
    for (unsigned turn = 0;
         (status == STATUS_OK || status == STATUS_TIMEOUT) &&
         presence_of(jobs, member_id) == PRESENCE_REACHED &&
         clock_monotonic_ns(jobs->services->env.clock) - heard_ns < SILENCE_NS;
         turn++) {
        status = ask(jobs, member_id, turn % 2 == 0 ? VERB_RUN : VERB_LOOK, order,
                     watcher->waiter, report_out, diag);
        if (status == STATUS_OK && report_out->state >= WORK_DONE) {
            return STATUS_OK;
        }
        if (status == STATUS_OK) {
            heard_ns = clock_monotonic_ns(jobs->services->env.clock);
            watcher->watch(watcher->arg, report_out);
        }
    }
    tell_stop(jobs, order);
    *report_out = (struct work_report){.state = WORK_FAILED};
    job__copy_text(report_out->message,
                   presence_of(jobs, member_id) == PRESENCE_REMOVED
                       ? "was removed or resynced meanwhile"
                   : !work_has(order->work.kind, ON_OWN_PAGES)
                       ? "did not answer, and follows when it is back"
                       : "did not answer; repeat the statement when it is back");
    return status == STATUS_TIMEOUT ? STATUS_OK : status;
}

/* ---- a worker's thread ---- */

/* For as long as this node gets on with the log. */
static enum status
catch_up(struct job_worker *worker, uint64_t position, struct diag *diag)
{
    struct jobs *jobs = worker->jobs;
    uint64_t before;
    enum status status;
    do {
        before = store_applied_index(jobs->services->store);
        diag_clear(diag);
        status =
            log_waits_await(jobs->services->log_waits, position, &worker->waiter,
                            clock_monotonic_ns(jobs->services->env.clock) + STALL_NS, diag);
    } while (status != STATUS_OK && !waiter_cancelled(&worker->waiter) &&
             store_applied_index(jobs->services->store) > before);
    return status;
}

/* Heavy work may hold its worker for an hour, while another node has the turn. That on the
 * node's own pages and that which awaits a task have a share of the workers each, so that they
 * keep neither each other nor light work out. False: the share is taken. */
static bool
is_within_share(struct job_worker *worker, struct work work)
{
    struct jobs *jobs = worker->jobs;
    if (work__is_light(worker->jobs->services->store, work)) {
        return true;
    }
    unsigned count = 0;
    mutex_lock(&jobs->mu);
    for (unsigned i = 0; i < WORKERS_MAX; i++) {
        const struct job_worker *other = &jobs->workers[i];
        count += other->may_wait_long && work_has(other->order.work.kind, ON_OWN_PAGES) ==
                                             work_has(work.kind, ON_OWN_PAGES);
    }
    worker->may_wait_long = count < SHARE_WORKERS_MAX;
    mutex_unlock(&jobs->mu);
    return count < SHARE_WORKERS_MAX;
}

/* Without a reply the job's node sends the order again. */
static void
forget_order(struct job_worker *worker)
{
    mutex_lock(&worker->jobs->mu);
    worker->order = (struct work_order){0};
    worker->report.state = WORK_UNKNOWN;
    worker->asked_ns = 0;
    mutex_unlock(&worker->jobs->mu);
}

static void
carry_out(struct job_worker *worker, struct work_order order)
{
    struct jobs *jobs = worker->jobs;
    struct work_report report = {.state = WORK_DONE, .share = 1};
    struct diag diag = {0};
    struct job *job = job__start_work(jobs, JOB_OF_OTHER, "", "", &worker->waiter, order.work);
    mutex_lock(&jobs->mu);
    worker->job = job;
    mutex_unlock(&jobs->mu);
    enum status status = catch_up(worker, order.position, &diag);
    bool is_put_off = status == STATUS_OK && !is_within_share(worker, order.work);
    if (status == STATUS_OK && !is_put_off) {
        status = work__run(job, order.work, &report.result, &diag);
    }
    if (status != STATUS_OK) {
        report.state = WORK_FAILED;
        job__copy_text(report.message, waiter_cancelled(&worker->waiter)
                                           ? "was stopped before it had finished"
                                       : diag.message[0] != '\0' ? diag.message
                                                                 : "failed");
    }
    mutex_lock(&jobs->mu);
    worker->job = NULL;
    worker->may_wait_long = false;
    mutex_unlock(&jobs->mu);
    job__finish(job, NULL);
    if (is_put_off) {
        forget_order(worker);
        return;
    }
    mutex_lock(&jobs->mu);
    worker->report = report;
    struct peer_caller caller = worker->caller;
    mutex_unlock(&jobs->mu);
    send_report(jobs, caller, &report);
}

static void
worker_run(void *arg)
{
    struct job_worker *worker = arg;
    struct jobs *jobs = worker->jobs;
    mutex_lock(&jobs->mu);
    while (!jobs->stopping) {
        if (worker->report.state == WORK_RUNS) {
            struct work_order order = worker->order;
            mutex_unlock(&jobs->mu);
            carry_out(worker, order);
            mutex_lock(&jobs->mu);
        } else {
            cond_wait(&jobs->has_order, &jobs->mu);
        }
    }
    mutex_unlock(&jobs->mu);
}

/* ---- the cluster loop; under jobs.mu ---- */

static struct job_worker *
find_worker(struct jobs *jobs, const struct work_order *order)
{
    for (unsigned i = 0; i < WORKERS_MAX; i++) {
        struct job_worker *worker = &jobs->workers[i];
        if (worker->is_started && worker->order.job_id == order->job_id &&
            worker->order.piece_no == order->piece_no) {
            return worker;
        }
    }
    return NULL;
}

/* A worker keeps its result for a while, in case the job's node has missed the reply. */
static bool
is_free(const struct job_worker *worker, const struct work_order *order, int64_t now_ns)
{
    return worker->report.state != WORK_RUNS &&
           (worker->order.job_id == order->job_id || now_ns - worker->asked_ns > JOB_SECOND_NS);
}

/* NULL: all are busy, and the job's node will ask again. */
static struct job_worker *
choose_worker(struct jobs *jobs, const struct work_order *order)
{
    struct job_worker *idle = NULL;
    for (unsigned i = 0; i < WORKERS_MAX; i++) {
        struct job_worker *worker = &jobs->workers[i];
        if (!worker->is_started ||
            is_free(worker, order, clock_monotonic_ns(jobs->services->env.clock))) {
            return worker;
        }
        bool is_older = idle == NULL || worker->asked_ns < idle->asked_ns;
        idle = worker->report.state != WORK_RUNS && is_older ? worker : idle;
    }
    return idle;
}

static struct job_worker *
assign(struct jobs *jobs, const struct work_order *order)
{
    struct job_worker *worker = jobs->stopping ? NULL : choose_worker(jobs, order);
    if (worker != NULL && !worker->is_started) {
        worker->jobs = jobs;
        waiter_init(&worker->waiter);
        worker->is_started = thread_start(&worker->thread, THREAD_BACKGROUND, "maintenance",
                                          worker_run, worker, &(struct diag){0}) == STATUS_OK;
        if (!worker->is_started) {
            waiter_deinit(&worker->waiter);
            return NULL;
        }
    }
    if (worker != NULL) {
        worker->order = *order;
        worker->report = (struct work_report){.state = WORK_RUNS};
        waiter_reset_cancel(&worker->waiter);
        cond_broadcast(&jobs->has_order);
    }
    return worker;
}

void
workers_answer(struct jobs *jobs, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    enum verb verb = (enum verb)read_u8(&in);
    struct work_order order;
    struct work_report report = {.state = WORK_UNKNOWN};
    decode_order(&in, &order);
    if (in.failed) {
        return;
    }
    mutex_lock(&jobs->mu);
    struct job_worker *worker = find_worker(jobs, &order);
    if (worker == NULL && verb == VERB_RUN) {
        worker = assign(jobs, &order);
    }
    if (worker != NULL) {
        worker->asked_ns = clock_monotonic_ns(jobs->services->env.clock);
        worker->caller = verb == VERB_RUN ? caller : worker->caller;
        report = worker->report;
        if (worker->job != NULL) {
            report.share = job__work_share(worker->job);
            const char *own = worker->job->parts[0].message;
            job__copy_text(report.message,
                           own[0] != '\0' ? own : job__doer(worker->job)->parts[0].message);
        }
    }
    /* Also for an order without a worker: those that hang in the disk never become free. */
    bool gives_up = report.state < WORK_DONE && cluster_pages_hang(jobs->services->cluster) &&
                    verb == VERB_LOOK;
    if (gives_up) {
        report.state = WORK_FAILED;
        job__copy_text(report.message,
                       !work_has(order.work.kind, ON_OWN_PAGES)
                           ? "has a disk that hangs, and follows when it works again"
                           : "has a disk that hangs; repeat the statement when it works again");
    }
    if (worker != NULL && (verb == VERB_STOP || gives_up)) {
        waiter_cancel(&worker->waiter);
    }
    mutex_unlock(&jobs->mu);
    if (verb == VERB_LOOK || (verb == VERB_RUN && report.state >= WORK_DONE)) {
        send_report(jobs, caller, &report);
    }
}

/* ---- the watch task ---- */

/* A new primary's writers wait for its unique indexes. So it builds them at once, and gives up
 * what it was doing to the tables for the old primary. */
void
jobs_watch(struct jobs *jobs)
{
    int64_t now_ns = clock_monotonic_ns(jobs->services->env.clock);
    bool is_primary = role_is_primary(jobs->services->role);
    mutex_lock(&jobs->mu);
    bool must_build = is_primary && turn__is_held_by(jobs, TURN_FILL);
    for (unsigned i = 0; i < WORKERS_MAX; i++) {
        struct job_worker *worker = &jobs->workers[i];
        if (worker->report.state == WORK_RUNS &&
            (now_ns - worker->asked_ns > LEASE_NS ||
             (must_build && work_has(worker->order.work.kind, BLOCKS_INDEX_BUILDS)))) {
            waiter_cancel(&worker->waiter);
        }
    }
    mutex_unlock(&jobs->mu);
}

void
workers__stop(struct jobs *jobs)
{
    bool started[WORKERS_MAX];
    mutex_lock(&jobs->mu);
    jobs->stopping = true;
    cond_broadcast(&jobs->has_order);
    for (unsigned i = 0; i < WORKERS_MAX; i++) {
        started[i] = jobs->workers[i].is_started;
        jobs->workers[i].is_started = false;
    }
    mutex_unlock(&jobs->mu);
    for (unsigned i = 0; i < WORKERS_MAX; i++) {
        if (started[i]) {
            waiter_cancel_for(&jobs->workers[i].waiter, CANCEL_SHUTDOWN);
            thread_join(&jobs->workers[i].thread);
            mutex_lock(&jobs->mu);
            jobs->workers[i].report.state = WORK_UNKNOWN;
            mutex_unlock(&jobs->mu);
            waiter_deinit(&jobs->workers[i].waiter);
        }
    }
}
