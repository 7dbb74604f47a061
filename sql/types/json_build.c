/* json_build.c: making jsonb, showing it, its order. See json.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/memory.h"
#include "base/wait.h"
#include "sql/types/json.h"
#include "sql/types/numeric.h"

#include <stdlib.h>

#define INDENT 4

struct json_node *
json_node_new(struct arena *arena, enum json_kind kind, struct slice bytes)
{
    struct json_node *node = arena_new(arena, struct json_node);
    node->kind = kind;
    node->bytes = bytes;
    return node;
}

struct json_node *
json_node_of(struct arena *arena, const struct json *value)
{
    struct json_node *node = json_node_new(arena, value->kind, value->raw);
    node->is_encoded = true;
    return node;
}

void
json_node_add(struct json_node *parent, struct slice key, struct json_node *child)
{
    child->key = key;
    child->next = NULL;
    if (parent->last == NULL) {
        parent->first = child;
    } else {
        parent->last->next = child;
    }
    parent->last = child;
    parent->count++;
}

/* ---- to bytes ---- */

struct pair {
    const struct json_node *node;
    uint32_t number;
};

static int
compare_pairs(const void *a, const void *b)
{
    const struct pair *x = a, *y = b;
    int order = json_compare_keys(x->node->key, y->node->key);
    return order != 0 ? order : x->number < y->number ? -1 : 1;
}

static void encode(const struct json_node *node, struct buf *out);

static void
encode_pairs(const struct json_node *object, struct buf *out, uint32_t *count_out)
{
    struct pair *pairs = memory_alloc_anyway(MAX(object->count, 1U) * sizeof(*pairs));
    ASSERT(pairs != NULL);
    uint32_t count = 0;
    *count_out = 0;
    for (const struct json_node *n = object->first; n != NULL; n = n->next, count++) {
        pairs[count] = (struct pair){n, count};
    }
    if (count > 1) {
        qsort(pairs, count, sizeof(*pairs), compare_pairs);
    }
    for (uint32_t i = 0; i < count; i++) {
        struct slice key = pairs[i].node->key;
        if (i + 1 < count && slice_equal(key, pairs[i + 1].node->key)) {
            continue; /* a later one has the same name */
        }
        buf_varint(out, key.size);
        buf_append(out, key.data, key.size);
        encode(pairs[i].node, out);
        (*count_out)++;
    }
    memory_free(pairs);
}

static void
encode(const struct json_node *node, struct buf *out)
{
    if (node->is_encoded) {
        buf_append(out, node->bytes.data, node->bytes.size);
        return;
    }
    buf_u8(out, (uint8_t)node->kind);
    if (node->kind == JSON_STRING || node->kind == JSON_NUMBER) {
        buf_varint(out, node->bytes.size);
        buf_append(out, node->bytes.data, node->bytes.size);
    } else if (node->kind >= JSON_ARRAY) {
        size_t header = out->size;
        uint32_t count = node->count;
        buf_u64(out, 0);
        if (node->kind == JSON_OBJECT) {
            encode_pairs(node, out, &count);
        }
        for (const struct json_node *n = node->first; node->kind == JSON_ARRAY && n != NULL;
             n = n->next) {
            encode(n, out);
        }
        put_u32(out->data + header, count);
        put_u32(out->data + header + 4, (uint32_t)(out->size - header - 8));
    }
}

struct slice
json_encode(const struct json_node *node, struct arena *arena)
{
    struct buf bytes = BUF_EMPTY;
    encode(node, &bytes);
    struct slice copy = arena_copy(arena, buf_slice(&bytes));
    buf_deinit(&bytes);
    return copy;
}

/* ---- to text ---- */

void
json_append_string(struct slice text, struct buf *out)
{
    static const char hex[] = "0123456789abcdef";
    uint8_t *begin = buf_reserve(out, text.size * 6 + 2), *to = begin;
    *to++ = '"';
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        if (LIKELY(c >= ' ' && c != '"' && c != '\\')) {
            *to++ = c;
            continue;
        }
        *to++ = '\\';
        switch (c) {
        case '"':
        case '\\':
            *to++ = c;
            break;
        case '\b':
            *to++ = 'b';
            break;
        case '\f':
            *to++ = 'f';
            break;
        case '\n':
            *to++ = 'n';
            break;
        case '\r':
            *to++ = 'r';
            break;
        case '\t':
            *to++ = 't';
            break;
        default:
            memcpy(to, "u00", 3);
            to[3] = (uint8_t)hex[c >> 4];
            to[4] = (uint8_t)hex[c & 15];
            to += 5;
        }
    }
    *to++ = '"';
    out->size += (size_t)(to - begin);
}

