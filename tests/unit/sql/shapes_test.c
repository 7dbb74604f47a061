/* shapes_test.c: texts that differ only in literals share a plan, and get their own answers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "sql/session/session_state.h"
#include "sql/sql_text.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>
#include <stdlib.h>

#define TEXT_BYTES 512
#define RUN_COUNT 20U
#define PAGE "SELECT * FROM post JOIN author ON author.id = post.t "

static const char *const schema =
    "CREATE TYPE mood AS ENUM ('a', 'b'); CREATE DOMAIN small AS int CHECK (VALUE < 20);"
    "CREATE TYPE pair AS (n int, m mood);"
    "CREATE TABLE t (id int PRIMARY KEY, k int, big bigint, s varchar(3), c char(2), x text,"
    " n numeric(5, 1), at timestamptz, d date, m mood, o small DEFAULT 7, j jsonb, a int[]);"
    "INSERT INTO t (id, k, big, s, x, n, at, d) SELECT g, g % 7, g, chr(97 + g % 3), 'ab' || "
    "g, g,"
    " '2020-01-02', date '2020-01-01' + g FROM generate_series(1, 40) g;"
    "CREATE INDEX ON t (k); CREATE INDEX ON t (big) WHERE k = 3; CREATE INDEX ON t ((k + 1));"
    "CREATE INDEX ON t (x text_pattern_ops); CREATE UNIQUE INDEX ON t (x) WHERE id > 5;"
    "CREATE TABLE p (id int, v text) PARTITION BY RANGE (id);"
    "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (9);"
    "CREATE TABLE p2 PARTITION OF p FOR VALUES FROM (9) TO (40);"
    "INSERT INTO p SELECT g, g FROM generate_series(1, 39) g;"
    "CREATE TABLE h (id bigint, k int, v text, PRIMARY KEY (id, k)) PARTITION BY HASH (id);"
    "CREATE TABLE h0 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 0);"
    "CREATE TABLE h1 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 1)"
    " PARTITION BY LIST (k); CREATE TABLE h11 PARTITION OF h1 FOR VALUES IN (1);"
    "CREATE TABLE h12 PARTITION OF h1 FOR VALUES IN (2);"
    "INSERT INTO h SELECT g, 1 + g % 2, g FROM generate_series(1, 2000) g;"
    "CREATE TABLE post (id int PRIMARY KEY, topic int, t int, score int);"
    "INSERT INTO post SELECT g, g % 5, 1 + g % 2000, g % 9 FROM generate_series(1, 4000) g;"
    "CREATE INDEX ON post (topic, id); CREATE TABLE author (id int PRIMARY KEY, name text);"
    "INSERT INTO author SELECT g, g FROM generate_series(1, 2000) g; ANALYZE post, author, h;"
    "CREATE FUNCTION f(a bigint, b text, c numeric = 3) RETURNS text LANGUAGE plpgsql"
    " AS 'BEGIN RETURN a || b || c; END';"
    "CREATE FUNCTION g(a int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 12 / (a - 3)';"
    "CREATE FUNCTION g(a small, VARIADIC b text[]) RETURNS text LANGUAGE sql AS 'SELECT a || "
    "b[1]';"
    "CREATE FUNCTION rows_of(int) RETURNS SETOF t LANGUAGE sql STABLE"
    " AS 'SELECT * FROM t WHERE id = $1';"
    "CREATE PROCEDURE put(a int, INOUT b text) LANGUAGE plpgsql"
    " AS 'BEGIN UPDATE t SET x = x || b WHERE id = $1 RETURNING x INTO b; END';"
    "CREATE VIEW v AS SELECT * FROM t WHERE k <> 3 WITH CHECK OPTION;"
    "CREATE TABLE heir (id int); CREATE TABLE low (CHECK (id < 20)) INHERITS (heir);"
    "INSERT INTO low VALUES (5), (19); INSERT INTO heir VALUES (30);"
    "CREATE SEQUENCE seq; CREATE SEQUENCE seq1; CREATE SEQUENCE seq2;"
    "CREATE SCHEMA other; CREATE TABLE other.t AS SELECT id::text, k FROM t;"
    "CREATE ROLE guest; GRANT SELECT, UPDATE ON t TO guest;"
    "CREATE POLICY few ON t USING (k < 4); ALTER TABLE t ENABLE ROW LEVEL SECURITY";

/* ---- counting plans ---- */

struct counts {
    unsigned parses, plans;
};

/* Runs `format` with one number after another, and counts after the first two. */
static struct counts
count_runs_from(struct lab_session *session, const char *format, unsigned first)
{
    struct counts counts = {0};
    for (unsigned i = 0; i < RUN_COUNT + 2; i++) {
        char chars[TEXT_BYTES];
        size_t size = 0;
        for (const char *at = format; *at != '\0'; at++) {
            char *end = chars + size;
            size += (size_t)(*at == '#' ? snprintf(end, sizeof(chars) - size, "%u", first + i)
                                        : snprintf(end, sizeof(chars) - size, "%c", *at));
        }
        struct sql_text text = {.session = session->session, .chars = chars};
        (void)sql_text_says(&text);
        counts.parses += i >= 2 && text.parsed->model == NULL;
        struct sql_script *script;
        struct sql_result result = {0};
        assert_int_equal(sql_text_open_script(&text, &script, &result.diag), STATUS_OK);
        for (unsigned no = 0; no < text.parsed->count; no++) {
            const struct compiled *compiled = &text.parsed->statements[no];
            const struct plan_unit *unit = compiled->unit;
            sql_script_run_next(script, &session->sink, &result);
            assert_int_not_equal(result.state, SQL_FAILED);
            counts.plans += i >= 2 && statement_planned_query(compiled->ast) != NULL &&
                            (unit == NULL || unit->miss_count > 0);
        }
        assert_false(text.parsed->is_detached);
        sql_script_close(script);
        sql_text_deinit(&text);
    }
    return counts;
}

static struct counts
count_runs(struct lab_session *session, const char *format)
{
    return count_runs_from(session, format, 100);
}

static void
begin_counting(struct fixture *f)
{
    lab_finalize(&f->lab);
    expect_state(&f->a, schema, NULL);
    expect_state(&f->a, "SET rustydb.read_consistency = local", NULL);
    expect_state(&f->a, "BEGIN", NULL);
}

