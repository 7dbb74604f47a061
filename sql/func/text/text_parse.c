/* text_parse.c: functions that read a notation: unistr(), parse_ident(), pg_size_bytes().
 * SPDX-License-Identifier: Apache-2.0 */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/func/text/byte_calls.h"
#include "sql/types/array.h"
#include "sql/types/byte_text.h"
#include "sql/types/number_text.h"
#include "sql/types/numeric.h"
#include "sql/types/utf8.h"

#define BLANKS " \t\n\r\f"
#define DIGITS "0123456789"

static char *
terminated(struct func_call *call, struct slice text)
{
    return arena_strndup(call->arena, text.data, text.size);
}

/* ---- unistr ---- */

/* *at is at a backslash. */
static enum status
read_code(struct func_call *call, const char **at, uint32_t *code_out)
{
    char mark = *++*at;
    *at += mark == 'u' || mark == 'U' || mark == '+';
    *code_out = 0;
    for (unsigned left = mark == 'U' ? 8 : mark == '+' ? 6 : 4; left > 0; left--) {
        int digit = hex_digit((uint8_t) * (*at)++);
        if (digit < 0) {
            diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "invalid Unicode escape");
            diag_hint(call->diag,
                      "Unicode escapes must be \\XXXX, \\+XXXXXX, \\uXXXX, or \\UXXXXXXXX.");
            return STATUS_INVALID;
        }
        *code_out = *code_out << 4 | (uint32_t)digit;
    }
    return *code_out > 0 && *code_out <= 0x10ffff
               ? STATUS_OK
               : func__invalid(
                     call,
                     arena_printf(call->arena, "invalid Unicode code point: %04X", *code_out));
}

/* In place: a character is shorter than its escape. */
DEFINE_ROWS(unistr, 1)
{
    char *text = terminated(call, v[0].bytes), *to = text;
    for (const char *at = text; *at != '\0';) {
        uint32_t code, low = 0;
        if (at[0] != '\\' || at[1] == '\\') {
            at += at[0] == '\\';
            *to++ = *at++;
            continue;
        }
        TRY(read_code(call, &at, &code));
        if ((code & ~0x3ffU) == 0xd800 && at[0] == '\\' && at[1] != '\\') {
            TRY(read_code(call, &at, &low));
        }
        if ((low & ~0x3ffU) == 0xdc00) {
            code = 0x10000 + ((code & 0x3ff) << 10) + (low & 0x3ff);
        } else if ((code & ~0x7ffU) == 0xd800) {
            return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "invalid Unicode surrogate pair");
        }
        TRY(byte_text_check_code(func_encoding(call), code, call->diag));
        to += utf8_encode(code, (uint8_t *)to);
    }
    out->bytes = slice_make(text, (size_t)(to - text));
    return func__row_done(call, v[0].bytes.size);
}

/* ---- parse_ident ---- */

/* Unquotes or folds a name in place. Returns what is wrong with it, "" without a detail, or
 * NULL. */
static const char *
read_identifier(char **at_io, bool after_dot, struct slice *name_out)
{
    char *begin = *at_io + strspn(*at_io, BLANKS), *at = begin, *to = begin;
    bool quoted = *at == '"';
    for (at += quoted; quoted && (at[0] != '"' || at[1] == '"'); *to++ = *at++) {
        if (*at == '\0') {
            return "String has unclosed double quotes.";
        }
        at += *at == '"';
    }
    while (!quoted && (isalpha((uint8_t)*at) || *at == '_' || (uint8_t)*at >= 0x80 ||
                       (at > begin && (isdigit((uint8_t)*at) || *at == '$')))) {
        *to++ = (char)tolower((uint8_t)*at++);
    }
    *name_out = slice_make(begin, (size_t)(to - begin));
    *at_io = at + quoted + strspn(at + quoted, BLANKS);
    return to > begin   ? NULL
           : quoted     ? "Quoted identifier must not be empty."
           : *at == '.' ? "No valid identifier before \".\"."
           : after_dot  ? "No valid identifier after \".\"."
                        : "";
}

