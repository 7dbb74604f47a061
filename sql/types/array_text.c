/* array_text.c: arrays as text. The braces are read twice: first for the shape, which must be
 * right before any element is looked at, as PostgreSQL has it; then for the elements.
 *
 *   START --{--> LEVEL --x--> ELEMENT --,--> AFTER_COMMA --x--> ELEMENT
 *                LEVEL --"--> QUOTED --"--> QUOTED_END --,--> AFTER_COMMA
 *                     any of them --}--> LEVEL_END --,--> LEVEL_COMMA --{--> LEVEL
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/wait.h"
#include "sql/types/array.h"
#include "sql/types/number_text.h"
#include <strings.h>

#define ELEMENT_STEPS 16

static bool
is_space(uint8_t c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

char
array_delimiter(const struct type *element)
{
    return type_without_domain(element) == TYPE_BOX ? ';' : ',';
}

/* ---- out ---- */

static bool
must_quote(struct slice element, char delimiter)
{
    if (element.size == 0 ||
        (element.size == 4 && strncasecmp((const char *)element.data, "null", 4) == 0)) {
        return true;
    }
    for (size_t i = 0; i < element.size; i++) {
        uint8_t c = element.data[i];
        if (c == '"' || c == '\\' || c == '{' || c == '}' || c == delimiter || is_space(c)) {
            return true;
        }
    }
    return false;
}

static void
append_element(struct slice element, char delimiter, struct buf *out)
{
    if (!must_quote(element, delimiter)) {
        buf_append(out, element.data, element.size);
        return;
    }
    buf_append(out, "\"", 1);
    for (size_t i = 0; i < element.size && !waiter_work(1); i++) {
        if (element.data[i] == '"' || element.data[i] == '\\') {
            buf_append(out, "\\", 1);
        }
        buf_append(out, element.data + i, 1);
    }
    buf_append(out, "\"", 1);
}

static void
append_bounds(const struct array_shape *shape, struct buf *out)
{
    bool plain = true;
    for (unsigned i = 0; i < shape->dimensions; i++) {
        plain &= shape->lower[i] == 1;
    }
    for (unsigned i = 0; !plain && i < shape->dimensions; i++) {
        buf_printf(out, "[%d:%d]", shape->lower[i], shape->lower[i] + (shape->sizes[i] - 1));
    }
    buf_append_text(out, plain ? "" : "=");
}

/* How many levels begin, or end, at the element with this number. */
static unsigned
levels_at(const struct array_shape *shape, uint32_t number)
{
    unsigned levels = 0;
    uint32_t size = 1;
    for (unsigned i = shape->dimensions; i > 0; i--) {
        size *= (uint32_t)shape->sizes[i - 1];
        if (number % size != 0) {
            break;
        }
        levels++;
    }
    return levels;
}

static void
repeat(char c, unsigned count, struct buf *out)
{
    for (unsigned i = 0; i < count; i++) {
        buf_append(out, &c, 1);
    }
}

enum status
array_show_with(const struct type *type, struct slice bytes, array_element_show show, void *arg,
                struct buf *out)
{
    struct array array = array_open(type, bytes);
    if (array.count == 0) {
        buf_append_text(out, "{}");
        return STATUS_OK;
    }
    const char delimiter = array_delimiter(array.element);
    append_bounds(&array.shape, out);
    struct buf element = BUF_EMPTY;
    struct value value;
    enum status status = STATUS_OK;
    for (uint32_t i = 0;
         status == STATUS_OK && !waiter_work(1 + element.size) && array_next(&array, &value);
         i++) {
        repeat(delimiter, i > 0, out);
        repeat('{', levels_at(&array.shape, i), out);
        if (value.is_null) {
            buf_append_text(out, "NULL");
        } else {
            buf_clear(&element);
            status = show(arg, array.element, &value, &element);
            append_element(buf_slice(&element), delimiter, out);
        }
        repeat('}', levels_at(&array.shape, i + 1), out);
    }
    buf_deinit(&element);
    return status;
}

/* ---- in: the shape ---- */

struct scan {
    struct slice text;
    size_t at;
    char delimiter;
    size_t shown_from; /* errors show the text from here */
    struct diag *diag;
};

static enum status
malformed(const struct scan *scan, const char *detail, char what)
{
    struct slice shown =
        slice_make(scan->text.data + scan->shown_from, scan->text.size - scan->shown_from);
    (void)diag_fail(scan->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                    "malformed array literal: \"%.*s\"", number_text_shown(shown),
                    (const char *)shown.data);
    if (what == 0) {
        diag_detail(scan->diag, "%s", detail);
    } else {
        diag_detail(scan->diag, "%s \"%c\" character.", detail, what);
    }
    return STATUS_INVALID;
}

static enum status
too_deep(const struct scan *scan, unsigned dimensions)
{
    return diag_fail(scan->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                     "number of array dimensions (%u) exceeds the maximum allowed (%d)",
                     dimensions, ARRAY_DIMENSIONS_MAX);
}

static bool
skip_spaces(struct scan *scan)
{
    while (scan->at < scan->text.size && is_space(scan->text.data[scan->at])) {
        scan->at++;
    }
    return scan->at < scan->text.size;
}

