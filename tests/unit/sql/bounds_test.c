/* bounds_test.c: what a statement may hold, and what may go while another one uses it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "sql/types/type.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>

/* The elements of ARRAY(SELECT ..) count as the statement's memory. */
static void
array_of_query__more_than_statement_memory__is_refused(void **state)
{
    struct fixture *f = *state;
    const char *wanted = "ERROR 53200: out of memory\n";
    expect(&f->a, "SET rustydb.statement_memory = '1MB'", "SET\n");
    const char *got = lab_run(&f->a, "SELECT cardinality(ARRAY(SELECT repeat('x', 1000) FROM "
                                     "generate_series(1, 20000)))");
    assert_memory_equal(got, wanted, strlen(wanted));
    expect(&f->a, "SELECT cardinality(ARRAY(SELECT g FROM generate_series(1, 100) g)) AS n",
           "[n]\n100\nSELECT 1\n");
}

/* A line, as a row, is refused before it would pass 1 GB. Method: a buffer that says it is
 * nearly full; the refusal comes before its memory is looked at. */
static void
value_make_room__beyond_one_gigabyte__is_refused(void **state)
{
    UNUSED(state);
    struct buf line = {.size = 0x3ffffff0};
    struct diag diag = {0};
    assert_int_equal(value_make_room(&line, 0, 100, &diag), STATUS_LIMIT);
    assert_string_equal(diag.sqlstate, "54000");
}

/* A line of COPY that has no end takes no more than the node has for its clients; the session
 * goes on. */
static void
copy__line_without_end__is_refused(void **state)
{
    struct fixture *f = *state;
    static struct memory_budget budget; /* the session keeps memory that counts for it */
    static char line[3 << 20];
    memset(line, 'x', sizeof(line) - 1);
    expect(&f->a, "CREATE TABLE lines (s text)", "CREATE TABLE\n");
    memory_budget_init(&budget, (size_t)2 << 20);
    struct memory_account *account = memory_account_open(&budget);
    UNUSED(memory_swap_account(account));
    bool refused = true;
    for (unsigned is_csv = 0; is_csv < 2; is_csv++) {
        const char *text = is_csv ? "COPY lines FROM STDIN CSV" : "COPY lines FROM STDIN";
        refused &=
            strstr(lab_copy(&f->a, text, line, 10000), "ERROR 53200: out of memory\n") != NULL;
    }
    UNUSED(memory_swap_account(NULL));
    memory_account_close(account);
    assert_true(refused);
    expect(&f->a, "SELECT count(*) AS n FROM lines", "[n]\n0\nSELECT 1\n");
    expect(&f->a, "DROP TABLE lines", "DROP TABLE\n");
}

/* A type that an uncommitted table has cannot go: DROP TYPE waits. When the table is there, the
 * type is in use. */
static void
drop_type__uncommitted_table_has_it__waits(void **state)
{
    struct fixture *f = *state;
    expect(&f->a, "CREATE TYPE mood AS ENUM ('calm')", "CREATE TYPE\n");
    expect(&f->b, "SET lock_timeout = '20ms'", "SET\n");
    expect(&f->a, "BEGIN; CREATE TABLE moods (m mood)", "BEGIN\nCREATE TABLE\n");
    assert_non_null(strstr(lab_run(&f->b, "DROP TYPE mood"), "ERROR 55P03"));
    expect(&f->a, "COMMIT", "COMMIT\n");
    assert_non_null(strstr(lab_run(&f->b, "DROP TYPE mood"), "ERROR 2BP01"));
    expect(&f->a, "DROP TABLE moods; DROP TYPE mood", "DROP TABLE\nDROP TYPE\n");
}

/* Texts that once ended a node, or took time or memory without a bound. A text is `head`,
 * `open` so many times, `middle`, `close` as often, and `tail`. */
