/* named_snapshot_test.c: CREATE, DROP and RESTORE SNAPSHOT and AS OF SNAPSHOT on one store.
 * lab_restart() replays the log as another node would apply it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/pins.h"
#include "storage/snapshot/named_snapshot.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>
#include <stdlib.h>

/* Objects of every kind that has storage, and a value of several pieces. */
#define DATABASE                                                                               \
    "CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE DOMAIN small AS int CHECK (value < 9);"  \
    "CREATE TABLE t (id serial PRIMARY KEY, words text, m mood, d small);"                     \
    "CREATE INDEX lowered ON t (lower(words));"                                                \
    "INSERT INTO t (words, m, d) VALUES ('One', 'sad', 1), ('Two', 'glad', 2);"                \
    "CREATE TABLE docs (id int REFERENCES t, body text, tags jsonb);"                          \
    "CREATE INDEX ON docs USING gin (tags);"                                                   \
    "INSERT INTO docs SELECT 1, string_agg(md5(g::text), ''), '{\"k\": 1}' "                   \
    "FROM generate_series(1, 2000) g;"                                                         \
    "CREATE TABLE quiet AS SELECT g FROM generate_series(1, 500) g;"                           \
    "CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM t;"                              \
    "CREATE ROLE ann; CREATE ROLE bob"
#define LONG_VALUE_IS_WHOLE(from)                                                              \
    "SELECT body = (SELECT string_agg(md5(g::text), '') FROM generate_series(1, 2000) g) "     \
    "FROM " from

static void
run(struct lab_session *session, const char *text)
{
    expect_state(session, text, NULL);
}

static struct fixture *
with_snapshot(void **state)
{
    struct fixture *f = *state;
    f->a.brief = f->b.brief = true;
    run(&f->a, DATABASE);
    run(&f->a, "CREATE SNAPSHOT s");
    return f;
}

static void
restart(struct fixture *f)
{
    lab_disconnect(&f->a);
    lab_disconnect(&f->b);
    lab_restart(&f->lab);
    lab_connect(&f->lab, &f->a);
    lab_connect(&f->lab, &f->b);
    f->a.brief = f->b.brief = true;
}

static struct hash128
state_hash(struct fixture *f)
{
    uint64_t index;
    struct hash128 hash;
    store_state_hash(f->lab.store, &index, &hash);
    return hash;
}

static void
vacuum(struct fixture *f, const char *table)
{
    char text[64];
    struct vacuum_result result;
    snprintf(text, sizeof(text), "SELECT '%s'::regclass::oid", table);
    struct object_id id = {(uint32_t)strtoul(lab_run(&f->a, text), NULL, 10)};
    assert_int_equal(store_vacuum(f->lab.store, id, &f->a.waiter, &result, NULL), STATUS_OK);
}

static unsigned
pin_count_after_tidy(struct fixture *f)
{
    named_snapshots_tidy(f->lab.store);
    return pages_pins(store_pages(f->lab.store), NULL, 0);
}

struct refusal {
    const char *text, *sqlstate; /* NULL: it succeeds */
};

static void
expect_states(struct lab_session *session, const struct refusal *cases, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        expect_state(session, cases[i].text, cases[i].sqlstate);
    }
}