static uint8_t
peek(const struct scan *scan)
{
    return scan->at < scan->text.size ? scan->text.data[scan->at] : 0;
}

/* False: there is no number. Too large a one is cut off, as atoi() may. */
static bool
read_bound(struct scan *scan, int32_t *out)
{
    size_t begin = scan->at;
    bool minus = peek(scan) == '-';
    int64_t value = 0;
    for (;; scan->at++) {
        uint8_t c = peek(scan);
        if (c >= '0' && c <= '9') {
            value = MIN(value * 10 + (c - '0'), (int64_t)INT32_MAX + 1);
        } else if (c != '-' && c != '+') {
            break;
        }
    }
    *out = (int32_t)(minus ? -value : MIN(value, INT32_MAX));
    return scan->at > begin;
}

/* "[1:2][0:3]=" */
static enum status
read_bounds(struct scan *scan, struct array_shape *shape)
{
    shape->dimensions = 0;
    while (skip_spaces(scan) && peek(scan) == '[') {
        int32_t upper = 0, lower = 1;
        scan->at++;
        if (shape->dimensions == ARRAY_DIMENSIONS_MAX) {
            return too_deep(scan, ARRAY_DIMENSIONS_MAX + 1);
        }
        if (!read_bound(scan, &upper)) {
            return malformed(scan,
                             "\"[\" must introduce explicitly-specified array dimensions.", 0);
        }
        if (peek(scan) == ':') {
            scan->at++;
            lower = upper;
            if (!read_bound(scan, &upper)) {
                return malformed(scan, "Missing array dimension value.", 0);
            }
        }
        if (peek(scan) != ']') {
            return malformed(scan, "Missing \"]\" after array dimensions.", 0);
        }
        scan->at++;
        if (upper < lower) {
            return diag_fail(scan->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                             "upper bound cannot be less than lower bound");
        }
        shape->lower[shape->dimensions] = lower;
        shape->sizes[shape->dimensions++] =
            (int32_t)MIN((int64_t)upper - lower + 1, (int64_t)INT32_MAX);
    }
    return STATUS_OK;
}

enum place {
    START,
    LEVEL,
    ELEMENT,
    QUOTED,
    QUOTED_END,
    AFTER_COMMA,
    LEVEL_END,
    LEVEL_COMMA,
};

struct levels {
    enum place place;
    bool any; /* an element was seen */
    unsigned depth, dimensions;
    int32_t counts[ARRAY_DIMENSIONS_MAX]; /* of the level that is open */
    int32_t sizes[ARRAY_DIMENSIONS_MAX];  /* of the first one that ended; 0: none has */
};

static enum status
open_level(const struct scan *scan, struct levels *l)
{
    if (l->place != START && l->place != LEVEL && l->place != LEVEL_COMMA) {
        return malformed(scan, "Unexpected", '{');
    }
    if (l->depth == ARRAY_DIMENSIONS_MAX) {
        return too_deep(scan, l->depth + 1);
    }
    l->place = LEVEL;
    l->counts[l->depth++] = 1;
    l->dimensions = MAX(l->dimensions, l->depth);
    return STATUS_OK;
}

static bool
after_item(enum place place)
{
    return place == ELEMENT || place == QUOTED_END || place == LEVEL_END;
}

static enum status
close_level(const struct scan *scan, struct levels *l)
{
    if (!after_item(l->place) && !(l->depth == 1 && l->place == LEVEL)) {
        return malformed(scan, "Unexpected", '}');
    }
    l->place = LEVEL_END;
    l->depth--;
    if (l->sizes[l->depth] != 0 && l->sizes[l->depth] != l->counts[l->depth]) {
        return malformed(
            scan, "Multidimensional arrays must have sub-arrays with matching dimensions.", 0);
    }
    l->sizes[l->depth] = l->counts[l->depth];
    return STATUS_OK;
}

/* One character outside of quotes, or the quote itself. */
static enum status
take_character(struct scan *scan, struct levels *l, uint8_t c)
{
    bool begins = l->place == LEVEL || l->place == AFTER_COMMA;
    if (c == scan->delimiter) {
        if (!after_item(l->place)) {
            return malformed(scan, "Unexpected", scan->delimiter);
        }
        l->place = l->place == LEVEL_END ? LEVEL_COMMA : AFTER_COMMA;
        l->counts[l->depth - 1]++;
        return STATUS_OK;
    }
    switch (c) {
    case '{':
        return open_level(scan, l);
    case '}':
        return close_level(scan, l);
    case '"':
        if (!begins) {
            return malformed(scan, "Unexpected array element.", 0);
        }
        l->place = QUOTED;
        l->any = true;
        return STATUS_OK;
    case '\\':
        if (!begins && l->place != ELEMENT) {
            return malformed(scan, "Unexpected", '\\');
        }
        if (++scan->at >= scan->text.size) {
            return malformed(scan, "Unexpected end of input.", 0);
        }
        break;
    default:
        if (is_space(c)) {
            return STATUS_OK;
        }
        if (!begins && l->place != ELEMENT) {
            return malformed(scan, "Unexpected array element.", 0);
        }
        break;
    }
    l->place = ELEMENT;
    l->any = true;
    return STATUS_OK;
}