static const struct grown_text {
    const char *head, *open, *middle, *close, *tail;
    unsigned times;
    const char *sqlstate;
} grown_texts[] = {
    {"SELECT (t)", ".a", "", "", " FROM t", 20000, "54001"},
    {"SELECT '1", "+1", "", "", "'::jsonpath", 300000, "54001"},
    {"SELECT 1 ", "/*", "", "*/", "", 100000, "54001"},
    {"SELECT ", "((", "true", ", 1) < (a = 1, 2))", " FROM t", 40, "54001"},
    {"SELECT (a", ", a", ") < (a", ", a", ") FROM t", 5000, "54011"},
    {"SELECT array_agg(a ORDER BY a", ", a", "", "", ") FROM t", 5000, "54011"},
    {"SELECT * FROM t JOIN t u USING (a", ", a", "", "", ")", 20, "42701"},
    {"SELECT * FROM ", "(SELECT DISTINCT a + a AS a FROM ", "t", ") s", " WHERE a = 1", 40,
     NULL},
    {"CREATE INDEX ON t ((j @? '", "$[*]?(exists(", "$.x", "))", "'))", 12, "54000"},
    {"CREATE INDEX ON t ((a::text = '", "xxxxxxxxxx", "", "", "'))", 200000, "54000"},
    {"DECLARE c CURSOR WITH HOLD FOR SELECT 1 INTO u", "", "", "", "", 0, "42601"},
    {"CREATE TYPE e AS ENUM ('a'); ALTER TYPE e ADD VALUE ''", "", "", "", "", 0, NULL},
    {"SELECT grouping(a) FROM t GROUP BY 1", "", "", "", "", 0, "42803"},
    {"SELECT enum_range('1')", "", "", "", "", 0, "42883"},
    {"SELECT to_jsonb('294276-12-31'::date)", "", "", "", "", 0, NULL},
};

static void
statement__grown_text__costs_only_itself(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLE t AS SELECT 0 AS a, '[1,2,3,4,5,6,7,8,9]'::jsonb AS j",
                 NULL);
    for (size_t i = 0; i < ARRAY_SIZE(grown_texts); i++) {
        const struct grown_text *one = &grown_texts[i];
        const char *parts[] = {one->head, one->open, one->middle, one->close, one->tail};
        struct buf text = BUF_EMPTY;
        for (size_t p = 0; p < ARRAY_SIZE(parts); p++) {
            for (unsigned n = p % 2 == 1 ? one->times : 1; n > 0; n--) {
                buf_append_text(&text, parts[p]);
            }
        }
        buf_u8(&text, 0);
        expect_state(&f->a, (const char *)text.data, one->sqlstate);
        buf_deinit(&text);
    }
}

/* Work on a list of 4,000 items once took memory in the square of that. In `item`, %u
 * stands for the item's number. */
static const struct long_list {
    const char *head, *item, *tail, *sqlstate;
} long_lists[] = {
    {"DROP FUNCTION IF EXISTS f(int", ", type_number_%u", ")", NULL},
    {"COPY (SELECT) TO STDOUT (format (a", ", option_number_%u", "))", "22023"},
    {"CREATE TABLE l1 PARTITION OF l FOR VALUES IN (''", ", 'value number %u'",
     "); SELECT pg_get_partition_constraintdef('l1'::regclass)", NULL},
    {"SELECT FROM h WHERE false", " OR (a = %u AND a = -1)", "", NULL},
};

static void
statement__long_list__takes_memory_in_proportion(void **state)
{
    struct fixture *f = *state;
    static struct memory_budget budget; /* the session keeps memory that counts for it */
    expect_state(&f->a,
                 "CREATE TABLE l (a text) PARTITION BY LIST (a);"
                 "CREATE TABLE h (a int) PARTITION BY HASH (a);"
                 "CREATE TABLE h1 PARTITION OF h FOR VALUES WITH (MODULUS 16384, REMAINDER 0)",
                 NULL);
    memory_budget_init(&budget, (size_t)96 << 20);
    for (const struct long_list *it = long_lists; it < long_lists + ARRAY_SIZE(long_lists);
         it++) {
        struct buf text = BUF_EMPTY;
        buf_append_text(&text, it->head);
        for (unsigned no = 0; no < 4000; no++) {
            const char *number = strstr(it->item, "%u");
            buf_printf(&text, "%.*s%u%s", (int)(number - it->item), it->item, no, number + 2);
        }
        buf_printf(&text, "%s%c", it->tail, 0);
        struct memory_account *account = memory_account_open(&budget);
        UNUSED(memory_swap_account(account));
        expect_state(&f->a, (const char *)text.data, it->sqlstate);
        UNUSED(memory_swap_account(NULL));
        memory_account_close(account);
        buf_deinit(&text);
    }
}

