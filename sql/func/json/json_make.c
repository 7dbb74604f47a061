/* json_make.c: values of any type as JSON: to_json(), json_build_object() and their like.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/instance.h"
#include "sql/func/json/json_func.h"
#include "sql/func/user_function.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"
#include "sql/types/numeric.h"
#include "sql/types/record.h"

/* ---- scalars ---- */

/* Dates have the form of ISO 8601, whatever DateStyle says. */
static bool
append_date(struct func_call *call, const struct type *type, const struct value *value,
            struct buf *out)
{
    if (type->category != 'D' || type == TYPE_TIME || type == TYPE_TIMETZ) {
        return false;
    }
    struct text_style style = {.zone = func__zone(call), .differs = true};
    size_t begin = out->size;
    value_to_styled_text(type, value, &style, out);
    if (out->size > begin + 10 && out->data[begin] != 'i' && out->data[begin] != '-' &&
        type != TYPE_DATE) {
        uint8_t *space = memchr(out->data + begin, ' ', out->size - begin);
        *space = 'T';
        if (type == TYPE_TIMESTAMPTZ) { /* +02 becomes +02:00 */
            uint8_t *end = out->data + out->size;
            uint8_t *bc = out->size > begin + 3 && end[-1] == 'C' ? end - 3 : end;
            if (bc[-3] == '+' || bc[-3] == '-') {
                struct slice rest = arena_copy(call->arena, slice_make(bc, (size_t)(end - bc)));
                out->size -= rest.size;
                buf_append(out, ":00", 3);
                buf_append(out, rest.data, rest.size);
            }
        }
    }
    return true;
}

static bool
is_json(const struct type *type)
{
    return type == TYPE_JSON || type == TYPE_JSONB;
}

/* The text that stands between the quotes. */
static enum status
scalar_text(struct func_call *call, const struct type *type, const struct value *value,
            struct buf *out)
{
    if (type == TYPE_BOOL) {
        buf_append_text(out, value->b != 0 ? "true" : "false");
        return STATUS_OK;
    }
    return append_date(call, type, value, out) ? STATUS_OK
                                               : value_show(call->cx, type, value, out);
}

/* NaN and infinities need quotes. */
static bool
is_plain_number(const struct type *type, struct slice text)
{
    uint8_t last = text.size > 0 ? text.data[text.size - 1] : 0;
    return (type_is_integer(type) || type == TYPE_NUMERIC || type == TYPE_FLOAT4 ||
            type == TYPE_FLOAT8) &&
           last >= '0' && last <= '9';
}

static bool
has_own_json(const struct type *type)
{
    return type->extras != NULL && type->extras->append_json != NULL;
}

/* ---- casts of users ---- */

/* func_call.state: how the types that a call has met are converted. */
struct json_cast {
    struct json_cast *next;
    uint32_t from;
    struct user_function *function; /* NULL: no function casts the type to json */
    void *state;                    /* of the calls of that function */
};

static enum status
learn_cast(struct func_call *call, const struct type *type, struct json_cast **cast_out)
{
    struct sql_context cx = *call->cx;
    const struct user_function *cast;
    struct user_function *function = NULL;
    cx.arena = call->state_arena;
    TRY(user_cast_find(&cx, type, TYPE_JSON, &cast));
    if (cast != NULL && cast->parts.function != 0) {
        const struct type *given[] = {type, TYPE_INT4, TYPE_BOOL};
        TRY(user_function_get(&cx, cast->parts.function, &function));
        TRY(user_function_is_generic(function)
                ? instance_make(function, given, cx.arena, &function, call->diag)
                : STATUS_OK);
    }
    *cast_out = arena_new(cx.arena, struct json_cast);
    **cast_out = (struct json_cast){call->state, type->oid, function, NULL};
    call->state = *cast_out;
    return STATUS_OK;
}

