/* pins_test.c: what a pinned root keeps, what its release gives back, and its way to another
 * node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/codec.h"
#include "storage/buffer/map_cache.h"
#include "storage/buffer/pages_state.h"
#include "storage/page/pages_copy.h"
#include "tests/unit/storage/checkpoint/fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define PAGE_COUNT 900u /* more than a map page names */

static struct pin_info
pin(struct fixture *f, const char *name, bool lasts)
{
    struct pin_info info;
    struct diag diag = {0};
    if (pages_pin(f->pages, name, lasts, &info, &diag) != STATUS_OK) {
        fail_msg("%s", diag.message);
    }
    return info;
}

static void
unpin(struct fixture *f, uint64_t id)
{
    assert_int_equal(pages_unpin(f->pages, id, NULL), STATUS_OK);
    fixture_check(f);
}

static uint64_t
read_pinned(struct fixture *f, uint64_t id, struct space_id space, uint32_t no)
{
    struct pin_view *view = NULL;
    struct diag diag = {0};
    uint8_t page[FIXTURE_PAGE_BYTES];
    if (pin_view_open(f->pages, id, &view, &diag) != STATUS_OK ||
        pin_view_read(view, space, (struct page_no){no}, page, &diag) != STATUS_OK) {
        fail_msg("%s", diag.message);
    }
    pin_view_close(view);
    return get_u64(page + PAGE_HEADER_BYTES);
}

/* A pinned root shows what it had, whatever is written, truncated or dropped since, also after
 * a crash. Method: three roots, one page with another stamp in each; a space that goes. */
static void
pins__pages_change__old_roots_stay(void **state)
{
    struct fixture *f = *state;
    struct pin_info pins[3];
    fixture_open(f, 64);
    struct space_id space = fixture_space(f), other = fixture_space(f);
    assert_int_equal(pages_pin(f->pages, "early", true, &pins[0], NULL), STATUS_NOT_FOUND);
    assert_int_equal(fixture_append(f, space, PAGE_COUNT, 1000), STATUS_OK);
    assert_int_equal(fixture_append(f, other, 20, 7), STATUS_OK);
    for (unsigned i = 0; i < 3; i++) {
        assert_int_equal(fixture_write(f, space, 5, i), STATUS_OK);
        fixture_next_checkpoint(f);
        pins[i] = pin(f, "root", true);
        assert_int_equal(pins[i].applied_index, f->index);
    }
    gate_enter(f->pages);
    space_drop(f->pages, other);
    space_truncate(f->pages, space, 3);
    gate_leave(f->pages);
    fixture_next_checkpoint(f);
    assert_int_equal(fixture_append(f, space, 50, 5000), STATUS_OK);
    fixture_next_checkpoint(f);
    for (unsigned round = 0; round < 2; round++) {
        for (unsigned i = 0; i < 3; i++) {
            assert_int_equal(read_pinned(f, pins[i].id, space, 5), i);
            assert_int_equal(read_pinned(f, pins[i].id, space, PAGE_COUNT - 1),
                             1000 + PAGE_COUNT - 1);
            assert_int_equal(read_pinned(f, pins[i].id, other, 19), 7 + 19);
        }
        fixture_crash(f, 64);
        fixture_check(f);
        assert_int_equal(pages_pins(f->pages, NULL, 0), 3);
        fixture_next_checkpoint(f);
    }
}

/* Each release gives back what nobody else needs, in whatever order; then all is as without
 * pins.
 * Method: count slots in use. */
static void
pins__released__slots_are_free(void **state)
{
    static const unsigned orders[][3] = {{0, 1, 2}, {2, 1, 0}, {1, 0, 2}, {1, 2, 0}};
    struct fixture *f = *state;
    fixture_open(f, 64);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, PAGE_COUNT, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    fixture_next_checkpoint(f);
    uint64_t usual = fixture_used_slots(f);
    for (size_t order = 0; order < ARRAY_SIZE(orders); order++) {
        struct pin_info pins[3];
        for (unsigned i = 0; i < 3; i++) {
            pins[i] = pin(f, "root", i == 1);
            for (uint32_t no = i * 100; no < i * 100 + 200; no++) {
                assert_int_equal(fixture_write(f, space, no, order + i + 1), STATUS_OK);
            }
            fixture_next_checkpoint(f);
        }
        assert_true(fixture_used_slots(f) >= usual + 600);
        for (unsigned i = 0; i < 3; i++) {
            unpin(f, pins[orders[order][i]].id);
        }
        fixture_next_checkpoint(f);
        assert_int_equal(fixture_used_slots(f), usual);
    }
    assert_int_equal(pages_unpin(f->pages, 12345, NULL), STATUS_NOT_FOUND);
}

