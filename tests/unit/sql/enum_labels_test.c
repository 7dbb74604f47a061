/* enum_labels_test.c: parameters and variables of an enum whose labels change. PostgreSQL
 * refuses an uncommitted label, and a dialogue has no Bind, so no dialogue tests these.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/cases.h"

#define MAKE_TABLE                                                                             \
    "CREATE TYPE e AS ENUM ('a'); CREATE TYPE p AS (v e); CREATE TABLE t (v e, list e[], "     \
    "pair p)"
#define PREPARE_PUT "PREPARE put (e) AS INSERT INTO t (v) VALUES ($1)"

/* Runs the prepared INSERT in a transaction of its own. */
static enum status
put(struct lab_session *session, const char *label)
{
    struct diag diag = {0};
    struct sql_result result;
    const struct sql_param param = {.bytes = slice_from_text(label)};
    expect_state(session, "BEGIN", NULL);
    const enum status status = lab_bind(session, "", "put", &param, 1, &diag);
    if (status == STATUS_OK) {
        lab_portal_run(session, "", 0, &result);
    }
    expect_state(session, "COMMIT", NULL);
    return status;
}

static void
parameter__labels_change_after_the_prepare__has_the_present_label(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, MAKE_TABLE, NULL);
    expect_state(&f->a, PREPARE_PUT, NULL);
    assert_int_equal(put(&f->a, "a"), STATUS_OK);
    expect_state(&f->b, "ALTER TYPE e RENAME VALUE 'a' TO 'old'", NULL);
    assert_int_equal(put(&f->a, "a"), STATUS_INVALID);
    expect_state(&f->b, "ALTER TYPE e ADD VALUE 'a'", NULL);
    assert_int_equal(put(&f->a, "a"), STATUS_OK);
    expect(&f->b, "SELECT v FROM t ORDER BY v", "[v]\nold\na\nSELECT 2\n");
}

static void
parameter__label_is_rolled_back__is_refused(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, MAKE_TABLE, NULL);
    expect_state(&f->a, "BEGIN; ALTER TYPE e ADD VALUE 'n'; " PREPARE_PUT "; ROLLBACK", NULL);
    assert_int_equal(put(&f->a, "n"), STATUS_INVALID);
    assert_int_equal(put(&f->a, "a"), STATUS_OK);
}

#define KEEP_LABEL(statement)                                                                  \
    "DO $$DECLARE x e; BEGIN BEGIN ALTER TYPE e ADD VALUE 'n'; x := 'n'; RAISE 'undo';"        \
    "EXCEPTION WHEN others THEN NULL; END; " statement "; END$$"

static void
variable__label_is_rolled_back__is_not_stored(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, MAKE_TABLE "; INSERT INTO t VALUES ('a')", NULL);
    expect_state(&f->a, KEEP_LABEL("INSERT INTO t (v) VALUES (x)"), "55P04");
    expect_state(&f->a, KEEP_LABEL("UPDATE t SET list = ARRAY[v, x]"), "55P04");
    expect_state(&f->a, KEEP_LABEL("UPDATE t SET pair.v = x"), "55P04");
    expect_state(&f->a, KEEP_LABEL("CREATE TABLE u AS SELECT x"), "55P04");
    expect_state(&f->a,
                 "DO $$DECLARE x e; BEGIN ALTER TYPE e ADD VALUE 'n'; x := 'n'; ROLLBACK;"
                 "INSERT INTO t (v) VALUES (x); END$$",
                 "55P04");
    expect_state(&f->a,
                 "DO $$BEGIN ALTER TYPE e ADD VALUE 'n'; INSERT INTO t VALUES ('n', '{n}', "
                 "'(n)'); END$$",
                 NULL);
    expect(&f->b, "SELECT t::text FROM t ORDER BY v",
           "[t]\n(a,,)\n(n,{n},\"(n)\")\nSELECT 2\n");
}

static void
value__outlives_its_statement_or_gets_a_successor__is_not_stored(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->a, MAKE_TABLE "; CREATE TYPE g AS (a aclitem, v e); CREATE TABLE u (g g)",
                 NULL);
    expect_state(&f->a, KEEP_LABEL("INSERT INTO u VALUES (ROW('postgres=r/postgres', x))"),
                 "55P04");
    expect_state(&f->a, KEEP_LABEL("ALTER TYPE e ADD VALUE 'n'; INSERT INTO t VALUES (x)"),
                 "55P04");
    expect_state(
        &f->a,
        "BEGIN;" KEEP_LABEL("DECLARE c refcursor := 'c'; BEGIN OPEN c FOR SELECT x; END"),
        NULL);
    expect_state(&f->a,
                 "DO $$DECLARE x e; c refcursor := 'c'; BEGIN FETCH c INTO x; INSERT INTO t "
                 "VALUES (x); END$$",
                 "55P04");
    expect_state(&f->a,
                 "ROLLBACK; ALTER TYPE e ADD VALUE 'z'; ALTER TYPE e ADD VALUE 'y' BEFORE 'z'",
                 NULL);
    expect(&f->b,
           "SELECT enum_range(NULL::e) AS labels, array_agg(enumsortorder ORDER BY "
           "enumsortorder) AS orders FROM pg_enum",
           "[labels|orders]\n{a,y,z}|{1,1.5,2}\nSELECT 1\n");
}

/* Leaves a cursor with the lost value, which kept() fetches. */
#define KEEP_IN_CURSOR                                                                         \
    "BEGIN;" KEEP_LABEL("DECLARE c refcursor := 'c'; BEGIN OPEN c FOR SELECT x; END")

static void
definition__label_is_rolled_back__does_not_take_it(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->a,
                 MAKE_TABLE
                 "; CREATE TABLE parts (v e) PARTITION BY LIST (v);"
                 "CREATE FUNCTION kept() RETURNS e STABLE LANGUAGE plpgsql AS $$DECLARE x e; c "
                 "refcursor := 'c'; BEGIN FETCH c INTO x; RETURN x; END$$",
                 NULL);
    expect_state(&f->a,
                 KEEP_IN_CURSOR
                 "; INSERT INTO t VALUES (NULL); ALTER TABLE t ADD w e DEFAULT kept()",
                 "55P04");
    expect_state(&f->a, "ROLLBACK", NULL);
    expect_state(&f->a,
                 KEEP_IN_CURSOR "; CREATE TABLE part PARTITION OF parts FOR VALUES IN (kept())",
                 "55P04");
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(parameter__labels_change_after_the_prepare__has_the_present_label),
        CASE(parameter__label_is_rolled_back__is_refused),
        CASE(variable__label_is_rolled_back__is_not_stored),
        CASE(definition__label_is_rolled_back__does_not_take_it),
        CASE(value__outlives_its_statement_or_gets_a_successor__is_not_stored),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
