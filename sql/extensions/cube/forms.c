/* forms.c: a cube as it is stored, as text, and in the binary form of the wire.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "base/unicode.h"
#include "base/wait.h"
#include "sql/extensions/cube/corners.h"
#include "sql/func/implement.h"
#include "sql/types/number_text.h"

#include <math.h>
#include <strings.h>

#define POINT_BIT 0x80000000U
#define HEADER_BYTES ((size_t)4)
#define NUMBER_BYTES sizeof(double)

/* ---- the stored form ---- */

static uint64_t
bits_of(double number)
{
    return get_u64((struct value){.f64 = number}.wide);
}

/* Writes the bounds that are not 0. The byte before each one sorts the list against one that
 * has a 0 there: below it for a negative number, and above it for a positive one. */
static uint8_t *
put_bounds(const struct cube *cube, bool are_upper, uint8_t *at)
{
    for (unsigned i = 0; i < cube->count; i++) {
        const double first = cube->corners[0][i], second = cube->corners[!cube->is_point][i];
        const double bound =
            (func__compare_double(first, second) > 0) == are_upper ? first : second;
        if (bound != 0) {
            *at = (uint8_t)(bound < 0 ? i : 2 * CUBE_DIMENSIONS_MAX - i);
            put_be64(at + 1, isnan(bound) ? UINT64_MAX
                             : bound < 0  ? ~bits_of(bound)
                                          : bits_of(bound));
            at += 1 + NUMBER_BYTES;
        }
    }
    *at = CUBE_DIMENSIONS_MAX;
    return at + 1;
}

struct slice
cube_store(const struct cube *cube, struct arena *arena)
{
    uint8_t bytes[KEYED_HEADER_BYTES + 3 + HEADER_BYTES +
                  (2 * NUMBER_BYTES + 1) * 2 * CUBE_DIMENSIONS_MAX];
    uint8_t *key = bytes + KEYED_HEADER_BYTES;
    uint8_t *at = put_bounds(cube, true, put_bounds(cube, false, key));
    *at++ = (uint8_t)cube->count;
    put_u32(bytes, (uint32_t)(at - key));
    put_be32(at, cube->count | (cube->is_point ? POINT_BIT : 0));
    at += HEADER_BYTES;
    for (unsigned corner = 0; corner < (cube->is_point ? 1U : 2U); corner++) {
        for (unsigned i = 0; i < cube->count; i++, at += NUMBER_BYTES) {
            put_be64(at, bits_of(cube->corners[corner][i]));
        }
    }
    return arena_copy(arena, slice_make(bytes, (size_t)(at - bytes)));
}

struct slice
cube_binary(struct slice value)
{
    const size_t begin = KEYED_HEADER_BYTES + keyed_key(value).size;
    return slice_make(value.data + begin, value.size - begin);
}

/* The form has been checked. */
static void
open_binary(const uint8_t *form, struct cube *cube)
{
    cube->count = get_be32(form) & ~POINT_BIT;
    cube->is_point = (get_be32(form) & POINT_BIT) != 0;
    for (size_t corner = 0; corner < 2; corner++) {
        const size_t first = cube->is_point ? 0 : corner * cube->count;
        for (size_t i = 0; i < cube->count; i++) {
            const uint64_t bits = get_be64(form + HEADER_BYTES + (first + i) * NUMBER_BYTES);
            memcpy(&cube->corners[corner][i], &bits, NUMBER_BYTES);
        }
    }
}

void
cube_open(struct slice value, struct cube *cube_out)
{
    open_binary(cube_binary(value).data, cube_out);
}

void
cube_append_form(struct slice value, struct buf *out)
{
    const struct slice form = cube_binary(value);
    buf_u32(out, get_be32(form.data));
    for (size_t at = HEADER_BYTES; at < form.size; at += NUMBER_BYTES) {
        buf_u64(out, get_be64(form.data + at));
    }
}

static int
compare_keys(const struct type *type, const struct value *a, const struct value *b)
{
    UNUSED(type);
    return slice_compare(keyed_key(a->bytes), keyed_key(b->bytes));
}

static uint64_t
hash_key(const struct type *type, const struct value *value)
{
    UNUSED(type);
    return hash64(keyed_key(value->bytes), 0);
}

/* ---- text ---- */

