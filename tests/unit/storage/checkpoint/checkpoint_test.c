/* checkpoint_test.c: what a checkpoint keeps, refuses, and gives back.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/progress.h"
#include "base/thread.h"
#include "storage/buffer/pages_state.h"
#include "tests/unit/storage/checkpoint/fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* Pages, meta and position of a checkpoint come back; what came after it does not.
 * Method: append, checkpoint, change and append more, crash, read. */
static void
checkpoint__crash_after_more_changes__shows_the_cut(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 16);
    assert_false(f->root.found);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, 40, 100), STATUS_OK);
    f->index = 7;
    f->term = 3;
    f->meta_text = "the state of seven";
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    assert_int_equal(fixture_write(f, space, 5, 999), STATUS_OK);
    assert_int_equal(fixture_append(f, space, 10, 500), STATUS_OK);
    fixture_crash(f, 16);
    assert_true(f->root.found);
    assert_int_equal(f->root.applied_index, 7);
    assert_int_equal(f->root.applied_term, 3);
    assert_string_equal((char *)f->meta, "the state of seven");
    assert_int_equal(space_page_count(f->pages, space), 40);
    for (uint32_t no = 0; no < 40; no++) {
        assert_int_equal(fixture_read(f, space, no), 100 + no);
    }
    fixture_check(f);
    assert_int_not_equal(fixture_space(f).v, space.v);
}

/* A checkpoint of nothing new writes nothing; one of a new position alone writes a root.
 * Method: count the disk's syncs around each. */
static void
checkpoint__nothing_new__costs_no_disk(void **state)
{
    struct fixture *f = *state;
    struct checkpoint_result result;
    fixture_open(f, 16);
    assert_int_equal(fixture_append(f, fixture_space(f), 3, 1), STATUS_OK);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    uint64_t syncs = sim_vfs_sync_count(f->sim), writes = sim_vfs_write_count(f->sim);
    assert_int_equal(fixture_checkpoint(f, &result), STATUS_OK);
    assert_int_equal(result.page_count, 0);
    assert_int_equal(sim_vfs_sync_count(f->sim), syncs);
    assert_int_equal(sim_vfs_write_count(f->sim), writes);
    f->index++;
    assert_int_equal(fixture_checkpoint(f, &result), STATUS_OK);
    assert_true(sim_vfs_sync_count(f->sim) > syncs);
    fixture_crash(f, 16);
    assert_int_equal(f->root.applied_index, f->index);
}

/* Rule 10: while the log is not durable no root is written, and the changes are not lost for
 * the next one. Method: refuse, crash: the old one is there; refuse, allow, crash: the new. */
static void
checkpoint__log_not_durable__is_refused_and_made_up_for(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 16);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, 30, 1), STATUS_OK);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    for (unsigned round = 0; round < 2; round++) {
        for (uint32_t no = 0; no < 30; no += 3) {
            assert_int_equal(fixture_write(f, space, no, 1000 + no), STATUS_OK);
        }
        f->index = 2 + round;
        f->log_answer = STATUS_TIMEOUT;
        assert_int_equal(fixture_checkpoint(f, NULL), STATUS_TIMEOUT);
        assert_false(pages_damaged(f->pages));
        fixture_check(f);
        if (round == 1) {
            f->log_answer = STATUS_OK;
            assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
        }
        fixture_crash(f, 16);
        assert_int_equal(f->root.applied_index, round == 0 ? 1 : 3);
        assert_int_equal(fixture_read(f, space, 3), round == 0 ? 4 : 1003);
        fixture_check(f);
    }
}

/* A full disk refuses with 53100 and damages nothing; with room again all goes through.
 * Method: limit the disk's bytes under the size of the dirty pages. */
