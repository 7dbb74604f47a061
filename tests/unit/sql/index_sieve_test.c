/* index_sieve_test.c: a scan that asks a second index gives the rows of one that does not.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/cases.h"

#include <stdio.h>
#include <stdlib.h>

static const char *const conditions[] = {
    "a = 7 AND b = 3",     "a = 7 AND b IN (1, 2, NULL)", "a IN (6, 7) AND b BETWEEN 3 AND 4",
    "a = 7 AND b IS NULL", "a BETWEEN 7 AND 8 AND b = 5",
};

static void
expect_same_rows(struct lab_session *session, bool is_planned)
{
    for (size_t i = 0; i < ARRAY_SIZE(conditions); i++) {
        char text[256];
        snprintf(text, sizeof(text), "EXPLAIN SELECT count(*), sum(id) FROM t WHERE %s",
                 conditions[i]);
        assert_true(!is_planned || strstr(lab_run(session, text), "Intersected With") != NULL);
        char *sifted = strdup(lab_run(session, text + strlen("EXPLAIN ")));
        snprintf(text, sizeof(text), "SELECT count(*), sum(id) FROM t WHERE (%s) IS TRUE",
                 conditions[i]);
        assert_string_equal(sifted, lab_run(session, text));
        assert_null(strstr(sifted, "\n0"));
        free(sifted);
    }
}

static void
sieve__rows_change_in_and_beside_a_transaction__loses_none(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE t AS SELECT g AS id, g % 47 AS a, nullif(g % 43, 0) AS b "
                 "FROM generate_series(1, 20000) g;"
                 "CREATE INDEX ON t (a); CREATE INDEX ON t (b); ANALYZE t",
                 NULL);
    expect_same_rows(&f->a, true);
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", NULL);
    expect_state(&f->a, "BEGIN; UPDATE t SET b = (b + 1) % 43 WHERE id % 3 = 0", NULL);
    expect_same_rows(&f->a, true);
    expect_state(&f->a, "COMMIT", NULL);
    expect_same_rows(&f->b, true);
    expect_state(&f->b, "COMMIT", NULL);
    /* Far more rows than the statistics say fill the sieve. */
    expect_state(&f->a, "INSERT INTO t SELECT -g, g % 47, 3 FROM generate_series(1, 20000) g",
                 NULL);
    expect_same_rows(&f->a, false);
}

static void
sieve__partition_has_its_columns_in_another_order__loses_none(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE t (id int, a int, b int, note text, kind uuid) "
                 "PARTITION BY RANGE (id);"
                 "CREATE TABLE part (kind uuid, note text, b int, a int, id int);"
                 "ALTER TABLE t ATTACH PARTITION part DEFAULT;"
                 "INSERT INTO t SELECT g, g % 47, nullif(g % 43, 0) "
                 "FROM generate_series(1, 20000) g;"
                 "CREATE INDEX ON t (a); CREATE INDEX ON t (b); ANALYZE t",
                 NULL);
    expect_same_rows(&f->a, true);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            sieve__rows_change_in_and_beside_a_transaction__loses_none, fixture_open,
            fixture_close),
        cmocka_unit_test_setup_teardown(
            sieve__partition_has_its_columns_in_another_order__loses_none, fixture_open,
            fixture_close),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
