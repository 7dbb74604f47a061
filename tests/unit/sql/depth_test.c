/* depth_test.c: statements that combine parts which are each within their limit. They run on a
 * thread with the stack of a node's threads.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/cases.h"

/* Each part of a text is written `times` times. In it # is the round from 1, @ the one before,
 * and ~ a chain of additions. */
struct composed {
    const char *answer; /* a piece of it */
    struct {
        unsigned times;
        const char *text;
    } parts[5];
};

#define CHAIN_LENGTH 300
#define TOO_COMPLEX "ERROR 54001"
#define DEEPEST_JSONB "(SELECT (repeat('[', 6000) || repeat(']', 6000))::jsonb j) s"

static const struct composed texts[] = {
    /* the grammar: three nodes a level, and a tall body that is read on a full stack */
    {"ERROR 42883",
     {{1, "SELECT "}, {1190, "CASE WHEN "}, {1, "f()"}, {1190, " AND a OR b THEN 1 END"}}},
    {TOO_COMPLEX,
     {{1, "CREATE FUNCTION g() RETURNS int LANGUAGE sql AS 'SELECT 1~~~';"},
      {1, "CREATE FUNCTION f(n int) RETURNS int LANGUAGE sql AS 'SELECT 1';"},
      {1, "CREATE OR REPLACE FUNCTION f(n int) RETURNS int LANGUAGE sql AS "},
      {1, "'SELECT CASE n % 2 WHEN 0 THEN g() END + f(n + 1)~'; SELECT f(0)"}}},
    {TOO_COMPLEX,
     {{21, "CREATE VIEW v@ AS SELECT 1 x;"},
      {20, "CREATE OR REPLACE VIEW v@ AS SELECT (TABLE v#)~ x;"},
      {1, "TABLE v0"}}},
    {TOO_COMPLEX,
     {{1, "CREATE DOMAIN d int; ALTER DOMAIN d ADD CHECK (VALUE::d~~~ > 0);"},
      {1, "SELECT 1::d"}}},
    /* lists stay flat */
    {"found",
     {{1, "SELECT 'found' FROM t WHERE "},
      {1, "(a, a) IN ((0, 0)"},
      {20000, ", (a, a)"},
      {1, ") IS TRUE"}}},
    {"found",
     {{1, "SELECT 'found' FROM (SELECT DISTINCT p FROM t) s WHERE p"}, {100000, " AND p"}}},
    /* shared nodes */
    {TOO_COMPLEX,
     {{1, "SELECT "},
      {40, "CASE WHEN "},
      {1, "current_date"},
      {40, " IN (now(), now()) THEN current_date END"}}},
    {TOO_COMPLEX,
     {{30, "(SELECT count(*) OVER (ORDER BY "}, {1, "1"}, {30, " RANGE 1 PRECEDING))"}}},
    {TOO_COMPLEX, {{1, "SELECT CASE a~"}, {2000, " WHEN # THEN 1"}, {1, " END FROM t"}}},
    /* widths */
    {"ERROR 54011", {{1, "SELECT ROW(1"}, {1000, ", t.*"}, {1, ") FROM t"}}},
    {"ERROR 54011", {{1, "SELECT ARRAY[1"}, {1700, ", rank() OVER (ORDER BY #)"}, {1, "]"}}},
    /* values and types */
    {"12000", {{1, "SELECT length(jsonb_build_array(j -> 0)::text) FROM " DEEPEST_JSONB}}},
    {TOO_COMPLEX, {{1, "SELECT jsonb_build_array(j) FROM " DEEPEST_JSONB}}},
    {TOO_COMPLEX, {{1, "SELECT jsonb_build_object('a', j) FROM " DEEPEST_JSONB}}},
    {TOO_COMPLEX, {{1, "SELECT jsonb_agg(j) FROM " DEEPEST_JSONB}}},
    {TOO_COMPLEX, {{1, "SELECT to_jsonb(s) FROM " DEEPEST_JSONB}}},
    {TOO_COMPLEX, {{1, "SELECT jsonb_set(j, '{0}', j) FROM " DEEPEST_JSONB}}},
    {TOO_COMPLEX, {{1, "SELECT jsonb_path_query_array(j, '$') FROM " DEEPEST_JSONB}}},
    {TOO_COMPLEX, {{1, "CREATE DOMAIN d0 int;"}, {100, "CREATE DOMAIN d# d@[];"}}},
    {TOO_COMPLEX,
     {{101, "CREATE TYPE c@ AS ();"},
      {100, "ALTER TYPE c@ ADD ATTRIBUTE a c#;"},
      {1, "SELECT '()'::c0"}}},
};

static void
append_part(const char *text, unsigned round, struct buf *out)
{
    for (; *text != '\0'; text++) {
        if (*text == '#' || *text == '@') {
            buf_printf(out, "%u", round + (*text == '#'));
        } else if (*text == '~') {
            for (unsigned i = 0; i < CHAIN_LENGTH; i++) {
                buf_append_text(out, "+1");
            }
        } else {
            buf_append(out, text, 1);
        }
    }
}

struct attempt {
    struct lab_session *session;
    const struct composed *composed;
    const char *answer;
};

static void
run_attempt(void *arg)
{
    struct attempt *attempt = arg;
    const struct composed *composed = attempt->composed;
    struct buf text = BUF_EMPTY;
    for (size_t i = 0; i < ARRAY_SIZE(composed->parts); i++) {
        for (unsigned round = 0; round < composed->parts[i].times; round++) {
            append_part(composed->parts[i].text, round, &text);
        }
    }
    buf_u8(&text, 0);
    attempt->answer = lab_run(attempt->session, (const char *)text.data);
    buf_deinit(&text);
}

static void
statement__composed_of_allowed_parts__is_answered(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a, "CREATE TABLE t AS SELECT 1 AS a, true AS p", NULL);
    f->a.brief = true;
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        struct attempt attempt = {.session = &f->a, .composed = &texts[i]};
        struct thread thread;
        assert_int_equal(
            thread_start(&thread, THREAD_ANY, "depth", run_attempt, &attempt, NULL), STATUS_OK);
        thread_join(&thread);
        if (strstr(attempt.answer, texts[i].answer) == NULL) {
            fail_msg("text %zu: %.200s", i, attempt.answer);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(statement__composed_of_allowed_parts__is_answered,
                                        fixture_open, fixture_close),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
