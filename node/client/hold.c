/* hold.c: see hold.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/hold.h"
#include "base/release.h"
#include "base/thread.h"
#include "node/background/jobs.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/router/relay.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"
#include "storage/page/pages_versions.h"
#include "storage/txn/locks/locks.h"

#include <stdatomic.h>

#define DRAIN_POLL_US 1000
#define SEAL_POLL_NS (INT64_C(1000) * DRAIN_POLL_US)
/* A short read is waited for, because its unit may go on with a write. */
#define SHORT_READ_NS (INT64_C(20) * 1000 * 1000)
/* So is a young block that has only read and cannot move. If it writes after the change, it is
 * replayed, and fails if its rows have changed. */
#define GRACE_NS (INT64_C(40) * 1000 * 1000)
#define YOUNG_NS (INT64_C(1000) * 1000 * 1000)
#define NOBODY_IS_YOUNG INT64_MAX
/* A client with one long statement after another must leave a restart its chance. */
#define PAUSE_AFTER_LONG_WORK_NS (INT64_C(5000) * 1000 * 1000)
#define IMAGE_SECONDS 2
#define MOVES_SINCE RELEASE_NUMBER(0, 6, 1)

bool
sessions_may_move(const struct services *services)
{
    return pages_versions(store_pages(services->store)).cluster >= MOVES_SINCE;
}

static int64_t
now_ns(const struct client *client)
{
    return clock_monotonic_ns(client->services->env.clock);
}

static bool
waits_for_handover(const struct client *client)
{
    enum handover_stage stage = atomic_load(&client->frontend->hold.stage);
    bool pauses = stage == HANDOVER_DRAINS ||
                  (stage == HANDOVER_WAITS && now_ns(client) < client->pause_end_ns);
    return stage == HANDOVER_FROZEN ||
           (pauses && atomic_load(&client->hold_state) == HOLD_AT_REST);
}

/* It looks again after it has said so, as below. The first look keeps a frozen client from
 * ever seeming to be under way. */
static bool
begins_unit(struct client *client)
{
    if (waits_for_handover(client)) {
        return false;
    }
    atomic_store(&client->unit_state, UNIT_UNDER_WAY);
    return !waits_for_handover(client);
}

bool
hold_keeps_for_router(const struct client *client)
{
    return client->keeps_told || client->lock_stamp_told != 0;
}

/* Other sessions of routers end in place of their next transaction. This one would lose what it
 * has before the restart has saved that. */
static bool
waits_for_router_handover(const struct client *client)
{
    struct hold *hold = &client->frontend->hold;
    return atomic_load(&hold->stage) != HANDOVER_NONE && hold_keeps_for_router(client) &&
           role_is_primary(client->services->role);
}

static bool
has_grace(const struct client *client)
{
    return atomic_load(&client->stays_since_ns) >
           atomic_load(&client->frontend->hold.young_since_ns);
}

static bool
admits(struct client *client)
{
    struct hold *hold = &client->frontend->hold;
    enum unit_state unit_state = atomic_load(&client->unit_state);
    if (unit_state == UNIT_BETWEEN && !begins_unit(client)) {
        return false;
    }
    if (atomic_load(&client->work_since_ns) == 0) {
        atomic_store_explicit(&client->work_since_ns, MAX(now_ns(client), 1),
                              memory_order_release);
    }
    enum hold_state before = atomic_load(&client->hold_state);
    if (before == HOLD_ACTIVE) {
        return true;
    }
    /* Said before looking: a drain sets its flag before it looks at the clients. */
    atomic_store(&client->hold_state, HOLD_ACTIVE);
    bool ends = before == HOLD_AT_REST && atomic_load(&hold->stops) &&
                (unit_state == UNIT_NOT_KEPT || atomic_load(&hold->stage) == HANDOVER_NONE);
    if (!ends && !(atomic_load(&hold->held) &&
                   (before == HOLD_AT_REST ||
                    (sessions_may_move(client->services) && !has_grace(client))))) {
        return true;
    }
    atomic_store(&client->hold_state, before);
    if (ends && !waits_for_router_handover(client)) {
        struct diag diag = {0};
        waiter_cancel_for(&client->waiter, CANCEL_SHUTDOWN);
        STATUS_IGNORED(waiter_report_cancel(&client->waiter, &diag));
        client_fail(client, "FATAL", &diag);
    }
    return false;
}

