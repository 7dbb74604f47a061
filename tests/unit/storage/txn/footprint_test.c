/* footprint_test.c: a footprint keeps keys apart while it can, and never loses one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/serial/footprint.h"
#include "tests/unit/storage/txn/lab.h"

#include <stdio.h>

static const struct span *
key_span(struct span_room *room, uint32_t table, uint64_t layout, const char *key)
{
    const struct key_range range = {{7}, slice_from_text(key), slice_from_text(key), true};
    assert_true(span_of_range(room, (struct object_id){table}, layout, &range));
    return &room->span;
}

static const struct span *
number_span(struct span_room *room, uint32_t table, uint64_t number)
{
    char key[24];
    snprintf(key, sizeof(key), "%020llu", (unsigned long long)number);
    return key_span(room, table, 1, key);
}

static void
touches__other_key_or_layout__only_the_layout_conflicts(void **state)
{
    UNUSED(state);
    struct footprint footprint = {0};
    struct span_room room;
    footprint_add(&footprint, key_span(&room, 1, 1, "b"));
    assert_false(footprint_touches(&footprint, key_span(&room, 1, 1, "a")));
    assert_false(footprint_touches(&footprint, key_span(&room, 1, 1, "c")));
    assert_false(footprint_touches(&footprint, key_span(&room, 65, 1, "b")));
    assert_true(footprint_covers(&footprint, key_span(&room, 1, 1, "b\xff")));
    assert_true(footprint_touches(&footprint, key_span(&room, 1, 2, "x")));
    assert_false(footprint_covers(&footprint, key_span(&room, 1, 2, "b")));
    footprint_add(&footprint, &room.span);
    assert_true(footprint_covers(&footprint, key_span(&room, 1, 3, "y")));
    footprint_deinit(&footprint);
}

static void
coarsen__many_keys__bounded_and_none_lost(void **state)
{
    UNUSED(state);
    enum { KEYS = 50000 };
    struct footprint footprint = {0};
    struct span_room room;
    footprint_add(&footprint, number_span(&room, 2, 1));
    footprint_add(&footprint, number_span(&room, 2, 3));
    for (uint64_t i = 0; i < KEYS; i++) {
        footprint_add(&footprint, number_span(&room, 1, hash_word(i)));
        UNUSED(footprint_coarsen(&footprint));
        assert_true(footprint.bytes <= FOOTPRINT_BYTES_MAX);
    }
    for (uint64_t i = 0; i < KEYS; i++) {
        assert_true(footprint_covers(&footprint, number_span(&room, 1, hash_word(i))));
    }
    assert_false(footprint_touches(&footprint, number_span(&room, 2, 2)));
    footprint_deinit(&footprint);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(touches__other_key_or_layout__only_the_layout_conflicts),
        cmocka_unit_test(coarsen__many_keys__bounded_and_none_lost),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
