/* zone_test.c: time zones: their rules, and files that are damaged.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/datetime.h"
#include "sql/types/zone_internal.h"

#include <stdio.h>
#include <stdlib.h>

// clang-format off
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
// clang-format on

#define FILE_BYTES 8192

/* POSIX rules give the offsets that they say, on both sides of a change and in both
 * hemispheres. Method: moments around changes, as a PostgreSQL 15 server shows them. */
static void
zone__posix_rules__offsets(void **state)
{
    static const struct {
        const char *zone;
        int year, month, day, hour, offset; /* UTC; offset in minutes */
    } cases[] = {
        {"CET-1CEST,M3.5.0,M10.5.0/3", 2050, 3, 27, 0, 60},
        {"CET-1CEST,M3.5.0,M10.5.0/3", 2050, 3, 27, 1, 120},
        {"CET-1CEST,M3.5.0,M10.5.0/3", 2050, 10, 29, 23, 120},
        {"CET-1CEST,M3.5.0,M10.5.0/3", 2050, 10, 30, 1, 60},
        {"AEST-10AEDT,M10.1.0,M4.1.0/3", 2050, 1, 1, 0, 660},
        {"AEST-10AEDT,M10.1.0,M4.1.0/3", 2050, 7, 1, 0, 600},
        {"XXX3YYY,J60/0,J300/0", 2024, 2, 29, 12, -180},
        {"XXX3YYY,J60/0,J300/0", 2024, 3, 1, 12, -120},
        {"<+0530>-5:30", 2024, 3, 1, 12, 330},
    };
    (void)state;
    struct zones *zones = zones_open(vfs_system(), "/nonexistent");
    for (unsigned i = 0; i < ARRAY_SIZE(cases); i++) {
        struct diag diag = {0};
        const struct zone *zone = NULL;
        assert_int_equal(zones_find(zones, cases[i].zone, &zone, &diag), STATUS_OK);
        int64_t at = date_from_calendar(cases[i].year, cases[i].month, cases[i].day) * DAY_US +
                     cases[i].hour * HOUR_US;
        assert_int_equal(zone_at(zone, at).offset_seconds, cases[i].offset * 60);
        assert_int_equal(zone_from_local(zone, zone_to_local(zone, at)), at);
    }
    static const char *const wrong[] = {
        "CET-168",          "CET",  "CET-1CEST,M13.1.0,M10.5.0", "",      "CET-1<>",
        "CET-1CEST,M3.5.0", "<+02", "CET-1CEST,J0,J1",           "../CET"};
    for (unsigned i = 0; i < ARRAY_SIZE(wrong); i++) {
        struct diag diag = {0};
        const struct zone *zone = NULL;
        assert_int_equal(zones_find(zones, wrong[i], &zone, &diag), STATUS_NOT_FOUND);
    }
    zones_close(zones);
}

/* A damaged file is refused, or read without harm. Method: each shorter file, and each byte
 * changed, with the bytes in memory of just that size, for the sanitizers. */
static void
zone__damaged_file__no_harm(void **state)
{
    static uint8_t whole[FILE_BYTES];
    (void)state;
    FILE *file = fopen("/usr/share/zoneinfo/Europe/Berlin", "re");
    if (file == NULL) {
        skip(); /* there is no tz data here */
    }
    size_t size = fread(whole, 1, sizeof(whole), file);
    fclose(file);
    for (size_t i = 0; i <= 2 * size; i++) {
        struct arena arena;
        struct zone zone = {0};
        arena_init(&arena);
        size_t used = i <= size ? i : size;
        uint8_t *copy = malloc(used + 1);
        assert_non_null(copy);
        memcpy(copy, whole, used);
        if (i > size) {
            copy[i - size - 1] ^= 0x55;
        }
        enum status status = zone__read_file(copy, used, &arena, &zone);
        assert_true(i > size || (status == STATUS_OK) == (i == size));
        if (status == STATUS_OK) {
            assert_in_range(zone_at(&zone, 0).offset_seconds + ZONE_OFFSET_MAX, 0,
                            2 * ZONE_OFFSET_MAX);
        }
        free(copy);
        arena_deinit(&arena);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(zone__posix_rules__offsets),
                                       cmocka_unit_test(zone__damaged_file__no_harm)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
