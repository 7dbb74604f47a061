/* kept_catalog_test.c: what a generation keeps of the catalogs spares work, and is never stale.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/pages.h"
#include "tests/unit/sql/cases.h"

static void
run(struct lab_session *session, const char *text)
{
    expect_state(session, text, NULL);
}

static uint64_t
pages_touched(struct lab_session *session, const char *text)
{
    const struct page_counts before = pages_counts_of_thread();
    run(session, text);
    const struct page_counts after = pages_counts_of_thread();
    return after.hits + after.reads - before.hits - before.reads;
}

/* The second answer comes from what the first one has left. */
static void
expect_twice(struct lab_session *session, const char *text, const char *answer)
{
    expect(session, text, answer);
    expect(session, text, answer);
}

static int
open_with_tables(void **state)
{
    const int result = fixture_open(state);
    struct fixture *f = *state;
    f->a.brief = f->b.brief = true;
    run(&f->a, "CREATE ROLE team; CREATE ROLE one IN ROLE team;"
               "CREATE TABLE t (x int, y int); GRANT SELECT (x) ON t TO team;"
               "CREATE FUNCTION f() RETURNS int RETURN 1");
    return result;
}

static void
look_ups__repeated_in_one_query__read_no_more_pages(void **state)
{
    enum { CALLS = 1000 }; /* as in the text */
    assert_in_range(
        pages_touched(
            &((struct fixture *)*state)->a,
            "SELECT has_column_privilege('one', c.oid + 0 * n, 'y', 'SELECT'),"
            " pg_get_userbyid(relowner + 0 * n), acldefault('r', relowner + 0 * n)"
            " FROM (SELECT oid::int, relowner::int FROM pg_class WHERE relname = 't') c,"
            " generate_series(1, 1000) n"),
        1, CALLS / 2);
}

static void
computed_catalogs__read_by_a_second_session__read_no_page(void **state)
{
    static const char *const queries[] = {
        "SELECT count(*) FROM pg_proc", "SELECT count(*) FROM pg_type",
        "SELECT count(*) FROM pg_description", "SELECT count(*) FROM rustydb_derived_depend"};
    struct fixture *f = *state;
    for (size_t i = 0; i < ARRAY_SIZE(queries); i++) {
        run(&f->b, queries[i]);
        run(&f->a, "COMMENT ON TABLE t IS 'a new generation'");
        assert_true(pages_touched(&f->a, queries[i]) > 0);
        run(&f->b, queries[i]);
        assert_int_equal(pages_touched(&f->b, queries[i]), 0);
    }
}

static const char *const rights = "SELECT has_column_privilege('one', 't', 'x', 'SELECT'),"
                                  " has_column_privilege('one', 't', 'y', 'SELECT'),"
                                  " has_any_column_privilege('one', 't', 'SELECT')";

static void
rights__changed_by_another__hold_from_the_next_statement(void **state)
{
    static const struct sql_case changes[] = {
        {"GRANT SELECT ON t TO one", "t|t|t\n"},   {"REVOKE SELECT ON t FROM one", "t|f|t\n"},
        {"ALTER ROLE one NOINHERIT", "f|f|f\n"},   {"ALTER ROLE one INHERIT", "t|f|t\n"},
        {"REVOKE team FROM one", "f|f|f\n"},       {"ALTER ROLE one SUPERUSER", "t|t|t\n"},
        {"ALTER ROLE one NOSUPERUSER", "f|f|f\n"}, {"GRANT team TO one", "t|f|t\n"}};
    static const char *const begins[] = {"BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ"};
    struct fixture *f = *state;
    for (size_t k = 0; k < ARRAY_SIZE(begins); k++) {
        run(&f->b, begins[k]);
        expect_twice(&f->b, rights, "t|f|t\n");
        for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
            run(&f->a, changes[i].text);
            expect_twice(&f->a, rights, changes[i].answer);
            expect_twice(&f->b, rights, changes[i].answer);
        }
        run(&f->b, "COMMIT");
    }
}

static const char *const names =
    "SELECT (SELECT string_agg(proname, ' ') FROM pg_proc WHERE oid::int8 >= 16384),"
    " (SELECT string_agg(typname, ' ') FROM pg_type WHERE typname::text ~ '^[tu]$'),"
    " pg_get_userbyid((SELECT max(oid) FROM pg_roles))";
