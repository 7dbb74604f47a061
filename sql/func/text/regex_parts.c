/* regex_parts.c: regexp_match, regexp_split and others that go from match to match.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/implement.h"
#include "sql/func/key_basis.h"
#include "sql/func/set_func.h"
#include "sql/func/text/regex.h"
#include "sql/types/array.h"
#include "sql/types/utf8.h"

/* A walk over the matches of a text. */
struct walk {
    struct func_call *call;
    struct regex *regex;
    struct slice text;
    size_t at;        /* where the next match may begin */
    bool with_groups; /* they are wanted */
    bool global;      /* the flags said g */
    bool ended;
};

/* What the arguments of a call say; those that it lacks have their defaults. */
struct search {
    const char *name; /* of a function that refuses g, else NULL */
    struct slice text, pattern, flags;
    int32_t start; /* the first character counts 1 */
    bool with_groups;
};

enum status
regex__bad_parameter(struct func_call *call, const char *parameter, int32_t value)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "invalid value for parameter \"%s\": %d", parameter, value);
}

static enum status
begin(struct func_call *call, const struct search *search, struct walk *walk)
{
    struct regex_options options;
    *walk = (struct walk){.call = call, .text = search->text};
    TRY(regex__flags(call, search->flags, &options, &walk->global));
    if (walk->global && search->name != NULL) {
        (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                        "%s does not support the \"global\" option", search->name);
        if (strcmp(search->name, "regexp_match()") == 0) {
            diag_hint(call->diag, "Use the regexp_matches function instead.");
        }
        return STATUS_INVALID;
    }
    TRY(regex__get(call, search->pattern, &options, &walk->regex));
    walk->with_groups = search->with_groups && regex__group_count(walk->regex) > 0;
    size_t skipped = (size_t)MAX(search->start, 1) - 1;
    walk->ended = skipped > 0 && skipped > utf8_length(search->text);
    walk->at = walk->ended ? 0 : utf8_offset(search->text, skipped);
    return STATUS_OK;
}

/* false: there is no further match. After an empty one the next begins a character later. */
static enum status
next(struct walk *walk, struct match_place *match, bool *found)
{
    *found = false;
    if (walk->ended) {
        return STATUS_OK;
    }
    TRY(regex__search(walk->call, walk->regex, walk->text, walk->at, walk->with_groups, found));
    if (!*found) {
        walk->ended = true;
        return STATUS_OK;
    }
    (void)regex__group(walk->regex, 0, match);
    walk->at = match->end;
    if (match->begin == match->end) {
        walk->ended = match->end >= walk->text.size;
        walk->at += walk->ended ? 0 : utf8_size(walk->text.data[match->end]);
    }
    return func__row_done(walk->call, ROW_STEPS);
}

static struct slice
part(const struct walk *walk, struct match_place span)
{
    return slice_make(walk->text.data + span.begin, span.end - span.begin);
}

/* ---- a match as an array: its groups, or all of it ---- */

static struct slice
match_array(const struct walk *walk, struct arena *arena)
{
    struct array_builder builder;
    unsigned groups = walk->with_groups ? regex__group_count(walk->regex) : 0;
    array_begin(&builder, TYPE_TEXT);
    for (unsigned group = groups > 0; group <= groups; group++) {
        struct match_place span;
        struct value value = {.is_null = !regex__group(walk->regex, group, &span)};
        value.bytes = part(walk, span);
        array_add(&builder, &value);
    }
    return array_finish(&builder, arena);
}

static enum status
first_match(struct func_call *call, const struct search *search, struct value *out)
{
    struct walk walk;
    struct match_place match;
    bool found;
    TRY(begin(call, search, &walk));
    TRY(next(&walk, &match, &found));
    out->is_null = !found;
    if (found) {
        out->bytes = match_array(&walk, call->arena);
    }
    return STATUS_OK;
}
DEFINE_ROWS(regexp_match, 2)
{
    const struct search search = {
        .text = v[0].bytes, .pattern = v[1].bytes, .with_groups = true};
    return first_match(call, &search, out);
}
DEFINE_ROWS(regexp_match_flags, 3)
{
    const struct search search = {.name = "regexp_match()",
                                  .text = v[0].bytes,
                                  .pattern = v[1].bytes,
                                  .flags = v[2].bytes,
                                  .with_groups = true};
    return first_match(call, &search, out);
}

/* ---- what lies between the matches ---- */

/* Empty matches at the ends, or right after another one, part nothing. */
static enum status
split(struct func_call *call, const struct search *search, struct arena *arena,
      struct slice *out)
{
    struct walk walk;
    struct array_builder builder;
    size_t last = 0;
    TRY(begin(call, search, &walk));
    array_begin(&builder, TYPE_TEXT);
    enum status status = STATUS_OK;
    for (bool found = true; found && status == STATUS_OK;) {
        struct match_place match;
        status = next(&walk, &match, &found);
        if (status == STATUS_OK && found && match.begin < walk.text.size && match.end > last) {
            struct value value = {.bytes =
                                      part(&walk, (struct match_place){last, match.begin})};
            array_add(&builder, &value);
            last = match.end;
        }
    }
    struct value rest = {.bytes = part(&walk, (struct match_place){last, walk.text.size})};
    array_add(&builder, &rest);
    if (status == STATUS_OK) {
        *out = array_finish(&builder, arena);
    } else {
        array_abandon(&builder);
    }
    return status;
}
DEFINE_ROWS(regexp_split_to_array, call->arg_count)
{
    const struct search search = {.name = "regexp_split_to_array()",
                                  .text = v[0].bytes,
                                  .pattern = v[1].bytes,
                                  .flags =
                                      call->arg_count > 2 ? v[2].bytes : slice_make(NULL, 0)};
    return split(call, &search, call->arena, &out->bytes);
}

