/* plan_outlives_test.c: which changes of definitions void a kept plan.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/generation.h"
#include "sql/exec/exec_internal.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_state.h"
#include "sql/sql_text.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>
#include <stdlib.h>

static const char *const schema =
    "CREATE SCHEMA front; CREATE TYPE pair AS (a int); CREATE TYPE mood AS ENUM ('a');"
    "CREATE DOMAIN small AS int; CREATE TABLE apart (id int PRIMARY KEY);"
    "CREATE TABLE t (id int PRIMARY KEY, v int DEFAULT 1, m mood); INSERT INTO t VALUES (1), "
    "(2);"
    "CREATE TABLE c (id int, w pair); INSERT INTO c VALUES (1, ROW(1));"
    "CREATE TABLE d (id int, s small); CREATE VIEW v AS SELECT id, v FROM t;"
    "CREATE TABLE p (id int) PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p FOR VALUES "
    "IN (1);"
    "CREATE TABLE child (id int, t int REFERENCES t ON DELETE CASCADE);"
    "CREATE TABLE q (id int PRIMARY KEY, v int) PARTITION BY HASH (id);"
    "CREATE TABLE q0 PARTITION OF q FOR VALUES WITH (MODULUS 2, REMAINDER 0);"
    "CREATE TABLE q1 PARTITION OF q FOR VALUES WITH (MODULUS 2, REMAINDER 1);"
    "INSERT INTO q SELECT g, 0 FROM generate_series(1, 6) g;"
    "CREATE TABLE of_q (id int REFERENCES q); INSERT INTO of_q VALUES (1), (2);"
    "CREATE TABLE d1 () INHERITS (d); INSERT INTO d VALUES (1); INSERT INTO d1 VALUES (2);"
    "CREATE FUNCTION f(bigint) RETURNS bigint LANGUAGE sql AS 'SELECT $1';"
    "CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';"
    "CREATE ROLE guest; GRANT ALL ON ALL TABLES IN SCHEMA public TO guest;"
    "GRANT USAGE ON SCHEMA front TO guest";

#define CASTS                                                                                  \
    "CREATE FUNCTION rank_of(mood) RETURNS int LANGUAGE sql AS 'SELECT 7';"                    \
    "CREATE CAST (mood AS int) WITH FUNCTION rank_of"
#define FUNCTION(head, body) " FUNCTION " head " LANGUAGE sql AS '" body "';"
#define NEW_F "CREATE OR REPLACE" FUNCTION("f(bigint) RETURNS bigint", "SELECT $1 + 8")
#define NEW_PLUS                                                                               \
    "CREATE" FUNCTION("plus(int, bigint) RETURNS int",                                         \
                      "SELECT 9") "CREATE OPERATOR front.+ (LEFTARG = int, RIGHTARG = "        \
                                  "bigint, FUNCTION = plus)"
#define OTHER_OBJECTS                                                                          \
    "SELECT lo_put(lo_create(0), 0, 'x'); CREATE SCHEMA more; CREATE ROLE more;"               \
    "CREATE TYPE more.mood AS ENUM ('b'); CREATE DOMAIN big AS int CHECK (VALUE > 9);"         \
    "CREATE" FUNCTION(                                                                         \
        "g(int, int) RETURNS int",                                                             \
        "SELECT 1") "CREATE OPERATOR ### (LEFTARG = int, RIGHTARG = int, FUNCTION = g);"       \
                    "REVOKE ALL ON FUNCTION g FROM PUBLIC; GRANT USAGE ON SCHEMA front TO "    \
                    "more"

#define POINT "SELECT v FROM t WHERE id = 1"
#define DATED "SELECT date '2020-01-02' + v, interval '1 day' FROM t"
#define UPSERT                                                                                 \
    "INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET v = excluded.v RETURNING v"

static const struct change {
    const char *statement, *ddl;
    bool keeps;
} changes[] = {
    {POINT, OTHER_OBJECTS, true},
    {UPSERT, OTHER_OBJECTS, true},
    {"SELECT f(v) + 1, m, abs(v), 'a'::mood, 1::small FROM t", OTHER_OBJECTS, true},
    {DATED, OTHER_OBJECTS, false}, /* as in PostgreSQL, a new schema has dates read anew */
    {DATED, "CREATE TABLE more (id int); TRUNCATE apart", true},
    {DATED, "ALTER TABLE t ADD w int", false},
    {POINT, NEW_F "ALTER DOMAIN small SET DEFAULT 4; DROP FUNCTION skip", true},
    {"SELECT f(1)", NEW_F, false},
    {"SELECT f(1)", "ALTER FUNCTION f RENAME TO g", false},
    {"SELECT f(1)", "REVOKE ALL ON FUNCTION f FROM PUBLIC", false},
    {"SELECT f(1)", "CREATE" FUNCTION("front.f(bigint) RETURNS bigint", "SELECT 2"), false},
    {"SELECT length('x'::varchar)",
     "CREATE" FUNCTION("length(varchar) RETURNS int", "SELECT 9"), false},
    {"SELECT abs(v) FROM t", "REVOKE ALL ON FUNCTION abs(int) FROM PUBLIC", false},
    {"SELECT (v + 1::smallint)::text FROM t", NEW_PLUS, false},
    {"SELECT 'a'::mood::text", "CREATE TYPE front.mood AS ENUM ('b')", false},
    {"SELECT 9::small::int", "CREATE DOMAIN front.small AS int CHECK (VALUE < 5)", false},
    {"SELECT m::text FROM t", "ALTER TYPE mood ADD VALUE 'b'; UPDATE t SET m = NULL", false},
    {"INSERT INTO d VALUES (1) RETURNING s", "ALTER DOMAIN small SET DEFAULT 4", false},
    {POINT, "ALTER SCHEMA public RENAME TO other", false},
    {POINT, "REVOKE ALL ON SCHEMA public FROM PUBLIC", false},
    {POINT, "CREATE TABLE more (id serial PRIMARY KEY, v text CHECK (v > ''))", true},
    {POINT, "ALTER TABLE apart ADD v int; CREATE INDEX ON apart (v); ANALYZE apart", true},
    {POINT, "TRUNCATE apart; COMMENT ON TABLE t IS 'x'; DROP TABLE apart", true},
    {UPSERT, "CREATE VIEW more AS SELECT * FROM apart", true},
    {"SELECT f(v) FROM v JOIN p USING (id)", "DROP TABLE apart", true},
    {"INSERT INTO p VALUES (1) RETURNING id", "DROP TABLE apart", true},
    {"DELETE FROM t WHERE id = 2", "INSERT INTO t VALUES (2); DROP TABLE apart", true},
    {"UPDATE q SET id = CASE WHEN id < 3 THEN id ELSE -id END, v = 1 RETURNING id, tableoid",
     "DROP TABLE apart", true},
    {"UPDATE q0 SET v = 2 RETURNING id", "DROP TABLE apart", true},
    {"UPDATE d SET id = 2 RETURNING *, tableoid", "DROP TABLE apart", true},
    {POINT, "CREATE TABLE front.t AS SELECT 1 id, 9 v", false},
    {POINT, "ALTER TABLE t RENAME v TO x; ALTER TABLE t ADD v int DEFAULT 5", false},
    {POINT, "ALTER TABLE t RENAME TO old; CREATE TABLE t AS SELECT 1 id, 9 v", false},
    {POINT, "CREATE TABLE heir () INHERITS (t); INSERT INTO heir VALUES (1, 7)", false},
    {POINT, "ALTER TABLE t ENABLE ROW LEVEL SECURITY", false},
    {POINT, "REVOKE SELECT ON t FROM guest", false},
    {"SELECT FROM pg_index LIMIT 1", "REVOKE SELECT ON pg_index FROM PUBLIC", false},
    {POINT, "CREATE INDEX ON t (v)", false},
    {POINT, "ANALYZE t", false},
    {POINT, "TRUNCATE t CASCADE", false},
    {POINT, "REINDEX TABLE t", false},
    {POINT, "DROP TABLE t CASCADE", false},
    {UPSERT, "ALTER TABLE t ALTER v SET DEFAULT 3", false},
    {UPSERT, "ALTER TABLE t ADD CHECK (v > 5) NOT VALID", false},
    {UPSERT, "CREATE TRIGGER s BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION skip()", false},
    {"DELETE FROM t WHERE id = 2",
     "INSERT INTO t VALUES (2); ALTER TABLE apart ADD t int REFERENCES t; INSERT INTO apart "
     "VALUES (1, 2)",
     false},
    {"SELECT v FROM v", "CREATE OR REPLACE VIEW v AS SELECT id, 4 v FROM t", false},
    {"SELECT v FROM v",
     "ALTER VIEW v SET (security_invoker); ALTER TABLE t ENABLE ROW LEVEL SECURITY", false},
    {"SELECT w::text FROM c", "ALTER TYPE pair ADD ATTRIBUTE b int", false},
    {"SELECT (NULL::apart).id", "ALTER TABLE apart RENAME id TO gone", false},
    {"SELECT 'a'::mood::text", "CREATE TABLE front.mood (id int)", false},
    {"SELECT 'a'::mood::text", "ALTER TYPE mood RENAME VALUE 'a' TO 'b'", false},
    {"INSERT INTO d VALUES (1, 9)", "ALTER DOMAIN small ADD CHECK (VALUE < 5) NOT VALID",
     false},
    {"SELECT 'apart_pkey'::regclass::oid > 0", "ALTER INDEX apart_pkey RENAME TO other", false},
    {"SELECT f(1)", "CREATE FUNCTION f(int) RETURNS bigint LANGUAGE sql AS 'SELECT 2'", false},
    {"SELECT count(*) FROM p",
     "CREATE TABLE p2 PARTITION OF p DEFAULT; INSERT INTO p VALUES (2)", false},
    {"SELECT count(*) FROM p", "INSERT INTO p VALUES (1); ALTER TABLE p DETACH PARTITION p1",
     false},
};

