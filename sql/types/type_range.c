/* type_range.c: int4range and its like, and their multiranges; see span.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/errors.h"
#include "base/hash.h"
#include "base/wait.h"
#include "sql/types/array.h"
#include "sql/types/datetime.h"
#include "sql/types/number_text.h"
#include "sql/types/span.h"
#include "sql/types/type_internal.h"

#include <stdlib.h>
#include <strings.h>

#define HEADER_BYTES 2
#define RANGE_STEPS 8 /* of waiter_work(), for one range of a multirange */

bool
type_is_range(const struct type *type)
{
    return type->ops == &type_range_ops;
}

bool
type_is_multirange(const struct type *type)
{
    return type->ops == &type_multirange_ops;
}

const struct type *
type_multirange(const struct type *range)
{
    unsigned count;
    const struct type *const *types = type_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (type_is_multirange(types[i]) && types[i]->element_type == range) {
            return types[i];
        }
    }
    return range->multirange;
}

void
type_make_range(const struct type_description *of, struct type *type, struct type *array)
{
    *type = of->multirange != NULL ? *TYPE_NUMRANGE : *TYPE_NUMMULTIRANGE;
    type->oid = of->oid;
    type->name = of->name;
    type->sql_name = of->sql_name;
    type->array_type = array;
    type->element_type = of->subtype;
    type->align = of->subtype->align == 'd' ? 'd' : 'i';
    type__make_array(of, type, array);
}

/* ---- bytes ---- */

static void
read_bound(const struct type *subtype, struct reader *reader, struct value *out)
{
    size_t size = column_kind_size(subtype->column_kind);
    size = size != 0 ? size : (size_t)read_varint(reader);
    const struct column_value column = {.bytes = read_slice(reader, size)};
    value_from_column(subtype, &column, out);
}

bool
span_open(const struct type *range, struct slice bytes, struct span *out)
{
    unsigned flags = bytes.data[0];
    struct reader reader =
        reader_make(slice_make(bytes.data + HEADER_BYTES, bytes.size - HEADER_BYTES));
    *out = (struct span){.lower = {.is_lower = true,
                                   .infinite = (flags & SPAN_LOWER_INFINITE) != 0,
                                   .inclusive = (flags & SPAN_LOWER_INCLUSIVE) != 0},
                         .upper = {.infinite = (flags & SPAN_UPPER_INFINITE) != 0,
                                   .inclusive = (flags & SPAN_UPPER_INCLUSIVE) != 0}};
    if ((flags & SPAN_EMPTY) != 0) {
        return false;
    }
    if (!out->lower.infinite) {
        read_bound(range->element_type, &reader, &out->lower.value);
    }
    if (!out->upper.infinite) {
        read_bound(range->element_type, &reader, &out->upper.value);
    }
    return true;
}

static void
write_bound(const struct type *subtype, const struct span_bound *bound, struct buf *out)
{
    uint8_t scratch[16];
    struct column_value column;
    if (bound->infinite) {
        return;
    }
    value_to_column(subtype, &bound->value, scratch, &column);
    if (column_kind_size(subtype->column_kind) == 0) {
        buf_varint(out, column.bytes.size);
    }
    buf_append(out, column.bytes.data, column.bytes.size);
}

static unsigned
flags_of(const struct span *span)
{
    return span == NULL ? SPAN_EMPTY
                        : (span->lower.infinite ? SPAN_LOWER_INFINITE : 0U) |
                              (span->upper.infinite ? SPAN_UPPER_INFINITE : 0U) |
                              (span->lower.inclusive ? SPAN_LOWER_INCLUSIVE : 0U) |
                              (span->upper.inclusive ? SPAN_UPPER_INCLUSIVE : 0U);
}

