/* aggregate_collect.c: aggregates that keep all values until the end: array_agg(), json_agg(),
 * json_object_agg().
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/aggregate/aggregate_states.h"
#include "sql/func/implement.h"
#include "sql/func/json/json_func.h"
#include "sql/types/array.h"

#define CAPACITY_MIN 4U

static enum status
grow(struct func_call *call, struct collected_state *s, bool has_keys)
{
    uint32_t capacity = MAX(CAPACITY_MIN, 2 * s->capacity);
    size_t size = (has_keys ? 2 : 1) * capacity * sizeof(struct value);
    TRY(func__check_room(call, call->state_arena, size));
    struct value *values = arena_alloc(call->state_arena, size);
    struct value *keys = has_keys ? values + capacity : NULL;
    if (s->count > 0) {
        memcpy(values, s->values, s->count * sizeof(*values));
        if (has_keys) {
            memcpy(keys, s->keys, s->count * sizeof(*keys));
        }
    }
    s->values = values;
    s->keys = keys;
    s->capacity = capacity;
    return STATUS_OK;
}

enum status
func__keep_value(struct func_call *call, const struct vector *arg, unsigned row,
                 struct value *out)
{
    vector_get(arg, row, out);
    if (!out->is_null && arg->type->physical == PHYSICAL_BYTES) {
        TRY(func__check_room(call, call->state_arena, out->bytes.size));
        out->bytes = arena_copy(call->state_arena, out->bytes);
    }
    return STATUS_OK;
}

static enum status
collect(UPDATE_PARAMETERS, bool has_keys)
{
    const struct vector *values = &args[has_keys];
    for (unsigned i = 0; i < count; i++) {
        struct collected_state *s = states[i];
        s->type = values->type;
        s->key_type = args[0].type;
        if (s->count == s->capacity) {
            TRY(grow(call, s, has_keys));
        }
        TRY(func__keep_value(call, values, i, &s->values[s->count]));
        if (has_keys) {
            TRY(func__keep_value(call, &args[0], i, &s->keys[s->count]));
            if (s->keys[s->count].is_null) {
                return func__invalid(call, "field name must not be null");
            }
        }
        s->count++;
    }
    return STATUS_OK;
}
enum status
collect_update(UPDATE_PARAMETERS)
{
    return collect(call, states, args, count, false);
}
enum status
collect_pairs_update(UPDATE_PARAMETERS)
{
    return collect(call, states, args, count, true);
}

/* ---- arrays ---- */

enum status
array_agg_finish(FINISH_PARAMETERS)
{
    const struct collected_state *s = state;
    *out = (struct value){.is_null = s->count == 0};
    if (s->count == 0) {
        return STATUS_OK;
    }
    struct array_builder builder;
    array_begin(&builder, s->type);
    for (uint32_t i = 0; i < s->count && !waiter_work(ROW_STEPS); i++) {
        array_add(&builder, &s->values[i]);
    }
    enum status status = waiter_report_work(call->diag);
    if (status == STATUS_OK) {
        status = func__check_room(call, call->arena, builder.bytes.size);
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    out->bytes = array_finish(&builder, call->arena);
    return func__row_done(call, ROW_STEPS);
}

/* Arrays of one shape become elements of an array with one more dimension. */
static enum status
add_array(struct func_call *call, const struct collected_state *s, const struct value *value,
          struct array_shape *shape, struct array_builder *builder)
{
    if (value->is_null) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "cannot accumulate null arrays");
    }
    struct array array = array_open(s->type, value->bytes);
    bool is_first = shape->dimensions == 0;
    if (is_first && array.count == 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                         "cannot accumulate empty arrays");
    }
    if (is_first) {
        shape->dimensions = array.shape.dimensions + 1;
        memcpy(shape->sizes + 1, array.shape.sizes, sizeof(shape->sizes) - sizeof(int32_t));
        memcpy(shape->lower + 1, array.shape.lower, sizeof(shape->lower) - sizeof(int32_t));
        shape->lower[0] = 1;
        if (shape->dimensions > ARRAY_DIMENSIONS_MAX) {
            return diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                             "number of array dimensions (%u) exceeds the maximum allowed (%d)",
                             shape->dimensions, ARRAY_DIMENSIONS_MAX);
        }
    }
    size_t size = array.shape.dimensions * sizeof(int32_t);
    if (array.shape.dimensions + 1 != shape->dimensions ||
        memcmp(array.shape.sizes, shape->sizes + 1, size) != 0 ||
        memcmp(array.shape.lower, shape->lower + 1, size) != 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                         "cannot accumulate arrays of different dimensionality");
    }
    shape->sizes[0]++;
    struct value element;
    while (array_next(&array, &element)) {
        array_add(builder, &element);
    }
    return func__check_room(call, call->arena, builder->bytes.size);
}