/* Returns a reference. */
static struct plan_unit *
plan_of(struct lab_session *session, const char *name)
{
    struct named *named = names_find(&session->session->cache.names, name);
    return plan_unit_ref(
        CONTAINER_OF(named, struct named_prepared, named)->prepared->statements[0].unit);
}

/* Returns the answer without its effects, as a copy. */
static char *
try_run(struct lab_session *session, const char *text)
{
    expect_state(session, "BEGIN", NULL);
    char *answer = strdup(lab_run(session, text));
    expect_state(session, "ROLLBACK", NULL);
    return answer;
}

/* Returns a reference to the plan of the first text of the function "run". */
static struct plan_unit *
plan_of_routine(struct lab_session *session)
{
    LIST_EACH(it, &session->session->routines.cached)
    {
        const struct routine *routine = LIST_ITEM(it, struct routine, link);
        if (strcmp(routine->function->func.name, "run") == 0) {
            return plan_unit_ref(
                (*(struct sql_prepared **)routine->texts.data)->statements[0].unit);
        }
    }
    fail_msg("the routine is not kept");
    return NULL;
}

/* How the statement of a change is kept. */
enum keeper { BY_NAME, BESIDE_TEMPORARY, IN_ROUTINE, KEEPER_COUNT };

/* Returns the text that runs it. */
static const char *
keep_statement(struct fixture *f, enum keeper keeper, const char *statement)
{
    char text[512];
    if (keeper != IN_ROUTINE) {
        snprintf(text, sizeof(text), "PREPARE s AS %s", statement);
        expect_state(&f->a, text, NULL);
        return "EXECUTE s";
    }
    const bool has_rows = strncmp(statement, "SELECT", 6) == 0 ||
                          strncmp(statement, "TABLE", 5) == 0 ||
                          strstr(statement, "RETURNING") != NULL;
    snprintf(text, sizeof(text),
             "CREATE FUNCTION home.run() RETURNS text LANGUAGE plpgsql AS $$ DECLARE r record; "
             "o text; BEGIN %s %s %s; RETURN concat(o, FOUND); END $$",
             has_rows ? "FOR r IN" : "", statement,
             has_rows ? "LOOP o := concat(o, r); END LOOP" : "");
    expect_state(&f->b, "CREATE SCHEMA home; GRANT USAGE ON SCHEMA home TO guest", NULL);
    expect_state(&f->b, text, NULL);
    return "SELECT home.run()";
}