struct spans
spans_open(const struct type *type, struct slice bytes, struct arena *arena)
{
    struct spans spans = {0};
    if (type_is_range(type)) {
        spans.items = arena_new(arena, struct span);
        spans.count = span_open(type, bytes, spans.items);
        return spans;
    }
    struct array array = array_open(type, bytes);
    struct value range;
    spans.items = arena_array(arena, struct span, array.count + 1);
    while (array_next(&array, &range)) {
        spans.count += span_open(type->element_type, range.bytes, &spans.items[spans.count]);
    }
    return spans;
}

/* ---- order ---- */

int
span_compare_bounds(const struct type *subtype, const struct span_bound *a,
                    const struct span_bound *b)
{
    int outside_a = a->is_lower ? -1 : 1, outside_b = b->is_lower ? -1 : 1;
    if (a->infinite || b->infinite) {
        return (a->infinite ? outside_a : 0) - (b->infinite ? outside_b : 0);
    }
    int order = value_compare(subtype, &a->value, &b->value);
    /* a bound that is left out lies a little further inside */
    return order != 0 ? order : (b->inclusive ? 0 : outside_b) - (a->inclusive ? 0 : outside_a);
}

bool
span_touches(const struct type *range, const struct span_bound *upper,
             const struct span_bound *lower)
{
    return !upper->infinite && !lower->infinite && upper->inclusive != lower->inclusive &&
           value_compare(range->element_type, &upper->value, &lower->value) == 0;
}

static int
compare_spans(const struct type *range, const struct span *a, const struct span *b)
{
    int order = span_compare_bounds(range->element_type, &a->lower, &b->lower);
    return order != 0 ? order : span_compare_bounds(range->element_type, &a->upper, &b->upper);
}

static int
range_compare(const struct type *type, const struct value *a, const struct value *b)
{
    struct span x, y;
    bool any_x = span_open(type, a->bytes, &x), any_y = span_open(type, b->bytes, &y);
    return any_x && any_y ? compare_spans(type, &x, &y) : any_x - any_y;
}

static uint64_t
range_hash(const struct type *type, const struct value *value)
{
    struct span span;
    if (!span_open(type, value->bytes, &span)) {
        return hash_word(SPAN_EMPTY);
    }
    uint64_t hash = hash_word(flags_of(&span));
    if (!span.lower.infinite) {
        hash = hash_word(hash * 31 + value_hash(type->element_type, &span.lower.value));
    }
    if (!span.upper.infinite) {
        hash = hash_word(hash * 31 + value_hash(type->element_type, &span.upper.value));
    }
    return hash;
}

/* ---- the normal form ---- */

/* The next value of a type that has one: [1,3] is [1,4). */
static enum status
step(const struct type *subtype, struct value *value, struct diag *diag)
{
    bool is_date = subtype == TYPE_DATE;
    if (subtype == TYPE_INT8) {
        return __builtin_add_overflow(value->i64, 1, &value->i64)
                   ? diag_fail(diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                               "bigint out of range")
                   : STATUS_OK;
    }
    if (__builtin_add_overflow(value->i32, 1, &value->i32) ||
        (is_date && value->i32 >= DATE_END)) {
        return diag_fail(diag, STATUS_INVALID,
                         is_date ? SQLSTATE_DATETIME_FIELD_OVERFLOW
                                 : SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                         is_date ? "date out of range" : "integer out of range");
    }
    return STATUS_OK;
}

static enum status
make_half_open(const struct type *range, struct span_bound *bound, struct diag *diag)
{
    const struct type *subtype = range->element_type;
    bool is_stepped = range->multirange == NULL /* built in */ &&
                      (subtype == TYPE_INT4 || subtype == TYPE_INT8 || subtype == TYPE_DATE);
    if (!is_stepped || bound->infinite || bound->inclusive == bound->is_lower ||
        (subtype == TYPE_DATE && !date_is_finite(bound->value.i32))) {
        return STATUS_OK;
    }
    bound->inclusive = bound->is_lower;
    return step(subtype, &bound->value, diag);
}

static bool
is_nothing(int order, const struct span *span)
{
    return order == 0 && !(span->lower.inclusive && span->upper.inclusive);
}

