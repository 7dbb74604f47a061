/* partition_test.c: of partitioned tables what PostgreSQL cannot be asked: the guide's forms,
 * the text of plans, and what is refused.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/cases.h"

#include <stdlib.h>

#define ORDERS                                                                                 \
    "CREATE TABLE orders (id bigint, day date NOT NULL) PARTITION BY RANGE (day) ("            \
    "PARTITION orders_2020 VALUES LESS THAN ('2021-01-01'), "                                  \
    "PARTITION orders_2024 VALUES LESS THAN ('2025-01-01'), "                                  \
    "PARTITION orders_2025 VALUES LESS THAN ('2026-01-01'))"
#define BOUNDS                                                                                 \
    "SELECT relname, pg_get_expr(relpartbound, oid) FROM pg_class WHERE relispartition ORDER " \
    "BY 1"

static void
less_than__listed_added_dropped__are_ranges(void **state)
{
    static const struct sql_case cases[] = {
        {ORDERS, ""},
        {"INSERT INTO orders VALUES (1, '1999-01-01'), (2, '2021-01-01'), (3, '2025-12-31')",
         ""},
        {"INSERT INTO orders VALUES (4, '2026-01-01')",
         "ERROR 23514: no partition of relation \"orders\" found for row (Partition key of the "
         "failing row contains (day) = (2026-01-01).)"},
        {"ALTER TABLE orders ADD PARTITION orders_2026 VALUES LESS THAN ('2027-01-01')", ""},
        {"ALTER TABLE orders ADD PARTITION later VALUES LESS THAN (MAXVALUE)", ""},
        {"INSERT INTO orders VALUES (4, '2026-01-01'), (5, 'infinity')", ""},
        {"SELECT tableoid::regclass::text, id FROM orders ORDER BY id",
         "orders_2020|1\norders_2024|2\norders_2025|3\norders_2026|4\nlater|5\n"},
        {"ALTER TABLE orders DETACH PARTITION orders_2020", ""},
        {"ALTER TABLE orders DROP PARTITION orders_2025", ""},
        {BOUNDS, "later|FOR VALUES FROM ('2027-01-01') TO (MAXVALUE)\n"
                 "orders_2024|FOR VALUES FROM ('2021-01-01') TO ('2025-01-01')\n"
                 "orders_2026|FOR VALUES FROM ('2026-01-01') TO ('2027-01-01')\n"},
        {"SELECT count(*), (SELECT count(*) FROM orders_2020) FROM orders", "3|1\n"},
    };
    struct fixture *f = *state;
    f->a.brief = true;
    EXPECT_ALL(&f->a, cases);
    lab_disconnect(&f->a);
    lab_disconnect(&f->b);
    lab_restart(&f->lab);
    lab_connect(&f->lab, &f->a);
    lab_connect(&f->lab, &f->b);
    f->a.brief = true;
    expect(&f->a, "SELECT id FROM orders WHERE day > '2025-01-01' ORDER BY day", "4\n5\n");
}

static void
less_than__wrong__refused_and_nothing_left(void **state)
{
    static const struct sql_case cases[] = {
        {ORDERS, NULL},
        {"ALTER TABLE orders ADD PARTITION p VALUES LESS THAN ('2026-01-01')", "42P17"},
        {"ALTER TABLE orders ADD PARTITION orders_2020 VALUES LESS THAN (MAXVALUE)", "42P07"},
        {"ALTER TABLE orders ADD PARTITION p VALUES LESS THAN ('soon')", "22007"},
        {"ALTER TABLE orders ADD PARTITION p VALUES LESS THAN", "42601"},
        {"ALTER TABLE orders DROP PARTITION nosuch", "42P01"},
        {"CREATE TABLE plain (a int)", NULL},
        {"ALTER TABLE orders DROP PARTITION plain", "42P01"},
        {"ALTER TABLE plain ADD PARTITION p VALUES LESS THAN (1)", "42P17"},
        {"CREATE TABLE t (a int) PARTITION BY RANGE (a) (PARTITION t2 VALUES LESS THAN (2), "
         "PARTITION t1 VALUES LESS THAN (1))",
         "42P17"},
        {"TABLE t2", "42P01"},
        {"ALTER TABLE plain ADD partition int", NULL}, /* a column, as in PostgreSQL */
        {"ALTER TABLE plain DROP partition", NULL},
    };
    struct fixture *f = *state;
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        expect_state(&f->a, cases[i].text, cases[i].answer);
    }
}

