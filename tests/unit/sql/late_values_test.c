/* late_values_test.c: a query touches the pages of those long values only that it needs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/pages.h"
#include "tests/unit/sql/cases.h"

static uint64_t
pages_touched(struct lab_session *session, const char *text)
{
    expect_state(session, text, NULL); /* reads the catalog */
    const struct page_counts before = pages_counts_of_thread();
    expect_state(session, text, NULL);
    const struct page_counts after = pages_counts_of_thread();
    return after.hits + after.reads - before.hits - before.reads;
}

/* Method: each query needs 3 of 200 values at most, and is held against one that needs all. */
static void
query__discards_most_rows__loads_few_values(void **state)
{
    static const char *const texts[] = {
        "SELECT octet_length(s), octet_length(v), length(b) FROM t",
        "SELECT sum(octet_length(s)) FROM t",
        "SELECT pg_column_size(s), pg_column_size(b) FROM t",
        "SELECT sum(pg_column_size(v)) FROM t WHERE pg_column_size(s) > 9",
        "SELECT id FROM t WHERE octet_length(b) > 5 ORDER BY length(b)",
        "SELECT CASE WHEN id < 3 THEN md5(s) END FROM t",
        "SELECT coalesce(nullif(id, 7), length(s)) FROM t",
        "SELECT max(CASE id WHEN 3 THEN s END), min(s) FILTER (WHERE id = 9) FROM t",
        "SELECT id FROM t WHERE id % 100 = 0 AND s LIKE '%z%'",
        "SELECT id FROM t WHERE id > 2 OR s = 'z'",
        "SELECT count(*) FROM t WHERE s = 'abc' OR 'abc' = v OR b = 'abc'",
        "SELECT count(*) FROM t WHERE s <> 'abc' AND b <> 'abc'",
        "SELECT s = id::text FROM parted",
        "DELETE FROM t WHERE id % 100 = 0 AND s LIKE '%z%'",
        "SELECT md5(s) FROM (SELECT * FROM t ORDER BY -id LIMIT 3) few",
        "SELECT max(s) FROM (SELECT * FROM t OFFSET 197) few",
        "SELECT md5(s) FROM (SELECT DISTINCT ON (id % 2) * FROM t) few",
        "SELECT md5(s) FROM t JOIN (VALUES (1), (2)) few (n) ON n = id",
        "SELECT id, s FROM t ORDER BY -id LIMIT 1 FOR UPDATE SKIP LOCKED",
        "SELECT * FROM parted ORDER BY -id LIMIT 3",
        "SELECT sum(octet_length(s)) FROM parted",
        "SELECT id, s FROM t UNION ALL SELECT id, s FROM parted ORDER BY 1 LIMIT 3",
        "(SELECT s FROM t ORDER BY -id LIMIT 3) EXCEPT SELECT 'z'",
        "SELECT (SELECT s FROM t ORDER BY -id LIMIT 1)",
        "WITH few AS MATERIALIZED (SELECT s FROM t ORDER BY -id LIMIT 3) TABLE few",
        "INSERT INTO t SELECT * FROM (SELECT * FROM t ORDER BY -id LIMIT 3) q WHERE s = 'z'",
        "UPDATE t SET id = id FROM (VALUES (1), (2)) few (n) WHERE n = id RETURNING s",
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE t (id int, s text, v varchar, b bytea);"
                 "ALTER TABLE t ALTER s SET STORAGE EXTERNAL, ALTER v SET STORAGE EXTERNAL, "
                 "ALTER b SET STORAGE EXTERNAL;"
                 "INSERT INTO t SELECT g, s, s, s::bytea FROM generate_series(1, 200) g, "
                 "repeat(g::text, 5000) s; ANALYZE t;"
                 "CREATE TABLE parted (LIKE t INCLUDING STORAGE) PARTITION BY RANGE (id);"
                 "CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (100);"
                 "CREATE TABLE high PARTITION OF parted DEFAULT; INSERT INTO parted TABLE t",
                 NULL);
    const uint64_t all = pages_touched(&f->a, "SELECT md5(s) FROM t");
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        const uint64_t pages = pages_touched(&f->a, texts[i]);
        if (pages * 10 > all) {
            fail_msg("%s: %u of %u pages", texts[i], (unsigned)pages, (unsigned)all);
        }
    }
}

/* Method: each statement changes all rows, and is held against a query that reads them. */
static void
change__keeps_long_values__loads_none(void **state)
{
    static const char *const texts[] = {
        "INSERT INTO t SELECT generate_series(1, 20) ON CONFLICT (id) DO UPDATE SET n = t.n + "
        "1",
        "UPDATE stamped SET n = n + 1",
        "INSERT INTO stamped SELECT generate_series(1, 20) ON CONFLICT (id) DO UPDATE SET n = "
        "1",
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE t (id int PRIMARY KEY, n int, at timestamptz, s text);"
                 "ALTER TABLE t ALTER s SET STORAGE EXTERNAL;"
                 "INSERT INTO t SELECT generate_series(1, 20), 0, now(), repeat('x', 400000);"
                 "CREATE TABLE stamped (LIKE t INCLUDING ALL); INSERT INTO stamped TABLE t;"
                 "CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS "
                 "'BEGIN NEW.at = now(); RETURN NEW; END';"
                 "CREATE TRIGGER stamp BEFORE UPDATE ON stamped FOR EACH ROW "
                 "EXECUTE FUNCTION stamp()",
                 NULL);
    const uint64_t all = pages_touched(&f->a, "SELECT md5(s) FROM t");
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        const uint64_t pages = pages_touched(&f->a, texts[i]);
        if (pages * 4 > all) {
            fail_msg("%s: %u of %u pages", texts[i], (unsigned)pages, (unsigned)all);
        }
    }
}

static void
octet_length__database_in_latin1__counts_its_bytes(void **state)
{
    struct fixture *f = *state;
    struct lab_session other;
    lab_finalize(&f->lab);
    expect_state(&f->a, "CREATE DATABASE other TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'",
                 NULL);
    lab_connect_to(&f->lab, "other", &other);
    other.brief = true;
    expect_state(&other, "CREATE TABLE t AS SELECT repeat(chr(228), 100000) s", NULL);
    expect(&other, "SELECT octet_length(s) FROM t", "100000\n");
    lab_disconnect(&other);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(query__discards_most_rows__loads_few_values,
                                        fixture_open, fixture_close),
        cmocka_unit_test_setup_teardown(change__keeps_long_values__loads_none, fixture_open,
                                        fixture_close),
        cmocka_unit_test_setup_teardown(octet_length__database_in_latin1__counts_its_bytes,
                                        fixture_open, fixture_close),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