static int
compare_ends(const struct type *subtype, const struct span *span)
{
    return span->lower.infinite || span->upper.infinite
               ? -1
               : value_compare(subtype, &span->lower.value, &span->upper.value);
}

enum status
span_encode(const struct type *range, const struct span *given, struct arena *arena,
            struct slice *out, struct diag *diag)
{
    const struct type *subtype = range->element_type;
    struct span span;
    if (given != NULL) {
        span = *given;
        span.lower.inclusive &= !span.lower.infinite;
        span.upper.inclusive &= !span.upper.infinite;
        int order = compare_ends(subtype, &span);
        if (order > 0) {
            return diag_fail(
                diag, STATUS_INVALID, SQLSTATE_DATA_EXCEPTION,
                "range lower bound must be less than or equal to range upper bound");
        }
        given = is_nothing(order, &span) ? NULL : &span;
    }
    if (given != NULL) {
        TRY(make_half_open(range, &span.lower, diag));
        TRY(make_half_open(range, &span.upper, diag));
        given = is_nothing(compare_ends(subtype, &span), &span) ? NULL : &span;
    }
    struct buf bytes = BUF_EMPTY;
    buf_u8(&bytes, (uint8_t)flags_of(given));
    buf_u8(&bytes, (uint8_t)subtype->column_kind);
    if (given != NULL) {
        write_bound(subtype, &span.lower, &bytes);
        write_bound(subtype, &span.upper, &bytes);
    }
    *out = arena_copy(arena, buf_slice(&bytes));
    buf_deinit(&bytes);
    return STATUS_OK;
}

static int
compare_for_sort(const void *a, const void *b, void *range)
{
    return waiter_work(RANGE_STEPS) ? 0 : compare_spans(range, a, b);
}

void
spans_normalize(const struct type *range, struct spans *spans)
{
    const struct type *subtype = range->element_type;
    unsigned count = 0;
    if (spans->count > 1) {
        qsort_r(spans->items, spans->count, sizeof(*spans->items), compare_for_sort,
                (void *)range);
    }
    for (unsigned i = 0; i < spans->count; i++) {
        const struct span *next = &spans->items[i];
        struct span *last = count > 0 ? &spans->items[count - 1] : NULL;
        if (last == NULL || (span_compare_bounds(subtype, &last->upper, &next->lower) < 0 &&
                             !span_touches(range, &last->upper, &next->lower))) {
            spans->items[count++] = *next;
        } else if (span_compare_bounds(subtype, &last->upper, &next->upper) < 0) {
            last->upper = next->upper;
        }
    }
    spans->count = count;
}

enum status
spans_encode(const struct type *range, struct spans *spans, struct arena *arena,
             struct slice *out, struct diag *diag)
{
    struct array_builder builder;
    enum status status = STATUS_OK;
    spans_normalize(range, spans);
    array_begin(&builder, range);
    for (unsigned i = 0; i < spans->count && status == STATUS_OK; i++) {
        struct value value = {0};
        status = span_encode(range, &spans->items[i], arena, &value.bytes, diag);
        if (status == STATUS_OK) {
            array_add(&builder, &value);
        }
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    *out = array_finish(&builder, arena);
    return STATUS_OK;
}

/* ---- texts: "[1,5)", "empty"; "{[1,5),[7,9)}" ---- */

static enum status
malformed(const struct styled_text *source, const char *detail, struct diag *diag)
{
    (void)diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                    "malformed %s literal: \"%.*s\"",
                    type_is_range(source->type) ? "range" : "multirange",
                    number_text_shown(source->text), (const char *)source->text.data);
    diag_detail(diag, "%s", detail);
    return STATUS_INVALID;
}

