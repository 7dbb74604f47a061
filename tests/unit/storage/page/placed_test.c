/* placed_test.c: places since the newest root. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/placed.h"
#include "tests/lib/sim_vfs.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

struct placed_fixture {
    struct sim_vfs *sim;
    struct slots slots;
    struct placed placed;
    uint32_t hint;
};

static int
setup(void **state)
{
    struct placed_fixture *f = calloc(1, sizeof(*f));
    f->sim = sim_vfs_new(1);
    slots_init(&f->slots, &(struct env){.vfs = sim_vfs_base(f->sim)}, "", 4096);
    placed_init(&f->placed, &f->slots, 1);
    *state = f;
    return 0;
}

static int
teardown(void **state)
{
    struct placed_fixture *f = *state;
    placed_deinit(&f->placed);
    slots_deinit(&f->slots);
    sim_vfs_delete(f->sim);
    free(f);
    return 0;
}

/* Writes page `no` of space 1 for `epoch`, as spaces.c does; the slot that it lies in now. */
static uint32_t
write_page(struct placed_fixture *f, uint32_t no, uint64_t epoch)
{
    struct page_ref ref = {.slot = placed_take_back(&f->placed, 1, no, epoch)};
    if (ref.slot == SLOT_NONE) {
        assert_int_equal(slots_take(&f->slots, &f->hint, &ref.slot, NULL), STATUS_OK);
    }
    placed_put(&f->placed, 1, no, epoch, ref);
    return ref.slot;
}

static uint32_t
find(struct placed_fixture *f, uint32_t no)
{
    struct page_ref ref;
    return placed_find(&f->placed, 1, no, &ref) ? ref.slot : SLOT_NONE;
}

/* A checkpoint sees its epoch, readers see the newest place.
 * Method: write pages 0 to 999, cut, write some again in either epoch. */
static void
placed__during_a_checkpoint__epochs_are_apart(void **state)
{
    struct placed_fixture *f = *state;
    for (uint32_t no = 0; no < 1000; no++) {
        write_page(f, no, 1);
    }
    uint32_t first = find(f, 7);
    assert_int_equal(write_page(f, 7, 1), first); /* no root has it: the same slot again */
    placed_cut(&f->placed);
    uint32_t newer = write_page(f, 7, 2);
    assert_int_not_equal(newer, first);
    assert_int_equal(find(f, 7), newer);
    assert_int_equal(write_page(f, 8, 1), find(f, 8)); /* late for the cut */
    size_t count = 0;
    struct placed_page *list = placed_list(&f->placed, &count);
    assert_int_equal(count, 1000);
    for (uint32_t no = 0; no < 1000; no++) {
        assert_int_equal(list[no].no, no);
    }
    assert_int_equal(list[7].ref.slot, first);
    free(list);
    placed_done(&f->placed);
    assert_int_equal(find(f, 7), newer);
    assert_int_equal(find(f, 8), SLOT_NONE); /* the map knows */
    assert_int_equal(atomic_load(&f->placed.count), 1);
}

/* A refused checkpoint loses no place, and gives up slots that a newer one replaced.
 * Method: two pages, cut, one of them again, refuse; count slots after the fold. */
static void
placed__refused_checkpoint__is_folded(void **state)
{
    struct placed_fixture *f = *state;
    write_page(f, 1, 1);
    uint32_t kept = write_page(f, 2, 1);
    placed_cut(&f->placed);
    uint32_t newer = write_page(f, 1, 2);
    placed_failed(&f->placed);
    assert_int_equal(find(f, 1), newer);
    assert_int_equal(find(f, 2), kept);
    placed_fold(&f->placed);
    assert_int_equal(find(f, 1), newer);
    assert_int_equal(find(f, 2), kept);
    assert_int_equal(f->slots.areas[0].used_count, 2 + 1);
    assert_int_equal(write_page(f, 2, 1), kept); /* an image of the older epoch counts as new */
}

int
main(void)
{
#define WITH_FIXTURE(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
    const struct CMUnitTest tests[] = {
        WITH_FIXTURE(placed__during_a_checkpoint__epochs_are_apart),
        WITH_FIXTURE(placed__refused_checkpoint__is_folded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
