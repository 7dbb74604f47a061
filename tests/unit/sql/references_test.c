/* references_test.c: no order of two sessions' statements leaves a definition that names what
 * is gone, or rows that break a valid constraint.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/cases.h"

#define OLD_SNAPSHOT "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1"

/* Each race has these objects, in a schema that goes with all of them afterwards. */
#define OBJECTS                                                                                \
    "CREATE SCHEMA s; CREATE SCHEMA empty; CREATE DOMAIN d AS int; CREATE DOMAIN used AS "     \
    "int; "                                                                                    \
    "CREATE TYPE e AS ENUM ('x'); CREATE TABLE t (a used, b text); CREATE SEQUENCE q; "        \
    "CREATE TYPE part AS (a int); CREATE TYPE whole AS (p part); "                             \
    "CREATE INDEX i ON t (a); CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'"
#define RETYPE_PART "ALTER TYPE part ALTER ATTRIBUTE a TYPE text"

/* `first` runs in one session, `second` in the other, `third` (may be NULL) in the first again.
 * The last one of them fails with `sqlstate`; 55P03 means that it has to wait. */
static const struct race {
    const char *first, *second, *third, *sqlstate;
} races[] = {
    {"BEGIN; CREATE DOMAIN d2 AS d", "DROP DOMAIN d", NULL, "55P03"},
    {"BEGIN; DROP DOMAIN d", "CREATE DOMAIN d2 AS d[]", NULL, "55P03"},
    {"BEGIN; CREATE TABLE u AS SELECT 0::d", "ALTER DOMAIN d ADD CHECK (value > 0)", NULL,
     "55P03"},
    {"BEGIN; ALTER DOMAIN d SET NOT NULL", "ALTER TABLE t ADD c d", NULL, "55P03"},
    {"BEGIN; ALTER DOMAIN used SET NOT NULL", "CREATE VIEW v AS TABLE t; CREATE INDEX ON t (a)",
     NULL, NULL},
    {"BEGIN; ALTER SEQUENCE q OWNED BY t.a; COMMIT; BEGIN; ALTER SEQUENCE q OWNED BY NONE",
     "ALTER TABLE t OWNER TO pg_monitor", NULL, "55P03"},
    {"BEGIN; CREATE TABLE u (p part); COMMIT; BEGIN; ALTER TYPE part DROP ATTRIBUTE a",
     "CREATE INDEX ON u (p)", NULL, "55P03"},
    {"BEGIN; CREATE TABLE empty.u ()", "DROP SCHEMA empty", NULL, "55P03"},
    {"BEGIN; ALTER TABLE t SET SCHEMA empty", "DROP SCHEMA empty", NULL, "55P03"},
    {"BEGIN; CREATE VIEW v AS SELECT b FROM t", "ALTER TABLE t DROP b", NULL, "55P03"},
    {"BEGIN; CREATE TABLE u (a int DEFAULT nextval('q'))", "DROP SEQUENCE q", NULL, "55P03"},
    {"BEGIN; ALTER TYPE e ADD VALUE 'y'", "DROP TYPE e", NULL, "55P03"},
    {"CREATE DOMAIN empty.d AS int", "DROP SCHEMA empty", NULL, "2BP01"},
    {"BEGIN; GRANT ALL ON FUNCTION f TO pg_monitor", "DROP FUNCTION f", NULL, "55P03"},
    {"BEGIN; CREATE VIEW v AS SELECT NULL::d IS NULL", "DROP DOMAIN d", NULL, "55P03"},
    {"BEGIN; ALTER TYPE part DROP ATTRIBUTE a", "CREATE VIEW v AS SELECT (NULL::part).a", NULL,
     "55P03"},
    {"BEGIN; DROP TYPE e", "GRANT ALL ON TYPE e TO pg_monitor", NULL, "55P03"},
    {"CREATE FUNCTION g(int) RETURNS int LANGUAGE sql AS 'SELECT 1'",
     "BEGIN; CREATE OPERATOR !! (FUNCTION = g, RIGHTARG = int)",
     "SET LOCAL lock_timeout = '10ms'; DROP FUNCTION g", "55P03"},
    {"CREATE ROLE r; CREATE POLICY p ON t TO r; COMMIT; BEGIN; COMMENT ON POLICY p ON t IS 'c'",
     "DROP OWNED BY r", NULL, "55P03"},
    {"BEGIN; COMMENT ON TYPE e IS 'c'", "DROP TYPE e", NULL, "55P03"},
    {"BEGIN; COMMENT ON SCHEMA empty IS 'c'", "DROP SCHEMA empty", NULL, "55P03"},
    {"BEGIN; DROP INDEX i", "COMMENT ON INDEX i IS 'c'", NULL, "55P03"},

    {OLD_SNAPSHOT, "COMMENT ON TYPE e IS 'c'", "DROP TYPE e", NULL},
    {OLD_SNAPSHOT, "COMMENT ON INDEX i IS 'c'", "DROP TABLE t", NULL},
    {"ALTER TABLE t ADD CONSTRAINT k CHECK (a > 0); COMMIT; " OLD_SNAPSHOT,
     "ALTER TABLE t DROP CONSTRAINT k", "COMMENT ON CONSTRAINT k ON t IS 'c'", "42704"},
    {OLD_SNAPSHOT, "DROP TYPE e", "COMMENT ON TYPE e IS 'c'", "42704"},
    {OLD_SNAPSHOT, "CREATE VIEW v AS SELECT f()", "DROP FUNCTION f", "2BP01"},
    {OLD_SNAPSHOT, "CREATE VIEW v AS SELECT NULL::e[] IS NULL", "DROP TYPE e", "2BP01"},
    {OLD_SNAPSHOT, "CREATE PROCEDURE p(e[]) LANGUAGE sql AS ''", "DROP TYPE e", "2BP01"},
    {OLD_SNAPSHOT, "CREATE PROCEDURE p(t) LANGUAGE sql AS ''", "DROP TABLE t", "2BP01"},
    {OLD_SNAPSHOT, "GRANT ALL ON FUNCTION f TO pg_monitor", "DROP FUNCTION f", NULL},
    {OLD_SNAPSHOT, "DROP FUNCTION f", "GRANT ALL ON FUNCTION f TO pg_monitor", "42883"},
    {OLD_SNAPSHOT, "DROP DOMAIN d", "CREATE DOMAIN d2 AS d", "42704"},
    {OLD_SNAPSHOT, "DROP SCHEMA empty", "CREATE TABLE empty.u ()", "3F000"},
    {OLD_SNAPSHOT, "DROP TABLE t", "CREATE VIEW v AS SELECT b FROM t", "42P01"},
    {OLD_SNAPSHOT, "ALTER TABLE t ALTER b TYPE int USING 1", "CREATE VIEW v AS SELECT b FROM t",
     NULL},
    {OLD_SNAPSHOT, "CREATE VIEW v AS SELECT b FROM t", "ALTER TABLE t ALTER b TYPE int USING 1",
     "0A000"},
    {OLD_SNAPSHOT, "CREATE TABLE empty.u ()", "DROP SCHEMA empty", "2BP01"},
    {OLD_SNAPSHOT, "ALTER DOMAIN used ADD CHECK (value > 0)", "INSERT INTO t VALUES (0)",
     "23514"},
    {OLD_SNAPSHOT, "INSERT INTO t VALUES (0)", "ALTER TABLE t ALTER b SET NOT NULL", "23502"},
    {OLD_SNAPSHOT, "INSERT INTO t VALUES (0)", "ALTER TABLE t ADD c int NOT NULL", "23502"},
    {OLD_SNAPSHOT, "INSERT INTO t VALUES (0)", "ALTER TABLE t ADD CHECK (a > 0)", "23514"},
    {OLD_SNAPSHOT, "INSERT INTO t VALUES (0)", "ALTER DOMAIN used ADD CHECK (value > 0)",
     "23514"},
    {OLD_SNAPSHOT, "CREATE TABLE u (w whole)", RETYPE_PART, "0A000"},
    {OLD_SNAPSHOT, RETYPE_PART, "CREATE TABLE u (w whole)", NULL},

    {"CREATE TEMP TABLE u (w whole)", RETYPE_PART, NULL, "2BP01"},
    {"CREATE TEMP TABLE u (a e[])", "DROP TYPE e CASCADE", NULL, "2BP01"},
    {"CREATE TEMP TABLE u (a d)", "DROP SCHEMA s CASCADE", NULL, "2BP01"},
    {"CREATE TEMP TABLE u (a int DEFAULT nextval('q'))", "DROP SEQUENCE q", NULL, "2BP01"},
    {"CREATE TEMP VIEW v AS SELECT f()", "DROP FUNCTION f CASCADE", NULL, "2BP01"},
    {"CREATE TEMP TABLE u (a int DEFAULT f())", "DROP FUNCTION f", NULL, "2BP01"},
    {"CREATE TEMP VIEW v AS SELECT NULL::e[] IS NULL", "DROP TYPE e", NULL, "2BP01"},
    {"CREATE TEMP TABLE u (a int CHECK (a::d > 0))", "DROP DOMAIN d", NULL, "2BP01"},
    {"CREATE TEMP VIEW v AS SELECT (NULL::part).a", "ALTER TYPE part DROP ATTRIBUTE a", NULL,
     "2BP01"},
    {"CREATE TEMP VIEW v AS SELECT b FROM t", "ALTER TABLE t DROP b", NULL, "2BP01"},
    {"CREATE TEMP VIEW v AS SELECT b FROM t", "ALTER TABLE t ALTER b TYPE int USING 1", NULL,
     "2BP01"},

    {"INSERT INTO t VALUES (1), (2)", "BEGIN; DECLARE c CURSOR FOR TABLE t FOR UPDATE; FETCH c",
     "SELECT 1 / (count(*) - 1) FROM (TABLE t FOR UPDATE SKIP LOCKED) not_fetched", "22012"},
};

