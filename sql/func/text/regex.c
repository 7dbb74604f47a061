/* regex.c: ~ ~* !~ !~*, regexp_replace and friends. A compiled constant pattern is kept in
 * call->state.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/text/regex.h"
#include "base/errors.h"
#include "sql/func/implement.h"
#include "sql/func/key_basis.h"
#include "sql/func/text/ascii_calls.h"
#include "sql/func/text/regex_pcre2.h"
#include "sql/types/utf8.h"

struct regex {
    struct slice source;
    struct regex_options options;
    struct pattern *pattern;
    struct pcre2_regex *pcre2; /* in its place, for a key program of release 0.6.0 */
};

static bool
same_options(const struct regex_options *a, const struct regex_options *b)
{
    return a->syntax == b->syntax && a->caseless == b->caseless && a->literal == b->literal &&
           a->extended == b->extended && a->multiline == b->multiline &&
           a->dot_excludes_newline == b->dot_excludes_newline;
}

/* The pattern compiled, from the last call if it was the same. */
enum status
regex__get(struct func_call *call, struct slice pattern, const struct regex_options *options,
           struct regex **out)
{
    struct regex *regex = call->state;
    *out = regex;
    if (regex != NULL && same_options(&regex->options, options) &&
        slice_equal(regex->source, pattern)) {
        return STATUS_OK;
    }
    /* a pattern of each row's own would fill the statement's memory: it goes to the batch's */
    bool keep = regex == NULL && call->state_arena != NULL;
    struct arena *arena = keep ? call->state_arena : call->arena;
    regex = arena_new(arena, struct regex);
    regex->source = arena_copy(arena, pattern);
    regex->options = *options;
    struct regex_options collated = *options;
    collated.ascii_only = func_knows_ascii_only(call);
    TRY(func_follows_release(call, OWN_MATCHER_SINCE)
            ? pattern_compile(arena, regex->source, collated, &regex->pattern, call->diag)
            : regex_pcre2__compile(call, arena, regex->source, options, &regex->pcre2));
    if (keep) {
        call->state = regex;
    }
    *out = regex;
    return STATUS_OK;
}

enum status
regex__search(struct func_call *call, struct regex *regex, struct slice text, size_t from,
              bool with_groups, bool *found)
{
    return regex->pcre2 != NULL
               ? regex_pcre2__search(call, regex->pcre2, text, from, with_groups, found)
               : pattern_search(regex->pattern, text, from,
                                with_groups ? MATCH_GROUPS : MATCH_PLACE, found, call->diag);
}

unsigned
regex__group_count(const struct regex *regex)
{
    return regex->pcre2 != NULL ? regex_pcre2__group_count(regex->pcre2)
                                : pattern_group_count(regex->pattern);
}

bool
regex__group(const struct regex *regex, unsigned group, struct match_place *out)
{
    return regex->pcre2 != NULL ? regex_pcre2__group(regex->pcre2, group, out)
                                : pattern_group(regex->pattern, group, out);
}

/* Is there a match? */
static enum status
run_match(struct func_call *call, struct regex *regex, struct slice text, bool *found)
{
    return regex->pcre2 != NULL
               ? regex_pcre2__exists(call, regex->pcre2, text, found)
               : pattern_search(regex->pattern, text, 0, MATCH_EXISTS, found, call->diag);
}

static enum status
run_regex(FUNC_PARAMETERS, bool caseless, bool wanted)
{
    uint8_t *r = result->data;
    struct regex *regex = NULL;
    struct regex_options options = {.caseless = caseless};
    EACH_ROW(i)
    {
        bool found = false;
        if (regex == NULL || !args[1].is_constant) {
            TRY(regex__get(call, VECTOR_AT(&args[1], struct slice, i), &options, &regex));
        }
        TRY(run_match(call, regex, VECTOR_AT(&args[0], struct slice, i), &found));
        TRY(func__row_done(call, ROW_STEPS));
        r[i] = found == wanted;
    }
    return STATUS_OK;
}
enum status
text_regex(FUNC_PARAMETERS)
{
    return run_regex(call, args, count, result, false, true);
}
enum status
text_not_regex(FUNC_PARAMETERS)
{
    return run_regex(call, args, count, result, false, false);
}
enum status
text_iregex(FUNC_PARAMETERS)
{
    return run_regex(call, args, count, result, true, true);
}
enum status
text_not_iregex(FUNC_PARAMETERS)
{
    return run_regex(call, args, count, result, true, false);
}

/* ---- regexp_replace, substring(text from pattern) ---- */

/* As in PostgreSQL, the flag e gives a basic expression. Only (?e) gives an extended one. */
enum status
regex__flags(struct func_call *call, struct slice flags, struct regex_options *options,
             bool *global)
{
    *options = (struct regex_options){0};
    *global = false;
    for (size_t i = 0; i < flags.size; i++) {
        if (flags.data[i] == 'g') {
            *global = true;
        } else if (!pattern_option(options, flags.data[i] == 'e' ? 'b' : flags.data[i])) {
            return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "invalid regular expression option: \"%.*s\"",
                             (int)utf8_size(flags.data[i]), (const char *)flags.data + i);
        }
    }
    return STATUS_OK;
}

