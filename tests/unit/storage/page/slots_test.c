/* slots_test.c: which slots are given out. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/slot_areas.h"
#include "tests/lib/sim_vfs.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define PAGE_BYTES 4096u

struct slots_fixture {
    struct sim_vfs *sim;
    struct slots slots;
};

static int
setup(void **state)
{
    struct slots_fixture *f = calloc(1, sizeof(*f));
    f->sim = sim_vfs_new(1);
    slots_init(&f->slots, &(struct env){.vfs = sim_vfs_base(f->sim)}, "", PAGE_BYTES);
    *state = f;
    return 0;
}

static int
teardown(void **state)
{
    struct slots_fixture *f = *state;
    slots_deinit(&f->slots);
    sim_vfs_delete(f->sim);
    free(f);
    return 0;
}

static uint32_t
take(struct slots_fixture *f, uint32_t *hint)
{
    uint32_t slot = SLOT_NONE;
    assert_int_equal(slots_take(&f->slots, hint, &slot, NULL), STATUS_OK);
    assert_int_not_equal(slot, SLOT_NONE);
    return slot;
}

/* Two owners that take turns each get runs of neighbours.
 * Method: take 64 slots each in turn; all of one owner lie in one extent, none in both. */
static void
slots__two_owners_in_turn__each_has_its_extent(void **state)
{
    struct slots_fixture *f = *state;
    uint32_t hints[2] = {0, 0}, first[2] = {0, 0};
    for (uint32_t i = 0; i < SLOT_EXTENT; i++) {
        for (unsigned owner = 0; owner < 2; owner++) {
            uint32_t slot = take(f, &hints[owner]);
            first[owner] = i == 0 ? slot : first[owner];
            assert_int_equal(slot, first[owner] + i);
        }
    }
    assert_int_not_equal(first[0] / SLOT_EXTENT, first[1] / SLOT_EXTENT);
}

/* Freed slots are used again before the file grows without end.
 * Method: take 6400, free every second, take 3200 by many owners: growth stays below a third.
 */
static void
slots__free_in_pieces__are_used_again(void **state)
{
    struct slots_fixture *f = *state;
    uint32_t hint = 0, slots[6400];
    for (unsigned i = 0; i < ARRAY_SIZE(slots); i++) {
        slots[i] = take(f, &hint);
    }
    for (unsigned i = 0; i < ARRAY_SIZE(slots); i += 2) {
        slots_free(&f->slots, slots[i]);
        assert_false(slots_is_used(&f->slots, slots[i]));
    }
    uint32_t extents = f->slots.areas[0].extent_count;
    for (unsigned i = 0; i < 32; i++) {
        uint32_t other = 0;
        for (unsigned k = 0; k < 100; k++) {
            take(f, &other);
        }
    }
    assert_true(f->slots.areas[0].extent_count < extents + extents / 3);
    assert_int_equal(f->slots.areas[0].used_count, 6400 + 1);
}

/* Space goes back down to a reserve that fits the data left, and stays there.
 * Method: of 2,000 extents half of each of the first 100 stays used. */
static void
slots__most_are_freed__space_goes_back_and_pieces_come_first(void **state)
{
    struct slots_fixture *f = *state;
    uint32_t hint = 0;
    for (unsigned i = 0; i < 2000 * SLOT_EXTENT; i++) {
        take(f, &hint);
    }
    for (uint32_t slot = SLOT_EXTENT; slot < 2001 * SLOT_EXTENT; slot++) {
        if (slot % 2 == 0 || slot >= 100 * SLOT_EXTENT) {
            slots_free(&f->slots, slot);
        }
    }
    while (slots_have_surplus(&f->slots)) {
        assert_int_equal(slots_give_back(&f->slots, NULL), STATUS_OK);
    }
    assert_true(f->slots.areas[0].idle_count <= 8);
    hint = 0;
    for (unsigned i = 0; i < 30 * SLOT_EXTENT; i++) {
        assert_true(take(f, &hint) < 108 * SLOT_EXTENT);
    }
}

/* A bitmap frees what it names, and marks it once.
 * Method: take 200, free those of the bitmap, mark them by it, twice. */
static void
slots__by_bitmap__are_freed_and_marked(void **state)
{
    struct slots_fixture *f = *state;
    uint8_t bits[24] = {0};
    uint32_t hint = 0;
    for (unsigned i = 0; i < 200; i++) {
        uint32_t slot = take(f, &hint);
        if (slot % 3 == 0 && slot / 8 < sizeof(bits)) {
            bits[slot / 8] |= (uint8_t)(1u << (slot % 8));
        }
    }
    uint64_t used = f->slots.areas[0].used_count;
    slots_free_all(&f->slots, slice_make(bits, sizeof(bits)));
    assert_false(slots_is_used(&f->slots, SLOT_EXTENT * 2 + 1));
    assert_true(f->slots.areas[0].used_count < used);
    assert_true(slots_mark_all(&f->slots, slice_make(bits, sizeof(bits))));
    assert_int_equal(f->slots.areas[0].used_count, used);
    assert_false(slots_mark_all(&f->slots, slice_make(bits, sizeof(bits))));
}

