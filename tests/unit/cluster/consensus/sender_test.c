/* sender_test.c: old log reaches a member in order, and the loop does not read it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/vfs.h"
#include "base/worker.h"
#include "cluster/consensus/sender.h"
#include "tests/lib/sim_vfs.h"

// clang-format off
#include <stdarg.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
// clang-format on
#include <stdlib.h>

#define ENTRIES 200
#define ENTRY_BYTES 2000
#define MEMBER 7

struct fixture {
    struct sim_vfs *sim;
    struct env env;
    struct wal *wal;
    struct loop *loop;
    struct sender *sender;
    uint64_t sent; /* the last entry that has left */
    unsigned gap_count, empty_count, failure_count;
    uint64_t crowded_from; /* the way is crowded once this entry has left */
    bool is_cut_off;
};

static void
ignore(void *arg)
{
    UNUSED(arg);
}

static void
count_failure(void *arg, const struct diag *diag)
{
    struct fixture *f = arg;
    UNUSED(diag);
    f->failure_count++;
}

static void
note_sent(void *arg, uint64_t to_id, const struct peer_message *message)
{
    struct fixture *f = arg;
    assert_int_equal(to_id, MEMBER);
    f->gap_count += message->prev_index != f->sent;
    f->empty_count += message->entry_count == 0;
    f->sent = message->prev_index + message->entry_count;
}

static bool
reaches(void *arg, uint64_t to_id)
{
    const struct fixture *f = arg;
    UNUSED(to_id);
    return !f->is_cut_off;
}

static bool
is_crowded(void *arg, uint64_t to_id)
{
    const struct fixture *f = arg;
    UNUSED(to_id);
    return f->sent >= f->crowded_from;
}

/* A log of which only the end is in memory. */
static struct fixture *
fixture_new(void)
{
    static const uint8_t bytes[ENTRY_BYTES];
    struct diag diag = {0};
    struct fixture *f = calloc(1, sizeof(*f));
    assert_non_null(f);
    f->crowded_from = UINT64_MAX;
    f->sim = sim_vfs_new(1);
    f->env = (struct env){
        .vfs = sim_vfs_base(f->sim), .clock = clock_system(), .workers = workers_system()};
    assert_int_equal(vfs_make_dir(f->env.vfs, "raft", &diag), STATUS_OK);
    assert_int_equal(vfs_make_dir(f->env.vfs, "wal", &diag), STATUS_OK);
    struct wal_options options = {.env = &f->env,
                                  .dir = "wal",
                                  .mark_dir = "raft",
                                  .segment_bytes = WAL_SEGMENT_BYTES_MIN,
                                  .cache_bytes = 64 << 10,
                                  .first_index = 1,
                                  .on_durable = ignore,
                                  .on_damage = count_failure,
                                  .arg = f};
    assert_int_equal(wal_open(&options, &f->wal, &diag), STATUS_OK);
    for (unsigned i = 0; i < ENTRIES; i++) {
        wal_append(f->wal, wal_item_copy(1, 1, slice_make(bytes, sizeof(bytes))));
        assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    }
    assert_int_equal(loop_new_system(&f->loop, &diag), STATUS_OK);
    f->sender = sender_new(&(struct sender_options){.env = &f->env,
                                                    .loop = f->loop,
                                                    .wal = f->wal,
                                                    .send = note_sent,
                                                    .reaches = reaches,
                                                    .is_crowded = is_crowded,
                                                    .failed = count_failure,
                                                    .arg = f});
    return f;
}

static void
fixture_delete(struct fixture *f)
{
    assert_int_equal(f->failure_count, 0);
    sender_delete(f->sender);
    loop_delete(f->loop);
    wal_close(f->wal);
    sim_vfs_delete(f->sim);
    free(f);
}

static struct peer_message
behind(uint64_t prev_index)
{
    return (struct peer_message){
        .kind = PEER_APPEND, .term = 1, .prev_index = prev_index, .prev_term = prev_index > 0};
}

