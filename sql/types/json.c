/* json.c: reading documents, texts and jsonb alike. See json.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/json.h"
#include "base/thread.h"
#include "base/wait.h"
#include "storage/value/jsonb_layout.h"

/* ---- texts, which were checked: a value's end is found without looking closely ---- */

static const uint8_t *
skip_space(const uint8_t *at, const uint8_t *end)
{
    while (at < end && (*at == ' ' || *at == '\t' || *at == '\n' || *at == '\r')) {
        at++;
    }
    return at;
}

/* `at` is the opening quote. */
static const uint8_t *
skip_string(const uint8_t *at, const uint8_t *end)
{
    for (at++; at < end && *at != '"'; at++) {
        at += *at == '\\';
    }
    return at + 1;
}

static const uint8_t *
skip_value(const uint8_t *at, const uint8_t *end)
{
    if (*at == '"') {
        return skip_string(at, end);
    }
    unsigned depth = 0;
    while (at < end) {
        uint8_t c = *at;
        if (c == '"') {
            at = skip_string(at, end);
            continue;
        }
        if (c == '{' || c == '[') {
            depth++;
        } else if (c == '}' || c == ']') {
            if (depth == 0) {
                return at;
            }
            if (--depth == 0) {
                return at + 1;
            }
        } else if (depth == 0 &&
                   (c == ',' || c == ' ' || c == '\t' || c == '\n' || c == '\r')) {
            return at;
        }
        at++;
    }
    return at;
}

static enum json_kind
kind_of_text(uint8_t first)
{
    switch (first) {
    case '{':
        return JSON_OBJECT;
    case '[':
        return JSON_ARRAY;
    case '"':
        return JSON_STRING;
    case 'n':
        return JSON_NULL;
    case 't':
        return JSON_TRUE;
    case 'f':
        return JSON_FALSE;
    default:
        return JSON_NUMBER;
    }
}

static struct json
open_text(const uint8_t *at, const uint8_t *end)
{
    at = skip_space(at, end);
    return (struct json){.kind = kind_of_text(*at),
                         .raw = slice_make(at, (size_t)(skip_value(at, end) - at))};
}

/* ---- jsonb ---- */

static struct json
open_binary(const uint8_t *at)
{
    return (struct json){.kind = (enum json_kind)jsonb_kind(at[0]),
                         .is_binary = true,
                         .raw = slice_make(at, (size_t)(jsonb_end(at) - at))};
}

struct json
json_open(bool is_binary, struct slice document)
{
    return is_binary ? open_binary(document.data)
                     : open_text(document.data, document.data + document.size);
}

/* ---- what is inside ---- */

struct json_items
json_items(const struct json *container)
{
    const uint8_t *start = container->raw.data, *end = start + container->raw.size;
    return container->is_binary && container->kind >= JSON_ARRAY
               ? (struct json_items){*container, jsonb_first_item(start), end}
               : (struct json_items){*container, start + 1,
                                     container->is_binary ? start : end - 1};
}

static bool
next_in_text(struct json_items *items, struct arena *arena, struct slice *key, struct json *out)
{
    items->at = skip_space(items->at, items->end);
    if (items->at < items->end && *items->at == ',') {
        items->at = skip_space(items->at + 1, items->end);
    }
    if (items->at >= items->end) {
        return false;
    }
    if (items->of.kind == JSON_OBJECT) {
        struct json name = open_text(items->at, items->end);
        *key = json_unquoted(&name, arena);
        items->at = skip_space(name.raw.data + name.raw.size, items->end) + 1; /* the colon */
    }
    *out = open_text(items->at, items->end);
    items->at = out->raw.data + out->raw.size;
    return true;
}

bool
json_next(struct json_items *items, struct arena *arena, struct slice *key_out,
          struct json *value_out)
{
    *key_out = slice_make(NULL, 0);
    if (!items->of.is_binary) {
        return next_in_text(items, arena, key_out, value_out);
    }
    if (items->at >= items->end) {
        return false;
    }
    if (items->of.kind == JSON_OBJECT) {
        *key_out = read_sized(&items->at);
    }
    *value_out = open_binary(items->at);
    items->at += value_out->raw.size;
    return true;
}

void
json_skip_elements(struct json_items *elements, uint32_t count)
{
    if (jsonb_has_offsets(elements->of.raw.data[0])) {
        elements->at = jsonb_run(elements->of.raw.data, count / JSONB_RUN_ITEMS);
        count %= JSONB_RUN_ITEMS;
    }
    const uint8_t *at = elements->at;
    for (; count > 0; count--) {
        at = jsonb_end(at);
    }
    (void)waiter_pass((size_t)(at - elements->at)); /* loops of callers look */
    elements->at = at;
}

/* Neighbours in the order of keys begin alike, so the last byte tells most of them apart. */
static inline bool
is_key(struct slice name, struct slice key)
{
    return name.size == key.size &&
           (key.size == 0 || (name.data[key.size - 1] == key.data[key.size - 1] &&
                              memcmp(name.data, key.data, key.size) == 0));
}

/* Moves to the only run of fields that may have the key, and returns the end of that run. */
static const uint8_t *
seek_run(struct json_items *fields, struct slice key)
{
    const uint8_t *object = fields->of.raw.data, *end = fields->end;
    uint32_t low = 0, high = jsonb_offset_count(*object, jsonb_item_count(object));
    while (low < high) {
        const uint32_t middle = high - (high - low) / 2;
        const uint8_t *run = jsonb_run(object, middle), *at = run;
        if (json_compare_keys(read_sized(&at), key) <= 0) {
            low = middle;
        } else {
            high = middle - 1;
            end = run;
        }
    }
    fields->at = jsonb_run(object, low);
    return end;
}