static void
explain__conditions_on_the_key__leave_partitions_out(void **state)
{
    static const struct sql_case cases[] = {
        {ORDERS, ""},
        {"EXPLAIN (COSTS OFF) SELECT id FROM orders WHERE day = '2022-02-02'",
         "Seq Scan on orders_2024 orders\n  Filter: (day = '2022-02-02'::date)\n"},
        {"EXPLAIN (COSTS OFF) SELECT id FROM orders WHERE day < '2025-01-01'",
         "Append\n"
         "  ->  Seq Scan on orders_2020 orders_1\n"
         "        Filter: (day < '2025-01-01'::date)\n"
         "  ->  Seq Scan on orders_2024 orders_2\n"
         "        Filter: (day < '2025-01-01'::date)\n"},
        {"EXPLAIN (COSTS OFF) DELETE FROM orders WHERE day IN ('2026-01-01', '2027-01-01')",
         "Delete on orders\n  ->  Append\n        Pruning: no partition is left\n"},
        {"PREPARE q (date) AS SELECT id FROM orders WHERE day = $1", ""},
        {"EXPLAIN (COSTS OFF) EXECUTE q ('2025-05-05')",
         "Seq Scan on orders_2025 orders\n  Filter: (day = '2025-05-05'::date)\n"},
        {"SET plan_cache_mode = force_generic_plan", ""},
        {"EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, SUMMARY OFF) EXECUTE q ('2025-05-05')",
         "Append (actual rows=0 loops=1)\n"
         "  Pruning: at run time\n"
         "  ->  Seq Scan on orders_2020 orders_1 (never executed)\n"
         "        Filter: (day = $1)\n"
         "  ->  Seq Scan on orders_2024 orders_2 (never executed)\n"
         "        Filter: (day = $1)\n"
         "  ->  Seq Scan on orders_2025 orders_3 (actual rows=0 loops=1)\n"
         "        Filter: (day = $1)\n"},
    };
    struct fixture *f = *state;
    f->a.brief = true;
    EXPECT_ALL(&f->a, cases);
}

static void
maintenance__of_the_parent__reaches_partitions(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, ORDERS, NULL);
    expect_state(&f->a, "CREATE INDEX ON orders (id); CREATE INDEX own ON orders_2020 (day)",
                 NULL);
    expect_state(&f->a, "INSERT INTO orders VALUES (1, '2020-01-01'), (2, '2022-01-01')", NULL);
    const char *answer = lab_run(&f->a, "REINDEX (VERBOSE) INDEX orders_id_idx");
    assert_non_null(strstr(answer, "\"orders_2025_id_idx\" was reindexed"));
    assert_null(strstr(answer, "\"own\""));
    assert_non_null(strstr(lab_run(&f->a, "REINDEX (VERBOSE) TABLE orders"), "\"own\""));
    unsigned before = f->lab.vacuum_count;
    expect_state(&f->a, "VACUUM ANALYZE orders (id)", NULL);
    assert_int_equal(f->lab.vacuum_count - before, 3);
    f->a.brief = true;
    expect(&f->a,
           "SELECT tablename, attname FROM pg_stats WHERE tablename ~ '^orders_' ORDER BY 1",
           "orders_2020|id\norders_2024|id\n");
}

