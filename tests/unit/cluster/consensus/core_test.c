/* core_test.c: when a member stands for election, when it lets its leader lead, and what a
 * leader does about members that answer late.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/durable_file.h"
#include "base/thread.h"
#include "base/vfs.h"
#include "base/worker.h"
#include "cluster/consensus/core.h"
#include "tests/lib/sim_vfs.h"

// clang-format off
#include <stdarg.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
// clang-format on
#include <raft.h>
#include <stdio.h>
#include <stdlib.h>

#define ELECTION_TIMEOUT_MS 10000
#define HEARTBEAT_MS 40
#define NS_PER_MS 1000000
#define SELF 1
#define LEADER 2   /* where SELF follows; else just the third member */
#define FOLLOWER 3 /* where SELF leads */

struct hand_clock {
    struct clock base;
    _Atomic(int64_t) stopped_ns; /* 0 while it runs; the log's writer reads it, too */
};

/* The first of three founders; the test is the other two. */
struct fixture {
    struct sim_vfs *sim;
    struct env env;
    struct membership membership;
    struct wal *wal;
    struct loop *loop;
    struct core *core;
    struct hand_clock clock;
    unsigned vote_requests, vote_requests_ever;
    struct peer_message vote_request; /* the last one */
    unsigned appends, entries;        /* that were sent to FOLLOWER */
    unsigned results, votes;
    uint64_t confirmed_index; /* by the last result that was no refusal */
    bool is_cut_off;
};

static void
on_send(void *arg, uint64_t to_id, const struct peer_message *message)
{
    struct fixture *f = arg;
    if (message->kind == PEER_VOTE) {
        f->vote_requests++;
        f->vote_requests_ever++;
        f->vote_request = *message;
    }
    if (message->kind == PEER_APPEND && to_id == FOLLOWER) {
        f->appends++;
        f->entries += message->entry_count;
    }
    f->votes += message->kind == PEER_VOTE_RESULT && message->granted;
    f->results += message->kind == PEER_APPEND_RESULT;
    if (message->kind == PEER_APPEND_RESULT && message->rejected == 0) {
        f->confirmed_index = message->last_index;
    }
}

static bool
reaches(void *arg, uint64_t id)
{
    const struct fixture *f = arg;
    UNUSED(id);
    return !f->is_cut_off;
}

static bool
never(void *arg, uint64_t id)
{
    UNUSED(arg);
    UNUSED(id);
    return false;
}

static void
ignore(void *arg)
{
    UNUSED(arg);
}

static void
ignore_index(void *arg, uint64_t index)
{
    UNUSED(arg);
    UNUSED(index);
}

static enum status
ignore_agreed(void *arg, uint64_t index, struct diag *diag)
{
    UNUSED(arg);
    UNUSED(index);
    UNUSED(diag);
    return STATUS_OK;
}

static void
on_failure(void *arg, const struct diag *diag)
{
    UNUSED(arg);
    fail_msg("%s", diag->message);
}

static int64_t
hand_clock_ns(struct clock *clock)
{
    int64_t stopped_ns = CONTAINER_OF(clock, struct hand_clock, base)->stopped_ns;
    return stopped_ns != 0 ? stopped_ns : clock_monotonic_ns(clock_system());
}

static void
found(struct fixture *f)
{
    struct diag diag = {0};
    struct buf bytes = BUF_EMPTY;
    struct members *members = &f->membership.members;
    for (unsigned i = 0; i < 3; i++) {
        struct member *member = &members->list[members->count++];
        *member = (struct member){
            .id = i + 1, .host = "127.0.0.1", .peer_port = (uint16_t)(1000 + i), .voter = true};
        snprintf(member->name, sizeof(member->name), "n%u", i + 1);
    }
    f->membership.index = f->membership.cluster_id = 1;
    assert_int_equal(
        hard_state_write(f->env.vfs, "raft", &(struct hard_state){.term = 1}, &diag),
        STATUS_OK);
    core_encode_members(members, &bytes);
    wal_append(f->wal, wal_item_take(CORE_CHANGE, 1, &bytes));
    assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
}

