/* working_set_test.c: base/working_set.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "base/prefetch.h"
#include "base/working_set.h"
#include "tests/lib/unit.h"

#define LINE ((size_t)PREFETCH_LINE_BYTES)

static void
working_set__touching_pieces__are_one_run(void **state)
{
    UNUSED(state);
    _Alignas(PREFETCH_LINE_BYTES) uint8_t memory[8 * LINE] = {0};
    struct working_set set = {0};
    working_set_add(&set, NULL, LINE);
    working_set_add(&set, memory + 2 * LINE - 1, 2); /* lines 1 and 2 */
    working_set_add(&set, memory + LINE, LINE);
    working_set_add(&set, memory, 1);
    working_set_add(&set, memory + 5 * LINE, 1);
    assert_int_equal(set.run_count, 2);
    assert_int_equal(set.line_count, 4);
    assert_ptr_equal(set.runs[0], memory);
    assert_int_equal(set.run_lines[0], 3);
    assert_ptr_equal(set.runs[1], memory + 5 * LINE);
}

static void
working_set__too_much__is_left_out(void **state)
{
    UNUSED(state);
    uint8_t memory[LINE * 2 * WORKING_SET_LINES_MAX] = {0};
    struct working_set whole = {0}, scattered = {0};
    working_set_add(&whole, memory, sizeof(memory));
    for (size_t at = 0; at < sizeof(memory); at += 2 * LINE) {
        working_set_add(&scattered, memory + at, 1);
    }
    assert_int_equal(whole.line_count, WORKING_SET_LINES_MAX);
    assert_int_equal(scattered.run_count, WORKING_SET_RUNS_MAX);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(working_set__touching_pieces__are_one_run),
        cmocka_unit_test(working_set__too_much__is_left_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
