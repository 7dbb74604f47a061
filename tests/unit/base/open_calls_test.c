/* open_calls_test.c: base/open_calls.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/open_calls.h"
#include "tests/lib/unit.h"

/* Method: a short call is under way at every look; from time 10 to 20 a long one is, too. */
static void
open_calls__among_short_calls__only_a_long_one_ages(void **state)
{
    (void)state;
    struct open_calls calls = {0};
    unsigned long_group = 0;
    for (int64_t now = 1; now < 30; now++) {
        if (now == 10) {
            long_group = open_calls_begin(&calls);
        } else if (now == 20) {
            open_calls_end(&calls, long_group);
        }
        unsigned group = open_calls_begin(&calls);
        assert_int_equal(open_calls_look(&calls, now), now >= 10 && now < 20 ? now - 10 : 0);
        open_calls_end(&calls, group);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(open_calls__among_short_calls__only_a_long_one_ages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
