/* text_func.c: functions of texts and byte strings: parts, lengths, case, trimming, padding.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/text/text_func.h"
#include "base/errors.h"
#include "base/unicode.h"
#include "sql/func/implement.h"
#include "sql/func/text/ascii_calls.h"
#include "sql/func/text/byte_calls.h"
#include "sql/types/lookup3.h"
#include "sql/types/utf8.h"

static enum status
too_long(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                     "requested length too large");
}
#define TEXT_MAX ((size_t)0x3fffffff - 4) /* as PostgreSQL */

DEFINE_ROWS(text_concat, 2)
{
    struct slice a = v[0].bytes, b = v[1].bytes;
    TRY(func__check_room(call, call->arena, a.size + b.size));
    uint8_t *bytes = arena_alloc(call->arena, a.size + b.size + 1);
    if (a.size > 0) {
        memcpy(bytes, a.data, a.size);
    }
    if (b.size > 0) {
        memcpy(bytes + a.size, b.data, b.size);
    }
    out->bytes = slice_make(bytes, a.size + b.size);
    return STATUS_OK;
}

/* ---- lengths ---- */

DEFINE_ROWS(text_length, 1)
{
    UNUSED(call);
    out->i32 = (int32_t)utf8_length(v[0].bytes);
    return STATUS_OK;
}
DEFINE_ROWS(bpchar_length, 1)
{
    UNUSED(call);
    struct slice text = v[0].bytes;
    while (text.size > 0 && text.data[text.size - 1] == ' ') {
        text.size--;
    }
    out->i32 = (int32_t)utf8_length(text);
    return STATUS_OK;
}
DEFINE_ROWS(octet_length, 1)
{
    UNUSED(call);
    out->i32 = (int32_t)v[0].bytes.size;
    return STATUS_OK;
}
DEFINE_ROWS(bit_length, 1)
{
    UNUSED(call);
    out->i32 = (int32_t)(v[0].bytes.size * 8);
    return STATUS_OK;
}

/* ---- case ---- */

enum { CASE_LOWER, CASE_UPPER, CASE_TITLE };

static struct slice
change_ascii(struct func_call *call, struct slice text, int mode)
{
    uint8_t *bytes = arena_alloc(call->arena, text.size + 1);
    uint8_t first = mode == CASE_UPPER ? 'a' : 'A';
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        bytes[i] = (uint8_t)(c - first) < 26 ? c ^ 0x20 : c;
    }
    return slice_make(bytes, text.size);
}

static enum status
change_case(struct func_call *call, struct slice text, int mode, struct value *out)
{
    TRY(func__check_room(call, call->arena, text.size * 2));
    bool ascii_only = func_knows_ascii_only(call);
    if (mode != CASE_TITLE && (ascii_only || utf8_is_ascii(text))) {
        out->bytes = change_ascii(call, text, mode);
        return STATUS_OK;
    }
    uint8_t *bytes = arena_alloc(call->arena, text.size * 2 + 4); /* at most 2 -> 3 bytes */
    size_t size = 0;
    bool in_word = false;
    for (size_t at = 0; at < text.size; at += utf8_size(text.data[at])) {
        if (waiter_work(WIDE_STEPS)) {
            break;
        }
        uint32_t code = utf8_decode(text.data + at);
        bool upper = mode == CASE_UPPER || (mode == CASE_TITLE && !in_word);
        bool is_known = code < 0x80 || !ascii_only;
        in_word = mode == CASE_TITLE && is_known && unicode_is(UNICODE_ALNUM, code);
        code = !is_known ? code : upper ? unicode_upper(code) : unicode_lower(code);
        size += utf8_encode(code, bytes + size);
    }
    out->bytes = slice_make(bytes, size);
    return STATUS_OK;
}
DEFINE_ROWS(text_lower, 1)
{
    return change_case(call, v[0].bytes, CASE_LOWER, out);
}
DEFINE_ROWS(text_upper, 1)
{
    return change_case(call, v[0].bytes, CASE_UPPER, out);
}
DEFINE_ROWS(text_initcap, 1)
{
    return change_case(call, v[0].bytes, CASE_TITLE, out);
}

/* ---- parts ---- */

