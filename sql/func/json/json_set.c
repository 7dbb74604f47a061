/* json_set.c: what is inside a document as rows: json_each() and its like.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/json/json_func.h"

static enum status
refuse(struct set_func_call *call, const char *before, const char *name, const char *after)
{
    return diag_fail(call->call.diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "cannot %s%s%s", before, name, after);
}

/* json and jsonb word it differently. */
static enum status
check_kind(struct set_func_call *call, const struct json *document, bool of_array,
           const char *name)
{
    bool is_scalar = document->kind < JSON_ARRAY;
    if (document->kind == (of_array ? JSON_ARRAY : JSON_OBJECT)) {
        return STATUS_OK;
    }
    if (document->is_binary) {
        return !of_array   ? refuse(call, "call ", name, " on a non-object")
               : is_scalar ? refuse(call, "extract elements from a", " scalar", "")
                           : refuse(call, "extract elements from a", "n object", "");
    }
    return of_array
               ? refuse(call, "call ", name, is_scalar ? " on a scalar" : " on a non-array")
           : is_scalar ? refuse(call, "deconstruct a ", "scalar", "")
                       : refuse(call, "deconstruct an ", "array", " as an object");
}

/* Rows of keys (`keys`) and of values (`values`), NULL: not wanted. */
static enum status
next_items(struct set_func_call *call, struct vector *keys, struct vector *values,
           unsigned *count_out)
{
    struct json_items *items = call->state;
    struct slice key;
    struct json item;
    unsigned count = 0;
    while (count < BATCH_ROWS_MAX && json_next(items, call->call.arena, &key, &item)) {
        if (keys != NULL) {
            ((struct slice *)keys->data)[count] = key;
        }
        if (values != NULL) {
            struct value value = {.bytes = item.raw};
            if (values->type == TYPE_TEXT) {
                TRY(func__json_text(&call->call, &item, &value));
            }
            if (value.is_null) {
                (void)vector_nulls(values, BATCH_ROWS_MAX, call->call.arena);
            }
            vector_set(values, count, &value);
        }
        count++;
    }
    *count_out = count;
    return STATUS_OK;
}

static enum status
start(struct set_func_call *call, bool is_binary, bool of_array, bool reads_strings,
      const char *name)
{
    if (call->state != NULL) {
        return STATUS_OK;
    }
    struct json document = json_open(is_binary, call->args[0].bytes);
    TRY(check_kind(call, &document, of_array, name));
    TRY(reads_strings ? func__json_check(&call->call, &document) : STATUS_OK);
    struct json_items *items = arena_new(call->call.state_arena, struct json_items);
    *items = json_items(&document);
    call->state = items;
    return STATUS_OK;
}

#define DEFINE_ITEMS(name, is_binary, of_array)                                                \
    enum status name(SET_PARAMETERS)                                                           \
    {                                                                                          \
        *count_out = 0;                                                                        \
        TRY(start(call, is_binary, of_array, !(of_array) || result->type == TYPE_TEXT,         \
                  #name));                                                                     \
        return next_items(call, of_array ? NULL : &result[0], &result[of_array ? 0 : 1],       \
                          count_out);                                                          \
    }
DEFINE_ITEMS(json_each, false, false)
DEFINE_ITEMS(json_each_text, false, false)
DEFINE_ITEMS(jsonb_each, true, false)
DEFINE_ITEMS(jsonb_each_text, true, false)
DEFINE_ITEMS(json_array_elements, false, true)
DEFINE_ITEMS(json_array_elements_text, false, true)
DEFINE_ITEMS(jsonb_array_elements, true, true)
DEFINE_ITEMS(jsonb_array_elements_text, true, true)

static enum status
next_keys(struct set_func_call *call, bool is_binary, const char *name, struct vector *result,
          unsigned *count_out)
{
    *count_out = 0;
    if (call->state == NULL) {
        struct json document = json_open(is_binary, call->args[0].bytes);
        if (document.kind != JSON_OBJECT) {
            return refuse(call, "call ", name,
                          document.kind == JSON_ARRAY ? " on an array" : " on a scalar");
        }
    }
    TRY(start(call, is_binary, false, true, name));
    return next_items(call, result, NULL, count_out);
}
enum status
json_object_keys(SET_PARAMETERS)
{
    return next_keys(call, false, "json_object_keys", result, count_out);
}
enum status
jsonb_object_keys(SET_PARAMETERS)
{
    return next_keys(call, true, "jsonb_object_keys", result, count_out);
}