/* A cancel request from before the message is not meant for it. */
bool
hold_admits(struct client *client)
{
    const bool was_held = client->is_held;
    client->is_held = !admits(client);
    if (UNLIKELY(client->is_held && !was_held)) {
        UNUSED(waiter_catch_cancel(&client->waiter));
    }
    return !client->is_held;
}

bool
hold_admits_own_work(struct client *client)
{
    return !atomic_load(&client->frontend->hold.stops) && admits(client);
}

/* False: the primary has changed, or the wait was cancelled. */
static bool
wait_a_moment(struct client *client)
{
    waiter_arm(&client->waiter);
    const enum status status = waiter_wait(&client->waiter, now_ns(client) + SEAL_POLL_NS);
    return (status == STATUS_OK || status == STATUS_TIMEOUT) &&
           store_writer_term(client->services->store) != 0;
}

/* Said before looking, as in admits(). */
void
hold_pause_script(struct client *client)
{
    bool goes_on_waiting = true;
    while (goes_on_waiting && atomic_load(&client->frontend->hold.held)) {
        atomic_store(&client->hold_state, HOLD_PAUSED);
        do {
            goes_on_waiting = wait_a_moment(client);
        } while (goes_on_waiting && atomic_load(&client->frontend->hold.held));
        atomic_store(&client->hold_state, HOLD_ACTIVE);
    }
}

/* Said before looking: the drain seals before its last look. So either the drain waits for
 * this unit, or the unit waits for the end of the switchover while it can still run anew. */
bool
hold_admits_part(struct client *client)
{
    while (!atomic_exchange(&client->is_behind_commit, true) &&
           atomic_load(&client->frontend->hold.is_sealed)) {
        atomic_store(&client->is_behind_commit, false);
        if (!wait_a_moment(client)) {
            return false;
        }
    }
    return true;
}

void
hold_keep_cancel(struct client *client)
{
    if (waiter_catch_cancel(&client->waiter) == CANCEL_USER) {
        waiter_owe_cancel(&client->waiter, CANCEL_USER);
    }
}

void
hold_pay_cancel(struct client *client)
{
    if (!client->is_held && !replay_runs(client)) {
        waiter_pay_cancel(&client->waiter);
    }
}

bool
hold_hands_cancel_on(struct client *client)
{
    if (replay_runs(client)) {
        return false;
    }
    const enum cancel_reason reason = waiter_forgive_cancel(&client->waiter);
    const bool is_handed_on = reason == CANCEL_USER && sessions_may_move(client->services);
    if (UNLIKELY(reason != CANCEL_NONE) && !is_handed_on) {
        waiter_owe_cancel(&client->waiter, reason);
    }
    return is_handed_on;
}

/* A replay would give a reader later snapshots, and its client expects no 40001. A block on
 * another node goes on with its link. */
static bool
would_lose_block(struct client *client)
{
    if (sql_txn_status(client->session) != SQL_TXN_BLOCK) {
        return false;
    }
    if (sql_has_read(client->session) && relay_block_stays(client)) {
        return true;
    }
    return replay_may_save(client) ? sql_has_read_only_snapshot(client->session)
                                   : !sql_block_may_move(client->session);
}

static void
note_unit_end(struct client *client)
{
    int64_t since_ns = atomic_load(&client->work_since_ns);
    if (!client->is_held) {
        UNUSED(waiter_forgive_cancel(&client->waiter));
    }
    client->restart_took_block = client->restart_took_block && !client_is_at_rest(client);
    if (since_ns != 0 && !would_lose_block(client)) {
        if (atomic_load(&client->frontend->hold.stage) != HANDOVER_NONE &&
            now_ns(client) - since_ns >= LONG_WORK_NS) {
            client->pause_end_ns = now_ns(client) + PAUSE_AFTER_LONG_WORK_NS;
        }
        atomic_store_explicit(&client->work_since_ns, 0, memory_order_release);
    }
    if (atomic_load(&client->unit_state) == UNIT_UNDER_WAY) {
        atomic_store_explicit(&client->keeps_here, sql_session_keeps(client->session),
                              memory_order_release);
        atomic_store_explicit(&client->unit_state, UNIT_BETWEEN, memory_order_release);
    }
}

