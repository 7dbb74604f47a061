/* format_func.c: concat(), format(), quoting, and other functions over values of any type.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/func/text/text_func.h"
#include "sql/func/value_text.h"
#include "sql/types/identifier.h"
#include "sql/types/utf8.h"

enum status
func__append_value(struct func_call *call, const struct vector *arg, unsigned row,
                   struct buf *out)
{
    struct value value;
    vector_get(arg, row, &value);
    return value.is_null ? STATUS_OK : value_show(call->cx, arg->type, &value, out);
}

/* Casts a value that is not NULL to text. For boolean and inet that is not their output. */
static enum status
cast_to_text(struct func_call *call, const struct type *type, struct value *value_io)
{
    const struct value_source to = {.type = TYPE_TEXT, .typmod = -1};
    type = type_without_domain(type);
    if (type != TYPE_BOOL && type != TYPE_INET) {
        return value_convert(call->cx, type, &to, call->arena, value_io, call->diag);
    }
    struct value from = *value_io;
    struct vector arg, result = {.type = TYPE_TEXT, .data = &value_io->bytes};
    vector_set_constant(&arg, type, &from, call->arena);
    return (type == TYPE_BOOL ? cast_bool_text : network_show)(call, &arg, 1, &result);
}

static enum status
append_as_cast(struct func_call *call, const struct vector *arg, unsigned row, struct buf *out)
{
    const struct type *type = type_without_domain(arg->type);
    struct value value;
    vector_get(arg, row, &value);
    if (value.is_null || (type != TYPE_BOOL && type != TYPE_INET)) {
        return func__append_value(call, arg, row, out);
    }
    TRY(cast_to_text(call, type, &value));
    buf_append(out, value.bytes.data, value.bytes.size);
    return STATUS_OK;
}

/* any || text, which casts its other operand. */
enum status
any_concat(FUNC_PARAMETERS)
{
    struct buf text = BUF_EMPTY;
    struct slice *r = result->data;
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < count && status == STATUS_OK; i++) {
        if (ROW_SKIPPED(i)) {
            continue;
        }
        buf_clear(&text);
        for (unsigned a = 0; a < 2 && status == STATUS_OK; a++) {
            status = append_as_cast(call, &args[a], i, &text);
        }
        if (status == STATUS_OK) {
            status = func__keep_text(call, &text, &r[i]);
        }
    }
    buf_deinit(&text);
    return status;
}

/* NULLs are left out; `separator` NULL: concat(). */
static enum status
concat(FUNC_PARAMETERS, unsigned first, unsigned arg_count)
{
    struct buf text = BUF_EMPTY;
    struct slice *r = result->data;
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < count && status == STATUS_OK; i++) {
        if (first == 1 && vector_is_null(&args[0], i)) {
            func__set_null(call, result, i, count);
            continue;
        }
        buf_clear(&text);
        bool any = false;
        for (unsigned a = first; a < arg_count && status == STATUS_OK; a++) {
            if (vector_is_null(&args[a], i)) {
                continue;
            }
            if (any && first == 1) {
                struct slice separator = VECTOR_AT(&args[0], struct slice, i);
                buf_append(&text, separator.data, separator.size);
            }
            any = true;
            status = func__append_value(call, &args[a], i, &text);
        }
        if (status == STATUS_OK) {
            status = func__keep_text(call, &text, &r[i]);
        }
    }
    buf_deinit(&text);
    return status;
}

enum status
concat_any(FUNC_PARAMETERS)
{
    return concat(call, args, count, result, 0, call->arg_count);
}
enum status
concat_ws_any(FUNC_PARAMETERS)
{
    return concat(call, args, count, result, 1, call->arg_count);
}

/* ---- quoting ---- */

void
func_quote_literal(struct slice text, struct buf *out)
{
    bool escapes = text.size > 0 && memchr(text.data, '\\', text.size) != NULL;
    buf_append_text(out, escapes ? "E'" : "'");
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '\'' || text.data[i] == '\\') {
            buf_append(out, text.data + i, 1);
        }
        buf_append(out, text.data + i, 1);
    }
    buf_append(out, "'", 1);
}

