/* routine_test.c: what routines refuse, and their limits. tests/sql has what they answer.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "sql/plpgsql/program.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_state.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>

static void
expect_block(struct lab_session *session, const char *body, const char *sqlstate)
{
    char text[1024];
    snprintf(text, sizeof(text), "DO $body$ %s $body$", body);
    expect_state(session, text, sqlstate);
}

static void
body__not_built__0a000(void **state)
{
    static const char *const bodies[] = {
        "BEGIN SAVEPOINT s; END",
        "BEGIN EXECUTE 'ROLLBACK'; END",
        "BEGIN COPY t TO STDOUT; END",
        "BEGIN RAISE SQLSTATE 'RN001'; END",
        "BEGIN RAISE admin_shutdown; END",
        ("DECLARE c refcursor; BEGIN OPEN c FOR DELETE FROM t RETURNING a; "
         "ALTER TABLE t RENAME TO u; MOVE c; END"),
        ("DECLARE c refcursor; BEGIN SET LOCAL search_path = pg_temp, public; "
         "OPEN c FOR DELETE FROM t RETURNING a; CREATE TEMP TABLE t (a int); MOVE c; END"),
        ("DECLARE c refcursor; BEGIN OPEN c FOR INSERT INTO t DEFAULT VALUES RETURNING a; "
         "ALTER TABLE t ALTER a SET DEFAULT 5; MOVE c; END"),
        ("DECLARE c refcursor; BEGIN CREATE VIEW v AS SELECT 1 AS a; OPEN c FOR INSERT INTO t "
         "TABLE v RETURNING a; CREATE OR REPLACE VIEW v AS SELECT 2 AS a; MOVE c; END"),
        ("DECLARE c refcursor; BEGIN CREATE ROLE opener; GRANT ALL ON t TO opener; "
         "SET ROLE opener; OPEN c FOR DELETE FROM t RETURNING a; RESET ROLE; "
         "ALTER TABLE t ENABLE ROW LEVEL SECURITY; MOVE c; END"),
        ("BEGIN CREATE TABLE u AS TABLE t; ALTER TABLE u ADD b int DEFAULT dropper(); END"),
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE t AS SELECT 1 AS a; CREATE FUNCTION dropper() RETURNS int "
                 "LANGUAGE sql AS 'DROP TABLE t; SELECT 1'",
                 NULL);
    for (size_t i = 0; i < ARRAY_SIZE(bodies); i++) {
        expect_block(&f->a, bodies[i], "0A000");
    }
    expect_state(&f->a, "DO LANGUAGE plperl ''", "0A000");
    expect_state(&f->a,
                 "CREATE TABLE fired (a int);"
                 "CREATE FUNCTION defines() RETURNS trigger LANGUAGE plpgsql AS "
                 "'BEGIN CREATE TABLE made (); RETURN NULL; END';"
                 "CREATE FUNCTION reads() RETURNS trigger STABLE LANGUAGE plpgsql AS "
                 "'BEGIN RETURN NULL; END';"
                 "CREATE TRIGGER a AFTER INSERT ON fired EXECUTE FUNCTION defines();"
                 "CREATE TRIGGER b AFTER INSERT ON fired EXECUTE FUNCTION reads();"
                 "INSERT INTO fired VALUES (1)",
                 "0A000");
}

/* Goal: the parser survives the end of the text, and a missing byte, at any place. */
static void
body__damaged_anywhere__is_an_error_or_runs(void **state)
{
    static const char body[] =
        "<<b>> DECLARE a int[] := '{1}'; r record; i a%TYPE; s ALIAS FOR found; n int; BEGIN "
        "FOR k IN REVERSE 2..1 BY 1 LOOP a[k] := k; EXIT WHEN s; END LOOP; "
        "FOREACH n IN ARRAY a LOOP CASE n WHEN 1, 2 THEN NULL; ELSE END CASE; END LOOP; "
        "FOR r IN EXECUTE 'SELECT $1 x' USING n LOOP r.x = 1; END LOOP; "
        "SELECT 1 INTO STRICT b.n; GET DIAGNOSTICS n = ROW_COUNT; IF s THEN ASSERT s, $$$$; "
        "END IF; RAISE 'a %', n USING HINT = 'h'; EXCEPTION WHEN SQLSTATE 'P0001' THEN END b";
    struct fixture *f = *state;
    char text[3 * sizeof(body)];
    expect_block(&f->a, body, NULL);
    for (int at = 0; body[at] != '\0'; at++) {
        snprintf(text, sizeof(text), "DO $body$ %.*s $body$", at, body);
        assert_null(strstr(lab_run(&f->a, text), "XX000"));
        snprintf(text, sizeof(text), "DO $body$ %.*s%s $body$", at, body, body + at + 1);
        assert_null(strstr(lab_run(&f->a, text), "XX000"));
    }
}

