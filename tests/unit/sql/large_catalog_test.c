/* large_catalog_test.c: a statement reads as many catalog rows among many tables as among few.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/session_state.h"
#include "storage/page/pages.h"
#include "storage/txn/usage.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>

#define DEPENDENT "2BP01"

static void
run(struct lab_session *session, const char *text)
{
    expect_state(session, text, NULL);
}

static void
make_tables(struct lab_session *session, unsigned from, unsigned to)
{
    for (unsigned i = from; i < to; i++) {
        char text[256];
        snprintf(text, sizeof(text),
                 "CREATE TABLE t%u (id serial PRIMARY KEY, v text CHECK (v > ''), "
                 "up int REFERENCES t%u); COMMENT ON TABLE t%u IS 'x'",
                 i, i, i);
        run(session, text);
    }
}

static const char *const statements[] = {
    "ALTER TABLE t1 ADD x int; ALTER TABLE t1 DROP x",
    "CREATE TABLE z (id serial PRIMARY KEY, r int REFERENCES t1); DROP TABLE z",
    "CREATE INDEX z ON t1 (v); DROP INDEX z",
    "CREATE VIEW z AS SELECT t1 FROM t1; DROP VIEW z",
    "CREATE TYPE z AS ENUM ('a'); ALTER TABLE t1 ADD x z; DROP TYPE z CASCADE",
    "CREATE DOMAIN z AS int; ALTER TABLE t1 ADD x z; ALTER DOMAIN z ADD CHECK (VALUE > 0)",
    "CREATE FUNCTION z() RETURNS int LANGUAGE sql AS 'SELECT 1'; DROP FUNCTION z",
    "CREATE SCHEMA z; ALTER TABLE t1 SET SCHEMA z; DROP SCHEMA z CASCADE",
    "CREATE TEMP TABLE z (id serial); DISCARD TEMP",
    "TRUNCATE t1 RESTART IDENTITY",
    "SELECT * FROM pg_type WHERE typname IN ('t1', '_t2')",
    ("SELECT typname FROM pg_attribute JOIN pg_type t ON t.oid = atttypid "
     "WHERE attrelid = 't1'::regclass"),
    "SELECT * FROM pg_trigger WHERE tgrelid = 't1'::regclass",
    "SELECT * FROM pg_trigger WHERE NOT tgisinternal",
    "SELECT * FROM pg_description WHERE objoid = 't1'::regclass",
    "SELECT * FROM information_schema.columns WHERE table_name = 't1'",
    "SELECT * FROM pg_depend WHERE objid = 't1'::regclass",
    "SELECT * FROM pg_depend WHERE refobjid = 't1'::regclass",
    ("SELECT * FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = "
     "'t1_pkey'::regclass"),
    ("SELECT * FROM pg_depend WHERE refobjid = (SELECT oid FROM pg_constraint WHERE conname = "
     "'t1_pkey')"),
    ("SELECT * FROM pg_depend WHERE objid = (SELECT oid FROM pg_attrdef WHERE adrelid = "
     "'t1'::regclass)"),
    ("CREATE TYPE z AS ENUM (); ALTER TABLE t1 ADD x z; SELECT * FROM pg_depend WHERE refobjid "
     "= 'z'::regtype"),
    "CREATE ROLE z; DROP ROLE z",
    "CREATE ROLE z; GRANT SELECT (v) ON t1 TO z; ALTER ROLE z RENAME TO y; DROP OWNED BY y",
};

/* In a new session, and with definitions that nobody has loaded. */
static long
rows_read_at_once(struct fixture *f, const char *statement)
{
    struct lab_session session;
    lab_connect(&f->lab, &session);
    run(&session, "VACUUM pg_class, pg_attribute, pg_constraint");
    run(&session, "BEGIN");
    run(&session, statement);
    struct tally_set counts = usage_of_transaction(session.session->cx.txn);
    long rows = 0;
    for (unsigned i = 0; i < counts.count; i++) {
        rows += (long)counts.items[i].values[USAGE_TUPLES_READ];
    }
    tally_set_clear(&counts);
    run(&session, "ROLLBACK");
    lab_disconnect(&session);
    return rows;
}

static long
rows_read(struct fixture *f, const char *statement)
{
    run(&f->a, "CREATE TABLE warm (id serial); DROP TABLE warm");
    return rows_read_at_once(f, statement);
}

