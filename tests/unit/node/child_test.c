/* child_test.c: a program that hangs is killed. SPDX-License-Identifier: Apache-2.0 */
#include "base/child.h"
#include "base/macros.h"
#include "tests/lib/unit.h"

/* Either limit ends it: its patience without a hurry, and a hurry within its patience. */
static void
run__program_hangs__is_killed_at_the_first_limit(void **state)
{
    const char *argv[] = {"/bin/sleep", "60", NULL};
    const atomic_bool no = false, yes = true;
    const struct child cases[] = {
        {.argv = argv, .timeout_ms = 20, .hurry = &no, .hurry_ms = 600000},
        {.argv = argv, .timeout_ms = 600000, .hurry = &yes, .hurry_ms = 20}};
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        const char *why = child_run(cases[i], NULL);
        assert_string_equal(why != NULL ? why : "it ended", "did not end in time");
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(run__program_hangs__is_killed_at_the_first_limit)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