static struct fixture *
fixture_promising(int64_t election_timeout_ms, int64_t promise_ms)
{
    static const struct core_ops ops = {.send = on_send,
                                        .reaches = reaches,
                                        .is_crowded = never,
                                        .changed = ignore,
                                        .members = ignore,
                                        .members_agreed = ignore_agreed,
                                        .committed = ignore_index,
                                        .left_behind = ignore_index,
                                        .has_last_copy = ignore_index,
                                        .failed = on_failure};
    struct diag diag = {0};
    struct fixture *f = calloc(1, sizeof(*f));
    assert_non_null(f);
    f->sim = sim_vfs_new(1);
    f->clock.base = *clock_system();
    f->clock.base.monotonic_ns = hand_clock_ns;
    f->env = (struct env){
        .vfs = sim_vfs_base(f->sim), .clock = &f->clock.base, .workers = workers_system()};
    assert_int_equal(vfs_make_dir(f->env.vfs, "raft", &diag), STATUS_OK);
    assert_int_equal(vfs_make_dir(f->env.vfs, "wal", &diag), STATUS_OK);
    struct wal_options wal_options = {.env = &f->env,
                                      .dir = "wal",
                                      .mark_dir = "raft",
                                      .segment_bytes = WAL_SEGMENT_BYTES_MIN,
                                      .first_index = 1,
                                      .marked_type = CORE_CHANGE,
                                      .on_durable = ignore,
                                      .on_damage = on_failure,
                                      .arg = f};
    assert_int_equal(wal_open(&wal_options, &f->wal, &diag), STATUS_OK);
    found(f);
    assert_int_equal(wal_start(f->wal, &diag), STATUS_OK);
    assert_int_equal(loop_new_system(&f->loop, &diag), STATUS_OK);
    struct core_options options = {.env = &f->env,
                                   .loop = f->loop,
                                   .wal = f->wal,
                                   .state_dir = "raft",
                                   .id = SELF,
                                   .election_timeout_ms = election_timeout_ms,
                                   .heartbeat_ms = HEARTBEAT_MS,
                                   .promise_ms = promise_ms,
                                   .membership = &f->membership,
                                   .ops = &ops,
                                   .arg = f};
    assert_int_equal(core_new(&options, &f->core, &diag), STATUS_OK);
    assert_int_equal(core_start(f->core, &diag), STATUS_OK);
    return f;
}

static struct fixture *
fixture_new(int64_t election_timeout_ms)
{
    return fixture_promising(election_timeout_ms, 0);
}

static void
fixture_delete(struct fixture *f)
{
    wal_stop(f->wal);
    core_delete(f->core);
    loop_delete(f->loop);
    wal_close(f->wal);
    sim_vfs_delete(f->sim);
    free(f);
}

static void
stop_waiting(void *arg)
{
    *(bool *)arg = true;
}

static void
turn_for_ms(struct fixture *f, int64_t delay_ms)
{
    bool over = false;
    struct loop_timer *timer = loop_timer_new(f->loop, stop_waiting, &over);
    loop_timer_start(timer, delay_ms * NS_PER_MS);
    while (!over) {
        loop_run_once(f->loop, true);
    }
    loop_timer_delete(timer);
}

static void
hear_leader(struct fixture *f, uint64_t term)
{
    struct peer_message sign_of_life = {
        .kind = PEER_APPEND, .term = term, .prev_index = 1, .prev_term = 1, .commit_index = 1};
    core_receive(f->core, LEADER, &sign_of_life);
    assert_int_equal(core_leader_id(f->core), LEADER);
    f->vote_requests = 0;
}

/* Goal: the haste of a member that knows no leader ends with the first word of one. Method:
 * after one sign of life the leader is silent for longer than any hasty try waits, and for much
 * less than the election timeout. */
static void
core_start__hears_leader__waits_for_election_timeout(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(ELECTION_TIMEOUT_MS);
    hear_leader(f, 2);
    turn_for_ms(f, 300);
    assert_int_equal(f->vote_requests, 0);
    assert_int_equal(core_leader_id(f->core), LEADER);
    fixture_delete(f);
}

/* The same for one that has stood for election in vain, and for one whose leader's process has
 * ended. */
