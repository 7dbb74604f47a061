/* release_test.c: versions as texts and numbers. SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* A version becomes the name of a folder, so it has one spelling only. */
static void
release_parse__any_other_spelling__is_refused(void **state)
{
    (void)state;
    static const char *const texts[] = {"",         "0.6",
                                        "0.6.",     "0.6.1.",
                                        "0.6.1/..", "0.06.1",
                                        " 0.6.1",   "0.6.-1",
                                        "0.6.1000", "v0.6.1",
                                        "0..1",     "0.0.0",
                                        "1000.0.0", "0.6.99999999999999999999"};
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        assert_int_equal(release_parse(texts[i]), 0);
    }
    assert_int_equal(release_parse("999.999.999"), RELEASE_NUMBER(999, 999, 999));
    assert_true(release_parse("0.10.0") > release_parse("0.9.12"));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(release_parse__any_other_spelling__is_refused)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