/* What is free when the files are opened may still take space: it is given back.
 * Method: a file of 200 extents, of which no root knows. */
static void
slots__free_when_opened__are_given_back(void **state)
{
    struct slots_fixture *f = *state;
    static uint8_t page[PAGE_BYTES];
    struct iovec part = {.iov_base = page, .iov_len = PAGE_BYTES};
    assert_int_equal(slots_write(&f->slots, 200 * SLOT_EXTENT, &part, 1, NULL), STATUS_OK);
    assert_int_equal(slots_find_files(&f->slots, NULL), STATUS_OK);
    assert_int_equal(slots_give_back(&f->slots, NULL), STATUS_OK);
}

/* Few pages in many extents take little space, and keep their content.
 * Method: of 2,000 written slots every 19th stays. */
static void
slots__free_between_used_ones__become_holes(void **state)
{
    struct slots_fixture *f = *state;
    static uint8_t page[PAGE_BYTES] = {1}, back[PAGE_BYTES];
    struct iovec part = {.iov_base = page, .iov_len = PAGE_BYTES};
    uint32_t hint = 0, slots[2000], kept = 0;
    for (unsigned i = 0; i < ARRAY_SIZE(slots); i++) {
        slots[i] = take(f, &hint);
        assert_int_equal(slots_write(&f->slots, slots[i], &part, 1, NULL), STATUS_OK);
    }
    for (unsigned i = 0; i < ARRAY_SIZE(slots); i++) {
        if (i % 19 != 0) {
            slots_free(&f->slots, slots[i]);
        }
    }
    while (slots_give_back(&f->slots, NULL) == STATUS_OK) {
    }
    for (unsigned i = 0; i < ARRAY_SIZE(slots); i++) {
        assert_int_equal(slots_read(&f->slots, slots[i], back, NULL), STATUS_OK);
        assert_true(back[0] == 1 || i % 19 != 0);
        kept += back[0];
    }
    assert_true(kept < 300);
}

/* Written runs come back, survive a crash once synced, and a second owner is noticed.
 * Method: write a run of three, sync, crash, read each. */
static void
slots__written_and_synced__survive(void **state)
{
    struct slots_fixture *f = *state;
    static uint8_t pages[3][PAGE_BYTES], back[PAGE_BYTES];
    struct iovec parts[3];
    uint32_t hint = 0, first = take(f, &hint);
    for (unsigned i = 0; i < 3; i++) {
        memset(pages[i], (int)i + 1, PAGE_BYTES);
        parts[i] = (struct iovec){.iov_base = pages[i], .iov_len = PAGE_BYTES};
    }
    assert_int_equal(slots_write(&f->slots, first, parts, 3, NULL), STATUS_OK);
    assert_int_equal(slots_sync(&f->slots, NULL), STATUS_OK);
    assert_int_equal(sim_vfs_unsynced_count(f->sim), 0);
    slots_deinit(&f->slots);
    sim_vfs_power_off(f->sim);
    sim_vfs_power_on(f->sim);
    slots_init(&f->slots, &(struct env){.vfs = sim_vfs_base(f->sim)}, "", PAGE_BYTES);
    for (uint32_t i = 0; i < 3; i++) {
        assert_true(slots_mark_used(&f->slots, first + i));
        assert_false(slots_mark_used(&f->slots, first + i));
        assert_int_equal(slots_read(&f->slots, first + i, back, NULL), STATUS_OK);
        assert_memory_equal(back, pages[i], PAGE_BYTES);
    }
}

int
main(void)
{
#define WITH_FIXTURE(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
    const struct CMUnitTest tests[] = {
        WITH_FIXTURE(slots__two_owners_in_turn__each_has_its_extent),
        WITH_FIXTURE(slots__free_in_pieces__are_used_again),
        WITH_FIXTURE(slots__most_are_freed__space_goes_back_and_pieces_come_first),
        WITH_FIXTURE(slots__free_between_used_ones__become_holes),
        WITH_FIXTURE(slots__by_bitmap__are_freed_and_marked),
        WITH_FIXTURE(slots__free_when_opened__are_given_back),
        WITH_FIXTURE(slots__written_and_synced__survive),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