static void
core_candidate__hears_leader__waits_for_election_timeout(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(ELECTION_TIMEOUT_MS);
    while (f->vote_requests == 0) {
        loop_run_once(f->loop, true);
    }
    hear_leader(f, 2);
    turn_for_ms(f, 300);
    assert_int_equal(f->vote_requests, 0);
    core_member_gone(f->core, LEADER);
    hear_leader(f, 3);
    turn_for_ms(f, 300);
    assert_int_equal(f->vote_requests, 0);
    fixture_delete(f);
}

static void
deliver(void *arg)
{
    hear_leader(arg, 2);
}

/* Goal: a member that was held up reads what has come meanwhile before it takes its leader for
 * silent, each time. Method: it sleeps through its election timeout, and a sign of life waits
 * behind the timer. */
static void
core_follower__was_held_up__reads_before_it_judges(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(100);
    struct loop_call call;
    loop_call_init(&call, deliver, f);
    hear_leader(f, 2);
    for (int round = 0; round < 2; round++) {
        loop_run_once(f->loop, false); /* a new timer waits for one look at the streams */
        thread_sleep_us(400 * 1000);
        loop_post(f->loop, &call);
        loop_run_once(f->loop, false);
        assert_int_equal(f->vote_requests_ever, 0);
    }
    fixture_delete(f);
}

/* From now on the core's clock moves only by pass_ms(). */
static void
stop_clock(struct fixture *f)
{
    f->clock.stopped_ns = clock_monotonic_ns(clock_system());
}

static void
pass_ms(struct fixture *f, int64_t delay_ms)
{
    f->clock.stopped_ns += delay_ms * NS_PER_MS;
}

/* Goal: a member that was held up waits a while for its leader, but only once. Method: the
 * core's clock moves only by jumps of four election timeouts. */
static void
core_was_held_up__leader_is_silent__excuses_it_once(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(100);
    stop_clock(f);
    hear_leader(f, 2);
    for (int jump = 0; jump < 2; jump++) {
        pass_ms(f, 400);
        core_was_held_up(f->core);
        turn_for_ms(f, 300);
        loop_run_once(f->loop, true); /* a late timer lets others go first */
        assert_int_equal(f->vote_requests > 0, jump == 1);
    }
    fixture_delete(f);
}

static bool
gives_vote(struct fixture *f, bool is_handed_over)
{
    const struct peer_message request = {.kind = PEER_VOTE,
                                         .term = core_term(f->core) + 1,
                                         .last_index = 1,
                                         .last_term = 1,
                                         .disrupt = is_handed_over};
    f->votes = 0;
    core_receive(f->core, FOLLOWER, &request);
    return f->votes > 0;
}

/* Goal: a promise holds after a start and after the leader's end, but not against a hand-over.
 * Method: the promise is far longer than the test, and the core's clock jumps. */
static void
core_promise__leader_is_gone__neither_votes_nor_stands(void **state)
{
    UNUSED(state);
    const int64_t promise_ms = 1000000;
    struct fixture *f = fixture_promising(4 * promise_ms, promise_ms);
    stop_clock(f);
    assert_false(gives_vote(f, false));
    pass_ms(f, promise_ms + 1);
    hear_leader(f, 2);
    assert_int_equal(core_promise(f->core, FOLLOWER, 2), 0);
    assert_int_equal(core_promise(f->core, LEADER, 1), 0);
    assert_int_equal(core_promise(f->core, LEADER, 2), promise_ms);
    pass_ms(f, promise_ms - 1);
    core_member_gone(f->core, LEADER);
    assert_false(gives_vote(f, false));
    pass_ms(f, 1);
    turn_for_ms(f, 200);
    assert_int_equal(f->vote_requests, 0);
    assert_true(gives_vote(f, true));
    pass_ms(f, 1);
    assert_true(gives_vote(f, false));
    hear_leader(f, 9);
    pass_ms(f, 2 * promise_ms + 1);
    assert_int_equal(core_promise(f->core, LEADER, 9), 0); /* it pings, but leads no more */
    fixture_delete(f);
}

/* Goal: the leader hears of a follower whose disk is slow, also if new entries leave no pause
 * for a heartbeat. Method: nobody tells the core that entries are durable. */
