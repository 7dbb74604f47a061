/* regex_fuzz.c: a pattern and a text. All three kinds of search agree, and groups lie in the
 * text between whole characters.
 *
 * Input: a letter of the options, the pattern, a zero byte, the text.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/regex/pattern.h"
#include "sql/types/utf8.h"
#include "tests/fuzz/decoder.h"

#define TEXT_BYTES_MAX 24U /* back references may take exponential time */

void
fuzz_seeds(struct buf *seeds_out)
{
    static const char *const cases[][2] = {
        {"c(a|ab)(c|bcd)?(d*?)(x{2,3}|y{0,2})+$", "zabcddxxy"},
        {"i^([[:alpha:]_\xc3\xa4-\xc3\xbc]+)\\s*[^\\d[.-.][=a=]]\\1", "\xc3\x84"
                                                                      "b =\xc3\xa4"
                                                                      "B"},
        {"n(?<=a)(?!b)(?:.(?=\\w)|(?<!\\n)\\y)*\\M\\Z", "ac\nde"},
        {"x (\\x41|\\u00e4|\\101|\\cA) # why\n (?#no) \\m", "A\xc3\xa4"},
        {"b\\(a*\\)\\{1,2\\}\\<b\\1\\>", "aa baa"},
        {"e((a)|(b*))*[[:<:]]c{,}", "abb c"},
        {"c(?ix)((a+?)|(b))\\2{1,3}(()|c)*?", "aaAbc"},
        {"c***=a.(b", "a.(b"}};
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        buf_varint(seeds_out, strlen(cases[i][0]) + 1 + strlen(cases[i][1]));
        buf_append(seeds_out, cases[i][0], strlen(cases[i][0]) + 1);
        buf_append_text(seeds_out, cases[i][1]);
    }
}

static bool
is_boundary(struct slice text, size_t at)
{
    return at == text.size || (at < text.size && (text.data[at] & 0xc0) != 0x80);
}

static void
search(struct pattern *pattern, struct slice text, size_t from)
{
    struct match_place whole = {0}, place = {0};
    bool found[MATCH_GROUPS + 1] = {false};
    for (enum match_detail detail = MATCH_EXISTS; detail <= MATCH_GROUPS; detail++) {
        struct diag diag = {0};
        if (!fuzz_accepts(pattern_search(pattern, text, from, detail, &found[detail], &diag),
                          &diag)) {
            return;
        }
        ASSERT(found[detail] == found[MATCH_EXISTS]);
        ASSERT(detail != MATCH_PLACE || !found[detail] || pattern_group(pattern, 0, &whole));
    }
    for (unsigned i = 0; found[MATCH_GROUPS] && i <= pattern_group_count(pattern); i++) {
        if (pattern_group(pattern, i, &place)) {
            ASSERT(from <= whole.begin && whole.begin <= place.begin);
            ASSERT(place.begin <= place.end && place.end <= whole.end);
            ASSERT(is_boundary(text, place.begin) && is_boundary(text, place.end));
        }
    }
}

bool
fuzz_decode(struct slice input)
{
    struct arena arena;
    struct diag diag = {0};
    struct regex_options options = {0};
    struct pattern *pattern = NULL;
    struct reader in = reader_make(input);
    (void)pattern_option(&options, read_u8(&in));
    struct slice source =
        read_slice(&in, utf8_valid_prefix(slice_make(in.next, reader_left(&in))));
    (void)read_u8(&in);
    struct slice text = read_slice(&in, MIN(reader_left(&in), (size_t)TEXT_BYTES_MAX));
    text.size = utf8_valid_prefix(text);
    arena_init(&arena);
    bool is_accepted =
        fuzz_accepts(pattern_compile(&arena, source, options, &pattern, &diag), &diag);
    if (is_accepted) {
        search(pattern, text, 0);
        search(pattern, text, utf8_offset(text, 2));
    }
    arena_deinit(&arena);
    return is_accepted;
}
