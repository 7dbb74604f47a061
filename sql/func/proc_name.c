/* proc_name.c: see proc_name.h. Functions are in five tables; here they look alike.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/proc_name.h"
#include "base/errors.h"
#include "sql/func/func_catalog.h"
#include "sql/func/type_io.h"
#include "sql/func/user_function.h"
#include "sql/func/value_text.h"
#include "sql/types/number_text.h"

#include <stdlib.h>

/* One function, whichever table it is in. */
struct proc {
    uint32_t oid;
    const char *name;
    unsigned arg_count;
    uint32_t args[FUNC_ARGS_DECLARED_MAX];
};
typedef bool (*proc_visit)(void *arg, const struct proc *proc); /* true: enough */

static struct proc
proc_of(uint32_t oid, const char *name, const struct type *const *args, unsigned arg_count)
{
    struct proc proc = {oid, name, arg_count, {0}};
    for (unsigned i = 0; i < arg_count; i++) {
        proc.args[i] = type_oid(args[i]);
    }
    return proc;
}

static struct proc
proc_of_io(const struct io_function *function)
{
    struct proc proc = {.oid = function->oid, .name = function->name};
    char *end = NULL;
    for (const char *at = function->arguments; *at != '\0'; at = end) {
        proc.args[proc.arg_count++] = (uint32_t)strtoul(at, &end, 10);
    }
    return proc;
}

#define VISIT(...)                                                                             \
    do {                                                                                       \
        const struct proc proc = __VA_ARGS__;                                                  \
        if (proc.oid != 0 && visit(arg, &proc)) {                                              \
            return;                                                                            \
        }                                                                                      \
    } while (false)

static void
each_proc(proc_visit visit, void *arg)
{
    unsigned count;
    const struct func *funcs = func_table(&count);
    for (unsigned i = 0; i < count; i++) {
        VISIT(proc_of(funcs[i].oid, funcs[i].name, funcs[i].args, funcs[i].arg_count));
    }
    const struct io_function *io = io_function_table(&count);
    for (unsigned i = 0; i < count; i++) {
        VISIT(proc_of_io(&io[i]));
    }
    const struct aggregate *sums = aggregate_table(&count);
    for (unsigned i = 0; i < count; i++) {
        VISIT(proc_of(sums[i].oid, sums[i].name, sums[i].args, sums[i].arg_count));
    }
    const struct operator_entry *operators = operator_table(&count);
    for (unsigned i = 0; i < count; i++) {
        const struct func *func = &operators[i].func;
        VISIT(proc_of(func->oid, func->name, func->args, func->arg_count));
    }
    const struct cast_entry *casts = cast_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (casts[i].method == CAST_FUNC) {
            const struct func *func = &casts[i].func;
            VISIT(proc_of(func->oid, func->name, func->args, func->arg_count));
        }
    }
}

/* ---- types that only PostgreSQL's own functions take ---- */

static const struct {
    uint32_t oid;
    const char *name;
} inner_types[] = {{2275, "cstring"}, {2281, "internal"}};

static enum status
show_type(struct sql_context *cx, uint32_t oid, struct buf *out)
{
    for (unsigned i = 0; i < ARRAY_SIZE(inner_types); i++) {
        if (inner_types[i].oid == oid) {
            buf_append_text(out, inner_types[i].name);
            return STATUS_OK;
        }
    }
    return value_show(cx, TYPE_REGTYPE, &(struct value){.u32 = oid}, out);
}

static enum status
read_type(struct sql_context *cx, struct slice text, struct arena *arena, uint32_t *oid_out,
          struct diag *diag)
{
    struct value value = {0};
    for (unsigned i = 0; i < ARRAY_SIZE(inner_types); i++) {
        if (slice_equal(slice_from_text(inner_types[i].name), text)) {
            *oid_out = inner_types[i].oid;
            return STATUS_OK;
        }
    }
    const struct value_source source = {TYPE_REGTYPE, -1, text};
    enum status status = value_read(cx, &source, arena, &value, diag);
    *oid_out = value.u32;
    return status;
}

/* ---- by number ---- */

static bool
has_oid(void *arg, const struct proc *proc)
{
    struct proc *wanted = arg;
    if (proc->oid != wanted->oid) {
        return false;
    }
    *wanted = *proc;
    return true;
}

