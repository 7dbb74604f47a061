/* to_char_number.c: to_char() of numbers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func_internal.h"
#include "sql/func/number_format.h"

#include <float.h>
#include <math.h>
#include <stdio.h>

#define DOUBLE_TEXT_MAX 400 /* 309 digits before the point, 15 behind it */

/* The number's digits, cut into the format's places. */
struct digits {
    bool minus, too_wide;
    bool is_word;   /* NaN or Infinity stands in the places of digits */
    int64_t number; /* rounded, for RN */
    char whole[NODES_MAX + 1], decimals[NODES_MAX + 1];
    int whole_count;   /* of significant digits; 0 for 0.x */
    int decimals_used; /* up to the last that is not 0 */
};

static void
cut_digits(const struct numeric *n, const struct number_format *format, struct arena *arena,
           struct digits *out)
{
    struct numeric copy = *n;
    struct buf text = BUF_EMPTY;
    *out = (struct digits){0};
    if (!numeric_is_special(n)) {
        struct numeric ten;
        numeric_from_int64(10, arena, &ten);
        for (int i = 0; i < format->shift; i++) {
            struct numeric before = copy;
            numeric_multiply(&before, &ten, arena, &copy);
        }
        numeric_round(&copy, format->decimals, arena);
        copy.scale = format->decimals;
    }
    out->number = numeric_to_int64(&copy, &out->number) ? out->number : 0;
    out->minus = copy.flags != NUMERIC_NAN && numeric_sign(&copy) < 0;
    if (out->minus) {
        numeric_negate(&copy);
    }
    numeric_to_text(&copy, &text);
    const uint8_t *point = memchr(text.data, '.', text.size);
    size_t whole = point != NULL ? (size_t)(point - text.data) : text.size;
    bool is_zero = whole == 1 && text.data[0] == '0';
    out->whole_count = is_zero ? 0 : (int)MIN(whole, (size_t)NODES_MAX);
    out->too_wide = (!is_zero && whole > (size_t)format->whole) || format->whole == 0;
    out->is_word = numeric_is_special(n) && !out->too_wide;
    if (!out->too_wide && !is_zero) {
        memcpy(out->whole, text.data, whole);
    }
    for (int i = 0; i < format->decimals && point != NULL; i++) {
        out->decimals[i] = (char)point[1 + i];
        out->decimals_used = out->decimals[i] != '0' ? i + 1 : out->decimals_used;
    }
    buf_deinit(&text);
}

static void
put_char(struct buf *out, char c)
{
    buf_append(out, &c, 1);
}

/* The sign that stands right before the first digit shown. */
static void
put_floating_sign(const struct number_format *format, const struct digits *digits,
                  struct buf *out)
{
    if (format->bracket) {
        if (digits->minus) {
            put_char(out, '<');
        } else if (!format->fill_mode_off) {
            put_char(out, ' ');
        }
    } else if (format->has_sign && !format->sign_back) {
        put_char(out, digits->minus ? '-' : '+');
    } else if (!format->has_sign && !format->has_minus) {
        if (digits->minus) {
            put_char(out, '-');
        } else if (!format->fill_mode_off) {
            put_char(out, ' ');
        }
    }
}

struct writer {
    const struct number_format *format;
    const struct digits *digits;
    int whole_at, decimal_at;
    bool started; /* a digit was shown, or the sign */
    bool digit;   /* the last place showed a digit: a comma may follow */
};

static void
write_whole_digit(struct writer *w, struct buf *out)
{
    const struct number_format *f = w->format;
    int place = w->whole_at++; /* from the left */
    int significant = f->whole - w->digits->whole_count;
    bool shown = place >= significant || (f->first_zero >= 0 && place >= f->first_zero);
    /* 0.5 in 9.9: the last place before the point shows nothing; but 0 alone shows itself */
    bool no_decimals = f->decimals == 0 ||
                       (f->fill_mode_off && f->last_zero == 0 && w->digits->decimals_used == 0);
    bool last_of_zero = place == f->whole - 1 && w->digits->whole_count == 0 && no_decimals;
    if (!shown && !last_of_zero) {
        if (!f->fill_mode_off) {
            put_char(out, ' ');
        }
        return;
    }
    if (!w->started) {
        put_floating_sign(f, w->digits, out);
        w->started = true;
    }
    w->digit = true;
    if (w->digits->too_wide) {
        put_char(out, '#');
    } else {
        put_char(out, place >= significant ? w->digits->whole[place - significant] : '0');
    }
}