static const struct {
    const char *format;
    struct counts counts;
} counted[] = {
    {"SELECT * FROM t WHERE id = #", {0, 0}},
    {"SELECT 'é', 1 FROM t WHERE id = -# ORDER BY 2 LIMIT 5;", {0, 0}},
    {"SELECT k FROM t WHERE id = '#' AND x = 'it''s' FOR UPDATE", {0, 0}},
    {"UPDATE t SET n = n + 1.5, big = big - # WHERE id = 3", {0, 0}},
    {"DELETE FROM t WHERE id = #", {0, 0}},
    {"INSERT INTO t (id, s, at) VALUES (#, 'x', '2020-01-01 10:00')", {0, 0}},
    {"INSERT INTO t (id) VALUES (1), (#) ON CONFLICT (id) DO UPDATE SET k = 4", {0, 0}},
    {"INSERT INTO p VALUES (1, '#')", {0, 0}},
    {"SELECT * FROM t WHERE id < #", {0, 0}},
    {"SELECT * FROM t WHERE x LIKE 'ab#%'", {0, 0}},
    {"SELECT * FROM t WHERE k = # ORDER BY id LIMIT 1", {0, 0}},
    {"SELECT * FROM t WHERE k = 3 AND big > #", {0, 0}},
    {"SELECT * FROM t WHERE n > # AND k IN (1, 2, 4)", {0, 0}},
    {"SELECT * FROM t WHERE x = lower('A#')", {0, 0}},
    {"SELECT count(*) FROM t WHERE at > now() - interval '# days'", {0, 0}},
    {"SELECT * FROM t WHERE at > date_trunc('day', timestamptz '2#-01-01')", {0, 0}},
    {"SELECT COALESCE(k, #), 'a', concat(x, 'b') FROM t ORDER BY id", {0, 0}},
    {"SELECT EXISTS (SELECT FROM post WHERE topic = 1 AND score > #)", {0, 0}},
    {"SELECT * FROM post WHERE id = ANY ('{1,2,#}') AND score = 3", {0, 0}},
    {"SELECT * FROM post WHERE id BETWEEN 50 AND #", {0, 0}},
    {"SELECT * FROM post WHERE t = (SELECT id FROM author WHERE name = '#')", {0, 0}},
    {"UPDATE post SET score = least(score + 1, 8) WHERE topic = 1 AND t = #", {0, 0}},
    {"DELETE FROM post WHERE t = # AND score > 20", {0, 0}},
    {"INSERT INTO author SELECT #, 'a' WHERE NOT EXISTS (SELECT FROM t WHERE k = 1)", {0, 0}},
    {("SELECT name, count(*) FROM post a JOIN post b ON b.id = a.t JOIN author ON "
      "author.id = b.t WHERE a.topic = 2 AND a.id < # GROUP BY name"),
     {0, 0}},
    {"SELECT * FROM t WHERE x LIKE ANY ('{a%,b#%}')", {0, 0}},
    {"SELECT * FROM t WHERE x LIKE ANY (ARRAY['ab#%', NULL, 'c%'])", {0, 0}},
    {"SAVEPOINT a; UPDATE t SET big = # WHERE id = 3; SELECT FROM t WHERE k = #; RELEASE a",
     {0, 0}},
    {"SET LOCAL lock_timeout = 500; DELETE FROM t WHERE id = #", {0, 0}},
    {"SET LOCAL lock_timeout = #; DELETE FROM t WHERE id = 0", {0, 0}},
    {"SET a.b = '#'", {0, 0}},
    {"SET LOCAL a.b TO 0#; SET a.c = #.5", {0, 0}},
    {"SET a.b = -#", {RUN_COUNT, 0}},
    {"SELECT set_config('a.b', '#', true)", {0, 0}},
    {"SELECT set_config('a.b', '#', false)", {0, 0}},
    {"SELECT set_config('a.b#', 'x', false), set_config('a.c', '#', false)", {0, 0}},
    {"SELECT set_config('a.b', '#', false) LIMIT 1", {RUN_COUNT, RUN_COUNT}},
    {"SELECT * FROM t WHERE '[0,#]'::int4range @> k", {0, 0}},
    {"SELECT '(#,a)'::pair, '10.0.0.#'::cidr, '#'::oid, '$[#]'::jsonpath", {0, 0}},
    {"SELECT FROM t a FULL JOIN t b ON a.id = b.id AND a.big < #", {0, 0}},
    {"SELECT k + 1, sum(id) + # FROM t GROUP BY ROLLUP (k + 1) HAVING count(*) < #", {0, 0}},
    {"SELECT f(#, 'x')", {0, 0}},
    {"SELECT f(b => 'x#', a => -1, c => 1.5), g(7, 'a', 'b')", {0, 0}},
    {"SELECT g(#)", {0, 0}},
    {"SELECT * FROM rows_of(#)", {0, 0}},
    {"SELECT rows_of(#)", {0, 0}},
    {"CALL put(#, 'x')", {0, 0}},
    {"SELECT 'a#'::tsquery", {0, 0}},
    {"SELECT * FROM post WHERE topic = 3 AND id < # ORDER BY id DESC LIMIT 5", {0, 0}},
    {PAGE "WHERE topic = # ORDER BY post.id LIMIT 5", {0, 0}},
    {PAGE "WHERE post.id > # ORDER BY post.id LIMIT 20", {0, 0}},
    {PAGE "WHERE score = # ORDER BY post.id LIMIT 5", {0, 0}},
    {PAGE "WHERE topic = 1 AND name = '#' ORDER BY post.id LIMIT 5", {0, 0}},
    {PAGE "WHERE topic = # ORDER BY name LIMIT 5", {0, 0}},
    {"SELECT * FROM h WHERE id = # AND k = 1", {0, 1}},
    {"UPDATE h SET v = 'x' WHERE id = # AND k = 2", {0, 1}},
    {"SELECT * FROM p WHERE id < #", {0, 0}},
    {"SELECT k + # FROM t", {0, 0}},
    {"SELECT topic FROM post GROUP BY 1 HAVING count(*) > #", {0, 0}},
    {"SELECT topic, count(*) * # FROM post GROUP BY topic", {0, 0}},
    {"SELECT count(*) FILTER (WHERE score > #) FROM post", {0, 0}},
    {"SELECT #, rank() OVER (ORDER BY id) FROM t", {0, 0}},
    {"UPDATE t SET big = 1 WHERE id = 3 RETURNING big + #", {0, 0}},
    {("MERGE INTO author USING (VALUES (#, 'a')) s (i, n) ON id = i WHEN MATCHED AND i > #"
      " THEN UPDATE SET name = '#' WHEN NOT MATCHED THEN INSERT VALUES (i, '#')"),
     {0, 0}},
    {"SELECT * FROM generate_series(1, #)", {0, 0}},
    {"SELECT pg_advisory_xact_lock(#), current_setting('a.b#', true)", {0, 0}},
};

static void
literals__vary__are_parsed_and_planned_as_needed(void **state)
{
    struct fixture *f = *state;
    begin_counting(f);
    for (size_t i = 0; i < ARRAY_SIZE(counted); i++) {
        const struct counts counts = count_runs(&f->a, counted[i].format);
        if (counts.parses != counted[i].counts.parses ||
            counts.plans != counted[i].counts.plans) {
            fail_msg("%s: %u parses, %u plans", counted[i].format, counts.parses, counts.plans);
        }
    }
}