/* A pin that does not last is gone with the process, and so is what it held. */
static void
pins__for_this_process__end_with_it(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 64);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, 100, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    pin(f, "short", false);
    for (uint32_t no = 0; no < 100; no++) {
        assert_int_equal(fixture_write(f, space, no, 2), STATUS_OK);
    }
    fixture_next_checkpoint(f);
    uint64_t held = fixture_used_slots(f);
    fixture_crash(f, 64);
    assert_int_equal(pages_pins(f->pages, NULL, 0), 0);
    assert_true(fixture_used_slots(f) + 100 <= held);
    fixture_check(f);
}

struct changes {
    uint32_t spaces, pages, last;
};

static void
note_change(void *arg, struct space_id space, uint32_t page_count, struct page_no no)
{
    struct changes *changes = arg;
    UNUSED(space);
    UNUSED(page_count);
    changes->spaces += no.v == PAGE_NO_NONE;
    changes->pages += no.v != PAGE_NO_NONE;
    changes->last = no.v;
}

/* What changed between two roots is listed, and nothing else; the older one may be gone. */
static void
pins__changes__are_the_pages_written_since(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 64);
    struct space_id space = fixture_space(f), still = fixture_space(f);
    assert_int_equal(fixture_append(f, space, PAGE_COUNT, 1), STATUS_OK);
    assert_int_equal(fixture_append(f, still, 10, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    struct pin_info older = pin(f, "older", true);
    assert_int_equal(fixture_write(f, space, 600, 9), STATUS_OK);
    fixture_next_checkpoint(f);
    assert_int_equal(fixture_write(f, space, 700, 9), STATUS_OK);
    fixture_next_checkpoint(f);
    unpin(f, older.id);
    struct pin_info newer = pin(f, "newer", true);
    struct changes changes = {0}, all = {0};
    assert_int_equal(
        pages_changes(f->pages, older.epoch, newer.id, note_change, &changes, NULL), STATUS_OK);
    assert_int_equal(changes.spaces, 2);
    assert_int_equal(changes.pages, 2);
    assert_int_equal(pages_changes(f->pages, 0, newer.id, note_change, &all, NULL), STATUS_OK);
    assert_int_equal(all.pages, PAGE_COUNT + 10);
}

/* A pin is listed after a restart as it was before, and a list that was cut short is damage. */
static void
pins__reopened__are_all_there_or_damage(void **state)
{
    struct fixture *f = *state;
    struct vfs_file *file = NULL;
    struct diag diag = {0};
    fixture_open(f, 64);
    fixture_next_checkpoint(f);
    struct pin_info before = pin(f, "one", true), after;
    fixture_crash(f, 64);
    assert_int_equal(pages_pins(f->pages, &after, 1), 1);
    assert_int_equal(after.epoch, before.epoch);
    assert_int_equal(after.applied_index, before.applied_index);
    pages_close(f->pages);
    f->pages = NULL;
    assert_int_equal(vfs_open(f->env.vfs, FIXTURE_DIR "/pins", VFS_WRITE, &file, NULL),
                     STATUS_OK);
    assert_int_equal(vfs_truncate(file, 20, NULL), STATUS_OK);
    vfs_close(file);
    assert_int_equal(fixture_try_open(f, 64, &diag), STATUS_CORRUPT);
}

static void
spoil(struct fixture *f, struct page_ref ref)
{
    sim_vfs_corrupt(f->sim, FIXTURE_DIR "/slots.0000",
                    (uint64_t)ref.slot * FIXTURE_PAGE_BYTES + 2000, 1);
}

static enum status
try_pinned_page(struct pages *pinned, struct space_id space, uint32_t no)
{
    struct page *page = NULL;
    enum status status = page_pin(pinned, space, (struct page_no){no}, 0, &page, NULL);
    page_unpin(page);
    return status;
}

/* A bad page that only a pin has costs the read; a bad map page costs the pin. Neither is
 * damage of the node. Method: a space is dropped behind a pin, and its pages are spoiled. */
static void
pins__bad_page_of_their_own__spares_the_node(void **state)
{
    struct fixture *f = *state;
    struct page_ref data, none;
    struct map_root map;
    struct pages *pinned = NULL;
    struct root_info root;
    fixture_open(f, 64);
    struct space_id kept = fixture_space(f);
    assert_int_equal(fixture_append(f, kept, 3, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    uint64_t older = pin(f, "older", true).id;
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, 3, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    uint64_t id = pin(f, "newer", true).id;
    assert_int_equal(pages__find(f->pages, space.v, 1, &data, NULL), STATUS_OK);
    assert_int_equal(spaces_find(&f->pages->spaces, space.v, 1, &none, &map, NULL), STATUS_OK);
    gate_enter(f->pages);
    space_drop(f->pages, kept);
    space_drop(f->pages, space);
    gate_leave(f->pages);
    fixture_next_checkpoint(f);

    spoil(f, data);
    assert_int_equal(pages_open_pinned(f->pages, id, 16, &pinned, &root, NULL), STATUS_OK);
    assert_int_equal(try_pinned_page(pinned, space, 1), STATUS_CORRUPT);
    assert_int_equal(try_pinned_page(pinned, space, 2), STATUS_OK);
    pages_close(pinned);
    assert_false(pages_damaged(f->pages));

    spoil(f, map.top);
    fixture_crash(f, 64);
    assert_int_equal(pages_pins(f->pages, NULL, 0), 1);
    assert_int_equal(fixture_append(f, fixture_space(f), 50, 9), STATUS_OK);
    fixture_next_checkpoint(f);
    assert_int_equal(read_pinned(f, older, kept, 2), 3);
}

/* Carries answers until nothing is asked for, `most` at most; true: the copy is complete. */
static bool
carry(struct fixture *f, struct pages_copy *copy, unsigned most)
{
    struct buf question = BUF_EMPTY, answer = BUF_EMPTY;
    struct diag diag = {0};
    bool complete = false;
    for (unsigned i = 0; i < most && !complete; i++) {
        if (pages_copy_ask(copy, &question, &diag) != STATUS_OK) {
            fail_msg("%s", diag.message);
        }
        complete = question.size == 0;
        if (!complete &&
            (pages_answer(f->pages, buf_slice(&question), &answer, &diag) != STATUS_OK ||
             pages_copy_take(copy, buf_slice(&answer), &diag) != STATUS_OK)) {
            fail_msg("%s", diag.message);
        }
    }
    buf_deinit(&question);
    buf_deinit(&answer);
    return complete;
}

static struct pages_copy *
open_copy(struct fixture *f, uint64_t pin_id)
{
    struct buf record = BUF_EMPTY;
    struct pages_copy *copy = NULL;
    assert_int_equal(pages_copy_record(f->pages, pin_id, &record, NULL), STATUS_OK);
    assert_int_equal(pages_copy_open(&f->env, "/copy", buf_slice(&record), &copy, NULL),
                     STATUS_OK);
    buf_deinit(&record);
    return copy;
}

/* A copy that is broken off, also by a loss of power, goes on with what it has, with a newer
 * root of the same node; what comes out is that root. Method: a few answers, crash, changes,
 * the rest. */
static void
copy__broken_off__goes_on_and_is_the_root(void **state)
{
    struct fixture *f = *state;
    fixture_open(f, 64);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, PAGE_COUNT, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    struct pages_copy *copy = open_copy(f, pin(f, "copy", false).id);
    assert_false(carry(f, copy, 10));
    pages_copy_close(copy);
    fixture_crash(f, 64);
    assert_int_equal(fixture_write(f, space, 3, 77), STATUS_OK);
    f->meta_text = "newer";
    fixture_next_checkpoint(f);
    copy = open_copy(f, pin(f, "copy", false).id);
    assert_false(carry(f, copy, 8));
    pages_copy_close(copy);
    copy = open_copy(f, pin(f, "copy", false).id);
    assert_true(carry(f, copy, UINT32_MAX));
    struct copy_progress progress;
    pages_copy_progress(copy, &progress);
    assert_true(progress.page_count > PAGE_COUNT);
    assert_true(progress.asked_count < PAGE_COUNT - 7 * COPY_PAGES_MAX / 2);
    pages_copy_close(copy);
    copy = open_copy(f, pin(f, "copy", false).id); /* this try writes nothing, and must sync */
    assert_true(carry(f, copy, UINT32_MAX));
    assert_int_equal(pages_copy_finish(copy, NULL), STATUS_OK);
    assert_int_equal(vfs_sync_dir(f->env.vfs, "/", NULL), STATUS_OK);
    pages_copy_close(copy);
    fixture_crash(f, 64);
    pages_close(f->pages);
    struct pages_options options = {
        .env = &f->env, .dir = "/copy", .page_size = FIXTURE_PAGE_BYTES, .pool_pages = 64};
    assert_int_equal(pages_open(&options, &f->pages, &f->root, NULL), STATUS_OK);
    assert_int_equal(f->root.applied_index, f->index);
    assert_memory_equal(f->root.meta.data, "newer", 5);
    for (uint32_t no = 0; no < PAGE_COUNT; no++) {
        assert_int_equal(fixture_read(f, space, no), no == 3 ? 77 : 1 + no);
    }
    fixture_check(f);
}

/* Each node encrypts with its own key. Method: copy, then open the copy with either key. */
static void
copy__between_keys__opens_with_its_own(void **state)
{
    static const uint8_t keys[][CIPHER_KEY_BYTES] = {{1}, {2}};
    struct fixture *f = *state;
    struct cipher *giver = cipher_new(keys[0]), *taker = cipher_new(keys[1]);
    f->env.cipher = giver;
    fixture_open(f, 64);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, PAGE_COUNT, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    f->env.cipher = taker;
    struct pages_copy *copy = open_copy(f, pin(f, "copy", false).id);
    assert_true(carry(f, copy, UINT32_MAX));
    assert_int_equal(pages_copy_finish(copy, NULL), STATUS_OK);
    pages_copy_close(copy);
    pages_close(f->pages);
    struct pages_options options = {
        .env = &f->env, .dir = "/copy", .page_size = FIXTURE_PAGE_BYTES, .pool_pages = 64};
    f->env.cipher = giver;
    assert_int_equal(pages_open(&options, &f->pages, &f->root, NULL), STATUS_INVALID);
    f->env.cipher = taker;
    assert_int_equal(pages_open(&options, &f->pages, &f->root, NULL), STATUS_OK);
    for (uint32_t no = 0; no < PAGE_COUNT; no++) {
        assert_int_equal(fixture_read(f, space, no), 1 + no);
    }
    pages_close(f->pages);
    f->pages = NULL;
    cipher_delete(giver);
    cipher_delete(taker);
}

/* A page that is not what was asked for is refused. Method: flip a bit of an answer. */
static void
copy__wrong_answer__is_refused(void **state)
{
    struct fixture *f = *state;
    struct buf question = BUF_EMPTY, answer = BUF_EMPTY;
    fixture_open(f, 64);
    assert_int_equal(fixture_append(f, fixture_space(f), 10, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    struct pages_copy *copy = open_copy(f, pin(f, "copy", false).id);
    assert_int_equal(pages_copy_ask(copy, &question, NULL), STATUS_OK);
    assert_int_equal(pages_answer(f->pages, buf_slice(&question), &answer, NULL), STATUS_OK);
    answer.data[100] ^= 1;
    assert_int_equal(pages_copy_take(copy, buf_slice(&answer), NULL), STATUS_CORRUPT);
    pages_copy_close(copy);
    buf_deinit(&question);
    buf_deinit(&answer);
}

/* A sector that cannot be read is a bad page, which a repair cures, and no lasting damage. */
static void
copy__source_cannot_read__has_met_a_bad_page(void **state)
{
    struct fixture *f = *state;
    struct buf question = BUF_EMPTY, answer = BUF_EMPTY;
    fixture_open(f, 64);
    assert_int_equal(fixture_append(f, fixture_space(f), 10, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    struct pages_copy *copy = open_copy(f, pin(f, "copy", false).id);
    assert_int_equal(pages_copy_ask(copy, &question, NULL), STATUS_OK);
    sim_vfs_fail_read(f->sim, 1);
    assert_int_equal(pages_answer(f->pages, buf_slice(&question), &answer, NULL), STATUS_IO);
    assert_true(pages_met_bad_page(f->pages));
    pages_copy_close(copy);
    buf_deinit(&question);
    buf_deinit(&answer);
}

int
main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        TEST(pins__pages_change__old_roots_stay),
        TEST(pins__released__slots_are_free),
        TEST(pins__for_this_process__end_with_it),
        TEST(pins__changes__are_the_pages_written_since),
        TEST(pins__reopened__are_all_there_or_damage),
        TEST(pins__bad_page_of_their_own__spares_the_node),
        TEST(copy__broken_off__goes_on_and_is_the_root),
        TEST(copy__between_keys__opens_with_its_own),
        TEST(copy__wrong_answer__is_refused),
        TEST(copy__source_cannot_read__has_met_a_bad_page),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