static void
statements__wrong_input__is_refused(void **state)
{
    static const struct refusal cases[] = {
        {"CREATE SNAPSHOT S", "42710"},
        {"/* c */ create snapshot if not exists s; DROP SNAPSHOT IF EXISTS none", NULL},
        {"CREATE SNAPSHOT \"2025-12-28\"; DROP SNAPSHOT \"2025-12-28\"", NULL},
        {"CREATE SNAPSHOT", "42601"},
        {"CREATE SNAPSHOT pre_2025-12-28", "42601"},
        {"CREATE SNAPSHOT 'x'", "42601"},
        {"RESTORE SNAPSHOT IF EXISTS s", "42601"},
        {"CREATE SNAPSHOT a234567890123456789012345678901234567890123456789012345678901234",
         "42622"},
        {"DROP SNAPSHOT none", "42704"},
        {"RESTORE SNAPSHOT none", "42704"},
        {"SELECT 1; RESTORE SNAPSHOT s", "25001"},
        {"CREATE SNAPSHOT u; TABLE t AS OF SNAPSHOT u", "42704"},
        {"DROP SNAPSHOT u", "42704"}, /* its transaction failed */
        {"TABLE t AS OF SNAPSHOT none", "42704"},
        {"TABLE none AS OF SNAPSHOT s", "42P01"},
        {"TABLE t_id_seq AS OF SNAPSHOT s", "42809"},
        {"TABLE pg_tables AS OF SNAPSHOT s", "42809"},
        {"SELECT * FROM t x AS OF SNAPSHOT s", "42601"},
        {"DELETE FROM t AS OF SNAPSHOT s", "42601"},
        {"UPDATE t AS OF SNAPSHOT s SET d = 1", "42601"},
        {"DROP TABLE quiet AS OF SNAPSHOT s", "42601"},
        {"SELECT * FROM t AS OF SNAPSHOT s FOR UPDATE", "0A000"},
        {"SELECT * FROM (TABLE t AS OF SNAPSHOT s) x FOR UPDATE", "0A000"},
        {"SELECT * FROM t AS OF SNAPSHOT s old, t FOR UPDATE OF t", NULL},
        {"CREATE VIEW v AS TABLE t AS OF SNAPSHOT s", "0A000"},
        {"CREATE MATERIALIZED VIEW v AS TABLE t AS OF SNAPSHOT s", "0A000"},
        {"CREATE POLICY p ON t USING (EXISTS (TABLE t AS OF SNAPSHOT s))", "0A000"},
        {"EXPLAIN ANALYZE TABLE t AS OF SNAPSHOT s; ANALYZE ALL", NULL},
        {"SET ROLE ann", NULL},
        {"CREATE SNAPSHOT u", "42501"},
        {"DROP SNAPSHOT s", "42501"},
        {"RESTORE SNAPSHOT s", "42501"},
    };
    expect_states(&with_snapshot(state)->a, cases, ARRAY_SIZE(cases));
}

/* The first read comes after all changes, so the checkpoint that is pinned has them, too. */
static void
as_of__tables_changed_since__shows_the_old_ones(void **state)
{
    static const struct sql_case cases[] = {
        {"SELECT * FROM t AS OF SNAPSHOT s ORDER BY 1", "1|One|sad|1\n2|Two|glad|2\n"},
        {"SELECT x FROM public.t AS OF SNAPSHOT s AS x WHERE id = 2", "(2,Two,glad,2)\n"},
        {"SELECT 'new'::mood", "new\n"},
        {LONG_VALUE_IS_WHOLE("docs AS OF SNAPSHOT s"), "t\n"},
        {"SELECT length(body) FROM (TABLE docs AS OF SNAPSHOT s ORDER BY id LIMIT 1) x",
         "64000\n"},
        {"SELECT count(*) FROM quiet AS OF SNAPSHOT s", "500\n"},
        {"TABLE counted AS OF SNAPSHOT s", "2\n"},
        {"SELECT relname FROM pg_class AS OF SNAPSHOT s WHERE relname ~ '^(docs|moved)$'",
         "docs\n"},
        {"WITH t AS (SELECT 1) SELECT count(*) FROM t AS OF SNAPSHOT s", "2\n"},
        {"SELECT (SELECT max(id) FROM t AS OF SNAPSHOT s o WHERE o.id <= g) "
         "FROM generate_series(1, 3) g",
         "1\n2\n2\n"},
        {"INSERT INTO t (id, m) SELECT o.id, o.m FROM t AS OF SNAPSHOT s o "
         "LEFT JOIN t USING (id) WHERE t.id IS NULL RETURNING id",
         "2\n"},
        {"CREATE TABLE back AS TABLE docs AS OF SNAPSHOT s;" LONG_VALUE_IS_WHOLE("back"),
         "t\n"},
    };
    struct fixture *f = with_snapshot(state);
    run(&f->a, "DROP TABLE docs; TRUNCATE quiet; ALTER TABLE quiet RENAME TO moved;"
               "DELETE FROM t WHERE id = 2; ALTER TYPE mood ADD VALUE 'new'");
    vacuum(f, "t");
    run(&f->a, "ALTER TABLE t DROP words, ALTER id TYPE bigint; DROP DOMAIN small CASCADE");
    EXPECT_ALL(&f->a, cases);
    run(&f->a, "DROP TYPE mood CASCADE");
    expect_state(&f->a, "TABLE t AS OF SNAPSHOT s", "0A000");
}