static void
steering_literals__have_varied__are_not_parsed(void **state)
{
    static const char *const cases[] = {
        "SELECT * FROM author WHERE COALESCE(id, #) > 7",
        "SELECT * FROM author WHERE '#' = '' OR name = '#'",
        "SELECT * FROM author ORDER BY abs(id - #) LIMIT 3",
        "SELECT * FROM author ORDER BY CASE WHEN id = # THEN 0 ELSE 1 END, id LIMIT 3",
        "SELECT * FROM author ORDER BY abs(id - #) LIMIT #",
        "SELECT id / #, count(*) FROM author GROUP BY id / # HAVING id / # > 1 ORDER BY id / #",
        "SELECT DISTINCT id % # FROM author ORDER BY id % #",
        "SELECT sum(score * #), array_agg(DISTINCT t % # ORDER BY t % #) FROM post",
        "SELECT * FROM (SELECT id + # AS a FROM author) s WHERE a > 5",
        "SELECT id, '#' FROM author WHERE id = 1 UNION SELECT #, 'b'",
        "SELECT lag(id, #) OVER (ORDER BY id) FROM author",
        "SELECT id FROM t WHERE k * # = 3",
        "SELECT id FROM t WHERE k + # = 3",
        "SELECT * FROM p WHERE COALESCE(v, '#') = 'a'",
        "SELECT * FROM heir ORDER BY abs(id - #)",
        "SELECT sum(id) OVER (ORDER BY id / # ROWS # PRECEDING) FROM t",
        "SELECT sum(k) OVER (ROWS # PRECEDING), max(k) OVER (ROWS # PRECEDING) FROM t",
        "SELECT * FROM t TABLESAMPLE BERNOULLI (0.#) REPEATABLE (#)",
        "SELECT rank() OVER (PARTITION BY id % # ORDER BY id) FROM t",
        "SELECT rank() OVER (PARTITION BY id % #), count(*) OVER (PARTITION BY id % 1#) FROM t",
        "SELECT sum(k) OVER (ROWS # PRECEDING), sum(k) OVER (ROWS 2 PRECEDING) FROM t",
        ("SELECT rank() OVER (PARTITION BY id / # ORDER BY k), sum(k) OVER (ORDER BY id / #) "
         "FROM t"),
        "SELECT * FROM (SELECT k % # p, rank() OVER (PARTITION BY k % #) FROM t) s WHERE p = 1",
        "SELECT k * #, k * 1# FROM t GROUP BY ROLLUP (k, k * #)",
        "SELECT #, k + #, count(*) FROM t GROUP BY ROLLUP (1, k)",
        "SELECT f(#, 'x') ORDER BY 1",
        "SELECT id FROM t ORDER BY random() * #",
        "SELECT random() * #, rank() OVER (ORDER BY id) FROM t",
        "SELECT array_agg(id ORDER BY random() * #) FROM t",
    };
    struct fixture *f = *state;
    begin_counting(f);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        (void)count_runs_from(&f->a, cases[i], 100);
        const struct counts counts = count_runs_from(&f->a, cases[i], 122);
        if (counts.parses + counts.plans > 0) {
            fail_msg("%s: %u parses, %u plans", cases[i], counts.parses, counts.plans);
        }
    }
}

static void
names_of_objects__have_varied__are_looked_up_for_each_text(void **state)
{
    static const char *const cases[] = {
        "SELECT nextval('s#')",
        "SELECT nextval('s#') FROM t ORDER BY id",
        "SELECT 1; SELECT '{t,s#}'::regclass[], 'char(#)'::regtype",
        "SELECT attname FROM pg_attribute WHERE attrelid = 's#'::regclass",
    };
    struct fixture *f = *state;
    expect_state(&f->a,
                 "DO $$BEGIN FOR i IN 100..143 LOOP"
                 " EXECUTE format('CREATE SEQUENCE s%s START %s', i, i); END LOOP; END$$",
                 NULL);
    begin_counting(f);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        (void)count_runs_from(&f->a, cases[i], 100);
        assert_int_equal(count_runs_from(&f->a, cases[i], 122).parses, 0);
    }
    expect_state(&f->a, "SELECT setval('s143', 7)", NULL);
    assert_non_null(strstr(lab_run(&f->a, "SELECT nextval('s143')"), "\n8\n"));
    expect_state(&f->a, "SELECT nextval('s144')", "42P01");
}

static void
limit_or_offset__new_values__are_not_parsed(void **state)
{
    struct fixture *f = *state;
    static const struct {
        const char *format;
        unsigned plan_count;
    } cases[] = {
        {"SELECT * FROM t WHERE id = 1 LIMIT #", 0},
        {"SELECT * FROM post ORDER BY id LIMIT 5 OFFSET #", 0},
        {"SELECT * FROM (TABLE post ORDER BY id LIMIT 5 OFFSET #) s JOIN author ON author.id = "
         "t",
         0},
        {"SELECT name FROM author WHERE id IN (SELECT t FROM post ORDER BY id LIMIT #)", 0},
    };
    begin_counting(f);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        (void)count_runs_from(&f->a, cases[i].format, 100);
        const struct counts counts = count_runs_from(&f->a, cases[i].format, 1000);
        assert_int_equal(counts.parses, 0);
        assert_int_equal(counts.plans, cases[i].plan_count);
    }
    /* A value that comes again gets a plan that knows it. */
    (void)count_runs(&f->a, "SELECT * FROM post WHERE id > 1 ORDER BY id LIMIT #");
    const struct counts counts =
        count_runs(&f->a, "SELECT * FROM post WHERE id > # ORDER BY id LIMIT 7");
    assert_int_equal(counts.parses + counts.plans, 0);
}

/* Returns a reference to the unit that has run the text. */
static struct plan_unit *
run_for_unit(struct lab_session *session, const char *chars)
{
    struct sql_text text = {.session = session->session, .chars = chars};
    struct sql_script *script;
    struct sql_result result = {0};
    (void)sql_text_says(&text);
    assert_int_equal(sql_text_open_script(&text, &script, &result.diag), STATUS_OK);
    sql_script_run_next(script, &session->sink, &result);
    assert_int_not_equal(result.state, SQL_FAILED);
    struct plan_unit *unit = plan_unit_ref(text.parsed->statements[0].unit);
    sql_script_close(script);
    sql_text_deinit(&text);
    return unit;
}

/* Returns whether a kept plan has served the text. It must scan what the text's own does. */
static bool
shares_own_scans(struct fixture *f, const char *text)
{
    struct plan_unit *shared = run_for_unit(&f->a, text), *own = run_for_unit(&f->b, text);
    const bool is_shared = shared->variants != NULL && shared->miss_count == 0;
    if (is_shared && !plans_are_alike(shared->variants->class.plan, own->plan)) {
        fail_msg("%s has got the plan of other values", text);
    }
    plan_unit_unref(shared);
    plan_unit_unref(own);
    return is_shared;
}

static void
begin_comparing(struct fixture *f, const char *tables)
{
    lab_finalize(&f->lab);
    expect_state(&f->a, tables, NULL);
    expect_state(&f->a, "SET rustydb.read_consistency = local; BEGIN", NULL);
    expect_state(&f->b, "SET rustydb.read_consistency = local; BEGIN", NULL);
    expect_state(&f->b, "SET plan_cache_mode = force_custom_plan", NULL);
}

