/* json_populate.c: rows out of JSON objects: json_populate_record(), json_to_recordset()
 * and their like. The binder adds the checks of domains.
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/thread.h"
#include "sql/func/json/json_func.h"
#include "sql/func/json/json_search.h"
#include "sql/func/value_text.h"
#include "sql/types/record.h"

static enum status fill_value(struct func_call *call, const struct json *json,
                              struct record_field *field);

/* ---- arrays ---- */

struct array_filler {
    struct func_call *call;
    const struct record_field *field;
    struct array_builder builder;
    struct array_shape shape;
    int32_t place[ARRAY_DIMENSIONS_MAX]; /* from 0 */
};

static enum status
expected_array(const struct array_filler *f, unsigned depth)
{
    const char *place = depth == 0 ? "value" : "array element ";
    for (unsigned i = 0; i < depth; i++) {
        place = arena_printf(f->call->arena, "%s[%d]", place, f->place[i]);
    }
    diag_fail(f->call->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
              "expected JSON array");
    diag_hint(f->call->diag, "See the %s of key \"%.*s\".", place, (int)f->field->name.size,
              (const char *)f->field->name.data);
    return STATUS_INVALID;
}

static enum status
fill_dimension(struct array_filler *f, const struct json *json, unsigned depth)
{
    if (depth > 0 && depth == f->shape.dimensions) {
        struct record_field element = {
            f->field->name, f->builder.element, f->field->typmod, {.is_null = true}, false};
        TRY(fill_value(f->call, json, &element));
        array_add(&f->builder, &element.value);
        return STATUS_OK;
    }
    if (json->kind != JSON_ARRAY) {
        return expected_array(f, depth);
    }
    struct json_items items = json_items(json);
    struct slice key;
    struct json item;
    for (f->place[depth] = 0; json_next(&items, f->call->arena, &key, &item);
         f->place[depth]++) {
        TRY(fill_dimension(f, &item, depth + 1));
    }
    if (f->place[depth] != f->shape.sizes[depth]) {
        diag_fail(f->call->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                  "malformed JSON array");
        diag_detail(f->call->diag,
                    "Multidimensional arrays must have sub-arrays with matching dimensions.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

/* The first element of each level tells the dimensions. */
static enum status
fill_array(struct func_call *call, const struct json *json, struct record_field *field)
{
    struct array_filler f = {.call = call, .field = field};
    for (struct json level = *json, first; level.kind == JSON_ARRAY; level = first) {
        if (f.shape.dimensions == ARRAY_DIMENSIONS_MAX) {
            return diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                             "number of array dimensions exceeds the maximum allowed (%d)",
                             ARRAY_DIMENSIONS_MAX);
        }
        f.shape.lower[f.shape.dimensions] = 1;
        f.shape.sizes[f.shape.dimensions++] = (int32_t)json_count(&level);
        if (!json_element(&level, 0, call->arena, &first)) {
            break;
        }
    }
    array_begin(&f.builder, field->type->element_type);
    enum status status = fill_dimension(&f, json, 0);
    if (status != STATUS_OK) {
        array_abandon(&f.builder);
        return status;
    }
    field->value =
        (struct value){.bytes = array_finish_shaped(&f.builder, &f.shape, call->arena)};
    return STATUS_OK;
}

/* ---- rows ---- */

static enum status
cannot_call(struct func_call *call, const char *name, const char *what)
{
    return func__invalid(call, arena_printf(call->arena, "cannot call %s on %s", name, what));
}

/* Fields that the object lacks keep the values that they have in `row`. */
static enum status
fill_row(struct func_call *call, const struct json *object, const struct type *type,
         struct value *row)
{
    if (object->kind != JSON_OBJECT) {
        return cannot_call(call, "populate_composite",
                           object->kind == JSON_ARRAY ? "an array" : "a scalar");
    }
    struct record base = record_open(type, row->is_null ? slice_from_text("") : row->bytes);
    struct record_builder builder;
    struct record_field field;
    struct json item;
    enum status status = thread_check_stack(call->diag);
    struct json_searches searches;
    func__begin_searches(call, &searches);
    record_begin(&builder, type);
    while (status == STATUS_OK && record_next(&base, &field)) {
        status = func__row_done(call, object->raw.size / ROW_STEPS);
        if (status == STATUS_OK && func__find_field(call, object, field.name, &item)) {
            status = fill_value(call, &item, &field);
        }
        if (status == STATUS_OK) {
            record_add(&builder, &field);
        }
    }
    func__end_searches(call);
    row->is_null = false;
    return record_finish(&builder, status, call->arena, &row->bytes, call->diag);
}

static enum status
fill_value(struct func_call *call, const struct json *json, struct record_field *field)
{
    const struct type *type = type_without_domain(field->type);
    TRY(func__row_done(call, ROW_STEPS));
    if (json->kind == JSON_NULL) {
        field->value.is_null = true;
        return STATUS_OK;
    }
    if (json->kind != JSON_STRING && type_is_array(type)) {
        return fill_array(call, json, field);
    }
    if (json->kind != JSON_STRING && type_is_row(type)) {
        return fill_row(call, json, type, &field->value);
    }
    struct value_source source = {.type = type, .typmod = field->typmod};
    if (json->kind == JSON_STRING && type != TYPE_JSON && type != TYPE_JSONB) {
        source.text = json_unquoted(json, call->arena);
        return value_read(call->cx, &source, call->arena, &field->value, call->diag);
    }
    field->value = (struct value){.bytes = json->raw};
    return value_convert(call->cx, json->is_binary ? TYPE_JSONB : TYPE_JSON, &source,
                         call->arena, &field->value, call->diag);
}

/* ---- the functions ---- */

/* The "to" functions take a document; the "populate" functions take a row before it. */
struct populate_args {
    const char *name;
    struct value base;
    bool has_document;
    struct json document;
};

static enum status
read_args(struct func_call *call, const struct type *const *types, const struct value *v,
          const char *noun, struct populate_args *out)
{
    unsigned at = call->arg_count > 1;
    *out = (struct populate_args){.name = arena_printf(call->arena, "%s_%s_%s", types[at]->name,
                                                       at == 1 ? "populate" : "to", noun),
                                  .base = at == 1 ? v[0] : (struct value){.is_null = true},
                                  .has_document = !v[at].is_null};
    if (!type_is_row(call->result_type)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "first argument of %s must be a row type", out->name);
    }
    if (call->result_type == TYPE_RECORD && out->base.is_null) {
        diag_fail(call->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "could not determine row type for result of %s", out->name);
        diag_hint(call->diag, "Provide a non-null record argument, or call the function in the "
                              "FROM clause using a column definition list.");
        return STATUS_INVALID;
    }
    if (out->has_document) {
        out->document = func__json(types[at], &v[at]);
    }
    return STATUS_OK;
}

DEFINE_ROWS_OF(json_populate_record, call->arg_count)
{
    struct populate_args args;
    TRY(read_args(call, types, v, "record", &args));
    TRY(args.has_document ? func__json_check(call, &args.document) : STATUS_OK);
    *out = args.base;
    return args.has_document ? fill_row(call, &args.document, call->result_type, out)
                             : STATUS_OK;
}

enum status
json_populate_recordset(SET_PARAMETERS)
{
    struct func_call *plain = &call->call;
    struct populate_args args;
    struct slice key;
    struct json item;
    *count_out = 0;
    TRY(read_args(plain, call->arg_types, call->args, "recordset", &args));
    if (!args.has_document) {
        return STATUS_OK;
    }
    if (args.document.kind != JSON_ARRAY) {
        return cannot_call(plain, args.name,
                           args.document.is_binary             ? "a non-array"
                           : args.document.kind == JSON_OBJECT ? "an object"
                                                               : "a scalar");
    }
    if (call->state == NULL) {
        TRY(func__json_check(plain, &args.document));
        struct json_items *items = call->state =
            arena_new(plain->state_arena, struct json_items);
        *items = json_items(&args.document);
    }
    while (*count_out < BATCH_ROWS_MAX && json_next(call->state, plain->arena, &key, &item)) {
        struct value row = args.base;
        if (item.kind != JSON_OBJECT) {
            return func__invalid(
                plain, arena_printf(plain->arena, "argument of %s must be an array of objects",
                                    args.name));
        }
        TRY(fill_row(plain, &item, plain->result_type, &row));
        vector_set(result, (*count_out)++, &row);
    }
    return STATUS_OK;
}