/* *cast_out NULL: values of the type, which is no domain, are written as their texts. */
static enum status
find_cast(struct func_call *call, const struct type *type, struct json_cast **cast_out)
{
    *cast_out = NULL;
    if (!type_may_have_json_cast(type)) {
        return STATUS_OK;
    }
    struct json_cast *cast = call->state;
    while (cast != NULL && cast->from != type->oid) {
        cast = cast->next;
    }
    TRY(cast == NULL ? learn_cast(call, type, &cast) : STATUS_OK);
    *cast_out = cast->function != NULL ? cast : NULL;
    return STATUS_OK;
}

/* *json_out stays NULL if the type has no such cast. */
static enum status
apply_cast(struct func_call *outer, const struct type *type, const struct value *value,
           struct value *json_out)
{
    struct json_cast *cast;
    *json_out = (struct value){.is_null = true};
    TRY(find_cast(outer, type, &cast));
    if (cast == NULL) {
        return STATUS_OK;
    }
    const struct func *func = &cast->function->func;
    const struct value args[] = {*value, {.i32 = -1}, {.b = true}};
    struct func_call call = {.cx = outer->cx,
                             .arena = outer->arena,
                             .diag = outer->diag,
                             .result_type = func->result,
                             .arg_count = func->arg_count,
                             .typmod = -1,
                             .state = cast->state,
                             .state_arena = outer->state_arena,
                             .callee = cast->function};
    const enum status status =
        call.cx->session_hooks->call_function(&call, func->oid, args, json_out);
    cast->state = call.state;
    return status == STATUS_OK && json_out->is_null
               ? diag_fail(call.diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                           "function %s returned NULL", func->name)
               : status;
}

/* ---- text ---- */

static enum status
append_array(struct func_call *call, const struct type *type, struct array *array,
             unsigned depth, const char *gap, struct buf *out)
{
    buf_append(out, "[", 1);
    for (int32_t i = 0; i < array->shape.sizes[depth]; i++) {
        buf_append_text(out, i > 0 ? "," : "");
        buf_append_text(out, i > 0 ? gap : "");
        if (depth + 1 < array->shape.dimensions) {
            TRY(append_array(call, type, array, depth + 1, "", out));
            continue;
        }
        struct value value;
        (void)array_next(array, &value);
        TRY(func__json_append(call, array->element, &value, out));
    }
    buf_append(out, "]", 1);
    return func__check_room(call, call->arena, out->size);
}

static enum status
append_record(struct func_call *call, struct record record, const char *gap, struct buf *out)
{
    struct record_field field;
    buf_append(out, "{", 1);
    for (bool first = true; record_next(&record, &field); first = false) {
        buf_append_text(out, first ? "" : ",");
        buf_append_text(out, first ? "" : gap);
        json_append_string(field.name, out);
        buf_append(out, ":", 1);
        TRY(func__json_append(call, field.type, &field.value, out));
    }
    buf_append(out, "}", 1);
    return func__check_room(call, call->arena, out->size);
}

enum status
func__json_append(struct func_call *call, const struct type *type, const struct value *value,
                  struct buf *out)
{
    if (value->is_null) {
        buf_append_text(out, "null");
        return STATUS_OK;
    }
    type = type_without_domain(type);
    if (has_own_json(type)) {
        type->extras->append_json(value->bytes, out);
        return STATUS_OK;
    }
    struct value cast;
    TRY(apply_cast(call, type, value, &cast));
    if (!cast.is_null) {
        value_to_text(TYPE_JSON, &cast, out);
        return STATUS_OK;
    }
    if (is_json(type)) {
        value_to_text(type, value, out);
        return STATUS_OK;
    }
    if (type->category == 'A') {
        struct array array = array_open(type, value->bytes);
        if (array.count == 0) {
            buf_append_text(out, "[]");
            return STATUS_OK;
        }
        return append_array(call, type, &array, 0, "", out);
    }
    if (type_is_row(type)) {
        TRY(type_as_present(call->cx, &type));
        return append_record(call, record_open(type, value->bytes), "", out);
    }
    struct buf text = BUF_EMPTY;
    enum status status = scalar_text(call, type, value, &text);
    if (type == TYPE_BOOL || is_plain_number(type, buf_slice(&text))) {
        buf_append(out, text.data, text.size);
    } else {
        json_append_string(buf_slice(&text), out);
    }
    buf_deinit(&text);
    return status;
}