static void
as_of__domain_became_stricter__old_values_are_checked(void **state)
{
    struct fixture *f = with_snapshot(state);
    run(&f->a, "CREATE TYPE box_of AS (v small); CREATE TABLE boxes (b box_of);"
               "CREATE TABLE d (v small, a small[]); INSERT INTO d VALUES (-5, '{-5}');"
               "CREATE SNAPSHOT u");
    expect(&f->a, "SELECT pg_typeof(v)::text FROM d AS OF SNAPSHOT u", "small\n");
    run(&f->a, "DROP TABLE d, boxes; ALTER DOMAIN small ADD CHECK (value > -5);"
               "CREATE TABLE d (v small, a small[])");
    expect_state(&f->a, "INSERT INTO d (v) SELECT v FROM d AS OF SNAPSHOT u", "23514");
    expect_state(&f->a, "INSERT INTO d (a) SELECT a FROM d AS OF SNAPSHOT u", "23514");
    expect_state(&f->a, "TABLE boxes AS OF SNAPSHOT u", "0A000");
}

static void
as_of__schema_of_the_path_is_gone__still_finds_its_table(void **state)
{
    struct fixture *f = with_snapshot(state);
    run(&f->a, "CREATE ROLE stranger; GRANT SELECT ON quiet TO stranger");
    run(&f->a, "CREATE SCHEMA app; CREATE TABLE app.quiet AS SELECT 1; CREATE SNAPSHOT u");
    run(&f->a, "SET search_path = pg_temp, app, public; DROP SCHEMA app CASCADE");
    expect(&f->a, "SELECT count(*) FROM quiet AS OF SNAPSHOT u", "1\n");
    run(&f->a, "SET ROLE stranger");
    expect(&f->a, "SELECT count(*) FROM quiet AS OF SNAPSHOT u", "500\n");
    run(&f->a, "RESET ROLE; DROP SCHEMA public CASCADE");
    expect(&f->a, "SELECT count(*) FROM quiet AS OF SNAPSHOT s", "500\n");
}

static void
as_of__row_ids_or_labels_mean_something_else_now__is_refused(void **state)
{
    static const struct refusal cases[] = {
        {"TRUNCATE quiet; INSERT INTO quiet VALUES (0)", NULL},
        {"DECLARE c CURSOR FOR TABLE quiet AS OF SNAPSHOT s; FETCH c;"
         "DELETE FROM quiet WHERE CURRENT OF c",
         "24000"},
        {"ALTER TYPE mood ADD VALUE 'new'; CREATE TABLE moods (m mood[]); CREATE SNAPSHOT u",
         NULL},
        {"ALTER TYPE mood RENAME VALUE 'new' TO 'newer'", NULL},
        {"TABLE t AS OF SNAPSHOT u", NULL},
        {"RESTORE SNAPSHOT s", NULL},
        {"TABLE t AS OF SNAPSHOT u", "0A000"},
        {"ALTER TYPE mood ADD VALUE 'other'", NULL},
        {"TABLE moods AS OF SNAPSHOT u", "0A000"},
    };
    expect_states(&with_snapshot(state)->a, cases, ARRAY_SIZE(cases));
}

