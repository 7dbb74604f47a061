/* similar.c: SIMILAR TO: its patterns become regular expressions.
 * SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "base/errors.h"
#include "sql/func/implement.h"
#include "sql/func/text/regex.h"
#include "sql/func/text/text_func.h"
#include "sql/types/utf8.h"

/* Two escaped double quotes cut a pattern into three parts; the second is what substring()
 * gives. */
#define PARTS_MAX 3

struct similar_parts {
    unsigned count;
    const char *texts[PARTS_MAX];
};

struct bracket_state {
    unsigned depth;
    unsigned place; /* 0: at the start, 1: behind ^, 2: further on, where ] closes */
};

static void
append_character(uint8_t c, struct bracket_state *in, struct buf *out)
{
    if (in->depth == 0 && (c == '%' || c == '_' || c == '(')) {
        buf_append_text(out, c == '%' ? ".*" : c == '_' ? "." : "(?:");
        return;
    }
    buf_append_text(out,
                    c == '\\' || (in->depth == 0 && memchr(".^$", c, 3) != NULL) ? "\\" : "");
    buf_u8(out, c);
    bool closes = in->depth > 0 && c == ']' && in->place == 2;
    in->place = in->depth == 0 ? 0 : c == '^' && in->place == 0 ? 1 : 2;
    in->depth = in->depth + (c == '[') - closes;
}

static enum status
translate(struct func_call *call, struct slice pattern, struct slice escape,
          struct similar_parts *out)
{
    TRY(func__check_escape(call, escape));
    TRY(func__check_room(call, call->arena, pattern.size * 6));
    struct buf text = BUF_EMPTY;
    struct bracket_state in = {0};
    bool escaped = false;
    *out = (struct similar_parts){0, {"", "", ""}};
    for (size_t at = 0; at < pattern.size && out->count < PARTS_MAX; at++) {
        uint8_t c = pattern.data[at];
        bool was_escaped = escaped;
        escaped =
            !escaped && escape.size > 0 &&
            slice_equal(slice_make(pattern.data + at, MIN(escape.size, pattern.size - at)),
                        escape);
        if (escaped) {
            at += escape.size - 1;
        } else if (!was_escaped) {
            append_character(c, &in, &text);
        } else if (c == '"' && in.depth == 0) {
            out->texts[out->count++] = arena_strndup(call->arena, text.data, text.size);
            buf_clear(&text);
        } else {
            buf_u8(&text, '\\');
            buf_u8(&text, c);
            in.place = 2;
        }
    }
    const char *last = arena_strndup(call->arena, text.data, text.size);
    buf_deinit(&text);
    if (out->count == PARTS_MAX) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_USE_OF_ESCAPE_CHARACTER,
                         "SQL regular expression may not contain more than two "
                         "escape-double-quote separators");
    }
    out->texts[out->count++] = last;
    return STATUS_OK;
}

DEFINE_ROWS(similar_to_escape, call->arg_count)
{
    struct similar_parts parts;
    TRY(translate(call, v[0].bytes, call->arg_count > 1 ? v[1].bytes : slice_from_text("\\"),
                  &parts));
    out->bytes = slice_from_text(arena_printf(
        call->arena, "^(?:%s%s%s%s%s)$", parts.texts[0], parts.count > 1 ? "){1,1}?(" : "",
        parts.texts[1], parts.count > 2 ? "){1,1}(?:" : "", parts.texts[2]));
    return STATUS_OK;
}

/* The first or the last place that cuts the text into a match of each pattern; SIZE_MAX: none.
 * `states` keep the two compiled patterns. */
static enum status
find_cut(struct func_call *call, void **states, struct slice text,
         const char *const patterns[2], bool first, size_t *cut_out)
{
    struct regex *sides[2];
    const struct regex_options options = {0};
    for (unsigned i = 0; i < 2; i++) {
        struct func_call own = *call;
        own.state = states[i];
        TRY(regex__get(&own,
                       slice_from_text(arena_printf(call->arena, "^(?:%s)$", patterns[i])),
                       &options, &sides[i]));
        states[i] = own.state;
    }
    bool found = false;
    for (size_t i = 0; i <= text.size && !found; i++) {
        size_t cut = *cut_out = first ? i : text.size - i;
        if (cut == text.size || (text.data[cut] & 0xc0) != 0x80) {
            TRY(regex__search(call, sides[0], slice_make(text.data, cut), 0, false, &found));
        }
        if (found) {
            TRY(regex__search(call, sides[1], slice_make(text.data + cut, text.size - cut), 0,
                              false, &found));
        }
        TRY(func__row_done(call, ROW_STEPS + text.size));
    }
    *cut_out = found ? *cut_out : SIZE_MAX;
    return STATUS_OK;
}

/* The first part takes as little as it can, then the second as much as it can. */
DEFINE_ROWS(similar_substring, 3)
{
    struct similar_parts parts;
    size_t begin;
    TRY(translate(call, v[1].bytes, v[2].bytes, &parts));
    void **states = call->state =
        call->state != NULL ? call->state : arena_array(call->state_arena, void *, 4);
    const char *const rest[] = {parts.texts[parts.count > 1], parts.texts[2]};
    const char *const whole[] = {parts.count > 1 ? parts.texts[0] : "",
                                 arena_printf(call->arena, "(?:%s)(?:%s)", rest[0], rest[1])};
    TRY(find_cut(call, states, v[0].bytes, whole, true, &begin));
    out->is_null = begin == SIZE_MAX;
    if (!out->is_null) {
        out->bytes = slice_make(v[0].bytes.data + begin, v[0].bytes.size - begin);
        TRY(find_cut(call, states + 2, out->bytes, rest, false, &out->bytes.size));
        out->is_null = out->bytes.size == SIZE_MAX;
    }
    return STATUS_OK;
}
