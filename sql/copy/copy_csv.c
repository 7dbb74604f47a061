/* copy_csv.c: the CSV format of COPY, both ways.
 *
 * A line ends at a newline outside of quotes; the input comes in pieces of any size, so whether
 * it stands within quotes is kept between them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/copy/copy_internal.h"

/* ---- lines ---- */
/* An escape before a quote makes it data. Where both are the same character, two quotes end
 * the quoted part and begin it again, which comes to the same. */
static void
step_over(struct copy_in *copy, uint8_t c)
{
    uint8_t quote = (uint8_t)copy->options.quote, escape = (uint8_t)copy->options.escape;
    bool escapes = copy->quoted && escape != quote && c == escape && !copy->escaped;
    if (c == quote && !copy->escaped) {
        copy->quoted = !copy->quoted;
    }
    copy->escaped = escapes;
}

/* The newline that ends the line under way; NULL: it is not there yet. As with PostgreSQL,
 * those within quotes count as lines from the second row on. */
static const uint8_t *
find_end(struct copy_in *copy, const uint8_t *at, const uint8_t *end)
{
    uint8_t terminator = copy__terminator(copy);
    for (; at < end; at++) {
        if (*at == terminator && !copy->quoted) {
            return at;
        }
        copy->inner_lines += *at == terminator && copy->line_end != LINE_END_UNKNOWN;
        step_over(copy, *at);
    }
    return NULL;
}

const uint8_t *
copy_csv__find_break(struct copy_in *copy, struct slice data)
{
    bool quoted = copy->quoted, escaped = copy->escaped;
    const uint8_t *at = data.data, *end = data.data + data.size;
    while (at < end && (copy->quoted || (*at != '\r' && *at != '\n'))) {
        step_over(copy, *at++);
    }
    copy->quoted = quoted; /* copy_csv__take() reads the same bytes again */
    copy->escaped = escaped;
    return at < end ? at : NULL;
}

enum status
copy_csv__take(struct copy_in *copy, struct slice data)
{
    const uint8_t *at = data.data, *end = data.data + data.size, *newline;
    while ((newline = find_end(copy, at, end)) != NULL) {
        struct slice line = slice_make(at, (size_t)(newline - at));
        at = newline + 1;
        if (copy->pending.size == 0) {
            TRY(copy__take_line(copy, line, true));
            continue;
        }
        TRY(copy__keep_part(copy, line.data, line.size));
        enum status status = copy__take_line(copy, buf_slice(&copy->pending), true);
        buf_clear(&copy->pending);
        TRY(status);
    }
    return at == end ? STATUS_OK : copy__keep_part(copy, at, (size_t)(end - at));
}

enum status
copy_csv__check_line(struct copy_in *copy, const struct slice *line)
{
    if (line->size == 2 && memcmp(line->data, "\\.", 2) == 0) {
        copy->ended = true;
        return STATUS_OK;
    }
    uint8_t stray = copy->line_end == LINE_END_CR ? '\n' : '\r';
    if (memchr(line->data, stray, line->size) == NULL) {
        return STATUS_OK;
    }
    copy->quoted = copy->escaped = false;
    for (size_t i = 0; i < line->size; i++) {
        if (line->data[i] == stray && !copy->quoted) {
            return copy__fail_break(copy, stray);
        }
        step_over(copy, line->data[i]);
    }
    copy->quoted = copy->escaped = false;
    return STATUS_OK;
}

/* ---- fields ---- */
/* The quoted part behind *at's quote, into copy->field. */
static const uint8_t *
read_quoted(struct copy_in *copy, const uint8_t *at, const uint8_t *end)
{
    uint8_t quote = (uint8_t)copy->options.quote, escape = (uint8_t)copy->options.escape;
    for (at++; at < end; at++) {
        bool escapes = *at == escape && at + 1 < end && (at[1] == escape || at[1] == quote);
        if (escapes) {
            at++;
        } else if (*at == quote) {
            return at + 1;
        }
        buf_u8(&copy->field, *at);
    }
    return end;
}

struct slice
copy_csv__field(struct copy_in *copy, const uint8_t **at, const uint8_t *end, bool *is_null_out)
{
    uint8_t delimiter = (uint8_t)copy->options.delimiter, quote = (uint8_t)copy->options.quote;
    const uint8_t *start = *at, *p = start;
    while (p < end && *p != delimiter && *p != quote) {
        p++;
    }
    if (p == end || *p == delimiter) { /* the common case: nothing is quoted */
        *at = p;
        struct slice raw = slice_make(start, (size_t)(p - start));
        *is_null_out = slice_equal(raw, copy->options.null_text);
        return raw;
    }
    buf_clear(&copy->field);
    buf_append(&copy->field, start, (size_t)(p - start));
    while (p < end && *p != delimiter) {
        if (*p == quote) {
            p = read_quoted(copy, p, end);
        } else {
            buf_u8(&copy->field, *p++);
        }
    }
    *at = p;
    *is_null_out = false;
    return buf_slice(&copy->field);
}

/* ---- COPY TO ---- */
static bool
needs_quotes(struct slice text, const struct copy_options *options, bool is_only)
{
    if (slice_equal(text, options->null_text) ||
        (is_only && slice_equal(text, slice_from_text("\\.")))) {
        return true;
    }
    for (size_t i = 0; i < text.size; i++) {
        char c = (char)text.data[i];
        if (c == options->delimiter || c == options->quote || c == '\n' || c == '\r') {
            return true;
        }
    }
    return false;
}

void
copy_csv__append(struct buf *line, struct slice text, const struct copy_options *options,
                 bool quote, bool is_only)
{
    if (!quote && !needs_quotes(text, options, is_only)) {
        buf_append(line, text.data, text.size);
        return;
    }
    buf_u8(line, (uint8_t)options->quote);
    for (size_t i = 0; i < text.size; i++) {
        char c = (char)text.data[i];
        if (c == options->quote || c == options->escape) {
            buf_u8(line, (uint8_t)options->escape);
        }
        buf_u8(line, text.data[i]);
    }
    buf_u8(line, (uint8_t)options->quote);
}
