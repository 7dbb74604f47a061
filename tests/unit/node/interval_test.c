/* interval_test.c: node/config/interval.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "node/config/interval.h"
#include "tests/lib/unit.h"

static void
interval_read__texts__seconds_or_refused(void **state)
{
    static const struct {
        const char *text;
        int64_t seconds; /* -1: refused */
    } cases[] = {{"1 day", 86400},
                 {"2 Days", 172800},
                 {"1h 30min", 5400},
                 {" 90 ", 90},
                 {"1week2s", 604802},
                 {"", -1},
                 {"day", -1},
                 {"1 month", -1},
                 {"-1 s", -1},
                 {"1.5 h", -1},
                 {"1 2 h", -1},
                 {"10 ms", -1},
                 {"99999999999999999999 s", -1}};
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        int64_t seconds = 0;
        assert_int_equal(interval_read(cases[i].text, &seconds) ? seconds : -1,
                         cases[i].seconds);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(interval_read__texts__seconds_or_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