static void
check_change_by(struct fixture *f, enum keeper keeper, const char *setup,
                const struct change *change)
{
    lab_finalize(&f->lab);
    expect_state(&f->b, schema, NULL);
    expect_state(&f->b, setup, NULL);
    expect_state(
        &f->a, keeper == BESIDE_TEMPORARY ? "CREATE TEMP TABLE own (id int)" : "SELECT", NULL);
    expect_state(&f->a, "SET ROLE guest; SET search_path = front, public", NULL);
    free(try_run(&f->a, change->statement)); /* caches may now hide what is read */
    const char *call = keep_statement(f, keeper, change->statement);
    expect_state(&f->a, call, NULL);
    struct plan_unit *before =
        keeper == IN_ROUTINE ? plan_of_routine(&f->a) : plan_of(&f->a, "s");
    expect_state(&f->b, change->ddl, NULL);
    char *got = try_run(&f->a, call);
    const bool is_kept = before->first_catalog != NULL;
    assert_true(!is_kept || before->reference_count > 1);
    expect_state(&f->a, "DISCARD PLANS", NULL);
    char *wanted = try_run(&f->a, keeper == IN_ROUTINE ? call : change->statement);
    if (is_kept != change->keeps || strcmp(got, wanted) != 0) {
        fail_msg("%s (keeper %d)\nafter %s\nis %s, and answers\n%s\ninstead of\n%s",
                 change->statement, keeper, change->ddl, is_kept ? "kept" : "voided", got,
                 wanted);
    }
    plan_unit_unref(before);
    free(got);
    free(wanted);
}

