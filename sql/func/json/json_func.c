/* json_func.c: looking into json and jsonb. One function serves both types.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/json/json_func.h"
#include "base/errors.h"
#include "sql/func/json/json_search.h"
#include "sql/types/array.h"

enum status
func__json_text(struct func_call *call, const struct json *json, struct value *out)
{
    *out = (struct value){.is_null = json->kind == JSON_NULL};
    if (json->kind == JSON_STRING) {
        out->bytes = json_unquoted(json, call->arena);
    } else if (!json->is_binary) {
        out->bytes = json->raw;
    } else if (!out->is_null) {
        struct buf text = BUF_EMPTY;
        json_append(json, -1, &text);
        enum status status = func__keep_text(call, &text, &out->bytes);
        buf_deinit(&text);
        return status;
    }
    return STATUS_OK;
}

bool
func__json_index(struct slice text, int32_t *out)
{
    size_t at = 0;
    while (at < text.size &&
           (text.data[at] == ' ' || (text.data[at] >= 9 && text.data[at] <= 13))) {
        at++;
    }
    bool minus = at < text.size && text.data[at] == '-';
    at += minus || (at < text.size && text.data[at] == '+');
    int64_t value = 0;
    bool any = false;
    for (; at < text.size && text.data[at] >= '0' && text.data[at] <= '9'; at++) {
        value = MIN(value * 10 + (text.data[at] - '0'), (int64_t)INT32_MAX + 2);
        any = true;
    }
    value = minus ? -value : value;
    *out = (int32_t)value;
    return any && at == text.size && value >= INT32_MIN && value <= INT32_MAX;
}

/* ---- ->, ->> ---- */

/* The document that a path leads to, or its text. */
static enum status
give(struct func_call *call, bool found, const struct json *json, bool as_text,
     struct value *out)
{
    out->is_null = !found;
    if (found && as_text) {
        return func__json_text(call, json, out);
    }
    out->bytes = found ? json->raw : slice_make(NULL, 0);
    return STATUS_OK;
}

static enum status
field(struct func_call *call, const struct type *type, const struct value *v, bool as_text,
      struct value *out)
{
    struct json document = func__json(type, &v[0]), found;
    TRY(func__json_check(call, &document));
    bool has =
        document.kind == JSON_OBJECT && func__find_field(call, &document, v[1].bytes, &found);
    return give(call, has, &found, as_text, out);
}
DEFINE_SEARCH(json_object_field)
{
    return field(call, types[0], v, false, out);
}
DEFINE_SEARCH(json_object_field_text)
{
    return field(call, types[0], v, true, out);
}

static enum status
element(struct func_call *call, const struct type *type, const struct value *v, bool as_text,
        struct value *out)
{
    struct json document = func__json(type, &v[0]), found;
    TRY(func__json_check(call, &document));
    bool has =
        document.kind == JSON_ARRAY && func__find_element(call, &document, v[1].i32, &found);
    if (document.is_binary && document.kind < JSON_ARRAY) { /* as an array of one */
        has = v[1].i32 == 0 || v[1].i32 == -1;
        found = document;
    }
    return give(call, has, &found, as_text, out);
}
DEFINE_SEARCH(json_array_element)
{
    return element(call, types[0], v, false, out);
}
DEFINE_SEARCH(json_array_element_text)
{
    return element(call, types[0], v, true, out);
}

/* ---- #>, #>> ---- */

static bool
step(struct func_call *call, struct json *json, struct slice name)
{
    struct json inner;
    int32_t index;
    bool found = json->kind == JSON_OBJECT  ? func__find_field(call, json, name, &inner)
                 : json->kind == JSON_ARRAY ? func__json_index(name, &index) &&
                                                  func__find_element(call, json, index, &inner)
                                            : false;
    if (found) {
        *json = inner;
    }
    return found;
}