static void
checkpoint__full_disk__succeeds_when_there_is_room(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 64);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, 20, 1), STATUS_OK);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    assert_int_equal(fixture_append(f, space, 40, 21), STATUS_OK);
    f->index = 2;
    sim_vfs_limit(f->sim, sim_vfs_used_bytes(f->sim) + 10 * FIXTURE_PAGE_BYTES);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_LIMIT);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_LIMIT);
    assert_false(pages_damaged(f->pages));
    assert_int_equal(fixture_read(f, space, 59), 60);
    sim_vfs_limit(f->sim, UINT64_MAX);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    fixture_crash(f, 64);
    assert_int_equal(f->root.applied_index, 2);
    for (uint32_t no = 0; no < 60; no++) {
        assert_int_equal(fixture_read(f, space, no), 1 + no);
    }
    fixture_check(f);
}

/* Pages that no root has seen fill the disk. Once they are dropped, checkpoints go on without
 * help. Method: the disk is full to the byte while another space has dirty pages. */
static void
checkpoint__disk_filled_by_a_dropped_space__succeeds_again(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 64);
    struct space_id kept = fixture_space(f), dropped = fixture_space(f);
    assert_int_equal(fixture_append(f, kept, 20, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    assert_int_equal(fixture_append(f, dropped, 1000, 1), STATUS_OK);
    assert_int_equal(fixture_append(f, kept, 20, 21), STATUS_OK);
    sim_vfs_limit(f->sim, sim_vfs_used_bytes(f->sim));
    gate_enter(f->pages);
    space_drop(f->pages, dropped);
    gate_leave(f->pages);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_LIMIT);
    fixture_check(f);
    fixture_next_checkpoint(f);
    fixture_crash(f, 64);
    for (uint32_t no = 0; no < 40; no++) {
        assert_int_equal(fixture_read(f, kept, no), 1 + no);
    }
    fixture_check(f);
}

static void
cancel_at_once(struct progress *progress)
{
    UNUSED(progress);
    waiter_cancel(progress_waiter());
}

/* A checkpoint that is cancelled among its pages writes no root, and loses nothing for the next
 * one. Method: cancel after the first batch, change pages on both sides of it, and crash before
 * or after the next checkpoint. */
static void
checkpoint__cancelled__is_made_up_for(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 64);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, 40, 1), STATUS_OK);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    for (unsigned round = 0; round < 2; round++) {
        struct progress progress = {.yield = cancel_at_once};
        struct waiter waiter;
        waiter_init(&waiter);
        waiter.progress = &progress;
        for (uint32_t no = 0; no < 40; no++) {
            assert_int_equal(fixture_write(f, space, no, 1000 + no), STATUS_OK);
        }
        f->index = 2;
        waiter_set_current(&waiter);
        assert_int_equal(fixture_checkpoint(f, NULL), STATUS_CANCELLED);
        waiter_set_current(NULL);
        waiter_deinit(&waiter);
        assert_in_range(atomic_load(&progress.done), 1, 39);
        assert_int_equal(fixture_write(f, space, 0, 2000), STATUS_OK);
        assert_int_equal(fixture_write(f, space, 39, 2039), STATUS_OK);
        assert_int_equal(round == 0 ? STATUS_OK : fixture_checkpoint(f, NULL), STATUS_OK);
        fixture_crash(f, 64);
        for (uint32_t no = 0; no < 40; no++) {
            uint32_t newest = no + (no == 0 || no == 39 ? 2000 : 1000);
            assert_int_equal(fixture_read(f, space, no), round == 0 ? 1 + no : newest);
        }
        fixture_check(f);
    }
}

/* A failed write or sync of a checkpoint latches damage: nothing is tried again, and after a
 * restart the old checkpoint is there. Method: fail the k-th of each until one run is clean. */
