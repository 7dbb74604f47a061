/* interrupt_test.c: whatever a statement does, it looks at the clock, and ends when it is to.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/array.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>

#define LOOKS_BEFORE_TIMEOUT 4U

/* The clock of this test: time is up at the fourth look. */
static void
look(struct waiter *waiter)
{
    unsigned *looks = waiter->owner;
    if (++*looks == LOOKS_BEFORE_TIMEOUT) {
        waiter_cancel_for(waiter, CANCEL_TIMEOUT);
    }
}

/* Each of these would run for minutes, at least; so a loop that does not look makes this test
 * hang. Where it matters a row's argument depends on g: constants are computed only once. */
static const char *const heavy[] = {
    /* patterns */
    "SELECT count(regexp_replace(repeat('a', 900000 + g), 'a*[bc]', '')) FROM g",
    "SELECT count(regexp_replace(repeat('a', 900000 + g), '(a*)*[bc]', '\\1', 'g')) FROM g",
    "SELECT count(substring(repeat('a', 900000 + g) FROM '(a*)*[bc]')) FROM g",
    "SELECT count(*) FROM g WHERE repeat('a', 900000 + g) ~ '(a*)*[bc]'",
    "SELECT count(*) FROM g WHERE repeat('a', 900000 + g) ~ '(a*)\\1b'",
    "SELECT count(*) FROM g WHERE repeat('a', 900000 + g) ~~ ('%' || repeat('a', 90000) || "
    "'_b%')",
    "SELECT count(*) FROM g WHERE repeat('a', 900000 + g) ILIKE '%' || repeat('_', 90000) || "
    "'b%'",
    /* texts */
    "SELECT count(replace(repeat('ab', 900000 + g), 'a', 'c')) FROM g",
    "SELECT count(translate(repeat('ä', 90000 + g), repeat('ö', 90000), 'x')) FROM g",
    "SELECT count(btrim(repeat('ä', 90000 + g), repeat('ö', 90000) || 'ä')) FROM g",
    "SELECT count(rpad('', 9000000 + g, 'xy')) FROM g",
    "SELECT count(upper(repeat('ä', 900000 + g))) FROM g",
    "SELECT count(reverse(repeat('ä', 900000 + g))) FROM g",
    "SELECT count(md5(repeat('a', 9000000 + g))) FROM g",
    "SELECT count(split_part(repeat('a,', 900000 + g), ',', 900000)) FROM g",
    /* arrays */
    "SELECT count(*) FROM g WHERE string_to_array(repeat('a,', 90000 + g), ',') <@ "
    "string_to_array(repeat('b,', 90000 + g) || 'a', ',')",
    "SELECT count(array_position(string_to_array(repeat('a,', 90000 + g), ','), 'b')) FROM g",
    "SELECT count((string_to_array(repeat('a,', 90000 + g), ','))[90000]) FROM g",
    /* long numbers */
    "SELECT count((3::numeric ^ 200000 + g) * (7::numeric ^ 100000)) FROM g",
    "SELECT count((3::numeric ^ 200000 + g) % (7::numeric ^ 100000)) FROM g",
    "SELECT count(3::numeric ^ (200000 + g % 1000)) FROM g",
    "SELECT count(exp(5000 + g % 900 + 0.1)) FROM g",
    "SELECT count(ln(3::numeric ^ 100000 + g)) FROM g",
    "SELECT count(sqrt(3::numeric ^ 100000 + g)) FROM g",
    "SELECT sum(3::numeric ^ 100000 + g) FROM g",
    "SELECT stddev(3::numeric ^ 100000 + g) FROM g",
    /* rows that never come out */
    "SELECT count(*) FROM generate_series(1, 900000000000) g",
    "SELECT g FROM generate_series(1, 900000000000) g WHERE g < 0",
    "SELECT g FROM generate_series(1, 900000000000) g OFFSET 900000000000",
    "SELECT DISTINCT g % 3 FROM generate_series(1, 900000000000) g",
    "SELECT g FROM generate_series(1, 900000000000) g ORDER BY g LIMIT 1",
    "SELECT count(*) FROM g, g h WHERE g.g + h.g < 0",
    "SELECT count(*) FROM g JOIN g h ON g.g % 2 = h.g % 2 AND g.g + h.g < 0",
    "SELECT count(*) FROM g WHERE EXISTS (SELECT FROM g h WHERE g.g + h.g < 0)",
    "SELECT g % 3 FROM generate_series(1, 900000000000) g INTERSECT SELECT 1",
    "INSERT INTO t SELECT g FROM generate_series(1, 900000000000) g WHERE g < 0",
    "COPY (SELECT g FROM generate_series(1, 900000000000) g WHERE g < 0) TO STDOUT",
};

/* Goal: no statement can hold its thread for long. */
static void
heavy__time_is_up__57014(void **state)
{
    struct fixture *f = *state;
    struct lab_session *a = &f->a;
    expect(a, "CREATE TABLE t (a bigint)", "CREATE TABLE\n");
    expect(a, "CREATE TABLE g (g int)", "CREATE TABLE\n");
    expect(a, "INSERT INTO g SELECT * FROM generate_series(1, 100000)", "INSERT 0 100000\n");
    unsigned looks = 0;
    a->waiter.breathe = look;
    a->waiter.owner = &looks;
    a->brief = true;
    for (size_t i = 0; i < ARRAY_SIZE(heavy); i++) {
        looks = 0;
        const char *answer = lab_run(a, heavy[i]);
        const char *error = strstr(answer, "ERROR");
        if (error == NULL || looks < LOOKS_BEFORE_TIMEOUT) {
            print_error("%s\n%.200s\n", heavy[i], answer);
        }
        assert_non_null(error);
        assert_string_equal(error, "ERROR 57014: canceling statement due to statement timeout");
    }
}

