/* value_form.c: see postgres_form.h. Sizes are exact. So are the bytes of texts, numbers, jsonb
 * and arrays of them. Other types have similar bytes, which may compress to another size.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/system/postgres_form.h"
#include "sql/types/array.h"
#include "sql/types/inet.h"
#include "sql/types/json.h"
#include "sql/types/jsonpath.h"
#include "sql/types/numeric.h"
#include "sql/types/record.h"
#include "sql/types/span.h"
#include "storage/value/words.h"

#define WORD_BYTES 4U
#define ROW_HEADER_BYTES 23U
#define QUERY_ITEM_BYTES 12U
#define JSON_OFFSET_STRIDE 32U

/* A value of varying size that is being appended. Padding counts from its start. */
struct form {
    struct buf *out;
    struct arena *arena;
    size_t start;
};

size_t
form_padded(size_t size, char align)
{
    const size_t unit = align == 'd' ? 8 : align == 'i' ? 4 : align == 's' ? 2 : 1;
    return (size + unit - 1) / unit * unit;
}

size_t
form_row_header_size(size_t column_count, bool has_null)
{
    return form_padded(ROW_HEADER_BYTES + (has_null ? (column_count + 7) / 8 : 0), 'd');
}

static size_t
size_of(const struct form *f)
{
    return f->out->size - f->start;
}

static void
fill_to(const struct form *f, size_t size)
{
    while (size_of(f) < size) {
        buf_u8(f->out, 0);
    }
}

static void
pad(const struct form *f, char align)
{
    fill_to(f, form_padded(size_of(f), align));
}

static void
add_half(const struct form *f, unsigned half)
{
    buf_append(f->out, &(uint16_t){(uint16_t)half}, sizeof(uint16_t));
}

static void
add_word(const struct form *f, uint32_t word)
{
    buf_append(f->out, &word, sizeof(word));
}

static void
set_word(const struct form *f, size_t at, size_t word)
{
    memcpy(f->out->data + f->start + at, &(uint32_t){(uint32_t)word}, WORD_BYTES);
}

/* A field of a row, or a bound of a range. */
static void
add_field(const struct form *f, const struct type *type, const struct value *value)
{
    struct buf *out = f->out;
    const size_t end_before = out->size;
    pad(f, type->align);
    const size_t at = out->size + FORM_LENGTH_BYTES;
    form_append(out, f->arena, type, value);
    if (type->length == -1 && type->storage != 'p' && out->size - at < FORM_SHORT_BYTES_MAX) {
        const size_t size = out->size - at;
        out->data[end_before] = (uint8_t)((size + 1) << 1 | 1);
        memmove(out->data + end_before + 1, out->data + at, size);
        out->size = end_before + 1 + size;
    }
}

static void
add_numeric(const struct form *f, struct slice bytes)
{
    struct numeric n;
    numeric_decode(bytes, f->arena, &n);
    if (numeric_is_special(&n)) {
        add_half(f, 0xc000);
        return;
    }
    const bool is_negative = n.flags == NUMERIC_MINUS;
    if (n.scale < 64 && n.weight >= -64 && n.weight < 64) {
        add_half(f, (is_negative ? 0xa000U : 0x8000U) | (unsigned)n.scale << 7 |
                        ((unsigned)n.weight & 0x7f));
    } else {
        add_half(f, (is_negative ? 0x4000U : 0U) | (unsigned)n.scale);
        add_half(f, (unsigned)n.weight);
    }
    for (int i = 0; i < n.count; i++) {
        add_half(f, n.digits[i]);
    }
}

/* The number of dimensions, where the elements begin if some are NULL, their type, the sizes,
 * the lower bounds, a bit for each element that is not NULL, and those elements. */
