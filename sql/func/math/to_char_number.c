/* to_char_number.c: to_char() of numbers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/implement.h"
#include "sql/func/math/number_format.h"
#include "sql/types/numeric.h"

#include <float.h>
#include <math.h>
#include <stdio.h>

#define ROMAN_WIDTH 15
#define ROMAN_MAX 3999

/* Puts the characters of a number into the places of a format, from left to right. The point
 * takes a place as a digit does. */
struct writer {
    const struct number_format *format;
    struct buf out;
    const char *text;  /* without a sign: "12.50", "NaN", "XIV", or "##.##" if it is too wide */
    char sign;         /* '+' or '-'; 0 for a Roman numeral */
    int padding;       /* places before the first character of the text */
    int last_shown;    /* with FM, 9s show nothing behind this character; -1: no such limit */
    int closing_place; /* an S at the end and the ">" of PR follow this place */
    int place, at;     /* the next place, and the next character of the text */
    bool owes_sign;    /* the sign before the first digit is not written yet */
    bool has_brackets;
    bool follows_digit; /* the last place showed a digit, so a comma is shown */
    bool has_ended;     /* a place had no character left, which ends the result */
};

static void
put_char(struct buf *out, char c)
{
    buf_append(out, &c, 1);
}

static void
put_blank(struct writer *w)
{
    if (!w->format->fill_mode_off) {
        put_char(&w->out, ' ');
    }
}

/* An S stands before the number if the format has digits between it and the point. */
static bool
has_leading_s(const struct number_format *format)
{
    return format->sign_place >= 0 && format->sign_place != format->whole;
}

static void
write_leading_sign(struct writer *w)
{
    if (w->format->has_sign) {
        if (has_leading_s(w->format)) {
            put_char(&w->out, w->sign);
        }
    } else if (w->has_brackets) {
        put_char(&w->out, w->sign == '-' ? '<' : ' ');
    } else if (w->sign == '-') {
        put_char(&w->out, '-');
    } else {
        put_blank(w);
    }
    w->owes_sign = false;
}

static void
write_trailing_sign(struct writer *w)
{
    if (w->has_brackets && !w->owes_sign) {
        put_char(&w->out, w->sign == '-' ? '>' : ' ');
    } else if (w->format->has_sign && !has_leading_s(w->format)) {
        put_char(&w->out, w->sign);
    }
}

/* The 0 of 0.5 is not shown in 9.9, nor in FM9.9, where the 0 of 0.0 is. */
static bool
is_optional_zero(const struct writer *w)
{
    return w->at == 0 && w->text[0] == '0' && w->format->first_zero < 0 &&
           w->format->decimals > 0;
}

static bool
shows_no_decimals(const struct writer *w)
{
    return w->last_shown >= 0 && w->text[w->last_shown] == '.';
}

static void
write_character(struct writer *w, const struct number_node *node)
{
    char c = w->text[w->at];
    bool is_left_out = w->last_shown >= 0 && w->at > w->last_shown && !node->zero;
    if (c == '.') {
        put_char(&w->out, c);
    } else if (is_optional_zero(w)) {
        if (shows_no_decimals(w)) {
            put_char(&w->out, c);
        }
        put_blank(w);
    } else if (!is_left_out) {
        w->has_ended = c == '\0';
        w->follows_digit = true;
        buf_append(&w->out, &c, !w->has_ended);
    }
    w->at += c != '\0';
}

static void
write_place(struct writer *w, const struct number_node *node)
{
    int first_zero = w->format->first_zero;
    bool pads = w->place < w->padding;
    bool pads_with_zero = pads && first_zero >= 0 && w->place >= first_zero;
    if (w->owes_sign && (!pads || pads_with_zero) &&
        (!is_optional_zero(w) || shows_no_decimals(w))) {
        write_leading_sign(w);
    }
    w->follows_digit = pads_with_zero;
    if (pads_with_zero) {
        put_char(&w->out, '0');
    } else if (pads) {
        put_blank(w);
    } else {
        write_character(w, node);
    }
    if (w->place == w->closing_place && w->at != w->last_shown && !w->has_ended) {
        write_trailing_sign(w);
    }
    w->place++;
}

static void
put_in_case(const struct number_node *node, const char *upper, struct buf *out)
{
    for (; *upper != '\0'; upper++) {
        put_char(out, (char)(*upper | (node->text.data[0] & 0x20)));
    }
}

static void
write_ordinal(struct writer *w, const struct number_node *node)
{
    size_t size = strlen(w->text);
    int last = w->text[size - 1];
    if (w->sign != '+' || w->format->point || last < '0' || last > '9') {
        return;
    }
    last = size > 1 && w->text[size - 2] == '1' ? '0' : last;
    put_in_case(node,
                last == '1'   ? "ST"
                : last == '2' ? "ND"
                : last == '3' ? "RD"
                              : "TH",
                &w->out);
}

