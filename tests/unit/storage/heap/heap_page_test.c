/* heap_page_test.c: which line a new row gets. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/heap_page.h"
#include "tests/lib/unit.h"

#define PAGE_BYTES 4096U

static unsigned
insert(uint8_t *page, uint64_t xid, size_t size)
{
    static const uint8_t zeros[PAGE_BYTES];
    const struct version version = {
        .xmin = xid, .row = {1}, .prev = VERSION_AT_NONE, .tuple = slice_make(zeros, size)};
    return heap_page_add(page, PAGE_BYTES, &version);
}

static void
heap_page__line_is_freed_between_two_inserts__is_left_to_another_transaction(void **state)
{
    UNUSED(state);
    uint8_t page[PAGE_BYTES] = {0};
    assert_int_equal(insert(page, 5, 8), 0);
    assert_int_equal(insert(page, 6, 8), 1);
    heap_page_free(page, 0);
    assert_int_equal(insert(page, 6, 8), 2);
    heap_page_compact(page, PAGE_BYTES);
    assert_int_equal(insert(page, 6, 8), 3);
    assert_int_equal(insert(page, 7, 8), 0);
}

static void
heap_page__no_room_for_a_new_line__takes_the_free_one(void **state)
{
    UNUSED(state);
    uint8_t page[PAGE_BYTES] = {0};
    assert_int_equal(insert(page, 5, 8), 0);
    assert_int_equal(insert(page, 6, 8), 1);
    heap_page_free(page, 0);
    assert_int_equal(insert(page, 6, heap_page_room(page, PAGE_BYTES)), 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(
            heap_page__line_is_freed_between_two_inserts__is_left_to_another_transaction),
        cmocka_unit_test(heap_page__no_room_for_a_new_line__takes_the_free_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