static void
create_index__partition_newer_than_the_snapshot__counts(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, ORDERS, NULL);
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", NULL);
    expect_state(&f->a, "ALTER TABLE orders ADD PARTITION later VALUES LESS THAN (MAXVALUE)",
                 NULL);
    expect_state(&f->b, "CREATE UNIQUE INDEX ON orders (day)", NULL);
    expect_state(&f->b, "INSERT INTO orders (day) VALUES ('2999-01-01'), ('2999-01-01')",
                 "23505");
    expect_state(&f->b, "ROLLBACK", NULL);
    expect_state(&f->b,
                 "BEGIN ISOLATION LEVEL REPEATABLE READ; CREATE UNIQUE INDEX ON orders (day);"
                 "COMMIT",
                 NULL);
}

/* The new partition has a row that refers to the key, at the first level or at the second. */
static void
foreign_key__partition_newer_than_the_snapshot__counts(void **state)
{
    static const char *const additions[] = {
        "CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2); INSERT INTO p VALUES (2, 1)",
        "CREATE TABLE p12 PARTITION OF p1 FOR VALUES IN (2); INSERT INTO p VALUES (1, 2)",
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE r (b int PRIMARY KEY); INSERT INTO r VALUES (1), (2);"
                 "CREATE TABLE p (a int, b int REFERENCES r) PARTITION BY LIST (a);"
                 "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1) PARTITION BY LIST (b)",
                 NULL);
    for (unsigned i = 0; i < ARRAY_SIZE(additions); i++) {
        expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", NULL);
        expect_state(&f->a, additions[i], NULL);
        expect_state(&f->b, i == 0 ? "DELETE FROM r WHERE b = 1" : "DELETE FROM r WHERE b = 2",
                     "23503");
        expect_state(&f->b, "ROLLBACK", NULL);
    }
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", NULL);
    expect_state(&f->a, "COMMENT ON TABLE r IS 'the catalogs have changed'", NULL);
    expect_state(&f->b,
                 "CREATE TABLE p3 (LIKE p); ALTER TABLE p ATTACH PARTITION p3 DEFAULT;"
                 "INSERT INTO p VALUES (3, 1); COMMIT",
                 NULL);
}

/* `text` follows a change that is newer than its snapshot. */
static void
expect_as_in_read_committed(struct fixture *f, const char *change, const char *text)
{
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", NULL);
    expect_state(&f->a, change, NULL);
    char *answer = strdup(lab_run(&f->b, text));
    expect_state(&f->b, "ROLLBACK; BEGIN", NULL);
    expect(&f->b, text, answer);
    free(answer);
    expect_state(&f->b, "ROLLBACK", NULL);
}

#define OWN_CHANGE "CREATE TABLE own (a dm);"
#define LOCKED OWN_CHANGE "LOCK p IN SHARE UPDATE EXCLUSIVE MODE;"
#define REBOUND                                                                                \
    "ALTER TABLE p DETACH PARTITION p2; ALTER TABLE p ATTACH PARTITION p2 FOR VALUES IN (3)"

/* Each write would misplace a row, break a constraint, or miss an index that the snapshot
 * reads. Neither own changes and locks nor the action of a foreign key may hide that. */