static void
statements__many_tables__read_no_more_rows(void **state)
{
    enum { FEW = 10, MANY = 310 };
    struct fixture *f = *state;
    long among_few[ARRAY_SIZE(statements)];
    make_tables(&f->a, 0, FEW);
    for (size_t i = 0; i < ARRAY_SIZE(statements); i++) {
        among_few[i] = rows_read(f, statements[i]);
        assert_true(among_few[i] > 0);
    }
    make_tables(&f->a, FEW, MANY);
    for (size_t i = 0; i < ARRAY_SIZE(statements); i++) {
        const long among_many = rows_read(f, statements[i]);
        if (among_many >= among_few[i] + (MANY - FEW) / 2) {
            fail_msg("%s: %ld rows, then %ld", statements[i], among_few[i], among_many);
        }
    }
}

static const char *const of_every_kind =
    "CREATE SCHEMA s; CREATE TYPE s.mood AS ENUM ('a'); CREATE TYPE pair AS (m s.mood[]);"
    "CREATE FUNCTION f(m s.mood = 'a') RETURNS int IMMUTABLE RETURN 1;"
    "CREATE FUNCTION g(a int = f()) RETURNS int IMMUTABLE RETURN f() + f();"
    "CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';"
    "CREATE DOMAIN small AS int DEFAULT f() CHECK (VALUE < g());"
    "CREATE TABLE typed OF pair; CREATE TABLE heir (whole typed[]) INHERITS (typed);"
    "CREATE TABLE s.p (id int PRIMARY KEY, m s.mood DEFAULT 'a', n small,"
    " twice int GENERATED ALWAYS AS (id + id + f()) STORED) PARTITION BY HASH (id);"
    "CREATE EXTENSION pg_trgm; CREATE TABLE w (v text); CREATE INDEX ON w USING gin (v "
    "gin_trgm_ops);"
    "ALTER TABLE w ADD r regclass CHECK (r NOT IN ('typed'::regclass, 'pg_proc'::regclass));"
    "CREATE TABLE p0 PARTITION OF s.p FOR VALUES WITH (MODULUS 1, REMAINDER 0);"
    "CREATE TABLE q (id int GENERATED ALWAYS AS IDENTITY REFERENCES s.p) PARTITION BY LIST "
    "(g(id));"
    "CREATE TABLE q0 PARTITION OF q DEFAULT; CREATE INDEX ON s.p (g(id)) WHERE m = 'a';"
    "CREATE TABLE u (id serial UNIQUE DEFERRABLE); CREATE POLICY o ON u USING (id = f() AND "
    "EXISTS (TABLE u));"
    "CREATE TRIGGER s AFTER INSERT ON q FOR EACH ROW WHEN (NEW.id > f()) EXECUTE FUNCTION "
    "skip();"
    "CREATE CONSTRAINT TRIGGER c AFTER INSERT ON u FROM typed FOR EACH ROW EXECUTE FUNCTION "
    "skip();"
    "CREATE VIEW v AS SELECT m, f() FROM s.p GROUP BY id;"
    "CREATE TEMP TABLE own (id serial PRIMARY KEY, m s.mood DEFAULT 'a', n int DEFAULT f());"
    "CREATE TABLE whole AS TABLE pg_depend";

static void
dependencies__looked_up_by_any_key__are_those_of_the_whole_view(void **state)
{
    static const char *const keys[] = {"objid", "refobjid", "classid", "refclassid"};
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    f->a.brief = true;
    run(&f->a, of_every_kind);
    run(&f->a, "TRUNCATE whole; INSERT INTO whole TABLE pg_depend");
    for (unsigned i = 0; i < ARRAY_SIZE(keys); i++) {
        char text[1024];
        snprintf(
            text, sizeof(text),
            "DO $$DECLARE id oid; got text[]; BEGIN "
            "FOR id IN SELECT DISTINCT %s FROM whole LOOP "
            "FOR got IN EXECUTE 'SELECT array_agg(d::text ORDER BY d::text) FROM pg_depend d "
            "WHERE %s = ' || quote_literal(id) LOOP "
            "ASSERT got = ARRAY(SELECT d::text FROM whole d WHERE %s = id ORDER BY 1), id; "
            "END LOOP; END LOOP; END$$",
            keys[i], keys[i], keys[i]);
        run(&f->a, text);
    }
}