static void
check_change(void **state, const char *setup, const struct change *change)
{
    for (enum keeper keeper = 0; keeper < KEEPER_COUNT; keeper++) {
        assert_int_equal(fixture_open(state), 0);
        check_change_by(*state, keeper, setup, change);
        assert_int_equal(fixture_close(state), 0);
    }
}

static void
prepared__definitions_change__is_voided_by_what_it_has_read(void **state)
{
    for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
        check_change(state, "SELECT", &changes[i]);
    }
}

#define BACK                                                                                   \
    "CREATE SCHEMA back; CREATE TABLE back.t AS SELECT 1 id, 9 v; GRANT ALL ON back.t TO "     \
    "guest;"
#define SECURED "ALTER TABLE t ENABLE ROW LEVEL SECURITY;"

static void
prepared__indirect_dependency_changes__is_voided(void **state)
{
    static const struct {
        const char *setup;
        struct change change;
    } cases[] = {
        {"DROP FUNCTION f, skip", {"SELECT abs(v) + 1 FROM t", OTHER_OBJECTS, true}},
        {"DROP FUNCTION f, skip",
         {"SELECT length('x'::varchar)",
          "CREATE" FUNCTION("length(varchar) RETURNS int", "SELECT 9"), false}},
        {CASTS, {"SELECT 'a'::mood::int", OTHER_OBJECTS, true}},
        {CASTS, {"SELECT 'a'::mood::int", "DROP CAST (mood AS int)", false}},
        {"CREATE" FUNCTION("h(mood) RETURNS text", "SELECT 7"),
         {"SELECT m::text FROM (SELECT 'a'::mood m) s",
          "CREATE CAST (mood AS text) WITH FUNCTION h", false}},
        {"CREATE" FUNCTION("h() RETURNS bigint", "SELECT f(1)"), {"SELECT h()", NEW_F, false}},
        {"CREATE" FUNCTION("h(a bigint = f(1)) RETURNS bigint", "SELECT a"),
         {"SELECT h()", NEW_F, false}},
        {"CREATE VIEW w AS SELECT f(1); GRANT ALL ON w TO guest", {"TABLE w", NEW_F, false}},
        {"ALTER TABLE t ALTER v SET DEFAULT f(1)", {UPSERT, NEW_F, false}},
        {"ALTER DOMAIN small ADD CHECK (f(VALUE) < 5)", {"SELECT 1::small", NEW_F, false}},
        {SECURED "CREATE POLICY o ON t USING (f(id) < 5)", {POINT, NEW_F, false}},
        {SECURED, {POINT, "ALTER ROLE guest BYPASSRLS", false}},
        {SECURED "CREATE ROLE boss; CREATE POLICY o ON t TO boss USING (true)",
         {POINT, "GRANT boss TO guest", false}},
        {"CREATE ROLE boss ROLE guest; GRANT ALL ON t TO boss; REVOKE ALL ON t FROM guest",
         {POINT, "REVOKE boss FROM guest", false}},
        {BACK "DROP SCHEMA front; GRANT USAGE ON SCHEMA back TO guest",
         {POINT, "ALTER SCHEMA back RENAME TO front", false}},
        {BACK "DROP SCHEMA front; ALTER SCHEMA back RENAME TO front",
         {POINT, "GRANT USAGE ON SCHEMA front TO guest", false}},
        {"CREATE TRIGGER s BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION skip()",
         {UPSERT,
          "CREATE OR REPLACE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS "
          "'BEGIN NEW.v = 6; RETURN NEW; END'",
          true}},
    };
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        check_change(state, cases[i].setup, &cases[i].change);
    }
}