static void
write_decimal_digit(struct writer *w, struct buf *out)
{
    const struct number_format *f = w->format;
    int place = w->decimal_at++;
    if (place >= f->decimals || w->digits->is_word) { /* a double has no digits left for it */
        return;
    }
    if (f->fill_mode_off && !w->digits->too_wide && place >= w->digits->decimals_used &&
        place >= f->last_zero) {
        return;
    }
    w->digit = true;
    put_char(out, w->digits->too_wide ? '#' : w->digits->decimals[place]);
}

static void
write_point(struct writer *w, struct buf *out)
{
    if (!w->started) {
        put_floating_sign(w->format, w->digits, out);
        w->started = true;
    }
    if ((w->format->decimals > 0 && !w->digits->is_word) ||
        w->digits->too_wide) { /* a point at the end is not shown */
        put_char(out, '.');
    }
}

static void
put_in_case(const struct number_node *node, const char *upper, struct buf *out)
{
    for (; *upper != '\0'; upper++) {
        put_char(out, (char)(*upper | (node->text.data[0] & 0x20)));
    }
}

static void
write_ordinal(const struct writer *w, const struct number_node *node, struct buf *out)
{
    const struct digits *d = w->digits;
    if (d->minus || d->too_wide || w->format->point) {
        return;
    }
    int last =
        d->whole_count == 0 || (d->whole_count > 1 && d->whole[d->whole_count - 2] == '1')
            ? '0'
            : d->whole[d->whole_count - 1];
    put_in_case(node, last == '1' ? "ST" : last == '2' ? "ND" : last == '3' ? "RD" : "TH", out);
}

static void
write_roman(const struct writer *w, const struct number_node *node, struct buf *out)
{
    /* Each digit in ones (0), fives (1) and tens (2) of its place. */
    static const char *const shapes[] = {"",  "0",  "00",  "000",  "01",
                                         "1", "10", "100", "1000", "02"};
    char text[] = "###############";
    int64_t number = w->digits->number;
    size_t size = 0;
    for (int place = 3, unit = 1000; place >= 0 && number >= 1 && number <= 3999;
         place--, unit /= 10) {
        for (const char *at = shapes[number / unit % 10]; *at != '\0'; at++) {
            text[size++] = "IVXLCDM"[2 * place + *at - '0'];
        }
        text[size] = '\0';
    }
    buf_printf(out, "%*s",
               w->format->fill_mode_off ? 0 : (int)(sizeof(text) - 1 - strlen(text)), "");
    put_in_case(node, text, out);
}

static void
write_node(struct writer *w, const struct number_node *node, struct buf *out)
{
    const struct number_format *f = w->format;
    switch (node->kind) {
    case NODE_DIGIT:
        w->digit = false;
        if (w->whole_at < f->whole) {
            write_whole_digit(w, out);
        } else {
            write_decimal_digit(w, out);
        }
        return;
    case NODE_POINT:
        w->digit = false;
        write_point(w, out);
        return;
    case NODE_COMMA:
        if (w->digit) {
            put_char(out, ',');
        } else if (!f->fill_mode_off) {
            put_char(out, ' ');
        }
        return;
    case NODE_MI:
        if (w->digits->minus) {
            put_char(out, '-');
        } else if (!f->fill_mode_off) {
            put_char(out, ' ');
        }
        return;
    case NODE_PL:
        if (!w->digits->minus) {
            put_char(out, '+');
        } else if (!f->fill_mode_off) {
            put_char(out, ' ');
        }
        return;
    case NODE_SIGN:
        put_char(out, w->digits->minus ? '-' : '+');
        return;
    case NODE_CURRENCY:
        put_char(out, ' '); /* the C locale has no symbol */
        return;
    case NODE_ORDINAL:
        write_ordinal(w, node, out);
        return;
    case NODE_ROMAN:
        write_roman(w, node, out);
        return;
    case NODE_TEXT:
        buf_append(out, node->text.data, node->text.size);
        return;
    }
}