/* Goal: nothing is read by the caller, all comes in order, and a sign of life in between refers
 * to what has left. Method: ask for half, send a sign of life as if that half were sent, ask
 * for the rest; then turn the loop. */
static void
sender_append__log_on_disk__comes_later_in_order(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new();
    struct peer_message first = behind(0), alive = behind(ENTRIES / 2);
    sender_append(f->sender, MEMBER, &first, ENTRIES / 2);
    assert_int_equal(f->sent, 0);
    sender_append(f->sender, MEMBER, &alive, 0);
    assert_int_equal(f->empty_count, 1);
    sender_append(f->sender, MEMBER, &alive, ENTRIES / 2);
    while (f->sent < ENTRIES) {
        loop_run_once(f->loop, true);
    }
    assert_int_equal(f->gap_count, 0);
    fixture_delete(f);
}

/* Goal: what was asked for under a leadership that has ended does not leave; later things do.
 */
static void
sender_forget__while_reading__is_not_sent(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new();
    struct peer_message first = behind(0), late = behind(20);
    sender_append(f->sender, MEMBER, &first, 10);
    sender_forget(f->sender);
    sender_append(f->sender, MEMBER, &late, 10);
    f->sent = 20;
    while (f->sent < 30) {
        loop_run_once(f->loop, true);
    }
    assert_int_equal(f->gap_count, 0);
    fixture_delete(f);
}

/* Asks for `count` entries behind `prev_index`, when one more makes the way crowded. */
static void
crowd(struct fixture *f, uint64_t prev_index, unsigned count)
{
    struct peer_message first = behind(prev_index), rest = behind(prev_index + 1);
    f->sent = prev_index;
    f->crowded_from = prev_index + 1;
    sender_append(f->sender, MEMBER, &first, 1);
    while (f->sent == prev_index) {
        loop_run_once(f->loop, true);
    }
    sender_append(f->sender, MEMBER, &rest, count - 1);
    assert_int_equal(f->sent, prev_index + 1);
}

static void
free_way_until(struct fixture *f, uint64_t index)
{
    f->crowded_from = UINT64_MAX;
    sender_resume(f->sender);
    while (f->sent < index) {
        loop_run_once(f->loop, true);
    }
    assert_int_equal(f->sent, index);
    assert_int_equal(f->gap_count, 0);
}

/* Goal: log is not sent into a full queue, from memory or from disk, and none is left out. */
static void
sender_append__way_is_crowded__waits(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new();
    crowd(f, ENTRIES - 5, 5);
    free_way_until(f, ENTRIES);
    crowd(f, 0, ENTRIES);
    free_way_until(f, ENTRIES);
    fixture_delete(f);
}

/* Goal: after a refusal the member gets what it lacks, not the rest of what waited for it. */
static void
sender_append__earlier_entries__replace_what_waits(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new();
    struct peer_message again = behind(10);
    crowd(f, 20, 50);
    f->crowded_from = UINT64_MAX;
    sender_resume(f->sender); /* the rest is being read */
    f->sent = 10;
    sender_append(f->sender, MEMBER, &again, 5);
    free_way_until(f, 15);
    fixture_delete(f);
}

/* Goal: what waited for a member that is gone is not kept for it. */
static void
sender_resume__member_is_out_of_reach__drops_what_waits(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new();
    crowd(f, ENTRIES - 5, 5);
    f->is_cut_off = true;
    sender_resume(f->sender);
    f->is_cut_off = false;
    free_way_until(f, ENTRIES - 4);
    fixture_delete(f);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sender_append__log_on_disk__comes_later_in_order),
        cmocka_unit_test(sender_forget__while_reading__is_not_sent),
        cmocka_unit_test(sender_append__way_is_crowded__waits),
        cmocka_unit_test(sender_append__earlier_entries__replace_what_waits),
        cmocka_unit_test(sender_resume__member_is_out_of_reach__drops_what_waits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