static void
write_roman(struct writer *w, const struct number_node *node)
{
    for (size_t i = strlen(w->text); i < ROMAN_WIDTH; i++) {
        put_blank(w);
    }
    put_in_case(node, w->text, &w->out);
}

/* `c` if `is_shown`, else a blank. */
static void
write_mark(struct writer *w, char c, bool is_shown)
{
    if (is_shown) {
        put_char(&w->out, c);
    } else {
        put_blank(w);
    }
}

static void
write_node(struct writer *w, const struct number_node *node)
{
    switch (node->kind) {
    case NODE_DIGIT:
    case NODE_POINT:
        if (!w->format->is_roman) {
            write_place(w, node);
        }
        return;
    case NODE_COMMA:
        write_mark(w, ',', w->follows_digit);
        return;
    case NODE_MI:
        write_mark(w, '-', w->sign == '-');
        return;
    case NODE_PL:
        write_mark(w, '+', w->sign == '+');
        return;
    case NODE_SIGN:
        w->has_ended = w->sign == 0;
        buf_append(&w->out, &w->sign, !w->has_ended);
        return;
    case NODE_CURRENCY:
        put_char(&w->out, ' '); /* the C locale has no symbol */
        return;
    case NODE_ORDINAL:
        write_ordinal(w, node);
        return;
    case NODE_ROMAN:
        write_roman(w, node);
        return;
    case NODE_TEXT:
        buf_append(&w->out, node->text.data, node->text.size);
        return;
    }
}

static enum status
write_nodes(struct func_call *call, struct writer *w, struct value *out)
{
    for (unsigned i = 0; i < w->format->count && !w->has_ended; i++) {
        write_node(w, &w->format->nodes[i]);
    }
    return func__take_text(call, STATUS_OK, &w->out, out);
}

/* FM leaves out the zeros at the end of the decimals, unless the format asks for them. */
static int
find_last_shown(const struct writer *w)
{
    if (!w->format->fill_mode_off || !w->format->point || strchr(w->text, '.') == NULL) {
        return -1;
    }
    int end = (int)strlen(w->text) - 1, last = end;
    while (w->text[last] == '0') {
        last--;
    }
    return MAX(last, MIN(end, w->format->zeros_end - w->padding));
}

/* `text` is the number, rounded to the decimals of the format. */
static enum status
show_digits(struct func_call *call, const char *text, const struct number_format *f,
            struct value *out)
{
    bool is_minus = text[0] == '-';
    struct writer w = {
        .format = f, .out = BUF_EMPTY, .text = text + is_minus, .sign = is_minus ? '-' : '+'};
    size_t whole = strcspn(w.text, ".");
    char marks[NODES_MAX + 2] = "";
    if (whole > (size_t)f->whole) {
        memset(marks, '#', (size_t)f->whole + (size_t)f->decimals + 1);
        marks[f->whole] = '.';
        w.text = marks;
    } else {
        w.padding = f->whole - (int)whole;
    }
    bool is_signless =
        !is_minus && f->fill_mode_off && !f->has_sign && !f->has_plus && !f->has_minus;
    w.owes_sign = !is_signless && !f->has_minus;
    w.has_brackets = !is_signless && f->bracket;
    w.last_shown = find_last_shown(&w);
    /* With MI and without padding, PostgreSQL closes one place early. */
    w.closing_place =
        f->whole + f->decimals + f->point - (w.owes_sign || w.padding > 0 ? 1 : 2);
    return write_nodes(call, &w, out);
}

static enum status
show_roman(struct func_call *call, int64_t number, const struct number_format *format,
           struct value *out)
{
    /* Each digit in ones (0), fives (1) and tens (2) of its place. */
    static const char *const shapes[] = {"",  "0",  "00",  "000",  "01",
                                         "1", "10", "100", "1000", "02"};
    char text[ROMAN_WIDTH + 1] = "###############";
    size_t size = 0;
    for (int place = 3, unit = 1000; place >= 0 && number >= 1 && number <= ROMAN_MAX;
         place--, unit /= 10) {
        for (const char *at = shapes[number / unit % 10]; *at != '\0'; at++) {
            text[size++] = "IVXLCDM"[2 * place + *at - '0'];
        }
        text[size] = '\0';
    }
    struct writer w = {.format = format, .out = BUF_EMPTY, .text = text};
    return write_nodes(call, &w, out);
}