static struct slice
quoted(struct func_call *call, struct slice text)
{
    struct buf out = BUF_EMPTY;
    func_quote_literal(text, &out);
    struct slice copy = arena_copy(call->arena, buf_slice(&out));
    buf_deinit(&out);
    return copy;
}
DEFINE_ROWS(quote_ident, 1)
{
    struct buf text = BUF_EMPTY;
    identifier_show(sql_style(call->cx), v[0].bytes, &text);
    out->bytes = arena_copy(call->arena, buf_slice(&text));
    buf_deinit(&text);
    return STATUS_OK;
}
DEFINE_ROWS(quote_literal, 1)
{
    out->bytes = quoted(call, v[0].bytes);
    return STATUS_OK;
}
DEFINE_ROWS(quote_nullable, 1)
{
    out->bytes = v[0].is_null ? func__text(call, "NULL") : quoted(call, v[0].bytes);
    return STATUS_OK;
}

/* quote_literal() and quote_nullable() of any type. */
DEFINE_ROWS_OF(quote_value, 1)
{
    struct value text = v[0];
    if (text.is_null) {
        return quote_nullable_row(call, &text, out);
    }
    TRY(cast_to_text(call, types[0], &text));
    return quote_literal_row(call, &text, out);
}

/* ---- format(): %s %I %L %%, with n$, - and a width ---- */

struct format_spec {
    unsigned arg; /* 0: the next one */
    bool left, arg_is_zero;
    bool width_is_arg;
    unsigned width_arg; /* *, *2$; 0: the next one */
    int64_t width;
    uint8_t kind;
};

/* "2$", if it is there. */
static size_t
read_arg_no(struct slice text, size_t at, struct format_spec *spec, unsigned *no_out)
{
    int number = 0;
    size_t digits = at;
    while (digits < text.size && text.data[digits] >= '0' && text.data[digits] <= '9') {
        number = MIN(number * 10 + (text.data[digits] - '0'), 1000000);
        digits++;
    }
    if (digits > at && digits < text.size && text.data[digits] == '$') {
        *no_out = (unsigned)number;
        spec->arg_is_zero |= number == 0;
        at = digits + 1;
    }
    return at;
}

static size_t
read_spec(struct slice text, size_t at, struct format_spec *spec)
{
    *spec = (struct format_spec){0};
    at = read_arg_no(text, at, spec, &spec->arg);
    while (at < text.size && text.data[at] == '-') {
        spec->left = true;
        at++;
    }
    spec->width_is_arg = at < text.size && text.data[at] == '*';
    if (spec->width_is_arg) {
        at = read_arg_no(text, at + 1, spec, &spec->width_arg);
    }
    while (!spec->width_is_arg && at < text.size && text.data[at] >= '0' &&
           text.data[at] <= '9') {
        spec->width = MIN(spec->width * 10 + (text.data[at] - '0'), 1000000);
        at++;
    }
    spec->kind = at < text.size ? text.data[at] : 0;
    return at + 1;
}

static enum status
read_width(struct func_call *call, const struct vector *arg, unsigned row,
           struct format_spec *spec)
{
    struct value width;
    vector_get(arg, row, &width);
    TRY(value_convert(call->cx, arg->type,
                      &(struct value_source){.type = TYPE_INT4, .typmod = -1}, call->arena,
                      &width, call->diag));
    spec->left |= width.i32 < 0;
    spec->width = width.i32 < 0 ? -(int64_t)width.i32 : width.i32;
    return func__check_room(call, call->arena, (size_t)spec->width);
}

static enum status
format_one(struct func_call *call, const struct format_spec *spec, const struct vector *arg,
           unsigned row, struct buf *out)
{
    struct buf raw = BUF_EMPTY, shown = BUF_EMPTY;
    bool is_null = vector_is_null(arg, row);
    enum status status = func__append_value(call, arg, row, &raw);
    if (status != STATUS_OK) {
        /* said by what read the name */
    } else if (spec->kind == 's') {
        buf_append(&shown, raw.data, raw.size);
    } else if (spec->kind == 'I' && is_null) {
        status = diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                           "null values cannot be formatted as an SQL identifier");
    } else if (spec->kind == 'I') {
        identifier_show(sql_style(call->cx), buf_slice(&raw), &shown);
    } else if (is_null) {
        buf_append_text(&shown, "NULL");
    } else {
        func_quote_literal(buf_slice(&raw), &shown);
    }
    size_t length = utf8_length(buf_slice(&shown));
    size_t padding = (size_t)spec->width > length ? (size_t)spec->width - length : 0;
    if (spec->left) {
        buf_append(out, shown.data, shown.size);
    }
    if (padding > 0) {
        memset(buf_extend(out, padding), ' ', padding);
    }
    if (!spec->left) {
        buf_append(out, shown.data, shown.size);
    }
    buf_deinit(&shown);
    buf_deinit(&raw);
    return status;
}

