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

/* Method: one story of slices, with three rests for each unit of work and 20 ms at most.
 * The last slice follows a rest that a cancel has cut short. */
static void
rate_limiter__slices_of_time__earn_no_credit_and_rests_are_capped(void **state)
{
    static const struct {
        int64_t at_ms, worked_ms, due_ms;
    } story[] = {{5000, 1, 5003}, {5005, 2, 5011},  {9000, 1, 9003}, {9503, 500, 9523},
                 {9524, 1, 9527}, {9537, 10, 9557}, {9539, 2, 9559}};
    struct rate_limiter limiter = {0};
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(story); i++) {
        const struct time_charge charge = {story[i].worked_ms * MS_NS, 3, 20 * MS_NS,
                                           story[i].at_ms * MS_NS};
        assert_int_equal(rate_limiter_charge_time(&limiter, charge), story[i].due_ms * MS_NS);
    }
}

static void
rate_limiter__rest__ends_at_a_cancel_and_keeps_a_wake(void **state)
{
    const struct time_charge for_years = {.worked_ns = INT64_C(1) << 58,
                                          .rests_per_work = 3,
                                          .rest_ns_max = INT64_C(1) << 60,
                                          .now_ns = INT64_C(1) << 58};
    struct rate_limiter limiter = {0};
    struct waiter waiter;
    UNUSED(state);
    waiter_init(&waiter);
    waiter_wake(&waiter);
    waiter_cancel(&waiter);
    rate_limiter_rest(&limiter, for_years, &waiter);
    assert_int_equal(waiter_wait(&waiter, 0), STATUS_OK);
    waiter_deinit(&waiter);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rate_limiter__charges__idle_time_counts_for_a_tenth_of_a_second),
        cmocka_unit_test(rate_limiter__cancelled_waiter__does_not_sleep),
        cmocka_unit_test(rate_limiter__slices_of_time__earn_no_credit_and_rests_are_capped),
        cmocka_unit_test(rate_limiter__rest__ends_at_a_cancel_and_keeps_a_wake),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