/* What a transaction piles up counts for the node's budget. */
static void
transaction__repeats_a_statement__is_refused_at_last(void **state)
{
    struct fixture *f = *state;
    static struct memory_budget budget; /* the session keeps memory that counts for it */
    static const char *const texts[] = {
        "SELECT set_config('a.b', repeat('x', 9000), true) = ''", "TRUNCATE t"};
    expect_state(&f->a, "CREATE TABLE t (a int)", NULL);
    memory_budget_init(&budget, (size_t)8 << 20);
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        struct memory_account *account = memory_account_open(&budget);
        bool refused = false;
        expect_state(&f->a, "BEGIN", NULL);
        UNUSED(memory_swap_account(account));
        for (unsigned n = 0; n < 2000 && !refused; n++) {
            refused = strstr(lab_run(&f->a, texts[i]), "ERROR 53200") != NULL;
        }
        UNUSED(memory_swap_account(NULL));
        memory_account_close(account);
        assert_true(refused);
        expect_state(&f->a, "ROLLBACK", NULL);
    }
}

static void
time_zones__one_session_makes_up_many__others_have_theirs(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "SELECT count(now() AT TIME ZONE ('<A' || g || '>1')) FROM "
                 "generate_series(1000, 6000) g",
                 "54000");
    expect_state(&f->b, "SET TimeZone = 'ABC3'", NULL);
}

/* Each view doubles the tree of the one before it. */
static void
function_body__more_than_statement_memory__is_refused(void **state)
{
    struct fixture *f = *state;
    const char *create = "CREATE FUNCTION big() RETURNS int LANGUAGE sql AS 'TABLE v8'";
    expect_state(&f->a, "CREATE VIEW v0 AS SELECT 1", NULL);
    for (int i = 0; i < 8; i++) {
        char text[100];
        snprintf(text, sizeof(text), "CREATE VIEW v%d AS TABLE v%d UNION ALL TABLE v%d", i + 1,
                 i, i);
        expect_state(&f->a, text, NULL);
    }
    expect_state(&f->b, "SET rustydb.statement_memory = '1MB'", NULL);
    expect_state(&f->b, create, "53200");
    expect_state(&f->a, create, NULL);
    expect_state(&f->b, "SELECT big()", "53200");
}

/* Each outer row gives the scan 2 KB of keys: 40 MB, if they were all kept. */
static void
index_scan__list_for_each_outer_row__frees_its_keys(void **state)
{
    struct fixture *f = *state;
    const char *query = "SELECT sum((SELECT count(*) FROM d WHERE k IN (repeat('x', 999) || g, "
                        "repeat('y', 999) || g))) FROM generate_series(1, 20000) g";
    expect_state(&f->a,
                 "CREATE TABLE d (k text PRIMARY KEY); INSERT INTO d SELECT generate_series(1, "
                 "2000); ANALYZE d",
                 NULL);
    static struct memory_budget budget; /* the session keeps memory that counts for it */
    memory_budget_init(&budget, (size_t)16 << 20);
    struct memory_account *account = memory_account_open(&budget);
    UNUSED(memory_swap_account(account));
    const char *answer = lab_run(&f->a, query);
    UNUSED(memory_swap_account(NULL));
    memory_account_close(account);
    assert_string_equal(answer, "[sum]\n0\nSELECT 1\n");
}

#define CASE(test) cmocka_unit_test_setup_teardown(test, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(array_of_query__more_than_statement_memory__is_refused),
        cmocka_unit_test(value_make_room__beyond_one_gigabyte__is_refused),
        CASE(function_body__more_than_statement_memory__is_refused),
        CASE(index_scan__list_for_each_outer_row__frees_its_keys),
        CASE(copy__line_without_end__is_refused),
        CASE(statement__grown_text__costs_only_itself),
        CASE(statement__long_list__takes_memory_in_proportion),
        CASE(transaction__repeats_a_statement__is_refused_at_last),
        CASE(time_zones__one_session_makes_up_many__others_have_theirs),
        CASE(drop_type__uncommitted_table_has_it__waits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