struct cube_parser {
    struct slice rest;  /* behind the token */
    struct slice token; /* empty at the end */
    bool is_number;
    struct diag *diag;
};

/* The numbers of a corner as they were written, with commas between them. */
struct written_corner {
    struct buf numbers;
    size_t count;
};

static bool
has_at(struct slice text, size_t at, const char *signs)
{
    return at < text.size && text.data[at] != 0 && strchr(signs, text.data[at]) != NULL;
}

static size_t
skip_digits(struct slice text, size_t at)
{
    while (has_at(text, at, "0123456789")) {
        at++;
    }
    return at;
}

/* Of the number with which the text begins; 0: there is none. NaN takes no sign. */
static size_t
number_size(struct slice text)
{
    static const char *const words[] = {"infinity", "inf", "nan"};
    const size_t begin = has_at(text, 0, "+-");
    for (size_t i = 0; i < ARRAY_SIZE(words) - begin; i++) {
        const size_t size = strlen(words[i]);
        if (text.size - begin >= size &&
            strncasecmp((const char *)text.data + begin, words[i], size) == 0) {
            return begin + size;
        }
    }
    const size_t whole = skip_digits(text, begin);
    const size_t end = has_at(text, whole, ".") ? skip_digits(text, whole + 1) : whole;
    if (whole == begin && end <= whole + 1) {
        return 0;
    }
    const size_t exponent = end + 1 + has_at(text, end + 1, "+-");
    const size_t last = has_at(text, end, "eE") ? skip_digits(text, exponent) : exponent;
    return last > exponent ? last : end;
}

static void
advance(struct cube_parser *p)
{
    while (has_at(p->rest, 0, " \t\n\r\f")) {
        p->rest = slice_make(p->rest.data + 1, p->rest.size - 1);
    }
    size_t size = p->rest.size == 0 ? 0 : number_size(p->rest);
    p->is_number = size > 0;
    if (size == 0 && p->rest.size > 0) {
        size = MIN(utf8_size(p->rest.data[0]), p->rest.size);
    }
    p->token = slice_make(p->rest.data, size);
    p->rest = size == 0 ? p->rest : slice_make(p->rest.data + size, p->rest.size - size);
}

static bool
take(struct cube_parser *p, const char *sign)
{
    const bool is_there = has_at(p->token, 0, sign);
    if (is_there) {
        advance(p);
    }
    return is_there;
}

static void
begin_refusal(struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
              "invalid input syntax for cube");
}

static enum status
refuse_token(const struct cube_parser *p)
{
    begin_refusal(p->diag);
    if (p->token.size == 0) {
        diag_detail(p->diag, "syntax error at end of input");
    } else {
        diag_detail(p->diag, "syntax error at or near \"%.*s\"", number_text_shown(p->token),
                    (const char *)p->token.data);
    }
    return STATUS_INVALID;
}

static enum status
expect(struct cube_parser *p, const char *sign)
{
    return take(p, sign) ? STATUS_OK : refuse_token(p);
}

static enum status
read_list(struct cube_parser *p, struct written_corner *corner)
{
    do {
        if (!p->is_number) {
            return refuse_token(p);
        }
        TRY(waiter_progress(p->token.size, p->diag));
        buf_append_text(&corner->numbers, corner->count++ == 0 ? "" : ",");
        buf_append(&corner->numbers, p->token.data, p->token.size);
        advance(p);
    } while (take(p, ","));
    return STATUS_OK;
}

static enum status
read_corner(struct cube_parser *p, struct written_corner *corner)
{
    TRY(expect(p, "("));
    TRY(has_at(p->token, 0, ")") ? STATUS_OK : read_list(p, corner));
    return expect(p, ")");
}

/* The forms are "1,2", "(1,2)", "(1,2),(3,4)" and "[(1,2),(3,4)]". */
static enum status
read_corners(struct cube_parser *p, struct written_corner corners[2], bool *is_point_out)
{
    *is_point_out = true;
    if (p->is_number) {
        return read_list(p, &corners[0]);
    }
    const bool has_brackets = take(p, "[");
    TRY(read_corner(p, &corners[0]));
    *is_point_out = !take(p, ",");
    if (*is_point_out) {
        return has_brackets ? refuse_token(p) : STATUS_OK;
    }
    TRY(read_corner(p, &corners[1]));
    return has_brackets ? expect(p, "]") : STATUS_OK;
}