DEFINE_ROWS_OF(to_json, 1)
{
    struct buf text = BUF_EMPTY;
    enum status status = func__json_append(call, types[0], &v[0], &text);
    return func__take_text(call, status, &text, out);
}
DEFINE_ROWS_OF(array_to_json_pretty, 2)
{
    struct buf text = BUF_EMPTY;
    struct array array = array_open(types[0], v[0].bytes);
    enum status status = STATUS_OK;
    if (array.count == 0) {
        buf_append_text(&text, "[]");
    } else {
        status = append_array(call, types[0], &array, 0, v[1].b != 0 ? "\n " : "", &text);
    }
    return func__take_text(call, status, &text, out);
}
DEFINE_ROWS_OF(row_to_json_pretty, 2)
{
    struct buf text = BUF_EMPTY;
    const struct type *type = types[0];
    TRY(type_as_present(call->cx, &type));
    enum status status =
        append_record(call, record_open(type, v[0].bytes), v[1].b != 0 ? "\n " : "", &text);
    return func__take_text(call, status, &text, out);
}

/* ---- jsonb ---- */

static enum status
array_node(struct func_call *call, struct array *array, unsigned depth, struct json_node **out)
{
    *out = json_node_new(call->arena, JSON_ARRAY, slice_make(NULL, 0));
    int32_t size = array->count == 0 ? 0 : array->shape.sizes[depth];
    for (int32_t i = 0; i < size; i++) {
        struct json_node *item = NULL;
        if (depth + 1 < array->shape.dimensions) {
            TRY(array_node(call, array, depth + 1, &item));
        } else {
            struct value value;
            (void)array_next(array, &value);
            TRY(func__json_node(call, array->element, &value, &item));
        }
        json_node_add(*out, slice_make(NULL, 0), item);
    }
    return func__check_room(call, call->arena, 0);
}

static enum status
record_node(struct func_call *call, struct record record, struct json_node **out)
{
    struct record_field field;
    *out = json_node_new(call->arena, JSON_OBJECT, slice_make(NULL, 0));
    while (record_next(&record, &field)) {
        struct json_node *item = NULL;
        TRY(func__json_node(call, field.type, &field.value, &item));
        json_node_add(*out, field.name, item);
    }
    return func__check_room(call, call->arena, 0);
}

enum status
func__json_node(struct func_call *call, const struct type *type, const struct value *value,
                struct json_node **out)
{
    struct slice nothing = slice_make(NULL, 0);
    type = type_without_domain(type);
    if (value->is_null || type == TYPE_BOOL) {
        *out = json_node_new(call->arena,
                             value->is_null  ? JSON_NULL
                             : value->b != 0 ? JSON_TRUE
                                             : JSON_FALSE,
                             nothing);
        return STATUS_OK;
    }
    if (type == TYPE_JSONB) {
        struct json document = json_open(true, value->bytes);
        *out = json_node_of(call->arena, &document);
        return STATUS_OK;
    }
    if (type_is_integer(type)) {
        struct numeric number;
        struct slice bytes;
        numeric_from_int64(value_integer(type, value), call->arena, &number);
        TRY(numeric_encode(&number, call->arena, &bytes, call->diag));
        *out = json_node_new(call->arena, JSON_NUMBER, bytes);
        return STATUS_OK;
    }
    if (has_own_json(type)) {
        struct buf own = BUF_EMPTY;
        struct value json;
        type->extras->append_json(value->bytes, &own);
        TRY(func__take_text(call, STATUS_OK, &own, &json));
        return json_parse(json.bytes, call->arena, out, call->diag);
    }
    struct value cast;
    TRY(apply_cast(call, type, value, &cast));
    if (type == TYPE_JSON || !cast.is_null) {
        const struct slice text = (cast.is_null ? value : &cast)->bytes;
        TRY(json_parse(text, call->arena, out, call->diag));
        return byte_text_check_json(func_encoding(call), text, call->diag);
    }
    if (type->category == 'A') {
        struct array array = array_open(type, value->bytes);
        return array_node(call, &array, 0, out);
    }
    if (type_is_row(type)) {
        TRY(type_as_present(call->cx, &type));
        return record_node(call, record_open(type, value->bytes), out);
    }
    struct buf text = BUF_EMPTY;
    enum status status = scalar_text(call, type, value, &text);
    struct slice kept = arena_copy(call->arena, buf_slice(&text));
    buf_deinit(&text);
    if (status == STATUS_OK && is_plain_number(type, kept)) {
        struct value number;
        status = value_from_text(TYPE_NUMERIC, -1, kept, call->arena, &number, call->diag);
        *out = json_node_new(call->arena, JSON_NUMBER, number.bytes);
        return status;
    }
    *out = json_node_new(call->arena, JSON_STRING, kept);
    return status;
}

