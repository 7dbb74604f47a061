/* spill_test.c: operators beyond their memory answer as they do within it, and leave nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/lib/unit.h"
#include "tests/unit/sql/lab.h"

#include <stdlib.h>

#define LITTLE "SET work_mem = '64kB'"

struct fixture {
    struct lab lab;
    struct lab_session a;
};

static int
setup(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));
    lab_open(&f->lab);
    lab_start_applier(&f->lab);
    lab_connect(&f->lab, &f->a);
    f->a.brief = true;
    /* a key that repeats, NULLs, texts of several lengths; most of `skewed` is one key */
    lab_run(&f->a, "CREATE TABLE many (n int, k int, t text);"
                   "INSERT INTO many SELECT i, i * 7 % 3001, CASE WHEN i % 9 > 0 THEN "
                   "repeat('x', i % 40) || i % 4001 END FROM generate_series(1, 12000) i;"
                   "CREATE TABLE skewed (k int, v int);"
                   "INSERT INTO skewed SELECT CASE WHEN i % 5 = 0 THEN i % 4000 WHEN i % 7 = 0 "
                   "THEN NULL ELSE 42 END, i FROM generate_series(1, 12000) i");
    lab_run(&f->a, "CREATE FUNCTION in_sql(upto int) RETURNS SETOF many LANGUAGE sql STABLE AS "
                   "'SELECT * FROM many WHERE n <= upto';"
                   "CREATE FUNCTION in_plpgsql() RETURNS SETOF text LANGUAGE plpgsql AS "
                   "'BEGIN RETURN NEXT NULL; RETURN QUERY SELECT t FROM many; "
                   "EXCEPTION WHEN OTHERS THEN RETURN; END'");
    *state = f;
    return 0;
}

static int
teardown(void **state)
{
    struct fixture *f = *state;
    lab_disconnect(&f->a);
    lab_stop_applier(&f->lab);
    lab_close(&f->lab);
    free(f);
    return 0;
}

static void
count_name(void *arg, const char *name)
{
    UNUSED(name);
    ++*(unsigned *)arg;
}

static void
assert_no_files(struct fixture *f)
{
    unsigned count = 0;
    assert_int_equal(
        vfs_list(f->lab.env.vfs, store_temp_files(f->lab.store)->dir, count_name, &count, NULL),
        STATUS_OK);
    assert_int_equal(count, 0);
}

static uint64_t
files_made(struct fixture *f)
{
    return atomic_load(&store_temp_files(f->lab.store)->made_count);
}

/* Goal: where rows are kept makes no difference to what is answered.
 * Method: each query within memory, then with little; the second has to have used files. */
static void
spill__any_operator__answers_as_in_memory(void **state)
{
    static const char *const queries[] = {
        "SELECT n FROM many ORDER BY t DESC NULLS LAST, n",
        "SELECT k, t FROM many ORDER BY k, n DESC OFFSET 3000 LIMIT 5000",
        "SELECT n FROM many ORDER BY t, n OFFSET 9000 LIMIT 1",
        "SELECT k, count(*), max(t) FROM many GROUP BY k ORDER BY k",
        "SELECT t, k % 3, count(*), grouping(t) FROM many GROUP BY CUBE (t, k % 3) ORDER BY 1, "
        "2, 4",
        "SELECT count(DISTINCT t), sum(DISTINCT n), count(*) FROM many",
        "SELECT k % 2, string_agg(t, ',' ORDER BY t, n) FROM many GROUP BY 1 ORDER BY 1",
        "SELECT * FROM (SELECT DISTINCT t, k FROM many) x ORDER BY t, k",
        "SELECT DISTINCT ON (k) k, n FROM many ORDER BY k, n DESC",
        "SELECT * FROM (SELECT k FROM many INTERSECT SELECT k FROM skewed) x ORDER BY k",
        "SELECT * FROM (SELECT k FROM skewed EXCEPT ALL SELECT k FROM many) x ORDER BY k",
        "SELECT count(*), sum(v), sum(n) FROM many JOIN skewed USING (k)",
        "SELECT count(*), sum(v), sum(n), count(v) FROM many LEFT JOIN skewed s "
        "ON s.k = many.k AND v % 3 = 0",
        "SELECT count(*), sum(v), sum(n), count(v) FROM many FULL JOIN skewed s ON s.k = "
        "many.k",
        "SELECT count(*), sum(n) FROM many WHERE EXISTS (SELECT 1 FROM skewed s WHERE s.k = "
        "many.k AND s.v <> many.n)",
        "SELECT count(*), sum(n) FROM many WHERE NOT EXISTS (SELECT 1 FROM skewed s WHERE s.k "
        "= "
        "many.k AND s.v <> many.n)",
        "SELECT count(*), sum(n) FROM many WHERE n NOT IN (SELECT v * 3 FROM skewed)",
        "SELECT n, t || 1 IN (SELECT t FROM many), t NOT IN (SELECT t FROM many WHERE k > 900 "
        "AND t > '') FROM many ORDER BY n",
        "SELECT v, (k, v % 9000) NOT IN (SELECT nullif(k, 42), nullif(n, 7) FROM many) "
        "FROM skewed WHERE v % 3 = 0 ORDER BY v",
        "WITH w AS MATERIALIZED (SELECT * FROM many) SELECT count(*), sum(a.n), max(b.t) FROM "
        "w a "
        "JOIN w b ON a.n = b.n + 1",
        "SELECT n, row_number() OVER w, lag(t) OVER w, lead(t, 3000) OVER w, first_value(t) "
        "OVER w "
        "FROM many WINDOW w AS (ORDER BY k, n) ORDER BY n",
        "SELECT n, sum(k) OVER (PARTITION BY k % 5 ORDER BY n ROWS 9 PRECEDING), "
        "count(*) FILTER (WHERE t > 'x') OVER (PARTITION BY k % 5 ORDER BY t, n), "
        "rank() OVER (ORDER BY t) FROM many ORDER BY n",
    };
    struct fixture *f = *state;
    for (size_t i = 0; i < ARRAY_SIZE(queries); i++) {
        lab_run(&f->a, "SET work_mem = '1GB'");
        uint64_t before = files_made(f);
        char *within = strdup(lab_run(&f->a, queries[i]));
        assert_int_equal(files_made(f), before);
        lab_run(&f->a, LITTLE);
        const char *beyond = lab_run(&f->a, queries[i]);
        assert_string_equal(beyond, within);
        assert_true(strlen(within) > 0);
        if (files_made(f) == before) {
            fail_msg("it used no file: %s", queries[i]);
        }
        assert_no_files(f); /* although the session keeps the plan */
        free(within);
    }
}