static void
new_line(int indent, struct buf *out)
{
    buf_append(out, "\n", 1);
    memset(buf_extend(out, (size_t)indent), ' ', (size_t)indent);
}

static void
append_items(const struct json *container, int indent, struct buf *out)
{
    bool is_object = container->kind == JSON_OBJECT, pretty = indent >= 0, any = false;
    struct json_items items = json_items(container);
    struct slice key;
    struct json value;
    buf_append(out, is_object ? "{" : "[", 1);
    for (size_t before = out->size;
         !waiter_work(out->size - before) && json_next(&items, NULL, &key, &value);) {
        before = out->size;
        buf_append_text(out, !any ? "" : pretty ? "," : ", ");
        any = true;
        if (pretty) {
            new_line(indent + INDENT, out);
        }
        if (is_object) {
            json_append_string(key, out);
            buf_append(out, ": ", 2);
        }
        json_append(&value, pretty ? indent + INDENT : -1, out);
    }
    if (pretty) {
        new_line(indent, out);
    }
    buf_append(out, is_object ? "}" : "]", 1);
}

void
json_append(const struct json *value, int indent, struct buf *out)
{
    if (!value->is_binary) {
        buf_append(out, value->raw.data, value->raw.size);
        return;
    }
    struct value number;
    switch (value->kind) {
    case JSON_NULL:
        buf_append_text(out, "null");
        return;
    case JSON_FALSE:
        buf_append_text(out, "false");
        return;
    case JSON_TRUE:
        buf_append_text(out, "true");
        return;
    case JSON_STRING:
        json_append_string(json_unquoted(value, NULL), out);
        return;
    case JSON_NUMBER:
        number = (struct value){.bytes = json_number(value)};
        value_to_text(TYPE_NUMERIC, &number, out);
        return;
    case JSON_ARRAY:
    case JSON_OBJECT:
        append_items(value, indent, out);
        return;
    }
}

/* ---- order ---- */

static int
compare_items(const struct json *a, const struct json *b)
{
    struct json_items left = json_items(a), right = json_items(b);
    struct slice x_key, y_key;
    struct json x, y;
    while (json_next(&left, NULL, &x_key, &x) && json_next(&right, NULL, &y_key, &y)) {
        int order = slice_compare(x_key, y_key);
        order = order != 0 ? order : json_compare(&x, &y);
        if (order != 0) {
            return order;
        }
    }
    return 0;
}

int
json_compare(const struct json *a, const struct json *b)
{
    if (a->kind != b->kind) {
        return a->kind < b->kind ? -1 : 1;
    }
    if (a->kind == JSON_STRING) {
        return slice_compare(json_unquoted(a, NULL), json_unquoted(b, NULL));
    }
    if (a->kind == JSON_NUMBER) {
        return numeric_compare_bytes(json_number(a), json_number(b));
    }
    if (a->kind < JSON_ARRAY) {
        return 0;
    }
    uint32_t x = json_count(a), y = json_count(b);
    return x != y ? (x < y ? -1 : 1) : compare_items(a, b);
}

uint64_t
json_hash(const struct json *value)
{
    if (value->kind == JSON_STRING) {
        return hash64(json_unquoted(value, NULL), 0);
    }
    if (value->kind == JSON_NUMBER) {
        return numeric_hash_bytes(json_number(value));
    }
    uint64_t hash = hash_word(value->kind);
    if (value->kind >= JSON_ARRAY) {
        struct json_items items = json_items(value);
        struct slice key;
        struct json item;
        while (json_next(&items, NULL, &key, &item)) {
            hash = hash_word(hash * 31 + hash64(key, 0));
            hash = hash_word(hash * 31 + json_hash(&item));
        }
    }
    return hash;
}
