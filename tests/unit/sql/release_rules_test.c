/* release_rules_test.c: the rules of release 0.6.0 that the database "postgres" keeps, and the
 * sorts that are stable in every database. PostgreSQL has neither, so no dialogue tests them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/cases.h"

#include <stdlib.h>

#define MAKE_TABLE "CREATE TABLE t AS SELECT id, id % 2 AS k FROM generate_series(1, 9) AS id"

static bool
is_stable(struct lab_session *session, const char *text)
{
    char *expected = strdup(lab_run(session, "SELECT id FROM t ORDER BY k, id"));
    assert_non_null(expected);
    const bool is = strcmp(lab_run(session, text), expected) == 0;
    free(expected);
    return is;
}

static void
postgres__open_order_and_type__are_those_of_0_6_0(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, MAKE_TABLE, NULL);
    assert_true(is_stable(&f->a, "SELECT id FROM t ORDER BY k"));
    expect_state(&f->a, "PREPARE untyped AS SELECT concat($1, $2)", NULL);
    expect_state(&f->a,
                 "SELECT 'yesterday 10:00'::time, makeaclitem(10, 10, 'select', false) <> 'x'",
                 NULL);
    expect_state(&f->a,
                 "CREATE TABLE list AS SELECT ARRAY[1] AS a; UPDATE list SET a[2:1] = '{5}'",
                 NULL);
}

static void
other_database__sort_of_a_page__is_stable(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE DATABASE other", NULL);
    lab_disconnect(&f->b);
    lab_connect_to(&f->lab, "other", &f->b);
    expect_state(&f->b, MAKE_TABLE, NULL);
    assert_false(is_stable(&f->b, "SELECT id FROM t ORDER BY k"));
    assert_true(is_stable(&f->b, "SELECT id FROM t ORDER BY k LIMIT 9"));
    assert_true(is_stable(&f->b, "SELECT id FROM t ORDER BY k OFFSET 0"));
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(postgres__open_order_and_type__are_those_of_0_6_0),
        CASE(other_database__sort_of_a_page__is_stable),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