/* Goal: a loop runs in constant memory, whatever its statements are. */
static void
loop__many_rounds__memory_stays_small(void **state)
{
    struct fixture *f = *state;
    static struct memory_budget budget; /* the session keeps plans until its end */
    expect_state(&f->a,
                 "CREATE TABLE t AS SELECT 1 AS a; CREATE FUNCTION pad(int) RETURNS text "
                 "LANGUAGE plpgsql AS 'BEGIN RETURN repeat(''x'', 4000) || $1; END'",
                 NULL);
    memory_budget_init(&budget, (size_t)4 << 20);
    struct memory_account *account = memory_account_open(&budget);
    UNUSED(memory_swap_account(account));
    const char *answer =
        lab_run(&f->a, "DO $$ DECLARE s varchar(5000); r record; BEGIN FOR i IN 1..3000 LOOP "
                       "s := pad(i); FOR r IN SELECT s, a FROM t LOOP r.s := s; END LOOP; "
                       "BEGIN EXECUTE 'SELECT $1::int' INTO r USING s; "
                       "EXCEPTION WHEN OTHERS THEN s := SQLERRM; END; END LOOP; END $$");
    UNUSED(memory_swap_account(NULL));
    memory_account_close(account);
    assert_string_equal(answer, "DO\n");
}

/* Goal: the constraint is bound with the plan, and so not for each element. */
static void
append__domain_with_constraint__is_one_direct_plan(void **state)
{
    struct fixture *f = *state;
    expect_state(
        &f->a,
        "CREATE DOMAIN few AS int[] CHECK (cardinality(VALUE) < 9);"
        "CREATE FUNCTION add(INOUT a few) LANGUAGE plpgsql AS 'BEGIN a := a || 1; END'",
        NULL);
    expect_state(&f->a, "SELECT add('{}')", NULL);
    const struct routine *routine =
        LIST_ITEM(f->a.session->routines.cached.next, struct routine, link);
    const struct plan_unit *unit =
        routine->program->block->body->sql->prepared->statements[0].unit;
    assert_true(unit->is_direct);
    assert_string_equal(unit->columns[0].type->name, "few");
}

/* Goal: the plans that a body keeps do not keep the large values of their last runs. */
static void
body__many_large_values__none_is_kept(void **state)
{
    struct fixture *f = *state;
    static struct memory_budget budget; /* the session keeps plans until its end */
    memory_budget_init(&budget, (size_t)16 << 20);
    struct memory_account *account = memory_account_open(&budget);
    UNUSED(memory_swap_account(account));
    const char *answer = lab_run(
        &f->a, "DO $$ BEGIN EXECUTE format('DO %L', 'DECLARE a int := 1; BEGIN ' || "
               "repeat('PERFORM left(repeat(''x'', 2000000), a);', 20) || 'END'); END $$");
    UNUSED(memory_swap_account(NULL));
    memory_account_close(account);
    assert_string_equal(answer, "DO\n");
}