static void
write__definition_changed_since_the_snapshot__goes_by_it(void **state)
{
    static const struct {
        const char *change, *write;
    } cases[] = {
        {REBOUND, LOCKED "INSERT INTO p VALUES (2)"},
        {REBOUND, LOCKED "INSERT INTO p2 VALUES (2)"},
        {REBOUND, "INSERT INTO p VALUES (3)"},
        {REBOUND, "INSERT INTO rest VALUES (3)"},
        {REBOUND, "UPDATE r SET a = 2"},
        {"CREATE TABLE p3 PARTITION OF p FOR VALUES IN (3)",
         "ANALYZE p; INSERT INTO rest VALUES (3)"},
        {"ALTER TABLE c ENABLE TRIGGER ALL", OWN_CHANGE "LOCK c; INSERT INTO c VALUES (9)"},
        {"ALTER DOMAIN dm ADD CHECK (value > 0)", OWN_CHANGE "INSERT INTO own VALUES (0)"},
        {"ALTER TABLE p2 ADD CHECK (a <> 2)", "UPDATE r SET a = 2"},
        {"CREATE UNIQUE INDEX ON p1 (a); CREATE TABLE z (a int REFERENCES p1 (a))",
         "DELETE FROM r"},
        {"DROP INDEX of_p1", "INSERT INTO p VALUES (1)"},
        {"DROP INDEX of_p1", "SET LOCAL enable_seqscan = off; DELETE FROM r"},
        {"ALTER TABLE p ALTER a SET NOT NULL", "ALTER TABLE p1 ALTER a DROP NOT NULL"},
        {"ALTER INDEX of_p ATTACH PARTITION of_p1", "ALTER TABLE p DETACH PARTITION p1"},
        {"ALTER TABLE p RENAME a TO b", "CREATE TABLE p3 PARTITION OF p FOR VALUES IN (3)"},
        {"TRUNCATE p", "CREATE INDEX ON p1 (a DESC)"},
        {"ALTER TABLE p1 ALTER a DROP NOT NULL", "ALTER TABLE p1 ADD PRIMARY KEY (a)"},
        {"DROP INDEX of_c", OWN_CHANGE "INSERT INTO c VALUES (1)"},
    };
    struct fixture *f = *state;
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        expect_state(&f->a,
                     "CREATE DOMAIN dm AS int;"
                     "CREATE TABLE r (a int PRIMARY KEY); INSERT INTO r VALUES (1);"
                     "CREATE TABLE c (a int REFERENCES r); CREATE INDEX of_c ON c (a);"
                     "ALTER TABLE c DISABLE TRIGGER ALL;"
                     "CREATE TABLE p (a int REFERENCES r ON UPDATE CASCADE ON DELETE CASCADE) "
                     "PARTITION BY LIST (a); CREATE TABLE rest PARTITION OF p DEFAULT;"
                     "CREATE TABLE p1 PARTITION OF p (a NOT NULL) FOR VALUES IN (1);"
                     "CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);"
                     "CREATE INDEX of_p ON ONLY p (a);"
                     "CREATE INDEX of_p1 ON p1 (a); INSERT INTO p VALUES (1)",
                     NULL);
        expect_as_in_read_committed(f, cases[i].change, cases[i].write);
        expect_state(&f->a, "DROP TABLE IF EXISTS z, p, c, r; DROP DOMAIN dm", NULL);
    }
}

#define DEFINED                                                                                \
    "CREATE SCHEMA s; SET LOCAL search_path = s; CREATE DOMAIN dm AS int;"                     \
    "CREATE DOMAIN outer_dm AS dm; CREATE SEQUENCE q; CREATE TABLE r (a int PRIMARY KEY);"     \
    "CREATE TABLE p (a int PRIMARY KEY CONSTRAINT k REFERENCES r CONSTRAINT c CHECK (a > 0))"  \
    "PARTITION BY LIST (a); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);"                 \
    "CREATE TABLE x (LIKE p INCLUDING CONSTRAINTS); CREATE TABLE y (a int, b int);"            \
    "ALTER TABLE y ADD FOREIGN KEY (a) REFERENCES p; INSERT INTO r VALUES (1);"                \
    "INSERT INTO p VALUES (1); INSERT INTO y VALUES (1, 1)"
#define NEW_PARTITION "CREATE TABLE s.p2 PARTITION OF s.p FOR VALUES IN (2)"