/* The values of a shape need different plans. A number makes each text a new one. */
static void
values__need_other_plans__get_them_and_share_them(void **state)
{
    static const struct {
        const char *before, *values[3], *after;
    } cases[] = {
        {"* FROM s WHERE owner = ", {"0", "7", "-5"}, ""},
        {"* FROM s WHERE owner = abs(", {"0", "7", "99999"}, ")"},
        {"* FROM s WHERE id > ", {"0", "4990", "99999"}, ""},
        {"* FROM s WHERE id BETWEEN 10 AND ", {"4999", "12", "3"}, ""},
        {"* FROM s WHERE owner IN (7, ", {"0", "14", "21"}, ")"},
        {"* FROM s WHERE state = ", {"1", "2", "3"}, " ORDER BY name LIMIT 3"},
        {"* FROM s WHERE name LIKE ", {"'%7'", "'n123%'", "'n456%'"}, ""},
        {"* FROM s WHERE (owner = 7 AND id > 2) OR (state = 1 AND owner = ",
         {"7", "0", "14"},
         ")"},
        {"* FROM s WHERE name LIKE ANY (", {"'{n12%,%7}'", "'{n123%,n45%}'", "'{n456%}'"}, ")"},
        {"* FROM s WHERE id % ", {"7", "1000", "9"}, " = 5"},
        {"* FROM s WHERE owner = 7 OR 1 = ", {"0", "1", "2"}, ""},
        {"* FROM s WHERE phase = ", {"'done'", "'open'", "'held'"}, ""},
        {"* FROM s WHERE id > 9 AND phase = ",
         {"'done'", "'held'", "'open'"},
         " ORDER BY name LIMIT 3"},
        {"* FROM s WHERE tags @> ", {"'{0}'", "'{17}'", "'{}'"}, ""},
        {"* FROM s WHERE owner = ", {"0", "7", "14"}, " ORDER BY id LIMIT 2"},
        {"* FROM s JOIN s o ON o.id = s.id + 1 WHERE s.owner = ", {"0", "7", "1"}, ""},
    };
    struct fixture *f = *state;
    begin_comparing(
        f, "CREATE TABLE s (id int PRIMARY KEY, owner int, state int, name text, tags int[]);"
           "INSERT INTO s SELECT g, CASE WHEN g % 7 = 0 THEN g WHEN g % 50 > 1 THEN 0 END,"
           " g % 4, 'n' || g, ARRAY[0, g] FROM generate_series(1, 5000) g;"
           "CREATE INDEX ON s (owner); CREATE INDEX ON s (name) WHERE state = 2;"
           "CREATE INDEX ON s (name text_pattern_ops, id); CREATE INDEX ON s USING gin (tags);"
           "CREATE TYPE phase AS ENUM ('open', 'held', 'done'); ALTER TABLE s ADD phase phase;"
           "UPDATE s SET phase = (enum_range(phase))[least(id % 500 + 1, 3)];"
           "CREATE INDEX ON s (phase); CREATE INDEX ON s (name) WHERE phase = 'held';"
           "CREATE INDEX ON s ((id % 1000)); ANALYZE s");
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        for (unsigned run = 0; run < 18; run++) {
            char text[TEXT_BYTES];
            snprintf(text, sizeof(text), "SELECT %u, %s%s%s", run, cases[i].before,
                     cases[i].values[run % 3], cases[i].after);
            if (!shares_own_scans(f, text) && run >= 15) {
                fail_msg("%s is planned anew", text);
            }
        }
    }
}

/* The last text of each round has the value of the key. */
static void
literal_beside_column__is_that_of_a_key_at_times__finds_the_key(void **state)
{
    static const char *const cases[][3] = {
        {"FROM e WHERE j ->> '", "7", "' = '5'"},      {"FROM e WHERE id % ", "0100", " = 5"},
        {"FROM e ORDER BY id % ", "100", " LIMIT 1"},  {"FROM parted WHERE id % ", "2", " = 1"},
        {"FROM parted WHERE j ->> '", "7", "' = '5'"},
    };
    struct fixture *f = *state;
    begin_comparing(
        f, "CREATE TABLE e AS SELECT id, jsonb_build_object(7, id) j FROM generate_series(1, "
           "2000) id;"
           "CREATE INDEX ON e ((j ->> '7')); CREATE INDEX ON e ((id % 100));"
           "CREATE TABLE parted (LIKE e) PARTITION BY LIST ((id % 2));"
           "CREATE TABLE even PARTITION OF parted FOR VALUES IN (0);"
           "CREATE TABLE odd PARTITION OF parted DEFAULT; CREATE INDEX ON odd ((j ->> '7'));"
           "INSERT INTO parted TABLE e; ANALYZE e, parted");
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        const struct plan_unit *last[2] = {0};
        for (unsigned run = 0; run < 16; run++) {
            char text[TEXT_BYTES], other[16];
            const bool is_key = run % 4 == 3;
            snprintf(other, sizeof(other), "%u", 200 + run);
            snprintf(text, sizeof(text), "SELECT %u %s%s%s", run, cases[i][0],
                     is_key ? cases[i][1] : other, cases[i][2]);
            struct plan_unit *shared = run_for_unit(&f->a, text),
                             *own = run_for_unit(&f->b, text);
            const struct plan *plan =
                shared->variants != NULL ? shared->variants->class.plan : shared->plan;
            if (!plans_are_alike(plan, own->plan) || (run >= 8 && shared != last[is_key])) {
                fail_msg("%s has got a new or an unsuitable plan", text);
            }
            last[is_key] = shared;
            plan_unit_unref(shared);
            plan_unit_unref(own);
        }
    }
}

/* A number makes each text a new one. `sqlstate` NULL: the text is valid. */
static void
expect_label(struct lab_session *session, const char *label, const char *sqlstate)
{
    for (unsigned i = 0; i < 3; i++) {
        char text[TEXT_BYTES];
        snprintf(text, sizeof(text), "SELECT %u FROM q WHERE m = '%s'::mood", i, label);
        expect_state(session, text, sqlstate);
        snprintf(text, sizeof(text), "SELECT %u FROM q WHERE m = ANY ('{%s}')", i, label);
        expect_state(session, text, sqlstate);
    }
}

static void
enum_literal__labels_change__is_read_as_without_a_shared_plan(void **state)
{
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect_state(&f->a, "CREATE TYPE mood AS ENUM ('a', 'b'); CREATE TABLE q (m mood)", NULL);
    expect_label(&f->a, "a", NULL);
    expect_state(&f->b, "BEGIN; ALTER TYPE mood ADD VALUE 'c'; SELECT enum_range(NULL::mood)",
                 NULL);
    expect_label(&f->a, "c", "22P02");
    expect_state(&f->b, "ROLLBACK", NULL);
    expect_label(&f->a, "b", NULL);
    expect_state(&f->b, "ALTER TYPE mood ADD VALUE 'd' BEFORE 'a'", NULL);
    expect_label(&f->a, "d", NULL);
    expect_state(&f->b, "ALTER TYPE mood RENAME VALUE 'a' TO 'e'", NULL);
    expect_label(&f->a, "a", "22P02");
    expect_label(&f->a, "e", NULL);
}

static void
table_without_statistics__grows__gets_a_new_plan(void **state)
{
    struct fixture *f = *state;
    char text[TEXT_BYTES];
    begin_comparing(f, "CREATE TABLE q (id int PRIMARY KEY, v int)");
    for (unsigned run = 0; run < 8; run++) {
        if (run == 5) {
            expect_state(&f->a, "INSERT INTO q SELECT generate_series(1, 9000); COMMIT; BEGIN",
                         NULL);
        }
        snprintf(text, sizeof(text), "SELECT FROM q a JOIN q b ON b.id = a.v WHERE a.v > %u",
                 run);
        assert_int_equal(shares_own_scans(f, text), run >= 2 && run != 5);
    }
}