DEFINE_ROWS_OF(to_jsonb, 1)
{
    struct json_node *node = NULL;
    TRY(func__json_node(call, types[0], &v[0], &node));
    out->bytes = json_encode(node, call->arena);
    return json_check_depth(out->bytes, call->diag);
}

/* ---- json_build_object(), json_build_array() ---- */

enum status
func__json_key(struct func_call *call, const struct type *type, const struct value *value,
               struct slice *out)
{
    struct json_cast *cast;
    TRY(find_cast(call, type_without_domain(type), &cast));
    if (cast != NULL || is_json(type) || has_own_json(type) || type->category == 'A' ||
        type_is_row(type)) {
        return func__invalid(call, "key value must be scalar, not array, composite, or json");
    }
    struct buf text = BUF_EMPTY;
    enum status status = scalar_text(call, type, value, &text);
    *out = arena_copy(call->arena, buf_slice(&text));
    buf_deinit(&text);
    return status;
}

static enum status
check_pairs(struct func_call *call, const char *function)
{
    if (call->arg_count % 2 == 0) {
        return STATUS_OK;
    }
    enum status status = func__invalid(call, "argument list must have even number of elements");
    diag_hint(call->diag, "The arguments of %s must consist of alternating keys and values.",
              function);
    return status;
}

static enum status
argument_key(struct func_call *call, unsigned no, const struct type *type,
             const struct value *value, struct slice *out)
{
    if (value->is_null) {
        (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                        call->result_type == TYPE_JSONB ? "argument %u: key must not be null"
                                                        : "argument %u cannot be null",
                        no + 1);
        if (call->result_type == TYPE_JSON) {
            diag_hint(call->diag, "Object keys should be text.");
        }
        return STATUS_INVALID;
    }
    return func__json_key(call, type, value, out);
}

