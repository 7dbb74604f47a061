/* crash_key_test.c: sql/crash_key.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/crash_key.h"
#include "tests/lib/unit.h"

static void
crash_fingerprint__names_and_lengths_of_lists__do_not_count(void **state)
{
    static const struct {
        const char *one, *other;
        bool is_same;
    } cases[] = {
        {"PREPARE p1 (float8) AS SELECT f($1)", "prepare \"as\"(float8) as SELECT f($1)", true},
        {"PREPARE p1 AS SELECT f($1)", "SELECT f(7)", true},
        {"PREPARE p1 AS SELECT f($1)", "PREPARE p1 AS SELECT g($1)", false},
        {"SELECT a IN (1) FROM t", "SELECT a IN (-1, NULL, $1, 'x') FROM t", true},
        {"SELECT (a, b) IN ((1, 2::int))", "SELECT (a, b) IN ((1, 2::int), (3, 4::int))", true},
        {"SELECT ARRAY[1], b", "SELECT ARRAY[1, 2, 3], b", true},
        {"SELECT a IN (1) FROM t", "SELECT a IN (1) FROM u", false},
        {"SELECT a IN (1)", "SELECT a IN (1, f(2))", false},
        {"SELECT f(1)", "SELECT f(1, 2)", false},
        {"INSERT INTO t VALUES (1, now()), (2, NULL) RETURNING a",
         "INSERT INTO t VALUES (1, DEFAULT), (2, now()), (3, true) RETURNING a", true},
        {"VALUES (1, ARRAY[1])", "VALUES (1, ARRAY[1, 2]), (2, ARRAY[3])", true},
        {"VALUES (1) LIMIT f(1)", "VALUES (1), (2) LIMIT g(1)", false},
        {"VALUES (1)", "VALUES (1, 2)", false},
    };
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        assert_int_equal(sql_crash_fingerprint(slice_from_text(cases[i].one)) ==
                             sql_crash_fingerprint(slice_from_text(cases[i].other)),
                         cases[i].is_same);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(crash_fingerprint__names_and_lengths_of_lists__do_not_count),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
