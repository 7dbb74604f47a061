/* plan_outlives_test.c: which changes of definitions void a kept plan.
 * SPDX-License-Identifier: Apache-2.0 */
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
#define UPSERT                                                                                 \
    "INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET v = excluded.v RETURNING v"

static const struct change {
    const char *statement, *ddl;
    bool keeps;
} changes[] = {
    {POINT, OTHER_OBJECTS, true},
    {UPSERT, OTHER_OBJECTS, true},
    {"SELECT f(v) + 1, m, abs(v), 'a'::mood, 1::small FROM t", OTHER_OBJECTS, true},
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

static void
check_change(struct fixture *f, const char *setup, const struct change *change)
{
    char prepare[256];
    lab_finalize(&f->lab);
    expect_state(&f->b, schema, NULL);
    expect_state(&f->b, setup, NULL);
    expect_state(&f->a, "SET ROLE guest; SET search_path = front, public", NULL);
    snprintf(prepare, sizeof(prepare), "PREPARE s AS %s", change->statement);
    free(try_run(&f->a, change->statement)); /* caches may now hide what is read */
    expect_state(&f->a, prepare, NULL);
    expect_state(&f->a, "EXECUTE s", NULL);
    struct plan_unit *before = plan_of(&f->a, "s");
    expect_state(&f->b, change->ddl, NULL);
    char *got = try_run(&f->a, "EXECUTE s"), *wanted = try_run(&f->a, change->statement);
    const bool is_kept = before->first_catalog != NULL;
    if (is_kept != change->keeps || strcmp(got, wanted) != 0) {
        fail_msg("%s\nafter %s\nis %s, and answers\n%s\ninstead of\n%s", change->statement,
                 change->ddl, is_kept ? "kept" : "voided", got, wanted);
    }
    struct plan_unit *after = plan_of(&f->a, "s");
    assert_true(!is_kept || after == before);
    plan_unit_unref(before);
    plan_unit_unref(after);
    free(got);
    free(wanted);
}

static void
prepared__definitions_change__is_voided_by_what_it_has_read(void **state)
{
    for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
        assert_int_equal(fixture_open(state), 0);
        check_change(*state, "SELECT", &changes[i]);
        assert_int_equal(fixture_close(state), 0);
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
        assert_int_equal(fixture_open(state), 0);
        check_change(*state, cases[i].setup, &cases[i].change);
        assert_int_equal(fixture_close(state), 0);
    }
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

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(prepared__definitions_change__is_voided_by_what_it_has_read),
        cmocka_unit_test(prepared__indirect_dependency_changes__is_voided),
        cmocka_unit_test_setup_teardown(
            prepared__same_names_change_in_another_database__is_kept, fixture_open,
            fixture_close),
        cmocka_unit_test_setup_teardown(literals__other_table_changes__keep_their_plan,
                                        fixture_open, fixture_close),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