enum status
array_agg_arrays_finish(FINISH_PARAMETERS)
{
    const struct collected_state *s = state;
    *out = (struct value){.is_null = s->count == 0};
    if (s->count == 0) {
        return STATUS_OK;
    }
    struct array_builder builder;
    struct array_shape shape = {0};
    enum status status = STATUS_OK;
    array_begin(&builder, s->type->element_type);
    for (uint32_t i = 0; i < s->count && status == STATUS_OK; i++) {
        status = add_array(call, s, &s->values[i], &shape, &builder);
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    out->bytes = array_finish_shaped(&builder, &shape, call->arena);
    return STATUS_OK;
}

/* ---- JSON ---- */

static enum status
append_pairs(struct func_call *call, const struct collected_state *s, bool is_object,
             struct buf *text)
{
    for (uint32_t i = 0; i < s->count; i++) {
        buf_append_text(text, i > 0 ? ", " : "");
        if (is_object) {
            struct slice key;
            TRY(func__json_key(call, s->key_type, &s->keys[i], &key));
            json_append_string(key, text);
            buf_append_text(text, " : ");
        } else if (i > 0 && !s->values[i].is_null &&
                   (s->type->category == 'A' || type_is_row(s->type))) {
            buf_append_text(text, "\n ");
        }
        TRY(func__json_append(call, s->type, &s->values[i], text));
        TRY(func__check_room(call, call->arena, text->size));
    }
    return STATUS_OK;
}

static enum status
finish_text(struct func_call *call, const struct collected_state *s, bool is_object,
            struct value *out)
{
    *out = (struct value){.is_null = s->count == 0};
    if (s->count == 0) {
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, is_object ? "{ " : "[");
    enum status status = append_pairs(call, s, is_object, &text);
    buf_append_text(&text, is_object ? " }" : "]");
    if (status == STATUS_OK) {
        status = func__keep_text(call, &text, &out->bytes);
    }
    buf_deinit(&text);
    return status;
}
enum status
json_agg_finish(FINISH_PARAMETERS)
{
    return finish_text(call, state, false, out);
}
enum status
json_object_agg_finish(FINISH_PARAMETERS)
{
    return finish_text(call, state, true, out);
}

static enum status
finish_jsonb(struct func_call *call, const struct collected_state *s, bool is_object,
             struct value *out)
{
    *out = (struct value){.is_null = s->count == 0};
    if (s->count == 0) {
        return STATUS_OK;
    }
    struct json_node *whole =
        json_node_new(call->arena, is_object ? JSON_OBJECT : JSON_ARRAY, slice_make(NULL, 0));
    for (uint32_t i = 0; i < s->count; i++) {
        struct slice key = slice_make(NULL, 0);
        struct json_node *item = NULL;
        if (is_object) {
            TRY(func__json_key(call, s->key_type, &s->keys[i], &key));
        }
        TRY(func__json_node(call, s->type, &s->values[i], &item));
        json_node_add(whole, key, item);
        TRY(func__check_room(call, call->arena, 0));
    }
    out->bytes = json_encode(whole, call->arena);
    TRY(json_check_depth(out->bytes, call->diag));
    return byte_text_check_keys(func_encoding(call), out->bytes, call->diag);
}
enum status
jsonb_agg_finish(FINISH_PARAMETERS)
{
    return finish_jsonb(call, state, false, out);
}
enum status
jsonb_object_agg_finish(FINISH_PARAMETERS)
{
    return finish_jsonb(call, state, true, out);
}