static void
add_array(const struct form *f, const struct type *type, struct slice bytes)
{
    struct array array = array_open(type, bytes);
    const unsigned dimensions = type_is_array(type) ? array.shape.dimensions : 1;
    add_word(f, dimensions);
    add_word(f, 0);
    add_word(f, array.element->oid);
    for (unsigned i = 0; i < 2 * dimensions; i++) {
        add_word(f, (uint32_t)(i < dimensions ? array.shape.sizes[i]
                                              : array.shape.lower[i - dimensions]));
    }
    const size_t bitmap_at = f->out->size;
    fill_to(f,
            form_padded(size_of(f) + (array.nulls != NULL ? (array.count + 7) / 8 : 0), 'd'));
    set_word(f, FORM_LENGTH_BYTES + WORD_BYTES, array.nulls != NULL ? size_of(f) : 0);
    struct value one;
    for (size_t i = 0; array_next(&array, &one); i++) {
        if (one.is_null) {
            continue;
        }
        if (array.nulls != NULL) {
            f->out->data[bitmap_at + i / 8] |= (uint8_t)(1U << i % 8);
        }
        form_append(f->out, f->arena, array.element, &one);
        pad(f, array.element->align);
    }
}

static void
add_row(const struct form *f, const struct type *type, struct slice bytes)
{
    struct record row = record_open(type, bytes);
    const size_t count = row.left;
    struct record_field field;
    bool has_null = false;
    while (record_next(&row, &field)) {
        has_null |= field.value.is_null;
    }
    fill_to(f, form_row_header_size(count, has_null));
    for (row = record_open(type, bytes); record_next(&row, &field);) {
        if (!field.value.is_null) {
            add_field(f, field.is_literal ? TYPE_UNKNOWN : field.type, &field.value);
        }
    }
}

static void
add_bounds(const struct form *f, const struct type *subtype, const struct span *span)
{
    if (!span->lower.infinite) {
        add_field(f, subtype, &span->lower.value);
    }
    if (!span->upper.infinite) {
        add_field(f, subtype, &span->upper.value);
    }
}

/* A range has the oid of its type, its bounds and a byte of flags. A multirange has the oid, a
 * count, a word for each range but the first, the flags, and the bounds. */
static void
add_ranges(const struct form *f, const struct type *type, struct slice bytes)
{
    const struct spans spans = spans_open(type, bytes, f->arena);
    add_word(f, type->oid);
    if (type_is_range(type)) {
        if (spans.count > 0) {
            add_bounds(f, type->element_type, spans.items);
        }
        buf_u8(f->out, 0);
        return;
    }
    const struct type *subtype = type->element_type->element_type;
    fill_to(f, size_of(f) + WORD_BYTES * MAX((size_t)spans.count, 1U) + spans.count);
    pad(f, subtype->align);
    for (size_t i = 0; i < spans.count; i++) {
        add_bounds(f, subtype, &spans.items[i]);
        pad(f, subtype->align);
    }
}

/* A container of jsonb has a word for itself and for each key and value, then all keys, then
 * all values. The word of an item has its kind and its size, or now and then its end. */
struct container {
    const struct form *form;
    size_t words_at, data_at, item_count, last_end;
};

static struct container
begin_container(const struct form *f, uint32_t head, size_t item_count)
{
    pad(f, 'i');
    add_word(f, head);
    const size_t words_at = size_of(f), data_at = words_at + item_count * WORD_BYTES;
    fill_to(f, data_at);
    return (struct container){f, words_at, data_at, 0, data_at};
}

static void
end_item(struct container *c, uint32_t kind)
{
    const size_t no = c->item_count++, end = size_of(c->form);
    const size_t extent =
        no % JSON_OFFSET_STRIDE == 0 ? (end - c->data_at) | 0x80000000U : end - c->last_end;
    set_word(c->form, c->words_at + no * WORD_BYTES, (size_t)kind << 28 | extent);
    c->last_end = end;
}

enum { ITEM_STRING, ITEM_NUMBER, ITEM_FALSE, ITEM_TRUE, ITEM_NULL, ITEM_CONTAINER };
enum { HEAD_SCALAR = 1 << 28, HEAD_OBJECT = 2 << 28, HEAD_ARRAY = 4 << 28 };