/* A whole definition takes more than twenty rows. */
static void
sizes__many_tables__load_no_definitions(void **state)
{
    enum { TABLES = 100 };
    static const char *const sizes[] = {
        "SELECT pg_database_size(current_database())",
        "SELECT sum(pg_relation_size(indexrelid)) FROM pg_index"};
    struct fixture *f = *state;
    long among_none[ARRAY_SIZE(sizes)];
    for (size_t i = 0; i < ARRAY_SIZE(sizes); i++) {
        among_none[i] = rows_read(f, sizes[i]);
    }
    make_tables(&f->a, 0, TABLES);
    for (size_t i = 0; i < ARRAY_SIZE(sizes); i++) {
        assert_in_range(rows_read(f, sizes[i]) - among_none[i], 1, 10 * TABLES);
    }
}

static uint64_t
pages_touched(struct lab_session *session, const char *text)
{
    const struct page_counts before = pages_counts_of_thread();
    struct page_counts touched = {0};
    run(session, text);
    page_counts_add_since(&touched, before);
    return touched.hits + touched.reads;
}

static void
catalog_size__asked_again__reads_no_catalog(void **state)
{
    const char *size = "SELECT pg_relation_size(1249), pg_relation_size(1259)";
    struct fixture *f = *state;
    run(&f->b, size);
    make_tables(&f->a, 0, 300);
    const uint64_t first = pages_touched(&f->a, size);
    assert_true(4 * pages_touched(&f->b, size) < first);
}

static void
names__changed_by_another__follow_the_snapshot(void **state)
{
    const char *name =
        "SELECT oid::regclass::text FROM pg_class WHERE relname IN ('i', 't', 'u')"
        " ORDER BY pg_class.oid";
    struct fixture *f = *state;
    f->b.brief = true;
    run(&f->a, "CREATE SCHEMA s; CREATE TABLE s.t (v int); CREATE INDEX i ON s.t (v)");
    run(&f->a, "TABLE s.t");
    expect(&f->a, name, "s.t\ns.i\n");
    run(&f->b, "BEGIN; ALTER SCHEMA s RENAME TO r; ALTER TABLE r.t RENAME TO u");
    expect(&f->b, name, "r.u\nr.i\n");
    expect(&f->a, name, "s.t\ns.i\n");
    run(&f->b, "COMMIT");
    expect(&f->a, name, "r.u\nr.i\n");
}

/* So many that the index of mentions is pruned, and filled anew by the DROP. */
static void
write_many_mentions(struct lab_session *session)
{
    run(session, "CREATE TYPE filler AS ENUM ();"
                 "DO $$BEGIN FOR i IN 1..10 LOOP EXECUTE (SELECT 'CREATE VIEW wide AS SELECT ' "
                 "|| string_agg('NULL::filler c' || g, ',') FROM generate_series(1, 500) g);"
                 "DROP VIEW wide; END LOOP; END$$");
    run(session, "DROP TYPE filler");
}

static void
drop__first_after_growth__reads_no_whole_catalog(void **state)
{
    enum { COLUMNS = 6000 };
    const char *drop = "CREATE TABLE z (); DROP TABLE z";
    struct fixture *f = *state;
    run(&f->a, "CREATE TYPE e AS ENUM ()");
    const long before = rows_read(f, drop);
    run(&f->a, "DO $$BEGIN FOR i IN 1..12 LOOP EXECUTE (SELECT 'CREATE TABLE t' || i || ' (' "
               "|| string_agg('c' || g || ' e', ',') || ')' FROM generate_series(1, 500) g);"
               "END LOOP; END$$");
    assert_true(rows_read_at_once(f, drop) < before + COLUMNS / 2);
    expect_state(&f->a, "DROP TYPE e", DEPENDENT);
}

static void
drop__users_come_and_go__finds_those_that_stay(void **state)
{
    struct fixture *f = *state;
    run(&f->a, "CREATE TYPE one AS ENUM (); CREATE TYPE two AS ENUM (); CREATE TYPE three AS "
               "ENUM (); CREATE TABLE old (v one); CREATE TABLE apart (id serial)");
    run(&f->b, "BEGIN; CREATE TABLE open (v two[])");
    run(&f->a, "BEGIN; SAVEPOINT s; DROP TABLE old; DROP TABLE apart; ROLLBACK TO s; COMMIT");
    expect_state(&f->a, "DROP TYPE one", DEPENDENT);
    write_many_mentions(&f->a);
    run(&f->b, "COMMIT");
    expect_state(&f->a, "DROP TYPE two", DEPENDENT);
    run(&f->b, "BEGIN; CREATE TABLE undone (v three); ROLLBACK");
    run(&f->a, "DROP TYPE three");
    run(&f->a, "BEGIN; DROP TABLE old");
    write_many_mentions(&f->a);
    run(&f->a, "ROLLBACK");
    expect_state(&f->a, "DROP TYPE one", DEPENDENT);
    run(&f->a, "DROP TABLE old; CREATE TEMP TABLE own (v one)");
    expect_state(&f->a, "DROP TYPE one", DEPENDENT);
}