static bool
is_space(uint8_t c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static const uint8_t *
skip_spaces(const uint8_t *at, const uint8_t *end)
{
    while (at < end && is_space(*at)) {
        at++;
    }
    return at;
}

static bool
begins_with_empty(const uint8_t *at, const uint8_t *end)
{
    return end - at >= 5 && strncasecmp((const char *)at, "empty", 5) == 0;
}

/* One bound, up to a comma or a bracket that no quotes hold; nothing at all: it is infinite. */
static enum status
read_bound_text(const struct styled_text *source, const uint8_t **at, const uint8_t *end,
                struct arena *arena, struct span_bound *bound, struct diag *diag)
{
    const uint8_t *p = *at;
    uint8_t *text = arena_alloc(arena, (size_t)(end - p) + 1);
    size_t size = 0;
    bool quoted = false;
    bound->infinite = p < end && (*p == ',' || *p == ')' || *p == ']');
    while (p < end && (quoted || (*p != ',' && *p != ')' && *p != ']'))) {
        if (*p == '\\') {
            if (++p == end) {
                break;
            }
            text[size++] = *p++;
        } else if (*p != '"') {
            text[size++] = *p++;
        } else if (quoted && p + 1 < end && p[1] == '"') {
            text[size++] = '"';
            p += 2;
        } else {
            quoted = !quoted;
            p++;
        }
    }
    *at = p;
    if (p == end) {
        return malformed(source, "Unexpected end of input.", diag);
    }
    const struct styled_text inner = {source->type->element_type, source->typmod,
                                      slice_make(text, size), source->style};
    return bound->infinite ? STATUS_OK
                           : value_from_styled_text(&inner, arena, &bound->value, diag);
}

static enum status
range_read(const struct styled_text *source, struct arena *arena, struct value *out,
           struct diag *diag)
{
    const uint8_t *end = source->text.data + source->text.size;
    const uint8_t *at = skip_spaces(source->text.data, end);
    struct span span = {.lower = {.is_lower = true}};
    if (begins_with_empty(at, end)) {
        return skip_spaces(at + 5, end) == end
                   ? span_encode(source->type, NULL, arena, &out->bytes, diag)
                   : malformed(source, "Junk after \"empty\" key word.", diag);
    }
    if (at == end || (*at != '[' && *at != '(')) {
        return malformed(source, "Missing left parenthesis or bracket.", diag);
    }
    span.lower.inclusive = *at++ == '[';
    TRY(read_bound_text(source, &at, end, arena, &span.lower, diag));
    if (*at++ != ',') {
        return malformed(source, "Missing comma after lower bound.", diag);
    }
    TRY(read_bound_text(source, &at, end, arena, &span.upper, diag));
    if (*at == ',') {
        return malformed(source, "Too many commas.", diag);
    }
    span.upper.inclusive = *at++ == ']';
    if (skip_spaces(at, end) != end) {
        return malformed(source, "Junk after right parenthesis or bracket.", diag);
    }
    return span_encode(source->type, &span, arena, &out->bytes, diag);
}

static void
show_bound(const struct type *subtype, const struct span_bound *bound,
           const struct text_style *style, struct buf *out)
{
    if (bound->infinite) {
        return;
    }
    struct buf text = BUF_EMPTY;
    value_to_styled_text(subtype, &bound->value, style, &text);
    bool quoted = text.size == 0;
    for (size_t i = 0; i < text.size; i++) {
        quoted |= is_space(text.data[i]) || memchr("\"\\()[],", text.data[i], 7) != NULL;
    }
    buf_append_text(out, quoted ? "\"" : "");
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '"' || text.data[i] == '\\') {
            buf_u8(out, text.data[i]);
        }
        buf_u8(out, text.data[i]);
    }
    buf_append_text(out, quoted ? "\"" : "");
    buf_deinit(&text);
}

static void
range_show(const struct type *type, const struct value *value, const struct text_style *style,
           struct buf *out)
{
    struct span span;
    if (!span_open(type, value->bytes, &span)) {
        buf_append_text(out, "empty");
        return;
    }
    buf_u8(out, span.lower.inclusive ? '[' : '(');
    show_bound(type->element_type, &span.lower, style, out);
    buf_u8(out, ',');
    show_bound(type->element_type, &span.upper, style, out);
    buf_u8(out, span.upper.inclusive ? ']' : ')');
}