/* \1..\9 and \& of the replacement are parts of the match; \\ is a backslash. */
static enum status
append_replacement(struct func_call *call, const struct regex *regex, struct slice text,
                   struct slice replacement, struct buf *out)
{
    for (size_t i = 0; i < replacement.size; i++) {
        uint8_t c = replacement.data[i];
        if (c != '\\' || i + 1 == replacement.size) {
            buf_append(out, &c, 1);
            continue;
        }
        uint8_t next = replacement.data[++i];
        uint32_t group = next == '&' ? 0 : (uint32_t)(next - '0');
        if (next == '&' || (next >= '1' && next <= '9')) {
            struct match_place place;
            if (regex__group(regex, group, &place)) {
                buf_append(out, text.data + place.begin, place.end - place.begin);
                TRY(func__check_room(call, call->arena, out->size));
            }
        } else if (next == '\\') {
            buf_append(out, "\\", 1);
        } else {
            buf_append(out, "\\", 1);
            buf_append(out, &next, 1);
        }
    }
    return func__check_room(call, call->arena, out->size);
}

/* \1 to \9: not \& nor \\. */
static bool
names_groups(struct slice replacement)
{
    for (size_t i = 0; i + 1 < replacement.size; i++) {
        if (replacement.data[i] == '\\' && (uint8_t)(replacement.data[++i] - '1') < 9) {
            return true;
        }
    }
    return false;
}

/* `v`: text, pattern, replacement. The first `skipped` characters stay. Match number `wanted`
 * is replaced; 0: all; -1: as the flags say. */
static enum status
replace(struct func_call *call, const struct value *v, struct slice flags, size_t skipped,
        int32_t wanted, struct value *out)
{
    struct slice text = v[0].bytes, pattern = v[1].bytes, replacement = v[2].bytes;
    struct regex_options options;
    bool global = false, found = false;
    struct regex *regex = NULL;
    TRY(regex__flags(call, flags, &options, &global));
    TRY(regex__get(call, pattern, &options, &regex));
    struct buf built = BUF_EMPTY;
    bool with_groups = names_groups(replacement);
    size_t at = utf8_offset(text, skipped);
    enum status status = STATUS_OK;
    bool is_inside = skipped == 0 || skipped <= utf8_length(text);
    wanted = wanted < 0 ? !global : wanted;
    buf_append(&built, text.data, at);
    for (int64_t no = 1; is_inside && at <= text.size; no++) {
        status = regex__search(call, regex, text, at, with_groups, &found);
        if (status != STATUS_OK || !found) {
            break;
        }
        struct match_place match;
        (void)regex__group(regex, 0, &match);
        size_t begin = match.begin, end = match.end;
        buf_append(&built, text.data + at, (no < wanted ? end : begin) - at);
        status = no < wanted ? func__row_done(call, ROW_STEPS)
                             : append_replacement(call, regex, text, replacement, &built);
        if (status != STATUS_OK) {
            break;
        }
        at = end;
        if (end == begin && at < text.size) { /* empty: step over one character */
            size_t size = utf8_size(text.data[at]);
            buf_append(&built, text.data + at, size);
            at += size;
        } else if (end == begin) {
            break;
        }
        if (no == wanted) {
            break;
        }
    }
    if (at < text.size) {
        buf_append(&built, text.data + at, text.size - at);
    }
    out->bytes = arena_copy(call->arena, buf_slice(&built));
    buf_deinit(&built);
    return status;
}
DEFINE_ROWS(regexp_replace, 3)
{
    return replace(call, v, slice_make(NULL, 0), 0, -1, out);
}
DEFINE_ROWS(regexp_replace_flags, 4)
{
    return replace(call, v, v[3].bytes, 0, -1, out);
}

DEFINE_ROWS(regexp_replace_from, call->arg_count)
{
    int32_t start = v[3].i32, wanted = call->arg_count > 4 ? v[4].i32 : 1;
    if (start < 1 || wanted < 0) {
        return regex__bad_parameter(call, start < 1 ? "start" : "n",
                                    start < 1 ? start : wanted);
    }
    return replace(call, v, call->arg_count > 5 ? v[5].bytes : slice_make(NULL, 0),
                   (size_t)start - 1, wanted, out);
}
/* The first parenthesised part if there is one, else the whole match. */
DEFINE_ROWS(regexp_substring, 2)
{
    struct regex *regex = NULL;
    bool found = false;
    struct regex_options options = {0};
    TRY(regex__get(call, v[1].bytes, &options, &regex));
    bool has_groups = regex__group_count(regex) > 0;
    struct match_place place;
    TRY(regex__search(call, regex, v[0].bytes, 0, has_groups, &found));
    out->is_null = !found || !regex__group(regex, has_groups ? 1 : 0, &place);
    if (!out->is_null) {
        out->bytes = slice_make(v[0].bytes.data + place.begin, place.end - place.begin);
    }
    return STATUS_OK;
}
