/* electorate_test.c: how many losses the voters survive. SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/electorate.h"
#include "tests/lib/unit.h"

static void
electorate_tolerance__cuts_and_troubles__counts_the_worst_losses(void **state)
{
    static const struct {
        unsigned tolerance;
        struct electorate electorate;
    } cases[] = {
        {0, {1, 0x1, 0x1, {0}}},
        {1, {3, 0x7, 0x7, {0}}},
        {1, {3, 0x8101, 0x8101, {0}}}, /* seats may have gaps */
        {0, {3, 0x3, 0x3, {0}}},       /* one is not counted on */
        {1, {3, 0x7, 0x3, {0}}},       /* one may vote, but not lead */
        {0, {3, 0x7, 0x1, {0}}},       /* only one may lead */
        {0, {3, 0x7, 0x7, {0, 0x4}}},  /* one way is cut */
        {1, {3, 0x7, 0x7, {0, 0x8}}},  /* the way to a learner is cut */
        {2, {5, 0x1f, 0x1f, {0}}},
        {1, {5, 0x1f, 0x1f, {0x2}}},
        {0, {5, 0x1f, 0x1f, {0x2, 0, 0x8}}}, /* without the fifth, each three have a cut */
        {0, {5, 0, 0, {0}}},
        {7, {16, 0xffff, 0xffff, {0}}},
    };
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        assert_int_equal(electorate_tolerance(&cases[i].electorate), cases[i].tolerance);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(electorate_tolerance__cuts_and_troubles__counts_the_worst_losses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