static const char *const renames = "ALTER FUNCTION f RENAME TO g; ALTER TABLE t RENAME TO u;"
                                   "ALTER ROLE one RENAME TO two";

static void
own_changes__until_their_rollback__are_seen_by_nobody_else(void **state)
{
    struct fixture *f = *state;
    expect_twice(&f->a, names, "f|t|one\n");
    run(&f->a, "BEGIN; SAVEPOINT s");
    run(&f->a, renames);
    expect_twice(&f->a, names, "g|u|two\n");
    expect_twice(&f->b, names, "f|t|one\n");
    run(&f->a, "ROLLBACK TO s; GRANT SELECT ON t TO one");
    expect_twice(&f->a, names, "f|t|one\n");
    expect_twice(&f->a, rights, "t|t|t\n");
    expect_twice(&f->b, rights, "t|f|t\n");
    run(&f->a, "ROLLBACK");
    expect_twice(&f->a, rights, "t|f|t\n");
    run(&f->a, renames);
    expect_twice(&f->b, names, "g|u|two\n");
}

static void
temporary_objects__in_kept_catalogs__are_of_their_session(void **state)
{
    struct fixture *f = *state;
    run(&f->a, "CREATE TEMP TABLE u (x int)");
    expect_twice(&f->a, names, "f|t u|one\n");
    expect_twice(&f->b, names, "f|t|one\n");
    expect_twice(&f->a, names, "f|t u|one\n");
    expect_twice(&f->a, "SELECT has_table_privilege('one', 'u', 'SELECT')", "f\n");
    run(&f->a, "GRANT SELECT ON u TO one");
    expect_twice(&f->a, "SELECT has_table_privilege('one', 'u', 'SELECT')", "t\n");
}

static void
domain_default__two_search_paths__is_shown_by_each(void **state)
{
    const char *query =
        "SELECT typdefault FROM pg_type WHERE typtype = 'd' AND oid::int8 > 16384";
    struct fixture *f = *state;
    run(&f->a, "CREATE DOMAIN d AS int DEFAULT f()");
    run(&f->b, "SET search_path = ''");
    expect_twice(&f->a, query, "f()\n");
    expect_twice(&f->b, query, "public.f()\n");
}

static void
cursor__over_kept_rows__outlives_their_generation(void **state)
{
    struct fixture *f = *state;
    expect_twice(&f->b, names, "f|t|one\n");
    run(&f->b, "BEGIN; DECLARE c CURSOR FOR SELECT proname FROM pg_proc"
               " WHERE oid::int8 >= 16384 OR oid::int8 = 1317");
    expect(&f->b, "FETCH c", "length\n");
    run(&f->a, renames);
    expect_twice(&f->a, names, "g|u|two\n");
    expect_twice(&f->b, names, "g|u|two\n");
    expect(&f->b, "FETCH ALL c", "f\n");
    run(&f->b, "COMMIT");
}

/* A scan fetches its rows in several steps then. */
static void
columns__of_a_wide_table__are_all_kept(void **state)
{
    struct fixture *f = *state;
    run(&f->a,
        "DO $$BEGIN EXECUTE (SELECT 'CREATE TABLE w (' || string_agg('c' || n || ' int', "
        "',') || ')' FROM generate_series(1, 300) n); END$$;"
        "GRANT SELECT (c299) ON w TO one");
    expect_state(&f->a, "SELECT has_column_privilege('one', 'w', 'c0', 'SELECT')", "42703");
    expect_twice(&f->a,
                 "SELECT n FROM generate_series(1, 300) n"
                 " WHERE has_column_privilege('one', 'w', 'c' || n, 'SELECT')",
                 "299\n");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, open_with_tables, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(look_ups__repeated_in_one_query__read_no_more_pages),
        TEST(computed_catalogs__read_by_a_second_session__read_no_page),
        TEST(rights__changed_by_another__hold_from_the_next_statement),
        TEST(own_changes__until_their_rollback__are_seen_by_nobody_else),
        TEST(temporary_objects__in_kept_catalogs__are_of_their_session),
        TEST(domain_default__two_search_paths__is_shown_by_each),
        TEST(cursor__over_kept_rows__outlives_their_generation),
        TEST(columns__of_a_wide_table__are_all_kept),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