static void
partitioned_table__plan_is_shared__locks_only_the_chosen_partition(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE r (id int PRIMARY KEY) PARTITION BY RANGE (id);"
                 "CREATE TABLE r1 PARTITION OF r FOR VALUES FROM (0) TO (9);"
                 "CREATE TABLE r2 PARTITION OF r DEFAULT",
                 NULL);
    for (unsigned id = 6; id < 12; id++) {
        char text[TEXT_BYTES];
        snprintf(text, sizeof(text), "SELECT FROM r WHERE id = %u", id);
        expect_state(&f->a, "BEGIN ISOLATION LEVEL REPEATABLE READ", NULL);
        (void)lab_extended(&f->a, text, NULL, 0);
        expect_state(&f->b, "BEGIN; LOCK r1 NOWAIT", id < 9 ? "55P03" : NULL);
        expect_state(&f->b, "ROLLBACK; BEGIN; LOCK r2 NOWAIT", id < 9 ? NULL : "55P03");
        expect_state(&f->b, "ROLLBACK", NULL);
        expect_state(&f->a, "ROLLBACK", NULL);
    }
}

static void
models__many_shapes__take_bounded_memory(void **state)
{
    struct fixture *f = *state;
    static struct memory_budget budget; /* the store may keep pieces until it is closed */
    begin_counting(f);
    memory_budget_init(&budget, (size_t)1 << 30);
    struct memory_account *account = memory_account_open(&budget);
    struct memory_account *before = memory_swap_account(account);
    for (unsigned i = 0; i < 1200; i++) {
        char text[TEXT_BYTES];
        snprintf(text, sizeof(text), "SELECT *, k AS k%u FROM t WHERE id = %u", i / 3, i % 3);
        expect_state(&f->a, text, NULL);
    }
    assert_in_range(memory_account_bytes(account), (size_t)4 << 20, (size_t)12 << 20);
    budget.limit_bytes = atomic_load(&budget.used_bytes) * 3;
    expect_state(&f->a, "SELECT id FROM t WHERE id = 1", NULL);
    expect_state(&f->a, "SELECT id FROM t WHERE id = 2", NULL);
    assert_null(f->a.session->cache.shapes);
    memory_account_close(memory_swap_account(before));
}

static void
unnamed_parse__table_changes_before_bind__keeps_its_own_literals(void **state)
{
    struct fixture *f = *state;
    struct sql_result result = {0};
    expect_state(&f->a, "CREATE TABLE q (id int PRIMARY KEY); INSERT INTO q VALUES (1), (3)",
                 NULL);
    (void)lab_extended(&f->a, "DELETE FROM q WHERE id = 0", NULL, 0);
    (void)lab_extended(&f->a, "DELETE FROM q WHERE id = 2", NULL, 0);
    assert_int_equal(
        sql_prepare(f->a.session, "", "DELETE FROM q WHERE id = 3", NULL, 0, &result.diag),
        STATUS_OK);
    sql_sync(f->a.session, false, &f->a.sink, &result);
    struct named *unnamed = names_find(&f->a.session->cache.names, "");
    assert_non_null(CONTAINER_OF(unnamed, struct named_prepared, named)->prepared->model);
    expect_state(&f->b, "ALTER TABLE q ADD v int", NULL);
    assert_int_equal(lab_bind(&f->a, "", "", NULL, 0, &result.diag), STATUS_OK);
    lab_portal_run(&f->a, "", 0, &result);
    assert_string_equal(result.tag, "DELETE 1");
    sql_sync(f->a.session, false, &f->a.sink, &result);
    lab_answer(&f->a, &result);
}

static void
invalid_literal__shape_is_kept__has_its_own_position(void **state)
{
    static const char *const text = "SELECT FROM q WHERE v = 'longer' AND id = 'x'";
    struct fixture *f = *state;
    struct diag diag = {0};
    expect_state(&f->a, "CREATE TABLE q (id int PRIMARY KEY, v text)", NULL);
    expect_state(&f->a, "SELECT FROM q WHERE v = 'a' AND id = '1'", NULL);
    expect_state(&f->a, "SELECT FROM q WHERE v = 'b' AND id = '2'", NULL);
    assert_int_equal(sql_prepare(f->a.session, "", text, NULL, 0, &diag), STATUS_INVALID);
    assert_int_equal(diag.position, strlen(text) - 2);
}

/* sql_part_fn */
static void
append_part(void *parts, const struct sql_part *part)
{
    buf_append(parts, part->text.data, part->text.size);
    buf_u8(parts, '|');
}

static void
several_statements__literals_change_length__have_their_own_texts(void **state)
{
    struct fixture *f = *state;
    struct sql_text text = {.session = f->a.session,
                            .chars = "SELECT '', 12345; BEGIN;SELECT 'long' ; END"};
    struct buf parts = BUF_EMPTY;
    expect_state(&f->a, "SELECT 'a', 1; BEGIN;SELECT 'b' ; END", NULL);
    expect_state(&f->a, "SELECT 'abc', 2; BEGIN;SELECT 'c' ; END", NULL);
    sql_text_each_part(&text, append_part, &parts);
    buf_u8(&parts, 0);
    assert_non_null(text.parsed->model);
    assert_string_equal((const char *)parts.data, "SELECT '', 12345|BEGIN|SELECT 'long' |END|");
    buf_deinit(&parts);
    sql_text_deinit(&text);
}

/* sql_part_fn */
static void
append_name(void *names, const struct sql_part *part)
{
    buf_append(names, part->name.data, part->name.size);
}

static void
set_config__is_a_copy__tells_the_router_its_own_name_and_value(void **state)
{
    struct fixture *f = *state;
    struct sql_text text = {
        .session = f->a.session,
        .chars = "SELECT set_config('default_transaction_isolation', 'serializable', false)"};
    struct buf names = BUF_EMPTY;
    expect_state(&f->a, "SELECT set_config('a.b', 'x', false)", NULL);
    expect_state(&f->a, "SELECT set_config('a.c', 'y', false)", NULL);
    sql_text_each_part(&text, append_name, &names);
    buf_u8(&names, 0);
    assert_non_null(text.parsed->model);
    assert_string_equal((const char *)names.data, "default_transaction_isolation");
    assert_int_not_equal(sql_text_isolation(&text), 0);
    buf_deinit(&names);
    sql_text_deinit(&text);
}

/* ---- the same answers ---- */

/* #k is a key, #n any number, #s a string, #d a date, #o an ordinal, #a an array and #r the
 * name of a relation. */