static enum status
follow(struct func_call *call, const struct type *type, const struct value *v, bool as_text,
       struct value *out)
{
    struct json document = func__json(type, &v[0]);
    TRY(func__json_check(call, &document));
    struct array path = array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    struct value name;
    bool found = true;
    while (found && array_next(&path, &name)) {
        found = !name.is_null && step(call, &document, name.bytes);
    }
    return give(call, found, &document, as_text, out);
}
DEFINE_SEARCH(json_path)
{
    return follow(call, types[0], v, false, out);
}
DEFINE_SEARCH(json_path_text)
{
    return follow(call, types[0], v, true, out);
}

/* json_extract_path(document, name, name ...) */
static enum status
extract(struct func_call *call, const struct type *type, const struct value *v, bool as_text,
        struct value *out)
{
    struct json document = func__json(type, &v[0]);
    TRY(func__json_check(call, &document));
    bool found = true;
    for (unsigned i = 1; found && i < call->arg_count; i++) {
        found = step(call, &document, v[i].bytes);
    }
    return give(call, found, &document, as_text, out);
}
DEFINE_SEARCH(json_extract_path)
{
    return extract(call, types[0], v, false, out);
}
DEFINE_SEARCH(json_extract_path_text)
{
    return extract(call, types[0], v, true, out);
}

/* ---- questions ---- */

DEFINE_ROWS_OF(json_typeof, 1)
{
    static const char *const names[] = {
        [JSON_NULL] = "null",     [JSON_STRING] = "string", [JSON_NUMBER] = "number",
        [JSON_FALSE] = "boolean", [JSON_TRUE] = "boolean",  [JSON_ARRAY] = "array",
        [JSON_OBJECT] = "object"};
    UNUSED(call);
    out->bytes = slice_from_text(names[func__json(types[0], &v[0]).kind]);
    return STATUS_OK;
}
DEFINE_ROWS_OF(json_array_length, 1)
{
    struct json document = func__json(types[0], &v[0]);
    if (document.kind != JSON_ARRAY) {
        return func__invalid(call, document.kind == JSON_OBJECT
                                       ? "cannot get array length of a non-array"
                                       : "cannot get array length of a scalar");
    }
    out->i32 = (int32_t)json_count(&document);
    return STATUS_OK;
}
DEFINE_ROWS_OF(jsonb_pretty, 1)
{
    struct json document = func__json(types[0], &v[0]);
    struct buf text = BUF_EMPTY;
    json_append(&document, 0, &text);
    enum status status = func__keep_text(call, &text, &out->bytes);
    buf_deinit(&text);
    return status;
}

/* ---- @>, <@ ---- */

static bool contains(struct func_call *call, const struct json *whole, const struct json *part);

static bool
has_item(struct func_call *call, const struct json *array, const struct json *part)
{
    struct json_items items = json_items(array);
    struct slice key;
    struct json item;
    while (json_next(&items, NULL, &key, &item) && !waiter_work(ROW_STEPS)) {
        if (part->kind >= JSON_ARRAY ? item.kind == part->kind && contains(call, &item, part)
                                     : json_compare(&item, part) == 0) {
            return true;
        }
    }
    return false;
}

/* Two documents of one kind. */
static bool
contains(struct func_call *call, const struct json *whole, const struct json *part)
{
    if (part->kind < JSON_ARRAY) {
        return json_compare(whole, part) == 0;
    }
    struct json_items items = json_items(part), fields = json_items(whole);
    struct slice key;
    struct json item, found;
    while (json_next(&items, NULL, &key, &item) && !waiter_work(ROW_STEPS)) {
        bool has = part->kind == JSON_ARRAY
                       ? has_item(call, whole, &item)
                       : func__seek_field(call, &fields, key, &found) &&
                             found.kind == item.kind && contains(call, &found, &item);
        if (!has) {
            return false;
        }
    }
    return true;
}