static void
write_number(const struct number_format *format, const struct digits *digits, struct buf *out)
{
    struct writer w = {.format = format, .digits = digits};
    for (unsigned i = 0; i < format->count; i++) {
        write_node(&w, &format->nodes[i], out);
    }
    if (format->bracket && w.started) {
        if (digits->minus) {
            put_char(out, '>');
        } else if (!format->fill_mode_off) {
            put_char(out, ' ');
        }
    } else if (format->has_sign && format->sign_back) {
        put_char(out, digits->minus ? '-' : '+');
    }
}

static void
show_parsed(struct func_call *call, const struct numeric *n, const struct number_format *format,
            bool minus, struct value *out)
{
    struct digits digits;
    struct buf shown = BUF_EMPTY;
    cut_digits(n, format, call->arena, &digits);
    digits.minus |= minus;
    write_number(format, &digits, &shown);
    out->bytes = arena_copy(call->arena, buf_slice(&shown));
    buf_deinit(&shown);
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
show(struct func_call *call, const struct numeric *n, struct slice text, struct value *out)
{
    struct number_format format;
    TRY(number_format__parse(call, text, &format));
    if (format.is_scientific) {
        return show_scientific(call, n, &format, out);
    }
    show_parsed(call, n, &format, false, out);
    return STATUS_OK;
}

/* A double shows no more digits than its type has for sure, and keeps its sign when they are
 * all zero. */
static enum status
show_double(struct func_call *call, double value, int digits_max, struct slice text,
            struct value *out)
{
    struct number_format format;
    struct numeric n;
    char shown[DOUBLE_TEXT_MAX];
    TRY(number_format__parse(call, text, &format));
    if (!isfinite(value)) {
        numeric_from_double(value, digits_max, call->arena, &n);
        return show(call, &n, text, out);
    }
    if (format.is_scientific) {
        out->bytes =
            slice_from_text(arena_printf(call->arena, "% .*e", format.decimals, value));
        return STATUS_OK;
    }
    int whole = snprintf(shown, sizeof shown, "%.0f", fabs(value));
    format.decimals = MIN(format.decimals, MAX(digits_max - whole, 0));
    format.last_zero = MIN(format.last_zero, format.decimals);
    int size = snprintf(shown, sizeof shown, "%.*f",
                        format.decimals + MIN(format.shift, digits_max), fabs(value));
    ASSERT(size > 0 && (size_t)size < sizeof shown);
    TRY(numeric_from_text(slice_make(shown, (size_t)size), call->arena, &n, call->diag));
    show_parsed(call, &n, &format, value < 0, out);
    return STATUS_OK;
}
DEFINE_ROWS(to_char_numeric, 2)
{
    struct numeric n;
    numeric_decode(v[0].bytes, call->arena, &n);
    return show(call, &n, v[1].bytes, out);
}
DEFINE_ROWS(to_char_i32, 2)
{
    struct numeric n;
    numeric_from_int64(v[0].i32, call->arena, &n);
    return show(call, &n, v[1].bytes, out);
}
DEFINE_ROWS(to_char_i64, 2)
{
    struct numeric n;
    numeric_from_int64(v[0].i64, call->arena, &n);
    return show(call, &n, v[1].bytes, out);
}
DEFINE_ROWS(to_char_f32, 2)
{
    return show_double(call, (double)v[0].f32, FLT_DIG, v[1].bytes, out);
}
DEFINE_ROWS(to_char_f64, 2)
{
    return show_double(call, v[0].f64, DBL_DIG, v[1].bytes, out);
}