/* Goal: the same for the rows of RETURNING and of users' functions. */
static void
spill__returned_rows__as_in_memory(void **state)
{
    static const char *const queries[] = {
        "INSERT INTO many SELECT * FROM many RETURNING *",
        "UPDATE many SET k = n + 1 RETURNING t, k",
        "WITH moved AS (DELETE FROM many RETURNING *) "
        "INSERT INTO skewed SELECT k, length(t) FROM moved RETURNING *",
        "SELECT * FROM in_sql(12000) WITH ORDINALITY",
        "SELECT i, m.* FROM generate_series(0, 12000, 6000) i, in_sql(i) WITH ORDINALITY m",
        "SELECT in_plpgsql(), in_sql(7000)",
        "SELECT * FROM ROWS FROM (in_plpgsql(), in_plpgsql())",
    };
    struct fixture *f = *state;
    for (size_t i = 0; i < ARRAY_SIZE(queries); i++) {
        lab_run(&f->a, "BEGIN; SET work_mem = '1GB'");
        char *within = strdup(lab_run(&f->a, queries[i]));
        assert_true(strlen(within) > 12000);
        lab_run(&f->a, "ROLLBACK; BEGIN; " LITTLE);
        uint64_t before = files_made(f);
        assert_string_equal(lab_run(&f->a, queries[i]), within);
        assert_true(files_made(f) > before);
        assert_no_files(f);
        lab_run(&f->a, "ROLLBACK");
        free(within);
    }
}

/* Goal: what a statement has no room for costs that statement alone, and its files are gone.
 * Method: a limit of the session; a full disk; a query that fails while it reads. */
static void
spill__statement_fails__files_gone(void **state)
{
    struct fixture *f = *state;
    const char *sort = "SELECT count(*) FROM (SELECT n FROM many ORDER BY t OFFSET 1) x";
    lab_run(&f->a, LITTLE "; SET temp_file_limit = '100kB'");
    assert_string_equal(lab_run(&f->a, sort), "ERROR 53400: temporary file size exceeds "
                                              "temp_file_limit (100kB)");
    assert_no_files(f);
    /* The function's handler catches the error, but a part of its rows is no answer. */
    assert_non_null(strstr(lab_run(&f->a, "SELECT in_plpgsql()"), "ERROR 53400: "));
    assert_no_files(f);
    lab_run(&f->a, "RESET temp_file_limit");
    sim_vfs_limit(f->lab.sim, sim_vfs_used_bytes(f->lab.sim) + 50000);
    assert_non_null(strstr(lab_run(&f->a, sort), "ERROR 53100: "));
    sim_vfs_limit(f->lab.sim, UINT64_MAX);
    assert_no_files(f);
    assert_non_null(
        strstr(lab_run(&f->a, "SELECT 1 / (n - 9000) FROM many ORDER BY t"), "ERROR 22012: "));
    assert_no_files(f);
    assert_non_null(strstr(lab_run(&f->a, sort), "11999"));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(spill__any_operator__answers_as_in_memory, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(spill__returned_rows__as_in_memory, setup, teardown),
        cmocka_unit_test_setup_teardown(spill__statement_fails__files_gone, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
