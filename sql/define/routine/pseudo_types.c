/* pseudo_types.c: which pseudo-types a routine may take and give.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/functions.h"
#include "sql/define/routine/function.h"
#include "sql/func/polymorphic.h"

static bool
is_pseudo(const struct type *type)
{
    return type_named(type)->category == 'P' || type == TYPE_UNKNOWN;
}

enum status
ddl__refuse_pseudo_type(struct sql_context *cx, const struct type *type)
{
    return is_pseudo(type)
               ? diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "a function over pseudo-type %s is not supported",
                           type_named(type)->sql_name)
               : STATUS_OK;
}

enum status
ddl__refuse_pseudo_parameters(struct sql_context *cx, const struct func *func)
{
    for (unsigned i = 0; i < func->arg_count; i++) {
        TRY(ddl__refuse_pseudo_type(cx, func->args[i]));
    }
    return STATUS_OK;
}

static bool
has_bounds(const struct type *type)
{
    return polymorphic_form(type) == FORM_RANGE || polymorphic_form(type) == FORM_MULTIRANGE;
}

/* An input must tell what a polymorphic result is. Elements do not tell their range. */
static enum status
check_determined(struct sql_context *cx, const struct func *func, const struct type *result,
                 const char *what)
{
    bool is_told = !type_is_polymorphic(result);
    for (unsigned i = 0; i < func->arg_count; i++) {
        const struct type *input = func->args[i];
        is_told |= type_is_polymorphic(input) && type_is_any(input) == type_is_any(result) &&
                   (has_bounds(input) || !has_bounds(result));
    }
    if (is_told) {
        return STATUS_OK;
    }
    const char *inputs =
        type_is_any(result)
            ? (has_bounds(result)
                   ? "anyrange or anymultirange"
                   : "anyelement, anyarray, anynonarray, anyenum, anyrange, or anymultirange")
        : has_bounds(result) ? "anycompatiblerange or anycompatiblemultirange"
                             : "anycompatible, anycompatiblearray, anycompatiblenonarray, "
                               "anycompatiblerange, or anycompatiblemultirange";
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
              "cannot determine %s data type", what);
    diag_detail(cx->diag, "A result of type %s requires at least one input of type %s.",
                result->name, inputs);
    return STATUS_INVALID;
}

enum status
ddl__check_aggregate_type(struct sql_context *cx, const struct func *aggregate,
                          const struct type *type, const char *what)
{
    return type_is_polymorphic(type) ? check_determined(cx, aggregate, type, what)
                                     : ddl__refuse_pseudo_type(cx, type);
}

static enum status
refuse_for_language(struct sql_context *cx, const struct user_function *function,
                    const struct type *type, bool is_result)
{
    return function->is_plpgsql
               ? diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "PL/pgSQL functions cannot %s type %s",
                           is_result ? "return" : "accept", type->sql_name)
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                           "SQL functions cannot %s type %s",
                           is_result ? "return" : "have arguments of", type->sql_name);
}

enum status
ddl__check_pseudo_types(struct sql_context *cx, const struct user_function *function)
{
    const struct type *result = function->func.result;
    TRY(check_determined(cx, &function->func, result, "result"));
    for (unsigned i = 0; i < function->output_count; i++) {
        TRY(check_determined(cx, &function->func, function->outputs[i].type, "result"));
    }
    if (result == TYPE_VOID || result == TYPE_TRIGGER || result == TYPE_EVENT_TRIGGER) {
        TRY(!function->returns_set ? STATUS_OK
            : result == TYPE_VOID  ? catalog_require_routines(cx, "SETOF void")
                                   : ddl__refuse_pseudo_type(cx, result));
    } else if (is_pseudo(result) && !type_is_polymorphic(result) && result != TYPE_RECORD) {
        return refuse_for_language(cx, function, result, true);
    }
    for (unsigned i = 0; i < function->parameter_count; i++) {
        const struct user_parameter *one = &function->parameters[i];
        bool is_input = parameter_is_input(one->mode);
        if (is_pseudo(one->type) && !type_is_polymorphic(one->type) &&
            (one->type != TYPE_RECORD || (is_input && !function->is_plpgsql))) {
            return is_input || function->is_plpgsql
                       ? refuse_for_language(cx, function, one->type, false)
                       : ddl__refuse_pseudo_type(cx, one->type);
        }
    }
    return STATUS_OK;
}