static void
as_of__other_roles__need_the_right_then_and_now(void **state)
{
#define AS(role, table) "SET LOCAL ROLE " role "; TABLE " table " AS OF SNAPSHOT u"
    static const struct refusal cases[] = {
        {"GRANT SELECT ON t, docs TO ann; GRANT SELECT (id) ON t TO bob;"
         "ALTER TABLE quiet OWNER TO bob; GRANT SELECT ON quiet TO ann;"
         "ALTER TABLE docs ENABLE ROW LEVEL SECURITY; CREATE SNAPSHOT u",
         NULL},
        {AS("ann", "t"), NULL},
        {AS("bob", "t"), "42501"},
        {AS("ann", "pg_authid"), "42501"},
        {"GRANT SELECT ON t TO bob; ALTER TABLE docs DISABLE ROW LEVEL SECURITY", NULL},
        {AS("bob", "t"), "42501"},
        {AS("ann", "docs"), "42501"},
        {"ALTER TABLE t ENABLE ROW LEVEL SECURITY", NULL},
        {AS("ann", "t"), "42501"},
        {"ALTER TABLE t DISABLE ROW LEVEL SECURITY; REVOKE SELECT ON t FROM ann", NULL},
        {AS("ann", "t"), "42501"},
        {"DROP TABLE quiet; CREATE ROLE eve SUPERUSER", NULL},
        {AS("ann", "quiet"), "42501"},
        {AS("bob", "quiet"), NULL},
        {AS("eve", "quiet"), NULL},
    };
    expect_states(&with_snapshot(state)->a, cases, ARRAY_SIZE(cases));
}

/* Without a checkpoint the log brings the snapshot. A root from between the checkpoint and its
 * pin is made by releasing the pin. */
static void
snapshot__restart_at_each_stage__keeps_its_rows(void **state)
{
    struct fixture *f = with_snapshot(state);
    struct pin_info pin;
    run(&f->a, "DELETE FROM quiet");
    restart(f);
    vacuum(f, "quiet");
    run(&f->a, "CHECKPOINT");
    assert_int_equal(pages_pins(store_pages(f->lab.store), &pin, 1), 1);
    assert_int_equal(pages_unpin(store_pages(f->lab.store), pin.id, NULL), STATUS_OK);
    for (unsigned round = 0; round < 3; round++) {
        restart(f);
        vacuum(f, "quiet");
        expect(&f->a, "SELECT count(*) FROM quiet AS OF SNAPSHOT s", "500\n");
        assert_false(named_snapshots_await_checkpoint(f->lab.store));
        assert_int_equal(pin_count_after_tidy(f), 1);
    }
    assert_int_equal(pages_pins(store_pages(f->lab.store), &pin, 1), 1);
    assert_int_equal(pages_unpin(store_pages(f->lab.store), pin.id, NULL), STATUS_OK);
    run(&f->a, "CHECKPOINT");
    restart(f);
    expect_state(&f->a, "TABLE quiet AS OF SNAPSHOT s", "55000");
    expect_state(&f->a, "RESTORE SNAPSHOT s", "55000");
    run(&f->a, "DROP SNAPSHOT s");
}

static void
drop__while_a_cursor_reads__releases_the_pin_afterwards(void **state)
{
    struct fixture *f = with_snapshot(state);
    run(&f->b, "BEGIN; DECLARE c CURSOR FOR TABLE quiet AS OF SNAPSHOT s; FETCH c");
    run(&f->a, "PREPARE p AS TABLE quiet AS OF SNAPSHOT s; EXECUTE p");
    run(&f->a, "DROP SNAPSHOT s; DROP TABLE quiet");
    run(&f->a, "CHECKPOINT");
    expect_state(&f->a, "EXECUTE p", "42704");
    assert_int_equal(pin_count_after_tidy(f), 1);
    expect(&f->b, "MOVE 498 c; FETCH c; COMMIT", "500\n");
    assert_int_equal(pin_count_after_tidy(f), 0);
}