static enum status
format_row(struct func_call *call, struct slice text, const struct vector *args,
           unsigned arg_count, unsigned row, struct buf *out)
{
    unsigned next = 1;
    for (size_t at = 0; at < text.size;) {
        if (text.data[at] != '%') {
            const uint8_t *plain = text.data + at,
                          *next_spec = memchr(plain, '%', text.size - at);
            size_t size = next_spec == NULL ? text.size - at : (size_t)(next_spec - plain);
            buf_append(out, plain, size);
            at += size;
            continue;
        }
        struct format_spec spec;
        at = read_spec(text, at + 1, &spec);
        if (spec.arg_is_zero) {
            return func__invalid(call,
                                 "format specifies argument 0, but arguments are numbered "
                                 "from 1");
        }
        if (spec.kind == '%') {
            buf_append(out, "%", 1);
            continue;
        }
        if (spec.kind == 0) {
            (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                            "unterminated format() type specifier");
            diag_hint(call->diag, "For a single \"%%\" use \"%%%%\".");
            return STATUS_INVALID;
        }
        if (spec.kind != 's' && spec.kind != 'I' && spec.kind != 'L') {
            (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                            "unrecognized format() type specifier \"%c\"", spec.kind);
            diag_hint(call->diag, "For a single \"%%\" use \"%%%%\".");
            return STATUS_INVALID;
        }
        unsigned width_arg = spec.width_arg != 0 ? spec.width_arg : next;
        next = spec.width_is_arg ? width_arg + 1 : next;
        unsigned arg = spec.arg != 0 ? spec.arg : next;
        next = arg + 1;
        if (arg >= arg_count || (spec.width_is_arg && width_arg >= arg_count)) {
            return func__invalid(call, "too few arguments for format()");
        }
        if (spec.width_is_arg && !vector_is_null(&args[width_arg], row)) {
            TRY(read_width(call, &args[width_arg], row, &spec));
        }
        TRY(format_one(call, &spec, &args[arg], row, out));
        TRY(func__check_room(call, call->arena, out->size));
    }
    return STATUS_OK;
}

enum status
format_any(FUNC_PARAMETERS)
{
    struct buf text = BUF_EMPTY;
    struct slice *r = result->data;
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < count && status == STATUS_OK; i++) {
        if (vector_is_null(&args[0], i)) {
            func__set_null(call, result, i, count);
            continue;
        }
        buf_clear(&text);
        status = format_row(call, VECTOR_AT(&args[0], struct slice, i), args, call->arg_count,
                            i, &text);
        if (status == STATUS_OK) {
            status = func__keep_text(call, &text, &r[i]);
        }
    }
    buf_deinit(&text);
    return status;
}

/* ---- types ---- */

enum status
type_of_any(FUNC_PARAMETERS)
{
    UNUSED(call);
    for (unsigned i = 0; i < count; i++) {
        ((uint32_t *)result->data)[i] = args[0].type->oid;
    }
    return STATUS_OK;
}

DEFINE_ROWS(num_nulls, call->arg_count)
{
    for (unsigned i = 0; i < call->arg_count; i++) {
        out->i32 += v[i].is_null;
    }
    return STATUS_OK;
}

DEFINE_ROWS(num_nonnulls, call->arg_count)
{
    TRY(num_nulls_row(call, v, out));
    out->i32 = (int32_t)call->arg_count - out->i32;
    return STATUS_OK;
}

/* float8send() and its like: the binary form of the wire. */
DEFINE_ROWS_OF(send_any, 1)
{
    struct buf bytes = BUF_EMPTY;
    return func__take_text(call, value_to_binary(types[0], &v[0], &bytes, call->diag), &bytes,
                           out);
}