static void
prepared__plan_outlives__keeps_an_execution_without_other_definitions(void **state)
{
    static const struct {
        const char *statement;
        bool keeps;
    } cases[] = {
        {"SELECT f(v), count(*) FROM t JOIN c USING (id) GROUP BY 1 ORDER BY 1", true},
        {UPSERT, true},
        {"INSERT INTO p VALUES (1)", false},
        {"UPDATE q0 SET v = 2", false},
        {"UPDATE d SET id = id", false},
        {"INSERT INTO c VALUES (2)", false},
    };
    struct fixture *f = *state;
    char text[128];
    lab_finalize(&f->lab);
    expect_state(&f->b, schema, NULL);
    expect_state(&f->b,
                 "CREATE TRIGGER s BEFORE INSERT ON c FOR EACH ROW WHEN (f(NEW.id) > 0) "
                 "EXECUTE FUNCTION skip()",
                 NULL);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        expect_state(&f->a, keep_statement(f, BY_NAME, cases[i].statement), NULL);
        struct plan_unit *unit = plan_of(&f->a, "s");
        snprintf(text, sizeof(text), "ALTER TABLE apart ADD c%zu int", i);
        expect_state(&f->b, text, NULL);
        expect_state(&f->a, "EXECUTE s", NULL);
        assert_non_null(unit->first_catalog);
        if ((unit->idle->run_no > 1) != cases[i].keeps) {
            fail_msg("%s: its execution is %s", cases[i].statement,
                     cases[i].keeps ? "new" : "kept");
        }
        plan_unit_unref(unit);
        expect_state(&f->a, "DEALLOCATE s", NULL);
    }
}

static void
prepared__rows_of_its_tables_are_not_written__loads_no_definition(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->b, schema, NULL);
    expect_state(&f->a, "PREPARE s AS SELECT m FROM t JOIN q USING (id) WHERE id = 1", NULL);
    expect_state(&f->a, "EXECUTE s", NULL);
    expect_state(&f->b, "ALTER TABLE apart ADD v int; ANALYZE apart", NULL);
    expect_state(&f->a, "EXECUTE s", NULL);
    struct plan_unit *unit = plan_of(&f->a, "s");
    assert_non_null(unit->first_catalog);
    assert_int_equal(unit->catalog->table_count, 0);
    plan_unit_unref(unit);
}

static void
prepared__same_names_change_in_another_database__is_kept(void **state)
{
    struct fixture *f = *state;
    struct lab_session other;
    lab_finalize(&f->lab);
    expect_state(&f->b, "CREATE DATABASE other", NULL);
    expect_state(&f->b, schema, NULL);
    expect_state(&f->a, "PREPARE s AS SELECT f(v), m FROM t WHERE id = 1", NULL);
    struct plan_unit *before = plan_of(&f->a, "s");
    lab_connect_to(&f->lab, "other", &other);
    expect_state(&other, "CREATE TYPE mood AS ENUM ('x'); CREATE TABLE t (m mood);" NEW_F,
                 NULL);
    expect_state(&other, "ALTER SCHEMA public RENAME TO gone", NULL);
    lab_disconnect(&other);
    assert_non_null(strstr(lab_run(&f->a, "EXECUTE s"), "\n1|"));
    assert_non_null(before->first_catalog);
    plan_unit_unref(before);
}

/* Returns whether the text was parsed. */
static bool
run_text(struct lab_session *session, const char *chars, const char *tag)
{
    struct sql_text text = {.session = session->session, .chars = chars};
    struct sql_script *script;
    struct sql_result result = {0};
    assert_int_equal(sql_text_open_script(&text, &script, &result.diag), STATUS_OK);
    sql_script_run_next(script, &session->sink, &result);
    assert_string_equal(result.tag, tag);
    const bool was_parsed = text.parsed->model == NULL || text.parsed->is_detached;
    sql_script_close(script);
    sql_text_deinit(&text);
    return was_parsed;
}