static void
note_pause(struct client *client, enum hold_state state)
{
    const bool may_write = state == HOLD_PAUSED &&
                           (relay_block_stays(client) || relay_part_stays(client)) &&
                           !sql_block_may_stay(client->session);
    if (may_write != (atomic_load(&client->stays_since_ns) != 0)) {
        atomic_store(&client->stays_since_ns, may_write ? MAX(now_ns(client), 1) : 0);
    }
    atomic_store(&client->hold_state, state);
}

/* A Flush or Sync behind a COMMIT is not held, because its client waits for that answer. */
static bool
begins_rest(const struct client *client)
{
    const char next = client_next_type(client);
    return client->rest.is_at_start && (next == 'P' || next == 'B');
}

/* The Flush of a router belongs to the messages behind it. */
bool
hold_drops_message(struct client *client, char type, size_t size)
{
    const bool is_void =
        (type == 'd' || type == 'c' || type == 'f' || (type == 'H' && !client->is_relayed)) &&
        client->state == CLIENT_IDLE && !client->holds_answers && client->in_decoded == 0 &&
        client->in_rewound == 0 && relay_is_between_units(client) && !replay_runs(client);
    client->in_used += is_void ? size : 0;
    return is_void;
}

void
hold_note_step(struct client *client)
{
    if (client->state == CLIENT_IDLE && client->in_decoded == 0 &&
        relay_is_between_units(client) && !replay_runs(client)) {
        note_unit_end(client);
    }
    if (atomic_load(&client->hold_state) != HOLD_ACTIVE || client->state != CLIENT_IDLE) {
        return;
    }
    /* A drain may have passed over a long read, and the rest of its unit must not write now. A
     * router repeats the whole unit instead. */
    bool is_at_pause = client->at_unit_end || relay_in_block(client) ||
                       (client->at_flush && relay_block_stays(client)) ||
                       (!client->is_relayed && atomic_load(&client->frontend->hold.held));
    if (client_is_at_rest(client)) {
        note_pause(client, HOLD_AT_REST);
    } else if ((is_at_pause && relay_may_pause(client)) || relay_part_stays(client) ||
               begins_rest(client)) {
        note_pause(client, HOLD_PAUSED);
    }
}

void
hold_close(struct frontend *frontend)
{
    const int64_t start_ns = clock_monotonic_ns(frontend->services->env.clock);
    atomic_store(&frontend->hold.young_since_ns, MAX(start_ns - YOUNG_NS, 0));
    atomic_store(&frontend->hold.held, true);
}

static bool
owes_router_image(const struct client *client)
{
    return client->keeps_told && hold_owes_image(client);
}

/* Posted to each lane: every client looks at its input again. One that is busy on another
 * thread may have met the hold just before, so it looks when it has returned. */
static void
wake_clients(void *arg)
{
    struct lane *lane = arg;
    LIST_EACH(link, &lane->clients)
    {
        struct client *client = LIST_ITEM(link, struct client, link);
        if (client->busy) {
            client->missed_release = true;
            if (hold_waits_no_longer(client) && owes_router_image(client)) {
                interrupt_unit(client);
            }
        } else if (client->in.size > client->in_used) {
            lane_make_ready(lane, client);
        } else {
            client_heed_notifications(client); /* relay_must_pack() */
        }
    }
}

void
hold_lane_init(struct lane *lane)
{
    loop_call_init(&lane->wake_call, wake_clients, lane);
}

void
hold_release(struct frontend *frontend)
{
    atomic_store(&frontend->hold.is_sealed, false);
    atomic_store(&frontend->hold.held, false);
    hold_wake_clients(frontend);
}

void
hold_wake_clients(struct frontend *frontend)
{
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        loop_post(frontend->lanes[i].loop, &frontend->lanes[i].wake_call);
    }
}