/* Returns the kind of the item. */
static uint32_t
add_json(const struct form *f, const struct json *json)
{
    if (json->kind == JSON_STRING) {
        const struct slice text = json_unquoted(json, f->arena);
        buf_append(f->out, text.data, text.size);
        return ITEM_STRING;
    }
    if (json->kind == JSON_NUMBER) {
        pad(f, 'i');
        form_append(f->out, f->arena, TYPE_NUMERIC,
                    &(struct value){.bytes = json_number(json)});
        return ITEM_NUMBER;
    }
    if (json->kind < JSON_ARRAY) {
        return json->kind == JSON_NULL   ? ITEM_NULL
               : json->kind == JSON_TRUE ? ITEM_TRUE
                                         : ITEM_FALSE;
    }
    const bool is_object = json->kind == JSON_OBJECT;
    const uint32_t count = json_count(json);
    struct container c = begin_container(f, (is_object ? HEAD_OBJECT : HEAD_ARRAY) | count,
                                         is_object ? 2 * (size_t)count : count);
    struct slice key;
    struct json item;
    for (struct json_items items = json_items(json);
         is_object && json_next(&items, f->arena, &key, &item);) {
        buf_append(f->out, key.data, key.size);
        end_item(&c, ITEM_STRING);
    }
    for (struct json_items items = json_items(json);
         json_next(&items, f->arena, &key, &item);) {
        end_item(&c, add_json(f, &item));
    }
    return ITEM_CONTAINER;
}

/* A scalar is kept as an array of one element. */
static void
add_jsonb(const struct form *f, struct slice bytes)
{
    const struct json json = json_open(true, bytes);
    if (json.kind >= JSON_ARRAY) {
        (void)add_json(f, &json);
        return;
    }
    struct container c = begin_container(f, HEAD_SCALAR | HEAD_ARRAY | 1, 1);
    end_item(&c, add_json(f, &json));
}

/* A count, a word for each lexeme, and the lexemes with their positions. */
static void
add_tsvector(const struct form *f, struct slice bytes)
{
    struct reader head = reader_make(bytes);
    const uint32_t count = read_be32(&head);
    add_word(f, count);
    const size_t words_at = size_of(f), data_at = words_at + (size_t)count * WORD_BYTES;
    fill_to(f, data_at);
    const uint8_t *at = bytes.data + WORD_BYTES;
    for (size_t i = 0; i < count; i++) {
        const size_t length = strlen((const char *)at);
        const unsigned position_count = (unsigned)at[length + 1] << 8 | at[length + 2];
        set_word(f, words_at + i * WORD_BYTES,
                 (size_of(f) - data_at) << 12 | length << 1 | (position_count > 0));
        buf_append(f->out, at, length);
        at += length + 3;
        if (position_count > 0) {
            pad(f, 's');
            add_half(f, position_count);
        }
        for (unsigned k = 0; k < position_count; k++, at += 2) {
            add_half(f, (unsigned)at[0] << 8 | at[1]);
        }
    }
}

/* A count, an item for each word and operator, and the words with a zero byte each. */
static void
add_tsquery(const struct form *f, struct slice bytes)
{
    struct reader head = reader_make(bytes);
    const uint32_t count = read_be32(&head);
    add_word(f, count);
    fill_to(f, size_of(f) + (size_t)count * QUERY_ITEM_BYTES);
    const uint8_t *at = bytes.data + WORD_BYTES;
    for (uint32_t i = 0; i < count; i++) {
        const struct tsquery_node node = tsquery_next(&at);
        if (node.kind == TSQUERY_WORD) {
            buf_append(f->out, node.word.text.data, node.word.text.size + 1);
        }
    }
}

/* An item has its kind, the offset of the next step, its own content, and an offset for each
 * operand. The operands follow. */