/* An array contains a scalar that it has, which is no rule for arrays inside of others. */
static bool
contains_document(struct func_call *call, const struct value *whole, const struct value *part)
{
    struct json a = json_open(true, whole->bytes), b = json_open(true, part->bytes);
    if (a.kind == JSON_ARRAY && b.kind < JSON_ARRAY) {
        return has_item(call, &a, &b);
    }
    return a.kind == b.kind && contains(call, &a, &b);
}
DEFINE_SEARCH(jsonb_contains)
{
    UNUSED(types);
    out->b = contains_document(call, &v[0], &v[1]);
    return STATUS_OK;
}
DEFINE_SEARCH(jsonb_contained)
{
    UNUSED(types);
    out->b = contains_document(call, &v[1], &v[0]);
    return STATUS_OK;
}

/* ---- ?, ?|, ?&: a field of that name, or a string in an array ---- */

static bool
exists(struct func_call *call, const struct json *document, struct slice name)
{
    struct json found;
    if (document->kind == JSON_OBJECT) {
        return func__find_field(call, document, name, &found);
    }
    if (document->kind == JSON_STRING) {
        return slice_equal(json_unquoted(document, NULL), name);
    }
    struct json_items items = json_items(document);
    struct slice key;
    while (document->kind == JSON_ARRAY && json_next(&items, NULL, &key, &found)) {
        if (found.kind == JSON_STRING && slice_equal(json_unquoted(&found, NULL), name)) {
            return true;
        }
    }
    return false;
}
DEFINE_SEARCH(jsonb_exists)
{
    UNUSED(types);
    struct json document = json_open(true, v[0].bytes);
    out->b = exists(call, &document, v[1].bytes);
    return STATUS_OK;
}

static bool
exists_of(struct func_call *call, const struct value *v, bool all)
{
    struct json document = json_open(true, v[0].bytes);
    struct array names = array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    struct value name;
    bool answer = all;
    while (answer == all && array_next(&names, &name) && !waiter_work(v[0].bytes.size / 8)) {
        answer = name.is_null ? answer : exists(call, &document, name.bytes);
    }
    return answer;
}
DEFINE_SEARCH(jsonb_exists_any)
{
    UNUSED(types);
    out->b = exists_of(call, v, false);
    return STATUS_OK;
}
DEFINE_SEARCH(jsonb_exists_all)
{
    UNUSED(types);
    out->b = exists_of(call, v, true);
    return STATUS_OK;
}

/* ---- jsonb as a number or a boolean ---- */

static enum status
cannot_cast(struct func_call *call, const struct json *document)
{
    static const char *const names[] = {
        [JSON_NULL] = "null",     [JSON_STRING] = "string", [JSON_NUMBER] = "numeric",
        [JSON_FALSE] = "boolean", [JSON_TRUE] = "boolean",  [JSON_ARRAY] = "array",
        [JSON_OBJECT] = "object"};
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "cannot cast jsonb %s to type %s", names[document->kind],
                     call->result_type->sql_name);
}

DEFINE_ROWS(cast_jsonb_bool, 1)
{
    struct json document = json_open(true, v[0].bytes);
    out->b = document.kind == JSON_TRUE;
    return document.kind == JSON_TRUE || document.kind == JSON_FALSE
               ? STATUS_OK
               : cannot_cast(call, &document);
}

/* By way of the cast from numeric. */
enum status
cast_jsonb_number(FUNC_PARAMETERS)
{
    struct vector numbers = args[0];
    vector_init(&numbers, TYPE_NUMERIC, count, call->arena);
    numbers.nulls = result->nulls;
    EACH_ROW(i)
    {
        struct json document = json_open(true, VECTOR_AT(&args[0], struct slice, i));
        if (document.kind != JSON_NUMBER) {
            return cannot_cast(call, &document);
        }
        ((struct slice *)numbers.data)[i] = json_number(&document);
    }
    if (call->result_type == TYPE_NUMERIC) {
        memcpy(result->data, numbers.data, count * sizeof(struct slice));
        return STATUS_OK;
    }
    struct cast cast = cast_find(TYPE_NUMERIC, call->result_type, CAST_EXPLICIT);
    return cast.func->run(call, &numbers, count, result);
}