static void
literals__other_table_changes__keep_their_plan(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->b, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (3), (4)",
                 NULL);
    expect_state(&f->a, "BEGIN", NULL);
    assert_true(run_text(&f->a, "DELETE FROM t WHERE id = 1", "DELETE 0"));
    assert_true(run_text(&f->a, "DELETE FROM t WHERE id = 2", "DELETE 0"));
    expect_state(&f->b, "CREATE TABLE apart (id int)", NULL);
    assert_false(run_text(&f->a, "DELETE FROM t WHERE id = 3", "DELETE 1"));
    expect_state(&f->b, "DROP TABLE apart", NULL);
    assert_false(run_text(&f->a, "DELETE FROM t WHERE id = 3", "DELETE 0"));
    expect_state(&f->a, "COMMIT; BEGIN", NULL);
    expect_state(&f->b, "ALTER TABLE t ALTER id TYPE bigint USING id + 1", NULL);
    assert_true(run_text(&f->a, "DELETE FROM t WHERE id = 5", "DELETE 1"));
}

static void
literals__date_or_partitions__keep_their_plan(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->b, schema, NULL);
    expect_state(
        &f->b,
        "CREATE TABLE days (at date PRIMARY KEY); INSERT INTO days VALUES ('2020-01-03')",
        NULL);
    expect_state(&f->a, "BEGIN", NULL);
    (void)run_text(&f->a, "DELETE FROM days WHERE at = '2020-01-01'", "DELETE 0");
    (void)run_text(&f->a, "DELETE FROM days WHERE at = '2020-01-02'", "DELETE 0");
    for (int i = 0; i < 3; i++) {
        (void)run_text(&f->a, "UPDATE q SET v = 1 WHERE id = 1", "UPDATE 1");
        (void)run_text(&f->a, "UPDATE q SET v = 1 WHERE id = 3", "UPDATE 1");
    }
    expect_state(&f->b, "DROP TABLE apart", NULL);
    assert_false(run_text(&f->a, "DELETE FROM days WHERE at = '2020-01-03'", "DELETE 1"));
    assert_false(run_text(&f->a, "UPDATE q SET v = 2 WHERE id = 1", "UPDATE 1"));
    expect_state(&f->a, "COMMIT; BEGIN", NULL);
    expect_state(&f->b,
                 "CREATE TRIGGER s BEFORE UPDATE ON q0 FOR EACH ROW EXECUTE FUNCTION skip()",
                 NULL);
    (void)run_text(&f->a, "UPDATE q SET v = 3 WHERE id = 1", "UPDATE 0");
    (void)run_text(&f->a, "UPDATE q SET v = 3 WHERE id = 3", "UPDATE 1");
}

static void
routine__own_temporary_tables_or_settings_change__is_kept(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->b, schema, NULL);
    expect_state(&f->a, "CREATE TEMP TABLE first (id int)", NULL);
    const char *call = keep_statement(f, IN_ROUTINE, DATED);
    expect_state(&f->a, call, NULL);
    struct plan_unit *before = plan_of_routine(&f->a);
    expect_state(
        &f->a,
        "BEGIN; CREATE TEMP TABLE second (id int) ON COMMIT DROP; SELECT home.run(); COMMIT",
        NULL);
    expect_state(&f->a, "SELECT lo_create(0); SET DateStyle = German", NULL);
    expect_state(&f->a, call, NULL);
    assert_int_equal(before->reference_count, 2);
    expect_state(&f->a, "CREATE TEMP TABLE t (v int)", NULL);
    assert_non_null(strstr(lab_run(&f->a, call), "\nf"));
    assert_int_equal(before->reference_count, 1);
    plan_unit_unref(before);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(prepared__definitions_change__is_voided_by_what_it_has_read),
        cmocka_unit_test(prepared__indirect_dependency_changes__is_voided),
        cmocka_unit_test_setup_teardown(
            prepared__plan_outlives__keeps_an_execution_without_other_definitions, fixture_open,
            fixture_close),
        cmocka_unit_test_setup_teardown(
            prepared__rows_of_its_tables_are_not_written__loads_no_definition, fixture_open,
            fixture_close),
        cmocka_unit_test_setup_teardown(
            prepared__same_names_change_in_another_database__is_kept, fixture_open,
            fixture_close),
        cmocka_unit_test_setup_teardown(literals__other_table_changes__keep_their_plan,
                                        fixture_open, fixture_close),
        cmocka_unit_test_setup_teardown(literals__date_or_partitions__keep_their_plan,
                                        fixture_open, fixture_close),
        cmocka_unit_test_setup_teardown(
            routine__own_temporary_tables_or_settings_change__is_kept, fixture_open,
            fixture_close),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
