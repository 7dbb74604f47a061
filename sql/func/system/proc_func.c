/* proc_func.c: functions as text: arguments, results, definitions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/builtin_proc.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/proc_name.h"
#include "sql/func/user_function.h"
#include "sql/func/value_text.h"
#include "sql/types/identifier.h"
#include "sql/types/name_list.h"

/* Describes any function or aggregate of pg_proc in the form of a user's function.
 * *proc_out NULL: there is none. */
static enum status
find_proc(struct sql_context *cx, uint32_t oid, struct user_function **proc_out)
{
    if (oid >= CATALOG_OBJECT_ID_END) {
        return user_functions_find(cx, &(struct function_search){.oid = oid}, proc_out);
    }
    struct builtin_proc builtin;
    *proc_out =
        builtin_proc_find(oid, &builtin) ? builtin_proc_describe(&builtin, cx->arena) : NULL;
    return STATUS_OK;
}

typedef enum status append_fn(struct sql_context *cx, const struct user_function *proc,
                              struct buf *out);

enum parameter_list { LIST_WITH_DEFAULTS, LIST_IDENTITY, LIST_TABLE };

static enum status
append_parameters(struct sql_context *cx, const struct user_function *proc,
                  enum parameter_list list, struct buf *out)
{
    for (unsigned i = 0, shown = 0; i < proc->parameter_count; i++) {
        const struct user_parameter *one = &proc->parameters[i];
        if ((one->mode == PARAMETER_TABLE) != (list == LIST_TABLE)) {
            continue;
        }
        bool is_sorted = proc->aggregate_kind != AGGREGATE_PLAIN && i == proc->direct_count;
        buf_append_text(out, shown++ == 0 ? "" : is_sorted ? " " : ", ");
        buf_append_text(out, is_sorted ? "ORDER BY " : "");
        buf_append_text(out, one->mode == PARAMETER_OUT        ? "OUT "
                             : one->mode == PARAMETER_INOUT    ? "INOUT "
                             : one->mode == PARAMETER_VARIADIC ? "VARIADIC "
                             : proc->kind == ROUTINE_PROCEDURE ? "IN "
                                                               : "");
        if (one->name[0] != '\0') {
            identifier_show(sql_style(cx), slice_from_text(one->name), out);
            buf_append_text(out, " ");
        }
        TRY(proc_type_show(cx, one->type, out));
        if (one->default_sql != NULL && list == LIST_WITH_DEFAULTS) {
            buf_append_text(out, " DEFAULT ");
            bool found;
            TRY(cx->catalog_hooks->expression_text(cx, slice_from_text(one->default_sql), 0,
                                                   false, out, &found));
        }
    }
    if (proc->aggregate_kind != AGGREGATE_PLAIN &&
        proc->direct_count == proc->parameter_count) {
        buf_append_text(out, " ORDER BY VARIADIC \"any\"");
    }
    return STATUS_OK;
}

static enum status
append_arguments(struct sql_context *cx, const struct user_function *proc, struct buf *out)
{
    return append_parameters(cx, proc, LIST_WITH_DEFAULTS, out);
}

static enum status
append_identity(struct sql_context *cx, const struct user_function *proc, struct buf *out)
{
    return append_parameters(cx, proc, LIST_IDENTITY, out);
}

static enum status
append_result(struct sql_context *cx, const struct user_function *proc, struct buf *out)
{
    if (proc->output_count == 0 ||
        proc->parameters[proc->parameter_count - 1].mode != PARAMETER_TABLE) {
        buf_append_text(out, proc->returns_set ? "SETOF " : "");
        return proc_type_show(cx, proc->func.result, out);
    }
    buf_append_text(out, "TABLE(");
    TRY(append_parameters(cx, proc, LIST_TABLE, out));
    buf_append_text(out, ")");
    return STATUS_OK;
}

/* In dollar quotes whose tag has more x than any such tag within the body. */
static void
append_body(const char *body, const char *tag, struct buf *out)
{
    size_t x_count = 0;
    for (const char *at = body; (at = strstr(at, tag)) != NULL; at++) {
        x_count = MAX(x_count, strspn(at + strlen(tag), "x") + 1);
    }
    for (unsigned side = 0; side < 2; side++) {
        buf_append_text(out, tag);
        memset(buf_extend(out, x_count), 'x', x_count);
        buf_printf(out, "$%s", side == 0 ? body : "\n");
    }
}

static void
append_literal(const struct text_style *style, const char *lead, const char *text,
               struct buf *out)
{
    buf_printf(out, "%s'", lead);
    for (const char *at = text; *at != '\0'; at++) {
        buf_append(out, at, text_style_doubles(style, *at));
        buf_append(out, at, 1);
    }
    buf_append_text(out, "'");
}

static void
append_setting(const struct text_style *style, const struct routine_setting *setting,
               struct buf *out)
{
    const char *list = setting->value;
    char name[NAME_TEXT_MAX];
    buf_append_text(out, " SET ");
    identifier_show(style, slice_from_text(setting->name), out);
    if (strcmp(setting->name, "search_path") != 0 || *list == '\0') {
        append_literal(style, " TO ", setting->value, out);
        list = "";
    }
    for (const char *lead = " TO "; *list != '\0' && name_list_next(&list, name); lead = ", ") {
        append_literal(style, lead, name, out);
    }
    buf_append_text(out, "\n");
}

/* Appends nothing for a quoted body. */
static enum status
append_standard_body(struct sql_context *cx, const struct user_function *proc, struct buf *out)
{
    return proc->body_form == BODY_QUOTED ? STATUS_OK
                                          : cx->session_hooks->show_body(cx, proc, out);
}