static void
operator_class__statement_is_cancelled__says_so(void **state)
{
    struct fixture *f = *state;
    const struct operator_class *class;
    struct diag diag = {0};
    waiter_cancel(&f->a.waiter);
    waiter_set_current(&f->a.waiter);
    enum status status = operator_class_resolve(&(struct sql_context){.diag = &diag},
                                                METHOD_BTREE, NULL, TYPE_TEXT, &class);
    waiter_set_current(NULL);
    assert_int_equal(status, STATUS_CANCELLED);
}

/* DDL makes such arrays between two checks, and has no way to hear of a failure there. */
static void
value_array__statement_is_cancelled__is_whole_and_the_cancel_stays(void **state)
{
    struct fixture *f = *state;
    struct arena arena;
    arena_init(&arena);
    waiter_cancel(&f->a.waiter);
    waiter_set_current(&f->a.waiter);
    struct value value = value_array(&arena, TYPE_TEXT_ARRAY, "{a=1,b=2,c=3}");
    bool is_to_end = waiter_work(1);
    waiter_set_current(NULL);
    assert_int_equal(array_open(TYPE_TEXT_ARRAY, value.bytes).count, 3);
    assert_true(is_to_end);
    arena_deinit(&arena);
}

static void
cancel_at_notice(struct sql_sink *sink, const char *severity, const struct diag *diag)
{
    UNUSED(severity);
    UNUSED(diag);
    waiter_cancel_for(&CONTAINER_OF(sink, struct lab_session, sink)->waiter, CANCEL_TIMEOUT);
}

/* The notice comes after the statement's last check, and in a block no commit follows it. */
static void
definition__cancel_is_pending_at_its_end__is_not_committed(void **state)
{
    struct fixture *f = *state;
    expect(&f->a, "CREATE TABLE t (a int)", "CREATE TABLE\n");
    expect(&f->a, "BEGIN; INSERT INTO t VALUES (1)", "BEGIN\nINSERT 0 1\n");
    f->a.sink.notice = cancel_at_notice;
    expect(&f->a, "CREATE TABLE IF NOT EXISTS t (a int)",
           "ERROR 57014: canceling statement due to statement timeout\n");
    expect(&f->a, "COMMIT", "ROLLBACK\n");
}

/* Makes each computation look at the clock, and cancels when the looks are used up. */
static void
look_always(struct waiter *waiter)
{
    unsigned *looks_left = waiter->owner;
    waiter->steps = WAITER_STEPS_UNCHECKED;
    if (*looks_left > 0 && --*looks_left == 0) {
        waiter_cancel_for(waiter, CANCEL_TIMEOUT);
    }
}

/* Method: each statement is cancelled at its 1st, 2nd, ... look, until it ends before that. */
static void
definition__cancelled_at_any_look__57014(void **state)
{
    static const char *const statements[] = {
        "CREATE INDEX ON t (twice(a), (tags @> '{x,y}'))",
        "ALTER TABLE t ALTER a TYPE bigint, ADD b int[] DEFAULT '{1,2}' CHECK (b <> '{3}')",
        "DO $$BEGIN CREATE INDEX ON t (twice(a), (tags @> '{x,y}')); "
        "EXCEPTION WHEN OTHERS THEN RAISE NOTICE 'caught %', SQLSTATE; END$$",
    };
    struct fixture *f = *state;
    struct lab_session *a = &f->a;
    lab_finalize(&f->lab);
    expect(a, "CREATE TABLE t (a int CHECK (a > 0), tags text[] DEFAULT '{x}')",
           "CREATE TABLE\n");
    expect(a,
           "CREATE FUNCTION twice(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 2 * $1'",
           "CREATE FUNCTION\n");
    unsigned looks_left = 0;
    a->waiter.breathe = look_always;
    a->waiter.owner = &looks_left;
    a->brief = true;
    for (size_t i = 0; i < ARRAY_SIZE(statements); i++) {
        char text[512]; /* the query in front uses up the checks without a look */
        snprintf(text, sizeof(text),
                 "BEGIN; SELECT FROM generate_series(1, 9000) WHERE random() < 0; %s",
                 statements[i]);
        for (unsigned looks = 1, unused = 0; unused == 0; looks++) {
            looks_left = looks;
            const char *answer = lab_run(a, text), *error = strstr(answer, "ERROR");
            unused = looks_left;
            looks_left = 0;
            assert_null(strstr(answer, "caught"));
            assert_string_equal(
                error != NULL ? error : "",
                unused > 0 ? "" : "ERROR 57014: canceling statement due to statement timeout");
            lab_run(a, "ROLLBACK");
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(heavy__time_is_up__57014, fixture_open, fixture_close),
        cmocka_unit_test_setup_teardown(operator_class__statement_is_cancelled__says_so,
                                        fixture_open, fixture_close),
        cmocka_unit_test_setup_teardown(
            value_array__statement_is_cancelled__is_whole_and_the_cancel_stays, fixture_open,
            fixture_close),
        cmocka_unit_test_setup_teardown(
            definition__cancel_is_pending_at_its_end__is_not_committed, fixture_open,
            fixture_close),
        cmocka_unit_test_setup_teardown(definition__cancelled_at_any_look__57014, fixture_open,
                                        fixture_close),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