/* EEEE: " 1.23e+04" */
static enum status
show_scientific(struct func_call *call, const struct numeric *n,
                const struct number_format *format, struct value *out)
{
    struct buf text = BUF_EMPTY;
    struct numeric moved = *n, divisor, mantissa;
    int exponent = n->count > 0 ? n->weight * 4 : 0, unit = 1;
    buf_append_text(&text, n->flags == NUMERIC_MINUS ? "" : " ");
    if (numeric_is_special(n)) {
        for (int i = 0; i < format->whole + format->decimals + 5; i++) {
            put_char(&text, i == format->whole ? '.' : '#');
        }
        return func__take_text(call, STATUS_OK, &text, out);
    }
    for (; n->count > 0 && n->digits[0] >= unit * 10; unit *= 10) {
        exponent++;
    }
    moved.weight = 0;
    numeric_from_int64(unit, call->arena, &divisor);
    numeric_divide_scale(&moved, &divisor, format->decimals, true, call->arena, &mantissa);
    mantissa.scale = format->decimals;
    numeric_to_text(&mantissa, &text);
    buf_printf(&text, "e%+03d", exponent);
    return func__take_text(call, STATUS_OK, &text, out);
}

static enum status
show_numeric(struct func_call *call, const struct numeric *n,
             const struct number_format *format, struct value *out)
{
    if (format->is_scientific) {
        return show_scientific(call, n, format, out);
    }
    struct numeric rounded = *n, ten;
    int decimals = format->is_roman ? 0 : format->decimals;
    if (!numeric_is_special(n)) {
        numeric_from_int64(10, call->arena, &ten);
        for (int i = 0; i < format->shift && !format->is_roman; i++) {
            struct numeric before = rounded;
            numeric_multiply(&before, &ten, call->arena, &rounded);
        }
        numeric_round(&rounded, decimals, call->arena);
        rounded.scale = decimals;
    }
    if (format->is_roman) {
        int64_t number = 0;
        return show_roman(call, numeric_to_int64(&rounded, &number) ? number : 0, format, out);
    }
    struct buf digits = BUF_EMPTY;
    numeric_to_text(&rounded, &digits);
    const char *text = arena_strndup(call->arena, digits.data, digits.size);
    buf_deinit(&digits);
    return show_digits(call, text, format, out);
}

static enum status
show_scientific_double(struct func_call *call, double value, const struct number_format *format,
                       struct value *out)
{
    if (!isfinite(value)) {
        return show_scientific(call, &(struct numeric){.flags = NUMERIC_NAN}, format, out);
    }
    out->bytes = slice_from_text(arena_printf(call->arena, "% .*e", format->decimals, value));
    return STATUS_OK;
}

/* A double shows no more digits than its type has for sure, and keeps its sign when they are
 * all zero. */
static enum status
show_double(struct func_call *call, double value, int digits_max, struct slice text,
            struct value *out)
{
    struct number_format format;
    TRY(number_format__parse(call, text, &format));
    if (format.is_roman) {
        return show_roman(call, fabs(value) <= ROMAN_MAX + 1 ? llrint(value) : 0, &format, out);
    }
    if (format.is_scientific) {
        return show_scientific_double(call, value, &format, out);
    }
    double factor = pow(10, format.shift);
    value = digits_max == FLT_DIG ? (double)((float)value * (float)factor) : value * factor;
    const char *word = isnan(value) ? "NaN" : "Infinity";
    int whole = isfinite(value) ? snprintf(NULL, 0, "%.0f", fabs(value)) : (int)strlen(word);
    format.decimals = MIN(format.decimals, MAX(digits_max - whole, 0));
    return show_digits(call,
                       isfinite(value)
                           ? arena_printf(call->arena, "%.*f", format.decimals, value)
                           : arena_printf(call->arena, "%s%s", value < 0 ? "-" : "", word),
                       &format, out);
}
DEFINE_ROWS(to_char_numeric, 2)
{
    struct number_format format;
    struct numeric n;
    TRY(number_format__parse(call, v[1].bytes, &format));
    numeric_decode(v[0].bytes, call->arena, &n);
    return show_numeric(call, &n, &format, out);
}
DEFINE_ROWS(to_char_i32, 2)
{
    struct number_format format;
    struct numeric n;
    TRY(number_format__parse(call, v[1].bytes, &format));
    if (format.is_scientific) { /* rounds as a double, unlike bigint */
        return show_scientific_double(call, v[0].i32, &format, out);
    }
    numeric_from_int64(v[0].i32, call->arena, &n);
    return show_numeric(call, &n, &format, out);
}
DEFINE_ROWS(to_char_i64, 2)
{
    struct number_format format;
    struct numeric n;
    TRY(number_format__parse(call, v[1].bytes, &format));
    numeric_from_int64(v[0].i64, call->arena, &n);
    return show_numeric(call, &n, &format, out);
}
DEFINE_ROWS(to_char_f32, 2)
{
    return show_double(call, (double)v[0].f32, FLT_DIG, v[1].bytes, out);
}
DEFINE_ROWS(to_char_f64, 2)
{
    return show_double(call, v[0].f64, DBL_DIG, v[1].bytes, out);
}