static void
routine__too_large__is_refused(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE FUNCTION endless() RETURNS SETOF text LANGUAGE plpgsql AS "
                 "'BEGIN LOOP RETURN NEXT repeat(''x'', 9000); END LOOP; END'",
                 NULL);
    expect_block(&f->a,
                 "BEGIN EXECUTE format('DO %L', repeat('BEGIN ', 200000) || "
                 "repeat('END;', 200000)); END",
                 "54001");
    expect_block(&f->a,
                 "BEGIN EXECUTE format('DO %L', 'BEGIN ' || "
                 "repeat('DECLARE a int := 1; BEGIN END;', 4000) || 'END'); END",
                 "53200");
    expect_state(&f->a, "SET rustydb.statement_memory = '2MB'", NULL);
    expect_state(&f->a, "SET temp_file_limit = '4MB'", NULL);
    expect_state(&f->a, "SELECT endless()", "53400");
    expect_block(&f->a,
                 "DECLARE a text := repeat('x', 800000); b text := a; c text := a; BEGIN END",
                 "53200");
    expect_block(&f->a,
                 "DECLARE a text := repeat('x', 800000); b int; BEGIN "
                 "SELECT 1, a, a, a INTO b; END",
                 "53200");
    expect_block(&f->a,
                 "DECLARE a text := repeat('x', 800000); BEGIN "
                 "EXECUTE '' USING a, a, a, a; END",
                 "53200");
}

/* Goal: definitions that a function makes stay private, also when its caller goes on with an
 * older catalog. */
static void
function__defines_within_a_scan__others_do_not_see_it(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE t AS SELECT 1 AS a; CREATE FUNCTION widen() RETURNS int "
                 "LANGUAGE sql AS 'ALTER TABLE t ADD b int DEFAULT 2; SELECT 1'; "
                 "CREATE FUNCTION old() RETURNS text STABLE LANGUAGE sql AS "
                 "'SELECT t::text FROM t'",
                 NULL);
    expect_state(&f->a, "BEGIN; SELECT widen(), old()", NULL);
    expect(&f->a, "TABLE t", "[a|b]\n1|2\nSELECT 1\n");
    expect_state(&f->a, "ROLLBACK", NULL);
    expect(&f->b, "TABLE t", "[a]\n1\nSELECT 1\n");
    expect(&f->a, "SELECT old()", "[old]\n(1)\nSELECT 1\n");
}

/* Goal: no row of the calling statement escapes a constraint that its function adds. */
static void
function__defines_what_its_caller_writes__55006(void **state)
{
    static const char *const commands[] = {
        "CREATE UNIQUE INDEX ON part (a)",
        "ALTER TABLE part ADD CHECK (a < 2)",
        "ALTER DOMAIN d ADD CHECK (VALUE < 2)",
        "ALTER DOMAIN d ADD CHECK (VALUE < 2) NOT VALID",
        "DROP DOMAIN d CASCADE",
        "TRUNCATE part",
        "DROP TABLE part",
        "CREATE TABLE child (b int REFERENCES part (b))",
    };
    struct fixture *f = *state;
    char text[256];
    expect_state(
        &f->a,
        "CREATE DOMAIN d AS int; CREATE TABLE t (a d, b int UNIQUE) PARTITION BY LIST (b); "
        "CREATE TABLE part PARTITION OF t DEFAULT; CREATE FUNCTION run(text) RETURNS int "
        "LANGUAGE plpgsql AS 'BEGIN EXECUTE $1; RETURN 5; END'",
        NULL);
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        snprintf(text, sizeof(text), "INSERT INTO t VALUES (run('%s'))", commands[i]);
        expect_state(&f->a, text, "55006");
    }
    expect_state(&f->a, "INSERT INTO t VALUES (run('CREATE TABLE other AS TABLE t'))", NULL);
}

