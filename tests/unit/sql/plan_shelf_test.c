/* plan_shelf_test.c: a new session gets the plans of ended ones, but only those that suit it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/session_state.h"
#include "sql/sql_text.h"
#include "tests/unit/sql/cases.h"

static const char *const schema =
    "CREATE TABLE t (id int PRIMARY KEY, v text, at timestamptz);"
    "INSERT INTO t VALUES (1, 'public', '2020-01-01 00:00Z'), (2, 'secret', NULL);"
    "CREATE SCHEMA other; CREATE TABLE other.t AS SELECT id, 'other' AS v, at FROM t;"
    "CREATE ROLE guest; CREATE ROLE stranger; GRANT SELECT ON t TO guest;"
    "CREATE POLICY few ON t USING (id = 1); ALTER TABLE t ENABLE ROW LEVEL SECURITY";
/* A text without literals, one with a number and one with a time. */
static const char *const texts[] = {"SELECT max(v) FROM t", "SELECT max(v) FROM t WHERE id < 3",
                                    "SELECT max(v) FROM t WHERE at = '2020-01-01 00:00'"};

static void
reconnect(struct fixture *f)
{
    lab_disconnect(&f->a);
    lab_connect(&f->lab, &f->a);
}

/* Each session runs the text once, as the clients of a web server do. */
static void
warm_up(struct fixture *f, const char *text)
{
    for (unsigned i = 0; i < 2; i++) {
        reconnect(f);
        expect_state(&f->a, text, NULL);
    }
    reconnect(f);
}

static bool
has_plan(struct lab_session *session, const char *chars)
{
    struct sql_text text = {.session = session->session, .chars = chars};
    (void)sql_text_says(&text);
    const bool has = text.parsed->statements[0].unit != NULL;
    sql_text_deinit(&text);
    return has;
}

static void
expect_line(struct lab_session *session, const char *text, const char *line)
{
    assert_non_null(strstr(lab_run(session, text), line));
}

static void
new_session__same_role_and_settings__has_the_plan(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->b, schema, NULL);
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        assert_false(has_plan(&f->b, texts[i]));
        warm_up(f, texts[i]);
        assert_true(has_plan(&f->a, texts[i]));
        expect_line(&f->a, texts[i], i < 2 ? "\nsecret\n" : "\npublic\n");
    }
    reconnect(f);
    assert_true(has_plan(&f->a, "SELECT max(v) FROM t WHERE id < 2"));
    expect_line(&f->a, "SELECT max(v) FROM t WHERE id < 2", "\npublic\n");
}

static void
new_session__text_means_something_else__gets_its_own_answer(void **state)
{
    static const struct sql_case cases[] = {
        {"SET ROLE guest", "\npublic\n"},
        {"SET ROLE stranger", "42501"},
        {"SET search_path = other", "\nother\n"},
        {"CREATE TEMP TABLE t AS SELECT id, 'own' AS v, at FROM t", "\nown\n"},
        {"BEGIN; ALTER TABLE t RENAME v TO w", "42703"},
    };
    struct fixture *f = *state;
    expect_state(&f->b, schema, NULL);
    for (size_t i = 0; i < ARRAY_SIZE(cases) * ARRAY_SIZE(texts); i++) {
        const char *text = texts[i % ARRAY_SIZE(texts)];
        warm_up(f, text);
        expect_state(&f->a, cases[i / ARRAY_SIZE(texts)].text, NULL);
        expect_line(&f->a, text, cases[i / ARRAY_SIZE(texts)].answer);
    }
    warm_up(f, texts[2]);
    expect_state(&f->a, "SET TimeZone = 'Asia/Tokyo'", NULL);
    assert_null(strstr(lab_run(&f->a, texts[2]), "public"));
}

static void
folded_float__other_digits_are_set__is_computed_again(void **state)
{
    static const char text[] = "SELECT 0.123456789012345::float8 || 'x'";
    struct fixture *f = *state;
    warm_up(f, text);
    expect_state(&f->a, "SET extra_float_digits = -3", NULL);
    expect_line(&f->a, text, "\n0.123456789012x\n");
    expect_state(&f->a, "RESET extra_float_digits", NULL);
    expect_line(&f->a, text, "\n0.123456789012345x\n");
}

static void
new_session__right_was_revoked_meanwhile__is_refused(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->b, schema, NULL);
    for (unsigned i = 0; i < 3; i++) {
        expect_state(&f->a, "SET ROLE guest", NULL);
        expect_state(&f->a, texts[0], NULL);
        expect_state(&f->a, texts[1], NULL);
        reconnect(f);
    }
    expect_state(&f->b, "REVOKE SELECT ON t FROM guest", NULL);
    expect_state(&f->a, "SET ROLE guest", NULL);
    expect_state(&f->a, texts[0], "42501");
    expect_state(&f->a, texts[1], "42501");
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, fixture_open, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(new_session__same_role_and_settings__has_the_plan),
        CASE(new_session__text_means_something_else__gets_its_own_answer),
        CASE(folded_float__other_digits_are_set__is_computed_again),
        CASE(new_session__right_was_revoked_meanwhile__is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
