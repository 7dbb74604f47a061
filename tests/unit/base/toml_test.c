/* toml_test.c: base/toml.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/toml.h"
#include "tests/lib/unit.h"

static enum status
parse(const char *text, struct arena *arena, struct toml_document *document, struct diag *diag)
{
    diag_clear(diag);
    return toml_parse(slice_from_text(text), arena, document, diag);
}

/* The kinds of value are read as written, with their table and line. */
static void
toml_parse__every_kind__reads_value_and_line(void **state)
{
    UNUSED(state);
    struct arena arena;
    struct toml_document document;
    struct diag diag;
    arena_init(&arena);
    assert_int_equal(
        parse("\xef\xbb\xbf# head\n[a]\nx = \"q\\\"t\" # why\ny = 26_2\nz=true\n[b.c]\n"
              "l = [\"m\",\n \"n\", ]\r\n",
              &arena, &document, &diag),
        STATUS_OK);
    assert_int_equal(document.count, 4);
    assert_string_equal(document.values[0].string, "q\"t");
    assert_int_equal(document.values[1].integer, 262);
    assert_int_equal(document.values[2].kind, TOML_BOOLEAN);
    assert_string_equal(document.values[3].section, "b.c");
    assert_int_equal(document.values[3].line, 7);
    assert_string_equal(document.values[3].strings[1], "n");
    arena_deinit(&arena);
}

static void
toml_parse__quotes_escapes_and_dots__reads_as_toml_does(void **state)
{
    UNUSED(state);
    struct arena arena;
    struct toml_document document;
    struct diag diag;
    arena_init(&arena);
    assert_int_equal(parse("a.x = 'c:\\n\t\"'\n[b]\nc . y = ['', \"\\u0041\\u00e9\\u20AC"
                           "\\U0001F600\"]\nz = 012",
                           &arena, &document, &diag),
                     STATUS_OK);
    assert_string_equal(document.values[0].section, "a");
    assert_string_equal(document.values[0].key, "x");
    assert_string_equal(document.values[0].string, "c:\\n\t\"");
    assert_string_equal(document.values[1].section, "b.c");
    assert_string_equal(document.values[1].strings[0], "");
    assert_string_equal(document.values[1].strings[1], "Aé€😀");
    assert_string_equal(document.values[2].section, "b");
    assert_int_equal(document.values[2].integer, 12); /* release 0.6.0 took the zero */
    arena_deinit(&arena);
}

static void
toml_parse__other_spellings__same_keys_and_values(void **state)
{
    UNUSED(state);
    static const struct spelling {
        const char *text, *section, *key, *string;
        int64_t integer;
    } cases[] = {
        {"[ 'a' . \"b\" ]\n\"\\u0078\" = 0xf_E", "a.b", "x", NULL, 254},
        {"[a]\ny = 1\n[b]\n[a]\nx = 2", "a", "x", NULL, 2},
        {"['a.b']\n'' = 0o17", "\"a.b\"", "", NULL, 15},
        {"a = { y = 1, b = {c.x = 0b101} }", "a.b.c", "x", NULL, 5},
        {"[a]\nb = {y = 1}\nx = -9223372036854775808", "a", "x", NULL, INT64_MIN},
        {"x = \"\"\"\r\na\r\nb \\ \n\n c\\t\"\"\"\"\"", "", "x", "a\nb c\t\"\"", 0},
        {"x = '''\n'a'\\\n# b'''", "", "x", "'a'\\\n# b", 0},
        {"x = \"\"\"\"\"\"", "", "x", "", 0},
    };
    struct arena arena;
    struct toml_document document;
    struct diag diag;
    arena_init(&arena);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        assert_int_equal(parse(cases[i].text, &arena, &document, &diag), STATUS_OK);
        const struct toml_value *last = &document.values[document.count - 1];
        assert_string_equal(last->section, cases[i].section);
        assert_string_equal(last->key, cases[i].key);
        assert_int_equal(last->integer, cases[i].integer);
        if (cases[i].string != NULL) {
            assert_string_equal(last->string, cases[i].string);
        }
    }
    arena_deinit(&arena);
}

/* What is not understood is refused, and the message names the line. */
static void
toml_parse__bad_line__refused_with_its_line(void **state)
{
    UNUSED(state);
    static const struct bad_case {
        const char *text, *message;
    } cases[] = {
        {"x 1", "line 1: '=' is expected after the key"},
        {"\nx = \"a", "line 2: a string is not closed on its line"},
        {"x = 'a", "line 1: a string is not closed on its line"},
        {"x = \"\\u12", "line 1: \\u takes 4 hexadecimal digits, and \\U takes 8"},
        {"x = \"\\ud800\"", "line 1: an escape in a string stands for no character"},
        {"x = \"\\u0000\"", "line 1: an escape in a string stands for no character"},
        {"a.x = 1\n[a]\nx = 2", "line 3: key \"x\" is set twice, first on line 1"},
        {"a. = 1", "line 1: a name of letters, digits, _ and - is expected"},
        {"x = 1\nx = 2", "line 2: key \"x\" is set twice, first on line 1"},
        {"[a]\nx = 1\n[a]\nx = 2", "line 4: key \"x\" is set twice, first on line 2"},
        {"x = 1\r\rx = 2\r", "line 3: key \"x\" is set twice, first on line 1"},
        {"# a\rb\r\nx 1", "line 2: '=' is expected after the key"},
        {"x = 1 y = 2", "line 1: the line should end here"},
        {"x = 99999999999999999999", "line 1: integer out of range"},
        {"x = none", "line 1: a string, integer, boolean or array of strings is expected"},
        {"x = 127.0.0.1", "line 1: the line should end here"},
        {"x = {}", "line 1: an empty inline table sets no key"},
        {"x = {y = 1\n}", "line 1: ',' or '}' is expected on an inline table's line"},
        {"x = 1\n'x' = 2", "line 2: key \"x\" is set twice, first on line 1"},
        {"x = 1_0.5", "line 1: no key takes a floating-point number"},
        {"x = 1e3", "line 1: no key takes a floating-point number"},
        {"x = -inf", "line 1: no key takes a floating-point number"},
        {"x = 1979-05-27T07:32:00Z", "line 1: no key takes a date or a time"},
        {"x = 07:32:00", "line 1: no key takes a date or a time"},
        {"x\u00a0= 1", "line 1: '=' is expected after the key; the character here is not "
                       "ASCII, like a no-break space"},
        {"[[x]]", "line 1: no key takes an array of tables"},
        {"\nx = '''a\n\n", "line 2: a multi-line string is not closed"},
        {"x = \"\"\"a\\\n\nb\n\"\"\"\ny", "line 5: '=' is expected after the key"},
        {"x = 'a\1'", "line 1: a string has a control character"},
        {"\xff\xfex", "line 1: the text is in UTF-16 or UTF-32: save it as UTF-8"},
        {"x = [1]", "line 1: an array may hold strings only"},
        {"[a", "line 1: ']' is expected after the table's name"},
    };
    struct arena arena;
    struct toml_document document;
    struct diag diag;
    arena_init(&arena);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        assert_int_equal(parse(cases[i].text, &arena, &document, &diag), STATUS_INVALID);
        assert_string_equal(diag.message, cases[i].message);
    }
    arena_deinit(&arena);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(toml_parse__every_kind__reads_value_and_line),
        cmocka_unit_test(toml_parse__quotes_escapes_and_dots__reads_as_toml_does),
        cmocka_unit_test(toml_parse__other_spellings__same_keys_and_values),
        cmocka_unit_test(toml_parse__bad_line__refused_with_its_line),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