/* Each definition would disagree with the one that it builds on. */
static void
define__on_a_definition_newer_than_the_snapshot__goes_by_it(void **state)
{
    static const struct {
        const char *change, *define;
    } cases[] = {
        {"ALTER TABLE s.p RENAME CONSTRAINT c TO d", NEW_PARTITION},
        {"ALTER TABLE s.p ALTER CONSTRAINT k DEFERRABLE", NEW_PARTITION},
        {"ALTER TABLE s.x RENAME CONSTRAINT c TO d",
         "ALTER TABLE s.p ATTACH PARTITION s.x DEFAULT"},
        {"ALTER TABLE s.y DROP CONSTRAINT y_a_fkey", NEW_PARTITION},
        {"ALTER DOMAIN s.dm ADD CHECK (value > 0)",
         "ALTER TABLE s.r ADD b s.outer_dm DEFAULT 0"},
        {"ALTER SEQUENCE s.q OWNER TO other", "ALTER SEQUENCE s.q OWNED BY s.r.a"},
        {"ALTER TABLE s.r OWNER TO other", "ALTER SEQUENCE s.q OWNED BY s.r.a"},
        {"ALTER TABLE s.r OWNER TO other", "GRANT UPDATE (a) ON s.r TO PUBLIC"},
        {"GRANT UPDATE (a) ON s.r TO PUBLIC", "ALTER TABLE s.r OWNER TO other"},
        {"ALTER TABLE s.y DROP b", "ANALYZE s.y"},
    };
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE ROLE other", NULL);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        expect_state(&f->a, DEFINED, NULL);
        expect_as_in_read_committed(f, cases[i].change, cases[i].define);
        expect_state(&f->a, "DROP SCHEMA s CASCADE", NULL);
    }
}

/* Auto-analyze may run at any time. */
static void
define__after_analyze_since_the_snapshot__goes_on(void **state)
{
    struct fixture *f = *state;
    f->a.brief = true;
    expect_state(&f->a, DEFINED "; CREATE MATERIALIZED VIEW m AS SELECT 1 AS a", NULL);
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", NULL);
    expect_state(&f->a, "ANALYZE s.r, s.y, s.m", NULL);
    expect_state(&f->b,
                 "CREATE TABLE s.p2 (LIKE s.p1 INCLUDING CONSTRAINTS);"
                 "ALTER TABLE s.p ATTACH PARTITION s.p2 DEFAULT; REFRESH MATERIALIZED VIEW s.m;"
                 "ALTER TABLE s.y ALTER b TYPE text USING 'x'; COMMIT",
                 NULL);
    expect(&f->a, "SELECT attname FROM pg_stats WHERE tablename = 'y'", "a\n");
}

static void
write__own_definitions_beside_newer_ones__goes_on(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->b, "CREATE DOMAIN dm AS int; CREATE TEMP TABLE old (a dm PRIMARY KEY)",
                 NULL);
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", NULL);
    expect_state(&f->a, "CREATE TABLE other ()", NULL);
    expect_state(&f->b,
                 "CREATE DOMAIN own AS dm CHECK (value > 0); ALTER TABLE old ADD b own;"
                 "CREATE TEMP TABLE new (a own REFERENCES old);"
                 "INSERT INTO old VALUES (1, 1); INSERT INTO new VALUES (1)",
                 NULL);
    expect_state(&f->b, "DELETE FROM old", "23503");
}

#define REFERENCED                                                                             \
    "CREATE TABLE p (a int PRIMARY KEY) PARTITION BY LIST (a);"                                \
    "CREATE TABLE p1 PARTITION OF p DEFAULT PARTITION BY LIST (a);"                            \
    "CREATE TABLE p11 PARTITION OF p1 DEFAULT; INSERT INTO p VALUES (1);"                      \
    "CREATE TABLE r (a int REFERENCES p INITIALLY DEFERRED) PARTITION BY LIST (a);"            \
    "CREATE TABLE r1 PARTITION OF r DEFAULT"

/* The snapshot still has the key in the partition. */
static void
foreign_key__referenced_partition_detached_since_the_snapshot__40001(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, REFERENCED, NULL);
    expect_state(&f->b, "BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO r VALUES (1)",
                 NULL);
    expect_state(&f->a, "ALTER TABLE p1 DETACH PARTITION p11", NULL);
    expect_state(&f->b, "COMMIT", "40001");
}

