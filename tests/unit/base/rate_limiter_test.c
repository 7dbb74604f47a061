/* rate_limiter_test.c: base/rate_limiter.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "base/rate_limiter.h"
#include "tests/lib/unit.h"

#define MS_NS INT64_C(1000000)

/* Method: one story; each row is a charge, and the time at which the work may go on. */
static void
rate_limiter__charges__idle_time_counts_for_a_tenth_of_a_second(void **state)
{
    static const struct {
        int64_t at_ms;
        uint64_t bytes, bytes_per_second;
        int64_t due_ms;
    } story[] = {{5000, 50, 1000, 4950},   {5000, 50, 1000, 5000},  {5000, 500, 1000, 5500},
                 {5000, 500, 1000, 6000},  {6050, 200, 1000, 6200}, {6200, 200, 100, 8200},
                 {60000, 300, 1000, 60200}};
    struct rate_limiter limiter = {0};
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(story); i++) {
        const struct rate_charge charge = {story[i].bytes, story[i].bytes_per_second,
                                           story[i].at_ms * MS_NS};
        assert_int_equal(rate_limiter_charge(&limiter, charge), story[i].due_ms * MS_NS);
    }
}

static void
rate_limiter__cancelled_waiter__does_not_sleep(void **state)
{
    const struct rate_charge for_years = {.bytes = UINT64_C(1) << 32, .bytes_per_second = 1};
    struct rate_limiter limiter = {0};
    struct waiter waiter;
    UNUSED(state);
    waiter_init(&waiter);
    waiter_cancel(&waiter);
    assert_false(rate_limiter_wait(&limiter, for_years, &waiter));
    waiter_deinit(&waiter);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rate_limiter__charges__idle_time_counts_for_a_tenth_of_a_second),
        cmocka_unit_test(rate_limiter__cancelled_waiter__does_not_sleep),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