/* Characters [from, from + length), from 1; what lies before the text counts. */
static enum status
substring(struct func_call *call, struct slice text, int64_t from, int64_t length, bool bytes,
          struct value *out)
{
    if (length < 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SUBSTRING_ERROR,
                         "negative substring length not allowed");
    }
    int64_t end = from + length; /* both within 33 bits */
    int64_t begin = MAX(from, 1);
    if (end <= begin) {
        out->bytes = slice_make(text.data, 0);
        return STATUS_OK;
    }
    size_t first, last;
    if (bytes || utf8_is_ascii(text)) {
        first = MIN((size_t)(begin - 1), text.size);
        last = MIN((size_t)(end - 1), text.size);
    } else {
        first = utf8_offset(text, (size_t)(begin - 1));
        struct slice rest = slice_make(text.data + first, text.size - first);
        last = first + utf8_offset(rest, (size_t)(end - begin));
    }
    out->bytes = slice_make(text.data + first, last - first);
    return STATUS_OK;
}
DEFINE_ROWS(text_substr, 3)
{
    return substring(call, v[0].bytes, v[1].i32, v[2].i32, false, out);
}
DEFINE_ROWS(text_substr_from, 2)
{
    return substring(call, v[0].bytes, v[1].i32, UINT32_MAX, false, out);
}
DEFINE_ROWS(bytea_substr, 3)
{
    return substring(call, v[0].bytes, v[1].i32, v[2].i32, true, out);
}
DEFINE_ROWS(bytea_substr_from, 2)
{
    return substring(call, v[0].bytes, v[1].i32, UINT32_MAX, true, out);
}
/* A negative count leaves so many off at the other end. */
DEFINE_ROWS(text_left, 2)
{
    UNUSED(call);
    int64_t n = v[1].i32 >= 0 ? v[1].i32 : (int64_t)utf8_length(v[0].bytes) + v[1].i32;
    out->bytes = slice_make(v[0].bytes.data, utf8_offset(v[0].bytes, (size_t)MAX(n, 0)));
    return STATUS_OK;
}
DEFINE_ROWS(text_right, 2)
{
    UNUSED(call);
    int32_t n = v[1].i32;
    int64_t skip = n >= 0           ? (int64_t)utf8_length(v[0].bytes) - n
                   : n == INT32_MIN ? 0 /* as PostgreSQL, where -n is n then */
                                    : -(int64_t)n;
    size_t at = utf8_offset(v[0].bytes, (size_t)MAX(skip, 0));
    out->bytes = slice_make(v[0].bytes.data + at, v[0].bytes.size - at);
    return STATUS_OK;
}

/* overlay(text placing part from n for m) */
static enum status
overlay(struct func_call *call, struct slice text, struct slice part, int64_t from,
        int64_t length, struct value *out)
{
    struct value head, tail;
    bool bytes = call->result_type == TYPE_BYTEA;
    if (from <= 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SUBSTRING_ERROR,
                         "negative substring length not allowed");
    }
    if (from + length > INT32_MAX) {
        return func__out_of_range(call, "integer");
    }
    TRY(substring(call, text, 1, from - 1, bytes, &head));
    TRY(substring(call, text, from + length, UINT32_MAX, bytes, &tail));
    TRY(func__check_room(call, call->arena, text.size + part.size));
    struct buf built = BUF_EMPTY;
    buf_append(&built, head.bytes.data, head.bytes.size);
    buf_append(&built, part.data, part.size);
    buf_append(&built, tail.bytes.data, tail.bytes.size);
    out->bytes = arena_copy(call->arena, buf_slice(&built));
    buf_deinit(&built);
    return STATUS_OK;
}
DEFINE_ROWS(text_overlay, 4)
{
    return overlay(call, v[0].bytes, v[1].bytes, v[2].i32, v[3].i32, out);
}
DEFINE_ROWS(bytea_overlay_all, 3)
{
    return overlay(call, v[0].bytes, v[1].bytes, v[2].i32, (int64_t)v[1].bytes.size, out);
}
DEFINE_ROWS(text_overlay_all, 3)
{
    return overlay(call, v[0].bytes, v[1].bytes, v[2].i32, (int64_t)utf8_length(v[1].bytes),
                   out);
}