/* The keys give what the whole views have. */
static void
views__by_key__give_the_rows_of_the_whole(void **state)
{
    static const char *const keys[][3] = {{"pg_type", "oid", "oid"},
                                          {"pg_type", "typname", "name"},
                                          {"pg_trigger", "tgrelid", "oid"},
                                          {"pg_description", "objoid", "oid"}};
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    make_tables(&f->a, 0, 2);
    run(&f->a,
        "CREATE TABLE _t1 (); CREATE SCHEMA s; CREATE TYPE s.t1 AS ENUM ('a');"
        "CREATE DOMAIN d AS int DEFAULT 1; CREATE TYPE c AS (a int);"
        "CREATE TYPE r AS RANGE (subtype = float8); COMMENT ON SCHEMA public IS 'mine';"
        "CREATE TABLE p (id int PRIMARY KEY, t int REFERENCES t1, UNIQUE (t, id) DEFERRABLE) "
        "PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p DEFAULT;"
        "CREATE TABLE to_p (id int REFERENCES p); ALTER TABLE t1 DISABLE TRIGGER ALL;"
        "CREATE TRIGGER g BEFORE UPDATE ON p FOR EACH ROW EXECUTE FUNCTION "
        "suppress_redundant_updates_trigger();"
        "CREATE TEMP TABLE own (id int PRIMARY KEY, up int REFERENCES own)");
    run(&f->a, "CREATE TABLE whole (r text, k text)");
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        const char *view = keys[i][0], *key = keys[i][1], *type = keys[i][2];
        char text[768];
        snprintf(text, sizeof(text),
                 "DELETE FROM whole; INSERT INTO whole SELECT v::text, %s FROM %s v", key,
                 view);
        run(&f->a, text);
        /* Beside a scan of the view, the later look-ups search the rows of that scan. */
        for (unsigned is_beside = 0; is_beside < 2; is_beside++) {
            snprintf(
                text, sizeof(text),
                "SELECT bool_and(ARRAY(SELECT r FROM whole ORDER BY 1) = ARRAY(SELECT "
                "unnest(ARRAY(SELECT v::text FROM %s v WHERE %s = ANY (ARRAY[k, NULL, k]))) "
                "FROM (SELECT DISTINCT k::%s FROM whole WHERE g > 0) w ORDER BY 1)) "
                "FROM generate_series(1, 20) g WHERE (SELECT count(*) FROM %s) > 0",
                view, key, type, is_beside ? view : "whole");
            expect(&f->a, text, "t\n");
        }
    }
    expect(&f->a,
           "SELECT tgrelid::regclass::text FROM pg_trigger WHERE NOT tgisinternal ORDER BY 1",
           "p\np1\n");
    expect(&f->a, "SELECT count(*) > 2 FROM pg_trigger WHERE tgisinternal", "t\n");
}

/* A transaction that has written takes no rows from its generation, so each look-up counts. */
static long
rows_read_after_write(struct fixture *f, const char *statement)
{
    char text[512];
    snprintf(text, sizeof(text), "INSERT INTO t0 DEFAULT VALUES; %s", statement);
    return rows_read(f, text);
}

/* Each look-up of a table's type reads at least its row of pg_class. */
static void
views__many_look_ups__make_no_row_twice(void **state)
{
    enum { TABLES = 200 };
    static const char *const pairs[][2] = {
        {"SELECT count(*) FROM pg_type",
         "SELECT (SELECT typarray FROM pg_type WHERE oid = t.typelem) FROM pg_type t, "
         "generate_series(1, 5) WHERE typelem >= 16384"},
        {"SELECT count(atttypid) FROM pg_attribute WHERE attrelid = 'wide'::regclass",
         "SELECT count(typname) FROM pg_attribute LEFT JOIN pg_type t ON t.oid = atttypid "
         "WHERE attrelid = 'wide'::regclass"}};
    struct fixture *f = *state;
    make_tables(&f->a, 0, TABLES);
    run(&f->a,
        "DO $$BEGIN EXECUTE (SELECT 'CREATE TABLE wide (' || string_agg('c' || g || ' t' "
        "|| g % 2, ',') || ')' FROM generate_series(1, 1000) g); END$$");
    for (size_t i = 0; i < ARRAY_SIZE(pairs); i++) {
        assert_in_range(rows_read_after_write(f, pairs[i][1]) -
                            rows_read_after_write(f, pairs[i][0]),
                        1, 2 * TABLES);
    }
}

