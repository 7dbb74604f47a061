/* split_test.c: where a statement of a text ends. SPDX-License-Identifier: Apache-2.0 */
#include "cli/split.h"

#include "base/macros.h"

// clang-format off
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
// clang-format on
#include <string.h>

/* The statements of a text, each closed by a bar. */
static void
check(const char *text, const char *want)
{
    char got[512] = "";
    for (const char *at = split_skip_blanks(text); *at != '\0';) {
        const char *end = split_statement_end(at);
        if (end > at) {
            assert_true(strlen(got) + (size_t)(end - at) + 2 < sizeof(got));
            strcat(strncat(got, at, (size_t)(end - at)), "|");
        }
        at = split_skip_blanks(end + (*end == ';'));
    }
    assert_string_equal(got, want);
}

static void
split__semicolons__end_only_statements(void **state)
{
    static const struct {
        const char *text, *want;
    } cases[] = {
        {"", ""},
        {" ;; ; ", ""},
        {"-- nothing\n; /* nor /* here */ */", ""},
        {"SELECT 1", "SELECT 1|"},
        {"SELECT 1; SELECT 2;", "SELECT 1|SELECT 2|"},
        {"SELECT ';'; SELECT 2", "SELECT ';'|SELECT 2|"},
        {"SELECT 'it''s; one'; 2", "SELECT 'it''s; one'|2|"},
        {"SELECT '\\'; SELECT 2", "SELECT '\\'|SELECT 2|"},
        {"SELECT E'\\'; one'; 2", "SELECT E'\\'; one'|2|"},
        {"SELECT name'\\'; 2", "SELECT name'\\'|2|"},
        {"SELECT \"a;b\" -- c;d\n; 2", "SELECT \"a;b\" -- c;d\n|2|"},
        {"SELECT /* ; /* ; */ ; */ 1; 2", "SELECT /* ; /* ; */ ; */ 1|2|"},
        {"SELECT $$;$$, $a$ $$;$a$; 2", "SELECT $$;$$, $a$ $$;$a$|2|"},
        {"SELECT $é$;$é$; 2", "SELECT $é$;$é$|2|"},
        {"SELECT $1; SELECT a$b$; 2", "SELECT $1|SELECT a$b$|2|"},
        {"CREATE RULE r AS (a; b); 2", "CREATE RULE r AS (a; b)|2|"},
        {"SELECT 'never closed; 2", "SELECT 'never closed; 2|"},
        {"1; /* never closed; 2", "1|/* never closed; 2|"},
        {"SELECT v$nodes; 2", "SELECT v$nodes|2|"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        check(cases[i].text, cases[i].want);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(split__semicolons__end_only_statements),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
