/* join_rows_test.c: joins whose estimates were far too low, and the plans that follow.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/cases.h"

#include <stdlib.h>

static void
make_tables(struct fixture *f)
{
    expect_state(
        &f->a,
        "CREATE TABLE sale AS SELECT g AS ticket, g % 500 AS item "
        "FROM generate_series(1, 2000) g;"
        "CREATE TABLE refund AS SELECT * FROM sale WHERE ticket <= 200; ANALYZE sale, refund",
        NULL);
}

static long
estimate(struct lab_session *session, const char *text)
{
    const char *rows = strstr(lab_run(session, text), "rows=");
    assert_non_null(rows);
    return strtol(rows + strlen("rows="), NULL, 10);
}

static void
join__composite_key__has_no_more_values_than_rows(void **state)
{
    struct fixture *f = *state;
    make_tables(f);
    assert_in_range(
        estimate(&f->a, "EXPLAIN SELECT FROM sale JOIN refund USING (ticket, item)"), 100, 400);
}

static void
left_join__right_column_is_null__keeps_rows_without_partner(void **state)
{
    struct fixture *f = *state;
    make_tables(f);
    assert_in_range(estimate(&f->a,
                             "EXPLAIN SELECT FROM sale LEFT JOIN refund r USING (ticket) "
                             "WHERE r.item IS NULL"),
                    1500, 2000);
}

static void
anti_join__all_values_seem_to_match__keeps_more_than_a_few_rows(void **state)
{
    struct fixture *f = *state;
    make_tables(f);
    assert_in_range(estimate(&f->a, "EXPLAIN SELECT FROM sale s WHERE NOT EXISTS "
                                    "(SELECT FROM sale o WHERE o.ticket = s.ticket)"),
                    50, 200);
}

/* The small parts are guessed to have one row each, so their product looks free. */
static void
join__condition_of_three_parts__makes_no_product(void **state)
{
    struct fixture *f = *state;
    make_tables(f);
    const char *plan = lab_run(
        &f->a, "EXPLAIN WITH w AS (SELECT *, item % 2 AS x, item % 3 AS y FROM refund) "
               "SELECT FROM w a, w b, sale s WHERE a.x = 1 AND a.y = 1 AND b.x = 0 AND b.y = 1 "
               "AND a.ticket = s.ticket AND b.item = s.item AND a.item + b.ticket > s.ticket");
    assert_non_null(strstr(plan, "Hash Join"));
    assert_null(strstr(plan, "Nested Loop"));
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(join__composite_key__has_no_more_values_than_rows),
        CASE(left_join__right_column_is_null__keeps_rows_without_partner),
        CASE(anti_join__all_values_seem_to_match__keeps_more_than_a_few_rows),
        CASE(join__condition_of_three_parts__makes_no_product),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
