/* normalize_test.c: sql/parse/normalize.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/normalize.h"
#include "tests/lib/unit.h"

static uint64_t
fingerprint(const char *text)
{
    return normalize_fingerprint(&(struct normalizing){.text = slice_from_text(text)});
}

static void
normalize_text__constants_and_comments__are_gone(void **state)
{
    static const struct {
        const char *text, *wanted;
        unsigned param_count;
        bool is_utility;
    } cases[] = {
        {"SELECT a-1, b + -2.5e-3, .5 FROM t1", "SELECT a-$1, b + $2, $3 FROM t1", 0, false},
        {"select $1, 'it''s', E'\\'x', $q$ ' $q$, x'ff'", "select $1, $2, $3, $4, $5", 1,
         false},
        {"SELECT /* a /* 'b */ */ \"1 'c'\" -- d\n FROM t", "SELECT \"1 'c'\" FROM t", 0,
         false},
        {"SELECT E'a'\n'\\' secret', U&'b'", "SELECT $1, U&$2", 0, false},
        {"SELECT a FROM t ORDER BY 1, 2 LIMIT 3", "SELECT a FROM t ORDER BY 1, 2 LIMIT $1", 0,
         false},
        {"ALTER ROLE r CONNECTION LIMIT 3 PASSWORD 'x'",
         "ALTER ROLE r CONNECTION LIMIT 3 PASSWORD '...'", 0, true},
        {"SELECT \"ääääääääääääääääääääääääääääääääääääääää\"",
         "SELECT \"äääääääääääääääääääääääää...", 0, false},
    };
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct buf out = BUF_EMPTY;
        struct normalizing statement = {.text = slice_from_text(cases[i].text),
                                        .is_utility = cases[i].is_utility,
                                        .param_count = cases[i].param_count};
        normalize_text(&statement, 63, &out);
        assert_string_equal(out.data, cases[i].wanted);
        buf_deinit(&out);
    }
}

static void
normalize_fingerprint__same_statement__same_number(void **state)
{
    static const char *const same[] = {"select A from T where b=-7 and c = $1 -- x",
                                       "SELECT a\nFROM /* y */ t WHERE b = 'z' AND c = 1.5"};
    static const char *const others[] = {
        "SELECT a FROM t WHERE b < 1 AND c = 2", "SELECT a FROM t WHERE c = 1 AND b = 2",
        "SELECT a FROM t2 WHERE b = 1 AND c = 2", "SELECT \"A\" FROM t WHERE b = 1 AND c = 2"};
    uint64_t wanted = fingerprint("SELECT a FROM t WHERE b = 1 AND c = 2");
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(same); i++) {
        assert_int_equal(fingerprint(same[i]), wanted);
    }
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        assert_int_not_equal(fingerprint(others[i]), wanted);
    }
    assert_int_not_equal(fingerprint("TABLE t ORDER BY 1"), fingerprint("TABLE t ORDER BY 2"));
}

static void
normalize_plan__conditions__lose_their_constants(void **state)
{
    static const char plan[] = "Limit  (cost=0.00..1.50 rows=1)\n"
                               "  ->  Seq Scan on t1  (cost=0.00..9.00 rows=3)\n"
                               "        Filter: ((a = 'x\ny'::text) AND (pin = 1234))\n";
    struct buf out = BUF_EMPTY;
    UNUSED(state);
    normalize_plan(slice_from_text(plan), 1000, &out);
    assert_string_equal(out.data, "Limit  (cost=0.00..1.50 rows=1)\n"
                                  "  ->  Seq Scan on t1  (cost=0.00..9.00 rows=3)\n"
                                  "        Filter: ((a = ?::text) AND (pin = ?))");
    buf_deinit(&out);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(normalize_text__constants_and_comments__are_gone),
        cmocka_unit_test(normalize_fingerprint__same_statement__same_number),
        cmocka_unit_test(normalize_plan__conditions__lose_their_constants),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