enum status
proc_name_show(struct sql_context *cx, uint32_t oid, bool with_args, struct buf *out,
               bool *found_out)
{
    struct proc proc = {.oid = oid};
    each_proc(has_oid, &proc);
    *found_out = proc.name != NULL;
    if (!*found_out) {
        struct user_function *function = NULL;
        TRY(oid == 0
                ? STATUS_OK
                : user_functions_find(cx, &(struct function_search){.oid = oid}, &function));
        *found_out = function != NULL;
        return function == NULL ? STATUS_OK : user_function_show(cx, function, with_args, out);
    }
    buf_append_text(out, proc.name);
    for (unsigned i = 0; with_args && i < proc.arg_count; i++) {
        buf_append_text(out, i == 0 ? "(" : ",");
        TRY(show_type(cx, proc.args[i], out));
    }
    buf_append_text(out, !with_args ? "" : proc.arg_count == 0 ? "()" : ")");
    return STATUS_OK;
}

/* ---- by name ---- */

struct search {
    struct slice name;
    bool by_args, is_ambiguous;
    unsigned arg_count;
    uint32_t args[FUNC_ARGS_DECLARED_MAX];
    uint32_t oid; /* found; 0: none */
};

static bool
is_wanted(void *arg, const struct proc *proc)
{
    struct search *search = arg;
    bool fits =
        slice_equal(slice_from_text(proc->name), search->name) &&
        (!search->by_args || (proc->arg_count == search->arg_count &&
                              memcmp(proc->args, search->args, sizeof(search->args)) == 0));
    search->is_ambiguous |= fits && search->oid != 0 && search->oid != proc->oid;
    search->oid = fits ? proc->oid : search->oid;
    return search->is_ambiguous;
}

static enum status
search_user_functions(struct sql_context *cx, struct slice name, struct search *search)
{
    struct user_function *one = NULL;
    if (cx != NULL && cx->catalog_hooks != NULL && cx->catalog_hooks->split_name != NULL) {
        struct function_search by_name = {0};
        TRY(cx->catalog_hooks->split_name(cx, name, &by_name.schema, &by_name.name));
        TRY(user_functions_find(cx, &by_name, &one));
    }
    for (; one != NULL; one = one->next) {
        const struct func *func = &one->func;
        const struct proc proc = proc_of(func->oid, func->name, func->args, func->arg_count);
        search->name = slice_from_text(func->name);
        if (!search->by_args || search->oid == 0 || one->hides_builtin) {
            (void)is_wanted(search, &proc);
        }
    }
    return STATUS_OK;
}

static struct slice
without_schema(struct slice name)
{
    static const struct slice schema = {(const uint8_t *)"pg_catalog.", 11};
    bool has_one = name.size > schema.size && memcmp(name.data, schema.data, schema.size) == 0;
    return has_one ? slice_make(name.data + schema.size, name.size - schema.size) : name;
}

static enum status
no_function(struct slice name, struct diag *diag)
{
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                     "function \"%.*s\" does not exist", (int)MIN(name.size, 200U),
                     (const char *)name.data);
}

enum status
proc_by_name(struct sql_context *cx, struct slice name, uint32_t *oid_out, struct diag *diag)
{
    struct search search = {.name = without_schema(name)};
    each_proc(is_wanted, &search);
    TRY(search_user_functions(cx, name, &search));
    *oid_out = search.oid;
    if (search.is_ambiguous) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_FUNCTION,
                         "more than one function named \"%.*s\"", (int)MIN(name.size, 200U),
                         (const char *)name.data);
    }
    return search.oid != 0 ? STATUS_OK : no_function(name, diag);
}

enum status
proc_by_signature(struct sql_context *cx, struct slice text, struct arena *arena,
                  uint32_t *oid_out, struct diag *diag)
{
    const uint8_t *open = text.size > 0 ? memchr(text.data, '(', text.size) : NULL;
    const uint8_t *end = text.data + text.size;
    *oid_out = 0;
    if (open == NULL || end[-1] != ')') {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                         open == NULL ? "expected a left parenthesis"
                                      : "expected a right parenthesis");
    }
    struct slice name = number_text_trim(slice_make(text.data, (size_t)(open - text.data)));
    struct search search = {.name = without_schema(name), .by_args = true};
    end--;
    for (const uint8_t *at = open + 1; at < end;) {
        const uint8_t *comma = memchr(at, ',', (size_t)(end - at));
        comma = comma == NULL ? end : comma;
        if (search.arg_count == FUNC_ARGS_DECLARED_MAX) {
            return no_function(text, diag);
        }
        struct slice type = number_text_trim(slice_make(at, (size_t)(comma - at)));
        TRY(read_type(cx, type, arena, &search.args[search.arg_count++], diag));
        at = comma + 1;
    }
    each_proc(is_wanted, &search);
    TRY(search_user_functions(cx, name, &search));
    *oid_out = search.oid;
    return search.oid != 0 ? STATUS_OK : no_function(text, diag);
}