static enum status
append_definition(struct sql_context *cx, const struct user_function *proc, struct buf *out)
{
    static const char *const volatilities[] = {" IMMUTABLE", " STABLE", ""};
    if (proc->kind == ROUTINE_AGGREGATE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is an aggregate function", proc->func.name);
    }
    bool is_procedure = proc->kind == ROUTINE_PROCEDURE;
    buf_printf(out, "CREATE OR REPLACE %s ", is_procedure ? "PROCEDURE" : "FUNCTION");
    identifier_show(sql_style(cx), slice_from_text(proc->schema_name), out);
    buf_append_text(out, ".");
    identifier_show(sql_style(cx), slice_from_text(proc->func.name), out);
    buf_append_text(out, "(");
    TRY(append_arguments(cx, proc, out));
    buf_append_text(out, is_procedure ? ")" : ")\n RETURNS ");
    TRY(is_procedure ? STATUS_OK : append_result(cx, proc, out));
    const char *language =
        proc->func.oid < CATALOG_OBJECT_ID_END || user_function_is_internal(proc) ? "internal"
        : proc->library != NULL                                                   ? "c"
        : proc->is_plpgsql                                                        ? "plpgsql"
                                                                                  : "sql";
    buf_append_text(out, "\n LANGUAGE ");
    identifier_show(cx->style, slice_from_text(language), out);
    buf_append_text(out, "\n");
    size_t before = out->size;
    buf_printf(out, "%s%s%s", volatilities[proc->func.volatility],
               proc->parallel == 's'   ? " PARALLEL SAFE"
               : proc->parallel == 'r' ? " PARALLEL RESTRICTED"
                                       : "",
               proc->func.strict ? " STRICT" : "");
    buf_append_text(out, proc->security_definer ? " SECURITY DEFINER" : "");
    buf_append_text(out, proc->is_leakproof ? " LEAKPROOF" : "");
    const bool is_compiled = proc->library != NULL || proc->func.oid < CATALOG_OBJECT_ID_END;
    if (proc->cost > 0 && proc->cost != (is_compiled ? 1 : USER_FUNCTION_COST)) {
        buf_printf(out, " COST %g", (double)proc->cost);
    }
    if (proc->rows > 0 && proc->rows != 1000) {
        buf_printf(out, " ROWS %g", (double)proc->rows);
    }
    buf_append_text(out, out->size > before ? "\n" : "");
    for (unsigned i = 0; i < proc->setting_count; i++) {
        append_setting(cx->style, &proc->settings[i], out);
    }
    if (proc->body_form != BODY_QUOTED) {
        TRY(append_standard_body(cx, proc, out));
        buf_append_text(out, "\n");
        return STATUS_OK;
    }
    buf_append_text(out, "AS ");
    if (proc->library != NULL && !user_function_is_internal(proc)) {
        buf_printf(out, "'$libdir/%s', ", proc->library);
    }
    append_body(proc->body, is_procedure ? "$procedure" : "$function", out);
    return STATUS_OK;
}

/* Look-ups for one row take the memory of the batch. */
static struct sql_context
context_of(const struct func_call *call)
{
    struct sql_context cx = *call->cx;
    cx.arena = call->arena;
    cx.diag = call->diag;
    return cx;
}

static enum status
give_text(struct func_call *call, uint32_t oid, append_fn *append, struct value *out)
{
    struct sql_context cx = context_of(call);
    struct user_function *proc;
    struct buf text = BUF_EMPTY;
    TRY(find_proc(&cx, oid, &proc));
    enum status status = proc == NULL ? STATUS_OK : append(&cx, proc, &text);
    out->is_null = proc == NULL || (proc->kind == ROUTINE_PROCEDURE && append == append_result);
    out->bytes = arena_copy(call->arena, buf_slice(&text));
    buf_deinit(&text);
    return status;
}

DEFINE_ROWS(get_function_text, 1)
{
    return give_text(call, v[0].u32, append_arguments, out);
}

DEFINE_ROWS(get_function_identity, 1)
{
    return give_text(call, v[0].u32, append_identity, out);
}

DEFINE_ROWS(get_function_result, 1)
{
    return give_text(call, v[0].u32, append_result, out);
}

/* The number counts all parameters, from 1. */
DEFINE_ROWS(get_function_default, 2)
{
    struct sql_context cx = context_of(call);
    struct user_function *proc;
    TRY(find_proc(&cx, v[0].u32, &proc));
    out->is_null = proc == NULL || v[1].i32 < 1 || (unsigned)v[1].i32 > proc->parameter_count ||
                   proc->parameters[v[1].i32 - 1].default_sql == NULL;
    if (out->is_null) {
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    bool found;
    const enum status status = cx.catalog_hooks->expression_text(
        &cx, slice_from_text(proc->parameters[v[1].i32 - 1].default_sql), 0, false, &text,
        &found);
    out->bytes = arena_copy(call->arena, buf_slice(&text));
    buf_deinit(&text);
    return status;
}

DEFINE_ROWS(function_definition, 1)
{
    return give_text(call, v[0].u32, append_definition, out);
}

DEFINE_ROWS(function_sql_body, 1)
{
    TRY(give_text(call, v[0].u32, append_standard_body, out));
    out->is_null = out->bytes.size == 0;
    return STATUS_OK;
}

DEFINE_ROWS(function_is_visible, 1)
{
    bool visible = true;
    if (v[0].u32 >= CATALOG_OBJECT_ID_END) {
        struct sql_context cx = context_of(call);
        struct user_function *proc;
        TRY(find_proc(&cx, v[0].u32, &proc));
        TRY(proc == NULL ? STATUS_OK : user_function_is_visible(&cx, proc, &visible));
        out->is_null = proc == NULL;
    }
    out->b = visible;
    return STATUS_OK;
}