/* The end of the range that begins here: after the bracket that closes it. */
static const uint8_t *
range_end(const uint8_t *at, const uint8_t *end)
{
    bool quoted = false;
    for (; at < end; at++) {
        if (*at == '\\') {
            at += at + 1 < end;
        } else if (*at == '"') {
            quoted = !quoted;
        } else if (!quoted && (*at == ')' || *at == ']')) {
            return at + 1;
        }
    }
    return NULL;
}

struct span_list {
    struct spans spans;
    unsigned capacity;
};

static struct span *
add_span(struct span_list *list, struct arena *arena)
{
    if (list->spans.count == list->capacity) {
        list->capacity = MAX(4U, 2 * list->capacity);
        struct span *grown = arena_array(arena, struct span, list->capacity);
        if (list->spans.count > 0) {
            memcpy(grown, list->spans.items, list->spans.count * sizeof(*grown));
        }
        list->spans.items = grown;
    }
    return &list->spans.items[list->spans.count];
}

static enum status
multirange_read(const struct styled_text *source, struct arena *arena, struct value *out,
                struct diag *diag)
{
    const struct type *range = source->type->element_type;
    const uint8_t *end = source->text.data + source->text.size;
    const uint8_t *at = skip_spaces(source->text.data, end);
    struct span_list list = {0};
    if (at == end || *at != '{') {
        return malformed(source, "Missing left brace.", diag);
    }
    at = skip_spaces(at + 1, end);
    for (bool first = true; at < end && (*at != '}' || !first); first = false) {
        const uint8_t *stop = begins_with_empty(at, end) ? at + 5
                              : *at == '[' || *at == '(' ? range_end(at, end)
                                                         : at;
        if (stop == at) {
            return malformed(source, "Expected range start.", diag);
        }
        if (stop == NULL) {
            break;
        }
        const struct styled_text one = {range, source->typmod,
                                        slice_make(at, (size_t)(stop - at)), source->style};
        struct value value = {0};
        TRY(range_read(&one, arena, &value, diag));
        struct span *next = add_span(&list, arena);
        list.spans.count += span_open(range, value.bytes, next);
        at = skip_spaces(stop, end);
        if (at < end && *at == '}') {
            break;
        }
        if (at < end && *at != ',') {
            return malformed(source, "Expected comma or end of multirange.", diag);
        }
        at = skip_spaces(at + (at < end), end);
    }
    if (at == end || *at != '}') {
        return malformed(source, "Unexpected end of input.", diag);
    }
    if (skip_spaces(at + 1, end) != end) {
        return malformed(source, "Junk after closing right brace.", diag);
    }
    return spans_encode(range, &list.spans, arena, &out->bytes, diag);
}

static void
multirange_show(const struct type *type, const struct value *value,
                const struct text_style *style, struct buf *out)
{
    struct array ranges = array_open(type, value->bytes);
    struct value range;
    buf_u8(out, '{');
    while (array_next(&ranges, &range)) {
        buf_append_text(out, ranges.position > 1 ? "," : "");
        range_show(type->element_type, &range, style, out);
    }
    buf_u8(out, '}');
}

/* ---- the wire's binary form: the flags, and each finite bound with its size; of a multirange
 * the number of ranges, and each with its size ---- */

static enum status
receive_sized(const struct type *type, const struct binary_source *whole, struct reader *reader,
              struct arena *arena, struct value *out, struct diag *diag)
{
    const struct binary_source source = {type, whole->typmod,
                                         read_slice(reader, read_be32(reader)), whole->map};
    return reader->failed ? type__short_binary(slice_make("", 1), diag)
                          : value_receive(&source, arena, out, diag);
}

static enum status
check_end(const struct reader *reader, struct diag *diag)
{
    return reader_left(reader) == 0
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                           "invalid message format");
}