DEFINE_ROWS(text_position, 2)
{
    UNUSED(call);
    const uint8_t *at =
        v[1].bytes.size == 0 ? v[0].bytes.data : func__find(v[0].bytes, v[1].bytes);
    bool found = at != NULL || v[1].bytes.size == 0;
    size_t before = at != NULL ? (size_t)(at - v[0].bytes.data) : 0;
    out->i32 = found ? (int32_t)utf8_length(slice_make(v[0].bytes.data, before)) + 1 : 0;
    return STATUS_OK;
}
DEFINE_ROWS(text_starts_with, 2)
{
    UNUSED(call);
    out->b = v[0].bytes.size >= v[1].bytes.size &&
             slice_equal(slice_make(v[0].bytes.data, v[1].bytes.size), v[1].bytes);
    return STATUS_OK;
}
DEFINE_ROWS(text_replace, 3)
{
    struct slice rest = v[0].bytes, from = v[1].bytes;
    if (from.size == 0 || func__find(rest, from) == NULL) {
        out->bytes = v[0].bytes;
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    enum status status = STATUS_OK;
    for (const uint8_t *at; status == STATUS_OK && (at = func__find(rest, from)) != NULL;) {
        size_t before = (size_t)(at - rest.data);
        buf_append(&text, rest.data, before);
        buf_append(&text, v[2].bytes.data, v[2].bytes.size);
        rest = slice_make(at + from.size, rest.size - before - from.size);
        status = waiter_work(ROW_STEPS + before / 8)
                     ? waiter_report_work(call->diag)
                     : func__check_room(call, call->arena, text.size);
    }
    if (status == STATUS_OK) {
        buf_append(&text, rest.data, rest.size);
        out->bytes = arena_copy(call->arena, buf_slice(&text));
    }
    buf_deinit(&text);
    return status;
}
/* The byte where a character stands in a set of them; the set's size: it does not. Those of
 * ASCII are looked up, for sets may be long. */
struct char_set {
    struct slice text;
    uint32_t ascii[128]; /* place + 1 of the first; 0: not in it */
};

static void
char_set_init(struct char_set *set, struct slice text)
{
    *set = (struct char_set){.text = text};
    for (size_t at = 0; at < text.size && !waiter_work(1); at += utf8_size(text.data[at])) {
        uint8_t c = text.data[at];
        if (c < 0x80 && set->ascii[c] == 0) {
            set->ascii[c] = (uint32_t)at + 1;
        }
    }
}

static size_t
char_set_find(const struct char_set *set, struct slice c)
{
    if (c.data[0] < 0x80) {
        uint32_t place = set->ascii[c.data[0]];
        return place == 0 ? set->text.size : place - 1;
    }
    size_t at = 0;
    while (at < set->text.size && !waiter_work(1) &&
           !slice_equal(c, slice_make(set->text.data + at, utf8_size(set->text.data[at])))) {
        at += utf8_size(set->text.data[at]);
    }
    return at;
}

/* Each character of `from` becomes the one at its place in `to`, or nothing. */
DEFINE_ROWS(text_translate, 3)
{
    struct buf text = BUF_EMPTY;
    struct char_set set;
    struct slice from = v[1].bytes, to = v[2].bytes;
    bool single = utf8_is_ascii(from) && utf8_is_ascii(to); /* places are counts */
    char_set_init(&set, from);
    for (size_t at = 0; at < v[0].bytes.size && !waiter_work(4);) {
        struct slice c = slice_make(v[0].bytes.data + at, utf8_size(v[0].bytes.data[at]));
        at += c.size;
        size_t place = char_set_find(&set, c);
        if (place < from.size) {
            size_t index = single ? place : utf8_length(slice_make(from.data, place));
            size_t target = single ? MIN(index, to.size) : utf8_offset(to, index);
            c = target < to.size ? slice_make(to.data + target, utf8_size(to.data[target]))
                                 : slice_make(NULL, 0);
            if (!single && waiter_work(place + target)) {
                break;
            }
        }
        buf_append(&text, c.data, c.size);
    }
    out->bytes = arena_copy(call->arena, buf_slice(&text));
    buf_deinit(&text);
    return STATUS_OK;
}
DEFINE_ROWS(text_split_part, 3)
{
    struct slice rest = v[0].bytes, separator = v[1].bytes;
    int64_t field = v[2].i32;
    if (field == 0) {
        return func__invalid(call, "field position must not be zero");
    }
    if (field < 0) { /* from the end: count the fields */
        int64_t fields = 1;
        struct slice scan = rest;
        for (const uint8_t *at;
             separator.size > 0 && (at = func__find(scan, separator)) != NULL;) {
            size_t used = (size_t)(at - scan.data) + separator.size;
            scan = slice_make(scan.data + used, scan.size - used);
            fields++;
            if (waiter_work(ROW_STEPS)) {
                break;
            }
        }
        field += fields + 1;
    }
    out->bytes = slice_make(rest.data, 0);
    for (int64_t i = 1; field > 0 && !waiter_work(ROW_STEPS); i++) {
        const uint8_t *at = separator.size > 0 ? func__find(rest, separator) : NULL;
        size_t size = at != NULL ? (size_t)(at - rest.data) : rest.size;
        if (i == field) {
            out->bytes = slice_make(rest.data, size);
            break;
        }
        if (at == NULL) {
            break;
        }
        rest = slice_make(at + separator.size, rest.size - size - separator.size);
    }
    return STATUS_OK;
}

/* ---- trimming ---- */

static struct slice
trim(struct slice text, struct slice characters, bool left, bool right)
{
    struct char_set set;
    char_set_init(&set, characters);
    while (left && text.size > 0) {
        size_t size = utf8_size(text.data[0]);
        if (char_set_find(&set, slice_make(text.data, size)) == characters.size) {
            break;
        }
        text = slice_make(text.data + size, text.size - size);
    }
    while (right && text.size > 0) {
        size_t last = text.size - 1;
        while (last > 0 && (text.data[last] & 0xc0) == 0x80) {
            last--;
        }
        struct slice c = slice_make(text.data + last, text.size - last);
        if (char_set_find(&set, c) == characters.size) {
            break;
        }
        text.size = last;
    }
    return text;
}
static const struct slice one_space = {.data = (const uint8_t *)" ", .size = 1};
#define TRIM_FUNCTIONS(name, left, right)                                                      \
    DEFINE_ROWS(name, 1)                                                                       \
    {                                                                                          \
        UNUSED(call);                                                                          \
        out->bytes = trim(v[0].bytes, one_space, left, right);                                 \
        return STATUS_OK;                                                                      \
    }                                                                                          \
    DEFINE_ROWS(name##_set, 2)                                                                 \
    {                                                                                          \
        UNUSED(call);                                                                          \
        out->bytes = trim(v[0].bytes, v[1].bytes, left, right);                                \
        return STATUS_OK;                                                                      \
    }
TRIM_FUNCTIONS(text_btrim, true, true)
TRIM_FUNCTIONS(text_ltrim, true, false)
TRIM_FUNCTIONS(text_rtrim, false, true)

/* ---- padding ---- */

static enum status
pad(struct func_call *call, struct slice text, int32_t wanted, struct slice fill, bool left,
    struct value *out)
{
    size_t length = utf8_length(text), target = (size_t)MAX(wanted, 0);
    if (target <= length || fill.size == 0) {
        out->bytes = slice_make(text.data, utf8_offset(text, target));
        return STATUS_OK;
    }
    if (target > TEXT_MAX / 4) {
        return too_long(call);
    }
    TRY(func__check_room(call, call->arena, target));
    struct buf padding = BUF_EMPTY;
    size_t fill_length = utf8_length(fill), missing = target - length;
    for (; missing >= fill_length && !waiter_work(4 + fill.size / 8); missing -= fill_length) {
        buf_append(&padding, fill.data, fill.size);
    }
    buf_append(&padding, fill.data, utf8_offset(fill, missing));
    uint8_t *bytes = arena_alloc(call->arena, text.size + padding.size);
    memcpy(bytes + (left ? 0 : text.size), padding.data, padding.size);
    if (text.size > 0) {
        memcpy(bytes + (left ? padding.size : 0), text.data, text.size);
    }
    out->bytes = slice_make(bytes, text.size + padding.size);
    buf_deinit(&padding);
    return STATUS_OK;
}
DEFINE_ROWS(text_lpad, 3)
{
    return pad(call, v[0].bytes, v[1].i32, v[2].bytes, true, out);
}
DEFINE_ROWS(text_lpad_space, 2)
{
    return pad(call, v[0].bytes, v[1].i32, one_space, true, out);
}
DEFINE_ROWS(text_rpad, 3)
{
    return pad(call, v[0].bytes, v[1].i32, v[2].bytes, false, out);
}
DEFINE_ROWS(text_rpad_space, 2)
{
    return pad(call, v[0].bytes, v[1].i32, one_space, false, out);
}
#define REPEAT_BYTES ((size_t)1 << 20) /* copied at once */
DEFINE_ROWS(text_repeat, 2)
{
    size_t times = (size_t)MAX(v[1].i32, 0), size = v[0].bytes.size;
    if (times > 0 && size > TEXT_MAX / times) {
        return too_long(call);
    }
    TRY(func__check_room(call, call->arena, size * times));
    uint8_t *bytes = arena_alloc(call->arena, size * times + 1);
    size_t done = MIN(size, size * times);
    if (done > 0) {
        memcpy(bytes, v[0].bytes.data, done);
    }
    while (done < size * times) {
        size_t from = done % size; /* a step of REPEAT_BYTES may end inside the text */
        size_t more = MIN(MIN(done - from, size * times - done), REPEAT_BYTES);
        if (waiter_work(more / 4)) {
            break;
        }
        memcpy(bytes + done, bytes + from, more);
        done += more;
    }
    out->bytes = slice_make(bytes, done);
    return STATUS_OK;
}
DEFINE_ROWS(text_reverse, 1)
{
    struct slice text = v[0].bytes;
    TRY(func__check_room(call, call->arena, text.size));
    uint8_t *bytes = arena_alloc(call->arena, text.size + 1);
    for (size_t at = 0; at < text.size && !waiter_work(1);) {
        size_t size = utf8_size(text.data[at]);
        memcpy(bytes + text.size - at - size, text.data + at, size);
        at += size;
    }
    out->bytes = slice_make(bytes, text.size);
    return STATUS_OK;
}

/* ---- codes ---- */

DEFINE_ROWS(text_ascii, 1)
{
    UNUSED(call);
    out->i32 = v[0].bytes.size > 0 ? (int32_t)utf8_decode(v[0].bytes.data) : 0;
    return STATUS_OK;
}
DEFINE_ROWS(text_chr, 1)
{
    int32_t code = v[0].i32;
    if (code == 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "null character not permitted");
    }
    if (code < 0) {
        return func__invalid(call, "character number must be positive");
    }
    const int32_t last = func_encoding(call) == DATABASE_UTF8 ? 0x10ffff : UINT8_MAX;
    if (code > last || (code >= 0xd800 && code <= 0xdfff)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         code > last ? "requested character too large for encoding: %d"
                                     : "requested character not valid for encoding: %d",
                         code);
    }
    uint8_t *bytes = arena_alloc(call->arena, 4);
    out->bytes = slice_make(bytes, utf8_encode((uint32_t)code, bytes));
    return STATUS_OK;
}
static struct slice
to_hex(struct func_call *call, uint64_t value)
{
    return slice_from_text(arena_printf(call->arena, "%lx", (unsigned long)value));
}
DEFINE_ROWS(to_hex_i32, 1)
{
    out->bytes = to_hex(call, (uint32_t)v[0].i32);
    return STATUS_OK;
}
DEFINE_ROWS(to_hex_i64, 1)
{
    out->bytes = to_hex(call, (uint64_t)v[0].i64);
    return STATUS_OK;
}
DEFINE_ROWS(text_hash, 1)
{
    UNUSED(call);
    out->i32 = (int32_t)(uint32_t)lookup3(v[0].bytes, 0);
    return STATUS_OK;
}
DEFINE_ROWS(text_hash_with_seed, 2)
{
    UNUSED(call);
    out->i64 = (int64_t)lookup3(v[0].bytes, (uint64_t)v[1].i64);
    return STATUS_OK;
}
DEFINE_ROWS(text_md5, 1)
{
    uint8_t digest[16];
    static const char hex[] = "0123456789abcdef";
    func__md5(v[0].bytes, digest);
    uint8_t *text = arena_alloc(call->arena, 32);
    for (unsigned i = 0; i < 16; i++) {
        text[2 * i] = (uint8_t)hex[digest[i] >> 4];
        text[2 * i + 1] = (uint8_t)hex[digest[i] & 15];
    }
    out->bytes = slice_make(text, 32);
    return STATUS_OK;
}
