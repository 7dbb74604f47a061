/* clock_steps_test.c: which steps of the wall clock show that it was behind.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "node/backup/clock_steps.h"
#include "tests/lib/unit.h"

#define HOUR_US (INT64_C(3600) * 1000000)
#define RESTART (-1)

/* A look is the hours on the wall clock, and those that have passed in the process. */
static void
look__rows_of_steps__only_an_undone_step_back_counts(void **state)
{
    static const struct {
        struct {
            int wall, passed;
        } looks[4];
        int behind; /* the hours that the last look gives */
    } cases[] = {
        {{{100, 0}, {71, 1}, {72, 1}, {103, 1}}, 30},
        {{{100, 0}, {70, RESTART}, {71, 1}, {105, RESTART}}, 30},
        {{{100, 0}, {101, 1}, {102, 1}, {133, 1}}, 0}, /* a suspended machine */
        {{{100, 0}, {131, 1}, {102, 1}, {133, 1}}, 0}, /* ahead, right, and ahead again */
        {{{100, 0}, {71, 1}, {72, 1}, {80, 1}}, 0},    /* a shorter step */
        {{{100, 0}, {71, 1}, {111, 40}, {142, 1}}, 0}, /* the step back was right */
    };
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct clock_steps steps = {0};
        struct clock_step step = {0};
        int64_t monotonic_ns = 0;
        for (size_t k = 0; k < ARRAY_SIZE(cases[i].looks); k++) {
            assert_int_equal(step.was_behind_us, 0);
            steps.has_looked = steps.has_looked && cases[i].looks[k].passed != RESTART;
            monotonic_ns += cases[i].looks[k].passed * HOUR_US * 1000;
            step = clock_steps_look(&steps, cases[i].looks[k].wall * HOUR_US, monotonic_ns);
        }
        assert_int_equal(step.was_behind_us, cases[i].behind * HOUR_US);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(look__rows_of_steps__only_an_undone_step_back_counts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