/* ---- counting, and the match of a number ---- */

DEFINE_ROWS(regexp_count, call->arg_count)
{
    const struct search search = {.name = "regexp_count()",
                                  .text = v[0].bytes,
                                  .pattern = v[1].bytes,
                                  .start = call->arg_count > 2 ? v[2].i32 : 1,
                                  .flags =
                                      call->arg_count > 3 ? v[3].bytes : slice_make(NULL, 0)};
    struct walk walk;
    struct match_place match;
    if (search.start < 1) {
        return regex__bad_parameter(call, "start", search.start);
    }
    out->i32 = 0;
    TRY(begin(call, &search, &walk));
    for (bool found = true; found; out->i32 += found) {
        TRY(next(&walk, &match, &found));
    }
    return STATUS_OK;
}

DEFINE_ROWS(regexp_like, call->arg_count)
{
    const struct search search = {.name = "regexp_like()",
                                  .text = v[0].bytes,
                                  .pattern = v[1].bytes,
                                  .flags =
                                      call->arg_count > 2 ? v[2].bytes : slice_make(NULL, 0)};
    struct walk walk;
    struct match_place match;
    bool found;
    TRY(begin(call, &search, &walk));
    TRY(next(&walk, &match, &found));
    out->b = found;
    return STATUS_OK;
}

/* The `nth` match, or the group of it that is asked for. */
static enum status
find_nth(struct func_call *call, struct search *search, int32_t nth, int32_t group,
         struct match_place *out, bool *found)
{
    struct walk walk;
    if (search->start < 1) {
        return regex__bad_parameter(call, "start", search->start);
    }
    if (nth < 1) {
        return regex__bad_parameter(call, "n", nth);
    }
    if (group < 0) {
        return regex__bad_parameter(call, "subexpr", group);
    }
    search->with_groups = group > 0;
    TRY(begin(call, search, &walk));
    if (group == 1 && regex__group_count(walk.regex) == 0 &&
        func_follows_release(call, OWN_MATCHER_SINCE)) {
        group = 0; /* without parentheses, the whole match counts as the first group */
    }
    *found = true;
    for (int32_t i = 0; i < nth && *found; i++) {
        TRY(next(&walk, out, found));
    }
    *found = *found && (group == 0 || ((unsigned)group <= regex__group_count(walk.regex) &&
                                       regex__group(walk.regex, (unsigned)group, out)));
    return STATUS_OK;
}

DEFINE_ROWS(regexp_substr, call->arg_count)
{
    unsigned given = call->arg_count;
    struct search search = {.name = "regexp_substr()",
                            .text = v[0].bytes,
                            .pattern = v[1].bytes,
                            .start = given > 2 ? v[2].i32 : 1,
                            .flags = given > 4 ? v[4].bytes : slice_make(NULL, 0)};
    struct match_place span;
    bool found;
    TRY(find_nth(call, &search, given > 3 ? v[3].i32 : 1, given > 5 ? v[5].i32 : 0, &span,
                 &found));
    out->is_null = !found;
    if (found) {
        out->bytes = slice_make(v[0].bytes.data + span.begin, span.end - span.begin);
    }
    return STATUS_OK;
}

/* The place of its first character, or of the one behind it; 0: there is no such match. */
DEFINE_ROWS(regexp_instr, call->arg_count)
{
    unsigned given = call->arg_count;
    int32_t behind = given > 4 ? v[4].i32 : 0;
    struct search search = {.name = "regexp_instr()",
                            .text = v[0].bytes,
                            .pattern = v[1].bytes,
                            .start = given > 2 ? v[2].i32 : 1,
                            .flags = given > 5 ? v[5].bytes : slice_make(NULL, 0)};
    struct match_place span;
    bool found;
    if (behind != 0 && behind != 1) {
        return regex__bad_parameter(call, "endoption", behind);
    }
    TRY(find_nth(call, &search, given > 3 ? v[3].i32 : 1, given > 6 ? v[6].i32 : 0, &span,
                 &found));
    size_t before = !found ? 0 : behind == 1 ? span.end : span.begin;
    out->i32 = found ? (int32_t)utf8_length(slice_make(v[0].bytes.data, before)) + 1 : 0;
    return STATUS_OK;
}

/* ---- as rows ---- */

enum status
regexp_matches(SET_PARAMETERS)
{
    struct walk *walk = call->state;
    if (walk == NULL) {
        const struct search search = {.text = call->args[0].bytes,
                                      .pattern = call->args[1].bytes,
                                      .flags = call->call.arg_count > 2 ? call->args[2].bytes
                                                                        : slice_make(NULL, 0),
                                      .with_groups = true};
        walk = arena_new(call->call.state_arena, struct walk);
        TRY(begin(&call->call, &search, walk));
        call->state = walk;
    }
    unsigned count = 0;
    for (bool found = true; found && count < BATCH_ROWS_MAX;) {
        struct match_place match;
        TRY(next(walk, &match, &found));
        if (found) {
            ((struct slice *)result->data)[count++] = match_array(walk, call->call.arena);
            walk->ended |= !walk->global;
        }
    }
    *count_out = count;
    return STATUS_OK;
}

enum status
regexp_split_to_table(SET_PARAMETERS)
{
    if (call->state == NULL) {
        const struct search search = {.name = "regexp_split_to_table()",
                                      .text = call->args[0].bytes,
                                      .pattern = call->args[1].bytes,
                                      .flags = call->call.arg_count > 2 ? call->args[2].bytes
                                                                        : slice_make(NULL, 0)};
        struct slice parts;
        TRY(split(&call->call, &search, call->call.state_arena, &parts));
        set__start_elements(call, TYPE_TEXT_ARRAY, parts);
    }
    return set__next_elements(call, result, count_out);
}
