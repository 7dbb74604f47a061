/* proc_name.c: see proc_name.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/proc_name.h"
#include "base/errors.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/func_catalog.h"
#include "sql/func/user_function.h"
#include "sql/func/value_text.h"
#include "sql/types/identifier.h"
#include "sql/types/number_text.h"
#include "sql/types/postgres_names.h"

#include <stdio.h>
#include <strings.h>

static enum status
read_type(struct sql_context *cx, struct slice text, struct arena *arena, uint32_t *oid_out,
          struct diag *diag)
{
    struct value value = {0};
    *oid_out = type_oid(signature_type_by_name(text));
    if (*oid_out != 0) {
        return STATUS_OK;
    }
    const struct value_source source = {TYPE_REGTYPE, -1, text};
    enum status status = value_read(cx, &source, arena, &value, diag);
    *oid_out = value.u32;
    return status;
}

/* ---- by name ---- */

struct search {
    struct slice name;
    bool by_args, of_operators, is_ambiguous;
    unsigned arg_count;
    uint32_t args[FUNC_ARGS_MAX];
    uint32_t oid; /* found; 0: none */
};

static void
consider(struct search *search, const struct func *func)
{
    bool fits = slice_equal(slice_from_text(func->name), search->name) &&
                (!search->by_args || func->arg_count == search->arg_count);
    for (unsigned i = 0; fits && i < search->arg_count; i++) {
        fits = func->args[i]->oid == search->args[i];
    }
    search->is_ambiguous |= fits && search->oid != 0 && search->oid != func->oid;
    search->oid = fits ? func->oid : search->oid;
}

static void
consider_builtin(void *search, const struct builtin_proc *proc)
{
    consider(search, &proc->func);
}

static enum status
search_user_functions(struct sql_context *cx, struct slice name, struct search *search)
{
    struct user_function *one = NULL;
    if (cx != NULL && cx->catalog_hooks != NULL && cx->catalog_hooks->split_name != NULL) {
        struct function_search by_name = {.of_operators = search->of_operators};
        TRY(cx->catalog_hooks->split_name(cx, name, &by_name.schema, &by_name.name));
        TRY(user_functions_find(cx, &by_name, &one));
        TRY(one == NULL ? cx->catalog_hooks->refuse_unbuilt(cx, by_name.schema, by_name.name)
                        : STATUS_OK);
    }
    for (; one != NULL; one = one->next) {
        const struct func *func = &one->func;
        search->name = slice_from_text(func->name);
        if (!search->by_args || search->oid == 0 || one->hides_builtin) {
            consider(search, func);
        }
    }
    return STATUS_OK;
}

/* Without pg_catalog, and without the quotes of a name like "substring". */
static struct slice
builtin_name(struct slice name)
{
    static const struct slice schema = {(const uint8_t *)"pg_catalog.", 11};
    bool has_one = name.size > schema.size && memcmp(name.data, schema.data, schema.size) == 0;
    name = has_one ? slice_make(name.data + schema.size, name.size - schema.size) : name;
    bool is_quoted = name.size > 2 && name.data[0] == '"' && name.data[name.size - 1] == '"';
    return is_quoted ? slice_make(name.data + 1, name.size - 2) : name;
}

static enum status
no_function(struct slice name, struct diag *diag)
{
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                     "function \"%.*s\" does not exist", (int)name.size,
                     (const char *)name.data);
}

static enum status
not_found(const struct search *search, struct slice written, struct diag *diag)
{
    char name[200];
    snprintf(name, sizeof(name), "%.*s", (int)MIN(search->name.size, sizeof(name)),
             (const char *)search->name.data);
    bool is_unbuilt = search->by_args ? postgres_has_signature(POSTGRES_FUNCTION, name,
                                                               search->args, search->arg_count)
                                      : postgres_has(POSTGRES_FUNCTION, NULL, name);
    return is_unbuilt ? postgres_refuse("function", name, diag) : no_function(written, diag);
}

