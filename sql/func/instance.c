/* instance.c: see instance.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/instance.h"
#include "base/errors.h"
#include "sql/func/polymorphic.h"

bool
user_function_is_polymorphic(const struct user_function *function)
{
    bool is_polymorphic = false;
    for (unsigned i = 0; i < function->func.arg_count; i++) {
        is_polymorphic |= type_is_polymorphic(function->func.args[i]);
    }
    return is_polymorphic;
}

bool
user_function_is_generic(const struct user_function *function)
{
    bool has_record = function->func.result == TYPE_RECORD && function->output_count == 0;
    for (unsigned i = 0; i < function->parameter_count; i++) {
        has_record |= function->parameters[i].type == TYPE_RECORD;
    }
    return function->library == NULL && (has_record || user_function_is_polymorphic(function));
}

/* `given` NULL: `record` parameters stay as they are. */
static struct user_function *
substitute(const struct user_function *function, const struct unified *unified,
           const struct type *const *given, struct arena *arena)
{
    struct user_function *instance = arena_new(arena, struct user_function);
    const unsigned count = function->parameter_count, arg_count = function->func.arg_count;
    struct user_parameter *all = arena_array(arena, struct user_parameter, count + 1);
    for (unsigned i = 0; i < count; i++) {
        all[i] = function->parameters[i];
        all[i].type = polymorphic_meant(all[i].type, unified);
    }
    for (unsigned i = 0; given != NULL && i < arg_count; i++) {
        const struct user_parameter *input = function->inputs[i];
        if (input->type == TYPE_RECORD && !parameter_is_output(input->mode) &&
            type_is_composite(type_without_domain(given[i]))) {
            all[input - function->parameters].type = type_without_domain(given[i]);
        }
    }
    *instance = *function;
    instance->next = NULL;
    instance->declared = function;
    instance->default_count = instance->output_count = 0;
    instance->func.result = polymorphic_meant(function->func.result, unified);
    if (function->kind == ROUTINE_AGGREGATE) {
        instance->steps.state_type = polymorphic_meant(function->steps.state_type, unified);
    }
    if (function->hints.inverse != 0) {
        instance->hints.moving.state_type =
            polymorphic_meant(function->hints.moving.state_type, unified);
    }
    user_function_set_parameters(instance, all, count, arena);
    if (arg_count > instance->func.arg_count) {
        user_function_pass_outputs(instance, arena);
    }
    return instance;
}

static enum status
check_meaning(const struct type *declared, const struct unified *unified, struct diag *diag)
{
    if (!type_is_polymorphic(declared)) {
        return STATUS_OK;
    }
    const struct type *meant = polymorphic_meant(declared, unified);
    if (meant == NULL || (type_is_any(declared) && unified->any.element == NULL)) {
        return polymorphic_report(declared, unified, diag);
    }
    const struct type *named = type_named(meant);
    return named->category != 'P' || named == TYPE_RECORD
               ? STATUS_OK
               : diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "a polymorphic argument of pseudo-type %s is not supported",
                           named->sql_name);
}

enum status
instance_make(const struct user_function *function, const struct type *const *given,
              struct arena *arena, struct user_function **instance_out, struct diag *diag)
{
    const struct func *func = &function->func;
    struct unified unified;
    bool fits = true;
    for (unsigned i = 0; i < func->arg_count; i++) {
        fits &= given[i] == TYPE_UNKNOWN || !type_is_polymorphic(func->args[i]) ||
                polymorphic_takes(func->args[i], type_without_domain(given[i]));
    }
    if (!fits ||
        !polymorphic_unify(func->args, func->arg_count, given, func->arg_count, &unified)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "polymorphic arguments are not all alike");
        return STATUS_INVALID;
    }
    for (unsigned i = 0; i < function->parameter_count; i++) {
        TRY(check_meaning(function->parameters[i].type, &unified, diag));
    }
    TRY(check_meaning(func->result, &unified, diag));
    if (function->kind == ROUTINE_AGGREGATE) {
        TRY(check_meaning(function->steps.state_type, &unified, diag));
    }
    if (function->hints.inverse != 0) {
        TRY(check_meaning(function->hints.moving.state_type, &unified, diag));
    }
    *instance_out = substitute(function, &unified, given, arena);
    return STATUS_OK;
}

enum status
instance_make_like(const struct user_function *function, const struct user_function *model,
                   struct arena *arena, struct user_function **instance_out, struct diag *diag)
{
    const struct type **given =
        arena_array(arena, const struct type *, model->parameter_count + 1);
    for (unsigned i = 0, count = 0; i < model->parameter_count; i++) {
        if (parameter_is_input(model->parameters[i].mode)) {
            given[count++] = model->parameters[i].type;
        }
    }
    TRY(instance_make(function, given, arena, instance_out, diag));
    struct type_field *columns = arena_array(arena, struct type_field, model->column_count + 1);
    for (unsigned i = 0; i < model->column_count; i++) {
        columns[i] = model->columns[i];
        columns[i].name = arena_strdup(arena, columns[i].name);
    }
    (*instance_out)->columns = columns;
    (*instance_out)->column_count = model->column_count;
    return STATUS_OK;
}

struct user_function *
instance_make_sample(const struct user_function *function, struct arena *arena)
{
    const struct family_types integers = {TYPE_INT4, TYPE_INT4RANGE};
    return substitute(function, &(struct unified){integers, integers}, NULL, arena);
}

bool
instance_is_like(const struct user_function *a, const struct user_function *b)
{
    bool same = a->parameter_count == b->parameter_count && a->column_count == b->column_count;
    for (unsigned i = 0; same && i < a->parameter_count; i++) {
        same = a->parameters[i].type == b->parameters[i].type;
    }
    for (unsigned i = 0; same && i < a->column_count; i++) {
        const struct type_field *one = &a->columns[i], *other = &b->columns[i];
        same = one->type == other->type && one->typmod == other->typmod &&
               strcmp(one->name, other->name) == 0;
    }
    return same;
}