/* From the first brace to the last. */
static enum status
measure(struct scan *scan, struct array_shape *shape)
{
    struct levels l = {.place = START};
    do {
        if (scan->at >= scan->text.size) {
            return malformed(scan, "Unexpected end of input.", 0);
        }
        uint8_t c = scan->text.data[scan->at];
        if (l.place != QUOTED) {
            TRY(take_character(scan, &l, c));
        } else if (c == '\\' && ++scan->at >= scan->text.size) {
            return malformed(scan, "Unexpected end of input.", 0);
        } else if (c == '"') {
            l.place = QUOTED_END;
        }
        scan->at++;
    } while (l.depth > 0);
    if (skip_spaces(scan)) {
        return malformed(scan, "Junk after closing right brace.", 0);
    }
    shape->dimensions = l.any ? l.dimensions : 0;
    for (unsigned i = 0; i < shape->dimensions; i++) {
        shape->sizes[i] = l.sizes[i];
        shape->lower[i] = 1;
    }
    return STATUS_OK;
}

/* Checks all that is not in the elements; *begin_out: the first brace. */
static enum status
read_shape(struct scan *scan, struct array_shape *shape, size_t *begin_out)
{
    struct array_shape given;
    TRY(read_bounds(scan, &given));
    bool has_bounds = given.dimensions > 0;
    if (has_bounds) {
        if (peek(scan) != '=') {
            return malformed(scan, "Missing \"=\" after array dimensions.", 0);
        }
        scan->at++;
        (void)skip_spaces(scan);
    }
    if (peek(scan) != '{') {
        return malformed(scan,
                         has_bounds ? "Array contents must start with \"{\"."
                                    : "Array value must start with \"{\" or dimension "
                                      "information.",
                         0);
    }
    *begin_out = scan->at;
    scan->shown_from = has_bounds ? scan->at : 0;
    TRY(measure(scan, shape));
    scan->shown_from = 0;
    if (has_bounds) {
        bool same = shape->dimensions == given.dimensions;
        for (unsigned i = 0; same && i < shape->dimensions; i++) {
            same = shape->sizes[i] == given.sizes[i];
        }
        if (!same) {
            return malformed(scan, "Specified array dimensions do not match array contents.",
                             0);
        }
        *shape = given;
    }
    return STATUS_OK;
}

/* ---- in: the elements of a text whose shape is right ---- */

/* The next element without its quotes; *quoted_out: it cannot be NULL. */
static void
next_element(struct scan *scan, struct buf *element, bool *quoted_out)
{
    buf_clear(element);
    *quoted_out = false;
    while (is_space(peek(scan)) || peek(scan) == '{' || peek(scan) == '}' ||
           peek(scan) == scan->delimiter) {
        scan->at++;
    }
    bool in_quotes = false;
    size_t kept = 0; /* without the spaces at the end */
    for (;; scan->at++) {
        uint8_t c = peek(scan);
        if (!in_quotes && (c == scan->delimiter || c == '}')) {
            break;
        }
        if (c == '"') {
            in_quotes = !in_quotes;
            *quoted_out = true;
            kept = element->size;
            continue;
        }
        bool escaped = c == '\\';
        if (escaped) {
            c = scan->text.data[++scan->at];
            *quoted_out = true;
        }
        buf_append(element, &c, 1);
        kept = escaped || in_quotes || !is_space(c) ? element->size : kept;
    }
    element->size = kept;
}

enum status
array_read_with(const struct type *type, struct slice text, array_element_read read, void *arg,
                struct arena *arena, struct slice *out, struct diag *diag)
{
    struct scan scan = {
        .text = text, .delimiter = array_delimiter(type->element_type), .diag = diag};
    struct array_shape shape;
    size_t begin = 0;
    TRY(read_shape(&scan, &shape, &begin));
    uint64_t count = shape.dimensions > 0;
    for (unsigned i = 0; i < shape.dimensions; i++) {
        count *= (uint64_t)shape.sizes[i];
    }
    TRY(array_check_count(count, diag));
    struct array_builder builder;
    struct buf element = BUF_EMPTY;
    enum status status = STATUS_OK;
    array_begin(&builder, type->element_type);
    scan.at = begin;
    for (uint64_t i = 0; i < count && status == STATUS_OK; i++) {
        bool quoted;
        struct value value = {.is_null = true};
        next_element(&scan, &element, &quoted);
        if (quoted || element.size != 4 ||
            strncasecmp((const char *)element.data, "null", 4) != 0) {
            status = read(arg, type->element_type, buf_slice(&element), arena, &value, diag);
        }
        if (status == STATUS_OK) {
            array_add(&builder, &value);
            status =
                UNLIKELY(waiter_work(ELEMENT_STEPS)) ? waiter_report_work(diag) : STATUS_OK;
        }
    }
    buf_deinit(&element);
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    *out = array_finish_shaped(&builder, &shape, arena);
    return STATUS_OK;
}