static void
foreign_key__own_partition_beside_newer_definitions__is_enforced(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, REFERENCED, NULL);
    expect_state(&f->b,
                 "BEGIN ISOLATION LEVEL REPEATABLE READ; SET CONSTRAINTS ALL IMMEDIATE;"
                 "CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);"
                 "INSERT INTO p VALUES (2); INSERT INTO r VALUES (2)",
                 NULL);
    expect_state(&f->a, "CREATE TABLE other ()", NULL);
    expect_state(&f->b, "DELETE FROM p2", "23503");
}

/* Each of these would make the deferred check miss the row of r1. */
static void
foreign_key__deferred_check_of_a_deleted_key__keeps_partitions_in_place(void **state)
{
    static const char *const texts[] = {
        "ALTER TABLE p DETACH PARTITION p1",
        "ALTER TABLE r DETACH PARTITION r1",
        "ALTER TABLE r ATTACH PARTITION r2 FOR VALUES IN (2)",
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 REFERENCED "; CREATE TABLE r2 (a int REFERENCES p INITIALLY DEFERRED);"
                            "INSERT INTO r VALUES (1)",
                 NULL);
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        expect_state(&f->a, "BEGIN; DELETE FROM p", NULL);
        expect_state(&f->a, texts[i], "55006");
        expect_state(&f->a, "ROLLBACK", NULL);
    }
}

static void
combinations__not_built__0A000(void **state)
{
    static const char *const texts[] = {
        "CREATE INDEX CONCURRENTLY ON p (a)",
        "CREATE TABLE t (a text) PARTITION BY RANGE (a text_pattern_ops)",
        "CREATE TABLE t (a int) PARTITION BY RANGE (twice(a))",
        "CREATE TABLE t (a float8) PARTITION BY HASH (a)",
        "CREATE VIEW v AS SELECT tableoid AS t FROM p",
        "ALTER TABLE p1 PARTITION BY RANGE (a) (PARTITION x VALUES LESS THAN (1))",
        "ALTER TABLE p SPLIT PARTITION p1 AT (5) INTO (PARTITION x, PARTITION y)",
        "ALTER TABLE p TRUNCATE PARTITION p1",
        "ALTER TABLE p ADD b serial, ALTER b SET DEFAULT 0",
    };
    struct fixture *f = *state;
    expect_state(
        &f->a,
        "CREATE TABLE p (a int PRIMARY KEY) PARTITION BY RANGE (a); "
        "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10); "
        "CREATE FUNCTION twice(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 2 * $1'; "
        "INSERT INTO p VALUES (1)",
        NULL);
    expect_state(&f->a, "CREATE SNAPSHOT s", NULL);
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        expect_state(&f->a, texts[i], "0A000");
    }
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(less_than__listed_added_dropped__are_ranges),
        CASE(less_than__wrong__refused_and_nothing_left),
        CASE(explain__conditions_on_the_key__leave_partitions_out),
        CASE(maintenance__of_the_parent__reaches_partitions),
        CASE(create_index__partition_newer_than_the_snapshot__counts),
        CASE(foreign_key__partition_newer_than_the_snapshot__counts),
        CASE(write__definition_changed_since_the_snapshot__goes_by_it),
        CASE(define__on_a_definition_newer_than_the_snapshot__goes_by_it),
        CASE(define__after_analyze_since_the_snapshot__goes_on),
        CASE(write__own_definitions_beside_newer_ones__goes_on),
        CASE(foreign_key__referenced_partition_detached_since_the_snapshot__40001),
        CASE(foreign_key__own_partition_beside_newer_definitions__is_enforced),
        CASE(foreign_key__deferred_check_of_a_deleted_key__keeps_partitions_in_place),
        CASE(combinations__not_built__0A000),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