enum status
proc_by_name(struct sql_context *cx, struct slice name, uint32_t *oid_out, struct diag *diag)
{
    struct search search = {.name = builtin_name(name)};
    builtin_procs_each(consider_builtin, &search);
    TRY(search_user_functions(cx, name, &search));
    *oid_out = search.oid;
    if (search.is_ambiguous) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_FUNCTION,
                         "more than one function named \"%.*s\"", (int)name.size,
                         (const char *)name.data);
    }
    return search.oid != 0 ? STATUS_OK : not_found(&search, name, diag);
}

/* Reads "name(type, ..)" into the search. *name_out is the name as it is written. */
static enum status
read_signature(struct sql_context *cx, struct slice text, struct arena *arena,
               struct search *search, struct slice *name_out, struct diag *diag)
{
    const uint8_t *open = text.size > 0 ? memchr(text.data, '(', text.size) : NULL;
    const uint8_t *end = text.data + text.size;
    *name_out = text;
    if (open == NULL || end[-1] != ')') {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                         open == NULL ? "expected a left parenthesis"
                                      : "expected a right parenthesis");
    }
    *name_out = number_text_trim(slice_make(text.data, (size_t)(open - text.data)));
    search->name = builtin_name(*name_out);
    end--;
    for (const uint8_t *at = open + 1; at < end;) {
        const uint8_t *comma = memchr(at, ',', (size_t)(end - at));
        comma = comma == NULL ? end : comma;
        if (search->arg_count == FUNC_ARGS_MAX) {
            return no_function(text, diag);
        }
        struct slice type = number_text_trim(slice_make(at, (size_t)(comma - at)));
        uint32_t *oid = &search->args[search->arg_count++];
        const bool is_none = search->of_operators && type.size == 4 &&
                             strncasecmp((const char *)type.data, "none", 4) == 0;
        TRY(is_none ? STATUS_OK : read_type(cx, type, arena, oid, diag));
        at = comma + 1;
    }
    return STATUS_OK;
}

enum status
proc_by_signature(struct sql_context *cx, struct slice text, struct arena *arena,
                  uint32_t *oid_out, struct diag *diag)
{
    struct search search = {.by_args = true};
    struct slice name;
    *oid_out = 0;
    TRY(read_signature(cx, text, arena, &search, &name, diag));
    builtin_procs_each(consider_builtin, &search);
    TRY(search_user_functions(cx, name, &search));
    *oid_out = search.oid;
    return search.oid != 0 ? STATUS_OK : not_found(&search, text, diag);
}

enum status
operator_by_signature(struct sql_context *cx, struct slice text, struct arena *arena,
                      uint32_t *oid_out, struct diag *diag)
{
    struct search search = {.by_args = true, .of_operators = true};
    struct slice name;
    unsigned count;
    *oid_out = 0;
    TRY(read_signature(cx, text, arena, &search, &name, diag));
    if (search.arg_count != 2) {
        const bool lacks = search.arg_count == 1;
        return diag_fail(diag, STATUS_INVALID,
                         lacks ? SQLSTATE_UNDEFINED_PARAMETER : SQLSTATE_TOO_MANY_ARGUMENTS,
                         lacks ? "missing argument" : "too many arguments");
    }
    if (search.args[0] == 0) {
        search.args[0] = search.args[--search.arg_count];
    }
    for (const struct operator_entry *one = operator_table(&count); count > 0; count--, one++) {
        consider(&search, &(struct func){.oid = one->oid,
                                         .name = one->name,
                                         .arg_count = one->func.arg_count,
                                         .args = one->func.args});
    }
    TRY(search_user_functions(cx, name, &search));
    *oid_out = search.oid;
    if (search.oid != 0) {
        return STATUS_OK;
    }
    const char *sign = arena_strndup(arena, search.name.data, search.name.size);
    return postgres_has_signature(POSTGRES_OPERATOR, sign, search.args, search.arg_count)
               ? postgres_refuse("operator", sign, diag)
               : diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                           "operator does not exist: %.*s", (int)text.size,
                           (const char *)text.data);
}