static void
as_of__many_snapshots__only_so_many_are_open(void **state)
{
    struct fixture *f = with_snapshot(state);
    char text[128];
    for (unsigned no = 0; no < 32; no++) {
        snprintf(text, sizeof(text), "CREATE SNAPSHOT s%u", no);
        run(&f->a, text);
    }
    run(&f->b, "BEGIN");
    for (unsigned no = 0; no < 32; no++) {
        snprintf(text, sizeof(text),
                 "DECLARE c%u CURSOR FOR TABLE quiet AS OF SNAPSHOT s%u; FETCH c%u", no, no,
                 no);
        run(&f->b, text);
    }
    expect_state(&f->a, "SELECT count(*) FROM quiet AS OF SNAPSHOT s", "53200");
    run(&f->b, "CLOSE c7");
    expect(&f->a, "SELECT count(*) FROM quiet AS OF SNAPSHOT s", "500\n");
    expect(&f->a, "SELECT count(*) FROM quiet AS OF SNAPSHOT s7", "500\n");
    expect(&f->b, "FETCH c0; COMMIT", "2\n");
}

static void
restore__after_changes_of_every_kind__gives_the_state_hash_back(void **state)
{
    static const struct sql_case restored[] = {
        {"SELECT * FROM t WHERE lower(words) = 'two'", "2|Two|glad|2\n"},
        {LONG_VALUE_IS_WHOLE("docs WHERE tags @> '{\"k\": 1}'"), "t\n"},
        {"SELECT enum_range(NULL::mood), to_regclass('later'), to_regclass('by_g')",
         "{sad,glad}||\n"},
        {"SELECT rolname FROM pg_roles WHERE rolname IN ('ann', 'eve')", "ann\n"},
        {"TABLE counted", "2\n"},
        {"SELECT count(*) FROM pg_largeobject", "0\n"},
        {"TABLE later AS OF SNAPSHOT u", "1\n"},
    };
    struct fixture *f = with_snapshot(state);
    struct hash128 before = state_hash(f);
    run(&f->a, "DROP TABLE docs; DROP MATERIALIZED VIEW counted; DELETE FROM t WHERE id = 2;"
               "ALTER TABLE t DROP words, ADD c int DEFAULT 5; INSERT INTO t (d) VALUES (3);"
               "CREATE TABLE later (a serial); INSERT INTO later DEFAULT VALUES;"
               "CREATE INDEX by_g ON quiet (g); ALTER TYPE mood ADD VALUE 'new';"
               "SELECT lo_from_bytea(7, 'new');"
               "DROP ROLE ann; CREATE ROLE eve; CREATE SNAPSHOT u");
    struct hash128 later = state_hash(f);
    run(&f->b, "CHECKPOINT");
    run(&f->a, "RESTORE SNAPSHOT s");
    for (unsigned round = 0; round < 2; round++) {
        assert_true(hash128_equal(state_hash(f), before));
        assert_true(store_check(f->lab.store, true, NULL));
        EXPECT_ALL(&f->b, restored);
        restart(f);
    }
    run(&f->a, "RESTORE SNAPSHOT s"); /* nothing differs */
    expect_state(&f->a, "INSERT INTO t (id) VALUES (1)", "23505");
    expect(&f->a, "INSERT INTO t (d) VALUES (4) RETURNING id > 3", "t\n");
    run(&f->a, "INSERT INTO docs SELECT 2, body || 'x' FROM docs");
    expect(&f->a, LONG_VALUE_IS_WHOLE("docs ORDER BY id"), "t\nf\n");
    run(&f->a, "RESTORE SNAPSHOT u");
    assert_true(hash128_equal(state_hash(f), later));
    assert_true(store_check(f->lab.store, true, NULL));
}

static void
restore__sequence_restarted_or_dropped__gives_no_value_twice(void **state)
{
    static const char *const changes[] = {"TRUNCATE t RESTART IDENTITY CASCADE",
                                          "SELECT setval('t_id_seq', 1)",
                                          "DROP TABLE t CASCADE"};
    struct fixture *f = with_snapshot(state);
    run(&f->a, "CHECKPOINT");
    for (unsigned i = 0; i < ARRAY_SIZE(changes); i++) {
        run(&f->a, changes[i]);
        run(&f->a, "RESTORE SNAPSHOT s");
        expect(&f->a, "INSERT INTO t (d) VALUES (4) RETURNING id > 2", "t\n");
    }
}