DEFINE_ROWS(parse_ident, 2)
{
    char *at = terminated(call, v[0].bytes);
    struct array_builder names;
    const char *fault;
    TRY(func__check_room(call, call->arena, v[0].bytes.size));
    array_begin(&names, TYPE_TEXT);
    do {
        struct value name = {0};
        fault = read_identifier(&at, names.count > 0, &name.bytes);
        array_add(&names, &name);
    } while (fault == NULL && *at++ == '.');
    out->bytes = array_finish(&names, call->arena);
    if (fault == NULL && (at[-1] == '\0' || !v[1].b)) {
        return STATUS_OK;
    }
    diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "string is not a valid identifier: \"%s\"", terminated(call, v[0].bytes));
    diag_detail(call->diag, "%s", fault != NULL ? fault : "");
    return STATUS_INVALID;
}

/* ---- sizes ---- */

static const char *const size_units[] = {"bytes", "kB", "MB", "GB", "TB", "PB"};

/* The length of the number that the text begins with; 0: none. */
static size_t
number_size(const char *text)
{
    size_t sign = *text == '-' || *text == '+', size = sign + strspn(text + sign, DIGITS);
    bool has_point = text[size] == '.';
    size += has_point ? 1 + strspn(text + size + 1, DIGITS) : 0;
    if (size == sign + has_point) {
        return 0;
    }
    size_t mark = (text[size] | 0x20) == 'e'
                      ? 1U + (text[size + 1] == '-' || text[size + 1] == '+')
                      : 0,
           exponent = strspn(text + size + mark, DIGITS);
    return exponent > 0 ? size + mark + exponent : size;
}

DEFINE_ROWS(pg_size_bytes, 1)
{
    const char *text = terminated(call, number_text_trim(v[0].bytes));
    size_t size = number_size(text), unit = 0;
    const char *name = text + size + strspn(text + size, BLANKS);
    struct numeric number, factor, bytes;
    while (*name != '\0' && unit < ARRAY_SIZE(size_units) &&
           strcasecmp(name, size_units[unit]) != 0) {
        unit++;
    }
    if (size == 0 || unit == ARRAY_SIZE(size_units)) {
        diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "invalid size: \"%s\"", terminated(call, v[0].bytes));
        if (size > 0) {
            diag_detail(call->diag, "Invalid size unit: \"%s\".", name);
            diag_hint(call->diag,
                      "Valid units are \"bytes\", \"kB\", \"MB\", \"GB\", \"TB\", and \"PB\".");
        }
        return STATUS_INVALID;
    }
    TRY(numeric_from_text(slice_make(text, size), call->arena, &number, call->diag));
    numeric_from_int64(INT64_C(1) << (10 * unit), call->arena, &factor);
    numeric_multiply(&number, &factor, call->arena, &bytes);
    return numeric_to_int64(&bytes, &out->i64) ? STATUS_OK : func__out_of_range(call, "bigint");
}

/* The smallest unit in which the rounded size is below 10240. */
DEFINE_ROWS_OF(pg_size_pretty, 1)
{
    struct numeric size, factor;
    struct buf text = BUF_EMPTY;
    unsigned unit = 0;
    if (types[0] == TYPE_INT8) {
        numeric_from_int64(v[0].i64, call->arena, &size);
    } else {
        numeric_decode(v[0].bytes, call->arena, &size);
    }
    struct numeric shown = size;
    while (unit + 1 < ARRAY_SIZE(size_units) &&
           !(__builtin_fabs(numeric_to_double(&shown)) < 10240)) {
        numeric_from_int64(INT64_C(1) << (10 * ++unit), call->arena, &factor);
        if (!numeric_is_special(&size)) {
            numeric_divide_scale(&size, &factor, 0, true, call->arena, &shown);
        }
    }
    numeric_to_text(&shown, &text);
    buf_printf(&text, " %s", size_units[unit]);
    return func__take_text(call, STATUS_OK, &text, out);
}