static void
depend__array_types__are_those_of_pg_type(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    run(&f->a, "CREATE TABLE t (id serial PRIMARY KEY); CREATE VIEW v AS TABLE t;"
               "CREATE TEMP TABLE own (); CREATE TYPE e AS ENUM (); CREATE TYPE c AS (a e[]);"
               "CREATE DOMAIN d AS e[]; CREATE TYPE r AS RANGE (subtype = e);"
               "CREATE TYPE shell; CREATE EXTENSION hstore");
    expect(&f->a,
           "SELECT ARRAY(SELECT (oid, typelem) FROM pg_type WHERE typelem >= 16384 ORDER BY 1) "
           "= ARRAY(SELECT (objid, refobjid) FROM pg_depend WHERE deptype = 'i' AND "
           "classid = 'pg_type'::regclass AND refclassid = classid AND "
           "objid <> 'r_multirange'::regtype ORDER BY 1)",
           "t\n");
}

static void
vacuum__hundreds_of_indexes__cleans_each(void **state)
{
    struct fixture *f = *state;
    run(&f->a, "CREATE TABLE t (v int); DO $$BEGIN FOR i IN 1..260 LOOP "
               "EXECUTE 'CREATE INDEX i' || i || ' ON t (v)'; END LOOP; END$$");
    expect(&f->a, "SELECT pg_indexes_size('t') = 260 * pg_relation_size('i1')", "t\n");
    for (unsigned round = 0; round < 4; round++) {
        run(&f->a, "INSERT INTO t SELECT generate_series(1, 150); DELETE FROM t");
        run(&f->a, "VACUUM t");
    }
    expect(&f->a, "SELECT pg_relation_size('i260') = pg_relation_size('i1')", "t\n");
}

static int
open_brief(void **state)
{
    const int result = fixture_open(state);
    ((struct fixture *)*state)->a.brief = true;
    return result;
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, open_brief, fixture_close)

static void
drop_role__named_in_any_way__is_refused(void **state)
{
    static const char *const uses[] = {
        "ALTER TABLE t OWNER TO \"a\"\"=/b\"", "GRANT SELECT ON t TO \"a\"\"=/b\"",
        "GRANT SELECT (v) ON t TO \"a\"\"=/b\"",
        "GRANT ALL ON FUNCTION abs(int) TO \"a\"\"=/b\"",
        "CREATE POLICY o ON t TO other, \"a\"\"=/b\" USING (true)"};
    struct fixture *f = *state;
    run(&f->a, "CREATE TABLE t (v int); CREATE ROLE other; GRANT ALL ON t TO other");
    for (size_t i = 0; i < 2 * ARRAY_SIZE(uses); i++) {
        run(&f->a, "CREATE ROLE \"a\"\"=/b\"");
        run(&f->b, uses[i / 2]);
        if (i % 2 == 1) {
            write_many_mentions(&f->a);
        }
        expect_state(&f->a, "DROP ROLE \"a\"\"=/b\"", DEPENDENT);
        run(&f->a, "ALTER ROLE \"a\"\"=/b\" RENAME TO renamed");
        expect_state(&f->a, "DROP ROLE renamed", DEPENDENT);
        run(&f->a,
            "REASSIGN OWNED BY renamed TO other; DROP OWNED BY renamed; DROP ROLE renamed");
        run(&f->a, "DROP POLICY IF EXISTS o ON t");
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(statements__many_tables__read_no_more_rows),
        TEST(sizes__many_tables__load_no_definitions),
        TEST(catalog_size__asked_again__reads_no_catalog),
        TEST(names__changed_by_another__follow_the_snapshot),
        TEST(drop__first_after_growth__reads_no_whole_catalog),
        TEST(drop__users_come_and_go__finds_those_that_stay),
        TEST(views__by_key__give_the_rows_of_the_whole),
        TEST(views__many_look_ups__make_no_row_twice),
        TEST(depend__array_types__are_those_of_pg_type),
        TEST(dependencies__looked_up_by_any_key__are_those_of_the_whole_view),
        TEST(drop_role__named_in_any_way__is_refused),
        TEST(vacuum__hundreds_of_indexes__cleans_each),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
