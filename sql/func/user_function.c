/* user_function.c: see user_function.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/user_function.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"
#include "sql/types/identifier.h"

#include <stdlib.h>

const char *
routine_kind_name(int kind)
{
    return kind == ROUTINE_FUNCTION    ? "function"
           : kind == ROUTINE_AGGREGATE ? "aggregate"
           : kind == ROUTINE_PROCEDURE ? "procedure"
           : kind == ROUTINE_OPERATOR  ? "operator"
                                       : "routine";
}

const struct type *
variadic_element_of(const struct type *type)
{
    return type == TYPE_ANY                                                ? TYPE_ANY
           : type == TYPE_ANYARRAY                                         ? TYPE_ANYELEMENT
           : type == TYPE_ANYCOMPATIBLEARRAY                               ? TYPE_ANYCOMPATIBLE
           : type_is_array(type) && type->element_type->array_type == type ? type->element_type
                                                                           : NULL;
}

void
user_function_set_parameters(struct user_function *function, struct user_parameter *parameters,
                             unsigned count, struct arena *arena)
{
    struct func *func = &function->func;
    function->parameters = parameters;
    function->parameter_count = count;
    function->outputs = arena_array(arena, struct type_field, count + 1);
    function->inputs = arena_array(arena, const struct user_parameter *, count + 1);
    const struct type **args = arena_array(arena, const struct type *, count + 2);
    func->args = args;
    func->arg_count = 0;
    for (const struct user_parameter *one = parameters; one < parameters + count; one++) {
        if (parameter_is_input(one->mode)) {
            function->inputs[func->arg_count] = one;
            args[func->arg_count++] = one->type;
            function->default_count += one->default_sql != NULL;
        }
        if (parameter_is_output(one->mode)) {
            unsigned no = function->output_count++;
            function->outputs[no] = (struct type_field){.name = one->name,
                                                        .type = one->type,
                                                        .typmod = -1,
                                                        .attribute_no = (uint16_t)(no + 1)};
        }
        if (one->mode == PARAMETER_VARIADIC) {
            function->variadic_element = variadic_element_of(one->type);
        }
    }
    for (unsigned i = 0; user_function_has_output_row(function) && i < function->output_count;
         i++) {
        if (function->outputs[i].name[0] == '\0') {
            function->outputs[i].name = arena_printf(arena, "column%u", i + 1);
        }
    }
}

void
user_function_pass_outputs(struct user_function *procedure, struct arena *arena)
{
    const unsigned count = procedure->parameter_count;
    const struct type **args = arena_array(arena, const struct type *, count + 2);
    procedure->inputs = arena_array(arena, const struct user_parameter *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        procedure->inputs[i] = &procedure->parameters[i];
        args[i] = procedure->parameters[i].type;
    }
    procedure->func.args = args;
    procedure->func.arg_count = count;
}

void
user_function_set_settings(struct user_function *function,
                           const struct routine_setting *settings, unsigned count)
{
    function->settings = settings;
    function->setting_count = count;
    function->search_path = NULL;
    for (unsigned i = 0; i < count; i++) {
        if (strcmp(settings[i].name, "search_path") == 0) {
            function->search_path = settings[i].value;
        }
    }
}

enum status
user_functions_find(struct sql_context *cx, const struct function_search *search,
                    struct user_function **list_out)
{
    *list_out = NULL;
    return cx == NULL || cx->catalog_hooks == NULL || cx->catalog_hooks->functions == NULL
               ? STATUS_OK
               : cx->catalog_hooks->functions(cx, search, list_out);
}

uint32_t
stored_function_oid(const char *schema, const char *name)
{
    return schema != NULL && strcmp(schema, "$f") == 0 ? (uint32_t)strtoul(name, NULL, 10) : 0;
}

enum status
user_function_get(struct sql_context *cx, uint32_t oid, struct user_function **function_out)
{
    TRY(user_functions_find(cx, &(struct function_search){.oid = oid}, function_out));
    if (*function_out == NULL) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                  "function with OID %u does not exist", oid);
        return STATUS_NOT_FOUND;
    }
    return STATUS_OK;
}

enum status
user_casts_list(struct sql_context *cx, struct user_function **list_out)
{
    return user_functions_find(cx, &(struct function_search){.of_casts = true}, list_out);
}

const struct user_function *
user_cast_among(const struct user_function *casts, const struct type *from,
                const struct type *to)
{
    while (casts != NULL &&
           (casts->func.args[0]->oid != from->oid || casts->func.args[1]->oid != to->oid)) {
        casts = casts->next;
    }
    return casts;
}

enum status
user_cast_find(struct sql_context *cx, const struct type *from, const struct type *to,
               const struct user_function **cast_out)
{
    struct user_function *casts;
    *cast_out = NULL;
    TRY(user_casts_list(cx, &casts));
    *cast_out = user_cast_among(casts, from, to);
    return STATUS_OK;
}

bool
type_may_have_json_cast(const struct type *type)
{
    return type->oid >= CATALOG_OBJECT_ID_END && type->base == NULL &&
           !type_is_composite(type) && !type_is_array(type);
}

struct user_function *
user_function_like(struct user_function *list, const struct func *signature)
{
    for (; list != NULL; list = list->next) {
        bool same = list->func.arg_count == signature->arg_count;
        for (unsigned i = 0; same && i < signature->arg_count; i++) {
            same = list->func.args[i]->oid == signature->args[i]->oid;
        }
        if (same) {
            break;
        }
    }
    return list;
}

enum status
user_function_is_visible(struct sql_context *cx, const struct user_function *function,
                         bool *visible_out)
{
    struct user_function *found;
    const struct func *func = &function->func;
    const struct function_search search = {.name = func->name,
                                           .of_operators = function->kind == ROUTINE_OPERATOR};
    TRY(user_functions_find(cx, &search, &found));
    found = user_function_like(found, func);
    *visible_out = found != NULL && found->func.oid == func->oid;
    if (*visible_out && !found->hides_builtin) {
        *visible_out =
            search.of_operators
                ? builtin_operator_like(func) == NULL
                : !builtin_proc_is_in_postgres(func->name, func->args, func->arg_count);
    }
    return STATUS_OK;
}

enum status
user_function_show(struct sql_context *cx, const struct user_function *function, bool with_args,
                   struct buf *out)
{
    bool visible;
    TRY(user_function_is_visible(cx, function, &visible));
    if (!visible) {
        identifier_show(sql_style(cx), slice_from_text(function->schema_name), out);
        buf_append_text(out, ".");
    }
    bool is_operator = function->kind == ROUTINE_OPERATOR;
    if (is_operator) {
        buf_append_text(out, function->func.name);
    } else {
        identifier_show(sql_style(cx), slice_from_text(function->func.name), out);
    }
    if (with_args) {
        buf_append_text(out, is_operator && function->func.arg_count == 1 ? "(NONE," : "(");
        for (unsigned i = 0; i < function->func.arg_count; i++) {
            buf_append_text(out, i == 0 ? "" : ",");
            TRY(type_show(cx, function->func.args[i], -1, out));
        }
        buf_append_text(out, ")");
    }
    return STATUS_OK;
}

/* Arguments: the oid of the function, then its own. */
DEFINE_ROWS(user_call, call->arg_count)
{
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    if (hooks == NULL || hooks->call_function == NULL) {
        return func__unsupported(call, "a user-defined function");
    }
    return hooks->call_function(call, v[0].u32, v + 1, out);
}