static enum status
convert(const struct written_corner *corner, double *numbers, struct diag *diag)
{
    const struct slice text = buf_slice(&corner->numbers);
    for (size_t i = 0, at = 0; i < corner->count; i++) {
        const size_t size = number_size(slice_make(text.data + at, text.size - at));
        TRY(double_from_text(slice_make(text.data + at, size), &numbers[i], diag));
        at += size + 1;
    }
    return STATUS_OK;
}

/* As in PostgreSQL, text behind a cube is the last thing to be refused. */
static enum status
parse(struct cube_parser *p, struct written_corner corners[2], struct cube *cube)
{
    advance(p);
    TRY(read_corners(p, corners, &cube->is_point));
    if (!cube->is_point && corners[0].count != corners[1].count) {
        const struct slice a = buf_slice(&corners[0].numbers),
                           b = buf_slice(&corners[1].numbers);
        begin_refusal(p->diag);
        diag_detail(p->diag, "Different point dimensions in (%.*s) and (%.*s).",
                    number_text_shown(a), a.size > 0 ? (const char *)a.data : "",
                    number_text_shown(b), b.size > 0 ? (const char *)b.data : "");
        return STATUS_INVALID;
    }
    if (corners[0].count > CUBE_DIMENSIONS_MAX) {
        begin_refusal(p->diag);
        diag_detail(p->diag, CUBE_TOO_LARGE);
        return STATUS_INVALID;
    }
    cube->count = (unsigned)corners[0].count;
    TRY(convert(&corners[0], cube->corners[0], p->diag));
    TRY(convert(&corners[1], cube->corners[1], p->diag));
    return p->token.size == 0 ? STATUS_OK : refuse_token(p);
}

static enum status
read_text(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    struct cube_parser parser = {.rest = source->text, .diag = diag};
    struct written_corner corners[2] = {{BUF_EMPTY, 0}, {BUF_EMPTY, 0}};
    struct cube cube = {0};
    const enum status status = parse(&parser, corners, &cube);
    buf_deinit(&corners[0].numbers);
    buf_deinit(&corners[1].numbers);
    TRY(status);
    out->bytes = cube.is_point ? cube_store(&cube, arena) : cube_store_box(&cube, arena);
    return STATUS_OK;
}

static void
show_text(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    struct cube cube;
    cube_open(value->bytes, &cube);
    for (unsigned corner = 0; corner < (cube_is_point(&cube) ? 1U : 2U); corner++) {
        buf_append_text(out, corner == 0 ? "(" : ",(");
        for (unsigned i = 0; i < cube.count; i++) {
            buf_append_text(out, i == 0 ? "" : ", ");
            value_to_styled_text(TYPE_FLOAT8, &(struct value){.f64 = cube.corners[corner][i]},
                                 style, out);
        }
        buf_u8(out, ')');
    }
}

/* ---- the binary form ---- */

static enum status
refuse_binary(bool is_short, struct diag *diag)
{
    return is_short ? diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                                "insufficient data left in message")
                    : diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                                "incorrect binary data format");
}

static enum status
receive_binary(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
               struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    if (bytes.size < HEADER_BYTES) {
        return refuse_binary(true, diag);
    }
    const uint32_t header = get_be32(bytes.data), count = header & ~POINT_BIT;
    if (count > CUBE_DIMENSIONS_MAX) {
        diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                  "cube dimension is too large");
        diag_detail(diag, CUBE_TOO_LARGE);
        return STATUS_LIMIT;
    }
    const size_t size = HEADER_BYTES + NUMBER_BYTES * count * (header == count ? 2 : 1);
    if (bytes.size != size) {
        return refuse_binary(bytes.size < size, diag);
    }
    struct cube cube;
    open_binary(bytes.data, &cube);
    out->bytes = cube_store(&cube, arena);
    return STATUS_OK;
}

static enum status
send_binary(const struct type *type, const struct value *value, struct buf *out,
            struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    const struct slice form = cube_binary(value->bytes);
    buf_append(out, form.data, form.size);
    return STATUS_OK;
}

const struct type_ops cube_type_ops = {.read = read_text,
                                       .show = show_text,
                                       .receive = receive_binary,
                                       .send = send_binary,
                                       .compare = compare_keys,
                                       .hash = hash_key};