static void
checkpoint__disk_failure__latches_damage(void **state)
{
    UNUSED(state);
    for (unsigned kind = 0; kind < 2; kind++) {
        bool clean = false;
        for (uint64_t k = 1; !clean; k++) {
            void *fresh = NULL;
            fixture_setup(&fresh);
            struct fixture *f = fresh;
            fixture_open(f, 16);
            struct space_id space = fixture_space(f);
            assert_int_equal(fixture_append(f, space, 6, 1), STATUS_OK);
            assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
            assert_int_equal(fixture_write(f, space, 2, 77), STATUS_OK);
            f->index = 2;
            (kind == 0 ? sim_vfs_fail_write : sim_vfs_fail_sync)(f->sim, k);
            enum status status = fixture_checkpoint(f, NULL);
            clean = status == STATUS_OK;
            assert_int_equal(pages_damaged(f->pages), !clean);
            if (!clean) {
                struct page *page = NULL;
                assert_int_equal(status, STATUS_IO);
                assert_int_equal(fixture_checkpoint(f, NULL), STATUS_IO);
                assert_int_equal(page_pin(f->pages, space, (struct page_no){0}, 0, &page, NULL),
                                 STATUS_IO);
                assert_false(pages_check(f->pages, false, NULL));
            }
            fixture_crash(f, 16);
            assert_in_range(f->root.applied_index, clean ? 2 : 1, 2);
            assert_int_equal(fixture_read(f, space, 2), f->root.applied_index == 1 ? 3 : 77);
            fixture_teardown(&fresh);
        }
    }
}

/* What a drop or a truncation leaves is used again, and what lies idle goes back to the disk.
 * Method: fill, drop, checkpoint; count the disk's bytes; fill again. */
static void
checkpoint__after_drop_and_truncate__gives_space_back(void **state)
{
    struct fixture *f = *state;
    struct pages_stats stats;
    fixture_open(f, 256);
    struct space_id keep = fixture_space(f), big = fixture_space(f);
    assert_int_equal(fixture_append(f, keep, 1000, 1), STATUS_OK);
    assert_int_equal(fixture_append(f, big, 20000, 1), STATUS_OK);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    uint64_t full = sim_vfs_used_bytes(f->sim);
    gate_enter(f->pages);
    space_drop(f->pages, big);
    space_truncate(f->pages, keep, 10);
    gate_leave(f->pages);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    pages_stats(f->pages, &stats);
    assert_true(stats.slot_free_count > 20000);
    assert_true(sim_vfs_used_bytes(f->sim) < full / 2);
    assert_int_equal(space_page_count(f->pages, big), 0);
    fixture_check(f);
    uint64_t slots = stats.slot_count;
    big = fixture_space(f);
    assert_int_equal(fixture_append(f, big, 15000, 1), STATUS_OK);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    pages_stats(f->pages, &stats);
    assert_int_equal(stats.slot_count, slots);
    fixture_crash(f, 256);
    assert_int_equal(fixture_read(f, keep, 9), 10);
    assert_int_equal(fixture_read(f, big, 14999), 15000);
    fixture_check(f);
}

struct truncation {
    struct fixture *f;
    struct space_id space;
};

static void
truncate_once(void *arg)
{
    struct truncation *truncation = arg;
    sim_vfs_on_write(truncation->f->sim, NULL, NULL);
    gate_enter(truncation->f->pages);
    space_truncate(truncation->f->pages, truncation->space, 1);
    gate_leave(truncation->f->pages);
}

/* A page that was never on disk and is truncated while the checkpoint runs is in that root, but
 * not in the next. Method: truncate from within the first write of the checkpoint, which writes
 * another space; then a second checkpoint, and reopen after each. */
static void
checkpoint__new_page_truncated_meanwhile__is_in_the_cut_only(void **state)
{
    struct fixture *f = *state;
    for (unsigned checkpoints = 1; checkpoints <= 2; checkpoints++) {
        if (f->pages == NULL) {
            fixture_open(f, 8);
        }
        struct space_id first = fixture_space(f), second = fixture_space(f);
        assert_int_equal(fixture_append(f, first, 2, 1), STATUS_OK);
        assert_int_equal(fixture_append(f, second, 2, 9), STATUS_OK);
        struct truncation truncation = {.f = f, .space = second};
        sim_vfs_on_write(f->sim, truncate_once, &truncation);
        f->index++;
        assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
        fixture_check(f);
        if (checkpoints == 2) {
            assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
        }
        fixture_crash(f, 8);
        assert_int_equal(space_page_count(f->pages, second), 3 - checkpoints);
        if (checkpoints == 1) {
            assert_int_equal(fixture_read(f, second, 1), 10);
        }
        fixture_check(f);
    }
}

