/* freshness_test.c: marks of how old a member's state is.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "cluster/reads/freshness.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* Goal: however far apply lags, the state is never called newer than it is, and is called older
 * by a tenth of its lag at most. Entry N is acknowledged at time N. */
static void
freshness__apply_lags__bounds_the_age_closely(void **state)
{
    UNUSED(state);
    for (uint64_t lag = 1; lag <= 10000; lag *= 10) {
        struct freshness freshness = {0};
        for (uint64_t now = 1; now < 4 * lag; now++) {
            uint64_t applied = now > lag ? now - lag : 0, index = 0;
            int64_t until = 0;
            freshness_add(&freshness, (struct freshness_mark){(int64_t)now, now}, applied);
            assert_int_equal(freshness_complete_until(&freshness, applied, &until),
                             applied > 0);
            assert_in_range(applied - (uint64_t)until, 0, lag / 10);
            assert_true(freshness_index_since(&freshness, (int64_t)applied, &index));
            assert_in_range(index - applied, 1, 1 + lag / 10);
            assert_false(freshness_index_since(&freshness, (int64_t)now, &index));
        }
    }
}

/* Goal: after a forced recovery the log may be shorter than an earlier mark says. */
static void
freshness__index_goes_back__older_mark_is_dropped(void **state)
{
    UNUSED(state);
    struct freshness freshness = {0};
    int64_t until = 0;
    freshness_add(&freshness, (struct freshness_mark){.asked_ns = 1, .index = 90}, 50);
    freshness_add(&freshness, (struct freshness_mark){.asked_ns = 2, .index = 60}, 50);
    assert_true(freshness_complete_until(&freshness, 60, &until));
    assert_int_equal(until, 2);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(freshness__apply_lags__bounds_the_age_closely),
        cmocka_unit_test(freshness__index_goes_back__older_mark_is_dropped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