DEFINE_ROWS_OF(json_build_object, call->arg_count)
{
    struct buf text = BUF_EMPTY;
    enum status status = check_pairs(call, "json_build_object()");
    buf_append(&text, "{", 1);
    for (unsigned i = 0; i + 1 < call->arg_count && status == STATUS_OK; i += 2) {
        struct slice key;
        buf_append_text(&text, i > 0 ? ", " : "");
        status = argument_key(call, i, types[i], &v[i], &key);
        if (status == STATUS_OK) {
            json_append_string(key, &text);
            buf_append_text(&text, " : ");
            status = func__json_append(call, types[i + 1], &v[i + 1], &text);
        }
    }
    buf_append(&text, "}", 1);
    return func__take_text(call, status, &text, out);
}
DEFINE_ROWS_OF(json_build_array, call->arg_count)
{
    struct buf text = BUF_EMPTY;
    enum status status = STATUS_OK;
    buf_append(&text, "[", 1);
    for (unsigned i = 0; i < call->arg_count && status == STATUS_OK; i++) {
        buf_append_text(&text, i > 0 ? ", " : "");
        status = func__json_append(call, types[i], &v[i], &text);
    }
    buf_append(&text, "]", 1);
    return func__take_text(call, status, &text, out);
}
DEFINE_ROWS_OF(jsonb_build_object, call->arg_count)
{
    TRY(check_pairs(call, "jsonb_build_object()"));
    struct json_node *object = json_node_new(call->arena, JSON_OBJECT, slice_make(NULL, 0));
    for (unsigned i = 0; i < call->arg_count; i += 2) {
        struct slice key;
        struct json_node *value = NULL;
        TRY(argument_key(call, i, types[i], &v[i], &key));
        TRY(func__json_node(call, types[i + 1], &v[i + 1], &value));
        json_node_add(object, key, value);
    }
    out->bytes = json_encode(object, call->arena);
    return json_check_depth(out->bytes, call->diag);
}
DEFINE_ROWS_OF(jsonb_build_array, call->arg_count)
{
    struct json_node *array = json_node_new(call->arena, JSON_ARRAY, slice_make(NULL, 0));
    for (unsigned i = 0; i < call->arg_count; i++) {
        struct json_node *value = NULL;
        TRY(func__json_node(call, types[i], &v[i], &value));
        json_node_add(array, slice_make(NULL, 0), value);
    }
    out->bytes = json_encode(array, call->arena);
    return json_check_depth(out->bytes, call->diag);
}

/* ---- json_object(): names and values are texts ---- */

static enum status
add_text_pair(struct func_call *call, const struct value *name, const struct value *value,
              struct json_node *object, struct buf *text)
{
    if (name->is_null) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "null value not allowed for object key");
    }
    buf_append_text(text, object->count > 0 ? ", " : "");
    json_append_string(name->bytes, text);
    buf_append_text(text, " : ");
    if (value->is_null) {
        buf_append_text(text, "null");
    } else {
        json_append_string(value->bytes, text);
    }
    json_node_add(
        object, name->bytes,
        json_node_new(call->arena, value->is_null ? JSON_NULL : JSON_STRING, value->bytes));
    return STATUS_OK;
}

static enum status
check_shapes(struct func_call *call, const struct array *names, const struct array *values)
{
    const struct array_shape *shape = &names->shape;
    const char *wrong = NULL;
    if (values != NULL) {
        wrong = shape->dimensions > 1 || shape->dimensions != values->shape.dimensions
                    ? "wrong number of array subscripts"
                : names->count != values->count ? "mismatched array dimensions"
                                                : NULL;
    } else if (shape->dimensions > 2) {
        wrong = "wrong number of array subscripts";
    } else if (shape->dimensions == 2 && shape->sizes[1] != 2) {
        wrong = "array must have two columns";
    } else if (names->count % 2 != 0) {
        wrong = "array must have even number of elements";
    }
    return wrong == NULL ? STATUS_OK
                         : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                                     "%s", wrong);
}

DEFINE_ROWS_OF(json_from_texts, call->arg_count)
{
    struct array names = array_open(types[0], v[0].bytes), values = {0};
    bool has_values = call->arg_count == 2;
    if (has_values) {
        values = array_open(types[1], v[1].bytes);
    }
    TRY(check_shapes(call, &names, has_values ? &values : NULL));
    struct json_node *object = json_node_new(call->arena, JSON_OBJECT, slice_make(NULL, 0));
    struct buf text = BUF_EMPTY;
    struct value name, value;
    enum status status = STATUS_OK;
    buf_append(&text, "{", 1);
    while (status == STATUS_OK && array_next(&names, &name)) {
        (void)array_next(has_values ? &values : &names, &value);
        status = add_text_pair(call, &name, &value, object, &text);
    }
    buf_append(&text, "}", 1);
    if (call->result_type == TYPE_JSONB && status == STATUS_OK) {
        buf_deinit(&text);
        out->bytes = json_encode(object, call->arena);
        return STATUS_OK;
    }
    return func__take_text(call, status, &text, out);
}