static const char *const formats[] = {
    "SELECT * FROM t WHERE id = #k",
    "SELECT id, #n, #s FROM t WHERE id = #n",
    "SELECT id FROM t WHERE id = #s",
    "SELECT id FROM t WHERE k = #k",
    "SELECT id FROM t WHERE k = #o AND big > #k",
    "SELECT id FROM t WHERE k + #o = #k",
    "SELECT id FROM t WHERE id = #k AND 1 / (k - 3) > 0 AND n = #k",
    "SELECT id FROM t WHERE id = 40 / #n",
    "SELECT id, k FROM t WHERE id BETWEEN #k AND #k -#o ORDER BY #o LIMIT #o",
    "SELECT id FROM t WHERE #s BETWEEN k AND x",
    "SELECT id FROM t WHERE id IN (#k, #n, #s) OR s IN (#s, #s) OR id = ANY (#a)",
    "SELECT k + #o, count(*) FROM t WHERE id > #k GROUP BY k + #o ORDER BY 1",
    "SELECT DISTINCT k * #o FROM t WHERE id < #k ORDER BY k * #o",
    "SELECT id FROM t WHERE (k = #o AND id < 9) OR (k = #o AND id > 30) OR #o = #o",
    "SELECT id FROM t WHERE x LIKE #s",
    "SELECT id FROM t WHERE x ~ #s AND s = #s::varchar(1) COLLATE \"C\"",
    "SELECT id FROM t WHERE at < #d AND id = #k",
    "SELECT id FROM t WHERE d = date #d + #o AND at > at - interval #s day",
    "SELECT id FROM t WHERE m = #s OR tableoid = #s::regclass",
    "UPDATE t SET m = #s WHERE id = #k AND (m IS NULL OR m < #s) RETURNING m, '(#k,a)'::pair",
    "SET a.b = #n; SET a.c = #s; SELECT current_setting('a.b'), current_setting('a.c')",
    ("SET a.b = - #n; SET search_path = #s, #s; SELECT current_setting('a.b'), "
     "current_schemas(false)"),
    "SET work_mem = #n",
    "SET TIME ZONE INTERVAL '#o' HOUR; SELECT current_setting('TimeZone')",
    "SELECT set_config('a.b#o', #s, false); SELECT current_setting('a.b#o', true)",
    ("SELECT sum(k) OVER (ORDER BY id ROWS #o PRECEDING), max(k) OVER (ORDER BY id ROWS #o "
     "PRECEDING) FROM t"),
    "SELECT id, sum(k) OVER (ORDER BY n RANGE #n PRECEDING) FROM t",
    "SELECT k + #o, k * #o, sum(id + #o) FROM t GROUP BY CUBE (k, k + #o) ORDER BY 1, 2, 3",
    "SELECT count(*) FROM t TABLESAMPLE BERNOULLI (#n) REPEATABLE (#o)",
    "SELECT count(*) FROM t a FULL JOIN p ON a.id = p.id + #o AND #o = #o",
    "SELECT current_query() FROM t WHERE id = #k -- it's\n",
    "/* é ' */ SELECT \"x\" FROM t WHERE x <> #s AND id = -#k AND nothing = #k",
    "SELECT id FROM t WHERE x <> #s AND id = - -#k AND k <> #s",
    "SELECT id FROM t WHERE x = #s\n#s OR x = E#s",
    "SELECT a.id, b.id FROM t a LEFT JOIN t b ON b.id = a.k + #o AND b.k = #o WHERE a.id = #k",
    "SELECT count(*) FROM t a FULL JOIN t b ON a.id = b.id AND a.k = #o WHERE b.id > #k",
    "SELECT id FROM t WHERE id IN (SELECT k FROM t WHERE id = #k) UNION SELECT #k ORDER BY 1",
    "SELECT (SELECT k FROM t WHERE id = #o) FROM t GROUP BY (SELECT k FROM t WHERE id = #o)",
    "WITH w AS (SELECT k FROM t WHERE id = #k) SELECT * FROM w, w u WHERE w.k <> #o",
    "SELECT id FROM v WHERE id = #k",
    "SELECT * FROM p WHERE id = #k",
    "SELECT * FROM p WHERE id BETWEEN #k AND #n OR id IN (#k, #k) ORDER BY id",
    "SELECT tableoid::regclass, * FROM h WHERE id = #k AND k = #o",
    "SELECT * FROM h WHERE id = #n AND k = #o",
    "SELECT * FROM h JOIN p ON p.id = h.id WHERE h.id = #k AND k = #o",
    "SELECT * FROM h WHERE id = #k AND k = (SELECT min(id) FROM p WHERE id = #o)",
    "UPDATE h SET k = #o, v = #s WHERE id = #k AND k = #o RETURNING tableoid::regclass, *",
    "DELETE FROM h WHERE id = #k AND k = #o RETURNING *",
    (PAGE "WHERE topic = #o AND post.id > #k ORDER BY post.id LIMIT 3"),
    "SELECT f(#n, #s), f(#k, c => #n, b => #s)",
    "SELECT g(#o), g(#k, #s, #s)",
    "SELECT g(#k) FROM t WHERE id = g(#k) ORDER BY g(#k)",
    "SELECT * FROM rows_of(#k), f(#k, #s)",
    "CALL put(#k, #s)",
    "SELECT relname FROM pg_class WHERE relname = #s",
    "SELECT attname FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > #n",
    "SELECT id FROM t WHERE k = #o AND big > #k AND 10 / (id - 4) > 0",
    "SELECT id FROM t WHERE k IN (3, #o) AND big = #k ORDER BY id",
    "SELECT id FROM t WHERE x = 'ab' || #k AND id > #k",
    "SELECT id FROM t WHERE x LIKE lower(#s) || #s OR x LIKE ANY (#a)",
    "SELECT id FROM t WHERE x LIKE 'ab#o%' AND x ~ '^ab#k'",
    "SELECT id FROM t WHERE 1 / (k - 3) > array_position(#a::int[], #o)",
    "SELECT id, 1 / (k - 3) + array_position(#a::int[], #o) FROM t WHERE id = #k",
    "SELECT id FROM t WHERE 1 / (k - 3) > 0 AND id = 6 / (#o - 2) AND n < #n",
    "SELECT id FROM t WHERE k = CASE WHEN #o = 2 THEN #o ELSE 1 / (#o - 1) END",
    "SELECT id FROM t WHERE (k > 3) = (#o > 2) AND id > COALESCE(NULLIF(#o, 2), #k) ORDER BY 1",
    "SELECT id FROM t WHERE at > date_trunc('day', #d::timestamptz) - #o * interval '1 day'",
    "SELECT to_char(at, #s), substr(x, #o, #n), round(n, #o), concat(#s, #n) FROM t",
    "SELECT COALESCE(j::text, #s), greatest(k, #n), #n * 1.0, #s::char(2) FROM t ORDER BY id",
    "SELECT k + #o, id FROM t ORDER BY k + #o, id",
    "SELECT #o AS a, #o AS a FROM t ORDER BY a",
    "SELECT k * #o, sum(-#o) FROM t GROUP BY k * #o HAVING k * #o > sum(-#o) ORDER BY 1",
    "SELECT k * #o FROM t GROUP BY ROLLUP (k, k * #o, k * #o) ORDER BY 1",
    ("SELECT k * #o, k * 0#o, k * '#o', k * '0#o' FROM t GROUP BY CUBE (k, k * #o) ORDER BY 1, "
     "2, 3, 4"),
    "SELECT k * #o.0, k * #o.00, k * 0#o.0 FROM t GROUP BY CUBE (k, k * #o.0) ORDER BY 1, 2, 3",
    "SELECT s || '#o'::varchar, s || '#o' FROM t GROUP BY CUBE (s, s || '#o') ORDER BY 1, 2",
    "SELECT #o, k + #o, 1 + #o FROM t GROUP BY CUBE (k, 1 + #o) ORDER BY 1, 2, 3",
    ("SELECT id, count(*) OVER (PARTITION BY id % #o), rank() OVER (PARTITION BY id % #o) FROM "
     "t"),
    ("SELECT row_number() OVER (ORDER BY k / #o), lag(id) OVER (ORDER BY k / #o, id DESC) FROM "
     "t"),
    ("SELECT * FROM (SELECT k / #o p, sum(6 / k) OVER (PARTITION BY k / #o) FROM t) s "
     "WHERE p = #o"),
    "SELECT nextval('seq') + #o FROM t WHERE id < 4 ORDER BY nextval('seq') + #o",
    "SELECT array_agg(nextval('seq') + #o ORDER BY nextval('seq') + #o) FROM t WHERE id < 4",
    "SELECT #o, #o, k + #o, sum(#o) OVER (ORDER BY #o) FROM t GROUP BY CUBE (1, k)",
    "SELECT #s::tsquery",
    "SELECT #r::regclass, #r::regclass::oid = 't'::regclass, ARRAY[#r]::regclass[]",
    ("SELECT #k; SELECT #r::regtype; SELECT attname FROM pg_attribute WHERE attrelid = "
     "#r::regclass"),
    "SELECT nextval(#r) FROM t WHERE id < 4 ORDER BY nextval(#r)",
    "SELECT nextval(#r), currval(#r)",
    "SELECT k * -#o, k * 0#o FROM t GROUP BY k * - #o, k * #o ORDER BY 1",
    "SELECT DISTINCT ON (k / #o) id FROM t ORDER BY k / #o, id",
    "SELECT array_agg(DISTINCT k / #o ORDER BY k / #o), count(*) FILTER (WHERE k > #o) FROM t",
    "SELECT sum((SELECT #o)), sum((SELECT #o)) FROM t GROUP BY (SELECT #o)",
    "SELECT sum(id * #o) OVER (ORDER BY k / #o), sum(id * #o) OVER (ORDER BY k / #o) FROM t",
    "SELECT generate_series(1, #o), generate_series(1, #o) ORDER BY generate_series(1, #o)",
    "SELECT * FROM (SELECT #o a, id FROM t UNION ALL SELECT #o, #k) s WHERE a = #o ORDER BY id",
    "SELECT id FROM t WHERE 1 / (k - 3) > 0 AND #o = #o",
    "SELECT id FROM t WHERE x LIKE ANY (ARRAY['ab#k%', #s]) OR id > ANY (#a) ORDER BY id",
    "BEGIN; UPDATE t SET big = #n WHERE id = #k; SELECT #s, sum(big) FROM t WHERE id < #k; END",
    "SELECT #s; SET TimeZone = '#o'; SELECT #d::timestamptz, #k; SELECT 6 / (#o - 1)",
    "SELECT #k, set_config('TimeZone', '#o', true); SELECT #d::timestamptz; SELECT #s::int",
    "SELECT id FROM t ORDER BY CASE #o WHEN 1 THEN id WHEN #o THEN -id END, abs(k - #o), id",
    ("MERGE INTO t USING (SELECT #k i, #s v) s ON id = i AND k <> #o WHEN MATCHED AND k > #o"
     " THEN UPDATE SET big = #n WHEN NOT MATCHED THEN INSERT (id, s) VALUES (i + #o, v)"),
    "SELECT count(*) + #o, max(k + #o), (SELECT x FROM t WHERE id = #k) FROM t WHERE k > #o",
    "SELECT id FROM (SELECT id, row_number() OVER (ORDER BY id) r FROM t) s WHERE r <= #o",
    "SELECT id FROM t WHERE k = (SELECT k FROM t WHERE big = #k) AND id = ANY (#a)",
    "SELECT * FROM p WHERE id = abs(#k - 20) OR id > #k * #o ORDER BY id",
    "SELECT * FROM heir WHERE id > #k AND id < #k",
    (PAGE "WHERE score = #o AND name LIKE '#k%' ORDER BY post.id LIMIT 3"),
    "INSERT INTO t (id, x) SELECT #k + 40, upper(#s) FROM t WHERE k = #o LIMIT 1 RETURNING x",
    "UPDATE t SET n = least(n + #n, #k) WHERE k = #o AND big > #k RETURNING id, n",
    "INSERT INTO p VALUES (#k, #s) RETURNING *",
    "INSERT INTO t (id, s, c, n) VALUES (#k, #s, #s, #n) RETURNING *",
    "INSERT INTO t (id, d, o, a) VALUES (#k, #d, #k, #a), (#n, NULL, DEFAULT, ARRAY[#k])",
    "INSERT INTO t (id, x) VALUES (#k, #s) ON CONFLICT (x) WHERE id > #k DO NOTHING",
    ("INSERT INTO t (id) VALUES (#k) ON CONFLICT (id) DO UPDATE SET big = t.big + #n "
     "RETURNING big"),
    "UPDATE t SET n = n + #n, x = x || #s WHERE id = #k RETURNING n, x",
    "UPDATE t SET j = #s, s = #s::char(2), big = #n WHERE id = #k RETURNING *",
    ("UPDATE t SET (k, big) = (SELECT #o, k FROM t WHERE id = #k) WHERE id = #k "
     "RETURNING k, big"),
    "UPDATE v SET k = #o WHERE id = #k RETURNING k",
    "DELETE FROM t WHERE id = #k AND k = #o RETURNING id",
};

