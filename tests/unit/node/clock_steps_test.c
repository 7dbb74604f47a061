/* clock_steps_test.c: the dates that times get after steps of the wall clock.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "node/services/clock_steps.h"
#include "tests/lib/unit.h"

#define HOUR_US (INT64_C(3600) * 1000000)
#define RESTART (-1)
#define LOOKS 5

/* A look is the hours on the wall clock, and those that have passed in the process. */
static void
date__rows_of_steps__follows_the_last_clock(void **state)
{
    static const struct {
        struct {
            int wall, passed;
        } looks[LOOKS];
        int dates[LOOKS]; /* of the looks, after the last one */
    } cases[] = {
        /* Behind and put right: in the process, over restarts, twice, and after a long time. */
        {{{100, 0}, {71, 1}, {72, 1}, {103, 1}, {104, 1}}, {100, 101, 102, 103, 104}},
        {{{100, 0}, {70, RESTART}, {71, 1}, {105, RESTART}, {106, 1}},
         {100, 100, 101, 105, 106}},
        {{{100, 0}, {71, 1}, {62, 1}, {103, 1}, {104, 1}}, {100, 101, 102, 103, 104}},
        {{{100, 0}, {71, 1}, {111, 40}, {142, 1}, {143, 1}}, {100, 101, 141, 142, 143}},
        /* Behind, and put right in two steps. */
        {{{100, 0}, {71, 1}, {82, 1}, {103, 1}, {104, 1}}, {100, 71, 82, 103, 104}},
        /* Ahead and put right: for long, from the first look on, and before a suspension. */
        {{{100, 0}, {103, 1}, {143, 40}, {142, 1}, {143, 1}}, {100, 101, 141, 142, 143}},
        {{{130, 0}, {131, 1}, {102, 1}, {142, 40}, {200, RESTART}}, {100, 101, 102, 142, 200}},
        {{{100, 0}, {131, 1}, {102, 1}, {143, 1}, {144, 1}}, {100, 101, 102, 143, 144}},
        /* Ahead at a start. */
        {{{100, 0}, {131, RESTART}, {132, 1}, {103, 1}, {104, 1}}, {100, 101, 102, 103, 104}},
    };
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct clock_steps steps = {0};
        uint64_t eras[LOOKS];
        int64_t monotonic_ns = 0;
        for (size_t k = 0; k < LOOKS; k++) {
            steps.has_looked = steps.has_looked && cases[i].looks[k].passed != RESTART;
            monotonic_ns += cases[i].looks[k].passed * HOUR_US * 1000;
            clock_steps_look(&steps, cases[i].looks[k].wall * HOUR_US, monotonic_ns);
            eras[k] = steps.era;
        }
        for (size_t k = 0; k < LOOKS; k++) {
            assert_int_equal(
                clock_steps_date(&steps, cases[i].looks[k].wall * HOUR_US, eras[k]),
                cases[i].dates[k] * HOUR_US);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(date__rows_of_steps__follows_the_last_clock),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