static bool
is_in_transaction(const struct client *client)
{
    return atomic_load(&client->hold_state) != HOLD_AT_REST;
}

bool
hold_owes_image(const struct client *client)
{
    return (client->keeps_told || client->keeps_here) &&
           (!role_is_primary(client->services->role) ||
            atomic_load(&client->frontend->hold.packs)) &&
           sessions_may_move(client->services);
}

bool
hold_waits_no_longer(const struct client *client)
{
    return atomic_load(&client->frontend->hold.interrupts);
}

bool
hold_ends_block(const struct client *client)
{
    return hold_waits_no_longer(client) && atomic_load(&client->unit_state) == UNIT_BETWEEN &&
           client->state == CLIENT_IDLE;
}

static bool
delays_stop(const struct client *client)
{
    return owes_router_image(client) ||
           (is_in_transaction(client) && !hold_waits_no_longer(client));
}

static bool
is_active(const struct client *client)
{
    return (atomic_load(&client->hold_state) == HOLD_ACTIVE &&
            !atomic_load(&client->runs_elsewhere)) ||
           has_grace(client);
}

static bool
has_committed_part(const struct client *client)
{
    return is_active(client) && atomic_load(&client->is_behind_commit) &&
           !sql_reads_to_end(client->session);
}

/* Who waits for an advisory lock does so in vain, unless the holder is waited for anyway. */
static bool
would_be_harmed(const struct client *client)
{
    return has_grace(client) || has_committed_part(client) ||
           (is_active(client) && !sql_only_reads_or_waits(client->session));
}

/* The waiters of sessions, as pointers that are only compared. */
struct lock_parties {
    struct buf sleepers; /* the drain waits for them, and they could run again */
    struct buf passed;   /* it does not wait for their open transactions */
    bool awaits_passed;
};

static void
sort_party(void *parties_io, const struct client *client)
{
    struct lock_parties *parties = parties_io;
    const struct waiter *waiter = &client->waiter;
    if (!would_be_harmed(client)) {
        buf_append(&parties->passed, &waiter, is_in_transaction(client) ? sizeof(void *) : 0);
    } else if (atomic_load(&waiter->sleeps) && !has_committed_part(client)) {
        buf_append(&parties->sleepers, &waiter, sizeof(void *));
    }
}

static void
note_awaited(void *parties_io, const struct waiter *awaited)
{
    struct lock_parties *parties = parties_io;
    const struct waiter *const *passed = (const void *)parties->passed.data;
    for (size_t i = 0; i < parties->passed.size / sizeof(void *); i++) {
        parties->awaits_passed |= passed[i] == awaited;
    }
}

/* Are there `count` writers that wait for the lock of a reader, as an ALTER TABLE may? That
 * reader is held or not waited for, so waiting for them would be in vain. */
static bool
wait_for_readers(struct frontend *frontend, unsigned count)
{
    struct lock_parties parties = {BUF_EMPTY, BUF_EMPTY, false};
    clients_each(&frontend->clients, sort_party, &parties);
    const struct waiter *const *sleepers = (const void *)parties.sleepers.data;
    size_t left = parties.passed.size == 0 ? 0 : parties.sleepers.size / sizeof(void *);
    while (count > 0 && left >= count) {
        parties.awaits_passed = false;
        locks_visit_awaited(frontend->services->store, sleepers[--left], note_awaited,
                            &parties);
        count -= parties.awaits_passed;
    }
    buf_deinit(&parties.sleepers);
    buf_deinit(&parties.passed);
    return count == 0;
}

enum drain_kind { DRAIN_FOR_STOP, DRAIN_FOR_SWITCHOVER, DRAIN_EVERY_WRITER };

/* The sessions are counted first, so that one that leaves its job meanwhile hides no other. */
static bool
is_drained(struct frontend *frontend, enum drain_kind kind, int64_t waited_ns)
{
    const bool is_for_stop = kind == DRAIN_FOR_STOP;
    bool (*counts)(const struct client *) = would_be_harmed;
    if (is_for_stop || !sessions_may_move(frontend->services)) {
        counts = is_for_stop ? delays_stop : is_in_transaction;
    } else if (waited_ns < SHORT_READ_NS) {
        counts = is_active;
    }
    unsigned count = clients_count_if(&frontend->clients, counts);
    const unsigned in_jobs = is_for_stop ? 0 : jobs_count_waiting_sessions(frontend->jobs);
    return count <= in_jobs ||
           (kind == DRAIN_FOR_SWITCHOVER && counts == would_be_harmed &&
            waited_ns >= GRACE_NS && wait_for_readers(frontend, count - in_jobs));
}

