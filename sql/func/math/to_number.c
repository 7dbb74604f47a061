/* to_number.c: to_number(). Each place of the format passes one character of the text, and
 * keeps it if it is a digit, the point or a sign.
 * SPDX-License-Identifier: Apache-2.0 */
#include <ctype.h>
#include <string.h>

#include "base/errors.h"
#include "sql/func/implement.h"
#include "sql/func/math/number_format.h"
#include "sql/types/numeric.h"
#include "sql/types/utf8.h"

#define NUMBER_CHARACTERS "0123456789.,+-"

struct number_reader {
    const struct number_format *format;
    const char *at;
    char text[NODES_MAX + 2]; /* the sign or a blank, then digits and the point */
    unsigned size;
    int decimals;
    bool has_point;
};

static bool
take_sign(struct number_reader *r, char c)
{
    bool is_minus = c == '-' || (c == '<' && r->format->bracket),
         takes = r->text[0] == ' ' && (is_minus || c == '+');
    if (takes) {
        r->text[0] = is_minus ? '-' : '+';
    }
    return takes;
}

static bool
has_digits(const struct number_reader *r)
{
    return r->size > 1U + r->has_point;
}

static void
read_place(struct number_reader *r, const struct number_node *node)
{
    const struct number_format *f = r->format;
    r->at += *r->at == ' ';
    r->at += node->kind == NODE_DIGIT && !has_digits(r) && take_sign(r, *r->at);
    char c = *r->at;
    bool kept = isdigit((uint8_t)c) ? !r->has_point || r->decimals < f->decimals
                                    : c == '.' && f->point && !r->has_point;
    r->at += c != '\0';
    if (kept) {
        r->text[r->size++] = c;
        r->decimals += r->has_point;
        r->has_point |= c == '.';
        r->at += f->has_sign && has_digits(r) && take_sign(r, *r->at);
    } else if ((f->has_minus || f->has_plus) && has_digits(r) && c != '<') {
        (void)take_sign(r, c);
    }
}

/* Passes up to `count` characters, but none of `stops`. */
static void
skip(struct number_reader *r, size_t count, const char *stops)
{
    for (; count > 0 && strchr(stops, *r->at) == NULL; count--) {
        r->at += strnlen(r->at, utf8_size((uint8_t)*r->at));
    }
}

/* MI, PL and SG read their own signs, also if the number has one already. */
static void
read_sign(struct number_reader *r, const char *signs)
{
    if (strchr(signs, *r->at) != NULL) {
        r->text[0] = *r->at++;
    } else {
        skip(r, 1, NUMBER_CHARACTERS);
    }
}

static void
read_node(struct number_reader *r, const struct number_node *node)
{
    switch (node->kind) {
    case NODE_DIGIT:
    case NODE_POINT:
        read_place(r, node);
        return;
    case NODE_COMMA:
        r->at += *r->at == ',' && !r->format->fill_mode_off;
        return;
    case NODE_MI:
    case NODE_PL:
    case NODE_SIGN:
        read_sign(r, node->kind == NODE_MI ? "-" : node->kind == NODE_PL ? "+" : "+-");
        return;
    case NODE_ORDINAL:
        skip(r, r->format->point ? 0 : 2, NUMBER_CHARACTERS);
        return;
    default:
        skip(r, utf8_length(node->text), node->kind == NODE_TEXT ? "" : NUMBER_CHARACTERS);
    }
}

DEFINE_ROWS(to_number_by_format, 2)
{
    struct number_format format;
    struct numeric read, factor, shifted;
    struct number_reader r = {.format = &format,
                              .at =
                                  arena_strndup(call->arena, v[0].bytes.data, v[0].bytes.size),
                              .text = " ",
                              .size = 1};
    out->is_null = v[1].bytes.size == 0;
    if (out->is_null) {
        return STATUS_OK;
    }
    TRY(number_format__parse(call, v[1].bytes, &format));
    if (format.is_roman || format.is_scientific) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "\"%s\" not supported for input", format.is_roman ? "RN" : "EEEE");
    }
    for (unsigned i = 0; i < format.count && *r.at != '\0'; i++) {
        read_node(&r, &format.nodes[i]);
    }
    TRY(numeric_from_text(slice_from_text(r.text), call->arena, &read, call->diag));
    TRY(numeric_apply_typmod(&read, ((format.whole + r.decimals) << 16 | r.decimals) + 4,
                             call->arena, call->diag));
    TRY(numeric_from_text(slice_from_text(arena_printf(call->arena, "1e-%d", format.shift)),
                          call->arena, &factor, call->diag));
    int scale = format.shifts ? 16 : 0; /* that of PostgreSQL's power() */
    numeric_round(&factor, scale, call->arena);
    factor.scale = scale;
    numeric_multiply(&read, &factor, call->arena, &shifted);
    return func__numeric_result(call, &shifted, out);
}
