/* number_format.c: see number_format.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "base/errors.h"
#include "sql/func/math/number_format.h"
#include "sql/types/utf8.h"

/* A word is written in capitals or in small letters, not in both. */
static bool
takes(struct slice text, size_t at, const char *word)
{
    size_t size = strlen(word);
    if (size > text.size - at) {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        if (text.data[at + i] != (word[i] | (text.data[at] & 0x20))) {
            return false;
        }
    }
    return true;
}

static enum status
add_node(struct func_call *call, struct number_format *format, const struct number_node *node)
{
    if (format->count == NODES_MAX) {
        return diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "number format has more than %d parts", NODES_MAX);
    }
    format->nodes[format->count++] = *node;
    return STATUS_OK;
}

static void
count_digit(struct number_format *format, bool zero)
{
    if (zero && !format->point && format->first_zero < 0) {
        format->first_zero = format->whole - format->shift;
    }
    format->decimals += format->point;
    format->whole += !format->point;
    format->shift += format->shifts && !zero;
    if (zero) {
        format->zeros_end = format->whole - format->shift + format->decimals;
    }
}

static enum status
bad_format(struct func_call *call, const char *message)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "%s", message);
}

/* PR, S */
static enum status
take_sign_style(struct func_call *call, struct slice text, size_t *at,
                struct number_format *format)
{
    bool others = format->has_minus || format->has_plus;
    bool bracket = takes(text, *at, "PR");
    if (bracket && (others || format->has_sign)) {
        return bad_format(call, "cannot use \"PR\" and \"S\"/\"PL\"/\"MI\"/\"SG\" together");
    }
    if (!bracket && format->has_sign) {
        return bad_format(call, "cannot use \"S\" twice");
    }
    if (!bracket && (others || format->bracket)) {
        return bad_format(call, "cannot use \"S\" and \"PL\"/\"MI\"/\"SG\"/\"PR\" together");
    }
    if (bracket) {
        format->bracket = true;
    } else {
        format->has_sign = true;
        format->sign_place = format->point ? -1 : format->whole - format->shift;
    }
    *at += bracket ? 2 : 1;
    return STATUS_OK;
}

/* MI, SG, PL: a sign of its own in its place. */
static enum status
take_sign_node(struct func_call *call, struct slice text, size_t *at,
               struct number_format *format)
{
    bool plus = takes(text, *at, "PL");
    struct number_node node = {.kind = plus                     ? NODE_PL
                                       : takes(text, *at, "SG") ? NODE_SIGN
                                                                : NODE_MI};
    if (format->has_sign) {
        return bad_format(call,
                          arena_printf(call->arena, "cannot use \"S\" and \"%c%c\" together",
                                       text.data[*at] & ~0x20, text.data[*at + 1] & ~0x20));
    }
    format->has_plus |= plus;
    format->has_minus |= !plus;
    *at += 2;
    return add_node(call, format, &node);
}

static enum status
take_place(struct func_call *call, uint8_t c, struct number_format *format)
{
    struct number_node node = {.kind = NODE_DIGIT, .zero = c == '0'};
    if (c == ',' || (c | 0x20) == 'g') {
        node.kind = NODE_COMMA;
    } else if (c == '.' || (c | 0x20) == 'd') {
        if (format->point) {
            return bad_format(call, "multiple decimal points");
        }
        node.kind = NODE_POINT;
        format->point = true;
    } else if (format->bracket) {
        return bad_format(call, arena_printf(call->arena, "\"%c\" must be ahead of \"PR\"", c));
    } else {
        count_digit(format, node.zero);
    }
    return add_node(call, format, &node);
}

/* Words, and the places of digits; *taken false: literal text. */
static enum status
take_word(struct func_call *call, struct slice text, size_t *at, struct number_format *format,
          bool *taken)
{
    *taken = true;
    if (takes(text, *at, "L") || takes(text, *at, "TH") || takes(text, *at, "RN")) {
        struct number_node node = {.kind = takes(text, *at, "L")    ? NODE_CURRENCY
                                           : takes(text, *at, "TH") ? NODE_ORDINAL
                                                                    : NODE_ROMAN};
        node.text = slice_make(text.data + *at, node.kind == NODE_CURRENCY ? 1 : 2);
        *at += node.text.size;
        format->is_roman |= node.kind == NODE_ROMAN;
        return add_node(call, format, &node);
    }
    if (takes(text, *at, "V")) {
        format->shifts = true;
        *at += 1;
    } else if (takes(text, *at, "EEEE")) {
        format->is_scientific = true;
        *at += 4;
    } else if (takes(text, *at, "FM")) {
        format->fill_mode_off = true;
        *at += 2;
    } else if (takes(text, *at, "B") || takes(text, *at, "C") || takes(text, *at, "SP")) {
        *at += takes(text, *at, "SP") ? 2 : 1; /* words that PostgreSQL takes and shows not */
    } else if (takes(text, *at, "MI") || takes(text, *at, "SG") || takes(text, *at, "PL")) {
        return take_sign_node(call, text, at, format);
    } else if (takes(text, *at, "PR") || takes(text, *at, "S")) {
        return take_sign_style(call, text, at, format);
    } else if (memchr("90.,DdGg", text.data[*at], 8) != NULL) {
        return take_place(call, text.data[(*at)++], format);
    } else {
        *taken = false;
    }
    return STATUS_OK;
}

static enum status
check_words(struct func_call *call, const struct number_format *f)
{
    if (f->is_scientific && (f->fill_mode_off || f->has_sign || f->bracket || f->has_minus ||
                             f->has_plus || f->is_roman || f->shifts)) {
        enum status status = bad_format(call, "\"EEEE\" is incompatible with other formats");
        diag_detail(
            call->diag,
            "\"EEEE\" may only be used together with digit and decimal point patterns.");
        return status;
    }
    return f->shifts && f->point
               ? bad_format(call, "cannot use \"V\" and decimal point together")
               : STATUS_OK;
}

enum status
number_format__parse(struct func_call *call, struct slice text, struct number_format *format)
{
    bool quoted = false;
    *format = (struct number_format){.first_zero = -1, .sign_place = -1};
    for (size_t at = 0; at < text.size;) {
        bool taken = false, was_scientific = format->is_scientific;
        if (text.data[at] == '"') {
            quoted = !quoted;
            at++;
            continue;
        }
        if (!quoted) {
            TRY(take_word(call, text, &at, format, &taken));
        }
        if (taken && was_scientific) {
            return bad_format(call, "\"EEEE\" must be the last pattern used");
        }
        if (taken) {
            continue;
        }
        at +=
            text.data[at] == '\\' && at + 1 < text.size && (quoted || text.data[at + 1] == '"');
        struct number_node node = {.kind = NODE_TEXT,
                                   .text =
                                       slice_make(text.data + at, utf8_size(text.data[at]))},
                           *last = &format->nodes[MAX(format->count, 1U) - 1];
        at += node.text.size;
        if (last->kind == NODE_TEXT && last->text.data + last->text.size == node.text.data) {
            last->text.size += node.text.size;
        } else {
            TRY(add_node(call, format, &node));
        }
    }
    return check_words(call, format);
}