/* Goal: a function reaches no table that ALTER TABLE has half changed, by any path. */
static void
function__uses_a_table_being_altered__0a000(void **state)
{
    static const char *const statements[] = {
        "ALTER TABLE child ALTER b TYPE text USING run('EXPLAIN ANALYZE DELETE FROM child')",
        "ALTER TABLE child ADD c int DEFAULT run('DELETE FROM parent')",
        "ALTER TABLE parent ADD c int DEFAULT run('INSERT INTO parent VALUES (2)')",
        "ALTER TABLE p ADD c int DEFAULT steady('SELECT p::text FROM p')",
        "ALTER TABLE p ALTER b TYPE text USING run('DELETE FROM p2')",
    };
    struct fixture *f = *state;
    expect_state(
        &f->a,
        "CREATE TABLE parent (a int PRIMARY KEY); INSERT INTO parent VALUES (1); "
        "CREATE TABLE child (a int REFERENCES parent ON DELETE CASCADE, b int); "
        "INSERT INTO child VALUES (1); CREATE TABLE p (a int, b int) PARTITION BY LIST (a); "
        "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); INSERT INTO p VALUES (1); "
        "CREATE TABLE p2 PARTITION OF p DEFAULT; CREATE FUNCTION run(text) RETURNS int "
        "LANGUAGE plpgsql AS 'BEGIN EXECUTE $1; RETURN 5; END'; "
        "CREATE FUNCTION steady(text) RETURNS int STABLE LANGUAGE sql AS 'SELECT run($1)'",
        NULL);
    for (size_t i = 0; i < ARRAY_SIZE(statements); i++) {
        expect_state(&f->a, statements[i], "0A000");
    }
    expect_state(
        &f->a,
        "CREATE MATERIALIZED VIEW outer_view AS SELECT run('ALTER TABLE child ADD c int "
        "DEFAULT run(''DELETE FROM child'')') WITH NO DATA",
        NULL);
    expect_state(&f->a, "REFRESH MATERIALIZED VIEW outer_view", "0A000");
    expect_block(&f->a,
                 "BEGIN ALTER TABLE child ADD c int DEFAULT "
                 "run('DECLARE left_open CURSOR FOR TABLE child'); END",
                 "55006");
    expect_state(&f->a,
                 "ALTER TABLE parent ADD c int DEFAULT run('INSERT INTO child VALUES (1)')",
                 NULL);
    expect_block(&f->a,
                 "BEGIN ALTER TABLE p ADD c int DEFAULT run('TABLE child') CHECK (c = 5); "
                 "PERFORM run('TABLE p'); END",
                 NULL);
}

/* Goal: LIMIT does not hide the error of a function that has written. */
static void
function__fails_after_a_write__statement_fails(void **state)
{
    struct fixture *f = *state;
    expect_state(
        &f->a,
        "CREATE TABLE t AS SELECT generate_series(1, 3) AS a; CREATE TABLE log (a int); "
        "CREATE FUNCTION writes(int) RETURNS int LANGUAGE sql AS "
        "'WITH w AS (INSERT INTO log VALUES ($1) RETURNING a) "
        "SELECT 1 / (3 - (TABLE w))'; "
        "CREATE FUNCTION steady(int) RETURNS int STABLE LANGUAGE sql AS "
        "'SELECT writes($1)'",
        NULL);
    expect_state(&f->a, "SELECT a FROM t WHERE a = 1 OR steady(3) >= 0 LIMIT 1", "22012");
}

/* Goal: the setting always names the path that statements go by. */
static void
function__with_set_clause__shows_and_keeps_its_path(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE FUNCTION ask(text, OUT a text) SET search_path = own "
                 "LANGUAGE plpgsql AS 'BEGIN EXECUTE $1 INTO a; END'",
                 NULL);
    expect(&f->a, "SELECT ask('SHOW search_path')", "[ask]\nown\nSELECT 1\n");
    expect(&f->a, "SELECT ask('SELECT current_setting(''search_path'')')",
           "[ask]\nown\nSELECT 1\n");
    expect(&f->a, "SELECT ask('SET LOCAL search_path = other; SHOW search_path')",
           "[ask]\nother\nSELECT 1\n");
    expect(&f->a, "SELECT ask('SHOW search_path')", "[ask]\nown\nSELECT 1\n");
}

