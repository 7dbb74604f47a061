/* volume_test.c: base/volume.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "base/volume.h"
#include "tests/lib/unit.h"

#define MIB ((uint64_t)1 << 20)

static void
volume__data_directory__has_the_floors_of_the_manual(void **state)
{
    struct volume volume;
    UNUSED(state);
    volume_init_for_data(&volume, 64 * MIB);
    assert_int_equal(volume_floor(&volume, USE_MOVE), 512 * MIB);
    assert_int_equal(volume_floor(&volume, USE_GROWTH), 256 * MIB);
    assert_int_equal(volume_floor(&volume, USE_FETCH), 128 * MIB);
    assert_int_equal(volume_floor(&volume, USE_CHECKPOINT), 96 * MIB);
}

/* Method: one story; each row is a measurement, and what follows from it. */
static void
volume__growth__resumes_above_where_it_stopped(void **state)
{
    static const struct {
        uint64_t free_mib;
        bool changes, refuses;
    } story[] = {{4, false, false},
                 {3, true, true},
                 {7, false, true},
                 {8, true, false},
                 {4, false, false}};
    struct volume volume;
    UNUSED(state);
    volume_init_for_tablespace(&volume);
    for (size_t i = 0; i < ARRAY_SIZE(story); i++) {
        assert_int_equal(volume_note(&volume, story[i].free_mib * MIB), story[i].changes);
        assert_int_equal(volume_refuses_growth(&volume), story[i].refuses);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(volume__data_directory__has_the_floors_of_the_manual),
        cmocka_unit_test(volume__growth__resumes_above_where_it_stopped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