static enum status
range_receive(const struct binary_source *source, struct arena *arena, struct value *out,
              struct diag *diag)
{
    const struct type *type = source->type;
    const struct slice bytes = source->bytes;
    struct reader reader = reader_make(bytes);
    unsigned flags = read_u8(&reader);
    struct span span = {.lower = {.is_lower = true,
                                  .infinite = (flags & SPAN_LOWER_INFINITE) != 0,
                                  .inclusive = (flags & SPAN_LOWER_INCLUSIVE) != 0},
                        .upper = {.infinite = (flags & SPAN_UPPER_INFINITE) != 0,
                                  .inclusive = (flags & SPAN_UPPER_INCLUSIVE) != 0}};
    if (reader.failed) {
        return type__short_binary(bytes, diag);
    }
    bool is_empty = (flags & SPAN_EMPTY) != 0;
    if (!is_empty && !span.lower.infinite) {
        TRY(receive_sized(type->element_type, source, &reader, arena, &span.lower.value, diag));
    }
    if (!is_empty && !span.upper.infinite) {
        TRY(receive_sized(type->element_type, source, &reader, arena, &span.upper.value, diag));
    }
    TRY(check_end(&reader, diag));
    return span_encode(type, is_empty ? NULL : &span, arena, &out->bytes, diag);
}

static enum status
send_sized(const struct type *type, const struct value *value, const struct encoding_map *map,
           struct buf *out, struct diag *diag)
{
    size_t start = out->size;
    buf_be32(out, 0);
    TRY(value_send(type, value, map, out, diag));
    put_be32(out->data + start, (uint32_t)(out->size - start - 4));
    return STATUS_OK;
}

static enum status
range_send(const struct type *type, const struct value *value, const struct encoding_map *map,
           struct buf *out, struct diag *diag)
{
    struct span span;
    bool any = span_open(type, value->bytes, &span);
    buf_u8(out, (uint8_t)flags_of(any ? &span : NULL));
    if (any && !span.lower.infinite) {
        TRY(send_sized(type->element_type, &span.lower.value, map, out, diag));
    }
    return any && !span.upper.infinite
               ? send_sized(type->element_type, &span.upper.value, map, out, diag)
               : STATUS_OK;
}

static enum status
multirange_receive(const struct binary_source *source, struct arena *arena, struct value *out,
                   struct diag *diag)
{
    const struct type *type = source->type;
    const struct slice bytes = source->bytes;
    const struct type *range = type->element_type;
    struct reader reader = reader_make(bytes);
    struct span_list list = {0};
    uint32_t count = read_be32(&reader);
    for (uint32_t i = 0; i < count && !reader.failed; i++) {
        struct value value = {0};
        TRY(receive_sized(range, source, &reader, arena, &value, diag));
        struct span *next = add_span(&list, arena);
        list.spans.count += span_open(range, value.bytes, next);
    }
    TRY(reader.failed ? type__short_binary(bytes, diag) : check_end(&reader, diag));
    return spans_encode(range, &list.spans, arena, &out->bytes, diag);
}

static enum status
multirange_send(const struct type *type, const struct value *value,
                const struct encoding_map *map, struct buf *out, struct diag *diag)
{
    struct array ranges = array_open(type, value->bytes);
    struct value range;
    buf_be32(out, ranges.count);
    while (array_next(&ranges, &range)) {
        TRY(send_sized(type->element_type, &range, map, out, diag));
    }
    return STATUS_OK;
}

const struct type_ops type_range_ops = {.read = range_read,
                                        .show = range_show,
                                        .receive_parts = range_receive,
                                        .send_parts = range_send,
                                        .compare = range_compare,
                                        .hash = range_hash};
/* Arrays order by their elements, then by their number: so do multiranges. */
const struct type_ops type_multirange_ops = {.read = multirange_read,
                                             .show = multirange_show,
                                             .receive_parts = multirange_receive,
                                             .send_parts = multirange_send,
                                             .compare = type__compare_elements,
                                             .hash = type__hash_elements};