static void
core_follower__entries_wait_for_the_disk__still_answers(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(ELECTION_TIMEOUT_MS);
    struct peer_entry entry = {.term = 2, .type = CORE_COMMAND, .bytes = slice_from_text("x")};
    stop_clock(f);
    hear_leader(f, 2);
    f->results = 0;
    for (uint64_t index = 1; index <= 9; index++) {
        pass_ms(f, HEARTBEAT_MS - 1);
        core_receive(f->core, LEADER,
                     &(struct peer_message){.kind = PEER_APPEND,
                                            .term = 2,
                                            .prev_index = index,
                                            .prev_term = index == 1 ? 1 : 2,
                                            .entries = &entry,
                                            .entry_count = 1});
        assert_int_equal(f->results, index / 3);
    }
    assert_int_equal(wal_last_index(f->wal), 10);
    fixture_delete(f);
}

/* Goal: a leader that takes a member for left behind learns how far it can go on, also if that
 * member has entries that are not agreed. Method: an append comes behind a gap. */
static void
core_follower__refuses_append__confirms_what_is_agreed(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(ELECTION_TIMEOUT_MS);
    struct peer_entry entry = {.term = 2, .type = CORE_COMMAND, .bytes = slice_from_text("x")};
    struct peer_message append = {.kind = PEER_APPEND,
                                  .term = 2,
                                  .prev_index = 1,
                                  .prev_term = 1,
                                  .entries = &entry,
                                  .entry_count = 1};
    hear_leader(f, 2);
    core_receive(f->core, LEADER, &append);
    f->confirmed_index = 0;
    append.prev_index = 9;
    append.prev_term = 2;
    core_receive(f->core, LEADER, &append);
    assert_int_equal(f->confirmed_index, 1);
    fixture_delete(f);
}

static void
submit(struct fixture *f)
{
    uint64_t index = 0;
    struct wal_item *item =
        wal_item_copy(CORE_COMMAND, core_term(f->core), slice_from_text("x"));
    assert_int_equal(core_submit(f->core, &item, 1, &index), STATUS_OK);
}

static void
confirm_all(struct fixture *f, uint64_t id)
{
    core_receive(f->core, id,
                 &(struct peer_message){.kind = PEER_APPEND_RESULT,
                                        .term = core_term(f->core),
                                        .last_index = wal_last_index(f->wal)});
}

/* FOLLOWER lacks the last entry. */
static void
refuse_last(struct fixture *f)
{
    uint64_t last = wal_last_index(f->wal);
    core_receive(f->core, FOLLOWER,
                 &(struct peer_message){.kind = PEER_APPEND_RESULT,
                                        .term = core_term(f->core),
                                        .rejected = last,
                                        .last_index = last - 1});
}

/* Until the leader has sent its next heartbeat, or leads no more. */
static void
pass_heartbeat(struct fixture *f)
{
    unsigned appends = f->appends;
    pass_ms(f, HEARTBEAT_MS);
    while (f->appends == appends && core_role(f->core) == CORE_LEADER) {
        loop_run_once(f->loop, true);
    }
}

/* SELF leads, on a clock that stands, and FOLLOWER has just confirmed its whole log. */
static struct fixture *
leader_new(int64_t election_timeout_ms)
{
    struct fixture *f = fixture_new(election_timeout_ms);
    while (f->vote_requests == 0) {
        loop_run_once(f->loop, true);
    }
    stop_clock(f);
    for (int round = 0; round < 2; round++) { /* the pre-vote and the vote */
        core_receive(f->core, FOLLOWER,
                     &(struct peer_message){.kind = PEER_VOTE_RESULT,
                                            .term = f->vote_request.term,
                                            .pre_vote = f->vote_request.pre_vote,
                                            .granted = true});
    }
    assert_int_equal(core_role(f->core), CORE_LEADER);
    submit(f);
    pass_heartbeat(f);
    confirm_all(f, FOLLOWER);
    f->entries = 0;
    return f;
}