#define PARTITIONS                                                                             \
    "CREATE TABLE p (a int PRIMARY KEY, b text) PARTITION BY RANGE (a);"                       \
    "CREATE TABLE low PARTITION OF p FOR VALUES FROM (0) TO (10);"                             \
    "CREATE TABLE high PARTITION OF p FOR VALUES FROM (10) TO (20) PARTITION BY LIST (a);"     \
    "CREATE TABLE odd (b text, gone int, a int NOT NULL); ALTER TABLE odd DROP gone;"          \
    "ALTER TABLE high ATTACH PARTITION odd DEFAULT;"                                           \
    "INSERT INTO p VALUES (1, 'one'), (11, 'eleven');"

static void
snapshot__partitioned_table__has_the_partitions_of_then(void **state)
{
    static const struct sql_case cases[] = {
        {"TABLE p AS OF SNAPSHOT u ORDER BY a DESC", "11|eleven\n1|one\n"},
        {"SELECT b FROM p AS OF SNAPSHOT u WHERE a > (SELECT 5)", "eleven\n"},
        {"SELECT a FROM p AS OF SNAPSHOT u WHERE tableoid = 'odd'::regclass", "11\n"},
        {"SELECT x FROM high AS OF SNAPSHOT u x", "(11,eleven)\n"},
        {"SELECT count(*) FROM ONLY p AS OF SNAPSHOT u", "0\n"},
        {"TABLE low AS OF SNAPSHOT u", "1|one\n"},
    };
    struct fixture *f = with_snapshot(state);
    run(&f->a, PARTITIONS "CREATE SNAPSHOT u");
    struct hash128 before = state_hash(f);
    run(&f->a, "DROP TABLE low; ALTER TABLE p DETACH PARTITION high;"
               "CREATE TABLE rest PARTITION OF p DEFAULT; INSERT INTO p VALUES (3)");
    EXPECT_ALL(&f->a, cases);
    run(&f->a, "RESTORE SNAPSHOT u");
    assert_true(hash128_equal(state_hash(f), before));
    expect(&f->a, "INSERT INTO p VALUES (2); SELECT a FROM p ORDER BY a", "1\n2\n11\n");
}

static void
as_of__partition_has_left_its_table__needs_a_right_of_its_own(void **state)
{
    static const struct refusal cases[] = {
        {PARTITIONS "GRANT SELECT ON p TO ann; CREATE SNAPSHOT u", NULL},
        {AS("ann", "p"), NULL},
        {AS("ann", "low"), "42501"},
        {"ALTER TABLE p DETACH PARTITION low", NULL},
        {AS("ann", "p"), "42501"},
        {"GRANT SELECT ON low TO ann", NULL},
        {AS("ann", "p"), NULL},
        {"DROP TABLE odd", NULL},
        {AS("ann", "p"), "42501"},
    };
    expect_states(&with_snapshot(state)->a, cases, ARRAY_SIZE(cases));
}

static void
restore__in_maintenance_mode__leaves_the_mode_alone(void **state)
{
    struct fixture *f = with_snapshot(state);
    run(&f->a, "DELETE FROM quiet");
    run(&f->a, "CREATE DOMAIN writing AS int CHECK (lo_create(0) > 0)");
    run(&f->a, "ALTER SYSTEM SET maintenance_mode = 'read_only'");
    expect_state(&f->a, "SELECT 1::writing", "25006");
    run(&f->a, "CREATE SNAPSHOT u");
    run(&f->a, "RESTORE SNAPSHOT s");
    expect(&f->a, "SELECT count(*) FROM quiet; SHOW maintenance_mode", "500\nread_only\n");
    run(&f->a, "ALTER SYSTEM SET maintenance_mode = 'normal'");
    run(&f->a, "RESTORE SNAPSHOT u");
    expect(&f->a, "SELECT count(*) FROM quiet; SHOW maintenance_mode", "0\nnormal\n");
}