/* The same where the map page was clean: the next checkpoint must write it again, for the pages
 * are gone from it. Method: a checkpoint of the space first. */
static void
checkpoint__truncated_meanwhile_in_a_clean_map__leaves_the_next_one(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 16);
    struct space_id first = fixture_space(f), second = fixture_space(f);
    assert_int_equal(fixture_append(f, second, 1, 9), STATUS_OK);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    assert_int_equal(fixture_append(f, first, 2, 1), STATUS_OK);
    assert_int_equal(fixture_append(f, second, 2, 10), STATUS_OK);
    struct truncation truncation = {.f = f, .space = second};
    sim_vfs_on_write(f->sim, truncate_once, &truncation);
    f->index++;
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    f->index++;
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    fixture_crash(f, 16);
    assert_int_equal(space_page_count(f->pages, second), 1);
    assert_int_equal(fixture_read(f, second, 0), 9);
    fixture_check(f);
}

struct rewriting {
    struct fixture *f;
    struct space_id space;
    uint32_t page_count, aside_most;
};

static void
rewrite_all(void *arg)
{
    struct rewriting *r = arg;
    assert_false(gate_held(r->f->pages)); /* no writer waits for the disk inside the gate */
    for (uint32_t no = 0; no < r->page_count; no++) {
        uint32_t page_count = r->page_count;
        r->page_count = 0; /* this write may come back here */
        assert_int_equal(fixture_write(r->f, r->space, no, 1000 + no), STATUS_OK);
        r->page_count = page_count;
        r->aside_most = MAX(r->aside_most, atomic_load(&r->f->pages->aside_count));
    }
}

/* Writers that are faster than the checkpoint do not fill the memory with old images: they
 * write some of them out, outside the gate, and the checkpoint has the old images all the same.
 * Method: change every page during the checkpoint's first write; then crash. */
static void
checkpoint__all_pages_change_meanwhile__old_images_are_bounded(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 64);
    struct rewriting r = {.f = f, .space = fixture_space(f), .page_count = 60};
    assert_int_equal(fixture_append(f, r.space, r.page_count, 1), STATUS_OK);
    sim_vfs_on_write(f->sim, rewrite_all, &r);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    sim_vfs_on_write(f->sim, NULL, NULL);
    assert_in_range(r.aside_most, 64 / 4, 64 / 4 + 1);
    assert_int_equal(atomic_load(&f->pages->aside_count), 0);
    for (uint32_t no = 0; no < r.page_count; no++) {
        assert_int_equal(fixture_read(f, r.space, no), 1000 + no);
    }
    fixture_check(f);
    fixture_crash(f, 64);
    for (uint32_t no = 0; no < r.page_count; no++) {
        assert_int_equal(fixture_read(f, r.space, no), 1 + no);
    }
}

struct refusal { /* of one write, while a checkpoint begins */
    struct fixture *f;
    struct space_id space;
    struct thread thread;
    enum status status;
    _Atomic(unsigned) write_count;
};

static void
run_checkpoint(void *arg)
{
    struct refusal *r = arg;
    r->status = fixture_checkpoint(r->f, NULL);
}

static void
change_cut_and_refuse(void *arg)
{
    struct refusal *r = arg;
    if (atomic_fetch_add(&r->write_count, 1) > 0) {
        sim_vfs_limit(r->f->sim, UINT64_MAX);
        return;
    }
    assert_int_equal(fixture_write(r->f, r->space, 0, 77), STATUS_OK);
    assert_int_equal(thread_start(&r->thread, THREAD_ANY, "cut", run_checkpoint, r, NULL),
                     STATUS_OK);
    while (atomic_load(&r->f->pages->cut_epoch) == 0) {
        thread_yield();
    }
    sim_vfs_limit(r->f->sim, sim_vfs_used_bytes(r->f->sim));
}