static const char *const changes[] = {
    "SET TimeZone = 'Asia/Tokyo'",
    "SET DateStyle = 'ISO, DMY'",
    "RESET TimeZone; RESET DateStyle",
    "SET search_path = other, public",
    "RESET search_path",
    "RESET search_path; RESET ROLE; DROP TABLE IF EXISTS pg_temp.t",
    "SET ROLE guest",
    "RESET ROLE",
    "CREATE TEMP TABLE t AS SELECT 3 id, 'temporary' k",
    "ALTER TABLE public.t ADD extra int DEFAULT 5",
    "ALTER TABLE public.t DROP extra",
    "CREATE INDEX more ON public.t (id, k)",
    "DROP INDEX more",
    "ANALYZE",
    "BEGIN ISOLATION LEVEL REPEATABLE READ",
    "ROLLBACK",
    "DISCARD PLANS",
};

#define PICK(rng, list) (list)[rng_below(rng, ARRAY_SIZE(list))]

static void
append_literal(struct rng *rng, char kind, struct buf *text)
{
    static const char *const numbers[] = {"0",
                                          "7",
                                          "007",
                                          "-3",
                                          "-4",
                                          "2147483647",
                                          "2147483648",
                                          "-2147483648",
                                          "3000000000",
                                          "9223372036854775807",
                                          "-9223372036854775808",
                                          "99999999999999999999",
                                          "1.25",
                                          "2.",
                                          ".5",
                                          "-0.0",
                                          "1e2",
                                          "1e",
                                          "12345.6",
                                          "1e999999"};
    static const char *const strings[] = {
        "'a'",  "'b'",    "'3'",     "' 4'", "'12'", "''",   "'ab%'",  "'ab1%'", "'a''b'",
        "'éé'", "'abcd'", "'a    '", "'('",  "'t'",  "'\\'", "'\xff'", "'{}'"};
    static const char *const dates[] = {"'2020-01-05'",       "'01/02/2020'",
                                        "'2020-01-02 05:00'", "'infinity'",
                                        "'2020-13-01'",       "'2020-01-02 00:00+03'"};
    static const char *const arrays[] = {"'{1,2}'", "'{}'", "'{7,NULL}'", "'{x}'"};
    static const char *const relations[] = {"'seq'",  "'public.seq'", "'seq1'",
                                            "'seq2'", "'t'",          "'more'"};
    if (kind == 'k' || kind == 'o') {
        buf_printf(text, "%u", 1 + (unsigned)rng_below(rng, kind == 'k' ? 50 : 3));
        return;
    }
    buf_append_text(text, kind == 'n'   ? PICK(rng, numbers)
                          : kind == 's' ? PICK(rng, strings)
                          : kind == 'r' ? PICK(rng, relations)
                          : kind == 'd' ? PICK(rng, dates)
                                        : PICK(rng, arrays));
}