static void
add_path(const struct form *f, const struct path_item *item)
{
    for (; item != NULL; item = item->next) {
        const enum path_kind kind = item->kind;
        const bool has_text = kind == PATH_STRING || kind == PATH_VARIABLE ||
                              kind == PATH_KEY || kind == PATH_LIKE_REGEX;
        const bool is_datetime =
            kind == PATH_METHOD && slice_equal(item->text, slice_from_text("datetime"));
        const size_t word_count =
            1U + has_text + (item->left != NULL || is_datetime) + (item->right != NULL) +
            (kind == PATH_LIKE_REGEX) + (kind == PATH_DESCENDANTS ? 2U : 0U) +
            (kind == PATH_ELEMENTS ? 1 + 2 * (size_t)item->subscript_count : 0);
        buf_u8(f->out, (uint8_t)kind);
        fill_to(f, form_padded(size_of(f), 'i') + word_count * WORD_BYTES);
        struct value number;
        if (has_text) {
            buf_append(f->out, item->text.data, item->text.size);
            buf_u8(f->out, 0);
        } else if (kind == PATH_TRUE || kind == PATH_FALSE) {
            buf_u8(f->out, kind == PATH_TRUE);
        } else if (kind == PATH_NUMBER &&
                   value_from_text(TYPE_NUMERIC, -1, item->text, f->arena, &number,
                                   &(struct diag){0}) == STATUS_OK) {
            form_append(f->out, f->arena, TYPE_NUMERIC, &number);
        }
        add_path(f, item->left);
        add_path(f, item->right);
        for (unsigned i = 0; i < item->subscript_count; i++) {
            add_path(f, item->subscripts[i].from);
            add_path(f, item->subscripts[i].to);
        }
    }
}

static void
add_jsonpath(const struct form *f, struct slice text)
{
    struct path path;
    add_word(f, 1); /* the version */
    if (path_parse(text, f->arena, &path, &(struct diag){0}) == STATUS_OK) {
        add_path(f, path.root);
    }
}

static void
add_content(const struct form *f, const struct type *type, struct slice bytes)
{
    if (type_is_range(type) || type_is_multirange(type)) {
        add_ranges(f, type, bytes);
    } else if (type_is_array(type) || type == TYPE_INT2VECTOR || type == TYPE_OIDVECTOR) {
        add_array(f, type, bytes);
    } else if (type == TYPE_INET || type == TYPE_CIDR) {
        buf_append(f->out, bytes.data, MIN(bytes.size, 2 + inet_open(bytes).size));
        fill_to(f, FORM_LENGTH_BYTES + 2 + inet_open(bytes).size);
    } else if (type_is_row(type)) {
        add_row(f, type, bytes);
    } else if (type == TYPE_NUMERIC) {
        add_numeric(f, bytes);
    } else if (type == TYPE_JSONB) {
        add_jsonb(f, bytes);
    } else if (type == TYPE_JSONPATH) {
        add_jsonpath(f, bytes);
    } else if (type == TYPE_TSVECTOR) {
        add_tsvector(f, bytes);
    } else if (type == TYPE_TSQUERY) {
        add_tsquery(f, bytes);
    } else if (type->extras != NULL && type->extras->append_form != NULL) {
        type->extras->append_form(bytes, f->out);
    } else {
        buf_append(f->out, bytes.data, bytes.size);
    }
}

void
form_append(struct buf *out, struct arena *arena, const struct type *type,
            const struct value *value)
{
    const struct form f = {out, arena, out->size};
    type = type_without_domain(type);
    if (type == TYPE_UNKNOWN) {
        buf_append(out, value->bytes.data, value->bytes.size);
        buf_u8(out, 0);
    } else if (type->length > 0) {
        const struct slice own =
            type->physical == PHYSICAL_BYTES
                ? value->bytes
                : slice_make(&value->bytes, physical_size(type->physical)); /* the union */
        buf_append(out, own.data, MIN(own.size, (size_t)type->length));
        fill_to(&f, (size_t)type->length);
    } else {
        const struct arena_mark mark = arena_mark(arena);
        add_word(&f, 0);
        add_content(&f, type, value->bytes);
        set_word(&f, 0, size_of(&f) << 2);
        arena_rewind(arena, mark);
    }
}