/* ---- by number ---- */

enum status
proc_type_show(struct sql_context *cx, const struct type *type, struct buf *out)
{
    if (type->oid < CATALOG_OBJECT_ID_END && !type_is_composite(type)) {
        type_show_bare(cx, type, out);
        return STATUS_OK;
    }
    return type_show(cx, type, -1, out);
}

static enum status
show_signature(struct sql_context *cx, const struct func *builtin, struct buf *out)
{
    identifier_show(sql_style(cx), slice_from_text(builtin->name), out);
    buf_append_text(out, "(");
    for (unsigned i = 0; i < builtin->arg_count; i++) {
        buf_append_text(out, i == 0 ? "" : ",");
        TRY(proc_type_show(cx, builtin->args[i], out));
    }
    buf_append_text(out, ")");
    return STATUS_OK;
}

/* Does the search path lead to this function and to no other of its name? PostgreSQL's
 * built-in functions count, also those that are not built. */
static enum status
is_only_one_named(struct sql_context *cx, const struct func *func, bool is_builtin,
                  bool *is_out)
{
    const struct postgres_name *first = postgres_name_next(POSTGRES_FUNCTION, func->name, NULL);
    struct user_function *own;
    TRY(user_functions_find(cx, &(struct function_search){.name = func->name}, &own));
    if (is_builtin) {
        *is_out =
            own == NULL &&
            (first == NULL || postgres_name_next(POSTGRES_FUNCTION, func->name, first) == NULL);
    } else {
        *is_out =
            first == NULL && own != NULL && own->next == NULL && own->func.oid == func->oid;
    }
    return STATUS_OK;
}

enum status
proc_name_show(struct sql_context *cx, uint32_t oid, bool with_args, struct buf *out,
               bool *found_out)
{
    struct builtin_proc builtin;
    struct user_function *own = NULL;
    *found_out = builtin_proc_find(oid, &builtin);
    if (!*found_out && oid != 0) {
        TRY(user_functions_find(cx, &(struct function_search){.oid = oid}, &own));
        *found_out = own != NULL;
    }
    if (!*found_out) {
        return STATUS_OK;
    }
    if (with_args) {
        return own != NULL ? user_function_show(cx, own, true, out)
                           : show_signature(cx, &builtin.func, out);
    }
    const struct func *func = own != NULL ? &own->func : &builtin.func;
    bool is_only_one;
    TRY(is_only_one_named(cx, func, own == NULL, &is_only_one));
    if (!is_only_one) {
        identifier_show(sql_style(cx),
                        slice_from_text(own != NULL ? own->schema_name : "pg_catalog"), out);
        buf_append_text(out, ".");
    }
    identifier_show(sql_style(cx), slice_from_text(func->name), out);
    return STATUS_OK;
}

enum status
operator_name_show(struct sql_context *cx, uint32_t oid, struct buf *out, bool *found_out)
{
    struct user_function *own;
    unsigned count;
    for (const struct operator_entry *one = operator_table(&count); count > 0; count--, one++) {
        if (one->oid == oid) {
            const struct type *const *args = one->func.args;
            const bool has_left = one->func.arg_count == 2;
            buf_printf(out, "%s(%s", one->name, has_left ? "" : "NONE");
            if (has_left) {
                type_show_bare(cx, args[0], out);
            }
            buf_append_text(out, ",");
            type_show_bare(cx, args[has_left], out);
            buf_append_text(out, ")");
            *found_out = true;
            return STATUS_OK;
        }
    }
    TRY(user_functions_find(cx, &(struct function_search){.oid = oid}, &own));
    *found_out = own != NULL && own->kind == ROUTINE_OPERATOR;
    return *found_out ? user_function_show(cx, own, true, out) : STATUS_OK;
}