/* Goal: a follower that answers some heartbeats late gets each new entry at once. */
static void
core_leader__follower_answers_late__sends_at_once(void **state)
{
    UNUSED(state);
    struct fixture *f = leader_new(ELECTION_TIMEOUT_MS);
    for (unsigned count = 1; count <= 4; count++) {
        submit(f);
        assert_int_equal(f->entries, count);
        pass_heartbeat(f);
    }
    assert_int_equal(f->entries, 4);
    fixture_delete(f);
}

/* Goal: a slow leader sends heartbeats although each turn of its loop brings a message. */
static void
core_leader__message_in_every_turn__still_sends_heartbeats(void **state)
{
    UNUSED(state);
    struct fixture *f = leader_new(ELECTION_TIMEOUT_MS);
    confirm_all(f, LEADER);
    turn_for_ms(f, HEARTBEAT_MS); /* the new commit index is told */
    unsigned appends = f->appends;
    for (int turn = 0; turn < 4; turn++) {
        pass_ms(f, HEARTBEAT_MS);
        confirm_all(f, LEADER);
        thread_sleep_us(2 * HEARTBEAT_MS * 1000);
        loop_run_once(f->loop, false);
    }
    assert_true(f->appends > appends);
    fixture_delete(f);
}

/* Goal: copies of entries do not fill the link to a member that libraft has given up on.
 * Method: the third member keeps the leader in office for an election timeout. */
static void
core_leader__follower_is_long_silent__repeats_only_what_it_refuses(void **state)
{
    UNUSED(state);
    const int timeout_beats = 10;
    struct fixture *f = leader_new((int64_t)timeout_beats * HEARTBEAT_MS);
    submit(f);
    for (int beat = 0; beat < timeout_beats; beat++) {
        pass_heartbeat(f);
        confirm_all(f, LEADER);
    }
    assert_int_equal(f->entries, 1);
    refuse_last(f);
    pass_heartbeat(f);
    assert_int_equal(f->entries, 2);
    fixture_delete(f);
}

/* Goal: patience with late answers does not keep a leader without a majority in office, and a
 * pause of its own does not shorten the time that the others have to answer. */
static void
core_leader__nobody_answers__steps_down_after_election_timeout(void **state)
{
    UNUSED(state);
    const int timeout_beats = 10;
    const int64_t timeout_ms = (int64_t)timeout_beats * HEARTBEAT_MS;
    for (int64_t pause_ms = 0; pause_ms <= timeout_ms; pause_ms += timeout_ms) {
        struct fixture *f = leader_new(timeout_ms);
        pass_ms(f, pause_ms);
        int beats = 0;
        for (; core_role(f->core) == CORE_LEADER; beats++) {
            pass_heartbeat(f);
        }
        assert_in_range(beats, timeout_beats, timeout_beats + 1);
        fixture_delete(f);
    }
}

/* Goal: the log is not read for a member that no message can reach. */
static void
core_leader__member_is_cut_off__gets_entries_when_it_is_back(void **state)
{
    UNUSED(state);
    struct fixture *f = leader_new(ELECTION_TIMEOUT_MS);
    f->is_cut_off = true;
    submit(f);
    assert_int_equal(f->entries, 0);
    f->is_cut_off = false;
    pass_heartbeat(f);
    refuse_last(f);
    assert_int_equal(f->entries, 1);
    fixture_delete(f);
}

/* libraft's allocator; `data` points to the number of blocks that are not freed. */
static void *
counted(void *data, void *block)
{
    *(long *)data += block != NULL;
    return block;
}

static void *
counting_malloc(void *data, size_t size)
{
    return counted(data, malloc(size));
}

static void *
counting_calloc(void *data, size_t count, size_t size)
{
    return counted(data, calloc(count, size));
}

static void *
counting_realloc(void *data, void *block, size_t size)
{
    *(long *)data -= block != NULL;
    return counted(data, realloc(block, size));
}

static void *
counting_aligned_alloc(void *data, size_t alignment, size_t size)
{
    return counted(data, aligned_alloc(alignment, size));
}

static void
counting_free(void *data, void *block)
{
    *(long *)data -= block != NULL;
    free(block);
}

static void
counting_aligned_free(void *data, size_t alignment, void *block)
{
    UNUSED(alignment);
    counting_free(data, block);
}