static void
restore__beside_other_transactions__waits_or_refuses_them(void **state)
{
    struct fixture *f = with_snapshot(state);
    run(&f->a, "DELETE FROM quiet; SET lock_timeout = '1ms'");
    run(&f->b, "BEGIN; CREATE SCHEMA unlocked");
    expect_state(&f->a, "RESTORE SNAPSHOT s", "55P03");
    run(&f->b, "COMMIT; BEGIN; TABLE quiet");
    expect_state(&f->a, "RESTORE SNAPSHOT s", "55P03");
    run(&f->b, "COMMIT; CREATE TEMP TABLE mine (m mood)");
    expect_state(&f->a, "RESTORE SNAPSHOT s", "55006");
    run(&f->b, "DROP TABLE mine");

    run(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    run(&f->a, "RESTORE SNAPSHOT s");
    expect(&f->b, "SELECT count(*) FROM quiet", "0\n");
    expect_state(&f->b, "CREATE SCHEMA stale", "40001");
    run(&f->b, "ROLLBACK");

    run(&f->a, "DELETE FROM quiet");
    struct txn *restorer = NULL;
    struct txn_options options = {.waiter = &f->a.waiter};
    assert_int_equal(txn_begin(f->lab.store, &options, &restorer, NULL), STATUS_OK);
    assert_int_equal(txn_shut_out_writers(restorer, NULL), STATUS_OK);
    expect_state(&f->b, "INSERT INTO quiet VALUES (1)", "40001");
    expect(&f->b, "SELECT count(*) FROM t", "2\n");
    txn_abort(restorer);
    run(&f->b, "INSERT INTO quiet VALUES (1)");
}

/* A statement that was planned before the restore does not know the CHECK. It must not write,
 * although a function that it calls takes a newer snapshot. A cursor stands for it here. */
static void
restore__beside_a_read_committed_statement__refuses_its_writes(void **state)
{
    struct fixture *f = with_snapshot(state);
    run(&f->a, "CREATE FUNCTION noted() RETURNS int LANGUAGE sql "
               "AS 'INSERT INTO quiet VALUES (0) RETURNING g'; CREATE SNAPSHOT u");
    run(&f->a, "ALTER DOMAIN small DROP CONSTRAINT small_check");
    run(&f->b, "BEGIN; DECLARE c CURSOR FOR SELECT (noted() + 9)::small");
    run(&f->a, "RESTORE SNAPSHOT u");
    expect_state(&f->b, "FETCH c", "40001");
    run(&f->b, "ROLLBACK");
}

/* The old transaction looks into the newest catalogs first, for the maintenance mode. */
static void
restore__of_the_catalogs__counts_in_older_transactions(void **state)
{
    struct fixture *f = with_snapshot(state);
    run(&f->a, "CREATE TABLE later AS SELECT 1");
    run(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    run(&f->a, "RESTORE SNAPSHOT s");
    expect(&f->b, "SELECT count(*) FROM pg_class WHERE relname = 'later'", "1\n");
    expect_state(&f->b, "TABLE later", "42P01");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(statements__wrong_input__is_refused),
        TEST(as_of__tables_changed_since__shows_the_old_ones),
        TEST(as_of__domain_became_stricter__old_values_are_checked),
        TEST(as_of__schema_of_the_path_is_gone__still_finds_its_table),
        TEST(as_of__row_ids_or_labels_mean_something_else_now__is_refused),
        TEST(as_of__other_roles__need_the_right_then_and_now),
        TEST(snapshot__restart_at_each_stage__keeps_its_rows),
        TEST(drop__while_a_cursor_reads__releases_the_pin_afterwards),
        TEST(as_of__many_snapshots__only_so_many_are_open),
        TEST(restore__after_changes_of_every_kind__gives_the_state_hash_back),
        TEST(restore__sequence_restarted_or_dropped__gives_no_value_twice),
        TEST(snapshot__partitioned_table__has_the_partitions_of_then),
        TEST(as_of__partition_has_left_its_table__needs_a_right_of_its_own),
        TEST(restore__in_maintenance_mode__leaves_the_mode_alone),
        TEST(restore__beside_other_transactions__waits_or_refuses_them),
        TEST(restore__beside_a_read_committed_statement__refuses_its_writes),
        TEST(restore__of_the_catalogs__counts_in_older_transactions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