/* PostgreSQL refuses these calls, but release 0.6.0 gave their rows. */
static void
function__first_fetched_after_a_rename__uses_former_names(void **state)
{
    static const char *const changes[] = {
        "ALTER TABLE named RENAME TO other",
        "ALTER TABLE named RENAME word TO other",
        "ALTER TABLE named RENAME word TO other; ALTER TABLE named RENAME id TO word",
        "CREATE SCHEMA far; ALTER TABLE named SET SCHEMA far",
        "ALTER SCHEMA public RENAME TO other",
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE named AS SELECT 1 AS id, 'one' AS word; "
                 "CREATE FUNCTION in_sql(int) RETURNS text STABLE LANGUAGE sql "
                 "AS 'SELECT named.word FROM named WHERE id = $1'; "
                 "CREATE FUNCTION in_pl(int) RETURNS text STABLE LANGUAGE plpgsql "
                 "AS 'BEGIN PERFORM public.in_sql(0); "
                 "RETURN (SELECT word || in_sql(id) FROM named WHERE id = $1); END'",
                 NULL);
    for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
        expect_state(&f->a,
                     "BEGIN; DECLARE c CURSOR FOR "
                     "SELECT in_pl(i) AS words FROM generate_series(1, 2) i",
                     NULL);
        expect_state(&f->a, changes[i], NULL);
        expect(&f->a, "FETCH c", "[words]\noneone\nFETCH 1\n");
        assert_non_null(strstr(lab_run(&f->a, "SELECT in_pl(1)"), "does not exist"));
        expect_state(&f->a, "ROLLBACK", NULL);
    }
}

/* The names of types and fields go back, too, also after another session's change. So do those
 * in a statement of REPEATABLE READ. */
static void
function__names_a_renamed_row_type__uses_former_names(void **state)
{
    static const char *const changes[][2] = {
        {"ALTER TABLE typed RENAME TO other", "ALTER TABLE other RENAME TO typed"},
        {"ALTER TABLE typed RENAME n TO m", "ALTER TABLE typed RENAME m TO n"},
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE typed AS SELECT 7 AS n; "
                 "CREATE FUNCTION declares(int) RETURNS int STABLE LANGUAGE plpgsql "
                 "AS 'DECLARE r typed%ROWTYPE; k typed.n%TYPE; "
                 "BEGIN SELECT * INTO r FROM typed; k := r.n; r.n := k + 1; "
                 "RETURN (ROW(r.n)::typed).n; END'",
                 NULL);
    for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
        expect_state(&f->a,
                     "BEGIN ISOLATION LEVEL REPEATABLE READ; "
                     "DECLARE c CURSOR FOR SELECT declares(i) FROM generate_series(1, 2) i",
                     NULL);
        expect_state(&f->b, changes[i][0], NULL);
        expect(&f->a, "FETCH c", "[declares]\n8\nFETCH 1\n");
        expect(&f->a, "SELECT n FROM typed", "[n]\n7\nSELECT 1\n");
        expect_state(&f->a, "UPDATE typed SET n = 0", i == 0 ? "42P01" : "42703");
        expect_state(&f->a, "ROLLBACK", NULL);
        expect_state(&f->a, "SELECT n FROM typed", i == 0 ? "42P01" : "42703");
        expect_state(&f->b, changes[i][1], NULL);
    }
}