/* A write that a full disk refuses leaves the page's newest image to the checkpoint, not the
 * one that was refused. Method: while a page is written out change it, take a cut, refuse the
 * write; the disk has room again for the checkpoint. */
static void
checkpoint__write_refused_around_the_cut__has_the_newest_image(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 16);
    struct refusal r = {.f = f, .space = fixture_space(f)};
    struct page *page = NULL;
    assert_int_equal(fixture_append(f, r.space, 1, 1), STATUS_OK);
    assert_int_equal(page_pin(f->pages, r.space, (struct page_no){0}, 0, &page, NULL),
                     STATUS_OK);
    sim_vfs_on_write(f->sim, change_cut_and_refuse, &r);
    assert_int_equal(pages__write_out(f->pages, &page, 1, UINT64_MAX, false, NULL),
                     STATUS_LIMIT);
    thread_join(&r.thread);
    assert_int_equal(r.status, STATUS_OK);
    sim_vfs_on_write(f->sim, NULL, NULL);
    fixture_check(f);
    fixture_crash(f, 16);
    assert_int_equal(fixture_read(f, r.space, 0), 77);
}

/* Damage on disk is found, named, and never served.
 * Method: flip bytes of every slot in turn; opening, reading or the deep check must refuse. */
static void
checkpoint__damaged_slot__is_never_served(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 8);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, 20, 1), STATUS_OK);
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK);
    struct pages_stats stats;
    pages_stats(f->pages, &stats);
    unsigned refused = 0;
    for (uint64_t slot = 1; slot < stats.slot_count; slot++) {
        uint64_t at = slot * FIXTURE_PAGE_BYTES + 123;
        pages_close(f->pages);
        f->pages = NULL;
        sim_vfs_corrupt(f->sim, FIXTURE_DIR "/slots.0000", at, 4);
        struct diag diag = {0};
        enum status status = fixture_try_open(f, 8, &diag);
        if (status != STATUS_OK) {
            assert_int_equal(status, STATUS_CORRUPT);
            refused++;
        } else if (!pages_check(f->pages, true, NULL)) {
            refused++;
        }
        sim_vfs_corrupt(f->sim, FIXTURE_DIR "/slots.0000", at, 4); /* flips back */
    }
    assert_int_equal(refused, stats.slot_count - stats.slot_free_count - 1);
    pages_close(f->pages);
    fixture_open(f, 8);
    fixture_check(f);
}

int
main(void)
{
#define WITH_FIXTURE(test)                                                                     \
    cmocka_unit_test_setup_teardown(test, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        WITH_FIXTURE(checkpoint__crash_after_more_changes__shows_the_cut),
        WITH_FIXTURE(checkpoint__nothing_new__costs_no_disk),
        WITH_FIXTURE(checkpoint__log_not_durable__is_refused_and_made_up_for),
        WITH_FIXTURE(checkpoint__cancelled__is_made_up_for),
        WITH_FIXTURE(checkpoint__full_disk__succeeds_when_there_is_room),
        WITH_FIXTURE(checkpoint__disk_filled_by_a_dropped_space__succeeds_again),
        cmocka_unit_test(checkpoint__disk_failure__latches_damage),
        WITH_FIXTURE(checkpoint__after_drop_and_truncate__gives_space_back),
        WITH_FIXTURE(checkpoint__new_page_truncated_meanwhile__is_in_the_cut_only),
        WITH_FIXTURE(checkpoint__truncated_meanwhile_in_a_clean_map__leaves_the_next_one),
        WITH_FIXTURE(checkpoint__all_pages_change_meanwhile__old_images_are_bounded),
        WITH_FIXTURE(checkpoint__write_refused_around_the_cut__has_the_newest_image),
        WITH_FIXTURE(checkpoint__damaged_slot__is_never_served),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