static void
persist(struct fixture *f)
{
    while (wal_durable_index(f->wal) < wal_last_index(f->wal)) {
        thread_sleep_us(1000);
    }
    core_persisted(f->core);
}

static void
make_durable(struct fixture *f)
{
    persist(f);
    confirm_all(f, FOLLOWER);
}

/* Goal: no power loss leaves the demoted one of two voters with the longer log. It would
 * neither stand for election nor vote for the other. */
static void
core_change__demotes__tells_that_member_after_own_write(void **state)
{
    UNUSED(state);
    struct fixture *f = leader_new(ELECTION_TIMEOUT_MS);
    make_durable(f);
    struct members members = f->membership.members;
    members.list[FOLLOWER - 1].voter = false;
    assert_int_equal(core_change(f->core, &members), STATUS_OK);
    assert_int_equal(f->entries, 0);
    persist(f);
    pass_heartbeat(f);
    refuse_last(f);
    assert_int_equal(f->entries, 1);
    fixture_delete(f);
}

/* Goal: the core frees all that libraft leaves to it, and nothing else. A build of the library
 * with other rules of ownership fails here. Method: a counting allocator, while a member
 * starts, leads, changes the members, compacts its log and follows. */
static void
core__each_kind_of_event__leaks_nothing(void **state)
{
    UNUSED(state);
    long live_count = 0;
    struct raft_heap heap = {.data = &live_count,
                             .malloc = counting_malloc,
                             .free = counting_free,
                             .calloc = counting_calloc,
                             .realloc = counting_realloc,
                             .aligned_alloc = counting_aligned_alloc,
                             .aligned_free = counting_aligned_free};
    raft_heap_set(&heap);
    struct fixture *f = leader_new(ELECTION_TIMEOUT_MS);
    assert_true(live_count > 0);
    submit(f);
    make_durable(f);
    struct members members = f->membership.members;
    members.list[LEADER - 1].peer_port++;
    assert_int_equal(core_change(f->core, &members), STATUS_OK);
    make_durable(f);
    assert_int_equal(core_commit_index(f->core), wal_last_index(f->wal));
    core_compacted(f->core, core_commit_index(f->core));

    uint64_t term = core_term(f->core);
    struct peer_entry entry = {
        .term = term + 1, .type = CORE_COMMAND, .bytes = slice_from_text("x")};
    struct peer_message append = {.kind = PEER_APPEND,
                                  .term = term + 1,
                                  .prev_index = wal_last_index(f->wal),
                                  .prev_term = term,
                                  .entries = &entry,
                                  .entry_count = 1};
    core_receive(f->core, LEADER, &append);
    core_receive(f->core, LEADER, &append); /* the library wants none of its entries */
    assert_int_equal(wal_last_index(f->wal), append.prev_index + 1);
    fixture_delete(f);
    raft_heap_set_default();
    assert_int_equal(live_count, 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(core_start__hears_leader__waits_for_election_timeout),
        cmocka_unit_test(core_candidate__hears_leader__waits_for_election_timeout),
        cmocka_unit_test(core_follower__was_held_up__reads_before_it_judges),
        cmocka_unit_test(core_was_held_up__leader_is_silent__excuses_it_once),
        cmocka_unit_test(core_promise__leader_is_gone__neither_votes_nor_stands),
        cmocka_unit_test(core_follower__entries_wait_for_the_disk__still_answers),
        cmocka_unit_test(core_follower__refuses_append__confirms_what_is_agreed),
        cmocka_unit_test(core_leader__follower_answers_late__sends_at_once),
        cmocka_unit_test(core_leader__message_in_every_turn__still_sends_heartbeats),
        cmocka_unit_test(core_leader__follower_is_long_silent__repeats_only_what_it_refuses),
        cmocka_unit_test(core_leader__nobody_answers__steps_down_after_election_timeout),
        cmocka_unit_test(core_leader__member_is_cut_off__gets_entries_when_it_is_back),
        cmocka_unit_test(core_change__demotes__tells_that_member_after_own_write),
        cmocka_unit_test(core__each_kind_of_event__leaks_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