/* Arguments: the oid of an operator's function, the left operand, the array, and whether it is
 * ALL. The first element that decides ends the calls. */
DEFINE_ROWS_OF(user_quantifier, 4)
{
    const bool is_all = v[3].b;
    struct value operands[] = {v[0], v[1], {0}};
    struct array array = v[2].is_null ? (struct array){0} : array_open(types[2], v[2].bytes);
    *out = (struct value){.is_null = v[2].is_null, .b = is_all};
    while (out->b == is_all && array_next(&array, &operands[2])) {
        struct value holds = {0};
        TRY(user_call_row(call, operands, &holds));
        TRY(func__row_done(call, ROW_STEPS));
        out->is_null |= holds.is_null;
        *out = !holds.is_null && holds.b != is_all ? holds : *out;
    }
    return STATUS_OK;
}

/* In the next two, the arguments are the oid of the function of "=" and both operands. The
 * function never sees a NULL, even if it is not strict. */
DEFINE_ROWS(user_distinct, 3)
{
    if (v[1].is_null || v[2].is_null) {
        *out = (struct value){.b = v[1].is_null != v[2].is_null};
        return STATUS_OK;
    }
    TRY(user_call_row(call, v, out));
    out->b = !out->is_null && !out->b;
    return STATUS_OK;
}

DEFINE_ROWS(user_nullif, 3)
{
    struct value equal = {.is_null = true};
    struct func_call of_operator = *call;
    of_operator.result_type = TYPE_BOOL;
    const enum status status =
        v[1].is_null || v[2].is_null ? STATUS_OK : user_call_row(&of_operator, v, &equal);
    call->state = of_operator.state;
    *out = v[1];
    out->is_null |= !equal.is_null && equal.b;
    return status;
}

const struct set_func user_function_rows = {
    .func = {.name = "user_function_rows",
             .result = TYPE_ANY,
             .arg_count = 1,
             .args = FUNC_TYPES(TYPE_BYTEA),
             .strict = true},
};

bool
user_function_has_part(const struct user_function *function, uint32_t oid)
{
    const struct aggregate_hints *hints = &function->hints;
    return function->steps.transition == oid || function->steps.final == oid ||
           function->parts.function == oid || hints->combine == oid ||
           hints->sort_operator == oid || hints->moving.transition == oid ||
           hints->moving.final == oid || hints->inverse == oid;
}