/* The former names bring back no privilege and nothing that is dropped, and hide no policy. */
static void
function__with_former_names__obeys_newest_rights(void **state)
{
    static const struct {
        const char *change, *sqlstate;
    } cases[] = {
        {"REVOKE SELECT ON guarded FROM fetcher", "42501"},
        {"REVOKE USAGE ON SCHEMA public FROM PUBLIC", "42P01"},
        {"CREATE SCHEMA closed; ALTER TABLE guarded SET SCHEMA closed", "42P01"},
        {"ALTER TABLE guarded DROP m", "42703"},
        {"DROP TABLE guarded", "42P01"},
        {"ALTER TABLE guarded RENAME TO retired; CREATE TABLE guarded ()", "42703"},
        {("ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; "
          "CREATE POLICY fails ON guarded USING (1 / (m - 1) = 0)"),
         "22012"},
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE ROLE fetcher; CREATE TABLE guarded AS SELECT 1 AS n; "
                 "GRANT SELECT ON guarded TO fetcher; CREATE FUNCTION guard(int) RETURNS int "
                 "STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT n FROM guarded); END'",
                 NULL);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        expect_state(
            &f->a,
            "BEGIN; DECLARE c CURSOR FOR SELECT guard(i) FROM generate_series(1, 2) i; "
            "ALTER TABLE guarded RENAME n TO m",
            NULL);
        expect_state(&f->a, cases[i].change, NULL);
        expect_state(&f->a, "SET ROLE fetcher; FETCH c", cases[i].sqlstate);
        expect_state(&f->a, "ROLLBACK", NULL);
    }
}

/* PostgreSQL chooses another overload or the cast, and then refuses the statement. */
static void
call__valid_only_as_release_0_6_0_chose__runs(void **state)
{
    struct fixture *f = *state;
    expect_state(
        &f->a,
        "CREATE DOMAIN positive AS int CHECK (VALUE > 0); "
        "CREATE DOMAIN email AS text CHECK (VALUE LIKE '%@%'); "
        "CREATE FUNCTION abs(positive) RETURNS text LANGUAGE sql AS $$SELECT 'own'$$; "
        "CREATE FUNCTION f(positive) RETURNS int LANGUAGE sql AS 'SELECT 7'; "
        "CREATE FUNCTION f(float8) RETURNS text LANGUAGE sql AS $$SELECT 'own'$$; "
        "CREATE FUNCTION email(text) RETURNS text LANGUAGE sql AS $$SELECT $1 || '@x'$$; "
        "CREATE FUNCTION body(positive) RETURNS int LANGUAGE sql AS 'SELECT abs($1)'; "
        "CREATE TABLE checked (p positive CHECK (abs(p) > 0))",
        NULL);
    expect(&f->a, "SELECT f(1) + body(2) AS n", "[n]\n9\nSELECT 1\n");
    expect(&f->a, "SELECT email('a@b')", "[email]\na@b\nSELECT 1\n");
    expect(&f->a, "SELECT email('a')", "[email]\na@x\nSELECT 1\n");
}

int
main(void)
{
#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)
    const struct CMUnitTest tests[] = {
        CASE(body__not_built__0a000),
        CASE(body__damaged_anywhere__is_an_error_or_runs),
        CASE(loop__many_rounds__memory_stays_small),
        CASE(append__domain_with_constraint__is_one_direct_plan),
        CASE(body__many_large_values__none_is_kept),
        CASE(routine__too_large__is_refused),
        CASE(function__defines_within_a_scan__others_do_not_see_it),
        CASE(function__defines_what_its_caller_writes__55006),
        CASE(function__uses_a_table_being_altered__0a000),
        CASE(function__fails_after_a_write__statement_fails),
        CASE(function__with_set_clause__shows_and_keeps_its_path),
        CASE(function__first_fetched_after_a_rename__uses_former_names),
        CASE(function__names_a_renamed_row_type__uses_former_names),
        CASE(function__with_former_names__obeys_newest_rights),
        CASE(call__valid_only_as_release_0_6_0_chose__runs),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