static void
definitions__two_sessions__stay_whole(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "SET search_path = s", NULL);
    expect_state(&f->b, "SET search_path = s; SET lock_timeout = '10ms'", NULL);
    for (const struct race *race = races; race < races + ARRAY_SIZE(races); race++) {
        expect_state(&f->a, OBJECTS, NULL);
        expect_state(&f->a, race->first, NULL);
        expect_state(&f->b, race->second, race->third == NULL ? race->sqlstate : NULL);
        if (race->third != NULL) {
            expect_state(&f->a, race->third, race->sqlstate);
        }
        expect_state(&f->a, "ROLLBACK; DISCARD TEMP", NULL);
        expect_state(&f->b, "ROLLBACK; DROP SCHEMA IF EXISTS empty, s CASCADE", NULL);
    }
}

static void
temporary_table__session_ends__holds_nothing(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE DOMAIN d AS int; CREATE TEMP TABLE u (a d)", NULL);
    expect_state(&f->b, "DROP DOMAIN d", "2BP01");
    lab_disconnect(&f->a);
    lab_connect(&f->lab, &f->a);
    expect_state(&f->b, "DROP DOMAIN d", NULL);
}

/* If it waited for one table while it held another, a writer of both would deadlock. */
static void
alter_domain__beside_a_writer__waits_before_any_table(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE DOMAIN d AS int; CREATE TABLE one (v d); CREATE TABLE two (v d);"
                 "INSERT INTO one VALUES (NULL)",
                 NULL);
    expect_state(&f->a, "BEGIN; DELETE FROM two", NULL);
    expect_state(&f->b, "SET lock_timeout = '10ms'; ALTER DOMAIN d SET NOT NULL", "55P03");
    expect_state(&f->b, "ALTER DOMAIN d SET DEFAULT 1", NULL);
    expect_state(&f->a, "COMMIT", NULL);
    expect_state(&f->b, "ALTER DOMAIN d SET NOT NULL", "23502");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(alter_domain__beside_a_writer__waits_before_any_table,
                                        fixture_open, fixture_close),
        cmocka_unit_test_setup_teardown(definitions__two_sessions__stay_whole, fixture_open,
                                        fixture_close),
        cmocka_unit_test_setup_teardown(temporary_table__session_ends__holds_nothing,
                                        fixture_open, fixture_close),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