static void
fill_in(struct rng *rng, const char *format, struct buf *text)
{
    buf_clear(text);
    for (const char *at = format; *at != '\0'; at++) {
        *at == '#' ? append_literal(rng, *++at, text) : buf_u8(text, (uint8_t)*at);
    }
    buf_u8(text, 0);
}

static void
run_both(struct lab_session *sharing, struct lab_session *plain, const char *text, bool parses)
{
    const char *got = parses ? lab_extended(sharing, text, NULL, 0) : lab_run(sharing, text);
    const char *wanted = parses ? lab_extended(plain, text, NULL, 0) : lab_run(plain, text);
    if (strcmp(got, wanted) != 0) {
        fail_msg("%s\nanswers\n%s\ninstead of\n%s", text, got, wanted);
    }
}

static void
literals__vary_between_changes__answer_as_with_own_plans(void **state)
{
    struct fixture *f = *state, *g;
    void *other = NULL;
    struct buf text = BUF_EMPTY;
    struct rng rng;
    rng_seed(&rng, 1);
    assert_int_equal(fixture_open(&other), 0);
    g = other;
    lab_finalize(&f->lab);
    lab_finalize(&g->lab);
    expect_state(&f->a, schema, NULL);
    expect_state(&g->a, schema, NULL);
    expect_state(&g->a, "SET plan_cache_mode = force_custom_plan", NULL);
    for (unsigned round = 0; round < 8 * ARRAY_SIZE(formats); round++) {
        const char *format = formats[round % ARRAY_SIZE(formats)];
        run_both(&f->a, &g->a, "ROLLBACK; RESET ROLE; RESET search_path; DISCARD TEMP", false);
        run_both(&f->a, &g->a, "DISCARD PLANS", false);
        for (unsigned i = 0; i < 24; i++) {
            if (rng_below(&rng, 16) == 0) {
                run_both(&f->a, &g->a, PICK(&rng, changes), false);
            }
            fill_in(&rng, format, &text);
            run_both(&f->a, &g->a, (const char *)text.data, rng_below(&rng, 3) == 0);
        }
    }
    assert_null(g->a.session->cache.shapes);
    buf_deinit(&text);
    assert_int_equal(fixture_close(&other), 0);
}

static void
limit_or_offset__vary__answer_as_with_own_plans(void **state)
{
    static const char *const pages[] = {
        "SELECT id FROM t ORDER BY id DESC LIMIT #k OFFSET #n",
        "SELECT id FROM t WHERE id = #o LIMIT #n OFFSET -#o + 2",
        "SELECT k FROM t ORDER BY k OFFSET #k FETCH FIRST #s ROWS WITH TIES",
        "SELECT max(id) FROM t UNION SELECT id FROM p ORDER BY 1 LIMIT #k",
        "SELECT * FROM (SELECT id FROM p ORDER BY 1 LIMIT #k OFFSET #n) s ORDER BY 1 LIMIT #o",
        "SELECT (SELECT id FROM t ORDER BY id OFFSET #k LIMIT #o), EXISTS (TABLE p LIMIT #n)",
        "SELECT * FROM h WHERE id = #o ORDER BY k, v LIMIT #k FOR UPDATE",
    };
    struct fixture *f = *state;
    struct buf text = BUF_EMPTY;
    struct rng rng;
    rng_seed(&rng, 1);
    lab_finalize(&f->lab);
    expect_state(&f->a, schema, NULL);
    expect_state(&f->b, "SET plan_cache_mode = force_custom_plan", NULL);
    for (unsigned i = 0; i < 2000; i++) {
        fill_in(&rng, PICK(&rng, pages), &text);
        run_both(&f->a, &f->b, (const char *)text.data, i % 2 == 0);
    }
    buf_deinit(&text);
}

static void
literals__now__is_read_for_each_text(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLE q (id int, at timestamptz)", NULL);
    expect_state(&f->a, "INSERT INTO q VALUES (1, '2020-01-01') RETURNING at = now()", NULL);
    expect_state(&f->a, "INSERT INTO q VALUES (2, '2020-01-01') RETURNING at = now()", NULL);
    assert_non_null(strstr(
        lab_run(&f->a, "INSERT INTO q VALUES (3, 'now') RETURNING at = now()"), "\nt\n"));
}

/* The planner takes equal window calls for one, and compares sub-queries by their texts. */
static void
equal_sub_queries__literals_part__have_their_own_values(void **state)
{
    static const unsigned ids[][2] = {{1, 1}, {2, 2}, {3, 3}, {1, 2}};
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLE q (id int PRIMARY KEY); INSERT INTO q VALUES (1), (2)",
                 NULL);
    expect_state(&f->b, "SET plan_cache_mode = force_custom_plan", NULL);
    for (size_t i = 0; i < ARRAY_SIZE(ids); i++) {
        char text[TEXT_BYTES];
        snprintf(text, sizeof(text),
                 "SELECT max((SELECT id FROM q WHERE id = %u)) OVER (),"
                 " max((SELECT id FROM q WHERE id = %u)) OVER () FROM q GROUP BY id",
                 ids[i][0], ids[i][1]);
        run_both(&f->a, &f->b, text, false);
        snprintf(text, sizeof(text), /* a and b become one column only in the planner */
                 "SELECT bool_or(a IN (SELECT %u)) OVER (), bool_or(b IN (SELECT %u)) OVER ()"
                 " FROM (SELECT id AS a, id AS b FROM q WHERE id < 2) s GROUP BY a, b",
                 ids[i][0], ids[i][1]);
        run_both(&f->a, &f->b, text, false);
    }
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(limit_or_offset__vary__answer_as_with_own_plans,
                                        fixture_open, fixture_close),
        cmocka_unit_test_setup_teardown(limit_or_offset__new_values__are_not_parsed,
                                        fixture_open, fixture_close),
        CASE(literals__vary__are_parsed_and_planned_as_needed),
        CASE(several_statements__literals_change_length__have_their_own_texts),
        CASE(equal_sub_queries__literals_part__have_their_own_values),
        CASE(names_of_objects__have_varied__are_looked_up_for_each_text),
        CASE(steering_literals__have_varied__are_not_parsed),
        CASE(partitioned_table__plan_is_shared__locks_only_the_chosen_partition),
        CASE(values__need_other_plans__get_them_and_share_them),
        CASE(table_without_statistics__grows__gets_a_new_plan),
        CASE(models__many_shapes__take_bounded_memory),
        CASE(unnamed_parse__table_changes_before_bind__keeps_its_own_literals),
        CASE(literals__vary_between_changes__answer_as_with_own_plans),
        CASE(invalid_literal__shape_is_kept__has_its_own_position),
        CASE(literal_beside_column__is_that_of_a_key_at_times__finds_the_key),
        CASE(enum_literal__labels_change__is_read_as_without_a_shared_plan),
        CASE(set_config__is_a_copy__tells_the_router_its_own_name_and_value),
        CASE(literals__now__is_read_for_each_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