static void
confirm_routines(struct services *services)
{
    const uint64_t term = store_writer_term(services->store);
    if (sql_ask_for_routines(services->engine, term)) {
        struct waiter waiter;
        struct diag diag = {0};
        waiter_init(&waiter);
        sql_answer_routines(services->engine, term,
                            log_waits_confirm_term(services->log_waits, &waiter, term, &diag) ==
                                STATUS_OK);
        waiter_deinit(&waiter);
    }
}

/* It looks twice, because a session that has left may have woken one that was passed over. The
 * grace ends before the last look, so that nothing is admitted behind it. */
static bool
drain(struct frontend *frontend, enum drain_kind kind, double seconds)
{
    const bool is_for_stop = kind == DRAIN_FOR_STOP;
    struct clock *clock = frontend->services->env.clock;
    int64_t start_ns = clock_monotonic_ns(clock);
    for (unsigned good_looks = 0; good_looks < 2;) {
        int64_t waited_ns = clock_monotonic_ns(clock) - start_ns;
        const bool is_late = waited_ns >= (int64_t)(seconds * 1e9);
        if (!is_for_stop && (is_late || waited_ns >= SHORT_READ_NS)) {
            confirm_routines(frontend->services);
        }
        const bool is_good = is_drained(frontend, kind, waited_ns);
        if (!is_for_stop && (is_good || is_late || waited_ns >= GRACE_NS)) {
            atomic_store(&frontend->hold.young_since_ns, NOBODY_IS_YOUNG);
        }
        atomic_store(&frontend->hold.is_sealed, is_good && !is_for_stop);
        if (is_good) {
            good_looks++;
            continue;
        }
        if (is_late) {
            return is_drained(frontend, kind, INT64_MAX);
        }
        good_looks = 0;
        jobs_end_waits(frontend->jobs);
        thread_sleep_us(DRAIN_POLL_US);
    }
    return true;
}

bool
hold_drain(struct frontend *frontend, double seconds, bool spares_writers)
{
    return drain(frontend, spares_writers ? DRAIN_EVERY_WRITER : DRAIN_FOR_SWITCHOVER, seconds);
}

static void
await_none(struct frontend *frontend, bool (*counts)(const struct client *), int64_t limit_ns)
{
    struct clock *clock = frontend->services->env.clock;
    const int64_t end_ns = clock_monotonic_ns(clock) + limit_ns;
    while (clients_count_if(&frontend->clients, counts) >
               jobs_count_waiting_sessions(frontend->jobs) &&
           clock_monotonic_ns(clock) < end_ns) {
        thread_sleep_us(DRAIN_POLL_US);
    }
}

void
hold_await_late_writers(struct frontend *frontend)
{
    await_none(frontend, would_be_harmed, GRACE_NS);
}

void
hold_await_partial_commits(struct frontend *frontend, double seconds)
{
    await_none(frontend, has_committed_part, (int64_t)(seconds * 1e9));
}

bool
hold_drain_for_stop(struct frontend *frontend, double seconds)
{
    atomic_store(&frontend->hold.stops, true);
    handover_thaw(frontend); /* the stop may have overtaken a restart */
    if (drain(frontend, DRAIN_FOR_STOP, seconds)) {
        return true;
    }
    /* A reader that has stayed here has kept its session from sending the image. */
    atomic_store(&frontend->hold.interrupts, true);
    hold_wake_clients(frontend);
    UNUSED(drain(frontend, DRAIN_FOR_STOP, IMAGE_SECONDS));
    return false;
}

bool
hold_has_active_sessions(struct frontend *frontend)
{
    return clients_count_if(&frontend->clients, is_in_transaction) > 0;
}