bool
json_seek_field(struct json_items *fields, struct slice key, struct json *value_out)
{
    const uint8_t *end =
        jsonb_has_offsets(fields->of.raw.data[0]) ? seek_run(fields, key) : fields->end;
    const uint8_t *at = fields->at;
    bool found = false;
    while (at < end) {
        const struct slice name = read_sized(&at);
        if (is_key(name, key)) {
            *value_out = open_binary(at);
            found = true;
        }
        at = jsonb_end(at);
        if (found || name.size > key.size) {
            break;
        }
    }
    (void)waiter_pass((size_t)(at - fields->at)); /* loops of callers look */
    fields->at = at;
    return found;
}

uint32_t
json_count(const struct json *container)
{
    if (container->is_binary) {
        return jsonb_item_count(container->raw.data);
    }
    struct json_items items = json_items(container);
    uint32_t count = 0;
    for (const uint8_t *at = skip_space(items.at, items.end); at < items.end; count++) {
        at = skip_space(skip_value(at, items.end), items.end);
        if (at < items.end && *at == ':') {
            at = skip_space(skip_value(skip_space(at + 1, items.end), items.end), items.end);
        }
        at = at < items.end ? skip_space(at + 1, items.end) : at; /* the comma */
    }
    return count;
}

bool
json_field(const struct json *object, struct slice key, struct arena *arena,
           struct json *value_out)
{
    struct json_items items = json_items(object);
    if (object->is_binary) {
        return json_seek_field(&items, key, value_out);
    }
    struct slice name;
    struct json value;
    bool found = false;
    while (json_next(&items, arena, &name, &value)) {
        if (slice_equal(name, key)) {
            *value_out = value;
            found = true;
        }
    }
    (void)waiter_pass((size_t)(items.at - object->raw.data)); /* loops of callers look */
    return found;
}

bool
json_element(const struct json *array, int64_t number, struct arena *arena,
             struct json *value_out)
{
    number += number < 0 ? (int64_t)json_count(array) : 0;
    struct json_items items = json_items(array);
    struct slice key;
    if (array->is_binary) {
        if (number < 0 || number >= json_count(array)) {
            return false;
        }
        json_skip_elements(&items, (uint32_t)number);
        return json_next(&items, arena, &key, value_out);
    }
    while (number >= 0 && json_next(&items, arena, &key, value_out)) {
        if (number-- == 0) {
            return true;
        }
    }
    return false;
}

struct slice
json_number(const struct json *number)
{
    const uint8_t *at = number->raw.data + 1;
    return read_sized(&at);
}

/* ---- strings ---- */

static unsigned
hex_value(const uint8_t *digits)
{
    unsigned value = 0;
    for (unsigned i = 0; i < 4; i++) {
        uint8_t c = digits[i];
        value = value << 4 | (c <= '9' ? c - (unsigned)'0' : (c | 0x20U) - 'a' + 10U);
    }
    return value;
}

static uint8_t *
put_utf8(uint8_t *to, unsigned code)
{
    if (code < 0x80) {
        *to++ = (uint8_t)code;
    } else if (code < 0x800) {
        *to++ = (uint8_t)(0xc0 | code >> 6);
        *to++ = (uint8_t)(0x80 | (code & 0x3f));
    } else {
        if (code < 0x10000) {
            *to++ = (uint8_t)(0xe0 | code >> 12);
        } else {
            *to++ = (uint8_t)(0xf0 | code >> 18);
            *to++ = (uint8_t)(0x80 | (code >> 12 & 0x3f));
        }
        *to++ = (uint8_t)(0x80 | (code >> 6 & 0x3f));
        *to++ = (uint8_t)(0x80 | (code & 0x3f));
    }
    return to;
}

struct slice
json_unquoted(const struct json *string, struct arena *arena)
{
    const uint8_t *at = string->raw.data + 1;
    if (string->is_binary) {
        return read_sized(&at);
    }
    size_t size = string->raw.size - 2;
    if (memchr(at, '\\', size) == NULL) {
        return slice_make(at, size);
    }
    static const char plain[] = "\"\\/bfnrt", meant[] = "\"\\/\b\f\n\r\t";
    uint8_t *text = arena_alloc(arena, size), *to = text;
    for (const uint8_t *end = at + size; at < end; at++) {
        if (*at != '\\') {
            *to++ = *at;
        } else if (*++at == 'u') {
            unsigned code = hex_value(at + 1);
            at += 4;
            if (code >= 0xd800 && code < 0xdc00 && end - at > 6) {
                code = 0x10000 + ((code - 0xd800) << 10) + (hex_value(at + 3) - 0xdc00);
                at += 6;
            }
            to = put_utf8(to, code);
        } else {
            *to++ = (uint8_t)meant[strchr(plain, *at) - plain];
        }
    }
    return slice_make(text, (size_t)(to - text));
}

/* Each level takes a header, so only large containers are opened. */
static bool
is_deeper_than(const struct json *value, size_t levels)
{
    if (value->kind < JSON_ARRAY || value->raw.size <= levels * JSONB_HEADER_BYTES) {
        return false;
    }
    struct json_items items = json_items(value);
    struct slice key;
    struct json item;
    bool is_deeper = levels == 0;
    while (!is_deeper && json_next(&items, NULL, &key, &item)) {
        is_deeper = is_deeper_than(&item, levels - 1);
    }
    return is_deeper;
}

enum status
json_check_depth(struct slice document, struct diag *diag)
{
    struct json value = json_open(true, document);
    return is_deeper_than(&value, JSON_DEPTH_MAX) ? thread_too_deep(diag) : STATUS_OK;
}
